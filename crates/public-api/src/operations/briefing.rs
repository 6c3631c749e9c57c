//! The state of an investigation, for someone who joins it.

mod alert;
mod changes;
mod history;
mod leads;
mod opening;
mod rules;
mod scope;

pub(super) use changes::fetch_commits;

use super::NoInput;
use super::analyses::changes::LatestScans;
use super::incidents::{Incident, Stream, describe_streams};
use super::items::{Item, Kind, Preview, describe_item, list_ids, preview_hypotheses};
use super::lessons::{EarlierIncident, Lessons};
use super::questions::list_open_questions;
use crate::context::{Context, non_empty, to_strings};
use crate::mcp::resources;
use crate::operation::{Access, Operation, Route};
use crate::paging::measure;
use crate::problem::Problem;
use alert::OpeningAlert;
use changes::RecentChange;
use history::FaultHistory;
use leads::Leads;
use ledger::model::state::State;
use ledger::rules::action_status::judge_action;
use ledger::rules::stale::check_live_summary;
use opening::build_opening;
use scope::{IncidentScope, describe_scope};
use serde::Serialize;
use service_types::alerts::Present;
use service_types::error::ApiError;
use services::AlertService;
use std::collections::BTreeMap;
use utoipa::ToSchema;
use views::hypothesis_standing::StandingCount;

const MAX_ITEMS: usize = 5;
/// For the names of the fields among which join_incident returns the briefing.
const WRAPPER_BYTES: usize = 50;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("get_briefing", Route::Get("/briefing"), Access::Read, get_briefing)
            .masking_secrets()
            .keeping_whole("changes")
            .describe(
                "Start here. Returns the alert, leads, your role, budget and questions, and the work so far.",
            )
            .sized(),
    ]
}

#[derive(Serialize, ToSchema)]
pub(super) struct Briefing {
    alert: Option<OpeningAlert>,
    /// Whether the fault has occurred before, or has built up.
    history: Option<FaultHistory>,
    /// Where a scan with `scope` set to `incident` looks.
    scope: Option<IncidentScope>,
    /// From the latest scans, until a person marks a root cause.
    leads: Option<Leads>,
    /// The most relevant deploys, flags, settings and restarts, in the order of time. Those at the
    /// onset are listed whatever the size limit.
    changes: Option<Vec<RecentChange>>,
    /// How many more analyze_changes has.
    omitted_changes: Option<usize>,
    /// Once the incident has a root cause or is closed.
    lessons: Option<Lessons>,
    /// Those of the same alert, which may have had another cause. Never for an agent token.
    earlier_incidents: Option<Vec<EarlierIncident>>,
    you: Identity,
    now: String,
    incident: Incident,
    description: Option<String>,
    impact: Option<String>,
    next_step: Option<String>,
    /// Why the impact, the incident's summary or the next step should not be relied on.
    warnings: Option<Vec<String>>,
    labels: BTreeMap<String, String>,
    /// The person in command.
    commander: String,
    pass: Option<Pass>,
    streams: Vec<Stream>,
    open_question_count: usize,
    /// The oldest open questions. An investigating agent gets those of its own stream.
    open_questions: Vec<Item>,
    /// The best first.
    hypotheses: Digest,
    findings: Digest,
    actions: Digest,
    /// The MCP resource with the current draft.
    post_mortem_uri: String,
}

#[derive(Serialize, ToSchema)]
struct Identity {
    name: String,
    /// `investigator`, `coordinator`, `reader`, `personal` or `solo`.
    role: &'static str,
    stream: Option<String>,
    /// The streams that a credential may query.
    may_query: Option<Vec<String>>,
    queries_left: Option<u32>,
    token_expires_at: String,
}

