# An argument outside of the domain proves nothing. Variant: prev.
#
# command: prove --solver-limit 0.5
# status Step: holds
# status True_: holds
# status False_: not holds
# failed: False_ from True_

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
lemma True_
    forall u in Term: zero <= u
lemma False_
    forall t in Term: t != zero
proof False_ from True_(t.prev)
