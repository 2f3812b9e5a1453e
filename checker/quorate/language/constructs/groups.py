"""The constructs of the typed form, in the groups of which allowlists are made.

A new operation joins `TOTAL` or `PARTIAL` if it keeps their contract. Any other new construct gets a group of its own,
and each engine and analysis adds this group to its list when it handles it. So does an operation that counts elements,
or uses their order: the analyses of orders know those that exist by name.
"""

from quorate.bounds import Constraint, Limit
from quorate.language import ir
from quorate.language.constructs.allowlist import constructs_of

TYPES = (
    constructs_of((ir.Bool, ir.Int))
    | constructs_of(ir.Range, "low high")
    | constructs_of((ir.Sort, ir.Order, ir.Quorum, ir.Enum, ir.Record), "name")
    | constructs_of((ir.Option, ir.Set), "item")
    | constructs_of(ir.Map, "key value")
    | constructs_of(ir.Entry, "name key value complete")
    | constructs_of(ir.Seq, "index item")
)

TOTAL = (
    constructs_of(ir.Const, "value")
    | constructs_of(ir.NoneValue)
    | constructs_of((ir.Lift, ir.Not, ir.Size, ir.Length), "operand")
    | constructs_of(ir.FieldOf, "operand field")
    | constructs_of(ir.WithField, "operand field value")
    | constructs_of(ir.Construct, "fields")
    | constructs_of(ir.SetLiteral, "items")
    | constructs_of(ir.SizeOf, "of")
    | constructs_of(ir.Interval, "low high")
    | constructs_of(ir.Binary, "left right", operator="<=> == != < <= > >= + - *")
    | constructs_of(ir.Binary, operator="in subset union intersect minus")
)
"""Functions of their operands that are always defined. They evaluate all operands, read nothing else, bind no name, and
treat all elements of a sort alike."""

PARTIAL = (
    constructs_of((ir.Unwrap, ir.Next, ir.Previous, ir.Subsets), "operand")
    | constructs_of(ir.Unwrap, ignored="assertion")
    | constructs_of(ir.At, "operand key")
    | constructs_of(ir.WithAt, "operand key value")
    | constructs_of(ir.SeqLiteral, "items")
    | constructs_of(ir.Append, "operand item")
    | constructs_of(ir.Prefix, "operand end")
    | constructs_of(ir.Suffix, "operand start")
    | constructs_of(ir.Concat, "left right")
    | constructs_of(ir.Divide, "left right", operator="/ %")
)
"""Like `TOTAL`, but undefined for some operands. Only `Next` and those that make a sequence can disable a step."""

CONTROL = (
    constructs_of(ir.Binder, "name uid type domain sparse")
    | constructs_of(ir.Local, "name uid")
    | constructs_of(ir.Read, "name")
    | constructs_of(ir.Old, "operand")
    | constructs_of(ir.Call, "name arguments")
    | constructs_of(ir.LetIn, "binder value body")
    | constructs_of((ir.And, ir.Or), "items")
    | constructs_of(ir.Binary, operator="=>")
    | constructs_of(ir.If, "condition then otherwise")
    | constructs_of(ir.Quantified, "binders where body", kind="forall exists")
    | constructs_of(ir.SetOf, "binders where item")
    | constructs_of(ir.MapOf, "binder body")
    | constructs_of(ir.Extreme, "binder where key", kind="max min")
    | constructs_of(ir.Fold, "binders initial where body chained", kind="fold sum for forall")
    | constructs_of(ir.Closure, "binder successors")
    | constructs_of(ir.Recursive, "arguments binders measure body")
    | constructs_of(ir.Recur, "arguments limit")
)
"""Expressions that bind or read names, or decide which of their operands are evaluated."""

CHOOSE = constructs_of(ir.First, "operand")
"""Like `PARTIAL`, but it uses the order of elements, also of those of a sort
(`first_elements.sorts_ordered_by_choose`).
"""

EXPRESSIONS = TYPES | TOTAL | PARTIAL | CHOOSE | CONTROL

STATEMENTS = (
    constructs_of(ir.Require, "condition")
    | constructs_of(ir.Within, "condition bound")
    | constructs_of(Limit, "name most")
    | constructs_of(Constraint, "text")
    | constructs_of(ir.Let, "binder value")
    | constructs_of(ir.Pick, "binder where")
    | constructs_of(ir.Assign, "variable value")
    | constructs_of(ir.Choice, "branches otherwise")
    | constructs_of(ir.Invoke, "procedure arguments")
)

