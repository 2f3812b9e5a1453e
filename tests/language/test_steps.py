"""`after any`, guards after effects, assertions, and actions that have the name of a value."""

from pathlib import Path

import pytest
import quorate
from quorate.formatting.formatter import format_source
from quorate.language.analyses.meaning import meaning_differences
from quorate.lsp.rename import renamable_span, rename
from quorate.lsp.workspace import Workspace
from quorate.source import Source

from tests.edits import replaced
from tests.language.typed import diagnostics, spec

COUNTER = """spec Counter
state x: 0..3 = 0
action up
    {body}
{more}
reachable Start
    x == 0
instance only
    allow deadlock
    {line}
"""
UP = "require x < 3; x := x + 1"


def counter(body: str = UP, more: str = "", line: str = "") -> str:
    return COUNTER.format(body=body, more=more, line=line).replace("; ", "\n    ")


def checked(text: str) -> quorate.Verdict:
    return quorate.loads(text).check(engine="interpreter")


def failures(verdict: quorate.Verdict) -> list[tuple[str, int]]:
    return [(p.code or p.name, len(p.trace.steps)) for p in verdict.violations]


def extension(directory: Path, base: str, text: str) -> quorate.Verdict:
    (directory / "base.spec").write_text(base, encoding="utf-8")
    (directory / "more.spec").write_text(f"{text}\ninstance own\n    allow deadlock\n", encoding="utf-8")
    return quorate.load(directory / "more.spec").check("own", engine="interpreter")


# --- after any --------------------------------------------------------------------------------------

FAULTY = """spec Faulty
sort Node
message Ping from Node to Node
network {network}
role Node
    fault crash
    fault partition
    durable begun: Bool = false
    buffered begun
    action begin
        require not begun
        begun := true
        send Ping to each n in Node where n != self
        sync
    on Ping
        skip
ghost odd: Bool = false
after any
    let before = odd
    odd := not before
step Alternates
    odd != old(odd)
instance two
    Node = 2
    crashes <= 1
    messages <= 2
    allow deadlock
"""


@pytest.mark.parametrize(
    ("network", "step"),
    [("lossy, reordering", "lose Ping"), ("fifo, breaking", "Node.break connections"), ("synchronous", "next round")],
)
def test_generated_steps_update_ghosts_too(network: str, step: str) -> None:
    text = FAULTY.format(network=network)
    verdict = checked(text)
    taken = {action.name for action in verdict.census.actions if action.taken}
    assert not verdict.violations and taken >= {step, "heal", "Node.crash in begin"}
    assert taken <= {action.qualified for action in spec(text, "set").actions if action.ghost_updates}


def test_after_any_follows_the_other_blocks() -> None:
    more = "ghost a: 0..3 = 0\nghost b: 0..3 = 0\nafter any; b := a\nafter up; a := x\ninvariant Same; b == x"
    assert not checked(counter(more=more)).violations


def test_an_action_named_any_takes_only_the_blocks_that_see_it(tmp_path: Path) -> None:
    more, action = "ghost g: 0..3 = 0\nafter any; g := x\ninvariant Same; g == x", "\naction any\n    skip"
    assert failures(checked(counter(more=more + action))) == [("Same", 1)]
    assert not extension(tmp_path, counter(more=more), "spec More extends base" + action).violations


@pytest.mark.parametrize("line", ["fair Node.go(a)", "after Node.on Ping(a)\n    skip", "fair Node.mend Node(a)"])
@pytest.mark.parametrize("declared", ["", "constant node: Bool\nconstant m: Bool\n"])
def test_the_suggested_names_of_parameters_can_be_pasted(line: str, declared: str) -> None:
    text = (
        f"spec A\nsort Node\nmessage Ping from Node to Node\nnetwork fifo\n{declared}role Node\n    fault link\n"
        f"    action go(n in Node)\n        send Ping to n\n    on Ping\n        skip\n{line}\n"
    )
    (error,) = diagnostics(text)
    assert error.code == "Q0303" and error.hint
    assert spec(replaced(text, ("(a)", error.hint.split("`")[1]))).name == "A"


def test_after_any_has_no_parameters() -> None:
    assert [d.code for d in diagnostics(counter(more="after any(n); skip"))] == ["Q0303"]


# --- guards after effects ---------------------------------------------------------------------------


@pytest.mark.parametrize(("late", "states"), [("require x < 3", 3), ("pick k in 0..1 where k == x", 2)])
def test_a_late_guard_reads_the_new_value_and_undoes_the_step(late: str, states: int) -> None:
    assert checked(counter(f"x := x + 1; {late}")).census.states == states


def test_a_late_guard_hides_no_error() -> None:
    assert failures(checked(counter("x := x + 1; require x <= 3"))) == [("Q0609", 3)]


def test_a_bound_before_a_false_guard_is_reported() -> None:
    text = "spec S\norder T from zero\nstate t: T = zero\n"
    text += "action a\n    t := t.next\n    require false\ninstance i\n    T = "
    assert "runs that need more than 1 are not covered" in quorate.as_text(checked(text + "1"))
    assert failures(checked(text + "2")) == [("Deadlock", 0)]


@pytest.mark.parametrize("first", ["sync", "save()", "if begun\n            sync"])
@pytest.mark.parametrize("late", ["pick b in Bool", "wait()"])
def test_no_guard_follows_a_sync(first: str, late: str) -> None:
    procedures = "\n    procedure save\n        sync\n    procedure wait\n        require begun"
    text = replaced(FAULTY.format(network="fifo"), ("sync", f"{first}\n        {late}{procedures}"))
    assert [d.code for d in diagnostics(text)] == ["Q0403"]


