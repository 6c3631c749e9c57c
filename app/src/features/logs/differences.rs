//! The Fields tab: the values that set some lines apart from others.

use super::baseline::render_picker;
use super::comparison::{Place, RowContext, is_sampled, render_outcome, render_sample};
use super::context::LogContext;
use super::filters::render_filter_buttons;
use super::task::Outcome;
use crate::ui::count::grouped;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, button_menu};
use crate::ui::reactive::{For, Show};
use evidence::telemetry::Roles;
use leptos::prelude::*;
use service_types::explore::{
    Baseline, Condition, FieldSummary, FieldValue, FieldsView, Filter, SampleSize, Selection, Task,
};

/// The values of a field with more are not offered for selecting lines, as they would flood the menu.
const MAX_DISTINCT: u64 = 10;

pub(super) fn render_fields_tab(context: LogContext) -> AnyView {
    let search = context.search;
    let outcome = context.load(Signal::derive(move || {
        let selection = match search.selection.get() {
            Selection::Window(_) if context.can_query.get() => match search.baseline.get() {
                // The Patterns tab shares this setting, and only it works without a baseline.
                Baseline::Omitted => Selection::Window(Baseline::Automatic),
                baseline => Selection::Window(baseline),
            },
            selection => selection,
        };
        Some(Task::Fields { selection })
    }));
    // A viewer who cannot query sees whichever comparison was recorded.
    let shown = Memo::new(move |_| match outcome.read().ready().map(|result| &result.task) {
        Some(Task::Fields { selection }) if !context.can_query.get() => selection.clone(),
        _ => search.selection.get(),
    });
    let render_choice = move |selection: Selection| {
        let label = describe(&selection);
        let text = label.clone();
        // Labels are compared, so that a window counts as chosen whatever its baseline.
        let own_label = label.clone();
        let is_pressed = move || (describe(&shown.read()) == own_label).to_string();
        let choose = move |_| search.selection.set(selection.clone());
        view! {
            <button type="button" class="button" title=label aria-pressed=is_pressed on:click=choose>
                <span class="truncate">{text}</span>
            </button>
        }
    };
    view! {
        <div class="log-comparison">
            <div class="comparison-bar">
                <div class="cluster selections" role="group" aria-label="Lines to compare">
                    <For each=move || list_choices(context) key=describe children=render_choice/>
                    {move || context.can_query.get().then(|| render_more_choices(context))}
                </div>
                {render_sample(outcome)}
                <Show when=move || matches!(*shown.read(), Selection::Window(_)) && *outcome.read() != Outcome::NotRun>
                    {render_picker(context, outcome, false)}
                </Show>
            </div>
            <section class="comparison-scroll" tabindex="0" aria-label="Fields that differ">
                {render_outcome(context, outcome, Place::Tab)}
            </section>
        </div>
    }
    .into_any()
}

fn describe(selection: &Selection) -> String {
    match selection {
        Selection::Window(_) => "This window".to_owned(),
        Selection::Slowest(field) if field.is_empty() => "Slowest lines".to_owned(),
        Selection::Slowest(field) => format!("Highest {field}"),
        Selection::Severe => "Warnings and errors".to_owned(),
        Selection::Matching(filters) => {
            filters.iter().map(Filter::label).collect::<Vec<_>>().join(", ")
        }
    }
}

/// The usual selections and the chosen one, or for a viewer who cannot query, the recorded ones.
fn list_choices(context: LogContext) -> Vec<Selection> {
    let candidates = if context.can_query.get() {
        vec![
            Selection::Window(Baseline::Automatic),
            Selection::Slowest(String::new()),
            Selection::Severe,
            context.search.selection.get(),
        ]
    } else {
        let result = context.result.get();
        let recorded = result.ready().into_iter().flat_map(|result| &result.supporting).rev();
        let to_selection = |task: &Task| match task {
            Task::Fields { selection } => Some(selection.clone()),
            _ => None,
        };
        recorded.filter_map(|(task, _)| to_selection(task)).collect()
    };
    let mut choices: Vec<Selection> = Vec::new();
    for candidate in candidates {
        if choices.iter().all(|choice| describe(choice) != describe(&candidate)) {
            choices.push(candidate);
        }
    }
    choices
}

