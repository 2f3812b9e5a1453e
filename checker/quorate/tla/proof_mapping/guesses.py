"""The guessed lemmas about a module: which of them it can read, and the text that a proof keeps of them."""

import re
from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from itertools import count, islice
from textwrap import indent

from quorate.interpret.spans import span_place
from quorate.source import Diagnostic, Source, SpecError
from quorate.support.budget import UNLIMITED, Budget
from quorate.support.frozen import frozen_by_identity
from quorate.tla.errors import PerhapsUndefined, Refusal, Undefined
from quorate.tla.loading import LoadedModule, allow_deep_calls
from quorate.tla.read.configuration import Word
from quorate.tla.read.guess_file import Excerpt, Unit, read_units, split_conjuncts
from quorate.tla.read.lexical import separate_comments
from quorate.tla.request import AddedDefinition, Request
from quorate.tla.resolve.expressions import Definition, Expr, Level
from quorate.tla.values.forms import State, Value
from quorate.verdict import Place, PropertyResult
from quorate.verdict.repair import MAX_GUESSES, TOO_MANY_GUESSES, Guesses, NewLemma, UnusedGuess

_MAX_WORK = 20_000  # of the reference evaluator for one value
_MAX_SIZE = 5_000  # operators and operands of one guess, with each call of a definition unfolded
_CANNOT_DECLARE = ("ASSUME", "ASSUMPTION", "AXIOM", "CONSTANT", "VARIABLE", "INSTANCE")


@frozen_by_identity
class Guess:
    """A conjunct of a `unit`. It `is_in_module` if its name is that of a definition there.

    One that `is_quiet` belongs to a definition that others use, so it need not be meant as a lemma.
    """

    name: str
    formula: Excerpt
    unit: Unit
    is_in_module: bool = False
    is_quiet: bool = False


