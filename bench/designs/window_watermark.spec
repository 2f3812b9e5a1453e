# Sources stream events and watermarks over TCP. The aggregator closes a time
# window when all watermarks have passed it, so it never drops an event as late.
spec WindowWatermark

sort Source
type Window = 0..
type Count = 0..

message Event(window: Window) from Source to Aggregator
message Watermark(window: Window) from Source to Aggregator

network fifo

role Source
    durable current: Window = 0

    action emit
        send Event(current) to Aggregator

    timeout roll
        current := current + 1
        send Watermark(current) to Aggregator

single role Aggregator
    durable mark: Map[Source, Window] = []
    durable oldestOpen: Window = 0
    durable counted: Count = 0
    durable late: Count = 0

    on Event(m)
        if m.window < oldestOpen
            late := late + 1
        else
            counted := counted + 1

    on Watermark(m)
        mark[m.from] := m.window

    action close
        require forall s in Source: mark[s] > oldestOpen
        oldestOpen := oldestOpen + 1

invariant NoLateEvents
    Aggregator.late == 0

invariant CurrentWindowIsOpen
    forall s in Source: Aggregator.oldestOpen <= s.current

reachable Published
    Aggregator.oldestOpen > 0 and Aggregator.counted > 0

instance small
    Source = 2
    Window <= 2
    Count <= 1
    messages <= 2
    expect states 318
