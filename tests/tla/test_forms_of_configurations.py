"""A configuration in the file of a module, and the settings and nested modules that get an error."""

from __future__ import annotations

from pathlib import Path

import pytest
from quorate.tla.errors import BadConfiguration, Unsupported
from quorate.tla.loading import LoadedModule, read_configuration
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
        ("---- CONFIG Jug ---- \nINIT Init NEXT Next", "TLC does not read this configuration", 6),
        ("\n---- CONFIG Jug ----\nINIT Init\nNEXT 3", "`3` is not expected here", 9),
    ],
)
def test_a_mistake_in_the_section_has_its_line(rest: str, message: str, line: int, tmp_path: Path) -> None:
    with pytest.raises(BadConfiguration, match=message) as error:
        read_configuration(request_with(rest, tmp_path))
    assert error.value.span.line == line


def test_a_module_without_a_section_is_not_an_empty_configuration(tmp_path: Path) -> None:
    path = request_with("", tmp_path).path
    with pytest.raises(BadConfiguration, match="has no configuration"):
        read_configuration(Request(path, path))


@pytest.mark.parametrize(
    "text",
    [
        "Small == Init /\\ x < 2\n-- CONSTANT Init <- Small",
        "Both == Init /\\ x < 2\nSmall == Both\n-- CONSTANT Init <- Small",
        "Slow(k) == k < 2 /\\ Up(k)\n-- CONSTANT Up <- Slow",
        "Few == {n \\in Nat : n < 3}\n-- CONSTANT Nat <- Few",
    ],
)
def test_a_replacement_cannot_use_what_it_replaces(text: str, tmp_path: Path) -> None:
    with pytest.raises(BadConfiguration, match="is defined by itself"):
        LoadedModule(Request(written(tmp_path, COUNTER + text)))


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
