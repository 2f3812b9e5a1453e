"""State of the elaborator: the symbol table, scopes, and diagnostics.

All mutable state of elaboration is here. It is discarded when the `Spec` is complete.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, fields, replace
from functools import cached_property
from itertools import chain
from typing import Literal, NoReturn

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expressions import Totality
from quorate.language.elaborate.processes.heads import ProcessHead
from quorate.language.name_uses import Alternatives, NameUses
from quorate.language.syntax import tree as s
from quorate.language.syntax.habits import Habit, add_habit_advice
from quorate.language.syntax.keywords import BINARY, CONDITIONAL, PREFIX, TYPES, VALUES, word_set
from quorate.language.syntax.qualified_names import is_private_name
from quorate.language.syntax.visible_names import single_role_marker
from quorate.language.traverse import substitute, subterms, with_fresh_uids
from quorate.source import Diagnostic, Fix, Span, most_similar, replacing
from quorate.support.frozen import frozen


class ElaborationFailed(Exception):
    """Abandons a clause or statement after an error, or after a consequence of one, has been reported."""


@frozen
class SuggestedValue:
    """The text of the value that the context wants, and a description such as "an empty map"."""

    text: str
    what: str


class NeedsType(Exception):
    """Raised for `none`, `zero`, `{}`, `[]` and a case of several enums. The enclosing expression may give a type."""

    def __init__(self, text: str, span: Span, instead: SuggestedValue | None = None) -> None:
        super().__init__(text)
        self.text, self.span, self.instead = text, span, instead


Note = tuple[str, Span]


class Diagnostics:
    """The diagnostics found so far. `abandoned`: a part of the spec was left out, which needs an error."""

    def __init__(self) -> None:
        self.diagnostics: list[Diagnostic] = []
        self.abandoned = False

    def error(self, code: str, message: str, span: Span, hint: str | None = None, *notes: Note) -> NoReturn:
        """Record an error and raise ElaborationFailed."""
        self.add(code, message, span, hint, *notes)
        raise ElaborationFailed

    def add(
        self, code: str, message: str, span: Span, hint: str | None = None, *notes: Note, fixes: tuple[Fix, ...] = ()
    ) -> None:
        """Record an error and continue."""
        self.diagnostics.append(Diagnostic(code, message, span, hint, notes, fixes=fixes))

    @contextmanager
    def continue_after_failure(self) -> Iterator[None]:
        """Suppress `ElaborationFailed`, so that elaboration continues after the block."""
        try:
            yield
        except ElaborationFailed:
            self.abandoned = True

    def run_both[A, B](self, first: Callable[[], A], second: Callable[[], B]) -> tuple[A, B]:
        """The results of both functions. The second runs even if the first fails, so that both report their errors."""
        try:
            left = first()
        except ElaborationFailed:
            with suppress(ElaborationFailed, NeedsType):
                second()
            raise
        return left, second()

    def run_for_each[A, B](self, function: Callable[[A], B], parts: Sequence[A]) -> tuple[B, ...]:
        """The result for each part. All parts report their errors before ElaborationFailed is raised."""
        found: list[B] = []
        for part in parts:
            with self.continue_after_failure():
                found.append(function(part))
        if len(found) < len(parts):
            raise ElaborationFailed
        return tuple(found)


@frozen
class BufferedFile:
    """The fields of a `buffered` line, which reach the disk together. The first one gives the file its name."""

    fields: tuple[ir.VariableDecl, ...]
    span: Span

    @property
    def name(self) -> str:
        return self.fields[0].short_name


@dataclass
class Role:
    """A role during elaboration. `members` has its fields, definitions and procedures by name.

    `byzantine` is the condition for a node to be Byzantine, with the binder of that node.
    """

    name: str
    type: t.Sort | t.Order
    item: s.RoleItem
    members: dict[str, Member] = field(default_factory=dict)
    faults: dict[str, s.FaultItem] = field(default_factory=dict)  # by kind
    byzantine: tuple[ir.Binder, ir.Expr] | None = None
    files: list[BufferedFile] = field(default_factory=list)
    syncs: dict[str, ir.ProcedureDecl] = field(default_factory=dict)  # generated for `sync` statements, by name
    queued: dict[str, Span] = field(default_factory=dict)  # kinds of messages that can wait for a sync
    waits: dict[str, s.WaitItem] = field(default_factory=dict)  # the lines `send M after sync`, by kind

    @property
    def stopped_variable(self) -> ir.Read | None:
        """The variable that records which nodes have stopped, or None if the role has no fault `stop`."""
        decl = self.members.get("stopped") if "stop" in self.faults else None
        return ir.Read(type=decl.type, span=decl.span, name=decl.name) if isinstance(decl, ir.VariableDecl) else None


@dataclass
class Definition:
    """A definition, elaborated at its first use, so that definitions can be declared in any order.

    `reads` is what its body reads, directly and through other definitions. It decides where the definition can be used.
    `depth` is the nesting depth of its operations, including those of the definitions that it uses.
    """

    qualified: str
    item: s.DefineItem
    role: Role | None
    span: Span
    decl: ir.DefinitionDecl | None = None
    reads: StateAccesses = field(default_factory=lambda: StateAccesses())
    depth: int = 0
    is_in_progress: bool = False
    failed: bool = False


@dataclass
class Procedure:
    """A procedure, elaborated at its first use.

    `guard` is the position of a `require` or `pick` in it or in a procedure that it calls. `syncs` is true if one of
    them has a `sync`. `is_inlined`: some use has a copy of its statements, because it has a `result` or pauses.
    """

    qualified: str
    item: s.ActionItem
    role: Role | None
    span: Span
    decl: ir.ProcedureDecl | None = None
    reads: StateAccesses = field(default_factory=lambda: StateAccesses())
    depth: int = 0
    guard: Span | None = None
    syncs: bool = False
    result: t.Type | None = None
    is_inlined: bool = False
    is_in_progress: bool = False
    failed: bool = False


@frozen
class LateKind:
    """A kind of messages for the late requests of a procedure."""

    procedure: Procedure
    message: ir.MessageDecl

    def has_name(self, word: s.Word) -> bool:
        """Whether a word after `flying` can mean this kind. In a component, it may lack the qualifier."""
        names = (self.procedure.item.name.text, self.procedure.qualified)
        return word.text in names or word.span.source.qualifier + word.text in names


@dataclass
class StateAccesses:
    """The first access of a body to each kind of state that some bodies must not access.

    `nodes`: state of a node other than `self`; `outside`: state outside of roles, except for a read of `shared` state;
    `sent`: messages sent; `flying`: messages in transit; `links`: connectivity; `ghost`: ghost state;
    `internal`: what a thread keeps only for its later steps; `state`: any state.
    """

    nodes: Access | None = None
    outside: Access | None = None
    shared: Access | None = None
    sent: Access | None = None
    flying: Access | None = None
    links: Access | None = None
    ghost: Access | None = None
    internal: Access | None = None
    state: Access | None = None

    @property
    def has_nonlocal_access(self) -> bool:
        """Whether the body reads more than the fields of its node."""
        return any((self.nodes, self.outside, self.shared, self.sent, self.flying, self.links, self.ghost))

    def record_access(
        self,
        what: Literal["nodes", "outside", "shared", "sent", "flying", "links", "ghost", "internal", "state"],
        at: Span,
    ) -> None:
        """Record an access, if it is the first of its kind."""
        if getattr(self, what) is None:
            setattr(self, what, Access(at, at))

    def add_callee_accesses(self, other: StateAccesses, at: Span) -> None:
        """Add the accesses of a definition or procedure that is used at `at`."""
        for part in fields(self):
            access: Access | None = getattr(other, part.name)
            if access is not None and getattr(self, part.name) is None:
                setattr(self, part.name, Access(at, access.origin))


@frozen
class Access:
    """An access to state: its position in the body, and its origin, which may be in a definition that the body uses."""

    at: Span
    origin: Span

    @property
    def notes(self) -> tuple[Note, ...]:
        return () if self.at == self.origin else (("the state is read here", self.origin),)


@frozen
class EnumValue:
    """A case of an enum. If any case has fields, the type is a record. `others`: later enums' cases with this name."""

    type: t.Enum | t.Record
    position: int
    span: Span
    others: tuple[EnumValue, ...] = ()

    def case_in_types(self, *types: t.Type | None) -> EnumValue | None:
        """The case with this name in one of the types."""
        return next((case for case in (self, *self.others) if case.type in types), None)

    def merge_with_namesake(self, known: Symbol | None) -> EnumValue | None:
        """The symbol for this case and an earlier one with its name, if that is a case of other enums."""
        if isinstance(known, EnumValue) and known.case_in_types(self.type) is None:
            return replace(known, others=(*known.others, self))
        return None


