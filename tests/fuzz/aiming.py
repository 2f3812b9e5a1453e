"""Specs that are aimed at the gaps in the accounts: a greedy covering design for pairs of features."""

from collections.abc import Collection, Iterator, Mapping, Sequence, Set
from random import Random

from tests.fuzz.accounts import Accounts, Engine, Pair
from tests.fuzz.combined_specs import NETWORKS, text_with
from tests.fuzz.features import BEYOND_A_NODE, ONLY_IN_CAMPAIGNS
from tests.fuzz.features import Feature as F
from tests.fuzz.refusals import UNUSED, gaps, is_allowed, reasons

CHECKS: Mapping[Engine, str] = {
    Engine.NATIVE: "compiled_code_agrees",
    Engine.EVALUATOR: "evaluator_agrees",
    Engine.DISK: "disks_agree",
    Engine.EXPORT: "export_agrees",
    Engine.BOUNDED: "bounded_runs_agree",
    Engine.PROVER: "easy_proofs_hold",
    Engine.REDUCED: "reductions_agree",
    Engine.HUNT: "hunts_agree",
}
FOR_LIVENESS: Mapping[Engine, str] = {**CHECKS, Engine.NATIVE: "fair_runs_agree"}
"""The check that compares each engine with the interpreter."""

VIEWING = (Engine.NATIVE, Engine.EVALUATOR)
LIVE = {F.LIVENESS, F.FAIR_LOSSY, F.RECURRENCE}

MANY_STATES = {F.CRASH, F.STOP, F.BYZANTINE, F.PARTITION, F.LINK, F.BUFFERED, F.AFTER_SYNC, F.INITIAL_MESSAGES}
"""The features that multiply the states."""

ROOM = (8, 4, 3, 2, 2, 0, 0, 0, 0)
"""For each attempt to close a gap, how many such features a spec may get. With 0, it gets no further feature at all."""


def required_gaps(accounts: Accounts, engine: Engine) -> list[Pair]:
    """The gaps without those that only campaigns fill."""
    return [pair for pair in gaps(accounts, engine) if not pair & ONLY_IN_CAMPAIGNS]


def aimed(accounts: Accounts, seed: int, engines: Collection[Engine]) -> Iterator[tuple[str, list[str]]]:
    """Specs and their checks, until each gap is closed or has had all its attempts. The caller keeps the accounts."""
    random = Random(f"aimed {seed}")
    chosen = [each for each in CHECKS if each in engines]
    for engine, viewed in [(each, False) for each in chosen] + [(each, True) for each in chosen if each in VIEWING]:
        wanted = (pair for pair in required_gaps(accounts, engine) if (F.VIEW in pair) is viewed)
        for gap in sorted(wanted, key=lambda pair: bool(pair & LIVE)):
            for room in (room for room in ROOM if room <= _most(engine, gap)):
                if accounts.decided[engine][gap]:
                    break
                features = _around(gap, engine, required_gaps(accounts, engine), room, random)
                helped = (
                    each for each in chosen if each is engine or _helps(features, required_gaps(accounts, each), each)
                )
                yield text_with(features, random), [*dict.fromkeys(check_of(each, features) for each in helped)]


def check_of(engine: Engine, features: Set[F]) -> str:
    if engine in VIEWING and F.VIEW in features:
        return "hidden_noise_changes_nothing"
    return (FOR_LIVENESS if features & LIVE else CHECKS)[engine]


def _most(engine: Engine, features: Set[F]) -> int:
    """The most features that multiply the states. Some comparisons need all states."""
    if features & LIVE and engine is not Engine.PROVER:
        return 2
    return 3 if engine in (Engine.REDUCED, Engine.HUNT) or F.VIEW in features else len(MANY_STATES)


def _around(gap: Pair, engine: Engine, others: Sequence[Pair], room: int, random: Random) -> set[F]:
    """The features of a gap, one after the other those that close the most other gaps, and a network."""
    chosen = set(gap)
    while room:
        barred = (
            chosen | (set() if gap & LIVE else LIVE) | (MANY_STATES if len(chosen & MANY_STATES) >= room else set())
        )
        barred |= {F.VIEW, F.STEP_CONSTRAINT, F.TAKEN, *BEYOND_A_NODE}
        free = [f for f in F if f not in barred and _networks({*chosen, f}, engine)]
        gains = {f: sum(f in pair and pair <= {*chosen, f} for pair in others) for f in random.sample(free, len(free))}
        if not any(gains.values()):
            break
        chosen.add(max(gains, key=gains.__getitem__))
    return {*chosen, random.choice(_networks(chosen, engine))}


def _networks(features: Set[F], engine: Engine) -> list[F]:
    return [each for each in NETWORKS if is_allowed({*features, each}, engine)]


def _helps(features: set[F], gaps_: Sequence[Pair], engine: Engine) -> bool:
    """Whether a spec that is meant for another engine is worth the check of this one."""
    fits = reasons(features, engine) <= {UNUSED} and len(features & MANY_STATES) <= _most(engine, features)
    return fits and sum(pair <= features for pair in gaps_) >= 8
