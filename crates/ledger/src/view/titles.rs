//! The names of hypotheses and actions.
//!
//! What a person wrote names an item: its title, or else its text. But a hypothesis that was made
//! from a finding has only a copy of that finding as its text. It is named from its steps instead,
//! without rewording them: the first cause, followed by the first trigger if both fit whole. Two
//! shortened parts would read as fragments, so a long cause stands alone.
//!
//! For example, the finding `Flag retry_all was enabled.` starts a hypothesis as its trigger, and
//! `The consumer retries each record forever.` is added as its cause. The title is then
//! `The consumer retries each record forever. Trigger: Flag retry_all was enabled.`

use crate::id::{AnyId, FindingId};
use crate::state::{Hypothesis, State};
use crate::steps::{Step, StepRole};
use crate::text::{escape_markdown, headline, skip_cited_lines};

const MAX_TITLE_CHARS: usize = 100;
/// For a cause with its trigger: about four lines on a phone.
const MAX_JOINED_CHARS: usize = 160;

/// The words of a step.
pub(crate) struct StepText {
    /// Markdown.
    pub text: String,
    pub finding: Option<FindingId>,
    /// Such as `Trigger` or `Cause (inferred)`.
    pub label: String,
}

impl StepText {
    /// `None` if its finding was retracted.
    pub(crate) fn of(state: &State, step: &Step) -> Option<Self> {
        if step.finding.is_some_and(|id| state.retraction_of(id).is_some()) {
            return None;
        }
        let text = if step.text.is_empty() {
            let finding = state.findings.get(&step.finding?)?;
            let title = state.title(finding.id).map(escape_markdown);
            title.unwrap_or_else(|| skip_cited_lines(&finding.text).to_owned())
        } else {
            step.text.clone()
        };
        let remark = if step.is_inferred { " (inferred)" } else { "" };
        let label = format!("{}{remark}", step.role.label());
        Some(Self { text, finding: step.finding, label })
    }
}

/// What a hypothesis claims, whole.
pub(crate) struct Statement {
    /// Markdown: a person's title or text, or else the words of a step.
    pub cause: String,
    /// The finding whose words `cause` repeats.
    pub finding: Option<FindingId>,
    /// The first cause step and the first trigger step, except one whose words are `cause`.
    pub steps: Vec<StepText>,
}

impl Statement {
    pub(crate) fn of(state: &State, hypothesis: &Hypothesis) -> Self {
        let steps = state.steps(hypothesis.id);
        let find_step = |role: StepRole| {
            let mut with_role = steps.iter().filter(|step| step.role == role);
            with_role.find_map(|step| StepText::of(state, step))
        };
        let (cause, finding) = match (state.title(hypothesis.id), find_original(state, hypothesis))
        {
            (Some(title), _) => (escape_markdown(title), None),
            (None, Some(original)) => {
                match find_step(StepRole::Cause).or_else(|| find_step(StepRole::Trigger)) {
                    Some(step) => (step.text, step.finding),
                    None => (hypothesis.text.clone(), Some(original)),
                }
            }
            (None, None) => (hypothesis.text.clone(), None),
        };
        let key_steps = [StepRole::Cause, StepRole::Trigger].into_iter().filter_map(find_step);
        let steps = key_steps.filter(|step| step.text != cause).collect();
        Self { cause, finding, steps }
    }
}

/// Whether nobody has typed the text of the hypothesis. The finding may have been amended since.
pub(crate) fn is_copy_of_finding(state: &State, hypothesis: &Hypothesis) -> bool {
    find_original(state, hypothesis).is_some()
}

fn find_original(state: &State, hypothesis: &Hypothesis) -> Option<FindingId> {
    let original = state.findings.values().find(|finding| {
        let earlier = finding.amended.iter().map(|(.., text)| text);
        earlier.chain([&finding.text]).any(|text| skip_cited_lines(text) == hypothesis.text)
    })?;
    Some(original.id)
}

/// The title that the steps give a hypothesis, as plain text. `None` if a person has named it, or
/// if its steps say no more than its text.
pub fn derive_title(state: &State, hypothesis: &Hypothesis) -> Option<String> {
    if state.title(hypothesis.id).is_some() || !is_copy_of_finding(state, hypothesis) {
        return None;
    }
    // The cause step has become `cause`, so only a trigger can remain.
    let Statement { cause, steps, .. } = Statement::of(state, hypothesis);
    if let Some(title) = steps.first().and_then(|trigger| join_whole(&cause, trigger)) {
        return Some(title);
    }
    if cause == hypothesis.text {
        return None;
    }
    Some(headline(&cause, MAX_TITLE_CHARS))
}

/// `None` if the two are too long for a title.
fn join_whole(cause: &str, trigger: &StepText) -> Option<String> {
    let cause = headline(cause, usize::MAX);
    let stop = if cause.ends_with(['.', '!', '?', '…']) { "" } else { "." };
    let title = format!("{cause}{stop} {}: {}", trigger.label, headline(&trigger.text, usize::MAX));
    if title.chars().count() <= MAX_JOINED_CHARS { Some(title) } else { None }
}

/// Plain text. A title that was shortened ends in an ellipsis.
pub fn explanation_title(state: &State, hypothesis: &Hypothesis) -> String {
    short_title(state, hypothesis.id.into(), &hypothesis.text)
}

/// The title of an item, or else the start of its `text`.
pub(crate) fn short_title(state: &State, id: AnyId, text: &str) -> String {
    if let Some(title) = state.title(id) {
        return title.to_owned();
    }
    if let AnyId::HypothesisId(id) = id
        && let Some(hypothesis) = state.hypotheses.get(&id)
        && let Some(title) = derive_title(state, hypothesis)
    {
        return title;
    }
    headline(text, MAX_TITLE_CHARS)
}
