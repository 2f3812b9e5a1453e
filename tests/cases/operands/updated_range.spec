# Only the stored map must be in range, and not an entry that a later `updated` replaces.
#
# command: check
# engines: native
# states: 5
# status Conserved: holds
spec Ledger
sort Account
state balance: Map[Account, 0..4] = [a in Account -> 2]
action pay(payer in Account, payee in Account)
    require balance[payer] > 0 and (payer == payee or balance[payee] < 4)
    let credited = updated(balance, payee, balance[payee] + 1)
    balance := updated(credited, payer, credited[payer] - 1)
invariant Conserved
    (sum a in Account: balance[a]) == 2 * size(Account)
instance two
    Account = 2
