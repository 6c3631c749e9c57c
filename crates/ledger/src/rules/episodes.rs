//! Says whether the incident is broken, by the team's own alert rules.
//!
//! An *episode* is a period in which one of the incident's rules holds. The present state, recoveries,
//! relapses and verdicts all follow from the episodes.
//!
//! - `rule` records what the server has learned about a rule, and `history` what it has read of it.
//! - `storage` writes a history as events, and reads it back.
//! - `lanes` joins those records with the notifications, and with what people have set aside.
//! - `clearing` keeps an alert's end apart from its metric's recovery.
//! - `kafka` keeps an episode open while the cluster has a new fault.
//! - `lookback` records the two weeks before the incident, and `recurrence` counts all the episodes.
//! - `background` puts those two into words.
//! - `level` records the level on a chart that stands in for a rule.
//! - `notifications` gives the episodes of a rule that cannot be read.
//! - `verdict` says what the rules did after an action.
//!
//! A rule is identified by the first timeline entry of its alerts.

mod background;
mod clearing;
mod history;
mod kafka;
mod lanes;
mod level;
mod lookback;
mod notifications;
mod recurrence;
mod rule;
mod set_aside;
mod storage;
mod verdict;

pub use background::{Background, Drift};
pub use clearing::{AlertState, Doubt, Unconfirmed};
pub use history::{Episode, Histories, History, Progress, RuleStatus};
pub use kafka::{KafkaFault, KafkaHistory};
pub use lanes::{Lane, Lanes};
pub use level::{ChartLevel, Crossings, LevelChoice, Side};
pub use lookback::{Lookback, Shortfall};
pub use notifications::record_end_reason;
pub use recurrence::{Quiet, Recurrence};
pub use rule::{AlertRule, LabelValues, RuleQuery, Symptom, UnassignedAlert};
pub use set_aside::SetAside;
pub use storage::HistoryChange;
pub use verdict::RuleFindings;
