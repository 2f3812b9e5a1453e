"""Each fix gives the spec that its user meant, and each habit from another language gets the form that it has here.

An example is the end of a spec. Indented lines continue the action `a`.
"""

import ast
import json
import re
import shlex
import sys
import traceback
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import jsonschema
import pytest
import quorate
from quorate.language.canonical import canonical_form
from quorate.language.elaborate.formulas import foreign_calls
from quorate.language.load import load_source
from quorate.language.syntax import habits
from quorate.report.formats.json import diagnostic_to_json
from quorate.source import UNSAFE, Diagnostic, Edit, Fix, Source, Span, SpecError, edited

HEAD = """\
spec Habits
sort Node
order Version from zero
enum Phase = idle, busy
record Row(version: Version, dirty: Bool)
message Ask from Node to Node
network reordering
state x: 0..3 = 0
state b: Bool = false
state owner: Node? = none
state phase: Phase? = none
state s: Set[Node] = {}
state log: Seq[0..3, Node] = []
state m: Map[Node, 0..3] = []
state cache: Map[Node, Node?] = []
state row: Row = Row(zero, false)
define f(i in 0..3) = i
action other
    skip
action a(n in Node)
    skip
"""
ABSTRACT = "spec Abstract\nstate x: 0..3 = 0\naction set(i in 0..3)\n    x := i\n"
POOL = (
    "spec Pool\nsort Client\nstate users: Set[Client] = {}\naction enter(c in Client)\n    users := users union {c}\n"
)
COMPONENT = "component p of pool\n    Client = Node\n"
HANDLER = "role Node\n    on Ask(request)\n        "


def steps(examples: dict[str, str]) -> dict[str, str]:
    return {f"    {written}": f"    {meant}" for written, meant in examples.items()}


def guards(examples: dict[str, str]) -> dict[str, str]:
    return {f"    require {written}": f"    require {meant}" for written, meant in examples.items()}


