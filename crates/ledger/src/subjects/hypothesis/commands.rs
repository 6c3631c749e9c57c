//! The commands about hypotheses, with their tests, predictions and contradictions.

use super::{contradiction, prediction, proposals, revision};
use crate::access::authorization::{Rule, describe_edit};
use crate::decide::{Context, Decision};
use crate::id::{
    AnyId, ContradictionId, EvidenceId, FindingId, HypothesisId, PredictionId, QuestionId,
};
use crate::model::command::{NewPrediction, NewRefuter};
use crate::model::event::{Observed, Relation, Score};
use crate::model::refusal::Refusal;
use crate::rules::steps::Step;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HypothesisCommand {
    NoteHunch {
        text: String,
    },
    /// Proposes a hypothesis with at least one refuter; each becomes a question at once.
    Propose {
        /// The hunch to promote, if any.
        hunch: Option<HypothesisId>,
        text: String,
        refuters: Vec<NewRefuter>,
    },
    /// Adds refuters to a hypothesis.
    AddRefuters {
        hypothesis: HypothesisId,
        /// Must not be empty.
        refuters: Vec<NewRefuter>,
    },
    /// Records the result of testing a refuter and answers its question.
    LookFor {
        question: QuestionId,
        observed: Observed,
        /// May be empty only with [`Observed::CantTell`].
        evidence: Vec<EvidenceId>,
        text: String,
    },
    /// Relates a hypothesis to another.
    Relate {
        hypothesis: HypothesisId,
        relation: Relation,
        other: HypothesisId,
    },
    /// Demotes a hypothesis to a trigger.
    Demote {
        hypothesis: HypothesisId,
        why: String,
    },
    /// Proposes a hypothesis as the cause, in the note.
    ProposeCause {
        hypothesis: HypothesisId,
        /// The strongest competing hypothesis.
        rival: HypothesisId,
        text: String,
    },
    /// Records the answer that a hypothesis predicts for a question.
    ExpectAnswer {
        question: QuestionId,
        hypothesis: HypothesisId,
        /// An empty string clears the expectation.
        answer: String,
    },
    /// Records a prediction before its result is known.
    SealPrediction(NewPrediction),
    ScorePrediction {
        prediction: PredictionId,
        score: Score,
        /// Must have been executed after sealing. May be empty only with [`Score::NotDecidable`].
        evidence: Vec<EvidenceId>,
        /// Required with [`Score::NotDecidable`].
        why: String,
    },
    /// Records that several claims cannot all be true.
    NoteContradiction {
        text: String,
        /// At least two conflicting claims, or one finding to dispute it.
        sides: Vec<AnyId>,
    },
    ExplainContradiction {
        contradiction: ContradictionId,
        text: String,
    },
    Change(HypothesisId, HypothesisChange),
}

/// Says what a hypothesis rests on, and what role it has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HypothesisChange {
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

fn rule_for_hypothesis(command: &HypothesisChange) -> Rule<'_> {
    match command {
        HypothesisChange::Merge { .. } | HypothesisChange::Conclude { .. } => Rule::Judge,
        HypothesisChange::Support(_)
        | HypothesisChange::RuleOut(_)
        | HypothesisChange::Unlink(_)
        | HypothesisChange::AddStep(_)
        | HypothesisChange::WriteSteps(_)
        | HypothesisChange::Reopen { .. }
        | HypothesisChange::MarkContributing { .. }
        | HypothesisChange::Supersede { .. }
        | HypothesisChange::DraftConclusion { .. } => Rule::Contribute,
    }
}

