"""Warnings of TLC and SANY about parts of a model that check nothing, or that do not mean what they seem to."""

from collections.abc import Iterator, Mapping

from quorate.source import Diagnostic, Severity, Span
from quorate.tla.mistakes.changes import is_same_term
from quorate.tla.read.configuration import Word
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.constants import ConstantEvaluator
from quorate.tla.resolve.expressions import Expr, Level, Op, walk_reachable
from quorate.tla.resolve.model import Behaviour, Model, conjuncts

_PROGRESS = Op.EVENTUALLY, Op.LEADS_TO, Op.WEAK_FAIRNESS, Op.STRONG_FAIRNESS


def _warning(code: str, message: str, span: Span | None, hint: str, *notes: tuple[str, Span]) -> Diagnostic:
    return Diagnostic(code, message, span, hint, notes, Severity.WARNING)


def find_constant_invariants(invariants: Mapping[Word, Closure]) -> Iterator[Diagnostic]:
    for word, formula in invariants.items():
        if formula.level is Level.CONSTANT and not any(x.op is Op.UNSUPPORTED for x in _expressions(formula)):
            message = f"the invariant `{word.text}` reads no variable, so it says nothing about the states"
            hint = f"if it is about the constants, write `ASSUME {word.text}` in the module"
            yield _warning("Q1154", message, word.span, hint)


def find_idle_properties(behaviour: Behaviour, properties: Mapping[Word, Closure]) -> Iterator[Diagnostic]:
    """Yield a warning for each property that the specification assumes, or that needs fairness which it lacks."""
    for word, formula in properties.items():
        parts = [*conjuncts(formula)]
        if all(any(_is_same_formula(part, other) for other in behaviour.others) for part in parts):
            message = f"the specification assumes `{word.text}`, so this property cannot be violated"
            yield _warning("Q1155", message, word.span, "check what should follow from it, or take it out of there")
        elif not behaviour.others and any(map(_asks_for_progress, parts)):
            message = f"`{word.text}` asks for progress, but without fairness a run may stop in any state"
            hint = "name a `SPECIFICATION` with fairness, such as `Init /\\ [][Next]_vars /\\ WF_vars(Next)`"
            yield _warning("Q1156", message, word.span, hint)


def _is_same_formula(first: Closure, second: Closure) -> bool:
    a, b = first.unfold(), second.unfold()
    return (a.expr is b.expr and not a.expr.facts.free) or is_same_term(a, b)


def _asks_for_progress(formula: Closure) -> bool:
    whole = formula.unfold()
    if whole.op in (Op.AND, Op.FORALL, Op.ALWAYS) and not whole.expr.facts.recursions:
        return any(_asks_for_progress(part) for part in whole.parts if part.level is Level.TEMPORAL)
    return whole.op in _PROGRESS


def find_small_symmetry_sets(model: Model, symmetry: Closure) -> Iterator[Diagnostic]:
    values = ConstantEvaluator(model.order)
    for call in _expressions(symmetry):
        if not (call.span and call.op is Op.CALL and call.data.name == "Permutations" and call.args):
            continue
        if isinstance(items := values.value(Closure(call.args[0], {})), frozenset) and len(items) < 2:
            message = "this set has fewer than two elements, so its symmetry saves no states"
            yield _warning("Q1157", message, call.args[0].span, "give it more elements, or take it out of `SYMMETRY`")


def find_duplicate_names(model: Model) -> Iterator[Diagnostic]:
    for (name, ignored), used in model.root.duplicates.items():
        if ignored.text != used.text:
            message = f"two modules define `{name}` differently, and a module that has both ignores this definition"
            yield _warning("Q1159", message, ignored, "rename or delete one of them", ("it uses this one", used))


def _expressions(formula: Closure) -> Iterator[Expr]:
    return (part for part in walk_reachable([formula.expr]) if isinstance(part, Expr))
