# An assertion in an unsupported step prevents only its own proof.
#
# command: prove
# status Step: holds
# status Small: not holds
# failed: Small; range of k; the step `add`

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
state k: 0..1 = 0
action add(j in 0..1)
    k := (fold i in 0..j from a = 0: a + i)
after add(j)
    assert Small: j <= 1
