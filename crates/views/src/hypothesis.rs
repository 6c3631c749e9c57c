//! Views of hypotheses and their refuters.

use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext};
use crate::contradiction::{self, ContradictionRow, contradictions};
use crate::hypothesis_standing::needs_answer;
use crate::hypothesis_table::{Checker, find_checker};
use crate::investigation::median;
use crate::parts::{
    CorroborationView, RetractionRow, RetractionSummary, RetractionWarning, StreamLink, count,
};
use crate::prediction::{self, Predictions, predictions};
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, EvidenceId, HypothesisId, QuestionId};
use ledger::model::actor::Names;
use ledger::model::event::{Observed, Relation};
use ledger::model::state::{Hypothesis, Question, Refuter, State};
use ledger::rules::{self, HypothesisState};
use ledger::text::Prose;
use serde::{Deserialize, Serialize};

/// A hypothesis or hunch. Its author is deliberately not named.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HypothesisRow {
    pub id: HypothesisId,
    pub text: Prose,
    pub state: HypothesisState,
    pub noted: Micros,
    /// Oldest first.
    pub refuters: Vec<RefuterRow>,
    pub relations: Vec<(Relation, HypothesisId)>,
    /// The reason it was demoted to a trigger.
    pub demoted: Option<Prose>,
    /// The rival named when this was proposed as the cause.
    pub cause_against: Option<HypothesisId>,
    /// Set if this was retracted.
    pub fallen: Option<RetractionSummary>,
    /// Set if this depends on a retracted claim.
    pub marked: Option<RetractionWarning>,
    /// Whether the viewer is the author.
    pub is_mine: bool,
}

/// An observation that would refute a hypothesis.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefuterRow {
    pub question: QuestionId,
    pub observation: Prose,
    pub stream: StreamLink,
    /// Who has it. `None` unless it awaits an answer.
    pub checker: Option<Checker>,
    /// Whether the question still accepts answers.
    pub open: bool,
    /// Checks for the observation, oldest first.
    pub looks: Vec<RefuterCheckRow>,
}

/// One check for a refuting observation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefuterCheckRow {
    /// The reported result.
    pub observed: Observed,
    /// The effective result, given controls and retractions.
    pub look: rules::TestOutcome,
    pub evidence: Vec<EvidenceId>,
    pub at: Micros,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NextQuestion {
    pub question: QuestionId,
    pub text: Prose,
    pub stream: StreamLink,
    pub why: NextQuestionReason,
}

/// Why a question is recommended next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NextQuestionReason {
    /// Live hypotheses predict different answers to it.
    Splits {
        /// Number of hypothesis pairs that disagree.
        pairs: u32,
        /// Total number of pairs.
        of: u32,
    },
    /// No predictions differ, so the oldest unchecked refuter is chosen.
    OldestRefuter { hypothesis: HypothesisId },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HypothesesPage {
    /// Hypotheses in the order of their ids.
    pub rows: Vec<HypothesisRow>,
    /// Oldest first.
    pub hunches: Vec<HypothesisRow>,
    pub next: Option<NextQuestion>,
    pub predictions: Predictions,
    /// Open ones first.
    pub contradictions: Vec<ContradictionRow>,
    /// Ordered by time to retraction, shortest first.
    pub retractions: Vec<RetractionRow>,
    /// Median time to retraction in microseconds.
    pub median_stood_us: Option<i64>,
    pub chips: Chips,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HypothesisPage {
    pub row: HypothesisRow,
    pub corroboration: CorroborationView,
    pub cited_by: Vec<AnyId>,
    pub chips: Chips,
}

pub fn hypotheses_page(state: &State, names: &Names, viewer: &ActorId) -> HypothesesPage {
    let context = ViewContext::new(state, names, viewer);
    let all = state.list_hypotheses().map(|hypothesis| hypothesis_row(&context, hypothesis));
    let (hunches, rows): (Vec<_>, Vec<_>) =
        all.partition(|row| row.state == HypothesisState::Hunch);
    let mut retractions: Vec<RetractionRow> = state
        .retractions
        .values()
        .filter_map(|retraction| context.retraction_row(retraction))
        .collect();
    retractions.sort_by_key(|row| (row.stood_us, row.id));
    let next = next_question(&context);
    let predictions = predictions(&context);
    let contradictions = contradictions(&context);
    let mut referenced = ReferencedIds::default();
    for row in rows.iter().chain(&hunches) {
        collect_ids(row, &mut referenced);
    }
    for row in &retractions {
        referenced.retraction(row);
    }
    if let Some(next) = &next {
        referenced.ids(&[next.question]);
        referenced.text(&next.text);
    }
    for row in &predictions.rows {
        prediction::collect_ids(row, &mut referenced);
    }
    for row in &contradictions {
        contradiction::collect_ids(row, &mut referenced);
    }
    HypothesesPage {
        predictions,
        contradictions,
        rows,
        hunches,
        next,
        median_stood_us: median(retractions.iter().map(|row| row.stood_us).collect()),
        retractions,
        chips: context.chips(&referenced),
    }
}

pub fn hypothesis_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    id: HypothesisId,
) -> Option<HypothesisPage> {
    let context = ViewContext::new(state, names, viewer);
    let hypothesis = state.hypotheses.get(&id)?;
    let row = hypothesis_row(&context, hypothesis);
    let cited_by = context.cited_by(id.into());
    let mut referenced = ReferencedIds::default();
    collect_ids(&row, &mut referenced);
    referenced.ids(&cited_by);
    referenced.ids(&hypothesis.rated.keys().copied().collect::<Vec<_>>());
    let corroboration = context.corroboration(&rules::corroboration_of(state, id.into()));
    Some(HypothesisPage { row, corroboration, cited_by, chips: context.chips(&referenced) })
}

