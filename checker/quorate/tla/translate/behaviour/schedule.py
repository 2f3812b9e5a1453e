"""Orders the statements of a step for a language in which each statement sees the assignments before it.

An assignment waits until nothing reads the old value any more. Where that is not possible, `let` keeps a value.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from quorate.source import Span
from quorate.tla.translate.typed.statements import Statement, Verb, variables_primed, variables_read, variables_written
from quorate.tla.translate.typed.substitution import Substitution
from quorate.tla.translate.typed.terms import Form, Local, Term, is_same_term, subterms
from quorate.tla.translate.typed.types import INT, Map, Types


def schedule_statements(
    ty: Types, statements: Sequence[Statement], new: Mapping[str, Term] | None = None
) -> list[Statement]:
    """Return the statements in order and without primes. `new` has names for new values not yet assigned."""
    return _Schedule(ty, new or {}).order(statements)


class _Schedule:
    def __init__(self, ty: Types, new: Mapping[str, Term]) -> None:
        self._ty, self._new = ty, dict(new)
        self._unprimed = Substitution(after=self._new)
        self._done: list[Statement] = []
        self._waiting: dict[str, Statement] = {}

    def order(self, statements: Sequence[Statement]) -> list[Statement]:
        """Return the statements with each assignment postponed until its new value is needed."""
        todo = [*statements]
        while todo:
            needed = variables_primed(todo[:1])
            changed = variables_written(todo[:1]) if todo[0].blocks else set()
            for variable, waiting in [*self._waiting.items()]:
                if variable in needed or waiting.terms[0].reads & changed:
                    self._assign_or_name(variable, variables_read(todo))
            statement, *todo = todo
            statement = replace(statement, terms=tuple(map(self._unprimed, statement.terms)))
            if statement.verb is Verb.ASSIGN:
                self._waiting[statement.variable] = statement
                continue
            if old_values := {
                name: self._save_old_value(name, statement.span) for name in sorted(changed & variables_read(todo))
            }:
                old = Substitution(before=old_values)
                todo = [later.map_terms(old) for later in todo]
            blocks = tuple(schedule_statements(self._ty, block, self._new) for block in statement.blocks)
            self._done += (
                [*blocks[0], *blocks[1]] if statement.verb is Verb.COMPOSE else [replace(statement, blocks=blocks)]
            )
        while self._waiting:
            free = (name for name in self._waiting if not self._is_read_by_another(name))
            self._assign_or_name(
                next(free, None) or max(self._waiting, key=lambda name: len(self._waiting_value(name).reads)), set()
            )
        return self._done

    def _waiting_value(self, variable: str) -> Term:
        return self._waiting[variable].terms[0]

    def _is_read_by_another(self, variable: str) -> bool:
        return any(variable in self._waiting_value(name).reads for name in self._waiting if name != variable)

    def _assign_or_name(self, variable: str, still_read: set[str]) -> None:
        """Emit the waiting assignment of a variable, or name its new value if the old one is still read."""
        statement = self._waiting[variable]
        value = self._waiting_value(variable)
        if variable not in still_read and not self._is_read_by_another(variable):
            del self._waiting[variable]
            stores = self._store_clauses(self._variable_term(variable), value, statement)
            self._done += stores
        elif variable not in self._new:
            name = Local(f"new_{variable}", self._ty.variable_type(variable))
            if value.form is not Form.LOCAL:
                self._done.append(Statement(Verb.LET, statement.span, (value,), name=name))
            self._new[variable] = value if value.form is Form.LOCAL else name.term
            self._waiting[variable] = replace(statement, terms=(self._new[variable],))

    def _variable_term(self, name: str) -> Term:
        return Term(Form.VARIABLE, self._ty.variable_type(name), data=name)

    def _save_old_value(self, variable: str, span: Span | None) -> Term:
        """Emit a `let` with the current value of a variable, and return its name."""
        name = Local(f"old_{variable}", self._ty.variable_type(variable))
        self._done.append(Statement(Verb.LET, span, (self._variable_term(variable),), name=name))
        return name.term

    def _store_clauses(self, place: Term, value: Term, statement: Statement) -> list[Statement]:
        """Return assignments to the parts of a place that `EXCEPT` changes, one clause after the other."""
        clauses: list[tuple[Local, Term]] = []
        first, variable = value, statement.variable
        while first.form is Form.LET and _is_update_of(first.binds[0].term, first.args[1]) and first.type == place.type:
            clauses.insert(0, (first.binds[0], first.args[1]))
            first = first.args[0]
        keys = [part.args[1] for part in subterms(place) if part.form is Form.INDEX]
        if not clauses or not _is_update_of(place, first) or any(variable in key.reads for key in keys):
            return self._store_clause(place, value, statement)
        if any(variable in clause.reads for _, clause in clauses):
            if place.form is not Form.VARIABLE:
                return [replace(statement, terms=(place, value))]
            old = Substitution(before={variable: self._save_old_value(variable, statement.span)})
            clauses = [(name, old(clause)) for name, clause in clauses]
        later = (Substitution({name: place})(clause) for name, clause in clauses)
        return [store for clause in (first, *later) for store in self._store_clause(place, clause, statement)]

    def _store_clause(self, place: Term, value: Term, statement: Statement) -> list[Statement]:
        """Return the assignment of a value to a place, or only to the entry or field that it changes."""
        member: Any = place.type[0]
        if is_same_term(place, value):
            return []
        if not _is_update_of(place, value):
            return [replace(statement, terms=(place, value))]
        if value.form is Form.IF and self._ty.asserts_keys and _is_test_of_number_key(*value.args[:2]):
            has_key = Statement(Verb.ASSERT, statement.span, value.args[:1])  # each `if` would double a proof's paths
            return [has_key, *self._store_clause(place, value.args[1], statement)]
        if value.form is Form.IF:
            blocks = (self._store_clause(place, value.args[1], statement), ())
            return [Statement(Verb.IF, statement.span, value.args[:1], blocks)]
        if value.form is Form.WITH:
            part = Term(Form.FIELD, self._ty.field_type(member, value.data), (place,), value.data)
        else:
            part = Term(Form.INDEX, self._ty.value_type(member), (place, value.args[1]))
        if isinstance(member, Map) and not self._ty.is_total(member):
            return [replace(statement, terms=(part, value.args[-1]))]
        return self._store_clauses(part, value.args[-1], statement)


def _is_test_of_number_key(test: Term, update: Term) -> bool:
    """Whether a condition says that a function has the number at which it is updated."""
    if test.form is not Form.IN or update.form is not Form.UPDATED or test.args[1].form is not Form.KEYS:
        return False
    key, whole = test.args[0], test.args[1].args[0]
    return key.type == INT and is_same_term(key, update.args[1]) and is_same_term(whole, update.args[0])


def _is_update_of(place: Term, value: Term) -> bool:
    """Whether the value is that of the place, except for one entry or field."""
    if value.form is Form.IF:
        return is_same_term(place, value.args[2]) and _is_update_of(place, value.args[1])
    return value.form in (Form.UPDATED, Form.WITH) and value.type == place.type and is_same_term(place, value.args[0])
