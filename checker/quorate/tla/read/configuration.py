"""The configuration of TLC, in a file of its own or in that of a module."""

import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from difflib import get_close_matches
from itertools import accumulate

from quorate.source import Source, Span, did_you_mean, is_module
from quorate.support.frozen import frozen
from quorate.tla.errors import BadConfiguration, BadModule, Unsupported
from quorate.tla.read.embedded import extract_configuration
from quorate.tla.read.lexical import Places, separate_comments
from quorate.tla.read.parsing import name_of_infix
from quorate.tla.values.forms import ModelValue, Order, Value, mixes_kinds


@frozen
class Word:
    """A word or symbol of a configuration."""

    text: str
    span: Span

    @property
    def written(self) -> str:
        """Its text, but for an infix operator its symbol."""
        return self.span.text if self.text.startswith("\\") else self.text


@frozen
class Setting:
    """`name = value`, or `name <- replacement`. With `[Module]`, the name is that of a definition in that module."""

    name: Word
    module: str | None
    value: Value | None
    replacement: Word | None
    words: tuple[str, ...] = ()
    """The strings and the names of the model values, in the order of the text."""


@dataclass
class Configuration:
    """The sections of a configuration.

    `code`: its text without comments.
    `words`: the strings and model values of all settings, in the order of the text, by which TLC sorts them.
    """

    source: Source
    code: str
    settings: list[Setting] = field(default_factory=list)
    words: list[str] = field(default_factory=list)
    specification: Word | None = None
    init: Word | None = None
    next: Word | None = None
    view: Word | None = None
    symmetry: Word | None = None
    alias: Word | None = None
    postcondition: list[Word] = field(default_factory=list)
    invariants: list[Word] = field(default_factory=list)
    properties: list[Word] = field(default_factory=list)
    possible: list[Word] = field(default_factory=list)
    constraints: list[Word] = field(default_factory=list)
    action_constraints: list[Word] = field(default_factory=list)
    check_deadlock: bool = True

    @property
    def checked(self) -> list[Word]:
        """The names that get a result of their own, and that `--without` can leave out."""
        return [*self.invariants, *self.properties, *self.postcondition, *self.possible]

    def model_values(self, order: Order) -> list[ModelValue]:
        """Return all model values that the settings introduce, sorted."""
        values = [setting.value for setting in self.settings]
        for value in values:  # the list grows
            values += value if isinstance(value, frozenset) else ()
        return order.sorted({value for value in values if isinstance(value, ModelValue)})


_SINGLE_SECTIONS = {each.upper(): each for each in ("specification", "init", "next", "view", "symmetry", "alias")}
_LIST_SECTIONS = {
    "INVARIANT": "invariants", "INVARIANTS": "invariants", "PROPERTY": "properties", "PROPERTIES": "properties",
    "CONSTRAINT": "constraints", "CONSTRAINTS": "constraints",
    "ACTION_CONSTRAINT": "action_constraints", "ACTION_CONSTRAINTS": "action_constraints",
    "POSTCONDITION": "postcondition", "POSTCONDITIONS": "postcondition", "_POSSIBLE": "possible",
}  # fmt: skip
_SECTIONS = frozenset({*_SINGLE_SECTIONS, *_LIST_SECTIONS, "CONSTANT", "CONSTANTS", "CHECK_DEADLOCK"})
_TOKEN = re.compile(r'"(?:[^"\\\n]|\\.)*"|<-|ACTION-CONSTRAINTS?|-?\w+(?:!\w+)*|\S')
_INFIX = r"\\[a-z]+|(?:(?!<-)[-+*/\\<>=|&%#$?!^@:~.])+"
_SYNONYMS = ("<=", "=<", ">=", "\\circ")
"""In a configuration, TLC knows these only as `\\leq`, `\\geq` and `\\o`, and `(+)` only as `\\oplus`."""
_NAME = r"\w*[A-Za-z][\w!]*"
_MAX_SET_DEPTH = 20
_DISTINCTIVE_KEYWORDS = (
    "SPECIFICATION",
    "CONSTANTS",
    "INVARIANTS",
    "CHECK_DEADLOCK",
    "ACTION_CONSTRAINTS",
    "POSTCONDITIONS",
)
"""Keywords with which no `.cfg` file of another tool begins, in any spelling. `init` or `alias` could begin one."""
_FOREIGN_COMMENTS = ("#", ";", "//")


