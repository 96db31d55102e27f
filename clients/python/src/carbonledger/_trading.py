"""The client: a connection with the trading calls."""

import time
from collections.abc import Generator
from contextlib import closing, suppress
from decimal import Decimal
from warnings import warn

from google.protobuf.message import Message

from . import api, market, tx
from ._client import LINEARIZABLE, SILENCE, Answer, Connection
from ._errors import ApiError, Error, NotSubmitted, Rejected, RepeatedWithdrawal, VersionNotActive
from ._keys import salt_secret
from ._money import fen
from ._orders import Order, Orders, Request
from ._position import Portfolio
from ._preview import Preview
from ._sealed import refusal, seal_bid


class Client(Connection, Orders[Order, tx.Receipt]):
    """A connection to a network's validators. Threads may share it.

    `place`, `take`, `bid` and `withdraw` raise Rejected if the ledger refuses, and Unavailable or ApiError if nothing
    was submitted. The client then forgets the transaction. Only after OutcomeUnknown does it stay in `pending`.
    """

    _head: tx.Head | None = None

    @property
    def dry_run(self) -> "DryRun":
        """The trading calls as previews, such as dry_run.take("CEA23", "buy", 1000, "70.50")."""
        return DryRun(self)

    def positions(self) -> Portfolio:
        """Returns the party's money, units and open orders. They include this client's own transactions."""
        if not self.party:
            raise ValueError("positions are private: create the client with a party and a signer")
        orders = {o.reference: market.OrderRecord.of(o) for o in self.items(api.ListOpenOrders, party=self.party)}
        holdings = {h.instrument: market.Holding.of(h) for h in self.items(api.ListHoldings, party=self.party)}
        money = next(self.items(api.ListMoney, party=self.party), tx.Money(party=self.party))
        return Portfolio(market.Money.of(money), holdings, orders)

    def events(
        self, after: int = 0, *, once: bool = False, silence: float = SILENCE
    ) -> Generator[market.OrderEvent, None, None]:
        """Like order_events, with yuan, dates and named enumerations."""
        with closing(self.order_events(after, once=once, silence=silence)) as events:
            yield from map(market.OrderEvent.of, events)

    def new_bid(self, bid: tx.Bid, max_price: Decimal | str | None = None, max_tonnes: int = 0) -> tuple[Message, str]:
        """Returns a tx.SealedBid with these bounds or default ones, and its code; without keepers, the bid and ""."""
        s = self._agreed_session(bid.session)
        if s.seal.slot:
            sealed, code = seal_bid(s, self.party, salt_secret(self._signers(())[0]), bid)
            sealed.MergeFrom(tx.SealedBid(max_price=fen(max_price or "0"), max_tonnes=max_tonnes))
            if sealed.max_price < bid.price or sealed.max_tonnes < bid.tonnes:
                raise ValueError("a bound is below the bid's price or tonnes: raise it, or leave it out")
            if (s.concluded or s.seal.keys_due) and not self._has_bid(sealed):  # the keys may be public
                raise refusal("SESSION_CONCLUDED", bid)
            return sealed, code
        parameters = self.call(api.ListParameters).parameters if s.concluded or not s.day else ()
        if any(p.name == "bidding.keepers" and p.value != "none" for p in parameters):  # the log would show the terms
            raise refusal("SESSION_CONCLUDED" if s.concluded else "UNKNOWN_SESSION", bid)
        if max_price or max_tonnes:
            raise ValueError("the session has no keepers, so validators could read the bid: give no bounds")
        return bid, ""

    _new_bid = new_bid

    def _has_bid(self, bid: tx.SealedBid) -> bool:
        try:
            return self.call(api.GetOrder, party=self.party, reference=bid.reference).order.commitment == bid.commitment
        except ApiError:
            return False

    def _warn_of_final_bids(self) -> None:
        with suppress(Error):  # the withdrawal is booked, so its receipt must not be lost
            sessions = self.call(api.ListSessions, upcoming=True, limit=200).sessions
            if names := ", ".join(s.session for s in sessions if s.seal.keys_due):
                warn(f"any bids in {names} were not withdrawn: the slot is over, and they can still win", stacklevel=4)

    def _read_head(self) -> tx.Head:
        self._head = head = self._query(api.Status, api.StatusRequest(), LINEARIZABLE).head
        return head

    def _now(self) -> int:
        """A wall-clock ledger's newest block can be a minute old, so there this machine's clock is the better guess."""
        head = self._head
        if head is None or head.chain.script_clock:
            head = self._read_head()
        return head.time if head.chain.script_clock else int(time.time() * 1000)

    def _key(self) -> tx.PublicKey:
        return self._signers(())[0].public_key

    def _require(self, version: int, feature: str, remedy: str) -> None:
        if self._head and self._head.protocol_version >= version:
            return
        if (active := self._read_head().protocol_version) < version:
            raise VersionNotActive(
                f"{feature} needs protocol version {version}, and the network has {active}: {remedy}"
            )

    def _order(self, request: Request, operation: Message) -> Order:
        answer = self._book(request, operation)
        order = next(o for o in answer.receipt.orders if (o.party, o.reference) == (self.party, request.reference))
        fills, booking = tuple(map(market.Fill.of, order.fills)), market.Booking(answer.booking)
        return Order(
            order.reference, order.number, order.filled, order.remaining, fills, booking, answer.receipt, request.code
        )

    def _withdrawal(self, request: Request, operation: Message) -> tx.Receipt:
        try:
            answer = self._book(request, operation)
        except Rejected as error:
            if error.reason == "ORDER_NOT_OPEN" and (order := self._add_order(operation, error.receipt)):
                state = tx.OrderState(order.state).name.lower()
                error.explanation += f"; it is {state}, and {order.filled:,} t of {order.quantity:,} t traded"
            raise
        self._add_order(operation, answer.receipt)
        if answer.booking == api.Booking.FOUND:
            raise RepeatedWithdrawal(answer.receipt, "a reference works only once")
        if isinstance(operation, tx.WithdrawAllOrders) and (operation.bids or operation == tx.WithdrawAllOrders()):
            self._warn_of_final_bids()
        return answer.receipt

    def _add_order(self, withdrawal: Message, receipt: tx.Receipt) -> tx.OrderRecord | None:
        """Adds to the receipt of one order's withdrawal how much of it traded, if the order can be read."""
        if isinstance(withdrawal, tx.WithdrawOrder):
            with suppress(Error):  # the receipt must not be lost
                order = self.call(api.GetOrder, party=self.party, reference=withdrawal.reference).order
                traded = tx.ReceiptOrder(
                    party=order.party, reference=order.reference, number=order.number, filled=order.filled
                )
                receipt.orders.append(traded)
                return order
        return None

    def _book(self, request: Request, operation: Message) -> Answer:
        transaction = self.sign(request.reference, operation, cosigners=request.cosigners, expiry=request.expiry)
        try:
            return self._submit(transaction, request.derived)
        except NotSubmitted as error:
            self.discard(error.transaction)
            raise error.__cause__ or error from None


class DryRun(Orders[Preview, Preview]):
    """The value of Client.dry_run. Each call takes the arguments of the client's, and books nothing."""

    def __init__(self, client: Client) -> None:
        self._client = client

    def _new_bid(self, bid: tx.Bid, max_price: Decimal | str | None, max_tonnes: int) -> tuple[Message, str]:
        return self._client.new_bid(bid, max_price, max_tonnes)

    def _now(self) -> int:
        return self._client._now()

    def _key(self) -> tx.PublicKey:
        return self._client._key()

    def _require(self, version: int, feature: str, remedy: str) -> None:
        self._client._require(version, feature, remedy)

    def _order(self, request: Request, operation: Message) -> Preview:
        return self._client.check(request.reference, operation, cosigners=request.cosigners, expiry=request.expiry)

    _withdrawal = _order
