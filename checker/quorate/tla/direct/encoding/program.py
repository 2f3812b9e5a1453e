"""Writes the nodes that some roots need as numbers for evaluator.h, and chooses those that remember their results."""

from array import array
from collections.abc import Callable, Sequence

from quorate.tla.direct.encoding.image import Image, Sizes
from quorate.tla.direct.encoding.tags import find_tag_test
from quorate.tla.direct.model.graph import INFINITE, REGISTERS, STATEMENTS, Code, Node, registers_in
from quorate.tla.direct.model.lowering import Lowering
from quorate.tla.direct.model.statements import Mode
from quorate.tla.values.forms import Value

_FEW_KEYS = 24
_MIN_COST, _COSTLY, _MAX_COST = 8, 10, 1000
_CHEAP = frozenset({
    Code.APPLY, Code.DOMAIN, Code.EQUAL, Code.SAME, Code.LESS, Code.AT_MOST, Code.GREATER, Code.AT_LEAST,
    Code.PLUS, Code.MINUS, Code.TIMES, Code.NOT, Code.AND, Code.OR, Code.OR_OF_ALL, Code.CASE, Code.LENGTH, Code.HEAD,
    Code.CARDINALITY, Code.IN, Code.BETWEEN, Code.OF_KIND, Code.PERHAPS_OF_KIND, Code.LET, Code.IS_SEQUENCE,
    Code.ASSIGNED,
})  # fmt: skip
"""The operations that need no loop, and make no value."""

_FUNCTION_NAMES = {
    **{code: f"{'statement' if code in STATEMENTS else 'operation'}_{code.name.lower()}" for code in Code},
    **dict.fromkeys((*REGISTERS, Code.LITERAL, Code.DATA, Code.LIST), "operation_register"),
    **dict.fromkeys(INFINITE, "operation_unlisted"),
}


