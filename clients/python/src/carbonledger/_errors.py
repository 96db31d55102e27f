"""The package's exceptions."""

from __future__ import annotations

from typing import TYPE_CHECKING

from . import tx
from ._schema import REASONS

if TYPE_CHECKING:
    from ._transaction import Transaction


def reason_name(number: int) -> str:
    """Returns the name of a receipt's reason, or REASON_<number> for one that is newer than this package."""
    return REASONS[number][0] if number in REASONS else f"REASON_{number}"


class Error(Exception):
    """The base of this package's exceptions."""


class FileError(Error):
    """A key, genesis document or other file cannot be used."""


class ProofError(Error):
    """A proof or a policy is invalid."""


class VoidReceipt(ProofError):
    """A receipt is genuine, but a forced recovery did not keep its entry. Submit the same transaction again."""


class Unavailable(Error):
    """No validator answered in time, or none could prove its identity."""


class VersionNotActive(Error):
    """A call needs a newer protocol version than the network has. Nothing was submitted."""


class ApiError(Error):
    """A validator refused a request. Match on reason, such as NOT_FOUND or READ_NO_RIGHT.

    It also has the HTTP `status`, a `message`, `metadata`, and `retry_after` in seconds.
    """

    def __init__(self, status: int, reason: str, message: str, metadata: dict[str, str], retry_after: int) -> None:
        super().__init__(status, reason, message, metadata, retry_after)
        self.status, self.reason, self.message = status, reason, message
        self.metadata, self.retry_after = metadata, retry_after

    def __str__(self) -> str:
        return f"{self.reason or f'HTTP {self.status}'}: {self.message}"


class Rejected(Error):
    """The ledger rejected a transaction. Match on reason, such as INSUFFICIENT_HOLDING.

    `explanation` and `explanation_chinese` are the sentences of the command line, and `receipt` has the raw figures.
    After REFERENCE_REUSED, `first_accepted` is the outcome of the transaction that has the reference, if it is known.
    """

    first_accepted: bool | None = None

    def __init__(self, receipt: tx.Receipt, explanation: str = "", explanation_chinese: str = "") -> None:
        super().__init__(receipt)
        self.explanation, self.explanation_chinese = explanation, explanation_chinese  # empty from an older validator
        self.receipt, self.reason = receipt, reason_name(receipt.reason)

    def __str__(self) -> str:
        r = self.receipt
        _, meaning = REASONS.get(r.reason, ("", "a validator explains this reason at /v1/reasons"))
        figures = f"raw figures: have={r.have}, want={r.want}" if r.have or r.want else ""
        text = self.explanation or "; ".join(filter(None, [meaning, r.subject, figures]))
        if self.first_accepted is not None:
            text += f"; that transaction was {'accepted' if self.first_accepted else 'refused'}"
        return f"{self.reason}: {text}"


class OutcomeUnknown(Error):
    """A transaction may or may not take effect. Submit `transaction` again; never sign a replacement."""

    def __init__(self, transaction: Transaction, cause: str) -> None:
        super().__init__(transaction, cause)
        self.transaction = transaction

    def __str__(self) -> str:
        reference = self.transaction.body.reference
        return f"the outcome of {reference} is unknown ({self.args[1]}): submit the same transaction again"


class NotSubmitted(OutcomeUnknown):
    """No attempt has arrived. It is an OutcomeUnknown for programs that predate it, and the transaction is pending."""

    def __str__(self) -> str:
        return f"{self.transaction.body.reference} was not submitted ({self.args[1]}): submit it again, or discard it"


class RepeatedWithdrawal(Error):
    """A withdrawal only got its old receipt. `submit` raises this only if orders that it would cover are open."""

    def __init__(self, receipt: tx.Receipt, cause: str) -> None:
        super().__init__(receipt, cause)
        self.receipt = receipt

    def __str__(self) -> str:
        remedy = "to end the orders, sign it again with a new reference"
        return f"{self.receipt.reference} was booked earlier, and withdrew nothing now: {self.args[1]}; {remedy}"
