"""Message classes, API methods and the canonical encoding (docs/format.md, section 3)."""

from collections.abc import Callable, Sequence
from copy import deepcopy
from dataclasses import dataclass
from typing import Generic, ParamSpec, TypeVar

from google.protobuf import descriptor_pb2, message_factory
from google.protobuf.message import DecodeError, Message

from . import _schema

Fields = ParamSpec("Fields")
M = TypeVar("M", bound=Message)
Item = TypeVar("Item")

_CLASSES = message_factory.GetMessages(descriptor_pb2.FileDescriptorSet.FromString(_schema.FILES).file)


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
    """Decodes a message, and raises ValueError unless its encoding is canonical."""
    try:
        message = cls.FromString(data)
    except DecodeError as error:
        raise ValueError(f"the bytes are not a valid {cls.__name__}") from error
    message.DiscardUnknownFields()
    if encode(message) != data:
        raise ValueError(f"the {cls.__name__} is not canonically encoded, or needs a newer version of this package")
    return message
