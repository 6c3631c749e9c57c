//! One line of the table, and its fields and neighbours when it is expanded.

use super::columns::Columns;
use super::context::LogContext;
use super::filters::render_filter_buttons;
use crate::features::code::frames::{FrameLinks, render_root_exception};
use crate::live::Live;
use crate::ui::icon::{Icon, icon};
use crate::ui::item::context::{reveal_cited_line, use_cited_line};
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::{Show, effect};
use crate::ui::time::format_local;
use evidence::logs::headline::summarize;
use evidence::telemetry::{find_instance, is_trace_id};
use evidence::time::{Micros, Window, Zone};
use ledger::model::state::State;
use leptos::html;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use service_types::explore::{Condition, Content, Filter, LineRef, LogLine, Severity, Task};
use service_types::traces;

/// A longer value, such as a stack trace, gets a row of its own and no filter.
const MAX_VALUE_BYTES: usize = 200;
/// The toggle, time, level, service and message.
const STANDARD_COLUMNS: usize = 5;

/// The tone's class and the label of a severity.
pub(super) fn severity_style(severity: Severity) -> (&'static str, &'static str) {
    match severity {
        Severity::Error => ("danger", "Error"),
        Severity::Warn => ("warning", "Warn"),
        Severity::Info => ("info", "Info"),
        Severity::Other => ("neutral", "Other"),
    }
}

#[component]
pub(super) fn LineRow(context: LogContext, columns: Columns, line: LogLine) -> impl IntoView {
    let id = line.id;
    let row = NodeRef::<html::Tbody>::new();
    let is_open = RwSignal::new(false);
    let cited = use_cited_line();
    let is_cited = RwSignal::new(false);
    // A link's line number refers to this result, and not to a later page, which is other evidence.
    let is_own = id.evidence == context.evidence && !context.search.is_file();
    effect(move |_| {
        is_cited.set(is_own && cited.get() == Some(id.index));
        if let Some(row) = row.get()
            && is_cited.get_untracked()
        {
            is_open.set(true);
            reveal_cited_line(row.into());
        }
    });
    let cells = render_cells(context, &line);
    let line = StoredValue::new(line);
    let extra = move || render_extra_cells(columns, &line.read_value());
    // The button's clicks reach the row.
    let toggle = move |_| is_open.update(|open| *open = !*open);
    let anchor = if is_own { Some(format!("line-{}", id.index)) } else { None };
    view! {
        <tbody id=anchor aria-current=move || is_cited.get().then_some("true") node_ref=row>
            <tr class="log-line" on:click=toggle>
                <td class="log-toggle">
                    <button
                        type="button"
                        class="icon-button"
                        aria-label=format!("Details of {}", format_citation(id))
                        aria-expanded=move || is_open.get().to_string()
                    >
                        {icon(Icon::Right)}
                    </button>
                </td>
                {cells} {extra}
            </tr>
            <Show when=move || is_open.get()>
                <tr class="log-details">
                    <td colspan=move || (STANDARD_COLUMNS + columns.names.read().len()).to_string()>
                        <LineDetails context columns line=line.get_value()/>
                    </td>
                </tr>
            </Show>
        </tbody>
    }
}

fn format_citation(id: LineRef) -> String {
    format!("{}:{}", id.evidence, id.index)
}

fn render_cells(context: LogContext, line: &LogLine) -> AnyView {
    let window = context.result.read_untracked().ready().map(|result| result.window);
    let (tone, _) = severity_style(line.severity);
    let level = format!("level {tone}");
    let origin = name_origin(line);
    let headline = summarize(&line.message, &line.fields).unwrap_or_else(|| line.message.clone());
    view! {
        <td class="log-time">{line.at.map(|at| render_time(at, window))}</td>
        <td class="log-level"><span class=level>{line.level.clone()}</span></td>
        <td class="log-service"><span class="truncate" title=origin.clone()>{origin.clone()}</span></td>
        <td class="log-message"><code class="truncate">{headline}</code></td>
    }
    .into_any()
}

