"""Checkpoints as signed notes, and their keys (docs/format.md, section 7)."""

import base64
import hashlib
import re
from dataclasses import dataclass
from typing import Self

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

from ._errors import ProofError

LOG, COSIGNER = b"\x01", b"\x04"
CHAIN = "carbonledger/validator-chain/v1"
LINKS = "carbonledger/recoveries/v1"
READS_ALL = {"Carbonledger-Validator-Chain": "1,recoveries"}  # otherwise a long checkpoint comes without these lines
_CHECKPOINT = re.compile(r"(([^\0-\x1f]+)\n(0|[1-9][0-9]{0,19})\n(\S{44})\n)\n((?:— [^\0- +]+ [!-~]+\n){1,100})")


def require(condition: object, problem: str) -> None:
    if not condition:
        raise ProofError(problem)


def sha256(*parts: bytes) -> bytes:
    return hashlib.sha256(b"".join(parts)).digest()


def unbase64(text: str, *, canonical: bool = True) -> bytes:
    try:
        data = base64.b64decode(text, validate=True)
    except ValueError:
        raise ProofError(f"{text[:60]!r} is not base64") from None
    require(not canonical or base64.b64encode(data).decode() == text, f"{text[:60]!r} is not canonical base64")
    return data


def is_valid(key: bytes, signature: bytes, message: bytes) -> bool:
    try:
        Ed25519PublicKey.from_public_bytes(key).verify(signature, message)
    except (InvalidSignature, ValueError):
        return False
    return True


def verify(key: bytes, signature: bytes, message: bytes, signer: str) -> None:
    require(is_valid(key, signature, message), f"the signature of {signer} is invalid")


def _cut(note: str, name: str) -> tuple[str, str]:
    """Separates a checkpoint from the text of an attached line, which is empty if it has none."""
    line = re.search(f"(?<=\n)— {name} (.+)\n", note)
    return (note[: line.start()] + note[line.end() :], line[1]) if line else (note, "")


@dataclass(frozen=True)
class NoteKey:
    name: str
    kind: bytes
    key: bytes

    @classmethod
    def parse(cls, vkey: str, kind: bytes) -> Self:
        require(vkey.count("+") >= 2, "a key has the form NAME+ID+BASE64")
        name, key_id, encoded = vkey.split("+", 2)
        data = unbase64(encoded)
        require(len(data) == 33 and data[:1] == kind, f"the key of {name} is not an Ed25519 key of type {kind.hex()}")
        key = cls(name, kind, data[1:])
        require(name and key.id.hex() == key_id, f"the key of {name} has a wrong id")
        return key

    @property
    def id(self) -> bytes:
        return sha256(self.name.encode(), b"\n", self.kind, self.key)[:4]


class Checkpoint:
    """A parsed checkpoint, not yet verified."""

    def __init__(self, note: str) -> None:
        note, self.chain = _cut(note, CHAIN)
        note, self.links = _cut(note, LINKS)
        note, _ = _cut(note, "carbonledger/recovery-signers/v1")
        match = _CHECKPOINT.fullmatch(note)
        if not match or len(note.encode()) > 16_384:
            raise ProofError("the checkpoint is malformed")
        self._text, self.origin, self.size, self.root = match[1].encode(), match[2], int(match[3]), unbase64(match[4])
        self._signatures = [(name, text) for _, name, text in (s.split(" ") for s in match[5].split("\n")[:-1])]
        require(self.size < 1 << 64 and len(self.root) == 32, "the checkpoint's size or root is malformed")
        require(all(len(unbase64(s, canonical=False)) > 4 for _, s in self._signatures), "a signature is too short")

    def signed_by(self, key: NoteKey) -> bool:
        """Reports whether a key signed. An invalid or repeated signature is an error."""
        own = [s for name, s in self._signatures if name == key.name and unbase64(s, canonical=False)[:4] == key.id]
        if not own:
            return False
        require(len(own) == 1, f"{key.name} signed twice")
        signature, message = unbase64(own[0])[4:], self._text
        if key.kind == COSIGNER:
            seconds, signature = int.from_bytes(signature[:8]), signature[8:]
            require(seconds < 1 << 63, f"the cosignature of {key.name} has an invalid time")
            message = f"cosignature/v1\ntime {seconds}\n".encode() + message
        verify(key.key, signature, message, key.name)
        return True
