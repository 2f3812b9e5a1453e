"""Names that TLC resolves in another way than TLA+ does. Each is refused, and a similar model has TLC's count."""

from pathlib import Path

import pytest
from quorate.source import SpecError

from tests.tla.importing import verdict_of, written


def outcome(directory: Path, text: str) -> int | str:
    """The value of `V`, or the message with which the model is refused."""
    head, mark, modules = text.partition("++")
    counter = "" if "Init ==" in head else "VARIABLE x\nInit == x = 0\nNext == x < V /\\ x' = x + 1\n"
    try:
        return verdict_of(written(directory, f"{head}{counter}{mark}{modules}"), "interpreter").census.states - 1
    except SpecError as error:
        return error.diagnostics[0].message


def check(directory: Path, text: str, expected: int | str) -> None:
    found = outcome(directory, text)
    assert found == expected if isinstance(expected, int) else expected in str(found)


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ("I == INSTANCE B WITH c <- 2\nV == I!G", "can confuse the `c`"),
        ("I == INSTANCE A WITH c <- 2\nV == I!Apply(LAMBDA a : c)", "can confuse the `c`"),
        ("I == INSTANCE C\nV == I!H", "can confuse the `c`"),
        ("I == INSTANCE B WITH c <- 2\nV == F", 1),
        ("I == INSTANCE B WITH c <- c\nV == I!G", 1),
        ("I == INSTANCE B\nV == I!G", 1),
    ],
)
def test_an_instance_cannot_change_a_constant_of_an_extended_module(lines, expected, tmp_path: Path) -> None:
    modules = "++ A\nCONSTANT c\nF == c\nApply(Op(_)) == Op(0)\n++ B\nEXTENDS A\nG == F\n"
    modules += "++ C\nLOCAL c == 2\nJ == INSTANCE B\nH == J!G\n"
    check(tmp_path, f"EXTENDS Integers, A\n{lines}\n-- CONSTANT c = 1\n{modules}", expected)


@pytest.mark.parametrize(
    ("config", "expected"),
    [
        ("CONSTANT Small <- [M] Fine INVARIANT Small", "ignores the setting of `Small`"),
        ("CONSTANT V <- F F = [M] 2", "ignores the setting of `F`"),
        ("CONSTANT H <- F F <- [M] G", "ignores the setting of `F`"),
        ("INVARIANT I!Small", "`I!Small` is not defined"),
        ("CONSTANT Small <- Fine INVARIANT Small", 1),
        ("CONSTANT F <- [M] G", 2),
    ],
)
def test_a_setting_for_a_module_does_not_reach_the_configuration(config, expected, tmp_path: Path) -> None:
    text = f"EXTENDS Integers, M\nI == INSTANCE M\nV == F\nG == 2\nH == 3\nFine == TRUE\n-- {config}\n"
    check(tmp_path, f"{text}++ M\nF == 1\nSmall == FALSE\n", expected)


def test_a_setting_for_a_module_cannot_replace_a_copy(tmp_path: Path) -> None:
    modules = "++ A\nEXTENDS C\nF == c\nV == F\n++ B\nEXTENDS C\nINSTANCE A\n++ C\nCONSTANT c\n"
    check(tmp_path, f"EXTENDS Integers, B, A\n-- CONSTANT c = 1 F = [Main] 9\n{modules}", "from an instance")


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ("V == I!f[1]\n-- CONSTANT f <- g", "the function `f` has a setting"),
        ("V == I!f[1]\n-- CONSTANT f <- [M] g", 5),
        ("V == LET J == INSTANCE M IN J!F\n-- CONSTANT F = [M] 2", "can ignore the value of `F`"),
        ("V == LET J == INSTANCE M IN IF 1 \\in J!Nat THEN 1 ELSE 0", "can ignore the value of `Nat`"),
        ("V == LET J == INSTANCE M IN J!F\n-- CONSTANT F = 2", 1),
        ("V == I!F\n-- CONSTANT F = [M] 2", 2),
    ],
)
def test_a_copy_has_the_value_that_tlc_gives_it(lines, expected, tmp_path: Path) -> None:
    module = "++ M\nEXTENDS Naturals\nF == 1\nf[n \\in 0..1] == IF n = 0 THEN 0 ELSE f[0] + 1\n"
    check(tmp_path, f"EXTENDS M\nI == INSTANCE M\ng[n \\in 0..1] == 5\n{lines}\n{module}", expected)


@pytest.mark.parametrize(
    ("head", "expected"),
    [
        ("Local, N\nV == F", "already has as a local name"),
        ("OfM\nV == LET I == INSTANCE N IN I!F", "`I` is already declared"),
        ("OfM, OfN\nV == I!G", "two instances have the name `I`"),
        ("M\nF == 1\nV == F", "`F` is declared twice"),
        ("OfM, Again\nV == I!F", 1),
        ("N, M\nV == F", 2),
    ],
)
def test_a_name_with_two_meanings_has_the_first_or_is_refused(head, expected, tmp_path: Path) -> None:
    modules = "++ M\nF == 1\nLOCAL G == 3\n++ N\nF == 2\nG == 4\n++ Local\nLOCAL INSTANCE M\nINSTANCE M\n"
    modules += "++ OfM\nI == INSTANCE M\n++ Again\nI == INSTANCE M\n++ OfN\nI == INSTANCE N\n"
    check(tmp_path, f"EXTENDS Integers, {head}\n{modules}", expected)


