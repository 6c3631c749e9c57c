//! The types of request that Kafka's brokers time.

/// Others that can be chosen: those of consumers, groups, transactions and metadata.
pub const MORE_REQUESTS: [&str; 11] = [
    "FetchConsumer",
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
pub const REQUESTS: [&str; 2] = ["Produce", "FetchFollower"];