#[derive(Serialize, ToSchema)]
struct Pass {
    number: u32,
    title: String,
    /// Set once the pass has ended.
    conclusion: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct Digest {
    total: usize,
    latest: Vec<Preview>,
}

async fn get_briefing(context: Context, _: NoInput) -> Result<Briefing, Problem> {
    build_briefing(&context, None).await
}

/// Loads the scans unless the caller has them.
pub(super) async fn build_briefing(
    context: &Context,
    scans: Option<Box<LatestScans>>,
) -> Result<Briefing, Problem> {
    let present = context.engine().alerts.read_present(context.session(), &context.slug).await;
    let present = present.unwrap_or_default();
    let mut briefing = describe_investigation(context)?;
    if let Some(present) = &present {
        update_verdicts(&mut briefing.actions, &context.state, present);
    }
    let room = context.pager.max_bytes.saturating_sub(measure(&briefing));
    let opening = build_opening(context, room, scans, present.as_ref()).await?;
    let mut briefing = Briefing {
        alert: opening.alert,
        history: opening.history,
        leads: opening.leads,
        changes: opening.changes,
        omitted_changes: opening.omitted_changes,
        lessons: opening.lessons,
        earlier_incidents: opening.earlier_incidents,
        ..briefing
    };
    shorten_digests(&mut briefing, context.pager.max_bytes.saturating_sub(WRAPPER_BYTES));
    Ok(briefing)
}

/// A measurement is stored only when its verdict changes, so the reading is newer than the record.
fn update_verdicts(actions: &mut Digest, state: &State, present: &Present) {
    let live = present.action.zip(present.assessment.as_ref());
    for preview in actions.latest.iter_mut().filter(|preview| preview.effect_summary.is_some()) {
        let action = state.actions.values().find(|action| action.id.to_string() == preview.id);
        preview.effect_summary = action.map(|action| {
            judge_action(state, action).follow_reading(live, &present.lanes).summarize()
        });
    }
}

/// Drops the last entries of the longest digests until the briefing fits. Otherwise the changes at the
/// onset could make the size limit cut other lists, such as the streams.
fn shorten_digests(briefing: &mut Briefing, max_bytes: usize) {
    while measure(&*briefing) > max_bytes {
        let digests = [&mut briefing.hypotheses, &mut briefing.actions, &mut briefing.findings];
        match digests.into_iter().max_by_key(|digest| digest.latest.len()) {
            Some(longest) if longest.latest.len() > 1 => longest.latest.pop(),
            _ => return,
        };
    }
}

/// Everything but the opening.
fn describe_investigation(context: &Context) -> Result<Briefing, Problem> {
    let state = &context.state;
    let incident = state.incident.as_ref().ok_or(ApiError::Missing)?;
    let open = list_open_questions(state, context.own_stream());
    Ok(Briefing {
        alert: None,
        history: None,
        scope: describe_scope(state),
        leads: None,
        changes: None,
        omitted_changes: None,
        lessons: None,
        earlier_incidents: None,
        you: identify(context)?,
        now: context.engine().clock.now().rfc3339(),
        incident: Incident::from_state(context.engine(), &context.slug, state)?,
        description: non_empty(&incident.description),
        impact: state.impact.last().map(|impact| impact.text.clone()),
        next_step: state.next_step().map(|written| written.text.clone()),
        warnings: list_warnings(context),
        labels: incident.labels.clone(),
        commander: context.display_name(&incident.coordinator),
        pass: state.passes.last().map(|pass| Pass {
            number: pass.number,
            title: pass.title.clone(),
            conclusion: pass.ended.as_ref().map(|end| end.believed.clone()),
        }),
        streams: describe_streams(context),
        post_mortem_uri: resources::build_uri(context, resources::POST_MORTEM),
        open_question_count: open.len(),
        open_questions: open
            .into_iter()
            .take(MAX_ITEMS)
            .filter_map(|id| describe_item(context, id))
            .collect(),
        hypotheses: Digest {
            total: StandingCount::of(state, |_| true).total(),
            latest: preview_hypotheses(context, MAX_ITEMS),
        },
        findings: summarize(context, Kind::Finding),
        actions: summarize(context, Kind::Action),
    })
}

fn list_warnings(context: &Context) -> Option<Vec<String>> {
    let stale = check_live_summary(&context.state);
    let mut warnings = Vec::new();
    for (field, warning) in
        [("impact", stale.impact), ("summary", stale.status), ("next_step", stale.next_step)]
    {
        warnings.extend(warning.map(|warning| format!("`{field}`: {warning}")));
    }
    (!warnings.is_empty()).then_some(warnings)
}

fn identify(context: &Context) -> Result<Identity, Problem> {
    let client = &context.client;
    Ok(Identity {
        name: context.display_name(&context.actor()?.id),
        role: client.role_name(),
        stream: context.own_stream().map(ToString::to_string),
        may_query: client.seat().map(|seat| to_strings(&seat.queryable)),
        queries_left: Access::Query.check(client).is_ok().then(|| client.queries_left()),
        token_expires_at: client.expires().rfc3339(),
    })
}

fn summarize(context: &Context, kind: Kind) -> Digest {
    let ids = list_ids(&context.state, kind);
    let items = ids.iter().rev().take(MAX_ITEMS).filter_map(|id| describe_item(context, *id));
    Digest { total: ids.len(), latest: items.map(Preview::from).collect() }
}
