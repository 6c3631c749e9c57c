//! Where the time went: each operation in the baseline and in the window.

use super::{Place, render_legend, render_scale, scatter};
use crate::features::analyses::panels::{disclosure, table};
use crate::ui::count::grouped_len;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::status::{Tone, status};
use crate::ui::tabs::{TabPanel, Tabs};
use evidence::display::{format_count, format_latency, format_rounded, format_share};
use leptos::prelude::*;
use service_types::traces::{Change, Operation, Overview, Timing, TraceRow};

const COLUMNS: [&str; 7] =
    ["Caller sees", "Waiting", "Callee measures", "Own time", "Calls", "Per request", "Failed"];

pub(super) fn render(
    place: Place,
    overview: Overview,
    headline: String,
    coverage: String,
) -> AnyView {
    let Overview { windows, counts: [_, count], failed, scatter, operations, traces, .. } =
        overview;
    let drawn = (scatter.stride > 1).then(|| format!(" 1 in {} drawn.", scatter.stride));
    let labels = [("Failed", failed), ("OK", count - failed)]
        .map(|(label, count)| format!("{label} {}", grouped_len(count)));
    let legend = render_legend(&[("danger", &labels[0]), ("info", &labels[1])]);
    let panels = vec![
        TabPanel::new("time", "Where the time went", move || {
            render_operations(place, &operations, headline.clone())
        }),
        TabPanel::new("list", "Slowest traces", move || render_traces(place, &traces)),
    ];
    view! {
        <section class="card trace-card" aria-label="Comparison of traces">
            <div class="trace-summary">
                <div>
                    <p><span class="figure">{grouped_len(count)}</span> " " <span class="meta">"traces in the window"</span></p>
                    {legend}
                    <p class="meta"><span class="needs-script">"Drag to select."</span>{drawn}</p>
                </div>
                {scatter::render(place, scatter, windows)}
            </div>
            <Tabs label="Traces" param="tab" panels/>
            <p class="card-footer meta">{coverage}</p>
        </section>
    }
    .into_any()
}

fn render_operations(place: Place, operations: &[Operation], headline: String) -> AnyView {
    let (changed, others): (Vec<_>, Vec<_>) = operations.iter().partition(|it| it.change.is_some());
    let legend = render_legend(&[
        ("waiting", "Waiting between caller and callee"),
        ("own", "Own time"),
        ("onward", "Onward calls"),
    ]);
    let folded = (!others.is_empty()).then(|| {
        let summary = format!("No clear change: {}", format_count(others.len(), "operation"));
        disclosure(&summary, render_table(place, "Operations without a clear change", &others))
    });
    let changed =
        (!changed.is_empty()).then(|| render_table(place, "Changed operations", &changed));
    view! { <div class="trace-answer"><h2>{headline}</h2> {legend}</div> {changed} {folded} }
        .into_any()
}