SYMBOLS = {
    "b && b || b": "b and b or b",
    "b ⇒ b": "b => b",
    "b ⇔ x ≤ 1 \u00d7 2 \u2212 x": "b <=> x <= 1 * 2 - x",
    "x ≥ 1 and x ≠ 2 and x =< 1": "x >= 1 and x != 2 and x <= 1",
    "x \\leq 1 and x \\geq 2": "x <= 1 and x >= 2",
    "∀ k ∈ s \u222a s ∩ s: ∃ j ∈ s: j ∉ s": "forall k in s union s intersect s: exists j in s: j not in s",
    "\\A k \\in s: \\E j \\in s: j \\notin s": "forall k in s: exists j in s: j not in s",
    "(s \\cup s) \\cap s \\subseteq s": "(s union s) intersect s subset s",
    "(s \\union s) \\intersect s ⊆ s": "(s union s) intersect s subset s",
    "log \\o log != <<>>": "log + log != []",
    "m == [k \\in Node |-> 0] or m == [k in Node → 1]": "m == [k in Node -> 0] or m == [k in Node -> 1]",
    "x\u00a0\uff1e\u00a01": "x > 1",
}
SAFE = {
    **guards(SYMBOLS),
    **guards(
        {
            "owner is None": "owner == none",
            "owner is not None": "owner != none",
            "phase is not none": "phase != none",
            "owner is n or owner is not n": "owner == n or owner != n",
            "b is True": "b == true",
            "b == FALSE or b == False or b == TRUE": "b == false or b == false or b == true",
            "owner == null or owner != nil": "owner == none or owner != none",
            "x = 1": "x == 1",
            "not(x = 1)": "not x == 1",
            "len(log) > len(s)": "length(log) > size(s)",
            "Len(log) > Cardinality(s union s)": "length(log) > size(s union s)",
            "log.length > s.size()": "length(log) > size(s)",
            "s.contains(n) == log.contains(n)": "(n in s) == (n in log)",
            "s.contains(if b then n else n)": "(if b then n else n) in s",
            "s.isEmpty() and not log.isEmpty()": "s == {} and not log == []",
            "s.isEmpty()\n        == b": "(s == {}) == b",
            "s.subseteq(s.exclude({n}))": "s subset s minus {n}",
            "s in s.powerset() or s in SUBSET s": "s in subsets(s) or s in subsets(s)",
            "Head(log) == n": "head(log) == n",
            "all(m[k] > 0 for k in Node) and b": "(forall k in Node: m[k] > 0) and b",
            "any(m[k] > 0 for k in s if k != n)": "exists k in s where k != n: m[k] > 0",
            "n in cache": "n in keys(cache)",
            "union {s for k in Node} == s": "{y for k in Node, y in s} == s",
            "UNION {s, s} == s": "{y for z in {s, s}, y in z} == s",
        }
    ),
    **steps(
        {
            "owner := None": "owner := none",
            "pass": "skip",
            "x += 1": "x := x + 1",
            "x++": "x := x + 1",
            "x -= x - 1": "x := x - (x - 1)",
            "x *= x + 1": "x := x * (x + 1)",
            "s |= {n}": "s := s union {n}",
            "x := sum(m[k] for k in Node) + 1": "x := (sum k in Node: m[k]) + 1",
            "x := m.get(n)": "x := m[n]",
            "m := m.set(n, 1)": "m := updated(m, n, 1)",
            "s := s.union({n}).intersect(s)": "s := (s union {n}) intersect s",
            "s := {k for k in Node if m[k] > 0}": "s := {k for k in Node where m[k] > 0}",
            "log := Append(Tail(log), n)": "log := append(tail(log), n)",
            "log := log.concat(log)": "log := log + log",
            "row := Row(dirty = b, version = zero)": "row := Row(zero, b)",
            "row := Row(version := zero, dirty := x == 1)": "row := Row(zero, x == 1)",
            "s.add(n)": "s := s union {n}",
            "log.append(n)": "log := log + [n]",
            "log.popleft()": "log := tail(log)",
            "remove n from s": "s := s minus {n}",
            "s := []": "s := {}",
            "m[k] := 0 for each k in s": "forall k in s: m[k] := 0",
            "await x > 0": "require x > 0",
            "when (x > 0)": "require x > 0",
            "val y = 1\n    x := y": "let y = 1\n    x := y",
            "let y := 1\n    x := y": "let y = 1\n    x := y",
            "nondet k = s.oneOf()\n    owner := k": "pick k in s\n    owner := k",
            "nondet k = oneOf(Node)\n    owner := k": "pick k in Node\n    owner := k",
            "pick u subset s\n    s := u": "pick u in subsets(s)\n    s := u",
            "if b:\n        skip\n    else if x > 0\n        skip": "if b\n        skip\n    elif x > 0\n        skip",
            "x := 1;": "x := 1",
            "x := 1 \\* one\n    /* three */": "x := 1",
        }
    ),
    HANDLER + "reply Ask": HANDLER + "send Ask to request.from",
    HANDLER + "reply Ask to self": HANDLER + "send Ask to self",
    HANDLER + "skip\nfair Node on Ask": HANDLER + "skip\nfair Node.on Ask",
    "def g(i: 0..3) = i": "define g(i in 0..3) = i",
    "pure def g(i: int): bool = i > 0": "define g(i in Int): Bool = i > 0",
    "define g(i: 0..3) = i": "define g(i in 0..3) = i",
    "val g = x > 0": "define g = x > 0",
    "const N: int": "constant N: Int",
    "state y: dict[Node, set[Node]] = []": "state y: Map[Node, Set[Node]] = []",
    "shared var y: Bool = false": "shared y: Bool = false",
    "role Node\n    durable state y: Bool = false": "role Node\n    durable y: Bool = false",
    "state y: Optional[Node] = None": "state y: Node? = none",
    "define g = forall c in BOOLEAN: c": "define g = forall c in Bool: c",
    "define g = [p, q in Node -> 0]": "define g = [p in Node -> [q in Node -> 0]]",
    "order Token from 0": "order Token from zero",
    "fair other or a": "fair any other or a",
    "refines abstract\n    x = x": "refinement RefinesAbstract of abstract\n    x = x",
}
GUESSES = {
    COMPONENT.replace("Client", "Clent"): COMPONENT,
    f"{COMPONENT}state first: p::Client? = none": f"{COMPONENT}state first: Node? = none",
    **guards(
        {
            "ownr == n": "owner == n",
            "b & b": "b and b",
            "s & s == s": "s intersect s == s",
            "b | b": "b or b",
            "b /\\ x > 0": "b and x > 0",
            "b \\/ b": "b or b",
            "b \\land b \\lor b": "b and b or b",
            "b \u2227 b \u2228 b": "b and b or b",
            "b \u2228 b": "b or b",
            "b \\lor b": "b or b",
            "~b": "not b",
            "¬b": "not b",
            "\\lnot b": "not b",
            "x === 1": "x == 1",
            "b !== b === b": "b != b == b",
            "x <> 2": "x != 2",
            "x /= 3": "x != 3",
            "x > -x \\div 2": "x > -x / 2",
            "n in s \\ {n}": "n in s minus {n}",
            "b -> x > 0": "b => x > 0",
            "b implies x > 0": "b => x > 0",
            "b iff x > 0": "b <=> x > 0",
            "!b and x == 1": "not b and x == 1",
            "!b == b": "not b == b",
            "b implies b iff b": "b => b <=> b",
            "x := 1": "x == 1",
            "n in m": "n in keys(m)",
            "{b -> b} == {b}": "{b => b} == {b}",
        }
    ),
    **steps(
        {
            "x = 1": "x := 1",
            "x == 1": "x := 1",
            "b := b = true": "b := b == true",
            "x' = x + 1": "x := x + 1",
            "m[n]' = 1": "m[n] := 1",
            "x := x // 2": "x := x / 2",
            "x := (\n        x\n        // 2\n    )": "x := x / 2",
            "x := x // sum k in Node: m[k]": "x := x / sum k in Node: m[k]",
            "x := x // 2 mod 2": "x := x / 2 % 2",
            "x := x + 1 mod 4": "x := x + 1 % 4",
            "x := x + 1 div 2": "x := x + 1 / 2",
            "m.put(n, 1)": "m[n] := 1",
            "log.set(1, n)": "log[1] := n",
            "// the first value\n    x := 1": "x := 1",
            "x := 1 // the first value": "x := 1",
            "x := 1 // one": "x := 1",
            "x := f(i = 1)": "x := f(1)",
            "var y = 1\n    x := y": "let y = 1\n    x := y",
            "requires b": "require b",
            "del cache[n]": "cache[n] := none",
            "s.remove(n)": "s := s minus {n}",
            "cache.remove(n)": "cache[n] := none",
            "m.insert(n, 1)": "m[n] := 1",
            "log.clear()": "log := []",
            "send Ask from n to Node": "send Ask from n to each y in Node",
        }
    ),
    "\tx := 1": "    x := 1",
    "order Token from 1": "order Token from zero",
    "define g(c in Bool) = c\ndefine h = g(x = 1)": "define g(c in Bool) = c\ndefine h = g(x == 1)",
    "enum E = Nil, some\nstate e: E = nil": "enum E = Nil, some\nstate e: E = Nil",
    "invariant I\n    x /= 1": "invariant I\n    x != 1",
    "liveness L\n    b ~> x > 0": "liveness L\n    b leads to x > 0",
    "liveness L\n    b implies b ~> x > 0": "liveness L\n    b => b leads to x > 0",
    "liveness L\n    b -> b ~> x > 0": "liveness L\n    b => b leads to x > 0",
    "liveness L\n    b =>\n        b ~> x > 0": "liveness L\n    b => b leads to x > 0",
    "liveness L\n    <>b": "liveness L\n    eventually b",
    "liveness L\n    []<>b": "liveness L\n    always eventually b",
    "liveness L\n    <>[]b": "liveness L\n    eventually always b",
}
ADVICE = {
    "    if b\n        return\n    x := 1": "use `if` and `else`",
    "    return x": "use `if` and `else`",
    "    row := row with dirty = true": "`r.dirty := …`",
    "    either\n        x := 1\n    or\n        x := 2": "`pick first in Bool`",
    "    any {\n        b,\n        b\n    }": "`pick first in Bool`",
    "    all {\n        b,\n        b\n    }": "on a line of its own",
    "    require all { b, b }": "`and`",
    "    require any { b, b }": "`or`",
    "    broadcast Ask": "to each",
    "    broadcast(Ask)": "to each",
    "    send Ask from n to all": "to each",
    "    /\\ x < 3": "no bulleted lists",
    "define g = /\\ b": "no bulleted lists",
    "invariant I\n    \\/ b": "no bulleted lists",
    "invariant I\n    b\n    \u2227 b \u2228 b\n    \u2227 b": "no bulleted lists",
    "invariant I\n    \u2228 b\n    \u2228 b": "no bulleted lists",
    "define g = \\land b": "no bulleted lists",
    "    m := [m EXCEPT ![n] = 1]": "`m[k] := value`",
    "    row := {...row, dirty: true}": "`r.field := value`",
    "    row := [version |-> zero]": "`Name(field: value)`",
    "    row := {version: zero}": "`Name(field: value)`",
    "    m := {k: 0 for k in Node}": "`[k in K -> value]`",
    "    UNCHANGED <<x, b>>": "keeps its value",
    "    require x' > x": "`old(x)`",
    "    x := 1; b := true": "on a line of its own",
    "    /* one\n    two */": "end with their line",
    "    x := 1 if b else 2": "`if c then a else b`",
    "    x := if (b) 1 else 2": "`if c then a else b`",
    "    x := IF b THEN 1 ELSE 2": "`if c then a else b`",
    "    let g = lambda i: i": "`define`",
    "    owner := CHOOSE k in Node: b": "`choose x in S where …`",
    "    owner := Some(n)": "the value alone",
    "    s := Set(n)": "`{a, b}`",
    "    log := <<n>>": "`[a, b]`",
    "    require x in range(3)": "`0..n - 1`",
    "    require n in DOMAIN m": "`keys(m)`",
    "    require len(m) > 0": "`size(keys(m))`",
    "    require s.forall(k => b)": "`forall x in s: …`",
    "    let k = s.oneOf()": "`pick x in s`",
    "    owner := log.nth(0)": "first position is 1",
    "    with k in Node\n        skip": "`pick k in …`",
    "    for k in Node:\n        skip": "write a `process`",
    "    break": "write `return`",
    "    raise Error": "`assert`",
    "    print(x)": "`--watch`",
    "    if (b) {\n        skip\n    }": "no braces",
    "def g(i):\n    return i": "`procedure p(x in T)`",
    "VARIABLES y, z": "`state`",
    "CONSTANT N": "`constant N: Int`",
    "Init == x = 0": "`initially`",
    "Inv == x < 3": "`define Inv = …`",
    "action h = all { b }": "on indented lines",
    "state y: List[Node] = []": "`Seq[0..3, T]`",
    "state y: Map[Node, 0..2] = 1": "`[k in Node -> 1]`",
    "state y: str = 0": "`enum`",
    "procedure return\n    skip\naction h\n    return": "`return()`",
    "procedure pass\n    skip\naction h\n    pass": "`pass()`",
    "    process(n)": "`procedure process`",
}
TABS = "spec Tabs\nstate b: Bool = false\naction a\n\tif b\n\t\tb := false"


