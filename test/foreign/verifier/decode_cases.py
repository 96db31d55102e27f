"""Run the verifier on the cases of internal/schematest, and print its results as JSON.

Usage: decode_cases.py messages|receipts FILE
"""
import json
import sys
from typing import Any, Callable

import verify
import wire

Case = dict[str, Any]


def plain(kind: str, value: Any) -> Any:
    """Convert a decoded value to the form of schematest.Result."""
    if value is None:
        return None
    if isinstance(value, list):
        return [plain(kind, item) for item in value]
    if isinstance(value, dict):
        return {name: plain(of, value[name]) for name, of, _, _ in wire.MESSAGES[kind].values()}
    if isinstance(value, bytes):
        return value.decode() if kind == "string" else value.hex()
    return str(value)


def message(case: Case) -> Any:
    """Decode a message, or verify a transaction and return its body."""
    raw = bytes.fromhex(case["hex"])
    if case["message"]:
        return plain(case["message"], wire.decode(case["message"], raw))
    _, body = verify.transaction(raw, bytes.fromhex(case["genesis"]))
    return plain("Body", body)


def receipt(case: Case) -> Any:
    """Verify a receipt, and return its one operation."""
    index, _, raw, _ = verify.included(case["file"].encode(), None, verify.read_policy(case["policy"]))
    _, body = verify.record(raw, index, bytes.fromhex(case["genesis"]))
    return plain("Operation", body["operations"][0])


def result(read: Callable[[Case], Any], case: Case) -> dict[str, Any]:
    """Return the value, or the reason for which the verifier refused the case."""
    try:
        return {"value": read(case)}
    except ValueError as refusal:
        return {"refusal": str(refusal)}


if __name__ == "__main__":
    reader = {"messages": message, "receipts": receipt}[sys.argv[1]]
    with open(sys.argv[2], encoding="utf-8") as cases:
        print(json.dumps([result(reader, case) for case in json.load(cases)]))
