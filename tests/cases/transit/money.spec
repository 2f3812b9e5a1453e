# A sum over the copies in transit shows that money is conserved.
#
# command: prove
# assurance: proved
# status Conserved: holds

spec T
message Pay(amount: 1..2) from Buyer to Seller
network reordering
single role Buyer
    durable balance: 0..3 = 3
    action pay(amount in 1..2)
        require amount <= balance
        balance := balance - amount
        send Pay(amount) to Seller
single role Seller
    durable balance: 0..3 = 0
    on Pay(m)
        balance := balance + m.amount
invariant Conserved
    Buyer.balance + Seller.balance + (sum m in flying Pay: copies(m) * m.amount) == 3
instance small
    allow deadlock
