# The ticket lock: a process draws a ticket, and enters when the sign shows its number.
#
# After Mellor-Crummey and Scott, "Algorithms for Scalable Synchronization on Shared-Memory
# Multiprocessors" (ACM TOCS 9(1), 1991), section 2.1. Unlike in bakery.spec, drawing a ticket is
# one atomic step (fetch and increment), so no two tickets are equal.

spec TicketLock

sort  Process
order Number from zero

enum Phase = outside, waiting, inside

state next_ticket: Number = zero
state now_serving: Number = zero
state phase: Map[Process, Phase] = [p in Process -> outside]
state ticket: Map[Process, Number] = [p in Process -> zero]

action draw(p in Process)
    require phase[p] == outside
    ticket[p] := next_ticket
    next_ticket := next_ticket.next
    phase[p] := waiting

action enter(p in Process)
    require phase[p] == waiting and ticket[p] == now_serving
    phase[p] := inside

action leave(p in Process)
    require phase[p] == inside
    now_serving := now_serving.next
    phase[p] := outside

invariant MutualExclusion
    forall p, q in Process: phase[p] == inside and phase[q] == inside => p == q

# A process does not enter before another that drew its ticket earlier.
step FirstComeFirstServed
    forall p, q in Process:
        old(phase[p]) == waiting and old(phase[q]) == waiting and old(ticket[p] < ticket[q]) =>
            phase[q] != inside

step SignNeverDecreases
    old(now_serving) <= now_serving

reachable AllWait
    forall p in Process: phase[p] == waiting

reachable EnteredAfterAnother
    exists p in Process: phase[p] == inside and now_serving != zero

lemma TicketsDiffer
    forall p, q in Process:
        phase[p] != outside and phase[q] != outside and ticket[p] == ticket[q] => p == q

lemma TicketsWereDrawn
    forall p in Process: phase[p] != outside => now_serving <= ticket[p] < next_ticket
    now_serving <= next_ticket

lemma InsideIsServed
    forall p in Process: phase[p] == inside => ticket[p] == now_serving

proof MutualExclusion
    from TicketsDiffer, InsideIsServed

instance three
    Process = 3
    Number = 5
    allow deadlock
    expect states 179
