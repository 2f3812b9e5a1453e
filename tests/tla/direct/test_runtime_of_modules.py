"""The evaluator in C compiles without warnings, and the sanitizers find no fault in it."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from quorate.native.build import BREADTH_FIRST, SOURCES, find_compiler
from quorate.tla.direct.encoding.image import SOURCE
from quorate.tla.direct.evaluator.interface import Kernel

from tests.native.test_sanitizers import compiler, library, sanitized
from tests.tla.importing import written

pytestmark = pytest.mark.compiler

_THIS_CHECKOUT = f"import sys; sys.path.insert(0, {str(SOURCES.parents[2])!r})"
"""Another one may be installed."""
_ALL_MODELS = """
import os, sys, tempfile
from contextlib import suppress
from pathlib import Path
from quorate.hunt.rounds import Hunt
from quorate.search.capabilities import Unavailable
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.evaluator import acceleration, interface
from quorate.tla.request import Request
from tests.tla.direct.test_generated_code import MAILBOX_STATES, MAILBOXES
from tests.tla.importing import direct_verdict_of, models, result_of, written

del os.environ["LD_PRELOAD"]
for number, model in enumerate((*models(), *models("direct/constructs.txt"))):
    interface.MIN_GROWTH_TO_COLLECT = 0 if number % 2 and model.result.isdigit() and int(model.result) < 100 else 1
    with tempfile.TemporaryDirectory() as directory:
        assert result_of(direct_verdict_of(written(Path(directory), model.text))) == model.result, model.name
        with suppress(Unavailable):
            DirectCheck(Request(written(Path(directory), model.text))).hunt(Hunt(0, 2, 200), Options(threads=1))
acceleration.COMPILE_MODE = acceleration.CompileMode.AT_ONCE
with tempfile.TemporaryDirectory() as directory:
    assert result_of(direct_verdict_of(written(Path(directory), MAILBOXES))) == MAILBOX_STATES
print("clean")
"""
_THREADS = """
import os, sys
from pathlib import Path
from quorate.native.disk import merging
from quorate.native.disk.storage import Storage
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.disk import checkpoints
from quorate.tla.direct.evaluator import acceleration, interface
from quorate.tla.request import Request
from tests.tla.direct.test_generated_code import verdict_after_swap
from tests.tla.importing import direct_verdict_of, result_of

del os.environ["LD_PRELOAD"]
interface.MIN_GROWTH_TO_COLLECT = 1  # so a small heap has some collections too
print(result_of(direct_verdict_of(sys.argv[1], Options(threads=3))))
if sys.argv[2:]:
    merging.SMALLEST_TASK, checkpoints._MAX_BATCH = 16, 1 << 14
    for options in Options(threads=3, depth=7), Options(threads=3):  # checkpoints from memory, and then the disk
        storage = Storage(Path(sys.argv[2]), resume=True, interval=0.0 if options.depth else 600.0)
        verdict = DirectCheck(Request(sys.argv[1])).check(options, storage=storage)
    assert verdict.census.states == 31 * 32 * 33 // 6 and verdict.notes
else:
    acceleration.is_worth_compiling = lambda *_: True
    assert verdict_after_swap(Path(sys.argv[1]).parent, threads=3).cut == "interrupted"
"""
_GROWING = r"""CONSTANT Node
VARIABLES log, seen
Init == log = [n \in Node |-> <<>>] /\ seen = {}
Next == \E n \in Node, v \in 1..2 : /\ Len(log[n]) < 4 /\ log' = [log EXCEPT ![n] = Append(@, v)]
                                    /\ seen' = {[by |-> m, all |-> log'[m]] : m \in Node}
Symmetry == Permutations(Node)
-- CONSTANT Node = {a, b, c}
"""


@pytest.mark.parametrize(
    ("file", "macros"),
    [*(each.value for each in Kernel), *((BREADTH_FIRST, ("FLAT=64", *view)) for view in ((), ["VIEW_AT=8"]))],
)
def test_it_compiles_without_warnings(file, macros):
    flags = ["-std=gnu11", "-fsyntax-only", "-Wall", "-Wextra", "-Werror", *(f"-D{each}" for each in macros)]
    files = [f"-I{SOURCES}", "-include", SOURCE, SOURCES / file]
    ran = subprocess.run([*find_compiler().command, *flags, *files], capture_output=True, text=True)
    assert (ran.returncode, ran.stderr) == (0, "")


@pytest.mark.costly
@pytest.mark.slow
def test_it_uses_only_its_own_memory(tmp_path):
    """This also tests the code without vector instructions. The sanitizer does not see masked loads anyway."""
    done = sanitized(tmp_path, _THIS_CHECKOUT + _ALL_MODELS, flags="-U__AVX2__")
    assert (done.returncode, done.stdout) == (0, "clean\n"), done.stderr


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize(("section", "states"), [("", 31**3), ("-- SYMMETRY Symmetry", 31 * 32 * 33 // 6)])
def test_its_threads_have_no_race(section, states, tmp_path):
    environment = os.environ | {
        "CC": f"{compiler} -fsanitize=thread",
        "LD_PRELOAD": library("libtsan.so"),
        "QUORATE_CACHE": str(tmp_path / "cache"),
        "PYTHONPATH": str(Path(__file__).parents[3]),
    }
    command = [sys.executable, "-c", _THIS_CHECKOUT + _THREADS, written(tmp_path, _GROWING + section)]
    command += [tmp_path / "states"] * bool(section)
    done = subprocess.run(command, env=environment, capture_output=True, text=True)
    assert (done.returncode, done.stdout) == (0, f"{states}\n"), done.stderr
