//! Makes a change of each commit in the hour before the onset, unless it is that of a release.
//!
//! A first look lists the commits. One that names a release is told on that release's line. Nothing
//! says whether or when another was deployed, so it has its own time and belongs to no service.

use crate::changes::word::mentions::mentions;
use analysis::framework::registry::EvidenceStore;
use evidence::display::shorten;
use evidence::query::code::{abbreviate, field, is_hash};
use evidence::query::{Query, Statement};
use evidence::reading::{Data, Line};
use evidence::secrets::mask;
use evidence::time::Window;
use ledger::model::state::Evidence;
use ledger::rules::find_onset_of;
use service_types::changes::{Answer, CLOCK_SECS, Event, EventKind, NAME, Sentence, Target};
use service_types::error::ApiError;
use std::collections::BTreeSet;

/// A pipeline commonly builds and ships a commit within this time.
const MAX_AGE_SECS: i64 = 3_600;
/// The usual limit of a commit's subject is 72.
const MAX_SUBJECT_CHARS: usize = 100;
const LOG_QUERY: &str = "log";

/// The query for the commits in a scanned window and the hour before it, in a source's `language`.
pub fn write_commit_search(language: &str, scanned: Window) -> Query {
    let window = Window { start: scanned.start.plus_secs(-MAX_AGE_SECS), ..scanned };
    Query { ask: Statement::new(language, LOG_QUERY).into(), window }
}

pub(super) struct Commit {
    event: Event,
    /// Masked and shortened.
    subject: String,
    /// Its subject, tags and files, in which it may name a release.
    description: String,
    diff: Target,
    /// Says when it was reverted.
    reversal: Option<Sentence>,
}

/// Reads each source's latest list of commits that reaches the onset of the scanned window.
pub(super) async fn load(
    store: &dyn EvidenceStore,
    scanned: Window,
) -> Result<Vec<Commit>, ApiError> {
    let state = store.state();
    let onset = find_onset_of(state, scanned).unwrap_or(scanned.start);
    let hour = onset.plus_secs(-MAX_AGE_SECS)..=onset.plus_secs(CLOCK_SECS);
    let mut sources = BTreeSet::new();
    let mut commits = Vec::new();
    for record in state.primary_evidence().rev() {
        let Some(run) = record.run().filter(|run| run.answer().is_some()) else { continue };
        let is_latest = run.query.ask.text() == LOG_QUERY
            && (run.query.window.start..=run.query.window.end).contains(&onset)
            && state.find_analysis_run(record.id).is_some_and(|run| run.analysis == NAME)
            && !state.is_retracted(record.id)
            && sources.insert(&run.source);
        if !is_latest {
            continue;
        }
        match store.parse(record.id, |body| Some(body.response()?.1.data)).await {
            Ok(Data::Lines { lines, .. }) => {
                let recent =
                    lines.iter().filter(|line| line.at.is_some_and(|at| hour.contains(&at)));
                commits
                    .extend(recent.filter_map(|line| Commit::new(record, line, &lines, scanned)));
            }
            Ok(_) | Err(ApiError::Missing) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(commits)
}

/// The commits that belong to none of the `changes`.
pub(super) fn list_unreleased(commits: &[Commit], changes: &[Event]) -> Vec<Event> {
    let released = changes.iter().filter_map(|change| find_released(commits, change));
    let hashes: BTreeSet<&String> = released.map(|commit| &commit.event.after).collect();
    let events = commits.iter().map(|commit| &commit.event);
    events.filter(|event| !hashes.contains(&event.after)).cloned().collect()
}

/// Completes the line of a commit, or of a release that has one.
pub(super) fn annotate(commits: &[Commit], answer: &mut Answer) {
    let Some(change) = &answer.change else { return };
    if let Some(commit) = commits.iter().find(|commit| commit.event.cite() == change.cite()) {
        answer.target = Some(commit.diff.clone());
        answer.sentences.extend(commit.reversal.clone());
    } else if let Some(commit) = find_released(commits, change) {
        answer.sentences.push(Sentence {
            text: format!("Commit “{}”", commit.subject),
            quotes_change: true,
            citation: commit.event.cite(),
            target: Some(commit.diff.clone()),
            ..Sentence::default()
        });
    }
}

/// Of the commits that name the release, the one nearest to its time.
fn find_released<'a>(commits: &'a [Commit], release: &Event) -> Option<&'a Commit> {
    let named = commits.iter().filter(|commit| release.is_release() && commit.names(release));
    named.min_by_key(|commit| commit.event.at.0.abs_diff(release.at.0))
}

impl Commit {
    /// `log` has all listed commits, the newest first.
    fn new(record: &Evidence, line: &Line, log: &[Line], scanned: Window) -> Option<Self> {
        let hash = abbreviate(line.find_field(field::COMMIT)?);
        let subject = shorten(&mask(&line.message), MAX_SUBJECT_CHARS);
        let [tags, files] =
            [field::REFS, field::FILES].map(|name| line.find_field(name).unwrap_or_default());
        let event = Event {
            kind: EventKind::Commit,
            at: line.at?,
            title: format!("Commit to {}: “{subject}”", record.run()?.source),
            detail: mask(files).into_owned(),
            after: hash.to_owned(),
            evidence: Some(record.id),
            row: usize::try_from(line.index).ok(),
            ..Event::default()
        };
        // This is the subject that `git revert` writes.
        let reverting = format!("Revert \"{}\"", line.message);
        let revert =
            log.iter().rfind(|other| other.at > line.at && other.message.starts_with(&reverting));
        let reversal = revert.and_then(|revert| revert.at).map(|at| Sentence {
            text: format!("Reverted at {}", scanned.format_time(at)),
            citation: Some(record.id.to_string()),
            target: Some(Target::Page(record.id.to_string())),
            ..Sentence::default()
        });
        Some(Self {
            event,
            subject,
            description: format!("{} {tags} {files}", line.message),
            diff: Target::Code { stream: record.stream.clone(), text: format!("show {hash}") },
            reversal,
        })
    }

    /// Whether the release has its hash, or it names the release's service and version.
    fn names(&self, release: &Event) -> bool {
        let is_own_hash = |revision: &str| {
            is_hash(revision) && self.event.after.starts_with(abbreviate(revision))
        };
        let has = |name: &str| mentions(&self.description, name);
        let version = release.after.trim_start_matches('v');
        // A plain number, such as a generation, is in many subjects by chance.
        let has_version = version.contains('.') && (has(version) || has(&format!("v{version}")));
        release.find_revisions().is_some_and(|(_, revision)| is_own_hash(&revision))
            || has_version && has(&release.subject)
    }
}
