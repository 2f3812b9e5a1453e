# Old and new values of a folded definition differ.
#
# command: prove
# status Step: holds
# status Same: not holds
# failed: Same by finish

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
folded below
step Same
    forall t in Term: below(t) == old(below(t))
proof Same by every step from Step
