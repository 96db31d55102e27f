"""What a party holds, and what its trading has changed."""

from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal

from . import market
from .market import OrderEventKind as Kind
from .market import Side


@dataclass(frozen=True)
class Portfolio:
    """The result of Client.positions. Its parts may be from different blocks.

    Attributes:
        money: The settled `amount`, the part of it that is `locked`, and the `proceeds` of unsettled sales.
        holdings: The settled units by instrument. Those on offer or sold are `locked`. Purchases arrive at
            settlement; until then, a Position has them.
        orders: The open orders, block offers and bids of all keys, by reference.
    """

    money: market.Money
    holdings: dict[str, market.Holding]
    orders: dict[str, market.OrderRecord]


@dataclass
class OpenOrder:
    """An order in a Position, with the tonnes that can still trade."""

    instrument: str
    side: Side
    price: Decimal
    remaining: int


@dataclass
class Position:
    """What trading has changed, computed from Client.events. Deposits, allocations and the like are not included.

    Attributes:
        event: The number of the last event that it includes.
        money: The settled change in yuan, after fees.
        fees: The fees of settled trades.
        units: The settled change in tonnes, by instrument.
        unsettled: The instrument and tonnes of each unsettled trade, by its day and number. Sales are negative.
        orders: The open orders by reference.
    """

    event: int = 0
    money: Decimal = Decimal("0.00")
    fees: Decimal = Decimal("0.00")
    units: dict[str, int] = field(default_factory=dict)
    unsettled: dict[tuple[date | None, int], tuple[str, int]] = field(default_factory=dict)
    orders: dict[str, OpenOrder] = field(default_factory=dict)

    def apply(self, event: market.OrderEvent) -> None:
        """Applies the party's next order event. Earlier ones are ignored."""
        if not isinstance(event, market.OrderEvent):
            raise TypeError("apply takes the events of Client.events, whose prices are in yuan")
        if event.number <= self.event:
            return
        if event.number != self.event + 1:
            raise ValueError(f"event {event.number} does not follow {self.event}: apply all of the party's events")
        self.event = event.number
        kind, trade = event.kind, (event.day, event.trade)
        bought = event.tonnes if event.side == Side.BUY else -event.tonnes
        if kind == Kind.PLACED:
            self.orders[event.reference] = OpenOrder(event.instrument, event.side, event.price, event.remaining)
        if kind in (Kind.FILLED, Kind.WITHDRAWN, Kind.REMOVED, Kind.LAPSED) and event.reference in self.orders:
            self.orders[event.reference].remaining = event.remaining
            if not event.remaining:
                del self.orders[event.reference]
        if kind == Kind.FILLED:
            self.unsettled[trade] = event.instrument, bought
        if kind in (Kind.SETTLED, Kind.FAILED):
            self.unsettled.pop(trade, None)
        if kind == Kind.SETTLED:
            self.units[event.instrument] = self.units.get(event.instrument, 0) + bought
            self.money -= bought * event.price + event.fee
            self.fees += event.fee
