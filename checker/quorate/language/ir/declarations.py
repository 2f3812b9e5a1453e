"""The declarations of the typed form: variables, actions, properties and instances, and the `Spec` that has them."""

from collections.abc import Collection
from dataclasses import field, replace
from typing import Literal, get_args

from quorate.language.ir.expressions import Binder, Expr, Type
from quorate.language.ir.origins import HasOrigin, Origin
from quorate.language.ir.processes import CalledProcedure, Process, ProcessStep
from quorate.language.ir.statements import Let, Pick, Require, Statement
from quorate.source import POSITION, Diagnostic, Source, Span
from quorate.support.frozen import frozen


@frozen
class Declared:
    name: str
    span: Span = field(compare=False, repr=False)


@frozen
class SortDecl(Declared):
    """The declaration of a sort. That of a `single` role has one element, which is a `Const`."""

    single: bool = False


@frozen
class OrderDecl(Declared):
    """The declaration of an order.

    `from_zero`: the order has a least element, with the literal `zero`.
    """

    from_zero: bool


@frozen
class QuorumDecl(Declared):
    """A family of sets of elements of `of`, a Sort or Order. Each intersects every quorum of each family in `meets`."""

    of: Type
    meets: tuple[str, ...]


@frozen
class EnumDecl(Declared):
    values: tuple[str, ...]


@frozen
class RecordDecl(Declared):
    fields: tuple[tuple[str, Type], ...]


@frozen
class UnionDecl(RecordDecl):
    """An `enum` whose cases have fields. Its first field is the case, a value of a generated enum.

    The other fields are options, which are none unless the case has them. `cases` has the declared fields of each case.
    `untagged`: it is written `type U = A | B`. This affects only how its values are written.
    """

    cases: tuple[tuple[tuple[str, Type], ...], ...]
    untagged: bool = False

    @property
    def members(self) -> dict[str, Type]:
        """The members of a union of types. Each has a case with one field, both of this name."""
        return dict(only for (only,) in self.cases) if self.untagged else {}


@frozen
class MessageDecl(Declared):
    """A kind of messages. `sender` and `receiver` are types of nodes, or None if the declaration has none.

    A message value has the fields in `layout`: the declared ones, then `from`, then `to`.
    """

    fields: tuple[tuple[str, Type], ...]
    sender: Type | None
    receiver: Type | None

    @property
    def layout(self) -> tuple[tuple[str, Type], ...]:
        ends = (("from", self.sender), ("to", self.receiver))
        return self.fields + tuple((name, type_) for name, type_ in ends if type_ is not None)


@frozen
class Network:
    """The properties of a network. It carries the kinds in `messages`, or if there are none, all other kinds.

    * `kind` is `set`: a message can be received at any time, any number of times, or never. `bag`: each message is
      received at most once, in any order. `fifo`: messages from one node to another are received in order. `round`: the
      bag of a synchronous network as proofs see it, without the number of copies of a message.
    * `lossy`: a message in a bag, or at the head of a queue, can be lost.
    * `breaking`: a crash empties all queues to and from the node.
    * `synchronous`: nodes proceed in rounds. A message is lost only if its sender stops in the round.
    * `abstract`: the network allows more behaviours than the declared one.
    * `fair`: a message that is sent again and again is not lost each time. Only liveness and `taken` depend on it.
    * `by_kind`: neither are the messages of a kind that one node keeps sending to another, even if they differ.
    """

    kind: Literal["set", "bag", "fifo", "round"]
    lossy: bool
    span: Span | None = field(compare=False, repr=False, default=None)
    breaking: bool = False
    synchronous: bool = False
    abstract: bool = field(compare=False, default=False)
    fair: bool = False
    messages: tuple[str, ...] = ()
    by_kind: bool = False


@frozen
class ConstantDecl(Declared, HasOrigin):
    type: Type


