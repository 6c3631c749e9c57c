//! What a reader of leader counts must know besides the counts.

use serde::{Deserialize, Serialize};

/// The circumstances of the counts at one time. The default knows of no fault, and of no total.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Circumstances {
    /// Whether the counts are known to cover every partition that has a leader.
    pub is_total_known: bool,
    /// Whether the counts cannot be compared for another reason than a missing broker, such as a
    /// partial response or samples from before and after an election.
    pub is_unreliable: bool,
    /// Whether the source warned that it left out series. A broker without a count is then unknown,
    /// and there is no even share at any time.
    #[serde(default)]
    pub is_partial: bool,
    /// Whether the source leaves out brokers that lead nothing.
    pub omits_idle_brokers: bool,
    /// A sentence for each fault that an election cannot repair, except for missing brokers.
    pub faults: Vec<String>,
}
