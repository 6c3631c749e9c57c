//! Chooses the charts of the wall, and puts those that can share a time axis on one.
//!
//! Beneath the alerts comes leadership if it has moved, or else the alert's metric, or else the
//! overview's first chart. A pinned chart replaces the last two. It is stored evidence, so it keeps
//! its own axis. Leadership that has given up its lanes keeps a row of counts.

use super::Screen;
use super::alerts::draw_alerts;
use super::axis::TimeAxis;
use super::leaders::{draw_leaders, find_extent};
use super::metric::{MAX_TITLE_CHARS, Metric};
use super::parts::{date_figure, draw_counter, draw_warning, find_later_state, shorten};
use crate::markup::changes::facts::draw_meta;
use crate::markup::html::{Html, html};
use crate::markup::overview::lanes::ShownLanes;
use crate::markup::overview::two_facts::describe_doubt;
use api::alerts::Present;
use api::charts::ChartCard;
use evidence::time::{Micros, Window};
use ledger::rules::alert::UNKNOWN_ALERTS_WARNING;
use ledger::rules::incident_start;

/// The axis shows what was normal before the incident, for one part in this many of its length.
const LEAD_IN_PARTS: i64 = 6;
/// In the first minute, this still gives the axis a few samples and ticks.
const MIN_AXIS_SECS: i64 = 300;
/// On a smaller part of the axis, the changes of leadership cannot be told apart.
const MIN_HISTORY_PERCENT: f64 = 10.0;

pub(super) fn draw_course(screen: &Screen<'_>, lanes: &ShownLanes) -> Html {
    let (leaders, now) = (screen.leaders.as_ref(), screen.now);
    let rules = lanes.list_in_order(screen.state);
    let pinned = list_pinned(screen);
    let extent = leaders.and_then(find_extent);
    let is_steady =
        leaders.is_some_and(|leaders| leaders.is_steady_since(incident_start(screen.state)));
    let is_place_free = (extent.is_none() || is_steady) && pinned.is_empty();
    let metric = screen.alert.as_ref().filter(|_| is_place_free).and_then(Metric::of);
    // Between alerts and a pinned chart, there is room only for the brokers' counts.
    let has_room = pinned.is_empty() || rules.is_empty() && !is_steady;
    let history = extent.filter(|_| has_room && metric.is_none());
    let is_live =
        history.and(leaders).map_or(screen.find_present().is_some(), |leaders| leaders.is_live);
    let data = history.or(metric.and_then(Metric::find_extent));

    let mut html = draw_background(screen, lanes, metric.is_some());
    if let Some(axis) = choose_axis(screen, lanes, data, is_live) {
        let axis = history.map_or(axis, |history| make_room_for(history, axis));
        let mut sections = draw_alerts(screen.state, lanes, &rules, axis, now);
        sections
            .extend(history.and(leaders).map(|leaders| draw_leaders(screen, leaders, Some(axis))));
        sections.extend(metric.map(|metric| metric.draw(axis, now)));
        let (markers, ticks) = (axis.draw_markers(screen.state), axis.draw_ticks());
        html += html! { div class="wall-lanes" { (markers) (sections) (ticks) } };
    }
    html.extend(
        leaders.filter(|_| history.is_none()).map(|leaders| draw_leaders(screen, leaders, None)),
    );
    if let Some((newest, others)) = pinned.split_last() {
        html += draw_card(screen, newest, others.len());
    } else if history.is_none() && metric.is_none() {
        match screen.charts.cards.split_first() {
            Some((first, others)) => html += draw_card(screen, first, others.len()),
            None if screen.charts.notice.is_empty() => {}
            None => html += draw_warning(&screen.charts.notice),
        }
    }
    html
}

/// The pinned charts, oldest first, except those that the lanes show up to the present.
fn list_pinned<'a>(screen: &'a Screen<'_>) -> Vec<&'a ChartCard> {
    let alert_chart = screen.state.alert().and_then(|alert| alert.chart);
    let has_history = screen.leaders.as_ref().and_then(find_extent).is_some();
    let pinned = screen.charts.cards.iter().filter(|ChartCard { links, .. }| {
        let is_alerts = Some(links.pin.evidence) == alert_chart && links.pin.view.is_empty();
        let is_leadership = has_history && links.page.starts_with("leadership");
        screen.state.overview_pins.contains(&links.pin) && !is_alerts && !is_leadership
    });
    pinned.collect()
}

