"""Guesses for lemmas that say who ends a wait: while a lock is taken, some process is at a label that holds it.

A proof needs them to find a helpful step. The search for lemmas would not propose them, since they have `exists`.
"""

from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from functools import reduce
from operator import or_

from quorate.infer.rankings import formulas as f
from quorate.infer.rankings.candidates import Candidate
from quorate.infer.rankings.condition import moves_around
from quorate.infer.rankings.sample import UNMEASURABLE, Sample
from quorate.language import ir
from quorate.language.analyses.expressions import conjuncts
from quorate.language.control_paths import Guard, control_paths_of
from quorate.language.ir import build
from quorate.language.traverse import free_uids, with_fresh_uids


def guess_holders(spec: ir.Spec, sample: Sample, candidates: list[Candidate]) -> Iterator[ir.Expr]:
    """For each guard about shared state, the labels that occur only while it is false, if one of them always does."""
    counters = defaultdict[tuple[tuple[ir.Binder, ...], ir.Expr], dict[ir.Expr, int]](dict)
    for each in candidates:
        if each.is_label and isinstance(test := each.condition, ir.Binary) and test.operator == "==":
            closed = build.quantified("exists", each.binders, test) if each.binders else test
            with suppress(*UNMEASURABLE):
                if each.binders and not free_uids(closed):
                    counters[each.binders, test.left][test] = moves_around(sample, closed)[0]
    for guard in _shared_guards(spec) if counters else ():
        with suppress(*UNMEASURABLE):
            blocked = sample.all & ~moves_around(sample, guard)[0]
            for (names, _), labels in counters.items():
                holding = {test: moves for test, moves in labels.items() if moves and not moves & ~blocked}
                if holding and reduce(or_, holding.values()) == blocked:
                    holder = build.quantified("exists", names, build.any_of([*holding]))
                    yield with_fresh_uids(build.compare(f.negate(guard), "=>", holder))


def _shared_guards(spec: ir.Spec) -> list[ir.Expr]:
    """The conditions of fair steps that are the same for all parameters."""
    paths = (path for action in spec.actions if action.fairness for path in control_paths_of(spec, action))
    parts = (x for path in paths for item in path.items if isinstance(item, Guard) for x in conjuncts(item.condition))
    return [*dict.fromkeys(part for part in parts if not free_uids(part))]
