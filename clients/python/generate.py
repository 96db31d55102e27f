"""Writes carbonledger.tx, carbonledger.api and carbonledger.market from the .proto files.

protoc only parses them. Its own Python output would refuse every runtime older than itself, and would install a
top-level gogoproto package. The modules written here build their classes from descriptors, on any supported runtime.
"""

import importlib.util
import keyword
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from google.protobuf import descriptor_pb2 as pb
from google.protobuf.unknown_fields import UnknownFieldSet

HERE = Path(__file__).resolve().parent
REPOSITORY = HERE.parent.parent
NULLABLE, CASTTYPE = 65001, 65007  # options of gogoproto
Field = pb.FieldDescriptorProto
SCALARS = {Field.TYPE_STRING: "_b.str", Field.TYPE_BYTES: "_b.bytes", Field.TYPE_BOOL: "_b.bool"}
NOTICE = '"""Generated from the .proto files by generate.py. Do not edit."""\n'
IMPORTS = """from __future__ import annotations
import builtins as _b, enum as _enum, typing as _t
from google.protobuf.message import Message as _Message
from . import _wire
"""
MARKET_IMPORTS = """from __future__ import annotations
import builtins as _b, dataclasses as _dataclasses
from datetime import date, datetime
from decimal import Decimal
from . import _money, _values, tx
"""
# carbonledger.market has these messages and enumerations with Python's own types.
MARKET_RECORDS = ["BiddingSession", "Fill", "Holding", "MarketEvent", "Money", "OrderEvent", "OrderRecord"]
MARKET_ENUMS = {"Booking"}  # besides those of the records
CASTS = {
    b"Fen": ("Decimal", "_money.yuan({})"),
    b"Day": ("date | None", "_values.day({})"),
    b"Instant": ("datetime | None", "_values.instant({})"),
}


def parse() -> list[pb.FileDescriptorProto]:
    proto = REPOSITORY / "proto"
    sources = sorted(p.relative_to(proto).as_posix() for p in proto.glob("carbonledger/**/*.proto"))
    if not sources:
        sys.exit(f"{proto} has no .proto files: build the package inside a clone of the repository")
    protoc = [sys.executable, "-m", "grpc_tools.protoc"] if importlib.util.find_spec("grpc_tools") else ["protoc"]
    if not shutil.which(protoc[0]):
        sys.exit("the build needs a protobuf compiler: install grpcio-tools or protoc")
    with tempfile.TemporaryDirectory() as scratch:
        out = Path(scratch, "schema")
        subprocess.run([*protoc, "-I.", "-Ithird_party", f"-o{out}", *sources], cwd=proto, check=True)
        return list(pb.FileDescriptorSet.FromString(out.read_bytes()).file)


def reference(type_name: str, module: str) -> str:
    _, _, home, *_, name = type_name.split(".")
    return name if home == module else f"_{home}.{name}"


def message_class(package: str, message: pb.DescriptorProto, module: str) -> Iterator[str]:
    yield f"if _t.TYPE_CHECKING:\n    class {message.name}(_Message):"
    parameters, reserved = [], []
    for field in message.field:
        if keyword.iskeyword(field.name):
            reserved = ["**reserved: _t.Any"]
            continue
        stored = given = SCALARS.get(field.type, "_b.int")
        if field.type == Field.TYPE_MESSAGE:
            stored = given = reference(field.type_name, module)
        if field.label == Field.LABEL_REPEATED:
            stored, given = f"_t.MutableSequence[{stored}]", f"_t.Iterable[{given}]"
        yield f"        {field.name}: {stored}"
        parameters.append(f"{field.name}: {given} = ...")
    signature = ["self", *(["*"] if parameters else []), *parameters, *reserved]
    yield f"        def __init__({', '.join(signature)}) -> None: ..."
    yield f"else:\n    {message.name} = _wire.message_class('{package}.{message.name}', __name__)"


def enum_class(enum: pb.EnumDescriptorProto, base: str = "_enum.IntEnum") -> Iterator[str]:
    prefix = re.sub(r"(?<=.)(?=[A-Z][a-z])", "_", enum.name).upper() + "_"
    yield f"class {enum.name}({base}):"
    for value in enum.value:
        short = value.name.removeprefix(prefix)
        yield f"    {short if short.isidentifier() else value.name} = {value.number}"


