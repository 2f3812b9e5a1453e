"""The syntax tree, before names are resolved.

Every node has a span. The parser creates the tree and the elaborator reads it.
"""

from collections.abc import Callable, Iterator
from dataclasses import field
from typing import Literal

from quorate.source import Source, Span
from quorate.support.frozen import frozen


@frozen
class Tree:
    span: Span = field(compare=False, repr=False)


@frozen
class Word(Tree):
    """A name as written."""

    text: str

    def in_role(self, role: str) -> Word:
        """The name of the member that this word means after a node of the role."""
        return self

    def as_case(self) -> Word:
        """The name of the case that this word means after an enum, or of the type that it means after a union."""
        return self


@frozen
class MemberWord(Word):
    """A word after a dot in a component, whose name in the whole spec depends on the type before the dot.

    `members` has pairs of a role and the name of its member. `case` is the name after an enum or a union. For all other
    types, the name is `text`.
    """

    members: tuple[tuple[str, str], ...]
    case: str

    def in_role(self, role: str) -> Word:
        return Word(self.span, dict(self.members).get(role, self.text))

    def as_case(self) -> Word:
        return Word(self.span, self.case)


# --- types ------------------------------------------------------------------------------------------


@frozen
class NamedType(Tree):
    """`Ballot`, `Bool`, `Int`."""

    name: str


@frozen
class GenericType(Tree):
    """`Map[K, V]`, `Set[T]`, `Seq[I, T]`; any name and any number of arguments."""

    name: str
    arguments: tuple[TypeTree, ...]


@frozen
class OptionType(Tree):
    """`T?`"""

    item: TypeTree


@frozen
class RangeType(Tree):
    """`low..high`"""

    low: ExprTree
    high: ExprTree


@frozen
class UnboundedType(Tree):
    """`low..`, or `..` for all integers"""

    low: ExprTree | None


type TypeTree = NamedType | GenericType | OptionType | RangeType | UnboundedType

# --- expressions ------------------------------------------------------------------------------------


@frozen
class Number(Tree):
    value: int


@frozen
class Name(Tree):
    """A bare name, also `none`, `zero`, `true`, `false`, `self`."""

    text: str


@frozen
class Dot(Tree):
    """`operand.name`: a field, or `.next`, `.prev`, `.from`, `.to`."""

    operand: ExprTree
    name: Word


@frozen
class Apply(Tree):
    """`name(arguments)`: a definition, record constructor or built-in function."""

    name: Word
    arguments: tuple[ExprTree, ...]


@frozen
class Method(Tree):
    """`operand.name(arguments)`: a role's definition at a node."""

    operand: ExprTree
    name: Word
    arguments: tuple[ExprTree, ...]


@frozen
class Subscript(Tree):
    """`operand[key]`"""

    operand: ExprTree
    key: ExprTree


@frozen
class Slice(Tree):
    """`operand[..end]`: the prefix up to and including position `end`."""

    operand: ExprTree
    end: ExprTree


@frozen
class Suffix(Tree):
    """`operand[start..]` or `operand[start..end]`: the items from position `start` on."""

    operand: ExprTree
    start: ExprTree
    end: ExprTree | None = None


@frozen
class Unary(Tree):
    """`not x`, `-x`, `the x` (the value in an option)."""

    operator: Literal["not", "-", "the"]
    operand: ExprTree


@frozen
class BinaryOperation(Tree):
    """A binary operation: `=>`, `<=>`, `+`, `-`, `*`, `/`, `%`, `union`, `intersect` or `minus`."""

    operator: str
    left: ExprTree
    right: ExprTree


@frozen
class Connective(Tree):
    """A flat chain of `and` or of `or`, at least two items."""

    operator: Literal["and", "or"]
    items: tuple[ExprTree, ...]


@frozen
class Comparison(Tree):
    """`a < b <= c`: operands (at least two) and the operators between them.

    Operators: `==`, `!=`, `<`, `<=`, `>`, `>=`, `in`, `not in`, `subset`. `x in a..b` becomes `a <= x <= b` with
    `is_range`: there, `x` is written first.
    """

    operands: tuple[ExprTree, ...]
    operators: tuple[str, ...]
    is_range: bool = field(default=False, compare=False, repr=False)


