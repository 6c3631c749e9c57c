//! The contract between the engine and its clients: request and response types, errors and the
//! service traits.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `services`, `caller`, `backend` | The service traits, and their caller |
//! | `error`, `records` | The error type, and general requests and responses |
//! | `batch`, `meaning`, `actions` | Building the commands of a request |
//! | `plan`, `metrics`, `tools`, `restrictions` | Preparing a query, and restricted sources |
//! | `results`, `charts`, `traps` | Showing a result and its warnings |
//! | `calculations`, `numbers`, `tally` | Calculating with evidence, and checking against it |
//! | `analyses`, `changes`, `playbooks` | Analyses, What changed and playbooks |
//! | `explore`, `traces`, `files`, `thread_dumps` | Logs, traces and files |
//! | `consumer_groups`, `leaders`, `kafka_readings` | Kafka |
//! | `alerts`, `related`, `scope` | Alerts, related incidents, and where scans look |
//! | `sign_in`, `credentials` | The access of people and their agents |
//! | `audit`, `storage` | Administration |

#[cfg(feature = "backend")]
pub mod actions;

pub mod alerts;
pub mod analyses;
pub mod audit;
#[cfg(feature = "backend")]
pub mod backend;
#[cfg(feature = "backend")]
pub mod batch;
pub mod calculations;
#[cfg(feature = "backend")]
pub mod caller;
pub mod changes;
pub mod charts;
pub mod consumer_groups;
pub mod credentials;
pub mod error;
pub mod explore;
pub mod files;
pub mod kafka_readings;
pub mod leaders;
#[cfg(feature = "backend")]
pub mod meaning;
pub mod metrics;
pub mod numbers;
pub mod plan;
pub mod playbooks;
pub mod records;
pub mod related;
pub mod restrictions;
pub mod results;
pub mod scope;
#[cfg(feature = "backend")]
pub mod services;
pub mod sign_in;
pub mod storage;
pub mod tally;
pub mod thread_dumps;
pub mod tools;
pub mod traces;
pub mod traps;