@frozen
class TypeName:
    """The name of a type. For a `single` role, it also names the node. An `alias` is declared with `type`."""

    type: t.Type
    span: Span
    single: bool = False
    alias: bool = False


@frozen
class BrokenName:
    """A name whose declaration has an error. Its uses are not reported."""

    span: Span


NodeType = t.Sort | t.Order
"""The type of a node that sends or receives."""
Member = ir.VariableDecl | Definition | Procedure | BrokenName
ValidSymbol = TypeName | EnumValue | ir.ConstantDecl | ir.MessageDecl | ir.VariableDecl | Definition | Procedure
Symbol = ValidSymbol | BrokenName

MAX_HINTS = 50  # unknown names for which a similar name is searched, which takes time in large files
MAX_DEPTH = 100  # nesting of operations and statements, including those of definitions and procedures in use


@dataclass
class Symbols:
    """The symbol table: all top-level names, and the declarations of each kind."""

    report: Diagnostics
    broken: frozenset[str]
    # whether a name is declared for a place, and not only by an extension or a private proof
    sees: Callable[[Span, str], bool]
    names: dict[str, Symbol] = field(default_factory=dict)
    orders: dict[str, ir.OrderDecl] = field(default_factory=dict)
    quorums: dict[str, ir.QuorumDecl] = field(default_factory=dict)
    enums: dict[str, ir.EnumDecl] = field(default_factory=dict)
    ordered_enums: set[t.Type] = field(default_factory=set)
    records: dict[str, ir.RecordDecl] = field(default_factory=dict)
    messages: dict[str, ir.MessageDecl] = field(default_factory=dict)
    message_defaults: dict[str, dict[str, s.ExprTree]] = field(default_factory=dict)  # by kind and field
    roles: dict[str, Role] = field(default_factory=dict)
    network: ir.Network | None = None
    other_networks: tuple[ir.Network, ...] = ()
    # the variables for the state of links, by sender and receiver, created on demand
    links: dict[tuple[NodeType, NodeType], tuple[ir.VariableDecl, ...]] = field(default_factory=dict)
    # kinds of messages that some formula mentions with `sent`
    kinds_read_as_sent: frozenset[str] = frozenset()
    words_read_as_sent: tuple[s.Word, ...] = ()
    # the names after `after` and `taken`
    observed_steps: frozenset[str] = frozenset()
    # if some step is fair: the names after `assuming no` in each liveness property, and none for each refinement
    excluded_steps: tuple[frozenset[str], ...] = ()
    # the kinds of messages that are late requests, by name
    late_kinds: dict[str, LateKind] = field(default_factory=dict)
    # by qualified name: processes, the variables of their threads, and the first pause of procedures
    processes: dict[str, ProcessHead] = field(default_factory=dict)
    thread_variables: dict[str, ir.VariableDecl] = field(default_factory=dict)
    first_pauses: dict[str, s.Tree | None] = field(default_factory=dict)
    # kinds of messages for which one lie at a time is enough: only handlers see them, and nothing else sends a lie
    only_handled: frozenset[str] = frozenset()
    # kinds of messages that some role handles
    handled: frozenset[str] = frozenset()
    # whether some formula reads a bag or the queues
    reads_transit: bool = False
    # names of variables and definitions, including those of roles
    variable_and_definition_names: frozenset[str] = frozenset()
    # names of the variables that roles can read
    shared: set[str] = field(default_factory=set)
    # the expressions of top-level definitions without parameters, which bounds of ranges can use if they are constant
    abbreviations: Mapping[str, s.ExprTree] = field(default_factory=dict)
    # names of actions and properties, each with "an action" or "a property"
    not_values: Mapping[str, str] = field(default_factory=dict)
    # copies of definitions that read other variables, by name; None if the copy would equal the definition
    definition_copies: dict[str, ir.DefinitionDecl | None] = field(default_factory=dict)
    # the uses of options that a condition has tested for `none`
    tested_option_spans: set[Span] = field(default_factory=set)
    uses: NameUses = field(default_factory=NameUses)
    _hints: int = 0

    def is_single_node(self, name: s.Name) -> bool:
        """Whether this names the node of a single role. A sort stays a set in a base that does not make it single."""
        if not (isinstance(named := self.names.get(name.text), TypeName) and named.single):
            return False
        return self.sees(name.span, single_role_marker(name.text)) or not self.sees(name.span, name.text)

    def definition(self, qualified: str) -> ir.DefinitionDecl:
        """The definition that a typed expression calls."""
        if (copy := self.definition_copies.get(qualified)) is not None:
            return copy
        found = self._lookup_qualified(qualified)
        assert isinstance(found, Definition) and found.decl is not None
        return found.decl

    @cached_property
    def is_total(self) -> Callable[..., bool]:
        """See `Totality.is_total`."""
        return Totality(lambda name: self.definition(name).body, self.has_range).is_total

    def has_range(self, type_: t.Type) -> bool:
        """Whether the type contains a range."""
        if isinstance(type_, t.Record):
            return any(self.has_range(field) for _, field in self.records[type_.name].fields)
        return isinstance(type_, t.Range) or any(map(self.has_range, t.component_types(type_)))

    def names_read(self, expr: ir.Expr) -> set[str]:
        """The variables and constants that an expression reads, directly or through definitions."""
        todo, called, found = [expr], set[str](), set[str]()
        while todo:
            for part in subterms(todo.pop()):
                if isinstance(part, ir.Read):
                    found.add(part.name)
                elif isinstance(part, ir.Call) and part.name not in called:
                    called.add(part.name)
                    todo.append(self.definition(part.name).body)
        return found

    def procedure(self, qualified: str) -> ir.ProcedureDecl:
        """The declared procedure that a typed statement calls."""
        decl = self.procedure_symbol(qualified).decl
        assert decl is not None
        return decl

    def procedure_symbol(self, qualified: str) -> Procedure:
        found = self._lookup_qualified(qualified)
        assert isinstance(found, Procedure)
        return found

    def report_internal_access(self, access: Access | None) -> None:
        """Report a use of a thread's local, or of the requests that were ever late, outside of lemmas and proofs."""
        if access is not None:
            message = "only lemmas and proofs can use this, because it is forgotten when no step needs it any more"
            hint = "declare a variable with `volatile` in the first lines of the process, or use ghost state"
            self.report.add("Q0477", message, access.at, hint, *access.notes)

    def _lookup_qualified(self, qualified: str) -> Symbol:
        role, _, name = qualified.rpartition(".")
        return self.roles[role].members[name] if role else self.names[name]

    def network_of(self, kind: str | None) -> ir.Network:
        """The network that carries a kind of messages."""
        assert self.network is not None and kind is not None
        return next((each for each in self.other_networks if kind in each.messages), self.network)

    def has_processes(self, role: Role | None) -> bool:
        return role is not None and any(head.role == role.name for head in self.processes.values())

    def sort_names(self) -> list[str]:
        """The declared names of the sorts."""
        return [n for n, known in self.names.items() if isinstance(known, TypeName) and known.type == t.Sort(n)]

    def role_of(self, node: t.Type | None) -> Role | None:
        """The role of this type of nodes, or None if the type has no role."""
        return self.roles.get(node.name) if isinstance(node, t.Sort | t.Order) else None

    def stopped_condition(self, node: ir.Expr) -> ir.Expr | None:
        """The condition that a node has stopped, or None if nodes of its type do not stop."""
        role = self.role_of(node.type)
        stopped = role.stopped_variable if role is not None else None
        return None if stopped is None else ir.At(type=t.Bool(), span=stopped.span, operand=stopped, key=node)

    def byzantine_condition(self, node: ir.Expr) -> ir.Expr | None:
        """The condition that a node is Byzantine, or None if no node of its type is."""
        role = self.role_of(node.type)
        if role is None or role.byzantine is None:
            return None
        binder, condition = role.byzantine
        return with_fresh_uids(substitute(condition, {binder.uid: node}))

    def failure_conditions(self, node: ir.Expr) -> list[ir.Expr]:
        """The conditions under which a node does not follow the protocol: it has stopped, or is Byzantine."""
        return [test for test in (self.stopped_condition(node), self.byzantine_condition(node)) if test is not None]

    def declare(self, word: s.Word, symbol: Symbol) -> bool:
        """Add a top-level name, and return whether it was added. A second declaration is reported and ignored."""
        if self.report_if_reserved(word) or self._report_if_limit_name(word):
            self.names.setdefault(word.text, BrokenName(word.span))
            return False
        if (old := self.names.get(word.text)) is not None:
            self.report_duplicate(word, old.span)
            return False
        self.names[word.text] = symbol
        return True

    def find_clashing_symbol(self, word: s.Word, members: Mapping[str, Member]) -> Symbol | None:
        """The top-level symbol or member with which a new bound name, member or step clashes.

        A component is valid alone, and hides the values of the spec around it. It cannot hide a type, which its own
        types may be bound to.
        """
        found = members.get(word.text) or self.names.get(word.text)
        is_hidden = is_private_name(word.span, word.text)
        return None if is_hidden and not isinstance(self.names.get(word.text), TypeName | ir.MessageDecl) else found

    def report_if_reserved(self, word: s.Word) -> bool:
        """Report a reserved name, and return whether it is one."""
        if word.text in RESERVED:
            message = f"`{word.text}` is reserved and cannot be declared"
            self.report.add("Q0204", message, word.span, "choose another name")
        return word.text in RESERVED

    def _report_if_limit_name(self, word: s.Word) -> bool:
        """Report the name of a variable that instances add, and return whether it is one."""
        if word.text in COUNTERS:
            message = f"`{word.text}` is the name of a limit of instances and cannot be declared"
            self.report.add("Q0204", message, word.span, "choose another name")
        return word.text in COUNTERS

    def report_duplicate(self, word: s.Word, first: Span) -> None:
        note = ("the first declaration is here", first)
        apart = word.span.source is not first.source
        hint = "rename it, or write `replace` before it" if apart else "rename one of them"
        self.report.add("Q0202", f"`{word.text}` is declared twice", word.span, hint, note)

    def fail_unknown_name(
        self,
        word: s.Word,
        what: str,
        candidates: Iterable[str],
        code: str,
        otherwise: str = "",
        habits: Sequence[Habit] = (),
    ) -> NoReturn:
        """Report an undeclared name, unless its declaration may be in a part of the file that could not be parsed.

        The hint is that of a habit, names a similar candidate, or is `otherwise`.
        """
        if word.text in self.broken:
            raise ElaborationFailed
        allowed, message = Alternatives(tuple(candidates), what), f"unknown {what} `{word.text}`"
        self.fail_with_suggestion(word, allowed, code, message, otherwise, habits=habits)

    def fail_with_suggestion(
        self,
        word: s.Word,
        allowed: Alternatives,
        code: str,
        message: str,
        otherwise: str,
        *notes: Note,
        habits: Sequence[Habit] = (),
    ) -> NoReturn:
        """Report a word that is not allowed. The hint and the fix name a similar one; else the hint is `otherwise`."""
        self._hints += 1
        span, near = word.span.of_word(word.text), None
        if self._hints <= MAX_HINTS:
            self.uses.alternatives[span] = allowed
            twins = (name for name in allowed.names if name.lower() == word.text.lower())
            qualified = (name for name in allowed.names if name.endswith(f"::{word.text}"))
            near = next(chain(twins, qualified), None) or most_similar(word.text, allowed.names)
        if inside := next((name for name in allowed.names if name.startswith(f"{word.text}::")), None):
            near, otherwise = None, f"`{word.text}` is a component: write its names with `::`, as in `{inside}`"
        hint = f"did you mean `{near}`?" if near else otherwise or None
        error = Diagnostic(code, message, word.span, hint, notes, fixes=replacing(span, near, safe=False))
        misspelt = near is not None and near.lower() == word.text.lower() and near not in RESERVED
        self.report.diagnostics.append(error if misspelt else add_habit_advice(error, habits, span))
        raise ElaborationFailed

    def lookup(self, word: s.Word | s.Name, role: Role | None = None) -> Symbol | None:
        """The member of the role with this name, or else the top-level symbol. Records the use."""
        if role is not None and word.text in role.members:
            return self.lookup_member(word, role)
        symbol = self.names.get(word.text)
        if symbol is not None:
            self.uses.record(word)
        return symbol

    def resolve(self, word: s.Word | s.Name, role: Role | None = None) -> ValidSymbol | None:
        """Like `lookup`, but raises ElaborationFailed if the declaration has an error."""
        if isinstance(symbol := self.lookup(word, role), BrokenName):
            raise ElaborationFailed
        return symbol

    def lookup_case(self, word: s.Word | s.Name, *types: t.Type | None) -> EnumValue | None:
        """The case with this name in one of the types. Records the use, with the enum if several have the name."""
        known = self.names.get(word.text)
        if not isinstance(known, EnumValue) or (case := known.case_in_types(*types)) is None:
            return None
        self.uses.record(word, owner=case.type.name if known.others else "")
        return case

    def lookup_member(self, word: s.Word | s.Name, role: Role) -> Member | None:
        """The member of the role with this name. Records the use."""
        member = role.members.get(word.text)
        if member is not None:
            type_ = (
                member.type.value if isinstance(member, ir.VariableDecl) and isinstance(member.type, t.Map) else None
            )
            self.uses.record(word, owner=role.name, type_=type_)
        return member

    def bind(self, word: s.Word, value: ir.Expr, scope: Scope, type_: t.Type | None = None) -> Scope:
        """The scope with a name that the spec binds. Records the name with its declared type, or that of the value."""
        self.uses.record_local(word, word.span, type_ or value.type)
        return scope.bind(word.text, value, word.span)


