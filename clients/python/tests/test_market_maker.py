"""The market-making example, as a process of its own."""

import json
import random
import sys
from contextlib import nullcontext
from typing import Any
from unittest.mock import Mock

import pytest

import market_maker
from carbonledger import Rejected, api, fen, tx, yuan
from network import MONEY, PATIENCE, UNITS, Network, submit, take, wait_for

BUY, SELL = tx.Side.BUY, tx.Side.SELL


class Maker:
    def __init__(self, net: Network, name: str, addresses: list[str]) -> None:
        flags = "--genesis=genesis.toml", "--party=entity-1", "--key=keys/entity-1.key"
        self.process = net.start(name, sys.executable, market_maker.__file__, "CEA23", *addresses, *flags)
        self.net, self.output, self.ledger = net, net.dir / f"{name}.out", net.client("entity-1")

    def stop(self) -> None:
        self.process.terminate()
        assert self.process.wait(PATIENCE) == 0
        self.net.converge()

    def positions(self) -> list[Any]:
        return [json.loads(line) for line in self.output.read_text().split("\n")[:-1]]

    def quotes(self, height: int = 0) -> dict[int, tx.OrderRecord]:
        """Waits for a quote on each side, and compares the program's open orders with the ledger's."""

        def quoting() -> api.ListOpenOrdersResponse | None:
            assert self.process.poll() is None
            page = self.ledger.call(api.ListOpenOrders, party="entity-1", min_height=height)
            printed = max((position["event"] for position in self.positions()), default=0)
            return page if len(page.orders) >= 2 and printed >= page.event else None

        page = wait_for(quoting)
        assert sorted(order.side for order in page.orders) == [BUY, SELL]
        assert self.positions()[-1]["orders"] == {
            o.reference: {
                "instrument": o.instrument,
                "side": o.side,
                "price": str(yuan(o.limit_price)),
                "remaining": o.quantity - o.filled,
            }
            for o in page.orders
        }
        return {order.side: order for order in page.orders}


def test_positions_equal_the_ledgers_after_a_change_of_leader(own_net: Network) -> None:
    net, chance = own_net, random.Random(1)
    interrupted = Maker(net, "interrupted", list(net.urls.values()))
    first = interrupted.quotes()[SELL]
    assert first.lapses_at == first.time + 60_000
    net.cli("clock set 2025-03-03T13:01:00+08:00 --yes", "timekeeper")
    wait_for(lambda: interrupted.ledger.call(api.ListOpenOrders, party="entity-1").event >= 6)  # lapsed and replaced
    assert interrupted.quotes()[SELL].lapses_at == first.lapses_at + 60_000
    colleague = net.colleague("entity-1")
    manual = colleague.place("CEA23", "sell", 5, "76.00")
    interrupted.stop()
    assert list(colleague.positions().orders) == [manual.reference]
    colleague.withdraw()

    leader = net.leader()
    maker, taker = Maker(net, "maker", net.beginning_with(leader)), net.client("entity-2")
    book, height = taker.book("CEA23"), 0
    for turn in range(30):
        quote = maker.quotes(height)[chance.choice([BUY, SELL])]
        left = quote.quantity - quote.filled
        tonnes = chance.randint(1, left) if turn % 2 else left
        height = submit(taker, take(BUY if quote.side == SELL else SELL, quote.limit_price, tonnes)).height
        if turn == 14:  # the maker is replacing the quote that was just taken
            leader = net.leader()
            net.nodes[leader].kill()
    maker.quotes(height)
    assert net.leader() != leader

    net.cli("clock set 2025-03-03T15:00:00+08:00 --yes", "timekeeper")
    assert maker.process.wait(PATIENCE) == 0
    net.converge()
    positions, ledger = maker.positions(), maker.ledger
    final, still_open = positions[-1], ledger.call(api.ListOpenOrders, party="entity-1")
    [holding], [money], [fees] = ledger.items(api.ListHoldings), ledger.items(api.ListMoney), ledger.items(api.ListFees)
    assert positions[0]["event"] > 1  # it does not print what it replays
    assert [position["event"] for position in positions] == list(range(positions[0]["event"], still_open.event + 1))
    assert UNITS + final["units"]["CEA23"] == holding.tonnes != UNITS
    assert MONEY + fen(final["money"]) == money.amount != MONEY
    assert fen(final["fees"]) == fees.gross > 0 and fees.trades == 30 and fees.bought and fees.sold
    assert not final["orders"] and not still_open.orders and holding.locked == money.locked == 0
    for event in taker.market_feed(book.feed, once=True):
        book.apply(event)
    assert vars(book) == vars(taker.book("CEA23"))


@pytest.mark.parametrize("refusals, fails", [(1, False), (3, True)])
def test_it_exits_with_an_error_unless_its_quotes_are_withdrawn(refusals: int, fails: bool) -> None:
    client = Mock(pending=list)
    client.call.return_value.head.protocol_version = 4
    client.withdraw.side_effect = [Rejected(tx.Receipt(reason=1))] * refusals + [None]
    maker = market_maker.MarketMaker(client, Mock(public_key=tx.PublicKey(key=bytes(32))), "CEA23", 1, 1)
    with pytest.raises(SystemExit, match="may still be open") if fails else nullcontext():
        maker.stop()
    assert client.withdraw.call_count == min(refusals + 1, 3)


def test_it_stops_only_its_own_quotes_on_version_3(version_3: Network) -> None:
    maker = Maker(version_3, "maker", list(version_3.urls.values()))
    assert not any(quote.lapses_at for quote in maker.quotes().values())
    manual = maker.ledger.place("CEA23", "sell", 5, "76.00")
    maker.stop()
    assert list(maker.ledger.positions().orders) == [manual.reference]
