//! The types of request that Kafka's brokers time.

/// Others that can be chosen: those of groups, transactions and metadata.
pub const MORE_REQUESTS: [&str; 10] = [
    "OffsetCommit",
    "OffsetFetch",
    "FindCoordinator",
    "JoinGroup",
    "SyncGroup",
    "Heartbeat",
    "InitProducerId",
    "AddPartitionsToTxn",
    "EndTxn",
    "Metadata",
];

/// The requests whose timers are read unless others are chosen.
pub const REQUESTS: [&str; 3] = ["Produce", "FetchFollower", "FetchConsumer"];
