"""Transactions whose outcome is not known yet."""

import os
import threading
from collections.abc import Collection
from dataclasses import dataclass, field
from pathlib import Path

from ._errors import FileError
from ._files import StrPath
from ._genesis import Genesis
from ._transaction import Transaction


@dataclass
class Entry:
    name: str
    transaction: Transaction
    seen: tuple[int, int] = 0, 0  # the client's forced recovery and height before the first attempt
    doubts: int = 1  # the calls that may have delivered it, including those in progress
    derived: Collection[str] = ()  # the fields that its trading call filled in
    reference: str = field(init=False)

    def __post_init__(self) -> None:
        self.reference = self.transaction.body.reference


class Pending:
    """Keeps them in order of submission. With a directory, each is on disk as SEQUENCE-ID.tx before it is sent."""

    def __init__(self, genesis: Genesis, directory: StrPath | None) -> None:
        self._lock = threading.Lock()
        self._directory = None if directory is None else Path(directory).absolute()
        self._transactions: dict[bytes, Entry] = {}
        self._sequence = 0
        if self._directory:
            self._directory.mkdir(mode=0o700, parents=True, exist_ok=True)
            for path in sorted(self._directory.glob("*.tx")):
                transaction = Transaction.read(genesis, path)
                sequence, _, id_text = path.stem.partition("-")
                if not sequence.isdecimal() or id_text != transaction.id.hex():
                    raise FileError(f"{path} is damaged, or is from another network or program: move it elsewhere")
                self._transactions[transaction.id] = Entry(path.name, transaction)
                self._sequence = int(sequence)

    def all(self) -> list[Transaction]:
        with self._lock:
            return [entry.transaction for entry in self._transactions.values()]

    def under(self, reference: str) -> list[Transaction]:
        with self._lock:
            return [entry.transaction for entry in self._transactions.values() if entry.reference == reference]

    def add(self, transaction: Transaction, seen: tuple[int, int]) -> Entry:
        """Notes a call that is about to send a transaction."""
        with self._lock:
            if entry := self._transactions.get(transaction.id):
                entry.doubts += 1
                return entry
            self._sequence += 1
            name = f"{self._sequence:012}-{transaction.id.hex()}.tx"
            if self._directory:
                _write_durably(self._directory / name, transaction.data)
            return self._transactions.setdefault(transaction.id, Entry(name, transaction, seen))

    def unsent(self, entry: Entry) -> bool:
        """Notes that a call delivered nothing, and reports whether no other one can have."""
        with self._lock:
            entry.doubts -= 1
            return not entry.doubts

    def remove(self, transaction: Transaction) -> None:
        with self._lock:
            entry = self._transactions.pop(transaction.id, None)
            if entry and self._directory:
                (self._directory / entry.name).unlink(missing_ok=True)
                _sync(self._directory)  # or else a power cut could bring back a refused transaction


def _write_durably(path: Path, data: bytes) -> None:
    partial = path.with_suffix(".partial")
    with open(partial, "wb", opener=lambda name, flags: os.open(name, flags, 0o600)) as file:
        file.write(data)
        file.flush()
        os.fsync(file.fileno())
    partial.replace(path)
    _sync(path.parent)


def _sync(directory: Path) -> None:
    if os.name == "posix":
        descriptor = os.open(directory, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)
