"""Random specs whose properties, constraints and steps read the order of the messages in queues."""

from random import Random

from tests.fuzz.combined_specs import combined_text
from tests.fuzz.features import Feature
from tests.fuzz.generate import indented


def queues_text(seed: int, number: int) -> str:
    """The text of a spec with one instance. Every second one has simple formulas, and many other features."""
    if number % 2:
        return combined_text(seed, number, Feature.QUEUE_ORDER)
    random = Random(f"queues {seed} {number}")

    def one(*options: str) -> str:
        return random.choice(options)

    def pattern() -> str:
        kind = one("Stop", "Work", f"Work({one('_', '0', '1', '2', 'n.level', 'n.level', '1 % n.level')})")
        return f"flying {kind}{one('', ' from Boss')}{one('', ' to n')}"

    def formula() -> str:
        claim = one(
            f"ahead({pattern()}, {pattern()})",
            f"exists a, b in flying Work: ahead(a, b) and a.k {one('<', '==', '>')} b.k",
            f"exists a in flying Stop: ahead({one('a', pattern())}, {one('a', pattern())})",
            f"{one('0', '1', '2', '99', 'n.level')} in positions({pattern()})",
            f"positions({pattern()}) {one('==', 'subset')} {one('{1, 3}', f'positions({pattern()})')}",
            f"(sum i in positions({pattern()}): i) > size(positions({pattern()}))",
            "exists a in flying Work, i in positions(a): i == a.k + 2",
        )
        return f"({one('', 'not ')}({claim}))"

    lines = ["spec Random", "sort Node", "message Work(k: 0..1) from Boss to Node", "message Stop from Boss to Node"]
    lines += [f"network {one('fifo', 'lossy, fifo')}", "state left: 0..3 = 3", "single role Boss"]
    lines += ["    durable seen: Bool = false", "role Node", "    durable level: 0..1 = 1"]
    lines += indented(["on Work(m)", "    level := m.k", "on Stop", "    skip"])
    work = one("send Work(k)", "send Work(k)", f"forall j in 0..k: send Work(if {formula()} then j else 1)")
    look = one("skip", f"Boss.seen := {formula()}", f"require left > 0 or {formula()}")
    for head, send in (("post(n in Node, k in 0..1)", work), ("end(n in Node)", "send Stop")):
        lines += [f"action {head}", *indented(["require left > 0", "left := left - 1", f"{send} from Boss to n", look])]
    for i in range(3):
        lines += [f"invariant I{i}", f"    forall n in Node: left > 0 or {formula()}"]
    lines += ["step Stays", f"    forall n in Node: old({formula()}) => {formula()}"]
    limit = one("", "", f"constraint forall n in Node: left > 0 or {formula()}")
    lines += ["instance small", *indented([f"Node = {one('1', '2')}", "messages <= 3", "allow deadlock", limit])]
    return "\n".join(lines) + "\n"
