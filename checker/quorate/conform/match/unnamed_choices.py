"""Choices that a trace leaves open, and whether an instance has enough unnamed elements for them.

If steps only compare elements, then a few choices of single ones behave alike in all larger instances. If steps can see
the distance between elements of an order, then no choice must reach its end.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterator, Mapping

from quorate.conform.stepping.single_step import TakenStep
from quorate.conform.stepping.trace_values import elements_in, sorts_in
from quorate.interpret.domains import Domains
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import binders, computed_binders, walk_with_callees


class UnnamedChoices:
    """`slack` has the number of unnamed elements of each sort and order that can grow."""

    def __init__(self, domains: Domains, slack: Mapping[str, int]) -> None:
        self._domains, self._slack = domains, slack
        self._offered: set[ty.Type] = set()
        self._taken: dict[str, set[Hashable]] = defaultdict(set)  # the choices that can take an unnamed element
        self._at_end: set[str] = set()

    def note_enumerated(self, type_: ty.Type) -> None:
        """Record that a step has tried all values of a type."""
        self._offered.add(type_)

    def note_initial_choice(self, name: str, type_: ty.Type) -> None:
        """Record that a constant or variable begins with any value."""
        self.note_enumerated(type_)
        for i, part in enumerate(ty.types_in(type_, self._domains.spec)):
            if isinstance(part, ty.Sort | ty.Order):
                self._note_element((name, i), part.name, self._domains.sizes[part.name] - 1)

    def note_step(self, done: TakenStep, position: int) -> None:
        """Record a step at a position in its run."""
        for k, (binder, value) in enumerate(done.taken.choices):
            if binder.domain is None:
                for i, (name, element) in enumerate(elements_in(self._domains, binder.type, value)):
                    self._note_element((position, k, i), name, element)

    def _note_element(self, choice: Hashable, name: str, element: int) -> None:
        if (above := self._domains.sizes[name] - 1 - element) < self._slack.get(name, 0):
            self._taken[name].add(choice)
            if not above:
                self._at_end.add(name)

    def scarce_sorts(self) -> set[str]:
        """The sorts and orders of which more elements can allow other runs."""
        spec = self._domains.spec
        uses = {(type_.name, counts) for type_, counts in _types_with_distances(spec) if isinstance(type_, ty.Order)}
        found = {n for n in self._at_end if (n, False) in uses or 2 * len(self._taken[n]) > self._slack[n]}
        for part in (part for type_ in self._offered for part in ty.types_in(type_, spec)):
            if isinstance(part, ty.Set | ty.Map | ty.Seq) or (ty.show(part), True) in uses:
                found |= sorts_in(part, spec)
        return found


def _types_with_distances(spec: ir.Spec) -> Iterator[tuple[ty.Type, bool]]:
    """The types in which steps can see distances, each with whether it is by a count, which has no bound."""
    for part in walk_with_callees(spec, (spec.variables, spec.initially, spec.actions)):
        match part:
            case ir.Size(ir.Node(type=ty.Set(type_))) | ir.Fold(binders=(ir.Binder(type=type_), _)):
                yield type_, True
            case ir.Recursive(measure=measure):
                yield measure.type, True
            case ir.Next(type=type_) | ir.Previous(type=type_) | ty.Seq(type_, _):
                yield type_, False
            case ir.Node():
                yield from ((b.type, False) for b in binders(part) if not b.domain and b not in computed_binders(part))
