"""The client against real validators."""

import hashlib
import signal
import ssl
import sys
import tomllib
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.asymmetric.utils import decode_dss_signature

from carbonledger import (
    ApiError,
    Client,
    Genesis,
    Key,
    Policy,
    Proof,
    ProofError,
    Rejected,
    RepeatedWithdrawal,
    Transaction,
    Unavailable,
    api,
    tx,
)
from carbonledger._wire import ListMethod
from fake import DROP, Fake
from network import PATIENCE, UNITS, Network, place, run, submit, take, unique, wait_for

BUY, SELL = tx.Side.BUY, tx.Side.SELL


def test_cosigning_gives_the_bytes_of_the_command_line(net: Network) -> None:
    net.cli("deposit --to entity-1 --yuan 1.00 --reference P-1 --out pay.tx --yes", "bank", "bank-2")
    bank, second, deposit = net.client("bank"), net.key("bank-2"), tx.Deposit(party="entity-1", amount=100)
    signed = bank.sign("P-1", deposit, cosigners=[second])
    assert signed == bank.sign("P-1", deposit).cosign(second, second)
    assert signed == Transaction.read(net.genesis, net.dir / "pay.tx")
    assert bank.submit(signed) == bank.submit(signed)


def test_rejections_and_errors_have_names(net: Network) -> None:
    firm = net.client("entity-1")
    with pytest.raises(Rejected, match="^EXPIRED: ") as caught:
        firm.submit(firm.sign("late", place(SELL, 7600, 1), expiry=1))
    logged = caught.value.receipt
    assert firm.proof(logged.id).verify(net.genesis, logged.id).reason == logged.reason
    with pytest.raises(Rejected, match="^REFERENCE_REUSED: "):
        firm.submit(firm.sign("late", place(SELL, 7600, 1)))
    with pytest.raises(Rejected, match="^MALFORMED: "):
        submit(firm, tx.WithdrawOrder(reference="a\nb"))
    with pytest.raises(Rejected, match="^NOT_SIGNED_BY_PARTY: "):
        submit(net.client("entity-1", signer=net.key("entity-2")), place(SELL, 7600, 1))
    with pytest.raises(ApiError, match="^READ_NO_RIGHT: "):
        firm.call(api.ListMoney, party="entity-2")
    assert not firm.pending()


class OpenSSLSigner:
    """A key that the package cannot read, like one in a hardware security module."""

    def __init__(self, directory: Path, scheme: tx.KeyScheme) -> None:
        self.dir, self.sm2 = directory, scheme == tx.KeyScheme.SM2
        self.openssl(f"genpkey -algorithm {scheme.name}")
        (directory / "out").rename(directory / "key")
        der = self.openssl(f"{'ec -conv_form compressed' if self.sm2 else 'pkey'} -in key -pubout -outform DER")
        self.public_key = tx.PublicKey(scheme=scheme, key=der[-33:] if self.sm2 else der[-32:])

    def openssl(self, command: str) -> bytes:
        run("openssl", *command.split(), "-out", "out", cwd=self.dir)
        return (self.dir / "out").read_bytes()

    def sign(self, message: bytes) -> bytes:
        (self.dir / "message").write_bytes(message)
        command = "pkeyutl -sign -rawin -inkey key -in message"
        if not self.sm2:
            return self.openssl(command)
        r, s = decode_dss_signature(self.openssl(f"{command} -digest sm3 -pkeyopt distid:1234567812345678"))
        return r.to_bytes(32) + s.to_bytes(32)


@pytest.mark.parametrize(("party", "scheme"), [("entity-1", tx.KeyScheme.ED25519), ("entity-2", tx.KeyScheme.SM2)])
def test_external_signer(net: Network, tmp_path: Path, party: str, scheme: tx.KeyScheme) -> None:
    signer = OpenSSLSigner(tmp_path, scheme)
    possession = signer.sign(net.genesis.message("key", party.encode()))
    submit(net.client(party), tx.AddKey(key=tx.ProvenKey(key=signer.public_key, proof=possession)))
    net.converge()
    firm, order = net.client(party, signer=signer), place(SELL, 7600, 3)
    submit(firm, order)
    assert firm.call(api.GetOrder, party=party, reference=order.reference).order.quantity == 3


