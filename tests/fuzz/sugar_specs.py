"""Random specs with ranges as sets, cases of two enums, tested options, huge keys and counted initial values.

They also compare records and cases, and leave out the fields of messages and patterns.
"""

from random import Random


def sugar_text(seed: int, number: int, huge: bool = False) -> str:
    random = Random(f"sugar {seed} {number}")

    def one(*choices: str) -> str:
        return random.choice(choices)

    def cases(*names: str) -> str:
        return ", ".join(random.sample(names, len(names)))

    def numbers() -> str:
        return f"{one('0', '1', 'y', 'y+1')}..{one('0', '2', 'y', 'at[1]')}"

    def stamp() -> str:
        return one(
            "best", "Stamp(y, x)", "Stamp(at[1], none)", "Stamp(1, y)", one("best", "Stamp(y, y + 1)", "(the best)")
        )

    def fact() -> str:
        return one(
            f"{stamp()} {one('<', '<=', '>', '>=')} {stamp()}",
            f"sent Note({one('level: y', 'urgent: false', 'y', 'y, true')})",
            f"s {one('==', '!=', 'subset')} {numbers()}",
            f"({numbers()}) subset s",
            f"(x != none {one('and', '=>')} x + y < 3)",
            "(x == none or x - 1 in s)",
            f"{one('phase', 'reply')} {one('== done', 'is not done', 'in {done, lost}')}",
            f"lost != {one('phase', 'reply')}",
            "table[y] == 0",
            f"{one('phase', 'Phase.done')} {one('<', '<=', '>', '>=')} {one('phase', 'open', 'max(phase, open)')}",
        )

    def statement() -> str:
        return one(
            f"s := {numbers()}",
            f"s := s {one('union', 'minus', 'intersect')} ({numbers()})",
            f"x := {one('y', 'at[2]', 'if x == none then 0 else (x + 1) % 3')}",
            "y := if x != none then x else 1",
            f"if x != none\n        {one('skip', 'skip', 'clear()')}\n        y := 2 - x",
            f"{one('phase', 'reply')} := if {fact()} then done else lost",
            "table[y] := 1 - table[at[1]]",
            f"best := {one('max', 'min')}({stamp()}, {stamp()})",
            f"best := {one('max', 'min')} each in {{{stamp()}, {stamp()}}}{one('', ' where each != best')}",
            f"phase := {one('max', 'min')} each in Phase where each != phase",
            f"send Note({one('y', 'level: 1', 'y, false')})",
        )

    image, keys = f"{{{one('at[i]', 'at[i] % 2', 'at[4 - i]')} for i in 1..3}}", "0..9999999" if huge else "0..2"
    lines = ["spec Random", f"enum Phase = {cases('open', 'done', 'lost').replace(',', ' <')}"]
    lines += [f"enum Reply = {cases('done', 'lost', one('late', 'late(twice: Bool)'))}"]
    lines += ["state phase: Phase = open", "state reply: Reply? = none", "state x: 0..2? = none", "state y: 0..2 = 0"]
    lines += ["state s: Set[0..2] = 1..2", f"state table: Map[{keys}, 0..1] = [k in {keys} -> 0]"]
    lines += ["record Stamp(major: 0..2, minor: 0..2?)", "state best: Stamp? = none"]
    lines += ["message Note(level: 0..2, urgent: Bool = true)", "network lossy, duplicating, reordering"]
    lines += ["state at: Map[1..3, 0..2] = any"]
    lines += [f"initially {one(f'size({image}) < 2', f'{image} == 0..1', f'(0..1) subset {image} and at[1] == 2')}"]
    lines += ["procedure clear", "    x := none"]
    for i in range(3):
        lines += [
            f"action act{i}",
            f"    require {fact() if i else 'true'}",
            f"    {statement()}",
            f"    {statement()}",
        ]
        lines += [f"invariant Claim{i}", f"    {fact()} or {fact()}"]
    return "\n".join([*lines, "instance small", "    allow deadlock", ""])
