"""Random specs whose role has a disk: buffered fields, syncs, messages that wait, and restarts."""

from collections.abc import Sequence
from random import Random

from tests.fuzz.generate import Writer, indented
from tests.fuzz.phrases import NODE, Atom, Scope, Stuck


def disks_text(seed: int, number: int) -> str:
    """The text of a spec with one instance. A few of these specs have errors."""
    random = Random(f"disks {seed} {number}")
    while True:
        writer = DiskWriter(random)
        try:
            text = writer.spec()
        except Stuck:
            continue
        if writer.buffered:
            return text


class DiskWriter(Writer):
    """Writes one spec. It has a disk if it has a role with a durable field."""

    def __init__(self, random: Random) -> None:
        super().__init__(random)
        self.buffered: list[Atom] = []
        self.waits = False  # whether some message waits for a sync
        self.restarting = False

    @property
    def can_wait(self) -> bool:
        return bool(self.buffered) and self.network not in ("", "synchronous")

    def effects(self, scope: Scope, places: Sequence[Atom], sender: str | None, depth: int) -> list[str]:
        lines = super().effects(scope, places, sender, depth)
        if sender == "" and self.buffered and not self.restarting and self.chance(0.4):
            sync = self.pick(["sync", f"sync {self.pick(self.buffered).text}"])
            lines = self.pick([[*lines, sync], [*lines, sync, self.assignment(scope, self.pick(places))]])
        return lines

    def send(self, scope: Scope, sender: str) -> str:
        waits = sender == "" and self.can_wait and self.chance(0.6)
        self.waits |= waits
        return super().send(scope, sender) + " after sync" * waits

    def role(self, fixed: Scope, own: Sequence[Atom], fields: Sequence[str], ticking: bool) -> list[str]:
        pairs = zip(own, fields, strict=True)
        durable = [v for v, line in pairs if line.startswith("durable") and not line.endswith("= any")]
        if ticking or not durable:
            raise Stuck
        self.buffered = self.random.sample(durable, self.random.randint(1, len(durable)))
        names = [v.text for v in self.buffered]
        lines = [f"buffered {file}" for file in (names if self.chance() else [", ".join(names)])]
        if self.chance(0.4):
            source = self.pick(durable)
            lines.append(f"volatile {self.fresh('r')}: {source.type.text} = {source.text}")
        role = super().role(fixed, own, fields, ticking)
        scope = fixed.plus(Atom("self", NODE), *(p for v in own for p in self.parts(v)))
        if self.can_wait and any("send " in line for line in role) and self.chance(0.3):
            lines.append("send Note after sync" + f" where {self.condition(scope, 0)}" * self.chance())
            self.waits = True
        stops = {"stop"} == {fault.split()[1] for fault in self.faults} & {"stop", "crash"}
        if not stops and self.chance(0.4):
            self.restarting = True
            others = [Atom(self.fresh(), type_) for type_ in self.unwritten if type_ != NODE]
            picks = [f"pick {atom.text} in {atom.type.text}" for atom in others]
            lines += ["on restart", *indented([*picks, *self.effects(scope.plus(*others), own, "", 1)])]
        return role + indented(lines)

    def properties(self, scope: Scope, own: Sequence[Atom], history: Sequence[Atom], ticking: bool) -> list[str]:
        lines = super().properties(scope, own, history, ticking)
        if self.buffered:
            field = self.pick(self.buffered)
            claims = [f"synced(n.{field.text}) == n.{field.text}"]
            claims.append(self.unchanged(Atom(f"synced(n.{field.text})", field.type)))
            claims += ["n.queued(Note) == {}", "(forall m in n.queued(Note): m.from == n)"] * self.waits
            for claim in self.random.sample(claims, 2):
                lines += [f"invariant {self.fresh('P')}", f"    forall n in Node: {claim}"]
        return lines