def test_paging(net: Network) -> None:
    auditor, registry = net.client("auditor"), net.client("registry")
    parties = list(auditor.call(api.ListParties).parties)
    assert len(parties) > 5 and list(auditor.items(api.ListParties, limit=2)) == parties
    root = registry.submit(registry.sign(unique(), tx.TakeStateRoot(), cosigners=[net.key("registry-2")]))
    submit(net.client("entity-1"), place(SELL, 7600, 1))  # the next block publishes the root
    net.converge()
    entries = list(auditor.call(api.ListStatement, party="entity-1", at_height=root.height).entries)
    paged = auditor.items(api.ListStatement, party="entity-1", at_height=root.height, limit=1)
    assert len(entries) > 1 and list(paged) == entries


def test_every_list_is_served(net: Network) -> None:
    auditor = net.client("auditor")
    for method in vars(api).values():
        if isinstance(method, ListMethod):
            try:
                assert list(auditor.pages(method))
            except ApiError as error:  # it needs an argument
                assert error.status == 400 or "height" in error.metadata, f"{method.path}: {error}"


def test_tls(net: Network) -> None:
    url, own = net.urls["wuhan-1"].replace("http:", "https:"), net.genesis.validators[0]
    authority = ssl.create_default_context(cafile=net.dir / "nodes/wuhan-1/tls.pem")
    for client in (
        net.client("entity-1", url),
        net.client("entity-1", f"wuhan-1={url}"),
        net.client("entity-1", f"new-1={url}", tls_pins={"new-1": own.tls_key_sha256.hex()}),
        net.client("entity-1", f"beijing-1={url}", ssl_context=authority),
    ):
        assert [holding.tonnes for holding in client.items(api.ListHoldings)] == [UNITS]
        assert next(client.market_feed()).number == 1
    for client in (
        net.client("entity-1", f"beijing-1={url}"),
        net.client("entity-1", f"new-1={url}"),
        net.client("entity-1", url, tls_pins={"wuhan-1": "00" * 32}),
    ):
        with pytest.raises(Unavailable, match="TLS key is not the expected"):
            client.call(api.ListMoney)


def test_tls_with_a_private_ca(net: Network, tmp_path: Path) -> None:
    request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout t.key -out t.pem -subj /CN=ledger"
    run("openssl", *request.split(), "-addext", "subjectAltName=IP:127.0.0.1", cwd=tmp_path)
    run("carbonledger", "init", "--all", "1", "--dir", "net", cwd=tmp_path)
    config = tmp_path / "net/wuhan-1.toml"
    tls = [f"--tls-cert={tmp_path}/t.pem", f"--tls-key={tmp_path}/t.key"]
    net.start("private-ca", "carbonledger", "node", "--config", config, *tls)
    run("carbonledger", "status", "--wait", "--config", config)
    genesis = Genesis.read(tmp_path / "net/genesis.toml")
    url = "https://" + tomllib.loads(config.read_text())["http-listen"]
    run("openssl", "pkey", "-in", "t.key", "-pubout", "-outform", "DER", "-out", "t.der", cwd=tmp_path)
    issued = hashlib.sha256((tmp_path / "t.der").read_bytes()).hexdigest()
    for client in (
        Client(genesis, url),
        Client(genesis, url, tls_pins={"wuhan-1": issued}),
        Client(genesis, f"unknown={url}", ssl_context=ssl.create_default_context(cafile=tmp_path / "t.pem")),
    ):
        with client:
            assert client.call(api.ListValidators).validators[0].name == "wuhan-1"
    with Client(genesis, f"unknown={url}") as client, pytest.raises(Unavailable, match="TLS key is not the expected"):
        client.call(api.Status)


def test_genesis_with_other_line_endings(net: Network, tmp_path: Path) -> None:
    (tmp_path / "genesis").write_bytes((net.dir / "genesis.toml").read_bytes().replace(b"\n", b"\r\n"))
    client = Client(Genesis.read(tmp_path / "genesis"), ",".join(net.urls.values()))
    with client, pytest.raises(Unavailable, match="line endings"):
        next(client.market_feed())


