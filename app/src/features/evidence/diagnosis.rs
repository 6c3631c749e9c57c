//! "Why is this empty?" and its answer.

use super::details::{find_run, render_query};
use crate::api::results::DiagnoseEmpty;
use crate::features::query::prepared::PreparedQuery;
use crate::features::query::refusal::describe_range;
use crate::ui::chip::id_chip;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::{Icon, icon};
use crate::ui::item::context::{can_write, scope_form_name};
use crate::ui::list::CollectView;
use crate::ui::query_fields::Fields;
use crate::ui::reactive::Show;
use crate::ui::status::{Tone, notice};
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use evidence::query::Query;
use ledger::id::EvidenceId;
use ledger::model::linked_runs::{Diagnosis, RunLink};
use leptos::prelude::*;
use service_types::results::{ResultLinks, can_diagnose};
use views::evidence::EvidencePage;

#[component]
pub(super) fn EmptyResult(record: Memo<EvidencePage>, links: Signal<ResultLinks>) -> impl IntoView {
    let (context, id) = (expect_context::<StreamContext>(), record.read_untracked().id);
    let is_probe = matches!(links.read_untracked().link, Some(RunLink::ProbeOf(_)));
    let can_run = Memo::new(move |_| {
        is_empty(&record.read()) && !is_probe && can_write() && context.can_query()
    });
    let diagnosis = Memo::new(move |_| links.read().diagnosis.clone());
    let verdict = move || Some(render_verdict(&diagnosis.get()?));
    let correction = move || {
        let query = diagnosis.get()?.correction?;
        Some(render_run_button(&record.read_untracked(), &query))
    };
    let is_repeat = Signal::derive(move || diagnosis.read().is_some());
    view! {
        <Show when=move || can_run.get() || is_repeat.get()>
            <div class="diagnosis" role="group" aria-label="Diagnosis">
                <div class="stack tight" role="status">{verdict}</div>
                <Show when=move || can_run.get()>
                    <div class="cluster">{correction} <DiagnoseButton id is_repeat/></div>
                </Show>
            </div>
        </Show>
    }
}

#[component]
fn DiagnoseButton(id: EvidenceId, is_repeat: Signal<bool>) -> impl IntoView {
    let action = Submission::to::<DiagnoseEmpty>();
    let label = move || match (action.pending.get(), is_repeat.get()) {
        (true, _) => "Checking…",
        (false, true) => "Check again",
        (false, false) => "Why is this empty?",
    };
    view! {
        <CommandForm action name=scope_form_name("why", id.into()) answers_here=true>
            {hidden("evidence", id)}
            <button class="button" class:quiet=is_repeat>{icon(Icon::Search)} {label}</button>
        </CommandForm>
    }
}

fn is_empty(record: &EvidencePage) -> bool {
    let Some(run) = find_run(record) else { return false };
    run.answer.as_ref().is_some_and(|answer| can_diagnose(&run.query, &answer.summary))
}

fn render_verdict(diagnosis: &Diagnosis) -> AnyView {
    let tone = match diagnosis.cause.as_str() {
        "unknown" => Tone::Unknown,
        "no_fault" => Tone::Info,
        _ => Tone::Warning,
    };
    let (title, text) =
        (format!("{}. ", diagnosis.title), render_code_spans(&diagnosis.explanation));
    let probes = diagnosis.probes.iter().map(|id| (" ", id_chip(*id))).collect_view();
    let correction = diagnosis.correction.as_ref().map(|query| {
        let caption = format!("Suggested query: {}", describe_range(query));
        view! { <p class="meta">{caption}</p> {render_query(query)} }
    });
    (notice(tone, view! { <b>{title}</b> {text} {probes} }), correction).into_any()
}

/// The text quotes values from the source, so it is not rendered as Markdown.
fn render_code_spans(text: &str) -> Vec<AnyView> {
    let parts = text.split('`').map(str::to_owned).zip([false, true].into_iter().cycle());
    let render = |(part, is_code): (String, bool)| {
        if is_code { view! { <code>{part}</code> }.into_any() } else { part.into_any() }
    };
    parts.map(render).collect()
}

fn render_run_button(record: &EvidencePage, query: &Query) -> AnyView {
    let (name, stream) = (scope_form_name("fix", record.id.into()), record.stream.key.clone());
    let question = record.question.as_ref().map(|(id, _)| *id);
    let question = question.filter(|id| record.open.iter().any(|row| row.id == *id));
    let query = Fields::of(query);
    view! {
        <PreparedQuery name stream query question>
            <button class="button">{icon(Icon::Play)} "Run suggested query"</button>
        </PreparedQuery>
    }
    .into_any()
}
