"""Exact conversion between yuan and fen."""

import re
from decimal import Decimal


def fen(amount: str | Decimal) -> int:
    """Converts yuan, such as "1,070.45", to fen. It never rounds."""
    if not isinstance(amount, str | Decimal):
        raise TypeError(f'give yuan as a str or Decimal such as "70.45", not as {type(amount).__name__}')
    text = amount.strip() if isinstance(amount, str) else f"{amount:f}"
    match = re.fullmatch(r"(-?(?:\d+|[1-9]\d{0,2}(?:,\d{3})+))(?:\.(\d\d?)0*)?", text)
    if not match:
        raise ValueError(f'{text!r} is not an amount in whole fen: write yuan like "1,070.45"')
    return int(match[1].replace(",", "") + (match[2] or "").ljust(2, "0"))


def yuan(amount: int) -> Decimal:
    """Converts fen to yuan."""
    return Decimal(f"{amount:d}e-2")
