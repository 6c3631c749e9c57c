//! The form that runs a query.

use super::added::AddedQueries;
use super::added_fields::{render_add_button, render_boxes};
use super::browse::BrowseMenu;
use super::builder::render_builder;
use super::form::{QueryControls, QueryText, Syntax};
use super::metric_browser::MetricBrowser;
use super::options::{EditorOptions, render_instant};
use super::paste::QueryImport;
use super::purpose::Purpose;
use super::refusal::NotSent;
use super::requested::{LinkedRun, take_run_request};
use super::rerun::Reruns;
use super::sending::prepare_sending;
use super::warnings::EditorWarnings;
use crate::api::write::RunQuery;
use crate::glue;
use crate::live::Live;
use crate::ui::dom::discard_typed;
use crate::ui::draft::scope_to_account;
use crate::ui::error::FormError;
use crate::ui::field::hidden;
use crate::ui::form::{CommandSeed, command_id, count_successes, form_error};
use crate::ui::form_base::render_redaction_count;
use crate::ui::outcome::OutcomeBadge;
use crate::ui::query_fields::{Draft, Fields, format_field_time};
use crate::ui::reactive::{Show, effect};
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use crate::ui::time::{use_clock, use_time_context};
use evidence::query::connector::Language;
use evidence::time::{Micros, Window};
use ledger::id::{QuestionId, Slug};
use leptos::ev::SubmitEvent;
use leptos::html;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use service_types::plan::plan_query;
use service_types::records::{RunStarted, SourceDescription};
use views::describe_result;

pub(super) const FORM_ID: &str = "run";

/// The default time ranges for work on a question.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NamedWindows {
    /// The onset, and the end if the incident is closed.
    pub incident: Option<(Micros, Option<Micros>)>,
    /// Takes precedence over `incident`.
    pub question: Option<Window>,
}

#[component]
pub(crate) fn QueryEditor(
    source: Memo<SourceDescription>,
    draft: Draft,
    purpose: Purpose,
    #[prop(into)] windows: Signal<NamedWindows>,
    /// Called once the server has recorded a query.
    on_sent: Callback<Fields>,
    /// Further tools.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let (slug, stream) =
        (expect_context::<Slug>(), expect_context::<StreamContext>().stream.get_value());
    let descriptor = source.read_untracked().descriptor().clone();
    let is_tool_call = descriptor.has_tools();
    let language = Memo::new(move |_| descriptor.find_language(&draft.language.get()).cloned());
    let run = Submission::to::<RunQuery>();
    let (form, run_button) = (NodeRef::<html::Form>::new(), NodeRef::<html::Button>::new());
    let (prediction, hypothesis) = (RwSignal::new(String::new()), RwSignal::new(String::new()));
    let question = Signal::derive(move || purpose.find_question(&draft.text.get()));
    let successes = count_successes(run);
    let command = use_command_id(move || {
        (draft.fields(), question.get(), prediction.get(), hypothesis.get(), successes.get())
    });
    let has_only_metrics =
        source.read_untracked().descriptor().languages.iter().all(Language::has_step);
    let added = use_context::<AddedQueries>().filter(|_| has_only_metrics && !is_tool_call);
    follow_question(draft, purpose.offered, windows);
    run_if_requested(run, draft, question);
    save_unsent_input(form, format!("inquest:form:{slug}:run-{stream}"), successes);
    let on_range = use_context::<Reruns>().map(|reruns| reruns.connect(draft));
    effect(move |_| {
        if successes.get() > 0 {
            if let Some(Ok(RunStarted::InLine { evidence, .. })) = run.value.get_untracked() {
                purpose.note_run(draft.text.get_untracked(), evidence);
                prediction.set(String::new());
            }
            if !added.is_some_and(AddedQueries::has_queries) {
                untrack(|| on_sent.run(draft.fields()));
            }
        }
    });
    if let Some(added) = added {
        added.send_after(run, draft, question, on_sent);
    }

    let is_importing = RwSignal::new(use_query_map().read_untracked().get_str("paste").is_some());
    let on_read = Callback::new(move |()| {
        let _ = run_button.get_untracked().map(|button| button.focus());
    });
    let is_browsing = RwSignal::new(false);
    let syntax = follow_syntax(language, draft, format!("/i/{slug}/s/{stream}/help"));
    let text = render_text(language, draft, syntax);
    let added_boxes = added.map(|added| render_boxes(added, source, draft, syntax));
    let builder = move || language.get().map(|language| render_builder(language, draft));
    let range = if is_tool_call { None } else { Some(draft) };
    let plan = if is_tool_call {
        render_call_syntax()
    } else {
        view! { <PlanPreview source language draft prediction/> }.into_any()
    };
    let busy = move || run.pending.get().then_some("true");
    let submit = move |event: SubmitEvent| run.submit(&event);
    let instant = move || language.get().filter(Language::has_step).map(|_| render_instant(draft));
    let beside_range = Some(instant.into_any());
    view! {
        <Show when=move || is_importing.get()><QueryImport draft source on_read/></Show>
        <div class="card query-form">
            <form
                id=FORM_ID
                aria-label="Query editor"
                method="post"
                action=run.url
                aria-busy=busy
                node_ref=form
                on:submit=submit
            >
                {hidden("slug", &slug)}
                {hidden("stream", &stream)}
                <input type="hidden" name="command_id" value=command/>
                {render_redaction_count()}
                {purpose.render(draft.text)}
                <QueryControls text range beside_range on_range run_button added_boxes>
                    <EditorOptions source language draft prediction hypothesis/>
                    <BrowseMenu source shows_metrics=is_browsing shows_import=is_importing/>
                    {added.map(render_add_button)} {builder} {children.map(|children| children())}
                </QueryControls>
                {plan}
                <EditorWarnings source draft/>
                <FormError error=form_error(run)/>
            </form>
        </div>
        <Show when=move || is_browsing.get()><MetricBrowser draft/></Show>
        <RunStatus run draft question/>
    }
}