# --- assertions -------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    "rest", [" x < 2", " Low: x < 2", "(x < 2)", " (x < 2) or (x > 2)", " 2 > x", " -x > -2", " {x} != {2}"]
)
def test_an_assertion_can_begin_like_any_expression(rest: str) -> None:
    verdict = checked(counter(f"{UP}; assert{rest}"))
    assert failures(verdict) == [("Q0451", 1)] and verdict.violations[0].place.line == 6
    assert "Failed assertion after 1 step" in quorate.as_text(verdict)
    assert f"assert{rest}\n" in format_source(Source("test.spec", counter(f"assert{rest}")))


@pytest.mark.parametrize(
    ("body", "more"),
    [
        ("assert (x < 2)", "procedure assert(b in Bool); require b"),
        ("require x < 2; assert [true] := false", "state assert: Map[Bool, Bool] = [b in Bool -> false]"),
    ],
)
def test_assert_is_still_a_name(body: str, more: str) -> None:
    verdict = checked(counter(f"{body}; x := x + 1", more))
    assert not verdict.violations and verdict.census.states == 3


@pytest.mark.parametrize(
    ("then", "line"),
    [("require x < 2", ""), ("skip", "constraint x < 2"), ("skip", "check without lemmas"), ("skip", "check Start")],
)
def test_nothing_drops_an_assertion(then: str, line: str) -> None:
    assert failures(checked(counter(f"{UP}; assert Low: x < 2; {then}", line=line))) == [("Q0451", 1)]


@pytest.mark.parametrize("base", [counter(f"{UP}; assert Low: x < 2"), counter(more="after any; assert x < 2")])
def test_an_assertion_is_inherited_without_the_proof(tmp_path: Path, base: str) -> None:
    assert failures(extension(tmp_path, base, "spec More extends base without proof")) == [("Q0451", 1)]


WATCHED = "define ok = x < 3\nghost g: 0..3 = 0\nafter up; g := x\nafter any; let low = g < 3; assert{}"


@pytest.mark.parametrize("head", ["", " without proof"])
@pytest.mark.parametrize(
    ("claim", "change"),
    [
        (" ok", "replace define ok = true"),
        ("(ok)", "replace define ok = true"),
        (" low", "after up\n    g := 0"),
        (" low", "replace after up\n    skip"),
        (" x < 3", "replace after any\n    skip"),
        (" ok", "after up\n    assert x > 0"),
    ],
)
def test_a_private_proof_cannot_change_the_assertions(tmp_path: Path, head: str, claim: str, change: str) -> None:
    with pytest.raises(quorate.SpecError) as error:
        extension(tmp_path, counter(more=WATCHED.format(claim)), f"spec M extends base{head}\nprivate proof\n{change}")
    assert {d.code for d in error.value.diagnostics} == {"Q0221"}


@pytest.mark.parametrize("change", [("ok = x < 3", "ok = true"), ("g := x", "g := 0"), ("ok and", "ok or")])
def test_an_assertion_is_part_of_the_meaning(change: tuple[str, str]) -> None:
    text = counter(more=WATCHED.format(" ok and low"))
    assert list(meaning_differences(spec(text), spec(replaced(text, change))))
    assert not list(meaning_differences(spec(text), spec(text + "lemma L\n    ok\n")))


def test_assertions_alone_are_something_to_check() -> None:
    text = replaced(counter(f"{UP}; assert x > 0"), ("reachable Start\n    x == 0\n", ""))
    verdict = checked(text)
    assert verdict.outcome is quorate.Outcome.PASSED and "assertions were checked" in quorate.as_text(verdict)
    assert quorate.loads(text).check(engine="interpreter", depth=1).assurance is quorate.Assurance.BOUNDED


def test_the_ghosts_of_an_assertion_are_stored() -> None:
    more = "ghost odd: Bool = false\nafter any; odd := not odd; assert odd != old(odd)"
    assert checked(counter("skip", more)).census.states == 2


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "more", "proved"),
    [
        (f"{UP}; assert x > 0", "", True),
        (f"{UP}; assert x < 3; require x < 3", "", False),
        (f"{UP}; assert x < 3", "assume false", False),
        (UP, "action top; x := 3\nlemma L; x >= 0\nafter any; assert A: x > 0\nproof A from L", True),
        (UP, "action back; x := 0\nlemma L; x >= 0\nafter any; assert A: x > 0\nproof A from L", False),
    ],
)
def test_only_true_assertions_are_proved(body: str, more: str, proved: bool) -> None:
    text = counter(body, more).partition("instance")[0]
    assert (quorate.loads(text).prove(jobs=1).assurance is quorate.Assurance.PROVED) is proved


# --- labels -----------------------------------------------------------------------------------------

LABELS = """spec Labels
enum Label = enter, leave
state pc: Label = enter
action enter
    pc := leave
after enter
    assert old(pc) == enter
"""


@pytest.mark.parametrize(("place", "lines"), [((6, 7), [4, 6]), ((3, 19), [2, 3, 7])])
def test_an_editor_tells_a_value_from_its_action(place: tuple[int, int], lines: list[int]) -> None:
    workspace = Workspace({"untitled:labels": LABELS})
    index = workspace.index("untitled:labels")
    assert index.definition(index.name_at(*place)[1]).line == lines[0]
    assert [edit.span.line for edit in rename(workspace, renamable_span(index, *place), "begin")] == lines


def test_an_extension_changes_the_action_and_keeps_the_value(tmp_path: Path) -> None:
    text = "spec More extends base\nextend action enter\n    require pc == enter\naction leave\n    pc := enter"
    verdict = extension(tmp_path, LABELS, text)
    assert not verdict.violations and verdict.census.states == 2
