"""The enumeration of a sequence for `initially`, item by item, without the prefixes that no solution has.

For each length, the formulas are split into conjuncts that read fixed positions. The result has the order of all
sequences, and lacks only those that a later step would reject without reaching an undefined operation.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Protocol

from quorate.interpret.closures import Env, Eval
from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.initial.steps import Conjunct, Place, Tries, Values, with_value
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.traverse import children, free_uids, rewrite_bottom_up


class Formulas(Protocol):
    """The methods of the solver for expressions; see `InitialPredicate`."""

    @property
    def analysis(self) -> Analysis: ...

    @property
    def clause(self) -> Callable[[ir.Expr], Eval]: ...

    def split_conjuncts(self, formula: ir.Expr, names: Env) -> list[Conjunct]: ...

    def is_fixed(self, expr: ir.Expr) -> bool: ...

    def value(self, expr: ir.Expr, names: Env) -> Value: ...

    def place(self, expr: ir.Expr, names: Env) -> Place | None: ...

    def reads(self, expr: ir.Expr, names: Env) -> set[Place]: ...


class _MayBeUndefined(Exception):
    pass


@dataclass
class SequenceSearch:
    """The search for the sequence in `cell`, with these `items`. Later steps test the `conjuncts`, in this order.

    The cells in `known` have values before this one.
    """

    formulas: Formulas
    cell: Place
    items: Sequence[Value]
    longest: int
    conjuncts: Sequence[Conjunct]
    known: set[Place]
    _tests: dict[int, list[list[tuple[Eval, Env]]]] = field(default_factory=dict)

    def can_prune(self) -> bool:
        """Whether some test decides about the longest sequences before they are complete."""
        return any(self.tests_by_prefix(self.longest)[:-1])

    def extend_state(self, values: Values, tries: Tries) -> Iterator[Values]:
        """The state with each remaining sequence. Only complete sequences and rejected prefixes count as tries."""
        for length in range(self.longest + 1):
            tests = self.tests_by_prefix(length)
            todo: list[tuple[Value, ...]] = [()]
            while todo:
                prefix = todo.pop()
                padded = with_value(values, self.cell, (*prefix, *[None] * (length - len(prefix))))
                if not all(holds(padded, dict(names)) for holds, names in tests[len(prefix)]):
                    tries.spend()
                elif len(prefix) == length:
                    tries.spend()
                    yield padded
                else:
                    todo += [(*prefix, item) for item in reversed(self.items)]

    def tests_by_prefix(self, length: int) -> list[list[tuple[Eval, Env]]]:
        """For each number of items of a sequence of this length, the tests that need exactly this many."""
        if length not in self._tests:
            found: list[list[tuple[Eval, Env]]] = [[] for _ in range(length + 1)]
            for needed, part in self._conjunct_parts(length):
                formula, names = part.formula, part.names
                is_true = self._is_constant(formula, names) and self.formulas.value(formula, names)
                if not is_true and self.formulas.reads(formula, names) <= self.known | {self.cell}:
                    found[needed].append((self.formulas.clause(formula), names))
            self._tests[length] = found
        return self._tests[length]

    def _conjunct_parts(self, length: int) -> list[tuple[int, Conjunct]]:
        """The parts of the conjuncts before the first that may be undefined, with the number of items of each."""
        found: list[tuple[int, Conjunct]] = []
        with suppress(_MayBeUndefined, EvaluationError):
            for each in self.conjuncts:
                parts = self.formulas.split_conjuncts(
                    self._substitute_length(each.formula, each.names, length), each.names
                )
                found += [(self._last_needed_position(part.formula, part.names, length), part) for part in parts]
        return found

    def _substitute_length(self, formula: ir.Expr, names: Env, length: int) -> ir.Expr:
        """The formula with a number for the length of the sequence, also in the definitions that it uses."""
        analysis = self.formulas.analysis

        def change(expr: ir.Expr) -> ir.Expr:
            match expr:
                case ir.Length(operand) if self._is_sequence(operand, names):
                    return ir.Const(length, type=expr.type, span=expr.span)
                case ir.Call(_, arguments) if all(map(analysis.is_total, arguments)) and analysis.expansion.may_expand(
                    expr
                ):
                    return rewrite_bottom_up(analysis.unfold_call(expr), change)
                case _:
                    return expr

        return rewrite_bottom_up(formula, change)

    def _is_sequence(self, expr: ir.Expr, names: Env) -> bool:
        return self.formulas.place(expr, names) == self.cell

    def _is_constant(self, expr: ir.Expr, names: Env) -> bool:
        return free_uids(expr) <= names.keys() and self.formulas.is_fixed(expr)

    def _last_needed_position(self, expr: ir.Expr, names: Env, length: int) -> int:
        """The last position on which the value can depend, or 0. Raises _MayBeUndefined or EvaluationError."""
        match expr:
            case _ if self._is_constant(expr, names):
                self.formulas.value(expr, names)
                return 0
            case ir.At(operand, key) if self._is_sequence(operand, names) and self._is_constant(key, names):
                position: int = self.formulas.value(key, names)
                if not 1 <= position <= length:
                    raise _MayBeUndefined
                return position
            case ir.Or(items) | ir.And(items):
                needed = 0
                for item in items:
                    needed = max(needed, self._last_needed_position(item, names, length))
                    if self._is_constant(item, names) and self.formulas.value(item, names) == isinstance(expr, ir.Or):
                        break
                return needed
            case _ if not self.formulas.analysis.is_total_root(expr):
                raise _MayBeUndefined
            case _:
                inside = max((self._last_needed_position(child, names, length) for child in children(expr)), default=0)
                own = replace(expr, arguments=()) if isinstance(expr, ir.Call) else expr
                is_whole = isinstance(own, ir.Read | ir.Call) and self.cell in self.formulas.reads(own, names)
                return length if is_whole else inside