def methods(files: list[pb.FileDescriptorProto]) -> Iterator[str]:
    messages = {f".{f.package}.{m.name}": m for f in files for m in f.message_type}
    for file in files:
        for service, method in ((s, m) for s in file.service for m in s.method if not m.server_streaming):
            request, response = reference(method.input_type, "api"), reference(method.output_type, "api")
            arguments = f"'/{file.package}.{service.name}/{method.name}', {request}, {response}"
            fields = messages[method.output_type].field
            lists = [f.name for f in fields if f.label == Field.LABEL_REPEATED]
            if lists and (method.name.startswith("List") or any(f.name == "page" for f in fields)):
                yield f"{method.name} = _wire.ListMethod({arguments}, lambda page: page.{lists[0]})"
            else:
                yield f"{method.name} = _wire.Method({arguments})"


def definitions(files: list[pb.FileDescriptorProto], module: str) -> Iterator[str]:
    for file in files:
        if file.package.split(".")[1] == module:
            for enum in file.enum_type:
                yield from enum_class(enum)
            for message in file.message_type:
                yield from message_class(file.package, message, module)


def market_field(field: Field) -> tuple[str, str]:
    """Returns a field's Python type, and the expression that converts it from the message m."""
    value = f"getattr(m, '{field.name}')" if keyword.iskeyword(field.name) else f"m.{field.name}"
    name = field.type_name.rpartition(".")[2]
    options: Any = UnknownFieldSet(field.options)
    if field.label == Field.LABEL_REPEATED:
        return f"tuple[tx.{name}, ...]", f"tuple({value})"
    if field.type == Field.TYPE_ENUM:
        return name, f"{name}({value})"
    if name in MARKET_RECORDS:
        return f"{name} | None", f"{name}.of({value}) if m.HasField('{field.name}') else None"
    for option in options:
        if option.field_number == CASTTYPE and option.data in CASTS:
            annotation, conversion = CASTS[option.data]
            return annotation, conversion.format(value)
    return f"tx.{name}" if name else SCALARS.get(field.type, "_b.int"), value


def market(files: list[pb.FileDescriptorProto]) -> Iterator[str]:
    records = [message for file in files for message in file.message_type if message.name in MARKET_RECORDS]
    enums = MARKET_ENUMS | {field.type_name.rpartition(".")[2] for record in records for field in record.field}
    for enum in (enum for file in files for enum in file.enum_type if enum.name in enums):
        yield from enum_class(enum, "_values.Named")
    for record in records:
        fields = {f.name + "_" * keyword.iskeyword(f.name): market_field(f) for f in record.field}
        yield f"@_dataclasses.dataclass(frozen=True)\nclass {record.name}:"
        yield f"    'tx.{record.name} with Python types. `of` converts one.'"
        yield from (f"    {name}: {annotation}" for name, (annotation, _) in fields.items())
        yield f"    @classmethod\n    def of(cls, m: tx.{record.name}, /) -> {record.name}:"
        yield f"        return cls({', '.join(conversion for _, conversion in fields.values())})"


def schema(files: list[pb.FileDescriptorProto]) -> Iterator[str]:
    """Strips the gogoproto options from the files, and keeps what the canonical encoding needs of them."""
    required: dict[str, list[str]] = {}
    for file in files:
        file.dependency.remove("gogoproto/gogo.proto")
        for message, field in ((m, f) for m in file.message_type for f in m.field if f.label != Field.LABEL_REPEATED):
            options: Any = UnknownFieldSet(field.options)
            if any(o.field_number == NULLABLE and not o.data for o in options):
                required.setdefault(f"{file.package}.{message.name}", []).append(field.name)
        file.DiscardUnknownFields()
    yield f"FILES = {pb.FileDescriptorSet(file=files).SerializeToString()!r}"
    yield f"ALWAYS_WRITTEN = {required!r}"
    page = (REPOSITORY / "docs/reference/reasons.md").read_text(encoding="utf-8")
    rows = re.findall(r"^\| (\d+) \| `(\w+)` \| (.*?) \|", page, re.MULTILINE)
    reasons = {int(number): (name, meaning.strip("`")) for number, name, meaning in rows}
    yield f"REASONS = {reasons!r}"


def main() -> None:
    files = parse()
    modules = {
        "tx": [IMPORTS, *definitions(files, "tx")],
        "api": [IMPORTS, "from . import tx as _tx", *definitions(files, "api"), *methods(files)],
        "market": [MARKET_IMPORTS, *market(files)],
        "_schema": list(schema(files)),  # last, because it strips the options
    }
    for name, lines in modules.items():
        (HERE / f"src/carbonledger/{name}.py").write_text("\n".join([NOTICE, *lines, ""]), encoding="utf-8")


if __name__ == "__main__":
    main()
