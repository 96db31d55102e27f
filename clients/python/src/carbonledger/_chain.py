"""The validator chain: every set of voters, signed by the set before it (docs/format.md, section 7)."""

import io
import re
from collections.abc import Sequence
from dataclasses import dataclass

from ._note import CHAIN, require, sha256, verify

Voter = tuple[str, bytes]  # name and cosigning key
_MALFORMED = "the validator chain is malformed"


@dataclass(frozen=True)
class VoterSet:
    size: int
    log_key: bytes
    voters: tuple[Voter, ...]
    body: bytes = b""
    signatures: tuple[tuple[int, bytes], ...] = ()

    def has_keys_of(self, other: "VoterSet") -> bool:
        return (self.log_key, self.voters) == (other.log_key, other.voters)


class _Reader(io.BytesIO):
    def take(self, count: int) -> bytes:
        data = self.read(count)
        require(len(data) == count, _MALFORMED)
        return data

    def byte(self) -> int:
        return self.take(1)[0]

    def voter(self, previous: VoterSet) -> Voter:
        if position := self.byte():
            require(position <= len(previous.voters), _MALFORMED)
            return previous.voters[position - 1]
        voter = self.take(self.byte()).decode("latin-1"), self.take(32)
        require(re.fullmatch(r"[A-Za-z0-9-]{1,24}", voter[0]) and voter not in previous.voters, _MALFORMED)
        return voter

    def voter_set(self, previous: VoterSet) -> VoterSet:
        start, size, new_key = self.tell(), int.from_bytes(self.take(8)), self.byte()
        log_key = self.take(32) if new_key else previous.log_key
        require(size > previous.size and log_key and new_key == int(log_key != previous.log_key), _MALFORMED)
        voters = tuple(self.voter(previous) for _ in range(self.byte()))
        names = [name for name, _ in voters]
        require(names and names == sorted(set(names)) and len({key for _, key in voters}) == len(names), _MALFORMED)
        body = self.getvalue()[start : self.tell()]
        signatures = tuple((self.byte(), self.take(64)) for _ in range(self.byte()))
        signers = [position for position, _ in signatures]
        require(signers == sorted(set(signers)) and all(p < len(previous.voters) for p in signers), _MALFORMED)
        return VoterSet(size, log_key, voters, body, signatures)


def decode(data: bytes) -> list[VoterSet]:
    require(0 < len(data) <= 48_000, _MALFORMED)
    reader, sets = _Reader(data), [VoterSet(0, b"", ())]
    while reader.tell() < len(data):
        sets.append(reader.voter_set(sets[-1]))
    return sets[1:]


def trusted(origin: str, own: VoterSet, history: Sequence[VoterSet], shown: Sequence[VoterSet]) -> list[VoterSet]:
    """Returns the last unbroken run of sets that follow from a policy's own set, or from its history if it has one."""
    agrees = all(a.size == b.size and a.has_keys_of(b) for a, b in zip(history, shown, strict=False))
    require(agrees, "the checkpoint's validator chain contradicts the policy's")
    sets = [*shown, *history[len(shown) :]]
    start, end = 0, len(history)
    for i in range(end, len(sets)):
        connected = 0 < end == i
        if not history and sets[i].has_keys_of(own):
            start, end = start if connected else i, i + 1
        elif connected and _endorsed(origin, sets[: i + 1]):
            end = i + 1
    return sets[start:end]


def _endorsed(origin: str, sets: Sequence[VoterSet]) -> bool:
    *_, previous, last = sets
    message = f"{CHAIN}\0{origin}\0".encode() + sha256(*(s.body for s in sets))
    for position, signature in last.signatures:
        name, key = previous.voters[position]
        verify(key, signature, message, f"{name} in the validator chain")
    return len(last.signatures) > len(previous.voters) // 2
