//! The stage tiles and the chart of time per stage, for one request type and percentile.
//!
//! A request passes through a broker's stages in order. Three terms describe a slowdown.
//!
//! The *first slow stage* is the earliest one that is slower than its baseline.
//!
//! The *bottleneck* is the stage to blame for that, which [`Stage::mark`] gives. It is the same
//! stage, except that a slow queue is blamed on the stage whose threads drain it.
//!
//! The *deciding* stage, request type and percentile are the measurement on which the analysis
//! based its conclusion. The default selection starts from them.
//!
//! The two windows are the *baseline*, which [`StageCell`] calls `healthy`, and the *incident*.

use super::labels::{gauge_status, list_timers, timer_status};
use super::{exporter_rules, tables};
use crate::features::analyses::panels::{card, disclosure, note_list};
use crate::ui::chip::chip_list;
use crate::ui::icon::Icon;
use crate::ui::status::{Tone, badge, status};
use evidence::display::{format_tick, format_value};
use kafka::{Agreement, Conclusion, QueueMap, RequestRow, Spread, Stage, StageCell, StageChange};
use leptos::prelude::*;
use service_types::records::QueueMapPage;
use std::collections::BTreeSet;
use views::chip::Chips;

const P99: u16 = 990;
/// The start of the logarithmic scale.
const MIN_MS: f64 = 0.1;
const METHOD: &str = "Each value is the median of a percentile over its window. A stage is slower \
    if its p75 exceeds the same broker's baseline range by a factor of 1.5 and by 1 ms, or if its \
    p99 has doubled. The quota delay is not part of the total.";

#[derive(Clone, Copy, Default, PartialEq)]
struct Selection {
    /// The request type, as an index into the map's rows.
    row: usize,
    /// The percentile in thousandths.
    permille: u16,
}

impl Selection {
    /// The percentile's median over the baseline and over the incident, in milliseconds.
    fn values(self, cell: &StageCell) -> [Option<f64>; 2] {
        let find = |all: &[(u16, Spread)]| {
            all.iter().find(|(permille, _)| *permille == self.permille).map(|(_, at)| at.middle)
        };
        [find(&cell.healthy), find(&cell.incident)]
    }
}

pub(super) fn stages(data: &QueueMapPage, map: &QueueMap, chips: Signal<Chips>) -> AnyView {
    let choices = list_choices(map);
    let selection = RwSignal::new(choose_default(map, &choices));
    let stored = StoredValue::new(map.clone());
    let plot =
        move || Some(plot(stored.read_value().rows.get(selection.get().row)?, selection.get()));
    let method = view! { <p class="card-body meta">{METHOD}</p> };
    let (about_peers, caveats): (Vec<_>, Vec<_>) =
        map.remarks.iter().cloned().partition(|remark| {
            let subject = remark.split(' ').next().unwrap_or_default();
            subject != map.broker && data.brokers.iter().any(|broker| broker == subject)
        });
    let about_peers = note_list(about_peers).map(|notes| {
        disclosure(
            "Notes on other brokers",
            view! { <div class="card-body">{notes}</div> }.into_any(),
        )
    });
    let body = view! {
        <div class="card-body stack">
            {plot} {note_list([vec![data.about.clone()], caveats].concat())}
        </div>
        {about_peers}
        {disclosure("All request types", (tables::timers(map), method).into_any())}
        {disclosure("Threads and queues", tables::gauges(map))}
        {exporter_rules(map.export.join("\n"))}
    };
    let tools = (selector(choices, selection), chip_list(data.cites.clone(), chips)).into_any();
    let subtitle = "Log scale. Percentiles do not add up to the total.";
    view! {
        <div class="tiles">{move || tiles(&stored.read_value(), selection.get())}</div>
        {card("Time per stage", subtitle, tools, body.into_any())}
    }
    .into_any()
}

fn list_choices(map: &QueueMap) -> Vec<(Selection, String)> {
    let mut choices = Vec::new();
    for (index, row) in map.rows.iter().enumerate() {
        let values =
            list_timers(row).flat_map(|(_, cell)| cell.incident.iter().chain(&cell.healthy));
        let percentiles: BTreeSet<u16> = values.map(|(permille, _)| *permille).collect();
        choices.extend(percentiles.into_iter().map(|permille| {
            let text = format!("{}, p{}", row.request, f64::from(permille) / 10.0);
            (Selection { row: index, permille }, text)
        }));
    }
    choices
}

