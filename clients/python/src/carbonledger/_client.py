"""Signing, submitting, queries and streams."""

import logging
import ssl
import threading
from collections.abc import Collection, Generator, Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass
from functools import partial
from typing import Any, Self
from urllib.parse import quote, urlencode

from google.protobuf.message import Message

from . import api, tx
from ._book import Book
from ._cluster import Cluster, get, post
from ._endpoint import Broken, Endpoint, NotSent
from ._errors import ApiError, NotSubmitted, OutcomeUnknown, Rejected, RepeatedWithdrawal, Unavailable, reason_name
from ._files import StrPath
from ._genesis import Genesis
from ._keys import Signer, Tokens
from ._note import READS_ALL
from ._pending import Pending
from ._policy import Policy
from ._preview import Preview
from ._receipt import Proof, origin_of, require_kept
from ._repeat import same_request, sealed_by_another_key
from ._transaction import Transaction, dry_run, unsigned
from ._wire import Fields, Item, ListMethod, M, Method

SILENCE = 20.0  # validators send a heartbeat every 15 seconds
_REFUSED = 400, 401, 403, 404, 405, 413, 415, 429  # HTTP statuses
_ORDERS_OPEN = "orders are open"
_FIRST_STATEFUL_REASON = 20  # lower reasons depend only on the transaction's bytes
LINEARIZABLE = {"Carbonledger-Linearizable": "true"}  # a header, because earlier releases refuse an unknown parameter


@dataclass(frozen=True)
class Answer:
    """A receipt of acceptance, and whether the caller booked the transaction or found it booked."""

    receipt: tx.Receipt
    booking: api.Booking


