# No run puts off a fair step whose parameter has all elements. Variant: a map.
#
# command: check
# status L: unknown

spec T

order Level from zero
state now: Level = zero
state done: Bool = false
define far = {b in Level | size({x in Level | x < b}) == 50}
instance short
    Level = 3
    allow deadlock
action climb
    fair
    now := now.next
state marked: Set[Level] = {}
action finish(each in {[b in Level -> b]})
    fair
    done := true
liveness L
    eventually done
