"""Whose signatures a checkpoint needs (docs/format.md, section 7)."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from . import _chain, _recovery, tx
from ._errors import FileError, ProofError
from ._files import StrPath, read_text
from ._genesis import Genesis
from ._note import CHAIN, COSIGNER, LINKS, LOG, Checkpoint, NoteKey, require, unbase64

_MAX_BYTES = 65_536
_NEVER = (1 << 64) - 1
_KEYWORDS = {"log", "witness", "group", "quorum", "any", "all", "none"}


@dataclass(frozen=True)
class Group:
    threshold: int
    members: frozenset[Group | NoteKey]

    @staticmethod
    def majority(keys: Collection[NoteKey]) -> Group:
        return Group(len(keys) // 2 + 1, frozenset(keys))

    def satisfied(self, signers: Collection[NoteKey]) -> bool:
        votes = sum(m.satisfied(signers) if isinstance(m, Group) else m in signers for m in self.members)
        return votes >= self.threshold

    def groups(self) -> Iterator[Group]:
        yield self
        for member in self.members:
            if isinstance(member, Group):
                yield from member.groups()

    def substitute(self, old: Group, new: Group) -> Group:
        members = frozenset(m.substitute(old, new) if isinstance(m, Group) else m for m in self.members)
        return new if self == old else Group(self.threshold, members)


@dataclass(frozen=True)
class Policy:
    """A c2sp.org/tlog-policy. One that asks for a majority of the validators follows changes and recoveries."""

    log: NoteKey
    witnesses: frozenset[NoteKey]
    quorum: Group
    history: tuple[_chain.VoterSet, ...] = ()
    ended: tuple[tuple[_chain.VoterSet, ...], ...] = ()  # the chain of each earlier log
    least_kept: int = 0  # it follows no recovery that keeps fewer entries

    @staticmethod
    def from_genesis(genesis: Genesis) -> Policy:
        origin = genesis.log_origin
        require(origin, "the genesis document has no [log], so this network publishes no proofs")
        keys = frozenset(NoteKey(f"{origin}/{v.name}", COSIGNER, v.cosign_key) for v in genesis.validators if v.voter)
        return Policy(NoteKey(origin, LOG, genesis.log_key), keys, Group.majority(keys))

    @staticmethod
    def read(path: StrPath) -> Policy:
        try:
            return Policy.parse(read_text(path, _MAX_BYTES))
        except ProofError as error:
            raise FileError(f"{path} is not a valid policy: {error}") from error

    @staticmethod
    def parse(text: str) -> Policy:
        require(len(text.encode()) <= _MAX_BYTES, f"a policy has at most {_MAX_BYTES:,} bytes")
        require(not re.search(r"[\0-\x08\x0b-\x1f\x7f]", text), "the policy contains a control character")
        parser = _Parser()
        for number, line in enumerate(text.split("\n"), 1):
            try:
                parser.add(re.findall(r"[^ \t]+", line))
            except ProofError as error:
                raise ProofError(f"line {number}: {error}") from None
        if parser.log is None or parser.quorum is None:
            raise ProofError("a policy needs a log line and a quorum line")
        least = _comment(text, "carbonledger/follow-recoveries/v1", "0").replace("never", str(_NEVER))
        require(re.fullmatch("[0-9]{1,20}", least) and int(least) <= _NEVER, 'follow-recoveries is a size or "never"')
        policy = Policy(parser.log, frozenset(parser.witnesses), parser.quorum, least_kept=int(least))
        if f"\n# {CHAIN} " not in f"\n{text}" or not policy._follows():
            return policy
        history = _chain.decode(unbase64(_comment(text, CHAIN)))
        require(history[-1].has_keys_of(policy._own()), "the chain is not of the policy's keys")
        ended = tuple(tuple(link.chain) for link in _recovery.decode(_comment(text, LINKS)))
        require(all(ended) and _recovery.origins(policy.log.name, len(ended)), "the recoveries line lacks a chain")
        return replace(policy, history=tuple(history), ended=ended)

    @property
    def validators(self) -> dict[str, NoteKey]:
        prefix = self.log.name + "/"
        return {key.name.removeprefix(prefix): key for key in self.witnesses if key.name.startswith(prefix)}

    def verify(self, checkpoint: Checkpoint) -> Policy:
        """Verifies a checkpoint, and returns this policy with the validators of the checkpoint's time."""
        if checkpoint.origin != self.log.name:
            refound = self.last_recovery(checkpoint)
            signers = self._for_log(checkpoint.origin, [_recovery.first_set(refound)]).verify(checkpoint)
            _recovery.announce(refound.number)
            return signers
        first, *later = self._candidates(checkpoint) or [self]
        try:
            return first._count(checkpoint)
        except ProofError:
            for candidate in later:
                with suppress(ProofError):
                    return candidate._count(checkpoint)
            raise

    def last_recovery(self, checkpoint: Checkpoint) -> tx.Refound:
        """Follows the links of a later log's checkpoint, and returns the recovery with which that log begins."""
        try:
            links = _recovery.decode(checkpoint.links)
            names = _recovery.origins(checkpoint.origin, len(links))
            require(self.log.name in names[:-1], "no proof of a forced recovery leads there")
            require(self._follows() and self.least_kept < _NEVER, "the policy follows no forced recovery")
            own, history = self._own(), self.history
            for i in range(names.index(self.log.name), len(links)):
                refound = links[i].verify(names[i], own, history)
                require(refound.log_origin == names[i + 1], "a forced recovery names another log")
                require(refound.kept.log_size >= self.least_kept, "the policy knows later signers of recoveries")
                own = _recovery.first_set(refound)
                history = (own,)
            return refound
        except ProofError as error:
            raise ProofError(
                f"the checkpoint is of the log {checkpoint.origin!r}, not {self.log.name!r} ({error}):"
                ' if you accept a forced recovery, pass the policy from "carbonledger query policy"'
            ) from None

    def for_evidence(self, origin: str) -> tuple[Policy, int]:
        """Returns the policy for a log of any date, and the number of its entries that count."""
        names, chains = _recovery.origins(self.log.name, len(self.ended)), [*self.ended, self.history]
        if origin not in names[:-1]:
            return self, _NEVER
        i = names.index(origin)
        return self._for_log(origin, chains[i]), chains[i + 1][0].size - 1

    def _for_log(self, origin: str, chain: Sequence[_chain.VoterSet]) -> Policy:
        return replace(self._with(origin, chain[-1]), history=tuple(chain))

    def _count(self, checkpoint: Checkpoint) -> Policy:
        require(checkpoint.signed_by(self.log), "the checkpoint lacks the log's signature")
        signers = {key for key in self.witnesses if checkpoint.signed_by(key)}
        require(self.quorum.satisfied(signers), f"the checkpoint's {len(signers)} cosignatures are not a quorum")
        return self

    def _follows(self) -> bool:
        return Group.majority(self.validators.values()) in self.quorum.groups()

    def _own(self) -> _chain.VoterSet:
        return _chain.VoterSet(0, self.log.key, tuple(sorted((name, k.key) for name, k in self.validators.items())))

    def _candidates(self, checkpoint: Checkpoint) -> list[Policy]:
        if not self._follows():
            return []
        shown = _chain.decode(unbase64(checkpoint.chain)) if checkpoint.chain else []
        run = _chain.trusted(self.log.name, self._own(), self.history, shown)
        at = max((i for i, s in enumerate(run) if s.size <= checkpoint.size), default=0)
        return [self._with(self.log.name, s) for s in run[at : at + 2]]

    def _with(self, origin: str, voters: _chain.VoterSet) -> Policy:
        old = set(self.validators.values())
        new = {NoteKey(f"{origin}/{name}", COSIGNER, key) for name, key in voters.voters}
        quorum = self.quorum.substitute(Group.majority(old), Group.majority(new))
        return Policy(NoteKey(origin, LOG, voters.log_key), (self.witnesses - old) | new, quorum)