@pytest.mark.parametrize(
    ("setting", "expected"),
    [
        ("v <- [M] Outer", "primes `x` of a module outside"),
        ("G <- [M] Guard", "`G`, whose setting has variables"),
        ("G = [M] TRUE", 3),
    ],
)
def test_enabled_in_an_instance_primes_only_its_own_variables(setting, expected, tmp_path: Path) -> None:
    text = "EXTENDS Integers\nVARIABLE x\nI == INSTANCE M\nOuter == x\nGuard == x < 2\n"
    text += f"Init == x = 0\nNext == I!Can /\\ x' = x + 1\n-- CONSTANT {setting}\n++ M\nEXTENDS Integers\nVARIABLE x\n"
    check(tmp_path, f"{text}v == x\nG == x < 1\nCan == ENABLED <<G /\\ x < 3 /\\ x' = x + 1>>_v\n", expected)


def test_a_setting_cannot_bring_an_action_of_the_instance_into_its_enabled(tmp_path: Path) -> None:
    """For TLC, `I!A` is `0' = 1` there, so no step is enabled."""
    text = "VARIABLE x\nI == INSTANCE M WITH x <- 0\nOuter == I!A\nInit == x = 0\nNext == I!Can /\\ x' = 1\n"
    text += "-- CONSTANT B <- [M] Outer\n++ M\nVARIABLE x\nA == x' = 1\nB == x' = 2\nCan == ENABLED B\n"
    check(tmp_path, text, "`B`, whose setting has variables")


def test_a_setting_can_name_naturals_if_integers_is_extended(tmp_path: Path) -> None:
    check(
        tmp_path,
        "EXTENDS Integers\nFew == 0..2\nV == IF 5 \\in Nat THEN 1 ELSE 2\n-- CONSTANT Nat <- [Naturals] Few\n",
        2,
    )


def test_an_instance_cannot_change_a_variable_of_an_extended_module(tmp_path: Path) -> None:
    """TLC evaluates `Get` with the `x` of the instance, and finds 3 states instead of 4."""
    text = "EXTENDS A\nPass(Op(_)) == LET I == INSTANCE B WITH x <- x + 1, K <- Op IN I!Own\n"
    text += "Init == x = 0\nNext == Pass(Get) < 3 /\\ x' = x + 1\n++ A\nEXTENDS Integers\nVARIABLE x\nGet(a) == x\n"
    check(tmp_path, f"{text}++ B\nEXTENDS A\nCONSTANT K(_)\nOwn == K(0)\n", "can confuse the `x`")


@pytest.mark.parametrize("line", ["CONSTANT c", "c == 1"])
def test_a_setting_reaches_a_lambda_of_an_unnamed_instance(line: str, tmp_path: Path) -> None:
    text = f"EXTENDS Integers\n{line}\nINSTANCE M WITH Op <- LAMBDA a : a + c\n-- CONSTANT c = 2\n"
    check(tmp_path, f"{text}++ M\nCONSTANT Op(_)\nV == Op(1)\n", 3)


REPLACED = [
    ("Naturals", "Nat", "Other == {1}", "2 \\notin {}"),
    ("Sequences", "Seq", "Other(S) == {<<>>}", "<<1>> \\notin {}({{1}})"),
    ("TLC", "TLCGet", "Other(key) == 7", '{}("level") = 7'),
    ("IOUtils", "IOEnv", 'Other == [N |-> "4"]', '"N" \\in DOMAIN {}'),
]
"""A library module, its operator, a replacement, and a test that is true only of the replacement."""


@pytest.mark.parametrize(("library", "name", "other", "test"), REPLACED)
def test_a_setting_of_the_library_needs_its_module_if_an_instance_is_local(
    library: str, name: str, other: str, test: str, tmp_path: Path
) -> None:
    """Without the module in the setting, TLC keeps the original operator in `A`."""
    text = f"EXTENDS Integers, {library}, A\n{other}\n++ A\nLOCAL INSTANCE {library}\n"
    text += f"V == IF {test.format(name)} THEN 2 ELSE 1\n-- CONSTANT {name} <- "
    check(tmp_path, f"{text}Other\n", "with this `LOCAL INSTANCE`")
    check(tmp_path, f"{text}[{library}] Other\n", 2)


