"""Planted faults between a spec and the solver's text. Each comes with a small spec whose formulas it changes."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from quorate.language.analyses.expressions import Analysis
from quorate.language.control_paths import _SymbolicExecutor
from quorate.prove.counting import facts, thresholds
from quorate.prove.logic import choices, definedness, evaluate, normal_forms, values
from quorate.prove.planning import obligations, proof_hints, quorums, transitions
from quorate.prove.solver import smtlib

from tests.edits import replaced
from tests.fuzz.planted import Edit


@dataclass(frozen=True)
class Planted:
    spec: str
    edit: Edit

    @contextmanager
    def planted(self) -> Iterator[None]:
        function, code = self.edit.function, self.edit.function.__code__
        function.__code__ = self.edit.code()
        choices._choice_axiom.cache_clear()
        try:
            yield
        finally:
            function.__code__ = code
            choices._choice_axiom.cache_clear()


def fault(spec: str, function: object, right: str, wrong: str) -> Planted:
    return Planted("spec S\n" + spec, Edit(function, right, wrong))


# --- faults that once gave false proofs -------------------------------------------------------------

HANDOVER = """
sort Node
state heir: Node? = none
state retired: Bool = false
state waiting: Set[Node] = {}
define to_wake(n in Node) = if retired then {} else {n}
action name(n in Node)
    heir := n
action retire(PARAMETERS)
    require GUARD
    retired := true
    waiting := to_wake(the heir)
invariant NobodyWaits
    waiting == {}
"""

RENEWAL = """
order Round from zero
state token: Bool? = true
state round: Round = zero
state held: Bool = true
state seen: Round = zero
action advance
    require token != none
    round := round.next
    if forall r in Round: r <= round
        token := none
action renew
    held := the token
    round := round.next
    seen := round
invariant TokenEndsLast
    token == none => forall r in Round: r <= round
"""

SUMMARY = """
sort Node
order Time from zero
state times: Map[Node, Set[Time]] = [n in Node -> {zero}]
state reports: Set[Map[Node, Time]] = {}
action note(n in Node, t in Time)
    times[n] := times[n] union {t}
action report
    reports := reports union {[n in Node -> max t in times[n]]}
lemma HasZero
    forall n in Node: zero in times[n]
invariant AllAgree
    forall r in reports, a, b in Node: r[a] == r[b]
"""

NEWEST = """
order Time from zero
state times: Set[Time] = {}
state newest: Time? = none
state failed: Bool = false
action note(t in Time)
    times := times union {t}
action look
    require times == {} or (max t in times) != newest
    failed := times == {}
invariant NeverFails
    not failed
"""


def _unused_argument(parameters: str, guard: str) -> Planted:
    spec = replaced(HANDOVER, ("PARAMETERS", parameters), ("GUARD", guard))
    return fault(
        spec, _SymbolicExecutor._inline_calls_reading, "build.evaluate_after(partial,", "build.evaluate_after([],"
    )


_ONE_KEY = "expr.binder.uid, self.signature.arbitrary_value(expr.binder.type))"

REVERTED = {
    "map_of_max": fault(SUMMARY, evaluate.SymbolicEvaluator.translate_map_operation, "expr.binder.uid, k)", _ONE_KEY),
    "max_says_that_there_is_one": fault(NEWEST, choices.AppliedChoice.exists.fget, "or _is_inhabited(s)", "or True"),
    "skipped_argument": _unused_argument("a, b, c in Node", "a != b and b != c and a != c"),
    "needs_five_nodes": _unused_argument("group in Set[Node]", "size(group) > 4"),
    "needs_seven_nodes": _unused_argument("group in Set[Node]", "size(group) > 6"),
    "needs_exact_integers": _unused_argument("a, b, c in 0..9999", "a == 4711 and b == 815 and c == a + 1"),
    "order_of_effects": fault(
        RENEWAL, _SymbolicExecutor._name_parts_of_update, "if variable in at.pending and", "if False and"
    ),
}
"""Each of these specs is false, and the solver proves it with the fault."""

# --- other faults -----------------------------------------------------------------------------------

OFFERS = """
sort Node
order Price from zero
state offer: Map[Node, Price?] = [n in Node -> none]
state best: Price? = none
state bidders: Set[Node] = {}
state winner: Node? = none
state sales: 0..3 = 0
action bid(n in Node, p in Price)
    require offer[n] <= best
    offer[n] := p
    bidders := bidders union {n}
action sell(n in bidders)
    require winner == none or the winner != n
    if offer[n] == best
        winner := n
    sales := sales + 1
action raise_price
    best := (the best).next
invariant Sold
    (winner != none) <=> (exists n in bidders: offer[n] == best)
invariant Bounded
    forall n in Node: offer[n] <= best
invariant Lowest
    forall n in Node where n in bidders: the offer[n] >= zero
"""

STEPS = """
sort Node
constant Limit: Int
assume Limit > 0
state a: 0..20 = 1
state b: 0..40 = 0
state first: Node? = none
state log: Seq[0..3, Node] = []
define total = a + b
procedure somebody
    pick n in Node
    require first != n
action twice
    require a < Limit
    a := a + 1
    a := a * 2
    b := total
action share
    require 6 / a < Limit
    require a > 0
    b := 0
action choose_two
    somebody()
    pick n in Node
    require first == n
    log := append(log, n)
invariant Small
    total < 5
invariant Low
    a < 9
"""

VOTES = """
sort Node
constant F: Int
assume F >= 0 and size(Node) > 2 * F
state votes: Set[Node] = {}
state done: Bool = false
action vote(n in Node)
    votes := votes union {n}
