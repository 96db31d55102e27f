"""The trading calls: they turn Python's values into one operation, which a subclass books or previews."""

import uuid
from abc import ABC, abstractmethod
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from decimal import Decimal
from typing import Generic, TypeVar

from google.protobuf.message import Message

from . import market, tx
from ._keys import Signer
from ._money import fen
from ._values import day_at, deadline
from .market import Side

Placed = TypeVar("Placed")
Withdrawn = TypeVar("Withdrawn")

_EXPIRY = timedelta(seconds=30)


@dataclass(frozen=True)
class Order:
    """An accepted order, as its transaction left it.

    Attributes:
        reference: The name of both the order and its transaction.
        number: Its number of the day, as in the book and the feed.
        filled, remaining: The tonnes that traded at once, and those that stay open.
        booking: FOUND if an earlier call with the same reference booked it, so that this one changed nothing.
    """

    reference: str
    number: int
    filled: int
    remaining: int
    fills: tuple[market.Fill, ...]
    booking: market.Booking
    receipt: tx.Receipt = field(repr=False)
    code: str = field(default="", repr=False)


class Request:
    """What a trading call needs besides its operation. Times are in milliseconds of ledger time."""

    def __init__(
        self, now: int, reference: str | None, expiry: datetime | timedelta, cosigners: Sequence[Signer]
    ) -> None:
        self.now, self.day, self.expiry = now, day_at(now), deadline("expiry", expiry, now)
        self.reference = uuid.uuid4().hex if reference is None else reference
        self.cosigners = cosigners
        self.code = ""
        self.derived = ["day"]  # the operation's fields in which a repeated call may differ


