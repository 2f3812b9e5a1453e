# The ring stabilises: from any state, it reaches one with exactly one privilege, and keeps it.
# After that, every machine has the privilege again and again.
#
# This is self-stabilisation (Dijkstra, 1974). Neither the initial values nor the order in which
# privileged machines move can keep several privileges alive forever. Assumption: some privileged
# machine always moves next.

spec TokenRingLiveness extends token_ring

fair move_bottom
fair move

liveness BecomesLegitimate
    eventually size(privileges) == 1

liveness PrivilegeCirculates
    forall i in 0..N: always eventually privileged(i)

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
