"""Bids that are sealed to keepers. These tests need a cryptography package with HPKE, and fail without one."""

import hmac
import json
import struct
import tomllib
from collections.abc import Iterator
from contextlib import ExitStack
from decimal import Decimal
from hashlib import sha256
from pathlib import Path
from typing import Any

import pytest
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey

from carbonledger import Client, Key, Rejected, Transaction, Unavailable, api, bid_terms, market, tx, yuan
from carbonledger._sealed import context, seal_bid
from fake import GENESIS, Fake
from network import REPOSITORY, Network, submit

VECTORS = json.loads((REPOSITORY / "testdata/vectors/sealed-bids.json").read_bytes())
BID = tx.Bid(reference="B-19", session="A-1", price=7413, tonnes=31_007)
unhex = bytes.fromhex


@pytest.fixture
def cleanup() -> Iterator[ExitStack]:
    with ExitStack() as stack:
        yield stack


def session_of(slot: Any) -> tx.BiddingSession:
    keepers = [tx.SlotKeeper(party=k["party"], public_key=unhex(k["public_key"])) for k in slot["keepers"]]
    seal = tx.SessionSeal(slot=unhex(slot["slot"]), keepers=keepers, max_tonnes=100_000)
    return tx.BiddingSession(day=20250317, floor=6000, ceiling=9000, seal=seal)


def opened(slot: Any, party: str, bid: tx.SealedBid) -> str | None:
    """Returns the code in an envelope, unless the bid is void."""
    from cryptography.hazmat.primitives.hpke import AEAD, KDF, KEM, Suite

    suite, content = Suite(KEM.X25519, KDF.HKDF_SHA256, AEAD.AES_128_GCM), bid.envelope
    try:
        for keeper in reversed(slot["keepers"]):
            key = X25519PrivateKey.from_private_bytes(unhex(keeper["private_key"]))
            content = suite.decrypt(content, key, context(party, bid))
        price, tonnes, salt = struct.unpack(">qq16s", content)
        code = f"{tonnes}-{yuan(price)}-{salt.hex()}"
        bid_terms(code, party, bid)
    except (InvalidTag, ValueError):
        return None
    return code


@pytest.mark.parametrize("slot", VECTORS["slots"])
def test_published_envelopes(slot: Any) -> None:
    times = struct.pack(">qqI", slot["starts"], slot["ends"], slot["recovery"])
    named = unhex(VECTORS["genesis_hash"]) + slot["session"].encode() + b"\0" + times + unhex(slot["recovery_id"])
    assert sha256(b"carbonledger/slot/v1\0" + named).hexdigest() == slot["slot"]
    for k in slot["keepers"]:
        message = b"carbonledger/slot-key/v1\0" + unhex(slot["slot"]) + k["party"].encode()
        private = hmac.digest(unhex(k["secret"]), message, "sha256")
        public = X25519PrivateKey.from_private_bytes(private).public_key().public_bytes_raw()
        assert (private.hex(), public.hex()) == (k["private_key"], k["public_key"])
    own, code = seal_bid(session_of(slot), "plant", b"secret", BID)
    assert own.seal.hex() == slot["seal"] and opened(slot, "plant", own) == code
    for v in slot["bids"]:
        bid = tx.SealedBid(reference=v["reference"], max_price=v["max_price"], max_tonnes=v["max_tonnes"])
        bid.seal, bid.commitment, bid.envelope = own.seal, unhex(v["commitment"]), unhex(v["envelope"])
        assert opened(slot, v["party"], bid) == v.get("code"), v["name"]
        if v["valid"]:
            terms = bid_terms(v["code"], v["party"], bid)
            assert (terms.price, terms.tonnes) == (v["price"], v["tonnes"])
            assert context(v["party"], bid).hex() == v["context"]


@pytest.mark.parametrize(
    ("validators", "trusted"),
    [("THH", True), ("NHH", True), ("HH-", True), ("TH-", False), ("NH-", False), ("T--", False)],
)
def test_one_validator_cannot_choose_the_keys(cleanup: ExitStack, validators: str, trusted: bool) -> None:
    """H is honest, T names other keys, N denies that there are keepers, and - is down."""
    other, honest = VECTORS["slots"][:2]
    fakes = [cleanup.enter_context(Fake()) for _ in validators]
    for fake, kind in zip(fakes, validators, strict=True):
        cleanup.callback(fake.shutdown)
        fake.session = {"H": session_of(honest), "T": session_of(other)}.get(kind, fake.session)
        if kind == "-":
            fake.shutdown()
            fake.server_close()
    client = cleanup.enter_context(Client(GENESIS, [f.url for f in fakes], "plant", Key(bytes(32))))
    if trusted:
        bid, code = client.new_bid(BID)
        assert isinstance(bid, tx.SealedBid) and opened(honest, "plant", bid) == code
    else:
        with pytest.raises(Unavailable, match="too few validators agree"):
            client.new_bid(BID)


