//! The demo's Kafka cluster, which is generated and served on loopback through the HTTP APIs of
//! Prometheus and Elasticsearch. Start at [`Simulator`].
//!
//! The crate imports nothing of Inquest, which reaches it through the ordinary connectors. It is
//! internal to the demo and the lab, and its items may change in any release.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `store` | What the two servers read: series, rules and log lines |
//! | `drill` | The course of the drill, and what each action does to it |
//! | `data` | The generator of the cluster's series and log lines |
//! | `export` | A store's samples as text that a real Prometheus loads |
//! | `prometheus` | PromQL, and Prometheus's API |
//! | `elasticsearch` | Query DSL, and Elasticsearch's API |
//! | `server` | The listener, and the scenes that it serves |

pub mod data;
pub mod drill;
pub mod elasticsearch;
pub mod export;
pub mod prometheus;
mod server;
pub mod store;

pub use server::{Scene, Simulator};
