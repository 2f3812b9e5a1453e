"""Compiled actions have the interpreter's results in arbitrary states, and no behaviour that C leaves undefined.

One program has many actions, so that one compilation tests many expressions.
"""

import subprocess
from pathlib import Path
from random import Random

import pytest
from quorate.interpret.interpreter import CutStep, EnabledStep, Interpreter, State
from quorate.native.build import SOURCES, find_compiler
from quorate.native.compiler.program import generate
from quorate.native.compiler.state_packing import Layout
from quorate.search.options import Options
from quorate.search.problem import problem

from tests.catalogue import seeds
from tests.fuzz.expressions import Statements, spec_text
from tests.search.exploring import interpreter_of

KERNEL = Path(__file__).with_name("print_steps.c")
TRAPS = ("-fsanitize=undefined", "-fsanitize-undefined-trap-on-error")
ROOM = 16

Results = set[tuple[int, str]]
"""The numbers of actions, each with a packed state, `cut` or `undefined`."""


def interpreted(interpreter: Interpreter, layout: Layout, random: Random, count: int) -> dict[State, Results]:
    """The results in random states. Each takes its variables from an initial state and from the last successors."""
    found: dict[State, Results] = {}
    recent: list[State] = []
    for fresh in interpreter.sample_initial(count, random):
        others = random.sample(recent, min(len(recent), 12))
        grown = (max(values, key=lambda value: len(repr(value))) for values in zip(fresh, *others, strict=True))
        state = tuple(random.choice(pair) for pair in zip(fresh, grown, strict=True))
        found[state], recent = set(), []
        for step in interpreter.steps(state):
            if isinstance(step, EnabledStep):
                recent.append(step.state)
                result = layout.encode(step.state[:-1]).hex()
            else:
                result = "cut" if isinstance(step, CutStep) else "undefined"
            found[state].add((step.action, result))
    return found


def compiled(text: str, states: list[bytes], folder: Path) -> list[Results]:
    compiler, model, program = find_compiler(), folder / "model.c", folder / "steps"
    assert compiler is not None
    model.write_text(text)
    command = [*compiler.command, "-w", *TRAPS, f"-I{SOURCES}", "-include", model, KERNEL, "-o", program]
    subprocess.run(command, check=True)
    output = subprocess.run([program], input=b"".join(states), stdout=subprocess.PIPE, check=True).stdout
    found: list[Results] = [set()]
    for line in output.decode().splitlines():
        if line:
            action, result = line.split()
            found[-1].add((int(action), result))
        else:
            found.append(set())
    return found[:-1]


def differences(bodies: list[list[str]], folder: Path, states: int = 60) -> dict[str, str]:
    """The bodies for which the engines differ, each with a state and the results that only one engine has."""
    interpreter = interpreter_of(spec_text(bodies))
    program = generate(problem(interpreter, Options()), ROOM, symmetric=False, walks=True)
    wanted = interpreted(interpreter, program.layout, Random(0), states)
    results = compiled(program.text, [program.layout.encode(state[:-1]) for state in wanted], folder)
    found = {}
    for (state, right), got in zip(wanted.items(), results, strict=True):
        full = {action for action, result in got if result == "overflow"}
        values = dict(zip(program.layout.field_by_name, state, strict=False))
        for action, result in right ^ got:
            if action not in full:
                engine = "the interpreter" if (action, result) in right else "compiled code"
                found["; ".join(bodies[action])] = f"only {engine} has {result} in {values}"
    return found


EDGES = [
    "p := exists m in Node: x - (if m in nodes then 1 else 0) < 0",
    "p := x < (if flags[n] then 1 else 0)",
    "p := far - 40001 < x",
    "p := (if p then 4096 else 1) * 1024 * 1024 > 0",
    "p := (if p then first else other)[pair.k]",
    "p := exists m in Node: pair == Pair(0, m)",
    "p := exists m in Node: ignoring(m, max k in ints)",
    "nodes := {m in Node | m in nodes and on != none and the on in nodes}",
    "p := n in no_nodes(the ob)",
    "p := forall m in no_nodes(the ob): flags[m]",
    "p := length(the nil) == 0",
    "p := no_int(r.next) == oi",
    "p := single in (if the ob then whole else whole)",
    "x := sum k in no_ints(r.prev): k",
    "x := fold k in no_list(the ob) from total = 0: total - k",
    "x := 1 + no_list(p)[y]",
    "marks := marks union {Mark(y, r), Mark(0, r.next)}",
    "marks := {Mark(y, r)} union {Mark(0, k.next) for k in Round}",
]


def test_signs_shifts_and_unused_operands(tmp_path: Path) -> None:
    assert differences([[statement] for statement in EDGES], tmp_path) == {}


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(range(40), 3))
def test_random_statements(seed: int, tmp_path: Path) -> None:
    statements = Statements(Random(seed))
    assert differences([statements.body() for _ in range(150)], tmp_path) == {}
