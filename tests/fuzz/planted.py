"""Planted faults: regressions that the comparison of engines must find.

A planted fault undoes the fix of a wrong verdict: it replaces text in functions of the checker. It is named after the
spec in `found/` that shows it. Faults outside of the engines, such as a stale cache, have ordinary tests.
"""

import inspect
import textwrap
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from types import CodeType, FunctionType
from typing import Any
from unittest.mock import patch

from quorate.export import terms as tla
from quorate.interpret.execute import Executor
from quorate.interpret.instance import _ValuationSearch
from quorate.language.control_paths import _SymbolicExecutor
from quorate.language.elaborate.system.network import Networking
from quorate.native.compiler.lower import quantifiers
from quorate.native.compiler.lower.functions.actions import ActionSteps
from quorate.native.compiler.optimise.masks import _MaskRewriter
from quorate.prove import prove
from quorate.prove.counting import linear, regions
from quorate.prove.failures import counterexample
from quorate.prove.instance.integers import _IntegerCollector
from quorate.prove.instance.unrolling import Unrolling
from quorate.prove.liveness import conditions
from quorate.prove.logic import definedness
from quorate.prove.logic.evaluate import SymbolicEvaluator
from quorate.prove.planning import obligations
from quorate.prove.planning.obligations import Obligation
from quorate.prove.planning.transitions import _PathTranslator
from quorate.prove.solver import smtlib_names

from tests.fuzz.solvers import without_cross_check


@dataclass(frozen=True)
class Edit:
    """A function in which the text `right` is replaced by `wrong`. It must occur once."""

    function: Any
    right: str
    wrong: str

    def code(self) -> CodeType:
        """The code of the function with the substitution."""
        source = textwrap.dedent(inspect.getsource(self.function))
        if source.count(self.right) != 1:
            raise ValueError(f"`{self.right}` must occur once in `{self.function.__qualname__}`")
        bare = source[source.index("def ") :].replace(self.right, self.wrong)  # without decorators
        made: dict[str, FunctionType] = {}
        exec(bare, self.function.__globals__, made)
        return made[self.function.__name__].__code__


@dataclass(frozen=True)
class Fault:
    """`check` finds the fault in the random spec of this kind and number, with seed 0.

    `replaced` has attributes that the fault sets: an object, a name and a value.
    """

    check: str
    kind: str
    number: int
    edits: tuple[Edit, ...]
    replaced: tuple[tuple[Any, str, Any], ...]


def fault(check: str, number: int, *edits: tuple[Any, str, str], kind: str = "safety", replaced=()) -> Fault:
    return Fault(check, kind, number, tuple(Edit(*edit) for edit in edits), replaced)


_OPEN_OPERAND = "head and self.operator and part.rows and part.rows[0].head == '(' and part.rows[0].part.level == OPEN"
_CONTAINS = "self.contains(binder.domain, env)(value)"

