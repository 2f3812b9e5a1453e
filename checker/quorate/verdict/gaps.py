"""The list of what a verdict does not cover. Each report shows this list, and does not choose its own caveats.

Most gaps follow from the fields of the verdict. An engine adds any other as a `gap_note`.
"""

from collections.abc import Iterator

from quorate.bounds import Bound, Constraint, Limit, parse_bound
from quorate.support.plurals import count
from quorate.verdict.check import Verdict
from quorate.verdict.notes import is_gap_note
from quorate.verdict.outcome import Assurance


def list_gaps(verdict: Verdict) -> tuple[str, ...]:
    """Return a phrase for each limit of a verdict, besides the sizes of its instance and the reason for `unknown`."""
    gaps = (
        verdict.size_limit,
        verdict.assumption,
        *property_gaps(verdict),
        *proof_gaps(verdict),
        open_run_gap(verdict),
        *(translation.sentence for translation in verdict.stale_translations),
        *_search_gaps(verdict),
        *_vacuous_premises(verdict),
        *filter(is_gap_note, verdict.notes),
    )
    return tuple(dict.fromkeys(map(str, filter(None, gaps))))


def property_gaps(verdict: Verdict) -> Iterator[str]:
    """Yield the limits of properties that hold, such as liveness that is vacuous or only within the bounds."""
    names_by_message: dict[str, list[str]] = {}
    for result in verdict.qualified:
        names_by_message.setdefault(result.message, []).append(result.name)
    yield from (f"{', '.join(names)}: {message}" for message, names in names_by_message.items())


def proof_gaps(verdict: Verdict) -> Iterator[str]:
    """Yield the properties that a proof leaves out, and what a check can still find wrong."""
    if verdict.left_out:
        yield f"not proved: {', '.join(item.name for item in verdict.left_out)}"
    if verdict.scope and verdict.scope.uncovered and verdict.assurance is not Assurance.VIOLATED:
        yield f"not covered: {', '.join(verdict.scope.uncovered)}"


def open_run_gap(verdict: Verdict) -> str:
    names = ", ".join(run.name for run in verdict.open_runs)
    return names and f"a run may violate {names}"


def _search_gaps(verdict: Verdict) -> Iterator[str]:
    """Yield the runs that a search has left out."""
    if verdict.skips_errors:
        yield "not all errors were looked for, because of `allow unchecked errors`"
    if verdict.assurance is Assurance.VIOLATED:  # bounds do not invalidate a counterexample
        return
    if verdict.assurance is Assurance.SAMPLED:
        yield "only a sample of the runs is covered"
    if verdict.assurance is Assurance.BOUNDED:
        yield f"runs of more than {count(verdict.depth_bound or 0, 'step')} are not covered"
    if verdict.depth_limit:
        yield f"runs that are longer than `{verdict.depth_limit}` allows are not covered"
    for name, states in verdict.census.bounds:
        if states:
            yield _describe_reached_bound(parse_bound(name), states, verdict)


def _describe_reached_bound(bound: Bound, states: int, verdict: Verdict) -> str:
    where = "disabled steps" if verdict.census.reduced else f"disabled steps in {count(states, 'state')}"
    if isinstance(bound, Constraint):
        return f"the constraint `{bound.text}` {where}; runs that leave it are not covered"
    if isinstance(bound, Limit):
        return f"the limit {bound} {where}; runs with more are not covered"
    size = dict(verdict.sizes).get(bound.order)
    reach = f"; runs that need more than {size} are not covered" if size else ""
    return f"the bound of {bound.order} {where}{reach}"


def _vacuous_premises(verdict: Verdict) -> Iterator[str]:
    for clause in verdict.census.vacuous:
        at = f" ({clause.place.location})" if clause.place else ""
        yield f"vacuous: the left side of `{clause.text}` was never true{at}"
