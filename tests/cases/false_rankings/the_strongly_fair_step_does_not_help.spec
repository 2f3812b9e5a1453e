# A false liveness property is not proved, although its proof is plausible: the strongly fair step does not help.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status MutualExclusion: holds
# status LockIsFree: holds
# status EveryoneLeaves: unknown
# fails: enter reaches the goal or makes the ranking smaller

spec SpinLock

sort Process

enum Phase = outside, waiting, inside

state phase: Map[Process, Phase] = [p in Process -> outside]

define is_free = forall p in Process: phase[p] != inside

action arrive(p in Process)
    require phase[p] == outside
    phase[p] := waiting

action enter(p in Process)
    strongly fair
    require phase[p] == waiting and is_free
    phase[p] := inside

action leave(p in Process)
    fair
    require phase[p] == inside
    phase[p] := outside

invariant MutualExclusion
    forall p, q in Process: phase[p] == inside and phase[q] == inside => p == q

reachable OthersWait
    exists p in Process: phase[p] == inside and forall q in Process: p == q or phase[q] == waiting

liveness LockIsFree
    forall p in Process: phase[p] == waiting leads to phase[p] == inside or forall q in Process: phase[q] != inside
proof LockIsFree
    decreases {q in Process | phase[q] == inside}
liveness EveryoneLeaves
    forall p, r in Process: phase[p] == waiting leads to phase[r] == inside
proof EveryoneLeaves
    by strong enter(p) from LockIsFree
