"""Records of ordered fields compare like the tuples of their fields, and the cases of an enum with `<` by position."""

import operator
from itertools import product

import pytest
from quorate.cli import run
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import EnabledStep, FailedStep, Interpreter
from quorate.verdict import Assurance

from tests.language.typed import diagnostics, spec
from tests.prove.proving import verdict

TEXT = """
spec Stamps
sort Client
order Node from zero
enum Job = idle, busy(level: 0..1)
record Stamp(version: 0..1, author: Node?)
record Entry(stamp: Stamp?, size: 0..1)
enum Colour = red, green
enum Level = low < mid < high
record Task(level: Level?, size: 0..1)
record Request(stamp: Stamp, client: Client)
record Batch(first: Request)
state nothing: Stamp? = none
state last: Node = max n in Node
action go({parameters})
    require {formula}
instance small
    Client = 1
    Node = 1
"""
STAMPS = [*product((0, 1), (None, 0))]
VALUES = {"Stamp": STAMPS, "Stamp?": [None, *STAMPS], "Entry": [*product([None, *STAMPS], (0, 1))]}
VALUES |= {"Level": [0, 1, 2], "Level?": [None, 0, 1, 2], "Task": [*product((None, 0, 1, 2), (0, 1))]}
SIGNS = {"<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}


def steps(formula, parameters=""):
    typed = spec(TEXT.format(formula=formula, parameters=parameters))
    interpreter = Interpreter(instantiate(typed, typed.instances[0]))
    (state,) = interpreter.initial()
    return [step for step in interpreter.steps(state) if isinstance(step, EnabledStep | FailedStep)]


def solutions(formula, parameters):
    return {tuple(value for _, value in step.choices) for step in steps(formula, parameters)}


def rank(value):
    """Return a value that Python orders in the same way."""
    return () if value is None else tuple(map(rank, value)) if isinstance(value, tuple) else (value,)


@pytest.mark.parametrize(("type_", "sign"), [*product(VALUES, SIGNS)])
def test_the_first_field_that_differs_decides(type_, sign):
    expected = {(a, b) for a, b in product(VALUES[type_], repeat=2) if SIGNS[sign](rank(a), rank(b))}
    assert solutions(f"a {sign} b", f"a, b in {type_}") == expected


@pytest.mark.parametrize("sign", SIGNS)
def test_a_record_is_compared_with_an_option(sign):
    for left, right in (("Stamp", "Stamp?"), ("Stamp?", "Stamp")):
        expected = {(a, b) for a, b in product(VALUES[left], VALUES[right]) if SIGNS[sign](rank(a), rank(b))}
        assert solutions(f"a {sign} b", f"a in {left}, b in {right}") == expected


@pytest.mark.parametrize("function", [max, min])
def test_max_and_min_of_two_records(function):
    expected = {(a, b, function(a, b, key=rank)) for a, b in product(VALUES["Stamp?"], repeat=2)}
    assert solutions(f"c == {function.__name__}(a, b)", "a, b, c in Stamp?") == expected


@pytest.mark.parametrize(
    ("formula", "outcome"),
    [
        ("nothing <= the nothing", [FailedStep]),
        ("the nothing < nothing", [FailedStep]),
        ("Stamp(0, none) < Stamp(1, (the nothing).author)", [FailedStep]),
        ("Stamp(0, none) < Stamp(1, last.next)", []),
        ("nothing <= Stamp(1, last.next)", []),
        ("Stamp(1, last.next) > the nothing", []),
        ("the nothing < Stamp(1, last.next)", [FailedStep]),
        ("low <= (if (the nothing).version == 0 then low else mid)", [FailedStep]),
        ("Task(none, (the nothing).version) < Task(low, 0)", [FailedStep]),
    ],
)
def test_both_operands_are_evaluated_in_order(formula, outcome):
    assert [type(step) for step in steps(formula)] == outcome


@pytest.mark.parametrize(
    ("formula", "parameters", "message", "hint"),
    [
        ("a < a", "a in Batch", "the field `first.client` is a `Client`", "declare `order Client`"),
        ("max(a, a) == a", "a in Request?", "the field `client` is a `Client`", "declare `order Client`"),
        ("a < a", "a in Job", "values of type `Job` are not ordered", "only integers"),
        ("(max r in Request) == a", "a in Request", "`Request` are not ordered", "add an ordered key"),
        ("a < a", "a in Colour", "values of type `Colour` are not ordered", "`enum Colour = low < high`"),
        ("(min c in Colour) == a", "a in Colour", "values of type `Colour` are not ordered", "write `<` between"),
    ],
)
def test_what_cannot_be_compared_is_an_error_with_a_fix(formula, parameters, message, hint):
    (error,) = diagnostics(TEXT.format(formula=formula, parameters=parameters))
    assert error.code == "Q0305" and message in error.message and hint in error.hint


REGISTER = """\
spec Register
order Node
order Version from zero
record Stamp(version: Version, author: Node)
state latest: Stamp? = none
state seen: Set[Stamp] = {{}}
action write(s in Stamp)
    seen := seen union {{s}}
    latest := {value}
invariant Greatest
    forall s in seen: s <= latest
instance small
    Node = 2
    Version = 1
"""


def test_proofs_compare_records():
    assert verdict(REGISTER.format(value="max(latest, s)")).assurance is Assurance.PROVED
    by_version = "if latest == none or s.version > latest.version then s else latest"
    assert verdict(REGISTER.format(value=by_version)).assurance is not Assurance.PROVED


def test_a_report_names_the_fields_that_decide(tmp_path, capsys):
    (file := tmp_path / "register.spec").write_text(REGISTER.format(value="s"))
    run(["check", "--engine", "interpreter", str(file)])
    assert "Stamp(0, 1).author > latest.author: latest.author = 0" in capsys.readouterr().out


def test_a_report_names_the_path_through_an_optional_field(tmp_path, capsys):
    claim = "record Entry(stamp: Stamp?)\ninvariant Nested\n    forall s in seen: Entry(s) <= Entry(latest)\n"
    (file := tmp_path / "register.spec").write_text(REGISTER.format(value="s") + claim)
    run(["check", "--engine", "interpreter", str(file)])
    assert "Entry(latest).stamp.author = 0" in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.parametrize(("type_", "function"), [*product(["Stamp?", "Entry", "Level", "Level?", "Task"], [max, min])])
def test_max_and_min_of_a_set(type_, function):
    expected = {(a, b, function(a, b, key=rank)) for a, b in product(VALUES[type_], repeat=2)}
    assert solutions(f"c == {function.__name__} x in {{a, b}}", f"a, b, c in {type_}") == expected


@pytest.mark.slow
@pytest.mark.parametrize(
    ("formula", "outcome"),
    [
        ("(max e in Entry where e.size == 0 by e.stamp) == Entry(Stamp(1, last), 0)", [EnabledStep]),
        ("(min e in Entry where e.stamp != none) == Entry(Stamp(0, none), 0)", [EnabledStep]),
        ("(max e in Entry by e.stamp).size == 0", [FailedStep]),  # a tie
        ("(max e in Entry where false).size == 0", [FailedStep]),
        ("low < mid and not high <= mid and max(low, high) == high", [EnabledStep]),
    ],
)
def test_max_needs_exactly_one_element_with_the_greatest_key(formula, outcome):
    assert [type(step) for step in steps(formula)] == outcome


STAGES = """\
spec Stages
sort Job
enum Stage = queued < running < done
state stage: Map[Job, Stage] = [j in Job -> queued]
action report(j in Job, s in Stage)
    stage[j] := {value}
step NeverBack
    forall j in Job: old(stage[j]) <= stage[j]
instance small
    Job = 2
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "right", "wrong"),
    [
        (REGISTER, "max x in seen", "min x in seen"),
        (STAGES, "max(stage[j], s)", "min(stage[j], s)"),
        (STAGES, "max x in {stage[j], s}", "max x in {running, s}"),
    ],
    ids=["records", "two cases", "cases"],
)
def test_proofs_know_the_greatest_record_and_the_order_of_cases(text, right, wrong):
    assert verdict(text.format(value=right)).assurance is Assurance.PROVED
    assert verdict(text.format(value=wrong)).assurance is not Assurance.PROVED


@pytest.mark.slow
@pytest.mark.parametrize("sign", SIGNS)
def test_a_case_is_compared_with_a_written_one(sign):
    for position, case in enumerate(["low", "mid", "high"]):
        assert solutions(f"a {sign} {case}", "a in Level") == {(a,) for a in range(3) if SIGNS[sign](a, position)}
        assert solutions(f"{case} {sign} a", "a in Level") == {(a,) for a in range(3) if SIGNS[sign](position, a)}
        assert bool(steps(f"{case} {sign} mid")) is SIGNS[sign](position, 1)
