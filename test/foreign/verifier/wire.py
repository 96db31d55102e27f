"""The one encoding: docs/format.md, section 3, with the messages of the schema."""
import base64, contextlib, math, os, re

def need(ok, what):
    if not ok:
        raise ValueError(what)

def unbase64(s):
    b = base64.b64decode(s, validate=True)
    need(base64.b64encode(b).decode() == s, "base64 that is not written as it must be")
    return b

HIDDEN = """0-1f 7f-9f ad 600-605 61c 6dd 70f 890-891 8e2 180e 200b-200f 2028-202e 2060-2064 2066-206f feff fff9-fffb
    110bd 110cd 13430-1343f 1bca0-1bca3 1d173-1d17a e0001 e0020-e007f"""
HIDDEN = re.compile("[" + "".join("-".join(chr(int(c, 16)) for c in of.split("-")) for of in HIDDEN.split()) + "]")

def shows(b, most=256):
    return len(b) <= most and not HIDDEN.search(b.decode())

def schema(*files):  # {message: {number: (name, type, repeated, always written)}}, {enum: values}
    messages, enums, top = {}, {}, None
    for file in files:
        with open(file, encoding="utf-8") as f:
            text = re.sub(r"//[^\n]*", "", f.read())
        for what in re.finditer(r"(message|enum) (\w+) \{|(repeated )?(\w+) (\w+) = (\d+) ?(\[[^\]]*\])?;|(\w+) = (\d+)\b", text):
            if what[1]:
                top = what[2]
                (messages if what[1] == "message" else enums)[top] = {}
            elif what[6] and top in messages:
                messages[top][int(what[6])] = what[5], what[4], bool(what[3]), "nullable) = false" in (what[7] or "")
            elif what[9] and top in enums:
                enums[top][int(what[9])] = what[8]
    return messages, enums

HERE = os.path.join(os.path.dirname(os.path.abspath(__file__)), *[".."] * 3, "proto", "carbonledger", "tx", "v1")
MESSAGES, ENUMS = schema(*(os.path.join(HERE, name) for name in sorted(os.listdir(HERE)) if name.endswith(".proto")))
LIMITS = {"uint64": (0, 2**64), "uint32": (0, 2**32), "int64": (-2**63, 2**63), "int32": (-2**31, 2**31), "bool": (0, 2)}
LONG_TEXTS = {"SetParameter.value": 2000, "PublishNotice.paragraphs": math.inf}
LONG_TEXTS.update((f"{message}.more_text", math.inf) for message in MESSAGES)

def uvarint(b, at):
    n = shift = 0
    while True:
        need(at < len(b) and shift < 70, "a varint without end")
        n, c, at, shift = n | (b[at] & 127) << shift, b[at], at + 1, shift + 7
        if c < 128:
            need(n < 2**64 and (c or shift == 7), "a varint that is not the shortest")
            return n, at

def note(unknown: list[str] | None, what: str) -> None:
    """Records a part that the schema lacks, or refuses it if the decoder is strict."""
    need(unknown is not None, what)
    unknown.append(what)

def number_of(field: str, kind: str, value: int, unknown: list[str] | None = None) -> int:
    """The value of a varint in a field of a numeric type or an enumeration."""
    low, high = LIMITS.get(kind, LIMITS["int32"])
    value -= 2**64 if low < 0 and value >= 2**63 else 0
    need(low <= value < high, f"{field} has no such value")
    if kind in ENUMS and value not in ENUMS[kind]:
        note(unknown, f"{field} has no such value")
    return value

def unpack(field: str, kind: str, b: bytes, unknown: list[str] | None = None) -> list[int]:
    """The items of a packed repeated number."""
    items, at = [], 0
    while at < len(b):
        value, at = uvarint(b, at)
        items.append(number_of(field, kind, value, unknown))
    return items

EMBEDDED = {"SignedExtract.extract": "Extract", "OutcomeRecord.transaction": "Transaction", "Transaction.body": "Body",
            "CarriedOut.body": "Body", "SignedOrder.body": "OrderBody"}

def is_later(message: str, b: bytes) -> bool:
    """Whether an encoded message has a field, a value or an operation that the schema lacks."""
    unknown: list[str] = []
    with contextlib.suppress(ValueError):
        decode(message, b, unknown=unknown)
    return bool(unknown)

def read(message: str, b: bytes, later: bool, texts: bool = False) -> dict:
    """Decodes for a reader: if later is set, it leaves out the parts that the schema lacks."""
    return decode(message, b, texts or later, [] if later else None)

def decode(message, b, texts=False, unknown=None):
    """A message by the names of its fields, if these bytes are its one encoding. With texts
    its texts show, as those of transactions must. With the list unknown, it may have further parts."""
    if unknown is not None and message == "Operation" and not b:
        unknown.append("an empty operation")
    fields, out, last, at = MESSAGES[message], {}, 0, 0
    for name, kind, many, _ in fields.values():
        out[name] = [] if many else b"" if kind in ("string", "bytes") else None if kind in MESSAGES else 0
    while at < len(b):
        tag, at = uvarint(b, at)
        n, wire = tag >> 3, tag & 7
        value, at = (0, at + {1: 8, 5: 4}[wire]) if wire in (1, 5) else uvarint(b, at)
        if n not in fields:
            at += value if wire == 2 else 0
            need(n and wire in (0, 1, 2, 5) and at <= len(b), f"{message} has field {n} that is cut short")
            note(unknown, f"{message} has field {n} that is unknown")
            continue
        name, kind, many, _ = fields[n]
        place, numeric = f"{message}.{name}", kind in LIMITS or kind in ENUMS
        itemized = many and not numeric  # each item has a tag of its own, and may be empty
        need(n > last or n == last and itemized, f"{message} has field {n} that is double or out of order")
        last = n
        need(wire == (0 if numeric and not many else 2), f"{place} has wire type {wire}")
        need(value or itemized or kind in MESSAGES, f"{place} is written though it is empty")
        if wire == 0:
            value = number_of(place, kind, value, unknown)
        else:
            need(at + value <= len(b), f"{place} is cut short")
            value, at = b[at:at + value], at + value
            if unknown is not None and place in EMBEDDED and is_later(EMBEDDED[place], value):
                unknown.append(place)
            if numeric:
                value = unpack(place, kind, value, unknown)
            elif kind in MESSAGES:
                value = decode(kind, value, texts, unknown)
        if kind == "string":
            need(value.decode(errors="replace").encode() == value, f"{place} is no UTF-8")
            need(not texts or shows(value, LONG_TEXTS.get(place, 256) if unknown is None else math.inf), f"{place} does not show")
        out[name] = out[name] + [value] if itemized else value
    for name, kind, many, always in fields.values():
        need(many or not always or out[name] is not None, f"{message}.{name} is missing")
    if message == "PublicKey" and unknown is None:
        need(out["scheme"] in (1, 2) and len(out["key"]) <= 33, "a key of no scheme")
    return out
