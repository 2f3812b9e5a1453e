"""Generated code that leaves a random choice of nodes to the evaluator."""

import random

from quorate.tla.direct.compiler import entries
from quorate.tla.direct.compiler.profile import Profiler
from quorate.tla.direct.encoding.image import Omissions
from quorate.tla.direct.evaluator import acceleration
from quorate.tla.direct.evaluator.acceleration import CompileMode


def omit_at_random(monkeypatch, seed=0):
    """Give each program such code from its first state on."""
    write_source, draws = entries.write_source, random.Random(seed)

    def write_partial_source(image, atoms, check_lines):
        numbers, share = Profiler(image).numbers, draws.choice([0.05, 0.15, 0.4])
        omitted = (frozenset(number for number in numbers if draws.random() < share) for _ in Omissions._fields)
        return write_source(image, atoms, check_lines, Omissions(*omitted))

    monkeypatch.setattr(acceleration, "COMPILE_MODE", CompileMode.AT_ONCE)
    monkeypatch.setattr(acceleration, "_libraries", {})
    monkeypatch.setattr(entries, "write_source", write_partial_source)
