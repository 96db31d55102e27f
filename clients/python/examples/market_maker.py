"""Quotes both sides of one allowance until the day has settled, and prints its position after each new order event.

The position comes from the order stream alone. The program can be restarted at any time: it resolves its pending
transactions and replays the stream. Ctrl-C or SIGTERM withdraws its quotes, and leaves the orders of other keys.
From protocol version 4 on, each quote lapses after a minute, so none outlives a crash for longer.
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
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import asdict
from datetime import timedelta
from functools import partial

from carbonledger import (
    Client,
    Error,
    Genesis,
    Key,
    OutcomeUnknown,
    Position,
    Rejected,
    Side,
    Unavailable,
    api,
    fen,
    market,
    tx,
    yuan,
)

Event = market.OrderEvent | tx.MarketEvent
QUOTE_LIFETIME = timedelta(minutes=1)
PAUSE = 5.0  # seconds without a quote after a rejection, which counts against the party's quota, or in a break


class MarketMaker:
    def __init__(self, client: Client, key: Key, instrument: str, tonnes: int, margin: int) -> None:
        self.client, self.instrument, self.tonnes, self.margin = client, instrument, tonnes, margin
        self.prefix = f"mm-{key.public_key.key[:4].hex()}-"  # marks this key's quotes, also after a restart
        self.version = client.call(api.Status).head.protocol_version
        self.book = client.book(instrument)
        self.position = Position()
        self.replayed = 0  # the last event from before the start; earlier positions are not printed
        self.events: queue.Queue[Event | Exception] = queue.Queue(10_000)
        self.paused_until = {Side.BUY: 0.0, Side.SELL: 0.0}

    def run(self) -> None:
        for stream in self.client.events(), self.client.market_feed(self.book.feed):
            threading.Thread(target=self.forward, args=[stream], daemon=True).start()
        self.resolve_pending()
        self.catch_up()
        day = self.book.day
        if not day:
            logging.warning("no trading day is open")
        while day and self.book.day == day:
            for side in Side.BUY, Side.SELL:
                self.quote(side)
            self.receive()
        while self.position.orders or self.position.unsettled:
            self.receive()

    def stop(self) -> None:
        """Exits with an error unless the quotes are withdrawn. A withdrawal can expire, so it tries again."""
        try:
            self.resolve_pending()
            if any(self.withdraw() for _ in range(3)):
                return
        except Error as error:
            logging.warning("%s", error)
        sys.exit(f"quotes may still be open: withdraw the orders whose references begin with {self.prefix}")

    def withdraw(self) -> bool:
        if self.version >= 4:
            return self.accepted(partial(self.client.withdraw, instrument=self.instrument))
        withdrawn = True
        for reference, order in self.client.positions().orders.items():  # older versions record no key
            if reference.startswith(self.prefix) and order.instrument == self.instrument:
                withdrawn &= self.accepted(partial(self.client.withdraw, reference))
        return withdrawn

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
                if self.position.event >= self.replayed:
                    figures = asdict(self.position) | {"unsettled": list(self.position.unsettled.values())}
                    print(json.dumps(figures, default=str), flush=True)

    def catch_up(self) -> None:
        """Waits until the position includes everything that was submitted, so that no side is quoted twice."""
        self.replayed = self.client.call(api.ListOpenOrders, party=self.client.party, limit=1).event
        while self.position.event < self.replayed:
            self.receive()

    def price(self, side: Side, base: int) -> int:
        """Leans against the day's net purchases by one fen a lot, and never crosses the book."""
        bought = sum(tonnes for instrument, tonnes in self.position.unsettled.values() if instrument == self.instrument)
        middle = base - bought // self.tonnes
        if side == Side.BUY:
            return min([middle - self.margin, *(price - 1 for price, _ in self.book.levels(Side.SELL))])
        return max([middle + self.margin, *(price + 1 for price, _ in self.book.levels(Side.BUY))])

    def quote(self, side: Side) -> None:
        own = [order for reference, order in self.position.orders.items() if reference.startswith(self.prefix)]
        quoted = any((order.instrument, order.side) == (self.instrument, side) for order in own)
        if quoted or time.monotonic() < self.paused_until[side]:
            return
        try:
            status = self.client.call(api.GetBook, instrument=self.instrument, limit=1).status
        except Unavailable as error:
            logging.warning("%s", error)
            return
        price, reference = self.price(side, status.base_price), self.prefix + uuid.uuid4().hex[:20]
        lapses = QUOTE_LIFETIME if self.version >= 4 else None
        place = partial(self.client.place, self.instrument, side, self.tonnes, yuan(price), lapses=lapses)
        trading = status.phase == tx.MarketPhase.OPEN and not self.book.suspended
        if trading and status.lowest <= price <= status.highest and self.accepted(partial(place, reference=reference)):
            while reference not in self.position.orders:  # its PLACED event comes before any fill
                self.receive()
        else:
            self.paused_until[side] = time.monotonic() + PAUSE

    def resolve_pending(self) -> None:
        for transaction in self.client.pending():
            self.accepted(partial(self.client.submit, transaction))

    def accepted(self, call: Callable[[], object]) -> bool:
        """Makes a call, and submits its transaction again until the outcome is known."""
        while True:
            try:
                call()
                return True
            except Rejected as rejection:
                logging.warning("%s", rejection)
                return False
            except OutcomeUnknown as error:
                if not isinstance(error.__cause__, Unavailable):
                    raise
                logging.warning("%s", error)
                call = partial(self.client.submit, error.transaction)
            except Unavailable as error:  # nothing was submitted, so the call itself can be repeated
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
        maker = MarketMaker(client, key, args.instrument, args.tonnes, args.margin)
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        try:
            maker.run()
        except KeyboardInterrupt:
            maker.stop()


if __name__ == "__main__":
    try:
        main()
    except (Error, ValueError) as failure:
        sys.exit(str(failure))
