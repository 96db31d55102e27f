"""Bids that are sealed to keepers. docs/format.md specifies the bytes."""

import hmac
import re
import struct
from hashlib import sha256

from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PublicKey

from . import tx
from ._errors import Error, Rejected
from ._money import fen, yuan
from ._schema import REASONS

_TERMS = struct.Struct(">qq16s")  # price, tonnes, salt


def bid_terms(code: str, party: str, bid: tx.SealedBid) -> tx.Bid:
    """Returns the true terms of a party's sealed bid, or raises ValueError if the code does not match it."""
    if match := re.fullmatch(r"(\d+)-(\d+\.\d\d)-([0-9a-fA-F]{32})", code.strip()):
        tonnes, price, salt = int(match[1]), fen(match[2]), bytes.fromhex(match[3])
        bounded = 0 < price <= bid.max_price and 0 < tonnes <= bid.max_tonnes
        if bounded and sha256(context(party, bid) + _TERMS.pack(price, tonnes, salt)).digest() == bid.commitment:
            return tx.Bid(reference=bid.reference, session=bid.session, price=price, tonnes=tonnes)
    raise ValueError("the code does not match this sealed bid: ask the bidder for it again")


def context(party: str, bid: tx.SealedBid) -> bytes:
    return b"carbonledger/bid/v1\0" + bid.seal + f"{party}\0{bid.reference}\0".encode()


def refusal(reason: str, bid: tx.Bid, explanation: str = "") -> Rejected:
    number = next(n for n, (name, _) in REASONS.items() if name == reason)
    return Rejected(tx.Receipt(reason=number, reference=bid.reference, subject=bid.session), explanation)


def seal_bid(s: tx.BiddingSession, party: str, secret: bytes, bid: tx.Bid) -> tuple[tx.SealedBid, str]:
    """Returns the sealed bid with default bounds, and its code. It first refuses terms that would be void."""
    if bid.tonnes <= 0:
        raise refusal("AMOUNT_NOT_POSITIVE", bid)
    if not (s.ceiling and s.seal.keepers and all(k.public_key for k in s.seal.keepers)):
        raise refusal("SESSION_CONCLUDED" if s.concluded else "OUTSIDE_HOURS", bid)
    if not s.floor <= bid.price <= s.ceiling:
        limit = f"at least {yuan(s.floor)}" if bid.price < s.floor else f"at most {yuan(s.ceiling)}"
        raise refusal("PRICE_OUT_OF_LIMIT", bid, f"bid {limit} yuan")
    if s.auction and bid.tonnes > s.seal.max_tonnes:
        raise refusal("BID_OVER_SHARE", bid, f"bid for at most {s.seal.max_tonnes:,} t")
    price = max(s.floor, 1) if s.auction else s.ceiling
    while price <= bid.price:
        price += (price + 1) // 2
    tonnes = next(n * 10**e for e in range(20) for n in (1, 2, 5) if n * 10**e >= bid.tonnes)
    keepers = b"".join(k.party.encode() + b"\0" + k.public_key for k in s.seal.keepers)
    digest = sha256(b"carbonledger/seal/v1\0" + s.seal.slot + keepers).digest()
    sealed = tx.SealedBid(reference=bid.reference, session=bid.session, seal=digest)
    sealed.max_price = min(price, s.ceiling)
    sealed.max_tonnes = min(tonnes, s.seal.max_tonnes) if bid.tonnes <= s.seal.max_tonnes else tonnes
    try:
        from cryptography.hazmat.primitives.hpke import AEAD, KDF, KEM, Suite
    except ImportError:
        raise Error("this session has keepers, and sealing a bid needs HPKE: install cryptography>=48") from None
    suite, info = Suite(KEM.X25519, KDF.HKDF_SHA256, AEAD.AES_128_GCM), context(party, sealed)
    salt = hmac.digest(secret, info + _TERMS.pack(bid.price, bid.tonnes, b""), "sha256")[:16]
    sealed.envelope = _TERMS.pack(bid.price, bid.tonnes, salt)
    sealed.commitment = sha256(info + sealed.envelope).digest()
    for keeper in s.seal.keepers:
        sealed.envelope = suite.encrypt(sealed.envelope, X25519PublicKey.from_public_bytes(keeper.public_key), info)
    return sealed, f"{bid.tonnes}-{yuan(bid.price)}-{salt.hex()}"
