"""Each name of a page in earlier manuals leads to a page."""

import pytest
from quorate.cli import run

NAMES = """
api architecture case-studies/pysyncobj checking ci comparison conformance debugger editors finding-bugs from-tla
glossary histories html-reports hunting inference language language/disks language/errors language/expressions
language/extending language/failure-models language/faults language/initial-states language/instances language/layout
language/liveness language/maps language/messages language/properties language/roles language/steps language/types
membership performance playground proof-control proofs real-systems reduction refinement scaling scenarios steering
trace-format tutorial-liveness tutorial zab
"""


@pytest.mark.every_commit
def test_each_spelling_of_an_earlier_name_prints_a_page():
    spellings = {each for name in NAMES.split() for each in (name, f"docs/{name}.md", name.rpartition("/")[2])}
    assert [name for name in sorted(spellings) if run(["explain", name]) != 0] == []
