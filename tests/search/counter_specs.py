"""Random specs whose counters are compared by their order, run ahead of a clock, or count down."""

from random import Random

NETWORKS = [*["reordering"] * 4, "fifo", "fifo, breaking", "lossy, reordering", "lossy, duplicating, reordering"]
NETWORKS += ["fair lossy, reordering", "fair lossy, duplicating, reordering"]


def counter_text(seed, *, as_order=False):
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
        kinds = ["fair"] if head.startswith("on") else [*["fair"] * 4, "strongly fair", "fair where x"]
        fairness = some(*kinds, chance=0.9 * (not head.startswith("on") or "fair" not in network))
        guard = some(f"require {test(names)}", chance=0.15 if head.startswith("on") else 0.6)
        guard += some(f"pick p in Bool where p or {test(names)}\n        x := p", chance=0.1)
        changes = [change(names, sends) for _ in range(r.choice([1, 2, 2, 3]))]
        return [f"    {head}", *(f"        {line}" for line in (*fairness, *guard, *changes))]

    def goal():
        return test(["Node.a", "Node.b"], "Node.x")

    forms = ["eventually {}", "always eventually {}", "eventually always {}", f"{goal()} leads to {{}}"]
    forms += [
        f"forall v in Count: Node.a {r.choice(['>=', '>', '=='])} v leads to "
        f"Node.{r.choice('abc')} {r.choice(['>=', '>=', '>', '==', '!=', '<'])} v{r.choice(['', ' or {}'])}",
        "{} leads to Node.b > old(Node.b)",
    ]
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
        *some(f"    assuming {goal()}", f"    assuming always eventually {goal()}", chance=0.2),
        "    " + r.choice(forms).format(goal()),
        "instance i",
        "    Count = 6" if as_order else "    Count <= 5",
        *["    messages <= 3"] * talks,
    ]
    return "\n".join([*lines, "    allow deadlock", ""])


def reader_text(seed, *, as_order=False):
    """A writer, and a reader that can fall behind. Most choices are those of a correct design."""
    r = Random(seed)

    def usually(correct, *others):
        return r.choice(others) if r.random() < 0.12 else correct

    network, fault = r.choice([*NETWORKS[3:], *NETWORKS[-2:]]), usually("crash", "partition")
    reader, ends = r.choice(["W.cursor", "R.applied"]), "assuming no W.write\n    "
    premise, goal = (usually(">=", ">", "==") for _ in range(2))
    claims = [
        f"forall v in Count: W.written {premise} v leads to {reader} {goal} v",
        f"forall i in Bool, v in Count: v <= W.written and i leads to R.best[i] {goal} v or {usually('not i', 'odd')}",
        f"{reader} {usually('<', '<=')} W.written leads to {reader} > old({reader})",
        f"{usually(ends, '')}{r.choice(['eventually always', 'always eventually'])} {reader} == W.written",
    ]
    sent = r.choice(["cursor + 1", "cursor + 1", "written", "slot"])
    accepts = "m.n == applied + 1" if "cursor" in sent else "m.n > applied"
    text = f"""
type Count = 0..
constant odd: Bool
record Note(set: Set[Bool])
message Row(n: Count, note: Note) from W to R
message Ack(n: Count) from R to W
network {network}
{"" if "fair" in network else "fair handlers"}
{"fair heal" * (fault == "partition")}
single role W
    fault {fault}
    durable written: Count = {usually("0", "0 + 1")}
    {usually("durable", "volatile") if fault == "crash" else "durable"} cursor: Count = 0
    durable slot: Count = 0
    action write
        require {usually("true", "written <= cursor + 1", "written == cursor")}
        written := written + 1
    timeout push
        {usually("fair", "strongly fair", "fair where odd")}
        require {usually("cursor < written", "true", "cursor + 1 < written", "cursor + 1 == written", "cursor == 0")}
        if {usually("slot <= cursor", "true", "slot == 0") if sent == "slot" else "false"}
            slot := written
        send Row({usually(sent, "cursor", "cursor + 1 + 1")}, Note({{odd}})) to R
    on Ack(m)
        if {usually("m.n > cursor", "true", "m.n == cursor + 1", "m.n == written", "m.n == slot")}
            cursor := {usually("m.n", "cursor + 1")}
single role R
    durable applied: Count = 0
    durable best: Map[Bool, Count] = []
    on Row(m)
        if {usually(accepts, "true", "m.n == applied + 1", "m.n <= 0 + 1 + 1", "true in m.note.set")}
            applied := m.n
            best[{usually("true", "odd", "(max k in 1..2) == 2")}] := m.n
        {usually("", "    ")}send Ack({usually("applied", "m.n")}) to W
liveness Ends
    {usually("assuming no W.crash" if fault == "crash" else "assuming no partition", "")}
    {usually("assuming no lose Row", "") * (network == "lossy, reordering")}
    {usually("assuming no lose Ack", "") * (network == "lossy, reordering")}
    {r.choice(claims)}
instance i
    Count <= 4
    {usually("odd = true", "")}
    {"messages <= 3" * ("duplicating" not in network)}
    allow deadlock
"""
    ordered = text.replace("type Count = 0..", "order Count from zero").replace("Count <= 4", "Count = 5")
    return ordered.replace(" + 1", ".next").replace(" 0", " zero") if as_order else text