def source(text: str) -> Source:
    return Source("habits.spec", text if text.startswith("spec ") else f"{HEAD}{text}\n")


def meaning(spec: Source) -> tuple[object, ...]:
    return canonical_form(
        load_source(spec, read=lambda name: Source(name, POOL if "pool" in name else ABSTRACT)).written
    )


def errors(spec: Source) -> tuple[Diagnostic, ...]:
    try:
        meaning(spec)
    except SpecError as error:
        return error.diagnostics
    return ()


def repairs(spec: Source, applied: tuple[Fix, ...] = ()) -> Iterator[tuple[Source, tuple[Fix, ...]]]:
    """Each spec that loads after a fix of the first error has been applied again and again, with those fixes."""
    if not (found := errors(spec)):
        yield spec, applied
    elif len(applied) < 12:
        assert (UNSAFE in found[0].render()) == any(not fix.safe for fix in found[0].fixes)
        for fix in found[0].fixes:
            yield from repairs(edited(spec, fix.edits), (*applied, fix))


def fixes_to(written: str, meant: str) -> tuple[Fix, ...]:
    """The fixes that lead to the meant spec. Safe ones alone must not lead to another."""
    wanted, found = meaning(source(meant)), [(meaning(spec), fixes) for spec, fixes in repairs(source(written))]
    assert all(form == wanted for form, fixes in found if all(fix.safe for fix in fixes)), written
    right = [fixes for form, fixes in found if form == wanted]
    assert right and right[0], f"{written}: {[error.render() for error in errors(source(written))]}"
    return right[0]


