"""A module for whose names SANY refuses it gets a warning, and a module that SANY accepts gets none."""

import re
from pathlib import Path
from random import Random

import pytest
from quorate.cli import run
from quorate.tla.read.modules import Modules
from quorate.tla.resolve import scope_check
from quorate.tla.resolve.reader import BUILT_IN
from quorate.tla.resolve.scope_check import find_scope_mistakes
from quorate.tla.values.forms import ONLY_IN_LIBRARY

from tests.catalogue import seeds
from tests.tla.importing import written
from tests.tla.oracle import Oracle

OTHERS = """
++ Hidden
LOCAL INSTANCE Naturals
LOCAL secret == 1
Next1(n) == n + secret
++ Open
INSTANCE Naturals
++ Counter
CONSTANT limit, Op(_)
Get(a) == Op(limit)
Inner == INSTANCE Hidden
"""
COUNTER = "I == INSTANCE Counter WITH limit <- 1, Op <- LAMBDA a : a\n"

CASES = {
    "F(S) == SUBSET S \\ {{}}": "",
    "F == G\nG == 1": "`G` is used before its declaration in line 4",
    "F == x\nVARIABLE x": "`x` is used before",
    "F == LET a == b b == 1 IN a": "`b` is used before",
    "F == 1 ++ 2\na ++ b == a": "`++` is used before",
    "F(n) == G(n)\nG(n) == F(n)": "`G` is used before",
    "ASSUME A\nA == TRUE": "`A` is used before",
    "F(n) == F(n)": "`F` is used in its own definition",
    "F == /\\ IF TRUE THEN TRUE\n     ELSE FALSE": "`ELSE` is not to the right of this bullet",
    "F == \\/ TRUE\n     \\/ (\n        TRUE\n     )": "`)` is not to the right of this bullet",
    "F == /\\ LET a == TRUE\n      IN a\n(* so *) /\\ TRUE": "",
    "F == LET R(a, b) == R(b, a) IN 1": "`R` is used in its own definition",
    "RECURSIVE F(_)\nF(n) == F(n)": "",
    "RECURSIVE F(_), G(_)\nF(n) == G(n)\nG(n) == F(n)": "",
    "F == LET RECURSIVE R(_) R(a) == R(a) IN R(1)": "",
    "RECURSIVE F(_, _)\nF(Op(_), n) == Op(F(Op, n))": "",
    "RECURSIVE F(_, _)\nF(Op(_), n) == F(LAMBDA a : a, n)": "",
    "F == LET RECURSIVE R(_, _, _) R(Op(_, _), a, b) == R(Op, b, a) IN 1": "",
    "G(a) == a\nRECURSIVE F(_)\nH == F(G)\nF(Op(_)) == Op(1)": "`G` takes 1 argument",
    "f[n \\in Nat] == f[n]": "",
    "f[n \\in DOMAIN f] == 1": "`f` is used before",
    "RECURSIVE F(_)": "no definition of `F(_)` follows",
    "RECURSIVE F(_)\nF(a, b) == 1": "`F(_)` is defined with 2 parameters",
    "EXTENDS Naturals\nF == Len(<<>>)": "`Len` is defined in `Sequences`",
    "EXTENDS Sequences\nF == 1 + 1 - 1": "`+` is defined in `Naturals`",
    "EXTENDS FiniteSets\nF == 1..2": "`..` is defined in `Naturals`",
    "EXTENDS TLC\nF == Nat": "`Nat` is defined in `Naturals`",
    "EXTENDS Bags\nF == 1 < 2": "`<` is defined in `Naturals`",
    "EXTENDS Naturals\nF == -1": "`-` is defined in `Integers`",
    "EXTENDS Naturals\nF == Cardinality({})": "`Cardinality` is defined in `FiniteSets`",
    "EXTENDS Naturals\nF == 1 :> 2": "`:>` is defined in `TLC`",
    "EXTENDS Naturals\nF(Op(_, _)) == 1\nG == F(\\o)": "`\\o` is defined in `Sequences`",
    "EXTENDS Bags\nF == 1 :> 2": "",
    'EXTENDS TLC\nF == TLCGet("level") = TLCSet(1, RandomElement({}))': "",
    "EXTENDS Reals\nF == (-1 / 2) \\in Real": "",
    "EXTENDS Hidden\nF == Next1(1) + 1": "`+` is defined in `Naturals`",
    "EXTENDS Hidden\nF == secret": "`secret` is not defined",
    "EXTENDS Open\nF == 1 + 1": "",
    "EXTENDS Hidden\nN == INSTANCE Naturals\nF == N!Nat": "",
    "EXTENDS Hidden\nN == INSTANCE Naturals\nF == Nat": "`Nat` is defined in `Naturals`",
    "EXTENDS Hidden\na + b == a\nF == 1 + 1": "",
    "F == Bound": "`Bound` is not defined",
    "F == {} \\subset {}": "`\\subset` is not defined",
    "F == {} \\supseteq {}": "`\\supseteq` is not defined",
    "F == \\E a \\in {}, b \\in a : TRUE": "`a` is not defined",
    "F == (\\E a \\in {} : TRUE) /\\ a": "`a` is not defined",
    "F == @": "`@` is not defined",
    "F(r) == [r EXCEPT !.a[key] = @]": "`key` is not defined",
    "F(r) == [r EXCEPT !.a[r.b] = [c |-> @]] \\in [d : {}]": "",
    "F == \\A a : \\E <<b, c>> \\in a : here(a, b, c):: CHOOSE d : <<b, c>> = d": "",
    "THEOREM Typo": "`Typo` is not defined",
    "THEOREM T == ASSUME NEW a \\in Nat, NEW P(_) PROVE P(a)\nBY DEF T": "",
    "ASSUME A == TRUE\nASSUME A == TRUE": "",
    "F(a) == 1\nG == F(1, 2)": "`F` takes 1 argument, but has 2",
    "F(a) == 1\nG == F + 1": "`F` takes 1 argument, but has 0",
    "F == 1\nG == F(1)": "`F` takes 0 arguments, but has 1",
    "G == Append(<<>>)": "`Append` takes 2 arguments",
    "G == SelectSeq(<<>>, LAMBDA a, b : TRUE)": "must be an operator with 1 parameter",
    "F(Op(_, _)) == Op(1, 2)\nG == F(Len)": "must be an operator with 2 parameters",
    "F(Op(_, _)) == Op(1, 2)\nG == F(Append) + F( + ) + F(LAMBDA a, b : a)": "",
    "F == /\\ TRUE\n     /\\ FALSE\nG == F!2": "",
    COUNTER + "F == I!Get(1) + I!Inner!Next1(1) + Len(SelectSeq(<<>>, I!Get))": "",
    COUNTER + "F == I!Got(1)": "the instance has no definition `Got`",
    COUNTER + "F == I!Inner!secret": "the instance has no definition `secret`",
    COUNTER + "F == I!Get(1, 2)": "`Get` takes 1 argument",
    "I == INSTANCE Counter WITH Op <- Len\nlimit == 1": "`Counter` needs `limit`",
    "I(limit) == INSTANCE Counter WITH Op <- Len\nF == I(1)!Get(2)": "",
    "F == Next1(1)\nINSTANCE Hidden": "`Next1` is not defined here",
}
"""Each module with a part of its only warning. It is empty for a valid module."""


