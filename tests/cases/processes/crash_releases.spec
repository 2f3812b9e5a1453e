# The server releases an advisory lock when the connection of its holder ends.
#
# command: check --keep-going
# status OnlyACrashReleases: holds
# status Released: violated
spec CrashReleases

sort Worker
state holder: Worker? = none

role Worker
    fault crash

    on restart
        if holder == self
            holder := none

action lock(w in Worker)
    require holder == none
    holder := w

step OnlyACrashReleases
    old(holder) != none and holder == none => taken Worker.crash

step Released
    old(holder) != none => holder != none

instance small
    Worker = 2
    allow deadlock