SAFE[TABS] = TABS.expandtabs(4)


@pytest.mark.costly(per_commit=20)
@pytest.mark.parametrize("written", SAFE)
def test_safe_fixes_give_the_spec_that_was_meant(written: str) -> None:
    assert all(fix.safe for fix in fixes_to(written, SAFE[written]))


@pytest.mark.costly(per_commit=14)
@pytest.mark.parametrize("written", GUESSES)
def test_a_fix_that_can_change_the_meaning_says_so(written: str) -> None:
    assert not fixes_to(written, GUESSES[written])[0].safe


@pytest.mark.parametrize("written", ADVICE)
def test_a_habit_without_a_fix_gets_advice(written: str) -> None:
    first = errors(source(written))[0]
    assert ADVICE[written] in (first.hint or "") and not first.fixes


def calls_that_make_fixes() -> set[tuple[str, int | None, int | None]]:
    """The file and the end of each call of `Fix`, or of a function that makes a fix and is told whether it is safe."""
    texts = {str(path): path.read_text(encoding="utf-8") for path in Path(quorate.__file__).parent.rglob("*.py")}
    trees = {path: ast.parse(text) for path, text in texts.items() if re.search(r"Fix\(|\bsafe\b|write=", text)}
    functions = (node for tree in trees.values() for node in ast.walk(tree) if isinstance(node, ast.FunctionDef))
    makers = {each.name for each in functions if "safe: bool" in ast.unparse(each.args)}
    return {
        (path, call.end_lineno, call.end_col_offset)
        for path, tree in trees.items()
        for call in ast.walk(tree)
        if isinstance(call, ast.Call)
        and (name := ast.unparse(call.func).rpartition(".")[2]) in {"Fix", *makers}
        and (name != "diagnostic" or any(each.arg == "write" for each in call.keywords))
    }


