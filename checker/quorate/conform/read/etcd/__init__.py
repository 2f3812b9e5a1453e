"""Reads the output of the `TraceLogger` of etcd-io/raft as a trace of `specs/real/raft_etcd.spec`."""
