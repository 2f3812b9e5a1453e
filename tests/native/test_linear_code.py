"""Generated code grows like the text of a spec, and `check` accepts specs that are too large to expand."""

from collections.abc import Callable
from pathlib import Path

import pytest
from quorate.check.instance import check_instance
from quorate.language.ir import Spec
from quorate.language.load import load
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.program import generate
from quorate.prove.options import ProofOptions
from quorate.prove.prove import prove
from quorate.reduction.engine import explore as reduced
from quorate.search.capabilities import Unavailable
from quorate.search.options import Options
from quorate.source import SpecError
from quorate.verdict import Status

from tests.language.typed import diagnostics, spec
from tests.native.agreeing import both, nothing_expanded, question_of

HEAD = """spec Growth
state clock: 0..12 = 0
state load: Map[0..2, 0..3] = []
action tick
    fair
    require clock < 12
    clock := clock + 1
invariant Light
    load[0] <= 3
"""
WORK = "action work\n    require clock > 9\n"
BUMP = "procedure p0(x in Int)\n    if load[x % 3] < 3\n        load[x % 3] := load[x % 3] + 1\n"
COUNT = "type Count = 0..\n"


def each(count: int, text: str) -> str:
    return "".join(text.format(i=i, j=i + 1, k=i % 3) for i in range(count))


def ifs(n: int) -> str:
    return WORK + each(n, "    if clock % {j} == 0\n        load[{k}] := 3 - load[1]\n")


def picks(n: int) -> str:
    return WORK + each(n, "    if clock == {j}\n        pick v in 0..1\n        load[{k}] := v\n")


def calls(n: int) -> str:
    return BUMP + WORK + each(n, "    p0({i})\n")


def procedures(n: int) -> str:
    level = "procedure p{j}(x in Int)\n    if x % 2 == 0\n        p{i}(x / 2)\n    else\n        p{i}(x + 1)\n"
    return f"{BUMP}{each(n, level)}{WORK}    p{n}(clock)\n"


def definitions(n: int) -> str:
    levels = each(n, "define d{j}(x in Int) = if x % 2 == 0 then d{i}(x - 3) else d{i}(x + 1)\n")
    uses = f"    load[0] := d{n}(clock) % 4\nstep Low\n    old(d{n}(clock)) < 99\n"
    return f"define d0(x in Int) = x - load[0]\n{levels}{WORK}{uses}"


def arguments(n: int) -> str:
    return f"define f(x in Int) = if clock > 10 then x else 3 - x\n{WORK}    load[0] := {'f(' * n}clock % 4{')' * n}\n"


def names(n: int) -> str:
    lets = each(n, "    let v{j} = if clock > {i} then v{i} else v{i}\n")
    return f"ghost last: 0..12 = 0\n{WORK}    let v0 = clock\n{lets}    load[0] := v{n} % 4\n" + (
        f"after tick\n    let v0 = clock\n{lets}    last := v{n}\n"
    )


FORMS = [ifs, picks, calls, procedures, definitions, arguments, names]


def growth(text: str, bounds: str = "") -> Spec:
    return spec(f"{HEAD}{text}instance only\n    allow deadlock\n{bounds}")


def size(of: Spec, **kind: bool) -> int:
    return len(generate(question_of(of, of.instances[0], Options()), 8, False, **kind).text)


@pytest.mark.costly(per_commit=3)
@pytest.mark.parametrize("kind", [{}, {"walks": True, "fairness": True}], ids=["search", "fair walks"])
@pytest.mark.parametrize("form", FORMS)
def test_ten_times_the_text_is_at_most_ten_times_the_code(form: Callable[[int], str], kind: dict[str, bool]) -> None:
    for count in (1, 3):
        assert size(growth(form(10 * count)), **kind) <= 10 * size(growth(form(count)), **kind)


@pytest.mark.parametrize("walks", [False, True])
def test_a_constraint_does_not_copy_an_action(walks: bool) -> None:
    constrained = growth(ifs(30), "    constraint load[2] < 2\n")
    assert size(constrained, walks=walks) < 1.2 * size(growth(ifs(30)), walks=walks)


@pytest.mark.costly(per_commit=2)
@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("form", FORMS)
def test_specs_that_are_too_large_to_expand_are_checked(form: Callable[[int], str]) -> None:
    large = growth(form(24))
    assert large.oversized
    reference, native = both(large, large.instances[0])
    assert native == reference and all(native.taken)
    assert {each.status for each in check_instance(large, large.instances[0], Options()).properties} == {Status.HOLDS}


@pytest.mark.slow
@pytest.mark.compiler
def test_errors_and_cuts_in_calls_are_those_of_the_interpreter() -> None:
    little = load(Path(__file__).parent / "little" / "calls.spec").spec
    for decl in little.instances:
        with nothing_expanded():
            reference, native = both(little, decl, stop_at_first=False)
        assert native == reference and (native.bounds or native.runs)


def test_calls_are_expanded_if_their_common_range_is_too_wide() -> None:
    scaled = growth(f"define f(x in Int) = 1000 * x\n{WORK}" + each(9, "    load[0] := f(f({j})) % 4\n"))
    expanded = size(scaled)
    with nothing_expanded():
        assert size(scaled) == expanded


@pytest.mark.parametrize("form", [ifs, definitions])
def test_engines_that_expand_refuse_them(form: Callable[[int], str]) -> None:
    large = growth(form(24))
    with pytest.raises(SpecError) as error:
        prove(large, ProofOptions())
    assert error.value.diagnostics[0].code == "Q0417"
    with pytest.raises(Unavailable, match="more than"):
        reduced(question_of(large, large.instances[0], Options()), Options())


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("value", ["v", "v + v + v + v"], ids=["paths", "statements"])
def test_a_step_that_would_overflow_the_stack_is_refused(value: str) -> None:
    first = f"procedure q0\n    pick v in {{clock}}\n    wide[v] := 1\n    clock := ({value} + wide[v]) % 3\n"
    calls = each(6, "procedure q{j}\n    q{i}()\n    q{i}()\n")
    with pytest.raises(UnsupportedError, match="the values in one step"):
        size(growth(f"state wide: Map[0..60000, 0..255] = []\n{first}{calls}{WORK}    q6()\n"))


def test_taken_does_not_expand_a_large_step() -> None:
    assert [d.code for d in diagnostics(f"{HEAD}{ifs(24)}step Late\n    taken work => clock > 9\n")] == ["Q0417"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    [
        f"{procedures(24)}action choose(n in Count)\n    p24(n)\n    require n > 0\n",
        "ghost g: Count = 0\ninvariant Few\n    g < 9\nafter tick\n"
        + each(12, "    if clock == {i}\n        g := g + 1\n"),
    ],
    ids=["choice", "ghost"],
)
def test_the_bound_of_a_type_does_not_expand_a_large_step(text: str) -> None:
    with pytest.raises(SpecError) as error:
        size(growth(COUNT + text, "    Count <= 2\n"))
    assert error.value.diagnostics[0].code == "Q0417"
