//! The deploys, flags and other changes that the scans found, and the commits of each deploy.

use crate::context::{Context, non_empty};
use crate::operations::analyses::changes::LatestScans;
use crate::problem::Problem;
use core_services::parsing::large::hold_memory;
use evidence::display::shorten;
use evidence::query::code::{abbreviate, field};
use evidence::reading::{Data, Line};
use ledger::id::{EvidenceId, StreamKey};
use ledger::model::state::State;
use serde::Serialize;
use service_types::changes::{Event, EventKind, keep_own_commits};
use service_types::records::{RunForm, RunStarted};
use utoipa::ToSchema;

/// More would crowd out the leads, and analyze_changes has them all.
pub(super) const MAX_CHANGES: usize = 8;
/// The overview's first changes stay in any case, because a slow fault has its trigger long before
/// the onset.
const MIN_CHANGES: usize = 2;
/// Each list of commits costs a query, so only as many deploys get one as there are leading services.
const MAX_FETCHED_DEPLOYS: usize = 3;
/// A first look or a first fetch that takes longer goes on while the agent reads its briefing.
const MAX_WAIT_SECS: u64 = 20;
/// The usual limit of a commit's subject is 72.
const MAX_SUBJECT_CHARS: usize = 100;
/// Enough to name a few instances.
const MAX_DETAIL_CHARS: usize = 80;

#[derive(Serialize, ToSchema)]
pub(super) struct RecentChange {
    at: String,
    /// How much earlier it may have happened.
    uncertainty_secs: Option<i64>,
    /// As in analyze_changes, except for alerts.
    #[schema(value_type = String)]
    kind: EventKind,
    title: String,
    /// Such as the instances.
    detail: Option<String>,
    /// The versions of a deploy, or the values of a flag or setting.
    before: Option<String>,
    after: Option<String>,
    cite: Option<String>,
    /// The commits between the two versions, newest first, each as its citation, hash and subject.
    /// `(removed)` marks those that the deploy took out, as a rollback does.
    commits: Option<Vec<String>>,
    /// The evidence that lists all commits, if it has more, such as those of other services.
    all_commits: Option<String>,
    /// Lists the commits, as a query of a git stream. Set until somebody has run it.
    commits_query: Option<String>,
}

/// A change with what is on record about its commits.
pub(super) struct LoadedChange {
    event: Event,
    cite: Option<String>,
    commits: Option<CommitList>,
    commits_query: Option<String>,
    /// It is listed however little room the briefing has.
    is_essential: bool,
}

impl LoadedChange {
    /// What happened and when, without details or commits.
    fn outline(&self) -> RecentChange {
        let event = &self.event;
        RecentChange {
            at: event.at.rfc3339(),
            uncertainty_secs: Some(event.uncertainty_secs).filter(|secs| *secs > 0),
            kind: event.kind,
            title: event.title.clone(),
            detail: None,
            before: non_empty(&event.before),
            after: non_empty(&event.after),
            cite: self.cite.clone(),
            commits: None,
            all_commits: None,
            commits_query: None,
        }
    }
}

struct CommitList {
    evidence: EvidenceId,
    /// Those of the deployed service.
    own: Vec<String>,
    total: usize,
    is_complete: bool,
}

/// The most relevant first, as the overview ranks them.
pub(super) fn rank_changes<'a>(state: &State, scans: &'a LatestScans) -> Vec<&'a Event> {
    let mut events = scans.by_service.rank_changes(ledger::rules::onset(state));
    events.retain(|event| {
        event.kind != EventKind::Alert && !state.is_lead_dismissed(&event.to_key())
    });
    events
}

pub(super) async fn load_changes(context: &Context, scans: &LatestScans) -> Vec<LoadedChange> {
    let state = &context.state;
    let has_code = state.streams.iter().any(|stream| {
        context.find_source_of(stream).is_some_and(|source| source.descriptor().has_code())
    });
    let mut changes = Vec::new();
    let ranked = rank_changes(state, scans);
    let at_onset = list_at_onset(state, &ranked);
    for (rank, event) in ranked.into_iter().enumerate() {
        let is_essential = rank < MIN_CHANGES || at_onset.contains(&event);
        if rank >= MAX_CHANGES && !is_essential {
            continue;
        }
        let commits = if rank < MAX_CHANGES { read_commits(context, event).await } else { None };
        let needs_query = has_code && commits.is_none();
        changes.push(LoadedChange {
            event: event.clone(),
            cite: scans.rows.cite_event(event).or(event.entry.map(String::from)),
            commits_query: if needs_query { event.write_commit_query() } else { None },
            commits,
            is_essential,
        });
    }
    changes
}

