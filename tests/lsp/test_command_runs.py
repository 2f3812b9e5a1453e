"""Checks that start in the editor."""

import time
from contextlib import closing
from pathlib import Path

from quorate.lsp.runs import CommandRun, Target
from quorate.lsp.workspace import Workspace


def test_a_check_reads_the_unsaved_base_in_the_parent_directory(tmp_path: Path) -> None:
    base, extension = str(tmp_path / "lamp.spec"), str(tmp_path / "variants" / "lamp.spec")
    texts = {
        base: "spec Lamp\nstate lit: Bool = false\naction flip\n    lit := not lit\ninvariant Dark\n    not lit\n",
        extension: "spec Variant extends ../lamp\ninstance only\n    allow deadlock\n",
    }
    with closing(CommandRun(Target(extension, "only"), Workspace(texts).index(extension))) as run:
        end = time.monotonic() + 300
        while run.is_running and time.monotonic() < end:
            time.sleep(0.02)
        assert run.read_answer().text == "violated: Dark after 1 step"


def test_a_check_reads_the_spec_that_is_refined(tmp_path: Path) -> None:
    lamp, lights = str(tmp_path / "lamp.spec"), str(tmp_path / "lights.spec")
    texts = {
        lamp: "spec Lamp\nstate lit: Bool = false\naction flip\n    lit := not lit\n",
        lights: "spec Lights\nstate on: Bool = false\naction press\n    on := not on\n"
        "refinement IsLamp of lamp\n    lit = on\ninstance only\n",
    }
    with closing(CommandRun(Target(lights, "only"), Workspace(texts).index(lights))) as run:
        end = time.monotonic() + 300
        while run.is_running and time.monotonic() < end:
            time.sleep(0.02)
        assert run.read_answer().passed
