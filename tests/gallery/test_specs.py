"""The specs in `specs/`: form, expectations and independent counts. `quorate ci` checks their instances."""

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from quorate.check.engines import engine
from quorate.ci.plan import plan_specs
from quorate.ci.run_job import perform_job
from quorate.ci.settings import find_settings
from quorate.ci.spec_files import specs_at
from quorate.language import ir
from quorate.language.load import load_source
from quorate.language.traverse import walk_parts
from quorate.prove.options import Audit, ProofOptions
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import Discharger
from quorate.prove.solver.second_solver import recheck_with_cvc5
from quorate.report.formats.cache import VerdictCache
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import Source, SpecError
from quorate.support.cache_directory import directory
from quorate.verdict import Assurance, Verdict

from tests.catalogue import BUGS, PROTOCOLS, ROOT, WRONG, by_spec, instance, loaded, names
from tests.catalogue import SPECS as FILES
from tests.edits import replaced
from tests.gallery.independent_models import (
    Model,
    count,
    election,
    lock_epochs,
    paxos,
    peterson,
    ring_election,
    sharded_store,
    two_phase_commit,
)

pytestmark = pytest.mark.optimised

SPECS = ROOT / "specs"
INSTANCES = [(path, name) for path in FILES for name in names(path.read_text(encoding="ascii"))]


UNCOUNTED = {("bugs/epaxos_20", "repaired"), ("bugs/etcd_8243", "repaired")}
"""These need the sizes that show the bug, and a count would take millions of states without symmetry reduction. Each
checks a `reachable` property."""


def _name(path: Path) -> str:
    return path.relative_to(SPECS).with_suffix("").as_posix()


def _explore(path: Path, name: str) -> Verdict:
    """The verdict of `quorate ci`, from its cache if it has run with the same spec and program."""
    cache, settings = VerdictCache.default(), find_settings(ROOT)
    (job,) = (job for job in plan_specs(settings, specs_at([path], settings), cache).jobs if job.name == name)
    verdict = cache.load_verdict(job.key)
    return perform_job(job).verdict if verdict is None else verdict


@pytest.mark.parametrize(("path", "name"), INSTANCES, ids=[f"{_name(p)}-{n}" for p, n in INSTANCES])
@pytest.mark.slow
def test_every_instance_expects_a_count_or_a_violation(path: Path, name: str) -> None:
    """The reduced search has no count. Its instances show by a `reachable` property that their steps are enabled."""
    spec = loaded(path).spec
    decl = instance(spec, name)
    if decl.engine == "reduced":
        assert any(p.kind == "reachable" and p.name in (decl.only or [p.name]) for p in spec.properties)
    else:
        kinds = {type(expected) for expected in decl.expected}
        assert kinds & {ir.ExpectStates, ir.ExpectViolated} or (_name(path), name) in UNCOUNTED


@pytest.mark.costly
@pytest.mark.parametrize("name", ["paxos", "raft", "zab"])
@pytest.mark.slow
def test_cvc5_confirms_all_obligations_of_the_solver(name: str) -> None:
    """`quorate ci` has validated these proofs, and has left their queries in the cache."""
    proof = build_full_plan(loaded(SPECS / f"{name}.spec").spec)
    options = ProofOptions(jobs=1, audit=Audit(recheck=True))
    discharger = Discharger(proof, options, HintCache(directory()))
    results = discharger.run(o for o in proof.obligations if not o.decided)
    confirmed, notes = recheck_with_cvc5(results, discharger.writer, options.timeout, options.jobs)
    assert [r.obligation.name for r in confirmed if r.status != "proved"] == []
    assert results and notes == (f"cvc5 agrees on {len(results)} of {len(results)} obligations",)


@pytest.mark.costly(per_commit=34)
@pytest.mark.parametrize("path", by_spec(FILES))
def test_every_spec_has_a_reachable_and_no_warnings(path: Path) -> None:
    found = loaded(path)
    assert any(p.kind == "reachable" for p in found.spec.properties)
    assert [w.render() for w in found.warnings] == []
    assert [decl.name for decl in found.spec.instances] == names(found.spec.source.text), "some would not be tested"


