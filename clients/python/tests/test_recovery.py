"""A forced recovery of real validators."""

import urllib.request

import pytest

from carbonledger import Client, Policy, Proof, Unavailable, VoidReceipt, _recovery, api, tx
from carbonledger._note import READS_ALL, _cut, unbase64
from network import Network, run, unique, wait_for

PERSONS = [f"{party}{second}" for party in ("ministry", "registry", "auditor") for second in ("", "-2")]


def recover(net: Network, name: str) -> None:
    """Continues from a stopped validator, with a TLS key that the genesis document does not have."""
    config = f"--config={name}.toml"
    run("carbonledger", "init", "tls", f"--dir=nodes/{name}", "--work-factor=10", cwd=net.dir)
    log_key = run("carbonledger", "keys", "new", "log-2.key", "--work-factor=10", cwd=net.dir).strip()
    plan = f"recover plan nodes/{name} --log-key={log_key} --document=D-1 --off=destroyed --out=plan.tx"
    run("carbonledger", *plan.split(), config, cwd=net.dir)
    net.cli("cosign plan.tx --out=signed.tx --yes", *PERSONS)
    run("carbonledger", "recover", "apply", "signed.tx", "--log-key=log-2.key", config, cwd=net.dir)
    net.start(name, "carbonledger", "node", config)


def test_a_running_client_crosses_a_recovery(
    own_net: Network, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("CARBONLEDGER_PASSPHRASE", "a practice passphrase")
    net, survivor = own_net, "beijing-1"
    addresses = {name: f"{name}={url.replace('http:', 'https:')}" for name, url in net.urls.items()}
    bank = net.client("bank", *addresses.values())
    _recovery.announce.cache_clear()

    def pay(amount: int) -> tuple[Proof, bytes]:
        deposit = tx.Deposit(party="entity-1", amount=amount)
        receipt = bank.submit(bank.sign(unique(), deposit, cosigners=[net.key("bank-2")]))
        return bank.proof(receipt.id), receipt.id

    def balance() -> int:
        return bank.call(api.ListMoney, party="entity-1").money[0].amount

    def is_attested() -> bool:
        with urllib.request.urlopen(urllib.request.Request(f"{net.urls[survivor]}/checkpoint", None, READS_ALL)) as r:
            _, history = _cut(r.read().decode(), "carbonledger/recovery-signers/v1")
        return any(len(attestations) >= 2 * 112 for attestations in _recovery._fields(unbase64(history))[1::2])

    before, kept = balance(), pay(1)
    net.converge()
    wait_for(is_attested)
    net.nodes[survivor].terminate()
    net.nodes[survivor].wait()
    void, *_ = [pay(10) for _ in range(5)]
    assert bank.verify(*void).id == void[1]
    for node in net.nodes.values():
        node.kill()
        node.wait()
    recover(net, survivor)

    assert balance() == before + 1  # it does not wait for the void height
    new = pay(100)
    assert new[0].verify(net.genesis, new[1]).id == new[1]
    assert void[0].verify(net.genesis, void[1]).id == void[1]  # the genesis document cannot tell
    current = Policy.parse(run("carbonledger", "query", "policy", f"--config={survivor}.toml", cwd=net.dir))
    for proof, its_id in kept, new:
        assert bank.verify(proof, its_id) == proof.verify(net.genesis, its_id, current)
    with pytest.raises(VoidReceipt):
        bank.verify(*void)
    with pytest.raises(VoidReceipt):
        void[0].verify(net.genesis, void[1], current)
    assert caplog.text.count("the ledger continues after forced recovery 1") == 1

    with Client(net.genesis, addresses[survivor]) as fresh:
        assert len(fresh.call(api.ListRefoundings).refoundings) == 1
    for refusing in (
        net.client("bank", addresses[survivor], follow_recoveries=False),
        net.client("bank", addresses[survivor], tls_pins={survivor: "00" * 32}),
        net.client("bank", addresses[survivor].replace(survivor, "wuhan-1")),
    ):
        with pytest.raises(Unavailable, match="TLS key is not the expected"):
            refusing.call(api.Status)