@frozen
class Is(Tree):
    """`operand is case`: whether a value of an enum is of this case, whatever its fields are."""

    operand: ExprTree
    case: Word


@frozen
class Conditional(Tree):
    """`if condition then a else b`"""

    condition: ExprTree
    then: ExprTree
    otherwise: ExprTree


@frozen
class SentDomain(Tree):
    """`sent M` as a set: all messages of kind M sent so far; `flying M`: those in transit."""

    message: Word
    flying: bool = False


type DomainTree = TypeTree | ExprTree  # `in Ballot`, `in Set[Vote]`, `in 1..N`, `in q`, `in sent M`


@frozen
class Binding(Tree):
    """`a, b in domain`. A name as domain is a `Name`, for types and values alike; `low..high` is a RangeType."""

    names: tuple[Word, ...]
    domain: DomainTree


@frozen
class Quantifier(Tree):
    """`forall b in B, q in Q where w: body`"""

    kind: Literal["forall", "exists"]
    bindings: tuple[Binding, ...]
    where: ExprTree | None
    body: ExprTree


@frozen
class SetFilter(Tree):
    """`{x in D | condition}`"""

    binding: Binding
    condition: ExprTree


@frozen
class SetImage(Tree):
    """`{item for x in D, y in E where condition}`"""

    item: ExprTree
    bindings: tuple[Binding, ...]
    where: ExprTree | None


@frozen
class SeqImage(Tree):
    """`[item for x in D where condition]`"""

    item: ExprTree
    binding: Binding
    where: ExprTree | None


@frozen
class MapImage(Tree):
    """`[k in K -> value]`"""

    binding: Binding
    value: ExprTree


@frozen
class RangeSet(Tree):
    """`low..high` as a value"""

    low: ExprTree
    high: ExprTree


@frozen
class SetDisplay(Tree):
    """`{a, b}`, `{}`"""

    items: tuple[ExprTree, ...]


@frozen
class SeqDisplay(Tree):
    """`[a, b]`, `[]`"""

    items: tuple[ExprTree, ...]


@frozen
class Extremum(Tree):
    """`max x in D where w by key`. Without `by`, the elements themselves are compared."""

    kind: Literal["max", "min"]
    binding: Binding
    where: ExprTree | None
    key: ExprTree | None


@frozen
class Choose(Tree):
    """`choose x in D where w`"""

    binding: Binding
    where: ExprTree | None


@frozen
class Sum(Tree):
    """`sum x in D, y in E where w: body`"""

    bindings: tuple[Binding, ...]
    where: ExprTree | None
    body: ExprTree


@frozen
class Fold(Tree):
    """`fold x in D from accumulator = initial: body`"""

    binding: Binding
    accumulator: Word
    initial: ExprTree
    body: ExprTree


@frozen
class Reach(Tree):
    """`reach x in S by successors`: the least set that includes S, and the successors of each of its elements."""

    binding: Binding
    successors: ExprTree


@frozen
class MapEntry(Tree):
    """`n0 -> 1`"""

    key: ExprTree
    value: ExprTree


@frozen
class MapDisplay(Tree):
    """`[n0 -> 1, n1 -> 2]`"""

    entries: tuple[MapEntry, ...]


@frozen
class Labelled(Tree):
    """`term: 1`, as an argument"""

    label: Word
    value: ExprTree


@frozen
class Wildcard(Tree):
    """`_` in the pattern of a message or a step."""


@frozen
class Sent(Tree):
    """`sent M(a, _) from x to y`, or `flying M(a, _)`; `arguments` is None if there are no parentheses."""

    message: Word
    arguments: tuple[ExprTree, ...] | None
    sender: ExprTree | None
    receiver: ExprTree | None
    flying: bool = False


@frozen
class Taken(Tree):
    """`taken a(p) or b`: one of these steps happens."""

    steps: tuple[StepPattern, ...]


type ExprTree = (
    Number | Name | Dot | Apply | Method | Subscript | Slice | Unary | BinaryOperation | Connective | Comparison
    | Conditional | Quantifier | SetFilter | SetImage | MapImage | SetDisplay | SeqDisplay | Extremum | Wildcard
    | Sent | SentDomain | Suffix | Is | SeqImage | Sum | Fold | Reach | Choose | Taken | MapDisplay | Labelled
    | RangeSet
)  # fmt: skip

