//! Commands that say what a hypothesis rests on, and what role it has.

use crate::id::{FindingId, HypothesisId};
use crate::model::step::Step;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HypothesisCommand {
    /// Links a finding that speaks for it. A hunch becomes a hypothesis.
    Support(FindingId),
    /// Like [`Self::Support`], for a finding that rules it out.
    RuleOut(FindingId),
    /// Removes a finding from its links and from its steps.
    Unlink(FindingId),
    /// Adds a step that has a finding, in the order of the roles.
    AddStep(Step),
    /// Replaces its steps. An empty list removes them.
    WriteSteps(Vec<Step>),
    /// Disputes whatever dismissed it, which makes it a possible cause again.
    Reopen { why: String },
    /// Says how it made the incident worse without being its cause. An empty text removes that role.
    MarkContributing { how: String },
    /// `None` restores it.
    Supersede { successor: Option<HypothesisId> },
    /// Gives its tests and findings to one that says the same. `None` undoes that.
    Merge { survivor: Option<HypothesisId> },
    /// Offers words to the person who will conclude.
    DraftConclusion { text: String },
    /// Marks it as a root cause, and replaces its text with how the trigger caused the impact.
    Conclude { text: String },
}
