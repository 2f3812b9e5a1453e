spec Subsets

record Vote(round: 1..300, yes: Bool)

state inbox: Set[Vote] = {Vote(1, true), Vote(300, false)}
state seen: Set[Vote] = {}
state small: Set[0..3] = {}

action receive
    pick s in subsets(inbox minus seen) where s != {}
    seen := seen union s

action choose(s in subsets({0, 2, 3}))
    require small == {}
    small := s

action forget
    seen := {}
    small := {}

invariant Counted
    seen in subsets(inbox)
    size(subsets(seen)) == fold i in 1..size(seen) from p = 1: 2 * p
    (sum s in subsets(small): size(s)) * 2 == size(small) * size(subsets(small))
    forall s in subsets(small): exists t in subsets(small): s union t == small and s intersect t == {}

instance i
    expect states 32
