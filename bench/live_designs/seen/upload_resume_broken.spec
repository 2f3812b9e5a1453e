# Mistake: the client treats the probe as a handshake, and retries it only until the first chunk is confirmed.
# The store crashes in the middle of the upload, the chunk in transit is lost, and both sides wait forever (stuck).
spec UploadResumeBroken extends upload_resume

role Client
    replace timeout probe
        fair
        require not complete and confirmed == 0
        send Probe to Store

instance small
    chunks = 3
    crashes <= 1
    messages <= 3
    allow deadlock
