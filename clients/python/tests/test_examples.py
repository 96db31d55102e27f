"""The Java and Node.js examples, and the manual's page."""

import os
import re
import sys
from pathlib import Path

import pytest

import carbonledger
import reference
from carbonledger import api, tx
from fake import DROP, Fake, failure
from network import DAY, REPOSITORY, Network, place, run


@pytest.mark.parametrize("language", ["java", "node"])
def test_place_order(net: Network, fake: Fake, tmp_path: Path, language: str) -> None:
    program: list[object] = ["node", REPOSITORY / "clients/node/place-order.mjs"]
    if language == "java":
        source = REPOSITORY / "clients/java/PlaceOrder.java"
        run("javac", "-Xlint", "-Werror", "--release", "17", "-d", tmp_path, source)
        program = ["java", "-XX:TieredStopAtLevel=1", "-cp", tmp_path, "PlaceOrder"]
    firm, order = net.client("entity-1"), place(tx.Side.SELL, 7650, 300)

    def attempt(price: str, code: int, key: str = "keys/entity-1.key") -> str:
        fake.script = [DROP, failure(503, "NOT_DONE")]
        arguments = "genesis.toml", key, "entity-1", order.reference, DAY, "CEA23", "sell", price, 300
        return run(*program, *arguments, fake.url, fake.url, *net.urls.values(), cwd=net.dir, code=code)

    output = attempt("7650", 0)
    net.converge()
    assert firm.call(api.GetOrder, party="entity-1", reference=order.reference).order.limit_price == 7650
    receipt = firm.submit(firm.sign(order.reference, order))  # the same bytes, or else REFERENCE_REUSED
    assert output == f"accepted at height {receipt.height} as order {receipt.orders[0].number}\n"
    assert attempt("7651", 1).startswith("rejected for reason 25")
    assert attempt("76.50", 2).startswith("usage:")
    assert "not an unencrypted Ed25519 key" in attempt("7650", 2, key="policy.txt")


def test_manual(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    page = (REPOSITORY / "docs/reference/python-client.md").read_text()
    walkthrough = page[page.index("## 2. ") : page.index("## Trading calls")]

    def blocks(language: str) -> str:
        return "\n".join(re.findall(f"```(?:{language})\n(.*?)```", walkthrough, re.DOTALL))

    short, longer = re.findall("```python\n(.*?)```", walkthrough, re.DOTALL)
    example = (REPOSITORY / "clients/python/examples/place_order.py").read_text()
    assert example.endswith(short) and len(example.splitlines()) <= 10
    (tmp_path / "place_order.py").write_text(example)
    (tmp_path / "trade.py").write_text(longer)
    monkeypatch.setenv("PATH", str(Path(sys.executable).parent), prepend=os.pathsep)
    stop = "trap 'carbonledger practice stop >/dev/null 2>&1 || true' EXIT\n"
    assert blocks("text") in run("timeout", 80, "bash", "-euc", stop + blocks("sh|bash"), cwd=tmp_path)


def test_reference_is_current() -> None:
    page = reference.page()
    assert page == reference.PAGE.read_text(encoding="utf-8"), "run python reference.py in clients/python"
    assert {"api", "market", "tx"} == {name for name in carbonledger.__all__ if f"## `{name}`\n" not in page}
