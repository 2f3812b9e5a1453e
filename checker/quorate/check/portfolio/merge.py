"""The verdict of a portfolio. Each result in it is taken whole from the verdict of one engine."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from quorate.check.portfolio.members import Member
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.search.capabilities import Preserves
from quorate.search.problem import Options
from quorate.search.reporting.expectations import expectations
from quorate.verdict import Assurance, Contribution, Cut, PropertyResult, Status, Verdict
from quorate.verdict.agenda import Standing
from quorate.verdict.check import checklist

_UNIVERSAL = (Status.HOLDS, Status.UNREACHED)


class Contradiction(Exception):
    """Two engines have different results for a property, which means that one of them has a bug."""


def harmless(spec: ir.Spec) -> frozenset[str]:
    """The `reachable` properties that are always defined. A member stores the state for errors without them, too."""
    analysis = Analysis(spec)
    return frozenset(p.name for p in spec.properties if p.kind == "reachable" and all(map(analysis.total, p.clauses)))


@dataclass
class Results:
    """The verdicts of the members so far. The plain search, which ends last or not at all, is added by `merged`."""

    decl: ir.InstanceDecl
    options: Options
    wanted: tuple[PropertyResult, ...]
    parts: list[Verdict] = field(default_factory=list)
    harmless: frozenset[str] = frozenset()
    """The properties that a search can leave out without missing an error."""

    def add(self, member: Member, verdict: Verdict) -> None:
        """Keep what the member can establish, and the properties that it has left undecided."""
        believed = tuple(p for p in verdict.properties if p.status in member.statuses or p.status is Status.UNKNOWN)
        if not member.is_exhaustive:
            verdict = replace(verdict, assurance=Assurance.SAMPLED, error_free=None)
        self.parts.append(replace(verdict, properties=believed))

    @property
    def decided(self) -> dict[str, tuple[PropertyResult, Verdict]]:
        """The result of each property that is decided, with the verdict that it is from."""
        return _decided(self.parts)

    @property
    def has_liveness(self) -> bool:
        return any(p.kind == "liveness" for p in self.wanted)

    @property
    def has_failed(self) -> bool:
        """Whether there is a violation that ends the check."""
        return self.options.stop_at_first and self._is_unexpected

    @property
    def doubts(self) -> tuple[str, ...]:
        """The properties with a run that may violate them, if this ends the check. It cannot pass any more."""
        return tuple(p.name for part in self.parts for p in part.doubts if self.options.stop_at_first)

    @property
    def unevaluated(self) -> frozenset[str]:
        """The properties that may still hide an error, because no complete search has evaluated them."""
        evaluated = {p.name for part in self.parts if _is_complete(part) for p in part.properties}
        formulas = frozenset(p.name for p in self.wanted if p.kind not in ("deadlock", "liveness"))
        return formulas - self.harmless - evaluated

    @property
    def excludes_errors(self) -> bool:
        """Whether complete searches have evaluated all steps, and all properties that may hide an error."""
        return any(map(_is_complete, self.parts)) and not self.unevaluated

    @property
    def _is_unexpected(self) -> bool:
        return any(map(self._unexpected, self.parts))

    def _unexpected(self, part: Verdict) -> tuple[PropertyResult, ...]:
        """A member gets no `expect` lines, so its results are compared with them here."""
        compared = replace(part, expectations=expectations(self.decl, part.properties, 0, True, Preserves.NOTHING))
        entries = checklist(compared, self.options.known)
        return tuple(each.result for each in entries if each.result and each.standing is Standing.FAILED)

    @property
    def is_conclusive(self) -> bool:
        """Whether no error that is still to be found could change the outcome."""
        return self._is_unexpected or self.excludes_errors

    def merged(self, plain: Verdict, cut: Cut, reason: str, seconds: float) -> Verdict:
        """The verdict of all engines. `cut` and `reason` say why the work ended, in case that something is open.

        It is that of the plain search alone if no member has a verdict, or if it has ended by itself and none adds
        anything.
        """
        whole = replace(self, parts=[*self.parts, plain])
        taken = whole._taken(plain)
        if not (plain.cut and self.parts) and all(part is plain or part is None for _, part in taken):
            return replace(plain, seconds=seconds, cut=cut, reason=plain.reason and reason)
        results = tuple(result for result, _ in taken)
        shares = [(part, tuple(p.name for p, source in taken if source is part)) for part in (plain, *self.parts)]
        used = [part for part, names in shares if names]
        has_error = any(p.is_error for p in results)
        complete = [part for part in whole.parts if _is_complete(part) and not has_error]
        lead = (complete or [part for part in used if part.violations] or [plain])[-1]
        has_result = whole.is_conclusive or not plain.cut
        is_decided = has_result and all(p.name in whole.decided for p in self.wanted)
        # The plain search would have ended here, so the clock must not decide whether a member excludes errors.
        needs_plain = self.options.stop_at_first and _has_found_all(results)
        needs_plain |= self.has_liveness  # no member evaluates all of its formulas
        excluding = [part for part in complete if whole.excludes_errors and (part is plain or not needs_plain)]
        verdict = replace(
            lead,
            assurance=Assurance.INCONCLUSIVE,
            reason=reason,
            cut="" if (is_decided or whole.has_failed) and cut != "interrupted" else cut,
            properties=results,
            expectations=expectations(self.decl, results, 0, True, Preserves.NOTHING),
            seconds=seconds,
            is_large=plain.is_large,
            error_free=next((part.error_free for part in excluding if part.error_free), None),
            error_free_but_liveness=plain.error_free_but_liveness,
            notes=tuple(dict.fromkeys(note for part in (plain, *used, lead) for note in part.notes)),
            contributions=tuple(
                Contribution(part.engine, names, part.census, part.seed)
                for part, names in shares
                if names or (part.cut and part.census.states) or part is lead
            ),
        )
        is_new = any(p.name not in self.options.known for p in verdict.failures)
        if is_new or (is_decided and (verdict.failures or not complete)):
            return replace(verdict, assurance=Assurance.VIOLATED, reason="")
        return replace(verdict, assurance=Assurance.EXHAUSTIVE, reason="") if is_decided else verdict

    def _taken(self, plain: Verdict) -> list[tuple[PropertyResult, Verdict | None]]:
        """The result for each property and for an undefined operation, with the verdict that says something of it."""
        errors = [(p, part) for part in self.parts for p in part.properties if p.is_error][-1:]
        known: dict[str, tuple[PropertyResult, Verdict | None]] = {
            **{p.name: (p, None) for p in (*self.wanted, *plain.properties) if p.status is Status.UNKNOWN},
            **{p.name: (p, part) for part in self.parts for p in part.doubts},
            # No engine explores the states after an undefined step.
            **{name: each for name, each in self.decided.items() if not errors or each[0].status not in _UNIVERSAL},
        }
        return [*(known[p.name] for p in self.wanted), *errors]


def _has_found_all(results: Sequence[PropertyResult]) -> bool:
    """Whether each result is a run, and one of them is a violation."""
    return {p.status for p in results} - {Status.REACHED} == {Status.VIOLATED}


def _is_complete(part: Verdict) -> bool:
    """Whether the search has covered every reachable state."""
    is_exhaustive = Assurance.EXHAUSTIVE in (part.assurance, part.error_free)
    return is_exhaustive or any(p.status in _UNIVERSAL for p in part.properties)


def _decided(parts: Sequence[Verdict]) -> dict[str, tuple[PropertyResult, Verdict]]:
    """The shortest run wins, or else the later verdict: that of the plain search, or one about more properties."""
    found: dict[str, tuple[PropertyResult, Verdict]] = {}
    doubted = {p.name for part in parts for p in part.doubts}
    for part in parts:
        for result in (p for p in part.properties if p.status is not Status.UNKNOWN and not p.is_error):
            before, other = found.get(result.name, (result, part))
            if result.only_within_bounds and (before.status is Status.VIOLATED or result.name in doubted):
                continue  # the run goes beyond the bounds
            if before.status is not result.status:
                raise Contradiction(
                    f"the engines `{other.engine}` and `{part.engine}` differ on `{result.name}` in `{part.spec}`, "
                    f"instance `{part.instance}`. Use `--engine interpreter`"
                )
            if _steps(result) <= _steps(before):
                found[result.name] = result, part
    return found


def _steps(result: PropertyResult) -> int:
    return len(result.trace.steps) if result.trace and result.kind != "liveness" else 0
