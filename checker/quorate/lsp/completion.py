"""Completion. An unknown name is put at the cursor, and the elaborator reports which names it allows there."""

import re
import string
from collections.abc import Iterable, Iterator
from dataclasses import replace

from quorate.language.elaborate.formulas.collections import BUILTIN_FUNCTIONS, OVERRIDABLE_FUNCTIONS
from quorate.language.name_uses import Alternatives, Entity
from quorate.language.syntax.keywords import BINARY, CONDITIONAL, PREFIX, VALUES, word_set
from quorate.language.syntax.parser import allowed_keywords, block_start_rule
from quorate.lsp.edited_syntax import errors_near_edit
from quorate.lsp.index import Index
from quorate.lsp.workspace import Workspace
from quorate.source import Edit, Source, Span, edited
from quorate.support.frozen import frozen

_UNKNOWN = "name_at_the_cursor"
_LETTERS = string.ascii_letters + string.digits + "_"
_MODIFIERS = re.compile(r"^(replace +)?(single +(?=role)|explicit +(?=lemma))?")
_CLOSING = {"(": ")", "[": "]", "{": "}"}
_FUNCTIONS = (*BUILTIN_FUNCTIONS, *OVERRIDABLE_FUNCTIONS, "synced", "copies", "ahead", "positions")
_OPERANDS = PREFIX | VALUES - {"self"} | word_set("if sent flying sum fold reach choose taken")
_OPERATORS = (
    BINARY | CONDITIONAL - {"if"} | word_set("not is where by for from to of each leads extends meets any except")
)
_OPERATORS |= word_set("requiring")
_AFTER_TIMEOUT = ("break", "continue", "crash", "retry", "return", "skip", "stop")
_AFTER = {"assuming slow": ("timeouts",), "network fair lossy by": ("kind",)}

# Texts that can complete an unfinished line. A line break starts a block.
_ENDINGS = (
    "", " := 0", ": true", " = any", " = 1", "\nskip", " then 0 else 0", " else 0", " leads to true", " from A",
    ": skipped := 0", ": eventually true", " by {}", " from folded = 0: 0", "()",
)  # fmt: skip


@frozen
class Completion:
    """A word, the kind of its declaration (or `local`, or `keyword`), and its signature."""

    text: str
    kind: str = "keyword"
    signature: str = ""


def completions(workspace: Workspace, source: Source, line: int, column: int) -> list[Completion]:
    """The words that can replace the word at a position. The editor selects those that match what the user typed."""
    before = source.line(line)[: column - 1].rstrip(_LETTERS)
    if "#" in before or line > len(source.lines):
        return []
    part, role = _enclosing_part(source, line, before)
    if part == "statement" and re.search(r"\bon +timeout +$", before):
        starters = [Completion(word) for word in _AFTER_TIMEOUT]
    elif part == "statement" and re.fullmatch(r" *(\w+: *)?let +\w+ *= *", before):
        starters = [Completion("call")]
    else:
        starters = [Completion(word) for word in sorted(_starting_keywords(part, before.split()) if part else ())]
    first = before.strip() in ("", "replace", "extend") and part is not None
    starters += map(Completion, _AFTER.get(" ".join(before.split()), ()))
    if first and part in ("item", "member"):
        return starters
    probe = _probe_source(source, line, before)
    index = workspace.with_text(source.name, probe.text).index(source.name)
    found = [*starters, *_name_completions(index, line, before, role, first and part == "statement")]
    if qualifier := re.search(r"(\w+::)+$", before):
        found = [replace(c, text=c.text.removeprefix(qualifier[0])) for c in found if c.text.startswith(qualifier[0])]
    return list({completion.text: completion for completion in found}.values())


def _starting_keywords(part: str, typed: list[str]) -> frozenset[str]:
    return allowed_keywords(part, typed) | (word_set("elif else") if part == "statement" and not typed else frozenset())


def _enclosing_part(source: Source, line: int, before: str) -> tuple[str | None, str]:
    """The kind of part that can start on this line, by its indentation, and the role that contains it."""
    depth, heads = _indent_width(before), list[list[str]]()
    for text in reversed(source.lines[: line - 1]):
        found = re.findall(r"\w+(?:::\w+)*", _MODIFIERS.sub("", text.partition("#")[0].strip()))
        if found and _indent_width(text) < depth:
            depth = _indent_width(text)
            heads.insert(0, found)
    part: str | None = "item"
    for head in heads:
        if part is not None and not (part == "statement" and head[-2:] == ["on", "timeout"]):
            part = block_start_rule(part, head[0])
    return part, heads[0][-1] if heads and heads[0][0] == "role" else ""


