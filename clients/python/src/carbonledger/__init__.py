"""Client for the carbonledger registry and exchange. Money is in fen and quantities are in tonnes, both as integers."""

from . import api, tx
from ._book import Book
from ._client import Answer, Client
from ._errors import (
    ApiError,
    Error,
    FileError,
    NotSubmitted,
    OutcomeUnknown,
    ProofError,
    Rejected,
    RepeatedWithdrawal,
    Unavailable,
    VoidReceipt,
    reason_name,
)
from ._genesis import Genesis
from ._keys import Key, Signer
from ._money import fen, yuan
from ._policy import Policy
from ._preview import Figure, Preview
from ._receipt import Proof
from ._transaction import Transaction
from ._wire import has_unknown_parts

__all__ = [
    "Answer",
    "ApiError",
    "Book",
    "Client",
    "Error",
    "Figure",
    "FileError",
    "Genesis",
    "Key",
    "NotSubmitted",
    "OutcomeUnknown",
    "Policy",
    "Preview",
    "Proof",
    "ProofError",
    "Rejected",
    "RepeatedWithdrawal",
    "Signer",
    "Transaction",
    "Unavailable",
    "VoidReceipt",
    "api",
    "fen",
    "has_unknown_parts",
    "reason_name",
    "tx",
    "yuan",
]
