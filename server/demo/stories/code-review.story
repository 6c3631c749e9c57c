# The Code review stream reads the publisher's and Kafka's sources.
code-review by demo-code-review

2026-09-10T07:37:00Z join

2026-09-10T07:54:00Z mark-seen Q-3

2026-09-10T07:54:30Z assign Q-3

2026-09-10T08:30:00Z code E-23 for Q-3 repository publisher commit release-2026.09 path src/Batch/Send.cs
    A batch that times out logs a cancellation, and never reads its delivery reports.

2026-09-10T08:30:00Z set E-23
    title How a batch logs its timeout

2026-09-10T08:32:00Z code E-24 for Q-3 repository publisher commit release-2026.09 path src/Batch/Budget.cs
    The batch timer cancels the wait, but not the produce request.

2026-09-10T08:32:00Z set E-24
    title What the batch timer cancels

2026-09-10T08:45:00Z paste E-25 for Q-3
    Commits of the last month, by folder
    | src/Batch    0 commits
    | src/Produce  0 commits
    | src/Metrics  4 commits: names of labels
    | deploy       7 commits: limits and probes

2026-09-10T08:50:00Z retract R-1 of F-1 by E-25
    No commit in the last month touches the produce path.

2026-09-10T08:52:00Z finding F-6 answers Q-3 on E-25 E-23 E-24 observed yes
    The produce path has not changed in a month of commits.

2026-09-10T08:53:00Z complete F-6
    reasoning The batch times out before the publisher reads the delivery report, so the logs show a
    cancellation instead of the real error.
    could-not-check A library could have changed its version without a commit.

2026-09-10T14:27:00Z mark-seen Q-17

2026-09-10T14:28:00Z assign Q-17

2026-09-10T14:40:00Z code E-68 for Q-17 repository kafka commit 2.6.0 path core/src/main/scala/kafka/server/DelayedOperation.scala
    In Kafka 2.6.0, a handler skips a delayed operation that is locked.

2026-09-10T14:40:00Z set E-68
    title Kafka 2.6 skips a held lock

2026-09-10T14:46:00Z code E-69 for Q-17 repository kafka commit 2.7.0 path core/src/main/scala/kafka/server/DelayedOperation.scala
    In Kafka 2.7.0, safeTryComplete waits for the lock (KAFKA-8334).

2026-09-10T14:46:00Z set E-69
    title Kafka 2.7 waits for the lock

2026-09-10T14:54:00Z code E-73 for Q-17 repository kafka commit 2.7.0 path core/src/main/scala/kafka/server/DelayedFetch.scala
    In Kafka 2.7.0, tryComplete checks every partition while it holds the lock.

2026-09-10T14:54:00Z set E-73
    title A fetch checks every partition

2026-09-10T15:04:00Z finding F-20 answers Q-17 on E-68 E-69 E-73
    Since Kafka 2.7, handlers wait for a delayed fetch's lock instead of skipping it. The lock's
    holder checks every partition in the fetch.

2026-09-10T15:05:00Z complete F-20
    reasoning A fetch has one lock and is registered under all its partitions, so every request to
    any of them takes that lock.
    ruled-out We cannot restore the old behaviour, because it missed completions (KAFKA-8334).

2026-09-10T18:08:00Z mark-seen Q-26

2026-09-11T09:16:59Z paste E-117
    DelayedOperation.scala, abridged
    | // Kafka 2.6.0, in maybeTryComplete
    | if (lock.tryLock()) { ... done = tryComplete() ... }
    | else { retry = !tryCompletePending.getAndSet(true) }
    | // Kafka 2.7.0
    | def safeTryComplete(): Boolean = inLock(lock)(tryComplete())
