//! The services for alerts, analyses, reports and redaction. They build on the crate `core-services`,
//! and follow its conventions.
//!
//! Each module imports only those above it.
//!
//! | Module | Service | Contents |
//! |---|---|---|
//! | `following` | `AlertFollower` | Reading an incident's rules and metrics live, and measuring its actions |
//! | `analyses` | `Analyses`, `Kafka`, `Calculations` | Running analyses and playbooks, calculations and checked numbers |
//! | `exports` | `Charts`, `Reports` | Charts, tables, proofs, documents and published versions |
//! | `watches` | `Watcher` | Repeating the queries that people watch |
//! | `alerts` | `Alerts` | Routing an alert, its first look, and its scope |
//! | `redaction` | `Redactor` | Removing content, and deleting incidents |

pub mod alerts;
pub mod analyses;
pub mod exports;
pub mod following;
pub mod redaction;
pub mod watches;