def test_validators_open_a_bid(tmp_path: Path, cleanup: ExitStack) -> None:
    net = Network(tmp_path, cleanup, keepers="registry exchange")
    auction = "auction announce A-1 --instrument CEA23 --tonnes 400000 --reserve 60.00 --document M --yes"
    net.cli(
        f"{auction} --day 2025-03-03 --from 13:10 --until 13:30", "ministry", "ministry-2", "registry", "registry-2"
    )
    firm = net.client("entity-1", linearizable=True)
    with pytest.raises(Rejected, match="OUTSIDE_HOURS"):
        firm.bid("A-1", 1, "74.13")
    slot = firm.call(api.GetSession, session="A-1").session.seal.slot
    keys = {net.client(keeper): X25519PrivateKey.generate() for keeper in ("registry", "exchange")}
    for keeper, key in keys.items():
        submit(keeper, tx.PublishSlotKey(session="A-1", slot=slot, public_key=key.public_key().public_bytes_raw()))
    net.cli("clock set 2025-03-03T13:10:00+08:00 --yes", "timekeeper")
    net.converge()

    for reason, mistake in {
        "UNKNOWN_SESSION": ("A-2", 1, "74.13"),
        "AMOUNT_NOT_POSITIVE": ("A-1", 0, "74.13"),
        "PRICE_OUT_OF_LIMIT": ("A-1", 1, "59.99"),
        "BID_OVER_SHARE": ("A-1", 100_001, "74.13"),
    }.items():
        with pytest.raises(Rejected, match=reason) as refused:
            firm.bid(*mistake)
        assert not refused.value.receipt.id  # no validator saw it
    with pytest.raises(ValueError, match="a bound is below"):
        firm.bid("A-1", 10, "74.13", max_price="74.12")

    for tonnes, price in (1, 6000), (2000, 9000), (31_007, 7413), (100_000, 8999):  # the same as the command's
        command = f"bidding bid A-1 --tonnes {tonnes} --price {yuan(price)} --reference R --out {tonnes}.tx --yes"
        address = tomllib.loads((net.dir / "wuhan-1.toml").read_text())["api-listen"]
        printed = json.loads(net.cli(f"{command} --json --api {address}", "entity-1"))
        theirs = Transaction.read(net.genesis, net.dir / f"{tonnes}.tx").body.operations[0].sealed_bid
        ours, code = firm.new_bid(tx.Bid(reference="R", session="A-1", tonnes=tonnes, price=price))
        for bid in ours, theirs:
            bid.ClearField("envelope")
        assert (ours, code) == (theirs, printed["bid_code"])

    preview = firm.dry_run.bid("A-1", 31_007, "74.13")
    assert preview and "31,007" not in str(preview)
    first, again = (firm.bid("A-1", 31_007, "74.13", reference="B-1") for _ in range(2))
    assert first.remaining == 50_000 and first.code.startswith("31007-74.13-") and first.code not in repr(first)
    assert (again.receipt.id, again.code, again.booking) == (first.receipt.id, first.code, market.Booking.FOUND)
    with pytest.raises(Rejected, match="REFERENCE_REUSED"):
        firm.bid("A-1", 31_007, "74.14", reference="B-1")
    assert firm.bid("A-1", 20, "70.00").remaining == 20
    earlier_release = firm.bid("A-1", 10, "70.00", reference="B-2", max_tonnes=20)
    assert firm.bid("A-1", 10, "70.00", reference="B-2").receipt.id == earlier_release.receipt.id
    with pytest.raises(Rejected, match="REFERENCE_REUSED"):
        firm.bid("A-1", 10, "70.00", reference="B-2", max_tonnes=50)
    assert firm.bid("A-1", 7, "70.00", max_tonnes=8).remaining == 8
    assert firm.bid("A-1", 7, "70.00", seal=False).remaining == 7

    net.cli("clock set 2025-03-03T13:30:00+08:00 --yes", "timekeeper")
    net.converge()
    with pytest.raises(Rejected, match="SESSION_CONCLUDED") as refused:
        firm.bid("A-1", 1, "74.13")
    assert not refused.value.receipt.id  # the keys may be public by now
    assert firm.new_bid(tx.Bid(reference="B-1", session="A-1", tonnes=31_007, price=7413))[1] == first.code
    with pytest.warns(UserWarning, match="bids in A-1 were not withdrawn"):
        firm.withdraw(bids=True, all_keys=True)
    for keeper, key in keys.items():
        submit(keeper, tx.RevealSlotKey(session="A-1", slot=slot, private_key=key.private_bytes_raw()))
    event = next(e for e in firm.events() if e.kind == market.OrderEventKind.OPENED)
    assert (event.reference, event.tonnes, event.price) == ("B-1", 31_007, Decimal("74.13"))
