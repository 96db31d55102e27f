"""The published vectors in testdata/vectors."""

import base64
import html
import json
import re
from contextlib import AbstractContextManager, nullcontext
from typing import Any

import pytest
from cryptography.exceptions import UnsupportedAlgorithm

from carbonledger import (
    Genesis,
    Key,
    Policy,
    Proof,
    ProofError,
    Transaction,
    VoidReceipt,
    _recovery,
    _sm2,
    _wire,
    has_unknown_parts,
    reason_name,
    tx,
)
from carbonledger._note import Checkpoint
from carbonledger._receipt import proven_entry, verify_inclusion
from network import REPOSITORY

SIGNED, LOG, VALIDATORS, RECOVERIES, LATER = (
    json.loads((REPOSITORY / f"testdata/vectors/{name}.json").read_bytes())
    for name in ("signed-messages", "log", "validators", "recoveries", "later")
)
POLICY = Policy.parse(LOG["policy"])
unhex = bytes.fromhex


def each(cases: list[Any]) -> pytest.MarkDecorator:
    assert cases
    return pytest.mark.parametrize("case", cases, ids=lambda case: case.get("name"))


@each(SIGNED["transactions"])
def test_signing(case: Any) -> None:
    secrets = {key["name"]: unhex(key["secret"]) for key in SIGNED["keys"]}
    body = tx.Body.FromString(unhex(case["body"]))
    genesis = Genesis(unhex(SIGNED["genesis_hash"]), body.chain_id)
    keys = [Key(secrets[name]) for name in case["signers"]]
    signed = Transaction.sign(genesis, body.party, body.reference, body.operations, keys, expiry=body.expiry)
    assert (signed.data.hex(), signed.id.hex()) == (case["transaction"], case["id"])


def test_reason_names() -> None:
    assert [reason_name(c["number"]) for c in SIGNED["refused"]] == [c["reason"] for c in SIGNED["refused"]]
    assert reason_name(99_999) == "REASON_99999"


def test_empty_messages_are_written_where_the_format_says_so() -> None:
    assert _wire.encode(tx.Transaction(signatures=[tx.Signature()])).hex() == "12020a00"
    assert _wire.encode(tx.Operation(open_day=tx.OpenDay())).hex() == "5a00"


@each(LOG["inclusion"] + LOG["counted"]["inclusion"] + LOG["refused"]["inclusion"])
def test_inclusion(case: Any) -> None:
    path = [unhex(node) for node in case["path"]]
    arguments = unhex(case["leaf_hash"]), case["index"], case["size"], path, unhex(case["root"])
    with refused_if("reason" in case):
        verify_inclusion(*arguments)


@each(LOG["policies"])
def test_quorum(case: Any) -> None:
    policy = Policy.parse(case["policy"])
    with refused_if(not case["counts"]):
        policy.verify(Checkpoint(case["note"]))


@each(LOG["receipts"])
def test_receipt(case: Any) -> None:
    assert _wire.encode(proven_entry(Proof(case["file"].encode()), POLICY)).hex() == case["record"]


@each([c | {"kind": k} for k in ("checkpoint_texts", "notes", "policies", "receipts") for c in LOG["refused"][k]])
def test_refused(case: Any) -> None:
    with pytest.raises(ProofError):
        match case["kind"]:
            case "checkpoint_texts":
                Checkpoint(LOG["checkpoint"]["note"].replace(LOG["checkpoint"]["text"], case["text"]))
            case "notes":
                POLICY.verify(Checkpoint(case["text"]))
            case "policies":
                Policy.parse(case["text"])
            case "receipts":
                proven_entry(Proof(case["text"].encode()), POLICY)


@each([case for case in VALIDATORS["accepted"] + VALIDATORS["refused"] if case["kind"] != "statement"])
def test_validator_changes_and_extracts(case: Any) -> None:
    with refused_if(case in VALIDATORS["refused"]):
        policy = Policy.parse(VALIDATORS["policies"][case["policy"]])
        if case["kind"] == "checkpoint":
            policy.verify(Checkpoint(case["file"]))
        else:
            proven_entry(Proof(case["file"].encode()), policy)


def verdict(case: Any) -> str:
    try:
        policy = Policy.parse(RECOVERIES["policies"][case["policy"]])
        if case["kind"] == "checkpoint":
            policy.verify(Checkpoint(case["file"]))
        else:
            proven_entry(Proof(case["file"].encode()), policy)
    except VoidReceipt:
        return "void"
    except ProofError as error:
        return str(error)
    return "valid"


def recovery_case(name: str) -> Any:
    return next(case for case in RECOVERIES["cases"] if case["name"] == name)