DeclaredKind = Literal["state", "durable", "volatile", "ghost"]
MessagesKind = Literal["sent", "flying", "channels"]
NetworkKind = Literal[MessagesKind, "cut", "moved"]


@frozen
class VariableDecl(Declared, HasOrigin):
    """A state variable. If `initial` is None, it starts with any value of its type.

    A role's field `f` is the variable `Role.f`, a map from the role's nodes. The other kinds are generated:

    * `sent`: the set of all messages of the kind `message` sent so far
    * `flying`: the bag of those in transit; a set in proofs about rounds, and with fair-lossy links that duplicate
    * `channels`: for each sender and receiver, the queue between them
    * `cut`: for each sender, the receivers that it does not reach because of one kind of fault
    * `moved`: for each node of a role, whether it has taken its action in this round
    * `fault`: for each node of a role, whether it has stopped, or whether it has connections from before its crash
    * `limit`: the number of steps so far of a kind that the instance limits
    * `synced`: for each node of a role, the value on its disk of the buffered field `copy_of`
    * `queued`: for each node of a role, its messages that wait for a sync; without a role, the queues of those that
      wait for new connections
    * `observer`: a name that a liveness clause binds, or what it remembers about steps (`language.passes.observers`)
    """

    type: Type
    initial: Expr | None
    kind: Literal[DeclaredKind, NetworkKind, "fault", "limit", "synced", "queued", "observer"]
    role: str | None = None
    message: str | None = None
    copy_of: str | None = None

    @property
    def short_name(self) -> str:
        """The name without that of its role."""
        return self.name if self.role is None else self.name.removeprefix(f"{self.role}.")

    @property
    def is_system_state(self) -> bool:
        """Whether a step that changes this variable *changes the state*, as `taken` and constraints need it."""
        is_added = self.origin in (Origin.FAULTS_END, Origin.SLOWING, Origin.TURNS)
        return self.kind not in ("ghost", "limit") and not is_added

    @property
    def holds_messages(self) -> bool:
        return self.kind in get_args(MessagesKind)

    @property
    def is_network_state(self) -> bool:
        return self.kind in get_args(NetworkKind)


@frozen
class FairChoice:
    """Several actions, by qualified name, whose steps count as one for fairness: any of them is enough.

    They do so for each value of some parameters. `parameters` has their positions in the action that has this value.
    `number` distinguishes choices between the same actions.
    """

    actions: tuple[str, ...]
    parameters: tuple[int, ...]
    number: int = 0


@frozen
class Fairness:
    """The fairness of an action, separately for each choice of its parameters, unless it is part of a `choice`.

    * `weak`: if the action stays enabled from some point on, it is eventually taken.
    * `strong`: if it is enabled infinitely often, it is taken infinitely often.

    Every outcome of a `Pick` counts as taken. A step that changes no state except ghosts counts neither as enabled nor
    as taken, and neither does one from a state in which `where` is false. `where` is a formula over the parameters and
    the state before the step; it may be undefined if the guards are false.

    `also_weak`: in addition, the action is weakly fair without `where`, because a synchronous round waits for it.

    `more` has further conditions on the action, each of a choice. In a choice, only the steps that satisfy `outcome`
    count, which is a formula with `Old`. `of_recurrence` marks the actions that `language.passes.recurrences` adds.
    """

    strength: Literal["weak", "strong"]
    where: Expr | None
    span: Span = field(compare=False, repr=False)
    choice: FairChoice | None = None
    also_weak: bool = False
    outcome: Expr | None = None
    more: tuple[Fairness, ...] = ()
    of_recurrence: bool = False


