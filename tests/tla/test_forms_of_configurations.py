"""A configuration in the file of a module, and the settings and nested modules that get an error."""

from pathlib import Path

import pytest
from quorate.ci.spec_files import modules_with_configuration
from quorate.tla.errors import BadConfiguration, Refusal, TooLarge, Unsupported
from quorate.tla.loading import LoadedModule, allow_deep_calls, read_configuration
from quorate.tla.request import Request

from tests.tla.importing import direct_verdict_of, written

MODULE = "---- MODULE Jug ----\nVARIABLE x\nInit == x = 0 (* INIT Other *)\nNext == x' = x\n====\n"
COUNTER = "VARIABLE x\nInit == x = 0\nUp(n) == x' = (x + n) % 3\nNext == Up(1)\n"


def request_with(rest: str, directory: Path) -> Request:
    (path := directory / "Jug.tla").write_text(MODULE + rest)
    return Request(str(path))


@pytest.mark.parametrize(
    "rest",
    [
        "---- CONFIG Jug ----\nINIT Init NEXT Next\n====\nINVARIANT Other (*",
        "(* prose\n--------CONFIG\tJug------\n\tINIT Init \\* first\n\tNEXT Next",
        "---- CONFIG Jugs ----\nINVARIANT Other\n====\n---- CONFIG Jug ----\nINIT Init\nNEXT Next\n==== end\n",
        "---- CONFIG Jug ----\r\nINIT Init NEXT Next\r\n====\r\n---- CONFIG Jug ----\r\nINVARIANT Other\r\n",
    ],
)
def test_only_the_section_with_the_name_of_the_file_is_read(rest: str, tmp_path: Path) -> None:
    config = read_configuration(request_with(rest, tmp_path))
    assert (config.init.span.text, config.next.span.text, config.invariants) == ("Init", "Next", [])


@pytest.mark.parametrize(
    ("rest", "message", "line"),
    [
        ("---- CONFIG Mug ----\nINIT Init NEXT Next", "TLC does not read this configuration", 6),
        ("---- CONFIG a/Jug ----\n====\n---- CONFIG Mug ----\nINIT Init", "a path is not supported here", 6),
        ("---- CONFIG Jug ---- \nINIT Init NEXT Next", "TLC does not read this configuration", 6),
        ("\n---- CONFIG Jug ----\nINIT Init\nNEXT 3", "`3` is not expected here", 9),
    ],
)
def test_a_mistake_in_the_section_has_its_line(rest: str, message: str, line: int, tmp_path: Path) -> None:
    with pytest.raises(BadConfiguration, match=message) as error:
        read_configuration(request_with(rest, tmp_path))
    assert error.value.span.line == line


def test_a_section_with_a_directory_is_noticed_but_is_not_the_default(tmp_path: Path) -> None:
    request = request_with("---- CONFIG my-specs/Jug ----\nINIT Init NEXT Next", tmp_path)
    assert modules_with_configuration([tmp_path]) and request.config_path.suffix == ".cfg"


def test_a_module_without_a_section_is_not_an_empty_configuration(tmp_path: Path) -> None:
    path = request_with("", tmp_path).path
    with pytest.raises(BadConfiguration, match="has no configuration"):
        read_configuration(Request(path, path))


@pytest.mark.parametrize(
    "text",
    [
        "Small == Init /\\ x < 2\n-- CONSTANT Init <- Small",
        "Slow(k) == k < 2 /\\ Up(k)\n-- CONSTANT Up <- Slow",
    ],
)
@pytest.mark.slow
def test_a_replacement_that_does_not_end_is_an_error(text: str, tmp_path: Path) -> None:
    with pytest.raises(TooLarge, match="recursion is too deep"), allow_deep_calls("module"):
        reference = LoadedModule(Request(written(tmp_path, COUNTER + text))).reference
        list(reference.successors(next(reference.initial_states())))


@pytest.mark.parametrize("text", ["New == IF TRUE THEN 3 ELSE Old\nASSUME Old = 3", "New == Old + 1"])
def test_a_replacement_can_name_what_it_replaces(text: str, tmp_path: Path) -> None:
    path = written(tmp_path, f"{COUNTER}Old == 9\n{text}\n-- CONSTANT Old <- New")
    assert not LoadedModule(Request(path)).unchecked


@pytest.mark.parametrize("settings", ["Up = 1 = 2", "Up <- -1", "(+) <- Up", "Up <- <="])
def test_a_symbol_is_an_operator_only_where_tlc_takes_it_for_one(settings: str, tmp_path: Path) -> None:
    with pytest.raises(BadConfiguration, match="is not expected here"):
        read_configuration(Request(written(tmp_path, f"{COUNTER}-- CONSTANT {settings}")))


@pytest.mark.parametrize(
    "text",
    [
        "---- MODULE Inner ----\nP == x < 2\n====\nInv == LET I == INSTANCE Inner IN I!P",
        "I == INSTANCE Inner\n---- MODULE Inner ----\nP == x < 2\n====\nInv == I!P",
        "---- MODULE Inner ----\nVARIABLE y\nP == ENABLED (x' = 1 /\\ y' = 2)\n====\n"
        "I == INSTANCE Inner WITH y <- x\nInv == I!P",
        "---- MODULE Base ----\nP == x < 2\n====\n---- MODULE Inner ----\nEXTENDS Base\n====\n"
        "I == INSTANCE Inner\nInv == I!P",
    ],
)
def test_other_uses_of_a_nested_module_are_refused(text: str, tmp_path: Path) -> None:
    with pytest.raises(Unsupported, match="a module within a module"):
        direct_verdict_of(written(tmp_path, f"{COUNTER}{text}\n-- INVARIANT Inv"))


SIZES = "---- MODULE Inner ----\nEXTENDS Sequences\nSize(s) == Len(s)\n====\n"


@pytest.mark.parametrize(
    "text",
    [
        f"Len(s) == 0\n{SIZES}I == INSTANCE Inner\nASSUME I!Size(<<7>>) = 0",
        f"Len(s) == 0\n{SIZES}INSTANCE Inner\nASSUME Size(<<7>>) = 0",
        f"{SIZES}I == INSTANCE Inner\nLen(s) == 0\nASSUME I!Size(<<7>>) = 0",
        f"{SIZES}Zero(s) == 0\nI(Len(_)) == INSTANCE Inner\nASSUME I(Zero)!Size(<<7>>) = 0",
    ],
)
def test_no_outer_name_replaces_a_standard_operator_of_a_nested_module(text: str, tmp_path: Path) -> None:
    (path := tmp_path / "Outer.tla").write_text(f"---- MODULE Outer ----\n{text}\n====\n")
    path.with_suffix(".cfg").touch()
    with pytest.raises(Refusal, match=r"assumption is false|may take a standard operator"):
        LoadedModule(Request(str(path)))