class ModuleGuesses:
    """The guesses of a file. `remaining` has those that are not dropped, and `dropped` the reasons for the others.

    Reading them raises Stopped at the end of the `budget`.
    """

    def __init__(self, request: Request, source: Source, budget: Budget = UNLIMITED) -> None:
        self._request, self._file_name, self._budget = request, source.name, budget
        self._sizes: dict[Definition, int] = {}
        self._module = LoadedModule(request, is_reloaded=True)
        self._module_names = {*self._module.model.order.words, *self._module.model.root.names}
        self._taken = self._module_names | set(re.findall(r"\w+", source.text))
        self._units = [*read_units(source)]
        self._definitions: dict[str, Unit] = {}
        """The definitions that guesses can use, each after those that it uses."""
        self._unusable: dict[str, str] = {}
        self.names: set[str] = set()
        """The names of all guesses, also of the dropped ones."""
        self.remaining: list[Guess] = []
        self.dropped = Guesses()
        self._copies = {unit.name for unit in self._units if self._is_copy(unit)}
        self._named: dict[str, Unit] = {}
        for unit in self._units:
            if unit.name and unit.name not in self._copies:
                self._named.setdefault(unit.name, unit)
        with allow_deep_calls(request.path):
            self._read_guesses()

    # --- reading ------------------------------------------------------------------------------------

    def _read_guesses(self) -> None:
        conjuncts = {id(unit): self._conjuncts_of(unit) for unit in self._units}
        helpers = {*re.findall(r"\w+", self._module.model.config.code)}
        for unit in self._units:
            parts = [part for part in conjuncts[id(unit)] if unit.name not in self._copies] or [unit.body]
            helpers.update(name for part in parts if not unit.keyword for name in part.names - {part.code})
        for unit in self._units:
            self._budget.check_time()
            if unit.error or (unit.keyword.startswith(_CANNOT_DECLARE) and not self._is_in_module(unit.whole)):
                self._report(unit.whole, unit.error or f"a guess cannot add `{unit.keyword}`; put it into the module")
            elif unit.has_parameters and (first := self._named.get(unit.name)):
                repeated = f"`{unit.name}` is already defined in line {first.whole.span.line}; delete one of them"
                if why := self._define(unit.name, ()) if first is unit else repeated:
                    self._report(unit.whole, why)
            parts = conjuncts[id(unit)]
            for number, part in enumerate(parts, 1):
                if len(self.names) == MAX_GUESSES:
                    self._report(part, TOO_MANY_GUESSES)
                    return
                self._budget.check_time()
                guess = self._name_guess(unit, part, number if parts[1:] else 0)
                if guess and guess.name not in self.names:
                    self._add_guess(replace(guess, is_quiet=unit.name in helpers))

    def _conjuncts_of(self, unit: Unit) -> list[Excerpt]:
        self._budget.check_time()
        if unit.error or unit.keyword or unit.has_parameters:
            return []
        return [unit.whole.slice(0, len(unit.name))] if unit.name in self._copies else [*split_conjuncts(unit.body)]

    def _is_copy(self, unit: Unit) -> bool:
        """Whether the module has the same definition, as it has if an assistant repeats the module."""
        meaning = self._module.model.root.find(unit.name)
        if not (isinstance(meaning, Definition) and meaning.span):
            return False
        return separate_comments(Source("", meaning.span.text)).code.split() == unit.whole.code.split()

    def _is_in_module(self, declaration: Excerpt) -> bool:
        codes = (module.text.code for module in self._module.model.modules.by_name.values())
        return any(" ".join(declaration.code.split()) in " ".join(code.split()) for code in codes)

    def _name_guess(self, unit: Unit, formula: Excerpt, number: int) -> Guess | None:
        """Return the guess for a conjunct, unless that only names another guess or a property of the module."""
        if formula.code in self._named or formula.code in self._module.checked_names:
            return None
        if self._module.model.has_definition(formula.code) and formula.code not in self._definitions:
            is_left_out = formula.code in self._request.without
            return None if is_left_out else Guess(formula.code, formula, unit, is_in_module=True)
        if not number and self._named.get(unit.name) is unit and not self._define(unit.name, ()):
            return Guess(unit.name, formula, unit)
        stem = unit.name or f"Line{unit.whole.span.line}"
        return Guess(self._new_name(f"{stem}_{number}" if number else stem), formula, unit)

    def _new_name(self, stem: str) -> str:
        names = (stem if n == 1 else f"{stem}_{n}" for n in count(1))
        self._taken.add(name := next(name for name in names if name not in self._taken))
        return name

    def _add_guess(self, guess: Guess) -> None:
        self.names.add(guess.name)
        self.remaining.append(guess)
        if why := self._define_used(guess.formula, ()):
            self.drop(guess, why)
            return
        try:
            if definition := self._formula_definition(guess):
                self._module.add_definition(definition)
            formula = self._module.model.formula_named(Word(guess.name, guess.formula.span))
            if self._unfolded_size(formula.expr) > _MAX_SIZE:
                self.drop(guess, f"it has over {_MAX_SIZE:,} terms if its definitions are unfolded; simplify it")
            elif formula.level > Level.STATE:
                self.drop(guess, "it is not about one state, because it has a prime or a temporal operator")
            elif not isinstance(value := self._initial_value(guess), bool):
                self.drop(guess, f"it is not a formula, because its value is {self._module.model.order.text(value)}")
        except SpecError as error:
            self.drop_with_error(guess, error.diagnostics[0])

    def _unfolded_size(self, expr: Expr) -> int:
        """Count the terms of an expression, and those of a definition once for each call. A recursion counts once."""
        size = 1 + sum([self._unfolded_size(each) for each in expr.args])
        if isinstance(called := expr.data, Definition) and called.span is not None and not called.setting:
            if called not in self._sizes:
                self._sizes[called] = 0
                self._sizes[called] = self._unfolded_size(called.body)
            size += self._sizes[called]
        return size

    def _initial_value(self, guess: Guess) -> Value:
        """Return the value in an initial state, or TRUE if that is unknown. Raises Undefined, as for a wrong type."""
        reference = self._module.reference
        try:
            with reference.work_limit(_MAX_WORK):
                return True if self._start is None else reference.value(guess.name, self._start)
        except Refusal as error:
            if isinstance(error, Undefined) and not isinstance(error, PerhapsUndefined):
                raise
            return True

    @cached_property
    def _start(self) -> State | None:
        with suppress(Refusal), self._module.reference.work_limit(_MAX_WORK):
            return next(self._module.reference.initial_states(), None)
        return None

    def _define_used(self, code: Excerpt, users: Sequence[str]) -> str:
        """Add the definitions that some code uses to the module. Return why that fails, or the empty string."""
        for name in sorted(code.names & self._named.keys()):
            if why := self._define(name, users):
                return f"it uses `{name}`: {why}"
        return ""

    def _define(self, name: str, users: Sequence[str]) -> str:
        """Add a definition of the file to the module. Return why that fails, or the empty string."""
        if name in users:
            return "a guess cannot use a recursive definition"
        if name not in self._definitions and name not in self._unusable:
            unit = self._named[name]
            if name in self._module_names:  # the steps would get another meaning
                why = f"the module already uses the name `{name}`; choose another one"
            elif not (why := self._define_used(unit.body, (*users, name))):
                try:
                    self._module.add_definition(_build_definition(name, unit.whole))
                    self._definitions[name] = unit
                except SpecError as error:
                    why, _ = self._describe(error.diagnostics[0])
            if why:
                self._unusable[name] = why
        return self._unusable.get(name, "")

    def _describe(self, error: Diagnostic) -> tuple[str, Place | None]:
        """Return the text of an error, and its place if that is in the file."""
        text = "; ".join(filter(None, [error.message, error.hint and re.sub(r"; or leave it out .*", "", error.hint)]))
        if error.span and error.span.source.name == self._file_name:
            return text, span_place(error.span)
        return text + (f" (at {error.span.place})" if error.span else ""), None

    # --- dropping -----------------------------------------------------------------------------------

    def drop(self, guess: Guess, why: str, place: Place | None = None) -> None:
        """Leave out a guess. Its report has the `place` of the fault if that is within the guess."""
        self.remaining.remove(guess)
        if not guess.is_quiet:
            self._report(guess.formula, why, place)

    def drop_with_error(self, guess: Guess, error: Diagnostic) -> None:
        self.drop(guess, *self._describe(error))

    def drop_undefined(self, guess: Guess, error: Diagnostic) -> None:
        why, place = self._describe(error)
        self.drop(guess, f"it is undefined in a reachable state: {why}", place)

    def drop_violated(self, guess: Guess, result: PropertyResult) -> None:
        """Leave out a guess that is false or undefined at the end of the run of a result."""
        if result.is_error:
            self.drop(guess, f"it is undefined in a reachable state: {result.message}", result.place)
            return
        self.remaining.remove(guess)
        if not guess.is_quiet:
            result = replace(result, kind="lemma", place=span_place(guess.formula.span))
            self.dropped = replace(self.dropped, false=(*self.dropped.false, result))

    def _report(self, code: Excerpt, why: str, place: Place | None = None) -> None:
        place = place if place and self._contains(code, place) else span_place(code.span)
        unused = sorted([*self.dropped.unused, UnusedGuess(place, why)], key=lambda guess: guess.place.line)
        self.dropped = replace(self.dropped, unused=tuple(unused))

    def _contains(self, code: Excerpt, place: Place) -> bool:
        span = code.span
        is_within = (span.line, span.column) <= (place.line, place.column) <= (span.end_line, span.end_column)
        return place.file == self._file_name and is_within

    def guesses_named(self, name: str) -> list[Guess]:
        return [guess for guess in self.remaining if guess.name == name]

    def guesses_at(self, place: Place | None) -> list[Guess]:
        """Return the remaining guesses that have this place in their text, or else in a definition that they use."""
        if place is None:
            return []
        return [guess for guess in self.remaining if self._contains(guess.formula, place)] or [
            guess
            for guess in self.remaining
            if any(self._contains(unit.whole, place) for unit in self._used_definitions([guess.formula]))
        ]

    # --- requests and texts -------------------------------------------------------------------------

    def definitions_for(self, guesses: Collection[Guess]) -> tuple[AddedDefinition, ...]:
        """Return the definitions with which a request can have the names of these guesses as lemmas."""
        codes = (guess.unit.whole if guess.name in self._definitions else guess.formula for guess in guesses)
        helpers = (_build_definition(unit.name, unit.whole) for unit in self._used_definitions(codes))
        return *helpers, *filter(None, map(self._formula_definition, guesses))

    def _formula_definition(self, guess: Guess) -> AddedDefinition | None:
        is_defined = guess.is_in_module or guess.name in self._definitions
        return None if is_defined else _build_definition(guess.name, guess.formula, f"{guess.name} ==")

    def _used_definitions(self, codes: Iterable[Excerpt]) -> list[Unit]:
        """Return the definitions that these codes mention, also indirectly, each after those that it uses."""
        names = {name for code in codes for name in code.names}
        for name, unit in reversed(self._definitions.items()):
            if name in names:
                names |= unit.body.names
        return [unit for name, unit in self._definitions.items() if name in names]

    def write_lemmas(self, kept: Collection[Guess], bodies: Sequence[str]) -> tuple[list[NewLemma], list[NewLemma]]:
        """Return the auxiliary definitions and the lemmas for the `kept` guesses, and for the `bodies` of new lemmas.

        A definition keeps its name and its text, except for the conjuncts that are not kept.
        """
        helpers = self._used_definitions(guess.formula for guess in kept)
        taken = self._module_names | {unit.name for unit in helpers}
        groups: dict[str, list[Guess]] = {}
        for guess in sorted(kept, key=lambda guess: (guess.formula.span.line, guess.formula.span.column)):
            groups.setdefault("" if guess.unit.name in taken else guess.unit.name, []).append(guess)
        taken |= {*groups, *(name for unit in self._units for name in unit.whole.names if name not in self._named)}
        new_names = (name for n in count(1) if (name := f"Lemmas{n if n > 1 else ''}") not in taken)
        lemmas = []
        for name, group in groups.items():
            if name and [guess.formula for guess in group] == self._conjuncts_of(group[0].unit):
                lemmas.append(NewLemma(name, group[0].unit.whole.text))
            else:
                items = [_as_item(guess.formula.text) for guess in group]
                lemmas.append(_define_lemma(name or next(new_names), "\n".join(items)))
        lemmas += map(_define_lemma, islice(new_names, len(bodies)), bodies)
        return [NewLemma(unit.name, unit.whole.text) for unit in helpers], lemmas


def as_added_definition(definition: NewLemma) -> AddedDefinition:
    """Return the text of a definition in the form of a request."""
    text = separate_comments(Source("<kept guesses>", definition.text))
    return _build_definition(definition.name, Excerpt(text, 0, len(text.code)))


def _build_definition(name: str, code: Excerpt, head: str = "") -> AddedDefinition:
    return AddedDefinition(name, code.file.source.name, code.file.source.text, code.placed_code, head)


def _define_lemma(name: str, body: str) -> NewLemma:
    return NewLemma(name, f"{name} ==\n{body}")


def _as_item(formula: str) -> str:
    """Return a formula as an item of a list. Its first line moves left only if no list can begin in it."""
    first, newline, rest = formula.partition("\n")
    first = first if re.search(r"/\\|\\/|[\u2227\u2228]", first) else first.lstrip()
    return f"    /\\ {first}{newline}{indent(rest, ' ' * 7)}"
