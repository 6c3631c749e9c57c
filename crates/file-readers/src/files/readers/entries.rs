//! Chat exports, alert lists and tables with a time column.

use super::Reader;
use super::log::describe_record_array;
use crate::files::report::{Content, Present, Report, Section, row};
use crate::input::time::{describe_span, extend_span};
use crate::input::{Input, Sample, find_json};
use evidence::display::format_count;
use evidence::logs::entries::{EntriesError, Entry, scan_entries};
use evidence::time::Micros;
use serde::de::IgnoredAny;
use serde::{Serialize, Serializer};
use serde_json::json;
use std::io;

pub(crate) const MAX_PREVIEW_ENTRIES: usize = 200;

#[derive(Clone, Debug, Default, Serialize)]
pub struct Entries {
    pub format: &'static str,
    pub entries: usize,
    pub entries_skipped: usize,
    /// Whether an entry has the number of its line, instead of its position among the entries.
    #[serde(skip)]
    pub cites_lines: bool,
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub first: Option<Micros>,
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub last: Option<Micros>,
    /// The first entries.
    #[serde(serialize_with = "serialize_preview")]
    pub preview: Vec<Entry>,
}

pub const READER: Reader = Reader::new("entries", "Chat, alerts or table", detect, read);

pub(super) fn detect(sample: &Sample<'_>) -> bool {
    if sample.times.parser.is_json_log(sample.text) {
        return false;
    }
    find_json(sample.text).is_some()
        || match scan_entries(sample.text, sample.options.recorded_at, drop) {
            Ok(overview) => overview.is_table(),
            // A later date may settle the order of day and month.
            Err(error) => matches!(error, EntriesError::Unsure(_)),
        }
}

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    let text = input.read_document()?;
    let mut report = Entries::default();
    let scanned =
        scan_entries(find_json(&text).unwrap_or(&text), input.options.recorded_at, |entry| {
            let entry = convert_to_utc(entry, input);
            extend_span(&mut report.first, &mut report.last, entry.at);
            if report.preview.len() < MAX_PREVIEW_ENTRIES {
                report.preview.push(entry);
            }
        });
    if let Err(error @ EntriesError::Unsure(_)) = &scanned {
        input.warn(&format!("The times were not read: {error}. {}", error.hint()));
    }
    if let Some(error) = find_json(&text).and_then(find_syntax_error) {
        input.warn(&format!("The JSON is invalid: {error}."));
        if report.preview.is_empty() {
            return Ok(None);
        }
    }
    Ok(scanned.ok().map(|overview| {
        input.times.note_ambiguous_zone(overview.ambiguous_zone);
        input.warnings.extend(overview.describe_omissions());
        input.warnings.extend(describe_record_array(&text, input.times.parser).map(str::to_owned));
        Report::Entries(Entries {
            format: overview.form,
            entries: overview.count,
            entries_skipped: overview.left_out,
            cites_lines: overview.unit == "line",
            ..report
        })
        .into()
    }))
}

fn find_syntax_error(json: &str) -> Option<serde_json::Error> {
    serde_json::Deserializer::from_str(json).into_iter::<IgnoredAny>().find_map(Result::err)
}

pub fn convert_to_utc(entry: Entry, input: &Input<'_>) -> Entry {
    let convert = |at| if entry.local { input.times.to_utc(at) } else { at };
    Entry { at: convert(entry.at), until: entry.until.map(convert), ..entry }
}

fn serialize_preview<S: Serializer>(entries: &[Entry], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(entries.iter().map(|entry| {
        let (at, until) = (entry.at.rfc3339(), entry.until.map(Micros::rfc3339));
        json!({ "at": at, "until": until, "author": entry.who, "text": entry.text })
    }))
}

impl Present for Entries {
    fn summarize(&self) -> String {
        format!(
            "{} ({}){}.",
            format_count(self.entries, "entry"),
            self.format,
            describe_span(self.first, self.last)
        )
    }

    fn last_time(&self) -> Option<Micros> {
        self.last
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let rows =
            self.preview.iter().map(|entry| row![entry.index, entry.at, entry.who, entry.text]);
        let title = if self.preview.len() < self.entries { "First entries" } else { "Entries" };
        vec![Section::table(title, ["Entry", "Time", "Author", "Text"], rows)]
    }
}
