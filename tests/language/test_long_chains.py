"""Flat chains of a spec that are longer than the limit of nesting."""

import pytest
from quorate.cli import run

LENGTH = 130
FACTS = {
    "sum": f"{' + '.join('x' * LENGTH)} == {LENGTH} * x",
    "union": f"x in {' union '.join(f'{{{n}}}' for n in range(LENGTH + 1))}",
}


@pytest.mark.slow
@pytest.mark.parametrize("name", FACTS)
def test_a_long_chain_keeps_its_value_in_each_state(name, tmp_path):
    head = f"spec Chain\nstate x: 0..{LENGTH} = 0\naction tick\n    x := (x + 1) % {LENGTH + 1}\n"
    for fact, code in ((FACTS[name], 0), (f"x < 70 or not ({FACTS[name]})", 1)):
        (path := tmp_path / "chain.spec").write_text(f"{head}invariant Fact\n    {fact}\ninstance small\n")
        assert run(["check", str(path), "--jobs", "1"]) == code
