"""The explorer finds the expected violation of every mutant, after exactly the expected number of steps.
Mutants that select the reduced search expect no number, because its runs may not be shortest.

A hunt finds each violation too. It must compile a model for each mutant, which takes five minutes for all of them. So
that test takes only the deepest mutant of each spec, unless the variable `QUORATE_THOROUGH` is set.

Mutants of fairness need no files: each `fair` is removed in turn.
"""

import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.check.engines import engine
from quorate.hunt.hunt import hunt
from quorate.hunt.rounds import Hunt
from quorate.language import ir
from quorate.language.load import load_source
from quorate.native.fair_runs import native_runs
from quorate.search.check import check
from quorate.search.liveness.check import check_liveness
from quorate.search.options import Options
from quorate.verdict import Status

from tests.catalogue import PROTOCOLS, THOROUGH, by_spec, loaded
from tests.edits import replaced
from tests.mutants import MUTANTS, load_mutant

SHORT = {"paxos_ignores_votes", "ticket_lock", "two_phase_commit"}


@pytest.mark.costly(per_commit=12)
@pytest.mark.optimised  # some of these searches are long
@pytest.mark.parametrize("path", by_spec(MUTANTS, quick=SHORT))
def test_mutant_is_killed(path: Path) -> None:
    spec = load_source(load_mutant(path).source).spec
    (decl,) = spec.instances
    assert all(isinstance(e, ir.ExpectViolated) and (e.steps or decl.engine == "reduced") for e in decl.expected)
    verdict = check(spec, decl, Options(threads=1), engine=engine("auto"))
    assert [(e.text, e.met) for e in verdict.expectations] == [(e.text, True) for e in verdict.expectations] != []


def depth(path: Path) -> int:
    return max(map(int, re.findall(r"after (\d+) steps?$", path.read_text(encoding="ascii"), re.MULTILINE)), default=0)


DEEPEST = {load_mutant(path).base: path for path in sorted(MUTANTS, key=depth)}
HUNTED = MUTANTS if THOROUGH else sorted(DEEPEST.values())


@pytest.mark.costly(per_commit=2)
@pytest.mark.slow
@pytest.mark.parametrize("path", HUNTED, ids=lambda path: path.stem)
def test_mutant_is_found_by_a_hunt(path: Path) -> None:
    spec = load_source(load_mutant(path).source).spec
    (decl,) = spec.instances
    verdict = hunt(spec, decl, Hunt(rounds=40), Options(threads=1))
    assert [e.met for e in verdict.expectations] == [True] * len(decl.expected)


TEXTS = {path: path.read_text(encoding="ascii") for path in PROTOCOLS}
LIVE = [path for path, text in TEXTS.items() if "\nliveness " in text]
BASES = [path for path, text in TEXTS.items() if path not in LIVE or " extends " not in text]
"""The specs that need mutants: not those that only add liveness to another spec."""


def test_every_spec_has_mutants() -> None:
    assert {load_mutant(path).base for path in MUTANTS} == set(BASES)


@pytest.mark.parametrize("base", BASES, ids=lambda path: path.stem)
def test_every_guard_of_a_spec_has_a_mutant(base: Path) -> None:
    """A `require` that no mutant changes may be unnecessary."""
    guards = {line for line in TEXTS[base].splitlines() if line.strip().startswith("require ")}
    touched = "".join(path.read_text(encoding="ascii") for path in MUTANTS if load_mutant(path).base == base)
    untouched = {line.strip() for line in guards if f"- {line}" not in touched}
    assert untouched == GUARDS_WITHOUT_MUTANT.get(base.stem, set())


