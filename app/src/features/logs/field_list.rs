//! The fields of the loaded lines. Opening one counts its values in all lines.

use super::columns::Columns;
use super::context::LogContext;
use super::filters::render_filter_buttons;
use super::histogram::format_css_share;
use super::task::Outcome;
use crate::ui::count::{grouped, grouped_len};
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::reactive::{For, Show};
use leptos::prelude::*;
use service_types::explore::{
    Condition, Content, FieldSummary, Filter, LinesView, Task, ValueCount,
};
use web_sys::HtmlDetailsElement;

/// The parts of the list, from the top. Within each, the fields are in the order of their names.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    /// The level and the service come first, as in the table.
    Level,
    Service,
    /// Has several values, so it can tell the lines apart.
    Varying,
    SingleValue,
    /// One number under a name in capitals, such as `err.INDEX_SIZE_ERR`. Loggers copy dozens of
    /// these from the class of an error.
    Constant,
}

impl Group {
    fn of(field: &FieldSummary, lines: &LinesView) -> Self {
        let own_name = field.name.rsplit('.').next().unwrap_or_default();
        let is_in_capitals = own_name.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'_');
        if field.name == lines.level_field {
            Self::Level
        } else if field.name == lines.service_field {
            Self::Service
        } else if field.distinct > 1 {
            Self::Varying
        } else if field.is_numeric && is_in_capitals {
            Self::Constant
        } else {
            Self::SingleValue
        }
    }
}

#[component]
pub(super) fn FieldList(context: LogContext, columns: Columns) -> impl IntoView {
    let wanted = RwSignal::new(String::new());
    let is_open = RwSignal::new(false);
    let fields = move || {
        let lines = context.lines.read();
        let wanted = wanted.read().to_lowercase();
        let Some(lines) = lines.as_ref() else { return Vec::new() };
        let mut fields: Vec<&FieldSummary> = lines.fields.iter().collect();
        fields.retain(|field| field.name.to_lowercase().contains(&wanted));
        fields.sort_by_key(|field| Group::of(field, lines));
        fields.iter().map(|field| field.name.clone()).collect::<Vec<_>>()
    };
    let is_empty =
        move || context.lines.read().as_ref().is_none_or(|lines| lines.fields.is_empty());
    view! {
        <div class="field-list" role="group" aria-label="Field list" hidden=is_empty>
            <button
                type="button"
                class="link"
                aria-expanded=move || is_open.get().to_string()
                on:click=move |_| is_open.update(|open| *open = !*open)
            >
                "Field list"
            </button>
            <input
                class="input needs-script"
                type="search"
                aria-label="Find a field"
                placeholder="Find a field"
                on:input=move |event| wanted.set(event_target_value(&event))
            />
            <ul><For each=fields key=String::clone let:name>{render_field(context, columns, name)}</For></ul>
        </div>
    }
}

fn render_field(context: LogContext, columns: Columns, name: String) -> AnyView {
    let field = name.clone();
    let summary = Memo::new(move |_| {
        context.lines.read().as_ref()?.fields.iter().find(|summary| summary.name == field).cloned()
    });
    let is_standard = context.lines.read_untracked().as_ref().is_some_and(|lines| {
        [&lines.level_field, &lines.service_field, &lines.message_field].contains(&&name)
    });
    // The standard fields are columns already.
    let toggle = if is_standard { None } else { Some(columns.render_toggle(&name)) };
    let is_open = RwSignal::new(false);
    let distinct = move || summary.read().as_ref().map(|summary| grouped(summary.distinct));
    view! {
        <li class="field-item">
            <details
                on:toggle=move |event| is_open.set(event_target::<HtmlDetailsElement>(&event).open())
            >
                <summary>
                    {icon(Icon::Right)} <span class="truncate grow" title=name.clone()>{name.clone()}</span> " "
                    <span class="meta" title="Distinct values in the loaded lines">{distinct}</span>
                </summary>
                <Show when=move || is_open.get()><TopValues context summary/></Show>
            </details>
            {toggle}
        </li>
    }
    .into_any()
}

/// Shows the values of the loaded lines until those of all lines are known.
#[component]
fn TopValues(context: LogContext, summary: Memo<Option<FieldSummary>>) -> impl IntoView {
    let counted = context.load(Signal::derive(move || {
        Some(Task::TopValues { field: summary.read().as_ref()?.name.clone() })
    }));
    let exact = Memo::new(move |_| match &counted.read().ready()?.content {
        Content::Values(view) => Some(view.clone()),
        _ => None,
    });
    let values = move || {
        let field = summary.get()?;
        let loaded = context.lines.read().as_ref()?.lines.len();
        let exact = exact.get();
        let scope = match &exact {
            Some(exact) => format!("Of all {} lines", grouped(exact.total)),
            None => format!("Of {} loaded lines", grouped_len(loaded)),
        };
        let total = exact.as_ref().map_or(loaded as u64, |exact| exact.total);
        let values = exact.map_or(field.top, |exact| exact.values);
        let rows = values.into_iter().map(|value| render_value(context, &field.name, value, total));
        Some(view! { <ul class="values">{rows.collect_view()}</ul> <p class="meta">{scope}</p> })
    };
    let status = move || {
        let counted = counted.get();
        match counted {
            Outcome::Failed(_) | Outcome::Ready(_) => Some(counted.render_status()),
            Outcome::NotRun | Outcome::Loading => None,
        }
    };
    view! { <div class="field-values">{values} {status}</div> }
}

fn render_value(
    context: LogContext,
    field: &str,
    ValueCount { value, count }: ValueCount,
    total: u64,
) -> AnyView {
    let share = evidence::display::format_share(count as f64 / total.max(1) as f64);
    let buttons = render_filter_buttons(context, Filter::new(field, Condition::Equals, &value));
    view! {
        <li style=format!("--share:{}", format_css_share(count, total))>
            <span class="truncate" title=value.clone()>{value.clone()}</span> " "
            <span class="meta" title=format!("{} lines", grouped(count))>{share}</span>
            {buttons}
        </li>
    }
    .into_any()
}