@frozen
class ActionDecl(Declared, HasOrigin):
    """A family of atomic steps, one for each choice of the parameters.

    In an action of a role, the first parameter is the node, named `self`. In a handler (`on`) and a loss (`lose`), the
    last one is the message. `qualified` is the unique name, which reports show: `prepare`, `Acceptor.on Prepare`,
    `Acceptor.crash`, `Acceptor.stop`, `Acceptor.lie Promise`, `lose Prepare`.

    `ghost_updates` are `Let`, `Assign` and `Choice`. They run after the body and cannot disable the
    step. In them, a step past the end of an order is an undefined operation.

    `fairness` is None if the action need never be taken. Only liveness properties depend on it.

    A crash or stop within a step, such as `Acceptor.crash in Prepare`, has the parameters of this step, and its kind
    in `interrupts`. An `action` with a `message` sends one that has waited for a sync, which is its last parameter.

    `one_at_a_time` marks a lie in rounds or queues if only handlers use its kind, and those that share its queues.
    `is_fault` marks the `timeout` of a call.
    """

    kind: Literal["action", "timeout", "on", "crash", "stop", "lie", "lose", "partition", "heal"]
    role: str | None
    parameters: tuple[Binder, ...]
    body: tuple[Statement, ...]
    message: str | None = None
    ghost_updates: tuple[Statement, ...] = ()
    fairness: Fairness | None = None
    interrupts: str | None = None
    one_at_a_time: bool = False
    within: str | None = field(default=None, compare=False, repr=False, metadata=POSITION)
    """The step that a crash or stop interrupts."""
    is_fault: bool = False
    process_step: ProcessStep | None = field(default=None, compare=False, repr=False, metadata=POSITION)

    @property
    def is_handler(self) -> bool:
        """Whether the step is a handler, or a crash within one."""
        return (self.interrupts or self.kind) == "on"

    @property
    def takes_message(self) -> bool:
        """Whether the step takes the message in its last parameter from the network."""
        return self.is_handler or self.kind == "lose"

    @property
    def sends_queued_message(self) -> bool:
        """Whether the step sends the message in its last parameter, which has waited for a sync."""
        return self.kind == "action" and self.message is not None

    @property
    def prevents_deadlock(self) -> bool:
        """Whether a state in which the step is enabled is not a deadlock. Faults may never happen, so they do not."""
        is_own = self.kind in ("action", "timeout", "on", "heal") and not self.is_fault
        return is_own or self.origin is Origin.DUE_FAULT

    @property
    def may_be_fair(self) -> bool:
        """Whether the step is not a fault, which may happen but never has to."""
        return self.kind not in ("crash", "stop", "lie", "lose", "partition") and not self.is_fault

    @property
    def fairness_conditions(self) -> tuple[Fairness, ...]:
        """Its `fairness` as single conditions."""
        return () if self.fairness is None else (replace(self.fairness, more=()), *self.fairness.more)

    @property
    def is_fair_alone(self) -> bool:
        """Whether each choice of the parameters is fair by itself."""
        return self.fairness is not None and self.fairness.choice is None

    @property
    def fair_parameters(self) -> tuple[Binder, ...]:
        """The parameters for each value of which the action is fair."""
        choice = None if self.fairness is None else self.fairness.choice
        return self.parameters if choice is None else tuple(self.parameters[i] for i in choice.parameters)

    @property
    def family_name(self) -> str:
        """The name by which a spec refers to the action: `Acceptor.crash` includes the crashes within steps."""
        if self.interrupts:
            return f"{self.role}.{self.kind}"
        return self.qualified if self.process_step is None else self.process_step.name

    @property
    def label(self) -> str:
        """The name without that of its role."""
        return f"{self.kind} {self.message}" if self.kind in ("on", "lose", "lie") else self.name

    @property
    def qualified(self) -> str:
        return f"{self.role}.{self.label}" if self.role else self.label


@frozen
class ProcedureDecl(Declared):
    parameters: tuple[Binder, ...]
    body: tuple[Statement, ...]


type MapOperation = Literal["has", "at", "with", "key"]


@frozen
class DefinitionDecl(Declared):
    """A named expression; the binders of the parameters have no domain.

    `operation`: it was generated for this operation of sparse maps. The body still has the whole meaning.
    """

    parameters: tuple[Binder, ...]
    type: Type
    body: Expr
    operation: MapOperation | None = field(default=None, compare=False, repr=False, metadata=POSITION)


