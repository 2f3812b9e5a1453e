"""Recorded runs of three ZooKeeper servers; see `docs/case-studies/zookeeper.md`.

`cluster` and `clients` make a recording, and `recording` reads one. `adapter` translates it to a `trace`, with one
module for the terms of a `leader` and one for those of a `follower`.
"""
