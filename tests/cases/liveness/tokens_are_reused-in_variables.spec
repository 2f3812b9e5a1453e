# Tokens that are only tested for equality need no bound.
#
# command: check
# status L: holds
# bounded L: no

spec T

order Token from zero
state newest: Token = zero
state mine: Token? = none
state done: Bool = false
action revoke
    newest := newest.next
action acquire
    fair
    require mine == none
    newest := newest.next
    mine := newest
action use
    fair
    require mine != none
    done := done or mine == newest
    mine := none
liveness L
    assuming no revoke
    eventually done
instance small
    Token = 4
    allow deadlock
