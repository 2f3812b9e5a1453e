# Peterson's algorithm for n processes, the filter lock: mutual exclusion with shared variables that
# are only read and written.
#
# After Peterson, "Myths about the mutual exclusion problem" (Information Processing Letters 12(3),
# 1981). A process climbs N - 1 levels to reach its critical section. At each level, it announces
# itself as the last to arrive. It then waits until another process arrives after it, or until all
# other processes are at lower levels. So each level holds back at least one process.
#
# Each step reads or writes one shared variable, as in the paper: a process reads the levels of the
# others one after the other, and other steps may happen in between.

spec Peterson

constant N: Int                         # the number of processes, and of levels counting level 0
assume N >= 2

enum Phase = climbing, announcing, waiting, critical

# Shared variables. Level 0 is outside; a process announces itself at levels 1 to N - 1.
state level: Map[1..N, 0..N-1] = [p in 1..N -> 0]
state last: Map[1..N-1, 1..N] = any     # the last to arrive at each level; initially arbitrary

# Local variables: the program counter, and the processes seen below its own level.
state phase: Map[1..N, Phase] = [p in 1..N -> climbing]
state seen: Map[1..N, Set[1..N]] = [p in 1..N -> {}]

# --- the algorithm --------------------------------------------------------------------------------

# At level 0, this is the request to enter the critical section. A process need never make it.
action climb(p in 1..N)
    require phase[p] == climbing
    level[p] := level[p] + 1
    phase[p] := announcing

action announce(p in 1..N)
    require phase[p] == announcing
    last[level[p]] := p
    phase[p] := waiting

action look(p in 1..N, q in 1..N)
    require phase[p] == waiting
    require q != p and q not in seen[p]
    require level[q] < level[p]
    seen[p] := seen[p] union {q}

# The wait is over: another process arrived later, or all others have been seen at lower levels.
action pass(p in 1..N)
    require phase[p] == waiting
    require last[level[p]] != p or forall q in 1..N: q == p or q in seen[p]
    phase[p] := if level[p] == N - 1 then critical else climbing
    seen[p] := {}

action leave(p in 1..N)
    require phase[p] == critical
    level[p] := 0
    phase[p] := climbing

# --- properties -----------------------------------------------------------------------------------

invariant MutualExclusion
    forall p, q in 1..N: phase[p] == critical and phase[q] == critical => p == q

reachable SomeoneEnters
    exists p in 1..N: phase[p] == critical

# Two processes can be at the top level; only one of them is critical.
reachable TopLevelIsShared
    exists p, q in 1..N: p != q and level[p] == N - 1 and level[q] == N - 1

# --- proof ----------------------------------------------------------------------------------------
#
# The usual proof counts: at most N - k processes have passed level k. Here, seats replace counting:
# each process has one of the N seats 0 to N - 1, and after k levels it has seat k or a higher one.
# Two processes in their critical sections would both need seat N - 1.

ghost seat: Map[1..N, 0..N-1] = [p in 1..N -> p - 1]
ghost sitter: Map[0..N-1, 1..N] = [s in 0..N-1 -> s + 1]

# When a process passes a level and its seat is too low, it swaps seats with a process that stays
# behind: the one that arrived later or, if there is none, the one that has the seat it needs.
after pass(p)
    if seat[p] < level[p]
        let other = if last[level[p]] != p then last[level[p]] else sitter[level[p]]
        let low = seat[p]
        let high = seat[other]
        seat[p] := high
        seat[other] := low
        sitter[high] := p
        sitter[low] := other

define passed(p in 1..N) =
    if phase[p] == climbing or phase[p] == critical then level[p] else level[p] - 1

lemma OneSeatEach
    forall p in 1..N: sitter[seat[p]] == p
    forall s in 0..N-1: seat[sitter[s]] == s

lemma SeatIsHighEnough
    forall p in 1..N: passed(p) <= seat[p]

lemma PhaseFitsLevel
    forall p in 1..N: phase[p] == critical => level[p] == N - 1
    forall p in 1..N: phase[p] == climbing => level[p] < N - 1
    forall p in 1..N: phase[p] == announcing or phase[p] == waiting => level[p] > 0

lemma SeenOnlyWhileWaiting
    forall p, q in 1..N: q in seen[p] => phase[p] == waiting and q != p

# A process seen at a lower level is still there, or is about to announce itself at this one.
lemma SeenIsBelowOrLater
    forall p, q in 1..N, k in 1..N-1: q in seen[p] and level[p] == k and last[k] == p =>
        level[q] < k or level[q] == k and phase[q] == announcing

# While a process waits at a level, so does the one that arrived there last.
lemma LatecomerWaits
    forall p, q in 1..N, k in 1..N-1: phase[p] == waiting and level[p] == k and last[k] == q =>
        phase[q] == waiting and level[q] == k

proof MutualExclusion
    from SeatIsHighEnough, OneSeatEach, PhaseFitsLevel

# --- instances ------------------------------------------------------------------------------------

instance two
    N = 2
    expect states 42

instance three
    N = 3
    expect states 3752

# The ghost variables are left out when no property that is checked uses them.
instance three_without_seats
    N = 3
    check MutualExclusion, SomeoneEnters, TopLevelIsShared
    expect states 1428

instance four_without_seats
    N = 4
    allow unchecked errors
    check MutualExclusion, SomeoneEnters, TopLevelIsShared
    expect states 326640