class Connection:
    """The part of Client that works with any operation and query."""

    def __init__(
        self,
        genesis: Genesis,
        addresses: str | Sequence[str],
        party: str = "",
        signer: Signer | None = None,
        *,
        sites: str | Sequence[str] = (),
        linearizable: bool = False,
        pending: StrPath | None = None,
        timeout: float = 30.0,
        attempt_timeout: float = 5.0,
        tls_pins: Mapping[str, str] | None = None,
        ssl_context: ssl.SSLContext | None = None,
        follow_recoveries: bool = True,
    ) -> None:
        """Connects at the first call.

        Args:
            addresses: The validators' http-listen addresses, each as URL or NAME=URL.
            party, signer: Who signs and reads. Without them, only public data is readable.
            sites: This network's public sites. If given, book and market_feed use their relays instead of validators.
            linearizable: Every read from a validator sees all receipts that any client got before it. That costs
                each one a round trip between validators.
            pending: A directory, for this client alone, that keeps unanswered transactions across restarts.
            timeout: Seconds for which a call is retried.
            attempt_timeout: Seconds to wait for one validator before trying the next.
            tls_pins: The hexadecimal tls_key_sha256 by validator name, for keys newer than the genesis document.
            ssl_context: Verifies certificates whose key is not pinned. The default trusts the system's CAs.
            follow_recoveries: Also trusts the TLS keys that a proven forced recovery names.
        """
        if not addresses:
            raise ValueError("give the address of at least one validator")
        if bool(party) != (signer is not None):
            raise ValueError("give both party and signer, or neither")
        if min(timeout, attempt_timeout) <= 0:
            raise ValueError("timeout and attempt_timeout must be positive numbers of seconds")

        def connect(urls: str | Sequence[str], genesis_hash: bytes) -> Cluster:
            urls = urls.split(",") if isinstance(urls, str) else urls
            endpoints = [Endpoint(url, genesis, tls_pins or {}, ssl_context, follow_recoveries) for url in urls]
            return Cluster(endpoints, genesis_hash, timeout, attempt_timeout)

        self.genesis, self.party, self._signer = genesis, party, signer
        self._cluster = connect(addresses, genesis.hash)
        self._market = connect(sites, b"") if sites else self._cluster
        self._tokens = Tokens(genesis, party, signer) if signer else None
        self._pending = Pending(genesis, pending)
        self._consistency = LINEARIZABLE if linearizable else {}
        self._lock = threading.Lock()
        self._seen = 0, 0  # the number of forced recoveries, and the height

    def close(self) -> None:
        """Closes all connections. Streams end, also in other threads."""
        self._cluster.close()
        self._market.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def sign(
        self, reference: str, *operations: Message, cosigners: Sequence[Signer] = (), expiry: int = 0
    ) -> Transaction:
        """Signs operations that succeed or fail together. A party uses each reference (idempotency key) once."""
        signers = self._signers(cosigners)
        return Transaction.sign(self.genesis, self.party, reference, operations, signers, expiry=expiry)

    def check(
        self,
        request: str | Transaction,
        *operations: Message,
        cosigners: Sequence[Signer] = (),
        expiry: int = 0,
        since_height: int = 0,
    ) -> Preview:
        """Returns what a transaction would do once everybody has signed. It signs only for a dry run.

        Pass the arguments of `sign`, or only a transaction that others began.
        """
        signers = self._signers(cosigners)
        if isinstance(request, str):
            data = unsigned(self.genesis, self.party, request, operations, signers[0], expiry)
            request = Transaction(self.genesis, data)
        elif not isinstance(request, Transaction) or operations or expiry:
            raise TypeError("check takes a reference and operations, or only a Transaction")
        try:
            part = dry_run(request, signers)
            return Preview(self.call(api.Preview, parts=[part], since_height=since_height), bool(part.signed))
        except ApiError as error:
            if error.status not in (404, 501):
                raise
        english = "this validator's release has no previews: ask another validator, or have it upgraded"
        chinese = "此验证节点的版本不支持预览：请改用其他验证节点，或请其升级"
        return Preview(api.PreviewResponse(explanation=english, explanation_chinese=chinese))

    def submit(self, transaction: Transaction) -> tx.Receipt:
        """Returns the receipt of acceptance, or raises Rejected or OutcomeUnknown. Repeating it is always safe."""
        return self.submit_detailed(transaction).receipt

    def submit_detailed(self, transaction: Transaction) -> Answer:
        """Like submit, and also says whether the transaction was booked now. Both can raise RepeatedWithdrawal."""
        if not isinstance(transaction, Transaction):
            raise TypeError("submit takes a signed transaction: pass client.sign(reference, operation)")
        if transaction.genesis.hash != self.genesis.hash:
            raise ValueError("the transaction was signed for another genesis document")
        return self._submit(transaction, ())

    def _submit(self, transaction: Transaction, derived: Collection[str]) -> Answer:
        """Books a request once: finds its earlier attempt first, and forgets it last.

        `derived` names the fields that a trading call filled in. It is empty if the caller built the transaction.
        """
        if derived:
            body = transaction.body
            earlier = self._pending.under(body.reference)
            transaction = next((t for t in earlier if same_request(t.body, body, derived)), transaction)
        request = api.SubmitRequest(transactions=[transaction.data]).SerializeToString()
        entry = self._pending.add(transaction, self._seen)
        entry.derived = derived or entry.derived
        retried, in_doubt = entry.doubts > 1, False  # in_doubt: an attempt of this call may have arrived

        def attempt(endpoint: Endpoint, timeout: float) -> api.SubmitResponse:
            nonlocal in_doubt, retried
            doubted_before, in_doubt, retried = in_doubt, True, retried or in_doubt
            try:
                answer = post(endpoint, api.Submit.path, request, api.SubmitResponse, {}, timeout)
            except NotSent:
                in_doubt = doubted_before
                raise
            except ApiError as error:
                # A refusal before consensus, such as for a revoked key, says nothing about an earlier attempt.
                refusal = _refusal(transaction, error)
                if refusal.reason and (not retried or refusal.reason < _FIRST_STATEFUL_REASON):
                    english, chinese = (error.metadata.get(k, "") for k in ("explanation", "explanation_chinese"))
                    return api.SubmitResponse(
                        receipts=[refusal], explanations=[english], explanations_chinese=[chinese]
                    )
                in_doubt = doubted_before or not _had_no_effect(error)
                raise
            if [r.id for r in answer.receipts] != [transaction.id]:
                raise Broken("it did not return this transaction's receipt")
            if (reason := reason_name(answer.receipts[0].reason)) in ("LEDGER_TIME_BEHIND", "BLOCK_FULL"):
                raise Broken(reason)
            return answer

        try:
            answer = self._cluster.call(attempt)
        except (Unavailable, ApiError) as error:
            if not in_doubt and self._pending.unsent(entry):
                raise NotSubmitted(transaction, str(error)) from error
            # Not the error's text, which may say that its own attempt submitted nothing.
            last = getattr(error, "reason", "") or "no validator is available"
            raise OutcomeUnknown(transaction, f"an attempt may have arrived; then: {last}") from error
        receipt = answer.receipts[0]
        self._saw(receipt.height)
        if receipt.first_id:
            return self._answer_of_first(transaction, answer, entry.derived)
        self._pending.remove(transaction)
        if receipt.reason:
            raise Rejected(receipt, *answer.explanations[:1], *answer.explanations_chinese[:1])
        booking = api.Booking(next((b for b in answer.bookings if b in list(api.Booking)), 0))
        if booking != api.Booking.NEW and receipt.index:
            if entry.seen >= (self._cluster.recovery, receipt.height):
                booking = api.Booking.FOUND
            elif retried:  # what it found may be its own booking
                booking = api.Booking.UNKNOWN
            self._check_withdrawals(transaction, receipt, booking == api.Booking.FOUND)
        return Answer(receipt, booking)

    def _answer_of_first(
        self, transaction: Transaction, refusal: api.SubmitResponse, derived: Collection[str]
    ) -> Answer:
        """Returns the answer to the transaction that has used the reference, if that is the same request."""
        rejected = Rejected(refusal.receipts[0], *refusal.explanations[:1], *refusal.explanations_chinese[:1])
        first_id = rejected.receipt.first_id
        first = next((t for t in self.pending() if t.id == first_id), None)
        outcome = api.GetReceiptResponse()
        try:
            outcome = self.call(api.GetReceipt, id=first_id)
            rejected.first_accepted = outcome.accepted if outcome.found else None
            first = first or Transaction(self.genesis, self.call(api.GetTransaction, id=first_id).transaction)
        except (Unavailable, ApiError) as error:
            # If the key may not read the first one, only a trading call has cause to think that it repeats itself.
            suspected = bool(derived) or isinstance(error, Unavailable)
            may_be_same = same_request(first.body, transaction.body, derived) if first else suspected
            if may_be_same and rejected.first_accepted is not False:
                raise OutcomeUnknown(transaction, f"its reference is used, perhaps by this request: {error}") from error
        if first and outcome.accepted and derived and sealed_by_another_key(first.body, transaction.body):
            raise OutcomeUnknown(transaction, "its reference is used by a bid that only its own key recognizes")
        self._pending.remove(transaction)
        if not first or not outcome.HasField("receipt") or not same_request(first.body, transaction.body, derived):
            raise rejected
        self._pending.remove(first)
        if outcome.accepted:
            self._check_withdrawals(first, outcome.receipt, found=True)
            return Answer(outcome.receipt, api.Booking.FOUND)
        raise Rejected(outcome.receipt, outcome.explanation, outcome.explanation_chinese) if derived else rejected

    def _check_withdrawals(self, transaction: Transaction, receipt: tx.Receipt, found: bool) -> None:
        """Looks for orders that a withdrawal of all orders would cover if it were new. An exchange sees its market."""
        body = transaction.body
        for operation in self._carried_out(transaction):
            if operation.HasField("withdraw_all_orders"):
                cause = self._open_orders(body.party, body.party, operation.withdraw_all_orders)
            elif operation.HasField("remove_all_orders"):
                cause = self._open_orders(body.party, operation.remove_all_orders.party, tx.WithdrawAllOrders())
            else:
                continue
            if cause == _ORDERS_OPEN and found:
                raise RepeatedWithdrawal(receipt, cause)
            if cause:
                old = "was booked earlier, and this call changed nothing" if found else "may be an old booking"
                logging.getLogger("carbonledger").warning("%s %s: %s", body.reference, old, cause)

    def _carried_out(self, transaction: Transaction) -> Iterator[tx.Operation]:
        """Yields a transaction's operations, and those that it prepared or approved if they have taken effect."""
        body = transaction.body
        for operation in body.operations:
            prepared = transaction.id if operation.HasField("prepare") else operation.approve.prepared
            if not prepared:
                yield operation
                continue
            request = api.ListPreparedRequest(party=body.party, id=prepared)
            try:
                out = self._query(api.ListPrepared, request, LINEARIZABLE)
            except (Unavailable, ApiError) as error:
                logging.getLogger("carbonledger").warning("%s may be an old booking: %s", body.reference, error)
                continue
            for record in out.prepared:
                if record.state == tx.PreparedState.DONE:
                    yield from record.operations

    def _open_orders(self, sender: str, trader: str, selection: tx.WithdrawAllOrders) -> str:
        if sender != self.party:
            return f"open orders were not checked, because this client is not that of {sender}"
        request = api.ListOpenOrdersRequest(party=trader, instrument=selection.instrument)
        try:
            while True:
                out = self._query(api.ListOpenOrders, request, LINEARIZABLE)
                if any(_selects(selection, order) for order in out.orders):
                    return _ORDERS_OPEN
                if not out.page.cursor:
                    return ""
                request.cursor = out.page.cursor
        except (Unavailable, ApiError) as error:
            return f"open orders were not checked ({error})"

    def discard(self, transaction: Transaction) -> None:
        """Removes a transaction from `pending`. That cancels it only after NotSubmitted."""
        self._pending.remove(transaction)

    def pending(self) -> list[Transaction]:
        """Returns the submitted transactions without a known outcome, oldest first. Submit them again."""
        return self._pending.all()

    def call(self, method: Method[Fields, M], /, *args: Fields.args, **fields: Fields.kwargs) -> M:
        """Runs a query, such as call(api.GetBoard, instrument="CEA23"). It includes this client's own writes."""
        return self._query(method, method.request(*args, **fields))

    def pages(self, method: ListMethod[Fields, M, Any], /, *args: Fields.args, **fields: Fields.kwargs) -> Iterator[M]:
        """Yields every page of a list. Later pages may be from later blocks."""
        request: Any = method.request(*args, **fields)
        while True:
            response = self._query(method, request)
            yield response
            if isinstance(response, api.ListStatementResponse):  # the only list that is paged by offset
                request.after += len(response.entries)
                request.at_height = request.at_height or response.height
                if request.after >= response.size:
                    return
            elif cursor := getattr(getattr(response, "page", response), "cursor", ""):
                request.cursor = cursor
            else:
                return

    def items(
        self, method: ListMethod[Fields, Any, Item], /, *args: Fields.args, **fields: Fields.kwargs
    ) -> Iterator[Item]:
        """Yields every item of a list, such as items(api.ListOpenOrders). `limit` sets the size of a page."""
        for page in self.pages(method, *args, **fields):
            yield from method.items(page)

    def market_feed(
        self, after: int = 0, *, once: bool = False, silence: float = SILENCE
    ) -> Generator[tx.MarketEvent, None, None]:
        """Yields the public market events after a number, without gap or repeat, until the client is closed.

        With `once`, it ends at the validator's newest event. A validator that is quiet for `silence` seconds is left.
        """
        return self._market.follow(tx.MarketEvent, "/v1/market/feed", {}, self._consistency.copy, after, once, silence)

    def order_events(
        self, after: int = 0, *, once: bool = False, silence: float = SILENCE
    ) -> Generator[tx.OrderEvent, None, None]:
        """Like market_feed, for the events of this party's orders."""
        if not self.party:
            raise ValueError("order events are private: create the client with a party and a signer")
        route, query = "/v1/market/order-events", {"party": self.party}
        with closing(self._cluster.follow(tx.OrderEvent, route, query, self._headers, after, once, silence)) as events:
            for event in events:
                self._saw(event.height)
                yield event

    def book(self, instrument: str) -> Book:
        """Returns an instrument's whole order book. To keep it current, apply market_feed(book.feed) to it."""
        pages = list(self.pages(api.GetBook, instrument=instrument))
        book = Book(pages[0].status, pages[0].feed, (order for page in pages for order in page.orders))
        while book.feed < pages[-1].feed:  # the book changed between the pages
            for event in self.market_feed(book.feed, once=True):
                book.apply(event)
        return book

    def proof(self, transaction_id: bytes) -> Proof:
        """Fetches the proof of a transaction's outcome, for Proof.verify. It waits for the next checkpoint."""
        answer = self.call(api.GetProof, id=transaction_id)
        return Proof(answer.receipt, answer.record)

    def verify(self, proof: Proof, transaction_id: bytes, policy: Policy | None = None) -> tx.Receipt:
        """Like Proof.verify, but also asks a validator whether a later forced recovery has made the receipt void."""
        receipt, origin = proof.verify(self.genesis, transaction_id, policy), self.genesis.log_origin
        for recovery in self.call(api.ListRefoundings).refoundings:
            if origin == origin_of(proof):
                require_kept(receipt.index, recovery.refound.kept.log_size)
            origin = recovery.refound.log_origin
        return receipt

    def _query(self, method: Method[..., M], request: Any, headers: dict[str, str] | None = None) -> M:
        asked = getattr(request, "min_height", None)

        def with_height() -> Any:
            if asked is not None:
                request.min_height = max(asked, self._height)
            return request

        if isinstance(request, api.GetBookRequest) and self._market is not self._cluster:
            query = urlencode({field.name: v for field, v in with_height().ListFields() if field.name != "instrument"})
            path = f"/v1/market/book/{quote(request.instrument, safe='')}?{query}"
            return self._market.call(partial(get, path, method.response))

        def attempt(endpoint: Endpoint, timeout: float) -> M:
            if isinstance(request, api.GetProofRequest):  # it lacks min_height, so wait for the height separately
                wait = api.GetReceiptRequest(id=request.id, min_height=self._height).SerializeToString()
                post(endpoint, api.GetReceipt.path, wait, api.GetReceiptResponse, {}, timeout)
            body = with_height().SerializeToString()
            return post(endpoint, method.path, body, method.response, self._headers() | (headers or {}), timeout)

        response = self._cluster.call(attempt)
        self._saw(getattr(getattr(response, "page", response), "height", 0))
        return response

    def _agreed_session(self, name: str) -> tx.BiddingSession:
        """Compares a session among the validators, because one could name its own keys. An unknown one is empty."""
        request = api.GetSessionRequest(session=name).SerializeToString()

        def read(headers: dict[str, str], endpoint: Endpoint, timeout: float) -> tx.BiddingSession:
            try:
                return post(endpoint, api.GetSession.path, request, api.GetSessionResponse, headers, timeout).session
            except ApiError as error:
                if error.reason != "NOT_FOUND":
                    raise
                return tx.BiddingSession()

        first = self._cluster.call(partial(read, LINEARIZABLE))
        ask = partial(read, {"Carbonledger-Allow-Stale": "true"})  # or an election would silence the others
        return self._cluster.agreed(
            first, ask, lambda s: s.seal.slot and (s.seal, s.floor, s.ceiling, s.auction, s.concluded)
        )

    def _signers(self, cosigners: Sequence[Signer]) -> list[Signer]:
        if self._signer is None:
            raise ValueError("this client cannot sign: create it with a party and a signer")
        return [self._signer, *cosigners]

    def _headers(self) -> dict[str, str]:
        return READS_ALL | self._consistency | (self._tokens.headers() if self._tokens else {})

    def _saw(self, height: int) -> None:
        with self._lock:
            self._seen = max(self._seen, (self._cluster.recovery, height))

    @property
    def _height(self) -> int:
        """The newest height that this client has seen. One from before a forced recovery may no longer exist."""
        recovery, height = self._seen
        return height if recovery == self._cluster.recovery else 0


def _had_no_effect(error: ApiError) -> bool:
    """Whether a validator or its proxy turned a request away. After a timeout or a failure, it may still be booked."""
    return error.status in _REFUSED or error.reason in ("OVERLOADED", "NOT_DONE", "STOPPING")


def _selects(selection: tx.WithdrawAllOrders, order: tx.OrderRecord) -> bool:
    """Whether a withdrawal covers an order in its instrument. An order from before version 4 records no key."""
    if order.kind == tx.TradeKind.BIDDING and not selection.bids and selection.ListFields():
        return False
    keys = order.keys if order.direct else [order.key]
    return not selection.HasField("key") or not keys or selection.key in keys


def _refusal(transaction: Transaction, error: ApiError) -> tx.Receipt:
    """Converts a refusal before consensus to a receipt. Its reason is 0 for any other error."""
    body, details = transaction.body, error.metadata
    reason, operation, have, want = (int(details.get(k, 0)) for k in ("reason_number", "operation", "have", "want"))
    return tx.Receipt(
        id=transaction.id,
        party=body.party,
        reference=body.reference,
        reason=reason,
        operation=operation,
        subject=details.get("subject", ""),
        have=have,
        want=want,
    )
