//! The names of hypotheses and actions.
//!
//! What a person wrote names an item: its title, or else its text. That name changes only when somebody
//! edits it. But a hypothesis that was made from a finding has only a copy of that finding as its text,
//! and no report or draft may repeat words that were amended or retracted since. There, its first current
//! cause or trigger step stands in until a person concludes.

use crate::id::{AnyId, FindingId};
use crate::model::command::ReportField;
use crate::model::state::{Hypothesis, State};
use crate::rules::root_causes;
use crate::rules::stale::find_elimination;
use crate::rules::steps::{Step, StepRole};
use crate::text::{escape_markdown, headline, skip_cited_lines};

const MAX_TITLE_CHARS: usize = 100;

/// The words of a step.
pub struct StepText {
    /// Markdown.
    pub text: String,
    pub finding: Option<FindingId>,
}

impl StepText {
    /// `None` if its finding was retracted.
    pub fn of(state: &State, step: &Step) -> Option<Self> {
        if step.is_retracted(state) {
            return None;
        }
        let text = if step.text.is_empty() {
            let finding = state.findings.get(&step.finding?)?;
            let title = state.title(finding.id).map(escape_markdown);
            title.unwrap_or_else(|| skip_cited_lines(&finding.text).to_owned())
        } else {
            step.text.clone()
        };
        Some(Self { text, finding: step.finding })
    }
}

/// What a hypothesis claims, whole.
pub struct Statement {
    /// Markdown: a person's conclusion, title or text, or else the words of a step.
    pub cause: String,
    /// The finding whose words `cause` repeats.
    pub finding: Option<FindingId>,
}

impl Statement {
    pub fn of(state: &State, hypothesis: &Hypothesis) -> Self {
        if state.find_conclusion(hypothesis.id).is_some() {
            return Self { cause: hypothesis.text.clone(), finding: None };
        }
        let steps = state.steps(hypothesis.id);
        let find_step = |role: StepRole| {
            let mut with_role = steps.iter().filter(|step| step.role == role);
            with_role.find_map(|step| StepText::of(state, step))
        };
        let (cause, finding) = match (state.title(hypothesis.id), find_original(state, hypothesis))
        {
            (Some(title), _) => (escape_markdown(title), None),
            (None, Some(original)) if still_says(state, original, &hypothesis.text) => {
                (hypothesis.text.clone(), Some(original))
            }
            (None, Some(original)) => {
                match find_step(StepRole::Cause).or_else(|| find_step(StepRole::Trigger)) {
                    Some(step) => (step.text, step.finding),
                    None => (hypothesis.text.clone(), Some(original)),
                }
            }
            (None, None) => (hypothesis.text.clone(), None),
        };
        Self { cause, finding }
    }
}

/// Whether the finding stands with these words. Versions from before the editor always took a step's.
fn still_says(state: &State, finding: FindingId, text: &str) -> bool {
    let current = state.findings.get(&finding).map(|found| skip_cited_lines(&found.text));
    current == Some(text) && !state.is_retracted(finding) && !state.predates_editor()
}

/// Whether nobody has typed the text of the hypothesis. The finding may have been amended since.
pub fn is_copy_of_finding(state: &State, hypothesis: &Hypothesis) -> bool {
    find_original(state, hypothesis).is_some()
}

fn find_original(state: &State, hypothesis: &Hypothesis) -> Option<FindingId> {
    let original = state.findings.values().find(|finding| {
        let earlier = finding.amended.iter().map(|(.., text)| text);
        earlier.chain([&finding.text]).any(|text| skip_cited_lines(text) == hypothesis.text)
    })?;
    Some(original.id)
}

/// The words of the step that stands in for a hypothesis, as plain text. `None` if a person has named
/// it, or if its text still holds.
pub fn derive_title(state: &State, hypothesis: &Hypothesis) -> Option<String> {
    if state.title(hypothesis.id).is_some() || !is_copy_of_finding(state, hypothesis) {
        return None;
    }
    let cause = Statement::of(state, hypothesis).cause;
    if cause == hypothesis.text {
        return None;
    }
    Some(headline(&cause, MAX_TITLE_CHARS))
}

/// The title that a person gave the report, or else that of its first conclusion. It may name a
/// cause, so it lapses when the last conclusion falls.
pub fn find_report_title(state: &State) -> Option<&str> {
    let mut concluded = root_causes(state);
    concluded.retain(|cause| state.find_conclusion(cause.id).is_some());
    let given = state
        .report_field(ReportField::Title)
        .filter(|title| !concluded.is_empty() || follows_all_conclusions(state, title.stamp.seq));
    given
        .map(|title| title.text.as_str())
        .or_else(|| concluded.iter().find_map(|cause| state.title(cause.id)))
}

/// Whether every conclusion, if there was any, had fallen before the event `seq`.
fn follows_all_conclusions(state: &State, seq: u64) -> bool {
    let mut concluded =
        state.list_hypotheses().filter(|cause| state.find_conclusion(cause.id).is_some());
    concluded.all(|cause| {
        let retracted = state.retraction_of(cause.id).map(|retraction| &retraction.stamp);
        let eliminated = find_elimination(state, cause).map(|invalidation| invalidation.stamp);
        let reduced = cause.contribution.as_ref().map(|role| &role.stamp);
        [retracted, eliminated, reduced].into_iter().flatten().any(|fall| fall.seq < seq)
    })
}

/// Plain text. A title that was shortened ends in an ellipsis.
pub fn explanation_title(state: &State, hypothesis: &Hypothesis) -> String {
    short_title(state, hypothesis.id.into(), &hypothesis.text)
}

/// The title of an item, or else the start of its `text`.
pub fn short_title(state: &State, id: AnyId, text: &str) -> String {
    if let Some(title) = state.title(id) {
        return title.to_owned();
    }
    if let AnyId::HypothesisId(id) = id
        && state.predates_editor()
        && let Some(hypothesis) = state.hypotheses.get(&id)
        && let Some(title) = derive_title(state, hypothesis)
    {
        return title;
    }
    headline(text, MAX_TITLE_CHARS)
}
