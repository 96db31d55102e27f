"""Files, amounts and arguments."""

import pickle
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest

from carbonledger import Client, FileError, Genesis, Key, OutcomeUnknown, Policy, Rejected, Transaction, fen, tx, yuan
from fake import GENESIS, Fake
from network import run


@pytest.fixture(scope="module")
def files(tmp_path_factory: pytest.TempPathFactory) -> Path:
    directory = tmp_path_factory.mktemp("files") / "net"
    run("carbonledger", "init", "--all=3", "--dir", directory)
    private(directory / "passphrase", "碳市场 practice passphrase".encode())
    for scheme in "ed25519", "sm2":
        flags = f"--scheme={scheme}", "--work-factor=10", "--passphrase-file=passphrase"
        run("carbonledger", "keys", "new", f"{scheme}.key", *flags, cwd=directory)
    return directory


def private(path: Path, content: bytes) -> Path:
    path.write_bytes(content)
    path.chmod(0o600)
    return path


def test_encrypted_key(files: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path = files / "ed25519.key"
    monkeypatch.delenv("CARBONLEDGER_PASSPHRASE", raising=False)
    with pytest.raises(FileError, match="is encrypted"):
        Key.read(path)
    monkeypatch.setenv("CARBONLEDGER_PASSPHRASE", (files / "passphrase").read_text())
    assert Key.read(path).public_key.key.hex() in run("carbonledger", "keys", "show", path)
    with pytest.raises(FileError, match="does not open"):
        Key.read(path, "another")
    lines = path.read_bytes().splitlines()
    for i in range(3, len(lines)):
        with pytest.raises(FileError, match="damaged"):
            Key.read(private(tmp_path / "key", b"\n".join(lines[:i] + lines[i + 1 :])))


def test_unusable_keys(files: Path, tmp_path: Path) -> None:
    text = (files / "keys/bank.key").read_bytes()
    private(tmp_path / "shared", text).chmod(0o644)
    for path, message in {
        files / "sm2.key": "for SM2, pass a carbonledger.Signer",
        files / "policy.txt": "not a carbonledger key file",
        files / "missing": "cannot read",
        tmp_path / "shared": "chmod 600",
        private(tmp_path / "link", text.replace(b": no", b": signer")): "external signer",
        private(tmp_path / "other", text[:-65] + b"0" * 64): "belongs to another key",
        private(tmp_path / "huge", text * 1000): "more than",
    }.items():
        with pytest.raises(FileError, match=message):
            Key.read(path)


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_files_saved_on_windows(files: Path, tmp_path: Path, encoding: str) -> None:
    def saved(name: str) -> Path:
        return private(tmp_path / "saved", (files / name).read_text().replace("\n", " \r\n").encode(encoding))

    assert Key.read(saved("keys/bank.key")).public_key == Key.read(files / "keys/bank.key").public_key
    assert Policy.read(saved("policy.txt")) == Policy.read(files / "policy.txt")
    with pytest.raises(FileError, match="exact bytes"):
        Genesis.read(saved("genesis.toml"))


def test_wrong_files(files: Path) -> None:
    with pytest.raises(FileError, match="lacks 'chain_id'"):
        Genesis.read(files / "wuhan-1.toml")
    with pytest.raises(FileError, match=r"not a valid policy: line \d"):
        Policy.read(files / "genesis.toml")
    with pytest.raises(FileError, match="not a transaction"):
        Transaction.read(GENESIS, files / "policy.txt")


def test_money_is_exact() -> None:
    assert [fen(text) for text in ("70", "70.1", " 1,070.45", "-0.07", "0.290")] == [7000, 7010, 107045, -7, 29]
    assert fen(Decimal("1E+2")) == 10_000
    assert str(yuan(2**63 - 1)) == "92233720368547758.07"
    for text in "70.005", "70,45", "0,450", "", "NaN":
        with pytest.raises(ValueError, match="whole fen"):
            fen(text)
    inexact: Any = 70.45
    with pytest.raises(TypeError):
        fen(inexact)
    with pytest.raises(TypeError):
        tx.PlaceOrder(price=inexact)


def test_bad_arguments(fake: Fake) -> None:
    for address, message in ("", "at least one"), ("localhost:1", "not an address"), ("http://a.invalid", "https"):
        with pytest.raises(ValueError, match=message):
            Client(GENESIS, address)  # the constructor opens no connection
    client = Client(GENESIS, fake.url, "firm", Key(bytes(32)))
    with pytest.raises(ValueError, match="without spaces"):
        client.sign("a b", tx.WithdrawAllOrders())
    with pytest.raises(ValueError, match="PlaceOrder needs a reference"):
        client.sign("a", tx.PlaceOrder(side=tx.Side.BUY))
    with pytest.raises(ValueError, match="TakeBest needs a side"):
        client.sign("a", tx.TakeBest(reference="b"))
    with pytest.raises(ValueError, match="operations, not 0"):
        client.sign("a")
    with pytest.raises(ValueError, match="split it"):
        client.sign("a", *[tx.WithdrawOrder(reference="r" * 32)] * 2000)
    with pytest.raises(TypeError, match="Receipt is not an operation"):
        client.sign("a", tx.Receipt())


def test_errors_can_cross_processes() -> None:
    signed = Transaction.sign(GENESIS, "firm", "a", [tx.WithdrawAllOrders()], [Key(bytes(32))])
    assert pickle.loads(pickle.dumps(OutcomeUnknown(signed, "timeout"))).transaction == signed
    assert pickle.loads(pickle.dumps(Rejected(tx.Receipt(reason=24)))).reason == "EXPIRED"
