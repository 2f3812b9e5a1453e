"""Finds the configuration in the file of a module. TLC reads it with `-config M.tla`."""

import re
from pathlib import Path

from quorate.files import UnreadableFile, may_be_file
from quorate.source import Source, Span, SpecError
from quorate.tla.errors import BadConfiguration
from quorate.tla.read.lexical import Places, Text, read_source, separate_comments

_HEADER = re.compile(r"^[^\S\n]*-{4,}[^\S\n]*CONFIG[^\S\n]+(?P<name>[^\s-]\S*?)[^\S\n]*-{4,}.*", re.M)
"""A line that is meant to begin a configuration, even if TLC does not see it."""
_FOOTER = re.compile(r"^====|\Z", re.M)
_RECORDED_RUN = re.compile(r".+_TTrace_\d+")
"""The name of the module that TLC writes for a counterexample. It is not a model."""


def has_configuration(source: Source) -> bool:
    return bool(_HEADER.search(source.text))


def is_own_configuration(module: Path) -> bool:
    """Whether the file of a module is its default configuration: it has one, and there is no `.cfg` of its name."""
    if may_be_file(module.with_suffix(".cfg")) or not module.is_file() or is_recorded_run(module):
        return False
    try:
        return any(map(_is_plain, _HEADER.finditer(read_source(str(module)).text)))
    except SpecError as error:  # loading the module reports it
        return isinstance(error, UnreadableFile)


def _is_plain(header: re.Match[str]) -> bool:
    """Whether the name in a `---- CONFIG name ----` line is one word, and not a path.

    TLC reads a header with a directory only if `-config` has the same path.
    """
    return bool(re.fullmatch(r"\w+", header["name"]))


def is_recorded_run(module: Path) -> bool:
    return bool(_RECORDED_RUN.fullmatch(module.stem))


def extract_configuration(source: Source) -> Text:
    """Return the whole file, with only its configuration as code. Raises a Refusal."""
    text, start = source.text, _find_start(source)
    footer = _FOOTER.search(text, start)
    assert footer
    lines_before = text.count("\n", 0, start)
    section = separate_comments(Source(source.name, "\n" * lines_before + text[start : footer.start()]))
    whole = Source(
        source.name, text[:start] + section.source.text[lines_before:] + text[footer.start() :], written=source
    )
    return Text(whole, re.sub(r"[^\n]", " ", text[:start]) + section.code[lines_before:], ())


def _find_start(source: Source) -> int:
    """Return the offset after the header. Without the exact header, TLC silently takes an empty configuration."""
    name = Path(source.name).stem
    if header := re.search(rf"^-{{4,}}[ \t]*CONFIG[ \t]+{re.escape(name)}[ \t]*-{{4,}}(?:\n|\Z)", source.text, re.M):
        return header.end()
    wanted = f"the line `---- CONFIG {name} ----`"
    if other := _HEADER.search(source.text):
        hint = f"write {wanted}, with no blanks before or after it"
        message = "TLC does not read this configuration" if _is_plain(other) else "a path is not supported here"
        raise BadConfiguration(message, Places(source).span(*other.span()), hint)
    hint = f"name a `.cfg` file, or add {wanted} and the configuration after the module"
    raise BadConfiguration(f"`{source.name}` has no configuration", Span(source, 1, 1, 1, 1), hint)
