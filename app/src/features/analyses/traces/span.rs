//! The selected span: its times and attributes, and the ways to its logs and code.

use super::{Place, render_facts, render_query_link};
use crate::features::code::frames::{FrameLinks, render_root_exception};
use crate::ui::list::CollectView;
use crate::ui::query_fields::Fields;
use crate::ui::status::{Tone, notice};
use evidence::display::format_latency;
use evidence::time::Window;
use leptos::prelude::*;
use service_types::traces::{SpanRow, TraceNotes, Waterfall};

/// Logs are written late, and by other clocks.
const LOG_MARGIN_SECS: i64 = 60;

pub(super) fn format_duration(notes: &TraceNotes, row: &SpanRow) -> String {
    if notes.has_end(row) { format_latency(row.duration_ms()) } else { "Unknown".to_owned() }
}

pub(super) fn render(
    place: Place,
    trace: &Waterfall,
    notes: &TraceNotes,
    row: &SpanRow,
) -> AnyView {
    let attributes = row.attributes.clone().unwrap_or_default();
    let frames = FrameLinks::for_fields(&row.service, &attributes);
    let find = |keys: &[&str]| {
        keys.iter().find_map(|key| attributes.iter().find(|it| it.0 == *key)).map(|it| it.1.clone())
    };
    let error = (row.is_failed)
        .then(|| notice(Tone::Danger, notes.find_error(row).unwrap_or("Failed").to_owned()));
    let flags = row.flags.iter().map(|flag| notice(Tone::Warning, flag.clone())).collect_view();
    let mut facts = vec![("Duration", format_duration(notes, row))];
    facts.extend(row.waiting_ms.map(|ms| ("Waiting", format_latency(ms))));
    facts.push(("Starts after", format_latency(row.extent.0 as f64 / 1000.0)));
    let text = notes.draft_finding(row);
    let Window { start, end } = trace.window;
    let window =
        Window { start: start.plus_secs(-LOG_MARGIN_SECS), end: end.plus_secs(LOG_MARGIN_SECS) };
    // A logger writes an ID of 64 bits without the zeros that pad it.
    let short = trace.id.strip_prefix(&"0".repeat(16)).map(|id| format!(" or \"{id}\""));
    let search = format!("\"{}\"{}", trace.id, short.unwrap_or_default());
    let logs = Fields { text: search, ..Fields::of_window(window) };
    let source =
        find(&["code.file.path", "code.filepath"]).zip(find(&["code.line.number", "code.lineno"]));
    let frame = source.map(|(path, line)| format!("{path}:{line}"));
    let source = frame.map(|frame| (frames.link_briefly(&frame), frames.render_caveat(&frame)));
    let root_exception = render_root_exception("", &attributes);
    let attribute = |(key, value): &(String, String)| {
        view! { <div><dt>{key.clone()}</dt><dd>{frames.render_value(value)}</dd></div> }
    };
    let attributes = attributes.iter().map(attribute).collect_view();
    view! {
        <header class="card-header"><h2>{row.service.clone()}</h2> <span class="meta">{row.name.clone()}</span></header>
        <div class="card-body stack">
            {error} {root_exception} {flags} {render_facts(facts)}
            <div class="cluster">
                {place.render_cite("Cite span", &text, row.row)}
                {render_query_link(place.page, "kql", "Logs", logs)}
                {source}
            </div>
            <div class="span-attributes" tabindex="0" role="group" aria-label="Attributes"><dl>{attributes}</dl></div>
        </div>
    }
    .into_any()
}