action finish
    require 2 * size(votes) > size(Node)
    done := true
action give_up
    require size(votes) <= F
    done := false
invariant Enough
    done => size(votes) > F
"""

QUORUMS = """
sort Node
quorum Readers of Node meets Writers
quorum Writers of Node meets Readers
state written: Set[Node] = {}
action write(q in Writers)
    written := {n for n in Node where n in q}
invariant Seen
    written == {} or forall q in Readers: exists n in q: n in written
"""

HINTED = """
order Slot from zero
state full: Set[Slot] = {}
action fill(s in Slot)
    full := full union {s}
lemma Below
    forall s in Slot: s in full and s != zero => s.prev in full
lemma First
    forall s in Slot: s in full => zero in full
proof First
    from Below(s)
    induction on s
"""

Evaluator, Signature, Planner = evaluate.SymbolicEvaluator, values.Signature, obligations._Planner

FORMULAS = {
    "none_is_not_least": fault(OFFERS, evaluate.less_or_equal, "t.and_(q, less_or_equal(x, y))", "less_or_equal(x, y)"),
    "domain_is_ignored": fault(OFFERS, Evaluator.member, "self.contains(binder.domain, env)(value)", "t.TRUE"),
    "none_equals_all": fault(OFFERS, Signature.equal, "t.iff(some_a, some_b)", "t.implies(some_a, some_b)"),
    "range_lacks_its_end": fault(OFFERS, Signature.within_ranges_formula, "t.le(value, self", "t.lt(value, self"),
    "range_is_not_checked": fault(
        OFFERS, transitions._PathTranslator.translate_assignment, "if has_range(", "if False and has_range("
    ),
    "unwrap_is_total": fault(
        OFFERS, definedness._root_operation_conditions, "e.option_value(expr.operand, env).some", "t.TRUE"
    ),
    "or_guards_like_and": fault(
        OFFERS, definedness._short_circuit_conditions, "t.not_(value) if until else value", "value"
    ),
    "clause_is_taken_as_total": fault(OFFERS, Analysis.is_total_root, "_ALWAYS_DEFINED.has_root(expr)", "True"),
    "negated_iff": fault(OFFERS, normal_forms.negation_normal_form, "t.or_(a, b), t.or_", "a, t.or_"),
    "else_ends_the_step": fault(
        OFFERS, _SymbolicExecutor.execute_choice, "choice.otherwise + rest", "choice.otherwise"
    ),
    "check_assumes_later_guards": fault(
        STEPS,
        transitions.translate_transition,
        "tuple(translator.checks)",
        "tuple(replace(each, facts=tuple(translator.facts)) for each in translator.checks)",
    ),
    "first_assignment_wins": fault(
        STEPS, transitions._PathTranslator.translate_assignment, " and previous[0] == expr", ""
    ),
    "definition_reads_old_state": fault(
        STEPS, _SymbolicExecutor._inline_calls_reading, "e.name) & written", "e.name) <= written"
    ),
    "choices_share_a_symbol": fault(
        STEPS, transitions._PathTranslator.add_parameter, "(binder.name, count,", "(binder.name, 1,"
    ),
    "append_loses_the_item": fault(
        STEPS, Evaluator.translate_sequence_operation, "t.eq(p, last)", "t.eq(p, whole.length)"
    ),
    "frame_is_too_large": fault(STEPS, Planner.is_untouched, "path.writes.isdisjoint(", "not path.writes.issubset("),
    "initial_value_is_zero": fault(
        STEPS,
        Planner.set_initial_value,
        "self.e.value(v.initial, self.pre_state_env)",
        "t.integer(0) if isinstance(v.type, ty.Range) else self.e.value(v.initial, self.pre_state_env)",
    ),
    "opposite_threshold": fault(VOTES, thresholds.LevelClaim.negated, "(1, {ONE: 1})", "(2, {ONE: 1})"),
    "one_element_too_many": fault(
        VOTES + "assume size(Node) > 1\n", facts.FactSearch.lower_bound_fact, "range(number)", "range(number + 1)"
    ),
    "fact_about_sizes": fault(
        VOTES, facts.CountingFact.formula.fget, "t.implies(passing, self.conclusion)", "self.conclusion"
    ),
    "all_quorums_meet": fault(
        QUORUMS, quorums.quorum_intersection_axioms, "ty.Quorum(other)", "ty.Quorum(family.name)"
    ),
    "min_is_max": fault(NEWEST, choices._is_extreme_formula, 'limit.kind == "max"', 'limit.kind == "min"'),
    "induction_assumes_the_goal": fault(
        HINTED, proof_hints.HintApplier._induction_hypothesis, "is_less = t.FALSE", "is_less = t.TRUE"
    ),
    "instance_lacks_its_premise": fault(
        HINTED,
        proof_hints.HintApplier._instantiate_clause,
        "t.implies(only(env), e.truth(clause, env))",
        "t.and_(only(env), e.truth(clause, env))",
    ),
}

TEXT = {
    "order_is_reversed": fault(OFFERS, smtlib._TermPrinter._write_comparison, "{a} {b})", "{b} {a})"),
    "witness_is_universal": fault(
        QUORUMS, normal_forms._flatten_clauses, 'case "forall":', 'case "forall" | "exists":'
    ),
    "minus_for_plus": fault(STEPS, smtlib._TermPrinter._write_term_uncached, '"add": "+"', '"add": "-"'),
}
"""These change only the text for the solver."""
