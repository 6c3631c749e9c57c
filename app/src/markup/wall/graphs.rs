//! Chooses the charts of the wall, and puts those that can share a time axis on one.
//!
//! Beneath the alerts comes leadership if it has moved or a broker was blocked, or else the alert's
//! metric, or else any leadership, or else the overview's first chart. A pinned chart replaces them all.
//! It is stored evidence, so it keeps its own axis. Leadership without its chart keeps its headline.

use super::Screen;
use super::alerts::draw_alerts;
use super::axis::TimeAxis;
use super::leadership::draw_leadership;
use super::metric::{MAX_TITLE_CHARS, Metric};
use super::parts::{date_figure, draw_counter, draw_warning, find_later_state, shorten};
use crate::markup::changes::facts::draw_meta;
use crate::markup::html::{Html, html};
use crate::markup::leadership::Leadership;
use crate::markup::overview::lanes::ShownLanes;
use crate::markup::overview::two_facts::describe_doubt;
use evidence::time::{Micros, Window};
use ledger::model::state::State;
use ledger::rules::alert::UNKNOWN_ALERTS_WARNING;
use ledger::rules::incident_start;
use service_types::alerts::Present;
use service_types::charts::ChartCard;
use service_types::leaders::{Balance, BrokerLeaders, BrokerState, Leaders, LeadersLayout};
use services::Services;
use std::ops::Range;

/// The axis shows what was normal before the incident, for one part in this many of its length.
const LEAD_IN_PARTS: i64 = 6;
/// In the first minute, this still gives the axis a few samples and ticks.
const MIN_AXIS_SECS: i64 = 300;
/// A history that the alerts have left further behind gets an axis of its own, which it fills.
const MIN_HISTORY_PERCENT: f64 = 80.0;

/// The time axis of the lanes of leadership.
#[derive(Clone, Copy)]
struct HistoryAxis {
    axis: TimeAxis,
    /// Whether the alerts are drawn on it too.
    is_shared: bool,
}

pub(super) async fn draw_graphs(
    backend: &Services,
    screen: &Screen<'_>,
    lanes: &ShownLanes,
) -> Html {
    let pinned = list_pinned(screen);
    let leaders = screen.leaders.as_ref();
    let is_place_free = pinned.is_empty()
        && !leaders.is_some_and(|leaders| is_eventful(leaders, incident_start(screen.state)));
    let metric = screen.alert.as_ref().filter(|_| is_place_free).and_then(Metric::of);
    let charted = leaders.filter(|_| pinned.is_empty() && metric.is_none());
    let history = charted.and_then(|leaders| choose_history_axis(screen, lanes, leaders));
    let layout = match charted {
        Some(_) => LeadersLayout::Wall { axis: history.map(|history| history.axis.window) },
        None => LeadersLayout::Headline,
    };
    let leadership = match leaders {
        Some(leaders) => Some(Leadership::load(backend, leaders, layout).await),
        None => None,
    };

    let mut html = draw_background(screen, lanes, metric.is_some());
    html += draw_lanes(screen, lanes, metric, leadership.as_ref(), history);
    if let Some((newest, others)) = pinned.split_last() {
        html += draw_card(screen, newest, others.len());
    } else if charted.is_none() && metric.is_none() {
        match screen.charts.cards.split_first() {
            Some((first, others)) => html += draw_card(screen, first, others.len()),
            None if screen.charts.notice.is_empty() => {}
            None => html += draw_warning(&screen.charts.notice),
        }
    }
    html
}

/// Whether leadership tells more of the incident than the alert's metric does.
fn is_eventful(leaders: &Leaders, onset: Micros) -> bool {
    let was_blocked = |broker: &BrokerLeaders| {
        broker.state == BrokerState::Blocked || broker.blocked.iter().any(|one| one.end > onset)
    };
    // A single snapshot cannot show that a skew is older than the incident.
    let may_be_new = leaders.balance == Balance::Skewed && leaders.find_history().is_none();
    !leaders.is_steady_since(onset) || may_be_new || leaders.brokers.iter().any(was_blocked)
}