/// Selects lines by a field of the loaded lines.
fn render_more_choices(context: LogContext) -> AnyView {
    let to_item = |selection: Selection| {
        MenuItem::action(&describe(&selection), move || {
            context.search.selection.set(selection.clone())
        })
    };
    let lines = context.lines.read();
    let fields = lines.iter().flat_map(|lines| &lines.fields);
    let items: Vec<_> = fields.flat_map(list_selections).map(to_item).collect();
    if items.is_empty() {
        return ().into_any();
    }
    let face = view! { "By field" {icon(Icon::Down)} };
    button_menu("Select lines by field", "button quiet", face.into_any(), items)
}

/// The top values of a field that has few, or the highest values of a numeric field that has many.
fn list_selections(field: &FieldSummary) -> Vec<Selection> {
    let matching =
        |value: &str| Selection::Matching(vec![Filter::new(&field.name, Condition::Equals, value)]);
    match field.distinct {
        2..=MAX_DISTINCT => field.top.iter().map(|top| matching(&top.value)).collect(),
        distinct if distinct > MAX_DISTINCT && field.is_numeric => {
            vec![Selection::Slowest(field.name.clone())]
        }
        _ => Vec::new(),
    }
}

/// Each difference, followed by the values that go with it unless it is shown beside the patterns.
pub(super) fn render_differences(rows: RowContext, view: &FieldsView) -> AnyView {
    if view.differences.is_empty() {
        let is_empty = view.selection.total == 0 || view.others.total == 0;
        let note = if is_empty {
            "One side has no lines to compare."
        } else {
            "No field differs significantly."
        };
        return view! { <p class="comparison-note meta">{note}</p> }.into_any();
    }
    let mut groups = Vec::new();
    let mut number = 0;
    for difference in &view.differences {
        let related = difference.equivalent.iter().chain(&difference.shared);
        let mut items = Vec::new();
        for value in [&difference.value].into_iter().chain(related) {
            // Omitted values keep their numbers, so that a citation means the same everywhere.
            number += 1;
            let is_leading = items.is_empty();
            if is_leading || rows.place != Place::Aside {
                items.push(render_value(rows, number, value, view));
            }
        }
        groups.push(view! { <ul class="difference">{items}</ul> }.into_any());
    }
    view! {
        <div class="differences">
            <ul class="legend">
                <li class="series-1"><i></i> {view.selection_label.clone()}</li>
                <li class="neutral"><i></i> {view.others_label.clone()}</li>
            </ul>
            {groups}
        </div>
    }
    .into_any()
}

fn render_value(rows: RowContext, number: u32, value: &FieldValue, view: &FieldsView) -> AnyView {
    let bars = [
        render_share("series-1", &view.selection_label, value.selection_share, view.selection),
        render_share("neutral", &view.others_label, value.others_share, view.others),
    ];
    let filter = &value.filter;
    let content = view! {
        <div class="value"><span class="meta">{filter.field.clone()}</span> " " <b>{format_condition(filter)}</b></div>
        <div class="shares">{bars.into_iter().collect_view()}</div>
        <div class="actions">
            {render_filter_buttons(rows.context, filter.clone())}
            {rows.render_cite_button(number, &filter.label())}
        </div>
    };
    rows.render_item(number, "pair", content.into_any())
}

/// The bar of one side. A share from a sample is marked as an estimate, unless it is already a bound.
fn render_share(class: &'static str, label: &str, share: f64, size: SampleSize) -> AnyView {
    let text = evidence::display::format_share(share);
    let mark = if is_sampled(size) && !text.starts_with(['<', '>']) { "~" } else { "" };
    view! {
        <p class=class>
            <svg aria-hidden="true"><rect width=format!("{:.1}%", share * 100.0) height="100%"></rect></svg>
            <span class="sr-only">{format!("{label}: ")}</span>
            {format!("{mark}{text}")}
        </p>
    }
    .into_any()
}

fn format_condition(filter: &Filter) -> String {
    let bound = filter.format_bound(&Roles::default());
    let bound = bound.parse().map(grouped).unwrap_or(bound);
    match filter.condition {
        Condition::AtLeast => format!("≥ {bound}"),
        Condition::Below => format!("< {bound}"),
        Condition::Equals | Condition::Contains | Condition::Exists => filter.value.clone(),
    }
}
