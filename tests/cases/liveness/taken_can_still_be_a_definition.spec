# `taken` can still be a definition.
#
# command: check
# status L: holds

spec T

state n: 0..2 = 0
action turn
    pick k in 0..2
    n := k
define taken(i in Int) = i == 0
liveness L
    eventually taken (n + 0)
    eventually taken(n)
