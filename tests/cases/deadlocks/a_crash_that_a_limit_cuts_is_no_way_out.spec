# A crash that a limit cuts is no way out.
#
# command: check --keep-going
# status Deadlock: violated
# steps Deadlock: 2

spec Clerks
sort Clerk
role Clerk
    volatile queued: Bool = false
    action queue
        require not queued
        queued := true
instance two
    Clerk = 2
    crashes <= 0
