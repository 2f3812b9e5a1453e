"""The small instances whose states test the clauses. They are chosen by rule, not taken from the spec.

A clause can be true in an instance only because it lacks elements, or because its quorums are majorities. So instances
differ in their sizes, and one has a quorum with a single member.
"""

from __future__ import annotations

import random
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

from quorate.interpret.instance import Instance, default_instance, instantiate
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.endless import names_nodes
from quorate.language.liveness import without_liveness
from quorate.source import SpecError
from quorate.support.frozen import frozen

MOST_WORLDS = 128


@frozen
class Proportions:
    """The sizes of an instance: of types of nodes, of other sorts, and of other orders."""

    nodes: int
    sorts: int
    orders: int
    lopsided: bool = False


PROPORTIONS = (Proportions(3, 3, 5), Proportions(3, 2, 4, lopsided=True), Proportions(4, 4, 4), Proportions(2, 2, 6))


def small_instances(spec: ir.Spec, chance: random.Random) -> Iterator[Instance]:
    """Different instances without limits, the most useful first. Their spec has no properties but the assumptions."""
    assumed = tuple(p for p in spec.properties if p.kind == "assume")
    bare = replace(without_liveness(spec), properties=assumed, proofs=(), step_proofs=())
    seen = set()
    for proportions in PROPORTIONS:
        for decl in _attempts(spec, proportions):
            if decl in seen:
                break
            with suppress(SpecError):
                instance = instantiate(bare, decl)
                seen.add(decl)
                worlds = [world for world in instance.worlds if world.domains is instance.worlds[-1].domains]
                yield replace(instance, worlds=tuple(chance.sample(worlds, min(len(worlds), MOST_WORLDS))))
                break


def _attempts(spec: ir.Spec, proportions: Proportions) -> Iterator[ir.InstanceDecl]:
    """Instances that come ever less close to the proportions. The last ones are those of the spec."""
    numeric = {c.name for c in spec.constants if any(isinstance(t, ty.Int) for t in ty.types_in(c.type, spec))}
    empty = default_instance(spec)
    for less in range(3):
        sizes = tuple((name, max(2, size - less)) for name, size in _sizes(spec, proportions))
        for declared in spec.instances[:3] or (empty,):
            constants = tuple(each for each in declared.constants if each[0] in numeric)
            for quorums in _quorums(spec, proportions.lopsided):
                yield replace(empty, sizes=sizes, quorums=quorums, constants=constants)
    for declared in spec.instances:
        yield replace(empty, sizes=declared.sizes, quorums=declared.quorums, constants=declared.constants)


def _sizes(spec: ir.Spec, proportions: Proportions) -> Iterator[tuple[str, int]]:
    nodes = [role.type for role in spec.roles] + [quorum.of for quorum in spec.quorums]
    nodes += [action.parameters[0].type for action in spec.actions if action.parameters and not spec.roles]
    for sort in spec.sorts:
        yield sort.name, proportions.nodes if ty.Sort(sort.name) in nodes else proportions.sorts
    for order in spec.orders:
        yield order.name, proportions.nodes if names_nodes(spec, order.name) else proportions.orders


def _quorums(spec: ir.Spec, lopsided: bool) -> Iterator[tuple[tuple[str, ir.Listed], ...]]:
    """Choices of quorums. Where none is given, they are the majorities."""
    chain = ir.Listed(((0,), (0, 1)))
    if lopsided:
        yield tuple((quorum.name, chain) for quorum in spec.quorums)
    yield ()
