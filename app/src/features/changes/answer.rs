//! The sentence, the calls and the chart above the leads. Dragging on the chart selects a window.

use super::calls::draw_calls;
use super::form::Settings;
use super::page::Leads;
use super::services::list_changed;
use crate::ui::reactive::effect;
use api::changes::{MetricShift, ServiceState, UNHEALTHY_BASELINE};
use evidence::time::Window;
use leptos::ev::PointerEvent;
use leptos::html;
use leptos::prelude::*;

/// A shorter drag, in percent of the chart's width, is a click.
const MIN_DRAG: f64 = 2.0;

pub(super) fn render_answer(
    leads: Leads,
    settings: Settings,
    plot: NodeRef<html::Div>,
    cursor: RwSignal<Option<f64>>,
) -> AnyView {
    let first = Memo::new(move |_| find_first(leads));
    let sentence = Memo::new(move |_| {
        leads.services.read().summarize(&leads.view.read(), &|key| !leads.is_dismissed(key))
    });
    let calls = Memo::new(move |_| draw_calls(&leads.services.read()));
    let graph = move || {
        let drawing = Some(calls.get()).filter(|it| !it.is_empty())?;
        Some(
            view! { <div class="chart call-graph" role="group" aria-label="Calls" tabindex="0" inner_html=drawing></div> },
        )
    };
    let chart = move || {
        let (first, label) = (first.read(), sentence.get());
        let (points, began) =
            first.as_ref().map_or((&[] as &[_], None), |it| (&it.points[..], it.began));
        leads.axis.get().map(|axis| axis.draw_header(points, began, &label)).unwrap_or_default()
    };
    let details = move || {
        let MetricShift { title, scope, before_text, after_text, .. } = first.get()?;
        Some(
            view! { <p class="meta">{format!("{title} ({scope}): {before_text} → {after_text}")}</p> },
        )
    };
    let warning = move || {
        let view = leads.view.read();
        let has_errors =
            view.scans.iter().flat_map(|it| &it.skipped).any(|it| it == UNHEALTHY_BASELINE);
        has_errors.then(|| view! { <p class="notice warning">{UNHEALTHY_BASELINE}</p> })
    };
    let time = move || {
        let axis = leads.axis.get()?;
        Some(axis.format_time(axis.find_time(cursor.get()?)))
    };

    let (anchor, selection) = (StoredValue::new(None::<f64>), RwSignal::new(None::<(f64, f64)>));
    effect(move |_| {
        leads.axis.with(|_| ());
        selection.set(None);
    });
    let press = move |event: PointerEvent| {
        let is_drag =
            event.button() == 0 && event.pointer_type() != "touch" && leads.page.can_write();
        if let Some(plot) = plot.get_untracked().filter(|_| is_drag) {
            let is_captured = plot.set_pointer_capture(event.pointer_id()).is_ok();
            anchor.set_value(cursor.get_untracked().filter(|_| is_captured));
        }
    };
    effect(move |_| {
        if let (Some(to), Some(from)) = (cursor.get(), anchor.get_value()) {
            selection.set(((to - from).abs() >= MIN_DRAG).then_some((from.min(to), from.max(to))));
        }
    });
    let release = move |_: PointerEvent| {
        let was_dragging = anchor.write_value().take().is_some();
        if let (true, Some((left, right)), Some(axis)) =
            (was_dragging, selection.get_untracked(), leads.axis.get_untracked())
        {
            let is_baseline = axis.find_time(left.midpoint(right)) < axis.windows.incident.start;
            let range = if is_baseline { settings.baseline } else { settings.incident };
            range.select(Window { start: axis.find_time(left), end: axis.find_time(right) });
        }
    };
    let band = move || {
        let (left, right) = selection.get()?;
        let style = format!("left:{left:.2}%;width:{:.2}%", right - left);
        Some(view! { <div class="chart-selection" style=style></div> })
    };
    view! {
        <div class="answer">
            <h2 aria-live="polite">{sentence}</h2>
            {details}
            <div class="plot" node_ref=plot on:pointerdown=press on:pointerup=release>
                <div class="chart" inner_html=chart></div>
                <span class="cursor-time meta" aria-hidden="true">{time}</span>
                {band}
            </div>
            {graph}
            {warning}
        </div>
    }
    .into_any()
}

/// The strongest signal of the first service that stands out, or else the strongest series.
fn find_first(leads: Leads) -> Option<MetricShift> {
    let services = list_changed(leads).into_iter().filter(|it| it.state == ServiceState::StandsOut);
    let signals = services.filter(|it| !leads.is_dismissed(&it.key)).flat_map(|it| it.signals);
    let series = leads.view.read().metrics.clone().into_iter().map(|lead| lead.shift);
    signals
        .map(|it| it.shift)
        .chain(series)
        .find(|it| !it.points.is_empty() && !leads.is_dismissed(&it.key))
}
