"""The constructs of the typed form, in the groups of which allowlists are made.

A new operation joins `TOTAL` or `PARTIAL` if it keeps their contract. Any other new construct gets a group of its own,
and each engine and analysis adds this group to its list when it handles it. So does an operation that counts elements,
or uses their order: the analyses of orders know those that exist by name.
"""

from __future__ import annotations

from quorate.bounds import Constraint, Limit
from quorate.language import ir
from quorate.language.constructs.allowlist import named

TYPES = (
    named((ir.Bool, ir.Int))
    | named(ir.Range, "low high")
    | named((ir.Sort, ir.Order, ir.Quorum, ir.Enum, ir.Record), "name")
    | named((ir.Option, ir.Set), "item")
    | named(ir.Map, "key value")
    | named(ir.Entry, "name key value complete")
    | named(ir.Seq, "index item")
)

TOTAL = (
    named(ir.Const, "value")
    | named(ir.NoneValue)
    | named((ir.Lift, ir.Not, ir.Size, ir.Length), "operand")
    | named(ir.FieldOf, "operand field")
    | named(ir.WithField, "operand field value")
    | named(ir.Construct, "fields")
    | named(ir.SetLiteral, "items")
    | named(ir.SizeOf, "of")
    | named(ir.Interval, "low high")
    | named(ir.Binary, "left right", operator="<=> == != < <= > >= + - *")
    | named(ir.Binary, operator="in subset union intersect minus")
)
"""Functions of their operands that are always defined. They evaluate all operands, read nothing else, bind no name, and
treat all elements of a sort alike."""

PARTIAL = (
    named((ir.Unwrap, ir.Next, ir.Previous, ir.Subsets), "operand")
    | named(ir.Unwrap, ignored="assertion")
    | named(ir.At, "operand key")
    | named(ir.WithAt, "operand key value")
    | named(ir.SeqLiteral, "items")
    | named(ir.Append, "operand item")
    | named(ir.Prefix, "operand end")
    | named(ir.Suffix, "operand start")
    | named(ir.Concat, "left right")
    | named(ir.Divide, "left right", operator="/ %")
)
"""Like `TOTAL`, but undefined for some operands. Only `Next` and those that make a sequence can disable a step."""

CONTROL = (
    named(ir.Binder, "name uid type domain sparse")
    | named(ir.Local, "name uid")
    | named(ir.Read, "name")
    | named(ir.Old, "operand")
    | named(ir.Call, "name arguments")
    | named(ir.LetIn, "binder value body")
    | named((ir.And, ir.Or), "items")
    | named(ir.Binary, operator="=>")
    | named(ir.If, "condition then otherwise")
    | named(ir.Quantified, "binders where body", kind="forall exists")
    | named(ir.SetOf, "binders where item")
    | named(ir.MapOf, "binder body")
    | named(ir.Extreme, "binder where key", kind="max min")
    | named(ir.Fold, "binders initial where body chained", kind="fold sum for forall")
    | named(ir.Closure, "binder successors")
    | named(ir.Recursive, "arguments binders measure body")
    | named(ir.Recur, "arguments limit")
)
"""Expressions that bind or read names, or decide which of their operands are evaluated."""

CHOOSE = named(ir.First, "operand")
"""Like `PARTIAL`, but it uses the order of elements, also of those of a sort (`first_elements.ordered_sorts`)."""

EXPRESSIONS = TYPES | TOTAL | PARTIAL | CHOOSE | CONTROL

STATEMENTS = (
    named(ir.Require, "condition")
    | named(ir.Within, "condition bound")
    | named(Limit, "name most")
    | named(Constraint, "text")
    | named(ir.Let, "binder value")
    | named(ir.Pick, "binder where")
    | named(ir.Assign, "variable value")
    | named(ir.Choice, "branches otherwise")
    | named(ir.Invoke, "procedure arguments")
)

