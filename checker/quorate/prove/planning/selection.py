"""A part of a proof: the obligations that `--only` selects, and what their results mean for the properties.

The hypotheses of these obligations are not proved in the same run, so no property is reported to hold.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase

from quorate.language import ir
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.source import Diagnostic, SpecError, did_you_mean
from quorate.verdict import Assurance, ProofGraph, PropertyResult, Status, Verdict
from quorate.verdict.notes import gap_note


def may_select(patterns: Sequence[str], p: ir.Property) -> bool:
    """Whether the obligations of the property must be planned. Without patterns, all are."""
    names = (p.name, *(f"{p.name}.{i + 1}" for i in range(len(p.clauses))))
    return not patterns or any(
        "*" in pattern
        or pattern.startswith(p.name)
        or any(fnmatchcase(name, pattern.partition(" by ")[0]) for name in names)
        for pattern in map(_normalize_spaces, patterns)
    )


def _normalize_spaces(pattern: str) -> str:
    return " ".join(pattern.split())


def select_obligations(plan: ProofPlan, patterns: Sequence[str], shown_name: Callable[[str], str] = str) -> ProofPlan:
    """Return the plan with only the obligations that match a pattern.

    A pattern that matches no property is compared with the `shown_name` of each label. Raises SpecError (Q0904) for a
    pattern that selects none.
    """
    labels = {o: shown_name(o.name) for o in plan.obligations}
    chosen: set[Obligation] = set()
    for pattern in patterns:
        matching = [o for o, name in labels.items() if _matches(_normalize_spaces(pattern), o, name)]
        label = _normalize_spaces(pattern).replace("[", "[[]")  # the brackets of a label enclose its branch
        matching = matching or [o for o, name in labels.items() if fnmatchcase(name, label)]
        if not matching:
            raise SpecError([_no_match_diagnostic(plan, pattern)])
        chosen.update(matching)
    return replace(plan, obligations=tuple(o for o in plan.obligations if o in chosen))


def _matches(pattern: str, o: Obligation, label: str = "") -> bool:
    """Whether the pattern is the `label` of the obligation, or has the form `PROPERTY` or `PROPERTY by STEP`.

    `CLAUSE is defined` selects this claim about the initial states and about each step.
    """
    name, by, step = pattern.partition(" by ")
    names = (o.subject, f"{o.subject}.{o.clause + 1}")
    steps = (o.action, o.action.rpartition(".")[2]) if o.action else ()
    if any(fnmatchcase(candidate, name) for candidate in names) and (
        not by or any(fnmatchcase(s, step) for s in steps)
    ):
        return True
    return pattern == label or (pattern.endswith(" is defined") and label.startswith(f"{pattern} "))


def _no_match_diagnostic(plan: ProofPlan, pattern: str) -> Diagnostic:
    name, by, step = pattern.partition(" by ")
    if by and any(_matches(name, o) for o in plan.obligations):
        hint = did_you_mean(step, {o.action.rpartition(".")[2] for o in plan.obligations if _matches(name, o)})
    else:
        hint = did_you_mean(name, [p.name for p in plan.spec.claims if p.name != name])
    message = f"`--only {pattern}` selects no obligation of {plan.spec.name}"
    return Diagnostic("Q0904", message, hint=hint or "`quorate prove --list` prints the obligations")


def verdict_for_selection(verdict: Verdict, patterns: Sequence[str]) -> Verdict:
    """Return the verdict about the selected obligations, from one that treats them as the whole proof."""
    about = {o.property for o in verdict.obligations}
    unproved = {o.property for o in verdict.obligations if o.status is not Status.HOLDS}
    needs = tuple(need for need in (verdict.graph or ProofGraph()).needs if need[0] in about)

    def result(p: PropertyResult) -> PropertyResult:
        if p.name in unproved:
            return p
        premises = ", ".join(dict(needs).get(p.name, ()))
        message = "its selected obligations hold" + (f", assuming {premises}" if premises else "")
        return replace(p, status=Status.UNKNOWN, message=message)

    assurance = Assurance.VIOLATED if verdict.violations else Assurance.INCONCLUSIVE if unproved else Assurance.SELECTED
    return replace(
        verdict,
        assurance=assurance,
        properties=tuple(result(p) for p in verdict.properties if p.name in about),
        reason=verdict.reason if unproved else "",
        graph=ProofGraph(needs),
        notes=(gap_note(f"only the obligations of {', '.join(f'`{p}`' for p in patterns)} were tried"),),
    )
