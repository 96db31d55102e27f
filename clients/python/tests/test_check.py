"""Previews and the sentences of rejections."""

import pickle
from datetime import UTC, date, datetime
from decimal import Decimal

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

from carbonledger import ApiError, Client, Key, Preview, Rejected, Transaction, api, tx
from fake import GENESIS, Fake, answer, failure
from network import Network, place, submit, take, unique

BUY, SELL = tx.Side.BUY, tx.Side.SELL
KEY, OTHER = Key(bytes(32)), Key(bytes([1] * 32))


def balance(client: Client, party: str) -> int:
    return sum(money.amount for money in client.items(api.ListMoney, party=party))


def test_each_signer_sees_what_is_then_booked(net: Network) -> None:
    first, second = net.client("bank"), net.client("bank", signer=net.key("bank-2"))
    reference, deposit, before = unique(), tx.Deposit(party="entity-1", amount=123456), balance(first, "entity-1")
    preview = first.check(reference, deposit)
    assert preview and [(s.party, s.persons) for s in preview.missing] == [("bank", 1)]
    assert "must still sign: bank (1 more)" in str(preview)

    begun = first.sign(reference, deposit)
    cosigner = second.check(begun)
    assert cosigner and not cosigner.missing and cosigner.changes == preview.changes
    assert balance(first, "entity-1") == before
    assert "not checked: whether" in str(cosigner)
    assert "not checked" not in str(preview) + str(second.check(begun, since_height=preview.response.height))

    second.submit(begun.cosign(net.key("bank-2")))
    booked = Decimal(before) / 100, Decimal(balance(second, "entity-1")) / 100
    assert booked in [(f.before, f.after) for f in preview.changes if f.record.party == "entity-1"]
    assert f"{booked[0]:,.2f} yuan -> {booked[1]:,.2f} yuan" in str(preview)
    assert str(second.check(begun)).startswith("was already accepted")


def test_the_first_signer_learns_of_a_rejection(net: Network) -> None:
    preview = net.client("bank").check(unique(), tx.Deposit(party="nobody", amount=1))
    assert not preview and preview.verdict == api.Verdict.REJECTED
    assert "UNKNOWN_COUNTERPARTY" in preview.explanation and "没有可持有的账户" in preview.explanation_chinese
    assert str(preview).startswith(f"would be rejected: {preview.explanation}")


def test_orders_and_fills(net: Network) -> None:
    seller, buyer, sell = net.client("entity-1"), net.client("entity-2"), place(SELL, 6400, 1500)
    submit(seller, sell)
    net.converge()
    preview = buyer.check(unique(), take(BUY, 6400, 1200))
    submit(seller, tx.WithdrawOrder(reference=sell.reference))
    assert [(fill.tonnes, fill.price) for fill in preview.orders[0].fills] == [(1200, 6400)]
    assert "1,200 t at 64.00 yuan" in str(preview)


def test_rejections_have_the_validators_sentence(net: Network) -> None:
    firm = net.client("entity-1")
    with pytest.raises(Rejected, match="^EXPIRED: .* it expired after 1970-01-01T08:00:05.000") as caught:
        firm.submit(firm.sign(unique(), place(SELL, 7600, 1), expiry=5000))
    assert "有效期至1970-01-01T08:00:05.000" in caught.value.explanation_chinese
    assert str(pickle.loads(pickle.dumps(caught.value))) == str(caught.value)
    assert firm.call(api.GetReceipt, id=caught.value.receipt.id).explanation == caught.value.explanation
    with pytest.raises(Rejected) as caught:  # refused before consensus
        submit(firm, tx.WithdrawOrder(reference="a\nb"))
    assert "(MALFORMED)" in caught.value.explanation and "（MALFORMED）" in caught.value.explanation_chinese


def test_rejection_from_an_older_validator_claims_no_meaning() -> None:
    text = str(Rejected(tx.Receipt(reason=24, have=5000, want=7000)))
    assert text == "EXPIRED: the transaction's expiry lies before the ledger's time; raw figures: have=5000, want=7000"


def test_check_sends_no_real_signature_of_its_own(fake: Fake) -> None:
    operation = tx.WithdrawAllOrders()
    both = Transaction.sign(GENESIS, "firm", "a", [operation], [KEY, OTHER])
    fake.script = [answer(api.PreviewResponse())] * 2
    with Client(GENESIS, fake.url, "firm", KEY) as client:
        client.check("a", operation)
        client.check(both, since_height=7)
        with pytest.raises(TypeError, match="or only a Transaction"):
            client.check(both, operation)
    new, begun = (api.PreviewRequest.FromString(body) for body in fake.bodies)
    real = tx.Transaction.FromString(both.data)
    assert not new.parts[0].signed and new.parts[0].dry_run == begun.parts[0].dry_run and begun.since_height == 7
    assert list(tx.Transaction.FromString(begun.parts[0].signed).signatures) == [real.signatures[1]]
    (dry,) = tx.Transaction.FromString(new.parts[0].dry_run).signatures
    Ed25519PublicKey.from_public_bytes(dry.key.key).verify(dry.signature, GENESIS.message("dry", real.body))


def test_older_validator_has_no_preview(fake: Fake) -> None:
    fake.script = [failure(501, "BAD_REQUEST"), failure(404, "NOT_FOUND"), failure(403, "READ_NO_RIGHT")]
    with Client(GENESIS, fake.url, "firm", KEY) as client:
        for _ in range(2):
            preview = client.check("a", tx.WithdrawAllOrders())
            assert not preview and preview.verdict == api.Verdict.NOT_CHECKED
            assert str(preview).startswith("no preview: this validator's release")
        with pytest.raises(ApiError, match="READ_NO_RIGHT"):
            client.check("a", tx.WithdrawAllOrders())


@pytest.mark.parametrize(
    ("unit", "text", "value", "shown"),
    [
        ("t", "1200", 1200, "1,200 t"),
        ("fen", "-123450", Decimal("-1234.50"), "-1,234.50 yuan"),
        ("day", "20261231", date(2026, 12, 31), "2026-12-31"),
        ("day", "0", None, "none"),
        ("instant", "1704168000000", datetime(2024, 1, 2, 4, tzinfo=UTC), "2024-01-02 12:00:00+08:00"),
        ("flag", "false", False, "False"),
        ("a later unit", "12", "12", "12"),
    ],
)
def test_figures_are_typed(unit: str, text: str, value: object, shown: str) -> None:
    figure = api.Figure(party="firm", label="Label", unit=unit, after=text)
    preview = Preview(api.PreviewResponse(verdict=api.Verdict.ACCEPTED, changes=[figure], outdated=[figure], omitted=2))
    (typed,) = preview.changes
    assert (typed.before, typed.after, type(typed.after)) == (None, value, type(value))
    assert str(preview).splitlines() == [
        "would be accepted",
        f"  firm: Label: none -> {shown}",
        f"  changed since the request was made: firm: Label: none -> {shown}",
        "  and 2 more, which did not fit into the answer",
    ]


def test_a_booked_transaction_is_not_true() -> None:
    booked = Preview(api.PreviewResponse(verdict=api.Verdict.ACCEPTED, booked=True))
    assert not booked and str(booked) == "was already accepted: submitting it again changes nothing"
    assert Preview(api.PreviewResponse(verdict=api.Verdict.ACCEPTED))
