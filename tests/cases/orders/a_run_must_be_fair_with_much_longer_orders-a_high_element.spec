# A run must be fair with much longer orders. Variant: a high element.
#
# command: check
# status Done: unknown

spec T

order Level from zero
state done: Bool = false
action finish(top in Level)
    fair
    require top != zero and top.prev != zero and top.prev.prev != zero and top.prev.prev.prev != zero and top.prev.prev.prev.prev != zero and top.prev.prev.prev.prev.prev != zero and top.prev.prev.prev.prev.prev.prev != zero and top.prev.prev.prev.prev.prev.prev.prev != zero and top.prev.prev.prev.prev.prev.prev.prev.prev != zero and top.prev.prev.prev.prev.prev.prev.prev.prev.prev != zero and top.prev.prev.prev.prev.prev.prev.prev.prev.prev.prev != zero and top.prev.prev.prev.prev.prev.prev.prev.prev.prev.prev.prev != zero and top.prev.prev.prev.prev.prev.prev.prev.prev.prev.prev.prev.prev != zero and top.prev.prev.prev.prev.prev.prev.prev.prev.prev.prev.prev.prev.prev != zero
    done := true
liveness Done
    eventually done
instance three
    Level = 3
    allow deadlock