@each([case for case in RECOVERIES["cases"] if case["kind"] in ("checkpoint", "receipt")])
def test_recoveries(case: Any) -> None:
    got = verdict(case)
    if case["verdict"] == "consent":
        assert "if you accept a forced recovery" in got
    else:
        assert (got if got in ("valid", "void") else "invalid") == case["verdict"], got


def test_a_recovery_is_announced_once(caplog: pytest.LogCaptureFixture) -> None:
    _recovery.announce.cache_clear()
    assert verdict(recovery_case("old voters sign the new log")) != "valid" and not caplog.messages
    assert [verdict(recovery_case("a receipt after one recovery")) for _ in range(2)] == ["valid"] * 2
    assert len(caplog.messages) == 1 and "forced recovery 1" in caplog.text


def test_every_byte_of_a_link_counts() -> None:
    case = recovery_case("links before a signature")
    text = Checkpoint(case["file"]).links
    data = base64.b64decode(text)
    for i, byte in enumerate(data):
        changed = base64.b64encode(data[:i] + bytes([byte ^ 1 << i % 8]) + data[i + 1 :]).decode()
        assert "forced recovery" in verdict(case | {"file": case["file"].replace(text, changed)}), i


@each(SIGNED["sm2_transactions"])
def test_sm2(case: Any) -> None:
    signed = tx.Transaction.FromString(unhex(case["transaction"]))
    message = Genesis(unhex(SIGNED["genesis_hash"]), "").message("tx", signed.body)
    key, signature = next((s.key.key, s.signature) for s in signed.signatures if s.key.scheme == tx.KeyScheme.SM2)
    assert _sm2.is_valid(key, signature, message)
    assert not _sm2.is_valid(key, signature, message + b"x")
    for wrong in b"", bytes([key[0] ^ 1]) + key[1:], b"\4" + key[1:], b"\2" + b"\xff" * 32:
        assert not _sm2.is_valid(wrong, signature, message)
    for wrong in b"", bytes(64), b"\xff" * 64, signature[:32] + b"\0" + signature[32:]:
        assert not _sm2.is_valid(key, wrong, message)


def test_sm2_without_sm3(monkeypatch: pytest.MonkeyPatch) -> None:
    def unsupported(_: object) -> None:
        raise UnsupportedAlgorithm("sm3")

    monkeypatch.setattr(_sm2, "Hash", unsupported)
    assert "cannot check an SM2 signature" in verdict(recovery_case("an SM2 key"))


def test_every_byte_of_a_receipt_counts() -> None:
    data = LOG["receipts"][1]["file"].encode()  # it has no spare cosignature
    for i, byte in enumerate(data):
        for tampered in data[:i] + bytes([byte ^ 1]) + data[i + 1 :], data[:i]:
            with pytest.raises(ProofError):
                proven_entry(Proof(tampered), POLICY)


def test_record_beside_the_file() -> None:
    case = LOG["receipts"][1]
    first, _, rest = case["file"].split("\n", 2)
    data, record = f"{first}\n{rest}".encode(), unhex(case["record"])
    assert proven_entry(Proof(data, record), POLICY).receipt.index == case["index"]
    with pytest.raises(ProofError, match="another log entry"):
        proven_entry(Proof(case["file"].encode(), record[1:]), POLICY)


def refused_if(refused: bool) -> AbstractContextManager[object]:
    return pytest.raises(ProofError) if refused else nullcontext()


LATER_GENESIS = Genesis(unhex(LATER["genesis_hash"]), LATER["chain_id"])


@each([case for case in LATER["cases"] if case["kind"] == "receipt"])
def test_receipts_of_a_later_release(case: Any) -> None:
    policy, proof = Policy.parse(LATER["policy"]), Proof(case["file"].encode())
    entry = proven_entry(proof, policy)
    assert proof.later_release == case["later"]
    if entry.HasField("receipt"):
        assert proof.verify(LATER_GENESIS, entry.receipt.id, policy).party == "plant"
    if case["later"]:
        with pytest.raises(ProofError, match="Merkle path|signature|damaged"):
            proven_entry(Proof(case["file"].replace(*case["change"], 1).encode()), policy)


@each([case for case in LATER["cases"] if case["kind"] == "certificate"])
def test_nobody_signs_what_a_later_release_wrote(case: Any) -> None:
    receipt = html.unescape(re.sub("<[^>]*>", "", case["file"]))
    entry = proven_entry(Proof(receipt.encode()), Policy.parse(LATER["policy"]))
    assert isinstance(entry, tx.OutcomeRecord)
    with pytest.raises(ValueError, match="later release"):
        Transaction(LATER_GENESIS, entry.transaction)
    (operation,) = tx.Body.FromString(tx.Transaction.FromString(entry.transaction).body).operations
    assert has_unknown_parts(operation) == ("operations" in case["name"])
