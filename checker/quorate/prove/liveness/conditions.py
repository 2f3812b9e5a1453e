"""Liveness properties that cannot be proved, with the reason: conditions that are checked before any obligation."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analysis import conjuncts
from quorate.language.endless import parts
from quorate.language.traverse import everything, subterms
from quorate.prove.liveness.claim import Claim
from quorate.prove.liveness.finiteness import Finiteness
from quorate.prove.obligations import ProofPlan


def obstacle(plan: ProofPlan, property_: ir.Liveness, known: Mapping[str, Claim]) -> str:
    """The reason why the property cannot be proved, as a sentence without a full stop; empty if there is none."""
    return next(_obstacles(plan, property_, known), "")


def _obstacles(plan: ProofPlan, property_: ir.Liveness, known: Mapping[str, Claim]) -> Iterator[str]:
    claim, network = known.get(property_.name), plan.spec.network
    for clause in property_.clauses:
        if clause.taken:
            yield "proofs do not support `taken`; `quorate check` decides it for an instance"
        if clause.initially is not None and (clause.premise is not None or clause.form == "always"):
            yield "proofs support `initially` only before `eventually`; `quorate check` decides it for an instance"
    if claim is None:
        yield "it has no `proof` with `decreases`; `--suggest` looks for a ranking"
        return
    if network is not None and network.fair:
        # In the monotonic message set, a fair handler would also receive a message that was sent once and lost.
        yield "proofs of liveness do not support a `fair lossy` network; `quorate check` decides it for an instance"
    if network is not None and (network.kind != "set" or network.abstract):
        # A fair run of the declared network need not be a fair run of the monotonic message set.
        yield "proofs of liveness need `network lossy, duplicating, reordering`"
    finiteness = Finiteness(plan.spec)
    yield from _infinite_sets(finiteness, claim.ranking)
    yield from _last_elements(finiteness, property_)
    if claim.ranking.strong is not None:
        yield from _source(claim, claim.ranking.strong, known)


def _infinite_sets(finiteness: Finiteness, ranking: ir.Ranking) -> Iterator[str]:
    """The reasons why a set of the ranking may be infinite. Obligations show that integers have bounds."""
    for each in (*ranking.sets, *(ir.RankingSet((hint.least,), None, hint.span) for hint in ranking.least)):
        for binder in each.binders:
            if any(_is_endless(finiteness, part) for part in _composite(finiteness.spec, binder.type)):
                yield f"`{binder.name}` has infinitely many possible values, so its set may be infinite"
        for binder in finiteness.unbounded(each.binders, each.where):
            order = finiteness.orders_in(binder.type)[0]
            yield (
                f"the set in line {each.span.line} may be infinite, since {order} has no end; bound `{binder.name}` "
                f"from above, and if runs use only finitely many elements of {order}, state this with `assuming`"
            )


def _last_elements(finiteness: Finiteness, property_: ir.Liveness) -> Iterator[str]:
    """The formulas that need a last element of an order. A proof would use it, although there is none."""
    spec = finiteness.spec
    proved = tuple(p for p in spec.properties if p.kind not in ("reachable", "terminal"))
    ranking = tuple(each for each in spec.rankings if each.name == property_.name)
    steps = (spec.actions, spec.procedures)
    for part in _inlined(finiteness, (spec.variables, spec.initially, steps, proved, property_, ranking)):
        if isinstance(part, ir.Extreme) and part.kind == "max" and finiteness.unbounded((part.binder,), part.where):
            for order in finiteness.orders_in(part.key.type):
                yield f"`max` in line {part.span.line} may have no value, since {order} has no end; bound its elements"
    assumed = (
        *property_.assumed,
        *spec.initially,
        *(clause for p in proved if p.kind == "assume" for clause in p.clauses),
    )
    for part in (part for formula in assumed for part in conjuncts(finiteness.inlined(formula))):
        if isinstance(part, ir.Quantified) and part.kind == "forall" and part.where is None:
            loose = finiteness.unbounded(part.binders, part.body)
            for binder in (b for b in part.binders if b.domain is None and b not in loose):
                for order in finiteness.orders_in(binder.type):
                    yield f"line {part.span.line} assumes that {order} has an end; bound the elements that runs use"


def _inlined(finiteness: Finiteness, roots: object) -> Iterator[object]:
    """Everything in these parts of the spec, and in the definitions that they use, with the arguments in place."""
    for part in everything(roots):
        yield from subterms(finiteness.inlined(part)) if isinstance(part, ir.Call) else (part,)


def _composite(spec: ir.Spec, type_: ty.Type) -> Iterator[ty.Type]:
    """The types of the sets, quorums, maps and sequences in a value. Conditions can bound only the other parts."""
    return (part for part in parts(spec, type_) if isinstance(part, ty.Set | ty.Map | ty.Seq | ty.Quorum))


def _is_endless(finiteness: Finiteness, type_: ty.Type) -> bool:
    """Whether there are infinitely many values. Integers in a composite value may be outside of their range."""
    spec = finiteness.spec
    found = [*parts(spec, type_)]
    found += [family.of for family in spec.quorums if ty.Quorum(family.name) in found]
    return any(isinstance(part, ty.Int | ty.Range | ty.Queue) or finiteness.orders_in(part) for part in found)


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
