//! Kafka's tab Request path: where one broker's requests spend their time, against a baseline.

mod labels;
mod stages;
mod tables;

use super::controls::{
    choice_field, query_button, select_field, select_part, selection_form, to_options,
};
use super::kafka_header::render_kafka_header;
use super::page::{Loaded, follow, read_details};
use super::panels::{banner, disclosure, finding_button, note_list};
use crate::ui::chip::chip_list;
use crate::ui::field::options;
use crate::ui::icon::Icon;
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::status::{Tone, empty_state, notice};
use kafka::{Conclusion, EXPORTER_RULES, QueueMap};
use leptos::prelude::*;
use service_types::error::ApiError;
use service_types::records::{NOTHING, QueueMapPage, QueueMapParams};
use views::chip::Chips;

/// The sentences below a verdict that names no stage.
const MAX_CAVEATS: usize = 3;
const QUESTION: &str =
    "How long does each request stage take per broker, during the incident and in a healthy hour?";

pub(super) fn view(page: PageContext, loaded: Loaded) -> Result<AnyView, ApiError> {
    let data = follow(page, loaded, read_details::<QueueMapPage>)?.data;
    let chips = select_part(data, |data| data.chips.clone());
    // New evidence adds choices, which must not rebuild the analysis.
    let shown = select_part(data, |data| QueueMapPage {
        readings: Vec::new(),
        clients: Vec::new(),
        chips: Chips::new(),
        ..data.clone()
    });
    let content = move || {
        shown.with(|data| match &data.map {
            Some(map) => analysis(data, map, chips),
            None => empty_card(&data.about),
        })
    };
    let buttons = view! {
        {move || shown.with(suggest_finding)}
        {query_button(page, "query-request-path", QUESTION)}
    };
    let main = view! {
        <main id="main" class="page stack kafka" tabindex="-1">
            {render_kafka_header(page, "Request path", buttons.into_any())}
            <Show when=move || !data.read().readings.is_empty()>{form(data)}</Show>
            {content}
        </main>
    };
    Ok(main.into_any())
}

pub fn analysis(data: &QueueMapPage, map: &QueueMap, chips: Signal<Chips>) -> AnyView {
    let tone = match map.conclusion {
        Conclusion::Confirmed(_) | Conclusion::SlowFollower(_) | Conclusion::Throttled(_) => {
            Tone::Danger
        }
        Conclusion::SharedRise(_) => Tone::Warning,
        _ if !has_result(map) || map.first.is_some() => Tone::Warning,
        _ => Tone::Info,
    };
    let assumption = data.assumed.map(|id| {
        let swap = format!("?of={id}&healthy={}", data.ask.of);
        let text = view! {
            "The baseline is assumed to be healthy. " {chip_list([id], chips)}
            <a href=swap>"Swap windows"</a>
        };
        notice(Tone::Warning, text)
    });
    let rests_on_peers = matches!(
        map.conclusion,
        Conclusion::SlowFollower(_) | Conclusion::SharedRise(_) | Conclusion::Throttled(_)
    );
    view! {
        {summarize(tone, map)}
        {assumption}
        {rests_on_peers.then(|| tables::brokers(map))}
        {stages::stages(data, map, chips)}
        {tables::related_signals(map)}
        {tables::next_checks(data, map, chips)}
        {(!rests_on_peers).then(|| tables::brokers(map))}
    }
    .into_any()
}

/// The verdict, with its caveats and the measurement that the tiles open at. The rest is folded.
fn summarize(tone: Tone, map: &QueueMap) -> AnyView {
    let text = format!("{} {}", map.headline(), map.advice);
    let mut sentences = text.split_inclusive(". ").map(|sentence| sentence.trim().to_owned());
    let headline = sentences.next().unwrap_or_default();
    let mut caveats: Vec<String> = sentences.collect();
    let slow = map.conclusion.deciding_stage();
    let measurements =
        slow.and_then(|slow| caveats.iter().position(|one| one.starts_with(&slow.request)));
    let rest = caveats.split_off(measurements.unwrap_or(MAX_CAVEATS).min(caveats.len()));
    caveats.extend(stages::describe_default(map));
    let samples =
        map.coverage.iter().find(|samples| samples.broker == map.broker && slow.is_some());
    caveats.extend(samples.map(|samples| format!("Based on {} samples.", samples.format_count())));
    let rest = note_list(rest).map(|notes| {
        view! { <details class="banner-details"><summary>"More measurements"</summary>{notes}</details> }
    });
    (banner(tone, headline, vec![caveats.join(" ")]), rest).into_any()
}

fn has_result(map: &QueueMap) -> bool {
    !matches!(map.conclusion, Conclusion::NoBaseline | Conclusion::NotEnoughData { .. })
}

fn suggest_finding(data: &QueueMapPage) -> Option<AnyView> {
    if !data.map.as_ref().is_some_and(has_result) {
        return None;
    }
    Some(finding_button(data.stream.as_ref()?, &data.draft_finding()?, &data.cites))
}

fn empty_card(reason: &str) -> AnyView {
    let text = match reason {
        "" => "Query the incident window and a healthy baseline to compare them.",
        reason => reason,
    };
    view! {
        <div class="card">
            <div class="card-body">{empty_state(Icon::Path, "No request metrics", text, None)}</div>
            {exporter_rules(EXPORTER_RULES.join("\n"))}
        </div>
    }
    .into_any()
}

fn exporter_rules(rules: String) -> Option<AnyView> {
    let rules = Some(rules).filter(|rules| !rules.is_empty())?;
    let content = view! {
        <div class="card-body stack tight">
            <p class="meta">"Add these above any broader rule."</p>
            <pre class="code">{rules}</pre>
        </div>
    };
    Some(disclosure("JMX exporter rules for missing metrics", content.into_any()))
}

fn form(data: RwSignal<QueueMapPage>) -> AnyView {
    let value = |field: fn(&QueueMapParams) -> &String| {
        select_part(data, move |data| field(&data.ask).clone())
    };
    let readings = select_part(data, |data| data.readings.clone());
    let clients = select_part(data, |data| data.clients.clone());
    let baselines = move || {
        [options(&[("", "Automatic"), (NOTHING, "None")]), to_options(&readings.read())].concat()
    };
    let client_baseline = value(|params| &params.client_healthy);
    let fields = vec![
        select_field(
            "broker",
            "Broker",
            move || data.with(list_brokers),
            value(|params| &params.broker),
        ),
        choice_field("of", "Incident window", readings, value(|params| &params.of), None),
        select_field("healthy", "Baseline", baselines, value(|params| &params.healthy)),
        choice_field(
            "client",
            "Client latency",
            clients,
            value(|params| &params.client),
            Some("None"),
        ),
        choice_field("client_healthy", "Client baseline", clients, client_baseline, Some("Same")),
    ];
    let summary = select_part(data, |data| match &data.map {
        Some(QueueMap { conclusion: Conclusion::SharedRise(_), .. })
            if data.ask.broker.is_empty() =>
        {
            "Choose a broker or change windows".to_owned()
        }
        Some(map) => format!("{}: change broker or windows", map.broker),
        None => "Choose evidence".to_owned(),
    });
    selection_form(summary, false, fields.into_any())
}

fn list_brokers(data: &QueueMapPage) -> Vec<(String, String)> {
    let option = |broker: &String| {
        let is_silent = data.map.as_ref().is_some_and(|map| map.silent.contains(broker));
        (broker.clone(), format!("{broker}{}", if is_silent { " (not reporting)" } else { "" }))
    };
    options(&[("", "Most affected")]).into_iter().chain(data.brokers.iter().map(option)).collect()
}
