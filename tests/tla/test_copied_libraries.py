"""A project's copy of a community module is doubted only where TLC's Java code can give another result."""

from pathlib import Path

import pytest
from quorate.cli import run

from tests.tla.importing import written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

RANGE = "Range(g) == {g[u] : u \\in DOMAIN g}\n"
INJECTIVE = "IsInjective(g) ==\n  \\A u, v \\in DOMAIN g : g[u] = g[v] (* so *) => u = v\n"
CHANGED = "IsInjective(g) == TRUE\n"
FOLD = r"""FoldFunctionOnSet(h(_, _), b, g, D) ==
    MapThenFoldSet(h, b, LAMBDA u : g[u], LAMBDA T : CHOOSE v \in T : TRUE, D)
"""
STEPS = "VARIABLE x\nInit == x = 0\nNext == x' = (x + 1) % 3\n"


def is_doubted(text, tmp_path, capfd):
    code = run(["tlc", written(Path(tmp_path), text)])
    output = "".join(capfd.readouterr())
    assert (code, "Q1110" in output) in ((0, False), (255, True)), output
    return code == 255


@pytest.mark.parametrize(
    ("copy", "formula", "expected"),
    [
        (RANGE, "Range(<<x>>) = {x}", False),
        ("Range(g) == {1}", "Range(<<x>>) = {1}", False),
        (RANGE + CHANGED, "Range(<<x>>) = {x}", False),
        (INJECTIVE, "~IsInjective(<<x, x>>)", False),
        (CHANGED, "IsInjective(<<x, x>>)", True),
        (INJECTIVE.replace("u = v", "u = u"), "IsInjective(<<x, x>>)", True),
        (CHANGED + "IsFine(g) == IsInjective(g)", "IsFine(<<x, x>>)", True),
        ("EXTENDS Base\n++ Base\n" + CHANGED, "IsInjective(<<x, x>>)", True),
        ("LOCAL INSTANCE Folds\n" + FOLD, "FoldFunctionOnSet(+, 0, <<x, 1>>, {1, 2}) = x + 1", False),
        (
            f"LOCAL INSTANCE Folds\n{FOLD}++ Folds\nMapThenFoldSet(h(_, _), b, i(_), p(_), D) == b",
            "FoldFunctionOnSet(+, 0, <<x, 1>>, {1, 2}) = 0",
            True,
        ),
    ],
)
def test_only_a_used_operator_with_java_code_and_another_definition_is_doubted(
    copy, formula, expected, tmp_path, capfd
):
    text = f"EXTENDS Integers, Functions\n{STEPS}Inv == {formula}\n-- INVARIANT Inv\n++ Functions\n{copy}"
    assert is_doubted(text, tmp_path, capfd) == expected


@pytest.mark.parametrize(
    "use",
    [
        "ASSUME IsInjective(<<1, 1>>)",
        "Few == IsInjective(<<x, x>>)\n-- CONSTRAINT Few",
        "Live == []<>IsInjective(<<x, x>>)\n-- PROPERTY Live",
        "Post == IsInjective(<<1, 1>>)\n-- POSTCONDITION Post",
        "F == INSTANCE Functions\nInv == F!IsInjective(<<x, x>>)\n-- INVARIANT Inv",
        "Test(P(_)) == P(<<x, x>>)\nInv == Test(IsInjective)\n-- INVARIANT Inv",
        "CONSTANT P(_)\nInv == P(<<x, x>>)\n-- INVARIANT Inv CONSTANT P <- IsInjective",
    ],
)
def test_each_kind_of_use_counts(use, tmp_path, capfd):
    assert is_doubted(f"EXTENDS Integers, Functions\n{STEPS}{use}\n++ Functions\n{CHANGED}", tmp_path, capfd)


@pytest.mark.parametrize(("copy", "expected"), [(RANGE, False), ("Range(g) == {}", True)])
def test_a_changed_operator_below_a_built_in_module_is_doubted(copy, expected, tmp_path, capfd):
    text = f"EXTENDS Integers, FiniteSetsExt\n{STEPS}Inv == Max({{x}}) = x\n-- INVARIANT Inv\n++ Functions\n{copy}"
    assert is_doubted(text, tmp_path, capfd) == expected
