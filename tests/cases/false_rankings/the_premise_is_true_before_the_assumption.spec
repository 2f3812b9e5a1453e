# A false liveness property is not proved, although its proof is plausible: the premise is true before the assumption.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status Answered: unknown
# fails: the premise stays true after give_up

spec Late
enum Phase = idle, asked, lost, answered
state phase: Phase = idle
state stable: Bool = false
action ask
    require phase == idle
    phase := asked
action give_up
    require phase == asked and not stable
    phase := lost
action stabilise
    require not stable
    stable := true
action answer
    fair
    require phase == asked and stable
    phase := answered
liveness Answered
    assuming stable
    phase == asked leads to phase == answered
proof Answered
    decreases {p in Phase | p != answered and phase == asked}
