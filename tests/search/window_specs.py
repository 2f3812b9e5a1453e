"""Random specs whose counters are compared by their order, run ahead of a clock, or count down."""

from random import Random

NETWORKS = [*["reordering"] * 4, "fifo", "fifo, breaking", "lossy, reordering", "lossy, duplicating, reordering"]


def window_text(seed, *, as_order=False):
    """The spec for a seed. Its counter is an order or a number."""
    r = Random(seed)
    zero, after, before = ("zero", "{}.next", "{}.prev") if as_order else ("0", "{} + 1", "{} - 1")
    falls, talks, is_stamped = r.random() < 0.3, r.random() < 0.6, r.random() < 0.7
    field = r.choice(["(n: Count)", "(n: Count)", "(n: Count, k: Count?)"]) if is_stamped else ""
    network, received = r.choice(NETWORKS), ["a", "b", "m.n"] if is_stamped else ["a", "b"]
    fault, has_map = r.choice(["crash", "crash", "stop"]), r.random() < 0.25

    def some(*lines, chance=0.5):
        return [r.choice(lines)] if r.random() < chance else []

    def term(names):
        return r.choice([*["{}"] * 4, after]).format(r.choice(names))

    def test(names, flag="x"):
        one, *others = r.sample(names, len(names))
        other = r.choice([zero, after.format(zero)]) if falls or r.random() < 0.1 else term(others)
        compared = f"{one} {r.choice(['<', '<=', '==', '!=', '>', '>='])} {other}"
        if has_map and r.random() < 0.3 and flag == "x":
            return f"({r.choice(['forall', 'exists'])} i in Bool: d[i] {r.choice(['<', '==', '>='])} {other})"
        if r.random() < 0.15 and flag == "x":
            return r.choice([f"c {r.choice(['==', '<', '>='])} {one}", "c == none", f"max(a, b) > {other}"])
        return r.choice([*[compared] * 4, f"{compared} or {flag}", f"not ({compared} and {flag})", flag])

    def send(kind, names):
        values = ", ".join([term(names), r.choice(["none", "c", term(names)])][: field.count(":")])
        return f"send {kind}{f'({values})' * is_stamped} to Node"

    def change(names, sends):
        own = r.choice(names[:2])
        lowers = f"if {own} > {zero}\n            {own} := {before.format(own)}"
        return r.choice(
            [
                f"{own} := {after.format(own)}",
                lowers if falls else f"{own} := max({own}, {term(names)})",
                lowers if falls else f"{own} := {term(names)}",
                f"{own} := {r.choice([zero, names[-1]])}",
                f"x := {test(names)}",
                r.choice(["c := none", f"c := {term(names)}", f"raise_to({term(names)})"]),
                r.choice(["x := not x", "x := true", "x := false"]),
                *[f"d[x] := {term(names)}", f"{own} := d[not x]"] * has_map,
                *["c := m.k"] * ("m.n" in names and "k:" in field),
                *[send(sends, names)] * (3 if talks and sends else 0),
            ]
        )

    def step(head, names, sends):
        fairness = some("fair", chance=0.9)
        guard = some(f"require {test(names)}", chance=0.15 if head.startswith("on") else 0.6)
        guard += some(f"pick p in Bool where p or {test(names)}\n        x := p", chance=0.1)
        changes = [change(names, sends) for _ in range(r.choice([1, 2, 2, 3]))]
        return [f"    {head}", *(f"        {line}" for line in (*fairness, *guard, *changes))]

    def goal():
        return test(["Node.a", "Node.b"], "Node.x")

    forms = ["eventually {}", "always eventually {}", "eventually always {}", f"{goal()} leads to {{}}"]
    lines = [
        "order Count from zero" if as_order else "type Count = 0..",
        *[f"message {kind}{field} from Node to Node" for kind in ("Ask", "Tell")] * talks,
        *[f"network {network}"] * talks,
        "single role Node",
        f"    fault {fault}",
        f"    durable a: Count = {zero}",
        f"    {r.choice(['durable', 'durable', 'volatile'])} b: Count = {zero}",
        "    durable c: Count? = none",
        "    durable x: Bool = false",
        *[f"    durable d: Map[Bool, Count] = [i in Bool -> {zero}]"] * has_map,
        "    procedure raise_to(n in Count)",
        "        let least = b",
        "        b := if n > least then n else least",
        *step("timeout retry", ["a", "b"], "Ask"),
        *step("action work", ["a", "b"], r.choice(["Ask", None, None])),
        *step("on Ask(m)", received, r.choice(["Tell", "Tell", "Tell", "Ask"])) * talks,
        *step("on Tell(m)", received, None) * talks,
        *some(f"    on restart\n        {send('Ask', ['a'])}", chance=0.15 * (talks and fault == "crash")),
        "liveness Ends",
        *some("    assuming no Node.crash" if fault == "crash" else "    assuming not Node.stopped", chance=0.8),
        *some(
            *["    assuming slow timeouts"] * 2,
            f"    assuming slow timeouts requiring {goal()}",
            "    assuming no Node.retry",
        ),
        *some("    assuming no lose Ask", chance=0.5 * (talks and network == "lossy, reordering")),
        *some(f"    assuming {goal()}", chance=0.1),
        "    " + r.choice(forms).format(goal()),
        "instance i",
        "    Count = 6" if as_order else "    Count <= 5",
        *["    messages <= 3"] * talks,
    ]
    return "\n".join([*lines, "    allow deadlock", ""])
