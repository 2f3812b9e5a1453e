"""Lemmas about a set whose items are sets or sequences."""

import pytest
from quorate.infer.repair import repair

from tests.edits import replaced
from tests.infer.test_designs import fails_an_obligation
from tests.infer.test_lemma_search import OPTIONS
from tests.prove.proving import spec

pytestmark = [pytest.mark.slow, pytest.mark.compiler]

SETS = """spec Backups
sort File
state files: Set[File] = {}
state backups: Set[Set[File]] = {}
action create(f in File)
    files := files union {f}
action back_up
    backups := backups union {files}
invariant Chain
    forall a, b in backups: a subset b or b subset a
instance small
    File = 3
"""
LOGS = """spec Snapshots
sort Entry
state log: Seq[0..3, Entry] = []
state snapshots: Set[Seq[0..3, Entry]] = {}
action add(e in Entry)
    require length(log) < 3
    log := append(log, e)
action take
    snapshots := snapshots union {log}
invariant Agree
    forall a, b in snapshots, i in 1..3: i <= length(a) and i <= length(b) => a[i] == b[i]
instance small
    Entry = 2
"""


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("text", "mutation"), [(SETS, ("files union {f}", "{f}")), (LOGS, ("append(log, e)", "[e]"))], ids=["sets", "logs"]
)
def test_each_item_is_found_to_be_part_of_the_current_one(text, mutation):
    found = repair(spec(text), OPTIONS)
    assert found.proved and fails_an_obligation(replaced(found.patch.text, mutation))


def test_the_size_of_a_set_of_sets_is_no_candidate():
    text = replaced(
        SETS,
        ("action back_up\n", "state made: 0..2 = 0\naction back_up\n    require made < 2\n    made := made + 1\n"),
        ("forall a, b in backups: a subset b or b subset a", "forall a, b, c in backups: a == b or a == c or b == c"),
    )
    found = repair(spec(text), OPTIONS)
    assert found.proved or found.stuck