@pytest.mark.parametrize(
    ("local", "result"),
    [
        ("LOCAL INSTANCE Naturals\nW == 1 + 1", 2),
        ("LOCAL INSTANCE Integers\nW == 1 + 1 \\* not Int", 2),
        ("LOCAL INSTANCE Integers\nW == IF 7 \\in Int THEN 1 ELSE 2", "with this `LOCAL INSTANCE`"),
        ("LOCAL INSTANCE Integers\nW == IF 7 \\in ℤ THEN 1 ELSE 2", "with this `LOCAL INSTANCE`"),  # noqa: RUF001
        ("LOCAL INSTANCE B\nW == U\n++ B\nEXTENDS Integers\nU == IF 7 \\in Int THEN 1 ELSE 2", "`LOCAL INSTANCE`"),
    ],
)
def test_a_local_instance_matters_only_where_the_replaced_operator_is_mentioned(local, result, tmp_path: Path) -> None:
    text = f"EXTENDS Integers, A\nSmall == 0..2\nV == IF 7 \\in Int THEN 1 ELSE W\n++ A\n{local}\n"
    check(tmp_path, f"{text}-- CONSTANT Int <- Small\n", result)


@pytest.mark.parametrize(
    ("settings", "result"),
    [
        ("Nil = Nil Nil <- [A]Other Other = Nil", 2),
        ("Other = Nil Nil <- [A]Other Nil = Nil", 2),
        ("Nil = Nil Nil <- [A]Other Other = Other", "`Nil` has two settings"),
    ],
)
def test_two_settings_may_give_one_value_as_in_a_model_of_the_toolbox(settings, result, tmp_path: Path) -> None:
    text = "EXTENDS Integers, A\nCONSTANT Other\nI == INSTANCE A\nV == IF I!Get = Nil /\\ I!Nil = Other THEN 2 ELSE 1\n"
    check(tmp_path, f"{text}++ A\nNil == CHOOSE e : e \\notin {{}}\nGet == Nil\n-- CONSTANT {settings}\n", result)


@pytest.mark.parametrize(("library", "name", "other", "test"), REPLACED)
def test_an_operator_of_the_library_with_a_setting_is_refused_in_a_named_instance(
    library: str, name: str, other: str, test: str, tmp_path: Path
) -> None:
    """TLC applies the setting to `I!Op` only if the setting names the module."""
    text = f"EXTENDS Integers, {library}\n{other}\nI == INSTANCE {library}\n"
    text += f"V == IF {test.format('I!' + name)} THEN 2 ELSE 1\n-- CONSTANT {name} <- "
    for home in ("", f"[{library}]"):
        check(tmp_path, f"{text}{home} Other\n", f"also used as `…!{name}`")


@pytest.mark.parametrize(
    ("operator", "value", "expected"),
    [("I!F", "J!G", "only a plain name or a `LAMBDA`"), ("I!F", "1", 1), ("LAMBDA a : I!F(a)", "J!G", 3)],
)
def test_an_operator_of_an_instance_is_substituted_as_a_lambda(operator, value, expected, tmp_path: Path) -> None:
    text = f"EXTENDS Integers\nI == INSTANCE M\nJ == INSTANCE N WITH Op <- {operator}\nV == {value}\n"
    check(tmp_path, f"{text}++ M\nEXTENDS Integers\nF(a) == a + 2\n++ N\nCONSTANT Op(_)\nG == Op(1)\n", expected)


def test_modules_that_extend_many_of_each_other_are_visited_once(tmp_path: Path) -> None:
    """There are more than 10^12 paths of `EXTENDS` to the first of them."""
    ladder = "".join(f"++ M{i}\nEXTENDS M{i - 1}, M{i - 2}\n" for i in range(2, 61))
    check(tmp_path, f"EXTENDS Integers, M60\nI == INSTANCE K\nV == I!F\n++ K\nF == 2\n++ M0\n++ M1\n{ladder}", 2)


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ("EXTENDS M\nCONSTANT c\nV == F + c\n-- CONSTANT c = 2", 5),
        ("EXTENDS Integers\nCONSTANTS c, c\nV == c\n-- CONSTANT c = 2", 2),
        ("EXTENDS Integers\nCONSTANTS G(_), G(_)\nH(a) == a + 1\nV == G(1)\n-- CONSTANT G <- H", 2),
        ("I == INSTANCE Again WITH c <- 3\nV == I!G", 7),
        ("EXTENDS M\nVARIABLE c\nV == 1\n-- CONSTANT c = 2", "`c` is declared twice"),
        ("EXTENDS M\nCONSTANT c(_)\nV == 1\n-- CONSTANT c = 2", "is declared twice"),
        ("EXTENDS M\nCONSTANT F\nV == 1\n-- CONSTANT c = 2", "`F` is declared twice"),
    ],
)
def test_an_equal_declaration_is_ignored_and_any_other_is_refused(lines, expected, tmp_path: Path) -> None:
    modules = "++ M\nEXTENDS Integers\nCONSTANT c\nF == c + 1\n++ Again\nEXTENDS M\nCONSTANT c\nG == F + c\n"
    check(tmp_path, f"{lines}\n{modules}", expected)


def test_a_variable_that_is_declared_again_is_one_variable(tmp_path: Path) -> None:
    modules = "++ M\nEXTENDS Integers\nVARIABLE x\nStart == x = 0\n"
    check(tmp_path, f"EXTENDS M\nVARIABLES x, x\nInit == Start\nNext == x' = (x + 1) % 3\n{modules}", 2)
