"""Signing keys, and the salts and read tokens that they produce."""

import base64
import hmac
import os
import re
import threading
import time
from typing import Protocol, Self

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from . import _age, tx
from ._errors import FileError
from ._files import StrPath, read_text
from ._genesis import Genesis

_KEY_FILE = re.compile(r"carbonledger key v1\npublic: (\S+)\nprotected: (no|passphrase|signer)\n(.*)", re.DOTALL)
_TOKEN_SECONDS = 3600


class Signer(Protocol):
    """An Ed25519 or SM2 key that may be held elsewhere, such as in a hardware security module."""

    @property
    def public_key(self) -> tx.PublicKey: ...

    def sign(self, message: bytes, /) -> bytes:
        """Signs the unhashed message, and returns 64 bytes (docs/format.md, section 2)."""


class Key:
    """An Ed25519 key in memory, made from its 32-byte seed."""

    def __init__(self, seed: bytes) -> None:
        """For a key file, use Key.read."""
        self._seed = seed
        self._private = Ed25519PrivateKey.from_private_bytes(seed)
        public = self._private.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)
        self.public_key = tx.PublicKey(scheme=tx.KeyScheme.ED25519, key=public)

    @classmethod
    def read(cls, path: StrPath, passphrase: str | None = None) -> Self:
        """Reads a file of `carbonledger keys new`. The passphrase defaults to $CARBONLEDGER_PASSPHRASE."""
        match = _KEY_FILE.fullmatch(read_text(path, 16 << 10))
        if not match:
            raise FileError(f'{path} is not a carbonledger key file: create one with "carbonledger keys new"')
        public, protection, secret = match.groups()
        if protection == "signer":
            raise FileError(f"{path} links to an external signer: pass a carbonledger.Signer for that device instead")
        if not public.startswith("ed25519:"):
            raise FileError(f"{path} is not an Ed25519 key: for SM2, pass a carbonledger.Signer instead")
        if os.name == "posix" and os.stat(path).st_mode & 0o077:
            raise FileError(f"{path} is open to other users: run chmod 600 {path}")
        try:
            if protection == "passphrase":
                passphrase = passphrase or os.environ.get("CARBONLEDGER_PASSPHRASE")
                if not passphrase:
                    raise FileError(f"{path} is encrypted: pass its passphrase, or set CARBONLEDGER_PASSPHRASE")
                secret = _age.decrypt(secret, passphrase).decode()
            key = cls(bytes.fromhex(secret))
            if _public_text(key) != public.lower():
                raise ValueError("its public line belongs to another key")
        except _age.WrongPassphrase:
            raise FileError(f"the passphrase does not open {path}") from None
        except ValueError as error:
            raise FileError(f"{path} is damaged ({error}): restore it from a backup") from None
        return key

    def sign(self, message: bytes, /) -> bytes:
        return self._private.sign(message)

    def __repr__(self) -> str:
        return f"<Key {_public_text(self)}>"


def _public_text(signer: Signer) -> str:
    return f"{tx.KeyScheme(signer.public_key.scheme).name.lower()}:{signer.public_key.key.hex()}"


def signature(signer: Signer, message: bytes) -> bytes:
    signed = signer.sign(message)
    if len(signed) != 64:
        raise ValueError(f"the signer returned {len(signed)} bytes: return r and s as 32 bytes each, not DER")
    return signed


def salt(signer: Signer, genesis: Genesis, party: str, reference: str) -> bytes:
    """Derives the salt as the command line does, so that the same request has the same bytes again."""
    return hmac.digest(salt_secret(signer), genesis.message("salt", f"{party}\0{reference}".encode()), "sha256")[:16]


def salt_secret(signer: Signer) -> bytes:
    if signer.public_key.scheme != tx.KeyScheme.ED25519:
        return os.urandom(16)  # SM2 signatures are randomized, so they yield no repeatable secret
    return signer._seed if isinstance(signer, Key) else signature(signer, b"carbonledger/salt/v1\0")


class Tokens:
    """Signs read tokens, and replaces each after half its lifetime."""

    def __init__(self, genesis: Genesis, party: str, signer: Signer) -> None:
        self._genesis, self._party, self._signer = genesis, party, signer
        self._lock = threading.Lock()
        self._token, self._signed = "", 0.0

    def headers(self) -> dict[str, str]:
        with self._lock:
            now = time.time()
            if abs(now - self._signed) > _TOKEN_SECONDS / 2:
                until = int((now + _TOKEN_SECONDS) * 1000)
                grant = f"{self._party}\n{_public_text(self._signer)}\n{until}\n".encode()
                parts = grant, signature(self._signer, self._genesis.message("token", grant))
                self._token = ".".join(base64.urlsafe_b64encode(part).decode().rstrip("=") for part in parts)
                self._signed = now
            return {"Authorization": f"Bearer {self._token}"}
