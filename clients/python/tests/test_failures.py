"""The client against a scripted server."""

import base64
import socket
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from carbonledger import (
    ApiError,
    Book,
    Client,
    FileError,
    Key,
    NotSubmitted,
    OutcomeUnknown,
    Rejected,
    RepeatedWithdrawal,
    Transaction,
    Unavailable,
    api,
    tx,
)
from fake import DROP, GENESIS, Fake, answer, failure, response, stream

KEY = Key(bytes(32))
SIGNED = Transaction.sign(GENESIS, "firm", "a", [tx.WithdrawAllOrders()], [KEY])
REVOKED = failure(400, "KEY_REVOKED", reason_number="22")
OVER_QUOTA = failure(429, "OVERLOADED", "Retry-After: 3600\r\n")


def receipt(reason: int = 0, transaction_id: bytes = SIGNED.id) -> bytes:
    return answer(api.SubmitResponse(receipts=[tx.Receipt(id=transaction_id, height=7, reason=reason)]))


@pytest.fixture
def client(fake: Fake, tmp_path: Path) -> Iterator[Client]:
    with Client(GENESIS, fake.url + "/ledger/", "firm", KEY, pending=tmp_path) as client:
        yield client


@pytest.mark.parametrize(
    "first",
    [
        DROP,
        receipt()[:-2],
        receipt(259),
        receipt(264),
        receipt(transaction_id=bytes(32)),
        failure(503, "OUTCOME_UNKNOWN"),
        response(b"<html>", "text/html", 502),
        response(b"", "text/html"),
    ],
)
def test_submit_repeats_the_same_bytes(fake: Fake, client: Client, tmp_path: Path, first: bytes) -> None:
    fake.script = [first, receipt()]
    assert client.submit(SIGNED).height == 7
    assert [list(api.SubmitRequest.FromString(body).transactions) for body in fake.bodies] == [[SIGNED.data]] * 2
    assert not client.pending() and not list(tmp_path.iterdir())


def test_refusal_is_final_only_without_an_earlier_attempt(fake: Fake, client: Client) -> None:
    fake.script = [failure(503, "NOT_DONE"), REVOKED, DROP, REVOKED, REVOKED]
    with pytest.raises(Rejected, match="KEY_REVOKED"):
        client.submit(SIGNED)
    for _ in range(2):
        with pytest.raises(OutcomeUnknown, match="KEY_REVOKED") as caught:
            client.submit(SIGNED)
        assert client.pending() == [caught.value.transaction] == [SIGNED]


def test_pending_transactions_keep_their_order(fake: Fake, client: Client, tmp_path: Path) -> None:
    transactions = [client.sign(f"r-{i}", tx.WithdrawAllOrders()) for i in range(12)]
    for transaction in transactions:
        fake.script = [OVER_QUOTA]
        with pytest.raises(OutcomeUnknown, match="OVERLOADED"):
            Client(GENESIS, fake.url, pending=tmp_path).submit(transaction)
    assert len(fake.paths) == len(transactions), "Retry-After was ignored"
    assert Client(GENESIS, fake.url, pending=tmp_path).pending() == transactions
    next(tmp_path.iterdir()).write_bytes(SIGNED.data)
    with pytest.raises(FileError, match="damaged"):
        Client(GENESIS, fake.url, pending=tmp_path)


def test_paging_survives_empty_and_truncated_pages(fake: Fake, client: Client) -> None:
    empty = answer(api.ListMoneyResponse(page=api.Page(height=9, cursor="next")))
    last = answer(api.ListMoneyResponse(page=api.Page(complete=True), money=[tx.Money(amount=5)]))
    fake.script = [receipt(), empty, last[:-4], last]
    client.submit(SIGNED)
    assert [money.amount for money in client.items(api.ListMoney)] == [5]
    requests = map(api.ListMoneyRequest.FromString, fake.bodies[1:])
    assert [(r.cursor, r.min_height) for r in requests] == [("", 7), ("next", 9), ("next", 9)]


@pytest.mark.parametrize(("linearizable", "header"), [(False, ""), (True, "true")])
def test_linearizable_reads(fake: Fake, linearizable: bool, header: str) -> None:
    fake.script = [answer(api.ListMoneyResponse()), stream(1), stream(1)]
    with Client(GENESIS, fake.url, "firm", KEY, linearizable=linearizable) as client:
        client.call(api.ListMoney)
        list(client.market_feed(once=True))
        list(client.order_events(once=True))
    assert fake.linearizable == [header] * 3
    assert [bool(token) for token in fake.tokens] == [True, False, True]


def test_call_gives_up(fake: Fake) -> None:
    with pytest.raises(Unavailable, match="no validator is available"):
        Client(GENESIS, fake.url, timeout=0.1).call(api.ListMoney)