def _comment(policy: str, name: str, default: str = "") -> str:
    found: list[str] = re.findall(f"^# {name} (.*)", policy, re.MULTILINE)
    require(len(found) <= 1, f"the line {name} is repeated")
    return found[0].strip(" \t") if found else default


class _Parser:
    def __init__(self) -> None:
        self.log: NoteKey | None = None
        self.quorum: Group | None = None
        self.witnesses: list[NoteKey] = []
        self._named: dict[str, Group | NoteKey] = {}
        self._grouped: set[str] = set()

    def add(self, words: list[str]) -> None:
        match words:
            case ["log", vkey] | ["log", vkey, _] if self.log is None:
                self.log = NoteKey.parse(vkey, LOG)
            case ["witness", name, vkey] | ["witness", name, vkey, _]:
                key = NoteKey.parse(vkey, COSIGNER)
                require(all(key.key != other.key for other in self.witnesses), f"the key of {name} is listed twice")
                self.witnesses.append(key)
                self._define(name, key)
            case ["group", name, count, *members]:
                number = int(count) if re.fullmatch(r"[0-9]{1,20}", count) else 0
                threshold = {"any": 1, "all": len(members)}.get(count, number)
                require(1 <= threshold <= min(len(members), 255), f"{count} is not a possible threshold of {name}")
                for member in members:
                    require(member not in self._grouped, f"{member} is a member twice")
                    self._grouped.add(member)
                self._define(name, self._group(threshold, members))
            case ["quorum", name] if self.quorum is None:
                self.quorum = self._group(0, []) if name == "none" else self._group(1, [name])
            case [first, *_] if not first.startswith("#"):
                raise ProofError("expected witness, group, or the only log or quorum line")

    def _define(self, name: str, value: Group | NoteKey) -> None:
        require(name not in self._named and name not in _KEYWORDS, f"the name {name} is taken")
        self._named[name] = value

    def _group(self, threshold: int, names: list[str]) -> Group:
        for name in names:
            require(name in self._named, f"{name} is not defined above")
        return Group(threshold, frozenset(self._named[name] for name in names))
