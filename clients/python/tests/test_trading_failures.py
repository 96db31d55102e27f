"""The trading calls against a scripted server, and with bad arguments."""

import sys
import time
from collections.abc import Callable, Iterator
from datetime import date, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest

from carbonledger import (
    ApiError,
    Client,
    Error,
    Key,
    OutcomeUnknown,
    Position,
    Rejected,
    Transaction,
    Unavailable,
    VersionNotActive,
    api,
    market,
    tx,
)
from fake import DROP, GENESIS, Fake, answer, failure, response, stream

KEY = Key(bytes(32))
OVER_QUOTA = failure(429, "OVERLOADED", "Retry-After: 3600\r\n")
CALLS: list[Callable[[Client], object]] = [
    lambda client: client.place("CEA23", "sell", 1, "70.00"),
    lambda client: client.take("CEA23", "buy", 1, "70.00"),
    lambda client: client.bid("D-7", 1, "70.00"),
    lambda client: client.withdraw(),
]


@pytest.fixture
def client(fake: Fake, tmp_path: Path) -> Iterator[Client]:
    with Client(GENESIS, fake.url, "firm", KEY, pending=tmp_path) as client:
        yield client


def test_sealing_names_the_missing_library(fake: Fake, client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "cryptography.hazmat.primitives.hpke", None)
    seal = tx.SessionSeal(slot=b"slot", keepers=[tx.SlotKeeper(party="bank", public_key=bytes(32))])
    fake.session = tx.BiddingSession(ceiling=9000, seal=seal)
    with pytest.raises(Error, match="install cryptography>=48"):
        client.bid("D-7", 1, "70.00")
    assert not fake.paths


def sent(body: bytes) -> Transaction:
    return Transaction(GENESIS, api.SubmitRequest.FromString(body).transactions[0])


def booked(booking: api.Booking) -> Callable[[bytes], bytes]:
    def respond(body: bytes) -> bytes:
        receipt = tx.Receipt(id=sent(body).id, height=7, index=9)
        return answer(api.SubmitResponse(receipts=[receipt], bookings=[booking]))

    return respond


@pytest.mark.parametrize("call", CALLS)
@pytest.mark.parametrize(
    ("refusal", "error"),
    [
        (OVER_QUOTA, Unavailable),
        (failure(503, "NOT_DONE", "Retry-After: 3600\r\n"), Unavailable),
        (failure(400, "BAD_REQUEST"), ApiError),
        (response(b"<html>", "text/html", 403), ApiError),
        (failure(400, "KEY_REVOKED", reason_number="22"), Rejected),
    ],
    ids=["quota", "not done", "bad request", "proxy", "revoked"],
)
def test_only_doubt_is_remembered(
    fake: Fake, client: Client, tmp_path: Path, call: Callable[[Client], object], refusal: bytes, error: type[Exception]
) -> None:
    fake.script = [refusal]
    with pytest.raises(error):
        call(client)
    assert not client.pending() and not list(tmp_path.iterdir())

    fake.script = [DROP, refusal]
    with pytest.raises(OutcomeUnknown, match="is unknown") as caught:
        call(client)
    assert Client(GENESIS, fake.url, pending=tmp_path).pending() == [caught.value.transaction]


def test_refused_connections_are_not_doubt(fake: Fake, tmp_path: Path) -> None:
    client = Client(GENESIS, fake.url, "firm", KEY, pending=tmp_path, timeout=1)
    fake.script = [booked(api.Booking.NEW)]
    client.withdraw()
    fake.shutdown()
    fake.server_close()
    with pytest.raises(Unavailable, match="refused"):
        client.place("CEA23", "sell", 1, "70.00")
    assert not client.pending() and not list(tmp_path.iterdir())


def test_a_withdrawal_that_finds_its_own_booking_succeeds(fake: Fake, client: Client) -> None:
    fake.script = [DROP, booked(api.Booking.FOUND), answer(api.ListOpenOrdersResponse())]
    assert client.withdraw().height == 7


