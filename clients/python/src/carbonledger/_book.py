"""An order book that follows the market feed."""

from collections import Counter
from collections.abc import Iterable

from . import tx


class Book:
    """One instrument's resting orders. Get it from Client.book, and use it in one thread.

    Attributes:
        feed: The number of the last feed event that it includes.
        day: The open trading day, or 0.
        phase: A tx.MarketPhase. Its breaks are those of allowance trading, also in a book of CCER.
        orders: The resting orders by their number, which rises with time.
    """

    def __init__(self, status: tx.BookStatus, feed: int, orders: Iterable[tx.RestingOrder]) -> None:
        self.instrument, self.feed, self.day, self.phase = status.instrument, feed, status.day, status.phase
        self.orders = {order.order: order for order in orders}
        self._market = "CCER.*" if status.market == "ccer" else ""
        self._suspensions = {self.instrument: status.suspended, self._market: status.market_suspended}

    @property
    def suspended(self) -> bool:
        """Whether the instrument or its whole market is suspended."""
        return any(self._suspensions.values())

    def levels(self, side: int) -> list[tuple[int, int]]:
        """Returns one side as (price in fen, tonnes), best price first."""
        tonnes: Counter[int] = Counter()
        for order in self.orders.values():
            if order.side == side:
                tonnes[order.price] += order.tonnes
        return sorted(tonnes.items(), reverse=side == tx.Side.BUY)

    def apply(self, event: tx.MarketEvent) -> None:
        """Applies the next event of the feed. Earlier ones are ignored, so that several books can share a stream."""
        if event.number <= self.feed:
            return
        if event.number != self.feed + 1:
            raise ValueError(f"event {event.number} does not follow {self.feed}: apply the events of all instruments")
        self.feed = event.number
        match event.kind:
            case tx.MarketEventKind.ORDER if event.instrument == self.instrument:
                if event.tonnes:
                    order = tx.RestingOrder(order=event.order, side=event.side, price=event.price, tonnes=event.tonnes)
                    self.orders[event.order] = order
                else:
                    self.orders.pop(event.order, None)
            case tx.MarketEventKind.PHASE if event.phase == tx.MarketPhase.OPEN:
                self.phase, self.day = event.phase, event.day
            case tx.MarketEventKind.PHASE:
                self.phase, self.day = event.phase, 0
                self.orders.clear()
            case tx.MarketEventKind.MARKET if event.instrument == self._market:
                self.phase, self.day = event.phase, event.day if event.phase == tx.MarketPhase.OPEN else 0
            case tx.MarketEventKind.BREAK if self.phase not in (tx.MarketPhase.CLOSED, tx.MarketPhase.SETTLED):
                self.phase = event.phase
            case tx.MarketEventKind.SUSPENSION if event.instrument in self._suspensions:
                self._suspensions[event.instrument] = event.suspended