def messages(path: str) -> list[str]:
    return [warning.message for warning in find_scope_mistakes(Modules(path))]


@pytest.mark.parametrize("text", CASES)
def test_a_mistake_has_one_warning(text: str, tmp_path: Path) -> None:
    found = messages(written(tmp_path, text + OTHERS))
    assert len(found) == bool(CASES[text]) and CASES[text] in "".join(found), found


_STILL_ACCEPTED = pytest.mark.xfail(strict=True, reason="only today's SANY refuses it, and its meaning is clear")
_OF_OLDER_SANY = ("EXTENDS Bags\nF == 1 :> 2", "F(S) == SUBSET S \\ {{}}")


@pytest.mark.parametrize("text", [pytest.param(x, marks=[_STILL_ACCEPTED] * (x in _OF_OLDER_SANY)) for x in CASES])
def test_sany_refuses_the_modules_with_a_warning(text: str, oracle: Oracle, tmp_path: Path) -> None:
    assert oracle.is_refused_by_sany(written(tmp_path, text + OTHERS)) == bool(CASES[text])


def test_each_built_in_operator_is_in_the_language_or_in_a_standard_module() -> None:
    assert BUILT_IN.keys() - {*ONLY_IN_LIBRARY, "STRING"} <= {*scope_check._LANGUAGE, *scope_check._DEFINING_MODULES}


