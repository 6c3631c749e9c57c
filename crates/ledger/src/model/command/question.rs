//! Commands that take back a question or its answers.

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QuestionCommand {
    /// Rejects the results that a test has so far, and reopens it.
    Dispute { why: String },
    /// Closes a question that needs no answer any more.
    Withdraw { why: String },
}
