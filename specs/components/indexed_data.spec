# Workers that take a lease to write data and its index, built from three components.
#
# The design uses the lease service once and the fenced store twice. A worker writes to each store with
# the token of its lease. The stores can differ for a while, but never about the writer for one token.

spec IndexedData

sort Worker
sort Row
order Epoch from zero

component leases of lease_service
    Client = Worker
    Token = Epoch

component data of fenced_store
    Client = Worker
    Token = Epoch
    Value = Row

component index of fenced_store
    Client = Worker
    Token = Epoch
    Value = Row

role Worker
    extend action data::write(t, v)
        require leases::holds and t == leases::token

    extend action index::write(t, v)
        require t == leases::token and leases::holds

define in_step = data::Store.fence == index::Store.fence and data::Store.fence != zero

invariant OneWriterPerEpoch
    in_step => data::Store.writer == index::Store.writer

reachable BothWritten
    in_step

lemma WritesHaveLeases
    forall w in sent data::Write: sent leases::Grant(w.token) to w.from
    forall w in sent index::Write: sent leases::Grant(w.token) to w.from

lemma FencesHaveWriters
    data::Store.fence != zero => data::Store.writer != none
    index::Store.fence != zero => index::Store.writer != none

instance small
    Worker = 2
    Row = 1
    Epoch = 3
    expect states 505
