//! What is between the list and the table: the state of the scans, and the large chart with its changes.

use super::events::render_changes;
use super::page::Leads;
use super::status::render_gaps;
use crate::markup::changes::alert_chart::{draw_alert_chart, draw_lead_chart};
use crate::markup::changes::axis::Axis;
use crate::markup::changes::facts::emphasize;
use crate::markup::changes::shapes::keep_visible;
use crate::markup::html::{Html, tag};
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
    let headline = Memo::new(move |_| write_headline(leads));
    let figure = Memo::new(move |_| draw_figure(leads).unwrap_or_default());
    let caption = move || figure.get().caption.into_string();
    let chart = move || figure.get().chart.into_string();
    view! {
        <div class="scene">
            <div aria-live="polite">
                {move || headline.get().map(|text| view! { <h2 class="headline">{text}</h2> })}
            </div>
            {render_gaps(leads)}
            <figure class="alert-figure">
                <figcaption class="alert-title" inner_html=caption></figcaption>
                <div class="chart alert-plot" inner_html=chart></div>
                {render_changes(leads)}
            </figure>
        </div>
    }
    .into_any()
}

/// Says that the scans are incomplete, or found little. `None` if they have found leads, because a
/// headline would favour one of them.
fn write_headline(leads: Leads) -> Option<String> {
    let is_shown = |key: &str| !leads.is_dismissed(key);
    let (services, view) = (leads.services.read(), leads.view.read());
    let has_lead = services.find_first_lead(&is_shown).is_some()
        || leads.order.read().list_answers().any(|answer| answer.page.is_some());
    if has_lead {
        None
    } else if leads.shared.read().is_first_look_running {
        Some(services.summarize_so_far(&view, &is_shown))
    } else {
        Some(services.summarize(&view, &is_shown))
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
