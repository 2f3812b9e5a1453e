# No clause says that the set has an element, but the invariant is defined only then.
#
# command: prove
# assurance: proved

spec Releases
order Version from zero
state published: Set[Version] = {zero}
state installed: Version = zero
action publish(v in Version)
    published := published union {v}
action upgrade
    installed := max v in published
invariant Known
    (max v in published) >= zero
