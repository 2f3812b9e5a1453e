# exit 1: `Works` is false after 20 retries.
spec ViewHidesViolation
state tries: Map[1..5, 0..9] = []
state failed: Bool = false
action retry(i in 1..5)
    require tries[i] < 9
    tries[i] := tries[i] + 1
    failed := (sum j in 1..5: tries[j]) >= 20
invariant Works
    not failed
instance i
    allow deadlock
    view without tries
