"""The constructs that are counted in pairs, and how each is recognised in the typed form or in a result."""

from collections.abc import Collection, Iterable, Iterator
from enum import StrEnum
from typing import Protocol

from quorate.bounds import Limit
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.constructs import groups
from quorate.language.passes.constraints import state_constraints, step_constraints
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.language.passes.sparse_maps.selection import has_sparse_maps
from quorate.language.traverse import subterms, walk_parts, walk_with_callees
from quorate.verdict import Census


class Feature(StrEnum):
    SET = "set network"
    BAG = "reordering"
    FIFO = "fifo"
    ROUNDS = "synchronous"
    LOSSY = "lossy"
    BREAKING = "breaking"
    OWN_NETWORK = "network for"
    PEEK = "flying in a step"
    SINGLE = "single role"
    CRASH = "crash"
    STOP = "stop"
    BYZANTINE = "byzantine"
    PARTITION = "partition"
    LINK = "link"
    BUFFERED = "buffered"
    SYNC = "sync"
    AFTER_SYNC = "after sync"
    INITIALLY = "initially"
    INITIAL_MESSAGES = "initial messages"
    SENT = "sent"
    FLYING = "flying"
    PARTIAL = "partial operation"
    CHOOSE = "choose"
    GHOST = "ghost state"
    AFTER_ANY = "after any"
    LATE_GUARD = "late guard"
    ASSERT = "assert"
    SPARSE_MAP = "sparse map"
    CONSTRAINT = "constraint"
    LIMIT = "limit"
    DEADLOCK = "deadlock"
    REFINEMENT = "refinement"
    LIVENESS = "liveness"
    FAIR_LOSSY = "fair lossy"
    RECURRENCE = "recurrence"  # generated together with parts of steps, and with `old` in liveness
    SYMMETRY = "symmetry"
    VIEW = "view"  # no spec is generated with it; its check adds one
    STEP_CONSTRAINT = "step constraint"
    TAKEN = "taken as a formula"
    QUEUE_ORDER = "order of a queue"
    SIGNATURE = "sent in a role"
    SHARED = "shared"
    SLOW = "assuming slow"


BEYOND_A_NODE = frozenset({Feature.SIGNATURE, Feature.SHARED, Feature.SLOW})
"""The features with which a step of a role depends on more than its node."""

ONLY_IN_CAMPAIGNS = BEYOND_A_NODE | {Feature.RECURRENCE, Feature.STEP_CONSTRAINT, Feature.TAKEN, Feature.QUEUE_ORDER}
"""The features whose pairs would take too long in the test suite. Their own kinds of specs have these pairs."""


class Claim(Protocol):
    """A property, a goal of a search, or the result for one of them."""

    name: str
    kind: str


def of_model(spec: ir.Spec, decl: ir.InstanceDecl, census: Census) -> set[Feature]:
    """The features of an instance that bear on each result.

    A fault counts only if the census has such a step.
    """
    taken = {count.name for count in census.actions if count.taken}
    of_roles = walk_with_callees(
        spec, [action.body for action in spec.actions if action.role and action.qualified in taken]
    )
    starts, spec = spec.initially, prepare_for_instance(spec, decl)
    written = tuple(action.body for action in spec.actions if action.kind in ("action", "timeout", "on"))
    found = {*_network(spec.network), *_steps(a for a in spec.actions if a.qualified in taken)}
    found |= _operations(spec, (written, spec.procedures, decl.constraints))
    analysis, messages = Analysis(spec), [v for v in spec.variables if v.holds_messages]
    reads = [part for part in of_roles if isinstance(part, ir.Read)]
    present = {
        Feature.SIGNATURE: any(read.origin is ir.Origin.SENT for read in reads),
        Feature.SHARED: {read.name for read in reads} & {v.name for v in spec.variables if v.kind == "state"},
        Feature.OWN_NETWORK: spec.other_networks,
        Feature.PEEK: any(_looks_at_message(action) for action in spec.actions if action.qualified in taken),
        Feature.SINGLE: spec.fixed_sizes,
        Feature.BUFFERED: any(v.kind == "synced" for v in spec.variables),
        Feature.INITIALLY: any(analysis.variables_read(each).isdisjoint(v.name for v in messages) for each in starts),
        Feature.INITIAL_MESSAGES: any(v.initial is None or _has_message(v.initial) for v in messages),
        Feature.AFTER_ANY: len(spec.actions) > 1 and all(action.ghost_updates for action in spec.actions),
        Feature.LATE_GUARD: any(map(_has_late_guard, written)),
        Feature.SPARSE_MAP: has_sparse_maps(spec),
        Feature.CONSTRAINT: state_constraints(decl.constraints),
        Feature.STEP_CONSTRAINT: step_constraints(decl.constraints),
        Feature.LIMIT: any(isinstance(part, Limit) for part in walk_parts(spec.actions)),
    }
    return found | {feature for feature, has in present.items() if has}