class Orders(ABC, Generic[Placed, Withdrawn]):
    def place(
        self,
        instrument: str,
        side: Side | tx.Side | str,
        tonnes: int,
        price: Decimal | str,
        *,
        lapses: datetime | timedelta | None = None,
        reference: str | None = None,
        expiry: datetime | timedelta = _EXPIRY,
        cosigners: Sequence[Signer] = (),
    ) -> Placed:
        """Puts a listed order into the book, where it rests until somebody takes it.

        Args:
            side: A Side, "buy" or "sell".
            price: Yuan a tonne.
            lapses: When the order ends by itself, if before the close. It needs protocol version 4.
            reference: Names the order and its transaction. A repeated call with it returns the first result. The
                default is random, so that every call is a new order.
            expiry: The ledger rejects the transaction if it arrives later than this.
            cosigners: Further keys, if the party's policy needs several persons.
        """
        order = tx.PlaceOrder(instrument=instrument, side=_side(side), tonnes=_tonnes(tonnes), price=fen(price))
        request = Request(self._now(), reference, expiry, cosigners)
        order.reference, order.day = request.reference, request.day
        if lapses is not None:
            order.lapses_at = deadline("lapses", lapses, request.now)
            if isinstance(lapses, timedelta):
                request.derived.append("lapses_at")
            self._require(4, "an order that lapses", "leave out `lapses`, and withdraw the order yourself")
        return self._order(request, order)

    def take(
        self,
        instrument: str,
        side: Side | tx.Side | str,
        tonnes: int,
        price: Decimal | str,
        *,
        partial: bool = False,
        reference: str | None = None,
        expiry: datetime | timedelta = _EXPIRY,
        cosigners: Sequence[Signer] = (),
    ) -> Placed:
        """Trades with the best resting orders, at `price` or better. `side` is your own, and nothing stays open.

        Unless `partial` is set, it is rejected if the book has fewer tonnes. The other arguments are as in `place`.
        """
        order = tx.TakeBest(instrument=instrument, side=_side(side), tonnes=_tonnes(tonnes), price=fen(price))
        request = Request(self._now(), reference, expiry, cosigners)
        order.reference, order.day, order.partial = request.reference, request.day, partial
        return self._order(request, order)

    def bid(
        self,
        session: str,
        tonnes: int,
        price: Decimal | str,
        *,
        max_price: Decimal | str | None = None,
        max_tonnes: int = 0,
        seal: bool = True,
        reference: str | None = None,
        expiry: datetime | timedelta = _EXPIRY,
        cosigners: Sequence[Signer] = (),
    ) -> Placed:
        """Bids in a session or an auction, sealed to its keepers unless `seal` is False. See `new_bid` and `place`."""
        order = tx.Bid(session=session, tonnes=_tonnes(tonnes), price=fen(price))
        request = Request(self._now(), reference, expiry, cosigners)
        order.reference = request.reference
        if seal is False:
            if max_price or max_tonnes:
                raise ValueError("an open bid has no bounds: leave out either them or seal=False")
            return self._order(request, order)
        if not max_tonnes:  # earlier releases chose another default
            request.derived.append("max_tonnes")
        operation, request.code = self._new_bid(order, max_price, _tonnes(max_tonnes))
        return self._order(request, operation)

    def withdraw(
        self,
        order: Order | str | None = None,
        *,
        instrument: str | None = None,
        bids: bool = False,
        all_keys: bool = False,
        reference: str | None = None,
        expiry: datetime | timedelta = _EXPIRY,
        cosigners: Sequence[Signer] = (),
    ) -> Withdrawn:
        """Withdraws one order, or by default all orders and block offers that this client's key signed.

        Before protocol version 4, the ledger can withdraw only one order, or everything of the party. Any other
        choice raises VersionNotActive there. A withdrawal that was only found booked raises RepeatedWithdrawal.
        An order that is only prepared, and waits for its approval, is not withdrawn.

        Args:
            order: Only this order, or the one with this reference, whichever key signed it.
            instrument: Only the orders in this instrument.
            bids: Bids too. Those that wait for keepers are final and stay, which gives a UserWarning.
            all_keys: The orders of the party's other keys too. Without an instrument, it needs `bids`.
            reference: Names the withdrawal's own transaction. It and the rest are as in `place`.
        """
        operation: Message
        if not isinstance(bids, bool) or not isinstance(all_keys, bool):  # the text "false" would withdraw more
            raise TypeError("bids and all_keys must be True or False")
        if order == "" or instrument == "":
            raise ValueError("order and instrument must not be empty: leave them out to withdraw more")
        if order is not None:
            if instrument or bids or all_keys:
                raise ValueError("name either one order, or instrument, bids and all_keys")
            operation = tx.WithdrawOrder(reference=order.reference if isinstance(order, Order) else order)
        elif all_keys and not instrument:
            if not bids:
                raise ValueError("withdrawing everything of the party includes its bids: add bids=True or instrument")
            operation = tx.WithdrawAllOrders()
        else:
            operation = tx.WithdrawAllOrders(instrument=instrument or "", bids=bids)
            if not all_keys:
                operation.key.CopyFrom(self._key())
            remedy = "name each order, or withdraw everything of the party with all_keys=True, bids=True"
            self._require(4, "a withdrawal by key or instrument", remedy)
        return self._withdrawal(Request(self._now(), reference, expiry, cosigners), operation)

    @abstractmethod
    def _now(self) -> int: ...

    @abstractmethod
    def _key(self) -> tx.PublicKey: ...

    @abstractmethod
    def _require(self, version: int, feature: str, remedy: str) -> None: ...

    @abstractmethod
    def _new_bid(self, bid: tx.Bid, max_price: Decimal | str | None, max_tonnes: int) -> tuple[Message, str]: ...

    @abstractmethod
    def _order(self, request: Request, operation: Message) -> Placed: ...

    @abstractmethod
    def _withdrawal(self, request: Request, operation: Message) -> Withdrawn: ...


def _side(side: Side | tx.Side | str) -> int:
    name = side.name if isinstance(side, Side | tx.Side) else str(side).upper()
    if name not in ("BUY", "SELL"):
        raise ValueError(f'{side!r} is not a side: pass "buy", "sell" or a Side')
    return Side[name]


def _tonnes(tonnes: int) -> int:
    if isinstance(tonnes, bool) or not isinstance(tonnes, int):
        raise TypeError(f"give tonnes as an int, not as {type(tonnes).__name__}: the price comes after them")
    return tonnes