RESERVED = BINARY | PREFIX | CONDITIONAL | VALUES | TYPES | word_set("old let pick require send skip")
COUNTERS = ("crashes", "timeouts", "partitions")


@frozen
class BoundName:
    """The value of a bound name, or None if its elaboration failed. The name of a thread's `variable` is assignable."""

    expr: ir.Expr | None
    span: Span
    variable: ir.VariableDecl | None = None


@frozen
class RecursiveDefinition:
    """A definition with a measure, while its body is elaborated. `head` has the measure in place of the body."""

    definition: Definition
    head: ir.DefinitionDecl
    synced: list[Span] = field(default_factory=list)
    """The uses of `synced` that contain a call of it."""


@frozen
class Scope:
    """The bound names at one point of a body, and the accesses of the body to state.

    `role` is the role that contains the body. `old` is true where `old(e)` is allowed, `inside_old` within one.
    `copies` is the number of times that an expression here occurs in the typed form, since `a < b < c` duplicates
    its operands. `recursive` is the definition around this point, if it may call itself.
    """

    role: Role | None = None
    names: dict[str, BoundName] = field(default_factory=dict)
    reads: StateAccesses = field(default_factory=StateAccesses)
    old: bool = False
    inside_old: bool = False
    taken: Callable[[s.Taken, Scope], ir.Expr] | None = None  # elaborates `taken`, where it is a formula
    copies: int = 1
    recursive: RecursiveDefinition | None = None
    tested: frozenset[s.ExprTree] = frozenset()  # the options that have a value here

    def bind(self, name: str, expr: ir.Expr | None, span: Span) -> Scope:
        return replace(self, names={**self.names, name: BoundName(expr, span)})

    @property
    def members(self) -> dict[str, Member]:
        return {} if self.role is None else self.role.members

    @property
    def local_names(self) -> set[str]:
        """The names that come before the top-level ones."""
        return {*self.names, *self.members}

    @property
    def node(self) -> ir.Expr:
        """The node `self` of a body in a role."""
        expr = self.names["self"].expr
        if expr is None:
            raise ElaborationFailed
        return expr
