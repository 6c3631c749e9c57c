//! Dialogs that collect data for the Kafka pages and record their results.

use super::default_ranges::{ComparedRanges, choose_comparison, choose_history};
use crate::api::consumer_groups::QueryConsumerGroups;
use crate::api::leadership::TakeLeadership;
use crate::api::proofs::NoteContradiction;
use crate::api::queue_map::TakeQueueMap;
use crate::api::write::{AddDatedPaste, SaveDraftedFinding};
use crate::features::charts::run_status::{RunStatus, prepare_run, run_status};
use crate::features::charts::time_range::{Range, TimeRangePicker};
use crate::features::findings::form::render_drafted_finding;
use crate::live::Live;
use crate::ui::analysis_links::SETTING_PREFIX;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{Checkbox, SelectField, TextAreaField, TextField, hidden, stream_choices};
use crate::ui::page::PageContext;
use crate::ui::query_string::with_param;
use crate::ui::reactive::effect;
use crate::ui::submission::Submission;
use evidence::telemetry::kafka_requests::{MORE_REQUESTS, REQUESTS};
use kafka::PartitionChoice;
use ledger::id::EvidenceId;
use ledger::rules::kafka_defaults::{KafkaPage, choose_filter, choose_requests};
use leptos::prelude::*;
use service_types::records::QueueMapSubmission;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    match request.name {
        "query-leadership" => Some(query_leadership(request)),
        "query-request-path" => Some(query_request_path(request)),
        "query-consumer-groups" => Some(query_consumer_groups(request)),
        "kafka-import" => import_output(request),
        "kafka-finding" => record_finding(request),
        "kafka-contradiction" => record_contradiction(request),
        _ => None,
    }
}

fn query_leadership(request: &DialogRequest<'_>) -> Dialog {
    let (page, action) = (request.page, prepare_run::<TakeLeadership>());
    let choice = request.param("topics").and_then(PartitionChoice::parse).unwrap_or_default();
    let (topics, subject) = (choice.to_string(), format!("Partitions of {}", choice.describe()));
    let path = format!("leadership{}", with_param("", "topics", &topics));
    on_answer(action, move |id| open_page(page, &format!("{path}&of={id}")));
    let stream = stream_field(request);
    let range = choose_history(page, request.state);
    let filter = choose_filter(request.state, KafkaPage::Leadership);
    let form = view! {
        <DialogForm action name="query-leadership" submit="Run query">
            <p>{subject}</p> {hidden("topics", topics)} {hidden("with_placement", true)}
            {stream} {range_field("Time range", range)} {label_filter(filter)} {run_status(action)}
        </DialogForm>
    };
    Dialog::new("Query leadership", form)
}

fn query_request_path(request: &DialogRequest<'_>) -> Dialog {
    let (page, action) = (request.page, Submission::to::<TakeQueueMap>());
    effect(move |_| {
        if let Some(path) = action.value.get().and_then(|queued| request_path_url(&queued.ok()?)) {
            open_page(page, &path);
        }
    });
    let messages = move || Some(action.value.get()?.ok()?.said.join(" "));
    let chosen = choose_requests(request.state);
    let checkbox = move |name: &'static str| {
        let checked = chosen.iter().any(|request| request == name);
        view! { <Checkbox name="requests[]" label=name value=name checked/> }
    };
    let stream = stream_field(request);
    let ComparedRanges { incident, baseline: (start, end) } = choose_comparison(request);
    let filter = choose_filter(request.state, KafkaPage::RequestPath);
    let form = view! {
        <DialogForm action name="query-request-path" submit="Run query">
            {stream} {range_field("Incident window", incident)}
            <div class="columns">
                <TextField name="healthy_from" label="Baseline start" value=start placeholder="now-25h"/>
                <TextField name="healthy_to" label="Baseline end" value=end placeholder="now-24h"/>
            </div>
            <p class="meta">"Choose a healthy baseline with the same workload."</p>
            {label_filter(filter)}
            <fieldset class="field">
                <legend><b>"Request types"</b></legend>
                <div class="tiles">
                    {REQUESTS.into_iter().chain(MORE_REQUESTS).map(checkbox).collect_view()}
                </div>
            </fieldset>
            <p class="meta" role="status">{messages}</p>
        </DialogForm>
    };
    Dialog::new("Query request path", form)
}

/// `None` if a window was refused, so that the reason stays on screen.
fn request_path_url(queued: &QueueMapSubmission) -> Option<String> {
    match (queued.of?, queued.healthy) {
        (incident, Some(baseline)) => Some(format!("queue-map?of={incident}&healthy={baseline}")),
        (incident, None) => (queued.said.len() == 1).then(|| format!("queue-map?of={incident}")),
    }
}

fn query_consumer_groups(request: &DialogRequest<'_>) -> Dialog {
    let (page, action) = (request.page, prepare_run::<QueryConsumerGroups>());
    on_answer(action, move |id| open_page(page, &format!("consumer-groups?of={id}")));
    let stream = stream_field(request);
    let range = choose_history(page, request.state);
    let filter = choose_filter(request.state, KafkaPage::ConsumerGroups);
    let form = view! {
        <DialogForm action name="query-consumer-groups" submit="Run query">
            {stream} {range_field("Time range", range)} {label_filter(filter)} {run_status(action)}
        </DialogForm>
    };
    Dialog::new("Query consumer groups", form)
}

