"""Guessed lemmas from a file: each clause is read alone, and tested by short searches, before the search gets it.

The file has formulas, or declarations with `lemma` and `define`. A guess is only a candidate, so none is trusted.
"""

import re
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace
from itertools import count
from textwrap import dedent, indent

from quorate.infer.text.formulas import INDENT
from quorate.infer.text.patch import make_patch
from quorate.language import ir
from quorate.language.analyses.expanded_size import require_expandable
from quorate.language.analyses.expressions import Analysis
from quorate.language.load import reload, reload_with_warnings
from quorate.language.traverse import rewrite_bottom_up
from quorate.prove.prove import build_full_plan, spec_for_every_size
from quorate.refute.growing import BRIEF_LISTING, ShortSearches
from quorate.source import Source, SpecError
from quorate.support.budget import Budget
from quorate.support.frozen import frozen
from quorate.verdict import Clause, Place, PropertyResult
from quorate.verdict.repair import MAX_GUESSES, TOO_MANY_GUESSES, Guesses, UnusedGuess

_HEADER = re.compile(r"(?:explicit\s+)?(?:lemma|invariant)\s+(\w+)\s*:?(.*)")
_CALL = re.compile(r"(\w+)\s*\(")  # a definition with such a name could hide a built-in one, and change the steps
_IGNORED = re.compile(r"\s*(#.*|```.*)?$|spec\s")
_BEGINS = re.compile(r"\s*(define|explicit|lemma|invariant|proof)\s")
_CONTINUES = re.compile(r"\s*(and\b|or\b|then\b|else\b|=>|<=>|[)\]}])")
_GOES_ON = re.compile(r".*(\band|\bor|\bwhere|=>|<=>|[:,+(\[{])\s*(#.*)?$")

_Line = tuple[int, str]


@frozen
class _Entry:
    """A definition, or else one clause. Its `lines` have their numbers in the file."""

    lines: tuple[_Line, ...]
    name: str = ""
    is_definition: bool = False

    @property
    def text(self) -> str:
        body = dedent("\n".join(line for _, line in self.lines))
        return body if self.is_definition else f"lemma {self.name}\n{indent(body, INDENT)}"


class GuessFile:
    """The guesses of a file about a spec. `found` has what is known about them so far."""

    def __init__(self, spec: ir.Spec, file: Source) -> None:
        self.spec, self.file, self.found = spec, file, Guesses()
        entries = [*_parse_entries(file)]
        self.entries = _assign_unique_names(entries[:MAX_GUESSES], spec)
        if len(entries) > MAX_GUESSES:
            self._drop(entries[MAX_GUESSES], TOO_MANY_GUESSES)

    def screen_guesses(self, seed: int, budget: Budget, tick: Callable[[], None]) -> ir.Spec:
        """The spec with a lemma for each guess that can be read and proved about, and that no short search refutes."""
        called = {name for source in (self.spec.source, *self.spec.bases) for name in _CALL.findall(source.text)}
        for entry in [each for each in self.entries if each.is_definition and each.name in called]:
            self._drop(entry, f"the spec already uses `{entry.name}`; choose another name")
        try:
            whole = self._load_with_entries(self.entries)
        except SpecError:
            whole = self._drop_unreadable(tick)
        for name, why in build_full_plan(whole).refused.items() if self.names else ():
            self._drop_by_name(name, why)
        whole = self._load_with_entries(self.entries)
        searches, entries = ShortSearches(whole, seed, 1, lambda _: tick(), BRIEF_LISTING), self.entries
        for decl in [
            each
            for first in searches.usable_instances(self.names)[:1]
            for each in (first, searches.grow_instance(first))
        ]:
            while self.names and (found := searches.find_violation(replace(decl, only=self.names), budget)) is not None:
                before = self.names
                for result in found.violations:
                    self._record_violation(result, entries)
                if self.names == before:
                    break  # the protocol has an error, which the search for lemmas reports
        return self._load_with_entries(self.entries)

    @property
    def names(self) -> tuple[str, ...]:
        return tuple(each.name for each in self.entries if not each.is_definition)

    def clauses(self, screened: ir.Spec) -> tuple[ir.Spec, tuple[ir.Expr, ...]]:
        """The spec of a proof with the guesses, and their formulas in it without the definitions of the file."""
        whole = spec_for_every_size(screened)[0]
        analysis, known = Analysis(whole), {each.name for each in self.spec.definitions}

        def unfolded(x: ir.Expr) -> ir.Expr:
            return (
                rewrite_bottom_up(analysis.unfold_call(x), unfolded)
                if isinstance(x, ir.Call) and x.name not in known
                else x
            )

        return whole, tuple(rewrite_bottom_up(clause, unfolded) for clause in lemma_clauses(whole, self.names))

    def _load_with_entries(self, entries: Sequence[_Entry]) -> ir.Spec:
        """Raises SpecError, also if the result is too large for the prover."""
        spec = reload(self.spec, "declared", "\n".join([self.spec.source.text, *(each.text for each in entries), ""]))
        require_expandable(spec)
        return spec

    def _drop_unreadable(self, tick: Callable[[], None]) -> ir.Spec:
        """Leave out each entry with an error. A definition can only use earlier ones."""
        definitions = list[_Entry]()
        for entry in sorted(self.entries, key=lambda each: not each.is_definition):
            tick()
            try:
                self._load_with_entries([*definitions, entry])
                definitions += [entry] * entry.is_definition
            except SpecError as error:
                first = error.diagnostics[0]
                self._drop(entry, "; ".join(filter(None, [first.message, first.hint])))
        return self._load_with_entries(self.entries)

    def _drop_by_name(self, name: str, why: str) -> None:
        for entry in [each for each in self.entries if each.name == name]:
            self._drop(entry, re.sub(r" \(line \d+\)$", "", why))

    def _drop(self, entry: _Entry, why: str) -> None:
        self.entries = [each for each in self.entries if each is not entry]
        self.found = replace(self.found, unused=(*self.found.unused, UnusedGuess(self._place(entry.lines[0][0]), why)))

    def _record_violation(self, result: PropertyResult, loaded: Sequence[_Entry]) -> None:
        """Take note of a run in which a guess is false or undefined. The searched spec had the `loaded` entries."""
        numbers = count(self.spec.source.text.count("\n") + 2)
        rows = ((each, n) for each in loaded for n, _ in (*each.lines[:1] * (not each.is_definition), *each.lines))
        origins = dict(zip(numbers, rows, strict=False))

        def origin(place: Place | None) -> tuple[_Entry, int] | None:
            return origins.get(place.line) if place and place.file == self.spec.source.name else None

        def moved(place: Place | None) -> Place | None:
            return self._place(found[1]) if (found := origin(place)) else place

        def clause(each: Clause) -> Clause:
            return replace(each, place=moved(each.place), because=tuple(map(clause, each.because)))

        if (found := origin(result.place)) is None:
            return
        entry = found[0]
        if result.is_error:
            users = [x for x in self.entries if x is entry or (entry.is_definition and _mentions(x, entry.name))]
            for each in users:
                self._drop(each, f"it is undefined in a reachable state: {result.message}")
        elif entry in self.entries:
            self.entries = [each for each in self.entries if each is not entry]
            shown = replace(result, place=moved(result.place), clauses=tuple(map(clause, result.clauses)))
            self.found = replace(self.found, false=(*self.found.false, shown))

    def _place(self, line: int) -> Place:
        return Place(self.file.name, line, 1, self.file.lines[line - 1])