def of_claims(spec: ir.Spec, claims: Collection[Claim]) -> set[Feature]:
    """The features that bear only on some properties. They count if such a property is among those decided."""
    kinds, names = {claim.kind for claim in claims}, {claim.name for claim in claims}
    analysis, stored = Analysis(spec), {v.name: v.kind for v in spec.variables}
    clauses = (clause for p in spec.properties if p.name in names for clause in p.clauses)
    read = {stored[name] for clause in clauses for name in analysis.variables_read(clause)}
    present = {
        Feature.GHOST: "ghost" in read,
        Feature.SENT: "sent" in read,
        Feature.FLYING: "flying" in read,
        Feature.DEADLOCK: "deadlock" in kinds,
        Feature.REFINEMENT: {each.name for each in spec.refinements} & names,
        Feature.LIVENESS: "liveness" in kinds,
        Feature.RECURRENCE: any(p.recurring for p in spec.liveness if p.name in names),
        Feature.SLOW: any(p.slow for p in spec.liveness if p.name in names),
        Feature.FAIR_LOSSY: "liveness" in kinds and spec.network is not None and spec.network.fair,
    }
    found = _operations(spec, tuple(p for p in spec.claims if p.name in names))
    return found | {feature for feature, has in present.items() if has}


def _has_late_guard(body: tuple[ir.Statement, ...]) -> bool:
    """Whether a guard or a choice follows an assignment that the spec has written."""
    first = next((i for i, line in enumerate(body) if isinstance(line, ir.Assign) and ":=" in line.span.text), None)
    return first is not None and any(isinstance(line, ir.Require | ir.Pick) for line in body[first:])


def _looks_at_message(action: ir.ActionDecl) -> bool:
    is_written = action.role is None and action.kind == "action"
    return is_written and any(isinstance(binder.domain, ir.BagItems) for binder in action.parameters)


def _has_message(value: ir.Expr) -> bool:
    return any(isinstance(part.type, ir.Message) for part in subterms(value))


def _network(network: ir.Network | None) -> Iterator[Feature]:
    if network is not None:
        kinds = {"set": Feature.SET, "bag": Feature.BAG, "fifo": Feature.FIFO}
        yield Feature.ROUNDS if network.synchronous else kinds[network.kind]
        yield from [Feature.LOSSY] * (network.lossy and not network.synchronous)
        yield from [Feature.BREAKING] * network.breaking


def _steps(actions: Iterable[ir.ActionDecl]) -> Iterator[Feature]:
    faults = {"crash": Feature.CRASH, "stop": Feature.STOP, "lie": Feature.BYZANTINE}
    for action in actions:
        if action.kind in faults:
            yield faults[action.kind]
        if action.kind == "partition":
            yield Feature.LINK if action.role else Feature.PARTITION
        if action.interrupts:
            yield Feature.SYNC
        if action.sends_queued_message:
            yield Feature.AFTER_SYNC


def _operations(spec: ir.Spec, parts: tuple[object, ...]) -> set[Feature]:
    """The features of the expressions in these parts, and in the definitions that they use."""
    analysis, found = Analysis(spec), set[Feature]()
    for part in walk_parts(parts):
        if isinstance(part, ir.Call):
            found |= _operations(spec, (analysis.definitions[part.name].body,))
        elif isinstance(part, ir.SentMatch):
            found.add(Feature.SENT)
        elif isinstance(part, ir.Or) and part.origin is ir.Origin.TAKEN:
            found.add(Feature.TAKEN)
        elif isinstance(part, ir.First):
            found.add(Feature.CHOOSE)
        elif isinstance(part, ir.InTransit):
            found.add(Feature.FLYING)
        elif isinstance(part, ir.Ahead | ir.Positions):
            found.add(Feature.QUEUE_ORDER)
        elif isinstance(part, ir.Node) and groups.PARTIAL.has_root(part) and not analysis.is_total(part):
            found.add(Feature.ASSERT if ir.is_assertion(part) else Feature.PARTIAL)
    return found
