//! Hypotheses ordered by status, for the hypotheses page and the overview.

pub use ledger::rules::titles::short_title;

use crate::context::{ReferencedIds, ViewContext};
use crate::hypothesis::{HypothesesPage, HypothesisRow, hypotheses_page};
use crate::hypothesis_review::review_hypotheses;
use crate::parts::count;
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, HypothesisId, QuestionId};
use ledger::model::actor::Names;
use ledger::model::state::{Hypothesis, State};
use ledger::rules::{self, CausalRole, HypothesisState};
use ledger::text::Prose;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;

/// The state of a hypothesis and its rank among the others, in display order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum HypothesisStatus {
    RootCause,
    Leading,
    Active,
    Contradicted,
    Inconclusive,
    Untested,
    TriggerOnly,
    RuledOut,
    Retracted,
    Hunch,
}

impl HypothesisStatus {
    pub fn label(self) -> &'static str {
        match self {
            Self::RootCause => "Root cause",
            Self::Leading => "Leading",
            Self::Active => "Plausible",
            Self::Contradicted => "Contradicted",
            Self::Inconclusive => "Inconclusive",
            Self::Untested | Self::Hunch => "Untested",
            Self::TriggerOnly => "Trigger only",
            Self::RuledOut => "Ruled out",
            Self::Retracted => "Retracted",
        }
    }

    /// Whether this is currently the best explanation.
    pub fn is_best(self) -> bool {
        matches!(self, Self::RootCause | Self::Leading)
    }

    /// Whether it is no longer a candidate for the root cause.
    pub fn is_eliminated(self) -> bool {
        matches!(self, Self::TriggerOnly | Self::RuledOut | Self::Retracted)
    }
}

impl From<HypothesisState> for HypothesisStatus {
    fn from(state: HypothesisState) -> Self {
        match state {
            HypothesisState::Hunch => Self::Hunch,
            HypothesisState::Untested => Self::Untested,
            HypothesisState::Surviving(_) => Self::Active,
            HypothesisState::Inconclusive => Self::Inconclusive,
            HypothesisState::Contradicted => Self::Contradicted,
            HypothesisState::Demoted => Self::TriggerOnly,
            HypothesisState::Refuted => Self::RuledOut,
            HypothesisState::Retracted => Self::Retracted,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HypothesisSummary {
    pub id: HypothesisId,
    /// Its [`explanation_title`](ledger::rules::titles::explanation_title).
    pub title: String,
    pub status: HypothesisStatus,
    /// A test that was repeated counts once.
    pub passed: u32,
    pub tests: u32,
}

impl HypothesisSummary {
    /// The hypothesis's [`CausalRole`], or else its status.
    pub fn label(&self, state: &State) -> &'static str {
        rules::causal_role(state, self.id).map_or(self.status.label(), CausalRole::label)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HypothesisCard {
    pub row: HypothesisRow,
    pub title: Option<String>,
    pub status: HypothesisStatus,
    /// The text that came with each test result, identified by its question and time.
    pub answers: Vec<(QuestionId, Micros, Prose)>,
    /// Texts replaced by edits, newest first.
    pub earlier: Vec<Prose>,
}

impl From<HypothesisRow> for HypothesisCard {
    fn from(row: HypothesisRow) -> Self {
        let status = row.state.into();
        Self { row, title: None, status, answers: Vec::new(), earlier: Vec::new() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HypothesisBoard {
    /// Hypotheses and hunches in display order.
    pub cards: Vec<HypothesisCard>,
    pub page: HypothesesPage,
}

/// Lists hypotheses by status, then by passed tests, then newest first. Contributing factors
/// follow the best explanation, and superseded hypotheses join the eliminated ones.
pub fn hypothesis_summaries(state: &State) -> Vec<HypothesisSummary> {
    let (best, rank) = match rules::root_causes(state) {
        causes if causes.is_empty() => (
            rules::leading_hypothesis(state).into_iter().collect::<Vec<_>>(),
            HypothesisStatus::Leading,
        ),
        causes => (causes, HypothesisStatus::RootCause),
    };
    let summarize = |hypothesis: &Hypothesis| HypothesisSummary {
        id: hypothesis.id,
        title: short_title(state, hypothesis.id.into(), &hypothesis.text),
        status: match rules::state_of(state, hypothesis) {
            computed if best.iter().all(|best| best.id != hypothesis.id) => computed.into(),
            HypothesisState::Surviving(_) => rank,
            // A marked root cause keeps its status even if it is contradicted, because only a
            // person removes the mark. Its remark names the contradiction.
            _ if rank == HypothesisStatus::RootCause => rank,
            // A rank that was only computed must not hide a contradiction.
            computed => computed.into(),
        },
        passed: count(rules::passed_tests(state, hypothesis)),
        tests: count(hypothesis.refuters.len()),
    };
    let mut summaries: Vec<_> = state.list_hypotheses().map(summarize).collect();
    summaries.sort_by_cached_key(|summary| {
        let role = rules::causal_role(state, summary.id);
        let place = match role {
            Some(CausalRole::ContributingFactor) => HypothesisStatus::Leading,
            Some(CausalRole::SupersededBy(_)) => HypothesisStatus::TriggerOnly,
            None => summary.status,
        };
        (place, role.is_some(), Reverse((summary.passed, summary.id)))
    });
    summaries
}

pub fn hypothesis_board(state: &State, names: &Names, viewer: &ActorId) -> HypothesisBoard {
    let mut page = hypotheses_page(state, names, viewer);
    let build_card = |summary: HypothesisSummary| {
        let row = page.rows.iter().chain(&page.hunches).find(|row| row.id == summary.id)?;
        Some(HypothesisCard {
            title: state.title(row.id).map(str::to_owned),
            status: summary.status,
            answers: collect_answers(state, row),
            earlier: earlier_texts(state, row.id.into()),
            row: row.clone(),
        })
    };
    let cards: Vec<_> = hypothesis_summaries(state).into_iter().filter_map(build_card).collect();
    let mut referenced = ReferencedIds::default();
    for (_, _, text) in cards.iter().flat_map(|card| &card.answers) {
        referenced.text(text);
    }
    for review in review_hypotheses(state).values() {
        let disputes = review.tests.values().filter_map(|test| test.dispute.as_ref());
        disputes.chain(&review.contribution).for_each(|text| referenced.text(text));
        for rated in &review.ratings {
            referenced.ids(&[rated.evidence]);
        }
        for finding in &review.findings {
            referenced.ids(&[finding.id]);
            referenced.text(&finding.text);
        }
    }
    page.chips.extend(ViewContext::new(state, names, viewer).chips(&referenced));
    HypothesisBoard { cards, page }
}

pub(super) fn earlier_texts(state: &State, id: AnyId) -> Vec<Prose> {
    state.edits.get(&id).into_iter().flatten().rev().map(|(_, text)| Prose(text.clone())).collect()
}

/// An answer that is a finding uses the finding's current text, unless it was retracted.
fn collect_answers(state: &State, row: &HypothesisRow) -> Vec<(QuestionId, Micros, Prose)> {
    let mut answers = Vec::new();
    for question in row.refuters.iter().filter_map(|test| state.questions.get(&test.question)) {
        for answer in &question.answers {
            let text = match answer.finding.and_then(|id| state.findings.get(&id)) {
                Some(finding) if state.is_retracted(finding.id) => {
                    format!("The finding with this answer was retracted. {}", finding.id)
                }
                Some(finding) => finding.text.clone(),
                None => answer.text.clone(),
            };
            if !text.is_empty() {
                answers.push((question.id, answer.stamp.at, Prose(text)));
            }
        }
    }
    answers
}
