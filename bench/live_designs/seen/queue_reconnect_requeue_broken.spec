# Mistake: the check for duplicates returns before the acknowledgement. If a crash
# loses an Ack, the repeated job fills a consumer's slot forever. Violates JobsAreSettled.
spec QueueReconnectRequeueBroken extends queue_reconnect_requeue

replace action work(c in Consumer)
    fair
    require c.job != none
    if the c.job not in processed
        processed := processed union {the c.job}
        send Ack(the c.job) from c to Broker
    c.job := none

instance small
    Consumer = 2
    Id = 4
    crashes <= 2
