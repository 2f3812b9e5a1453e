"""The text of a program, which is its key in the cache, has no positions and grows as the spec does."""

import pytest
from quorate.native.compiler.program import generate
from quorate.native.kernels import FIRST_CAPACITY
from quorate.search.options import Options

from tests.native.agreeing import question_of
from tests.search.exploring import first, spec_of

BAG = "Map[Letter, 0..2] = []", "keys(post)"
USES = {
    "lookup": (*BAG, "post[reply] := post[m] + 1"),
    "forall": (*BAG, "forall n in {m, reply}: post[n] := 1"),
    "set": ("Set[Letter] = {}", "post", "post := post union {reply}"),
}


def letters(kinds: int, use: str) -> str:
    type_, domain, update = USES[use]
    cases = ", ".join(f"Kind{i}(x{i}: 0..99999, y{i}: 0..99999)" for i in range(kinds))
    actions = (f"action on{i}(m in {domain})\n    let reply = Kind{i}(m.x0 + 1, 0)\n    {update}" for i in range(kinds))
    return "\n".join(
        [f"enum Letter = {cases}", f"state post: {type_}", *actions, f"invariant Few\n    size({domain}) < 3"]
    )


def text_of(source: str) -> str:
    spec = spec_of(source)
    return generate(question_of(spec, first(spec), Options()), FIRST_CAPACITY, symmetric=False).text


@pytest.mark.parametrize("use", USES)
def test_code_is_linear_in_the_kinds_of_messages(use: str) -> None:
    assert len(text_of(letters(8, use))) <= 4 * len(text_of(letters(2, use)))


def test_comments_do_not_change_the_program() -> None:
    source = letters(2, "lookup")
    assert text_of(source.replace("\n", "\n# a remark\n")) == text_of(source)
