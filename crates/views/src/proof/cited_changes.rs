//! Narrows a diff to the changes that a claim is about.
//!
//! For example, a hunk changes `timeout` and `referrer`, and a finding cites the new timeout. Its proof
//! has the old and the new timeout.

use super::shortening::{NEIGHBOURS, keep_code, list_positions};
use super::{CodeLine, CodeLineKind, Proof, ProofContent};
use std::collections::BTreeSet;

impl Proof {
    /// Keeps the cited changes, their other sides, and the settings that `claim` names. Returns how many
    /// changed lines it removed.
    pub fn remove_other_changes(&mut self, claim: &str) -> usize {
        let ProofContent::Code(lines) = &mut self.content else { return 0 };
        let mut kept = list_cited_changes(lines);
        if kept.is_empty() {
            return 0;
        }
        let claim = claim.to_lowercase();
        let is_named = |line: &CodeLine| {
            find_subject(line).is_some_and(|subject| claim.contains(&subject.to_lowercase()))
        };
        kept.extend(list_positions(lines, |line| {
            line.is_cited || (is_changed(line) && is_named(line))
        }));
        let removed = list_positions(lines, is_changed).difference(&kept).count();
        if removed > 0 {
            let mut context = list_positions(lines, |line| line.kind == CodeLineKind::Unchanged);
            context
                .retain(|position| kept.iter().any(|near| near.abs_diff(*position) <= NEIGHBOURS));
            *lines = keep_code(lines, &(&kept | &context));
        }
        removed
    }
}

/// A cited change comes with the lines of the other sign that have its subject. Without any, it may have
/// been rewritten, so it comes with all those that adjoin it.
fn list_cited_changes(lines: &[CodeLine]) -> BTreeSet<usize> {
    let numbered: Vec<_> = lines.iter().enumerate().collect();
    let mut kept = BTreeSet::new();
    for run in numbered.chunk_by(|(_, above), (_, below)| is_changed(above) && is_changed(below)) {
        for (position, cited) in run.iter().filter(|(_, line)| line.is_cited && is_changed(line)) {
            let is_opposite = |line: &CodeLine| is_changed(line) && line.kind != cited.kind;
            let subject = find_subject(cited);
            let mut others = list_positions(lines, |line| {
                is_opposite(line) && subject.is_some() && find_subject(line) == subject
            });
            if others.is_empty() {
                others.extend(
                    run.iter().filter(|(_, line)| is_opposite(line)).map(|(other, _)| *other),
                );
            }
            kept.insert(*position);
            kept.extend(others);
        }
    }
    kept
}

fn is_changed(line: &CodeLine) -> bool {
    matches!(line.kind, CodeLineKind::Added | CodeLineKind::Removed)
}

/// The name that a line sets, or else all of it. `None` for mere punctuation.
fn find_subject(line: &CodeLine) -> Option<&str> {
    let subject = line.text.split([':', '=']).next()?.trim().trim_matches('"');
    subject.contains(char::is_alphanumeric).then_some(subject)
}
