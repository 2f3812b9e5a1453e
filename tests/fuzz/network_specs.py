"""Random protocols of clients and a single database, with several networks, and steps that look at messages."""

from random import Random

from tests.fuzz.generate import indented

NETWORKS = (
    *("lossy, duplicating, reordering", "fair lossy, duplicating, reordering"),
    *("reordering", "lossy, reordering", "fair lossy, reordering"),
    *("fifo", "lossy, fifo", "fifo, breaking"),
)
PEEKS = (
    ["require flying Ask from c"],
    ["require c.level == 2 or flying Ask(true) from c"],
    ["pick m in flying Ask where m.from == c"],
    ["require forall d in Client: flying Ask from d"],
    ["require c.level > 0 and not flying Ask from c"],
    ["require copies(flying Ask) == 1"],
    ["if flying Ask from c", "    c.level := 2"],
    ["let unused = copies(flying Ask)", "require c.level == 2"],
)
CLAIMS = (
    "c.level == 2 => Db.count > 0",
    "Db.count < 2",
    "Db.last == c => c.level > 0",
    "Db.seen => exists d in Client: d.level > 0",
    "Db.seen => Db.count > 0",
    "not Db.seen",
    "sent Ask from c to Db => c.level > 0",
    "forall d in Db: d.count == Db.count",
)


def networks_text(seed: int, number: int) -> str:
    """The text of a spec with one instance. Its first network is the default, and carries only `Tell`."""
    random = Random(f"networks {seed} {number}")
    one, is_live = random.choice, number % 3 == 0
    tell, ask, reply = random.choices(NETWORKS, k=3)

    def step(head: str, *body: str) -> list[str]:
        return indented([head, *indented([*["fair"] * is_live, *body])])

    lines = ["spec Random", "sort Client", "message Ask(urgent: Bool) from Client to Db"]
    lines += ["message Tell from Client to Db", "message Reply from Db to Client", f"network {tell}"]
    lines += one([[f"network {ask} for Ask", f"network {reply} for Reply"], [f"network {ask} for Ask, Reply"]])
    fault = one(["", "", "fault crash", "fault stop", "fault partition", "fault link", *["buffered count"] * 2])
    fields = ["durable count: 0..2 = 0", "durable seen: Bool = false", fault]
    lines += ["single role Db", *indented(fields)]
    lines.append(f"    {'volatile' if fault == 'fault crash' else 'durable'} last: Client? = none")
    answer = ["send Reply to m.from"]
    if fault.startswith("buffered"):
        answer = one([[*answer, "sync"], ["sync", *answer], ["send Reply to m.from after sync"]])
    lines += step("on Ask(m)", "require count < 2", "count := Db.count + 1", *answer)
    lines += step("on Tell(m)", one(["skip", "require count > 0"]), "last := m.from")
    sends = random.sample([f"send Ask({one(['true', 'false'])}) to Db", "send Tell to Db"], 2)
    lines += ["role Client", "    durable level: 0..2 = 0"]
    lines += step("action start", "require level == 0", "level := 1", *sends)
    lines += step("on Reply(m)", "require m.from == Db", "level := 2")
    if "duplicating" not in ask:
        lines += ["action look(c in Client)", *indented([*one(PEEKS), "Db.seen := true"])]
    for i, claim in enumerate(random.sample(CLAIMS, 3)):
        lines += [f"invariant I{i}", f"    forall c in Client: {claim}"]
    lines += ["step Rises", "    forall c in Client: old(c.level) <= c.level", "reachable Told", "    Db.last != none"]
    goal = one(["Db.count > 0", "Db.last != none", "exists c in Client: c.level == 2"])
    lines += ["liveness Served", f"    eventually {goal}"] * is_live
    limits = ["crashes <= 1", "partitions <= 1", *one([[], [], ["messages <= 3"]]), *one([[], ["allow deadlock"]])]
    lines += ["instance small", *indented([f"Client = {1 if fault else 2}", *limits])]
    return "\n".join(lines) + "\n"
