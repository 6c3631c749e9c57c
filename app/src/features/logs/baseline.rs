//! Shows and changes the window that patterns and fields are compared with.

use super::comparison::format_window;
use super::context::LogContext;
use super::task::Outcome;
use crate::features::charts::time_range::time_field;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::menu::MenuItem;
use crate::ui::query_fields::Fields;
use crate::ui::reactive::{Show, effect};
use crate::ui::time::{use_time_context, use_wall_clock};
use evidence::time::Window;
use leptos::prelude::*;
use service_types::explore::{Baseline, Content, Exploration};
use web_sys::SubmitEvent;

/// The label of each preset, and how many seconds it lies before the window.
const SHIFTS: [(&str, i64); 3] =
    [("One hour earlier", 3_600), ("One day earlier", 86_400), ("One week earlier", 7 * 86_400)];

/// The baseline that a result was in fact compared with.
pub(super) fn find_baseline(result: &Exploration) -> Option<Window> {
    match &result.content {
        Content::Patterns(view) => view.baseline.map(|(window, _)| window),
        Content::Fields(view) => view.baseline,
        _ => None,
    }
}

/// The baseline of `outcome`, as text.
pub(super) fn render_baseline(outcome: Memo<Outcome>) -> AnyView {
    let text = move || match outcome.read().ready() {
        Some(result) => find_baseline(result)
            .map_or_else(|| "none".to_owned(), |baseline| format_window(baseline, result.window)),
        None => String::new(),
    };
    view! { <span><span class="meta">"Baseline"</span> " " {text}</span> }.into_any()
}

/// The baseline of `outcome`, as a menu if the viewer can query. `omissible` offers no comparison.
pub(super) fn render_picker(
    context: LogContext,
    outcome: Memo<Outcome>,
    omissible: bool,
) -> AnyView {
    let chosen = context.search.baseline;
    let window = Memo::new(move |_| context.result.read().ready().map(|result| result.window));
    let presets = move || {
        let mut presets = vec![("Automatic", Baseline::Automatic)];
        presets.extend(window.get().into_iter().flat_map(list_earlier_windows));
        if omissible {
            presets.push(("No comparison", Baseline::Omitted));
        }
        let to_item = |(text, baseline)| MenuItem::action(text, move || chosen.set(baseline));
        presets.into_iter().map(to_item).map(MenuItem::render).collect_view()
    };
    view! {
        <Show when=move || context.can_query.get() fallback=move || render_baseline(outcome)>
            <details class="menu-anchor time-range" aria-label="Baseline">
                <summary class="button">{render_baseline(outcome)} {icon(Icon::Down)}</summary>
                <div class="menu">{presets} {render_custom_range(chosen, outcome)}</div>
            </details>
        </Show>
    }
    .into_any()
}

/// Windows of the same length that do not overlap `window`.
fn list_earlier_windows(window: Window) -> Vec<(&'static str, Baseline)> {
    let shifts = [("Just before", window.secs())].into_iter().chain(SHIFTS);
    let shift = |(text, secs): (&'static str, i64)| {
        let (start, end) = (window.start.plus_secs(-secs), window.end.plus_secs(-secs));
        (text, Baseline::Window(Window { start, end }))
    };
    shifts.filter(|(_, secs)| *secs >= window.secs()).map(shift).collect()
}

/// A form for any other baseline. Its fields start as the baseline that is shown.
fn render_custom_range(chosen: RwSignal<Baseline>, outcome: Memo<Outcome>) -> AnyView {
    let from = RwSignal::new(String::new());
    let to = RwSignal::new(String::new());
    effect(move |_| {
        if let Some(baseline) = outcome.read().ready().and_then(find_baseline) {
            let fields = Fields::of_window(baseline);
            from.set(fields.from);
            to.set(fields.to);
        }
    });
    let times = use_time_context();
    let clock = use_wall_clock();
    let parsed = Memo::new(move |_| {
        if from.read().is_empty() || to.read().is_empty() {
            return Err("UTC, or relative such as now-3h".to_owned());
        }
        let parsed = times(clock.get_untracked()).parse_window(&from.read(), &to.read());
        parsed.map_err(|error| error.to_string())
    });
    let apply = move |event: SubmitEvent| {
        event.prevent_default();
        if let Ok(window) = parsed.get_untracked() {
            chosen.set(Baseline::Window(window));
        }
    };
    view! {
        <form on:submit=apply>
            <div class="stack tight">
                {time_field("From", "baseline_from", from)} {time_field("To", "baseline_to", to)}
                <span class="meta" aria-live="polite">{move || parsed.get().err()}</span>
            </div>
            <button class="menu-item" disabled=move || parsed.read().is_err()>"Use this range"</button>
        </form>
    }
    .into_any()
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::Micros;

    #[test]
    fn presets_do_not_overlap_the_window() {
        let hours = |start: i64, end: i64| Window {
            start: Micros::from_secs(start * 3_600),
            end: Micros::from_secs(end * 3_600),
        };
        let expected = [
            ("Just before", Baseline::Window(hours(198, 200))),
            ("One day earlier", Baseline::Window(hours(176, 178))),
            ("One week earlier", Baseline::Window(hours(32, 34))),
        ];
        assert_eq!(list_earlier_windows(hours(200, 202)), expected);
    }
}
