"""A part of a proof: the obligations that `--only` selects, and what their results mean for the properties.

The hypotheses of these obligations are not proved in the same run, so no property is reported to hold.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from fnmatch import fnmatchcase

from quorate.language import ir
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.source import Diagnostic, SpecError, did_you_mean
from quorate.verdict import Assurance, ProofGraph, PropertyResult, Status, Verdict


def may_select(patterns: Sequence[str], p: ir.Property) -> bool:
    """Whether the obligations of the property must be planned. Without patterns, all are."""
    names = (p.name, *(f"{p.name}.{i + 1}" for i in range(len(p.clauses))))
    return not patterns or any(
        "*" in pattern
        or pattern.startswith(p.name)
        or any(fnmatchcase(name, pattern.partition(" by ")[0]) for name in names)
        for pattern in map(_tidy, patterns)
    )


def _tidy(pattern: str) -> str:
    return " ".join(pattern.split())


def selected(plan: ProofPlan, patterns: Sequence[str]) -> ProofPlan:
    """The plan with the obligations that match a pattern. Raises SpecError (Q0904) for a pattern that selects none.

    A pattern with `*` that matches no property is compared with the labels.
    """
    chosen: set[Obligation] = set()
    for pattern in patterns:
        found = [o for o in plan.obligations if _matches(_tidy(pattern), o)]
        label = _tidy(pattern).replace("[", "[[]")  # the brackets of a label enclose its branch
        found = found or [o for o in plan.obligations if fnmatchcase(o.name, label)]
        if not found:
            raise SpecError([_no_match(plan, pattern)])
        chosen.update(found)
    return replace(plan, obligations=tuple(o for o in plan.obligations if o in chosen))


def _matches(pattern: str, o: Obligation) -> bool:
    """Whether the pattern is the label of the obligation, or has the form `PROPERTY` or `PROPERTY by STEP`.

    `CLAUSE is defined` selects this claim about the initial states and about each step.
    """
    name, by, step = pattern.partition(" by ")
    names = (o.subject, f"{o.subject}.{o.clause + 1}")
    steps = (o.action, o.action.rpartition(".")[2]) if o.action else ()
    if any(fnmatchcase(each, name) for each in names) and (not by or any(fnmatchcase(s, step) for s in steps)):
        return True
    return pattern == o.name or (pattern.endswith(" is defined") and o.name.startswith(f"{pattern} "))


def _no_match(plan: ProofPlan, pattern: str) -> Diagnostic:
    name, by, step = pattern.partition(" by ")
    if by and any(_matches(name, o) for o in plan.obligations):
        hint = did_you_mean(step, {o.action.rpartition(".")[2] for o in plan.obligations if _matches(name, o)})
    else:
        hint = did_you_mean(name, [p.name for p in plan.spec.claims if p.name != name])
    message = f"`--only {pattern}` selects no obligation of {plan.spec.name}"
    return Diagnostic("Q0904", message, hint=hint or "`quorate prove --list` prints the obligations")


def as_part(found: Verdict, patterns: Sequence[str]) -> Verdict:
    """The verdict about the selected obligations, from one that treats them as the whole proof."""
    about = {o.property for o in found.obligations}
    unproved = {o.property for o in found.obligations if o.status is not Status.HOLDS}
    needs = tuple(each for each in (found.graph or ProofGraph()).needs if each[0] in about)

    def result(p: PropertyResult) -> PropertyResult:
        if p.name in unproved:
            return p
        premises = ", ".join(dict(needs).get(p.name, ()))
        message = "its selected obligations hold" + (f", assuming {premises}" if premises else "")
        return replace(p, status=Status.UNKNOWN, message=message)

    assurance = Assurance.VIOLATED if found.violations else Assurance.INCONCLUSIVE if unproved else Assurance.SELECTED
    return replace(
        found,
        assurance=assurance,
        properties=tuple(result(p) for p in found.properties if p.name in about),
        reason=found.reason if unproved else "",
        graph=ProofGraph(needs),
        notes=(f"only the obligations of {', '.join(f'`{p}`' for p in patterns)} were tried",),
    )