def test_program_is_killed_before_its_receipt(net: Network, fake: Fake, tmp_path: Path) -> None:
    program = """if True:
        import sys
        from carbonledger import *
        key, second = Key.read("keys/bank.key"), Key.read("keys/bank-2.key")
        bank = Client(Genesis.read("genesis.toml"), sys.argv[1], "bank", key, pending=sys.argv[2])
        bank.submit(bank.sign("lost", tx.Deposit(party="entity-2", amount=123), cosigners=[second]))
    """
    relay, receipts = net.client("bank"), []

    def commit_and_kill(body: bytes) -> bytes:
        receipts.append(relay.submit(Transaction(net.genesis, api.SubmitRequest.FromString(body).transactions[0])))
        process.kill()
        return DROP

    before = relay.call(api.ListMoney, party="entity-2").money[0].amount
    fake.genesis, fake.script = net.genesis, [commit_and_kill]
    process = net.start("bank", sys.executable, "-c", program, fake.url, tmp_path)
    assert process.wait(PATIENCE) == -signal.SIGKILL
    restarted = net.client("bank", pending=tmp_path)
    assert [restarted.submit(transaction) for transaction in restarted.pending()] == receipts
    assert restarted.call(api.ListMoney, party="entity-2").money[0].amount == before + 123
    assert not list(tmp_path.iterdir())


def test_validator_hangs(net: Network) -> None:
    victim = min(set(net.nodes) - {net.leader()})
    submit(net.client("entity-1"), place(SELL, 7600, 1))
    net.converge()
    firm = net.client("entity-1", *net.beginning_with(victim), attempt_timeout=2)
    feed, events = firm.market_feed(silence=1), firm.order_events(silence=1)
    public, own = [next(feed)], [next(events)]
    net.nodes[victim].send_signal(signal.SIGSTOP)
    try:
        number = submit(firm, place(SELL, 7601, 1)).orders[0].number
        while public[-1].order != number:
            public.append(next(feed))
        while own[-1].order != number:
            own.append(next(events))
    finally:
        net.nodes[victim].send_signal(signal.SIGCONT)
    net.converge()
    assert public == list(firm.market_feed(once=True)) and own == list(firm.order_events(once=True))


def test_cursor_beyond_the_stream(net: Network) -> None:
    firm = net.client("entity-1")
    for stream in firm.market_feed(10**9), firm.order_events(10**9):
        with pytest.raises(ApiError, match="BAD_CURSOR"):
            next(stream)


def test_threads_share_a_client_and_close_ends_streams(net: Network) -> None:
    firm = net.client("entity-1")
    seen: list[int] = []
    with ThreadPoolExecutor(5) as pool, firm:
        reader = pool.submit(lambda: seen.extend(event.order for event in firm.market_feed()))
        numbers = set(pool.map(lambda i: submit(firm, place(SELL, 7600, i)).orders[0].number, range(1, 21)))
        wait_for(lambda: numbers <= set(seen))
    assert len(numbers) == 20 and reader.exception() is None


def test_book_of_several_pages_follows_the_feed(net: Network) -> None:
    seller, buyer = net.client("entity-1"), net.client("entity-2")
    for _ in range(11):
        submit(seller, *(place(SELL, 7100 + i, 10) for i in range(100)))
    book = seller.book("CEA23")
    assert len(book.orders) >= 1100 and book.levels(SELL)[0] == (7100, 110)
    submit(buyer, take(BUY, 7101, 115), place(BUY, 6900, 4), place(BUY, 6901, 5))
    net.converge()
    for event in seller.market_feed(book.feed, once=True):
        book.apply(event)
    assert (book.levels(SELL)[0], book.levels(BUY)) == ((7101, 105), [(6901, 5), (6900, 4)])
    assert vars(book) == vars(buyer.book("CEA23"))

    net.start("web", "carbonledger", "web", "--config", "visitor.toml", "--listen", "127.0.0.1:0")
    site = wait_for(lambda: (net.dir / "web.out").read_text().strip())
    relayed = net.client("entity-1", site, sites=site)  # without a validator to fall back on
    assert vars(relayed.book("CEA23")) == vars(book)
    assert next(relayed.market_feed(book.feed - 1)) == event
    with pytest.raises(Unavailable, match="as `sites`"):
        net.client("entity-1", site).book("CEA23")


