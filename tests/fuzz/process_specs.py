"""Random programs with processes and calls, as trees for `process_evaluator.py` and as the texts of specs."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import count
from random import Random

from tests.fuzz.generate import indented
from tests.fuzz.process_evaluator import Block, Line, Procedure, Program

FIELDS = ("disk", "memo")


@dataclass(frozen=True)
class Scope:
    """What a line can use: the numbers that it reads and writes, and the lines that leave its block."""

    reads: tuple[str, ...]
    writes: tuple[str, ...]
    has_result: bool = False
    exits: tuple[str, ...] = ("return",)
    depth: int = 0

    def bind(self, name: str) -> Scope:
        return replace(self, reads=(*self.reads, name, name)) if name else self  # twice, so that it is often read

    def nest(self, *exits: str) -> Scope:
        return replace(self, exits=(*self.exits, *exits), depth=self.depth + 1)


class Generator:
    """Draws one program, whose numbers are all in `0..2`."""

    def __init__(self, random: Random) -> None:
        self.random = random
        self.names = (f"v{number}" for number in count())
        self.faults = self.one(("crash",), ("crash",), ("crash", "stop"), ("stop",))
        self.procedures: dict[str, tuple[Procedure, ...]] = {"global": (), "node": (), "pausing": ()}

    def one[T](self, *options: T) -> T:
        return self.random.choice(options)

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def number(self, scope: Scope) -> str:
        a, b = self.one(*scope.reads), self.one(*scope.reads)
        return self.one(a, a, f"({a} + 1) % 3", f"({a} + {b}) % 3", self.one("1", "2"))

    def condition(self, scope: Scope) -> str:
        return f"{self.one(*scope.reads)} {self.one('==', '!=', '!=')} {self.one('0', '1', '2')}"

    def assignment(self, scope: Scope) -> Line:
        if "memo" in scope.writes and self.chance(0.15):
            a, b = self.one(*scope.reads), self.one("0", "2")
            name, value = self.one(("members", f"{{{a}, {b}}}"), ("items", f"[{a}, {b}]"), ("items", f"[{a}]"))
            return Line("assign", name, value)
        name = self.one(*scope.writes)
        return Line("assign", name, self.one(f"({name} + 1) % 3", self.number(scope), self.number(scope)))

    def exit(self, scope: Scope) -> Line:
        kind = self.one(*scope.exits)
        return Line(kind, value=self.number(scope) if kind == "return" and scope.has_result else "")

    def atomic_procedure(self, name: str, variables: tuple[str, ...], writes: bool) -> Procedure:
        scope = Scope((*variables, "x"), variables, has_result=not writes or self.chance(0.5))
        body = [Line("require", value=self.condition(scope))] * self.chance(0.1)
        if self.chance(0.15):
            body.append(Line("pick", picked := next(self.names), "0..1"))
            scope = scope.bind(picked)
        body += [Line("if", value=self.condition(scope), body=(self.exit(scope),))] * self.chance(0.3)
        changed = self.one(*variables)
        body += [Line("assign", changed, self.one("x", f"({changed} + x + 1) % 3", f"({changed} + 1) % 3"))] * writes
        return Procedure(name, (*body, *[self.exit(scope)] * scope.has_result), scope.has_result)

    def handler(self, scope: Scope, is_let: bool) -> Block:
        """What follows `on timeout`."""
        leave = self.one(Line("retry"), Line(self.one(*self.faults)), self.exit(scope), self.exit(scope))
        if self.chance(0.3):
            return (
                Line("value", value=self.number(scope)) if is_let else self.one(Line("skip"), self.assignment(scope)),
            )
        if self.chance(0.5):
            return (leave,)
        body = self.block(scope.nest(), self.one(1, 2))
        return (*body, leave) if is_let or self.chance(0.4) else body

    def pause(self, scope: Scope) -> tuple[Block, Scope]:
        """Lines that always pause, and the scope after them."""
        kind = self.one("wait", "global", "global", "global", "node", "pausing", "pausing")
        if kind == "wait" or not self.procedures[kind]:
            other = self.handler(scope, is_let=False) if self.chance(0.4) else None
            return (Line("wait", value=self.one("", "", self.condition(scope)), other=other),), scope
        procedure = self.one(*self.procedures[kind])
        name = next(self.names) if procedure.has_result and self.chance(0.85) else ""
        line = Line("use" if kind == "pausing" else "call", name, self.number(scope), procedure=procedure)
        if kind != "pausing" and self.chance(0.2):
            line = replace(line, has_faults=False)
        elif self.chance(0.65) and (kind != "pausing" or passes_timeout(procedure.body)):
            line = replace(line, other=self.handler(scope, is_let=bool(name)))
        lines: Block = (line,)
        if kind == "node":
            peer = next(self.names)
            lines = (Line("pick", peer, "Node"), replace(line, node=peer))
        if name and line.other and self.chance(0.25):
            known = (Line("assign", self.one(*scope.writes), name),)
            test = Line("if", value=f"{name} != none", body=known, other=(self.assignment(scope),))
            return (*lines[:-1], replace(lines[-1], other=(Line("value", value="none"),)), test), scope
        return lines, scope.bind(name)

    def loop(self, scope: Scope) -> Line:
        name = next(self.names) if self.chance(0.6) else ""
        inner = scope.nest("break", "continue", "break", "continue").bind(name)
        before = (self.assignment(inner),) * self.chance(0.5)
        pause, inner = self.pause(inner)
        body = (*before, *pause, *self.block(inner, self.one(1, 2)))
        if name:
            return Line(
                "for", name, self.one("members", "members", "items", "1..2", f"0..{self.one(*scope.reads)}"), body
            )
        return Line("while", value=self.one("true", self.condition(scope), self.condition(scope)), body=body)

    def block(self, scope: Scope, length: int) -> Block:
        lines: list[Line] = []
        for _ in range(length):
            kinds = ["assign", "assign", "name", "pause", "if", "loop", "pause", "loop"]
            match self.one(*kinds[: (8, 6, 5, 2)[min(scope.depth, 3)]]):
                case "assign":
                    lines.append(self.assignment(scope))
                case "name":
                    name = next(self.names)
                    lines.append(self.one(Line("let", name, self.number(scope)), Line("pick", name, "1..2")))
                    lines += self.pause(scope.nest())[0] if self.chance(0.5) else ()
                    scope = scope.bind(name)
                    lines.append(Line("assign", self.one(*scope.writes), name))
                case "pause":
                    pause, scope = self.pause(scope.nest())
                    scope = replace(scope, depth=scope.depth - 1)
                    lines += [*pause, *[self.assignment(scope)] * self.chance(0.7)]
                case "if":
                    body = (
                        *self.block(scope.nest(), self.one(0, 1)),
                        self.one(self.exit(scope), self.assignment(scope)),
                    )
                    other = self.block(scope.nest(), 1) if self.chance(0.4) else None
                    lines.append(Line("if", value=self.condition(scope), body=body, other=other))
                case "loop":
                    lines.append(self.loop(scope))
        return tuple(lines)

    def pausing_procedure(self, name: str) -> Procedure:
        scope = Scope((*FIELDS, "x", "x"), FIELDS, has_result=self.chance(0.5), depth=1)
        pause, scope = self.pause(scope)
        body = (*pause, *self.block(scope, self.one(1, 2)), *[self.exit(scope)] * scope.has_result)
        return Procedure(name, body, scope.has_result)

    def process(self, name: str, threads: int, length: int) -> Procedure:
        scope = Scope((*FIELDS, "own", "clock", *["x"] * (threads > 1)), (*FIELDS, "own"))
        first = [Line("require", value=f"{self.one(*FIELDS)} != {self.one(1, 2)}")] * self.chance(0.3)
        first += self.block(scope, self.one(0, 1))
        pause, scope = self.pause(scope)
        last = Line("assign", self.one(*FIELDS), self.one("own", self.number(scope)))
        return Procedure(name, (*first, *pause, *self.block(scope, length), last), threads=threads)

    def program(self) -> Program:
        store = self.one(("row",), ("row",), ("row", "clock"))
        self.procedures["global"] = (
            self.atomic_procedure("put", store, writes=True),
            self.atomic_procedure("swap", store, writes=True)
            if self.chance(0.5)
            else self.atomic_procedure("get", store, writes=False),
        )
        self.procedures["node"] = (self.atomic_procedure("poke", FIELDS, writes=True),)
        for name in ("inner", "outer")[: self.one(0, 1, 1, 2)]:
            self.procedures["pausing"] += (self.pausing_procedure(name),)
        nodes, *threads = self.one((1, 1), (1, 1), (1, 2), (1, 1, 1), (2, 1))
        length = 2 if nodes * sum(threads) == 1 else 1
        processes = tuple(self.process(name, n, length) for name, n in zip(("work", "tidy"), threads, strict=False))
        guard = "disk != 2" if self.chance(0.15) else "true"
        changed = "disk" if guard != "true" else self.one(*FIELDS)
        body = (Line("require", value=f"{changed} == 2"), Line("assign", changed, "0"))
        restart = (Line("assign", "disk", "(disk + 1) % 3"),) * ("crash" in self.faults and self.chance(0.5))
        limits = {
            "messages": self.one(0, 1, 1, 2),
            "timeouts": self.one(1, 2, 2, None),
            "crashes": self.one(0, 1, 1, 2, None),
        }
        limits = {name: most for name, most in limits.items() if most is not None}
        lines = [line for process in processes for line in walk(process.body)]
        steps = {"work", *(line.procedure.name for line in lines if line.procedure)}
        steps |= {
            "timeout" for line in lines if line.other or (line.kind == "call" and line.has_faults) if line.kind != "if"
        }
        watched = tuple(sorted(steps & {"work", "timeout", "put", "poke"})) if self.chance(0.3) else ()
        action = Procedure("reset", body)
        return Program(nodes, processes, self.procedures, action, guard, self.faults, restart, limits, watched)


def walk(block: Block) -> Iterator[Line]:
    """All lines in a block, and in the procedures with pauses that it uses."""
    for line in block:
        yield line
        yield from walk((*line.body, *(line.other or ()), *(line.procedure.body if line.kind == "use" else ())))


def passes_timeout(block: Block) -> bool:
    """Whether a timeout in the block can be left to the line that uses its procedure."""
    return any(
        passes_timeout((*line.body, *(line.other or ())))
        or (line.other is None and line.kind == "call" and line.has_faults)
        or (line.other is None and line.kind == "use" and passes_timeout(line.procedure.body))
        for line in block
    )


def draw_program(seed: int, number: int) -> Program:
    return Generator(Random(f"processes {seed} {number}")).program()


def block_lines(block: Block) -> list[str]:
    return [text for line in block for text in statement_lines(line)]


def statement_lines(line: Line) -> list[str]:
    body = indented(block_lines(line.body))
    match line.kind:
        case "assign":
            return [f"{line.name} := {line.value}"]
        case "let":
            return [f"let {line.name} = {line.value}"]
        case "pick" | "for":
            return [f"{line.kind} {line.name} in {line.value}", *body]
        case "value":
            return [line.value]
        case "wait" | "call" | "use":
            return pause_lines(line)
    other = ["else", *indented(block_lines(line.other))] if line.other else []
    return [f"{line.kind} {line.value}".strip(), *body, *other]


def pause_lines(line: Line) -> list[str]:
    if line.procedure is None:
        text = f"wait until {line.value}" if line.value else "wait"
    else:
        text = f"{line.node and f'{line.node}.'}{line.procedure.name}({line.value})"
        text = f"{line.name and f'let {line.name} = '}{'call ' * (line.kind == 'call')}{text}"
    if line.other is None:
        return [text if line.has_faults else f"{text} without faults"]
    handler = block_lines(line.other)
    is_short = len(handler) == 1 and line.other[0].kind not in ("wait", "call", "use")
    return [f"{text} on timeout {handler[0]}"] if is_short else [f"{text} on timeout", *indented(handler)]


def procedure_lines(procedure: Procedure) -> list[str]:
    head = f"procedure {procedure.name}(x in 0..2){': 0..2' * procedure.has_result}"
    return [head, *indented(block_lines(procedure.body))]


def role_lines(program: Program) -> list[str]:
    lines = [f"fault {fault}" for fault in program.faults]
    lines += ["durable disk: 0..2 = 0", "volatile memo: 0..2 = 0"]
    lines += ["volatile members: Set[0..2] = {0, 1}", "volatile items: Seq[0..2, 0..2] = [1, 0]"]
    lines += [f"require {program.guard} except {program.action.name}"] * (program.guard != "true")
    lines += ["on restart", *indented(block_lines(program.restart))] * bool(program.restart)
    lines += [f"action {program.action.name}", *indented(block_lines(program.action.body))]
    for procedure in (*program.procedures["node"], *program.procedures["pausing"]):
        lines += procedure_lines(procedure)
    for process in program.processes:
        lines.append(f"process {process.name}{f'(x in 0..{process.threads - 1})' * (process.threads > 1)}")
        lines += indented(["volatile own: 0..2 = 1", *block_lines(process.body)])
    return lines


def program_text(program: Program) -> str:
    """The spec of a program, with one instance. The ghost `last` has the position of a step in `watched`, from 1."""
    lines = ["spec Random", "sort Node", "state row: 0..2 = 0", "shared clock: 0..2 = 0", "ghost last: 0..4 = 0"]
    lines += [text for procedure in program.procedures["global"] for text in procedure_lines(procedure)]
    lines += ["role Node", *indented(role_lines(program))]
    for position, step in enumerate(program.watched, 1):
        lines += [f"after {'Node.' * (step != 'put')}{step}", f"    last := {position}"]
    lines += ["invariant Watched", "    last != 2 or row != 2"]
    lines += ["invariant Behind", "    forall n in Node: n.disk != 2 or row != 1"]
    lines += ["reachable Far", "    exists n in Node: n.memo == 2 and row == 2"]
    limits = [f"{name} <= {most}" for name, most in program.limits.items()]
    lines += ["instance small", *indented([f"Node = {program.nodes}", *limits, "allow deadlock"])]
    return "\n".join(lines) + "\n"


def processes_text(seed: int, number: int) -> str:
    return program_text(draw_program(seed, number))
