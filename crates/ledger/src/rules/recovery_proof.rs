//! What it takes for the clearing of a rule to prove a recovery.

use super::episodes::Progress;
use serde::{Deserialize, Serialize};

/// The mean of the same values differs by less than this share from one evaluation to the next.
const ROUNDING_SHARE: f64 = 1e-9;

/// It is stored, so its JSON must stay readable.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Proof {
    Clearing,
    /// The rule also clears when this reference falls, so it must not have.
    ClearingBeside(Reference),
    Confirmation,
}

/// What a rule measures its symptom against.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Reference {
    /// A query for one series, which falls as the rule becomes more lenient.
    pub text: String,
    /// Whether it is only an operand of the rule's arithmetic, which may as well be the symptom itself.
    /// It then counts only if it never moved before the fault.
    is_operand: bool,
}

impl Proof {
    pub fn find_reference(&self) -> Option<&Reference> {
        let Self::ClearingBeside(reference) = self else { return None };
        Some(reference)
    }
}

impl Reference {
    pub fn new(text: String, is_operand: bool) -> Self {
        Self { text, is_operand }
    }

    /// Whether a reference that is now at `level` may be what has cleared the rule.
    pub fn may_have_eased(&self, level: Option<f64>, progress: &Progress) -> bool {
        let least =
            if self.is_operand { progress.steady_reference } else { progress.highest_reference };
        match least {
            Some(least) => level.is_none_or(|level| level < least - ROUNDING_SHARE * least.abs()),
            None => !self.is_operand,
        }
    }
}
