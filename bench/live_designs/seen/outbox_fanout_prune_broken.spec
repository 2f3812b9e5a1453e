# Mistake: an empty scan leaves the cursor where it is. A quiet feed then holds
# back pruning, and the outbox stays full of events for others. Violates WritersResume.
spec OutboxFanoutPruneBroken extends outbox_fanout_prune

replace action scan(f in Feed)
    fair
    require f.sending == none
    if unread(f) != {}
        f.sending := min n in unread(f)

instance small
    Feed = 2
    Offset <= 4
    crashes <= 1
