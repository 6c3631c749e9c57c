//! The dashboard of an incident.

use crate::action_summary::{ActionSummary, action_summaries};
use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext};
use crate::contradiction::{self, ContradictionRow, contradictions};
use crate::hypothesis_board::{HypothesisSummary, hypothesis_summaries};
use crate::hypothesis_standing::{Standing, needs_answer, remark_on_standing};
use crate::investigation::{WrittenView, version_view, written_view};
use crate::item_title::describe_stale_summary;
use crate::note_feed::{Feed, build_feed};
use crate::question::{QuestionRow, question_row};
use crate::work::find_name;
use ledger::access::team::can_start_solo;
use ledger::id::{ActorId, HypothesisId, StreamKey};
use ledger::model::actor::Names;
use ledger::model::event::IncidentState;
use ledger::model::state::{Hypothesis, State};
use ledger::rules::drafts::{Drafts, draft_summary};
use ledger::rules::titles::short_title;
use ledger::rules::{self, CausalRole};
use ledger::text::{Prose, drop_citations, one_line};
use serde::{Deserialize, Serialize};

/// About two lines beneath the title of an explanation.
const MAX_STATEMENT_CHARS: usize = 220;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Overview {
    pub summary: StatusSummary,
    /// Set until the investigation has its first result.
    pub setup: Option<SetupProgress>,
    pub hypotheses: Vec<HypothesisSummary>,
    /// Open questions, newest first.
    pub questions: Vec<QuestionRow>,
    /// Unexplained contradictions, oldest first.
    pub contradictions: Vec<ContradictionRow>,
    pub note: Feed,
    pub actions: Vec<ActionSummary>,
    /// Previews for the questions and contradictions.
    pub chips: Chips,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatusSummary {
    pub impact: Option<WrittenView>,
    pub status: Option<WrittenView>,
    pub next_step: Option<WrittenView>,
    /// Also covers the incident's description.
    pub chips: Chips,
}

/// How far a new incident has been set up.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetupProgress {
    pub has_impact: bool,
    pub has_team: bool,
    pub has_question: bool,
    pub has_evidence: bool,
    pub can_start_solo: bool,
    /// The first stream that has a source.
    pub query_stream: Option<StreamKey>,
}

/// What the overview says of a hypothesis besides its [`HypothesisSummary`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HypothesisDetails {
    #[serde(default)]
    pub standing: Standing,
    /// The label of its [`CausalRole`].
    pub role: Option<String>,
    /// Whether it is ruled out, superseded or retracted.
    pub is_dismissed: bool,
    /// The [remark](remark_on_standing) beside its state, and who has its next test.
    pub tests: String,
    /// The plain text of a best explanation, if that says more than its title. Otherwise empty.
    pub statement: String,
}

pub fn describe_hypotheses(state: &State, names: &Names) -> Vec<(HypothesisId, HypothesisDetails)> {
    let explanations = rules::explanations(state);
    let describe = |hypothesis: &Hypothesis| {
        let id = hypothesis.id;
        let mut details = HypothesisDetails {
            role: rules::causal_role(state, id).map(CausalRole::label).map(str::to_owned),
            is_dismissed: rules::find_dismissal(state, hypothesis).is_some(),
            standing: Standing::of(state, id),
            tests: describe_tests(state, names, hypothesis),
            statement: String::new(),
        };
        if explanations.iter().any(|best| best.id == id) {
            details.statement = find_statement(state, hypothesis).unwrap_or_default();
        }
        (id, details)
    };
    state.list_hypotheses().map(describe).collect()
}