@frozen
class Property(Declared, HasOrigin):
    """A property. `clauses` are its conjuncts, one for each line.

    invariant, lemma: true in every reachable state. step: true for every step, may use `Old`. reachable: true in some
    reachable state. terminal: a state in which it is true is not a deadlock. assume: a condition on the constants.

    An `explicit` lemma is a hypothesis only of the proofs that name it. An `assert` in ghost updates is a lemma whose
    clause is the ghost variable `asserted`: it starts as true, and the `assert` assigns its condition to it.
    """

    kind: Literal["invariant", "lemma", "step", "reachable", "terminal", "assume"]
    clauses: tuple[Expr, ...]
    explicit: bool = False
    asserted: str | None = None


@frozen
class StepMatch:
    """The steps of an action that change the state, and whose parameters satisfy `where`, which reads no state.

    If `action` is None, these are steps of all actions. They also satisfy `condition`, a formula with `Old`.
    """

    action: str | None
    where: Expr
    condition: Expr | None = None

    def applies_to(self, action: ActionDecl) -> bool:
        return self.action in (None, action.qualified)


@frozen
class LeadsTo:
    """For each choice of the binders: whenever `premise` is true, `goal` is true then or later.

    If `premise` is None, `goal` is true at least once in each run (`eventually`). `always eventually` has the premise
    `true`. The domains of the binders do not depend on the state.

    In the `form` `eventually always`, the goal is true forever from some point on. In the form `always`, it is true in
    each state of each run, fair or not. A step in `taken` counts as reaching the goal, and in these two forms as
    missing it. The clause says nothing about runs in whose first state `initially` is false.

    With a `trigger`, the premise is true only directly after such a step.
    """

    binders: tuple[Binder, ...]
    premise: Expr | None
    goal: Expr
    span: Span = field(compare=False, repr=False)
    form: Literal["eventually", "eventually always", "always"] = "eventually"
    initially: Expr | None = None
    taken: tuple[StepMatch, ...] = ()
    trigger: tuple[StepMatch, ...] = ()


@frozen
class Recurrence:
    """For each choice of the binders: infinitely often, `goal` is true or a step in `taken` happens.

    The domains of the binders do not depend on the state. With such steps, neither does the goal.
    """

    binders: tuple[Binder, ...]
    goal: Expr
    taken: tuple[StepMatch, ...]
    span: Span = field(compare=False, repr=False)


@frozen
class SlowStep:
    """From some point on, the action is enabled only if `condition` is true, and all enabled fair steps are slow."""

    action: str
    condition: Expr | None
    span: Span = field(compare=False, repr=False)


@frozen
class Liveness(Declared):
    """A liveness property: all clauses are true in each fair run that satisfies the assumptions.

    A run satisfies them if from some point on, all formulas in `assumed` are true, and no action in `excluded` is taken
    (by qualified name). A premise can be true before that point. No formula reads ghost state.

    From that point on, the formulas in `assumed_of_steps`, which have `Old`, are true of each step that changes the
    state. The run also satisfies all of `recurring`.

    `slow` disables steps, so it also makes more runs fair. It is therefore not safe to ignore. They do not wait for the
    `unawaited` actions, which are outside of the component that has the property.
    """

    clauses: tuple[LeadsTo, ...]
    assumed: tuple[Expr, ...] = ()
    excluded: tuple[str, ...] = ()
    assumed_of_steps: tuple[Expr, ...] = ()
    recurring: tuple[Recurrence, ...] = ()
    slow: tuple[SlowStep, ...] = ()
    unawaited: tuple[str, ...] = ()

    @property
    def kind(self) -> Literal["liveness"]:
        return "liveness"


@frozen
class RankingSet:
    """The set of all choices of the binders for which `where` holds. It must be finite."""

    binders: tuple[Binder, ...]
    where: Expr | None
    span: Span = field(compare=False, repr=False)


