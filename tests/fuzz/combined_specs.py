"""Random small protocols with any wanted combination of features, which all act on the same few fields and messages."""

from collections.abc import Set
from random import Random

from tests.fuzz.features import BEYOND_A_NODE, ONLY_IN_CAMPAIGNS
from tests.fuzz.features import Feature as F
from tests.fuzz.generate import indented
from tests.fuzz.refusals import is_allowed

NETWORKS = {F.SET: "duplicating, reordering", F.BAG: "reordering", F.FIFO: "fifo", F.ROUNDS: "synchronous"}
FAULTS = (F.CRASH, F.STOP, F.PARTITION, F.LINK)


def combined_text(seed: int, number: int, *wanted: F) -> str:
    """The text of a spec with one instance, and with about a third of the features."""
    random, chosen = Random(f"combined {seed} {number}"), set(wanted)
    usual = [each for each in F if each not in (F.VIEW, *ONLY_IN_CAMPAIGNS)]
    for feature in random.sample(usual, random.randint(6, 14)):
        chosen |= {feature} if is_allowed({*chosen, feature}) else set()
    return text_with(chosen, random)


def beyond_a_node_text(seed: int, number: int) -> str:
    """A protocol with a form by which a role depends on more than its node, and with each other feature in turn."""
    turn, position = divmod(number, len(BEYOND_A_NODE))
    form, other = sorted(BEYOND_A_NODE)[position], [*F][turn % len(F)]
    return text_with({form, other} if is_allowed({form, other}) else {form}, Random(f"beyond {seed} {number}"))


def text_with(features: Set[F], random: Random) -> str:
    """The text of a spec with at least these features. It has errors if the language does not allow them together."""
    return _Writer(_completed(set(features), random), random).spec()


def _completed(features: set[F], random: Random) -> set[F]:
    """The features, and those that they need."""
    features |= {F.LOSSY, F.LIVENESS} if F.FAIR_LOSSY in features else set()
    features |= {F.LIVENESS} if features & {F.RECURRENCE, F.SLOW} else set()
    features |= {F.BUFFERED} if F.AFTER_SYNC in features else set()
    if features & {F.BUFFERED, F.SYNC} and F.STOP not in features:
        features.add(F.CRASH)
    if not features & NETWORKS.keys():
        features.add(random.choice([each for each in NETWORKS if is_allowed({*features, each})] or [F.FIFO]))
    return features | ({F.LOSSY} if F.SET in features else set())


