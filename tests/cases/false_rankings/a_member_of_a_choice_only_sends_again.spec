# A false liveness property is not proved, although its proof is plausible: a repeated send satisfies the choice.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status Finishes: unknown

spec Resend
message Ping from Client to Server
network fair lossy, duplicating, reordering
single role Client
    durable done: Bool = false
    action ping
        send Ping to Server
    action finish
        done := true
single role Server
    durable seen: Bool = false
    on Ping
        seen := true
fair any Client.finish or (Client.ping where Client.done == old(Client.done))
liveness Finishes
    eventually Client.done
proof Finishes
    decreases {b in Bool | not Client.done}, {b in Bool | not sent Ping}