@frozen
class Least:
    """A hint for the solver: some choice for `least`, if there is any, satisfies `order` for every choice of `other`.

    Both have the same domain. `order` must be total and transitive on it.
    """

    least: Binder
    other: Binder
    order: Expr
    span: Span = field(compare=False, repr=False)


@frozen
class StrongStep:
    """Use of strong fairness: the liveness property `source` shows that the action is enabled infinitely often."""

    action: str
    arguments: tuple[Expr, ...]
    source: str
    span: Span = field(compare=False, repr=False)


@frozen
class Ranking(Declared):
    """The proof of one `clause` of the liveness property `name`. Its binders are free in the formulas here.

    From the premise to the goal, `condition` stays true (None: the premise, or `true` for `eventually`), and the sets
    never grow, in lexicographic order by inclusion. No formula reads ghost state.

    `ignored` names the fair steps that the prover has chosen not to use. It is empty in a loaded spec.
    """

    sets: tuple[RankingSet, ...]
    condition: Expr | None = None
    least: tuple[Least, ...] = ()
    strong: StrongStep | None = None
    clause: int = 0
    ignored: tuple[str, ...] = ()


@frozen
class Instantiation:
    """A clause of a premise with values for the names of its leading `forall`s. None leaves a name quantified."""

    premise: str
    clause: int
    arguments: tuple[Expr | None, ...]
    span: Span = field(compare=False, repr=False)


@frozen
class ClauseHints:
    """The hints for one clause of a property. `binders` are those of its leading `forall`s, which `instances` use.

    `induction` has positions in `binders`. The clause may be assumed for values that are lexicographically less there.
    """

    binders: tuple[Binder, ...] = ()
    instances: tuple[Instantiation, ...] = ()
    induction: tuple[int, ...] = ()


@frozen
class Hints:
    """How the solver is to prove a `Proof`. Hints never change what is claimed.

    `clauses` has an entry for each clause of the property, or none at all. Instances can use the `parameters` of the
    step. Of the premises in `instantiated`, the solver gets only instances.
    """

    clauses: tuple[ClauseHints, ...] = ()
    parameters: tuple[Binder, ...] = ()
    instantiated: tuple[str, ...] = ()
    unfolded: tuple[str, ...] = ()


EVERY_STEP = "every step"
"""The `action` of a proof for all actions that have no proof of their own."""


@frozen
class Proof(Declared):
    """The property `name` follows from those in `premises` in the same state.

    With an `action`: this action preserves `name` if the premises are true before it.
    """

    premises: tuple[str, ...]
    action: str = ""
    hints: Hints = Hints()


@frozen
class Majorities:
    """All minimal majorities."""


@frozen
class OfSize:
    """All subsets with exactly this number of elements."""

    size: Expr


@frozen
class Listed:
    """The listed subsets, by the positions of their elements."""

    members: tuple[tuple[int, ...], ...]


@frozen
class Entries:
    """A map as the value of a constant. Each key must occur exactly once."""

    items: tuple[tuple[Expr, Expr | Entries], ...]
    span: Span = field(compare=False, repr=False)


@frozen
class ExpectStates:
    """`up_to_symmetry`: states that differ only by a renaming of elements count as one."""

    count: int
    span: Span = field(compare=False, repr=False)
    up_to_symmetry: bool = False


@frozen
class ExpectViolated:
    """An `expect violated` line.

    `steps` is None for any number of steps. `name` may be `Deadlock`. `by_hunt`: a hunt is expected to find it.
    """

    name: str
    steps: int | None
    span: Span = field(compare=False, repr=False)
    by_hunt: bool = False


@frozen
class ExpectUnreachable:
    name: str
    span: Span = field(compare=False, repr=False)


type Expected = ExpectStates | ExpectViolated | ExpectUnreachable
EngineName = Literal["auto", "plain", "reduced", "interpreter"]
EngineChoice = Literal[EngineName, "bmc"]
"""The engines that a caller can choose. An instance cannot name `bmc`, which needs a depth."""


