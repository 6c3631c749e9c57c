//! Lists the known changes, and records one of them as the Trigger step of a hypothesis.
//!
//! A change from the first look becomes the finding that "What changed" drafts for it. A timeline
//! entry becomes a step that cites the entry. A trigger that lacks only its time takes that of the change.

use super::times::find_commit_time;
use crate::api::load_snapshot;
use crate::api::request::{invalid, now, request_context, time_context};
use crate::markup::overview::axis::is_entry_of;
use evidence::time::Micros;
use ledger::id::{EvidenceId, HypothesisId, Slug, StreamKey, TimelineEntryId};
use ledger::model::command::{Command, FindingCommand};
use ledger::model::state::State;
use ledger::rules::alert::RecordedLeads;
use ledger::rules::steps::{Step, StepRole};
use ledger::rules::{is_change, root_cause};
use ledger::text::{escape_markdown, one_line};
use serde::Deserialize;
use service_types::changes::{Event, EventKind, ServicesView};
use service_types::error::ApiError;
use services::batch::Batch;
use services::meaning::Meaning;
use std::cmp::Reverse;

/// Fits in a menu, and in a step even if every character is escaped.
const MAX_TITLE_CHARS: usize = 100;
/// Begins the key of a choice that only dates a trigger. The time follows.
const TIME_PREFIX: &str = "at ";

pub(super) struct Choice {
    key: String,
    /// Plain text.
    title: String,
    at: Micros,
    origin: Origin,
}

enum Origin {
    Scan { stream: StreamKey, evidence: EvidenceId, finding: String },
    Timeline(TimelineEntryId),
}

impl Choice {
    pub(super) fn to_option(&self) -> (String, String) {
        (self.key.clone(), self.to_label())
    }

    fn to_label(&self) -> String {
        format!("{} ({} UTC)", self.title, self.at.short())
    }

    /// `None` for a change that is usually an effect, was dismissed or cannot be cited.
    fn from_scan(state: &State, change: &Event) -> Option<Self> {
        use EventKind::{Commit, Cordon, Drain, JobStart, JobUnfinished, Reload, Scaling, Setting};
        let is_deliberate = change.is_release()
            || matches!(
                change.kind,
                Setting | Reload | Scaling | JobStart | JobUnfinished | Drain | Cordon | Commit
            );
        let key = change.to_key();
        let evidence = change.evidence?;
        let is_retracted = state.is_retracted(evidence);
        if !is_deliberate || is_retracted || state.is_lead_dismissed(&key) {
            return None;
        }
        let origin = Origin::Scan {
            stream: state.evidence.get(&evidence)?.stream.clone(),
            evidence,
            finding: format!("{} ({}).", change.draft_clause(), change.cite()?),
        };
        Some(Self { key, title: change.title.clone(), at: change.at, origin })
    }
}

/// Newest first. A change that was found in two ways, or is also on the timeline, is listed once.
pub(super) async fn list_choices(slug: &Slug, state: &State) -> Result<Vec<Choice>, ApiError> {
    let mut changes = load_scanned_changes(slug, state).await?;
    changes.retain(|change| Choice::from_scan(state, change).is_some());
    let whole =
        changes.iter().filter(|change| !changes.iter().any(|other| change.is_part_of(other)));
    let mut choices: Vec<_> = whole.filter_map(|change| Choice::from_scan(state, change)).collect();
    for entry in state.timeline_entries() {
        let is_current = !state.is_retracted(entry.id);
        let is_listed = changes.iter().any(|change| is_entry_of(entry, change));
        if is_current && is_change(state, entry) && !is_listed {
            choices.push(Choice {
                key: entry.id.to_string(),
                title: one_line(&entry.text, MAX_TITLE_CHARS),
                at: entry.occurred.at,
                origin: Origin::Timeline(entry.id),
            });
        }
    }
    choices.sort_by_key(|choice| Reverse(choice.at));
    Ok(choices)
}

/// The times that the undated trigger of `hypothesis` can take: that of each known change, and last
/// that of the commit which it cites. A commit may have taken effect much later, so its label differs.
pub(super) async fn list_time_options(
    slug: &Slug,
    state: &State,
    hypothesis: HypothesisId,
) -> Result<Vec<(String, String)>, ApiError> {
    let to_key = |at: Micros| format!("{TIME_PREFIX}{}", at.0);
    let choices = list_choices(slug, state).await?;
    let mut options: Vec<(String, String)> =
        choices.iter().map(|choice| (to_key(choice.at), choice.to_label())).collect();
    let step = state.steps(hypothesis).into_iter().find(|step| step.is_undated_trigger(state));
    if let Some(finding) = step.and_then(|step| state.findings.get(&step.finding?))
        && let Some(at) = find_commit_time(slug, state, finding).await
    {
        options.push((to_key(at), format!("Committed at {} UTC", at.day_time())));
    }
    Ok(options)
}

