# Mistake: the lease row stays when its time runs out, but a runner still tests only whether a row exists.
# A runner takes the lease and stops. The countdown ends, but the row blocks all runners forever (stuck).
spec LeaseFencedCronBroken extends lease_fenced_cron

replace timeout tick
    fair
    require remaining > 0
    remaining := remaining - 1

instance small
    Runner = 3
    Token = 5
    crashes <= 1
    allow deadlock
