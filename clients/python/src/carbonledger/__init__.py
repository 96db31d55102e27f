"""Client for the carbonledger registry and exchange. Money is in Decimal yuan, but in integer fen in `tx` and `api`."""

from . import api, market, tx
from ._book import Book
from ._client import Answer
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
    VersionNotActive,
    VoidReceipt,
    reason_name,
)
from ._genesis import Genesis
from ._keys import Key, Signer
from ._money import fen, yuan
from ._orders import Order
from ._policy import Policy
from ._position import OpenOrder, Portfolio, Position
from ._preview import Figure, Preview
from ._receipt import Proof
from ._sealed import bid_terms
from ._trading import Client, DryRun
from ._transaction import Transaction, prepare
from ._wire import has_unknown_parts
from .market import Side

__all__ = [
    "Answer",
    "ApiError",
    "Book",
    "Client",
    "DryRun",
    "Error",
    "Figure",
    "FileError",
    "Genesis",
    "Key",
    "NotSubmitted",
    "OpenOrder",
    "Order",
    "OutcomeUnknown",
    "Policy",
    "Portfolio",
    "Position",
    "Preview",
    "Proof",
    "ProofError",
    "Rejected",
    "RepeatedWithdrawal",
    "Side",
    "Signer",
    "Transaction",
    "Unavailable",
    "VersionNotActive",
    "VoidReceipt",
    "api",
    "bid_terms",
    "fen",
    "has_unknown_parts",
    "market",
    "prepare",
    "reason_name",
    "tx",
    "yuan",
]
