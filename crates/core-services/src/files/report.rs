//! Converts an analysis to the record that the file view shows.

use super::Corrections;
use evidence::time::{Micros, duration_text};
use file_readers::files::readers::READERS;
use file_readers::{FileAnalysis, Histogram, Report, Section};
use ledger::model::state::{Evidence, State};
use service_types::files::{BarChart, FileReport, FileSection, FileSettings, SectionContent};
use std::collections::BTreeMap;

const MAX_ROWS: usize = 500;

pub(super) fn build(state: &State, record: &Evidence, analysis: &FileAnalysis) -> FileReport {
    let Corrections { kind, zone, captured_at: taken_at } = Corrections::find(state, record.id);
    let input = &analysis.input;
    let facts = [
        Some(analysis.reader.label.to_owned()),
        analysis.describe_layout().map(|layout| format!("read as {layout}")),
        input.gzip.then(|| "gzip".to_owned()),
        input.encoding.filter(|name| *name != "UTF-8").map(str::to_owned),
        (input.lines > 0).then(|| format!("{} of {} lines read", input.lines_read, input.lines)),
        input.assumed_utc.then(|| "UTC assumed".to_owned()),
        (!zone.is_empty()).then(|| format!("written in {zone}")),
        taken_at.map(|at| format!("taken {} UTC", at.day_time())),
    ];
    FileReport {
        kind: analysis.reader.name.to_owned(),
        facts: facts.into_iter().flatten().collect(),
        summary: analysis.summary.clone(),
        warnings: analysis.warnings.clone(),
        sections: analysis.build_sections().into_iter().map(convert_section).collect(),
        has_text: input.lines > 0,
        cites_lines: !matches!(&analysis.report, Report::Entries(entries) if !entries.cites_lines),
        settings: FileSettings {
            kind,
            zone,
            taken_at: taken_at.map(Micros::rfc3339).unwrap_or_default(),
        },
        kinds: READERS.iter().map(|it| (it.name.to_owned(), it.label.to_owned())).collect(),
    }
}

fn convert_section(section: Section<'_>) -> FileSection {
    let content = match section.content {
        file_readers::SectionContent::Table(mut table) => {
            let total = table.rows.len();
            table.rows.truncate(MAX_ROWS);
            SectionContent::Table { table, total }
        }
        file_readers::SectionContent::Chart(histogram) => {
            SectionContent::Bars(build_bars(histogram))
        }
    };
    FileSection { title: section.title, content }
}

fn build_bars(histogram: &Histogram) -> BarChart {
    let values: BTreeMap<Micros, f64> = histogram.buckets().collect();
    let starts = std::iter::successors(values.keys().next().copied(), |at| {
        Some(at.plus_secs(histogram.width_secs()))
    });
    let label = |at: Micros| match histogram.is_uptime() {
        true => format!("{} s uptime", at.secs()),
        false => format!("{} UTC", at.day_time()),
    };
    let bars = starts
        .take_while(|at| Some(at) <= values.keys().next_back())
        .map(|at| (label(at), values.get(&at).copied()));
    BarChart {
        interval: duration_text(histogram.width_secs().try_into().unwrap_or(u32::MAX)),
        bars: bars.collect(),
    }
}
