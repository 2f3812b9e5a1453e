# A replicated log, as its users see it: there is one log, which only grows at its end, and each
# replica has applied a prefix of it. There are no leaders, terms, quorums or messages here.
#
# After Schneider, "Implementing Fault-Tolerant Services Using the State Machine Approach" (ACM
# Computing Surveys 22(4), 1990), section 3. An index that the log skips stays empty forever, so
# an implementation may start at any index.

spec ReplicatedLog

sort  Replica
sort  Value
order Index

state log: Map[Index, Value?] = [i in Index -> none]
state applied: Map[Replica, Map[Index, Value?]] = [r in Replica -> [i in Index -> none]]

define is_prefix(short in Map[Index, Value?], long in Map[Index, Value?]) =
    forall i, j in Index: i <= j and short[j] != none => short[i] == long[i]

# The log gets any number of new entries, and a replica applies any number of further entries.
action advance(r in Replica, longer, part in Map[Index, Value?])
    require is_prefix(log, longer)
    require is_prefix(applied[r], part)
    require is_prefix(part, longer)
    log := longer
    applied[r] := part

action restart(r in Replica)
    applied[r] := [i in Index -> none]

invariant AppliedIsInLog
    forall r in Replica: is_prefix(applied[r], log)

invariant SameOrder
    forall r, s in Replica: is_prefix(applied[r], applied[s]) or is_prefix(applied[s], applied[r])

step OnlyRestartsUndo
    forall r in Replica, i in Index:
        applied[r][i] != none => is_prefix(old(applied[r]), applied[r])

reachable OneIsBehind
    exists r, s in Replica: not is_prefix(applied[r], applied[s])

proof SameOrder
    from AppliedIsInLog

instance small
    Replica = 2
    Value = 2
    Index = 2
    expect states 53