# --- statements -------------------------------------------------------------------------------------


@frozen
class FairStatement(Tree):
    """`fair`, `strongly fair` or `fair where e`, the first line of a step."""

    strong: bool
    where: ExprTree | None


@frozen
class RequireStatement(Tree):
    condition: ExprTree


@frozen
class LetStatement(Tree):
    name: Word
    value: ExprTree


@frozen
class PickStatement(Tree):
    """`pick x in D where w`"""

    binding: Binding
    where: ExprTree | None


@frozen
class AssignStatement(Tree):
    """`target := value`; the target is a Name with Dots and Subscripts.

    If the line is inherited and may assign a ghost variable that is not, `left_out` has the qualified names and the
    types of all such variables.
    """

    target: ExprTree
    value: ExprTree
    left_out: frozenset[tuple[str, TypeTree]] = frozenset()


@frozen
class SendStatement(Tree):
    """`send M(arguments) from x to y`, or `… to each p in D where w`. It can end with `after sync`."""

    message: Word
    arguments: tuple[ExprTree, ...]
    sender: ExprTree | None
    receiver: ExprTree | None = None
    each: Binding | None = None
    where: ExprTree | None = None
    after_sync: bool = False


@frozen
class ForallStatement(Tree):
    """`forall x in D where w: statement`, which assigns or sends for all choices at once."""

    bindings: tuple[Binding, ...]
    where: ExprTree | None
    statement: AssignStatement | SendStatement


@frozen
class SyncStatement(Tree):
    """`sync a, b`; `fields` is empty for all of them."""

    fields: tuple[Word, ...] = ()


@frozen
class IfStatement(Tree):
    """The branches `if` and `elif` with their bodies, and `else` (empty if missing)."""

    branches: tuple[tuple[ExprTree, tuple[StatementTree, ...]], ...]
    otherwise: tuple[StatementTree, ...]


@frozen
class CallStatement(Tree):
    """`procedure(arguments)`"""

    name: Word
    arguments: tuple[ExprTree, ...]


@frozen
class SkipStatement(Tree):
    """`skip`"""


@frozen
class AssertStatement(Tree):
    """`assert Name: condition`, or `assert condition`"""

    name: Word | None
    condition: ExprTree


@frozen
class InheritedStatement(Tree):
    """`inherited`, which runs the statements that the base has for an extended step."""


@frozen
class ExtensionStatement(Tree):
    """The lines of an `ExtendItem` in the step that it extends. `inherited` has the statements of the base."""

    kind: str
    name: Word
    names: tuple[Word, ...]
    body: tuple[StatementTree, ...]
    inherited: tuple[StatementTree, ...]


@frozen
class ThreadVariable(Tree):
    """`volatile x: T = e` at the beginning of a process."""

    name: Word
    type: TypeTree
    initial: ExprTree


@frozen
class RemoteCallStatement(Tree):
    """`label: let variable = call n.p(…) without faults`"""

    called: Apply | Method
    without_faults: bool = False
    variable: Word | None = None
    label: Word | None = None


@frozen
class WaitStatement(Tree):
    """`label: wait until condition`"""

    until: ExprTree | None
    label: Word | None = None


@frozen
class HandledStatement(Tree):
    """A line with `on timeout`. After these words come the statements of `body`, or in a `let` possibly a `value`."""

    statement: RemoteCallStatement | WaitStatement | CallStatement | LetStatement
    body: tuple[StatementTree, ...]
    value: ExprTree | None = None


@frozen
class WhileStatement(Tree):
    condition: ExprTree
    body: tuple[StatementTree, ...]


@frozen
class ForStatement(Tree):
    binding: Binding
    body: tuple[StatementTree, ...]


@frozen
class ReturnStatement(Tree):
    value: ExprTree | None


@frozen
class JumpStatement(Tree):
    """A word that leaves a loop, or the lines after `on timeout`."""

    word: Literal["break", "continue", "retry", "crash", "stop"]


