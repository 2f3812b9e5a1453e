# False assertions prove neither each other nor a property.
#
# command: prove
# status Step: holds
# status One: not holds
# status Two: not holds
# status Down: not holds
# failed: One by flip

spec Chain
order Term from zero
state done: Set[Term] = {zero}
state flag: Bool = false

action finish(t in Term)
    require t != zero and t.prev in done
    done := done union {t}

action flip
    flag := not flag

define below(t in Term) = forall u in Term: u <= t => u in done

lemma Step
    forall t in Term: t in done and t != zero => t.prev in done
after flip
    assert One: not flag
    assert Two: not flag
invariant Down
    not flag
proof One from One, Two, Down
