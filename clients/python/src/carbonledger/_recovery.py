"""The links that lead across forced recoveries (docs/format.md, section 7)."""

import logging
import struct
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from functools import cache

from . import _chain, _sm2, _wire, tx
from ._chain import VoterSet
from ._errors import ProofError
from ._note import is_valid, require, sha256, unbase64

_ATTESTATION = struct.Struct(">32sQQ64s")
_VERIFIERS = {1: is_valid, 2: _sm2.is_valid}  # by KeyScheme
_MALFORMED = "the proof of a forced recovery is malformed"


@dataclass(frozen=True)
class Link:
    chain: list[VoterSet]
    transaction: bytes
    applied: bytes
    signers: bytes
    attestations: bytes

    def verify(self, origin: str, own: VoterSet, history: Sequence[VoterSet]) -> tx.Refound:
        """Returns the recovery that ended a log, whose validators are known as a policy knows them."""
        run = _chain.trusted(origin, own, history, self.chain)
        require(run and self.chain and run[-1] is self.chain[-1], "it does not continue from the trusted validators")
        try:
            signed = _wire.read(tx.Transaction, self.transaction)
            (operation,) = _wire.read(tx.Body, signed.body).operations
            network, *parties = _fields(self.signers)
            voter, *_ = (v for v in operation.refound.validators if v.voter)
        except ValueError:
            raise ProofError(_MALFORMED) from None
        kept = operation.refound.kept.log_size
        require(len(network) == 32 and kept >= run[-1].size, _MALFORMED)
        self._check_attestations(origin, run[-1], kept)
        message = b"carbonledger/tx/v1\0" + network + signed.body
        keys = _signing_keys(signed, message)
        for role in tx.Role.MINISTRY, tx.Role.REGISTRY, tx.Role.AUDITOR:
            require(any(_agrees(p, role, keys) for p in parties), f"too few persons of the {role.name.lower()} signed")
        applied = is_valid(voter.node_key, self.applied, b"carbonledger/applied/v1\0" + sha256(message))
        require(applied, "it was signed, but is not proven to have been applied")
        return operation.refound

    def _check_attestations(self, origin: str, voters: VoterSet, kept: int) -> None:
        prefix = f"carbonledger/recovery-signers/v1\0{origin}\0".encode()
        unheard, covers = {key for _, key in voters.voters}, []
        for key, since, until, signature in _ATTESTATION.iter_unpack(self.attestations):
            message = prefix + since.to_bytes(8) + until.to_bytes(8) + sha256(self.signers)
            if key in unheard and is_valid(key, signature, message):
                covers.append(since <= kept <= until)
            unheard.discard(key)
        require(len(covers) > len(voters.voters) // 2, "a majority of the former voters has not attested its signers")
        require(any(covers), f"no former voter has attested its signers for log size {kept}")


def decode(text: str) -> list[Link]:
    fields = _fields(unbase64(text))
    require(len(fields) % 5 == 0 and not any(len(f) % _ATTESTATION.size for f in fields[4::5]), _MALFORMED)
    return [Link(_chain.decode(f) if f else [], *fields[5 * i + 1 : 5 * i + 5]) for i, f in enumerate(fields[::5])]


def origins(current: str, recoveries: int) -> list[str]:
    """Returns the names of a network's logs, oldest first."""
    first = current.removesuffix(f"/{recoveries + 1}") if recoveries else current
    names = [first, *(f"{first}/{n + 2}" for n in range(recoveries))]
    require(names[-1] == current, f"{recoveries} forced recoveries do not lead to the log {current!r}")
    return names


def first_set(refound: tx.Refound) -> VoterSet:
    voters = sorted((v.name, v.cosign_key) for v in refound.validators if v.voter)
    return VoterSet(refound.kept.log_size + 1, refound.log_key, tuple(voters))


@cache
def announce(number: int) -> None:
    """Reports a recovery once in the life of the process."""
    advice = "earlier receipts may be void, which Client.verify checks, and books must be loaded again"
    logging.getLogger("carbonledger").warning("the ledger continues after forced recovery %d: %s", number, advice)


def _fields(data: bytes) -> list[bytes]:
    fields, at = [], 0
    while at < len(data):
        start, at = at + 2, at + 2 + int.from_bytes(data[at : at + 2])
        require(at <= len(data), _MALFORMED)
        fields.append(data[start:at])
    return fields


def _signing_keys(signed: tx.Transaction, message: bytes) -> set[bytes]:
    """Returns the scheme and key of each signer. A scheme of a later release does not count."""
    keys: set[bytes] = set()
    for s in signed.signatures:
        if verifier := _VERIFIERS.get(s.key.scheme):
            key = bytes([s.key.scheme]) + s.key.key
            require(key not in keys and verifier(s.key.key, s.signature, message), "a signature is invalid or repeated")
            keys.add(key)
    return keys


def _agrees(party: bytes, role: int, keys: Collection[bytes]) -> bool:
    try:
        (its_role, persons), *listed = _fields(party)
    except (ProofError, ValueError):
        return False
    first, further = ({key[0] for key in listed if key[2:] in keys and key[1] & right} for right in (1, 2))
    return its_role == role and any(len(further | {person}) >= persons for person in first)
