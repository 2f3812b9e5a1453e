"""If `infer --write` exits with 0, all files that it names are proved afterwards."""

import pytest
from quorate.cli import run

from tests.edits import replaced

pytestmark = pytest.mark.slow

BASE = """spec Base
state x: 0..3 = 0
state y: 0..3 = 0
action a
    require x < 2
    x := x + 1
    y := y + 1
invariant Low
    y <= 2
"""
FILES = {
    "base.spec": BASE,
    "same.spec": "spec Same extends base\n",
    "other.spec": "spec Other extends same\nreplace action a\n    require y < 2\n    y := y + 1\n",
}
OPTIONS = ["--jobs=1", "--no-hunt"]


@pytest.mark.costly
@pytest.mark.parametrize("names", [[*FILES], [*reversed(FILES)], ["other.spec", "./base.spec"]])
def test_a_lemma_for_a_base_does_not_break_its_extensions(tmp_path, monkeypatch, names):
    monkeypatch.chdir(tmp_path)
    for name, text in FILES.items():
        (tmp_path / name).write_text(text)
    assert run(["infer", "--write", *names, *OPTIONS]) == 0
    assert run(["prove", *names, *OPTIONS]) == 0
    assert (tmp_path / "same.spec").read_text() == FILES["same.spec"]


def test_a_proved_file_is_not_changed_through_a_link_with_another_base(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "base.spec").write_text(replaced(BASE, ("x < 2\n    x := x + 1", "y < 2")))
    (tmp_path / "same.spec").write_text(FILES["same.spec"])
    (tmp_path / "linked").mkdir()
    (tmp_path / "linked/base.spec").write_text(BASE)
    (tmp_path / "linked/same.spec").symlink_to(tmp_path / "same.spec")
    assert run(["infer", "--write", "same.spec", "linked/same.spec", *OPTIONS]) == 2
    assert "an earlier result is about the same file" in capsys.readouterr().err
    assert (tmp_path / "same.spec").read_text() == FILES["same.spec"]
