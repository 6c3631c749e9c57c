//! Turns a pasted text into rows, and rows into timeline entries.

use super::time_field::{format_time, read_time};
use crate::api::FORM_BYTES;
use crate::api::request::{invalid, request_context};
use crate::markup::fragments::PasteRow;
use evidence::import::timeline::{Paste, parse_paste};
use evidence::time::{Micros, Zone, parse_timestamp};
use ledger::model::command::{Command, NewTimelineEntry, TimelineCommand};
use ledger::model::event::{Occurred, Precision, Provenance};
use ledger::text::quote_unknown_ids;
use service_types::error::ApiError;
use services::backend::IncidentSnapshot;
use std::cmp::Reverse;

/// The names of a row's fields and its times take about 250 bytes. The rest is room for corrections.
const ROW_OVERHEAD_BYTES: usize = 350;

/// A row for each entry and each skipped line, oldest first. `day` is the date of the first line, or
/// blank.
pub(super) fn list_rows(
    text: &str,
    day: &str,
    zone: &Zone,
    now: Micros,
) -> Result<Vec<PasteRow>, ApiError> {
    let day = day.trim();
    let first_day = (!day.is_empty()).then(|| day.parse()).transpose().map_err(|_| {
        let why = format!("\"{day}\" is not a date; write 2026-09-10");
        invalid("read the day of the first line", &why)
    })?;
    let Paste { entries, skipped } = parse_paste(text, first_day, zone, now);
    let is_newest_first =
        entries.first().map(|entry| entry.line) > entries.last().map(|entry| entry.line);
    let noon = || zone.to_utc(parse_timestamp(&format!("{day} 12:00"), now).ok()?).ok();
    let mut near = entries.first().map(|entry| entry.at).or_else(noon);

    let entries = entries.into_iter().map(|entry| PasteRow {
        line: entry.line,
        add: true,
        time: format_time(&entry, zone),
        near: Some(entry.at),
        author: entry.author,
        text: entry.text,
        note: String::new(),
    });
    let skipped = skipped.into_iter().map(|skipped| PasteRow {
        line: skipped.line,
        author: skipped.author,
        text: skipped.text,
        note: skipped.why,
        ..PasteRow::default()
    });
    let mut rows: Vec<PasteRow> = entries.chain(skipped).collect();
    if is_newest_first {
        rows.sort_by_key(|row| Reverse(row.line));
    } else {
        rows.sort_by_key(|row| row.line);
    }
    for row in &mut rows {
        near = row.near.or(near);
        row.near = near;
    }
    if rows.is_empty() {
        return Err(invalid("read the lines", "the text is empty"));
    }
    if rows.iter().map(estimate_form_bytes).sum::<usize>() > FORM_BYTES {
        return Err(invalid(
            "read the lines",
            "the text is too long for one form; paste it in parts",
        ));
    }
    Ok(rows)
}

/// A form sends letters, digits and spaces as they are, and most other bytes as three.
fn estimate_form_bytes(row: &PasteRow) -> usize {
    let bytes = [&row.author, &row.text, &row.note].into_iter().flat_map(|text| text.bytes());
    let encoded =
        bytes.map(|byte| if byte.is_ascii_alphanumeric() || byte == b' ' { 1 } else { 3 });
    ROW_OVERHEAD_BYTES + encoded.sum::<usize>()
}

/// The entries of the ticked rows. `None` if any cannot be saved as it was shown, and its note then
/// says why.
pub(super) async fn check_rows(
    rows: &mut [PasteRow],
    zone: &Zone,
    snapshot: &IncidentSnapshot,
) -> Result<Option<Vec<NewTimelineEntry>>, ApiError> {
    let mut readable = Vec::new();
    let mut entries = Vec::new();
    for row in rows.iter_mut().filter(|row| row.add) {
        if let Some(entry) = read_row(row, zone, snapshot) {
            readable.push(row);
            entries.push(entry);
        }
    }
    let add_alone = |entry: &NewTimelineEntry| {
        Command::Timeline(TimelineCommand::Add { moments: vec![entry.clone()] })
    };
    let commands: Vec<Command> = entries.iter().map(add_alone).collect();
    let (backend, session) = request_context().await?;
    let faults =
        backend.writes.find_input_faults(&session, &snapshot.frame.slug, &commands).await?;
    for (row, fault) in readable.into_iter().zip(faults) {
        if let Some(refusal) = fault {
            row.note = refusal.why;
        }
    }
    Ok((!rows.iter().any(PasteRow::needs_attention)).then_some(entries))
}

/// Also brings the row into the form in which it would be saved. IDs that are unknown to the incident
/// stay plain text.
fn read_row(
    row: &mut PasteRow,
    zone: &Zone,
    snapshot: &IncidentSnapshot,
) -> Option<NewTimelineEntry> {
    let time = match read_time(&row.time, row.near, zone, snapshot.frame.now) {
        Ok(time) => time,
        Err(why) => {
            row.note = why;
            return None;
        }
    };
    let read = time.entry;
    row.note.clear();
    if time.lacked_date {
        row.note.push_str("check the date that was filled in");
    }
    row.time = format_time(&read, zone);
    row.near = Some(read.at);
    row.text = quote_unknown_ids(&row.text.replace("\r\n", "\n"), |id| snapshot.state.has(id));

    let precision = match (read.about, read.seconds) {
        (true, _) => Precision::About,
        (false, true) => Precision::Second,
        (false, false) => Precision::Minute,
    };
    let occurred = Occurred { at: read.at, until: read.until, open: false, precision };
    let is_assumed = !read.zoned && zone.name != "UTC";
    let told = Provenance {
        who: row.author.trim().to_owned(),
        zone: if is_assumed { zone.name.clone() } else { String::new() },
        ..Provenance::default()
    };
    Some(NewTimelineEntry { told, ..NewTimelineEntry::at(occurred, row.text.clone()) })
}