def test_a_module_for_proofs_may_have_any_name(tmp_path: Path) -> None:
    assert not messages(written(tmp_path, "EXTENDS FiniteSetTheorems\nF == FS_EmptySet /\\ Len(<<>>) = 0"))
    (message,) = messages(written(tmp_path, "EXTENDS TLAPS\nF == SetExtensionality /\\ 1 + 1 = 2"))
    assert "`Naturals`" in message


# --- random modules ---------------------------------------------------------------------------------

_FORMS = {
    "Integers": ("({} + {})", "(-{})", "({}..{})", "({} \\in Int)"),
    "Sequences": ("Len({})", "({} \\o {})", "SelectSeq({}, LAMBDA item# : item#)"),
    "FiniteSets": ("Cardinality({})", "IsFiniteSet({})"),
    "TLC": ("({} :> {})", "ToString({})"),
    "": ("<<{}, {}>>", "[field |-> {}].field", "(IF {} THEN {} ELSE 0)", "[{} EXCEPT !.field = <<@, {}>>]"),
}
_BINDERS = (
    "(\\E {name} \\in {outer} : {inner})",
    "{{{inner} : {name} \\in {outer}}}",
    "[{name} \\in {outer} |-> {inner}]",
    "(CHOOSE {name} \\in {outer} : {inner})",
    "(LET {name} == {outer} IN {inner})",
)
MISTAKES = {
    "order": "before its declaration",
    "extends": "does not extend",
    "local instance": "does not extend",
    "recursive": "in its own definition",
    "unknown": "is not defined here",
    "escaped": "is not defined here",
    "arguments": "but has",
}
"""The kinds of planted mistakes, each with a part of its warning."""


class _Writer:
    """Writes definitions with random expressions. `HOLE` is a place within the last one."""

    def __init__(self, random: Random) -> None:
        self.random, self.names, self.calls = random, 0, list[str]()

    def expression(self, bound: list[str], depth: int, *, has_hole: bool = False) -> str:
        if depth == 0:
            return "HOLE" if has_hole else self.random.choice(["1", *bound])
        self.names += 1
        name = f"name{self.names}"
        if self.random.random() < 0.4:
            outer, inner = (
                self.expression(bound, depth - 1),
                self.expression([*bound, name], depth - 1, has_hole=has_hole),
            )
            return self.random.choice(_BINDERS).format(name=name, outer=outer, inner=f"<<{inner}>>")
        form = self.random.choice([*(form for forms in _FORMS.values() for form in forms), *self.calls * 3])
        hole = self.random.randrange(form.count("{}")) if has_hole else None
        parts = [self.expression(bound, depth - 1, has_hole=position == hole) for position in range(form.count("{}"))]
        return form.replace("#", name).format(*parts)

    def definitions(self) -> list[str]:
        lines = []
        for number in range(4):
            lines.append(f"Op{number}(p) == {self.expression(['p'], 3, has_hole=number == 3)}")
            self.calls.append(f"Op{number}({{}})")
        return lines