@pytest.mark.parametrize(
    "first",
    [
        stream(1, 2, 4),
        stream(1, 2, 2),
        stream(1, 2, aborted=True),
        stream(1, 2, tail='data: {"number":"3"}'),
        stream(1, 2, tail="data: {\n\n"),
    ],
    ids=["gap", "repeat", "aborted", "cut", "malformed"],
)
def test_stream_resumes(fake: Fake, client: Client, first: bytes) -> None:
    fake.script = [first, failure(503, "NOT_CURRENT"), stream(3, 4)]
    assert [event.number for event in client.market_feed(once=True)] == [1, 2, 3, 4]
    assert fake.paths[-1] == "/ledger/v1/market/feed?after=2&once"


def test_streams_pass_events_of_a_later_release(fake: Fake, client: Client) -> None:
    later = 'data: {"number":"2","kind":"KIND_OF_A_LATER_RELEASE","side":9999,"newField":{}}\n\n'
    fake.script = [stream(1, tail=later), stream(1, tail=later)]
    book = Book(tx.BookStatus(instrument="CEA23"), 0, [tx.RestingOrder(order=1, tonnes=5)])
    for event in client.market_feed(once=True):
        book.apply(event)
    assert (book.feed, list(book.orders)) == (2, [1])
    assert [event.number for event in client.order_events(once=True)] == [1, 2]


