"""Reading small input files."""

import codecs
import os

from ._errors import FileError

StrPath = str | os.PathLike[str]


def read_bytes(path: StrPath, limit: int) -> bytes:
    try:
        with open(path, "rb") as file:
            content = file.read(limit + 1)
    except OSError as error:
        raise FileError(f"cannot read {path}: {error.strerror}") from error
    if len(content) > limit:
        raise FileError(f"{path} has more than {limit:,} bytes: check that it is the right file")
    return content


def read_text(path: StrPath, limit: int) -> str:
    """Reads a file that a program wrote, undoing what editors do to its encoding and its line endings."""
    content = read_bytes(path, 2 * limit)
    utf16 = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    try:
        text = content.decode("utf-16" if utf16 else "utf-8-sig")
    except UnicodeError:
        raise FileError(f"{path} is not UTF-8 or UTF-16 text: copy the original again") from None
    return "".join(line.rstrip() + "\n" for line in text.strip().splitlines())
