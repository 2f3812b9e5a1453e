"""The pairs of features that the language refuses, and those that an engine does not decide, each with its reason."""

from collections.abc import Iterator, Mapping, Set
from itertools import combinations

from tests.fuzz.accounts import Accounts, Engine, Pair, pairs
from tests.fuzz.features import Feature as F


def _each(reason: str, feature: F, *others: F) -> dict[Pair, str]:
    """The pairs of a feature with each of the others. Without others, all its pairs."""
    return {Pair({feature, other}): reason for other in others or [feature]}


UNUSED = "the engine gives results for such a spec, but none that depends on this feature"


def _unused(*features: F) -> dict[Pair, str]:
    return {Pair({feature}): UNUSED for feature in features}


LANGUAGE: Mapping[Pair, str] = {
    **{Pair(pair): "network" for pair in combinations((F.SET, F.BAG, F.FIFO, F.ROUNDS), 2)},
    **_each("`breaking` requires `fifo`", F.BREAKING, F.SET, F.BAG),
    **_each("`synchronous` cannot be combined with other properties", F.ROUNDS, F.LOSSY, F.FAIR_LOSSY, F.BREAKING),
    **_each("a `synchronous` network must carry all messages", F.ROUNDS, F.OWN_NETWORK),
    **_each("a message cannot wait for a sync in a `synchronous` network", F.ROUNDS, F.AFTER_SYNC),
    **_each("a `duplicating` network does not know which messages are in transit", F.SET, F.FLYING, F.PEEK),
    **_each("a `duplicating` network does not know", F.QUEUE_ORDER, F.SET),
    **_each("needs queues", F.QUEUE_ORDER, F.BAG, F.ROUNDS),
    **_each("needs a network that is a set", F.QUEUE_ORDER, F.TAKEN),
    **_each("needs a network that is a set", F.TAKEN, F.BAG, F.FIFO, F.ROUNDS, F.BREAKING, F.FLYING, F.PEEK),
    **_each("`assuming slow` does not apply to a `synchronous` network", F.SLOW, F.ROUNDS),
}
"""Each reason is a part of the error message."""

ENGINES: Mapping[Engine, Mapping[Pair, str]] = {
    Engine.INTERPRETER: _unused(F.SYMMETRY),
    Engine.NATIVE: {},
    Engine.EVALUATOR: {},
    Engine.DISK: _each("`--disk` does not work with a view", F.VIEW),
    Engine.REDUCED: {
        **_unused(F.DEADLOCK, F.LIVENESS, F.RECURRENCE, F.SLOW, F.FAIR_LOSSY, F.VIEW),
        **_each("it does not support a `synchronous` network", F.ROUNDS),
        **_each("it does not support a constraint with `old` or `taken`", F.STEP_CONSTRAINT),
        **_each("reads the messages in transit", F.FLYING),
        **_each("reads the messages in transit", F.QUEUE_ORDER),
    },
    Engine.HUNT: _unused(F.VIEW, F.LIVENESS, F.RECURRENCE, F.SLOW, F.FAIR_LOSSY, F.SYMMETRY),
    Engine.PROVER: {
        **_unused(F.DEADLOCK, F.SYMMETRY, F.CONSTRAINT, F.STEP_CONSTRAINT, F.LIMIT, F.VIEW),
        **_each("proofs do not support `assuming always eventually`", F.RECURRENCE),
        **_each("proofs of liveness do not support `synchronous`", F.LIVENESS, F.ROUNDS),
    },
    Engine.BOUNDED: {
        **_each("bounded model checking does not support sparse maps", F.SPARSE_MAP),
        **_unused(F.DEADLOCK, F.LIVENESS, F.RECURRENCE, F.SLOW, F.FAIR_LOSSY, F.SYMMETRY, F.VIEW),
        **{
            Pair({feature}): "formulas about an instance need the network as a monotonic message set"
            for feature in (F.BAG, F.FIFO, F.ROUNDS, F.BREAKING, F.FLYING, F.PEEK, F.QUEUE_ORDER)
        },
    },
    Engine.EXPORT: _unused(F.VIEW, F.DEADLOCK, F.LIVENESS, F.RECURRENCE, F.SLOW, F.FAIR_LOSSY, F.SYMMETRY),
}


def reasons(features: Set[F], engine: Engine | None = None) -> set[str]:
    """Why the language, or this engine, gives no result about all of these features."""
    return {reason for pair, reason in (*LANGUAGE.items(), *ENGINES.get(engine, {}).items()) if pair <= features}


def is_allowed(features: Set[F], engine: Engine | None = None) -> bool:
    return not reasons(features, engine)


def gaps(accounts: Accounts, engine: Engine) -> list[Pair]:
    """The pairs that are allowed, and that the engine has never decided."""
    return [pair for pair in pairs(F) if not accounts.decided[engine][pair] and is_allowed(pair, engine)]


def tables(accounts: Accounts) -> Iterator[str]:
    """For each engine, how often it has decided each pair. A pair that is refused has a dash."""
    order = list(F)
    for engine, counts in accounts.decided.items():
        allowed = sum(is_allowed(pair, engine) for pair in pairs(F))
        yield f"\ndecided by {engine}: {allowed - len(gaps(accounts, engine))} of {allowed} pairs"
        if counts:
            width = max(3, 1 + len(str(max(counts.values()))))
            yield " " * 21 + "".join(f"{number:>{width}}" for number in range(1, len(order) + 1))
            for number, feature in enumerate(order, 1):
                row = (Pair({feature, other}) for other in order[:number])
                cells = (counts[pair] or ("0" if is_allowed(pair, engine) else "-") for pair in row)
                yield f"{number:>2} {feature:<18}" + "".join(f"{cell:>{width}}" for cell in cells)