def test_stream_renews_its_token(fake: Fake, client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    fake.script = [stream(1), stream(2), stream(3), failure(403, "READ_NO_RIGHT")]
    events, tomorrow = client.order_events(), time.time() + 86_400
    assert [next(events).number, next(events).number] == [1, 2]
    monkeypatch.setattr(time, "time", lambda: tomorrow)
    assert next(events).number == 3
    grants = [base64.urlsafe_b64decode(token.split()[1].split(".")[0] + "==") for token in fake.tokens]
    first, second, third = (int(grant.split()[2]) / 1000 for grant in grants)
    assert first == second < tomorrow < third
    with pytest.raises(ApiError, match="READ_NO_RIGHT"):
        next(events)


def test_book_that_changes_between_pages(fake: Fake, client: Client) -> None:
    def page(feed: int, cursor: str, order: int) -> bytes:
        orders = [tx.RestingOrder(order=order, side=tx.Side.BUY, price=7000 + order, tonnes=10)]
        status = tx.BookStatus(instrument="A")
        return answer(api.GetBookResponse(page=api.Page(cursor=cursor), feed=feed, status=status, orders=orders))

    removal = 'data: {"number":"6","kind":"MARKET_EVENT_KIND_ORDER","instrument":"A","order":"1"}\n\n'
    fake.script = [page(5, "next", 1), page(6, "", 2), stream(tail=removal)]
    book = client.book("A")
    assert (book.feed, book.levels(tx.Side.BUY)) == (6, [(7002, 10)])


def test_book_follows_the_phase_of_its_own_market() -> None:
    kind, phase = tx.MarketEventKind, tx.MarketPhase
    book = Book(tx.BookStatus(instrument="A", market="ccer"), 0, [])
    book.apply(tx.MarketEvent(number=1, kind=kind.PHASE, day=20240103, phase=phase.OPEN))
    book.apply(tx.MarketEvent(number=2, kind=kind.MARKET, day=20240103, instrument="CCER.*", phase=phase.SETTLED))
    book.apply(tx.MarketEvent(number=3, kind=kind.BREAK, day=20240103, phase=phase.OPEN))
    assert (book.phase, book.day) == (phase.SETTLED, 0)
    book.apply(tx.MarketEvent(number=4, kind=kind.MARKET, day=20240103, instrument="CCER.*", phase=phase.OPEN))
    book.apply(tx.MarketEvent(number=5, kind=kind.MARKET, day=20240103, phase=phase.CLOSED))
    assert (book.phase, book.day) == (phase.OPEN, 20240103)


def test_book_ignores_what_is_not_its_own() -> None:
    kind = tx.MarketEventKind
    book = Book(tx.BookStatus(instrument="A", market="ccer"), 1, [tx.RestingOrder(order=1, tonnes=5)])
    book.apply(tx.MarketEvent(number=1, kind=kind.PHASE, phase=tx.MarketPhase.CLOSED))
    book.apply(tx.MarketEvent(number=2, kind=kind.ORDER, instrument="B", order=2, tonnes=1))
    book.apply(tx.MarketEvent(number=3, kind=kind.BREAK, phase=tx.MarketPhase.BREAK))
    book.apply(tx.MarketEvent(number=4, kind=kind.SUSPENSION, suspended=True))
    assert (list(book.orders), book.phase, book.suspended) == ([1], tx.MarketPhase.BREAK, False)
    book.apply(tx.MarketEvent(number=5, kind=kind.SUSPENSION, instrument="CCER.*", suspended=True))
    book.apply(tx.MarketEvent(number=6, kind=kind.SUSPENSION, instrument="A"))
    assert book.suspended
    with pytest.raises(ValueError, match="does not follow 6"):
        book.apply(tx.MarketEvent(number=8))


def test_a_validator_from_before_a_recovery_is_skipped(fake: Fake) -> None:
    def at(height: int, headers: str = "") -> bytes:
        return response(api.GetReceiptResponse(height=height).SerializeToString(), "application/proto", 200, headers)

    recovered = "Trailer-Carbonledger-Refounding: 1\r\n"
    fake.script = [at(90), at(7, recovered), DROP, at(8, recovered)]
    with Client(GENESIS, [fake.url, f"{fake.url}/retired"]) as client:
        assert [client.call(api.GetReceipt).height for _ in range(3)] == [90, 7, 8]
    assert [api.GetReceiptRequest.FromString(body).min_height for body in fake.bodies] == [0, 90, 7, 7]
    assert not any("retired" in path for path in fake.paths)


def booked(booking: api.Booking) -> bytes:
    return answer(api.SubmitResponse(receipts=[tx.Receipt(id=SIGNED.id, height=7, index=9)], bookings=[booking]))


def open_orders(count: int, height: int = 8) -> bytes:
    return answer(api.ListOpenOrdersResponse(page=api.Page(height=height), orders=[tx.OrderRecord()] * count))


def test_own_retry_is_no_repeat(fake: Fake, client: Client, caplog: pytest.LogCaptureFixture) -> None:
    fake.script = [DROP, booked(api.Booking.FOUND), open_orders(1)]
    assert client.submit_detailed(SIGNED).booking == api.Booking.UNKNOWN
    assert "orders are open" in caplog.text and fake.linearizable[-1] == "true"
    # The client has now seen the booking's height, so no retry can make the booking its own.
    fake.script = [DROP, REVOKED, booked(api.Booking.FOUND), open_orders(1)]
    with pytest.raises(OutcomeUnknown):
        client.submit(SIGNED)
    with pytest.raises(RepeatedWithdrawal, match="orders are open"):
        client.submit(SIGNED)


def test_height_after_the_first_attempt_decides_nothing(fake: Fake, client: Client) -> None:
    fake.script = [DROP, REVOKED, open_orders(0), booked(api.Booking.FOUND), open_orders(1)]
    with pytest.raises(OutcomeUnknown):
        client.submit(SIGNED)
    client.call(api.ListOpenOrders)
    assert client.submit_detailed(SIGNED).booking == api.Booking.UNKNOWN


def test_repeat_at_an_older_validator(fake: Fake, client: Client, caplog: pytest.LogCaptureFixture) -> None:
    older = answer(api.SubmitResponse(receipts=[tx.Receipt(id=SIGNED.id, height=7, index=9)]))
    fake.script = [older, open_orders(0), older, open_orders(0), older, failure(403, "READ_NO_RIGHT")]
    assert [client.submit_detailed(SIGNED).booking for _ in range(2)] == [api.Booking.UNKNOWN, api.Booking.FOUND]
    assert not caplog.text
    assert client.submit(SIGNED).id == SIGNED.id and "open orders were not checked" in caplog.text


def test_not_submitted_is_not_unknown(fake: Fake, client: Client, tmp_path: Path) -> None:
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        with pytest.raises(NotSubmitted):
            Client(GENESIS, f"http://127.0.0.1:{closed.getsockname()[1]}", timeout=0.1).submit(SIGNED)
    for _ in range(2):
        fake.script = [OVER_QUOTA]
        with pytest.raises(NotSubmitted, match="was not submitted") as caught:
            client.submit(SIGNED)
        assert isinstance(caught.value, OutcomeUnknown) and "unknown" not in str(caught.value)
    assert client.pending() == [SIGNED]
    client.discard(SIGNED)
    assert not client.pending() and not list(tmp_path.iterdir())


def test_unknown_is_not_unsubmitted(fake: Fake, client: Client, tmp_path: Path) -> None:
    fake.script = [DROP, OVER_QUOTA, OVER_QUOTA]
    for restarted in False, True:
        sender = Client(GENESIS, fake.url, pending=tmp_path) if restarted else client
        with pytest.raises(OutcomeUnknown, match="is unknown") as caught:
            sender.submit(SIGNED)
        assert not isinstance(caught.value, NotSubmitted)
        assert "scripted" not in str(caught.value), "the validator's text says that nothing was submitted"
