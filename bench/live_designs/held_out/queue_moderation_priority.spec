# Moderators take reports from live chat before uploaded videos that wait for review. After two reports in a
# row, the next free moderator gets the oldest upload, so each upload is reviewed even if reports never stop.
spec QueueModerationPriority

sort Video
sort Moderator
type Count = 0..
enum Status = draft, waiting, reviewing, published
enum Work = free, chat_report, upload(video: Video)

define Burst = 2

state reports: Count = 0                # the length of the queue of live reports
state uploads: Seq[0..size(Video), Video] = []
state status: Map[Video, Status] = [v in Video -> draft]
state streak: 0..Burst = 0              # reports handed out since the last upload

role Moderator
    durable work: Work = free

action report
    reports := reports + 1

action submit(v in Video)               # an edit of a published video needs a new review
    require status[v] in {draft, published}
    status[v] := waiting
    uploads := append(uploads, v)

action take(m in Moderator)
    fair
    require m.work is free and (reports > 0 or uploads != [])
    if reports > 0 and (uploads == [] or streak < Burst)
        reports := reports - 1
        streak := min(streak + 1, Burst)
        m.work := chat_report
    else
        let v = head(uploads)
        uploads := tail(uploads)
        status[v] := reviewing
        streak := 0
        m.work := upload(v)

action decide(m in Moderator)
    fair
    require m.work is not free
    if m.work is upload
        pick approved in Bool
        status[m.work.video] := if approved then published else draft
    m.work := free

invariant OneModeratorPerVideo
    forall a, b in Moderator: a.work is upload and a.work == b.work => a == b

invariant QueueHasTheWaitingVideos
    forall v in Video: v in uploads <=> status[v] == waiting

reachable ReviewedUnderLoad
    reports > 0 and (exists v in Video: status[v] == published)

liveness UploadsAreReviewed
    forall v in Video: status[v] == waiting leads to status[v] in {published, draft}

instance small
    Video = 2
    Moderator = 2
    Count <= 3
