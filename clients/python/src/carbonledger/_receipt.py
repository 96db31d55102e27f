"""Offline verification of receipts (docs/format.md, section 8)."""

import re
import unicodedata
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Self

from . import _transaction, _wire, tx
from ._errors import ProofError, VoidReceipt
from ._files import StrPath, read_bytes, read_text
from ._genesis import Genesis
from ._note import Checkpoint, NoteKey, require, sha256, unbase64, verify
from ._policy import Policy

_MAX_BYTES = 163_840
_FILE = re.compile(
    r"c2sp\.org/tlog-proof@v1\n(?:extra (\S+)\n)?index (0|[1-9][0-9]{0,19})\n((?:\S{44}\n){0,63})\n(.*)", re.DOTALL
)
_EXTRACT_PREFIX = b"\xa2\x06"
_UNRECORDED_REASONS = {*range(1, 9), 10, 11, 20, 23, 25, 28, 29, 259, 264}


@dataclass(frozen=True)
class Proof:
    """A c2sp.org/tlog-proof file. A log entry above 49,146 bytes does not fit into it, and is kept in `record`."""

    data: bytes
    record: bytes = b""

    @classmethod
    def read(cls, path: StrPath, record: StrPath | None = None) -> Self:
        """Reads the files that `carbonledger receipt get` writes with --out and --leaf."""
        return cls(read_text(path, _MAX_BYTES).encode(), read_bytes(record, _MAX_BYTES) if record else b"")

    @property
    def later_release(self) -> bool:
        """Whether a later release wrote the entry. It verifies like any other, but has parts that are unknown here."""
        record = _parse(self)[1]
        return _wire.is_later(tx.SignedExtract if record.startswith(_EXTRACT_PREFIX) else tx.OutcomeRecord, record)

    def verify(self, genesis: Genesis, transaction_id: bytes, policy: Policy | None = None) -> tx.Receipt:
        """Returns the transaction's proven receipt, which may be a rejection, or raises ProofError."""
        entry = proven_entry(self, policy or Policy.from_genesis(genesis))
        require(entry.HasField("receipt"), "the proven log entry has no transaction")
        require(entry.receipt.id == transaction_id, f"the proof is of another transaction, {entry.receipt.id.hex()}")
        if isinstance(entry, tx.Extract):
            require(entry.chain_id == genesis.chain_id, "the extract is of another network")
        else:
            _genuine(tx.Transaction, entry.transaction)
            logged = _transaction.transaction_id(genesis, entry.transaction)
            require(logged == transaction_id, "the logged transaction has another id under this genesis document")
        return entry.receipt


def _parse(proof: Proof) -> tuple[re.Match[str], bytes]:
    require(len(proof.data) <= _MAX_BYTES, f"a proof has at most {_MAX_BYTES:,} bytes")
    try:
        match = _FILE.fullmatch(proof.data.decode())
    except UnicodeError:
        match = None
    if not match:
        raise ProofError("the file is not in the format c2sp.org/tlog-proof")
    record = unbase64(match[1]) if match[1] else proof.record
    require(record, "the proof does not contain its log entry: pass that as record")
    require(proof.record in (b"", record), "the proof contains another log entry than the given record")
    return match, record


def proven_entry(proof: Proof, policy: Policy) -> tx.OutcomeRecord | tx.Extract:
    match, record = _parse(proof)
    index, checkpoint = int(match[2]), Checkpoint(match[4])
    policy, kept = policy.for_evidence(checkpoint.origin)
    policy = policy.verify(checkpoint)
    extract = _extract(record, index, policy) if record.startswith(_EXTRACT_PREFIX) else None
    leaf = extract.leaf if extract else sha256(b"\0", record)
    verify_inclusion(leaf, index, checkpoint.size, [unbase64(line) for line in match[3].split()], checkpoint.root)
    entry = extract or _outcome(record, index)
    if entry.HasField("receipt"):
        require((entry.receipt.index, entry.receipt.height) == (index, entry.height), "the receipt is of another entry")
    require_kept(index, kept)
    return entry


def origin_of(proof: Proof) -> str:
    return Checkpoint(_parse(proof)[0][4]).origin