# Guards without a mutant, since removing them violates no property. Most of them only fix the order of steps
# in a process, as line numbers do in the paper. The others only prevent steps that are harmless but useless.
GUARDS_WITHOUT_MUTANT = {
    # These separate what the logs cannot decide from a fault.
    "etcd_info": {
        "require has_stored_election(n, t)",
        "require has_stored_term(n, t)",
        "require has_stored_vote(n, candidate, t)",
        "require shows_election(n, t)",
        "require shows_removals(n, t)",
        "require shows_result(n, t)",
        "require shows_term_kept(n, t)",
        "require shows_vote(voter, t)",
        "require shows_vote_kept(n, candidate, t)",
        "require shows_votes(n)",
        "require shows_members(n, t)",
        "require shows_commit(t, commit)",
        "require shows_commits(t)",
        "require shows_inherited(t)",
        "require shows_log_kept(End(logterm, last))",
        # This step only compares the values of one line.
        "require is_up_to_date(End(logterm, last), End(own_term, own))",
    },
    "zookeeper_info": {
        "require has_acknowledged(last)",
        "require spares_commit(commit, d)",
        "require spares_commits(t)",
        "require spares_inherited(t)",
        "require was_kept(max(history(n), n.shown))",
        "require continues(last)",
        "require is_kept(commit)",
        "require has_early_reports(e)",
        "require spares_early_reports(t)",
        "require has_stored(last)",
        "require was_not_truncated(n.accepted)",
        # This step changes nothing.
        "require max(stored, known) <= last",
    },
    "bakery": {
        "require phase[p] == outside",
        "require phase[p] == looking and q not in done[p]",
        "require phase[p] == waiting and q not in chose[p]",
        "require phase[p] == waiting and q not in done[p]",
        "require phase[p] == served",
    },
    # An event can be published twice, and a saga can repeat its compensation.
    "outbox": {"require o not in orders"},
    "saga": {"require status == charging"},
    # A producer has one job, and only a key that exists can expire.
    "arq": {"require not started", "require job != none"},
    # A delete is always safe.
    "cache_invalidation": {"require s.phase == updated"},
    "ricart_agrawala": {"require m.from != self", "require inside"},
    # A byzantine node that also follows the protocol does no additional harm. A second value never gets a quorum.
    "reliable_broadcast": {
        "require n not in faulty and n.ready_for == none",
        "require n not in faulty and n.delivered == none",
    },
    # A faulty node has sent everything anyway. Safety does not depend on proposals or timeouts.
    "tendermint": {
        "require correct and self == proposer[round] and not has_proposed",
        "require valid == none or valid.value == v",
        "require correct and stage != precommitting",
        "require correct",
        "require n.correct and n.decided == none",
    },
    # Each receiver verifies the certificate again.
    "signed_broadcast": {"require proposed[s] == v and certified(s, v)"},
    "floodset": {"require round < rounds"},
    "byzantine_generals": {"require round == 0"},
    "ticket_lock": {"require phase[p] == outside"},
    "spin_lock": {"require phase[p] == outside", "require phase[p] == inside"},
    # Acquiring a held lock is refused, electing the master again only extends leases, and a session ends only once.
    "chubby": {
        "require not over and sequencer == none",
        "require r != master",
        "require master != none and c in sessions",
    },
    # A coordinator has one operation at a time. Empty copies and hints need not be sent.
    "dynamo": {
        "require writes == none and not reads",
        "require copy != zero",
        "require hints[r] != zero",
    },
    "gossip_counter": {"require downs[self] < down"},
    # In the election phase, `give_up` has no effect.
    "zab": {"require phase != election"},
    # These let a message wait until it is useful, or avoid a second write of the same epoch.
    "zab_sync": {
        "require office != discovering and office != synchronising",
        "require office != discovering or m.epoch != epoch",
        "require received == none",
        "require current < accepted",
    },
    "zab_concurrent": {"require received == none"},
    # The messages that a failed server still sends are correct.
    "chain_replication": {"require not failed and zero < i <= last"},
    "multi_paxos": {"require not leads"},
    # A server does not answer its own request, and need not send a snapshot where entries are enough.
    "raft": {"require mode != leader", "require m.from != self"},
    # Most of these select the kind of a message. The tests of terms and offices have mutants in `raft`.
    "raft_ongaro": {
        "require office[s] != leader",
        "require office[s] == candidate and r not in votes_responded[s]",
        "require office[s] == leader and r != s",
        "require m.body is ask and m.term <= current_term[m.dest]",
        "require m.body is vote and is_current(m)",
        "require m.body is replicate and m.term <= current_term[m.dest]",
        "require not (is_current(m) and office[m.dest] == leader)",
        "require m.body is confirm and is_current(m)",
        "require (m.body is vote or m.body is confirm) and m.term < current_term[m.dest]",
    },
    "raft_etcd_fixed": {"require m.from != self"},
    "raft_pysyncobj": {"require mode != leader"},
    "raft_pre_vote": {"require mode != leader"},
    "raft_snapshots": {"require before[s] < saved"},
    "raft_complete": {"require before[s] < saved"},
    "raft_lease_read": {"require n.clock < end"},
    # A backup could also send its commit-number, which is never too high.
    "viewstamped_replication": {"require is_primary and commit != zero"},
    # Suspecting a server twice changes nothing. Only a failed server can suspect itself, which has no effect.
    "primary_backup": {"require p != s and s not in p.down"},
    "three_phase_commit": {
        "require phase != aborted and not alone",
        "require c.stage == preparing and not c.stopped",
        "require (c.stopped or not c.reaches(p)) and not p.stopped and not p.alone",
    },
    # Without these guards, an operation is undefined or a queue overflows. An eviction only delays a read.
    "alternating_bit": {"require frames != []", "require acks != []"},
    "readers_writers": {"require Request(p, access) not in queue"},
    "memory": {"require phase[p] == busy"},
    "write_through_cache": {
        "require phase == busy and buffer is read and cache[buffer.address] != none",
        "require not missed or a != buffer.address",
        "require p.buffer is read and not p.missed and p.cache[p.buffer.address] == none",
        "require length(queue) < room",
        "require p.buffer is write and length(queue) < room",
        "require queue != []",
    },
    "peterson": {
        "require phase[p] == climbing",
        "require phase[p] == announcing",
        "require phase[p] == waiting",
        "require phase[p] == critical",
        "require q != p and q not in seen[p]",
    },
}


