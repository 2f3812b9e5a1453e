"""The reduced search loads a spec again, and takes the formulas of the instance from the same load."""

import pytest
import quorate

from tests.edits import replaced

SPEC = """spec SparseReload
sort Node
enum Key = root, leaf(n: Bool)
message Note(v: 0..3) from Db to Node
network fifo
single role Db
    durable owner: Map[Key, Set[Node]] = []
    durable count: Map[Key, 0..3] = []
    durable home: Map[Key, Node?] = [k in Key -> choose n in Node]
    action tell(k in Key)
        send Note(count[k]) to the home[k]
    action bump(k in Key)
        count[k] := count[k] + 1
role Node
    durable last: 0..3 = 0
    on Note(m)
        last := m.v
invariant Low
    forall n in Node: n.last < 2
instance i
    Node = 1
    messages <= 1
    constraint forall k in Key: Db.count[k] <= MOST
"""


@pytest.mark.slow
@pytest.mark.parametrize(("most", "failures"), [("2", ["Low"]), ("1", [])])
def test_a_constraint_reads_its_own_sparse_map(most, failures):
    verdict = quorate.loads(replaced(SPEC, ("MOST", most))).check(engine="reduced", deadlock=False)
    assert [each.name for each in verdict.failures] == failures
    assert verdict.outcome is (quorate.Outcome.VIOLATED if failures else quorate.Outcome.PASSED)
