# The coordinator writes the post-mortem, after everything else is on record.
coordinator by demo-coordinator

2026-09-11T09:30:00Z write-section summary
    From 2 to 10 September, the publisher could not reliably deliver events to Kafka. A replication
    job that read thousands of partitions at once stalled one broker after another (F-11). Stopping
    the job restored throughput within three minutes (F-27). Publishing is healthy again, but
    replication stays off until the job is split up.

2026-09-11T09:30:30Z edit-report
    {"include": {"section": "history", "is_included": false}}

2026-09-11T09:31:00Z write-section trigger
    A hardware migration on 2 September left two brokers with nearly twice their share of the job's
    partitions (E-2, E-116).

2026-09-11T09:32:00Z write-section root-cause
    Each read by the replication job put hundreds of partitions behind one lock. A broker's threads
    queued for that lock instead of serving writes (F-17, F-20), so batches timed out.

2026-09-11T09:32:30Z write-section resolution
    On 10 September we spread the partitions evenly, and the last batch failed at 16:48 (E-76, E-81).
    The stalls ended when we stopped the replication job at 17:41, and throughput rose 2.8 times
    (F-27). The rewritten producer has run without errors since 11 September (F-30).

2026-09-11T09:33:00Z write-section key-chart
    ![Writes were slow for five days, and the stalls then kept
    returning](E-113?style=key&marks=trigger,fix)

2026-09-11T09:35:00Z write-section background
    The publisher takes events from a queue and writes them to Kafka in batches. Kafka divides its
    topics into partitions, and one of our ten brokers *leads* each partition, which means that it
    serves the reads and writes. Inside a broker, network threads read requests from their sockets
    and put them into a queue with 500 places, from which 36 request handlers take them (F-15).

    A consumer reads by sending each broker a *fetch*, which lists the partitions that it wants from
    that broker. If too little data is ready, the broker sets the fetch aside. Every handler that
    then writes to one of those partitions locks the fetch, and checks whether it can now be
    answered. For a fetch of a few partitions, this check is rare and quick.

2026-09-11T09:40:00Z edit-report
    {"rename": {"section": "proof", "heading": "How one fetch stalled a broker"}}

2026-09-11T09:40:00Z write-section proof
    The replication job copies our topics to another environment. Each of its 8 consumers (E-48)
    reads 4,742 partitions (E-42), so its fetches are *wide*: they list hundreds of partitions for one
    broker. That has two costs. More writes need the fetch's lock, and each holds it for longer,
    because the check visits every partition on the list (F-20).

    Once handlers arrive at the lock faster than they leave it, they line up, and the broker works
    at the pace of a single thread. This is a *lock convoy*. In three thread dumps of broker-a, 30
    to 33 of 36 handlers were waiting on one lock (F-17). It was a different lock each time, so
    fetches did finish, and the line formed again behind the next one.

    ![A handler has written its records, and now waits for the lock of a fetch](E-61:10-17)

    With so few handlers at work, the request queue filled up. The network threads had nowhere to
    put new requests, and stopped reading from the publisher's connections (F-8).

    The publisher then added to the load. It sent a batch's messages one after another under a
    single timeout, and sent the whole batch again when that ran out (F-23). A slow broker therefore
    received more writes, each of which needed the same lock.

2026-09-11T09:45:00Z add-section before obstacles
    Why it began on 2 September

    We found no change in the replication job (E-47, E-48) or in the publisher's code for sending
    (F-6). Two other changes added up. The first was our upgrade to Kafka 3.7.0 on 11 June (E-2).
    Before Kafka 2.7, a handler that found a fetch locked left the check to the lock's holder (E-68).
    That could miss a completion, so handlers now wait their turn (F-20).

    ![Kafka 2.6 only tried the lock, whereas later releases wait for it](E-117)

    The second was the hardware migration at 17:43 on 2 September (E-2). It left broker-a with
    905 of the job's partitions and broker-d with 860 (E-116), and so widened the fetches
    to both. The counts in this report cover only the partitions that the job reads, which are about
    half of the cluster's. Batches began to fail three minutes after the migration (F-5).

    ![After the migration, two brokers led more than twice as many of the job's partitions as any
    other](E-116)

