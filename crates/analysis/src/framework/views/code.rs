//! Commits, diffs and files. The rows are the lines of the response.

use super::{ResultView, to_line};
use crate::framework::registry::EvidenceStore;
use async_trait::async_trait;
use evidence::query::code::{LineKind, abbreviate, field};
use evidence::reading::{Data, Line};
use ledger::id::EvidenceId;
use ledger::model::state::Evidence;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;

/// A longer file says nothing until its lines are cited.
const MAX_UNCITED_LINES: usize = 20;

#[derive(Serialize, Deserialize)]
pub struct Code(Vec<Line>);

#[async_trait]
impl ResultView for Code {
    async fn read(store: &dyn EvidenceStore, id: EvidenceId) -> Result<Self, ApiError> {
        let parsed = store.parse(id, |body| match body.response()?.1.data {
            Data::Lines { lines, .. } => Some(Code(lines)),
            _ => None,
        });
        parsed.await
    }

    fn is_stored(_: &Evidence) -> bool {
        false
    }

    fn is_read_whole() -> bool {
        true
    }

    /// The cited lines, or else the changed ones, under their commit, file and hunk. A line has its
    /// number in the file.
    fn quote(&self, cited: &[u32]) -> Vec<Line> {
        let has_files = self.0.iter().any(|line| !line.origin.1.is_empty());
        let is_wanted = |line: &Line, kind: LineKind| match kind {
            _ if !cited.is_empty() => cited.binary_search(&line.index).is_ok(),
            // The matches of a search name their file.
            LineKind::Source => {
                self.0.len() <= MAX_UNCITED_LINES || line.find_field(field::PATH).is_some()
            }
            LineKind::Text => !has_files,
            LineKind::Commit | LineKind::Added | LineKind::Removed => true,
            LineKind::Heading | LineKind::Hunk | LineKind::Unchanged => false,
        };
        let (mut quoted, mut origin, mut commit, mut hunk) = (Vec::new(), None, None, None);
        for line in &self.0 {
            let (kind, (hash, path)) = (LineKind::of(line), &line.origin);
            let titled = |title: &str| to_line(0, format!("{} {title}", abbreviate(hash)));
            match kind {
                LineKind::Commit => commit = Some(titled(&line.message)),
                LineKind::Hunk => hunk = Some(to_line(0, line.message.clone())),
                LineKind::Heading => hunk = None,
                _ => {}
            }
            if !is_wanted(line, kind) {
                continue;
            }
            quoted.extend(commit.take());
            if !path.is_empty() && origin.replace(&line.origin) != Some(&line.origin) {
                let is_first = quoted.is_empty();
                quoted.push(if is_first { titled(path) } else { to_line(0, path.clone()) });
            }
            quoted.extend(hunk.take());
            if !matches!(kind, LineKind::Commit | LineKind::Heading | LineKind::Hunk) {
                let mut numbers = [field::NEW, field::OLD, field::LINE].into_iter();
                let number = numbers.find_map(|name| line.find_field(name)?.parse().ok());
                quoted.push(to_line(number.unwrap_or(0), line.message.clone()));
            }
        }
        // Without any row, the start of the response would be quoted.
        let name = |first: &Line| to_line(0, first.origin.1.clone());
        let first = self.0.first().filter(|_| quoted.is_empty() && cited.is_empty());
        quoted.extend(first.map(name));
        quoted
    }
}
