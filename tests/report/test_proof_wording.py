"""Reports of `prove` and `infer` name each failure once, with its cause, and say what is left to do."""

import pytest
import quorate
from quorate.infer.answers import find_lemmas
from quorate.infer.results import RepairProgress
from quorate.infer.text.patch import Patch, Premises, make_patch
from quorate.language.load import load_source, make_expression_reader
from quorate.prove.options import ProofOptions
from quorate.report.text import proof, repair
from quorate.report.text.style import Style
from quorate.source import Source

JOBS = """\
spec Jobs
sort Job
state started: Set[Job] = {}
state acknowledged: Set[Job] = {}
state done: Set[Job] = {}
state lease: Job? = none
state busy: Bool = false
action take(j in Job)
    started := started union {j}
    lease := j
    busy := true
action finish
    require busy
    if the lease in done
        acknowledged := acknowledged union {the lease}
    else
        done := done union {the lease}
invariant Safe
    forall j in Job: j in done or j in acknowledged => j in started
    forall j in done: j in started
instance small
    Job = 2
"""


def with_lemma(clause: str, text: str = JOBS) -> Patch:
    spec = load_source(Source("jobs.spec", text)).spec
    return make_patch(spec, [make_expression_reader(spec, {})(clause, None)], [Premises("Safe", (0,))])


def test_a_failed_proof_names_each_failure_once() -> None:
    text = proof.report(quorate.loads(JOBS).prove(), Style())
    assert text.count("Safe is not preserved by finish") == text.count("can be undefined") == 1
    assert "finish: line 14 can be undefined: `lease` is none" in text
    assert "j0 not in started" in text


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("terminal", ["", "terminal Over\n    lit\n"])
def test_a_proof_says_that_it_does_not_cover_a_terminal(terminal: str) -> None:
    text = "spec S\nstate lit: Bool = true\naction go\n    lit := true\ninvariant Lit\n    lit\n"
    assert any("deadlock" in note for note in quorate.loads(text + terminal).prove().notes) == bool(terminal)


def test_a_long_disjunction_is_named_after_its_topic() -> None:
    (lemma,) = with_lemma("busy => acknowledged == Job or started == done or acknowledged == started").lemmas
    assert lemma.name == "AboutBusy"
    assert "acknowledged == Job" in lemma.text


def test_a_new_proof_line_is_distinguished_from_a_changed_one() -> None:
    first = with_lemma("done subset started")
    second = with_lemma("acknowledged subset done", first.text)
    assert [(len(each.proofs), each.new_proofs) for each in (first, second)] == [(1, 1), (1, 0)]


@pytest.mark.slow
def test_an_interrupted_search_says_where_it_was_and_what_helps() -> None:
    def interrupt(now: RepairProgress) -> None:
        if now.stage == "searching" and now.counterexamples:
            raise KeyboardInterrupt

    found = find_lemmas(load_source(Source("jobs.spec", JOBS)).spec, ProofOptions(), None, progress=interrupt)
    text = " ".join(repair.report(found, Style()).split())
    assert found.blocker and found.blocker.obligation in {o.name for o in found.verdict.obligations if o.failure}
    assert f"blocked at `{found.blocker.obligation}`" in text and "`define`" in text
    assert "fails: Safe is not preserved by finish" in text and "0 start" not in text