2026-09-11T09:50:00Z edit-report
    {"rename": {"section": "obstacles", "heading": "Why the metrics misled us"}}

2026-09-11T09:50:00Z write-section obstacles
    **The brokers did not time the longest wait.** Batches failed after 120 s (E-4), yet no broker
    reported a Produce p99 above 7.5 s (F-3), and none logged a warning on the worst days (F-4). A
    broker starts its timer when it reads a request, and these requests lay unread in their sockets.
    The publisher logged only that its own timer had run out (E-23), so we looked there first.

    **The gauge of the request queue was broken.** For an hour, we believed that broker-a's queue
    was empty (F-9). That gauge always reads zero on a broker that is also a controller. The request
    log showed waits of 2.5 to 4.2 s in the same queue (F-18), which led us back to the handlers.

    **CPU usage suggested another cause.** Two evening stalls came with CPU bursts of an analytics job
    on the same node. But the bursts coincided with only 2 of 7 episodes (F-31), and on 10 September
    broker-a stayed blocked without one (E-70).

2026-09-11T09:51:00Z edit-report
    {"keep_as_past_belief": {"section": "obstacles", "belief": {"retracted": ["F-9"],
    "sentence": "For an hour, we believed that broker-a's queue was empty (F-9)."}}}

2026-09-11T09:55:00Z edit-report
    {"rename": {"section": "tests", "heading": "What proved it"}}

2026-09-11T09:55:00Z write-section tests
    On 10 September we wrote down three predictions before looking, and all three held. The first
    was that a broker would be slower the more of the job's partitions it led. A storage failure had
    just taken two brokers down, and the other eight ranked in exactly that order (F-16).

    ![On 10 September, the brokers that led more of the job's partitions were slower](F-16)

    The second was that most handlers would be waiting in `safeTryComplete`, rather than for the disk
    or the network. The thread dumps showed just that (F-17).

    Spreading the partitions evenly freed broker-a (F-21), and batches stopped failing an hour later
    (E-81). That did not end the convoy, because broker-d's queue filled up instead (F-22). Adding
    publishers did not raise throughput either (F-24).

    Our third prediction was that throughput would at least double without the replication job. We
    stopped its consumers from 17:41. Produce requests rose from 11,870 req/s at 17:40 to
    33,100 req/s at 17:49 (E-91), while p99 latency fell from 354 to 55 ms (E-92). The timeline
    compares the medians of longer periods, so its figures differ a little.

    ![Throughput rose as the consumers stopped](E-91?mark=2026-09-10T17:42:55Z,All%20stopped)

    ![Latency fell, although the brokers were doing more work](E-92?mark=2026-09-10T17:42:55Z,All%20stopped)

    The added requests were not retries, because the number of stored messages rose with them
    (E-98). We have not yet tested whether the job is safe once it is split across more consumers.

2026-09-11T09:56:00Z edit-report
    {"include": {"section": "undecided", "is_included": false}}

# The row of A-2 already says that the consumers were stopped.
2026-09-11T09:57:00Z edit-report
    {"show_row": {"row": "M-16", "is_shown": false}}

2026-09-11T09:57:30Z edit-report
    {"show_row": {"row": "root-cause", "is_shown": false}}

2026-09-11T09:58:00Z edit-report
    {"change_figure": {"section": "timeline", "slot": {"generated": "A-1"},
    "figure": "![More publishers got no more requests through](A-1)"}}

2026-09-11T09:58:30Z edit-report
    {"change_figure": {"section": "timeline", "slot": {"generated": "A-2"},
    "figure": "![Without replication, the brokers served far more requests](A-2)"}}