/// The service and the host, as far as the line has them. A pod's name often includes its service.
fn name_origin(line: &LogLine) -> String {
    match find_instance(&line.fields) {
        Some(host) if host.starts_with(&line.service) => host.to_owned(),
        Some(host) => format!("{} · {host}", line.service),
        None => line.service.clone(),
    }
}

fn render_extra_cells(columns: Columns, line: &LogLine) -> AnyView {
    let cell = |name: &String| {
        let value =
            line.fields.iter().find(|(field, _)| field == name).map(|(_, value)| value.clone());
        view! { <td class="log-extra" title=name.clone()><span class="truncate">{value}</span></td> }
    };
    columns.names.read().iter().map(cell).collect_view().into_any()
}

/// `window` is the time that was searched.
fn render_time(at: Micros, window: Option<Window>) -> AnyView {
    let title =
        format_local(at, Zone::day_time).unwrap_or_else(|| format!("{} UTC", at.day_time()));
    let time = window.map_or_else(|| at.clock(), |window| window.format_time(at));
    let class = (time != at.clock()).then_some("dated");
    let text = format!("{time}.{:03}", at.millis().rem_euclid(1_000));
    view! { <time class=class datetime=at.rfc3339() title=title>{text}</time> }.into_any()
}

fn render_cite(context: LogContext, id: LineRef) -> AnyView {
    let button = move || {
        let cite = context.cite.get()?;
        let label = format!("Cite {}", format_citation(id));
        Some(
            view! { <button type="button" class="link" aria-label=label on:click=move |_| cite.run(format_citation(id))>"Cite"</button> },
        )
    };
    button.into_any()
}

#[component]
fn LineDetails(context: LogContext, columns: Columns, line: LogLine) -> impl IntoView {
    let id = line.id;
    // The task whose lines are shown below the buttons.
    let related = RwSignal::new(None::<Task>);
    let offer = move |label: &'static str, task: Task| {
        let task = StoredValue::new(Some(task));
        let is_shown = move || related.get() == task.get_value();
        let toggle = move |_| related.set(if untrack(is_shown) { None } else { task.get_value() });
        view! {
            <button type="button" class="link" hidden=move || !context.can_query.get() aria-expanded=move || is_shown().to_string() on:click=toggle>{label}</button>
        }
    };
    let surrounding =
        line.at.is_some().then(|| offer("Surrounding lines", Task::Surrounding { line: id }));
    let trace = line.has_trace.then(|| offer("Same request", Task::Trace { line: id }));
    let spans = render_trace_link(&line.fields);
    // The field list leaves out the shipper's metadata.
    let is_listed = move |name: &str| {
        context
            .lines
            .read_untracked()
            .iter()
            .flat_map(|lines| &lines.fields)
            .any(|field| field.name == name)
    };
    let frames = FrameLinks::for_fields(&line.service, &line.fields);
    let message = frames
        .render_trace(&line.message)
        .unwrap_or_else(|| view! { <pre>{frames.link(&line.message)}</pre> }.into_any());
    let caveat = frames.render_caveat(&line.message);
    let root_exception = render_root_exception(&line.message, &line.fields);
    let all = line.fields;
    let shows_all = RwSignal::new(false);
    let is_complete = all.iter().all(|(name, _)| is_listed(name));
    let all_label = format!("All {} fields", all.len());
    let fields = move || {
        let shown = all.iter().filter(|(name, _)| shows_all.get() || is_listed(name));
        shown
            .map(|(name, value)| {
                let is_searchable = !is_inside_text(name, &all);
                render_field(context, columns, frames, (name, value), is_searchable)
            })
            .collect_view()
    };
    let toggle_all = move |_| shows_all.update(|is_on| *is_on = !*is_on);
    view! {
        <div class="stack">
            <div class="cluster log-actions">
                {render_cite(context, id)} {surrounding} {trace} {spans}
                <button
                    type="button"
                    class="link"
                    hidden=is_complete
                    aria-expanded=move || shows_all.get().to_string()
                    on:click=toggle_all
                >
                    {all_label}
                </button>
                <span class="meta push">{line.at.map(|at| format!("{} · ", at.day()))} {format_citation(id)}</span>
            </div>
            <Show when=move || related.read().is_some()><RelatedLines context columns anchor=id task=related/></Show>
            {root_exception} {message} {caveat}
            <dl class="log-fields">{fields}</dl>
        </div>
    }
}

