# Mistake: reloading the playlist also resets the count of conflicts. The locking fallback is never reached,
# and one editor can lose against the others forever.
spec RetryPlaylistEditBroken

sort Editor
order Version from zero
enum Phase = idle, loading, saving

define MaxConflicts = 2

state version: Version = zero

role Editor
    durable phase: Phase = idle
    durable base: Version? = none       # the version that the edit was applied to
    durable conflicts: 0..MaxConflicts = 0

procedure commit(e in Editor)
    version := version.next
    e.phase := idle
    e.base := none
    e.conflicts := 0

action edit(e in Editor)
    require e.phase == idle
    e.phase := loading

action load(e in Editor)
    fair
    require e.phase == loading and e.conflicts < MaxConflicts
    e.base := version
    e.conflicts := 0
    e.phase := saving

action save(e in Editor)                # UPDATE ... WHERE version = base
    fair
    require e.phase == saving
    if e.base == version
        commit(e)
    else
        e.conflicts := e.conflicts + 1
        e.base := none
        e.phase := loading

action save_locked(e in Editor)         # SELECT ... FOR UPDATE, then UPDATE
    fair
    require e.phase == loading and e.conflicts == MaxConflicts
    commit(e)

invariant BaseIsARealVersion
    forall e in Editor: e.phase == saving => e.base != none and e.base <= version

step NoLostUpdate
    forall e in Editor: old(e.phase) == saving and e.phase == idle => old(e.base) == old(version)

reachable Conflict
    exists e in Editor: e.conflicts > 0

liveness EditIsSaved
    forall e in Editor: e.phase == loading leads to e.phase == idle

instance small
    Editor = 2
    Version = 6
