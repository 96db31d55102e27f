"""The trading calls against real validators."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from pathlib import Path

import pytest

from carbonledger import (
    Client,
    Order,
    OutcomeUnknown,
    Position,
    Rejected,
    RepeatedWithdrawal,
    Side,
    Transaction,
    Unavailable,
    VersionNotActive,
    api,
    market,
    prepare,
    tx,
    yuan,
)
from fake import DROP, Fake, failure
from network import MONEY, UNITS, Network, submit, unique

START = datetime.fromisoformat("2025-03-03T13:00+08:00")
OVER_QUOTA = failure(429, "OVERLOADED", "Retry-After: 3600\r\n")


def open_orders(client: Client) -> set[str]:
    return set(client.positions().orders)


def test_a_trade_from_the_dry_run_to_its_settlement(own_net: Network) -> None:
    seller, buyer = own_net.client("entity-1"), own_net.client("entity-2", linearizable=True)
    assert seller.dry_run.place("CEA23", "sell", 3000, "70.10") and not open_orders(seller)
    offer = seller.place("CEA23", Side.SELL, 3000, Decimal("70.10"))
    assert (offer.number, offer.filled, offer.remaining, f"{offer.booking}") == (1, 0, 3000, "NEW")
    assert seller.dry_run.withdraw() and open_orders(seller) == {offer.reference} == {offer.receipt.reference}

    assert "3,000 t at 70.10 yuan" in str(buyer.dry_run.take("CEA23", "buy", 4000, "70.50", partial=True))
    assert "BOOK_TOO_THIN" in buyer.dry_run.take("CEA23", "buy", 4000, "70.50").explanation
    purchase = buyer.take("CEA23", tx.Side.BUY, 1000, "70.50")
    assert purchase.fills == (market.Fill(1, Decimal("70.10"), 1000, Decimal("21.03")),)
    assert (purchase.filled, purchase.remaining) == (1000, 0)
    assert buyer.positions().money.locked == Decimal("70121.03")

    own_net.cli("clock set 2025-03-03T15:00:00+08:00 --yes", "timekeeper")
    position = Position()
    for event in buyer.events():
        position.apply(event)
        if event.kind == market.OrderEventKind.SETTLED:
            break
    assert f"{event.kind} {event.side} {event.day} {event.time}" == "SETTLED BUY 2025-03-03 2025-03-03 15:00:00+08:00"
    assert position == Position(3, Decimal("-70121.03"), Decimal("21.03"), {"CEA23": 1000})
    after = buyer.positions()
    assert (after.money.amount, after.holdings["CEA23"].tonnes) == (yuan(MONEY) + position.money, UNITS + 1000)
    with pytest.raises(Rejected, match="DAY_NOT_OPEN"):
        seller.place("CEA23", "sell", 1, "70.10")


def test_orders_lapse_in_ledger_time_and_leave_the_book(own_net: Network) -> None:
    firm = own_net.client("entity-1", linearizable=True)
    book = firm.book("CEA23")
    soon = firm.place("CEA23", "sell", 1, "71.00", lapses=timedelta(minutes=5))
    later = firm.place("CEA23", "sell", 2, "72.00", lapses=datetime(2025, 3, 3, 6, tzinfo=UTC))
    orders = firm.positions().orders
    assert [orders[o.reference].lapses_at for o in (soon, later)] == [START + timedelta(minutes=m) for m in (5, 60)]
    assert (orders[soon.reference].day, orders[soon.reference].limit_price) == (date(2025, 3, 3), Decimal(71))

    own_net.cli("clock set 2025-03-03T13:30:00+08:00 --yes", "timekeeper")
    lapsed = next(firm.events(after=2))
    assert (str(lapsed.kind), lapsed.reference) == ("LAPSED", soon.reference)
    firm.place("CEA23", "sell", 3, "73.00")  # its expiry has moved with the clock
    for event in firm.market_feed(book.feed, once=True):
        book.apply(event)
    assert book.levels(Side.SELL) == [(7200, 2), (7300, 3)] and vars(book) == vars(firm.book("CEA23"))
    assert (str(market.MarketEvent.of(event).kind), market.MarketEvent.of(event).price) == ("ORDER", Decimal(73))

    with pytest.raises(Rejected, match="time was 2025-03-03T13:30:00.*lapses at 2025-03-03T13:00:00"):
        firm.place("CEA23", "sell", 1, "71.00", lapses=START)
    with pytest.raises(Rejected, match="EXPIRED: .*expired after 2025-03-03T13:00:00"):
        firm.place("CEA23", "sell", 1, "71.00", expiry=START)
    with pytest.raises(Rejected, match="OWN_ORDER_CROSSED.*price 72.00 yuan, this one 76.00 yuan"):
        firm.place("CEA23", "buy", 1, "76.00")
    assert not firm.pending()


def test_each_withdrawal_ends_only_what_it_names(own_net: Network) -> None:
    net, slot = own_net, "--day 2025-03-03 --from 13:10 --until 13:30"
    net.cli("bidding apply D-7 --instrument CEA23 --tonnes 120000 --mode uniform --yes", "entity-2")
    net.cli(f"bidding schedule D-7 {slot} --yes", "exchange", "exchange-2")
    net.cli("clock set 2025-03-03T13:10:00+08:00 --yes", "timekeeper")
    program = net.client("entity-1", linearizable=True)
    colleague = net.colleague("entity-1")
    for name, client in ("own", program), ("other", colleague):
        assert client.bid("D-7", 30_000, "74.00", reference=f"{name}-bid").remaining == 30_000
        client.place("CEA22", "buy", 1, "65.00", reference=f"{name}-22")
        client.place("CEA23", "buy", 1, "65.00", reference=f"{name}-23")
    single = program.place("CEA23", "buy", 1, "65.00", reference="single")
    assert program.dry_run.bid("D-7", 30_000, "74.00")
    remaining = open_orders(program)

    def ended(_: tx.Receipt) -> set[str]:
        gone = remaining - open_orders(program)
        remaining.difference_update(gone)
        return gone

    assert ended(program.withdraw(single)) == {"single"}
    assert ended(program.withdraw(instrument="CEA22")) == {"own-22"}
    assert ended(program.withdraw()) == {"own-23"}
    # What it does not cover is no sign of an ineffective repeat.
    stop = program.sign("stop", tx.WithdrawAllOrders(key=net.key("entity-1").public_key))
    assert program.submit(stop) == program.submit(stop)
    assert ended(program.withdraw(bids=True)) == {"own-bid"}
    assert ended(program.withdraw(instrument="CEA23", all_keys=True)) == {"other-23"}
    assert ended(program.withdraw(all_keys=True, bids=True)) == {"other-22", "other-bid"}
    with pytest.raises(Rejected, match="UNKNOWN_INSTRUMENT"):
        program.withdraw(instrument="CAE23")


def test_a_repeat_is_not_a_new_success(own_net: Network) -> None:
    firm, stop, name = own_net.client("entity-1"), unique(), unique()
    firm.withdraw(reference=stop)
    with pytest.raises(RepeatedWithdrawal, match="withdrew nothing now"):
        firm.withdraw(reference=stop)
    first, second = (firm.place("CEA23", "sell", 1, "76.00", reference=name) for _ in range(2))
    assert second == replace(first, booking=market.Booking.FOUND) != first
    with pytest.raises(RepeatedWithdrawal, match="orders are open"):
        own_net.client("entity-1").withdraw(reference=stop)
    with pytest.raises(RepeatedWithdrawal, match="orders are open"):
        firm.withdraw(reference=stop, expiry=timedelta(minutes=1))
    with pytest.raises(Rejected, match="REFERENCE_REUSED"):
        firm.withdraw(reference=stop, instrument="CEA23")
    firm.withdraw(name)


def test_a_repeated_call_is_found_when_the_clock_has_moved(own_net: Network) -> None:
    seller, buyer = own_net.client("entity-1"), own_net.client("entity-2")

    def calls(seller: Client) -> list[Order]:
        placed = seller.place("CEA23", "sell", 600, "70.00", reference="S", lapses=timedelta(hours=1))
        return [placed, buyer.take("CEA23", "buy", 1000, "70.00", partial=True, reference="B")]

    first = calls(seller)
    with pytest.raises(Rejected, match="BOOK_TOO_THIN"):
        buyer.take("CEA23", "buy", 1, "70.00", reference="thin")
    with pytest.raises(Rejected, match="REFERENCE_REUSED"):
        seller.place("CEA23", "sell", 600, "70.00", reference="S", lapses=timedelta(minutes=1))
    found = [replace(order, booking=market.Booking.FOUND) for order in first]
    for now in "03T13:01", "04T13:01":
        own_net.cli(f"clock set 2025-03-{now}:00+08:00 --yes", "timekeeper")
        assert calls(seller) == found
    assert calls(own_net.colleague("entity-1")) == found
    with pytest.raises(Rejected, match="BOOK_TOO_THIN"):
        buyer.take("CEA23", "buy", 1, "70.00", reference="thin")
    for reference, outcome in ("B", "accepted"), ("thin", "refused"):
        with pytest.raises(Rejected, match=f"^REFERENCE_REUSED: .* was {outcome}$"):
            buyer.take("CEA23", "buy", 999, "70.00", partial=True, reference=reference)
    with pytest.raises(Rejected, match="REFERENCE_REUSED"):
        seller.place("CEA23", "sell", 600, "70.00", reference="S")
    assert not seller.pending() and not buyer.pending()


def test_a_repeated_call_resumes_its_pending_transaction(own_net: Network, fake: Fake, tmp_path: Path) -> None:
    fake.genesis, fake.head = own_net.genesis, own_net.client("entity-1").call(api.Status).head
    fake.script = [DROP, OVER_QUOTA]
    with pytest.raises(OutcomeUnknown) as caught:
        own_net.client("entity-1", fake.url, pending=tmp_path / "pending").place(
            "CEA23", "sell", 1, "76", reference="S"
        )
    own_net.cli("clock set 2025-03-03T13:00:10+08:00 --yes", "timekeeper")
    restarted = own_net.client("entity-1", pending=tmp_path / "pending")
    assert restarted.place("CEA23", "sell", 1, "76", reference="S").receipt.id == caught.value.transaction.id
    assert not restarted.pending()


def test_a_withdrawal_says_what_traded(own_net: Network) -> None:
    seller = own_net.client("entity-1")
    filled, partly = (seller.place("CEA23", "sell", 10, "70.00") for _ in range(2))
    own_net.client("entity-2").take("CEA23", "buy", 14, "70.00")
    assert seller.withdraw(partly).orders[0].filled == 4
    for order, text in (filled, "it is filled, and 10 t"), (partly, "it is withdrawn, and 4 t"):
        with pytest.raises(Rejected, match=f"^ORDER_NOT_OPEN: .*{text} of 10 t traded"):
            seller.withdraw(order)


def test_version_3_withdraws_no_more_than_was_asked(version_3: Network) -> None:
    firm = version_3.client("entity-1")
    first, second = (firm.place("CEA23", "sell", 1, "76.00") for _ in range(2))
    for calls in firm, firm.dry_run:
        with pytest.raises(VersionNotActive, match="needs protocol version 4, and the network has 3: name each order"):
            calls.withdraw()
        with pytest.raises(VersionNotActive):
            calls.withdraw(instrument="CEA23", all_keys=True)
        with pytest.raises(VersionNotActive, match="leave out `lapses`"):
            calls.place("CEA23", "sell", 1, "76.00", lapses=timedelta(minutes=1))
    assert open_orders(firm) == {first.reference, second.reference}
    firm.withdraw(first)
    assert open_orders(firm) == {second.reference}
    firm.withdraw(all_keys=True, bids=True)
    assert not open_orders(firm)


def test_an_order_in_doubt_is_settled_or_cancelled(own_net: Network, fake: Fake, tmp_path: Path) -> None:
    direct = own_net.client("entity-1")
    fake.genesis, fake.head = own_net.genesis, direct.call(api.Status).head
    cut_off = own_net.client("entity-1", fake.url, pending=tmp_path / "pending")

    def in_doubt() -> Transaction:
        fake.script = [DROP, OVER_QUOTA]
        with pytest.raises(OutcomeUnknown) as caught:
            cut_off.place("CEA23", "sell", 1, "76.00")
        return caught.value.transaction

    arrived, cancelled, late = in_doubt(), in_doubt(), in_doubt()
    receipt = direct.submit(arrived)
    restarted = own_net.client("entity-1", pending=tmp_path / "pending")
    assert restarted.pending() == [arrived, cancelled, late]
    for transaction, reason in (arrived, "REFERENCE_REUSED"), (cancelled, "UNKNOWN_ORDER"):
        with pytest.raises(Rejected, match=reason):
            restarted.withdraw(transaction.body.reference, reference=transaction.body.reference)
    own_net.cli("clock set 2025-03-03T13:01:00+08:00 --yes", "timekeeper")
    assert restarted.submit(arrived) == receipt
    for transaction, reason in (cancelled, "REFERENCE_REUSED"), (late, "EXPIRED"):
        with pytest.raises(Rejected, match=reason):
            restarted.submit(transaction)
    assert not restarted.pending() and open_orders(restarted) == {arrived.body.reference}


def test_a_dead_network_gets_nothing(own_net: Network, tmp_path: Path) -> None:
    firm = own_net.client("entity-1", pending=tmp_path / "pending", timeout=2)
    signed = firm.sign("a", tx.WithdrawAllOrders())
    firm.positions()  # leaves an idle connection
    for node in own_net.nodes.values():
        node.kill()
        node.wait()
    with pytest.raises(OutcomeUnknown, match="was not submitted"):
        firm.submit(signed)
    with pytest.raises(Unavailable):
        firm.place("CEA23", "sell", 1, "76.00")
    assert firm.pending() == [signed]


def test_prepare_wraps_operations(net: Network) -> None:
    receipt = submit(net.client("bank"), prepare(tx.Deposit(party="entity-1", amount=1)))
    [record] = net.client("bank", linearizable=True).items(api.ListPrepared, party="bank", id=receipt.id)
    assert record.operations[0].deposit.amount == 1
