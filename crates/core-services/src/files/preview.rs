//! Presents a file like a query result: as a preview, a table to download and a chart.

use charts::Chart;
use charts::inline::{Bar, BarChart};
use evidence::logs::entries::Entry;
use evidence::reading::{Table, Total};
use file_readers::{FileAnalysis, Options, Report, SectionContent, analyze};
use kafka::Broker;
use ledger::model::command::MAX_TIMELINE_ENTRIES;
use service_types::records::ResultContent;

/// Rows in a preview. Downloads are complete.
pub(crate) const MAX_PREVIEW_ROWS: usize = 200;
/// Nobody can select among the alerts of a webhook, so more of them are imported at once.
pub(crate) const MAX_IMPORTED_ALERTS: usize = 10 * MAX_TIMELINE_ENTRIES;

/// The summary, followed by the warnings.
pub(crate) fn describe(analysis: &FileAnalysis) -> String {
    let mut sentences: Vec<_> =
        analysis.is_recognized().then(|| analysis.summary.clone()).into_iter().collect();
    if let Some(layout) = analysis.describe_layout() {
        sentences.push(format!("Read as {layout}."));
    }
    if analysis.input.assumed_utc {
        sentences.push("Times without a zone are read as UTC.".to_owned());
    }
    sentences.extend_from_slice(&analysis.warnings);
    // Alertmanager discards the response that reports a failed import.
    if matches!(&analysis.report, Report::Entries(it) if it.entries > MAX_IMPORTED_ALERTS) {
        sentences
            .push("There are too many entries to import into the timeline at once.".to_owned());
    }
    sentences.join(" ")
}

pub(crate) fn build_content(analysis: &FileAnalysis) -> ResultContent {
    let list = |lines, total| ResultContent::Lines {
        lines,
        total: Total::Exact(total),
        zoned: !analysis.input.assumed_utc,
    };
    let tabulate = |mut table: Table| {
        let total = table.rows.len() as u64;
        table.rows.truncate(MAX_PREVIEW_ROWS);
        ResultContent::Table { table, total, chart: matches!(analysis.report, Report::Topics(_)) }
    };
    match &analysis.report {
        Report::Log(log) => list(log.preview.clone(), log.entries),
        Report::Entries(it) => {
            list(it.preview.iter().map(Entry::to_line).collect(), it.entries as u64)
        }
        // Exports quote these as text.
        Report::ThreadDumps(_) | Report::Groups(_) | Report::Election(_) => ResultContent::Text,
        Report::RequestLog(log) => tabulate(log.tabulate_times()),
        _ => find_table(analysis).map_or(ResultContent::Text, tabulate),
    }
}

/// Whether the CSV download lists the file's timestamped entries instead of [`find_table`].
pub fn exports_entries(analysis: &FileAnalysis) -> bool {
    match &analysis.report {
        Report::Log(_) | Report::Entries(_) => true,
        Report::GcLog(log) => log.first.is_some() || log.pauses == 0,
        _ => !analysis.is_recognized(),
    }
}

pub fn find_table(analysis: &FileAnalysis) -> Option<Table> {
    if let Report::RequestLog(log) = &analysis.report {
        return Some(log.percentiles.clone());
    }
    analysis.build_sections().into_iter().find_map(|section| match section.content {
        SectionContent::Table(table) => Some(table),
        SectionContent::Chart(_) => None,
    })
}

/// The counts of a partition listing as plain bars. The Kafka page compares them with the even share.
pub fn build_chart(text: &[u8]) -> Option<Chart> {
    let Report::Topics(topics) = analyze(text, &Options::default()).ok()?.report else {
        return None;
    };
    let to_bar = |broker: &Broker| Bar {
        name: broker.name(),
        value: broker.led.map(|led| led as f64),
        status: None,
    };
    let bars: Vec<Bar> = topics.distribution.counts().brokers.iter().map(to_bar).collect();
    let chart = BarChart { title: "partitions led".to_owned(), bars, ..BarChart::default() };
    (!chart.bars.is_empty()).then(|| chart.to_chart(&topics.distribution.describe()))
}