def test_a_wall_clock_network_uses_this_machines_time(
    fake: Fake, client: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    now = int(datetime.fromisoformat("2025-03-04T07:00+08:00").timestamp())  # still the day before in UTC
    monkeypatch.setattr(time, "time", lambda: now)
    fake.head.time, fake.script = (now - 70) * 1000, [OVER_QUOTA]
    with pytest.raises(Unavailable):
        client.place("CEA23", "sell", 1, "70.00", lapses=timedelta(minutes=1))
    body = sent(fake.bodies[0]).body
    order = body.operations[0].place_order
    assert (order.day, order.reference) == (20250304, body.reference)
    assert (body.expiry, order.lapses_at) == ((now + 30) * 1000, (now + 60) * 1000)


def test_a_running_client_notices_the_activation(fake: Fake, client: Client) -> None:
    fake.head.protocol_version = 3
    with pytest.raises(VersionNotActive):
        client.withdraw()
    fake.head.protocol_version, fake.script = 4, [booked(api.Booking.NEW)]
    client.withdraw()
    [body] = fake.bodies
    assert sent(body).body.operations[0].withdraw_all_orders == tx.WithdrawAllOrders(key=KEY.public_key)


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({"price": 70.1}, "not as float"),
        ({"price": 7010}, "not as int"),
        ({"price": Decimal("70.105")}, "whole fen"),
        ({"tonnes": 1.5}, "tonnes as an int"),
        ({"tonnes": True}, "tonnes as an int"),
        ({"side": "short"}, "not a side"),
        ({"side": 1}, "not a side"),
        ({"side": tx.Side.UNSPECIFIED}, "not a side"),
        ({"lapses": datetime(2025, 3, 3, 14)}, "needs a time zone"),
        ({"lapses": date(2025, 3, 3)}, "datetime or a timedelta"),
        ({"lapses": timedelta(0)}, "positive duration"),
        ({"expiry": 0}, "datetime or a timedelta"),
        ({"reference": ""}, "1 to 32"),
    ],
)
def test_bad_orders(fake: Fake, client: Client, arguments: dict[str, Any], message: str) -> None:
    with pytest.raises((TypeError, ValueError), match=message):
        client.place("CEA23", **{"side": "sell", "tonnes": 1, "price": "70.10", **arguments})
    assert not fake.bodies


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({"order": ""}, "must not be empty"),
        ({"instrument": ""}, "must not be empty"),
        ({"order": "a", "bids": True}, "either one order"),
        ({"all_keys": True}, "includes its bids"),
        ({"all_keys": "false", "bids": "false"}, "True or False"),
    ],
)
def test_unclear_withdrawals(fake: Fake, client: Client, arguments: dict[str, Any], message: str) -> None:
    with pytest.raises((ValueError, TypeError), match=message):
        client.withdraw(**arguments)
    assert not fake.bodies


@pytest.mark.parametrize("call", [*CALLS, Client.positions])
def test_a_client_without_a_key(fake: Fake, call: Callable[[Client], object]) -> None:
    with pytest.raises(ValueError, match="a party and a signer"):
        call(Client(GENESIS, fake.url))


def test_events_of_a_later_release_have_names(fake: Fake, client: Client) -> None:
    fake.script = [stream(tail='data: {"number":"1","kind":99,"side":"SIDE_SELL"}\n\n')]
    [event] = client.events(once=True)
    assert f"{event.kind} {event.side:>5} {event.day}" == "UNKNOWN_99  SELL None"


def test_a_cut_stream_is_not_blamed_on_the_port(fake: Fake, client: Client, caplog: pytest.LogCaptureFixture) -> None:
    fake.script = [stream(1, aborted=True), stream(2)]
    assert len(list(client.events(once=True))) == 2
    assert "the connection ended" in caplog.text and "port" not in caplog.text.partition("failed:")[2]


def test_failed_trades_and_offers_of_others_change_no_position() -> None:
    position, kind = Position(), tx.OrderEventKind
    events = [tx.OrderEvent(number=1, kind=kind.OFFERED, tonnes=5, remaining=5)]
    for number, step in enumerate([kind.PLACED, kind.FILLED, kind.FAILED], 2):
        events.append(tx.OrderEvent(number=number, kind=step, reference="a", side=1, price=7000, tonnes=5, fee=9))
    for event in [*events, events[2]]:
        position.apply(market.OrderEvent.of(event))
    assert position == Position(event=4)
    with pytest.raises(ValueError, match="does not follow 4"):
        position.apply(market.OrderEvent.of(tx.OrderEvent(number=6)))
    with pytest.raises(TypeError, match="Client.events"):
        position.apply(tx.OrderEvent(number=5))  # type: ignore[arg-type]
