//! Starting an incident, and what it shows of its alerts.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::people::list_colleagues;
#[cfg(feature = "ssr")]
use super::request::{
    execute, invalid, parse_event_time, parse_labels, read_base, request_context, stream_name,
    time_context,
};
use crate::markup::fragments::AlertList;
use evidence::time::Micros;
use ledger::id::{ActorId, CommandId, EvidenceId, Slug};
use ledger::model::command::CommandResult;
#[cfg(feature = "ssr")]
use ledger::model::command::{
    AlertCommand, Command, IncidentCommand, NewIncident, NewStream, TeamCommand,
};
#[cfg(feature = "ssr")]
use ledger::model::event::Role;
use ledger::rules::episodes::Side;
#[cfg(feature = "ssr")]
use ledger::rules::episodes::{Lane, SetAside};
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::alerts::AlertView;
use service_types::error::ApiError;
#[cfg(feature = "ssr")]
use {ledger::id::TimelineEntryId, std::collections::BTreeMap};

#[server(prefix = "/rpc", endpoint = "past-alerts", input = GetUrl, output = Text)]
pub async fn load_past_alerts(#[server(default)] filter: String) -> Result<AlertList, ApiError> {
    let (backend, session) = request_context().await?;
    let list = backend.alerts.list_past_alerts(&session, &filter).await?;
    Ok(crate::markup::past_alerts::draw_alert_list(&list))
}

/// Redirects to the incident of an alert from that list, and opens one if there is none.
#[server(prefix = "/rpc", endpoint = "open-past-alert")]
pub async fn open_past_alert(alert: String) -> Result<Slug, ApiError> {
    let (backend, session) = request_context().await?;
    let site = backend.incidents.load_site_frame(&session).await?;
    let live = site.sources.into_iter().filter(|source| !source.recording);
    let streams = live.map(|source| NewStream {
        name: stream_name(&source.name),
        source: Some(source.name),
        owner: Some(site.me.actor.id.clone()),
    });
    let streams: Vec<_> = streams.collect();
    let slug = backend.alerts.open_past_alert(&session, &alert, streams).await?;
    leptos_axum::redirect(&format!("/i/{slug}"));
    Ok(slug)
}

/// Starts the first look of an alert that had none, or repeats its scans up to now.
#[server(prefix = "/rpc", endpoint = "scan-again")]
pub async fn scan_again(slug: Slug) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    backend.alerts.scan_again(&session, &slug).await?;
    let state = backend.incidents.load_snapshot(&session, &slug, None).await?.state;
    Ok(ledger::decide::summarize_events(&state, &[]))
}

/// Repeats the scans of the first look at the first episode or the start of a climb.
#[server(prefix = "/rpc", endpoint = "scan-origin")]
pub async fn scan_origin(slug: Slug) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    backend.alerts.scan_origin(&session, &slug).await?;
    let state = backend.incidents.load_snapshot(&session, &slug, None).await?.state;
    Ok(ledger::decide::summarize_events(&state, &[]))
}

/// Makes the crossings of a level the episodes of an incident without an alert.
#[server(prefix = "/rpc", endpoint = "set-level")]
pub async fn set_level(
    slug: Slug,
    evidence: EvidenceId,
    name: String,
    side: Side,
    level: String,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    // The engine records a level without a command, so it has no base to check.
    if let Some(base) = read_base()? {
        let state = backend.incidents.load_snapshot(&session, &slug, None).await?.state;
        if state.alerts.level.as_ref().is_some_and(|saved| saved.stamp.seq > base) {
            return Err(ApiError::outdated_save("somebody has set a level since you began"));
        }
    }
    let choice = ledger::rules::episodes::LevelChoice::new(evidence, &name, side, &level);
    backend.alerts.set_level(&session, &slug, choice).await
}

/// Each choice is the ID of a rule, a space, and the word `rule` or the time of an episode.
///
/// `earlier` has the choices with which the form began. Only the rules whose choices differ from those
/// are written. If the form names its base, only the differing choices are, so that saving does not undo
/// what somebody else has just done to another episode.
#[server(prefix = "/rpc", endpoint = "set-alerts-aside")]
pub async fn set_alerts_aside(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] unrelated: Vec<String>,
    #[server(default)] earlier: Vec<String>,
) -> Result<CommandResult, ApiError> {
    let (mut chosen, earlier) = (group_by_rule(&unrelated)?, group_by_rule(&earlier)?);
    for rule in earlier.keys() {
        chosen.entry(*rule).or_default();
    }
    chosen.retain(|rule, choices| earlier.get(rule) != Some(&*choices));
    let state = super::load_snapshot(&slug, None).await?.state;
    if chosen.is_empty() {
        return Ok(ledger::decide::summarize_events(&state, &[]));
    }
    // The differences are applied to this state, which therefore becomes the base.
    let base = read_base()?.map(|_| state.seq);
    if base.is_some() {
        for lane in &state.list_lanes().rules {
            if let Some(choices) = chosen.get_mut(&lane.rule) {
                let earlier = earlier.get(&lane.rule).map(Vec::as_slice).unwrap_or_default();
                *choices = apply_difference(lane, earlier, choices);
            }
        }
    }
    let mut commands = Vec::new();
    for (rule, choices) in chosen {
        let Some(choice) = SetAside::parse(&choices.join(" ")) else {
            let why = "the choice is neither a rule nor the time of an episode";
            return Err(invalid("set an alert aside", why));
        };
        commands.push(Command::Alert(AlertCommand::SetAside { rule, choice }));
    }
    execute(slug, command_id, services::batch::Batch::from(commands).based_on(base)).await
}