/// The slow stage as the tiles show it at first, unless the verdict is about all brokers.
pub(super) fn describe_default(map: &QueueMap) -> Option<String> {
    if matches!(map.conclusion, Conclusion::SharedRise(_)) {
        return None;
    }
    let (stage, selection) =
        (map.conclusion.deciding_stage()?.stage, choose_default(map, &list_choices(map)));
    let row = map.rows.get(selection.row)?;
    let cell = row.cells.iter().find(|cell| cell.stage == Some(stage))?;
    let [baseline, incident] = selection.values(cell).map(format_time);
    let (name, percentile) = (stage.label(), f64::from(selection.permille) / 10.0);
    Some(format!("{name}, {} p{percentile}: {baseline} → {incident}.", row.request))
}

/// The deciding percentile, or else about p99. Prefers a request type that shows both the first slow
/// stage and the bottleneck.
fn choose_default(map: &QueueMap, choices: &[(Selection, String)]) -> Selection {
    if let Conclusion::Throttled(delay) = &map.conclusion
        && let Some(row) = map.rows.iter().position(|row| row.request == delay.request)
    {
        return Selection { row, permille: delay.permille };
    }
    let slow = map.conclusion.deciding_stage();
    let row = slow.and_then(|slow| {
        let has_risen = |row: &RequestRow, stage: Stage| {
            // `values` reads only the percentile, so any row number will do.
            let selection = Selection { row: 0, permille: slow.permille };
            row.cells.iter().filter(|cell| cell.stage == Some(stage)).any(|cell| {
                let [baseline, incident] = selection.values(cell);
                cell.verdict.moved() && incident > baseline
            })
        };
        let bottleneck = slow.stage.mark();
        let shows_both =
            |row: &RequestRow| has_risen(row, slow.stage) && has_risen(row, bottleneck);
        let deciding = || map.rows.iter().position(|row| row.request == slow.request);
        map.rows.iter().position(shows_both).or_else(deciding)
    });
    let permille = slow.map_or(P99, |slow| slow.permille);
    let rank = |one: &Selection| {
        let is_other_request = Some(one.row) != row;
        let percentile_distance = one.permille.abs_diff(permille);
        (is_other_request, one.row, percentile_distance)
    };
    choices.iter().map(|(choice, _)| *choice).min_by_key(rank).unwrap_or_default()
}

fn selector(choices: Vec<(Selection, String)>, selection: RwSignal<Selection>) -> AnyView {
    let option = |(choice, text): &(Selection, String)| {
        view! { <option selected=*choice == selection.get_untracked()>{text.clone()}</option> }
    };
    let (options, is_empty) = (choices.iter().map(option).collect_view(), choices.is_empty());
    let choose = move |event| {
        let value = event_target_value(&event);
        if let Some((choice, _)) = choices.iter().find(|(_, text)| *text == value) {
            selection.set(*choice);
        }
    };
    view! {
        <select class="input" aria-label="Request and percentile" hidden=is_empty on:change=choose>
            {options}
        </select>
    }
    .into_any()
}

fn tiles(map: &QueueMap, selection: Selection) -> Vec<AnyView> {
    let unmeasured = status(Tone::Neutral, Icon::None, "Not measured");
    let mut tiles = vec![tile("1. Client socket", "–", "Not timed by Kafka", unmeasured, false)];
    // `states` has the gauges of threads and queues in path order, network threads first.
    let network_threads = map.states.first();
    tiles.extend(network_threads.map(|state| {
        let (figure, label) = state.figures.first().cloned().unwrap_or(("–".into(), String::new()));
        let (figure, detail) = match figure.split_once(" → ") {
            Some((baseline, incident)) => (incident, format!("{label}; baseline {baseline}")),
            None => (figure.as_str(), label),
        };
        tile("2. Network threads", figure, &detail, gauge_status(state), false)
    }));
    let cells = map.rows.get(selection.row).into_iter().flat_map(|row| &row.cells);
    for (cell, number) in cells.zip(3..) {
        let Some(stage) = cell.stage else { continue };
        let [baseline, incident] = selection.values(cell).map(format_time);
        let title = format!("{number}. {}", stage.label());
        let state = (timer_status(cell), mark_bottleneck(map, stage)).into_any();
        // A qualifier puts the verdict in doubt, for example because the broker restarted.
        let is_first_slow = cell.verdict == StageChange::First && cell.qualifier.is_none();
        let detail = format!("Baseline {baseline}, p{}", f64::from(selection.permille) / 10.0);
        tiles.push(tile(&title, &incident, &detail, state, is_first_slow));
    }
    tiles
}