class _Writer:
    def __init__(self, features: Set[F], random: Random) -> None:
        self.features, self.random = features, random

    def one(self, *options: str) -> str:
        return self.random.choice(options)

    def given(self, feature: F, *lines: str) -> list[str]:
        return list(lines) if feature in self.features else []

    def spec(self) -> str:
        lines = ["spec Random", "sort Node", *["constant liar: Node"] * self.has_liar]
        lines += self.given(F.SPARSE_MAP, "enum Note = blank, about(node: Node)")
        lines += ["message Ping from Node to Node", *self.given(F.INITIAL_MESSAGES, "message Wake from Node to Node")]
        lines += [*self.network(), *self.rogue(), "role Node", *indented([*self.fields(), *self.steps()])]
        lines += self.outside()
        lines += self.given(F.SHARED, "shared now: 0..1 = 0", "action tick", "    now := 1 - now")
        lines += self.given(F.INITIALLY, f"initially {self.start()}")
        receivers = self.one("a == b", "a != b")
        lines += self.given(
            F.INITIAL_MESSAGES, f"initially forall a, b in Node where {receivers}: send Wake from a to b"
        )
        lines += self.given(
            F.GHOST, "ghost began: Set[Node] = {}", "after Node.start(n)", "    began := began union {n}"
        )
        above = "{a in Node | a.level != 0}"
        lines += self.given(F.AFTER_ANY, "ghost raised: Set[Node] = {}", "after any", f"    raised := {above}")
        lines += self.given(F.AFTER_ANY, "step Follows", f"    raised == {above}")
        lines += [*self.properties(), *self.taken(), *self.liveness(), "instance small", *indented(self.instance())]
        return "\n".join(lines) + "\n"

    def network(self) -> list[str]:
        lossy = self.given(F.FAIR_LOSSY, "fair lossy") or self.given(F.LOSSY, "lossy")
        flags = (
            [*lossy, NETWORKS[kind], *self.given(F.BREAKING, "breaking")] for kind in NETWORKS if kind in self.features
        )
        lines = [f"network {', '.join(each)}" for each in flags]
        if F.OWN_NETWORK in self.features:  # some engines need a set for all messages
            own = NETWORKS[F.SET if F.SET in self.features else self.random.choice([F.SET, F.BAG, F.FIFO])]
            lines += ["message Bye from Node to Node", f"network {own} for Bye"]
        return lines

    def outside(self) -> list[str]:
        """Steps outside of `Node`. They happen late, or repeat the effect of a handler, so they add few states."""
        late = "    require forall b in Node: b.level == 2"
        look = ["action overhear(m in flying Ping)", "    require m.to.level == 1", "    m.to.level := 2"]
        leave = ["state left: Bool = false", "action leave(a in Node)", late, "    require not left"]
        leave += ["    left := true", "    send Bye from a to each o in Node where o != a"]
        close = ["single role Db", "    durable closed: Bool = false", "action close", late]
        close += ["    require not Db.closed", "    Db.closed := true"]
        close += ["step Closes", "    forall d in Db: old(Db.closed) => d.closed"]
        return [*self.given(F.PEEK, *look), *self.given(F.OWN_NETWORK, *leave), *self.given(F.SINGLE, *close)]

    def fields(self) -> list[str]:
        forgets = F.CRASH in self.features and (not self.features & {F.BUFFERED, F.SYNC} or self.random.random() < 0.5)
        kept = "volatile" if forgets else "durable"
        lines = [f"durable level: 0..2 = {'any' if F.INITIALLY in self.features else 0}", f"{kept} peer: Node? = none"]
        lines += self.given(F.BUFFERED, f"buffered {'level' if F.INITIALLY not in self.features else 'mark'}")
        lines += self.given(F.SPARSE_MAP, f"{kept} notes: Map[Note, 0..1] = []")
        lines += ["durable mark: Bool = false"] * self.has_mark
        lines += [f"fault {fault}" for fault in FAULTS if fault in self.features]
        return lines + ["fault byzantine where self == liar"] * self.has_liar

    def rogue(self) -> list[str]:
        """A Byzantine node of another role."""
        lines = ["sort Rogue", "message Fake from Rogue to Node", "role Rogue", "    fault byzantine where true"]
        return lines * self.has_rogue

    @property
    def has_mark(self) -> bool:
        """Whether another field is buffered, because `level` starts with any value."""
        return {F.BUFFERED, F.INITIALLY} <= self.features

    @property
    def has_liar(self) -> bool:
        return F.BYZANTINE in self.features and not self.has_rogue

    @property
    def has_rogue(self) -> bool:
        """The reduced search uses no symmetry if a constant names the Byzantine node. No step sees queued lies."""
        return F.BYZANTINE in self.features and (F.SYMMETRY in self.features or {F.PEEK, F.FIFO} <= self.features)

    @property
    def choice(self) -> str:
        """A choice among nodes, unless their symmetry is wanted."""
        if F.SYMMETRY in self.features:
            return "level := choose j in 1..2 where j == 2 or peer == none"
        return "level := if self == (choose o in Node) then 1 else 2"

    def start(self) -> str:
        first = "exists a in Node: a.level == 0 and (forall b in Node where b != a: b.level == {})"
        return self.one(first.format(1), first.format(2), "forall a in Node: a.level == 0")

    def steps(self) -> list[str]:
        send = "send Ping to each o in Node where o != self" + " after sync" * (F.AFTER_SYNC in self.features)
        write, sync = ["level := 1", *["mark := true"] * self.has_mark], self.given(F.SYNC, "sync")
        write += self.given(F.LATE_GUARD, "pick k in 0..2 where k <= level", "require k == level", "level := k")
        write += self.given(F.ASSERT, "assert level == 1 or peer == self", "assert Begun: peer != self or level > 0")
        write += self.given(F.CHOOSE, self.choice)
        start = self.random.choice([[*write, *sync, send], [*write, send, *sync]])
        hear = ["peer := m.from", *self.random.choice([[], sync, sync]), self.one("level := 2", "level := 2", "skip")]
        hear[1:1] = self.given(F.SPARSE_MAP, "notes[about(m.from)] := 1")
        ranked = F.LIVENESS in self.features and self.random.random() < 0.8  # only `start` leaves the level 0
        guard = "require level != 0" if ranked else self.one("require peer == none", "require level <= 1")
        if F.SIGNATURE in self.features:
            signed = self.one("sent Ping from self", "size({p.from for p in sent Ping}) > 1", "sent Ping to m.from")
            hear.insert(0, f"require {signed}")
        if F.SHARED in self.features:
            start.insert(0, f"require now == {self.one('0', '1')}")
            hear.insert(0, self.one("require now == 1", "level := max(level, now + 1)"))
        lines = self.step("action start", ["require level == 0", *start]) + self.step("on Ping(m)", [guard, *hear])
        wake = self.one("level := 2", "peer := self")
        lines += self.given(
            F.INITIAL_MESSAGES,
            *self.step("on Wake(m)", ["require level == 1" if ranked else "require level <= 1", wake]),
        )
        lines += self.given(F.OWN_NETWORK, "on Bye(m)", "    peer := m.from")
        lines += self.step("on Fake(m)", ["require level == 1", "level := 2"]) * self.has_rogue
        lines += self.given(F.FAIR_LOSSY, *self.step("action repeat", ["require level == 1", send]))
        check = self.one(*["peer != none"] * 5, "level == 2")
        use = [f"require {check} and the peer != self", "level := 2"]
        lines += self.given(F.PARTIAL, *self.step("action settle", use))
        return lines + self.given(F.ROUNDS, *self.step("action rest", ["require level != 0"]))

    def step(self, head: str, body: list[str]) -> list[str]:
        fair = self.given(F.LIVENESS, self.one("fair", "fair", "strongly fair"))
        return [head, *indented([*fair, *body])]

    def properties(self) -> list[str]:
        claims = [self.one("a.level == 2 => a.peer != none", "a.peer != a", "a.level == 2 => b.level != 0")]
        claims.append(self.one("a.peer == b and a.level == 0 => b.peer != a", "a.peer == none or a.level != 0"))
        claims += self.given(F.SPARSE_MAP, "about(b) in keys(a.notes) => a.notes[about(b)] == 1 and a.peer != none")
        claims += self.given(F.GHOST, self.one("a.peer == b => b in began", "a in began => a.level != 0"))
        claims += self.given(F.SENT, f"{self.one('a.peer == b', 'b.level == 1 and a != b')} => sent Ping from b to a")
        others = "a != b" + " or a == liar" * self.has_liar
        claims += self.given(F.FLYING, *(f"flying Ping from a to b => {each}" for each in ("a.level != 0", others)))
        pings = "flying Ping from a to b"
        twice = f"ahead({pings}, {pings})"
        claims += self.given(F.QUEUE_ORDER, f"not {twice}", f"{twice} == (2 in positions({pings}))")
        lines = [line for i, c in enumerate(claims) for line in (f"invariant I{i}", f"    forall a, b in Node: {c}")]
        lines += ["step Rises", "    forall a in Node: old(a.level) <= a.level"]
        lines += self.inductive_steps()
        lines += self.given(F.GHOST, "step Remembers", "    old(began) subset began")
        pinged = "sent Ping from a to b"
        lines += self.given(F.SENT, "step Stays", f"    forall a, b in Node: old({pinged}) => {pinged}")
        lines += ["reachable Done", f"    {self.one('forall', 'exists')} a in Node: a.level == 2"]
        chosen = f"    chosen = {{a in Node | {self.one('a.level == 2', 'a.peer == a', 'a.level == 1')}}}"
        lines += self.given(F.REFINEMENT, "refinement Agrees of consensus", "    Value = Node", chosen)
        never = "    chosen = {a in Node | a.level > 2}"
        return lines + self.given(F.REFINEMENT, "refinement Stutters of consensus", "    Value = Node", never)

    def inductive_steps(self) -> list[str]:
        """Step properties that hold from any state, so the prover decides them whatever the other claims are.

        The invariants can be true and not inductive, since none describes the messages that wait for a sync.
        """
        pairs, pings = "forall a, b in Node where a != b", "flying Ping from a to b"
        alone = ["step Alone", f"    {pairs}: a.level == old(a.level) or b.level == old(b.level)"]
        travels = ["step Travels", f"    {pairs}: {pings} and not old({pings}) => b.peer == old(b.peer)"]
        return [*self.given(F.AFTER_SYNC, *alone), *self.given(F.FLYING, *travels)]

    def taken(self) -> list[str]:
        if F.TAKEN not in self.features:
            return []
        steps = ["Node.start", "Node.on Ping", *(f"Node.{each}" for each in (F.CRASH, F.STOP) if each in self.features)]
        lines = ["step Never", f"    not taken {self.one(*steps)}"]
        lines += ["step Starts", "    forall a in Node: taken Node.start(a) => old(a.level) == 0"]
        heard = "taken (Node.on Ping(a, m) where m.from == b)"
        claim = self.one(f"{heard} => a.peer == b", f"a.peer == b and old(a.peer) != b => {heard}")
        return [*lines, "step Notes", f"    forall a, b in Node: {claim}"]

    def step_constraint(self) -> str:
        options = ["a.level <= old(a.level) + 1", "old(a.level) == 1 => a.level == 1 or b.level != 1"]
        options += ["a.peer != old(a.peer) => a == b or b.peer == none", "a.level != old(a.level) => b.peer != a"]
        named = ["taken Node.start(a) => b.peer == none", "not taken (Node.on Ping(a, m) where m.from.peer == a)"]
        return f"constraint forall a, b in Node: {self.one(*options, *self.given(F.TAKEN, *named * 3))}"

    def liveness(self) -> list[str]:
        """The first property has a ranking, which is right if no fault takes a level back."""
        calm = [f"assuming no Node.{fault}" for fault in (F.CRASH, F.STOP) if fault in self.features]
        excused = [*self.given(F.STOP, "a.stopped"), *["a == liar"] * self.has_liar]
        goal = " or ".join(["a.level != 0", *excused])
        begins = ["liveness Begins", *indented([*calm, f"forall a in Node: eventually {goal}"])]
        begins += ["proof Begins", "    decreases {b in {a} | b.level == 0}"]
        form = self.one("eventually", "always eventually", "eventually always", "a.level == 1 leads to")
        hears = [
            *calm * self.random.randint(0, 1),
            f"forall a in Node: {form} {self.one('a.level == 2', 'a.peer != none')}",
        ]
        if F.RECURRENCE in self.features:
            again = self.one("a.level != 0", "a.level >= old(a.level)", "taken (Node.on Ping(a, m) where m.from != a)")
            hears.append(f"assuming forall a in Node: always eventually {again}")
            begins.append("strongly fair any (Node.start(a) where a.level > old(a.level))")
        if F.SLOW in self.features:
            slow = self.one("start", "on Ping", "start(n) requiring forall b in Node: b.peer != n")
            hears.append(f"assuming slow Node.{slow}")
        fair = self.given(F.AFTER_SYNC, "fair Node.send Ping") + self.given(F.PARTITION, "fair heal")
        return self.given(F.LIVENESS, *fair, *begins, "liveness Hears", *indented(hears))

    def instance(self) -> list[str]:
        lines = ["Node = 2", *["Rogue = 1"] * self.has_rogue, *["allow deadlock"] * (F.DEADLOCK not in self.features)]
        both = self.one("a.level == 2", "a.peer != none", "a.level == 1")
        lines += self.given(F.CONSTRAINT, f"constraint not (forall a in Node: {both})")
        lines += [self.step_constraint()] if F.STEP_CONSTRAINT in self.features else []
        repeats = F.SET not in self.features and F.FAIR_LOSSY in self.features
        if F.LIMIT in self.features or repeats or self.features & {F.BUFFERED, F.BYZANTINE}:
            lines += ["crashes <= 1", "partitions <= 1", f"messages <= {2 + (F.INITIAL_MESSAGES in self.features)}"]
        return lines
