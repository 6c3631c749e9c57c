//! One pattern: its change, counts, trend, message and actions.

use super::values::render_values;
use crate::features::logs::comparison::{Place, RowContext, format_window};
use crate::features::logs::filters::add_filters;
use crate::features::logs::line::severity_style;
use crate::features::logs::search::{OpenPattern, Tab};
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::query_fields::Fields;
use crate::ui::status::{Tone, badge};
use evidence::time::Window;
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use service_types::explore::{Change, Condition, Filter, PatternRow, Selection, Severity, Tally};

const PLACEHOLDER: &str = "<*>";
/// The height of the trend's coordinate system.
const TREND_HEIGHT: u64 = 20;

pub(super) fn render(rows: RowContext, number: u32, pattern: &PatternRow) -> AnyView {
    // A pattern that is gone has lines only in the baseline.
    let (window, tally) = match rows.baseline {
        Some(baseline) if pattern.current.count == 0 => (baseline, pattern.baseline),
        // A scan also finds the errors that ended just before its window.
        _ => match pattern.current.first.zip(pattern.current.last) {
            Some((start, last)) if last < rows.window.start => {
                (Window { start, ..rows.window }, pattern.current)
            }
            _ => (rows.window, pattern.current),
        },
    };
    let can_search = rows.context.can_query.get() && !pattern.filters.is_empty();
    let link = Link::new(rows, window, pattern);
    let open_wildcard = RwSignal::new(None);
    let message = if can_search {
        render_link(link, open_wildcard)
    } else {
        render_template(&pattern.template)
    };
    let mut actions = if can_search { list_searches(link, pattern) } else { Vec::new() };
    let values =
        move || Some(render_values(rows.context, link.pattern.get_value(), open_wildcard.get()?));
    actions.push(MenuItem::copy("Copy an example", pattern.example.clone()));
    let content = view! {
        <span class="change">{pattern.change.map(|change| render_change(change, pattern))}</span>
        <b class="now">{pattern.current.format_count()} <span class="sr-only">" lines"</span></b>
        <span class="before"><span>"was "</span> {pattern.baseline.format_count()}</span>
        {render_trend(&pattern.trend)}
        <div class="message">{message} {render_details(pattern, tally, rows.window)} {values}</div>
        <div class="actions">
            {rows.render_cite_button(number, &pattern.template)}
            {menu(&format!("Actions for pattern {number}"), actions)}
        </div>
    };
    rows.render_item(number, "pattern", content.into_any())
}

/// Leads to the lines that a row has counted.
#[derive(Clone, Copy)]
struct Link {
    rows: RowContext,
    /// The window in which they were counted, if the search's does not contain it. It replaces that.
    outside: Option<Window>,
    pattern: StoredValue<OpenPattern>,
}

impl Link {
    fn new(rows: RowContext, window: Window, pattern: &PatternRow) -> Self {
        let result = rows.context.result.get_untracked();
        let result = result.ready();
        let searched = result.map_or(window, |result| result.window);
        let time_field = result.map_or("", |result| result.search.time_field.as_str());
        let is_inside = searched.start <= window.start && window.end <= searched.end;
        let pattern = OpenPattern {
            template: pattern.template.clone(),
            filters: pattern.filters.clone(),
            bounds: if is_inside { list_bounds(window, searched, time_field) } else { Vec::new() },
        };
        let outside = if is_inside { None } else { Some(window) };
        Self { rows, outside, pattern: StoredValue::new(pattern) }
    }

    fn show_lines(self) {
        let context = self.rows.context;
        let pattern = self.pattern.get_value();
        context.refine(&|query| {
            if let Some(Fields { from, to, .. }) = self.outside.map(Fields::of_window) {
                query.from = from;
                query.to = to;
            }
            // The user's own filters stay when the pattern is removed.
            let mut added = pattern.clone();
            added.filters.retain(|filter| !query.search.filters.contains(filter));
            add_filters(&mut query.search.filters, &added.filters);
            add_filters(&mut query.search.filters, &added.bounds);
            context.search.pattern.set(added);
        });
        context.search.tab.try_set(Tab::Lines);
    }
}

/// The filters on time that narrow a search over `searched` to `window`. An uploaded log's search names
/// no time field.
fn list_bounds(window: Window, searched: Window, time_field: &str) -> Vec<Filter> {
    let field = if time_field.is_empty() { "@timestamp" } else { time_field };
    let mut bounds = Vec::new();
    if window.start != searched.start {
        bounds.push(Filter::new(field, Condition::AtLeast, &window.start.rfc3339()));
    }
    if window.end != searched.end {
        bounds.push(Filter::new(field, Condition::Below, &window.end.rfc3339()));
    }
    bounds
}

/// The template, whose wildcards open their values. By keyboard, the menu leads to its lines.
fn render_link(link: Link, open: RwSignal<Option<u32>>) -> AnyView {
    let render_wildcard = |number: u32| {
        // Values are counted within the search's window, which does not have these lines.
        if link.outside.is_some() {
            return render_placeholder();
        }
        let is_open = move || open.get() == Some(number);
        let toggle = move |event: MouseEvent| {
            event.stop_propagation();
            open.set(if untrack(is_open) { None } else { Some(number) });
        };
        let label = format!("Values of {PLACEHOLDER} number {number}");
        view! {
            <button type="button" title="Show values" aria-label=label aria-expanded=move || is_open().to_string() on:click=toggle>
                {PLACEHOLDER}
            </button>
        }
        .into_any()
    };
    let template = link.pattern.get_value().template;
    let parts = render_parts(&template, &render_wildcard);
    view! { <code title="Show lines" on:click=move |_| link.show_lines()>{parts}</code> }.into_any()
}

