"""Fair-lossy links: a protocol makes progress if it repeats its messages, and only then."""

from dataclasses import replace

import pytest
from quorate.check.engines import engine
from quorate.check.steering.saved_runs import run_from_trace
from quorate.debugger.session import Session
from quorate.explain import page
from quorate.export.tla import export
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.interpret.replay import NotARun
from quorate.language.load import load_source
from quorate.language.passes import links
from quorate.language.passes.pipelines import prepare_for_fair_runs
from quorate.prove.options import ProofOptions
from quorate.prove.prove import prove
from quorate.report.text.trace import event_text
from quorate.search.check import check
from quorate.search.liveness import graphs
from quorate.search.liveness.check import check_liveness
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.reference import ReferenceRuns
from quorate.search.liveness.state_space import build_state_space
from quorate.search.options import Options
from quorate.source import Source, SpecError
from quorate.support.budget import UNLIMITED, Budget
from quorate.verdict import Status, show

from tests.edits import replaced
from tests.fuzz.case import Case
from tests.fuzz.checks.export import export_agrees
from tests.search.exploring import first, spec_of, verdict_of

FAIR = "fair lossy, duplicating, reordering"
RETRY = f"""spec Retry
sort Node
message Ask from Node to Node
message Answer from Node to Node
network {FAIR}
role Node
    durable asked: Bool = false
    durable served: Bool = false
    durable answered: Bool = false
    action ask
        fair
        require not answered
        asked := true
        send Ask to self
    on Ask(m)
        served := true
        send Answer to m.from
    on Answer
        answered := true
liveness Answered
    forall n in Node: eventually n.answered
instance one
    Node = 1
    allow deadlock
"""
ASKS_ONCE = replaced(RETRY, ("not answered", "not asked"))
ANSWERS_ONCE = replaced(RETRY, ("        served := true", "        require not served\n        served := true"))


def spec(text):
    return load_source(Source("retry.spec", text)).spec


def verdict(text, name="interpreter"):
    found = spec(text)
    return check(found, found.instances[0], Options(threads=1), engine=engine(name))


def result(found):
    (liveness,) = (p for p in found.properties if p.kind == "liveness")
    return liveness


@pytest.mark.parametrize("name", ["interpreter", pytest.param("plain", marks=pytest.mark.slow)])
def test_a_missing_retry_is_a_violation(name) -> None:
    assert result(verdict(RETRY, name)).status is Status.HOLDS
    once = result(verdict(ASKS_ONCE, name))
    assert once.status is Status.VIOLATED
    assert [step.action for step in once.trace.steps] == ["Node.ask", "lose Ask"]
    assert "lose Answer" in [step.action for step in result(verdict(ANSWERS_ONCE, name)).trace.steps]


@pytest.mark.parametrize("network", ["fair lossy, reordering", "fair lossy, fifo"])
def test_networks_that_do_not_duplicate(network) -> None:
    retry, once = (replaced(text, (FAIR, network)) + "    messages <= 3\n" for text in (RETRY, ASKS_ONCE))
    assert result(verdict(retry)).status is not Status.VIOLATED
    assert result(verdict(once)).status is Status.VIOLATED
    weak = replaced(retry, ("fair lossy", "lossy")) + "fair Node.on Ask\nfair Node.on Answer\n"
    assert result(verdict(weak)).status is Status.VIOLATED


def test_a_retry_with_a_new_number_is_not_the_same_message() -> None:
    text = replaced(RETRY, ("message Ask ", "order Try from zero\nmessage Ask(try: Try) ")) + "    Try = 3\n"
    text = replaced(text, ("asked: Bool = false", "asked: Try = zero"), ("asked := true", "asked := asked.next"))
    found = result(verdict(replaced(text, ("send Ask ", "send Ask(asked) "))))
    assert found.status is Status.VIOLATED
    assert found.trace.repeats.forever


def test_a_saved_run_is_repeated_without_its_losses() -> None:
    loaded = spec(ASKS_ONCE)
    run = run_from_trace(result(verdict(ASKS_ONCE)).trace).without_fair_steps(loaded)
    assert Session(loaded, loaded.instances[0]).repeat_saved_run(run) == len(run.steps) == 1


IN_A_HANDLER = f"""spec Flush
sort Node
message Store from Node to Node
network {FAIR}
role Node
    durable begun: Bool = false
    durable torn: Bool = false
    durable stored: Bool = false
    action begin
        require not begun
        begun := true
        send Store to self
    on Store(m)
        require not stored
        torn := true
        sync
        stored := true
    action mend
        fair
        torn := false
liveness Whole
    forall n in Node: eventually always not n.torn
instance one
    Node = 1
    allow deadlock
"""