type StatementTree = (
    FairStatement | RequireStatement | LetStatement | PickStatement | AssignStatement | SendStatement | IfStatement
    | CallStatement | SyncStatement | SkipStatement | InheritedStatement | ExtensionStatement | ForallStatement
    | AssertStatement | ThreadVariable | RemoteCallStatement | WaitStatement | HandledStatement | WhileStatement
    | ForStatement | ReturnStatement | JumpStatement
)  # fmt: skip

# --- declarations -----------------------------------------------------------------------------------


@frozen
class Parameter(Tree):
    """`b: Ballot`, a field of a record or message. That of a message can have a default: `b: Ballot = zero`."""

    name: Word
    type: TypeTree
    default: ExprTree | None


@frozen
class WithProof(Tree):
    """`with proof`, which also inherits private proofs; `with proof of base` inherits the proof of this base only."""

    base: Word | None


@frozen
class LeftOutProof(Tree):
    """After `without`: `proof of P`, or just `proof` for all lemmas and proofs."""

    of: Word | None


@frozen
class Extends(Tree):
    """`extends base, another with proof without left_out except kept`"""

    bases: tuple[Word, ...]
    with_proof: WithProof | None = None
    left_out: tuple[Word | LeftOutProof, ...] = ()
    kept: tuple[Word, ...] = ()

    @property
    def without_proof(self) -> bool:
        return any(isinstance(each, LeftOutProof) and each.of is None for each in self.left_out)


@frozen
class PrivateProofItem(Tree):
    """The line `private proof`."""


@frozen
class SpecHead(Tree):
    name: Word
    extends: Extends | None


@frozen
class ComponentLine(Tree):
    """`Client = Node`: what a name of a component stands for."""

    name: Word
    value: ExprTree


@frozen
class ComponentItem(Tree):
    """`component name of file`, where `file` names a file in the same way as a base."""

    name: Word
    file: Word
    lines: tuple[ComponentLine, ...] = ()


@frozen
class SortItem(Tree):
    name: Word


@frozen
class OrderItem(Tree):
    name: Word
    from_zero: bool = False


@frozen
class QuorumItem(Tree):
    """`quorum Q of S meets P, R`; `meets` is empty if it is missing."""

    name: Word
    of: Word
    meets: tuple[Word, ...] = ()


@frozen
class EnumItem(Tree):
    """`enum Phase = idle, waiting(since: Time)`. `fields` has those of each value, or is empty if none has any."""

    name: Word
    values: tuple[Word, ...]
    fields: tuple[tuple[Parameter, ...], ...] = ()
    is_ordered: bool = False


@frozen
class TypeItem(Tree):
    """`type Name = T`, or with several members the union `type Name = A | B`."""

    name: Word
    members: tuple[TypeTree, ...]


@frozen
class RecordItem(Tree):
    name: Word
    fields: tuple[Parameter, ...]


@frozen
class MessageItem(Tree):
    """`message M(f: T) from R to S`; the parentheses are optional."""

    name: Word
    fields: tuple[Parameter, ...]
    sender: Word | None
    receiver: Word | None


@frozen
class NetworkItem(Tree):
    """`network lossy, reordering`. With `for Request, Reply`, it carries only these `messages`."""

    flags: tuple[Word, ...]
    messages: tuple[Word, ...] = ()


@frozen
class ConstantItem(Tree):
    name: Word
    type: TypeTree


@frozen
class VariableItem(Tree):
    """`state`/`shared`/`durable`/`volatile`/`ghost x: T = e`; `initial` is None for `= any`."""

    kind: Literal["state", "shared", "durable", "volatile", "ghost"]
    name: Word
    type: TypeTree
    initial: ExprTree | None = None


@frozen
class InitiallyItem(Tree):
    """`initially`, with formulas that are true in the initial states, and the messages that are in transit there."""

    name: Word | None
    clauses: tuple[ExprTree, ...]
    sends: tuple[SendStatement | ForallStatement, ...]


@frozen
class ActionItem(Tree):
    """A step, a process, or a procedure, which can have the type of a `result`.

    `owner` is the qualifier of the component that the step belongs to. A replacement keeps it.
    """

    kind: Literal["action", "timeout", "procedure", "process"]
    name: Word
    parameters: tuple[Binding, ...]
    body: tuple[StatementTree, ...]
    owner: str = ""
    result: TypeTree | None = None


