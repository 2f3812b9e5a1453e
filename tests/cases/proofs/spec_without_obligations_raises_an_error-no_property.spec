# Spec without obligations raises an error. Variant: no property.
#
# command: prove
# error: Q0901

spec S
state x: Bool = false
action a
    x := true