@pytest.mark.parametrize("path", by_spec(FILES))
def test_every_reachable_of_a_proved_spec_is_reached_in_some_instance(path: Path) -> None:
    """A proof ignores `reachable` properties. An instance of a base counts if the extension changes no step."""
    spec = loaded(path).spec
    if spec.has_proof:
        bases = (loaded(Path(base.name).resolve()).spec for base in spec.bases)
        alike = [spec, *(base for base in bases if _has_the_steps_of(spec, base))]
        reached = {_origin(p) for each in alike for decl in each.instances for p in _reached(each, decl)}
        assert [p.name for p in spec.properties if p.kind == "reachable" and _origin(p) not in reached] == []


def _origin(part: Any) -> tuple[str, int]:
    return Path(part.span.source.name).name, part.span.line


def _has_the_steps_of(spec: ir.Spec, base: ir.Spec) -> bool:
    """Whether its steps and initial states come from the same lines, and it replaces no definition."""

    def lines(of: ir.Spec) -> set[tuple[str, int]]:
        actions = tuple(replace(action, fairness=None) for action in of.actions)
        parts = walk_parts((of.variables, of.initially, of.procedures, actions))
        return {_origin(part) for part in parts if hasattr(part, "span")}

    return lines(spec) == lines(base) and {*map(_origin, base.definitions)} <= {*map(_origin, spec.definitions)}


def _reached(spec: ir.Spec, decl: ir.InstanceDecl) -> list[ir.Property]:
    """The `reachable` properties without whose witness `quorate ci` fails for this instance."""
    if any(isinstance(expected, ir.ExpectViolated) for expected in decl.expected):
        return []
    excused = {expected.name for expected in decl.expected if isinstance(expected, ir.ExpectUnreachable)}
    checked = [p for p in spec.properties if decl.only is None or p.name in decl.only]
    return [p for p in checked if p.kind == "reachable" and p.name not in excused]


TAKEN_LATER = {name: ("apart", {"partition", "heal"}) for name in ("primary_backup", "three_phase_commit_liveness")}
"""Steps that occur only in another instance, since the properties of the first one need a network without
partitions."""


@pytest.mark.slow
@pytest.mark.parametrize("path", PROTOCOLS, ids=lambda path: path.stem)
def test_every_action_is_taken_and_no_implication_is_vacuous(path: Path) -> None:
    verdict = _explore(path, loaded(path).spec.instances[0].name)
    assert verdict.assurance is Assurance.EXHAUSTIVE
    assert _never_taken(verdict) == TAKEN_LATER.get(_name(path), ("", set()))[1]
    assert [c.text for c in verdict.census.vacuous] == []


@pytest.mark.slow
@pytest.mark.parametrize("name", TAKEN_LATER)
def test_steps_missing_in_the_first_instance_occur_in_another(name: str) -> None:
    instance, _ = TAKEN_LATER[name]
    verdict = _explore(SPECS / f"{name}.spec", instance)
    assert verdict.assurance is Assurance.EXHAUSTIVE
    assert _never_taken(verdict) == set()


def _never_taken(verdict: Verdict) -> set[str]:
    return {action.name for action in verdict.census.actions if action.taken == 0}


@pytest.mark.parametrize("path", WRONG, ids=_name)
def test_wrong_spec_is_violated_in_every_instance(path: Path) -> None:
    for decl in loaded(path).spec.instances:
        assert any(isinstance(expected, ir.ExpectViolated) and expected.steps for expected in decl.expected)


RACES = {"arq", "idempotent_handler", "leader_election", "procrastinate", "state_lock"}
"""Services that follow the source of a program to show a race. They give up after some faults, so they claim no
liveness."""


@pytest.mark.parametrize("path", [path for path in PROTOCOLS if path.parent.name == "services"], ids=_name)
def test_a_service_is_short_and_has_a_bug_and_a_proof_of_liveness(path: Path) -> None:
    text = path.read_text(encoding="ascii")
    if path.stem in RACES:
        assert len(text.partition("\n# --- properties")[0].splitlines()) < 75
    else:
        assert len(text.splitlines()) < 100 and "\n    decreases " in text
    assert path.with_stem(f"{path.stem}_bug") in WRONG