fn import_output(request: &DialogRequest<'_>) -> Option<Dialog> {
    let (page, action) = (request.page, Submission::to::<AddDatedPaste>());
    let (path, command) = match request.param("page")? {
        "leadership" => ("leadership", "kafka-topics --describe"),
        _ => ("consumer-groups", "kafka-consumer-groups --describe"),
    };
    effect(move |_| {
        if let Some(id) = action.created_id() {
            open_page(page, &format!("{path}?of={id}"));
        }
    });
    let own = page.header.read_untracked().me.owns.first().map(|key| key.0.clone());
    let own = own.unwrap_or_default();
    let form = view! {
        <DialogForm action name="kafka-import" submit="Import">
            {hidden("title", command)}
            <TextAreaField name="text" label=format!("Output of {command}") rows=10 required=true/>
            <TextField name="taken_at" label="Captured at (UTC)" placeholder="Now"/>
            <SelectField name="stream" label="Stream" options=stream_choices(page) value=own/>
        </DialogForm>
    };
    Some(Dialog::new("Import CLI output", form).wide())
}

fn record_finding(request: &DialogRequest<'_>) -> Option<Dialog> {
    let action = Submission::to::<SaveDraftedFinding>();
    let (text, cites) = (request.param("text")?.to_owned(), request.param("evidence")?.to_owned());
    let mut fields = vec![
        hidden("stream", request.param("stream")?),
        hidden("evidence", &cites),
        hidden("analysis", request.param("analysis").unwrap_or_default()),
    ];
    for (name, value) in request.params.clone() {
        if let Some(name) = name.strip_prefix(SETTING_PREFIX) {
            fields.push(hidden(&format!("settings[{name}]"), value));
        }
    }
    let finding = render_drafted_finding(request.state, &text, None);
    let form = view! {
        <DialogForm action name="kafka-finding" submit="Record finding">
            {fields} {finding} <p class="meta">{format!("The finding will cite {cites}.")}</p>
        </DialogForm>
    };
    Some(Dialog::new("Record finding", form))
}

fn record_contradiction(request: &DialogRequest<'_>) -> Option<Dialog> {
    let action = Submission::to::<NoteContradiction>();
    let text = request.param("text")?.to_owned();
    let sides = hidden("sides", request.param("sides")?);
    let form = view! {
        <DialogForm action name="kafka-contradiction" submit="Record contradiction">
            {sides}
            <TextAreaField name="text" label="What disagrees" value=text rows=5 required=true/>
        </DialogForm>
    };
    Some(Dialog::new("Record contradiction", form))
}

/// Selects one of the user's streams, those with metrics first. Hidden if there is only one.
fn stream_field(request: &DialogRequest<'_>) -> AnyView {
    let sources = request.page.sources.get_untracked();
    let own = request.page.header.read_untracked().me.asks.clone();
    let mut streams: Vec<_> =
        request.state.streams.iter().filter(|stream| own.contains(&stream.key)).collect();
    streams.sort_by_key(|stream| {
        let source = sources.iter().find(|source| stream.source.as_ref() == Some(&source.name));
        source.is_none_or(|source| !source.descriptor().has_metrics())
    });
    if let [only] = streams.as_slice() {
        return hidden("stream", &only.key.0);
    }
    let choices =
        streams.iter().map(|stream| (stream.key.0.clone(), stream.name.clone())).collect();
    view! { <SelectField name="stream" label="Stream" options=choices/> }.into_any()
}

pub(super) fn range_field(label: &'static str, (from, to): Range) -> AnyView {
    let (from, to) = (RwSignal::new(from), RwSignal::new(to));
    view! { <div class="field"><b>{label}</b> <TimeRangePicker from to is_suggested=true/></div> }
        .into_any()
}

pub(super) fn label_filter(value: String) -> AnyView {
    let placeholder = "cluster=\"prod\"";
    view! { <TextField name="only" label="Label filter" value placeholder is_query=true/> }
        .into_any()
}

/// Calls `then` with the evidence once a submitted query has ended.
fn on_answer(action: Submission<RunStatus>, then: impl Fn(EvidenceId) + 'static) {
    let live = use_context::<Live>().unwrap_or_default();
    let answered = Memo::new(move |_| {
        let id = action.value.get()?.ok()?.evidence?;
        live.with_displayed(|incident| {
            let state = &incident?.state;
            (state.evidence.contains_key(&id) && !state.is_pending(id)).then_some(id)
        })
    });
    effect(move |_| {
        if let Some(id) = answered.get() {
            then(id);
        }
    });
}

fn open_page(page: PageContext, path: &str) {
    // If the browser refuses, the evidence is still recorded and can be selected on the page.
    let _ = location().set_href(&page.path(path));
}
