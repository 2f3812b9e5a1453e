# Cache invalidation: servers fill a cache from a database, and no stale value stays in it.
#
# After Nishtala et al., "Scaling Memcache at Facebook" (NSDI 2013), section 3.2.1. A writer updates
# the row and then deletes the cache entry. A reader that misses gets a lease, which a delete
# revokes, and only the holder of the lease can fill the entry. The model has one key. A writer does
# not crash before its delete; if yours can, send the delete through an outbox (outbox.spec).
#
# The bug, in cache_invalidation_bug.spec: a slow reader stores the old row after the delete.

spec CacheInvalidation

sort Server
sort Value
enum Phase = idle, missed, loaded, updated

state row: Value = any                  # in the database
state cached: Value? = none
state lease: Server? = none             # the repair: who may fill the entry

role Server
    durable phase: Phase = idle
    durable copy: Value? = none         # the row as this server has read it

# GET finds nothing. The new lease replaces any earlier one.
action miss(s in Server)
    require s.phase == idle and cached == none
    s.phase := missed
    lease := s

# SELECT
action load(s in Server)
    require s.phase == missed
    s.phase := loaded
    s.copy := row

# SET, which the cache ignores without the lease.
action fill(s in Server)
    require s.phase == loaded
    if lease == s
        cached := s.copy
    s.phase := idle
    s.copy := none

# UPDATE
action update(s in Server, v in Value)
    require s.phase == idle
    s.phase := updated
    row := v

# DELETE of the cache entry
action invalidate(s in Server)
    require s.phase == updated
    s.phase := idle
    cached := none
    lease := none

timeout evict
    cached := none

# --- properties -----------------------------------------------------------------------------------

define stale = cached != none and cached != row
define delete_is_pending = exists s in Server: s.phase == updated

invariant StaleOnlyUntilTheDelete
    stale => delete_is_pending

fair invalidate

liveness StaleValueIsRemoved
    stale leads to not stale

reachable Hit
    cached == row

reachable BrieflyStale
    stale

reachable OldRowIsRefused
    exists s in Server: s.phase == loaded and s.copy != row and not delete_is_pending

# --- proof ----------------------------------------------------------------------------------------

lemma LeaseHolderHasTheRow
    forall s in Server: lease == s and s.phase == loaded => s.copy == row or delete_is_pending

proof StaleValueIsRemoved
    decreases {b in Bool | stale}

instance repaired
    Server = 2
    Value = 2
    expect states 180
