# exit 0: there are at most 45 retries.
spec ViewHidesNothing
state tries: Map[1..5, 0..9] = []
state failed: Bool = false
action retry(i in 1..5)
    require tries[i] < 9
    tries[i] := tries[i] + 1
    failed := (sum j in 1..5: tries[j]) >= 46
invariant Works
    not failed
instance i
    allow deadlock
    view without tries
