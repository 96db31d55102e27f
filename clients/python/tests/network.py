"""Practice networks of real validators. The carbonledger program must be on the PATH."""

import re
import subprocess
import time
import tomllib
import uuid
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from typing import Any, TypeVar

from google.protobuf.message import Message

from carbonledger import Client, Genesis, Key, api, tx

T = TypeVar("T")
REPOSITORY = Path(__file__).resolve().parents[3]
PATIENCE = 90  # seconds; only a failing test waits so long
DAY, UNITS, MONEY = 20250303, 500_000, 2_000_000_000
PARAMETERS = ["engine.day=ledger", "engine.listed=ledger", "fee.allowance.buy=3/10000", "fee.allowance.sell=7/10000"]
PARAMETERS += ["engine.bidding=ledger", "bidding.notice=0", "bidding.fund=0"]


def run(*command: object, cwd: Path | None = None, code: int = 0) -> str:
    done = subprocess.run([str(word) for word in command], cwd=cwd, capture_output=True, text=True, timeout=PATIENCE)
    assert done.returncode == code, done.stdout + done.stderr
    return done.stdout or done.stderr


def wait_for(condition: Callable[[], T | None]) -> T:
    deadline = time.monotonic() + PATIENCE
    while not (result := condition()):
        assert time.monotonic() < deadline, "the condition was never met"
        time.sleep(0.02)
    return result


def unique() -> str:
    return uuid.uuid4().hex


def place(side: tx.Side, price: int, tonnes: int) -> tx.PlaceOrder:
    return tx.PlaceOrder(reference=unique(), day=DAY, instrument="CEA23", side=side, price=price, tonnes=tonnes)


def take(side: tx.Side, price: int, tonnes: int) -> tx.TakeBest:
    return tx.TakeBest(reference=unique(), day=DAY, instrument="CEA23", side=side, price=price, tonnes=tonnes)


def submit(client: Client, *operations: Message) -> tx.Receipt:
    return client.submit(client.sign(unique(), *operations))


class Network:
    """Three validators on an open trading day with fees. entity-1 and entity-2 each have UNITS and MONEY."""

    def __init__(self, directory: Path, cleanup: ExitStack, version: int = 0, keepers: str = "") -> None:
        self.dir, self._cleanup = directory / "net", cleanup
        flags = "--all 3 --clock script --start 2025-03-03T13:00:00+08:00 --instrument CEA23:2023:70.00"
        flags += " --instrument CEA22:2022:70.00"
        parameters = [*PARAMETERS, f"bidding.keepers={keepers}"] if keepers else PARAMETERS
        run("carbonledger", "init", "--dir", self.dir, *flags.split(), *(f"--parameter={p}" for p in parameters))
        if version:
            document = self.dir / "genesis.toml"
            document.write_text(
                re.sub(r"(?m)^protocol_version = \d+", f"protocol_version = {version}", document.read_text())
            )
        self.genesis = Genesis.read(self.dir / "genesis.toml")
        configs = {v.name: self.dir / f"{v.name}.toml" for v in self.genesis.validators}
        self.urls = {name: "http://" + tomllib.loads(c.read_text())["http-listen"] for name, c in configs.items()}
        self.nodes = {name: self.start(name, "carbonledger", "node", "--config", c) for name, c in configs.items()}
        self.cli("status --wait", "auditor")
        for party in "entity-1", "entity-2":
            issue = f"issue --stage final --to {party} --instrument CEA23 --tonnes {UNITS} --document A-{party}"
            self.cli(f"{issue} --table genesis.toml --yes", "registry", "registry-2", "region", "region-2")
            self.cli(f"holding move --instrument CEA23 --tonnes {UNITS} --to trading --yes", party)
            self.cli(f"deposit --to {party} --yuan {MONEY // 100} --yes", "bank", "bank-2")
        self.converge()

    def start(self, name: str, *command: object) -> subprocess.Popen[bytes]:
        """Starts a process whose standard output is appended to NAME.out."""
        with open(self.dir / f"{name}.out", "ab") as out:
            process = subprocess.Popen([str(word) for word in command], cwd=self.dir, stdout=out)
        self._cleanup.callback(process.wait)
        self._cleanup.callback(process.kill)
        return process

    def cli(self, command: str, party: str, *cosigners: str) -> str:
        keys = [f"--party={party}", f"--key=keys/{party}.key", *(f"--cosign=keys/{c}.key" for c in cosigners)]
        return run("carbonledger", *command.split(), "--config=wuhan-1.toml", *keys, cwd=self.dir)

    def key(self, name: str) -> Key:
        return Key.read(self.dir / f"keys/{name}.key")

    def client(self, party: str, *addresses: str, **options: Any) -> Client:
        options = {"timeout": PATIENCE, "signer": self.key(party), **options}
        client = Client(self.genesis, addresses or list(self.urls.values()), party, **options)
        return self._cleanup.enter_context(client)

    def colleague(self, party: str) -> Client:
        """Adds a second key to a party, and returns a client that signs with it."""
        key = Key(uuid.uuid4().bytes * 2)
        proven = tx.ProvenKey(key=key.public_key, proof=key.sign(self.genesis.message("key", party.encode())))
        submit(self.client(party), tx.AddKey(key=proven))
        self.converge()
        return self.client(party, signer=key)

    def converge(self) -> None:
        """Waits until every running validator has what any of them has."""
        clients = [self.client("auditor", self.urls[name]) for name, node in self.nodes.items() if node.poll() is None]
        height = max(client.call(api.Status).head.height for client in clients)
        for client in clients:
            client.call(api.ListInstruments, min_height=height)

    def leader(self) -> str:
        auditor = self.client("auditor")
        return wait_for(lambda: auditor.call(api.Status).leader)

    def beginning_with(self, name: str) -> list[str]:
        return sorted(self.urls.values(), key=lambda url: url != self.urls[name])