/// The alerts, the metric and leadership.
fn draw_lanes(
    screen: &Screen<'_>,
    lanes: &ShownLanes,
    metric: Option<Metric<'_>>,
    leadership: Option<&Leadership<'_>>,
    history: Option<HistoryAxis>,
) -> Html {
    let (state, now) = (screen.state, screen.now);
    let rules = lanes.list_in_order(state);
    let section = leadership.map(|shown| draw_leadership(screen, shown)).unwrap_or_default();
    // While a skew lasts, the chart has bars instead of lanes.
    let columns = leadership.and_then(|shown| shown.drawn.lanes_percent.as_ref());
    let section = match history.zip(columns) {
        Some((HistoryAxis { axis, is_shared: true }, columns)) => {
            let sections = draw_alerts(state, lanes, &rules, axis, now) + section;
            return draw_on_axis(state, axis, &sections, Some(columns));
        }
        Some((own, columns)) => draw_on_axis(state, own.axis, &section, Some(columns)),
        None => section,
    };
    let data = metric.and_then(Metric::find_extent);
    let axis = choose_axis(screen, lanes, data);
    let above = axis.map(|axis| {
        let mut sections = draw_alerts(state, lanes, &rules, axis, now);
        sections.extend(metric.map(|metric| metric.draw(axis, now)));
        draw_on_axis(state, axis, &sections, None)
    });
    above.unwrap_or_default() + section
}

/// `columns` says where a chart among the sections has its lanes, in percent of the width.
fn draw_on_axis(
    state: &State,
    axis: TimeAxis,
    sections: &Html,
    columns: Option<&Range<f64>>,
) -> Html {
    let style =
        columns.map(|lanes| format!("--name:{:.2}%;--now:{:.2}%", lanes.start, 100.0 - lanes.end));
    html! {
        div class="wall-lanes" style=[style] {
            (axis.draw_markers(state)) (sections) (axis.draw_ticks())
        }
    }
}

/// The pinned charts, oldest first, except those that the lanes show up to the present.
fn list_pinned<'a>(screen: &'a Screen<'_>) -> Vec<&'a ChartCard> {
    let alert_chart = screen.state.alert().and_then(|alert| alert.chart);
    let has_history = screen.leaders.as_ref().and_then(Leaders::find_history).is_some();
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
fn choose_axis(screen: &Screen<'_>, lanes: &ShownLanes, data: Option<Window>) -> Option<TimeAxis> {
    let is_live = screen.find_present().is_some();
    let rules = lanes.list_in_order(screen.state);
    if rules.is_empty() && !is_live {
        return Some(TimeAxis { window: data?, is_live });
    }
    // A closed incident shows no rules.
    let episodes = lanes.list_incident_episodes().filter(|_| !rules.is_empty());
    let changes = episodes.map(|episode| episode.cleared.unwrap_or(episode.began));
    let open = || rules.iter().filter(|lane| lane.is_open());
    let readings = open().filter_map(|lane| lane.as_of);
    let known_end = changes.chain(readings).chain(data.map(|data| data.end)).max()?;
    let is_reported_open = data.is_none() && open().any(|lane| lane.as_of.is_none());
    let reaches_now = is_live || is_reported_open;
    let end = if reaches_now { known_end.max(screen.now) } else { known_end };
    Some(TimeAxis { window: Window { start: find_axis_start(screen, lanes, end), end }, is_live })
}

fn find_axis_start(screen: &Screen<'_>, lanes: &ShownLanes, end: Micros) -> Micros {
    let has_rules = !lanes.list_in_order(screen.state).is_empty();
    let episodes = lanes.list_incident_episodes().filter(|_| has_rules);
    let began =
        episodes.map(|episode| episode.began).fold(incident_start(screen.state), Micros::min);
    let secs = end.secs() - began.secs();
    end.plus_secs(-(secs + secs / LEAD_IN_PARTS).max(MIN_AXIS_SECS))
}

/// An axis that the history fills. The sentence above the lanes still counts earlier episodes. It does
/// not depend on the clock, so that all walls share the drawing of a reading.
fn choose_history_axis(
    screen: &Screen<'_>,
    lanes: &ShownLanes,
    leaders: &Leaders,
) -> Option<HistoryAxis> {
    let history = leaders.find_history()?;
    let rules = lanes.list_in_order(screen.state);
    let follows_incident =
        leaders.is_live || !rules.is_empty() && incident_start(screen.state) < history.end;
    let start = if follows_incident {
        history.start.max(find_axis_start(screen, lanes, history.end))
    } else {
        history.start
    };
    let own = TimeAxis { window: Window { start, ..history }, is_live: leaders.is_live };
    if rules.is_empty() || leaders.is_live {
        return Some(HistoryAxis { axis: own, is_shared: true });
    }
    // The alerts may have fired or cleared after the last count.
    let changes =
        lanes.list_incident_episodes().map(|episode| episode.cleared.unwrap_or(episode.began));
    let end = changes.fold(history.end, Micros::max);
    let shared = TimeAxis { window: Window { start, end }, is_live: false };
    let is_shared = shared.measure(history) >= MIN_HISTORY_PERCENT;
    Some(HistoryAxis { axis: if is_shared { shared } else { own }, is_shared })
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
