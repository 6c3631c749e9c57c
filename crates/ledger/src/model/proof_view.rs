//! What a person chose to show of the evidence beneath a claim.

use crate::id::EvidenceId;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(default)]
pub struct ProofView {
    /// Once the claim no longer rests on this evidence, the view is ignored.
    pub evidence: Option<EvidenceId>,
    /// The only lines to show. Empty for those that the claim cites or matches.
    pub lines: Vec<u32>,
    /// The ends of a chart's time axis. Without them, a chart shows all its data.
    pub from: Option<Micros>,
    pub to: Option<Micros>,
    /// The names that were switched off in a chart's legend.
    pub hidden_series: Vec<String>,
    /// The sentence that a page offered for the finding. It still identifies the page's row after the
    /// author has reworded it, and is never printed.
    pub draft: String,
    /// Empty for the title of the evidence.
    pub title: String,
    /// Whether the cited lines of other evidence are left out.
    pub is_alone: bool,
    pub is_hidden: bool,
    /// Whether the proof is the evidence that best matches the finding. Only stored views have this,
    /// and one that names its evidence overrides it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_legacy: bool,
}