class Program:
    """The encoded form of a root node and all that it needs.

    `nodes` are in the order of `code`, the root first. `functions` names the functions of C that they use. `variables`
    are the parts of a state. `word_of` stores a value in the evaluator's heap. `literals` has the positions of these
    words in `code`.
    """

    def __init__(
        self, lowering: Lowering, root: Node, variables: Sequence[Node], word_of: Callable[[Value], int]
    ) -> None:
        self._lowering = lowering
        lowering.statements.finish()
        self._executables: dict[Node, Node] = {}
        self._costs: dict[Node, int] = {}
        self.nodes = [self._executable_form(root)]
        self.parts: dict[Node, list[Node]] = {}
        self.numbers = {self.nodes[0]: 0}
        self._shared = set[Node]()
        self._repeated = set[Node]()
        for n in self.nodes:
            self._add_parts(n)
        self._allocate_registers(variables)
        self.functions: dict[str, int] = {}
        self.literals: list[int] = []
        self.code, self._memos = array("i"), 0
        for n in self.nodes:
            self._encode_node(n, word_of)
        sizes = Sizes(len(self.nodes), self._memos, self._next_register, self._width, len(variables), self._changing)
        self.image = Image(
            self.code, sizes, [*self.functions], [(n.code, n.reads) for n in self.nodes], self._registers
        )

    def _executable_form(self, n: Node) -> Node:
        """Return a node with the same value that the evaluator has an operation for."""
        if (result := self._executables.get(n)) is None:
            g, result = self._lowering.graph, n
            match n.code:
                case Code.OPAQUE:
                    result = n.parts[0]
                case Code.IN | Code.SUBSET_EQ:
                    result = self._lowering.lazy_sets.rewrite_membership(n)
                case Code.FILTER:
                    result = self._lowering.lazy_sets.narrow_subset_filter(n)
                case Code.COMPOSITION:
                    result = g.node(Code.ALLOWS, self._lowering.statements.to_statement(n, Mode.ENABLED))
                    self._lowering.statements.finish()
                case Code.BOX:
                    result = g.node(Code.OR, *n.parts[::-1])
                case Code.ANGLE:
                    result = g.node(Code.AND, g.negation(n.parts[1]), n.parts[0])
            result = self._executables[n] = n if result is n else self._executable_form(result)
        return result

    def _add_parts(self, n: Node) -> None:
        """Add the parts of a node, and note those that have several parents, or read less than this one."""
        parts = (*n.detail.parameters, *n.parts, n.detail.body) if n.code in (Code.CALL, Code.RECUR) else n.parts
        self.parts[n] = [] if n.code is Code.KEEP else [*map(self._executable_form, parts)]
        is_inner = n.code not in STATEMENTS and n.code not in (Code.LIST, Code.CALL)
        for part in self.parts[n]:
            if not is_inner or part.reads != n.reads:
                self._repeated.add(part)
            if part in self.numbers:
                self._shared.add(part)
            else:
                self.numbers[part] = len(self.nodes)
                self.nodes.append(part)

    def _cost(self, n: Node) -> int:
        """Estimate the work of a node, without the rounds of its loops."""
        if n not in self._costs:
            inner = (self._cost(self._executable_form(each)) for each in n.parts)
            is_free = not n.reads or (n.code in REGISTERS and not n.parts)
            self._costs[n] = 0 if is_free else min(_MAX_COST, (1 if n.code in _CHEAP else _COSTLY) + sum(inner))
        return self._costs[n]

    def _needs_memo(self, n: Node) -> bool:
        """Return whether it pays to remember the results of a node.

        A long key is costly too. But without memos, a chain of shared nodes takes exponential time.
        """
        if (keys := n.reads.bit_count()) > _FEW_KEYS:
            return n in self._shared and self._cost(n) >= min(2 * keys, _MAX_COST)
        return (n in self._shared or n in self._repeated) and self._cost(n) >= _MIN_COST

    def _allocate_registers(self, variables: Sequence[Node]) -> None:
        reads = 0
        for n in self.nodes:
            reads |= n.reads
        used = [*registers_in(reads)]
        numbers = dict.fromkeys(
            [*(each.detail for each in variables), *(i for code, i in used if code is not Code.NAME)]
        )
        self._width = len(numbers)
        self._registers = {(Code.VARIABLE, number): 1 + i for i, number in enumerate(numbers)}
        self._registers |= {(Code.PRIMED, number): 1 + self._width + i for i, number in enumerate(numbers)}
        for key in used:
            self._registers.setdefault(key, 1 + len(self._registers))
        self._changing = self._next_register = 1 + len(self._registers)

    def _encode_node(self, n: Node, word_of: Callable[[Value], int]) -> None:
        is_statement = n.code in STATEMENTS
        register = 0
        keys = list[int]()
        cost = 0
        if n.code in REGISTERS:
            register = self._registers[n.code, n.detail]
        elif n.code is Code.KEEP:
            keys = [self._registers[Code.VARIABLE, each.detail] for each in n.parts]
        elif is_statement or n.code is Code.LIST:
            pass
        elif not n.reads:
            register = self._next_register
            self._next_register = self._next_register + 1
        elif self._needs_memo(n):
            keys = [*map(self._registers.__getitem__, registers_in(n.reads))]
            cost = self._cost(n)
            self._memos += 1
        function = self.functions.setdefault(_FUNCTION_NAMES[n.code], len(self.functions))
        is_literal, parts = n.code is Code.LITERAL, self.parts[n]
        detail = n.detail if isinstance(n.detail, int) and not is_literal else 0
        if tag_test := find_tag_test(n, self.parts):
            detail = self.numbers[tag_test]
        constant = word_of(n.detail) if is_literal else word_of(n.detail.value) if n.code is Code.DATA else 0
        self.literals += [len(self.code) + 4] * is_literal
        self.code.extend((function, is_statement, register, detail, constant, cost, len(parts), len(keys)))
        self.code.extend((*map(self.numbers.__getitem__, parts), *keys))
