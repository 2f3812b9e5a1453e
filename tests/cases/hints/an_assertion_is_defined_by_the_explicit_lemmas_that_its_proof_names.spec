# An assertion is defined by the explicit lemmas that its proof names.
#
# command: prove
# assurance: proved
# status Step: holds
# status Zero: holds
# status Top: holds
# failed: none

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
explicit lemma Zero
    zero in done
after flip
    assert Top: (max t in done) in done
proof Top from Zero