def test_proofs_before_and_after_a_validator_change(own_net: Network) -> None:
    net = own_net
    bank, firm = net.client("bank"), net.client("entity-1")
    deposits = [tx.Deposit(party=party, amount=1) for party in ("entity-1", "entity-2")]
    for changed in False, True:
        if changed:
            net.cli("validator remove beijing-1 --yes", "ministry", "ministry-2")
        receipt = bank.submit(bank.sign(unique(), *deposits, cosigners=[net.key("bank-2")]))
        firm.call(api.GetReceipt, id=receipt.id, min_height=receipt.height)
        whole, extract = bank.proof(receipt.id), firm.proof(receipt.id)
        assert extract.record.startswith(b"\xa2\x06") and (b"validator-chain" in whole.data) == changed
        for proof in whole, extract:
            assert proof.verify(net.genesis, receipt.id).index == receipt.index
            with pytest.raises(ProofError, match="another transaction"):
                proof.verify(net.genesis, bytes(32))
            with pytest.raises(ProofError, match="log's signature"):
                proof.verify(replace(net.genesis, log_key=Key(bytes(32)).public_key.key), receipt.id)
        with pytest.raises(ProofError, match="another id"):
            whole.verify(replace(net.genesis, hash=bytes(32)), receipt.id)
    net.cli(f"receipt get {receipt.id.hex()} --out saved", "bank")
    saved = Proof.read(net.dir / "saved")
    assert saved.verify(net.genesis, receipt.id, Policy.read(net.dir / "policy.txt")).index == receipt.index


def test_repeated_withdrawal(own_net: Network) -> None:
    firm, exchange = own_net.client("entity-1"), own_net.client("exchange")
    removal = tx.RemoveAllOrders(all_traders=True, document="D")
    stops = {
        firm: firm.sign("stop", tx.WithdrawAllOrders()),
        exchange: exchange.sign("stop", removal, cosigners=[own_net.key("exchange-2")]),
    }
    for client, stop in stops.items():
        first, second = client.submit_detailed(stop), client.submit_detailed(stop)
        assert (first.booking, second.booking) == (api.Booking.NEW, api.Booking.FOUND)
        assert first.receipt == second.receipt == client.submit(stop)
        assert own_net.client("auditor").submit(stop).id == stop.id
    submit(own_net.client("entity-1"), place(SELL, 7600, 1))
    for client, stop in stops.items():
        with pytest.raises(RepeatedWithdrawal, match="orders are open.*new reference") as caught:
            client.submit(stop)
        assert caught.value.receipt.id == stop.id and not client.pending()


def test_repeated_withdrawal_of_two_persons(own_net: Network) -> None:
    exchange = own_net.client("exchange")
    removal = tx.Operation(remove_all_orders=tx.RemoveAllOrders(all_traders=True, document="D"))
    prepared = exchange.sign("stop", tx.Prepare(operations=[removal]))
    approval = Transaction.sign(
        own_net.genesis, "exchange", "yes", [tx.Approve(prepared=prepared.id)], [own_net.key("exchange-2")]
    )
    submit(own_net.client("entity-1"), place(SELL, 7600, 1))
    for transaction in (prepared, prepared, approval, approval):  # it waits, and then no order is open
        exchange.submit(transaction)
    submit(own_net.client("entity-1"), place(SELL, 7600, 1))
    for transaction in (prepared, approval):
        with pytest.raises(RepeatedWithdrawal):
            exchange.submit(transaction)


def test_another_transaction_cancels_one_in_doubt(net: Network) -> None:
    firm = net.client("entity-1")
    order = place(SELL, 7600, 1)
    late = firm.sign(unique(), order)
    with pytest.raises(Rejected, match="UNKNOWN_ORDER"):
        firm.submit(firm.sign(late.body.reference, tx.WithdrawOrder(reference=order.reference)))
    with pytest.raises(Rejected, match="REFERENCE_REUSED"):
        firm.submit(late)
