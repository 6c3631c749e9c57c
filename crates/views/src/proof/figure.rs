//! The request for a figure that an author placed.

use super::{Proof, ProofContent, ProofRequest};
use ledger::claim::presentation::SharedAxis;
use ledger::id::EvidenceId;
use ledger::text::figure::Figure;
use serde::{Deserialize, Serialize, Serializer};
use sha2::{Digest, Sha256};

/// Evidence is numbered from 1, so nothing cites or links to this.
const NO_EVIDENCE: EvidenceId = EvidenceId(0);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct FigureRequest {
    /// It includes the options that it takes from its finding.
    #[serde(serialize_with = "serialize_without_series")]
    pub figure: Figure,
    /// The proof to which the options apply, or a clause that says why there is none.
    pub basis: Result<ProofRequest, String>,
    /// Set if it stands next to another chart.
    pub axis: Option<SharedAxis>,
    /// Such as "Retracted finding".
    pub warning: Option<String>,
    /// The one that is shown comes first.
    pub evidence: Vec<EvidenceId>,
    /// Tells stored requests apart that differ only in their hidden series. It is too short to
    /// reveal a name.
    series_checksum: [u8; 2],
}

impl FigureRequest {
    pub fn new(figure: Figure, basis: Result<ProofRequest, String>) -> Self {
        let digest = Sha256::digest(figure.hidden_series.join("\n"));
        let series_checksum = digest.first_chunk().copied().unwrap_or_default();
        Self { figure, basis, axis: None, warning: None, evidence: Vec::new(), series_checksum }
    }

    /// The evidence that the figure may show.
    pub fn list_evidence(&self) -> Vec<EvidenceId> {
        self.evidence.clone()
    }

    /// What is printed in place of the figure. `reason` is a clause.
    pub fn explain_absence(&self, reason: &str) -> Proof {
        let title = if self.figure.caption.is_empty() { "Figure" } else { &self.figure.caption };
        let content = ProofContent::Unavailable(reason.to_owned());
        let evidence = self.evidence.first().copied().unwrap_or(NO_EVIDENCE);
        Proof::new(evidence, title.to_owned(), String::new(), content)
    }
}

/// A published version stores its finished proofs, and must not name what their authors left out.
fn serialize_without_series<S: Serializer>(
    figure: &Figure,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    Figure { hidden_series: Vec::new(), ..figure.clone() }.serialize(serializer)
}
