# The sizes of disjoint cases add up to at most that of the sort. If one case is missing, they can be fewer.
#
# command: prove
# status AtMostAll: holds
# status All: not holds
spec Cases
sort Job
enum Stage = waiting, running, done, failed
state stage: Map[Job, Stage] = any
define count(s in Stage) = size({j in Job | stage[j] == s})
action finish(j in Job)
    stage[j] := done
invariant AtMostAll
    count(waiting) + count(running) + count(done) <= size(Job)
invariant All
    count(waiting) + count(running) + count(done) == size(Job)
