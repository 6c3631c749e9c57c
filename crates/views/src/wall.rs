//! The wall display. It is the same for every viewer, and all its texts are plain.
//!
//! A text that is too long to read across a room ends in an ellipsis. Actions, steps and a
//! status that only quotes the record are not shortened.

use crate::hypothesis_board::{HypothesisSummary, hypothesis_summaries};
use crate::inbox::{Kind, Message, find_newest_decision};
use crate::item_title::{describe_stale_summary, name_items};
use crate::work::{Task, Work, list_work};
use evidence::time::Micros;
use ledger::id::AnyId;
use ledger::model::actor::Names;
use ledger::model::event::IncidentState;
use ledger::model::state::State;
use ledger::rules::drafts::is_unedited_draft;
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::stale::check_pending_action;
use ledger::rules::steps::rows::{StepRow, explanation_with_steps, list_steps};
use ledger::rules::{describe_objections, find_dispute, list_support_conflicts, root_causes};
use ledger::text::one_line;
use serde::{Deserialize, Serialize};

/// About four lines of half the screen.
const MAX_STATEMENT_CHARS: usize = 240;
/// About two lines, for a question.
const MAX_LINE_CHARS: usize = 130;
/// As many as fit beside the chart.
const MAX_HYPOTHESES: usize = 4;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Wall {
    pub impact: Option<Statement>,
    /// The incident's description stands in until there is a status.
    pub status: Option<Statement>,
    #[serde(default)]
    pub next_step: Option<Statement>,
    /// The root cause, or the leading hypothesis.
    pub explanation: Option<Explanation>,
    /// The first of the other hypotheses. Written steps take their place.
    pub hypotheses: Vec<HypothesisSummary>,
    /// How many hypotheses that list leaves out.
    pub more_hypotheses: usize,
    /// A sentence for each dismissed hypothesis that findings support, and for each contradicted
    /// root cause.
    pub conflicts: Vec<String>,
    /// The latest decision. `None` if the explanation or the status already reports it.
    pub decision: Option<Message>,
    pub work: Vec<WorkLine>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Statement {
    pub heading: String,
    pub text: String,
    pub at: Option<Micros>,
    /// Why it may no longer be true.
    pub stale: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Explanation {
    pub hypothesis: HypothesisSummary,
    /// Only written ones, without those whose finding was retracted.
    pub steps: Vec<WallStep>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WallStep {
    pub label: String,
    pub text: String,
    /// Why it is not established.
    pub doubt: Option<String>,
}

/// An action, or the oldest open question of somebody who has no action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorkLine {
    pub name: String,
    pub text: String,
    /// Its progress, and how many questions are not shown; may be empty.
    pub remark: String,
    /// Why the basis of an action no longer holds.
    pub stale: Option<String>,
}

pub fn build_wall(state: &State, names: &Names) -> Wall {
    let stale = describe_stale_summary(state);
    let mut hypotheses = hypothesis_summaries(state);
    let explanation = take_explanation(state, &mut hypotheses);
    if explanation.as_ref().is_some_and(|explanation| !explanation.steps.is_empty()) {
        hypotheses.clear();
    }
    let more_hypotheses = hypotheses.len().saturating_sub(MAX_HYPOTHESES);
    hypotheses.truncate(MAX_HYPOTHESES);
    let status = state.stand.last().map(|status| {
        let mut shown = quote("Status", &status.text, status.stamp.at, stale.status);
        if is_unedited_draft(state, &status.text) {
            shown.text = one_line(&status.text, usize::MAX);
        }
        shown
    });
    let next_step = state.next_step();
    let decision =
        find_newest_decision(state, names).filter(|decision| !is_reported(state, decision));
    let is_resolved =
        state.incident.as_ref().is_some_and(|incident| incident.state == IncidentState::Resolved);
    let heading = if is_resolved { "Impact before it was resolved" } else { "Impact" };
    let impact = state.impact.last();
    let conflicts = list_support_conflicts(state).into_iter().map(|conflict| conflict.describe());
    let objections = root_causes(state).into_iter().filter_map(|cause| {
        Some(format!("The root cause {}: {}", cause.id, describe_objections(state, cause)?))
    });
    let retractions = RetractionImpact::of(state);
    let work = list_work(state, names);
    Wall {
        impact: impact.map(|impact| quote(heading, &impact.text, impact.stamp.at, stale.impact)),
        status: status.or_else(|| quote_description(state)),
        explanation,
        hypotheses,
        more_hypotheses,
        conflicts: conflicts.chain(objections).map(|text| name_items(state, &text)).collect(),
        decision,
        next_step: next_step
            .map(|next| quote("Next step", &next.text, next.stamp.at, stale.next_step)),
        work: work.iter().flat_map(|work| list_lines(state, &retractions, work)).collect(),
    }
}

fn quote(heading: &str, text: &str, at: Micros, stale: Option<String>) -> Statement {
    let text = one_line(trim_citations(text), MAX_STATEMENT_CHARS);
    Statement { heading: heading.to_owned(), text, at: Some(at), stale }
}

/// Whether the wall already reports the decision: it marked the root cause, which has its own
/// panel, or a later status cites its item.
fn is_reported(state: &State, decision: &Message) -> bool {
    let later = state.stand.last().filter(|status| status.stamp.seq > decision.seq);
    decision.kind == Kind::CauseMarked
        || later
            .is_some_and(|status| status.cites.iter().any(|cite| Some(cite.id) == decision.item))
}

/// Drops the IDs that follow the last sentence, since nobody can open them on a wall.
fn trim_citations(text: &str) -> &str {
    match text.rsplit_once(". ") {
        Some((_, end)) if end.split_whitespace().all(|word| word.parse::<AnyId>().is_ok()) => {
            text.strip_suffix(end).unwrap_or(text)
        }
        _ => text,
    }
}

fn quote_description(state: &State) -> Option<Statement> {
    let incident = state.incident.as_ref()?;
    let text = one_line(&incident.description, MAX_STATEMENT_CHARS);
    if text.is_empty() {
        return None;
    }
    Some(Statement {
        heading: "Description".to_owned(),
        text,
        at: Some(incident.opened.at),
        stale: None,
    })
}

/// Like the overview, this prefers the explanation that has written steps.
fn take_explanation(state: &State, hypotheses: &mut Vec<HypothesisSummary>) -> Option<Explanation> {
    let Some(id) = explanation_with_steps(state) else {
        let position = hypotheses.iter().position(|summary| summary.status.is_best())?;
        return Some(Explanation { hypothesis: hypotheses.remove(position), steps: Vec::new() });
    };
    let rows = list_steps(state, state.hypotheses.get(&id)?);
    let steps = rows
        .iter()
        .filter(|step| !step.is_retracted)
        .map(|step| describe_step(state, step))
        .collect();
    let position = hypotheses.iter().position(|summary| summary.id == id)?;
    Some(Explanation { hypothesis: hypotheses.remove(position), steps })
}

fn describe_step(state: &State, step: &StepRow) -> WallStep {
    let doubt = if step.is_flagged {
        Some("Depends on a retracted claim")
    } else if step.finding.is_some_and(|id| find_dispute(state, id.into()).is_some()) {
        Some("Disputed")
    } else if step.is_inferred {
        Some("Inferred")
    } else if step.evidence.is_empty() {
        Some("No evidence yet")
    } else {
        None
    };
    WallStep {
        label: step.label.clone(),
        text: one_line(&step.text.0, usize::MAX),
        doubt: doubt.map(str::to_owned),
    }
}

fn list_lines(state: &State, retractions: &RetractionImpact, work: &Work) -> Vec<WorkLine> {
    let mut lines = Vec::new();
    let mut more_questions = 0;
    for Task { id, text, is_taken, .. } in &work.tasks {
        let name = work.name.clone();
        match *id {
            AnyId::ActionId(id) => lines.push(WorkLine {
                name,
                text: text.clone(),
                remark: if *is_taken { "(in progress)" } else { "(not started)" }.to_owned(),
                stale: state
                    .actions
                    .get(&id)
                    .and_then(|action| check_pending_action(state, retractions, action)),
            }),
            AnyId::QuestionId(id) if lines.is_empty() => {
                let source = state.questions.get(&id).map_or(text, |question| &question.text);
                let text = word_as_question(one_line(source, MAX_LINE_CHARS));
                lines.push(WorkLine { name, text, remark: String::new(), stale: None });
            }
            _ => more_questions += 1,
        }
    }
    if more_questions > 0
        && let Some(last) = lines.last_mut()
    {
        let noun = if more_questions == 1 { "question" } else { "questions" };
        last.remark = format!("{} +{more_questions} {noun}", last.remark).trim_start().to_owned();
    }
    lines
}

/// A test may be worded as a statement, which must not be mistaken for an observation.
fn word_as_question(text: String) -> String {
    if text.contains('?') { text } else { format!("To check: {text}") }
}
