//! Draws the time axis and the leads, which are the same for all viewers of the same readings.

use super::axis::Series;
use super::history::draw_history;
use super::leads::Leads;
use super::offers::{
    list_offers, offer_confirmation, offer_known_fix, offer_new_fix, offer_origin_scan,
    offer_status,
};
use super::present::{LastAction, find_last_action};
use crate::markup::fragments::{CURRENT_SECS, Offer, Room};
use crate::markup::html::{Html, html};
use ledger::model::actor::Names;
use ledger::model::event::EntryType;
use ledger::model::state::State;
use service_types::alerts::AlertReport;
use services::Services;
use services::shared_drawing::Drawing;
use std::sync::Arc;
use views::time_axis::{Links, Marks, Space, draw_ticks, is_change};
use views::timeline::TimelineParams;
use views::timeline_items::{Axis, Category, Item, Lanes};
use views::timeline_list::{listed_items, timeline_strip};

/// The overview's axis on a laptop. Three lines of changes leave the leads on the screen.
const SPACE: Space = Space { width: 520.0, overhang: 160.0, max_lines: 3 };
/// The other entries get less room than the changes.
const REPORTED_LINES: usize = 2;
/// Each row gets these further lines if the axis has nothing but marks.
const SPARE_LINES: usize = 2;
/// Enough for the two or three brokers that stand out, and one row for the rest.
const MAX_BROKER_ROWS: usize = 5;

/// Viewers share the drawing, which holds a [`Room`].
pub(crate) async fn draw_room(backend: &Services, mut series: Series<'_>) -> Drawing {
    let state = series.state;
    let mut items = listed_items(state, &Names::default(), Lanes::Kind, Axis::Occurred);
    // The lanes of the rules, or the state beside the metric, already show the alerts.
    if !series.lanes.list_in_order(state).is_empty() {
        let is_alert = |item: &Item| {
            Category::of(state, item.id, item.kind) == Category::Typed(EntryType::Alert)
        };
        items.retain(|item| !is_alert(item));
    }
    let mut is_complete = series.failures.is_empty();
    let window = series.choose_window(&items);
    let drift = series.report.as_ref().and_then(|report| report.drift.as_ref());
    let history =
        draw_history(series.slug, state, &series.lanes, drift, window).unwrap_or_default();
    let mut room = Room {
        history: history.heading,
        axis: history.plot + series.draw_state(),
        chart: series.find_evidence(),
        has_alert_chart: series.find_alert_chart().is_some(),
        has_rules: !series.lanes.list_in_order(state).is_empty(),
        has_leaders: series.leaders.is_some(),
        current_until: series.find_present_time().map(|at| at.plus_secs(CURRENT_SECS)),
        ..Room::default()
    };
    let last_action = find_last_action(state, series.present, &series.lanes);
    if let Some(window) = window {
        let drawn = series.draw(backend, window, MAX_BROKER_ROWS).await;
        let mut marks = Marks::new(state, window, SPACE);
        marks.live_verdict = last_action.as_ref().and_then(LastAction::name_live_verdict);
        if drawn.rows.is_empty() {
            marks.space.max_lines += SPARE_LINES;
        }
        let rows = draw_marks(&series, marks, &items);
        let ticks = draw_ticks(state, window, series.find_present_time().is_some(), None);
        room.axis += html! { div class="axis" { (drawn.rows) (rows) (ticks) } };
        room.table = drawn.table;
        is_complete &= !drawn.has_failed;
    } else {
        room.axis += html! { p class="meta" { "Nothing is on the timeline yet." } };
    }
    room.axis.extend(last_action.map(|last| last.draw(state)));
    if let Some(report) = series.report.take() {
        add_alert(&mut room, &series, report);
    }
    Drawing { content: Arc::new(room), is_complete }
}

fn draw_marks(series: &Series<'_>, mut marks: Marks<'_>, items: &[Item]) -> Html {
    let state = series.state;
    marks.key_entries = timeline_strip(state).into_iter().filter_map(|entry| entry.id).collect();
    let (changes, reported): (Vec<&Item>, Vec<&Item>) =
        items.iter().partition(|item| is_change(state, item));
    let changes = marks.lay_out_row("Changes", &changes, &series.list_found_changes());
    marks.space.max_lines -= SPACE.max_lines - REPORTED_LINES;
    let reported = marks.lay_out_row("Reported", &reported, &[]);
    let links = Links { slug: series.slug, params: TimelineParams::default() };
    let window = marks.window;
    let rows = [changes, reported].into_iter();
    let filled = rows.filter(|row| !row.marks.is_empty() || row.earlier + row.later > 0);
    filled.map(|row| row.to_html(window, links)).collect()
}

fn add_alert(room: &mut Room, series: &Series<'_>, report: AlertReport) {
    let state = series.state;
    room.is_first_screen = is_first_screen(state);
    room.is_running = report.view.is_running;
    room.offers = collect_offers(series, &report);
    room.origin_scan = offer_origin_scan(state, report.leads.as_ref()).unwrap_or_default();
    name_scan(state, &report).clone_into(&mut room.scan);
    let leads =
        Leads { slug: series.slug, state, present: series.present, skipped: &report.skipped };
    leads.draw_into(room, report.leads, series.find_alert_chart());
}

/// Whether the leads are the page's main statement. They are until the first hypothesis.
fn is_first_screen(state: &State) -> bool {
    let has_pass = state.alert().is_some_and(|alert| alert.deadline.is_some());
    has_pass && state.hypotheses.is_empty()
}

fn collect_offers(series: &Series<'_>, report: &AlertReport) -> Vec<Offer> {
    let Series { state, present, lanes, .. } = series;
    let of_reading = present.map(|present| list_offers(state, present, report.leads.as_ref()));
    let mut offers = of_reading.unwrap_or_default();
    offers.extend(match &report.fix {
        Some(fix) => offer_known_fix(state, fix),
        None => offer_new_fix(state),
    });
    offers.extend(offer_status(state, *present, lanes));
    offers.extend(offer_confirmation(state, *present, lanes));
    offers
}

fn name_scan(state: &State, report: &AlertReport) -> &'static str {
    // After a scan of the fault's origin, even a past incident needs the way back to its own time.
    let scanned = report.leads.as_ref().and_then(|leads| leads.windows);
    let is_scanned = |onset| scanned.is_none_or(|windows| onset <= windows.incident.end);
    let is_over = state.past_onset().is_some_and(is_scanned);
    match state.alert().map(|alert| alert.deadline) {
        _ if is_over || report.view.is_running || !state.redactions.is_empty() => "",
        Some(None) => "Chart and scan",
        _ => "Scan again",
    }
}
