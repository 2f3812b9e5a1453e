"""Keeps a symmetry after a tie: a `CHOOSE` with several candidates, or a fold whose result may depend on its order.

A search stores one state `r` of each orbit. If an action, a goal or a constraint meets no tie in `r`, then its result
in each image `p(r)` is the image of its result in `r`. Otherwise ties.h evaluates it in all images, and compares:

* A goal or a constraint must have the same value in all images of its state or step.
* A found symmetry needs `EQUAL_STEPS`: each permutation maps the steps of an image to those of the next, also one that
  keeps the state. The model is then symmetric in spite of its ties, so the counts of orbits.py stay exact.
* A declared symmetry needs `EQUAL_ORBITS`: each step of `p(r)` is an image of a step of `r`. By induction, each
  reachable state and step then has an image in the search. All stored states are reachable, so the count is TLC's.
* `ADD_STEPS` makes that true. If `p(r)` has another step, the search takes its image under the inverse of `p` from `r`.
  The same induction shows that "holds" is right. But `p(r)` may be unreachable, and so may the new state. So the count
  is an upper bound, and a finding counts only if the reference repeats its run. If not, no tie is watched.

If deadlocks are sought, all images must also be deadlocks, or none. If a comparison fails, or an image has an error,
the tie is *open*, and a search without symmetry follows. It also follows after a tie at a node that is not watched: in
a view, or in a constant, which is evaluated only once.

A recursion that adds, unites or maximises a term over a set has no tie, although it takes each element by `CHOOSE`. It
evaluates the term for all elements, so its errors have no order either. A sum that might overflow leaves a tie open.
"""

import ctypes
from array import array
from collections import defaultdict
from collections.abc import Callable, Iterable
from enum import IntEnum, IntFlag
from functools import cached_property
from typing import NamedTuple

from quorate.tla.direct.encoding.image import Asymmetry
from quorate.tla.direct.evaluator.interface import NodeFlag, Runtime
from quorate.tla.direct.evaluator.permutations import Group
from quorate.tla.direct.model.graph import STATEMENTS, Code, Node, walk_nodes
from quorate.tla.direct.model.reductions import find_reductions
from quorate.tla.direct.model.system import Roots, System
from quorate.tla.direct.search.symmetry import is_commutative, is_safe_in_any_order

MAY_TIE = frozenset({Code.CHOOSE, Code.CHOOSE_SUBSET, Code.FOLD})
_EFFECTS = frozenset({Code.PRINT, Code.EXIT, Code.SET_REGISTER, Code.DRAW})
"""An image must not cause these, because it may be unreachable."""
_SPARE_WORK = 1_000_000


class TieRule(IntEnum):
    """The treatment of the steps of images, as in machine.h."""

    UNWATCHED = 0
    EQUAL_STEPS = 1
    EQUAL_ORBITS = 2
    ADD_STEPS = 3


class _Role(IntFlag):
    """As in machine.h."""

    LEADS_TO_TIE = 1
    HAS_TIES = 2
    REDUCES = 4
    SUMS = 8


class TieWatch(NamedTuple):
    """The arguments of `module_watch_ties`. Keep this object while an evaluator uses it."""

    rule: TieRule = TieRule.UNWATCHED
    roles: bytes = b""
    generators: bytes = b""
    generator_count: int = 0

    def start(self, library: ctypes.CDLL) -> None:
        library.module_watch_ties(*self)


def list_tied_actions(system: System) -> list[Node]:
    """Return the actions that can meet a tie."""
    system.lowering.statements.finish()  # a recursive action has no body before that
    tying = {n for n in walk_nodes([system.actions.statement]) if n.code in MAY_TIE and n.reads}
    actions = system.steps_by_label(is_simulation=False) if tying else []
    leading = _close(tying, _parents_in(walk_nodes(actions), lambda n: n.parts_and_body).__getitem__)
    return [each for each in actions if each in leading]


