# A clause is not defined because of what follows from it.
#
# command: prove --solver-limit 0.5
# status HasMax: not holds
# status Some: not holds
# failed: HasMax by clear; HasMax is defined after clear

spec Empty
order Term from zero
state done: Set[Term] = {zero}
action clear
    done := {}
lemma HasMax
    (max t in done) in done
invariant Some
    done != {}
proof Some from HasMax
