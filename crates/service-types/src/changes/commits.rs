//! The commits between the two versions of a deploy, and those to a service's files.

use super::Event;
use evidence::query::code::{field, quote};
use evidence::reading::Line;
use ledger::id::EvidenceId;
use ledger::model::state::State;

/// The query for the commits to files that have the service's name in their path. `None` for a name
/// that no path would have, such as that of a machine.
pub fn write_configuration_query(service: &str) -> Option<String> {
    let is_plain = |letter: char| letter.is_alphanumeric() || "-_.".contains(letter);
    (!service.is_empty() && service.chars().all(is_plain)).then(|| format!("log -- *{service}*"))
}

impl Event {
    /// The query for the commits of a deploy. With three dots, a rollback lists those that it removed.
    pub fn write_commit_query(&self) -> Option<String> {
        let (before, after) = self.find_revisions()?;
        Some(format!("log {}", quote(&format!("{before}...{after}"))))
    }

    /// The latest result that lists the commits of this deploy. A result for the opposite direction
    /// counts too, because a rollback involves the same commits.
    pub fn find_commit_list(&self, state: &State) -> Option<EvidenceId> {
        let (before, after) = self.find_revisions()?;
        let ranges = [
            format!("{before}...{after}"),
            format!("{after}...{before}"),
            format!("{before}..{after}"),
        ];
        let queries = ranges.map(|range| format!("log {}", quote(&range)));
        let list = state.evidence.values().rev().find(|record| {
            record.summary().is_some_and(|summary| summary.reason.is_none())
                && record
                    .run()
                    .is_some_and(|run| queries.iter().any(|text| text == run.query.ask.text()))
        });
        list.map(|record| record.id)
    }
}

/// Where a repository has a folder for the service, keeps the commits that touch it or a file of that
/// name. A package may spell `mail-api` as `mail_api`.
pub fn keep_own_commits<'a>(lines: &'a [Line], service: &str) -> Vec<&'a Line> {
    let has_name = |line: &Line, ending: char| {
        let files = line.find_field(field::FILES).unwrap_or_default().to_lowercase();
        let paths = format!("/{}", files.replace(", ", " /")).replace('_', "-");
        paths.contains(&format!("/{}{ending}", service.replace('_', "-")))
    };
    let has_folder = lines.iter().any(|line| has_name(line, '/'));
    let is_own = |line: &Line| has_name(line, '/') || has_name(line, '.');
    // A long list of files is cut, so the rest may be the service's.
    let is_cut =
        |line: &Line| line.find_field(field::FILES).is_none_or(|files| files.ends_with(" more"));
    lines.iter().filter(|line| !has_folder || is_own(line) || is_cut(line)).collect()
}