fn tile(title: &str, figure: &str, detail: &str, state: AnyView, is_first_slow: bool) -> AnyView {
    view! {
        <section class="card" class:danger=is_first_slow>
            <header class="card-header"><h2>{title.to_owned()}</h2></header>
            <div class="card-body stack tight">
                <p class="figure">{figure.to_owned()}</p>
                <span class="meta">{detail.to_owned()}</span>
                {state}
            </div>
        </section>
    }
    .into_any()
}

/// A badge if `stage` is the bottleneck, which says whether related signals confirm that.
fn mark_bottleneck(map: &QueueMap, stage: Stage) -> Option<AnyView> {
    let is_disputed = map.neighbours.iter().any(|one| one.verdict == Agreement::DoesNotAgree);
    let first_slow = map.first?;
    let bottleneck = first_slow.mark();
    let is_confirmed = map.named;
    (bottleneck == stage).then(|| match (is_confirmed, is_disputed) {
        (true, _) => badge(Tone::Danger, Icon::Target, "Bottleneck"),
        (false, true) => badge(Tone::Unknown, Icon::Ask, "Signals disagree"),
        (false, false) => badge(Tone::Unknown, Icon::Ask, "Unconfirmed"),
    })
}

fn plot(row: &RequestRow, selection: Selection) -> AnyView {
    let values = list_timers(row).flat_map(|(_, cell)| selection.values(cell)).flatten();
    let decades = (values.fold(10.0, f64::max) / MIN_MS).log10().ceil();
    let percent = |ms: f64| (ms / MIN_MS).max(1.0).log10() / decades * 100.0;
    let line = |(name, cell): (&'static str, &StageCell)| {
        let values = selection.values(cell);
        let [baseline, incident] = values.map(|ms| ms.map(percent));
        let [from, to] = [baseline.or(incident), incident.or(baseline)].map(|at| at.unwrap_or(0.0));
        let [baseline_text, incident_text] = values.map(format_time);
        view! {
            <li>
                <span>{name}</span>
                <span class="log-track" style=format!("--from:{from:.1}%;--to:{to:.1}%")>
                    {baseline.map(|_| view! { <i class="baseline"></i> })}
                    {incident.map(|_| view! { <i class="incident"></i> })}
                </span>
                <span><span class="meta">{baseline_text} " → "</span> {incident_text}</span>
            </li>
        }
    };
    let request_rates = row.work.clone();
    let powers = (0..20).take_while(|power| f64::from(*power) <= decades);
    let tick = |power| view! { <span>{format_tick(MIN_MS * 10_f64.powi(power), "ms")}</span> };
    view! {
        <ul class="stage-plot" style=format!("--decades:{decades}")>
            {list_timers(row).map(line).collect_view()}
            <li aria-hidden="true"><span class="log-axis">{powers.map(tick).collect_view()}</span></li>
        </ul>
        <ul class="legend">
            <li>{status(Tone::Neutral, Icon::Ring, "Baseline")}</li>
            <li>{status(Tone::Info, Icon::Dot, "Incident")}</li>
            <li>"Requests: " {request_rates}</li>
        </ul>
    }
    .into_any()
}

fn format_time(ms: Option<f64>) -> String {
    let Some(ms) = ms else { return "n/a".to_owned() };
    let precision = match ms {
        ..MIN_MS => 0.001,
        MIN_MS..10.0 => 0.1,
        10.0..1_000.0 => 1.0,
        _ => 100.0,
    };
    format_value((ms / precision).round() * precision, "ms")
}