fn list_searches(link: Link, pattern: &PatternRow) -> Vec<MenuItem> {
    let RowContext { context, place, .. } = link.rows;
    let mut items = vec![MenuItem::action("Show lines", move || link.show_lines())];
    if place == Place::Tab && pattern.current.count > 0 {
        let filters = pattern.filters.clone();
        items.push(MenuItem::action("Compare with other lines", move || {
            context.search.selection.set(Selection::Matching(filters.clone()));
            context.search.tab.set(Tab::Fields);
        }));
    }
    // The first filter is the longest phrase. Negating the level as well would hide other patterns.
    if let Some(phrase) = pattern.filters.first() {
        let excluded = [Filter { is_negated: true, ..phrase.clone() }];
        items.push(MenuItem::action("Filter out", move || {
            context.refine(&|query| add_filters(&mut query.search.filters, &excluded));
        }));
    }
    items
}

fn render_change(change: Change, pattern: &PatternRow) -> AnyView {
    let tone = match pattern.severity {
        Severity::Error => Tone::Danger,
        Severity::Warn => Tone::Warning,
        Severity::Info | Severity::Other => Tone::Info,
    };
    let mark = if pattern.current.is_estimate || pattern.baseline.is_estimate { "~" } else { "" };
    let by = |direction: &str, factor: Option<f64>| match factor {
        Some(factor) if factor.is_finite() => format!("{direction} {mark}{factor:.0}×"),
        _ => direction.to_owned(),
    };
    let quiet = |text: &'static str| view! { <span class="meta">{text}</span> }.into_any();
    match change {
        Change::New if pattern.has_returned() => badge(tone, Icon::Up, "Returned"),
        Change::New => badge(tone, Icon::Dot, "New"),
        Change::PossiblyNew => badge(tone, Icon::Ring, "Possibly new"),
        Change::Grown => badge(tone, Icon::Up, &by("Rate up", pattern.ratio)),
        Change::Gone => badge(Tone::Neutral, Icon::None, "Gone"),
        Change::PossiblyGone => badge(Tone::Neutral, Icon::Ring, "Possibly gone"),
        Change::Shrunk => {
            badge(Tone::Neutral, Icon::Down, &by("Rate down", pattern.ratio.map(f64::recip)))
        }
        Change::Unchanged => quiet("Unchanged"),
        Change::Rare if pattern.is_rare_and_new() => badge(tone, Icon::Ring, "New, rare"),
        Change::Rare => quiet("Rare"),
    }
}

pub(crate) fn render_template(template: &str) -> AnyView {
    view! { <code>{render_parts(template, &|_| render_placeholder())}</code> }.into_any()
}

/// The template's text, with each wildcard rendered by its number, from 1.
fn render_parts(template: &str, render_wildcard: &dyn Fn(u32) -> AnyView) -> Vec<AnyView> {
    let parts = (0_u32..).zip(template.split(PLACEHOLDER)).map(|(number, text)| {
        let wildcard_before = if number > 0 { Some(render_wildcard(number)) } else { None };
        (wildcard_before, text.to_owned())
    });
    parts.collect_view()
}

fn render_placeholder() -> AnyView {
    view! { <var>{PLACEHOLDER}</var> }.into_any()
}

/// The level, the services, the exception with its frame, the first and last time, and the history.
fn render_details(pattern: &PatternRow, tally: Tally, reference: Window) -> AnyView {
    let (tone, level) = severity_style(pattern.severity);
    let seen = tally.first.zip(tally.last).map(|(start, end)| Window { start, end });
    let seen = seen.map(|seen| format_window(seen, reference)).unwrap_or_default();
    let mark = if tally.is_estimate && !seen.is_empty() { "~" } else { "" };
    let trace = [pattern.exception.as_str(), pattern.frame.as_str()].into_iter();
    let trace = trace.filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" at ");
    let history = pattern.describe_history().unwrap_or_default();
    let facts = [pattern.services.join(", "), trace, format!("{mark}{seen}"), history].into_iter();
    let facts: String =
        facts.filter(|fact| !fact.is_empty()).flat_map(|fact| [" · ".to_owned(), fact]).collect();
    view! { <p class="meta"><span class=format!("level {tone}")>{level}</span> {facts}</p> }
        .into_any()
}

fn render_trend(counts: &[u64]) -> AnyView {
    let view_box = format!("0 0 {} {TREND_HEIGHT}", counts.len().max(1));
    view! {
        <svg class="trend" viewBox=view_box preserveAspectRatio="none" role="img" aria-label="Lines over time">
            <path d=draw_bars(counts)></path>
        </svg>
    }
    .into_any()
}

/// The path of one bar for each count, 0.8 of a unit wide. Any count above zero gets a visible bar.
fn draw_bars(counts: &[u64]) -> String {
    let highest = counts.iter().copied().max().unwrap_or(0).max(1);
    let draw = |(position, count): (usize, &u64)| {
        let height = count.saturating_mul(TREND_HEIGHT).div_ceil(highest);
        format!("M{position} {TREND_HEIGHT}v-{height}h.8v{height}z")
    };
    counts.iter().enumerate().filter(|(_, count)| **count > 0).map(draw).collect()
}