PLAIN_DECLARATIONS = (
    named(ir.Spec, "sorts orders quorums enums records roles constants variables initially")
    | named(ir.Spec, "actions procedures definitions properties", ignored="source bases instances")
    | named(ir.Spec, ignored="liveness refinements proofs step_proofs rankings folded")
    | named(ir.SortDecl, "single")
    | named(ir.OrderDecl, "from_zero")
    | named(ir.QuorumDecl, "of meets")
    | named(ir.EnumDecl, "values")
    | named(ir.RecordDecl, "fields")
    | named(ir.UnionDecl, "fields cases untagged")
    | named((ir.RoleDecl, ir.ConstantDecl), "type")
    | named(ir.VariableDecl, "type initial role", kind="state durable volatile")
    | named(ir.ActionDecl, "role parameters body", kind="action timeout", ignored="fairness")
    | named(ir.ProcedureDecl, "parameters body")
    | named(ir.DefinitionDecl, "parameters type body")
    | named(ir.Property, "clauses", kind="assume")
)
"""The declarations of a system, without ghost state, claims and instances."""

DECLARATIONS = (
    PLAIN_DECLARATIONS
    | named(ir.VariableDecl, kind="ghost limit")
    | named(ir.ActionDecl, "ghost_updates")
    | named(ir.Property, "asserted", kind="invariant lemma step reachable terminal", ignored="explicit")
    | named(ir.InstanceDecl, "sizes quorums constants limits constraints")
    | named(ir.InstanceDecl, ignored="expected only implied_deadlock allow_deadlock allow_unchecked_errors engine view")
    | named(ir.Majorities)
    | named(ir.OfSize, "size")
    | named(ir.Listed, "members")
    | named(ir.Entries, "items")
)
"""The declarations that a search for safety needs. A refinement is checked by the properties that it generates."""

CORE = EXPRESSIONS | STATEMENTS | DECLARATIONS
"""A spec without messages, faults and liveness."""

SENT = (
    named(ir.Spec, "messages network other_networks")
    | named(ir.MessageDecl, "fields sender receiver")
    | named(ir.Message, "name")
    | named(ir.Network, "lossy breaking abstract messages", kind="set", ignored="fair")
    | named(ir.VariableDecl, "message", kind="sent")
    | named(ir.ActionDecl, "message", kind="on lose")
    | named(ir.SentMatch, "messages fields")
    | named(ir.Send, "variable value")
    | named(ir.IdleStep, "items action")
)
"""Messages, their handlers, and the set of all that were sent. On this set, a loss is a step that changes nothing."""

IN_TRANSIT = (
    named(ir.Network, kind="bag fifo")
    | named(ir.VariableDecl, kind="flying channels")
    | named(ir.Bag, "item")
    | named(ir.Queue, "kinds")
    | named((ir.BagWith, ir.BagWithout), "bag message")
    | named(ir.BagWithAll, "bag messages")
    | named(ir.BagItems, "bag")
    | named(ir.InTransit, "store fields")
    | named(ir.Ahead, "first second")
    | named(ir.Positions, "messages")
    | named(ir.Heads, "channels kind receiver")
    | named(ir.Enqueue, "queue message")
    | named(ir.Dequeue, "queue")
    | named(ir.QueueLength, "operand")
    | named(ir.Empty)
)
"""Bags and queues of messages."""

ROUNDS = named(ir.Network, "synchronous") | named(ir.VariableDecl, kind="moved")
"""A synchronous network."""

FAULTS = named(ir.VariableDecl, kind="fault cut")
FAULTS |= named(ir.ActionDecl, "one_at_a_time", kind="crash stop lie partition heal")
"""Faults of nodes and links."""

DISKS = named(ir.VariableDecl, "copy_of", kind="synced queued") | named(ir.ActionDecl, "interrupts")
"""Buffered fields, messages that wait for a sync, and crashes within a step."""

LIVENESS = (
    named(ir.Spec, "liveness")
    | named(ir.Liveness, "clauses assumed excluded assumed_of_steps recurring slow")
    | named(ir.SlowStep, "action condition")
    | named(ir.Recurrence, "binders goal taken")
    | named(ir.LeadsTo, "binders premise goal initially taken trigger", form="eventually, eventually always, always")
    | named(ir.StepMatch, "action where condition")
    | named(ir.ActionDecl, "fairness")
    | named(ir.Fairness, "where choice also_weak outcome more of_recurrence", strength="weak strong")
    | named(ir.FairChoice, "actions parameters number")
    | named(ir.Network, "fair")
    | named(ir.VariableDecl, kind="observer")
)
"""Liveness properties and fairness. A list without this group ignores them."""
