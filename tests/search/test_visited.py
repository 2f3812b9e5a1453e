"""The states that a plain search hands to its caller."""

from quorate.check.instance import check_instance
from quorate.language.load import load
from quorate.search.options import Options

SPEC = """spec Grid
state x: 0..39 = 0
state y: 0..39 = 0
action Right()
    require x < 39
    x := x + 1
action Up()
    require y < 39
    y := y + 1
instance all
    allow deadlock
"""


def test_each_engine_gives_each_state_once_in_order_of_depth(tmp_path):
    (path := tmp_path / "grid.spec").write_text(SPEC)
    spec = load(str(path)).spec
    for engine, depth in (("interpreter", None), ("auto", None), ("auto", 60)):
        kept = []
        check_instance(spec, spec.instances[0], Options(depth=depth, keep_states=kept.append), engine=engine)
        (visited,) = kept
        assert sorted(visited) == [(x, y, 0) for x in range(40) for y in range(40) if x + y <= (depth or 78)]
        assert list(visited) == sorted(visited, key=sum)
