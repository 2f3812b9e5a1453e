"""Random specs with fair steps and liveness properties, as text."""

from random import Random


def random_spec(random: Random) -> str:
    """Return a spec with a sort, an order and a small number of states, whose instance reaches the end of the order."""
    actions = "".join(_action(random, number) for number in range(random.randint(2, 5)))
    properties = "".join(_property(random, number) for number in range(8))
    first = "constant first: Process\n" if random.random() < 0.3 else ""
    return f"""spec Random
sort Process
order Number from zero
{first}state x: 0..2 = 0
state n: Number = zero
state at: Map[Process, 0..2] = [p in Process -> 0]
{actions}{properties}instance small
    Process = {random.choice((1, 2, 2, 3))}
    Number = {random.choice((1, 2, 3))}
    allow deadlock
"""


def symmetric_spec(random: Random) -> str:
    """Return a spec with two sorts whose steps pass elements around, with parameters of many types."""
    actions = "".join(_passing(random, number) for number in range(random.randint(3, 5)))
    properties = "".join(_about_elements(random, number) for number in range(12))
    return f"""spec Random
sort Process
sort Key
quorum Majority of Process
record Pair(who: Process, key: Key)
state owner: Process? = none
state last: Pair? = none
state marked: Set[Process] = {{}}
action restart(p in Process)
    fair
    owner := p
{actions}{properties}instance small
    Process = {random.choice((3, 4, 4))}
    Key = 2
    allow deadlock
"""


def scanning_spec(random: Random) -> tuple[str, str]:
    """Return a spec whose step computes a set with a nested quantifier: with a short order, and with 30 numbers.

    The step is repeated up to 24 times, and can move the members further each time.
    """

    def member(name: str) -> str:
        return f"{name} {random.choice(('in', 'not in'))} {random.choice(('found', 'found', 'waiting'))}"

    def some(name: str, condition: str) -> str:
        return f"({random.choice(('', 'not '))}exists {name} in Job: {condition})"

    nested = some("k", f"k {random.choice(('<', '<', '<', '>', '!='))} j and {member('k')}")
    nested = random.choice((nested, "(forall k in Job: k < j => k in found)"))
    condition = random.choice((nested, f"{member('j')} and {nested}", f"{member('j')} or {nested}"))
    guard = random.choice((some("j", member("j")), "exists j in Job: j not in found"))
    text = f"""state waiting: Set[Job] = {random.choice(("{}", "{zero}"))}
state found: Set[Job] = {random.choice(("{}", "{zero}"))}
state scans: 0..24 = 0
state done: Bool = false
action scan
    fair
    require scans < {random.choice((1, 24, 24))}
    scans := scans + 1
    found := {{j in Job | {condition}}}
action finish(i in Job)  # a choice makes the order unbounded
    fair
    require i == zero and scans > 0 and {guard}
    done := true
liveness L
    eventually done
instance small
    allow deadlock
"""
    return f"order Job from zero\n{text}    Job = 2\n", "type Job = 0..29\n" + text.replace("zero", "0")


def _passing(random: Random, number: int) -> str:
    parameters, *rest = random.choice(
        (
            ("p in Process", "pick k in Key"),
            ("p in marked", "pick k in Key"),
            ("k in Key", "pick p in Process"),
            ("i in 1..2, k in Key, p in Process", "require i == 1 or p in marked"),
            ("q in Process, p in Process", "require owner == q and p != q", "pick k in Key"),
            ("pair in Pair", "let p = pair.who", "let k = pair.key"),
            ("m in Majority", "pick p in m", "pick k in Key"),
        )
    )
    effects = ("owner := p", "last := Pair(p, k)", "last := none", "marked := {p}", "marked := marked minus {p}")
    lines = [
        f"action a{number}({parameters})",
        *random.choice(([], ["fair"], ["fair"], ["strongly fair"])),
        *rest,
        *(f"require {_about(random, 'p')}" for _ in range(random.randrange(2))),
        *random.sample(effects, random.choice((1, 2))),
    ]
    return "\n    ".join(lines) + "\n"


def _about(random: Random, who: str) -> str:
    atom = random.choice((f"owner == {who}", f"{who} in marked", f"exists j in Key: last == Pair({who}, j)"))
    return f"({random.choice(('', '', 'not '))}({atom}))"


def _about_elements(random: Random, number: int) -> str:
    clauses = [
        f"always eventually exists p in Process: {_about(random, 'p')} and {_about(random, 'p')}",
        f"forall p in Process: {_about(random, 'p')} leads to {_about(random, 'p')}",
    ]
    if number == 0:
        clauses.append(f"forall p, q in Process: {_about(random, 'p')} leads to p == q or {_about(random, 'q')}")
    return f"liveness L{number}\n    {random.choice(clauses)}\n"


def _atom(random: Random, who: str) -> str:
    """Return a condition; `who` is a name of a process that is in scope, or empty."""
    equal, value = random.choice(("==", "!=")), random.randrange(3)
    atoms = [
        f"x {equal} {value}",
        f"n {equal} zero",
        f"{random.choice(('forall', 'exists'))} q in Process: at[q] {equal} {value}",
    ]
    atoms += [f"at[{who}] {equal} {value}"] * 3 if who else []
    return f"({random.choice(atoms)})"


def _formula(random: Random, who: str = "") -> str:
    return f" {random.choice(('and', 'or'))} ".join(_atom(random, who) for _ in range(random.choice((1, 1, 2))))


def _action(random: Random, number: int) -> str:
    who = random.choice(("", "p", "p"))
    fairness = random.choice(("", "fair", "fair", "strongly fair", f"fair where {_formula(random, who)}"))
    effects = ["x := (if x == 2 then 0 else x + 1)", f"x := {random.randrange(3)}", "n := n.next", "n := zero"]
    if who:
        effects += [f"at[p] := {random.randrange(3)}", f"at[p] := {random.randrange(3)}", "at[p] := x"]
    effects += ["at[r] := x", "at[r] := (if at[r] == 2 then 0 else at[r] + 1)"]
    lines = [
        *([fairness] if fairness else []),
        *(f"require {_formula(random, who)}" for _ in range(random.randrange(3))),
        "pick r in Process",
        *random.sample(effects, random.choice((1, 1, 2))),
    ]
    head = f"action a{number}" + (f"({who} in Process)" if who else "")
    return "\n    ".join([head, *lines]) + "\n"


def _property(random: Random, number: int) -> str:
    lines = []
    if random.random() < 0.3:
        lines.append(f"assuming {_formula(random)}")
    if random.random() < 0.2:
        lines.append(f"assuming no a{random.randrange(2)}")
    for _ in range(random.choice((1, 1, 2))):
        who = random.choice(("", "p"))
        kinds = (
            f"{_formula(random, who)} leads to {_formula(random, who)}",
            f"eventually {_formula(random, who)}",
            f"always eventually {_formula(random, who)}",
        )
        lines.append((f"forall {who} in Process: " if who else "") + random.choice(kinds))
    return "\n    ".join([f"liveness L{number}", *lines]) + "\n"
