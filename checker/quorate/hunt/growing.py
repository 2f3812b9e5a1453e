"""Instances with more elements, in which a hunt can find what the declared ones are too small for."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import islice

from quorate.interpret.instance import instantiate
from quorate.interpret.metered import instantiate_metered
from quorate.language import ir
from quorate.language.analyses.sizes import all_sizes, with_sizes
from quorate.language.syntax.idioms import unused_names
from quorate.source import SpecError
from quorate.support.work import PER_SECOND, Meter, TooCostly
from quorate.verdict.notes import Note, note_text

LISTING_WORK = 10 * PER_SECOND


@dataclass
class AllowedSizes:
    """The sizes that the assumptions of a spec allow."""

    spec: ir.Spec
    listing_work: int = LISTING_WORK
    """The most work to list the values of the constants for new sizes. No time limit interrupts this list."""
    _too_large: list[dict[str, int]] = field(default_factory=list, init=False)

    def grow_instance(self, decl: ir.InstanceDecl, more: Mapping[str, int] | None = None) -> ir.InstanceDecl:
        """Return the instance with `more` elements where the assumptions allow it.

        The default is one more of each kind.
        """
        for name, size in sorted(all_sizes(self.spec, decl).items(), key=lambda name_and_size: name_and_size[1]):
            added = 1 if more is None else more.get(name, 0)
            larger = with_sizes(decl, {name: size + added})
            decl = larger if added and self.is_allowed(larger) else decl
        return decl

    def is_allowed(self, decl: ir.InstanceDecl) -> bool:
        """Whether the instance satisfies the assumptions, and has no other error. See also `listing_work`."""
        sizes = all_sizes(self.spec, decl)
        with suppress(SpecError):
            if any(sizes == all_sizes(self.spec, declared) for declared in self.spec.instances):
                return bool(instantiate(self.spec, decl))
            if not any(
                all(sizes.get(name, 0) >= n for name, n in large_sizes.items()) for large_sizes in self._too_large
            ):
                with suppress(TooCostly):
                    return bool(instantiate_metered(self.spec, decl, {}, Meter(self.listing_work), self.listing_work))
                self._too_large.append(sizes)
        return False


def second_element_advice(spec: ir.Spec, grown: Sequence[tuple[str, int]]) -> Iterator[str]:
    """Yield a note if all that has `grown` is a sort with one element, of which the real system may have only one."""
    for name in (sort.name for sort in spec.sorts if [*grown] == [(sort.name, 2)]):
        a, b = islice(unused_names(spec.source), 2)
        formula = f"forall {a} in {name}, {b} in {name}: {a} == {b}"
        assumption = f"assume {formula}"
        if any(role.name == name for role in spec.roles):
            assumption = f"single role {name}"
        advice = f"this run has a second {name}. If there is only one, say so: `{assumption}`"
        yield note_text(Note("", advice, formula))