/// A command ID that changes with `input`, so that only an unchanged retry counts as a repeat.
pub(super) fn use_command_id<T: PartialEq + Send + Sync + 'static>(
    input: impl Fn() -> T + Send + Sync + 'static,
) -> Signal<String> {
    let seed = use_context::<CommandSeed>().map(|seed| seed.0).unwrap_or_default();
    let input = Memo::new(move |_| input());
    let version = RwSignal::new(0);
    effect(move |_| {
        input.with(|_| ());
        // The time keeps a rebuilt editor from reusing the IDs of its predecessor.
        version.update(|version| *version = glue::now_us().unsigned_abs().max(*version + 1));
    });
    Signal::derive(move || command_id(&seed, "run", version.get()).0)
}

/// Runs the query that a link has put into the form, if its click asked for that.
fn run_if_requested(
    run: Submission<RunStarted>,
    draft: Draft,
    question: Signal<Option<QuestionId>>,
) {
    let send = prepare_sending(run, "link");
    let linked_run = use_context::<LinkedRun>();
    effect(move |_| {
        let fields = draft.fields();
        if take_run_request(&fields.text) {
            send.run((fields, question.get_untracked()));
            if let Some(linked_run) = linked_run {
                linked_run.wait_for(run);
            }
        }
    });
}

pub(super) fn save_unsent_input(form: NodeRef<html::Form>, key: String, successes: Memo<usize>) {
    let key = scope_to_account(&key);
    effect(move |_| match (form.get(), successes.get()) {
        (Some(form), 0) => glue::keep_typed(&form, &key),
        (Some(form), _) => discard_typed(&form),
        (None, _) => {}
    });
}

