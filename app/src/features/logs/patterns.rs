//! The Patterns tab: lines grouped by message, and compared with a baseline.

pub(super) mod row;
mod values;

use super::baseline::render_picker;
use super::comparison::{Place, RowContext, render_outcome, render_sample};
use super::context::LogContext;
use super::task::Outcome;
use crate::ui::count::grouped_len;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::reactive::Show;
use leptos::prelude::*;
use service_types::explore::{Baseline, Change, PatternRow, PatternsView, Selection, Task};

/// How many rows are shown at first, which is about a screen.
const FIRST_ROWS: usize = 12;
/// How many rows each fold adds. Thousands at once would stall the page.
const FOLD_ROWS: usize = 100;

/// Each pattern with the number by which it is cited.
type NumberedRows = Vec<(u32, PatternRow)>;

pub(super) fn render_patterns_tab(context: LogContext) -> AnyView {
    let baseline = context.search.baseline;
    let patterns =
        context.load(Signal::derive(move || Some(Task::Patterns { baseline: baseline.get() })));
    // The fields wait for the patterns, which would otherwise share the source's queue with them.
    let fields = context.load(Signal::derive(move || {
        let Task::Patterns { baseline } = patterns.read().ready()?.task else { return None };
        if baseline == Baseline::Omitted {
            return None;
        }
        let selection = Selection::Window(context.search.baseline.get_untracked());
        Some(Task::Fields { selection })
    }));
    view! {
        <div class="log-comparison">
            <div class="comparison-bar">
                {render_sample(patterns)} {render_picker(context, patterns, true)}
            </div>
            <div class="comparison-body">
                <section class="comparison-scroll" tabindex="0" aria-label="Patterns">
                    {render_outcome(context, patterns, Place::Tab)}
                </section>
                <Show when=move || *fields.read() != Outcome::NotRun>
                    <section class="comparison-scroll beside" tabindex="0" aria-label="Fields that differ">
                        <h3>"Fields that differ"</h3>
                        {render_outcome(context, fields, Place::Aside)}
                    </section>
                </Show>
            </div>
        </div>
    }
    .into_any()
}

/// The changed patterns, with the others in a fold. If none changed, the others.
pub(super) fn render_patterns(rows: RowContext, view: &PatternsView) -> AnyView {
    if view.patterns.is_empty() {
        return view! { <p class="comparison-note meta">"No lines to group."</p> }.into_any();
    }
    let (changed, others): (NumberedRows, NumberedRows) =
        (1..).zip(view.patterns.iter().cloned()).partition(|(_, pattern)| {
            pattern.change.is_some_and(Change::is_significant) || pattern.is_rare_and_new()
        });
    let is_compared = view.patterns.iter().any(|pattern| pattern.change.is_some());
    let note = (is_compared && changed.is_empty())
        .then(|| view! { <p class="comparison-note meta">"No pattern changed significantly."</p> });
    let lists = if changed.is_empty() {
        vec![render_list(rows, others, FIRST_ROWS, "more")]
    } else {
        vec![
            render_list(rows, changed, FIRST_ROWS, "more changed"),
            render_fold(rows, others, "unchanged or rare"),
        ]
    };
    view! {
        {note}
        <div class=if is_compared { "patterns compared" } else { "patterns" }>
            <div class="pattern heading meta" aria-hidden="true">
                <span class="change">"Change"</span>
                <span class="now">{if is_compared { "Now" } else { "Lines" }}</span>
                <span class="before">"Before"</span>
                <span class="trend">"Trend"</span>
                <span class="message">"Pattern"</span>
            </div>
            {lists}
        </div>
    }
    .into_any()
}

/// The first `limit` rows, and the rest in a fold.
fn render_list(
    rows: RowContext,
    mut list: NumberedRows,
    limit: usize,
    rest_label: &'static str,
) -> AnyView {
    let rest = list.split_off(limit.min(list.len()));
    let items = list.iter().map(|(number, pattern)| row::render(rows, *number, pattern));
    view! { <ul>{items.collect_view()}</ul> {render_fold(rows, rest, rest_label)} }.into_any()
}

/// Renders its rows once it is opened, because there may be thousands.
fn render_fold(rows: RowContext, list: NumberedRows, label: &'static str) -> AnyView {
    if list.is_empty() {
        return ().into_any();
    }
    let summary = format!("{} {label}", grouped_len(list.len()));
    let list = StoredValue::new(list);
    let was_opened = RwSignal::new(false);
    let has_cited_row = Memo::new(move |_| {
        let is_listed = |cited| list.read_value().iter().any(|(number, _)| *number == cited);
        rows.cited.get().is_some_and(is_listed)
    });
    view! {
        <details class="pattern-fold" open=move || has_cited_row.get() on:toggle=move |_| was_opened.set(true)>
            <summary>{icon(Icon::Right)} {summary}</summary>
            <Show when=move || was_opened.get() || has_cited_row.get()>
                {render_list(rows, list.get_value(), FOLD_ROWS, "more")}
            </Show>
        </details>
    }
    .into_any()
}
