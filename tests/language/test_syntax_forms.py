"""The trees of sequences, folds, unions, initial conditions, temporal forms and refinements; soft keywords."""

from pathlib import Path
from typing import Any

import pytest
from quorate.language.syntax import tree as s
from quorate.language.syntax.compose import combine_parsed_files, source_with_bases, with_named_files
from quorate.language.syntax.keywords import word_set
from quorate.language.syntax.parser import parse, parse_expression, read_source
from quorate.source import Source

from tests.edits import replaced


def expression(text: str) -> Any:
    return parse_expression(Source("formula", text))


def item(text: str) -> Any:
    file, problems = parse(Source("a.spec", f"spec A\n{text}\n"))
    assert not problems
    return file.items[1]


def clause(text: str) -> Any:
    return item(f"liveness L\n    {text}").lines[0]


def texts(words: tuple[s.Word, ...]) -> list[str]:
    return [word.text for word in words]


@pytest.mark.parametrize(
    ("text", "same"),
    [
        ("a + b / 2 % c * d", "a + (((b / 2) % c) * d)"),
        ("s[i + 1..j - 1]", "s[(i + 1)..(j - 1)]"),
        ("x in 0..N - 1 and p", "0 <= x <= N - 1 and p"),
        ("x not in 0..2", "not 0 <= x <= 2"),
        ("a.b is not lift or p", "(not ((a.b) is lift)) or p"),
        ("1 + sum x in D where p: x + 2", "1 + (sum x in D where p: (x + 2))"),
        ("fold x in 1..3 from a = 0: a + x", "fold x in 1..3 from a = 0: (a + x)"),
        ("n in reach x in S by f(x) union T", "n in (reach x in S by (f(x) union T))"),
        ("[x + 1 for x in s where x in 1..2]", "[(x + 1) for x in s where (1 <= x <= 2)]"),
        ("a\n    / b %\n    c", "a / b % c"),
        ("max is lift", "(max) is lift"),
    ],
)
def test_operators_have_their_precedence(text: str, same: str) -> None:
    assert expression(text) == expression(same)


def test_an_enum_has_fields_only_if_a_case_has_some() -> None:
    assert item("enum E = a, b").fields == ()
    place = item("enum Place = outside, floor(n: 1..F / 2)")
    assert [[field.name.text for field in own] for own in place.fields] == [[], ["n"]]


def test_a_definition_can_have_a_type_and_a_measure() -> None:
    depth = item("define f(n in 0..3): 0..9 =\n    if n == 0 then 0 else f(n - 1)\n    decreases n")
    assert isinstance(depth.result, s.RangeType)
    assert depth.measure == expression("n")


def test_forall_comes_before_an_assignment_or_a_send() -> None:
    body = item("action a\n    forall n in N where p: n.f := 1\n    forall n in N: send M(n) to n").body
    assert [type(line.statement) for line in body] == [s.AssignStatement, s.SendStatement]


def test_initially_has_formulas_and_messages() -> None:
    block = item("initially Start\n    forall n in N: p\n    send M to a\n    forall n in N: send M to n\n    q")
    assert block.name.text == "Start"
    assert block.clauses == (expression("forall n in N: p"), expression("q"))
    assert [type(line) for line in block.sends] == [s.SendStatement, s.ForallStatement]
    assert item("initially p") == item("initially\n    p")


def test_temporal_forms() -> None:
    line = clause("forall n in N: initially forall m in N: p: eventually always (q or r)")
    assert (line.operator, line.goal) == ("eventually always", expression("q or r"))
    assert line.initially == (expression("forall m in N: p"),)
    assert clause("initially p: always not q").operator == "always"
    assert clause("initially p: always eventually q").operator == "always eventually"
    steps = clause("always eventually taken put(p, _) or Node.on Ack").goal.steps
    assert [(texts(step.target), step.arguments and len(step.arguments)) for step in steps] == [
        (["put"], 2),
        (["Node", "on", "Ack"], None),
    ]


