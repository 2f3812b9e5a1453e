"""Liveness properties that cannot be proved, with the reason: conditions that are checked before any obligation."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import assert_never

from quorate.language import ir
from quorate.language import types as ty
from quorate.prove.liveness.claim import Claim
from quorate.prove.obligations import ProofPlan


def obstacle(plan: ProofPlan, property_: ir.Liveness, known: Mapping[str, Claim]) -> str:
    """The reason why the property cannot be proved, as a sentence without a full stop; empty if there is none."""
    return next(_obstacles(plan, property_, known), "")


def _obstacles(plan: ProofPlan, property_: ir.Liveness, known: Mapping[str, Claim]) -> Iterator[str]:
    claim, network = known.get(property_.name), plan.spec.network
    if claim is None:
        yield "it has no `proof` with `decreases`; `--suggest` looks for a ranking"
        return
    if network is not None and (network.kind != "set" or network.abstract):
        # A fair run of the declared network need not be a fair run of the monotonic message set.
        yield "proofs of liveness need `network lossy, duplicating, reordering`"
    ranking = claim.ranking
    for binder in (*(b for each in ranking.sets for b in each.binders), *(hint.least for hint in ranking.least)):
        if any(_is_endless(plan, part) for part in _composite(plan, binder.type)):
            yield f"`{binder.name}` has infinitely many possible values, so its set may be infinite"
    if ranking.strong is not None:
        yield from _source(claim, ranking.strong, known)


def _composite(plan: ProofPlan, type_: ty.Type) -> Iterator[ty.Type]:
    """The types of the sets, quorums, maps and sequences in a value. The obligations limit only the other parts."""
    match type_:
        case ty.Option(item):
            yield from _composite(plan, item)
        case ty.Record() | ty.Message():
            for _, field in plan.evaluator.signature.fields(type_):
                yield from _composite(plan, field)
        case ty.Set() | ty.Map() | ty.Seq() | ty.Quorum():
            yield type_


def _is_endless(plan: ProofPlan, type_: ty.Type) -> bool:
    """Whether there are infinitely many values. Integers in a composite value may be outside of their range."""
    match type_:
        case ty.Int() | ty.Range():
            return True
        case ty.Order(name):
            return name in plan.evaluator.stepped
        case ty.Quorum(name):
            return any(family.name == name and _is_endless(plan, family.of) for family in plan.spec.quorums)
        case ty.Option(item) | ty.Set(item) | ty.Bag(item):
            return _is_endless(plan, item)
        case ty.Record() | ty.Message():
            return any(_is_endless(plan, field) for _, field in plan.evaluator.signature.fields(type_))
        case ty.Map(key, value) | ty.Seq(key, value):
            return _is_endless(plan, key) or _is_endless(plan, value)
        case ty.Bool() | ty.Sort() | ty.Enum():
            return False
        case ty.Queue():
            return True
        case _:
            assert_never(type_)


def _source(claim: Claim, strong: ir.StrongStep, known: Mapping[str, Claim]) -> Iterator[str]:
    """The reasons why the other property does not show that the strongly fair step is enabled again and again."""
    source = known.get(strong.source)
    if source is None:
        yield f"`{strong.source}`, which it uses, has no `proof` with `decreases`"
    elif source.clause.premise is None:
        yield f"`{strong.source}` states `eventually`, which is true once; `by strong` needs `leads to`"
    elif missing := [name for name in source.liveness.excluded if name not in claim.liveness.excluded]:
        yield f"`{strong.source}` has the line `assuming no {missing[0]}`, which is missing here"
    if strong.action in claim.liveness.excluded:
        yield f"the line `assuming no {strong.action}` excludes the step that `by strong` uses"