def random_modules(seed: int, mistake: str) -> tuple[str, str]:
    """Returns a valid module, and the same module with one mistake."""
    random = Random(f"{seed} {mistake}")
    lines = "\n".join(_Writer(random).definitions())
    bases = [base for base in _FORMS if base]
    needed = random.choice(bases)
    fewer = ", ".join(base for base in bases if base != needed)
    use = random.choice(_FORMS[needed]).replace("#", "").replace("{}", "1")

    def module(hole: str, extended: str = ", ".join(bases), before: str = "", after: str = "") -> str:
        return f"EXTENDS {extended}\n{before}\n{lines.replace('HOLE', hole)}\n{after}\n"

    base = f"++ Base\nINSTANCE {needed}"
    return {
        "order": (module("Limit", before="Limit == 3"), module("Limit", after="Limit == 3")),
        "extends": (module(use), module(use, fewer)),
        "local instance": (
            module(use, f"{fewer}, Base", after=base),
            module(use, f"{fewer}, Base", after=base.replace("INSTANCE", "LOCAL INSTANCE")),
        ),
        "recursive": (module("Op3(p)", before="RECURSIVE Op3(_)"), module("Op3(p)")),
        "unknown": (module("p"), module("q")),
        "escaped": (module("{<<q, q>> : q \\in p}"), module("<<{<<q>> : q \\in p}, q>>")),
        "arguments": (module("Op0(p)"), module(random.choice(["Op0(p, p)", "<<Op0>>", "p(1)"]))),
    }[mistake]


@pytest.mark.parametrize("mistake", MISTAKES)
def test_a_planted_mistake_has_a_warning(mistake: str, tmp_path: Path) -> None:
    for seed in seeds(range(100), 5):
        valid, faulty = random_modules(seed, mistake)
        assert not messages(written(tmp_path, valid)), valid
        found = messages(written(tmp_path, faulty))
        assert found and all(MISTAKES[mistake] in message for message in found), faulty


@pytest.mark.parametrize("mistake", MISTAKES)
@pytest.mark.parametrize("seed", range(3))
def test_sany_agrees_about_a_planted_mistake(seed: int, mistake: str, oracle: Oracle, tmp_path: Path) -> None:
    for text, is_faulty in zip(random_modules(seed, mistake), (False, True), strict=True):
        path = written(tmp_path, text)
        assert oracle.is_refused_by_sany(path) == bool(messages(path)) == is_faulty, text


# --- commands ---------------------------------------------------------------------------------------

NOT_VALID = """EXTENDS Integers
VARIABLE x
Init == x = 0
Next == x < Limit /\\ x' = x + Len(<<0>>)
Limit == 3
Small == x < Bound
Inv == x < 9
-- INVARIANT Inv
"""


@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize(
    "command", ["check Main.tla", "prove Main.tla --jobs 1", "lint Main.tla", "lint Bare.tla", "ci"]
)
def test_each_command_shows_the_warnings(command: str, tmp_path: Path, monkeypatch, capfd) -> None:
    monkeypatch.chdir(tmp_path)
    Path("Bare.tla").write_text(Path(written(tmp_path, NOT_VALID)).read_text().replace("Main", "Bare"))
    assert run(command.split()) == 0
    assert re.findall(r"warning\[Q1120\]: `(\w+)`", "".join(capfd.readouterr())) == ["Limit", "Len", "Bound"]


@pytest.mark.slow
@pytest.mark.compiler
def test_the_warning_can_fail_a_build(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    written(tmp_path, NOT_VALID)
    Path("quorate.toml").write_text('deny-warnings = true\n[[module]]\npath = "Main.tla"\n')
    assert [run(["ci"]), run(["ci"])] == [1, 1]  # the second result is from the cache
