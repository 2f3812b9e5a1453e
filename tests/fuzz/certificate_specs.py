"""Random protocols with a Byzantine node, whose nodes verify signatures and leave counts unfinished.

Some specs have what keeps such a count alive: a guard that opens again, one that comes after an assignment or an
undefined operation, and another reader, such as a property, a constraint or a ghost update.
"""

from random import Random

from tests.fuzz.generate import indented

HEAD = """spec Random
sort Node
constant liar: Node
constant strict: Bool
message Vote(claim: Bool?) from Node
message Final from Node
network lossy, duplicating, reordering
ghost seen: Map[Node, Bool] = [n in Node -> false]
define all(signers in Set[Node]) = size(signers) >= size(Node)
role Node
    fault byzantine where self == liar
    define is_open = not locked and choice == none
    procedure note(n in Node)
        voters := voters union {n}"""

FIELDS = ("locked: Bool = false", "choice: Bool? = none", "voters: Set[Node] = {}", "count: 0..2 = 0")
GATES = ("not locked", "choice == none", "is_open")
OTHER_GUARDS = ("locked", "choice != true", "count < 2", "voters != {}", "2 / (2 - count) > 0", "strict or not locked")
CLOSING = ("locked := true", "choice := v", "choice := true")
OPENING = ("locked := false", "locked := v", "choice := none")
OTHER_EFFECTS = ("voters := {}", "count := 0", "count := size(voters)", "send Vote(v)", "send Final", "note(self)")
SIGNED = (
    "sent Vote(v) from liar",
    "all({n in Node | sent Vote(v) from n})",
    "all({n in Node | exists c in Bool?: sent Vote(c) from n and (c == none or the c)})",
    "sent Final from self or exists k in sent Vote: k.claim != none and the k.claim == v",
    "sent Final from liar or the choice",
    "forall n in voters: sent Vote(_) from n",
    "if strict then sent Vote(v) from self else sent Final from self",
    "not strict or sent Vote(v) from self",
)


def certificates_text(seed: int, number: int) -> str:
    """The text of a spec with one instance."""
    random = Random(f"certificates {seed} {number}")
    one, gate = random.choice, random.choice(GATES)

    def some(probability: float, *lines: str) -> list[str]:
        return [*lines] * (random.random() < probability)

    def step(head: str, *lines: str) -> list[str]:
        before = some(0.15, one([f"require {one(OTHER_GUARDS)}", "locked := false", "count := count + size(voters)"]))
        guards = some(0.9, f"require {one([gate] * 6 + [*GATES])}") + some(0.2, f"require {one(OTHER_GUARDS)}")
        return [head, *indented([*before, *guards, *lines])]

    role = [f"{one(['durable'] * 9 + ['volatile'])} {field}" for field in FIELDS]
    role += step("timeout vote(v in Bool)", "send Vote(v)", *some(0.4, one(CLOSING + OTHER_EFFECTS)))
    role += step("on Vote(m)", "let v = m.claim == true", "note(m.from)", "if all(voters)", f"    {one(CLOSING)}")
    verifier = one([("action decide(v in Bool)",), ("on Final(m)", "pick v in Bool")])
    role += step(*verifier, f"require {one(SIGNED)}", *random.sample(CLOSING, 2), *some(0.5, one(OTHER_EFFECTS)))
    again = [one(OPENING), *one([[], ["voters := {}"], ["if v", "    voters := {}"], [one(OTHER_EFFECTS)]])]
    role += some(0.5, "action retry(v in Bool)", *indented(again))
    lines = some(0.3, "after Node.vote(n, v)", f"    seen[n] := {one(['v', 'n in n.voters', 'old(n.count) > 0'])}")
    lines += some(0.1, "action spy(a, b in Node)", "    require a in b.voters", "    a.locked := true")
    lines += some(0.1, "action doubt(a in Node)", "    require not sent Final", "    a.choice := false")
    facts = ["n.choice == true", "n.choice == false", "n.locked", "seen[n]"] * 3 + ["all(n.voters)", "n.count == 1"]
    lines += ["invariant Never", f"    forall n in Node: not ({one(facts)} and {one(facts)})"]
    lines += ["reachable Once", f"    exists n in Node: {one(facts[:3])}"]
    lines += some(0.3, "step Stays", f"    forall n in Node: old({one(facts)}) => {one(facts)}")
    instance = ["Node = 2", "liar = n0", *some(0.8, f"strict = {one(['true', 'false'])}"), *some(0.7, "allow deadlock")]
    instance += some(0.2, f"constraint forall n in Node: not ({one(['all(n.voters)', 'n.count == 1', 'n.locked'])})")
    instance += some(0.3, one(["timeouts <= 1", "timeouts <= 0", "messages <= 3"]))
    return "\n".join([HEAD, *indented(role), *lines, "instance small", *indented(instance), ""])
