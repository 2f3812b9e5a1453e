# Only a record with a number far beyond the bound enables the step, for each value of an open constant.
#
# command: check
# status Deadlock: holds
spec Unbounded
type Count = 0..
record Bid(amount: Count, final: Bool)
constant least: Count
state best: Bid? = none
action bid(b in Bid)
    require b.amount > least + 9 and b.final
    best := b
instance small
    Count <= 1
