"""The `[[lines]]` of a map file: a regular expression, and the event that a matching line of text stands for."""

import re
import warnings
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property

from quorate.conform.read.events import CALL_MEMBERS, MEMBERS, Json
from quorate.source import did_you_mean
from quorate.support.frozen import frozen
from quorate.verdict import Hexadecimal

Groups = Mapping[str, str | None]

_REFERENCE = re.compile(r"\{(\w+)(?::([^{}]*))?\}")
_FORMAT = re.compile(r"\*?[dxhs]?")
_DECIMAL = re.compile(r"[-+]?[0-9]{1,40}")
_NUMBERS = {"d": (10, _DECIMAL), "h": (10, _DECIMAL), "x": (16, re.compile(r"(0[xX])?[0-9a-fA-F]{1,40}"))}
_INTEGER = re.compile(r"0|-?[1-9][0-9]{0,39}")
_TEXTS = ("action", "received", "heard", "code", "note", "id", "type")
"""The members of events and messages that are never numbers."""

_SHORT = 512  # characters

_WORDS = re.compile(r"\\.|\(\?P<\w+>|\[(?:\\.|[^]])*\]|([A-Za-z][A-Za-z ]{7,})(?![?*{])")
"""In a regular expression, the group finds fixed words."""

_MORE_DIGITS = re.compile(r"(?<=\d)(\d|[.,'_]\d|[xXeE]\+?\d|[-/]\d\d[-/]\d\d)")
"""The rest of a number, or of the date of a line that was joined to one without a line end."""


@frozen
class LinePattern:
    """In the texts of the `event`, `{name}` stands for a group of the `regex`.

    A line that contains `like` is expected to match. `is_strict`: the map file gives this text, so it is not a guess.
    """

    regex: re.Pattern[str]
    event: Mapping[str, Json]
    like: str
    is_strict: bool

    @property
    def kind(self) -> str:
        """The action, or else the pattern."""
        return str(self.event.get("action") or self.regex.pattern)

    @cached_property
    def uses_node(self) -> bool:
        return any(
            each[1] == "node" for text in _template_strings(dict(self.event)) for each in _REFERENCE.finditer(text)
        )

    def explains_like(self, other: LinePattern) -> bool:
        """Whether a match of this pattern explains the `like` of the other one."""
        return not other.is_strict or self.kind == other.kind or self.like == other.like

    def is_near_miss(self, line: str, matches: Sequence[re.Match[str]]) -> bool:
        """Whether a line has `like` outside these matches, or this pattern reads a part of a number."""
        start = line.find(self.like) if self.like else -1
        while start >= 0:
            end = start + len(self.like)
            if all(each.end() <= start or end <= each.start() for each in matches):
                return True
            start = line.find(self.like, end)
        ends = (m.end() for m in matches if m.re is self.regex and m.lastgroup and m.end(m.lastgroup) == m.end())
        return any(_MORE_DIGITS.match(line, end) for end in ends)

    def matches(self, line: str) -> Iterator[re.Match[str]]:
        """The matches in the line that do not overlap. An empty one counts only if it is the first."""
        found = self.regex.search(line) if len(line) <= _SHORT else self._search(line, 0)
        return iter(()) if found is None else self._matches_from(line, found)

    def _matches_from(self, line: str, found: re.Match[str] | None) -> Iterator[re.Match[str]]:
        while found is not None:
            yield found
            found = self._search(line, found.end())
            if found is not None and not found[0]:
                return

    def _search(self, line: str, start: int) -> re.Match[str] | None:
        if len(line) <= _SHORT:
            return self.regex.search(line, start)
        # `search` can take quadratic time, and does not handle signals between two positions.
        return next(filter(None, (self.regex.match(line, i) for i in range(start, len(line) + 1))), None)

    def fill_event(self, groups: Groups) -> dict[str, Json]:
        """The event for these groups. Raises ValueError."""
        return dict(_fill_members(self.event, groups))


def compile_pattern(pattern: Json) -> re.Pattern[str]:
    """A regular expression of a map file. Raises ValueError."""
    if not isinstance(pattern, str) or not pattern:
        raise ValueError("it needs a `pattern` in single quotes")
    if odd := [ord(each) for each in pattern if not each.isprintable() and each not in "\t\n"]:
        hint = f"use single quotes and plain spaces, or write `\\U{odd[0]:08x}`"
        raise ValueError(f"the pattern has the invisible character U+{odd[0]:04X}; {hint}")
    try:
        with warnings.catch_warnings(action="error"):  # Python only warns of `[[:digit:]]`, and misreads it
            return re.compile(pattern)
    except (re.error, RecursionError, OverflowError, Warning) as error:
        named = "; write a group as `(?P<name>…)`" * bool(re.search(r"\(\?<\w", pattern))
        raise ValueError(f"the pattern is not a regular expression of Python: {error}{named}") from None