def is_meant_for_tlc(source: Source) -> bool:
    """Whether a text is meant as a configuration, even if it has errors. Other tools use the suffix `.cfg` too."""
    code = source.text
    if code.lstrip().startswith(("\\*", "(*")):
        return True
    with suppress(BadModule):  # a comment does not end
        code = separate_comments(source).code
    lines = [_TOKEN.findall(line) for line in code.split("\n") if not line.lstrip().startswith(_FOREIGN_COMMENTS)]
    words = [word for line in lines for word in line]
    if not words or words[0] == "[":  # a section of an INI file
        return False
    is_distinctive = get_close_matches(words[0].upper(), _DISTINCTIVE_KEYWORDS, cutoff=0.85)
    if is_distinctive and (words[0].isupper() or _is_before_name(words, 0)):
        return True
    # Keywords in another case count only if the text begins with one.
    spelled = [*map(str.upper, words)] if words[0].upper() in _SECTIONS else words
    heads = [
        position for position, word in enumerate(spelled) if word in _SECTIONS and _is_before_name(words, position)
    ]
    line_starts = {0, *accumulate(map(len, lines))}
    has_two_sections = len({spelled[position] for position in heads}) > 1
    return has_two_sections or any(position in line_starts and words[position].isupper() for position in heads)


def _is_before_name(words: Sequence[str], position: int) -> bool:
    """Whether a name or the end follows a word, perhaps after a colon. The key of another tool has `=` after it."""
    following = [word for word in words[position + 1 : position + 3] if word != ":"]
    return not following or bool(re.fullmatch(_NAME, following[0]))


def parse_configuration(source: Source, overrides: Mapping[str, str]) -> Configuration:
    """Parse a configuration, in which `overrides` replace the values of constants. Raises SpecError."""
    reader = _Reader(source)
    config = Configuration(reader.source, reader.code)
    while reader.words:
        reader.read_section(config)
    written = [*config.settings]
    for name, text in overrides.items():
        _apply_override(config, name, _Reader(Source("--set", f"{name} = {text}")))
    overriding = {setting.name.text: setting for setting in config.settings if setting.name.text in overrides}
    in_place = [*(overriding.get(setting.name.text, setting) for setting in written), *overriding.values()]
    config.words = [word for setting in in_place for word in setting.words]
    if config.specification and (other := config.init or config.next):
        raise BadConfiguration("`SPECIFICATION` excludes `INIT` and `NEXT`", other.span, "delete one of them")
    if (one := config.init or config.next) and not (config.init and config.next):
        raise BadConfiguration("`INIT` and `NEXT` are both needed", one.span, "add the other one")
    for word in config.possible:
        if sum(word.text == other.text for other in config.checked) > 1:
            raise BadConfiguration(f"`{word.text}` is in two sections", word.span, "delete one of them")
    return config


def _apply_override(config: Configuration, name: str, reader: _Reader) -> None:
    """Replace the settings of a constant by the one that the reader has. Raises BadConfiguration."""
    new = reader.read_setting()
    old = [setting for setting in config.settings if setting.name.text == name]
    if reader.words:
        raise BadConfiguration("a value ends before this", reader.words[-1].span, "write a set as `{a, b}`")
    if any(isinstance(setting.value, frozenset) for setting in old) and not isinstance(new.value, frozenset):
        raise BadConfiguration(f"`{name}` is a set", new.name.span, f"list its elements: `--set '{name}={{a, b}}'`")
    config.settings = [*(setting for setting in config.settings if setting not in old), new]
    config.code += "\n" + reader.code


