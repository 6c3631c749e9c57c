//! One trace: a row for each span, with the critical path, failures and waiting.

use super::{Place, position, render_facts, render_legend, render_scale, span};
use crate::ui::count::grouped_len;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use evidence::display::{format_latency, format_share};
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use service_types::traces::{SpanRow, TRACE_NAME, TraceNotes, Waterfall};

/// Deeper rows are not indented further.
const MAX_INDENT: usize = 14;

pub(super) fn render(
    place: Place,
    trace: Waterfall,
    notes: TraceNotes,
    headline: String,
) -> AnyView {
    let total = (trace.window.end.0 - trace.window.start.0) as f64;
    let facts = render_facts(list_facts(&trace, &notes));
    let (selected, is_filtered) = (RwSignal::new(trace.selected), RwSignal::new(false));
    let mut services: Vec<&str> = Vec::new();
    let rows = trace.rows.iter().map(|row| {
        let known = services.iter().position(|service| *service == row.service);
        let colour = known.unwrap_or(services.len()) % 10 + 1;
        services.extend(known.is_none().then_some(row.service.as_str()));
        render_row(place, row, &notes, (colour, total), selected)
    });
    let rows = rows.collect_view();
    let legend = render_legend(&[
        ("critical", "Critical path"),
        ("waiting", "Waiting between caller and callee"),
    ]);
    let choice = |label: &'static str, value: bool| {
        let is_pressed = move || (is_filtered.get() == value).to_string();
        view! { <button type="button" aria-pressed=is_pressed on:click=move |_| is_filtered.set(value)>{label}</button> }
    };
    let details = move || {
        let row = selected.get();
        let row = trace.rows.iter().find(|it| it.row == row)?;
        Some(untrack(|| span::render(place, &trace, &notes, row)))
    };
    view! {
        <section class="card trace-answer"><h2>{headline}</h2> {facts}</section>
        <div class="trace-layout">
            <section class="card" aria-label="Waterfall">
                <header class="card-header">
                    {legend}
                    <div class="segmented push needs-script">{choice("All spans", false)} {choice("Critical path", true)}</div>
                </header>
                <div class="span-row span-head">
                    <span>"Service and operation"</span>
                    <span class="number">"Duration"</span>
                    {render_scale(total / 1000.0)}
                </div>
                <ol class:only-critical=move || is_filtered.get()>{rows}</ol>
            </section>
            <section class="card span-details" aria-label="Selected span">{details}</section>
        </div>
    }
    .into_any()
}

fn list_facts(trace: &Waterfall, notes: &TraceNotes) -> Vec<(&'static str, String)> {
    let duration = match notes.duration_ms.map(format_latency) {
        Some(time) if notes.may_be_longer => format!("At least {time}"),
        Some(time) => time,
        None => "Unknown".to_owned(),
    };
    let mut facts =
        vec![("Started", format!("{} UTC", trace.window.start.day_time())), ("Duration", duration)];
    facts.extend(notes.after_root_ms.map(|ms| ("After the root ended", format_latency(ms))));
    if notes.waiting_ms > 0.0 {
        let (time, share) = (format_latency(notes.waiting_ms), format_share(trace.waiting_share));
        facts.push(("Waiting", format!("{time} ({share})")));
    }
    facts.extend([("Spans", grouped_len(trace.spans)), ("Trace ID", trace.id.clone())]);
    facts
}

fn render_row(
    place: Place,
    row: &SpanRow,
    notes: &TraceNotes,
    (colour, total): (usize, f64),
    selected: RwSignal<u32>,
) -> AnyView {
    let (number, is_loaded) = (row.row, row.attributes.is_some());
    let select = move |event: MouseEvent| {
        if is_loaded && !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
            event.prevent_default();
            selected.set(number);
        }
    };
    let mark = |class: &'static str, symbol: Icon, text: String| {
        let title = text.clone();
        view! { <span class=class title=title>{icon(symbol)}<span class="sr-only">{text}</span></span> }
    };
    let failed = row.is_failed.then(|| mark("status danger", Icon::No, "Failed".to_owned()));
    let flags =
        (!row.flags.is_empty()).then(|| mark("status warning", Icon::Flag, row.flags.join(", ")));
    let folded = (row.folded > 0).then(|| {
        let url =
            place.link(TRACE_NAME, &[("row", number.to_string()), ("unfold", "1".to_owned())]);
        view! { <a class="link" href=url>{format!("+{} similar", grouped_len(row.folded))}</a> }
    });
    let bar = |class: &'static str, (start, end): (i64, i64)| {
        view! { <i class=class style=position(start as f64, end as f64, total)></i> }.into_any()
    };
    let mostly_waits = row.waiting_ms.is_some_and(|ms| ms > row.duration_ms() / 2.0);
    let mut bars = vec![bar(if mostly_waits { "waiting" } else { "span-bar" }, row.extent)];
    bars.extend(row.critical.iter().map(|interval| bar("critical", *interval)));
    bars.extend(
        row.is_critical
            .then(|| view! { <span class="sr-only">"On the critical path"</span> }.into_any()),
    );
    let style = format!("--depth:{};--fill:var(--series-{colour})", row.depth.min(MAX_INDENT));
    let class = if row.is_critical { "span-row is-critical" } else { "span-row" };
    let service = row.is_entry.then(|| view! { <b>{format!("{} ", row.service)}</b> });
    let is_current = move || (selected.get() == number).then_some("true");
    view! {
        <li class=class style=style>
            <div class="span-name">
                <a class="truncate" href=place.link_span(number) title=row.name.clone() aria-current=is_current on:click=select>
                    {service} {row.name.clone()}
                </a>
                {failed} {flags} {folded}
            </div>
            <span class="number">{span::format_duration(notes, row)}</span>
            <div class="span-track">{bars}</div>
        </li>
    }
    .into_any()
}
