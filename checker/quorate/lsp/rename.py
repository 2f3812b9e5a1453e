"""Renaming. The changed specs are elaborated again, to check that each name keeps its meaning."""

import re
from collections.abc import Iterable, Iterator
from pathlib import Path

from quorate.language.element_names import element_prefixes
from quorate.language.name_uses import Entity
from quorate.lsp.index import Index
from quorate.lsp.references import references, start_of
from quorate.lsp.workspace import Workspace
from quorate.source import Edit, Span, edited


class RequestRefused(Exception):
    """A request that cannot be carried out. The message is for the user."""


def renamable_span(index: Index, line: int, column: int) -> Span:
    """The name at a position. Raises RequestRefused if the spec does not declare it."""
    found = index.name_at(line, column)
    if found is None:
        raise RequestRefused("there is no declared name at this position")
    span, entity = found
    if span not in index.occurrences:
        raise RequestRefused(f"`{span.text}` is the name of a file: rename the file, then change this line")
    bound = entity.binder is not None and index.occurrences.get(entity.binder) == entity
    if not bound and entity not in index.declarations:
        raise RequestRefused(f"`{span.text}` is a predefined name and cannot be renamed")
    return span


def rename(workspace: Workspace, name: Span, new: str) -> tuple[Edit, ...]:
    """The edits that rename a name in all specs. Raises RequestRefused if they could change the meaning of one."""
    new = new.removeprefix(_qualifier(name))
    if not re.fullmatch(r"[A-Za-z_][A-Za-z0-9_]*", new):
        raise RequestRefused(f"`{new}` is not a name: start with a letter, and use only letters, digits and `_`")
    found = references(workspace, name)
    for index in found.indexes:
        if index.spec is None:
            raise RequestRefused(
                f"correct the errors in `{_file_name(index)}` first: they may hide uses of `{name.text}`"
            )
    elements = (edit for index in found.indexes for edit in _element_edits(index, found.spans, new))
    edits = (*(Edit(span, _qualifier(span) + new) for span in found.spans), *elements)
    changed = apply_edits(workspace, edits)
    for before in found.indexes:
        after = changed.index(before.source.name)
        if after.spec is None:
            raise RequestRefused(
                f"the name `{new}` would cause an error in `{_file_name(after)}`: {after.diagnostics[0].message}"
            )
        if _binding_numbers(after) != _binding_numbers(before) or _named_pauses(after) != _named_pauses(before):
            raise RequestRefused(f"`{new}` already has another meaning in `{_file_name(after)}`")
    return edits


def _qualifier(name: Span) -> str:
    """The part of a name that says which component it belongs to, such as `leases::`."""
    return "".join(name.text.rpartition("::")[:2])


def apply_edits(workspace: Workspace, edits: Iterable[Edit]) -> Workspace:
    """The workspace after these edits."""
    for name, own in group_by_file(edits).items():
        workspace = workspace.with_text(name, edited(own[0].span.source, own).text)
    return workspace


def group_by_file(edits: Iterable[Edit]) -> dict[str, list[Edit]]:
    found: dict[str, list[Edit]] = {}
    for edit in edits:
        found.setdefault(edit.span.source.name, []).append(edit)
    return found


def _element_edits(index: Index, renamed: Iterable[Span], new: str) -> Iterator[Edit]:
    """The edits of elements such as `a0` in instances. Their names depend on the names of all sorts."""
    assert index.spec is not None
    starts = set(map(start_of, renamed))
    sorts = {sort.name: new if start_of(sort.span) in starts else sort.name for sort in index.spec.sorts}
    before, after = element_prefixes(sorts), element_prefixes(sorts.values())
    for span, entity in index.occurrences.items():
        if entity.namespace == "element" and before[entity.owner] != after[sorts[entity.owner]]:
            yield Edit(span, after[sorts[entity.owner]] + entity.name.removeprefix(before[entity.owner]))


def _binding_numbers(index: Index) -> list[int]:
    """A number for each name in order. Names with the same meaning have the same number."""
    numbers: dict[Entity, int] = {}
    return [
        numbers.setdefault(index.occurrences[span], len(numbers)) for span in sorted(index.occurrences, key=start_of)
    ]


def _named_pauses(index: Index) -> list[int]:
    """The position of each pause that a formula names, in order. A new name can change which call `put_2` is."""
    return [index.uses.positions[span] for span in sorted(index.uses.positions, key=start_of)]


def _file_name(index: Index) -> str:
    return Path(index.source.name).name