class _Reader:
    """A parser of a configuration. `words` has the unread words, with the next one last."""

    def __init__(self, source: Source) -> None:
        text = extract_configuration(source) if is_module(source.name) else separate_comments(source)
        places = Places(text.source)
        self.source = text.source
        self.code = text.code
        self._places = places
        self.words = [Word(token[0], places.span(*token.span())) for token in _TOKEN.finditer(self.code)][::-1]
        self._end = places.span(len(self.code.rstrip()), len(self.code.rstrip()))

    def read_section(self, config: Configuration) -> None:
        head = self.words.pop()
        keyword = head.text.replace("-", "_")
        if keyword in _SINGLE_SECTIONS:
            if getattr(config, _SINGLE_SECTIONS[keyword]):
                raise BadConfiguration(f"`{keyword}` is given twice", head.span, "delete one of them")
            setattr(config, _SINGLE_SECTIONS[keyword], self._read_name())
        elif keyword in _LIST_SECTIONS:
            names = getattr(config, _LIST_SECTIONS[keyword])
            while self._section_continues():
                name = self._read_name()
                if all(name.text != listed.text for listed in names):
                    names.append(name)
        elif keyword in ("CONSTANT", "CONSTANTS"):
            while self._section_continues():
                config.settings.append(self.read_setting())
        elif keyword == "CHECK_DEADLOCK":
            config.check_deadlock = self._expect("TRUE|FALSE", "`TRUE` or `FALSE`").text == "TRUE"
        else:
            hint = did_you_mean(keyword.upper(), _SECTIONS) or "begin a section, such as `CONSTANT` or `INVARIANT`"
            raise BadConfiguration(f"`{head.text}` is not a keyword of a configuration", head.span, hint)

    def read_setting(self) -> Setting:
        name, module = self._read_operator(r"\s*<-"), None
        if self.words and self.words[-1].text == "(":
            hint = f"define the operator in the module with `CASE`, and write `{name.text} <- Name`"
            raise Unsupported(f"a table of values for `{name.text}` is not supported", self.words[-1].span, hint)
        sign = self._expect("=|<-", f"`=` or `<-` after `{name.text}`")
        if self._accept("["):
            module = self._read_name().text
            self._expect(r"\]", "`]`")
        if sign.text == "=" or (self.words and self.words[-1].text in ("TRUE", "FALSE")):
            words: list[str] = []
            return Setting(name, module, self._read_value(_MAX_SET_DEPTH, words), None, (*words,))
        return Setting(name, module, None, self._read_operator(r"\s|\Z"))

    def _read_value(self, depth: int, words: list[str]) -> Value:
        """Read a value, and add its `words` to the list."""
        if depth and self._accept("{"):
            items: list[Value] = []
            span = self.words[-1].span if self.words else self._end
            while not self._accept("}"):
                if items:
                    self._expect(",", "`,` or `}`")
                items.append(self._read_value(depth - 1, words))
            if mixes_kinds(items):
                raise BadConfiguration("this set mixes numbers and Booleans", span, "use a model value for a Boolean")
            return frozenset(items)
        wanted = "a number, a string, a model value or a set; for another value, write `<-` and name a definition"
        text = (word := self._expect(r'-?[0-9]{1,18}|".*"|\w*[A-Za-z]\w*', wanted)).text
        if "\\" in text:
            hint = "define the string in the module, and name that definition after `<-`"
            raise BadConfiguration("a string in a configuration cannot have a backslash", word.span, hint)
        if text in ("TRUE", "FALSE"):
            return text == "TRUE"
        if re.fullmatch(r"-?[0-9]+", text):
            return int(text)
        words.append(text[1:-1] if text[0] == '"' else text)
        return words[-1] if text[0] == '"' else ModelValue(text)

    def _section_continues(self) -> bool:
        """Skip a comma, and return whether the current section has another word."""
        self._accept(",")
        return bool(self.words) and self.words[-1].text.replace("-", "_") not in _SECTIONS

    def _accept(self, text: str) -> bool:
        """Consume the next word if it is this text, and return whether it was."""
        return bool(self.words and self.words[-1].text == text and self.words.pop())

    def _read_operator(self, following: str) -> Word:
        """Consume a name, or the symbol of an infix operator if the regular expression `following` matches after it."""
        first = self.words[-1].span if self.words else self._end
        start = self._places.offset(first.line, first.column)
        written = re.compile(rf"(?:{_INFIX})(?={following})").match(self.code, start)
        if not written or written[0] in _SYNONYMS or not (name := name_of_infix(written[0])):
            return self._read_name()
        span = self._places.span(*written.span())
        while self.words and self.words[-1].span.line == span.line and self.words[-1].span.column < span.end_column:
            self.words.pop()
        return Word(name, span)

    def _read_name(self) -> Word:
        return self._expect(_NAME, "a name")

    def _expect(self, pattern: str, wanted: str) -> Word:
        """Consume and return the next word. Raises BadConfiguration unless it matches the pattern."""
        if self.words and self.words[-1].text not in _SECTIONS and re.fullmatch(pattern, self.words[-1].text):
            return self.words.pop()
        actual, span = (f"`{self.words[-1].text}`", self.words[-1].span) if self.words else ("the end", self._end)
        raise BadConfiguration(f"{actual} is not expected here", span, f"write {wanted}")
