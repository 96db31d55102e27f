"""The market-making example, as a process of its own."""

import json
import random
import sys
from typing import Any

import market_maker
from carbonledger import api, tx
from network import MONEY, PATIENCE, UNITS, Network, submit, take, wait_for

BUY, SELL = tx.Side.BUY, tx.Side.SELL


class Maker:
    def __init__(self, net: Network, name: str, addresses: list[str]) -> None:
        flags = "--genesis=genesis.toml", "--party=entity-1", "--key=keys/entity-1.key"
        self.process = net.start(name, sys.executable, market_maker.__file__, "CEA23", *addresses, *flags)
        self.output, self.ledger = net.dir / f"{name}.out", net.client("entity-1")

    def positions(self) -> list[Any]:
        return [json.loads(line) for line in self.output.read_text().split("\n")[:-1]]

    def quotes(self, height: int = 0) -> dict[int, tx.OrderRecord]:
        """Waits for a quote on each side, and compares the program's open orders with the ledger's."""

        def quoting() -> api.ListOpenOrdersResponse | None:
            assert self.process.poll() is None
            page = self.ledger.call(api.ListOpenOrders, party="entity-1", min_height=height)
            return page if len(page.orders) >= 2 and len(self.positions()) >= page.event else None

        page = wait_for(quoting)
        assert sorted(order.side for order in page.orders) == [BUY, SELL]
        assert self.positions()[-1]["orders"] == {
            o.reference: vars(market_maker.Order(o.instrument, o.side, o.limit_price, o.quantity - o.filled))
            for o in page.orders
        }
        return {order.side: order for order in page.orders}


def test_positions_equal_the_ledgers_after_a_change_of_leader(own_net: Network) -> None:
    net, chance = own_net, random.Random(1)
    interrupted = Maker(net, "interrupted", list(net.urls.values()))
    interrupted.quotes()
    interrupted.process.terminate()
    assert interrupted.process.wait(PATIENCE) == 0
    net.converge()
    assert not list(interrupted.ledger.items(api.ListOpenOrders))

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
    assert [position["event"] for position in positions] == list(range(1, still_open.event + 1))
    assert UNITS + final["units"]["CEA23"] == holding.tonnes != UNITS
    assert MONEY + final["money"] == money.amount != MONEY
    assert final["fees"] == fees.gross > 0 and fees.trades == 30 and fees.bought and fees.sold
    assert not final["orders"] and not still_open.orders and holding.locked == money.locked == 0
    for event in taker.market_feed(book.feed, once=True):
        book.apply(event)
    assert vars(book) == vars(taker.book("CEA23"))


def test_failed_trades_and_offers_of_others_change_nothing() -> None:
    position, kind = market_maker.Position(), tx.OrderEventKind
    position.apply(tx.OrderEvent(number=1, kind=kind.OFFERED, tonnes=5, remaining=5))
    for number, step in enumerate([kind.PLACED, kind.FILLED, kind.FAILED], 2):
        position.apply(tx.OrderEvent(number=number, kind=step, reference="a", side=BUY, price=7000, tonnes=5, fee=9))
    assert position == market_maker.Position(event=4)
