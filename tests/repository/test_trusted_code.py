"""The sizes that `quorate explain trust` states."""

import re
from pathlib import Path

import pytest

PACKAGE = Path(__file__).parents[2] / "checker" / "quorate"

PARTS = {
    "the kernel": "prove/kernel.py prove/planning/assumptions.py prove/liveness/rule.py prove/instance/queries.py",
    "the parser and elaboration": "language/syntax/*.py language/syntax/*.lark "
    "language/elaborate/**/*.py language/ir/*.py",
    "refinement": "language/refinement/*.py",
    "the interpreter": "interpret/**/*.py",
    "finiteness": "prove/liveness/finiteness.py prove/liveness/orders.py prove/liveness/conditions.py "
    "prove/liveness/ends.py",
    "witnesses": "prove/witness/*.py",
    "constraints": "prove/planning/constraints.py",
    "unbounded types": "language/*/unbounded.py",
    "the solver's text": "prove/solver/smtlib*.py prove/solver/queries.py prove/solver/cache.py "
    "prove/solver/process/incremental.py prove/solver/process/z3_answers.py "
    "prove/solver/process/worker.py prove/solver/instantiation/ground.py prove/logic/normal_forms.py",
    "the plan and the formulas": "prove/logic/*.py prove/counting/*.py prove/planning/obligations.py "
    "prove/planning/guidance.py prove/planning/transitions.py prove/liveness/obligations.py prove/liveness/helpful.py "
    "prove/liveness/ranking.py prove/liveness/simplify.py language/control_paths.py",
    "the validation": "prove/validation/*.py prove/instance/validation.py",
}


def test_each_size_is_right_to_a_tenth():
    rows = re.findall(r"^\| (.*?) \| ([\d,]+) \|", (PACKAGE / "explain" / "trust.md").read_text(), re.MULTILINE)
    stated = {name: int(lines.replace(",", "")) for name, lines in rows}
    files = {name: [f for pattern in PARTS[name].split() for f in PACKAGE.glob(pattern)] for name in PARTS}
    counted = {name: sum(f.read_text().count("\n") for f in files[name]) for name in PARTS}
    assert stated == pytest.approx(counted, rel=0.1)