def lemma_clauses(spec: ir.Spec, names: Collection[str]) -> list[ir.Expr]:
    return [clause for lemma in spec.properties if lemma.name in names for clause in lemma.clauses]


def rewrite_as_found(spec: ir.Spec, lemma: str) -> list[ir.Expr]:
    """Return the clauses of a lemma in the form that they have after a search has added them. Raises SpecError."""
    patch = make_patch(spec, lemma_clauses(spec_for_every_size(spec)[0], [lemma]))
    return lemma_clauses(reload_with_warnings(spec, "declared", patch.text).written, patch.names)


def _mentions(entry: _Entry, name: str) -> bool:
    return name in re.findall(r"\w+", entry.text)


def _parse_entries(file: Source) -> Iterator[_Entry]:
    lines = [(n, line.expandtabs(4)) for n, line in enumerate(file.lines, 1) if not _IGNORED.match(line)]
    for (number, first), *rest in _group_lines(lines):
        if definition := re.match(r"\s*define\s+(\w*)", first):
            yield _Entry(((number, first), *rest), definition[1], is_definition=True)
        elif header := _HEADER.match(first.strip()):
            if not _IGNORED.match(header[2]):  # the formula begins beside the name
                yield _Entry(((number, header[2].strip()), *rest), header[1])
            else:
                yield from (_Entry((*clause,), header[1]) for clause in _group_lines(rest))
        elif not first.lstrip().startswith("proof "):
            yield _Entry(((number, first), *rest))


def _group_lines(lines: Sequence[_Line]) -> list[list[_Line]]:
    """The lines in groups. A group includes lines that are indented further, or are joined by an operator."""
    found: list[list[_Line]] = []
    for number, line in lines:
        if found and (_indent_width(line) > _indent_width(found[-1][0][1]) or _CONTINUES.match(line)):
            found[-1].append((number, line if _indent_width(line) > _indent_width(found[-1][0][1]) else INDENT + line))
        elif found and found[-1][-1][0] == number - 1 and _GOES_ON.match(found[-1][-1][1]) and not _BEGINS.match(line):
            found[-1].append((number, INDENT + line))
        else:
            found.append([(number, line)])
    return found


def _indent_width(line: str) -> int:
    return len(line) - len(line.lstrip())


def _assign_unique_names(entries: Sequence[_Entry], spec: ir.Spec) -> list[_Entry]:
    """The entries, each clause with a name of its own."""
    taken = {word for source in (spec.source, *spec.bases) for word in re.findall(r"\w+", source.text)}
    taken |= {each.name for each in entries if each.is_definition}
    found: list[_Entry] = []
    for each in entries:
        stem = each.name or f"Line{each.lines[0][0]}"
        taken.add(unused := next(x for n in count(1) if (x := stem if n == 1 else f"{stem}_{n}") not in taken))
        found.append(each if each.is_definition else replace(each, name=unused))
    return found
