//! The requests, responses and errors of the services, whose traits are in the crate `services`.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `error`, `records` | The error type, and general requests and responses |
//! | `plan`, `metrics`, `tools`, `restrictions` | Preparing a query, and restricted sources |
//! | `results`, `charts`, `traps` | Showing a result and its warnings |
//! | `calculations`, `numbers`, `tally` | Calculating with evidence, and checking against it |
//! | `analyses`, `changes`, `playbooks` | Analyses, What changed and playbooks |
//! | `explore`, `traces`, `files`, `thread_dumps` | Logs, traces and files |
//! | `consumer_groups`, `leaders`, `kafka_readings` | Kafka |
//! | `alerts`, `related`, `scope` | Alerts, related incidents, and where scans look |
//! | `sign_in`, `credentials` | The access of people and their agents |
//! | `presence` | Who has which section of the post-mortem open |
//! | `audit`, `storage` | Administration |

pub mod alerts;
pub mod analyses;
pub mod audit;
pub mod calculations;
pub mod changes;
pub mod charts;
pub mod consumer_groups;
pub mod credentials;
pub mod error;
pub mod explore;
pub mod files;
pub mod kafka_readings;
pub mod leaders;
pub mod metrics;
pub mod numbers;
pub mod placement;
pub mod plan;
pub mod playbooks;
pub mod presence;
pub mod records;
pub mod related;
pub mod restrictions;
pub mod results;
pub mod scope;
pub mod sign_in;
pub mod storage;
pub mod tally;
pub mod thread_dumps;
pub mod tools;
pub mod traces;
pub mod traps;
