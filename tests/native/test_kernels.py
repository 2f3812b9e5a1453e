"""A generated model does not depend on the search: another kernel can use the same text."""

import subprocess
from pathlib import Path

import pytest
from quorate.native.build import SOURCES, find_compiler
from quorate.native.compiler.program import generate
from quorate.native.kernels import FIRST_CAPACITY
from quorate.search.answer import DEADLOCK, ERROR
from quorate.search.interpreted.reference import explore as interpreted
from quorate.search.options import Options

from tests.native.agreeing import question_of
from tests.search.exploring import first, spec_of

LAMPS = """
sort Node
state lit: Set[Node] = {}
state last: Node? = none
action light(n in Node)
    require size(lit) < 3
    lit := lit union {n}
    last := n
invariant Few
    size(lit) < 3
invariant LastIsLit
    forall n in Node: last != n or n in lit
step Grows
    old(lit) subset lit
step Stays
    old(last) == last
reachable All
    size(lit) == size(Node)
instance i
    Node = 4
"""


@pytest.mark.compiler
@pytest.mark.parametrize("symmetric", [False, True])
def test_a_depth_first_kernel_agrees_with_the_interpreter(symmetric, tmp_path):
    spec, options = spec_of(LAMPS), Options(stop_at_first=False)
    question = question_of(spec, first(spec), options)
    (tmp_path / "generated.h").write_text(generate(question, FIRST_CAPACITY, symmetric).text)
    kernel = Path(__file__).parent / "depth_first.c"
    command = [*find_compiler().command, "-Werror", f"-I{SOURCES}", "-include", "generated.h", kernel, "-o", "search"]
    subprocess.run(command, cwd=tmp_path, check=True)
    states, steps, *findings = map(int, subprocess.check_output([tmp_path / "search"]).split())

    reference, subjects = interpreted(question, options), [DEADLOCK, ERROR, *range(len(question.goals))]
    assert {subjects[finding] for finding in findings} == {found.subject for found in reference.found}
    assert {DEADLOCK, 0, 3} <= {found.subject for found in reference.found}
    # With symmetry, there is one state for each number of lit nodes up to three.
    assert (states, steps) == ((4, 12) if symmetric else (reference.states, reference.transitions))