@pytest.mark.parametrize("path", BUGS, ids=_name)
def test_a_bug_names_its_report_and_has_a_natural_and_a_repaired_instance(path: Path) -> None:
    spec = loaded(path).spec
    head = " ".join(spec.source.text.partition("\nspec ")[0].replace("#", "").split())
    assert "https://" in head and "a model of the report, not of the code" in head
    assert "replace on " not in spec.source.text
    bug, repaired = (instance(spec, name) for name in ("bug", "repaired"))
    assert "messages" not in dict(bug.limits)
    assert any(isinstance(expected, ir.ExpectViolated) for expected in bug.expected)
    assert not any(isinstance(expected, ir.ExpectViolated) for expected in repaired.expected)


@pytest.mark.parametrize("path", FILES, ids=_name)
def test_lines_are_short_ascii(path: Path) -> None:
    text = path.read_text(encoding="ascii")
    assert [line for line in text.splitlines() if len(line) > 100 or line != line.rstrip()] == []


def test_quorums_that_do_not_intersect_are_refused() -> None:
    text = (SPECS / "flexible_paxos.spec").read_text(encoding="ascii")
    spec = load_source(Source("flexible_paxos.spec", replaced(text, ("Promisers = 3 of", "Promisers = 2 of")))).spec
    with pytest.raises(SpecError) as error:
        check(spec, spec.instances[0], engine=engine("auto"))
    assert [d.code for d in error.value.diagnostics] == ["Q0510"]


BY_HAND: list[tuple[str, str, Model]] = [
    ("paxos", "small", paxos(acceptors=3, ballots=2, values=2)),
    ("two_phase_commit", "three", two_phase_commit(managers=3)),
    ("two_phase_commit", "five", two_phase_commit(managers=5)),
    ("two_phase_commit", "seven", two_phase_commit(managers=7)),
    ("peterson", "three_without_seats", peterson(processes=3)),
    ("peterson", "four_without_seats", peterson(processes=4)),
    ("lock_epochs", "two_nodes", lock_epochs(nodes=2, epochs=4)),
    ("lock_epochs", "three_nodes", lock_epochs(nodes=3, epochs=5, first=0)),
    ("ring_election", "three", ring_election(nodes=3)),
    ("ring_election", "four", ring_election(nodes=4)),
    ("flexible_paxos", "half_of_four", paxos(acceptors=4, ballots=2, values=2)),
    ("flexible_paxos", "one_of_three", paxos(acceptors=3, ballots=2, values=2, promisers=[(0, 1, 2)])),
    ("flexible_paxos", "grid", paxos(acceptors=4, ballots=2, values=2, promisers=[(0, 1), (2, 3)])),
    ("election", "three", election(servers=3, terms=3, crashes=1)),
    ("sharded_store", "two_nodes", sharded_store(nodes=2, keys=1, values=2, numbers=2, messages=3)),
    ("sharded_store", "two_keys", sharded_store(nodes=2, keys=2, values=2, numbers=2, messages=2)),
    ("sharded_store", "three_nodes", sharded_store(nodes=3, keys=1, values=2, numbers=2, messages=2)),
]


@pytest.mark.costly(per_commit=4)
@pytest.mark.slow
@pytest.mark.parametrize(("spec", "name", "model"), BY_HAND, ids=[f"{s}-{n}" for s, n, _ in BY_HAND])
def test_count_equals_that_of_the_independent_model(spec: str, name: str, model: Model) -> None:
    decl = instance(loaded(SPECS / f"{spec}.spec").spec, name)
    assert [e.count for e in decl.expected if isinstance(e, ir.ExpectStates)] == [count(model)]


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(("acceptors", "ballots"), [(4, 2), (3, 3)])
def test_larger_paxos_equals_the_independent_model(acceptors: int, ballots: int) -> None:
    spec = loaded(SPECS / "paxos.spec").spec
    sizes = (("Acceptor", acceptors), ("Ballot", ballots), ("Value", 2))
    decl = replace(spec.instances[0], sizes=sizes, expected=())
    verdict = check(spec, decl, Options(symmetry=False), engine=engine("auto"))
    assert verdict.assurance is Assurance.EXHAUSTIVE
    assert verdict.census.states == count(paxos(acceptors, ballots, values=2))
    assert f"{verdict.census.states}" in (SPECS / "paxos.spec").read_text(encoding="ascii")