/// The hypotheses that may still be the cause, in the order of their ids.
pub(super) fn live_rows(context: &ViewContext<'_>) -> Vec<HypothesisRow> {
    live(context.state).map(|hypothesis| hypothesis_row(context, hypothesis)).collect()
}

fn live(state: &State) -> impl Iterator<Item = &Hypothesis> {
    let hypotheses = state.hypotheses.values().map(AsRef::as_ref);
    hypotheses.filter(|hypothesis| rules::is_candidate(state, hypothesis))
}

fn hypothesis_row(context: &ViewContext<'_>, hypothesis: &Hypothesis) -> HypothesisRow {
    HypothesisRow {
        id: hypothesis.id,
        text: Prose(hypothesis.text.clone()),
        state: rules::state_of(context.state, hypothesis),
        noted: hypothesis.noted.at,
        refuters: hypothesis
            .refuters
            .iter()
            .filter_map(|refuter| refuter_row(context, refuter))
            .collect(),
        relations: hypothesis.relations.iter().copied().collect(),
        demoted: hypothesis.demoted.as_ref().map(|(_, why)| Prose(why.clone())),
        cause_against: hypothesis.find_rival(),
        fallen: context.retraction_summary(hypothesis.id),
        marked: context.impact.for_item(hypothesis.id.into()),
        is_mine: hypothesis.noted.by == *context.viewer,
    }
}

fn refuter_row(context: &ViewContext<'_>, refuter: &Refuter) -> Option<RefuterRow> {
    let question = context.state.questions.get(&refuter.question)?;
    let looks = refuter.looks.iter().map(|looked| RefuterCheckRow {
        observed: looked.observed,
        look: rules::evaluate_test(context.state, looked),
        evidence: looked.evidence.clone(),
        at: looked.stamp.at,
    });
    Some(RefuterRow {
        question: question.id,
        observation: Prose(question.text.clone()),
        stream: context.stream_link(&question.stream),
        checker: context.state.is_open(question).then(|| find_checker(context, question)),
        open: question.closed.is_none(),
        looks: looks.collect(),
    })
}

/// Picks the open question on which the most pairs of live hypotheses disagree, or else the oldest
/// unchecked refuter.
pub(super) fn next_question(context: &ViewContext<'_>) -> Option<NextQuestion> {
    let state = context.state;
    let live: Vec<&Hypothesis> = live(state).collect();
    let pairs_of = |question: &Question| {
        let expected: Vec<&String> =
            live.iter().filter_map(|hypothesis| question.expected.get(&hypothesis.id)).collect();
        let differ = |(index, one): (usize, &&String)| {
            expected
                .iter()
                .skip(index + 1)
                .filter(|other| one.trim().to_lowercase() != other.trim().to_lowercase())
                .count()
        };
        expected.iter().enumerate().map(differ).sum::<usize>()
    };
    let open = state.questions.values().filter(|question| needs_answer(state, question));
    // The older question wins a tie.
    let best =
        open.map(|question| (pairs_of(question), question)).rev().max_by_key(|(pairs, _)| *pairs);
    let (question, why) = match best {
        Some((pairs, question)) if pairs > 0 => {
            let of = live.len() * live.len().saturating_sub(1) / 2;
            (question, NextQuestionReason::Splits { pairs: count(pairs), of: count(of) })
        }
        _ => {
            let untried = live.iter().flat_map(|hypothesis| {
                let tests = hypothesis.refuters.iter();
                tests.map(|refuter| (refuter.added.seq, hypothesis.id, refuter.question))
            });
            let is_open = |id: &QuestionId| {
                state.questions.get(id).is_some_and(|question| state.is_open(question))
            };
            let (_, hypothesis, question) =
                untried.filter(|(_, _, question)| is_open(question)).min()?;
            (state.questions.get(&question)?, NextQuestionReason::OldestRefuter { hypothesis })
        }
    };
    Some(NextQuestion {
        question: question.id,
        text: Prose(question.text.clone()),
        stream: context.stream_link(&question.stream),
        why,
    })
}

pub(super) fn collect_ids(row: &HypothesisRow, referenced: &mut ReferencedIds) {
    referenced.ids(&[row.id]);
    referenced.text(&row.text);
    for refuter in &row.refuters {
        referenced.ids(&[refuter.question]);
        referenced.text(&refuter.observation);
        for check in &refuter.looks {
            referenced.ids(&check.evidence);
        }
    }
    referenced.ids(&row.relations.iter().map(|(_, other)| *other).collect::<Vec<_>>());
    referenced.ids(&row.cause_against.into_iter().collect::<Vec<_>>());
    if let Some(why) = &row.demoted {
        referenced.text(why);
    }
    referenced.retraction_summary(row.fallen.as_ref());
    referenced.warning(row.marked.as_ref());
}
