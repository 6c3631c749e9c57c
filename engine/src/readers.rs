//! Detects the format of an uploaded or pasted file and parses it.
//!
//! To support a new format, add a module with a [`Reader`] function and list it in [`READERS`]. The
//! summary, preview, chart and CSV download all come from the [`ParsedFile`] it returns.

mod partition_listing;
mod request_log;
mod timestamped;

use crate::csv::format_table;
use api::records::ResultContent;
use evidence::reading::Table;
use evidence::time::Micros;
use ledger::event::Material;
use ledger::state::{Evidence, EvidenceKind};

/// The first match wins, so specific formats come before general ones.
const READERS: &[Reader] = &[partition_listing::read, request_log::read, timestamped::read];

/// Returns `None` if the file has another format.
type Reader = fn(&TextFile<'_>) -> Option<Box<dyn ParsedFile>>;

pub(crate) trait ParsedFile {
    /// Describes the content in a sentence or two.
    fn summarize(&self) -> String;

    /// The table or lines shown on the evidence page.
    fn preview(&self) -> ResultContent;

    /// Passes the header and every row to `visit`; `None` if there is no table. Readers of large
    /// formats can scan `file` again instead of keeping all rows.
    fn visit_csv_rows(&self, file: &TextFile<'_>, visit: &mut dyn FnMut(Vec<String>))
    -> Option<()>;

    /// The chart as an ECharts option in JSON.
    fn chart(&self) -> Option<String> {
        None
    }
}

pub(crate) struct TextFile<'a> {
    text: &'a str,
    title: &'a str,
    /// Empty for pasted text.
    name: &'a str,
    /// The reference for timestamps without a full date.
    recorded_at: Micros,
}

impl<'a> TextFile<'a> {
    /// Returns `None` for query results, evidence without a body, and content that is not UTF-8.
    pub fn new(record: &'a Evidence, bytes: &'a [u8]) -> Option<Self> {
        let EvidenceKind::Material { title, material, raw: Some(_) } = &record.what else {
            return None;
        };
        let name = if let Material::File { name } = material { name.as_str() } else { "" };
        Some(Self {
            text: std::str::from_utf8(bytes).ok()?,
            title,
            name,
            recorded_at: record.recorded.at,
        })
    }

    /// Returns `None` if no reader recognizes the format.
    pub fn parse(&self) -> Option<Box<dyn ParsedFile>> {
        READERS.iter().find_map(|read| read(self))
    }
}

/// The result of a reader whose whole output fits in one table.
struct TableReport {
    summary: String,
    table: Table,
    chart: Option<String>,
}

impl ParsedFile for TableReport {
    fn summarize(&self) -> String {
        self.summary.clone()
    }

    fn preview(&self) -> ResultContent {
        ResultContent::Table {
            table: self.table.clone(),
            total: self.table.rows.len() as u64,
            chart: self.chart.is_some(),
        }
    }

    fn visit_csv_rows(
        &self,
        _file: &TextFile<'_>,
        visit: &mut dyn FnMut(Vec<String>),
    ) -> Option<()> {
        format_table(&self.table).into_iter().for_each(visit);
        Some(())
    }

    fn chart(&self) -> Option<String> {
        self.chart.clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::reading::Total;

    fn file<'a>(name: &'a str, text: &'a str) -> TextFile<'a> {
        TextFile { text, title: "", name, recorded_at: Micros::from_secs(1_789_046_280) }
    }

    #[test]
    fn a_partition_listing_has_a_row_per_broker_and_a_chart() {
        let text = "\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n\tTopic: a\tPartition: 1\tLeader: 2\tReplicas: 2\tIsr: 2\n";
        assert!(matches!(
            file("", text).parse().unwrap().preview(),
            ResultContent::Table { total: 2, chart: true, .. }
        ));
    }

    #[test]
    fn an_empty_request_log_is_recognized_by_its_name() {
        assert!(matches!(
            file("kafka-request.log", "\n").parse().unwrap().preview(),
            ResultContent::Table { chart: false, .. }
        ));
        assert!(file("server.log", "\n").parse().is_none());
    }

    #[test]
    fn a_long_log_is_truncated_in_the_preview_but_not_in_the_csv() {
        let text = "2026-09-10T12:00:00Z blocked\n".repeat(250);
        let log = file("server.log", &text);
        let parsed = log.parse().unwrap();
        assert!(
            matches!(parsed.preview(), ResultContent::Lines { lines, total: Total::Exact(250), .. } if lines.len() == 200)
        );
        let mut rows = 0;
        parsed.visit_csv_rows(&log, &mut |_| rows += 1).unwrap();
        assert_eq!(rows, 251);
    }
}