@pytest.mark.costly
@pytest.mark.slow
def test_the_examples_apply_every_fix_that_the_source_can_make(monkeypatch: pytest.MonkeyPatch) -> None:
    origins: dict[Edit, set[object]] = {}
    create = Fix.__init__

    def recording(fix: Fix, *arguments: Any, **named: Any) -> None:
        create(fix, *arguments, **named)
        for frame, _ in traceback.walk_stack(sys._getframe()):
            if frame.f_globals["__name__"].startswith("quorate."):
                _, line, _, column = list(frame.f_code.co_positions())[frame.f_lasti // 2]
                rows = [frame.f_locals["self"]] if frame.f_code is habits.Habit.add_advice.__code__ else []
                if frame.f_code is foreign_calls.report_if_foreign_call.__code__ and "text" in frame.f_locals:
                    rows.append(frame.f_locals["form"])
                for edit in fix.edits:
                    origins.setdefault(edit, set()).update([(frame.f_code.co_filename, line, column), *rows])

    monkeypatch.setattr(Fix, "__init__", recording)
    applied = [fix for written, meant in (SAFE | GUESSES).items() for fix in fixes_to(written, meant)]
    covered = {origin for fix in applied for edit in fix.edits for origin in origins[edit]}
    tables = (table for table in vars(habits).values() if isinstance(table, tuple))
    rows = {habit for table in tables for habit in table if habit.forms} | {form for _, _, form in foreign_calls.FORMS}
    calls = calls_that_make_fixes()
    assert calls and rows
    assert (missing := (calls | rows) - covered) == set(), f"add an example for {missing}"


def test_a_spec_can_declare_the_words_of_other_languages() -> None:
    text = "enum E = {0}, {1}\nstate {2}: E = {0}\ndefine {3}(e in E) = e is {1}\nprocedure {4}\n    {2} := {0}\n"
    text += "action h\n    require {3}({2})\n    {4}()"
    own = load_source(source(text.format("None", "True", "when", "len", "return"))).written
    assert [each.values for each in own.enums if each.name == "E"] == [("None", "True")]
    assert [each.name for each in own.procedures] == ["return"]


@pytest.mark.parametrize(
    "written", ["network fifo", "    x := x + 1)", HANDLER + "send Ask from request.from to self", "    other2(1)"]
)
def test_a_deletion_or_a_guess_warns(written: str) -> None:
    (error,) = errors(source(f"{written}\nprocedure other1(i in 0..3)\n    skip"))
    assert error.may_change_meaning and UNSAFE in error.render()


@pytest.mark.parametrize(
    ("written", "can_imply"),
    [
        ("state y: Map[Phase, Bool] = [idle -> true, busy -> false]", False),
        ("define g = [idle -> 1, busy -> 2]", False),
        ("    m := [n -> 1]", False),
        ("    require [b -> b]", True),
    ],
)
def test_a_listed_map_gets_the_form_with_a_condition(written: str, can_imply: bool) -> None:
    hint = errors(source(written))[0].hint or ""
    assert "`[k in K -> if k == a then x else y]`" in hint and ("`=>`" in hint) == can_imply


def test_a_test_of_a_type_does_not_become_a_comparison() -> None:
    (error,) = errors(source("    require s is Node"))
    assert not error.fixes


def test_json_has_the_fixes_as_the_schema_describes_them() -> None:
    schema = json.loads((Path(__file__).parents[2] / "docs" / "verdict.schema.json").read_text(encoding="utf-8"))
    spec = source("    b := True\n    ownr := ownr\n    return_early()")
    sure, guess, bare = documents = [diagnostic_to_json(error) for error in errors(spec)]
    for document in documents:
        jsonschema.validate(document, {"$ref": "#/$defs/diagnostic", "$defs": schema["$defs"]})
    assert "may_change_meaning" not in sure and guess["may_change_meaning"] and "fixes" not in bare
    fixes = [*sure["fixes"], *guess["fixes"]]
    assert [fix["safe"] for fix in fixes] == [True, False]
    edits = [Edit(Span(spec, *[*edit["place"].values()][1:]), edit["text"]) for fix in fixes for edit in fix["edits"]]
    assert edited(spec, edits).text == source("    b := true\n    owner := owner\n    return_early()").text


def test_a_missing_base_gets_the_command_that_copies_an_example(tmp_path: Path) -> None:
    with pytest.raises(SpecError) as raised:
        load_source(Source(str(tmp_path / "mine.spec"), "spec Mine extends raft\n"))
    assert f"`quorate examples raft --out {shlex.quote(str(tmp_path))}`" in (raised.value.diagnostics[0].hint or "")


def test_a_declared_none_is_not_taken_for_the_absent_value() -> None:
    written = "constant None: Node\ninvariant I\n    owner is None"
    assert fixes_to(written, "constant None: Node\ninvariant I\n    owner == None")


def test_pass_may_be_a_procedure_of_the_base() -> None:
    (error,) = errors(source("spec More extends abstract\naction h\n    pass"))
    assert [fix.safe for fix in error.fixes] == [False]
