//! The start of the handover brief: what the rules and the people last said, and how long ago.

use super::add_author;
use crate::Section;
use crate::format::{cite, format_time};
use crate::note::mark_unverified_zero;
use crate::sections::{prose, section};
use evidence::display::format_duration;
use evidence::time::Micros;
use ledger::model::actor::Names;
use ledger::model::state::{AuthoredText, Paragraph, Stamp, State, Version};
use ledger::rules::Impact;
use ledger::text::{abridge, escape_markdown, single_line};
use views::context::find_name;
use views::item_title::describe_stale_summary;

/// About four sentences. The paragraph's ID leads to the rest.
const MAX_NOTE_CHARS: usize = 400;
/// As on the overview: a greater age only hides the date.
const MAX_AGE_SECS: i64 = 30 * 86_400;

pub(super) fn list_sections(state: &State, names: &Names, now: Micros) -> Vec<Section> {
    let stale = describe_stale_summary(state);
    let quote = |anchor, title, written: Option<&AuthoredText>, warning: Option<String>| {
        let written = written?;
        let warning =
            warning.map(|warning| prose(format!("**Out of date:** {}", escape_markdown(&warning))));
        let blocks = warning.into_iter().chain([prose(&written.text)]).collect();
        Some(section(anchor, &write_heading(title, names, &written.stamp, now), blocks))
    };
    let next_step = state.next_step();
    let sections = [
        describe_rules(state, now).map(|text| section("rules", "Alert rules", vec![prose(text)])),
        quote_latest_note(state, names, now),
        quote("stand", "Status", state.stand.last().map(AsRef::as_ref), stale.status),
        quote("next-step", "Next step", next_step, stale.next_step),
        quote("impact", "Impact", state.impact.last().map(AsRef::as_ref), stale.impact),
    ];
    sections.into_iter().flatten().collect()
}

/// The newest paragraph, unless the status is newer.
pub(super) fn find_latest_note(state: &State) -> Option<&Paragraph> {
    let paragraph =
        state.paragraphs.values().rfind(|paragraph| !state.is_retracted(paragraph.id))?;
    let is_newer = state.stand.last().is_none_or(|status| status.stamp.seq < paragraph.written.seq);
    is_newer.then_some(paragraph.as_ref())
}

fn quote_latest_note(state: &State, names: &Names, now: Micros) -> Option<Section> {
    let paragraph = find_latest_note(state)?;
    let text = quote_paragraph(state, names, paragraph, MAX_NOTE_CHARS);
    let heading = write_heading("Latest note", names, &paragraph.written, now);
    Some(section("latest-note", &heading, vec![prose(text + &cite([paragraph.id]))]))
}

/// The paragraph as Markdown, with whoever else edited it. Conflicting edits are all quoted, because
/// nobody has said which is right.
pub(super) fn quote_paragraph(
    state: &State,
    names: &Names,
    paragraph: &Paragraph,
    max_chars: usize,
) -> String {
    let quote = |version: &Version| {
        let editor = find_name(names, &version.stamp.by)
            .filter(|_| version.stamp.by != paragraph.written.by)
            .map(|name| format!(" *(edited by {})*", escape_markdown(&name)));
        abridge(&single_line(&version.text), max_chars) + &editor.unwrap_or_default()
    };
    let is_current = |version: &&Version| paragraph.heads.contains(&version.stamp.seq);
    let texts: Vec<String> = paragraph.versions.iter().filter(is_current).map(quote).collect();
    let conflict = if texts.len() > 1 { "**Conflicting edits:**\n" } else { "" };
    format!("{conflict}{}{}", texts.join("\n**Or:** "), mark_unverified_zero(state, paragraph))
}

/// The brief is built from the record, so it says when the rules were read. `None` without rules.
fn describe_rules(state: &State, now: Micros) -> Option<String> {
    let lanes = state.list_lanes();
    let known_end = lanes.find_known_end();
    let condition = lanes.describe_open().or_else(|| {
        let stopped = state.date_recovery(&lanes, lanes.find_recovery()?);
        let recovered = match Impact::of(state).end {
            Some(end) => {
                let basis =
                    end.basis.explain().map(|text| format!(" ({text})")).unwrap_or_default();
                format!("no rule holds, and the impact ended on {}{basis}", format_time(end.at()))
            }
            None => format!("no rule holds, and the failure stopped on {}", format_time(stopped)),
        };
        Some(match lanes.find_quiet(now) {
            Some(quiet) => format!("{recovered}; {}", quiet.describe_pauses()),
            None => recovered,
        })
    })?;
    let basis = match known_end {
        Some(at) => format!("As last recorded, on {}", format_time(at)),
        None => "As last recorded".to_owned(),
    };
    Some(format!("{basis}: {}.", escape_markdown(&condition)))
}

/// Such as `Status by Ada, 10 min ago`.
fn write_heading(title: &str, names: &Names, written: &Stamp, now: Micros) -> String {
    let title = add_author(title, names, &written.by);
    if now.secs() - written.at.secs() > MAX_AGE_SECS {
        return format!("{title}, {}", format_time(written.at));
    }
    format!("{title}, {} ago", format_duration(now.0.saturating_sub(written.at.0)))
}