def test_the_replay_refuses_a_step_that_takes_a_lost_message(monkeypatch) -> None:
    into = links.TransitRewriter.links_into_handler
    monkeypatch.setattr(
        links.TransitRewriter, "links_into_handler", lambda self, a: None if a.interrupts else into(self, a)
    )
    monkeypatch.setattr(graphs, "resending_preserves_verdict", lambda *_: False)
    with pytest.raises(NotARun, match="not in transit"):
        verdict(IN_A_HANDLER)


@pytest.mark.slow
def test_many_fair_states_are_compiled_although_the_search_is_small(monkeypatch) -> None:
    monkeypatch.setattr("quorate.check.engines.SMALL_STATES", 5)
    monkeypatch.setattr(ReferenceRuns, "find", None)
    found = verdict(RETRY, "auto")
    assert (found.census.states, result(found).status) == (4, Status.HOLDS)


def test_the_verdict_names_the_assumption() -> None:
    (note,) = (note for note in verdict(RETRY).notes if "lost" in note)
    assert note.startswith("links are fair-lossy: any Ask or Answer can be lost, but one that is in transit again and")


def test_a_lost_message_was_still_sent() -> None:
    text = replaced(ASKS_ONCE, ("eventually n.answered", "always eventually sent Ask from n"))
    assert result(verdict(text)).status is Status.HOLDS
    first, *_ = result(verdict(replaced(text, ("sent Ask", "sent Answer")))).trace.steps
    assert [message.name for message in first.sent] == ["Ask"]


@pytest.mark.slow
def test_the_page_shows_the_same_fair_runs() -> None:
    def graph(text):
        loaded = spec(text)
        (decl,) = loaded.instances
        steps = FairSteps(Interpreter(instantiate(prepare_for_fair_runs(loaded, decl), decl)))
        found = build_state_space(steps, UNLIMITED).graph
        kinds = [[(step.group is None, step.group in found.strong) for step in out] for out in found.steps]
        return sorted(map(sorted, kinds)), result(verdict(text)).status

    built_in, written = (graph(text) for _, text in page("fair-lossy").examples)
    assert built_in == written
    assert written[1] is Status.HOLDS


def test_a_message_that_is_sent_once_gives_no_proof_of_liveness() -> None:
    """The ranking would be right if a fair handler received each message that was sent once."""
    text = replaced(ASKS_ONCE, ("eventually n.answered", "sent Ask to n leads to n.served"))
    text += "fair Node.on Ask\nproof Answered\n    decreases {x in Node | not x.served}\n"
    options = ProofOptions(jobs=1, cache=False)
    assert result(prove(spec(replaced(text, ("fair lossy", "lossy"))), options)).status is Status.HOLDS
    found = result(prove(spec(text), options))
    assert found.status is Status.UNKNOWN
    assert "only while one fair step keeps causing the same message" in found.message


def test_the_export_has_a_module_with_losses() -> None:
    loaded = spec(RETRY)
    safety, fair = export(loaded, [replace(loaded.instances[0], allow_deadlock=False)])
    assert [*safety.configurations, *fair.configurations] == ["Retry_one.cfg", "Retry_one_fair_runs.cfg"]
    assert "Answered" not in safety.text and "lose" not in safety.text.lower()
    assert fair.text.count("SF_vars") == 2
    assert "CHECK_DEADLOCK FALSE" in fair.configurations["Retry_one_fair_runs.cfg"]
    assert export_agrees(Case(RETRY)) is None


@pytest.mark.parametrize(
    ("network", "message"),
    [
        ("fair, reordering", "`fair` is not a property of networks"),
        ("fair fifo", "`fair fifo` is not a property of networks"),
        ("lossy reordering", "expected `,` before `reordering`"),
        ("fair lossy", "the order of messages is not specified"),
        ("fair lossy, synchronous", "`synchronous` cannot be combined with other properties"),
    ],
)
def test_wrong_networks(network, message) -> None:
    with pytest.raises(SpecError) as error:
        spec(replaced(RETRY, (FAIR, network)))
    assert [d.message for d in error.value.diagnostics] == [message]


LATE = f"""spec Late
sort Node
message Reply from Node to Node
network {FAIR}
role Node
    durable waiting: Bool = false
    durable answered: Bool = false
    action ask
        fair
        require not waiting and not answered
        waiting := true
        send Reply to self
    timeout give_up
        fair
        require waiting
        waiting := false
    on Reply
        if waiting
            answered := true
liveness Answered
    forall n in Node: eventually n.answered
instance one
    Node = 1
    allow deadlock
"""


@pytest.mark.parametrize("name", ["interpreter", pytest.param("plain", marks=pytest.mark.slow)])
def test_a_reply_can_be_late_each_time(name) -> None:
    trace = result(verdict(LATE, name)).trace
    assert [step.action for step in trace.steps] == ["Node.ask", "Node.give_up", "Node.on Reply"]
    loaded = spec(LATE)
    assert Session(loaded, loaded.instances[0]).repeat_saved_run(run_from_trace(trace).without_fair_steps(loaded)) == 3