def parse_line_pattern(entry: Json) -> LinePattern:
    """One entry of `lines`. A group that the event does not mention is an argument. Raises ValueError."""
    if not isinstance(entry, dict):
        raise ValueError("it must be a table")
    for name in sorted(entry.keys() - (keys := {"pattern", "like", *MEMBERS, *CALL_MEMBERS})):
        raise ValueError(f"it has an unknown key `{name}`; {did_you_mean(name, sorted(keys)) or 'remove it'}")
    event = {"node": "{node}", "args": {}, **entry}
    regex = compile_pattern(event.pop("pattern", None))
    like = event.pop("like", next(filter(None, _WORDS.findall(regex.pattern)), "").strip())
    if not isinstance(like, str):
        raise ValueError("`like` must be a string")
    if not (event.get("action") or event.get("is") or event.get("set")):
        raise ValueError("it needs an `action`, or values in `set` or `is`")
    if not isinstance(event["args"], dict):
        raise ValueError("`args` must be a table")
    used = [each for text in _template_strings(event) for each in _REFERENCE.finditer(text)]
    for each in used:
        if each[1] not in (*regex.groupindex, "node"):
            raise ValueError(f"it uses `{each[0]}`, but the pattern has no group `(?P<{each[1]}>…)`")
        if each[2] is not None and not (each[2] and _FORMAT.fullmatch(each[2])):
            raise ValueError(f"`{each[0]}` has an unknown format; write `:d`, `:x`, `:h` or `:s`")
        if "*" in each[0] and each[0] != each.string:
            raise ValueError(f"`{each[0]}` is a list, so it cannot be a part of a text")
    others = {name: f"{{{name}}}" for name in regex.groupindex if name not in [each[1] for each in used]}
    for name in sorted(others.keys() & event["args"].keys()):
        raise ValueError(f"the group `{name}` is not used, because `args` gives `{name}` another value")
    return LinePattern(regex, {**event, "args": others | event["args"]}, like, "like" in entry)


def _template_strings(template: Json) -> Iterator[str]:
    match template:
        case str():
            yield template
        case dict():
            yield from _template_strings([*template, *template.values()])
        case list():
            yield from (text for each in template for text in _template_strings(each))


def _fill_members(template: Json, groups: Groups) -> Json:
    """An event, a message, or one of their `_TEXTS`."""
    match template:
        case dict():
            return {
                k: (_fill_members if k in (*_TEXTS, "sent") else _fill_value)(v, groups) for k, v in template.items()
            }
        case list():
            return [_fill_members(each, groups) for each in template]
        case _:
            return _fill_text(template, groups) if isinstance(template, str) else template


def _fill_value(template: Json, groups: Groups) -> Json:
    match template:
        case dict():
            found: dict[str, Json] = {}
            for key, value in ((_fill_text(k, groups), _fill_value(v, groups)) for k, v in template.items()):
                if found.setdefault(key, value) != value:
                    raise ValueError(f"`{key}` gets two different values")
            return found
        case list():
            return [_fill_value(each, groups) for each in template]
        case str():
            whole = _REFERENCE.fullmatch(template)
            if whole and (groups[whole[1]] is None or whole[2] == "s"):
                return groups[whole[1]]
            if whole and whole[2] and whole[2].startswith("*"):
                item = f"{{{whole[1]}:{whole[2][1:]}}}"
                return [_fill_value(item, {whole[1]: each}) for each in re.findall(r"[^\s,]+", groups[whole[1]] or "")]
            text = _fill_text(template, groups)
            if whole and whole[2] == "x":
                return Hexadecimal(text)
            return int(text) if _INTEGER.fullmatch(text) else {"true": True, "false": False}.get(text, text)
        case _:
            return template


def _fill_text(template: str, groups: Groups) -> str:
    def group(reference: re.Match[str]) -> str:
        text = groups[reference[1]]
        if not text:
            raise ValueError(f"the group `{reference[1]}` is empty")
        if reference[2] not in _NUMBERS:
            return text
        base, digits = _NUMBERS[reference[2]]
        if not digits.fullmatch(text):
            raise ValueError(f"`{reference[0]}` must be a number in base {base}, got `{text[:50]}`")
        return format(int(text, base), "x" if reference[2] == "h" else "d")

    return _REFERENCE.sub(group, template)
