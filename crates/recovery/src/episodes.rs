//! Reads the [episodes](ledger::rules::episodes) of alert rules from a Prometheus source.
//!
//! # Method
//!
//! 1. `survey` asks once which series a rule read when it fired. With `scope`, that narrows the rule
//!    to the workload and cluster of its alerts. The time before the fault shows which of its tests is
//!    the `symptom`, and which `states` are healthy.
//! 2. `query` writes one query for all rules. For each, it asks whether the alert fires, whether the
//!    `comparison` holds without its guards, whether the newest samples fail, and whether the data and
//!    the traffic go on. `proof` says what else a recovery needs, and `recorded` looks behind
//!    recorded series for that.
//! 3. `steps` turns the result into one observation for each step.
//! 4. `advance` carries the rule's history through those observations. A reading therefore needs only
//!    the time since the last one, however old the incident is.
//!
//! `lookback` reads the two weeks before the incident's first alert, once.
//!
//! # Example
//!
//! Half of all requests fail until 14:02, under a rule with a range of five minutes. At 14:03 the
//! episode has *stopped* at 14:02. The rule holds until 14:06:30, and a minute later the episode has
//! *cleared*. Only then is it a recovery.

mod advance;
mod comparison;
mod joins;
mod lookback;
mod proof;
mod query;
mod ranges;
mod recorded;
mod scope;
mod states;
mod steps;
mod survey;
mod symptom;

pub use evidence::telemetry::is_place_label;
pub use joins::tolerate_duplicates;
pub use lookback::{LookbackPlan, LookbackRule};
pub use query::{Batch, Limits};
pub use recorded::{RecordingRule, judge_with_records};
pub use scope::{add_labels, identify_rule, is_exporter_label, widens_rule};
pub use states::StateSurvey;
pub use survey::{RuleMetric, Survey};
