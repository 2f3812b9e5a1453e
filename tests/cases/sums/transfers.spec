# A step writes two keys, which may be equal. The sum keeps each balance in its range.
#
# command: prove
# assurance: proved

spec Transfers
sort Account
constant start: Int
assume start > 0
state balance: Map[Account, 0..start*size(Account)] = [a in Account -> start]
action move(a in Account, b in Account, amount in 1..start)
    require balance[a] >= amount
    balance[a] := balance[a] - amount
    balance[b] := balance[b] + amount
invariant Conserved
    (sum a in Account: balance[a]) == start * size(Account)
