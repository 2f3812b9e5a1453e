"""The random specs of other generators, with guards and choices after effects, and with assertions."""

import re
from collections.abc import Callable
from random import Random

from tests.edits import replaced

_BOUND = re.compile(r" +pick (\w+) in")
_SIMPLE = re.compile(r"( +)(?:require |send |\S+ := )")


def rearranged(text_of: Callable[[int, int], str]) -> Callable[[int, int], str]:
    """A generator in whose specs some guards and choices have moved down. Some leave an assertion behind."""

    def text(seed: int, number: int) -> str:
        random, lines = Random(f"steps {seed} {number}"), text_of(seed, number).splitlines()
        for start in reversed(range(len(lines))):
            line, end = lines[start], start
            if re.match(r" +(require|pick) ", line) and _can_pass(line, lines[start + 1]):
                while _can_pass(line, lines[end + 1]) and random.random() < 0.6:
                    end += 1
                moved = [*lines[start + 1 : end + 1], line]
                if "require" in line and not re.search(r"next|append|\[", line) and random.random() < 0.3:
                    place = len(moved) if random.random() < 0.7 else random.randrange(len(moved))
                    moved.insert(place, replaced(line, ("require", "assert"), count=1))
                lines[start : end + 1] = moved
        return "\n".join([*lines, ""])

    return text


def _can_pass(line: str, below: str) -> bool:
    """Whether the line below is a simple statement of the same block that needs no name of this one."""
    simple, bound = _SIMPLE.match(below), _BOUND.match(line)
    is_sibling = simple is not None and line.removeprefix(simple[1]) == line.lstrip()
    return is_sibling and not (bound and re.search(rf"\b{bound[1]}\b", below))
