"""Whether the solver can assume a formula in an interpretation. It is first lowered as for the solver."""

import itertools
from collections import Counter
from collections.abc import Iterable, Sequence
from functools import cache

from quorate.prove.counting import cells, sums
from quorate.prove.counting.differences import finite_set_counts, size_difference_laws
from quorate.prove.counting.first_order import SizeRemover, has_count
from quorate.prove.counting.thresholds import Threshold, free_variables, unknown_size
from quorate.prove.logic import choices
from quorate.prove.logic import terms as t
from quorate.prove.logic.normal_forms import negation_normal_form
from quorate.prove.logic.symbols import BoundName, CountingSymbol, LogicVariable, Uninterpreted
from quorate.prove.logic.terms import Choice, Term
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.validation.evaluator import TermEvaluator
from quorate.prove.validation.interpretation import Interpretation
from quorate.prove.validation.pinned import PinnedSolver
from quorate.prove.validation.samples import Sampler
from quorate.support.work import TooCostly

_LOWERING_COST = 9  # units of work for each subterm
_MAX_FAILED_CONFIRMATIONS, _WORK_PER_EXTRA_CONFIRMATION = (
    2,
    100_000,
)  # queries that may confirm nothing: at first, and one more after this much work


class FormulaChecker:
    """Evaluates the closed formulas of a plan after counting and negation normal form, with the axioms of `max`.

    Load a state into `interpretation` first. Close `solver` at the end. Methods raise TooCostly if they cannot tell.
    """

    def __init__(self, plan: ProofPlan, sampler: Sampler) -> None:
        self.plan, self.meter = plan, sampler.meter
        self.interpretation = Interpretation(
            sampler, plan.evaluator.signature.collection_sorts, plan.evaluator.signature.is_wide
        )
        self.evaluator = TermEvaluator(self.interpretation)
        self.solver = PinnedSolver(plan, self.interpretation)
        self.evaluator.sizes |= {unknown_size(count).symbol: (count, ()) for count in plan.constant_sets}
        self._failed_confirmations: Counter[Term] = Counter()
        self._lowered: dict[Term, tuple[Term, tuple[Threshold, ...], int]] = {}

    def holds(self, formula: Term) -> bool:
        """Whether the formula is true. The answer "false" is certain."""
        return self.find_true_alternative([[formula]]) is not None

    def find_true_alternative(self, alternatives: Iterable[Iterable[Term]]) -> int | None:
        """The position of the first alternative whose formulas are all true. The answer None is certain.

        If the evaluator could try only some integers or objects, the solver has to confirm that a formula is false.
        """
        unconfirmed = []
        for position, formulas in enumerate(alternatives):
            false = next((f for f in formulas if not self._evaluate_lowered(f)), None)
            if false is None:
                return position
            if not self.evaluator.is_exact:
                unconfirmed.append(false)
        if not all(map(self._is_confirmed_false, unconfirmed)):
            raise TooCostly
        return None

    def laws_of_sizes(self, goal: Term, facts: Sequence[Term]) -> list[list[Term]]:
        """The laws of each kind about the sizes and sums in the formulas. Their unknowns get their real values."""
        formulas, vocabulary = [goal, *facts], self.plan.vocabulary
        counting = [*cells.cell_laws(goal, facts, vocabulary, cells.CellLawDetail.ELEMENTS)]
        self.evaluator.sizes |= {
            unknown_size(x).symbol: (x, free_variables(x)) for x in sums.distinct_totals(formulas + counting)
        }
        of_sums = sums.sum_laws(goal, facts, vocabulary, sums.SumComparison.PAIRS)
        of_cells = map(sums.totals_as_integers, counting)
        return [
            found
            for kind in (size_difference_laws(finite_set_counts(formulas), vocabulary), of_sums, of_cells)
            if (found := [*kind])
        ]

    def _is_confirmed_false(self, formula: Term) -> bool:
        """Whether the solver confirms that a formula is false. It is asked about each formula once or twice."""
        if (
            self._failed_confirmations[formula] >= _MAX_FAILED_CONFIRMATIONS
            or self._failed_confirmations.total()
            >= _MAX_FAILED_CONFIRMATIONS + self.meter.spent // _WORK_PER_EXTRA_CONFIRMATION
        ):
            return False
        with self.meter.ignore_limit():
            is_false = self.solver.proves_false(formula)
        self._failed_confirmations[formula] += not is_false
        return is_false

    def _evaluate_lowered(self, formula: Term) -> bool:
        if formula not in self._lowered:
            self._lowered[formula] = self._lower_formula(formula)
        lowered, thresholds, size = self._lowered[formula]
        self.meter.spend(8 + size // 4)
        for threshold in thresholds:
            self._add_quorums(threshold)
        return bool(self.evaluator.value(lowered))

    def _lower_formula(self, formula: Term) -> tuple[Term, tuple[Threshold, ...], int]:
        """The formula in its last form before clauses, its thresholds, and its number of subterms."""
        t.require_closed(formula)
        parts = [*t.subterms(formula)]
        self.meter.spend(20 + _LOWERING_COST * len(parts))
        has_choices = any(isinstance(x.name, Choice) for x in parts)
        axioms = [a.formula for a in choices.choice_axioms(formula) if _is_extreme_axiom(a)] if has_choices else []
        self.meter.record_spent(3 * _LOWERING_COST * sum(1 for axiom in axioms for _ in t.subterms(axiom)))
        sizes = _RecordingSizeRemover(self.plan.vocabulary)
        sizes.evaluator = self.evaluator
        lowered = []
        for each in (formula, *axioms):
            counts = has_count(each)
            self.meter.record_spent(10 * _LOWERING_COST * len(parts) if counts else 0)
            lowered.append(negation_normal_form(sizes.remove_sizes(each) if counts else each))
        sorts = {v.sort for x in parts for v in x.bound}  # a fact about sizes mentions hidden sorts itself
        thresholds = (*sizes.thresholds, *(each for each in self.plan.thresholds if each.hidden_sort in sorts))
        return t.and_(*lowered), thresholds, len(parts)

    def _add_quorums(self, threshold: Threshold) -> None:
        """Give the hidden sort of a threshold its meaning: an element for each choice of nested levels."""
        sizes, tables, steps = self.interpretation.sizes, self.interpretation.tables, threshold.steps
        if threshold.hidden_sort in sizes:
            return
        count = (len(steps) + 1) ** sizes[threshold.sort]
        self.meter.spend(count * sizes[threshold.sort])
        bound = sum(factor * self.evaluator.value(x) for x, factor in threshold.bound)
        passes = tables[CountingSymbol("passes", threshold.key)]
        levels = [tables[CountingSymbol("level", threshold.key, i)] for i in range(len(steps))]
        for quorum, heights in enumerate(itertools.product(range(len(steps) + 1), repeat=sizes[threshold.sort])):
            for element, height in enumerate(heights):
                for level in levels[:height]:
                    level[quorum, element] = True
            if sum(sum(steps[:height]) for height in heights) >= bound:
                passes[quorum,] = True
        sizes[threshold.hidden_sort] = count


class _RecordingSizeRemover(SizeRemover):
    """Tells the evaluator which count each unknown integer stands for."""

    evaluator: TermEvaluator

    def replace_with_unknown(self, size: Term) -> Term:
        found = super().replace_with_unknown(size)
        self.evaluator.sizes[found.symbol] = size, found.args
        return found


def _is_extreme_axiom(axiom: choices.Axiom) -> bool:
    """Whether the axiom is about `max` or `min`. The others say that each set has an object, but few are listed."""
    return not any(map(choices.is_representative, axiom.triggers))


def abstract_arbitrary_values(formula: Term) -> tuple[tuple[Term, ...], Term] | None:
    """Variables for the arbitrary values of hints, and the formula with them.

    None if no variable can stand for one: it is a set, map or sequence, or a part of the definition of a choice.
    """
    named = [x for x in t.subterms(formula) if _is_arbitrary(x)]
    variables = {x: t.var(LogicVariable("v", -1 - i), x.sort) for i, x in enumerate(named) if not x.args}

    @cache
    def replaced(x: Term) -> Term:
        return variables.get(x) or t.rebuild(x, tuple(map(replaced, x.args)))

    found = replaced(formula) if variables else formula
    return None if any(map(_is_arbitrary, t.subterms(choices.with_axioms(found)))) else ((*variables.values(),), found)


def _is_arbitrary(x: Term) -> bool:
    return isinstance(x.name, Uninterpreted) and isinstance(x.name.owner, BoundName)
