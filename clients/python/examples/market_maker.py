"""Quotes both sides of one allowance until the day has settled, and prints its position after each order event.

The position comes from the order stream alone. The program can be restarted at any time: it resolves its pending
transactions and replays the stream. Ctrl-C or SIGTERM withdraws all the party's orders.
"""

import argparse
import json
import logging
import queue
import signal
import sys
import threading
import time
import uuid
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import asdict, dataclass, field

from carbonledger import Client, Error, Genesis, Key, OutcomeUnknown, Rejected, Transaction, Unavailable, api, fen, tx

Kind = tx.OrderEventKind
Event = tx.OrderEvent | tx.MarketEvent
PAUSE_AFTER_REJECTION = 5.0  # seconds; rejections count against the party's quota


@dataclass
class Order:
    instrument: str
    side: int
    price: int
    remaining: int


@dataclass
class Position:
    """What trading has changed. Deposits, allocations and the like are not order events."""

    event: int = 0
    money: int = 0  # settled, in fen, after fees
    fees: int = 0
    units: dict[str, int] = field(default_factory=dict)  # settled tonnes by instrument
    unsettled: dict[str, tuple[str, int]] = field(default_factory=dict)  # instrument and tonnes by trade
    orders: dict[str, Order] = field(default_factory=dict)  # open orders by reference

    def apply(self, e: tx.OrderEvent) -> None:
        self.event = e.number
        bought = e.tonnes if e.side == tx.Side.BUY else -e.tonnes
        if e.kind == Kind.PLACED:
            self.orders[e.reference] = Order(e.instrument, e.side, e.price, e.remaining)
        if e.kind in (Kind.FILLED, Kind.WITHDRAWN, Kind.REMOVED, Kind.LAPSED) and e.reference in self.orders:
            self.orders[e.reference].remaining = e.remaining
            if not e.remaining:
                del self.orders[e.reference]
        if e.kind == Kind.FILLED:
            self.unsettled[f"{e.day}/{e.trade}"] = e.instrument, bought
        if e.kind in (Kind.SETTLED, Kind.FAILED):
            self.unsettled.pop(f"{e.day}/{e.trade}", None)
        if e.kind == Kind.SETTLED:
            self.units[e.instrument] = self.units.get(e.instrument, 0) + bought
            self.money -= bought * e.price + e.fee
            self.fees += e.fee


class MarketMaker:
    def __init__(self, client: Client, instrument: str, tonnes: int, margin: int) -> None:
        self.client, self.instrument, self.tonnes, self.margin = client, instrument, tonnes, margin
        self.book = client.book(instrument)
        self.status = client.call(api.GetBook, instrument=instrument, limit=1).status
        self.position = Position()
        self.events: queue.Queue[Event | Exception] = queue.Queue(10_000)
        self.paused_until = {tx.Side.BUY: 0.0, tx.Side.SELL: 0.0}

    def run(self) -> None:
        for stream in self.client.order_events(), self.client.market_feed(self.book.feed):
            threading.Thread(target=self.forward, args=[stream], daemon=True).start()
        for transaction in self.client.pending():
            self.submit(transaction)
        self.catch_up()
        if not self.status.day:
            logging.warning("no trading day is open")
        while self.book.day and self.book.day == self.status.day:
            for side in tx.Side.BUY, tx.Side.SELL:
                self.quote(side)
            self.receive()
        while self.position.orders or self.position.unsettled:
            self.receive()

    def forward(self, stream: Iterable[Event]) -> None:
        try:
            for event in stream:
                self.events.put(event)
        except Exception as error:
            self.events.put(error)

    def receive(self) -> None:
        """Handles the next event, if one arrives within a second."""
        with suppress(queue.Empty):
            event = self.events.get(timeout=1)
            if isinstance(event, Exception):
                raise event
            if isinstance(event, tx.MarketEvent):
                self.book.apply(event)
            else:
                self.position.apply(event)
                print(json.dumps(asdict(self.position)), flush=True)

    def catch_up(self) -> None:
        """Waits until the position includes everything that was submitted, so that no side is quoted twice."""
        newest = self.client.call(api.ListOpenOrders, party=self.client.party, limit=1).event
        while self.position.event < newest:
            self.receive()

    def price(self, side: tx.Side) -> int:
        """Leans against the day's net purchases by one fen a lot, and never crosses the book."""
        bought = sum(tonnes for instrument, tonnes in self.position.unsettled.values() if instrument == self.instrument)
        middle = self.status.base_price - bought // self.tonnes
        if side == tx.Side.BUY:
            return min([middle - self.margin, *(price - 1 for price, _ in self.book.levels(tx.Side.SELL))])
        return max([middle + self.margin, *(price + 1 for price, _ in self.book.levels(tx.Side.BUY))])

    def quote(self, side: tx.Side) -> None:
        quoted = any((o.instrument, o.side) == (self.instrument, side) for o in self.position.orders.values())
        trading = self.book.phase == tx.MarketPhase.OPEN and not self.book.suspended
        if quoted or not trading or time.monotonic() < self.paused_until[side]:
            return
        price, reference = self.price(side), uuid.uuid4().hex
        if not self.status.lowest <= price <= self.status.highest:
            return
        order = tx.PlaceOrder(
            reference=reference,
            day=self.book.day,
            instrument=self.instrument,
            side=side,
            price=price,
            tonnes=self.tonnes,
        )
        if self.submit(self.client.sign(reference, order)):
            while reference not in self.position.orders:  # its PLACED event comes before any fill
                self.receive()
        else:
            self.paused_until[side] = time.monotonic() + PAUSE_AFTER_REJECTION

    def submit(self, transaction: Transaction) -> bool:
        """Submits until the outcome is known, and reports whether the transaction was accepted."""
        while True:
            try:
                self.client.submit(transaction)
                return True
            except Rejected as rejection:
                logging.warning("%s", rejection)
                return False
            except OutcomeUnknown as error:
                if not isinstance(error.__cause__, Unavailable):
                    raise
                logging.warning("%s", error)
                time.sleep(1)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("instrument", help="such as CEA23")
    parser.add_argument("addresses", nargs="+", help="the validators' HTTP addresses")
    parser.add_argument("--genesis", required=True, help="the genesis document")
    parser.add_argument("--party", required=True)
    parser.add_argument("--key", required=True, help="key file; CARBONLEDGER_PASSPHRASE opens an encrypted one")
    parser.add_argument("--pending", default="pending", help="directory for unanswered transactions")
    parser.add_argument("--tonnes", type=int, default=100, help="size of each quote")
    parser.add_argument("--margin", type=fen, default="0.20", help="distance of each quote from the middle, in yuan")
    args = parser.parse_args()
    if args.tonnes <= 0 or args.margin <= 0:
        parser.error("--tonnes and --margin must be positive")
    genesis, key = Genesis.read(args.genesis), Key.read(args.key)
    with Client(genesis, args.addresses, args.party, key, pending=args.pending) as client:
        maker = MarketMaker(client, args.instrument, args.tonnes, args.margin)
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        try:
            maker.run()
        except KeyboardInterrupt:
            for transaction in [*client.pending(), client.sign(uuid.uuid4().hex, tx.WithdrawAllOrders())]:
                maker.submit(transaction)


if __name__ == "__main__":
    try:
        main()
    except (Error, ValueError) as failure:
        sys.exit(str(failure))
