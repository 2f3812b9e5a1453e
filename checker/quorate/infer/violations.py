"""The search for a run that violates a property. No lemma helps against one, so this search comes first."""

from collections.abc import Callable, Collection, Iterator
from dataclasses import replace

from quorate.check.engines import engine
from quorate.language import ir
from quorate.search.options import Options
from quorate.search.short_checks import try_instance
from quorate.support.budget import stop_for
from quorate.verdict import Verdict

_CLAIMS = ("invariant", "lemma", "step")


class RunFinder:
    """Explores the instances of a spec. `tick` is called now and then, and may raise an exception to end the search."""

    def __init__(self, spec: ir.Spec, tick: Callable[[], None]) -> None:
        self.spec, self.tick = spec, tick
        self.complete: set[tuple[str, str]] = set()
        """Pairs of an instance and a property that is decided in it."""

    def find_violation(self, suspects: Collection[str], ignored: Collection[str], states: int) -> Verdict | None:
        """A verdict with violations, from the first instances that have so many states together.

        Only a property with an unproved obligation can be the first to become false in a run, so these `suspects` are
        tested first. The verdict has all other violations in the same states too, except of the `ignored` lemmas.
        """
        claims = [p.name for p in self.spec.properties if p.kind in _CLAIMS and p.name not in ignored]
        left = states
        for decl in self.spec.instances:
            wanted = [name for name in claims if name in suspects and (decl.name, name) not in self.complete]
            if left <= 0 or not (wanted or (decl.name, "") not in self.complete):
                continue
            found = self._check_instance(decl, wanted, states)
            if found is not None and found.violations:
                return found if wanted == claims else self._check_instance(decl, claims, states)
            if found is not None:
                left -= found.census.states
                self.complete.update((decl.name, name) for name in ("", *wanted) if not found.cut)
        return None

    def range_error_lines(self, states: int) -> Iterator[int]:
        """The line of a range error in the first instance with a constraint, if that is taken away."""
        for decl in [each for each in self.spec.instances if each.constraints][:1]:
            found = self._check_instance(replace(decl, constraints=()), [], states)
            yield from (
                p.place.line for p in (found.violations if found is not None else ()) if p.kind == "range" and p.place
            )

    def _check_instance(self, decl: ir.InstanceDecl, names: list[str], states: int) -> Verdict | None:
        """The verdict about these properties, or None if the instance has an error."""
        decl, options = replace(decl, only=tuple(names), expected=()), Options(states=states, stop_at_first=False)
        found = try_instance(self.spec, decl, options, engine("auto"), lambda _: self.tick())
        if found is not None and found.cut == "time":  # not by a limit of this search
            raise stop_for(found.cut)
        return found
