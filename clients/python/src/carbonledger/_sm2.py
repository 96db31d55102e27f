"""Verification of SM2 signatures (docs/format.md, section 2). It handles no secrets."""

from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.hashes import SM3, Hash

from ._errors import ProofError

_Point = tuple[int, int] | None  # None is the point at infinity
_P = 0xFFFFFFFEFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFF00000000FFFFFFFFFFFFFFFF
_B = 0x28E9FA9E9D9F5E344D5A9E4BCF6509A7F39789F515AB8F92DDBCBD414D940E93
_N = 0xFFFFFFFEFFFFFFFFFFFFFFFFFFFFFFFF7203DF6B21C6052B53BBF40939D54123
_GX = 0x32C4AE2C1F1981195F9904466A39C9948FE30BBFF2660BE1715A4589334C74C7
_GY = 0xBC3736A2F4F6779C59BDCEE36B692153D0A9877CC62A474002DF32E52139F0A0


def is_valid(key: bytes, signature: bytes, message: bytes) -> bool:
    x, r, s = (int.from_bytes(part) for part in (key[1:], signature[:32], signature[32:]))
    square = (x**3 - 3 * x + _B) % _P
    y = pow(square, (_P + 1) // 4, _P)
    on_curve = len(key) == 33 and key[0] in (2, 3) and x < _P and y * y % _P == square
    if not (on_curve and len(signature) == 64 and 0 < r < _N and 0 < s < _N and r + s != _N):
        return False
    y = y if y % 2 == key[0] % 2 else _P - y
    identity = _sm3(b"\x00\x801234567812345678" + b"".join(n.to_bytes(32) for n in (_P - 3, _B, _GX, _GY, x, y)))
    point = _add(_multiply(s, (_GX, _GY)), _multiply((r + s) % _N, (x, y)))
    return point is not None and (int.from_bytes(_sm3(identity + message)) + point[0]) % _N == r


def _sm3(data: bytes) -> bytes:
    try:
        digest = Hash(SM3())
    except UnsupportedAlgorithm:
        raise ProofError("cannot check an SM2 signature: install a cryptography package that has SM3") from None
    digest.update(data)
    return digest.finalize()


def _add(p: _Point, q: _Point) -> _Point:
    if p is None or q is None:
        return p or q
    if p[0] == q[0] and (p[1] + q[1]) % _P == 0:
        return None
    rise, run = (3 * p[0] ** 2 - 3, 2 * p[1]) if p == q else (q[1] - p[1], q[0] - p[0])
    slope = rise * pow(run, -1, _P)
    x = (slope**2 - p[0] - q[0]) % _P
    return x, (slope * (p[0] - x) - p[1]) % _P


def _multiply(factor: int, point: _Point) -> _Point:
    product: _Point = None
    for bit in f"{factor:b}":
        product = _add(_add(product, product), point if bit == "1" else None)
    return product
