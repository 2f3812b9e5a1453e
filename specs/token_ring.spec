# A self-stabilizing ring of machines. A machine that has the privilege may move. From any state, a
# bounded number of moves leads to exactly one privilege, which then circulates.
#
# After Dijkstra, "Self-stabilizing Systems in Spite of Distributed Control" (Communications of the
# ACM 17(11), 1974), the solution with K-state machines. Each machine sees its own state and that of
# its left neighbour. A fault may leave any state, so every state is an initial state.

spec TokenRing

constant N: Int                         # the machines are 0 to N
constant K: Int                         # their states are 0 to K - 1
constant bound: Int                     # the number of moves after which the ring is stable
assume N >= 1 and K > N and bound >= 0

state value: Map[0..N, 0..K-1] = any
state moves: 0..bound+1 = 0             # the number of moves made, up to bound + 1

define privileged(i in 0..N) =
    if i == 0 then value[0] == value[N] else value[i] != value[i - 1]

define privileges = {i in 0..N | privileged(i)}

procedure count
    moves := if moves > bound then moves else moves + 1

# Machine 0 has its own rule: it moves on to the next value, while the others copy a value.
action move_bottom
    require privileged(0)
    value[0] := if value[0] == K - 1 then 0 else value[0] + 1
    count()

action move(i in 1..N)
    require privileged(i)
    value[i] := value[i - 1]
    count()

invariant SomeoneIsPrivileged
    privileges != {}

step PrivilegesDoNotGrow
    size(privileges) <= size(old(privileges))

invariant BecomesStable
    moves >= bound => size(privileges) == 1

reachable AllPrivilegedButOne
    size(privileges) == N

reachable LateButStable
    moves == bound and size(privileges) == 1

reachable BoundIsTight
    moves == bound - 1 and size(privileges) > 1

instance three_machines
    N = 2
    K = 3
    bound = 2
    expect states 72

instance four_machines
    N = 3
    K = 4
    bound = 13
    expect states 1384
