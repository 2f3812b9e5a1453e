# `tail` shifts the positions of the terms.
#
# command: prove
# assurance: proved

spec WorkQueue
constant N: Int
assume N > 0
state jobs: Seq[0..N, 0..2] = []
state load: 0..2*N = 0
action submit(cost in 0..2)
    require length(jobs) < N and load + cost <= 2 * N
    jobs := append(jobs, cost)
    load := load + cost
action work
    require length(jobs) > 0
    load := load - jobs[1]
    jobs := tail(jobs)
invariant Load
    load == sum i in 1..length(jobs): jobs[i]
