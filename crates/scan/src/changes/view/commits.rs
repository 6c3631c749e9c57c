//! Makes a change of each repository's last commit in the hour before the onset.
//!
//! A first look lists the commits. Nothing says whether or when one was deployed, so a commit has its
//! own time and belongs to no service.

use crate::changes::relate::CLOCK_SECS;
use analysis::framework::registry::EvidenceStore;
use evidence::display::{format_count, shorten};
use evidence::query::code::{abbreviate, field};
use evidence::query::{Query, Statement};
use evidence::reading::{Data, Line};
use evidence::secrets::mask;
use evidence::time::{Micros, Window};
use ledger::model::state::Evidence;
use ledger::rules::find_onset_of;
use service_types::changes::{Answer, Event, EventKind, NAME, Sentence, Target};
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

pub(super) struct LastCommit {
    pub event: Event,
    diff: Target,
    /// Say whether it was reverted, and link to the other commits of that hour.
    notes: Vec<Sentence>,
}

/// Reads each source's latest list of commits that reaches the onset of the scanned window.
pub(super) async fn load(
    store: &dyn EvidenceStore,
    scanned: Window,
) -> Result<Vec<LastCommit>, ApiError> {
    let state = store.state();
    let onset = find_onset_of(state, scanned).unwrap_or(scanned.start);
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
                commits.extend(LastCommit::find(record, &lines, onset, scanned));
            }
            Ok(_) | Err(ApiError::Missing) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(commits)
}

impl LastCommit {
    /// `lines` has the newest commit first.
    fn find(record: &Evidence, lines: &[Line], onset: Micros, scanned: Window) -> Option<Self> {
        let hour = onset.plus_secs(-MAX_AGE_SECS)..=onset.plus_secs(CLOCK_SECS);
        let mut recent = lines.iter().filter(|line| line.at.is_some_and(|at| hour.contains(&at)));
        let last = recent.next()?;
        let hash = abbreviate(last.find_field(field::COMMIT)?);
        let subject = shorten(&mask(&last.message), MAX_SUBJECT_CHARS);
        let event = Event {
            kind: EventKind::Commit,
            at: last.at?,
            title: format!("Commit to {}: “{subject}”", record.run()?.source),
            after: hash.to_owned(),
            evidence: Some(record.id),
            row: usize::try_from(last.index).ok(),
            ..Event::default()
        };
        let note = |text: String| Sentence {
            text,
            citation: Some(record.id.to_string()),
            target: Some(Target::Page(record.id.to_string())),
            ..Sentence::default()
        };
        // This is the subject that `git revert` writes.
        let reversal = format!("Revert \"{}\"", last.message);
        let revert =
            lines.iter().rfind(|line| line.at > last.at && line.message.starts_with(&reversal));
        let reverted = revert.and_then(|line| line.at).map(|at| scanned.format_time(at));
        let mut notes: Vec<_> =
            reverted.map(|time| note(format!("Reverted at {time}"))).into_iter().collect();
        let earlier = recent.count();
        notes.extend((earlier > 0).then(|| note(format_count(earlier, "earlier commit"))));
        let diff = Target::Code { stream: record.stream.clone(), text: format!("show {hash}") };
        Some(Self { event, diff, notes })
    }

    /// Completes the line of this commit, and leaves any other as it is.
    pub fn annotate(&self, answer: &mut Answer) {
        if answer.key == self.event.to_key() {
            answer.target = Some(self.diff.clone());
            answer.sentences.clone_from(&self.notes);
        }
    }
}
