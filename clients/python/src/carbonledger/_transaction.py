"""Building and signing transactions."""

import hashlib
import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Self

from google.protobuf.message import Message

from . import _keys, _wire, api, tx
from ._errors import FileError
from ._files import StrPath, read_bytes
from ._genesis import Genesis

_MAX_BYTES, _MAX_OPERATIONS = 60_000, 2_000
_Order = tx.PlaceOrder | tx.TakeOrders | tx.TakeBest | tx.OfferBlock | tx.AcceptBlock | tx.Bid | tx.SealedBid
_MEMBERS = {f.message_type.full_name: f.name for f in tx.Operation.DESCRIPTOR.fields if f.message_type}


@dataclass(frozen=True, repr=False)
class Transaction:
    """A signed transaction. `data` is what is submitted, and what the command line's --out writes."""

    genesis: Genesis
    data: bytes

    def __post_init__(self) -> None:
        if len(self.data) > _MAX_BYTES:
            raise ValueError(f"the transaction has {len(self.data):,} bytes, and the limit is {_MAX_BYTES:,}: split it")
        body = self.body
        if not 1 <= len(body.operations) <= _MAX_OPERATIONS:
            raise ValueError(f"a transaction has 1 to {_MAX_OPERATIONS:,} operations, not {len(body.operations):,}")
        if body.chain_id != self.genesis.chain_id:
            raise ValueError(f"the transaction is for the network {body.chain_id!r}, not {self.genesis.chain_id!r}")

    @classmethod
    def sign(
        cls,
        genesis: Genesis,
        party: str,
        reference: str,
        operations: Sequence[Message],
        signers: Sequence[_keys.Signer],
        *,
        expiry: int = 0,
    ) -> Self:
        """Signs operations such as tx.PlaceOrder. The expiry is in milliseconds of ledger time; 0 is never."""
        if not signers:
            raise ValueError("a transaction needs at least one signer")
        return cls(genesis, unsigned(genesis, party, reference, operations, signers[0], expiry)).cosign(*signers)

    @classmethod
    def read(cls, genesis: Genesis, path: StrPath) -> Self:
        try:
            return cls(genesis, read_bytes(path, _MAX_BYTES))
        except ValueError as error:
            raise FileError(f"{path} is not a transaction of this network: {error}") from error

    def cosign(self, *signers: _keys.Signer) -> Self:
        """Returns a copy with further signatures and the same id. A key that has signed already is skipped."""
        return type(self)(self.genesis, _signed(self.genesis, "tx", tx.Transaction.FromString(self.data), signers))

    @property
    def body(self) -> tx.Body:
        return _wire.decode(tx.Body, _wire.decode(tx.Transaction, self.data).body)

    @property
    def id(self) -> bytes:
        return transaction_id(self.genesis, self.data)

    def __repr__(self) -> str:
        return f"<Transaction {self.body.reference} {self.id.hex()}>"


def prepare(*operations: Message) -> tx.Prepare:
    """Wraps operations such as tx.Deposit for other persons of the party to approve later. Sign the result."""
    return tx.Prepare(operations=map(_wrap, operations))


def unsigned(
    genesis: Genesis, party: str, reference: str, operations: Sequence[Message], signer: _keys.Signer, expiry: int
) -> bytes:
    _check_reference(reference, "the transaction")
    body = tx.Body(
        chain_id=genesis.chain_id,
        party=party,
        reference=reference,
        expiry=expiry,
        operations=[_wrap(operation) for operation in operations],
        salt=_keys.salt(signer, genesis, party, reference),
    )
    return _wire.encode(tx.Transaction(body=_wire.encode(body)))


def dry_run(transaction: Transaction, signers: Sequence[_keys.Signer]) -> api.Part:
    """Signs for a dry run only. The signers' real signatures are left out, so that the validator cannot book it."""
    signed = tx.Transaction.FromString(transaction.data)
    others = [s for s in signed.signatures if all(s.key != signer.public_key for signer in signers)]
    return api.Part(
        dry_run=_signed(transaction.genesis, "dry", tx.Transaction(body=signed.body), signers),
        signed=_wire.encode(tx.Transaction(body=signed.body, signatures=others)) if others else b"",
    )


def _signed(genesis: Genesis, tag: str, signed: tx.Transaction, signers: Sequence[_keys.Signer]) -> bytes:
    for signer in signers:
        if all(s.key != signer.public_key for s in signed.signatures):
            signature = _keys.signature(signer, genesis.message(tag, signed.body))
            signed.signatures.append(tx.Signature(key=signer.public_key, signature=signature))
    return _wire.encode(signed)


def transaction_id(genesis: Genesis, data: bytes) -> bytes:
    return hashlib.sha256(genesis.message("tx", _wire.read(tx.Transaction, data).body)).digest()


def _check_reference(reference: str, owner: str) -> None:
    if not re.fullmatch(r"[!-~]{1,32}", reference):
        raise ValueError(f"{owner} needs a reference of 1 to 32 ASCII characters without spaces, not {reference!r}")


def _wrap(operation: Message) -> tx.Operation:
    if isinstance(operation, tx.Operation):
        return operation
    if not isinstance(operation, Message) or operation.DESCRIPTOR.full_name not in _MEMBERS:
        raise TypeError(f"{type(operation).__name__} is not an operation: pass a message such as tx.PlaceOrder(...)")
    # A validator would report these two omissions only as MALFORMED.
    if isinstance(operation, _Order):
        _check_reference(operation.reference, type(operation).__name__)
        if getattr(operation, "side", tx.Side.BUY) not in (tx.Side.BUY, tx.Side.SELL):
            raise ValueError(f"{type(operation).__name__} needs a side: pass tx.Side.BUY or tx.Side.SELL")
    member: dict[str, Any] = {_MEMBERS[operation.DESCRIPTOR.full_name]: operation}
    return tx.Operation(**member)
