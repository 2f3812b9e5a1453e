# A commit with a plain PUT: two writers create the same version, and the first commit is lost.
#
# Both writers list the log, find the same version free, and get "200 OK". A HEAD request before the
# PUT has the same race. object_store_commit.spec uses a conditional PUT.

spec ObjectStoreCommitBug extends object_store_commit without proof

replace procedure put(w in Writer)
    log[w.version] := w
    latest := max(latest, w.version)

instance bug
    Writer = 2
    Version = 3
    check NoCommitIsLost, EveryWriterCommits
    expect violated NoCommitIsLost after 6 steps
