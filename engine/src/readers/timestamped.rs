//! Any file with timestamped entries, such as a log, a chat export or a table.

use super::{ParsedFile, TextFile};
use crate::csv::{format_line, line_header};
use crate::results::MAX_PREVIEW_ROWS;
use api::records::ResultContent;
use evidence::entries::{Entry, Overview, scan_entries};
use evidence::reading::{Line, Total};

struct TimestampedFile {
    overview: Overview,
    first_lines: Vec<Line>,
}

pub(super) fn read(file: &TextFile<'_>) -> Option<Box<dyn ParsedFile>> {
    let mut first_lines = Vec::new();
    let keep_first = |entry: Entry| {
        if first_lines.len() < MAX_PREVIEW_ROWS {
            first_lines.push(entry.to_line());
        }
    };
    let overview = scan_entries(file.text, file.recorded_at, keep_first).ok()?;
    Some(Box::new(TimestampedFile { overview, first_lines }))
}

impl ParsedFile for TimestampedFile {
    fn summarize(&self) -> String {
        self.overview.describe()
    }

    fn preview(&self) -> ResultContent {
        ResultContent::Lines {
            lines: self.first_lines.clone(),
            total: Total::Exact(self.overview.count as u64),
            zoned: self.overview.zoned,
        }
    }

    fn visit_csv_rows(
        &self,
        file: &TextFile<'_>,
        visit: &mut dyn FnMut(Vec<String>),
    ) -> Option<()> {
        visit(line_header());
        // A second pass, because the time format depends on all entries.
        scan_entries(file.text, file.recorded_at, |entry| {
            visit(format_line(&entry.to_line(), self.overview.zoned))
        })
        .ok()?;
        Some(())
    }
}
