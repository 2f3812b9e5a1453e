"""Generated code for all small specs runs without errors under address and undefined-behaviour sanitizers.

The sanitizers must be loaded before Python, so each test starts a new process. They end it at the first error.
"""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

HERE = Path(__file__).parent
FLAGS = "-fsanitize=address,undefined -fno-sanitize-recover=all -Dalways_inline=unused"
compiler = shutil.which("gcc")

EXPLORE = """
import ctypes, os, sys
from pathlib import Path
from tests.native.agreeing import nothing_expanded, question_of
from quorate.native import engine, kernels
from quorate.search.options import Options
from quorate.language.load import load

assert ctypes.CDLL(None).__asan_init, "the sanitizer is not loaded"
del os.environ["LD_PRELOAD"]  # it would slow down the compiler
# This level keeps each access, and compiles several times as fast.
engine.QUICK = engine.THOROUGH = kernels.QUICK = kernels.THOROUGH = "-O0"
for path in sys.argv[1:]:
    spec = load(Path(path)).spec
    for decl in spec.instances:
        options = Options(threads=2, depth=4 if spec.name == "Sets" else None)  # it has millions of states
        engine.explore(question_of(spec, decl, options), options)
        if spec.name == "Calls":
            with nothing_expanded():
                engine.explore(question_of(spec, decl, options), options)
print("clean")
"""

EVALUATE = """
import os, sys
from quorate.check.engines import EVALUATOR
from quorate.search.check import check
from quorate.search.options import Options
from quorate.language.load import load
from quorate.native.evaluator import library

del os.environ["LD_PRELOAD"]
library.LEVEL = "-O0"
for path in sys.argv[1:]:
    spec = load(path).spec
    check(spec, spec.instances[0], Options(states=20_000, stop_at_first=False), engine=EVALUATOR)
print("clean")
"""

WALK = """
import os, sys
from quorate.search.options import Options
from quorate.search.interpreted.simulate import simulate
from quorate.search.walks import Walks
from quorate.hunt.hunt import hunt
from quorate.hunt.rounds import Hunt
from quorate.native.walks.sampling import sample
from quorate.language.load import load

del os.environ["LD_PRELOAD"]
spec, options = load(sys.argv[1]).spec, Options(threads=2, stop_at_first=False)
hunted = hunt(spec, spec.instances[0], Hunt(rounds=6, steps=3_000), options)
sampled = simulate(spec, spec.instances[0], Walks(20), options, sampler=sample)
print(all(any(p.trace for p in verdict.properties) for verdict in (hunted, sampled)), sampled.notes)
"""


def library(name: str) -> str:
    """Where gcc keeps a library, or the bare name if it has none."""
    return subprocess.run(
        [compiler or "gcc", f"-print-file-name={name}"], capture_output=True, text=True
    ).stdout.strip()


def sanitized(cache: Path, script: str, *arguments: str, flags: str = "") -> subprocess.CompletedProcess[str]:
    environment = os.environ | {
        "CC": f"{compiler} {FLAGS} {flags}",
        "LD_PRELOAD": f"{library('libasan.so')} {library('libubsan.so')}",
        "ASAN_OPTIONS": "detect_leaks=0",  # of Python itself
        "QUORATE_CACHE": str(cache),
        "PYTHONPATH": str(HERE.parents[1]),
    }
    command = [sys.executable, "-c", script, *arguments]
    return subprocess.run(command, env=environment, capture_output=True, text=True, check=False)


@pytest.fixture(scope="module", autouse=True)
def usable(tmp_path_factory: pytest.TempPathFactory) -> None:
    if compiler is None or not os.path.isabs(library("libasan.so")):
        pytest.skip("no gcc with sanitizers")


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("part", range(2))
def test_generated_programs_use_only_their_own_memory(tmp_path: Path, part: int) -> None:
    done = sanitized(tmp_path, EXPLORE, *map(str, sorted((HERE / "little").glob("*.spec"))[part::2]))
    assert (done.returncode, done.stdout) == (0, "clean\n"), done.stderr


@pytest.mark.costly
@pytest.mark.slow
def test_the_evaluator_uses_only_its_own_memory(tmp_path: Path) -> None:
    with_liveness = HERE.parents[1] / "specs" / "paxos_liveness.spec"
    done = sanitized(tmp_path, EVALUATE, *map(str, (*sorted((HERE / "little").glob("*.spec")), with_liveness)))
    assert (done.returncode, done.stdout) == (0, "clean\n"), done.stderr


@pytest.mark.costly
@pytest.mark.slow
def test_walks_use_only_their_own_memory(tmp_path: Path) -> None:
    done = sanitized(tmp_path, WALK, str(HERE.parents[1] / "specs" / "election.spec"))
    assert (done.returncode, done.stdout) == (0, "True ()\n"), done.stderr


def test_the_sanitizer_detects_an_invalid_read(tmp_path: Path) -> None:
    source = tmp_path / "wrong.c"
    source.write_text("int read_at(int i) { int a[2] = {0}; return a[i]; }\n")
    wrong = tmp_path / "wrong.so"
    subprocess.run([compiler or "gcc", *FLAGS.split(), "-shared", "-fPIC", str(source), "-o", str(wrong)], check=True)
    done = sanitized(tmp_path, f"import ctypes; ctypes.CDLL({str(wrong)!r}).read_at(7)")
    assert done.returncode != 0 and "runtime error" in done.stderr
