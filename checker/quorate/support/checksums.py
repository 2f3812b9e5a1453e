"""Checksums in the files that Quorate writes and users can edit. They show whether a text is as it was written."""

import re
import zlib

CONDITION = "only while its checksum is "
"""The words in a comment of the text that the checksum follows."""

_CHECKSUM = re.compile(rf"(?<={CONDITION})\w*")


def with_checksum(text: str) -> str:
    """Return the text with its checksum after the `CONDITION`. Its lines must end with `\\n`."""
    checksum = zlib.crc32(_CHECKSUM.sub("", text, count=1).encode(errors="replace"))
    return _CHECKSUM.sub(f"{checksum:08x}", text, count=1)


def is_as_written(text: str) -> bool:
    """Return whether a text has a checksum, and has not changed since."""
    return CONDITION in text and text == with_checksum(text)
