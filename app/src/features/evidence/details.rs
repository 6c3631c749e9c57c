//! The provenance of a piece of evidence.

use crate::features::query::refusal::describe_range;
use crate::format::millis;
use crate::ui::chip::id_chip;
use crate::ui::count::{grouped, grouped_len};
use crate::ui::external_link::external_link;
use crate::ui::item::details::{Properties, stream_link};
use evidence::query::connector::FieldName;
use evidence::query::{Query, QuerySpec};
use ledger::model::calculations::list_inputs;
use ledger::model::event::Material;
use ledger::model::simulated::label_origin;
use ledger::text::one_line;
use leptos::prelude::*;
use views::evidence::{EvidenceBody, EvidencePage, RunView};

const MAX_UNFOLDED_CHARS: usize = 300;
const MAX_UNFOLDED_LINES: usize = 5;
const MAX_QUESTION_CHARS: usize = 160;

pub(crate) fn find_run(record: &EvidencePage) -> Option<&RunView> {
    match &record.body {
        EvidenceBody::Run(run) => Some(run),
        EvidenceBody::Material { .. } => None,
    }
}

/// The query text, folded if it is long.
pub(super) fn render_query(query: &Query) -> AnyView {
    let text = query.ask.entered_text().into_owned();
    let length = text.chars().count();
    if length <= MAX_UNFOLDED_CHARS && text.lines().count() <= MAX_UNFOLDED_LINES {
        return view! { <pre class="code">{text}</pre> }.into_any();
    }
    let summary = format!("Show query ({} characters)", grouped_len(length));
    view! {
        <details><summary class="link">{summary}</summary> <pre class="code">{text}</pre></details>
    }
    .into_any()
}

pub(crate) fn render_provenance(record: &EvidencePage, is_simulated: bool) -> AnyView {
    let (mut list, mut more) = (Properties::default(), Properties::default());
    list.add_view("Stream", stream_link(&record.stream));
    if let Some((id, text)) = &record.question {
        list.add_view("Question", (one_line(&text.0, MAX_QUESTION_CHARS), " ", id_chip(*id)));
    }
    match &record.body {
        EvidenceBody::Run(run) => {
            list_run(&mut list, run, is_simulated);
            list_request(&mut more, run);
        }
        EvidenceBody::Material { material, .. } => list_material(&mut list, material),
    }
    list.add("Added by", record.recorded.by.name.as_str());
    more.add_time("Added", record.recorded.at);
    if record.place.of > 1 {
        list.add("Attempt", format!("{} of {}", record.place.number, record.place.of));
    }
    if let Some(reason) = &record.no_known_event {
        list.add("No control", reason.0.as_str());
    }
    if let Some(raw) = &record.raw {
        let state = if raw.cut { "truncated" } else { "stored unchanged" };
        list.add("Raw data", format!("{} bytes, {state}", grouped(raw.size_bytes)));
        more.add("Media type", raw.media_type.as_str());
        more.add("Salted digest", raw.digest.as_str());
    }
    view! {
        {list.render()}
        <details><summary class="link">"More details"</summary> {more.render()}</details>
    }
    .into_any()
}

fn list_run(list: &mut Properties, run: &RunView, is_simulated: bool) {
    let is_replayed = run.answer.as_ref().is_some_and(|answer| answer.replayed.is_some());
    let source = label_origin(&run.source, is_simulated);
    list.add("Source", if is_replayed { format!("{source} (recorded data)") } else { source });
    if !run.query.ask.is_timeless() {
        list.add("Time range", describe_range(&run.query));
    }
    let inputs = list_inputs(&run.query.ask);
    if !inputs.is_empty() {
        let chips: Vec<_> = inputs.into_iter().map(|id| (id_chip(id), " ")).collect();
        list.add_view("Inputs", chips);
    }
    if let Some(statement) = run.query.ask.statement() {
        for name in FieldName::ALL {
            list.add(&name.as_str().replace('_', " "), statement.field(name).unwrap_or_default());
        }
    }
    if let Some(time_field) = run.query.ask.time_field() {
        let unfiltered = "None, so the time range was not applied";
        list.add("Time field", if time_field.is_empty() { unfiltered } else { time_field });
    }
    if let Some(answer) = &run.answer {
        let took = millis(u32::try_from(answer.took_us.max(0) / 1_000).unwrap_or(u32::MAX));
        list.add("Ran", format!("{} UTC ({took})", answer.executed_at.day_time()));
    }
    if let Some((at, ..)) = run.ended {
        list.add_time("Ended", at);
    }
    if let Some(id) = run.rerun_of {
        list.add_view("Rerun of", id_chip(id));
    }
}

fn list_request(list: &mut Properties, run: &RunView) {
    list.add("Language", run.query.ask.language_name());
    if let QuerySpec::QueryString { size, .. } = &run.query.ask {
        list.add("Line limit", size.to_string());
    }
    list.add("Limits", run.policy.as_str());
    let Some(answer) = &run.answer else { return };
    list.add("Result", answer.summary.sentence.as_str());
    list.add("HTTP status", answer.status.map(|status| status.to_string()).unwrap_or_default());
    list.add("Version", answer.source_build.clone().unwrap_or_default());
    list.add("Parser version", answer.summary.reader.to_string());
    if let Some(replayed) = &answer.replayed {
        list.add(
            "Recording",
            format!("{}, {} UTC", replayed.source_build, replayed.recorded_at.day_time()),
        );
    }
}

pub(super) fn list_material(list: &mut Properties, material: &Material) {
    match material {
        Material::File { name } => list.add("File", name),
        Material::Paste => list.add("Type", "Pasted text"),
        Material::Picture { shows } => list.add("Image", shows),
        Material::Link { url, .. } => {
            list.add_view("URL", external_link(url.clone(), url.clone()));
        }
        Material::Code { repository, commit, path, lines } => {
            list.add("Repository", repository);
            list.add("Commit", commit);
            let lines = lines.map(|(first, last)| {
                if first == last { format!(":{first}") } else { format!(":{first}-{last}") }
            });
            list.add("Path", format!("{path}{}", lines.unwrap_or_default()));
        }
        Material::Statement { who, said_at: stated_at, first_hand } => {
            list.add(
                "Said by",
                format!("{who} ({}-hand)", if *first_hand { "first" } else { "second" }),
            );
            list.add_time("Said at", *stated_at);
        }
    }
}
