"""Each structure that Python shares with C has the same layout on both sides."""

import ctypes
import importlib
import subprocess

import pytest
from quorate.native.build import SOURCES, find_compiler
from quorate.native.compiler.program import generate
from quorate.native.kernels import FIRST_CAPACITY
from quorate.search.options import Options

from tests.native.agreeing import question_of
from tests.search.exploring import first, spec_of

PACKAGE = SOURCES.parents[1]
SHARED = {
    "hunt.structures": ("hunt/runtime/liveness.c", {}),
    "infer.clauses.core": ("infer/clauses/runtime/core.c", {}),
    "native.evaluator.library": ("native/evaluator/runtime/program.h", {}),
    "native.library": ("native/runtime/liveness/fair_runs.c", {"_CQuery": "FairQuestion", "_TruncatedRun": "FairLead"}),
    "native.spread": ("native/runtime/runtime.c", {}),
    "native.walks.structures": ("native/runtime/walks/walks.c", {}),
    "native.disk.local.operations": ("native/disk/runtime/disk.c", {"ShardControl": "Control"}),
    "reduction.native.library": ("reduction/native/runtime/search.c", {"ReducedCounts": "Counts"}),
    "tla.direct.evaluator.interface": ("tla/direct/runtime/operations/effects.h", {}),
}
"""For each module, the C file and those names in it that are not the class's name without `C`, `_` or `Row`."""


def structures(module):
    found = vars(importlib.import_module(f"quorate.{module}")).values()
    return [each for each in found if isinstance(each, type) and ctypes.Structure in each.__bases__]


def assertions(structure, name):
    yield f"sizeof({name}) == {ctypes.sizeof(structure)}"
    for field, _ in structure._fields_:
        place = getattr(structure, field)
        yield f"offsetof({name}, {field}) == {place.offset}"
        yield f"sizeof((({name} *)0)->{field}) == {place.size}"


@pytest.mark.parametrize("module", SHARED)
def test_structures_have_the_layout_of_their_twins_in_c(module):
    file, names = SHARED[module]
    lines = [f'#include "{PACKAGE / file}"', "#include <stddef.h>"]
    if module == "native.library":  # a kernel needs a model
        spec = spec_of("state x: Bool = false\naction a\n    x := true\ninstance i\n")
        lines.insert(0, generate(question_of(spec, first(spec), Options()), FIRST_CAPACITY, False, fairness=True).text)
    for structure in structures(module):
        own = structure.__name__
        name = names.get(own, own.removeprefix("C").removeprefix("_").removesuffix("Row"))
        lines += [f'_Static_assert({claim}, "{claim}");' for claim in assertions(structure, name)]
    command = [*find_compiler().command, "-fsyntax-only", f"-I{SOURCES}", "-x", "c", "-"]
    ran = subprocess.run(command, input="\n".join(lines), capture_output=True, text=True)
    assert (ran.returncode, ran.stderr) == (0, "")


def test_each_module_with_structures_is_compared():
    found = (path for path in PACKAGE.rglob("*.py") if "    _fields_ = " in path.read_text(encoding="utf-8"))
    assert {".".join(path.relative_to(PACKAGE).with_suffix("").parts) for path in found} == set(SHARED)
