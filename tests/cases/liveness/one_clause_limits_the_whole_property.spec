# One clause limits the whole property.
#
# command: check
# status L: holds
# bounded L: yes
# vacuous L: no

spec T

order Time from zero
state clock: Time = zero
state opened: Time = zero
state done: Bool = false
action finish
    fair
    require not done
    clock := clock.next
    done := true
action tick
    require done
    clock := clock.next

liveness L
    eventually done
    initially true: always exists t in Time: opened <= t and t <= clock
instance small
    Time = 3
    allow deadlock
