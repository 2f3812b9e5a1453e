# A false liveness property is not proved, although its proof is plausible: the other property is about another process.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status MutualExclusion: holds
# status LockIsFree: holds
# status EveryoneEnters: unknown
# fails: enter is enabled when LockIsFree reaches its goal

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
    forall r in Process: phase[r] == waiting leads to phase[r] == inside or forall q in Process: phase[q] != inside
proof LockIsFree
    decreases {q in Process | phase[q] == inside}
liveness EveryoneEnters
    forall p in Process: phase[p] != inside leads to phase[p] == inside
proof EveryoneEnters
    by strong enter(p) from LockIsFree
