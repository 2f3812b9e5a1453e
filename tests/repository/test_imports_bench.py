"""The benchmark of imports selects models, compares answers and edits modules as it says."""

import json
from pathlib import Path

import pytest
import quorate

from bench.imported_proofs import has_open_size
from bench.imports import Standing, standing
from bench.tla_models import Answer, Model, Result, models
from bench.tla_mutants import KINDS, Edits

MODULE = r"""Café
---- MODULE Lamp ----
EXTENDS Naturals
VARIABLE x
Set(v) == x' = v
Up == /\ \/ x = 0
         \/ x = 1
      /\ Set(x + 1)
Unused == x = 5 /\ x' = 6
Spec == x = 0 /\ [][Up]_x /\ SF_x(Up)
Low == x \in 0..2
Ends == <>(x = 2)
====
"""


def test_only_exhaustive_models_with_a_failure_or_a_small_count_are_selected(tmp_path: Path) -> None:
    entries: dict[str, dict[str, object]] = {
        "small": {"distinctStates": 3},
        "failing": {"result": "liveness failure"},
        "large": {"distinctStates": 1_000_001},
        "empty": {"distinctStates": 0},
        "uncounted": {},
        "simulated": {"mode": {"simulate": {}}, "result": "safety failure"},
    }
    usual = {"mode": "exhaustive search", "result": "success"}
    listed = [{"path": f"all/lamp/{name}.cfg", **usual, **more} for name, more in entries.items()]
    (home := tmp_path / "all" / "lamp").mkdir(parents=True)
    (home / "manifest.json").write_text(json.dumps({"modules": [{"path": "all/lamp/Lamp.tla", "models": listed}]}))
    for directory in (tmp_path, home):
        assert [each.name for each in models(directory)] == ["lamp/small", "lamp/failing"]


@pytest.mark.parametrize(
    ("theirs", "ours", "safety_only", "expected"),
    [
        (Answer(Result.SUCCESS, 3), Answer(Result.SUCCESS, 3), False, Standing.SAME),
        (Answer(Result.SUCCESS, 3), Answer(Result.SUCCESS, 4), True, Standing.DIFFERS),
        (Answer(Result.SUCCESS, 3), Answer(Result.ERROR), False, Standing.DIFFERS),
        (Answer(Result.LIVENESS), Answer(Result.SUCCESS, 3), False, Standing.DIFFERS),
        (Answer(Result.LIVENESS), Answer(Result.SUCCESS, 3), True, Standing.SAFETY),
        (Answer(Result.SAFETY), Answer(Result.SUCCESS, 3), True, Standing.UNKNOWN),
        (Answer(Result.DEADLOCK), Answer(Result.SUCCESS, 3), True, Standing.DIFFERS),
        (Answer(Result.SAFETY), Answer(Result.REFUSED), False, Standing.REFUSED),
    ],
)
def test_only_equal_answers_count_as_the_same(
    theirs: Answer, ours: Answer, safety_only: bool, expected: Standing
) -> None:
    assert standing(theirs, ours, safety_only=safety_only, any_failure=False) is expected


def test_edits_change_only_used_guards_invariants_and_fairness(tmp_path: Path) -> None:
    (tmp_path / "Lamp.tla").write_text(MODULE, encoding="utf-8")
    (tmp_path / "Lamp.cfg").write_text("SPECIFICATION Spec INVARIANT Low PROPERTY Ends")
    model = Model(tmp_path, Path("Lamp.tla"), Path("Lamp.cfg"), Answer(Result.SUCCESS, 3))
    edits = [edit for kind in KINDS for edit in kind(Edits(model))]
    assert list(map(str, edits)) == [
        r"Lamp.tla:6: `\/ x = 0 \/ x = 1` to `TRUE`",
        r"Lamp.tla:6: `\/ x = 0 \/ x = 1` to `~(\/ x = 0 \/ x = 1)`",
        r"Lamp.tla:11: `\in` to `\notin`",
        "Lamp.tla:10: `SF_x(Up)` to `TRUE`",
        "Lamp.tla:10: `SF_x(Up)` to `WF_x(Up)`",
    ]
    edits[1].apply(model)
    assert "Up == /\\ ~(\\/ x = 0\n           \\/ x = 1)\n" in (tmp_path / "Lamp.tla").read_text(encoding="utf-8")


@pytest.mark.parametrize(
    ("declarations", "is_open"),
    [
        ("sort Node", True),
        ("constant N: Int\nassume N > 2", True),
        ("sort Node\nassume size(Node) == 3\nconstant N: Int\nassume N == 2", False),
        ("type Natural = 0..\nconstant Strict: Bool", False),
    ],
)
def test_a_module_counts_for_proofs_only_with_an_open_size(declarations: str, is_open: bool) -> None:
    text = f"spec Lamp\n{declarations}\nstate on: Bool = false\naction switch\n    on := not on\n"
    assert has_open_size(quorate.loads(text).typed) is is_open