def require_kept(index: int, kept: int) -> None:
    if index >= kept:
        raise VoidReceipt(
            f"the receipt is void: a forced recovery kept {kept} entries of the log, and this one has number {index}:"
            " submit the same transaction again"
        )


def verify_inclusion(leaf: bytes, index: int, size: int, path: Sequence[bytes], root: bytes) -> None:
    """Verifies an inclusion proof of RFC 6962."""
    # Above the level where the paths of this leaf and the last leaf meet, all siblings are on the left.
    split = (index ^ (size - 1)).bit_length()
    fits = index < size and len(path) == split + (index >> split).bit_count()
    require(fits and all(len(h) == 32 for h in [leaf, *path]), f"the Merkle path does not fit entry {index} of {size}")
    node = leaf
    for level, sibling in enumerate(path):
        node = sha256(b"\1", sibling, node) if level >= split or index >> level & 1 else sha256(b"\1", node, sibling)
    require(node == root, "the Merkle path does not lead to the checkpoint's root")


def _genuine(cls: type[_wire.M], data: bytes) -> _wire.M:
    """Decodes bytes whose hashes and signatures hold."""
    try:
        return _wire.read(cls, data)
    except ValueError as error:
        raise ProofError(f"{error}: the validators signed it, so try a later release") from error


def _outcome(record: bytes, index: int) -> tx.OutcomeRecord:
    entry, later = _genuine(tx.OutcomeRecord, record), _wire.is_later(tx.OutcomeRecord, record)
    require((index == 0) == (entry.height == 0), "the founding must be entry 0, and no other")
    if not entry.HasField("receipt"):
        require(later or index == 0 or entry.HasField("head"), "the entry has neither a receipt nor a block's head")
        return entry
    r = entry.receipt
    hidden = any(unicodedata.category(c) in ("Cc", "Cf", "Zl", "Zp") for c in r.subject)
    require(len(r.id) == 32 and not hidden, "the receipt is malformed")
    if later:  # it may have relaxed the remaining rules
        return entry
    require(len(r.subject.encode()) <= 403, "the receipt is malformed")
    require(r.reason or not (r.subject or r.have or r.want), "an accepted receipt has the details of a rejection")
    unrecorded = r.reason in _UNRECORDED_REASONS or r.first_id or r.work or r.stored or r.orders
    require(not unrecorded, "the receipt has a reason or a field that the log never records")
    return entry


def _extract(record: bytes, index: int, policy: Policy) -> tx.Extract:
    try:
        signed = _wire.read(tx.SignedExtract, record)
    except ValueError as error:
        raise ProofError(str(error)) from error
    try:
        _verify_signatures(signed, policy)
    except ProofError as error:
        signed.DiscardUnknownFields()
        if signed.ByteSize() == len(record):
            raise
        # An unknown field may define another way to sign.
        raise ProofError("cannot check the extract: the file is damaged, or it needs a later release") from error
    extract = _genuine(tx.Extract, signed.extract)
    require(extract.index == index, "the extract is of another entry")
    usual = bool(extract.party) == extract.HasField("receipt") != extract.HasField("state_root")
    require(usual or _wire.is_later(tx.Extract, signed.extract), "the extract is malformed")
    return extract


def _verify_signatures(signed: tx.SignedExtract, policy: Policy) -> None:
    tag, content = "extract", signed.extract
    if page := signed.page_proof:
        require(len(page) == 352, "the extract's page proof is malformed")
        tag, content = "extract-page", sha256(b"\0", page[:32], content)
        for at in range(32, len(page), 32):
            content = sha256(b"\1", *sorted([content, page[at : at + 32]]))
    message = f"carbonledger/{tag}/v1\0{policy.log.name}\0".encode() + content
    validators = policy.validators
    signers: set[NoteKey] = set()
    for signature in signed.signatures:
        if key := validators.get(signature.validator):
            require(key not in signers, f"{key.name} signed the extract twice")
            verify(key.key, signature.signature, message, key.name)
            signers.add(key)
    others = policy.witnesses.difference(validators.values())
    enough = len(signers) > len(validators) // 2 and policy.quorum.satisfied(signers | others)
    require(enough, f"only {len(signers)} of {len(validators)} validators signed the extract")
