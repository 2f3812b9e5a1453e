"""The meaning of processes and calls, for the random programs of `process_specs.py`. It shares no code with Quorate.

A thread is a stack of what remains to be done. Nothing is inlined or split at pauses, and a name lasts until the end of
its block. Expressions are texts that mean the same in Python and in a spec.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from itertools import product
from typing import Any, NamedTuple

type Block = tuple[Line, ...]
type Names = tuple[tuple[str, Any], ...]
type Stack = tuple[Frame, ...]

GLOBALS = {"row": 0, "clock": 0, "last": "nothing", "timeouts": 0, "crashes": 0}
DURABLE = {"disk": 0, "stopped": False}
VOLATILE = {"memo": 0, "members": frozenset({0, 1}), "items": (1, 0)}
OWN = {"own": 1}
"""The variables of each thread."""


@dataclass(frozen=True, eq=False)
class Line:
    """A statement. `name` is what it binds or assigns, and `other` is its `else` or `on timeout`, if it has one."""

    kind: str
    name: str = ""
    value: str = ""
    body: Block = ()
    other: Block | None = None
    procedure: Procedure | None = None
    node: str = ""
    has_faults: bool = True


@dataclass(frozen=True, eq=False)
class Procedure:
    """A procedure, process or action. Its parameter, or the number of its thread, is `x`."""

    name: str
    body: Block
    has_result: bool = False
    threads: int = 1


@dataclass(frozen=True)
class Program:
    """One role. `guard` applies to all its steps but `action`, and `after` blocks record the steps in `watched`."""

    nodes: int
    processes: tuple[Procedure, ...]
    procedures: dict[str, tuple[Procedure, ...]]
    action: Procedure
    guard: str
    faults: tuple[str, ...]
    restart: Block
    limits: dict[str, int]
    watched: tuple[str, ...]


class Frame(NamedTuple):
    """The rest of a `block`, or a line in a phase: `loop`, `inside`, `handling`, `waiting`, `sent` or `answered`."""

    phase: str
    line: Any
    names: Names
    value: Any = None
    callee: int | None = None


class World(NamedTuple):
    """The variables by name and owner, the stacks by node, process and number, and the late requests."""

    values: dict
    threads: dict
    late: tuple[Frame, ...] = ()

    def __hash__(self) -> int:
        return hash((*self.values.values(), *self.threads.values(), self.late))


@cache
def _compile(text: str) -> Any:
    low, dots, high = text.partition("..")
    return compile(f"tuple(range({low}, {high} + 1))" if dots else text, "spec", "eval")


@dataclass(frozen=True)
class Runner:
    """Runs code on a node, in one of its threads or outside of all, until the next pause."""

    nodes: int
    node: int | None
    thread: tuple | None = None

    def place(self, name: str) -> tuple:
        return name, None if name in GLOBALS else self.thread if name in OWN else self.node

    def evaluate(self, text: str, values: dict, names: Names = ()) -> Any:
        scope = {name: value for (name, owner), value in values.items() if owner in (None, self.node, self.thread)}
        words = {"true": True, "none": None, "Node": range(self.nodes)}
        value = eval(_compile(text), scope | words | dict(names))
        return frozenset(value) if isinstance(value, set) else tuple(value) if isinstance(value, list) else value

    def run(self, values: dict, stack: Stack) -> Iterator[tuple[dict, Stack]]:
        """Each way to reach a pause, the end of a called procedure, or the end of the thread."""
        if not stack:
            yield values, ()
        elif (top := stack[-1]).phase == "block" and top.line:
            yield from self.execute(top.line[0], values, (*stack[:-1], top._replace(line=top.line[1:])))
        elif top.phase == "block":
            yield from self.run(values, stack[:-1])
        elif top.phase == "loop":
            yield from self.repeat(values, stack[:-1], top)
        else:
            yield from self.finish(values, stack, None)

    def execute(self, line: Line, values: dict, stack: Stack) -> Iterator[tuple[dict, Stack]]:
        names = stack[-1].names
        value = self.evaluate(line.value, values, names) if line.value else None
        match line.kind:
            case "assign":
                yield from self.run(values | {self.place(line.name): value}, stack)
            case "let" | "pick":
                for each in value if line.kind == "pick" else [value]:
                    yield from self.run(values, _bind(stack, line.name, each))
            case "require" | "skip":
                yield from self.run(values, stack) if value or line.kind == "skip" else ()
            case "if":
                yield from self.run(values, (*stack, Frame("block", line.body if value else line.other or (), names)))
            case "while" | "for":
                yield from self.repeat(values, stack, Frame("loop", line, names, value if line.kind == "for" else None))
            case "break" | "continue":
                yield from self.run(values, _unwind(stack, "loop")[: -1 if line.kind == "break" else None])
            case "return":
                yield from self.finish(values, _unwind(stack, "inside", "sent"), value)
            case "value":
                yield from self.finish(values, _unwind(stack, "handling"), value)
            case "retry":
                *below, failed = _unwind(stack, "handling")
                yield from self.begin(values, tuple(below), failed)
            case "crash" | "stop":
                yield values, (Frame(line.kind, None, ()),)
            case "wait":
                yield from self.begin(values, stack, Frame("", line, names))
            case "call" | "use":
                callee = self.evaluate(line.node, values, names) if line.node else None
                yield from self.begin(values, stack, Frame("", line, names, value, callee))

    def repeat(self, values: dict, stack: Stack, loop: Frame) -> Iterator[tuple[dict, Stack]]:
        """Begin the next round of a loop, or leave it."""
        line, left = loop.line, loop.value
        if line.kind == "while":
            rounds = [(None, ())] if self.evaluate(line.value, values, loop.names) else []
        elif isinstance(left, frozenset):
            rounds = [(left - {item}, ((line.name, item),)) for item in left]
        else:
            rounds = [(left[1:], ((line.name, item),)) for item in left[:1]]
        for rest, bound in rounds:
            body = Frame("block", line.body, loop.names + bound)
            yield from self.run(values, (*stack, loop._replace(value=rest), body))
        if not rounds:
            yield from self.run(values, stack)

    def begin(self, values: dict, stack: Stack, frame: Frame) -> Iterator[tuple[dict, Stack]]:
        """Pause, or enter a procedure. The frame has the argument."""
        if frame.line.kind == "use":
            yield from self.enter(values, (*stack, frame._replace(phase="inside")))
        else:
            yield values, (*stack, frame._replace(phase="sent" if frame.line.kind == "call" else "waiting"))

    def enter(self, values: dict, stack: Stack) -> Iterator[tuple[dict, Stack]]:
        top = stack[-1]
        return self.run(values, (*stack, Frame("block", top.line.procedure.body, (("x", top.value),))))

    def finish(self, values: dict, stack: Stack, result: Any) -> Iterator[tuple[dict, Stack]]:
        """Complete the line on top of the stack with this result. A called procedure does not continue its caller."""
        if not stack:
            yield values, ()
        elif (top := stack[-1]).phase == "sent":
            yield values, (*stack, Frame("answered", None, (), result))
        else:
            yield from self.run(values, _bind(stack[:-1], top.line.name, result))

    def time_out(self, values: dict, stack: Stack) -> Iterator[tuple[dict, Stack]]:
        """Run the innermost `on timeout`, or end the thread."""
        for depth, frame in reversed(list(enumerate(stack))):
            if frame.phase in ("sent", "waiting", "inside") and frame.line.other is not None:
                handler = Frame("block", frame.line.other, frame.names)
                return self.run(values, (*stack[:depth], frame._replace(phase="handling"), handler))
        return self.run(values, ())


def _bind(stack: Stack, name: str, value: Any) -> Stack:
    return (*stack[:-1], stack[-1]._replace(names=(*stack[-1].names, (name, value)))) if name else stack


def _unwind(stack: Stack, *phases: str) -> Stack:
    """The stack up to its innermost frame in one of these phases. It is empty if there is none."""
    return stack if not stack or stack[-1].phase in phases else _unwind(stack[:-1], *phases)


@dataclass(frozen=True)
class Evaluator:
    """The states and steps of a program."""

    program: Program

    def initial(self) -> World:
        nodes = range(self.program.nodes)
        threads = [(node, p, number) for node in nodes for p in self.program.processes for number in range(p.threads)]
        owners = (([None], GLOBALS), (nodes, DURABLE | VOLATILE), (threads, OWN))
        values = {(name, owner): value for each, group in owners for owner in each for name, value in group.items()}
        return World(values, dict.fromkeys(threads, ()))

    def successors(self, world: World) -> Iterator[World]:
        limits = self.program.limits
        for name, after in self.steps(world):
            counts = {limit: after.values[limit, None] for limit in ("timeouts", "crashes")}
            if all(
                count <= limits.get(limit, count) for limit, count in (counts | {"messages": len(after.late)}).items()
            ):
                changes = {(limit, None): 0 for limit in counts if limit not in limits}
                step = name.removeprefix("call ")
                changes |= {("last", None): step} if step in self.program.watched else {}
                yield after._replace(values=after.values | changes)

    def is_stuck(self, world: World) -> bool:
        """Whether only faults can happen. The timeout of a call is a fault, but that of a `wait` is not."""
        return all(name in ("lose", "call timeout", *self.program.faults) for name, _ in self.steps(world))

    def steps(self, world: World) -> Iterator[tuple[str, World]]:
        """The steps with their names, whatever the limits are."""
        for i, request in enumerate(world.late):
            rest = world._replace(late=world.late[:i] + world.late[i + 1 :])
            yield "lose", rest
            for values, _ in self.serve(world.values, (request,)):
                yield request.line.procedure.name, rest._replace(values=values)
        for node in (node for node in range(self.program.nodes) if not world.values["stopped", node]):
            for values, _ in self.runner(node).run(world.values, (Frame("block", self.program.action.body, ()),)):
                yield self.program.action.name, world._replace(values=values)
            for fault in self.program.faults:
                yield from ((fault, after) for after in self.fail(world, node, fault))
            for thread in (thread for thread in world.threads if thread[0] == node):
                yield from self.steps_of_thread(world, thread)

    def steps_of_thread(self, world: World, thread: tuple) -> Iterator[tuple[str, World]]:
        (node, process, number), stack, values = thread, world.threads[thread], world.values
        runner = self.runner(node, thread)
        top = stack[-1] if stack else Frame("idle", None, ())
        pause = stack[-2] if top.phase == "answered" else top
        if top.phase == "sent":
            for after, answered in self.serve(values, stack):
                yield top.line.procedure.name, self.store(world, thread, after, answered)
        if not self.may_act(values, node):
            return
        if top.phase == "idle":
            start = (Frame("block", process.body, (("x", number),)),)
            yield from self.end_steps(process.name, world, thread, runner.run(values, start))
        elif top.phase == "answered":
            reply = _bind(stack[:-2], pause.line.name, top.value)
            yield from self.end_steps(process.name, world, thread, runner.run(values, reply))
        elif top.phase == "waiting" and runner.evaluate(top.line.value or "true", values, top.names):
            yield from self.end_steps(process.name, world, thread, runner.run(values, stack[:-1]))
        if (pause.phase == "sent" and pause.line.has_faults) or (pause.phase == "waiting" and pause.line.other):
            name = "call timeout" if pause.phase == "sent" else "timeout"
            for late in _abandon(world.late, [stack]):
                outcomes = runner.time_out(_count(values, "timeouts"), stack)
                yield from self.end_steps(name, world._replace(late=late), thread, outcomes)

    def end_steps(self, name: str, world: World, thread: tuple, outcomes: Iterator) -> Iterator[tuple[str, World]]:
        """The steps with these outcomes. One that ends in `crash` or `stop` keeps its name."""
        for values, stack in outcomes:
            if stack and (fault := stack[-1].phase) in self.program.faults:
                yield from (
                    (name, after) for after in self.fail(self.store(world, thread, values, ()), thread[0], fault)
                )
            else:
                yield name, self.store(world, thread, values, stack)

    def serve(self, values: dict, stack: Stack) -> Iterator[tuple[dict, Stack]]:
        """Run the procedure of the request on top of the stack."""
        callee = stack[-1].callee
        if callee is None or self.may_act(values, callee):
            yield from self.runner(callee).enter(values, stack)

    def fail(self, world: World, node: int, fault: str) -> Iterator[World]:
        """Crash or stop a node."""
        stacks = {thread: stack for thread, stack in world.threads.items() if thread[0] == node}
        for thread in stacks:
            world = self.store(world, thread, world.values, ())
        values = _count(world.values, "crashes") | {(name, node): value for name, value in VOLATILE.items()}
        values |= {("stopped", node): fault == "stop"}
        restart = (Frame("block", self.program.restart if fault == "crash" else (), ()),)
        for (after, _), late in product(self.runner(node).run(values, restart), _abandon(world.late, stacks.values())):
            yield world._replace(values=after, late=late)

    def store(self, world: World, thread: tuple, values: dict, stack: Stack) -> World:
        reset = {} if stack else {(name, thread): value for name, value in OWN.items()}
        return world._replace(values=values | reset, threads=world.threads | {thread: stack})

    def may_act(self, values: dict, node: int) -> bool:
        return not values["stopped", node] and self.runner(node).evaluate(self.program.guard, values)

    def runner(self, node: int | None, thread: tuple | None = None) -> Runner:
        return Runner(self.program.nodes, node, thread)


def _count(values: dict, limit: str) -> dict:
    return values | {(limit, None): values[limit, None] + 1}


def _abandon(late: tuple[Frame, ...], stacks: Any) -> list[tuple[Frame, ...]]:
    """The possible late requests after these threads give up. Each request that has not run is lost or late."""
    options = [late]
    for top in (stack[-1] for stack in stacks if stack):
        if top.phase == "sent" and top.line.has_faults:
            options += [(*each, top._replace(names=())) for each in options]
    return options