/// What qualifies all charts: a recurrence, a quiet that proves nothing yet, and what is unknown.
fn draw_background(screen: &Screen<'_>, lanes: &ShownLanes, has_metric: bool) -> Html {
    let recurrence = screen.state.find_background(&lanes.lanes).and_then(|found| found.summarize());
    // The metric's own reading tells of the quiet.
    let quiet = screen.find_present().filter(|_| !has_metric).and_then(Present::describe_quiet);
    let mut html = Html::default();
    for fact in recurrence.into_iter().chain(quiet) {
        html += html! { p class="wall-background" { (fact) } };
    }
    let unconfirmed = lanes.find_unconfirmed(screen.state);
    html.extend(unconfirmed.map(|found| draw_warning(&describe_doubt(found.doubt))));
    html.extend(lanes.lanes.has_unknown_alerts.then(|| draw_warning(UNKNOWN_ALERTS_WARNING)));
    html.extend(screen.failures.iter().map(|failure| draw_warning(failure)));
    html
}

/// From shortly before the incident to the present, or else to the last time of which something is
/// known. `data` is the time that the curves cover. `None` if there is nothing to put on it.
fn choose_axis(
    screen: &Screen<'_>,
    lanes: &ShownLanes,
    data: Option<Window>,
    is_live: bool,
) -> Option<TimeAxis> {
    let rules = lanes.list_in_order(screen.state);
    if rules.is_empty() && !is_live {
        return Some(TimeAxis { window: data?, is_live });
    }
    // A closed incident shows no rules.
    let episodes = || lanes.list_incident_episodes().filter(|_| !rules.is_empty());
    let changes = episodes().map(|episode| episode.cleared.unwrap_or(episode.began));
    let open = || rules.iter().filter(|lane| lane.is_open());
    let readings = open().filter_map(|lane| lane.as_of);
    let known_end = changes.chain(readings).chain(data.map(|data| data.end)).max()?;
    let is_reported_open = data.is_none() && open().any(|lane| lane.as_of.is_none());
    let reaches_now = is_live || is_reported_open || screen.find_present().is_some();
    let end = if reaches_now { known_end.max(screen.now) } else { known_end };
    let began =
        episodes().map(|episode| episode.began).fold(incident_start(screen.state), Micros::min);
    let secs = end.secs() - began.secs();
    let start = end.plus_secs(-(secs + secs / LEAD_IN_PARTS).max(MIN_AXIS_SECS));
    Some(TimeAxis { window: Window { start, end }, is_live })
}

/// A stored history of some hours would be a sliver among days of alerts, so the axis then begins with
/// it. The sentence above the lanes still counts the earlier episodes.
fn make_room_for(history: Window, axis: TimeAxis) -> TimeAxis {
    if axis.is_live || axis.measure(history) >= MIN_HISTORY_PERCENT {
        return axis;
    }
    let start = history.start.max(axis.window.start);
    TimeAxis { window: Window { start, ..axis.window }, ..axis }
}

fn draw_card(screen: &Screen<'_>, card: &ChartCard, others: usize) -> Html {
    let date = card.as_of.map(|at| date_figure(screen.state, at, screen.now));
    let is_overtaken = card.as_of.and_then(|at| find_later_state(screen.state, at)).is_some();
    html! {
        section class="wall-chart" data-overtaken[is_overtaken] aria-label="Key chart" {
            header {
                h2 { (shorten(&card.title, MAX_TITLE_CHARS)) } " "
                (draw_meta(&date.unwrap_or_default())) " " (draw_counter(others))
            }
            p class="wall-reading" {
                b { (card.figure) } " " (shorten(&card.detail, MAX_TITLE_CHARS))
            }
            @if let Some(warning) = &card.warning { (draw_warning(warning)) }
            div class="wall-plot" { div { (Html::trust(card.html.clone())) } }
        }
    }
}