class Ties:
    """The ties of the searches of one model. Use it only while that model is loaded."""

    def __init__(self, runtime: Runtime, rule: TieRule) -> None:
        self._runtime, self.rule = runtime, rule
        self.watch = TieWatch()

    @cached_property
    def _roles(self) -> dict[Node, int]:
        return {} if self.rule is TieRule.UNWATCHED else _assign_roles(self._runtime, self.rule)

    @cached_property
    def watched_nodes(self) -> set[Node]:
        return {n for n, role in self._roles.items() if role & (_Role.HAS_TIES | _Role.REDUCES)}

    @property
    def has_added_steps(self) -> bool:
        return Asymmetry.BY_ADDED_STEP in self._runtime.evaluator.asymmetries

    @property
    def may_have_false_runs(self) -> bool:
        """Whether a run to a finding may not be one of the module: it has an added step, or was renamed after a tie."""
        return self.watch.rule in (TieRule.EQUAL_STEPS, TieRule.ADD_STEPS) and bool(self._find_tied())

    @property
    def may_have_false_flags(self) -> bool:
        """Whether a flag that puts the verdict in doubt may come from an unreachable image."""
        has_images = any(self.is_settled(n) and self._roles[n] & _Role.HAS_TIES for n in self._find_tied())
        if not has_images or self.rule is TieRule.EQUAL_STEPS:
            return False
        return any(flags & (NodeFlag.AMBIGUOUS | NodeFlag.INCOMPARABLE) for _, flags in self._runtime.node_flags())

    def is_settled(self, n: Node) -> bool:
        """Whether the ties of a node leave the symmetry intact."""
        return n in self.watched_nodes and Asymmetry.BY_OPEN_TIE not in self._runtime.evaluator.asymmetries

    def describe_added_steps(self) -> str:
        tied = (n for n in self._find_tied() if self._roles[n] & _Role.HAS_TIES)
        where = min((n.span.place for n in tied if n.span), default="one place")
        return (
            f"the result at {where} distinguishes symmetric values, so each result was followed; "
            "some counted states and steps may be unreachable, and `--no-symmetry` shows which actions are never taken"
        )

    def start(self, group: Group) -> None:
        """Begin to watch. Call it after the permutations of the loaded model are set to this group."""
        if self.watched_nodes:
            roles = bytes(self._roles.get(n, 0) for n in self._runtime.nodes)
            self.watch = TieWatch(self.rule, roles, *_encode_generators(group, self._runtime))
            self.watch.start(self._runtime.c_library)

    def add_outcomes(self, elsewhere: Asymmetry) -> None:
        self._runtime.c_library.module_add_tie_outcomes(elsewhere & (Asymmetry.BY_OPEN_TIE | Asymmetry.BY_ADDED_STEP))

    def settle_first_levels(self, group: Group) -> bool:
        """Compare the steps of the states that the running search has stored. Return whether it can merge orbits.

        It does not if the images take more work than the search did, because a plain one is then faster.
        """
        runtime, c, tied = self._runtime, self._runtime.c_library, self._find_tied()
        if any(self._roles[n] & _Role.HAS_TIES for n in tied):
            runtime.set_permutations(*group, is_found=True)
            self.start(group)
            runtime.run_query(lambda: c.module_compare_stored_steps(ctypes.c_uint64(c.module_work() + _SPARE_WORK)))
            is_settled = all(map(self.is_settled, tied))
            self.watch = TieWatch()
            self.watch.start(c)
            if not is_settled:
                return False
        for number in (number for number, n in enumerate(runtime.nodes) if n in tied):
            runtime.add_flags(number, NodeFlag.WATCHED)
        return True

    def _find_tied(self) -> set[Node]:
        flagged = self._runtime.node_flags()
        return {n for n, flags in flagged if flags & (NodeFlag.TIE | NodeFlag.ORDER) and n in self.watched_nodes}


def _assign_roles(runtime: Runtime, rule: TieRule) -> dict[Node, int]:
    nodes = runtime.nodes
    is_safe = is_safe_in_any_order if rule is TieRule.EQUAL_STEPS else is_commutative
    tying = {n for n in nodes if n.code in MAY_TIE and n.reads and not (n.code is Code.FOLD and is_safe(n))}
    if not tying:
        return {}
    roles = defaultdict[Node, int](int)
    reductions = find_reductions(nodes[0])
    sums = {each.recursion for each in reductions if each.is_sum}
    roles |= {n: _Role.SUMS for n in nodes if n.code is Code.CALL and n.detail in sums}
    for each in reductions:
        roles[each.choice] |= _Role.REDUCES | _Role.SUMS * each.is_sum
    if any(n.code in _EFFECTS for n in nodes):
        return roles
    roots = dict(zip(Roots._fields, runtime.parts_of(nodes[0]), strict=True))
    unwatched = [roots["view"], *(n for n in nodes if not n.reads and n.code not in STATEMENTS | {Code.LIST})]
    if rule is TieRule.EQUAL_STEPS:  # these decide the first levels too, of which only the actions are compared
        unwatched += roots["initial"], roots["constraints"], roots["step_constraints"]
    tying -= _close(unwatched, runtime.parts_of) | roles.keys()
    for n in _close(tying, _parents_in(nodes, runtime.parts_of).__getitem__):
        roles[n] |= _Role.LEADS_TO_TIE | _Role.HAS_TIES * (n in tying)
    return roles


def _parents_in(nodes: Iterable[Node], parts_of: Callable[[Node], Iterable[Node]]) -> defaultdict[Node, list[Node]]:
    parents = defaultdict[Node, list[Node]](list)
    for n in nodes:
        for part in parts_of(n):
            parents[part].append(n)
    return parents


def _close(starts: Iterable[Node], neighbours: Callable[[Node], Iterable[Node]]) -> set[Node]:
    seen = {*starts}
    todo = [*seen]
    while todo:
        todo += (new := {*neighbours(todo.pop())} - seen)
        seen |= new
    return seen


def _encode_generators(group: Group, runtime: Runtime) -> tuple[bytes, int]:
    """Return the `generators` for machine.h, and their number."""
    generators = [*group.list_few_generators()]
    if group.is_listed:
        return array("I", map(group.rows.index, generators)).tobytes(), len(generators)
    rows, width = array("I"), len(runtime.permutations) // len(group.rows)
    for each in generators:
        images = dict(zip(runtime.words_of(group.atoms), runtime.words_of(each), strict=True))
        rows.extend(images.get(word, word) for word in range(width))
    return rows.tobytes(), len(generators)
