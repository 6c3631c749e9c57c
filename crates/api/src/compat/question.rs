//! The headings under which releases up to 0.7.0 showed the leads.

use crate::changes::{Answer, OrderOfEvents};

/// Names one of the lists of [`OrderOfEvents`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    Changed,
    Moved,
    Failing,
}

impl Question {
    /// In the order in which they are shown.
    pub const ALL: [Self; 3] = [Self::Changed, Self::Moved, Self::Failing];

    /// The heading above its answers.
    pub fn title(self) -> &'static str {
        match self {
            Self::Changed => "What changed",
            Self::Moved => "What moved first",
            Self::Failing => "Where it fails",
        }
    }
}

impl OrderOfEvents {
    /// Empty if the scans do not answer the question.
    pub fn answers_to(&self, question: Question) -> &[Answer] {
        match question {
            Question::Changed => &self.changed,
            Question::Moved => &self.moved,
            Question::Failing => &self.failing,
        }
    }
}