/// The most relevant changes at the onset. The onset of a recurring fault may be that of an earlier
/// episode, so the changes at the opening of the incident count too.
fn list_at_onset<'a>(state: &State, ranked: &[&'a Event]) -> Vec<&'a Event> {
    let opened = state.incident.as_ref().map(|incident| incident.opened.at);
    let starts = [ledger::rules::onset(state), opened];
    let is_at_onset =
        |event: &&Event| starts.iter().flatten().any(|start| event.was_made_around(*start));
    ranked.iter().copied().filter(is_at_onset).take(MAX_CHANGES).collect()
}

fn find_commit_list(state: &State, deploy: &Event) -> Option<EvidenceId> {
    deploy.find_commit_list(state).filter(|id| !state.is_retracted(*id))
}

/// `None` also if the list cannot be read, in which case the briefing offers its query.
async fn read_commits(context: &Context, deploy: &Event) -> Option<CommitList> {
    let Context { ledger, state, .. } = context;
    let evidence = find_commit_list(state, deploy)?;
    let summary = state.evidence.get(&evidence)?.summary()?;
    let is_complete = summary.truncated.is_none() && summary.missing.is_empty();
    let service = deploy.subject.clone();
    let query = state.evidence.get(&evidence)?.run()?.query.ask.text();
    let is_reversed = deploy.write_commit_query()? != query;
    let list = move |data: Data| {
        let lines = if let Data::Lines { lines, .. } = data { lines } else { Vec::new() };
        let own = keep_own_commits(&lines, &service)
            .into_iter()
            .map(|line| describe_commit(evidence, line, is_reversed));
        CommitList { evidence, own: own.collect(), total: lines.len(), is_complete }
    };
    hold_memory(context.engine().results.reduce_response(ledger, state, evidence, list))
        .await
        .ok()?
}

/// `is_reversed` means that the list was fetched for the opposite deploy, so its right side is the
/// replaced version.
fn describe_commit(evidence: EvidenceId, line: &Line, is_reversed: bool) -> String {
    let hash = abbreviate(line.find_field(field::COMMIT).unwrap_or_default());
    let replaced = if is_reversed { field::RIGHT_SIDE } else { field::LEFT_SIDE };
    let mark = if line.find_field(field::SIDE) == Some(replaced) { " (removed)" } else { "" };
    format!("{evidence}:{} {hash}{mark} {}", line.index, shorten(&line.message, MAX_SUBJECT_CHARS))
}

/// The most relevant `max_changes`, in the order of time. They share `max_commits` by relevance.
/// The other essential changes are among them, but without details.
pub(super) fn describe_changes(
    changes: &[LoadedChange],
    max_changes: usize,
    max_commits: usize,
) -> Vec<RecentChange> {
    let mut commits_left = max_commits;
    let mut described = Vec::new();
    let (changes, others) = changes.split_at(max_changes.min(changes.len()));
    let essential = others.iter().filter(|other| other.is_essential);
    described.extend(essential.map(|other| (other.event.at, other.outline())));
    for loaded in changes {
        let LoadedChange { event, commits, commits_query, .. } = loaded;
        let mut change = RecentChange {
            detail: non_empty(&shorten(&event.detail, MAX_DETAIL_CHARS)),
            commits_query: commits_query.clone(),
            ..loaded.outline()
        };
        if let Some(list) = commits
            && is_listed_before(changes, event, list)
        {
            change.all_commits =
                Some(format!("{} (between the same versions as above)", list.evidence));
        } else if let Some(list) = commits {
            // No deploy takes more than half, so that the next ones have some too.
            let shown = list.own.len().min(commits_left).min(max_commits.div_ceil(2));
            commits_left -= shown;
            if shown > 0 || list.total == 0 {
                change.commits = Some(list.own.iter().take(shown).cloned().collect());
            }
            if shown < list.total || !list.is_complete {
                let left_out = list.own.len() - shown;
                change.all_commits = Some(match left_out {
                    0 => list.evidence.to_string(),
                    _ => format!("{} ({left_out} more of this service)", list.evidence),
                });
            }
        }
        described.push((event.at, change));
    }
    described.sort_by_key(|(at, _)| *at);
    described.into_iter().map(|(_, change)| change).collect()
}