/// Whether the field was found inside the text of another, such as `message.status` in `message`. The
/// source does not know such a field, so it cannot be filtered by.
fn is_inside_text(name: &str, fields: &[(String, String)]) -> bool {
    fields.iter().any(|(parent, text)| {
        let is_child = name.strip_prefix(parent.as_str()).is_some_and(|rest| rest.starts_with('.'));
        is_child && text.contains([' ', '{'])
    })
}

fn render_field(
    context: LogContext,
    columns: Columns,
    frames: FrameLinks,
    (name, value): (&str, &str),
    is_searchable: bool,
) -> AnyView {
    let is_long = value.len() > MAX_VALUE_BYTES || value.contains('\n');
    let buttons = (is_searchable && !is_long).then(|| {
        (
            render_filter_buttons(context, Filter::new(name, Condition::Equals, value)),
            columns.render_toggle(name),
        )
    });
    view! {
        <div class:whole=is_long>
            <dt>{name.to_owned()}</dt> <dd>{frames.render_value(value)} {buttons}</dd>
        </div>
    }
    .into_any()
}

#[component]
fn RelatedLines(
    context: LogContext,
    columns: Columns,
    anchor: LineRef,
    task: RwSignal<Option<Task>>,
) -> impl IntoView {
    let outcome = context.load(task);
    let list = NodeRef::<html::Div>::new();
    let rows = move || {
        let outcome = outcome.get();
        let Content::Lines(view) = &outcome.ready()?.content else { return None };
        let row = |line: &LogLine| {
            view! {
                <tr class="log-line" aria-current={(line.id == anchor).then_some("true")}>
                    <td class="log-cite">{render_cite(context, line.id)}</td> {render_cells(context, line)}
                    {render_extra_cells(columns, line)}
                </tr>
            }
        };
        request_animation_frame(move || centre_anchor(list));
        Some(view.lines.iter().map(row).collect_view())
    };
    view! {
        <div class="stack tight log-status" role="status">{move || outcome.read().render_status()}</div>
        <div
            class="log-related"
            tabindex="0"
            role="group"
            aria-label="Related lines"
            hidden=move || outcome.read().ready().is_none()
            node_ref=list
        >
            <table class="table log-table"><tbody>{rows}</tbody></table>
        </div>
    }
}

/// Scrolls only the list, so that the expanded line stays in place.
fn centre_anchor(list: NodeRef<html::Div>) {
    if let Some(list) = list.try_get_untracked().flatten()
        && let Ok(Some(row)) = list.query_selector("[aria-current]")
    {
        list.set_scroll_top(
            row.unchecked_into::<web_sys::HtmlElement>().offset_top() - list.client_height() / 2,
        );
    }
}

/// Leads to the trace that the line names, if the incident has a source or a file of traces.
fn render_trace_link(fields: &[(String, String)]) -> Option<AnyView> {
    let (_, id) = fields.iter().find(|(name, value)| is_trace_id(name, value))?;
    let page = use_context::<PageContext>()?;
    let live = use_context::<Live>()?;
    let has_traces = Memo::new(move |_| {
        let has_file = |state: &State| {
            state.evidence.keys().any(|id| state.find_file_view(*id) == Some(traces::NAME))
        };
        page.sources
            .read()
            .iter()
            .any(|source| source.descriptor().find_language(traces::NAME).is_some())
            || live.with_displayed(|incident| {
                incident.is_some_and(|incident| has_file(&incident.state))
            })
    });
    let url = page.path(&format!("analyses/{}?trace={id}", traces::TRACE_NAME));
    Some(
        view! { <a class="link" href=url hidden=move || !has_traces.get()>"Open trace"</a> }
            .into_any(),
    )
}