PLAIN_DECLARATIONS = (
    constructs_of(ir.Spec, "sorts orders quorums enums records roles constants variables initially")
    | constructs_of(ir.Spec, "actions procedures definitions properties", ignored="source bases instances")
    | constructs_of(ir.Spec, ignored="liveness refinements proofs step_proofs rankings folded")
    | constructs_of(ir.SortDecl, "single")
    | constructs_of(ir.OrderDecl, "from_zero")
    | constructs_of(ir.QuorumDecl, "of meets")
    | constructs_of(ir.EnumDecl, "values")
    | constructs_of(ir.RecordDecl, "fields")
    | constructs_of(ir.UnionDecl, "fields cases untagged")
    | constructs_of((ir.RoleDecl, ir.ConstantDecl), "type")
    | constructs_of(ir.VariableDecl, "type initial role", kind="state durable volatile")
    | constructs_of(ir.ActionDecl, "role parameters body", kind="action timeout", ignored="fairness")
    | constructs_of(ir.ProcedureDecl, "parameters body")
    | constructs_of(ir.DefinitionDecl, "parameters type body")
    | constructs_of(ir.Property, "clauses", kind="assume")
)
"""The declarations of a system, without ghost state, claims and instances."""

DECLARATIONS = (
    PLAIN_DECLARATIONS
    | constructs_of(ir.VariableDecl, kind="ghost limit")
    | constructs_of(ir.ActionDecl, "ghost_updates")
    | constructs_of(ir.Property, "asserted", kind="invariant lemma step reachable terminal", ignored="explicit")
    | constructs_of(ir.InstanceDecl, "sizes quorums constants limits constraints")
    | constructs_of(
        ir.InstanceDecl, ignored="expected only implied_deadlock allow_deadlock allow_unchecked_errors engine view"
    )
    | constructs_of(ir.Majorities)
    | constructs_of(ir.OfSize, "size")
    | constructs_of(ir.Listed, "members")
    | constructs_of(ir.Entries, "items")
)
"""The declarations that a search for safety needs. A refinement is checked by the properties that it generates."""

CORE = EXPRESSIONS | STATEMENTS | DECLARATIONS
"""A spec without messages, faults and liveness."""

SENT = (
    constructs_of(ir.Spec, "messages network other_networks")
    | constructs_of(ir.MessageDecl, "fields sender receiver")
    | constructs_of(ir.Message, "name")
    | constructs_of(ir.Network, "lossy breaking abstract messages", kind="set", ignored="fair by_kind")
    | constructs_of(ir.VariableDecl, "message", kind="sent")
    | constructs_of(ir.ActionDecl, "message", kind="on lose")
    | constructs_of(ir.SentMatch, "messages fields")
    | constructs_of(ir.Send, "variable value")
    | constructs_of(ir.IdleStep, "items action")
)
"""Messages, their handlers, and the set of all that were sent. On this set, a loss is a step that changes nothing."""

IN_TRANSIT = (
    constructs_of(ir.Network, kind="bag fifo")
    | constructs_of(ir.VariableDecl, kind="flying channels")
    | constructs_of(ir.Bag, "item")
    | constructs_of(ir.Queue, "kinds")
    | constructs_of((ir.BagWith, ir.BagWithout), "bag message")
    | constructs_of(ir.BagWithAll, "bag messages")
    | constructs_of(ir.BagItems, "bag")
    | constructs_of(ir.InTransit, "store fields")
    | constructs_of(ir.Ahead, "first second")
    | constructs_of(ir.Positions, "messages")
    | constructs_of(ir.Heads, "channels kind receiver")
    | constructs_of(ir.Enqueue, "queue message")
    | constructs_of(ir.Dequeue, "queue")
    | constructs_of(ir.QueueLength, "operand")
    | constructs_of(ir.Empty)
)
"""Bags and queues of messages."""

ROUNDS = constructs_of(ir.Network, "synchronous") | constructs_of(ir.VariableDecl, kind="moved")
"""A synchronous network."""

FAULTS = constructs_of(ir.VariableDecl, kind="fault cut")
FAULTS |= constructs_of(ir.ActionDecl, "one_at_a_time is_fault", kind="crash stop lie partition heal")
"""Faults of nodes, links and calls."""

DISKS = constructs_of(ir.VariableDecl, "copy_of", kind="synced queued") | constructs_of(ir.ActionDecl, "interrupts")
"""Buffered fields, messages that wait for a sync, and crashes within a step."""

LIVENESS = (
    constructs_of(ir.Spec, "liveness")
    | constructs_of(ir.Liveness, "clauses assumed excluded assumed_of_steps recurring slow unawaited")
    | constructs_of(ir.SlowStep, "action condition")
    | constructs_of(ir.Recurrence, "binders goal taken")
    | constructs_of(
        ir.LeadsTo, "binders premise goal initially taken trigger", form="eventually, eventually always, always"
    )
    | constructs_of(ir.StepMatch, "action where condition")
    | constructs_of(ir.ActionDecl, "fairness")
    | constructs_of(ir.Fairness, "where choice also_weak outcome more of_recurrence", strength="weak strong")
    | constructs_of(ir.FairChoice, "actions parameters number")
    | constructs_of(ir.Network, "fair by_kind")
    | constructs_of(ir.VariableDecl, kind="observer")
)
"""Liveness properties and fairness. A list without this group ignores them."""
