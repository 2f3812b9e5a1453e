"""Uids never collide, and the canonical form depends neither on them nor on the layout of the text."""

import pickle
import subprocess
import sys

import quorate
from quorate.language import canonical, ir
from quorate.language.canonical import canonical_form
from quorate.language.traverse import walk_parts
from quorate.native.disk.checkpoint import digest

from tests.edits import replaced
from tests.language.typed import spec

TEXT = """spec Votes
sort Node
order Term from zero
message Vote(term: Term) from Node to Node
network lossy, fifo
role Node
    volatile term: Term = zero
    timeout start
        term := term.next
        send Vote(term) to each n in Node where n != self
    on Vote(m)
        term := max(term, m.term)
invariant Equal
    forall a, b in Node: a.term == b.term
"""


def test_the_form_ignores_uids_positions_and_bound_names():
    other = replaced(TEXT, ("role", "# A comment.\n\nrole"), ("a, b in Node: a.term == b", "x, y in Node: x.term == y"))
    assert canonical_form(spec(TEXT)) == canonical_form(spec(other))
    assert canonical_form(spec(TEXT)) != canonical_form(spec(replaced(TEXT, ("a.term == b", "b.term == a"))))


def test_free_names_stay_different():
    clause = spec(TEXT).properties[0].clauses[0].body
    assert canonical_form(clause.left) != canonical_form(clause.right)


def test_a_change_of_the_form_needs_a_new_version():
    """Otherwise a stored search is refused as one of another spec if a comment was edited too."""
    assert (canonical.VERSION, digest(ascii(canonical_form(spec(TEXT))).encode())[:16]) == (1, "4deddb1f459c8d81")


def test_two_loads_of_one_text_are_equal_in_the_api():
    text = TEXT + "reachable Some\n    exists n in Node: n.term != zero\ninstance i\n    Node = 2\n    Term = 2\n"
    assert quorate.loads(text) == quorate.loads(text) != quorate.loads(replaced(text, ("max", "min")))
    assert len({quorate.loads(text), quorate.loads(text)}) == 1


def test_another_process_does_not_reuse_the_uids_of_a_spec_that_it_gets(tmp_path):
    (tmp_path / "spec").write_bytes(pickle.dumps(typed := spec(TEXT)))
    script = f"import pickle, pathlib; pickle.loads(pathlib.Path({str(tmp_path / 'spec')!r}).read_bytes())\n"
    script += "from quorate.language import ir; print(ir.new_uid())"
    first = int(subprocess.run([sys.executable, "-c", script], capture_output=True, check=True).stdout)
    assert first > max(part.uid for part in walk_parts(typed) if isinstance(part, ir.Binder))
