# A release that trusts its cache: it clears the lease of another candidate, or leaves its own.
#
# A candidate that has lost the lease still releases it. And if a renewal arrives late, between the
# GET and the UPDATE, the release meets a conflict (kubernetes/kubernetes, pull request 137988).

spec LeaderElectionBug extends leader_election without proof

role Candidate
    replace procedure release()
        let fetched = call get()
        call update(self, none, fetched.version)

instance bug
    Candidate = 2
    Version = 4
    messages <= 1
    check OnlyTheHolderReleases, ReleasedIsFree
    expect violated OnlyTheHolderReleases after 12 steps
    expect violated ReleasedIsFree after 12 steps