ALARM = """spec Alarm
sort S
message Ring from S
network fair lossy, duplicating, reordering
constant source: S
role S
    durable ringing: Bool = false
    on Ring(m)
        if m.from != self
            ringing := true
    action silence
        fair
        ringing := false
initially
    send Ring from source
liveness Quiet
    forall s in S: eventually always not s.ringing
instance i
    S = 2
    source = s0
"""


ENGINES = ["interpreter", pytest.param("plain", marks=pytest.mark.slow)]


@pytest.mark.parametrize("name", ENGINES)
def test_a_message_that_one_node_ignores_can_be_duplicated_forever(name) -> None:
    found = result(verdict(ALARM, name))
    assert found.status is Status.VIOLATED
    assert [(name, show(value)) for name, value in found.clauses[0].witnesses] == [("s", "s1")]


TWO_ROLES = f"""spec News
sort Writer
sort Reader
message Item
network {FAIR}
role Writer
    durable told: Bool = false
    action tell
        fair
        require not told
        told := true
        send Item
    on Item
        skip
role Reader
    durable informed: Bool = false
    on Item
        informed := true
liveness Informed
    forall r in Reader: eventually r.informed
instance i
    Writer = 1
    Reader = 2
    allow deadlock
"""


@pytest.mark.parametrize("name", ENGINES)
def test_a_message_without_a_receiver_is_lost_for_one_node_at_a_time(name) -> None:
    trace = result(verdict(TWO_ROLES, name)).trace
    assert "Item to r0 is lost" in map(event_text, trace.steps)
    assert [message.name for step in trace.steps for message in step.sent] == ["Item"]
    loaded = spec(TWO_ROLES)
    run = run_from_trace(trace).without_fair_steps(loaded)
    assert Session(loaded, loaded.instances[0]).repeat_saved_run(run) == len(run.steps)


def test_one_receipt_is_no_loss_for_the_others() -> None:
    text = replaced(TWO_ROLES, ("Reader = 2", "Reader = 1"), ("        send Item\n", ""))
    text = replaced(text, ("    on Item\n        informed", "    on Item\n        require awake\n        informed"))
    text = replaced(text, ("role Reader\n", "role Reader\n    durable awake: Bool = false\n"))
    text += "action turn(r in Reader)\n    fair\n    r.awake := not r.awake\n    if not r.awake\n        send Item\n"
    assert result(verdict(text)).status is Status.VIOLATED
    found = verdict(replaced(text, ("liveness Informed\n", "liveness Informed\n    assuming no lose Item\n")))
    assert result(found).status is Status.HOLDS
    assert "Informed assumes, from some point on: no lose Item" in found.notes


def test_the_export_has_a_copy_for_each_node() -> None:
    assert export_agrees(Case(TWO_ROLES)) is None


BREAKING = """spec Breaking
sort S
message Filler from S to S
message Last from S to S
network fair lossy, fifo, breaking
role S
    fault crash
    durable got: Bool = false
    action tell
        fair
        send Filler to self
        send Last to self
    on Filler
        skip
    on Last
        got := true
liveness Got
    forall s in S: eventually s.got
instance i
    S = 1
    messages <= 3
    allow deadlock
"""


def test_only_the_first_message_of_a_queue_must_arrive() -> None:
    found = result(
        verdict(replaced(BREAKING, ("send Filler to self", "send Filler to self\n        send Filler to self")))
    )
    assert found.status is Status.VIOLATED
    assert found.message.startswith("`Last` need not arrive, because its connection always breaks before it is first")
    assert any("one that is first in its queue again and again" in note for note in verdict(BREAKING).notes)


ONE_NOTE = """
sort Node
message Note from Node to Node
network fair lossy, duplicating, reordering
role Node
    action notify
        send Note to self
    on Note(m)
        skip
liveness Ends
    eventually true
instance i
    Node = 1
"""


def test_the_verdict_has_the_size_of_the_search_for_fair_runs() -> None:
    """The note is not sent yet, in transit, or not."""
    verdict = verdict_of(ONE_NOTE)
    assert verdict.census.states == 2 and "the search for fair runs took 3 states of its own" in verdict.notes


def test_a_search_for_fair_runs_that_is_cut_short_says_how_far_it_got() -> None:
    spec = spec_of(ONE_NOTE)
    results = check_liveness(spec, first(spec), lambda steps, _: ReferenceRuns(steps, Budget(0)))
    assert (results.cut, results.notes) == ("time", ("the search for fair runs was stopped after 1 state of its own",))