FAULTS = {
    "assumption_broken": fault(
        "proofs_hold", 18, (counterexample.decode_valid_state, "not interpreter.holds(assumed, state)", "False")
    ),
    "capture": fault(
        "names_for_solvers",
        57,
        (smtlib_names._symbol_words, "return symbol\n", 'return (f"{symbol.series}{symbol.number}",)\n'),
        (smtlib_names._owner_words, 'return "spec", text, moment', "return text, moment"),
        kind="quantifiers",
    ),
    "choices_of_one_name": fault(
        "steps_agree", 110, (_PathTranslator.add_parameter, "(binder.name, count,", "(binder.name, 1,")
    ),
    "constant_without_element": fault(
        "constants_exist",
        14,
        (_ValuationSearch._check_fits, "sorted(value, key=domains.optional_sort_key(item))", "()"),
    ),
    "disabled_but_undefined": fault(
        "induction_agrees", 2545, (_SymbolicExecutor.end_at_false_guard, "if not at.items", "if True or not at.items")
    ),
    "duel_by_pick": fault(
        "rankings_hold",
        3656,
        (conditions._claim_obstacles, "_infinite_set_reasons(finiteness, claim.ranking)", "()"),
        kind="liveness",
    ),
    "endless": fault(
        "rankings_hold",
        68,
        (conditions._claim_obstacles, "missing_maximum_reasons(finiteness, property_, claim.ranking)", "()"),
        kind="liveness",
    ),
    "goal": fault(
        "names_for_solvers",
        212,
        (smtlib_names._symbol_words, '("fact", origin.name, origin.occurrence, number)', "(origin.name, number)"),
        kind="quantifiers",
    ),
    "history_stops_nothing": fault(
        "history_changes_nothing",
        34,
        (
            Executor.compile_action,
            "_forbid_cutoff(self.compile_block(action.ghost_updates))",
            "self.compile_block(action.ghost_updates)",
        ),
        (ActionSteps.lowering_for, "if is_ghost", "if False"),
        (_PathTranslator.require_defined, "if is_ghost", "if False"),
    ),
    "lie_again": fault(
        "induction_agrees", 538, (Networking.new_message_condition, "or self._is_abstracted_by_sent_set(decl)", "")
    ),
    "literal_beyond_window": fault(
        "bounded_runs_agree",
        37,
        (_IntegerCollector.collect_from_binder, "if domain is None else self.collect_from(domain, env)", ""),
    ),
    "loss_is_a_step": fault(
        "induction_agrees", 4, (Networking._may_be_lost, "and not self._is_abstracted_by_sent_set(decl)", "")
    ),
    "negative_prefix": fault("bounded_runs_agree", 1952, (definedness._has_prefix, "if end.sort == t.INT", "if False")),
    "parameter_from_none": fault(
        "bounded_runs_agree", 417, (_PathTranslator.add_parameter, "if binder.domain is not None", "if False")
    ),
    "pick_beyond_range": fault(
        "steps_agree",
        42,
        (
            SymbolicEvaluator.member,
            _CONTAINS,
            f"t.and_(self.signature.within_ranges_formula(binder.type, value), {_CONTAINS})",
        ),
    ),
    "quorum_in_a_set": fault(
        "compiled_code_agrees", 191, (_MaskRewriter.rewrite_as_mask, "if isinstance(node.source, c.Range):", "if True:")
    ),
    "regions_may_be_empty": fault(
        "counts_hold", 1, (regions.to_region_arithmetic, "t.le(t.integer(0), size)", "t.le(ONE, size)"), kind="counting"
    ),
    "rounded_half": fault(
        "sizes_are_removed_exactly", 1, (linear.inequality_slack, "divisor - 1", "divisor"), kind="counting"
    ),
    "same_name": fault(
        "cuts_prove_nothing",
        2,
        (obligations.number_repeated_labels, "o if seen[o.name] == 1", "o if True"),
        (prove._mark_cut_short, "if not cut:", "if not cut or outcome.assurance is not Assurance.INCONCLUSIVE:"),
        kind="liveness",
        replaced=(
            (Obligation, "__eq__", lambda a, b: a.name == b.name),
            (Obligation, "__hash__", lambda o: hash(o.name)),
        ),
    ),
    "tla_filter": fault("names_for_tla", 1, (tla.image, "item.bracket_safe", "item"), kind="formulas"),
    "tla_if": fault(
        "names_for_tla",
        1,
        (tla.Tla.lines, "part.lines(", f"(part.rows[0].part if {_OPEN_OPERAND} else part).lines("),
        kind="formulas",
    ),
    "undefined_domain": fault(
        "compiled_code_agrees",
        1598,
        (quantifiers._split_quantifier, "lower.is_total(*(b.domain for b in rest.binders))", "True"),
        (
            quantifiers._LoopPlan.may_fail.fget,
            "not self.lower.is_total(*(binder.domain for binder in self.left))",
            "False",
        ),
    ),
    "undefined_in_property": fault(
        "bounded_runs_agree",
        34,
        (Unrolling.defined_formula, "has_value_condition(in_turn, self.environment(number), self.e)", "t.TRUE"),
    ),
    "zero_has_no_previous": fault(
        "bounded_runs_agree",
        34,
        (definedness._root_operation_conditions, "t.not_(_is_zero(e.scalar(expr.operand, env)))", "t.TRUE"),
        (definedness.has_value_condition, "course.within_orders", "t.TRUE"),
    ),
}


@contextmanager
def planted(name: str) -> Iterator[None]:
    """Plant a fault for the duration of a `with` statement. It also affects code that has imported the functions.

    The interpreter does not test proofs meanwhile, so the comparison itself has to find a false one.
    """
    with ExitStack() as stack:
        smtlib_names.symbol_name.cache_clear()
        stack.callback(smtlib_names.symbol_name.cache_clear)
        stack.enter_context(without_cross_check())
        for owner, attribute, value in FAULTS[name].replaced:
            stack.enter_context(patch.object(owner, attribute, value))
        for edit in FAULTS[name].edits:
            stack.callback(setattr, edit.function, "__code__", edit.function.__code__)
            edit.function.__code__ = edit.code()
        yield
