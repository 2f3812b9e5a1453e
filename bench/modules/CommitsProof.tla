---- MODULE CommitsProof ----
\* CockroachDB's Parallel Commits: a transaction is committed if the client has its acknowledgement.
EXTENDS ParallelCommits

At == pc["committer"]
InLoop == At \in {"StageWritesAndRecordLoop", "QueryPipelinedWrite", "ParallelWrite", "StageRecord"}
Fits(k, e, t) == intent_writes[k].epoch = e /\ intent_writes[k].ts <= t
Live == record.ts = txn_ts /\ At # "BeginTxnEpoch"
Asking(p) == pc[p] \in {"PreventWrites", "RecoverRecord"}

Split == parallel_keys = KEYS \ pipelined_keys
Counters ==
    /\ txn_epoch <= txn_ts /\ attempt >= 1
    /\ RecordStaging => record.ts > 0
    /\ record.status = "pending" => record.ts = 0
    /\ txn_ts = IF At = "BeginTxnEpoch" THEN attempt - 1 ELSE attempt
    /\ InLoop \/ At = "PipelineWrites" => attempt <= MAX_ATTEMPTS
Behind ==
    /\ record.epoch <= txn_epoch /\ record.ts <= txn_ts
    /\ \A k \in KEYS : intent_writes[k].epoch <= txn_epoch /\ intent_writes[k].ts <= txn_ts /\ tscache[k] <= record.ts
    /\ \A p \in PREVENTERS : prevent_epoch[p] <= record.epoch /\ prevent_ts[p] <= record.ts
Staged ==
    /\ At \in {"PipelineWrites", "StageWritesAndRecord"} => record.ts < txn_ts
    /\ InLoop /\ ~have_staging_record => record.ts < txn_ts
    /\ InLoop /\ have_staging_record => record.ts = txn_ts /\ record.epoch = txn_epoch /\ record.status # "pending"
    /\ At = "StageRecord" => ~have_staging_record
Written == InLoop => \A k \in (pipelined_keys \ to_check) \cup (parallel_keys \ to_write) : intent_writes[k].epoch = txn_epoch
Final ==
    /\ \A k \in KEYS : intent_writes[k].resolved => RecordFinalized
    /\ \A p \in PREVENTERS : pc[p] = "ResolveIntents" => RecordFinalized
    /\ At = "AsyncResolveIntents" => RecordCommitted
    /\ At \in {"AckClient", "AsyncExplicitlyCommitted"} => Committed
Outcome ==
    /\ Committed => Live /\ \A k \in KEYS : Fits(k, record.epoch, record.ts)
    /\ RecordAborted /\ record.ts > 0 => \E k \in KEYS : ~Fits(k, record.epoch, record.ts) /\ tscache[k] >= record.ts
Preventers == \A p \in PREVENTERS :
    /\ pc[p] = "PushRecord" => found_writes[p] = {}
    /\ Asking(p) => record.status # "pending" /\ prevent_ts[p] > 0
    /\ Asking(p) /\ prevent_ts[p] = record.ts => prevent_epoch[p] = record.epoch
    /\ Asking(p) => IF Live /\ prevent_ts[p] = record.ts
                    THEN \A k \in found_writes[p] : Fits(k, prevent_epoch[p], prevent_ts[p])
                    ELSE \E k \in KEYS \ found_writes[p] : ~Fits(k, prevent_epoch[p], prevent_ts[p])
    /\ pc[p] = "RecoverRecord" /\ found_writes[p] # KEYS /\ ~RecordFinalized =>
        \E k \in KEYS : ~Fits(k, prevent_epoch[p], prevent_ts[p]) /\ tscache[k] >= prevent_ts[p]
Lemmas == Split /\ Counters /\ Behind /\ Staged /\ Written /\ Final /\ Outcome /\ Preventers
====
