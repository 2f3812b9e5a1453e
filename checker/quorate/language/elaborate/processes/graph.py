"""The control flow of a body as a graph of blocks, and its unfolding into the statements of one step.

A name can be bound again in a graph, and in several branches that meet. A use means the latest binding on its path.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Literal

from quorate.language import ir
from quorate.language.elaborate.context import MAX_DEPTH, Diagnostics
from quorate.language.elaborate.processes.heads import PauseKey
from quorate.language.ir import build
from quorate.language.traverse import Body, statements
from quorate.source import Span
from quorate.support.frozen import frozen

MAX_STATEMENTS = 20_000  # in one unfolded step


@dataclass(eq=False)
class Block:
    """Statements without a jump, and what follows them. `loop` is the line of a loop whose rounds begin here."""

    statements: list[ir.Statement] = field(default_factory=list)
    exit: Block | Fork | Place | Failure | None = None
    is_reached: bool = False
    loop: Span | None = None


@frozen
class Fork:
    """The block of the first true condition, or else `otherwise`."""

    branches: tuple[tuple[ir.Expr, Block], ...]
    otherwise: Block
    span: Span


@frozen
class Failure:
    """The node crashes or stops."""

    kind: Literal["crash", "stop"]
    span: Span


@frozen
class Request:
    """A call of the procedure with this qualified name. Its expressions read no state, and cannot fail."""

    procedure: str
    callee: ir.Expr | None
    arguments: tuple[ir.Expr, ...]
    has_faults: bool

    @property
    def values(self) -> tuple[ir.Expr, ...]:
        return self.arguments if self.callee is None else (self.callee, *self.arguments)


@dataclass(eq=False)
class Place:
    """A position of a thread, with the blocks at which its ordinary `step` and its `timeout` begin."""

    kind: Literal["idle", "wait", "call", "done"]
    step: Block
    key: PauseKey = ()
    timeout: Block | None = None
    request: Request | None = None
    until: ir.Expr | None = None


def successors(node: Block | Place) -> tuple[Block | Place, ...]:
    if isinstance(node, Place):
        return (node.step,) if node.timeout is None else (node.step, node.timeout)
    match node.exit:
        case Block() | Place():
            return (node.exit,)
        case Fork(branches, otherwise):
            return (*(block for _, block in branches), otherwise)
        case _:
            return ()


def walk_graph(start: Block | Place) -> Iterator[Block | Place]:
    """The blocks and places that follow the start, each after one of its predecessors."""
    todo, seen = [start], {start}
    while todo:
        yield (node := todo.pop())
        todo += reversed(new := [each for each in dict.fromkeys(successors(node)) if each not in seen])
        seen.update(new)


def repeats_at_once(call: Place) -> bool:
    """Whether the timeout of a call can lead back to it without another pause."""
    todo, seen = [*filter(None, [call.timeout])], set[Block]()
    for block in todo:  # the list grows
        todo += (each for each in successors(block) if isinstance(each, Block) and each not in seen)
        seen.update(todo)
    return call.kind == "call" and any(block.exit is call for block in todo)


type Ending = Callable[[Place | Failure | None, frozenset[int]], Body | None]
"""The last statements of a path, by its end and the uids that it has bound. None leaves the path out."""


class Unfolding:
    """The statements of one step, in which each branch has a copy of all that follows it."""

    def __init__(self, report: Diagnostics, span: Span, ending: Ending) -> None:
        self._report, self._span, self._ending = report, span, ending
        self._size = 0

    def unfold(self, start: Block) -> Body | None:
        """The statements from a block to the ends of its paths, or None if all of them are left out."""
        return self._unfold(start, {}, frozenset(), 0)

    def _unfold(self, block: Block, path: dict[Block, str], bound: frozenset[int], depth: int) -> Body | None:
        """`path` has the blocks so far, each with the branch that was taken after it."""
        found: list[ir.Statement] = []
        path = dict(path)
        while True:
            self._visit(block, path, depth)
            found += block.statements
            bound |= {each.binder.uid for each in block.statements if isinstance(each, ir.Let | ir.Pick)}
            if not isinstance(block.exit, Block):
                break
            block = block.exit
        if not isinstance(fork := block.exit, Fork):
            assert not isinstance(fork, Block)
            last = self._ending(fork, bound)
            return None if last is None else (*found, *last)
        ways = [(each, f"`{test.span.text}` is true") for test, each in fork.branches]
        ways.append((fork.otherwise, " and ".join(f"`{test.span.text}` is false" for test, _ in fork.branches)))
        bodies = [self._unfold(each, path | {block: way}, bound, depth + 1) for each, way in ways]
        if all(body is None for body in bodies):
            return None
        never = (ir.Require(build.boolean(False, fork.span), fork.span, origin=ir.Origin.OTHER_ENDING),)
        *taken, otherwise = (never if body is None else body for body in bodies)
        tests = (test for test, _ in fork.branches)
        return (*found, ir.Choice(tuple(zip(tests, taken, strict=True)), otherwise, fork.span))

    def _visit(self, block: Block, path: dict[Block, str], depth: int) -> None:
        if block in path:
            self._fail_round_without_pause([*path][[*path].index(block) :], path)
        path[block] = ""
        self._size += 1 + sum(1 for _ in statements(block.statements))
        if self._size > MAX_STATEMENTS or depth > MAX_DEPTH:
            hint = "use fewer branches with `return`, `break` or a pause in one step"
            self._report.error("Q0417", "this step has too many paths", self._span, hint)

    def _fail_round_without_pause(self, cycle: list[Block], ways: dict[Block, str]) -> None:
        loop = min((block.loop for block in cycle if block.loop is not None), key=lambda span: span.column)
        forks = ((ways[block], block.exit) for block in cycle)
        notes = [(f"on this path, {way}", _first_test(fork)) for way, fork in forks if isinstance(fork, Fork)]
        hint = "add `wait` on this path; to compute within one step, use `forall`, `sum` or `fold`"
        own = sorted((note for note in notes if note[1] != loop), key=lambda note: note[1].line)
        self._report.error("Q0472", "a round of this loop can pass without a `call` or `wait`", loop, hint, *own)


def _first_test(fork: Fork) -> Span:
    return fork.branches[0][0].span
