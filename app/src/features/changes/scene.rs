//! What is above the rows: the headline, the large chart with its changes, and the map.

use super::events::render_changes;
use super::page::Leads;
use super::status::render_gaps;
use crate::markup::changes::alert_chart::{draw_alert_chart, draw_lead_chart};
use crate::markup::changes::axis::Axis;
use crate::markup::changes::facts::emphasize;
use crate::markup::changes::map::draw_map;
use crate::markup::changes::shapes::keep_visible;
use crate::markup::html::{Html, tag};
use crate::ui::dom::closest;
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use service_types::alerts::AlertChart;
use service_types::changes::MetricShift;

/// In pixels.
const CHART_HEIGHT: f64 = 164.0;

#[derive(Clone, Default, PartialEq)]
struct Figure {
    caption: Html,
    chart: Html,
}

pub(super) fn render_scene(leads: Leads) -> AnyView {
    let is_shown = move |key: &str| !leads.is_dismissed(key);
    let headline = Memo::new(move |_| {
        if leads.shared.read().is_first_look_running {
            leads.services.read().summarize_so_far(&leads.view.read(), &is_shown)
        } else {
            leads.services.read().summarize(&leads.view.read(), &is_shown)
        }
    });
    let second_line = Memo::new(move |_| {
        let services = leads.services.read();
        let first = services.find_first_lead(&is_shown).filter(|_| !leads.is_running());
        first.map(|service| service.second_line.clone()).unwrap_or_default()
    });
    let figure = Memo::new(move |_| draw_figure(leads).unwrap_or_default());
    let caption = move || figure.get().caption.into_string();
    let chart = move || figure.get().chart.into_string();
    let map = Memo::new(move |_| {
        let view = leads.services.read();
        let mut services = view.services.clone();
        services.retain(|service| is_shown(&service.key));
        draw_map(&services, &view.edges, &leads.page.path("changes")).into_string()
    });
    let open_row = move |event: MouseEvent| open_linked_row(leads, &event);
    view! {
        <div class="scene">
            <div>
                <h2 class="headline" aria-live="polite">{headline}</h2>
                <p>{second_line}</p>
            </div>
            {render_gaps(leads)}
            <div class="scene-body">
                <figure class="alert-figure">
                    <figcaption class="alert-title" inner_html=caption></figcaption>
                    <div class="chart alert-plot" inner_html=chart></div>
                    {render_changes(leads)}
                </figure>
                <div class="map-frame" on:click=open_row inner_html=move || map.get()></div>
            </div>
        </div>
    }
    .into_any()
}

/// Expands the row that a clicked link names, instead of following the link.
pub(super) fn open_linked_row(leads: Leads, event: &MouseEvent) {
    let link = closest(event, "[data-service]");
    if let Some(name) = link.and_then(|link| link.get_attribute("data-service"))
        && !(event.ctrl_key() || event.meta_key() || event.shift_key())
    {
        event.prevent_default();
        leads.open_rows.reveal(name);
    }
}

/// The alert's series, or else the first lead.
fn draw_figure(leads: Leads) -> Option<Figure> {
    let axis = leads.axis.get()?;
    let events = leads.list_events();
    let alert = leads.alert.read();
    let alert = alert.as_ref().filter(|chart| !keep_visible(axis, &chart.points).is_empty());
    if let Some(LeadSeries { shift, sentence, place }) = find_first_series(leads)
        && alert.is_none_or(|chart| ends_early(axis, chart, &shift))
    {
        let caption = tag("span").wrap(emphasize(&sentence, &shift.after_text))
            + " "
            + tag("span").class("meta push").wrap(place);
        return Some(Figure {
            caption,
            chart: draw_lead_chart(axis, &shift, &events, CHART_HEIGHT),
        });
    }
    let alert = alert?;
    let title = if alert.name == alert.title { "" } else { &alert.title };
    let caption = tag("b").wrap(format!("{}: {}", alert.name, alert.figure))
        + " "
        + tag("span").class("figures").wrap(&alert.comparison)
        + " "
        + tag("span").class("meta push").wrap(title);
    Some(Figure { caption, chart: draw_alert_chart(axis, alert, &events, CHART_HEIGHT) })
}

/// Whether the alert's chart covers less than half as much of the incident window as the scan does.
/// This happens when the scan is newer than the chart.
fn ends_early(axis: Axis, chart: &AlertChart, scanned: &MetricShift) -> bool {
    let start = axis.windows.incident.start.secs();
    let [own_secs, scanned_secs] = [&chart.points, &scanned.points]
        .map(|points| points.last().map_or(0, |(at, _)| at.secs() - start));
    2 * own_secs < scanned_secs
}

struct LeadSeries {
    shift: MetricShift,
    sentence: String,
    place: String,
}

/// The first signal of the first service that stands out, or else the strongest single series.
fn find_first_series(leads: Leads) -> Option<LeadSeries> {
    let is_usable =
        |shift: &MetricShift| !shift.points.is_empty() && !leads.is_dismissed(&shift.key);
    let services = leads.services.read();
    if let Some(service) = services.find_first_lead(&|key| !leads.is_dismissed(key)) {
        let keys = service.sentences.iter().map(|sentence| &sentence.key);
        let stated =
            keys.filter_map(|key| service.signals.iter().find(|one| one.shift.key == *key));
        if let Some(signal) = stated.chain(&service.signals).find(|signal| is_usable(&signal.shift))
        {
            let shift = signal.shift.clone();
            return Some(LeadSeries {
                shift,
                sentence: signal.describe(),
                place: signal.service.clone(),
            });
        }
    }
    let view = leads.view.read();
    let shift = view.metrics.iter().map(|lead| &lead.shift).find(|shift| is_usable(shift))?;
    let sentence = format!("{}: {} → {}", shift.title, shift.before_text, shift.after_text);
    Some(LeadSeries { shift: shift.clone(), sentence, place: shift.scope.clone() })
}
