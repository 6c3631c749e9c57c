//! The tables of the Request path page.

use super::labels::{gauge_status, list_timers, timer_status};
use crate::features::analyses::controls::write_button;
use crate::features::analyses::panels::{card, disclosure, table};
use crate::ui::chip::{chip_list, worded_chip};
use crate::ui::icon::Icon;
use crate::ui::status::{Tone, status};
use kafka::{Agreement, BrokerSamples, Check, Neighbour, QueueMap, Stage, State};
use leptos::prelude::*;
use service_types::records::QueueMapPage;
use views::chip::Chips;

const CHANGE: &str = "Baseline → incident";
const MAX_OPEN_BROKERS: usize = 12;

fn text(text: &str) -> AnyView {
    text.to_owned().into_any()
}

pub(super) fn timers(map: &QueueMap) -> AnyView {
    let rows = map.rows.iter().flat_map(|row| {
        list_timers(row).map(|(name, cell)| {
            vec![text(&row.request), text(name), text(&cell.figures.join("; ")), timer_status(cell)]
        })
    });
    table("All request types", &["Request", "Stage", CHANGE, "State"], rows.collect())
}

pub(super) fn gauges(map: &QueueMap) -> AnyView {
    let names = std::iter::once("Network threads").chain(Stage::ALL.map(Stage::label));
    let row = |(name, state): (&str, &State)| {
        let figures = state.figures.iter().map(|(value, label)| format!("{value} {label}"));
        let figures = figures.collect::<Vec<_>>().join("; ");
        vec![text(name), text(&figures), gauge_status(state), text(&state.why)]
    };
    let rows = names.zip(&map.states).map(row).collect();
    table("Threads and queues", &["Stage", CHANGE, "State", "Note"], rows)
}

pub(super) fn related_signals(map: &QueueMap) -> Option<AnyView> {
    let row = |signal: &Neighbour| {
        let verdict = match signal.verdict {
            Agreement::Agrees => status(Tone::Success, Icon::Ok, "Agrees"),
            Agreement::NotCounted => status(Tone::Unknown, Icon::Ask, "Not counted"),
            Agreement::DoesNotAgree => status(Tone::Danger, Icon::No, "Disagrees"),
        };
        vec![text(&signal.signal), text(&signal.figures), verdict, text(&signal.says)]
    };
    (!map.neighbours.is_empty()).then(|| {
        let rows = map.neighbours.iter().map(row).collect();
        let body = table("Signals", &["Signal", CHANGE, "Verdict", "Meaning"], rows);
        let rule = "A bottleneck is named only if the next signal agrees and none disagrees.";
        card("Related signals", rule, ().into_any(), body)
    })
}

/// The same timer on every broker, with the samples behind it.
pub(super) fn brokers(map: &QueueMap) -> AnyView {
    let rank = |broker: &str| map.peers.iter().position(|peer| peer.broker == broker);
    let mut coverage: Vec<&BrokerSamples> = map.coverage.iter().collect();
    coverage.sort_by_key(|samples| rank(&samples.broker).unwrap_or(usize::MAX));
    let row = |samples: &&BrokerSamples| {
        let peer = rank(&samples.broker).and_then(|index| map.peers.get(index));
        vec![
            text(&samples.broker),
            peer.map(|peer| peer.cell.figures.join("; ")).into_any(),
            peer.map(|peer| timer_status(&peer.cell)).into_any(),
            text(&samples.format_count()),
            text(&samples.healthy.to_string()),
            text(
                &samples.age_secs.map_or_else(|| "None".to_owned(), |secs| format!("{secs} s old")),
            ),
        ]
    };
    let headings = ["Broker", &map.peers_by, "State", "Samples", "Baseline samples", "Last sample"];
    let draw =
        |brokers: &[&BrokerSamples]| table("Brokers", &headings, brokers.iter().map(row).collect());
    let (first, rest) = coverage.split_at(coverage.len().min(MAX_OPEN_BROKERS));
    let rest = (!rest.is_empty()).then(|| disclosure(&format!("{} more", rest.len()), draw(rest)));
    let reporting = coverage.iter().filter(|samples| samples.incident > 0).count();
    let caveat = if reporting < coverage.len() { " A missing one may be the slowest." } else { "" };
    let subtitle = format!("{reporting} of {} brokers reported.{caveat}", coverage.len());
    card("All brokers", &subtitle, ().into_any(), (draw(first), rest).into_any())
}

/// Questions that separate the remaining explanations, with the answer that each one predicts.
pub(super) fn next_checks(
    data: &QueueMapPage,
    map: &QueueMap,
    chips: Signal<Chips>,
) -> Option<AnyView> {
    let checks = map.separating.as_ref()?;
    let cases: Vec<String> = checks.explanations.iter().map(|case| format!("If {case}")).collect();
    let headings: Vec<&str> =
        ["Question", "Status"].into_iter().chain(cases.iter().map(String::as_str)).collect();
    let row = |check: &Check| {
        let expected = check.expects.iter().map(|answer| text(answer));
        [text(&check.ask), check_status(data, check, chips)].into_iter().chain(expected).collect()
    };
    let body = table("Suggested questions", &headings, checks.checks.iter().map(row).collect());
    Some(card("What to check next", "", ().into_any(), body))
}

fn check_status(data: &QueueMapPage, check: &Check, chips: Signal<Chips>) -> AnyView {
    match (data.on_record(&check.ask), data.asked(&check.ask)) {
        ([], Some(question)) => worded_chip(question, "Asked".to_owned()),
        ([], None) => {
            let stream = data.people.as_ref().filter(|_| check.by_hand).or(data.stream.as_ref());
            let stream = stream.map_or("", |key| &key.0);
            write_button("Ask", "ask", &[("stream", stream), ("text", &check.ask)])
        }
        (evidence, _) => ("Recorded ", chip_list(evidence.to_vec(), chips)).into_any(),
    }
}