impl HypothesisCommand {
    pub(crate) fn rule(&self) -> Rule<'_> {
        match self {
            Self::Change(_, command) => rule_for_hypothesis(command),
            Self::Demote { .. }
            | Self::ProposeCause { .. }
            | Self::ScorePrediction { .. }
            | Self::ExplainContradiction { .. } => Rule::Judge,
            Self::NoteHunch { .. }
            | Self::Propose { .. }
            | Self::AddRefuters { .. }
            | Self::LookFor { .. }
            | Self::Relate { .. }
            | Self::ExpectAnswer { .. }
            | Self::SealPrediction(_)
            | Self::NoteContradiction { .. } => Rule::Contribute,
        }
    }

    pub(crate) fn describe(&self) -> String {
        match self {
            Self::Change(hypothesis, _) => describe_edit(*hypothesis),
            Self::NoteHunch { .. } => "adding a hypothesis".to_owned(),
            Self::Propose { .. } => "proposing a hypothesis".to_owned(),
            Self::AddRefuters { hypothesis, .. } => format!("adding a test to {hypothesis}"),
            Self::LookFor { .. } => "recording the test's result".to_owned(),
            Self::Relate { hypothesis, other, .. } => {
                format!("relating {hypothesis} to {other}")
            }
            Self::Demote { hypothesis, .. } => format!("demoting {hypothesis}"),
            Self::ProposeCause { hypothesis, .. } => format!("proposing {hypothesis} as the cause"),
            Self::ExpectAnswer { hypothesis, .. } => {
                format!("expecting an answer under {hypothesis}")
            }
            Self::SealPrediction(_) => "adding a test".to_owned(),
            Self::ScorePrediction { prediction, .. } => {
                format!("recording the outcome of {prediction}")
            }
            Self::NoteContradiction { .. } => "noting a contradiction".to_owned(),
            Self::ExplainContradiction { contradiction, .. } => {
                format!("explaining {contradiction}")
            }
        }
    }

    pub(crate) fn is_allowed_while_closed(&self) -> bool {
        match self {
            Self::ScorePrediction { .. } | Self::ExplainContradiction { .. } | Self::Change(..) => {
                true
            }
            Self::NoteHunch { .. }
            | Self::Propose { .. }
            | Self::AddRefuters { .. }
            | Self::LookFor { .. }
            | Self::Relate { .. }
            | Self::Demote { .. }
            | Self::ProposeCause { .. }
            | Self::ExpectAnswer { .. }
            | Self::SealPrediction(..)
            | Self::NoteContradiction { .. } => false,
        }
    }
}

pub(crate) fn decide(
    context: &Context<'_>,
    command: &HypothesisCommand,
) -> Result<Decision, Refusal> {
    match command {
        HypothesisCommand::Change(id, command) => revision::decide(context, *id, command),
        HypothesisCommand::NoteHunch { text } => proposals::note(context, text),
        HypothesisCommand::Propose { hunch, text, refuters } => {
            proposals::propose(context, *hunch, text, refuters)
        }
        HypothesisCommand::AddRefuters { hypothesis, refuters } => {
            proposals::add_refuters(context, *hypothesis, refuters)
        }
        HypothesisCommand::LookFor { question, observed, evidence, text } => {
            proposals::record_test(context, *question, *observed, evidence, text)
        }
        HypothesisCommand::Relate { hypothesis, relation, other } => {
            proposals::relate(context, *hypothesis, *relation, *other)
        }
        HypothesisCommand::Demote { hypothesis, why } => {
            proposals::demote(context, *hypothesis, why)
        }
        HypothesisCommand::ProposeCause { hypothesis, rival, text } => {
            proposals::propose_cause(context, *hypothesis, *rival, text)
        }
        HypothesisCommand::ExpectAnswer { question, hypothesis, answer } => {
            proposals::expect(context, *question, *hypothesis, answer)
        }
        HypothesisCommand::SealPrediction(new) => prediction::seal(context, new),
        HypothesisCommand::ScorePrediction { prediction, score, evidence, why } => {
            prediction::score(context, *prediction, *score, evidence, why)
        }
        HypothesisCommand::NoteContradiction { text, sides } => {
            contradiction::note(context, text, sides)
        }
        HypothesisCommand::ExplainContradiction { contradiction, text } => {
            contradiction::explain(context, *contradiction, text)
        }
    }
}
