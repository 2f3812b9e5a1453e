# Mistake: a retry takes a fresh timestamp. It is the youngest each time, so a
# busy neighbour can abort every attempt. Violates Commits.
spec RetryWoundWaitBroken extends retry_wound_wait

replace timeout retry(s in Session)
    fair
    require s.phase == aborted
    issued := issued.next
    s.stamp := issued
    s.phase := active

instance small
    Session = 2
    Row = 2
    Stamp = 6
