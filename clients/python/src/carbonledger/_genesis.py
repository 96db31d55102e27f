"""The genesis document."""

import codecs
import hashlib
import tomllib
from dataclasses import dataclass
from typing import Self

from ._errors import FileError
from ._files import StrPath, read_bytes


@dataclass(frozen=True)
class Validator:
    name: str
    host: str
    voter: bool
    cosign_key: bytes
    tls_key_sha256: bytes


@dataclass(frozen=True)
class Genesis:
    """What a client needs of the genesis document. Its hash identifies the network, and is part of every signature."""

    hash: bytes
    chain_id: str
    validators: tuple[Validator, ...] = ()
    log_origin: str = ""
    log_key: bytes = b""

    @classmethod
    def read(cls, path: StrPath) -> Self:
        content = read_bytes(path, 64 << 20)
        remedy = "its exact bytes identify the network, so copy the original genesis.toml again"
        if content.startswith((codecs.BOM_UTF8, codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
            raise FileError(f"{path} was saved with a byte order mark: {remedy}")
        try:
            document = tomllib.loads(content.decode())
            chain_id, log = document["chain_id"], document.get("log")
            validators = tuple(
                Validator(
                    name=v["name"],
                    host=host_of(v["address"]),
                    voter=v.get("voter", True),
                    cosign_key=_key(v["cosign_key"]),
                    tls_key_sha256=_key(v["tls_key_sha256"]),
                )
                for v in document["validators"]
            )
            origin, key = (log["origin"], _key(log["key"])) if log else ("", b"")
        except KeyError as error:
            raise FileError(f"{path} lacks {error}: {remedy}") from error
        except (ValueError, TypeError, AttributeError, IndexError) as error:
            raise FileError(f"{path} is not a genesis document ({error}): {remedy}") from error
        return cls(hashlib.sha256(content).digest(), chain_id, validators, origin, key)

    def message(self, tag: str, content: bytes) -> bytes:
        """Returns what a key signs for a tag such as "tx", "order" or "key" (docs/format.md, section 1)."""
        return f"carbonledger/{tag}/v1\0".encode() + self.hash + content


def host_of(multiaddress: str) -> str:
    return multiaddress.split("/")[2].lower()


def _key(text: str) -> bytes:
    key = bytes.fromhex(text.removeprefix("ed25519:"))
    if len(key) != 32:
        raise ValueError(f"{text!r} does not have 32 bytes")
    return key
