# Reachable counterexample is a violation.
#
# command: prove
# assurance: violated
# status Off: violated
# steps Off: 1

spec Switch
state on: Bool = false
action turn
    on := true
invariant Off
    not on
reachable On
    on