/// Gives `time`, which is in microseconds, to the first trigger that was stored without one.
fn date_trigger(
    state: &State,
    hypothesis: HypothesisId,
    dated: Option<Vec<Step>>,
    time: &str,
) -> Result<Command, ApiError> {
    let refuse = |cause: &str| invalid("date the trigger", cause);
    let at = time.parse().map(Micros).map_err(|_| refuse("the chosen time cannot be read"))?;
    let stored = state.steps(hypothesis);
    let position = stored.iter().position(|step| step.is_undated_trigger(state));
    let mut steps = dated.unwrap_or(stored);
    let step = position.and_then(|position| steps.get_mut(position));
    let step = step.ok_or_else(|| refuse("no Trigger step lacks a time"))?;
    if step.at.is_some() {
        return Err(refuse("one time is chosen and another is typed. Clear one of them"));
    }
    step.at = Some(at);
    Ok(Command::write_steps(hypothesis, &steps))
}

/// The part of the [`RecordedLeads`] that lists changes.
#[derive(Deserialize)]
struct StoredLeads {
    view: ServicesView,
}

/// The alert's report has no leads once a cause is marked, but its trigger may be chosen later.
async fn load_scanned_changes(slug: &Slug, state: &State) -> Result<Vec<Event>, ApiError> {
    if state.alert().is_none() {
        return Ok(Vec::new());
    }
    if root_cause(state).is_some() {
        let leads = state.find_leads().and_then(RecordedLeads::read::<StoredLeads>);
        return Ok(leads.map(|leads| leads.view.events).unwrap_or_default());
    }
    let (backend, session) = request_context().await?;
    let report = backend.alerts.report_alert(&session, slug, state).await?;
    let leads = report.and_then(|report| report.leads);
    Ok(leads.map(|leads| leads.view.events).unwrap_or_default())
}

/// Saves the choice with this `key` together with `mark`, and with the `dated` steps if there are
/// any. A blank key adds no trigger. `into_batch` adds whatever depends on the created items.
pub(in crate::api) async fn add_trigger(
    mut mark: Vec<Command>,
    into_batch: impl FnOnce(Vec<Command>) -> Batch + Send,
    slug: &Slug,
    hypothesis: HypothesisId,
    dated: Option<Vec<Step>>,
    key: &str,
) -> Result<Batch, ApiError> {
    let write_dated = dated.as_ref().map(|steps| Command::write_steps(hypothesis, steps));
    if key.is_empty() {
        mark.splice(..0, write_dated);
        return Ok(into_batch(mark));
    }
    let state = load_snapshot(slug, None).await?.state;
    if let Some(time) = key.strip_prefix(TIME_PREFIX) {
        mark.insert(0, date_trigger(&state, hypothesis, dated, time)?);
        return Ok(into_batch(mark));
    }
    let choices = list_choices(slug, &state).await?;
    let Some(choice) = choices.into_iter().find(|choice| choice.key == key) else {
        return Err(invalid("could not record the trigger", "that change is no longer listed"));
    };
    match choice.origin {
        Origin::Timeline(entry) => {
            let text = format!("{} ({entry})", escape_markdown(&choice.title));
            let mut steps = dated.unwrap_or_else(|| state.steps(hypothesis));
            steps.insert(0, Step::new(StepRole::Trigger, Some(choice.at), None, &text));
            mark.insert(0, Command::write_steps(hypothesis, &steps));
            Ok(into_batch(mark))
        }
        Origin::Scan { stream, evidence, finding } => {
            let record = Command::Finding(FindingCommand::Record {
                stream,
                text: finding.clone(),
                evidence: vec![evidence],
                question: None,
                severity: None,
                observed: None,
            });
            let name = hypothesis.to_string();
            let at = choice.at.rfc3339();
            let times = state.anchor_times(time_context(now()?));
            let meaning = Meaning::new(StepRole::Trigger.as_str(), &name, &at);
            mark.splice(..0, std::iter::once(record).chain(write_dated));
            meaning.add_to(into_batch(mark), (None, &finding), &state, &times)
        }
    }
}
