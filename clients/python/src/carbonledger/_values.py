"""Conversion between the ledger's integers and Python's days, times and enumerations."""

from datetime import date, datetime, timedelta, timezone
from enum import IntEnum
from typing import Self

_BEIJING = timezone(timedelta(hours=8))
_EPOCH = datetime.fromtimestamp(0, _BEIJING)
_MILLISECOND = timedelta(milliseconds=1)


class Named(IntEnum):
    """An enumeration that prints its names. A value from a later release is named UNKNOWN_<number>."""

    def __str__(self) -> str:
        return self.name

    def __format__(self, spec: str) -> str:
        return format(self.name, spec)

    @classmethod
    def _missing_(cls, value: object) -> Self | None:
        if not isinstance(value, int):
            return None
        member = int.__new__(cls, value)
        member._name_, member._value_ = f"UNKNOWN_{value}", value
        return member


def day(number: int) -> date | None:
    return date.fromisoformat(f"{number:08}") if number else None


def instant(milliseconds: int) -> datetime | None:
    return _EPOCH + milliseconds * _MILLISECOND if milliseconds else None


def day_at(milliseconds: int) -> int:
    """Returns the ledger's number of the day in Beijing, such as 20250303."""
    return int(f"{_EPOCH + milliseconds * _MILLISECOND:%Y%m%d}")


def deadline(name: str, when: datetime | timedelta, now: int) -> int:
    """Converts a time, or a duration from now, to milliseconds of ledger time."""
    if isinstance(when, timedelta):
        if when < _MILLISECOND:
            raise ValueError(f"{name} must be a positive duration, not {when!r}")
        return now + when // _MILLISECOND
    if not isinstance(when, datetime):
        raise TypeError(f"give {name} as a datetime or a timedelta, not as {type(when).__name__}")
    if when.utcoffset() is None:
        raise ValueError(f"{name} needs a time zone: write it like datetime.fromisoformat('2025-03-03T14:00+08:00')")
    return max((when - _EPOCH) // _MILLISECOND, 1)  # 0 would mean never
