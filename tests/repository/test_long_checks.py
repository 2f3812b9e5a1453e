"""The benchmark of long checks gives all tools the same model, and reports a difference of their counts."""

from pathlib import Path
from zipfile import ZipFile

import click
import pytest

from bench import long_checks
from bench.long_checks import QUORATE, TLC, Measurement, Model
from bench.measure import Failed

COUNTER = Model("Counter", "some/one", "abc", ".", "Counter", config="Counter.cfg", depth=3)


@pytest.fixture
def checkouts(tmp_path: Path) -> Path:
    (tmp_path / "some+one").mkdir()
    (tmp_path / "some+one" / "Counter.tla").write_text("---- MODULE Counter ----\n====\n", encoding="utf-8")
    config = "\\* SPECIFICATION\nCONSTANT N = 9\nSPECIFICATION\n  Spec\nINVARIANT Low\n"
    (tmp_path / "some+one" / "Counter.cfg").write_text(config, encoding="utf-8")
    return tmp_path


def test_each_model_has_one_configuration() -> None:
    assert {bool(each.config) + bool(each.own_config) for each in long_checks.read_models(long_checks.TABLE)} == {1}


def test_the_peers_get_the_edited_configuration_with_a_cut(checkouts: Path) -> None:
    edits = [{"file": "Counter.cfg", "old": "N = 9", "new": "N = 5"}]
    long_checks.prepare_copy(COUNTER._replace(edits=edits), checkouts, checkouts / "copy")
    words = (checkouts / "copy" / "Cut.cfg").read_text(encoding="utf-8").split()
    assert " ".join(words) == "INIT Init NEXT CutNext CONSTANT N = 5 INVARIANT Low"
    assert 'TLCGet("level") <= 3 /\\ Next' in (checkouts / "copy" / "Cut.tla").read_text(encoding="utf-8")
    assert "N = 9" in (checkouts / "some+one" / "Counter.cfg").read_text(encoding="utf-8")


def test_an_edit_that_does_not_fit_names_the_commit(checkouts: Path) -> None:
    edits = [{"file": "Counter.cfg", "old": "N = 8", "new": ""}]
    with pytest.raises(Failed, match="does not have `N = 8`: check out abc"):
        long_checks.prepare_copy(COUNTER._replace(edits=edits), checkouts, checkouts / "copy")


@pytest.mark.parametrize(("states", "remark"), [(4, "yes"), (5, "no: TLC has 5")])
def test_a_row_has_the_ratio_and_compares_the_counts(states: int, remark: str) -> None:
    row = {QUORATE: Measurement(4, 2.0), TLC: Measurement(states, 60.0)}
    assert long_checks.format_row(COUNTER, row, [QUORATE, TLC]) == f"| Counter | 3 | 4 | 2.0 | 60.0 | 30.0 | {remark} |"


def test_community_modules_without_their_java_are_refused(tmp_path: Path) -> None:
    with ZipFile(tmp_path / "modules.jar", "w") as jar:
        jar.writestr("SequencesExt.tla", "")
    with pytest.raises(click.UsageError, match="lack `tlc2/overrides/`"):
        long_checks.require_java_operators([tmp_path / "modules.jar"])