@frozen
class HandlerItem(Tree):
    """`on M(m)`; `parameter` is None for `on M`. `owner` is as in `ActionItem`."""

    message: Word
    parameter: Word | None
    body: tuple[StatementTree, ...]
    owner: str = ""


@frozen
class DefineItem(Tree):
    """`define f(x in D): result = body`. A recursive definition has a line `decreases measure` below it.

    One that `is_constant` stands for a bound constant of a component, so it must not read the state.
    """

    name: Word
    parameters: tuple[Binding, ...]
    body: ExprTree
    result: TypeTree | None = None
    measure: ExprTree | None = None
    is_constant: bool = False


@frozen
class FaultItem(Tree):
    """`fault stop where e`, a member of a role."""

    kind: Word
    where: ExprTree | None


@frozen
class GuardItem(Tree):
    """`require e except a, on M`, a guard of the steps of a role. Each exception has the words of a step's name."""

    condition: ExprTree
    exceptions: tuple[tuple[Word, ...], ...]


@frozen
class ExtendItem(Tree):
    """`extend action a(x)` or `extend on M(m)`. `names` renames the parameters by position, if it is not empty."""

    kind: Literal["action", "timeout", "procedure", "on"]
    name: Word
    names: tuple[Word, ...]
    body: tuple[StatementTree, ...]


@frozen
class BufferedItem(Tree):
    """`buffered a, b`, a member of a role."""

    fields: tuple[Word, ...]


@frozen
class WaitItem(Tree):
    """`send M after sync where e`, a member of a role."""

    message: Word
    where: ExprTree | None


@frozen
class RoleItem(Tree):
    """The declaration of a role. A `single` role has one node.

    `members` contains replacements and extensions only until the spec is merged with its bases.
    """

    name: Word
    members: tuple[RoleDeclaration | ReplaceItem, ...] = ()
    single: bool = False


@frozen
class AfterItem(Tree):
    """`after action(p, q)`, `after Role.action(self_name, …)` or `after Role.on M(node, m)`: ghost updates.

    `target` has the words of the action's name (`prepare`; `Server`, `become_leader`; `Server`, `on`, `Vote`). `names`
    renames the action's parameters by position (in a role, the node is the first). If it is empty, they keep their
    names, and the node is `self`.
    """

    target: tuple[Word, ...]
    names: tuple[Word, ...]
    body: tuple[StatementTree, ...]


@frozen
class FairItem(Tree):
    """`fair Server.on Vote(s, m) where e`, the fairness of a step that is declared elsewhere.

    `target` and `names` are as in `AfterItem`. The name of a generated step, such as `lose Vote`, is a single word.
    """

    strong: bool
    target: tuple[Word, ...]
    names: tuple[Word, ...]
    where: ExprTree | None


@frozen
class StepPattern(Tree):
    """`Server.on Vote(s, _)`. `target` is as in `FairItem`; `arguments` is None if there are no parentheses.

    `(receive(p) where e)` means a part of these steps.
    """

    target: tuple[Word, ...]
    arguments: tuple[ExprTree, ...] | None
    where: ExprTree | None = None


@frozen
class FairChoiceItem(Tree):
    """`forall bindings where condition: fair any a(p, _) or b(p) where e`: one condition for each binding."""

    strong: bool
    steps: tuple[StepPattern, ...]
    where: ExprTree | None
    bindings: tuple[Binding, ...] = ()
    condition: ExprTree | None = None


@frozen
class PropertyItem(Tree):
    """A property with its clauses, one for each line. `name` is None for an unnamed `assume` or `terminal`."""

    kind: Literal["invariant", "lemma", "step", "reachable", "terminal", "assume"]
    name: Word | None
    clauses: tuple[ExprTree, ...]
    explicit: bool = False


@frozen
class TemporalClause(Tree):
    """`forall bindings where conditions: initially P: premise leads to goal`. Other operators have no premise."""

    operator: Literal["leads to", "eventually", "always eventually", "eventually always", "always"]
    premise: ExprTree | None
    goal: ExprTree
    bindings: tuple[Binding, ...] = ()
    conditions: tuple[ExprTree, ...] = ()
    initially: tuple[ExprTree, ...] = ()


