# A run must be fair with much longer orders. Variant: a count.
#
# command: check
# status Done: unknown

spec T

order Level from zero
state done: Bool = false
action finish(top in Level)
    fair
    require size({x in Level | x < top}) > 20
    done := true
liveness Done
    eventually done
instance three
    Level = 3
    allow deadlock
