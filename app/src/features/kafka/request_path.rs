//! The queue map: the path of a request on one broker, an incident window against a healthy one of the same work.

use crate::api::queue_map::{TakeQueueMap, queue_map};
use crate::features::kafka::snapshots::{
    TakeReading, choice_field, follow_evidence, options_of, part, select_field,
};
use crate::features::kafka::stages::map_view;
use crate::layout::frame::{PageContext, Tab, in_frame, use_slug};
use crate::ui::asof::fetched_time;
use crate::ui::chip::{Chip, chip_list};
use crate::ui::form::CommandForm;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use api::error::ApiError;
use api::records::{NOTHING, Page, QueueMapPage, QueueMapParams, QueueMapSubmission};
use evidence::kafka::{EXPORTER_RULES, MORE_REQUESTS, REQUESTS};
use ledger::id::{EvidenceId, StreamKey};
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

/// The page.
#[component]
pub fn QueueMapPageView() -> impl IntoView {
    let slug = use_slug();
    let query = use_query_map();
    let ask = Memo::new(move |_| {
        let field = |name: &str| query.with(|query| query.get(name).unwrap_or_default());
        QueueMapParams {
            of: field("of"),
            healthy: field("healthy"),
            broker: field("broker"),
            client: field("client"),
            client_healthy: field("client_healthy"),
        }
    });
    let page = Resource::new_serde_wb(
        move || (slug.get(), ask.get()),
        move |(slug, ask)| async move {
            let view = queue_map(slug, ask.clone(), fetched_time(query)).await?;
            Ok::<_, ApiError>(Page { frame: view.frame, view: (ask, view.view) })
        },
    );
    in_frame(page, || Tab::QueueMap, body)
}

fn body(context: PageContext, (ask, first): (QueueMapParams, QueueMapPage)) -> AnyView {
    let slug = context.slug();
    let page = RwSignal::new(first);
    follow_evidence(page, context, move |at| queue_map(slug.clone(), ask.clone(), at));
    let chips = part(page, |page| page.chips.clone());
    let stream =
        page.with_untracked(|page| page.stream.clone()).unwrap_or_else(|| StreamKey(String::new()));
    let desk = Desk::new(context, stream, chips);
    // Not what else could be chosen: the rest stays while that grows.
    let drawn = part(page, |page| QueueMapPage {
        readings: Vec::new(),
        clients: Vec::new(),
        chips: Default::default(),
        ..page.clone()
    });
    view! {
        <main id="main" class="page" tabindex="-1">
            {move || drawn.with(|page| head(page, desk))}
            {choices(page)}
            {move || {
                desk.reads_only.track();
                drawn.with(|page| page.map.as_ref().map(|map| map_view(page, map, desk)))
            }}
            <TakeReading desk question="How long does each stage of a request take on each broker, during the incident and in a healthy hour?" form=take_form/>
            {move || drawn.with(rules_to_add)}
        </main>
    }
    .into_any()
}

fn head(page: &QueueMapPage, desk: Desk) -> AnyView {
    let cited = chip_list(page.cites.iter().copied(), desk.chips);
    let said = match &page.map {
        Some(map) => view! {
            <p class="lede">
                <b>{map.headline()}</b>
                " "
                {map.advice.clone()}
            </p>
            <p class="meta">{page.about.clone()} " " {cited}</p>
            {page.assumed.map(|id| swap(id, page.ask.of.clone(), desk))}
        }
        .into_any(),
        None if !page.about.is_empty() => view! { <p class="lede">{page.about.clone()}</p> }.into_any(),
        None => view! {
            <p class="lede">
                "No evidence here has request metrics over a window. Take a reading of the incident and of a healthy window with the same workload."
            </p>
        }
        .into_any(),
    };
    view! {
        <div class="pagehead">
            <h2>"Queue map"</h2>
            {said}
        </div>
    }
    .into_any()
}

/// Says that nobody knows whether the healthy window was healthy, and turns the two round.
fn swap(healthy: EvidenceId, incident: String, desk: Desk) -> AnyView {
    view! {
        <form method="get" class="lede">
            <input type="hidden" name="of" value=healthy.to_string()/>
            <input type="hidden" name="healthy" value=incident/>
            "Nothing on record says that "
            <Chip id=healthy chips=desk.chips/>
            " was healthy. If it was not, swap the windows or choose another. "
            <button type="submit">"Swap windows"</button>
        </form>
    }
    .into_any()
}

/// What is shown, and how to choose otherwise: a plain form, so that every choice has an address.
fn choices(page: RwSignal<QueueMapPage>) -> impl IntoView {
    view! { <Show when=move || page.with(|page| !page.readings.is_empty())>{choice_form(page)}</Show> }
}

