# Cache-aside without leases: a slow reader stores the old row after the writer's delete.
#
# The cache then serves the old value until the entry expires. cache_invalidation.spec refuses a SET
# if a delete has come between the miss and that SET.

spec CacheInvalidationBug extends cache_invalidation without proof

replace action fill(s in Server)
    require s.phase == loaded
    cached := s.copy
    s.phase := idle
    s.copy := none

instance bug
    Server = 2
    Value = 2
    check StaleOnlyUntilTheDelete, StaleValueIsRemoved
    expect violated StaleOnlyUntilTheDelete after 5 steps
    expect violated StaleValueIsRemoved