@frozen
class AssumingLine(Tree):
    """`assuming condition`"""

    condition: ExprTree


@frozen
class AssumingNoLine(Tree):
    """`assuming no Server.crash`; `step` is as in `FairItem`."""

    step: tuple[Word, ...]


@frozen
class AssumingSlowLine(Tree):
    """`assuming slow timeouts`, or `assuming slow Server.campaign(s) requiring e` with a step as in `FairItem`."""

    step: tuple[Word, ...]
    names: tuple[Word, ...] | None
    condition: ExprTree | None


@frozen
class AssumingRecurringLine(Tree):
    """`assuming forall bindings: always eventually goal`"""

    clause: TemporalClause


@frozen
class LivenessItem(Tree):
    name: Word
    lines: tuple[TemporalClause | AssumingLine | AssumingNoLine | AssumingSlowLine | AssumingRecurringLine, ...]


@frozen
class MappingLine(Tree):
    """`x = e` or `Role.field = e`: what a name of the abstract spec stands for."""

    target: tuple[Word, ...]
    value: ExprTree


@frozen
class RefinementItem(Tree):
    """`refinement Name of abstract`, where `abstract` names a file in the same way as a base."""

    name: Word
    abstract: Word
    lines: tuple[MappingLine, ...] = ()


@frozen
class Choices(Tree):
    """`{x in D, y in E | condition}`, a set of pairs in a `decreases` line."""

    bindings: tuple[Binding, ...]
    condition: ExprTree


@frozen
class DecreasesLine(Tree):
    """`decreases SET, SET`"""

    sets: tuple[ExprTree | Choices, ...]


@frozen
class WhileLine(Tree):
    """`while condition`"""

    condition: ExprTree


@frozen
class LeastLine(Tree):
    """`least m, n in SET by R(m, n)`"""

    binding: Binding
    order: ExprTree


@frozen
class ByStrongLine(Tree):
    """`by strong step(arguments) from property`"""

    step: tuple[Word, ...]
    arguments: tuple[ExprTree, ...]
    source: Word


type RankingLine = DecreasesLine | WhileLine | LeastLine | ByStrongLine


@frozen
class Premise(Tree):
    """A name after `from`: `Descent`, or `Descent(u, _)` for an instance of it."""

    name: Word
    arguments: tuple[ExprTree, ...] | None


@frozen
class FoldedItem(Tree):
    """`folded lacks, Server.agrees`"""

    names: tuple[Word, ...]


EVERY_STEP = "every step"
"""The only word in the `step` of a proof `by every step`."""


@frozen
class ProofItem(Tree):
    """`proof P from A, B`, or `proof P by Role.step from A, B`. `step` has the words of the step's name.

    `names` renames the parameters of the step, as in an `AfterItem`. `unfolded` and `induction` have the names after
    `unfolding` and `induction on`. The proof of a liveness property consists of the lines in `ranking`.
    """

    name: Word
    step: tuple[Word, ...]
    premises: tuple[Premise, ...]
    ranking: tuple[RankingLine, ...] = ()
    names: tuple[Word, ...] = ()
    unfolded: tuple[Word, ...] = ()
    induction: tuple[Word, ...] = ()


@frozen
class Setting(Tree):
    """`Acceptor = 3`, `N = 3`. The right side is an expression; in `Quorum = majority` it is a Name."""

    name: Word
    value: ExprTree


@frozen
class QuorumOfSize(Tree):
    """`Quorum = 2 of Acceptor`: all sets with this number of elements. Also for constants."""

    name: Word
    size: ExprTree
    of: Word


@frozen
class QuorumListed(Tree):
    """`Quorum = {a0, a1}, {a1, a2}`, where elements of an order are numbers; or one set as the value of a constant."""

    name: Word
    members: tuple[tuple[Word, ...], ...]


@frozen
class Limit(Tree):
    """`crashes <= 1`"""

    name: Word
    value: int


@frozen
class ExpectLine(Tree):
    """`expect states 3921`, `expect violated P after 12 steps`, `expect violated P by hunt`, `expect unreachable R`."""

    kind: Literal["states", "states up to symmetry", "violated", "hunted", "unreachable"]
    name: Word | None
    number: int | None


