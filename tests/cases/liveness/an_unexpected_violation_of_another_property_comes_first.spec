# An unexpected violation of another property comes first.
#
# command: check
# assurance: violated
# status Never: violated
# steps Never: 2
# status EachEnters: unknown

spec T

sort Process
enum Phase = outside, waiting, inside
state phase: Map[Process, Phase] = [p in Process -> outside]
action ask(p in Process)
    require phase[p] == outside
    phase[p] := waiting
action enter(p in Process)
    strongly fair
    require phase[p] == waiting and forall q in Process: phase[q] != inside
    phase[p] := inside
action leave(p in Process)
    fair
    require phase[p] == inside
    phase[p] := outside
liveness EachEnters
    forall p in Process: phase[p] == waiting leads to phase[p] == inside
invariant Never
    forall p in Process: phase[p] != inside
instance two
    Process = 2
