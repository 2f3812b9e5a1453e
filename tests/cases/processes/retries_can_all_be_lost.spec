# A fair call that is retried can lose each of its requests. A limited number of tries ends nevertheless.
#
# command: check --keep-going
# status Retried: violated
# status RetriedAtLast: holds
# status GivesUp: holds
spec RetriesCanAllBeLost

state stored: Bool = false

procedure put()
    stored := true

procedure ping()
    skip

single role Api
    fault crash where false

    process run
        fair
        for i in 1..2
            call ping() on timeout skip
        call put() on timeout retry

liveness Retried
    eventually stored

liveness RetriedAtLast
    assuming no Api.timeout
    eventually stored

liveness GivesUp
    eventually Api.run is put

reachable Stored
    stored

instance small
    messages <= 0
