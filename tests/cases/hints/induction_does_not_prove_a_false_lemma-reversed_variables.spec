# Induction does not prove a false lemma. Variant: reversed variables.
#
# command: prove --solver-limit 0.5
# status Step: holds
# status Wrong: not holds
# failed: Wrong from Step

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
lemma Wrong
    forall t, u in Term: t == u
proof Wrong from Step induction on u, t
