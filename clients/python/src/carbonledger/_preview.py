"""What a transaction would do, as a validator has computed it."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date
from decimal import Decimal

from . import api, tx
from ._money import yuan
from ._values import day, instant

Value = int | Decimal | date | bool | str | None

_PARSERS: dict[str, Callable[[str], Value]] = {
    **dict.fromkeys(["t", "count", "rights"], int),
    "fen": lambda text: yuan(int(text)),
    "day": lambda text: day(int(text)),
    "instant": lambda text: instant(int(text)),
    "flag": lambda text: text == "true",
}


@dataclass(frozen=True)
class Figure:
    """One value of a record, before and after. `record` has its kind, name, party, subject, unit and labels."""

    record: api.Figure
    before: Value
    after: Value

    def __str__(self) -> str:
        unit = {"t": "{:,} t", "fen": "{:,} yuan"}.get(self.record.unit, "{}")
        before, after = ("none" if value is None else unit.format(value) for value in (self.before, self.after))
        return ": ".join(filter(None, [self.record.party, self.record.label, f"{before} -> {after}"]))


class Preview:
    """The result of Client.check. It is true only if the verdict is ACCEPTED, and it is not booked yet.

    Attributes:
        verdict: api.Verdict.ACCEPTED, REJECTED or NOT_CHECKED.
        explanation, explanation_chinese: The rejection, why there is no preview, or what it does not cover.
        missing: Who must still sign.
        orders: The orders and fills, as in a receipt. Prices are in fen.
        changes, outdated: A Figure for each value that it would change, and that has changed since it was made.
        response: The whole api.PreviewResponse.
    """

    def __init__(self, response: api.PreviewResponse, begun_earlier: bool = False) -> None:
        self._uncompared = begun_earlier and not response.since_height and not response.booked
        self.response, self.verdict = response, api.Verdict(response.verdict)
        self.explanation, self.explanation_chinese = response.explanation, response.explanation_chinese
        self.missing, self.orders = list(response.missing), list(response.orders)
        self.changes = [_typed(figure) for figure in response.changes]
        self.outdated = [_typed(figure) for figure in response.outdated]

    def __bool__(self) -> bool:
        return self.verdict == api.Verdict.ACCEPTED and not self.response.booked

    def __str__(self) -> str:
        verdict = ("was already " if self.response.booked else "would be ") + self.verdict.name.lower()
        if self.verdict == api.Verdict.NOT_CHECKED:
            verdict = "no preview"
        repeat = "submitting it again changes nothing" if self.response.booked else ""
        lines = [": ".join(filter(None, [verdict, repeat, self.explanation]))]
        for signer in self.missing:
            who = signer.party or f"a party with the role {tx.Role(signer.role).name}"
            persons = f" ({signer.persons} more)" if signer.persons else ""
            warning = ", but it has too few persons with valid keys" if signer.too_few_persons else ""
            lines.append(f"must still sign: {who}{persons}{warning}")
        for order in self.orders:
            lines.append(f"order {order.reference}: {order.filled:,} t traded, {order.remaining:,} t open")
            lines += [f"  {fill.tonnes:,} t at {yuan(fill.price):,} yuan" for fill in order.fills]
        lines += [str(figure) for figure in self.changes]
        lines += [f"changed since the request was made: {figure}" for figure in self.outdated]
        if self and self._uncompared:
            lines.append("not checked: whether its records have changed since it was made (pass since_height)")
        if self.response.omitted:
            lines.append(f"and {self.response.omitted:,} more, which did not fit into the answer")
        return "\n  ".join(lines)


def _typed(figure: api.Figure) -> Figure:
    parse = _PARSERS.get(figure.unit, str)
    return Figure(figure, *(parse(text) if text else None for text in (figure.before, figure.after)))