@frozen
class View:
    """A search may count two states as one if they differ only in `hidden` variables, and have the same `values`."""

    hidden: tuple[str, ...]
    values: tuple[Expr, ...]
    span: Span = field(compare=False, repr=False)


@frozen
class InstanceDecl(Declared):
    """Sizes of sorts and orders, quorum families, values of constants, limits and expectations.

    A constant that is `OfSize` takes each set of that size in turn. `limits` has the maximum for any of `crashes`,
    `timeouts`, `partitions` and `messages`. `only` has the properties to check, or is None for all. With
    `allow_deadlock`, a state without enabled steps is not an error. A step into a state in which one of the
    `constraints` is false is cut, like a step past the end of an order. One with `Old` is about the step itself.
    """

    sizes: tuple[tuple[str, int], ...]
    quorums: tuple[tuple[str, Majorities | OfSize | Listed], ...]
    constants: tuple[tuple[str, Expr | Entries | OfSize], ...]
    limits: tuple[tuple[str, int], ...]
    expected: tuple[Expected, ...]
    only: tuple[str, ...] | None = None
    allow_deadlock: bool = False
    engine: EngineName | None = None
    constraints: tuple[Expr, ...] = ()
    implied_deadlock: bool = False  # `only` has it because of `check without lemmas` alone
    view: View | None = None  # it changes no run; only `search.check` applies it
    allow_unchecked_errors: bool = False  # freedom from errors is not on the agenda

    @property
    def formulas(self) -> tuple[Expr, ...]:
        """The expressions of the instance that read the state."""
        return (*self.constraints, *(self.view.values if self.view else ()))

    @property
    def names_deadlock(self) -> bool:
        """Whether the instance asks for the deadlock check by its name."""
        return "Deadlock" in (self.only or ()) and not self.implied_deadlock

    @property
    def is_hunted(self) -> bool:
        """Whether the instance is meant for a hunt, and not for an exhaustive search."""
        return any(isinstance(expected, ExpectViolated) and expected.by_hunt for expected in self.expected)

    @property
    def expected_violations(self) -> frozenset[str]:
        """The names after `expect violated`."""
        return frozenset(expected.name for expected in self.expected if isinstance(expected, ExpectViolated))


@frozen
class RoleDecl(Declared):
    """A role. Each element of the sort or order of the same name is a node with its own fields and steps."""

    type: Type
    faults: tuple[tuple[str, Span | None], ...] = field(default=(), compare=False, repr=False, metadata=POSITION)
    """The kind and the condition of each `fault` line, for reports. The actions have their meaning."""


@frozen
class AbstractStep(Declared):
    """A path through the abstract action `name`, about the images before a step (`Old`) and after it.

    A `Let` is a choice that the image after the step determines. `effects` has a formula for each of the `images`: it
    has the value that the path gives it. `ranges` has the conditions of the body that keep a value within its type.
    """

    body: tuple[Let | Pick | Require, ...]
    effects: tuple[Expr, ...]
    ranges: tuple[Expr, ...] = ()


@frozen
class Refinement(Declared):
    """What the properties that a `refinement` generates are made of. Engines need only the properties.

    The first clause of the step property `name` says that the `images` of the abstract variables stay as they are, or
    change by one of the `steps`. Each property `P` of the `abstract` spec that is `inherited` is called `name.P` here.
    `sorts` has the name of each of its sorts and orders, with that of the type that it stands for.
    """

    abstract: Source = field(compare=False, repr=False)
    images: tuple[tuple[str, Expr], ...]
    steps: tuple[AbstractStep, ...]
    inherited: tuple[str, ...]
    sorts: tuple[tuple[str, str], ...] = ()


