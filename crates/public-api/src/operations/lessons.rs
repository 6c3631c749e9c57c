//! What caused an incident and what was done about it, for someone who works on another one.

use crate::context::Context;
use crate::problem::Problem;
use ledger::id::AnyId;
use ledger::model::event::Part;
use ledger::model::publication::section_text;
use ledger::model::state::{Action, Hypothesis, State};
use ledger::rules::action_status::judge_action;
use ledger::rules::stale::check_action;
use ledger::rules::titles::derive_title;
use ledger::rules::{HypothesisState, explanations, state_of};
use ledger::text::one_line;
use serde::Serialize;
use utoipa::ToSchema;
use views::chip::{ItemStatus, chip};

/// About two sentences. get_item has the rest.
const MAX_TEXT_CHARS: usize = 240;
/// These keep several incidents within one result.
const MAX_CAUSES: usize = 2;
const MAX_ACTIONS: usize = 3;
const MAX_EARLIER: usize = 3;
/// Each incident that is looked at must be loaded, and an alert may have opened hundreds.
const MAX_LOADED: usize = 8;
/// The label by which Alertmanager names a rule.
const ALERT_LABEL: &str = "alertname";

/// Its IDs are those of its own incident. Retracted and ruled-out causes are left out.
#[derive(Serialize, ToSchema)]
pub(crate) struct Lessons {
    causes: Vec<LessonCause>,
    /// Those that were done come first.
    actions: Vec<LessonAction>,
    /// How many further causes and actions the incident has.
    omitted: Option<usize>,
}

#[derive(Serialize, ToSchema)]
struct LessonCause {
    /// Absent for a cause that was only written in the post-mortem.
    id: Option<String>,
    text: String,
    status: CauseStatus,
}

/// Only a cause that a person marked, and that nothing has put in doubt since, is `confirmed`.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum CauseStatus {
    Confirmed,
    NotConfirmed,
    Contradicted,
    DependsOnRetractedClaim,
}

#[derive(Serialize, ToSchema)]
struct LessonAction {
    id: String,
    text: String,
    /// Such as `Awaiting approval`, or `Improved (reported, not measured)`.
    status: String,
    warning: Option<String>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct EarlierIncident {
    slug: String,
    title: String,
    opened_at: String,
    lessons: Lessons,
}

/// `None` if the incident has neither a cause nor an action.
pub(crate) fn describe_lessons(state: &State) -> Option<Lessons> {
    let mut causes: Vec<LessonCause> =
        explanations(state).into_iter().map(|cause| describe_cause(state, cause)).collect();
    if causes.is_empty()
        && let Some(written) = section_text(state, Part::Hypotheses)
    {
        causes.push(describe_written_cause(state, written));
    }
    let mut actions: Vec<&Action> = state.actions.values().map(AsRef::as_ref).collect();
    actions.retain(|action| !state.is_retracted(action.id));
    actions.sort_by_key(|action| action.done.is_none());
    if causes.is_empty() && actions.is_empty() {
        return None;
    }
    let omitted =
        causes.len().saturating_sub(MAX_CAUSES) + actions.len().saturating_sub(MAX_ACTIONS);
    causes.truncate(MAX_CAUSES);
    let actions =
        actions.into_iter().take(MAX_ACTIONS).map(|action| describe_action(state, action));
    Some(Lessons { causes, actions: actions.collect(), omitted: (omitted > 0).then_some(omitted) })
}

fn describe_cause(state: &State, cause: &Hypothesis) -> LessonCause {
    let status = if is_undermined(state, cause.id.into()) {
        CauseStatus::DependsOnRetractedClaim
    } else if state_of(state, cause) == HypothesisState::Contradicted {
        CauseStatus::Contradicted
    } else if cause.cause.is_some() {
        CauseStatus::Confirmed
    } else {
        CauseStatus::NotConfirmed
    };
    let text = derive_title(state, cause).unwrap_or_else(|| one_line(&cause.text, MAX_TEXT_CHARS));
    LessonCause { id: Some(cause.id.into()), text, status }
}

fn describe_written_cause(state: &State, written: &str) -> LessonCause {
    let mut cited = ledger::text::citations(written).into_iter().map(|(id, _)| id);
    let status = if cited.any(|id| state.is_retracted(id) || is_undermined(state, id)) {
        CauseStatus::DependsOnRetractedClaim
    } else {
        CauseStatus::NotConfirmed
    };
    LessonCause { id: None, text: one_line(written, MAX_TEXT_CHARS), status }
}

fn describe_action(state: &State, action: &Action) -> LessonAction {
    let warning = if is_undermined(state, action.id.into()) {
        Some("Depends on a retracted claim.".to_owned())
    } else {
        check_action(state, action)
    };
    LessonAction {
        id: action.id.into(),
        text: one_line(&action.text, MAX_TEXT_CHARS),
        status: judge_action(state, action).summarize(),
        warning,
    }
}

fn is_undermined(state: &State, id: AnyId) -> bool {
    chip(state, id).is_some_and(|preview| preview.standing == ItemStatus::CitesFallen)
}

/// The latest incidents that the same alert opened before this one, among those that the caller may
/// read. A private one is never offered unasked, because a model might repeat it to this audience.
pub(super) async fn list_earlier(context: &Context) -> Result<Vec<EarlierIncident>, Problem> {
    let Some(incident) = &context.state.incident else { return Ok(Vec::new()) };
    let Some(alert) = incident.labels.get(ALERT_LABEL) else { return Ok(Vec::new()) };
    let (engine, session) = match context.client.credential() {
        Some(caller) => (context.engine(), &caller.session),
        // An agent token reaches only its own incident, so listing the others would find nothing.
        None if context.session().only.is_some() => return Ok(Vec::new()),
        None => (context.engine(), context.session()),
    };
    let mut rows = engine.reader.list_by_label(session, ALERT_LABEL, alert).await?;
    rows.retain(|row| row.opened <= incident.opened.at && row.slug != context.slug);
    let mut earlier = Vec::new();
    for row in rows.into_iter().take(MAX_LOADED) {
        // It may have been hidden or deleted since it was listed.
        let Ok((_, state)) = engine.access.authorize_incident(session, &row.slug).await else {
            continue;
        };
        if !state.is_private()
            && let Some(lessons) = describe_lessons(&state)
        {
            let opened_at = row.opened.rfc3339();
            earlier.push(EarlierIncident {
                slug: row.slug.0,
                title: row.title,
                opened_at,
                lessons,
            });
        }
        if earlier.len() == MAX_EARLIER {
            break;
        }
    }
    Ok(earlier)
}