/// Medians do not add up, so the bar has their sum as its length.
fn split_time(timing: &Timing) -> [(&'static str, f64); 3] {
    let (own, total) = (timing.own_ms.unwrap_or(0.0), timing.callee_ms.or(timing.caller_ms));
    let onward = (total.unwrap_or(0.0) - own).max(0.0);
    [("waiting", timing.waiting_ms.unwrap_or(0.0)), ("own", own), ("onward", onward)]
}

fn render_table(place: Place, label: &'static str, operations: &[&Operation]) -> AnyView {
    let timings = operations.iter().flat_map(|it| [&it.baseline, &it.window]);
    let totals = timings.map(|timing| split_time(timing).iter().map(|(_, ms)| ms).sum::<f64>());
    let longest = totals.fold(0.1, f64::max);
    let headings = COLUMNS.map(|name| view! { <th scope="col" class="number">{name}</th> });
    let rows = operations.iter().map(|it| render_operation(place, it, longest)).collect_view();
    view! {
        <div class="scroll-x" tabindex="0" role="group" aria-label=label>
            <table class="trace-times">
                <thead>
                    <tr>
                        <th scope="col">"Operation"</th>
                        <th scope="col">"Median"</th>
                        <th scope="col" class="trace-bar"><span class="sr-only">"Parts of the time"</span>{render_scale(longest)}</th>
                        {headings.collect_view()}
                    </tr>
                </thead>
                {rows}
            </table>
        </div>
    }
    .into_any()
}

fn render_operation(place: Place, operation: &Operation, longest: f64) -> AnyView {
    let Operation { service, name, callers, change, slow_caller, .. } = operation;
    // The factor is a ratio of geometric means. It is shown only if the medians hide the slowdown.
    let [before, after] = [&operation.baseline, &operation.window]
        .map(|timing| split_time(timing).iter().map(|(_, ms)| ms).sum::<f64>());
    let is_hidden = after < 2.0 * before;
    let describe = |change: Change| match change {
        _ if change.is_lead() && is_hidden => {
            format!("{} ({:.1}× on average)", change.label(), operation.ratio)
        }
        _ => change.label().to_owned(),
    };
    let facts = [
        change.map(describe),
        (!callers.is_empty()).then(|| format!("from {}", callers.join(", "))),
        slow_caller.as_ref().map(|caller| format!("most calls of {caller} wait longer")),
    ];
    let facts = facts.into_iter().flatten().collect::<Vec<_>>().join(" · ");
    let examples = operation.examples.iter().map(|example| {
        let url = Place { evidence: example.evidence, ..place }.link_span(example.row);
        let label = format!("{} trace of {service} {name}", example.label);
        view! { <a class="link" href=url aria-label=label>{example.label.clone()}</a> }
    });
    let differences =
        operation.differences.iter().map(|it| view! { <p class="meta">{it.clone()}</p> });
    view! {
        <tbody>
            <tr class="trace-before">
                <th scope="rowgroup" rowspan="2">
                    <p><b>{service.clone()}</b> " " {name.clone()}</p>
                    <p class="meta">{facts}</p>
                    {differences.collect_view()}
                    <p class="trace-examples">{examples.collect_view()}</p>
                </th>
                {render_cells("Baseline", &operation.baseline, None, longest)}
            </tr>
            <tr>{render_cells("Window", &operation.window, *change, longest)}</tr>
        </tbody>
    }
    .into_any()
}

fn render_cells(
    label: &'static str,
    timing: &Timing,
    change: Option<Change>,
    longest: f64,
) -> AnyView {
    let failed = timing.failed_share().map(|share| match timing.failed {
        0 => "0".to_owned(),
        failed => format!("{} ({})", grouped_len(failed), format_share(share)),
    });
    let change =
        if change == Some(Change::ConnectionWait) { Some(Change::CallTime) } else { change };
    let cells = [
        (timing.caller_ms.map(format_latency), Change::CallTime),
        (timing.waiting_ms.map(format_latency), Change::Waiting),
        (timing.callee_ms.map(format_latency), Change::OnwardCalls),
        (timing.own_ms.map(format_latency), Change::OwnTime),
        (Some(grouped_len(timing.calls)), Change::Appeared),
        (timing.calls_per_request().map(format_rounded), Change::CallsPerRequest),
        (failed, Change::Failures),
    ];
    let cells = cells.map(|(text, kind)| {
        let text = text.unwrap_or_else(|| "–".to_owned());
        let tone = if kind == Change::OwnTime { "info" } else { "warning" };
        let content = if change == Some(kind) {
            view! { <mark class=tone>{text}</mark> }.into_any()
        } else {
            text.into_any()
        };
        view! { <td class="number">{content}</td> }
    });
    let parts = split_time(timing).into_iter().filter(|(_, ms)| *ms > 0.0).map(|(class, ms)| {
        view! { <i class=class style=format!("width:{:.2}%", ms / longest * 100.0)></i> }
    });
    view! {
        <td class="meta">{label}</td>
        <td><div class="trace-split">{parts.collect_view()}</div></td>
        {cells.collect_view()}
    }
    .into_any()
}

fn render_traces(place: Place, traces: &[TraceRow]) -> AnyView {
    let to_cells = |trace: &TraceRow| {
        let name = format!("{} {}", trace.service, trace.name);
        vec![
            trace.at.clock().into_any(),
            view! { <a class="link" href=place.link_span(trace.row)>{name}</a> }.into_any(),
            if trace.is_failed {
                status(Tone::Danger, Icon::No, "Failed")
            } else {
                status(Tone::Neutral, Icon::Ok, "OK")
            },
            format_latency(trace.duration_ms).into_any(),
            trace.main_part.clone().into_any(),
            grouped_len(trace.spans).into_any(),
        ]
    };
    let headings = ["Time (UTC)", "Operation", "Status", "Duration", "Longest step", "Spans"];
    table("Slowest traces", &headings, traces.iter().map(to_cells).collect())
}
