# A token that a variable has is not reused, so it never becomes valid again.
#
# command: check
# status L: violated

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
    eventually done
instance small
    Token = 4
    allow deadlock
