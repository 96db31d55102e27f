"""Recognizing an earlier attempt at the same request."""

from collections.abc import Collection

from . import tx

_CLOCK_SKEW = 60_000  # milliseconds


def same_request(earlier: tx.Body, body: tx.Body, derived: Collection[str]) -> bool:
    """Whether two bodies differ only in their salt, their expiry, a bid's envelope, and the `derived` fields."""
    same = tx.Body()
    same.CopyFrom(earlier)
    same.salt = body.salt
    same.expiry = body.expiry
    for old, new in zip(same.operations, body.operations, strict=False):
        for (_, old_order), (_, order) in zip(old.ListFields(), new.ListFields(), strict=False):
            if getattr(old_order, "lapses_at", 0) > getattr(order, "lapses_at", 0) + _CLOCK_SKEW:
                return False  # the same duration from an earlier time cannot end later
            for name in "envelope", *derived:
                if getattr(old_order, name, None) and getattr(order, name, None):
                    setattr(old_order, name, getattr(order, name))
    return same == body


def sealed_by_another_key(earlier: tx.Body, body: tx.Body) -> bool:
    """Whether both bid in one session, with terms that cannot be compared because another secret salted them."""
    session = body.operations[0].sealed_bid.session
    return bool(session) and earlier.operations[0].sealed_bid.session == session and earlier.salt != body.salt