@frozen
class Spec(Declared):
    """A whole specification, in order of declaration.

    `properties` does not contain `liveness`: an engine that decides properties of states and steps cannot mistake one
    for the other. `claims` has both.

    In an initial state, each variable has its initial value, and the formulas `initially` are true. They are evaluated
    in order, like the items of an `And`.
    """

    source: Source = field(compare=False, repr=False)
    bases: tuple[Source, ...] = field(compare=False, repr=False, metadata=POSITION)  # extended, the nearest first
    sorts: tuple[SortDecl, ...]
    orders: tuple[OrderDecl, ...]
    quorums: tuple[QuorumDecl, ...]
    enums: tuple[EnumDecl, ...]
    records: tuple[RecordDecl, ...]
    messages: tuple[MessageDecl, ...]
    network: Network | None
    roles: tuple[RoleDecl, ...]
    constants: tuple[ConstantDecl, ...]
    variables: tuple[VariableDecl, ...]
    actions: tuple[ActionDecl, ...]
    procedures: tuple[ProcedureDecl, ...]
    definitions: tuple[DefinitionDecl, ...]
    properties: tuple[Property, ...]
    liveness: tuple[Liveness, ...]
    proofs: tuple[Proof, ...]
    step_proofs: tuple[Proof, ...]
    rankings: tuple[Ranking, ...]
    instances: tuple[InstanceDecl, ...]
    refinements: tuple[Refinement, ...] = ()
    initially: tuple[Expr, ...] = ()
    folded: tuple[str, ...] = ()  # definitions whose bodies a `Proof` must ask for
    other_networks: tuple[Network, ...] = ()  # for some kinds; `network` is the default
    oversized: tuple[Diagnostic, ...] = field(default=(), compare=False, repr=False, metadata=POSITION)
    """Where the loaded spec is too large to expand. These are errors only for code that expands it."""
    processes: tuple[Process, ...] = field(default=(), compare=False, repr=False, metadata=POSITION)
    called_procedures: tuple[CalledProcedure, ...] = field(default=(), compare=False, repr=False, metadata=POSITION)

    @property
    def networks(self) -> tuple[Network, ...]:
        return () if self.network is None else (self.network, *self.other_networks)

    def network_of(self, kind: str | None) -> Network:
        """The network that carries a kind of messages."""
        assert self.network is not None and kind is not None
        return next((each for each in self.other_networks if kind in each.messages), self.network)

    @property
    def has_transit(self) -> bool:
        """Whether some network has messages in transit, and not only the set of all sent ones."""
        return any(network.kind != "set" for network in self.networks)

    @property
    def link_variables(self) -> tuple[VariableDecl, ...]:
        """The messages in transit on fair-lossy links that duplicate. Only the spec of the fair runs has them."""
        return tuple(v for v in self.variables if v.kind == "flying" and self.network_of(v.message).kind == "set")

    @property
    def has_abstract_network(self) -> bool:
        return any(network.abstract for network in self.networks)

    @property
    def fixed_sizes(self) -> dict[str, int]:
        """The sizes that all instances have: one node for each single role."""
        return {sort.name: 1 for sort in self.sorts if sort.single}

    @property
    def claims(self) -> tuple[Property | Liveness, ...]:
        """The properties of all kinds, for code that needs only their names, kinds and positions."""
        return (*self.properties, *self.liveness)

    @property
    def provable_claims(self) -> tuple[Property | Liveness, ...]:
        """The properties that a proof is about."""
        return tuple(p for p in self.claims if p.kind in ("invariant", "lemma", "step", "liveness"))

    def without_liveness_properties(self, names: Collection[str]) -> Spec:
        """The spec without the liveness properties of these names, which have no ranking."""
        return replace(self, liveness=tuple(p for p in self.liveness if p.name not in names)) if names else self

    @property
    def has_proof(self) -> bool:
        """Whether the spec is meant to be proved: it has lemmas, proofs or rankings."""
        lemmas = [p for p in self.properties if p.kind == "lemma" and not p.asserted]
        return bool(lemmas or self.proofs or self.step_proofs or self.rankings)