def _indent_width(text: str) -> int:
    return len(text) - len(text.lstrip())


# --- the text with an unknown name ------------------------------------------------------------------


def _probe_source(source: Source, line: int, before: str) -> Source:
    """The source with the unknown name after `before`, and a line end that the parser accepts if there is one."""
    text = source.line(line)
    rest = text[len(before) :].lstrip(_LETTERS).partition("#")[0]
    if not rest.strip(" )") and re.search(r"\b(taken|fair any) \([\w. ]*$", before):
        rest = " where true)"  # without it, these would be the arguments of a definition or action
    block = "\n" + " " * (_indent_width(before) + 4)
    for start in dict.fromkeys((before + _UNKNOWN + rest, before + _UNKNOWN)):
        for ending in dict.fromkeys(
            ("", *(_closing_brackets(start) + ending for ending in _ENDINGS), *_binder_endings(start))
        ):
            new = start + ending.replace("\n", block)
            probe = edited(source, [Edit(Span(source, line, 1, line, len(text) + 1), new)])
            if not errors_near_edit(source, probe):
                return probe
    return source


def _binder_endings(start: str) -> Iterator[str]:
    """Endings for an unfinished binder within brackets."""
    if closing := _closing_brackets(start):
        yield from (ending + closing for ending in (": true", " | true", " -> 0"))


def _closing_brackets(text: str) -> str:
    """The brackets that close those that are open at the end of a text."""
    closing: list[str] = []
    for character in text:
        if character in _CLOSING:
            closing.append(_CLOSING[character])
        elif closing and character == closing[-1]:
            closing.pop()
    return "".join(reversed(closing))


# --- the names --------------------------------------------------------------------------------------


def _name_completions(index: Index, line: int, before: str, role: str, statement: bool) -> list[Completion]:
    """The completions after `before`. `statement` is true at the start of a statement."""
    visible = _visible_entities(index, role, line)
    span, allowed = next(((s, a) for s, a in index.uses.alternatives.items() if _UNKNOWN in s.text), (None, None))
    if span is None or allowed is None:
        after_dot = before.endswith(".") and not before.endswith("..")
        declared = [name for name, entity in visible.items() if entity.namespace == "name"]
        return [] if after_dot else _to_completions(index, [*declared, *sorted(_OPERANDS | _OPERATORS)], visible)
    if allowed.owner:
        return _to_completions(
            index, allowed.names, {name: Entity("name", name, allowed.owner) for name in allowed.names}
        )
    typed = re.sub(r"(\w+::)+$", "", span.text.partition(_UNKNOWN)[0])
    if typed:  # the start of the name of a step, such as `Server.`
        return [Completion(name.removeprefix(typed), "action") for name in allowed.names if name.startswith(typed)]
    return _to_completions(index, [*allowed.names, *_other_starters(index, allowed, visible, statement)], visible)


def _other_starters(index: Index, allowed: Alternatives, visible: dict[str, Entity], statement: bool) -> list[str]:
    """The words that can start a statement or an expression, besides the names of values."""
    if allowed.what != "name":
        return []
    kind = "procedure" if statement else "record"
    called = [name for name, e in visible.items() if e in index.declarations and index.declarations[e].kind == kind]
    nodes = [entity.name for entity, entry in index.declarations.items() if entry.kind == "role"]  # single roles
    return [*called, *nodes] if statement else [*called, *nodes, *_FUNCTIONS, *sorted(_OPERANDS)]


def _visible_entities(index: Index, role: str, line: int) -> dict[str, Entity]:
    """The entity of each name on this line. Of several local names, it is the last one that is bound."""
    bound = {e: e.binder for e in index.uses.types if e.binder is not None and e.binder.source is index.source}
    earlier = sorted((entity for entity in bound if bound[entity].line <= line), key=lambda entity: bound[entity].line)
    declared = [entity for entity in index.declarations if entity.owner in ("", role)]
    return {e.name: e for e in (*declared, *earlier, *(e for e in declared if e.namespace == "name"))}


def _to_completions(index: Index, names: Iterable[str], entities: dict[str, Entity]) -> list[Completion]:
    return [_completion(index, entities[name]) if name in entities else Completion(name) for name in names]


def _completion(index: Index, entity: Entity) -> Completion:
    entry = index.declarations.get(entity)
    kind = entry.kind if entry is not None else "field" if entity.owner else "local"
    return Completion(entity.name, kind, index.signature(entity))