/// What is set aside of a rule now, with the boxes that the user has checked or cleared.
#[cfg(feature = "ssr")]
fn apply_difference(lane: &Lane, earlier: &[String], chosen: &[String]) -> Vec<String> {
    let mut choices = if lane.is_set_aside {
        vec![SetAside::Rule.to_value()]
    } else {
        lane.unrelated.iter().map(|episode| episode.began.rfc3339()).collect()
    };
    choices.retain(|choice| chosen.contains(choice) || !earlier.contains(choice));
    choices.extend(chosen.iter().filter(|choice| !earlier.contains(choice)).cloned());
    choices.sort();
    choices.dedup();
    choices
}

#[cfg(feature = "ssr")]
fn group_by_rule(choices: &[String]) -> Result<BTreeMap<TimelineEntryId, Vec<String>>, ApiError> {
    let mut rules: BTreeMap<TimelineEntryId, Vec<String>> = BTreeMap::new();
    for choice in choices {
        let (rule, value) = choice.split_once(' ').unwrap_or_default();
        let Ok(rule) = rule.parse::<TimelineEntryId>() else {
            return Err(invalid("set an alert aside", "a choice does not name an alert rule"));
        };
        rules.entry(rule).or_default().push(value.to_owned());
    }
    Ok(rules)
}

/// Opens an incident, adds `members` as investigators and redirects to it. With Alertmanager's JSON in
/// `alert`, it also starts a first look.
///
/// The incident gets one stream for each of `sources`, each of the suggestions in `usual`, and each line
/// of `streams`. If that is none, it gets the one that `default_stream` names, if any.
#[server(prefix = "/rpc", endpoint = "start-incident")]
pub async fn start_incident(
    command_id: CommandId,
    title: String,
    severity: u8,
    onset: String,
    description: String,
    labels: String,
    #[server(default)] sources: Vec<String>,
    #[server(default)] usual: Vec<String>,
    #[server(default)] streams: String,
    #[server(default)] solo: Option<String>,
    #[server(default)] members: Vec<ActorId>,
    #[server(default)] private: bool,
    #[server(default)] alert: String,
    #[server(default)] default_stream: String,
) -> Result<Slug, ApiError> {
    let has_stream = !(sources.is_empty() && usual.is_empty() && streams.trim().is_empty());
    let streams = if has_stream { streams } else { default_stream };
    let known = list_colleagues().await?;
    if !members.iter().all(|member| known.iter().any(|account| account.id == *member)) {
        return Err(invalid("create the incident", "a selected account is unknown or disabled"));
    }
    let (backend, session) = request_context().await?;
    let me = session.me.as_ref().ok_or(ApiError::SignIn)?;
    // In solo mode the creator owns the source streams; otherwise they start unowned.
    let owner = solo.is_some().then(|| me.actor.id.clone());
    let from_sources = sources.into_iter().map(|source| NewStream {
        name: stream_name(&source),
        source: Some(source),
        owner: owner.clone(),
    });
    let written =
        streams.lines().map(|name| name.trim().to_owned()).filter(|name| !name.is_empty());
    let free =
        usual.into_iter().chain(written).map(|name| NewStream { name, source: None, owner: None });
    let streams = from_sources.chain(free).collect();
    let onset = parse_event_time("onset", &onset, &time_context(backend.incidents.now()))?;
    let command = Command::Incident(IncidentCommand::Open(NewIncident {
        title,
        severity,
        onset,
        description,
        labels: parse_labels(&labels),
        streams,
        solo: solo.is_some(),
        private,
    }));
    let slug = backend.writes.create_incident(&session, command_id.clone(), command).await?;
    leptos_axum::redirect(&format!("/i/{slug}"));
    // The accounts are checked above and the creator is skipped, so this is not refused.
    let others = members.into_iter().filter(|member| *member != me.actor.id);
    let additions: Vec<Command> = others
        .map(|member| {
            Command::Team(TeamCommand::SetMember { member, role: Some(Role::Investigator) })
        })
        .collect();
    if !additions.is_empty() {
        execute(slug.clone(), CommandId(format!("{:.70}-members", command_id.0)), additions)
            .await?;
    }
    if !alert.is_empty() {
        backend.alerts.start_from_alert(&session, &slug, alert, true).await?;
    }
    Ok(slug)
}

/// The alert and its leads as data, where the overview has them as markup.
#[server(prefix = "/rpc", endpoint = "overview-alert", input = GetUrl, output = Text)]
pub async fn load_alert(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Option<AlertView>, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let report = backend.alerts.report_alert(&session, &slug, &snapshot.state).await?;
    Ok(report.map(|report| report.view))
}