fn choice_form(page: RwSignal<QueueMapPage>) -> AnyView {
    let ask =
        |field: fn(&QueueMapParams) -> &String| part(page, move |page| field(&page.ask).clone());
    let (readings, clients) =
        (part(page, |page| page.readings.clone()), part(page, |page| page.clients.clone()));
    let healthy = move || {
        let assumed =
            page.with(|page| page.assumed).map(|id| (String::new(), format!("{id}, assumed")));
        assumed
            .into_iter()
            .chain([(NOTHING.to_owned(), "none".to_owned())])
            .chain(readings.with(|all| options_of(all)))
            .collect()
    };
    let brokers = move || page.with(broker_options);
    view! {
        <form method="get" class="choose">
            {select_field("broker", "Broker", brokers, ask(|ask| &ask.broker))}
            {choice_field("of", "Incident window", readings, ask(|ask| &ask.of), None)}
            {select_field("healthy", "Healthy window", healthy, ask(|ask| &ask.healthy))}
            <button type="submit">"Show"</button>
            <details open=page.with_untracked(|page| !page.ask.client.is_empty())>
                <summary>"Client latency"</summary>
                {choice_field("client", "Incident", clients, ask(|ask| &ask.client), Some("none"))}
                {choice_field("client_healthy", "Healthy, if another reading", clients, ask(|ask| &ask.client_healthy), Some("the same"))}
            </details>
        </form>
    }
    .into_any()
}

fn broker_options(page: &QueueMapPage) -> Vec<(String, String)> {
    let is_silent =
        |broker: &String| page.map.as_ref().is_some_and(|map| map.silent.contains(broker));
    let words = |broker: &String| {
        if is_silent(broker) { format!("{broker}, did not report") } else { broker.clone() }
    };
    let brokers = page.brokers.iter().map(|broker| (broker.clone(), words(broker)));
    std::iter::once((String::new(), "the worst".to_owned())).chain(brokers).collect()
}

/// The form that asks the source of an own stream.
fn take_form(streams: ViewFn) -> AnyView {
    let take = Sending::to::<TakeQueueMap>();
    Effect::new(move |_| {
        if let Some(query) = take.value.get().and_then(|taken| build_map_query(&taken.ok()?)) {
            // A full page load, like the form that selects the windows. If it fails, the status line still names the new evidence.
            let _ = location().set_search(&query);
        }
    });
    let said = move || take.value.get().and_then(Result::ok).map(|taken| taken.said.join(" "));
    let request = |(place, name): (usize, &'static str)| {
        view! { <label class="plain"><input type="checkbox" name="requests[]" value=name checked={place < REQUESTS.len()}/> " " {name}</label> }
    };
    let requests =
        REQUESTS.into_iter().chain(MORE_REQUESTS).enumerate().map(request).collect_view();
    let text = |name: &'static str, words: &'static str, hint: &'static str, required: bool| {
        view! { <label>{words} " " <input type="text" name=name placeholder=hint required=required autocomplete="off"/></label> }
    };
    view! {
        <CommandForm action=take name="take-queue-map">
            <p class="choose">
                <label>"Stream " <select name="stream">{streams.run()}</select></label>
                {text("from", "Incident from", "2026-09-10 13:30", true)}
                {text("to", "to", "2026-09-10 14:00", true)}
                {text("healthy_from", "Healthy from", "same workload", false)}
                {text("healthy_to", "to", "same length", false)}
                {text("only", "Only series with", "cluster=\"prod\"", false)}
                <button type="submit">"Read both windows"</button>
            </p>
            <div class="requests" role="group" aria-label="Requests to read">{requests}</div>
            <p class="meta">
                "Inquest checks which known metrics the source has. For the healthy window, take the same weekday and hour with the same workload."
            </p>
            <p class="meta saved" role="status">{said}</p>
        </CommandForm>
    }
    .into_any()
}

/// The query string that shows a new reading. `None` if a window was refused, so that the reason stays on screen.
fn build_map_query(taken: &QueueMapSubmission) -> Option<String> {
    match (taken.of?, taken.healthy) {
        (incident, Some(healthy)) => Some(format!("of={incident}&healthy={healthy}")),
        (incident, None) => (taken.said.len() == 1).then(|| format!("of={incident}")),
    }
}

/// The exporter's rules for what the map lacks; without a map, for all that one is made of.
fn rules_to_add(page: &QueueMapPage) -> AnyView {
    let rules =
        page.map.as_ref().map_or_else(|| EXPORTER_RULES.join("\n"), |map| map.export.join("\n"));
    if rules.is_empty() {
        return ().into_any();
    }
    view! {
        <details class="sect">
            <summary>"Exporter rules for the missing metrics"</summary>
            <p class="meta">
                "For the JMX exporter, above any broader rule."
            </p>
            <pre class="scroll" tabindex="0">
                <code>{rules}</code>
            </pre>
        </details>
    }
    .into_any()
}