/// A rollback has the commits of the deploy that it undoes.
fn is_listed_before(changes: &[LoadedChange], deploy: &Event, list: &CommitList) -> bool {
    changes.iter().any(|other| {
        other.event.at < deploy.at
            && other.event.subject == deploy.subject
            && other.commits.as_ref().is_some_and(|own| own.evidence == list.evidence)
    })
}

/// Records the commits of the most relevant deploys, unless somebody has, as opening a row of "What
/// changed" does. It needs a credential that may query a git stream. Without a result, the briefing
/// offers the query, so no failure here is the caller's.
///
/// Returns the scans if it has loaded them and they are still current.
pub(in crate::operations) async fn fetch_commits(
    context: &mut Context,
) -> Result<Option<Box<LatestScans>>, Problem> {
    context.wait_until(MAX_WAIT_SECS, &|state| !state.is_first_look_running()).await?;
    // Joining an incident that is over must add no evidence to it.
    if context.state.is_over()
        || choose_code_stream(context, "").is_none()
        || ledger::rules::root_cause(&context.state).is_some()
    {
        return Ok(None);
    }
    let Ok(scans) = LatestScans::load(context).await else { return Ok(None) };
    let loaded_seq = context.state.seq;
    let mut deploys = rank_changes(&context.state, &scans);
    deploys.truncate(MAX_CHANGES);
    deploys.retain(|event| event.find_revisions().is_some());
    let mut queued = Vec::new();
    for (rank, deploy) in deploys.into_iter().take(MAX_FETCHED_DEPLOYS).enumerate() {
        if let Some(id) = queue_commit_list(context, deploy, rank).await {
            queued.push(id);
            context.refresh().await?;
        }
    }
    context
        .wait_until(MAX_WAIT_SECS, &|state| queued.iter().all(|id| !state.is_pending(*id)))
        .await?;
    let is_current = context.state.seq == loaded_seq && !scans.result.is_pending;
    Ok(is_current.then(|| Box::new(scans)))
}

/// `None` if the list is on record or was tried before, or if the query is refused.
async fn queue_commit_list(context: &Context, deploy: &Event, rank: usize) -> Option<EvidenceId> {
    let Context { ledger, state, .. } = context;
    let text = deploy.write_commit_query()?;
    let mut runs = state.evidence.values().filter_map(|record| record.run());
    if runs.any(|run| run.query.ask.text() == text) || find_commit_list(state, deploy).is_some() {
        return None;
    }
    let (stream, language) = choose_code_stream(context, &deploy.subject)?;
    let command_id = core_services::requests::ids::derive_command(
        &context.command_id,
        &format!("commits-{rank}"),
    );
    let form = RunForm::new(stream, language, text);
    let caller = context.session().caller().ok()?;
    match context.engine().queries.run(&caller, (ledger, state), &command_id, form).await.ok()? {
        RunStarted::InLine { evidence, .. } => Some(evidence),
        RunStarted::NotSent { .. } => None,
    }
}

/// A git stream and its language. A source whose name contains the service's is preferred.
fn choose_code_stream(context: &Context, service: &str) -> Option<(StreamKey, String)> {
    let mut streams = context.list_queryable_streams();
    streams
        .sort_by_key(|stream| !stream.source.as_ref().is_some_and(|name| name.contains(service)));
    streams.into_iter().find_map(|stream| {
        let descriptor = context.find_source_of(&stream)?.descriptor();
        let language = descriptor.languages.first()?.key.clone();
        descriptor.has_code().then(|| (stream.key.clone(), language))
    })
}

#[cfg(test)]
mod tests {
    use super::{EvidenceId, Line, describe_commit, field};

    #[test]
    fn a_commit_that_only_the_replaced_version_has_is_removed() {
        let describe = |side: &str, is_reversed: bool| {
            let fields = [(field::COMMIT, "b70c870"), (field::SIDE, side)];
            let line = Line {
                index: 1,
                at: None,
                message: "Shrink the pool".to_owned(),
                fields: fields.map(|(name, value)| (name.to_owned(), value.to_owned())).to_vec(),
                origin: (String::new(), String::new()),
            };
            describe_commit(EvidenceId(4), &line, is_reversed)
        };
        for (old, new, is_reversed) in [("left", "right", false), ("right", "left", true)] {
            assert_eq!(describe(old, is_reversed), "E-4:1 b70c870 (removed) Shrink the pool");
            assert_eq!(describe(new, is_reversed), "E-4:1 b70c870 Shrink the pool");
        }
    }
}