def test_a_definition_named_always_can_be_called_with_a_space() -> None:
    text = "spec S\nstate b: Bool = true\ndefine always(x in Bool) = x\nliveness L\n    eventually always (b)\n"
    file, errors = parse(Source("s.spec", text))
    assert (file.items[-1].lines[0].operator, errors) == ("eventually", ())


def test_fairness_of_a_choice() -> None:
    fair = item("forall p in P where c: strongly fair any put(p, _) or get where e")
    assert (fair.strong, len(fair.steps), fair.condition, fair.where) == (True, 2, expression("c"), expression("e"))


def test_a_refinement_has_mappings() -> None:
    found = item("refinement R of ../log\n    Node.up = f\n    by = 1")
    assert found.abstract.text == "../log"
    assert [texts(line.target) for line in found.lines] == [["Node", "up"], ["by"]]


def test_the_names_of_properties_can_have_dots() -> None:
    proof = item("proof R.initially from A, R.S.Agreement")
    assert texts((proof.name, *(each.name for each in proof.premises))) == ["R.initially", "A", "R.S.Agreement"]


def test_the_sources_of_a_spec_include_those_that_it_refines(tmp_path: Path) -> None:
    files = {
        "a": "spec A extends b\nrefinement R of missing",
        "b": "spec B\nrefinement S of c\n    x = 1",
        "c": "spec C extends d",
        "d": "spec D\nreplace refinement T of a",
    }
    for name, text in files.items():
        (tmp_path / f"{name}.spec").write_text(text)
    sources = with_named_files(source_with_bases(read_source(tmp_path / "a.spec"), read_source), read_source)
    assert [Path(source.name).stem for source in sources] == ["a", "b", "c", "d"]


def test_lines_of_an_instance() -> None:
    lines = item("instance i\n    constraint (x < 2)\n    engine native\n    expect states 3 up to symmetry").lines
    assert [type(line) for line in lines] == [s.ConstraintLine, s.EngineLine, s.ExpectLine]
    assert lines[2].kind == "states up to symmetry"


USES = """
state @: 0..3 = 0
enum E = @, b
fair @
fair @(p) where @
role R
    require @ except a, b
action @(@ in @)
    send M(@) from @ to @ after sync
    @ := max @ in @ where @ not in @ by @
    @[@] := {@ for @ in @}
    @(@)
invariant @
    @
    @ and sent @ from @
liveness @
    @ leads to @
    @(x) leads to @(x)
    @ not in S leads to @ - 1 > 0
    eventually @
    eventually @(x)
    eventually @ not in S
    always eventually @ or @
    assuming no @
instance @
    @ = @ of @
    @ <= 1
    check @, b
"""


SOFT = word_set("sum fold reach is initially refinement taken constraint engine up symmetry any always decreases")


@pytest.mark.parametrize("word", sorted(SOFT))
def test_soft_keywords_can_be_names(word: str) -> None:
    named, problems = parse(Source("a.spec", "spec A" + replaced(USES, ("@", word))))
    plain, _ = parse(Source("a.spec", "spec A" + replaced(USES, ("@", "plain"))))
    assert not problems
    assert repr(named.items) == repr(plain.items).replace("plain", word)


@pytest.mark.parametrize("line", ["timeout := 1", "on[k] := 1", "fault.kind := 1", "replace(x)"])
def test_the_keyword_of_a_member_can_begin_a_statement_after_a_block(line: str) -> None:
    assert len(item(f"action a\n    if p\n        skip\n    {line}").body) == 2


def test_initial_conditions_fair_choices_and_refinements_can_be_replaced() -> None:
    old = "initially Start\n    p\nfair any a or b\nrefinement R of one\n"
    new = "replace initially Start\n    q\nreplace strongly fair any a or b\nreplace refinement R of other\n"
    variant = parse(Source("b.spec", "spec B extends a\n" + new))
    whole, problems = combine_parsed_files([parse(Source("a.spec", "spec A\n" + old)), variant])
    assert not problems
    assert set(whole.items) == {getattr(each, "item", each) for each in variant[0].items}
