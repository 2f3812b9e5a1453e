# Mistake: a surplus worker exits without waiting for its job. Taking the only
# job empties the queue, the pool shrinks, the job is put back, and the pool grows
# again, forever. Violates JobsFinish.
spec QueueScaleToZeroBroken extends queue_scale_to_zero

replace action exit(w in Slot)
    fair
    require phase[w] == draining
    shut_down(w)

instance small
    Job = 3
