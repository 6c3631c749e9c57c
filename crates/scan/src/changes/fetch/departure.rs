//! A health signal that has left the normal value which its software documents.

use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use service_types::changes::MetricShift;

/// What a health signal is about. The signals of one concern share a line. An earlier concern can
/// account for a later one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Concern {
    Storage,
    Controller,
    Membership,
    Reassignment,
    Throttling,
    /// Data can be neither read nor written.
    Availability,
    /// Data has too few copies to be written.
    Durability,
    Rejection,
    Housekeeping,
    Replication,
    Load,
}

/// It is stored in a scan's report, so its JSON must stay readable.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Departure {
    pub concern: Concern,
    /// What happened, without a full stop. It is empty for a signal that only supports others.
    pub statement: String,
    /// The service that reports the signal.
    pub service: String,
    /// The instances that report the signal.
    pub members: Vec<String>,
    /// The partitions, topics or directories that its series name.
    pub objects: Vec<String>,
    /// Its labels are those of the cluster, `before_text` is the usual value, and `after` is the
    /// worst one.
    pub shift: MetricShift,
    /// When the last member or object became abnormal, if that was well after the first.
    pub spread: Option<Micros>,
    /// The last sample that shows it.
    pub seen: Micros,
    /// Whether it was still abnormal at the end of the scan. If not, it has recovered or lost its data.
    pub continues: bool,
    /// Such as `at its peak, then 2`, if the last value differs from the worst.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub peak_note: Option<String>,
}

impl Departure {
    /// Such as `Offline replicas: 1, normally 0`.
    pub fn quote(&self) -> String {
        let MetricShift { title, before_text, after_text, .. } = &self.shift;
        let note = self.peak_note.as_ref().map(|note| format!(" {note}")).unwrap_or_default();
        format!("{title}: {after_text}{note}, normally {before_text}")
    }
}
