"""Each C header includes what it uses, and declares what the including file must define."""

import os
import re
import subprocess
from pathlib import Path

import pytest
from quorate.native.build import SOURCES, find_compiler
from quorate.native.compiler.program import generate
from quorate.native.kernels import FIRST_CAPACITY

from tests.reduction.native.test_reduced_search import ELECTION, problem_of

PACKAGE = SOURCES.parents[1]
HEADERS = sorted(PACKAGE.rglob("*.h"))
ONLY_WITH_MODEL = {SOURCES / name for name in ("footprints.h", "parts.h", "renamings.h", "symmetry.h", "visited.h")} | {
    SOURCES / "liveness" / name for name in ("stored_graph.h", "stored_states.h", "symmetric_loops.h", "unfolding.h")
}
WITH_MODEL = sorted({*ONLY_WITH_MODEL, *SOURCES.glob("liveness/*.h")})
CASES = [(each, False) for each in HEADERS if each not in ONLY_WITH_MODEL] + [(each, True) for each in WITH_MODEL]

LEFT_TO_CALLER = re.compile(r"used but never defined|has internal linkage but is not defined")
"""gcc has no option against this warning, so the test reads the warnings and cannot use `-Werror`."""


@pytest.fixture(scope="module")
def model() -> str:
    """A model with symmetry and fairness. Generated code has unused names, so it counts as a system header."""
    text = generate(problem_of(ELECTION), FIRST_CAPACITY, symmetric=True, fairness=True).text
    assert "#define SORTS" in text
    return f"#pragma GCC system_header\n{text}"


@pytest.mark.costly(per_commit=17)
@pytest.mark.compiler
@pytest.mark.parametrize(
    ("header", "with_model"),
    CASES,
    ids=[f"{header.relative_to(PACKAGE)}{' with a model' * with_model}" for header, with_model in CASES],
)
def test_a_header_compiles_alone_without_warnings(header: Path, with_model: bool, model: str, tmp_path: Path) -> None:
    compiler = find_compiler()
    assert compiler is not None
    (tmp_path / "generated.h").write_text(model if with_model else "")
    (tmp_path / "alone.c").write_text(f'#include "generated.h"\n#include "{header}"\n')
    flags = ["-std=gnu11", "-fsyntax-only", "-Wall", "-Wextra", "-Wno-unused-function", f"-I{SOURCES}"]
    english = os.environ | {"LC_ALL": "C"}
    ran = subprocess.run(
        [*compiler.command, *flags, "alone.c"], cwd=tmp_path, env=english, capture_output=True, text=True
    )
    warnings = [line for line in ran.stderr.splitlines() if "warning:" in line and not LEFT_TO_CALLER.search(line)]
    assert (ran.returncode, warnings) == (0, []), ran.stderr