/// Starts with the question's time range, and switches when another question has its own.
pub(crate) fn follow_question(
    draft: Draft,
    question: Signal<Option<QuestionId>>,
    windows: Signal<NamedWindows>,
) {
    let apply = move |range: Option<(Micros, Option<Micros>)>| {
        if let Some((start, end)) = range {
            draft.put_window(
                format_field_time(start),
                end.map_or_else(|| "now".to_owned(), format_field_time),
            );
        }
    };
    let range =
        Memo::new(move |_| windows.get().question.map(|window| (window.start, Some(window.end))));
    let Fields { from, to, .. } = untrack(|| draft.fields());
    if question.get_untracked().is_some() && from.is_empty() && to.is_empty() {
        apply(range.get_untracked().or(windows.get_untracked().incident));
    }
    Effect::watch(move || range.get(), move |range, _, _| apply(*range), false);
}

fn follow_syntax(
    language: Memo<Option<Language>>,
    draft: Draft,
    help_url: String,
) -> Signal<Syntax> {
    let syntax = Memo::new(move |_| {
        let language = language.get();
        let name = match language.as_ref().and_then(|language| language.completion) {
            Some(completion) => completion.as_str().to_owned(),
            None => draft.language.get().replace("dsl", "json"),
        };
        let templates = language.iter().flat_map(|language| &language.templates);
        let commands = templates.filter_map(|template| template.pattern.split(' ').next());
        Syntax {
            language: name,
            help_url: Some(help_url.clone()),
            commands: Some(commands.collect::<Vec<_>>().join(" ")),
            suggestions: None,
        }
    });
    syntax.into()
}

fn render_text(language: Memo<Option<Language>>, draft: Draft, syntax: Signal<Syntax>) -> AnyView {
    let placeholder = Signal::derive(move || {
        language.get().map(|language| format!("e.g. {}", language.example)).unwrap_or_default()
    });
    view! { <QueryText text=draft.text syntax placeholder required=true described_by="plan"/> }
        .into_any()
}

/// Takes the place of the time range, which a tool's call does not have.
fn render_call_syntax() -> AnyView {
    view! {
        {hidden("from", "")} {hidden("to", "")}
        <p class="meta query-plan" id="plan">"The tool's name, then its arguments as a JSON object."</p>
    }
    .into_any()
}

/// The absolute time range and step that would be sent, and the prediction.
#[component]
fn PlanPreview(
    source: Memo<SourceDescription>,
    language: Memo<Option<Language>>,
    draft: Draft,
    prediction: RwSignal<String>,
) -> impl IntoView {
    let (clock, times) = (use_clock(), use_time_context());
    let preview = Memo::new(move |_| {
        let subject = language.get().map(|own| own.range_subject).filter(|own| !own.is_empty());
        let Fields { language, from, to, step, .. } = draft.fields();
        plan_query(&language, &from, &to, &step, &times(clock.get()), source.read().max_points)
            .map(|plan| plan.keep_peaks(&from, &source.read()))
            .map(|plan| match subject {
                Some(subject) => format!("{subject} covers {}.", plan.window.text()),
                None => plan.sentence(),
            })
            .map_err(|error| format!("Cannot run: {error}."))
    });
    let expected = move || {
        let text = prediction.get();
        (!text.is_empty()).then(|| format!(" · Expected result: {text}"))
    };
    view! {
        <p class="meta query-plan" class:danger=move || preview.read().is_err() id="plan">
            {move || preview.get().unwrap_or_else(|error| error)} {expected}
        </p>
    }
}

/// Shows a refusal, and announces the outcome to screen readers.
#[component]
pub(super) fn RunStatus(
    run: Submission<RunStarted>,
    draft: Draft,
    question: Signal<Option<QuestionId>>,
) -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    let outcome = move || {
        let RunStarted::InLine { evidence, .. } = run.value.get()?.ok()? else { return None };
        let incident = live.room.get()?;
        let shown = describe_result(&incident.state, incident.state.evidence.get(&evidence)?);
        Some(view! { {format!("{evidence}: ")} <OutcomeBadge shown/> })
    };
    let refusal = move || {
        let RunStarted::NotSent { reason, offers } = run.value.get()?.ok()? else { return None };
        Some(view! { <NotSent reason offers draft question=question.get_untracked()/> })
    };
    view! { <p class="sr-only" role="status">{outcome}</p> {refusal} }
}