@frozen
class CheckLine(Tree):
    """`check P, Q`: only these properties. `check without lemmas` has no names."""

    names: tuple[Word, ...]


@frozen
class AllowDeadlock(Tree):
    """`allow deadlock`"""


@frozen
class AllowUncheckedErrors(Tree):
    """`allow unchecked errors`"""


@frozen
class ConstraintLine(Tree):
    """`constraint condition`, a state constraint."""

    condition: ExprTree


@frozen
class ViewLine(Tree):
    """`view a, b`: states with the same values of these count as one."""

    values: tuple[ExprTree, ...]


@frozen
class ViewWithoutLine(Tree):
    """`view without x, Server.log`: states that differ only in these variables count as one."""

    variables: tuple[ExprTree, ...]


@frozen
class EngineLine(Tree):
    """`engine NAME`"""

    name: Word


@frozen
class StepLine(Tree):
    """A step of a scenario, by its name in reports. It must be possible, unless it `is_blocked`."""

    step: str
    is_blocked: bool


@frozen
class AssertLine(Tree):
    """`assert condition` in a scenario."""

    condition: ExprTree


@frozen
class ScenarioBlock(Tree):
    """`scenario NAME` with its lines."""

    name: Word
    lines: tuple[StepLine | AssertLine, ...]


type InstanceLine = (
    Setting | QuorumOfSize | QuorumListed | Limit | ExpectLine | CheckLine | AllowDeadlock | ConstraintLine | EngineLine
    | ViewLine | ViewWithoutLine | AllowUncheckedErrors | ScenarioBlock
)  # fmt: skip


@frozen
class InstanceItem(Tree):
    name: Word
    lines: tuple[InstanceLine, ...] = ()


@frozen
class ReplaceItem(Tree):
    """`replace DECLARATION`, which replaces the inherited declaration of the same name."""

    item: Declaration | RoleDeclaration


@frozen
class DeprecatedItem(Tree):
    """`deprecated` before a lemma, a definition or a proof, which counts only where its name is used."""

    item: PropertyItem | DefineItem | ProofItem | ReplaceItem


@frozen
class FormerNameItem(Tree):
    """`deprecated Former = Present`, for a property that has a new name."""

    name: Word
    present: Word


type RoleDeclaration = (
    VariableItem | HandlerItem | ActionItem | DefineItem | FaultItem | BufferedItem | WaitItem | GuardItem | ExtendItem
)
type Declaration = (
    SpecHead | SortItem | OrderItem | QuorumItem | EnumItem | RecordItem | MessageItem | NetworkItem | ConstantItem
    | VariableItem | ActionItem | DefineItem | RoleItem | AfterItem | FairItem | PropertyItem | LivenessItem | ProofItem
    | InstanceItem | ReplaceItem | ExtendItem | InitiallyItem | FairChoiceItem | RefinementItem | FoldedItem
    | PrivateProofItem | TypeItem | DeprecatedItem | FormerNameItem | ComponentItem
)  # fmt: skip


@frozen
class Component:
    """One use of a spec as a component.

    `alone` is that spec, merged with its bases. `qualified` has the declarations that it adds, under their new names.
    """

    item: ComponentItem
    alone: File
    qualified: File


@frozen
class File:
    """A parsed file with its items in order. `broken` has the identifiers in the parts that could not be parsed.

    After composition, `bases` has the files that it extends, the nearest first, and then those of its `components`.
    `sees` is `VisibleNames.sees`.
    """

    source: Source
    items: tuple[Declaration, ...]
    broken: frozenset[str] = frozenset()
    bases: tuple[Source, ...] = ()
    sees: Callable[[Span, str], bool] | None = field(default=None, compare=False, repr=False)
    components: tuple[Component, ...] = ()

    @property
    def head(self) -> SpecHead | None:
        return next((item for item in self.items if isinstance(item, SpecHead)), None)


def walk(tree: object) -> Iterator[Tree]:
    """All trees in a tree or a tuple of trees, including the tree itself. Does not recurse."""
    todo: list[object] = [tree]
    while todo:
        node = todo.pop()
        if isinstance(node, tuple):
            todo.extend(node)
        elif isinstance(node, Tree):
            yield node
            todo.extend(vars(node).values())
