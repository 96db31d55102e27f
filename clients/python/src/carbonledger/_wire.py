"""Message classes, API methods and the canonical encoding (docs/format.md, section 3)."""

import json
from collections.abc import Callable, Sequence
from copy import deepcopy
from dataclasses import dataclass
from typing import Any, Generic, ParamSpec, TypeVar

from google.protobuf import descriptor_pb2, json_format, message_factory
from google.protobuf.message import DecodeError, Message
from google.protobuf.unknown_fields import UnknownFieldSet

from . import _schema

Fields = ParamSpec("Fields")
M = TypeVar("M", bound=Message)
Item = TypeVar("Item")

_CLASSES = message_factory.GetMessages(descriptor_pb2.FileDescriptorSet.FromString(_schema.FILES).file)
_EMBEDDED = {  # the bytes fields that hold encoded messages
    "SignedExtract.extract": "Extract",
    "OutcomeRecord.transaction": "Transaction",
    "Transaction.body": "Body",
    "CarriedOut.body": "Body",
    "SignedOrder.body": "OrderBody",
}


def message_class(name: str, module: str) -> type[Message]:
    cls = _CLASSES[name]
    cls.__module__ = module  # for pickle
    return cls


@dataclass(frozen=True)
class Method(Generic[Fields, M]):
    """A unary method of the API."""

    path: str
    request: Callable[Fields, Message]
    response: type[M]


@dataclass(frozen=True)
class ListMethod(Method[Fields, M], Generic[Fields, M, Item]):
    """A method that returns one page of a list."""

    items: Callable[[M], Sequence[Item]]


def encode(message: Message) -> bytes:
    """Returns the only encoding that validators accept."""
    message = deepcopy(message)
    _complete(message)
    return message.SerializeToString(deterministic=True)


def _complete(message: Message) -> None:
    for name in _schema.ALWAYS_WRITTEN.get(message.DESCRIPTOR.full_name, ()):
        getattr(message, name).SetInParent()
    for field, value in message.ListFields():
        if field.message_type:
            for child in [value] if isinstance(value, Message) else value:
                _complete(child)


def decode(cls: type[M], data: bytes) -> M:
    """Decodes a message for a signer: raises ValueError unless it is canonically encoded and wholly known."""
    if is_later(cls, data):
        raise ValueError(f"the {cls.__name__} appears to have been written by a later release: upgrade this package")
    return read(cls, data)


def read(cls: type[M], data: bytes) -> M:
    """Decodes a message for a reader: raises ValueError unless it is canonically encoded or has unknown parts."""
    try:
        message = cls.FromString(data)
    except DecodeError as error:
        raise ValueError(f"the bytes are not a valid {cls.__name__}") from error
    if not has_unknown_parts(message) and encode(message) != data:
        raise ValueError(f"the {cls.__name__} is not canonically encoded")
    return message


def from_json(cls: type[M], text: bytes) -> M:
    """Decodes JSON without its unknown fields and enumeration names, or raises ValueError."""
    try:
        return json_format.ParseDict(_known_names(json.loads(text), cls.DESCRIPTOR), cls(), ignore_unknown_fields=True)
    except (json_format.ParseError, TypeError, AttributeError) as error:
        raise ValueError(f"the text is not a valid {cls.__name__}") from error


def _known_names(value: Any, message: Any) -> Any:
    """Removes unknown names of enumeration values, which protobuf 4 refuses."""
    if isinstance(value, list):
        return [_known_names(item, message) for item in value]
    for name, item in list(value.items()):
        field = message.fields_by_name.get(name) or message.fields_by_camelcase_name.get(name)
        if field and field.message_type and item:
            value[name] = _known_names(item, field.message_type)
        elif field and field.enum_type and isinstance(item, str) and item not in field.enum_type.values_by_name:
            del value[name]
    return value


def is_later(cls: type[Message], data: bytes) -> bool:
    """Whether an encoded message has a field, an enumeration value, an operation or a reason that is unknown here."""
    try:
        return has_unknown_parts(cls.FromString(data))
    except DecodeError:
        return False


def has_unknown_parts(message: Message) -> bool:
    """Whether a later release gave a message parts that this package cannot show. Ask this before you approve it."""
    name = message.DESCRIPTOR.name
    if len(UnknownFieldSet(message)) or (name == "Operation" and not message.ListFields()):
        return True
    for field, value in message.ListFields():
        place = f"{name}.{field.name}"
        if field.message_type:
            unknown = any(map(has_unknown_parts, [value] if isinstance(value, Message) else value))
        elif field.enum_type:
            unknown = not set([value] if isinstance(value, int) else value) <= set(field.enum_type.values_by_number)
        elif place in _EMBEDDED:
            unknown = is_later(_CLASSES[f"carbonledger.tx.v1.{_EMBEDDED[place]}"], value)
        else:
            unknown = place == "Receipt.reason" and value not in _schema.REASONS
        if unknown:
            return True
    return False
