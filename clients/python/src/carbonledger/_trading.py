"""The client: a connection with the trading calls."""

import time
from collections.abc import Generator
from contextlib import closing

from google.protobuf.message import Message

from . import api, market, tx
from ._client import LINEARIZABLE, SILENCE, Answer, Connection
from ._errors import NotSubmitted, RepeatedWithdrawal, VersionNotActive
from ._orders import Order, Orders, Request
from ._position import Portfolio
from ._preview import Preview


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
        return Order(order.reference, order.number, order.filled, order.remaining, fills, booking, answer.receipt)

    def _withdrawal(self, request: Request, operation: Message) -> tx.Receipt:
        answer = self._book(request, operation)
        if answer.booking == api.Booking.FOUND:
            raise RepeatedWithdrawal(answer.receipt, "a reference works only once")
        return answer.receipt

    def _book(self, request: Request, operation: Message) -> Answer:
        transaction = self.sign(request.reference, operation, cosigners=request.cosigners, expiry=request.expiry)
        try:
            return self.submit_detailed(transaction)
        except NotSubmitted as error:
            self.discard(transaction)
            raise error.__cause__ or error from None


class DryRun(Orders[Preview, Preview]):
    """The value of Client.dry_run. Each call takes the arguments of the client's, and books nothing."""

    def __init__(self, client: Client) -> None:
        self._client = client

    def _now(self) -> int:
        return self._client._now()

    def _key(self) -> tx.PublicKey:
        return self._client._key()

    def _require(self, version: int, feature: str, remedy: str) -> None:
        self._client._require(version, feature, remedy)

    def _order(self, request: Request, operation: Message) -> Preview:
        return self._client.check(request.reference, operation, cosigners=request.cosigners, expiry=request.expiry)

    _withdrawal = _order