# --- fairness


@pytest.mark.costly
@pytest.mark.parametrize("path", by_spec(LIVE, quick={"spin_lock", "ticket_lock_liveness"}))
def test_every_fair_step_is_needed(path: Path) -> None:
    """Each one prevents a violation in some instance, and each strongly fair one would not if it were weakly fair."""
    spec = loaded(path).spec
    good = [i for i in spec.instances if not any(isinstance(e, ir.ExpectViolated) for e in i.expected)]
    unnecessary = [name for name, mutant in less_fair(spec) if good and not any(is_violated(mutant, i) for i in good)]
    assert unnecessary == []


def less_fair(spec: ir.Spec) -> Iterator[tuple[str, ir.Spec]]:
    """The spec without the fairness of one step or process, and with weak instead of strong fairness."""

    def owner(action: ir.ActionDecl) -> str:
        return (action.process_step and action.process_step.process) or action.qualified

    changes = {"removed": lambda _: None, "weakened": lambda fairness: replace(fairness, strength="weak")}
    for name in dict.fromkeys(owner(action) for action in spec.actions if action.fairness):
        for change, less in changes.items():
            actions = tuple(
                replace(a, fairness=less(a.fairness)) if a.fairness and owner(a) == name else a for a in spec.actions
            )
            if actions != spec.actions:
                yield f"{name} {change}", replace(spec, actions=actions)


def is_violated(spec: ir.Spec, decl: ir.InstanceDecl) -> bool:
    def runs_of(steps, most):
        return native_runs(steps.interpreter, Options(symmetry=False, threads=1, states=most))

    found = check_liveness(spec, decl, runs_of)
    return any(result.status is Status.VIOLATED for result in found.properties)


# --- the format of mutants


def test_a_mutant_that_does_not_fit_its_base_is_refused(tmp_path: Path) -> None:
    text = next(path for path in MUTANTS if path.stem == "paxos_ignores_promise").read_text(encoding="ascii")
    path = tmp_path / "x.mutant"
    path.write_text(replaced(text, ("promised <= m.ballot", "promised <= m.ballots")), encoding="ascii")
    with pytest.raises(ValueError, match="occur 0 times"):
        load_mutant(path)
    path.write_text(
        replaced(text, ("        require promised <= m.ballot", "        promised := m.ballot")), encoding="ascii"
    )
    with pytest.raises(ValueError, match="occur 2 times"):
        load_mutant(path)