/// Such as `1 of 2 tests passed. Max is checking the next.` A test that somebody has taken comes
/// before one that was only put to a person. One that only waits in a stream is not mentioned.
fn describe_tests(state: &State, names: &Names, hypothesis: &Hypothesis) -> String {
    let remark = remark_on_standing(state, hypothesis.id);
    let tests = hypothesis.refuters.iter().filter_map(|test| state.questions.get(&test.question));
    let mut waiting = tests.filter(|question| needs_answer(state, question));
    let progress = if let Some(taken) = waiting.clone().find_map(|test| state.find_taking(test)) {
        let has_result = hypothesis.refuters.iter().any(|test| !test.looks.is_empty());
        let object = if has_result { " the next" } else { "" };
        format!("{} is checking{object}.", find_name(names, &taken.by))
    } else if let Some(request) = waiting.find_map(|test| state.find_assignment(test)) {
        format!("Waiting for {}.", find_name(names, &request.person))
    } else {
        return remark;
    };
    format!("{remark}. {progress}")
}

/// A text that was only copied from the first finding may describe the trigger, and not the cause.
fn find_statement(state: &State, hypothesis: &Hypothesis) -> Option<String> {
    let title = short_title(state, hypothesis.id.into(), &hypothesis.text);
    let text = drop_citations(&one_line(&hypothesis.text, MAX_STATEMENT_CHARS));
    let is_typed = !rules::titles::is_copy_of_finding(state, hypothesis);
    (is_typed && text.trim_end_matches('.') != title.trim_end_matches('.')).then_some(text)
}

/// Builds the dashboard with the newest `note_limit` entries of the note.
pub fn build_overview(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    note_limit: usize,
) -> Overview {
    let context = ViewContext::new(state, names, viewer);
    let questions: Vec<QuestionRow> = (state.questions.values().rev())
        .filter(|question| needs_answer(state, question))
        .map(|question| question_row(&context, question))
        .collect();
    let mut contradictions = contradictions(&context);
    contradictions.retain(|row| row.explained.is_none());

    let mut referenced = ReferencedIds::default();
    for row in &questions {
        referenced.text(&row.text);
        referenced.ids(row.refutes.as_slice());
    }
    for row in &contradictions {
        contradiction::collect_ids(row, &mut referenced);
    }
    Overview {
        summary: build_summary(&context),
        setup: setup_progress(state),
        hypotheses: hypothesis_summaries(state),
        questions,
        contradictions,
        note: build_feed(&context, note_limit),
        actions: action_summaries(state, names),
        chips: context.chips(&referenced),
    }
}

/// The drafts of the summary, with warnings that name items in words.
pub fn offer_drafts(state: &State) -> Drafts {
    Drafts { stale: describe_stale_summary(state), ..draft_summary(state) }
}

pub fn status_summary(state: &State, names: &Names, viewer: &ActorId) -> StatusSummary {
    build_summary(&ViewContext::new(state, names, viewer))
}

fn build_summary(context: &ViewContext<'_>) -> StatusSummary {
    let state = context.state;
    let impact = written_view(context, &state.impact);
    let status = written_view(context, &state.stand);
    let next_step = state.next_step().map(|text| version_view(context, text, 1));
    let mut referenced = ReferencedIds::default();
    for written in [&impact, &status, &next_step].into_iter().flatten() {
        referenced.text(&written.text);
    }
    if let Some(incident) = &state.incident {
        referenced.text(&Prose(incident.description.clone()));
    }
    StatusSummary { impact, status, next_step, chips: context.chips(&referenced) }
}

fn setup_progress(state: &State) -> Option<SetupProgress> {
    let incident = state.incident.as_ref()?;
    let is_new = incident.state == IncidentState::Investigating
        && incident.closed.is_none()
        && state.findings.is_empty()
        && state.hypotheses.is_empty()
        && state.overview_pins.is_empty();
    let mut with_source = state.streams.iter().filter(|stream| stream.source.is_some());
    is_new.then(|| SetupProgress {
        has_impact: !state.impact.is_empty(),
        has_team: state.members.len() > 1
            && with_source.clone().all(|stream| stream.owner.is_some()),
        has_question: !state.questions.is_empty(),
        has_evidence: !state.evidence.is_empty(),
        can_start_solo: can_start_solo(state),
        query_stream: with_source.next().map(|stream| stream.key.clone()),
    })
}
