"""Decrypts the part of the age format (c2sp.org/age) that key files use: one scrypt recipient and one chunk."""

import base64
import hmac
import re

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from cryptography.hazmat.primitives.kdf.scrypt import Scrypt

_MAX_WORK_FACTOR = 22
_ARMOR = re.compile(r"-----BEGIN AGE ENCRYPTED FILE-----(.*)-----END AGE ENCRYPTED FILE-----\s*", re.DOTALL)
_FILE = re.compile(rb"(age-encryption\.org/v1\n-> scrypt (\S{22}) (\d\d?)\n(\S{43})\n---) (\S{43})\n(.{16})(.+)", re.S)


class WrongPassphrase(Exception):
    pass


def decrypt(armored: str, passphrase: str) -> bytes:
    """Raises WrongPassphrase, or ValueError for a damaged file."""
    armor = _ARMOR.fullmatch(armored)
    match = _FILE.fullmatch(base64.b64decode(armor[1])) if armor else None
    if not match:
        raise ValueError("its encrypted part is malformed")
    header, salt, work, wrapped, mac, nonce, payload = match.groups()
    if not 1 <= int(work) <= _MAX_WORK_FACTOR:
        raise ValueError(f"its work factor is not between 1 and {_MAX_WORK_FACTOR}")
    scrypt = Scrypt(b"age-encryption.org/v1/scrypt" + base64.b64decode(salt + b"=="), 32, 1 << int(work), 8, 1)
    wrapping = ChaCha20Poly1305(scrypt.derive(passphrase.encode()))
    try:
        file_key = wrapping.decrypt(bytes(12), base64.b64decode(wrapped + b"="), None)
    except InvalidTag:
        raise WrongPassphrase from None
    expected = hmac.digest(HKDF(SHA256(), 32, b"", b"header").derive(file_key), header, "sha256")
    if not hmac.compare_digest(expected, base64.b64decode(mac + b"=")):
        raise ValueError("its header fails authentication")
    cipher = ChaCha20Poly1305(HKDF(SHA256(), 32, nonce, b"payload").derive(file_key))
    try:
        return cipher.decrypt(bytes(11) + b"\1", payload, None)
    except InvalidTag:
        raise ValueError("its content fails authentication") from None
