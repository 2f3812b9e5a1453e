"""Random specs with an unbounded type, and their comparison with a wide range."""

import re
from random import Random

from tests.edits import replaced
from tests.fuzz.case import INCOMPLETE, Case, Finding, check_few

NETWORKS = ("lossy, duplicating, reordering", "reordering", "fifo")
NUMBERS = ("0", "1", "3", "n", "n + 1", "n + 1", "n + 5", "2 * n", "n - 1", "length(queue)", "size(seen) + 1")
GUARDS = ("true", "true", "n > 0", "n < 2", "n < 4", "queue == []", "n not in seen", "queue + queue != [0]")
UPDATES = (
    ("n := {0}", "n := n + 1", "if n == 1\n            n := {0}"),
    ("seen := seen union {{{0}}}", "seen := {{x + 1 for x in seen}} union {{0}}", "last := Box(value: {0})"),
    (
        *("queue := append(queue, {0})", "queue := [{0}] + queue", "queue := tail(append(queue, {0}))"),
        "queue := if queue == [] then [1, {0}] else tail(queue)",
        "queue := fold x in queue from a = queue: append(a, x)",
    ),
    ("send Note(to: Node, value: {0})", "table[Key(n > 0)] := {0}"),
)
CHOICES = (
    "require {0}\n        n := c",
    "if c > 0\n            require {0}\n            n := c",
    "pick d in {{c, 0}} where {0}\n        n := d",
    "pick d in {{c}} minus seen\n        require {0}\n        last := Box(d)",
    "keep(c: c)",
    "if {0}\n            keep(c)\n        else\n            require n > 0",
)
CHOICE_GUARDS = ("c > n", "c > n + 1", "c != n", "c <= n", "c not in seen", "n < 2")
CLAIMS = (
    *("Node.n <= 2", "Node.n <= 4", "Node.n >= 0", "length(Node.queue) <= 2", "length(Node.queue) <= Node.n"),
    *("forall x in Count: x in Node.seen => x <= 2", "Node.last != Box(3)", "Node.queue != append(Node.queue, 0)"),
    *("length(Node.queue + Node.queue) <= 3", "forall x in append(Node.queue, 0) + [1, 1]: x <= 1"),
)
CONSTRAINT = (
    "constraint Node.n <= 2 and length(Node.queue) <= 2 and (forall x in Node.queue: x <= 2)"
    " and (forall x in Node.seen: x <= 2) and (Node.last == none or Node.last.value <= 2)"
    " and (forall k in Key: Node.table[k] <= 2) and (forall m in {} Note: m.value <= 2)"
)


def unbounded_text(seed: int, number: int) -> str:
    random = Random(f"unbounded {seed} {number}")

    def body() -> str:
        updates = (random.choice(each).format(random.choice(NUMBERS)) for each in random.sample(UPDATES, 2))
        return "\n        ".join([f"require {random.choice(GUARDS)}", *updates])

    output = ("0", "n + 1", "2 * n")[number % 3]
    choose = random.choice(("(c in Count)", "\n        pick c in Count"))
    return f"""spec Random
type Count = {random.choice(("0..", "-1.."))}
type Length = 0..
record Box(value: Count)
record Key(flag: Bool)
message Note(value: Count) from Node to Node
message Out(value: Count) from Node
network {random.choice(NETWORKS)}
single role Node
    durable n: Count = {random.randint(0, 1)}
    durable seen: Set[Count] = {{}}
    durable last: Box? = none
    durable queue: Seq[Length, Count] = []
    durable table: Map[Key, Count] = {random.choice(("[]", "[k in Key -> 0]"))}
    action first
        {body()}
    action second
        {body()}
    procedure keep(c in Count)
        require {random.choice(CHOICE_GUARDS)}
        n := c
    action third{choose}
        require c <= 2
        {random.choice(CHOICES).format(random.choice(CHOICE_GUARDS))}
    on Note(m)
        n := m.value + {random.randint(0, 1)}
        send Out({output})
invariant Claim
    {random.choice(CLAIMS)}
instance i
    messages <= 2
    Length <= 2
    Count <= 2
"""


def _with_bounded_output(text: str) -> str:
    """The text in which a guard bounds `Out`. A constraint would make the search store these unread messages."""
    return re.sub(r"send Out\((.*)\)", r"require \1 <= 2\n        \g<0>", text)


def wide_ranges_agree(case: Case) -> Finding | None:
    """The bounds cut the same steps as a constraint on wide ranges, and what is proved also holds beyond them."""
    wide = replaced(case.text.replace("..\n", "..20\n"), ("    Length <= 2\n    Count <= 2\n", ""))
    free = case.variant(wide)
    if false := case.proved & {p.name for p in check_few(free.spec, free.decl).violations}:
        return Finding("unbounded", "invariant holds", f"{false} is proved, but violated with wide ranges")
    constraint = CONSTRAINT.format("flying" if case.spec.has_transit else "sent")
    cut = case.variant(f"{_with_bounded_output(wide)}    {constraint}\n")
    ours, theirs = check_few(case.spec, case.decl), check_few(cut.spec, cut.decl)
    if ours.cut or theirs.cut:
        return case.skip(INCOMPLETE)
    if unreal := {p.name for p in ours.violations} - {p.name for p in theirs.violations}:
        return Finding("unbounded", "violation", f"{unreal} is not violated with wide ranges")
    counts = [(each.census.states, each.census.transitions) for each in (ours, theirs)]
    if counts[0] != counts[1]:
        return Finding("unbounded", "states", f"states and steps are {counts[0]}, but {counts[1]} with a constraint")
    return None
