//! The query form of an MCP source: a choice of tool, and a field for each of its arguments.
//!
//! The URL's `text` holds the tool or the whole call, so choosing a tool is following a link. The
//! server turns that text into fields, and the fields back into a call.

use super::editor::{
    FORM_ID, NamedWindows, QueryEditor, RunStatus, save_unsent_input, use_command_id,
};
use super::form::QueryControls;
use super::options::EditorOptions;
use super::purpose::Purpose;
use super::tool_fields::render_fields;
use crate::api::tools::{CallTool, TYPED_PARAM, read_tool_form};
use crate::ui::error::FormError;
use crate::ui::field::hidden;
use crate::ui::form::{count_successes, form_error};
use crate::ui::form_base::render_redaction_count;
use crate::ui::list::CollectView;
use crate::ui::query_fields::{Draft, Fields};
use crate::ui::query_string::{find_param, with_param};
use crate::ui::reactive::{For, Show, effect, spawn_local};
use crate::ui::status::{Tone, notice};
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use evidence::query::mcp::LANGUAGE;
use ledger::id::Slug;
use leptos::html;
use leptos::prelude::*;
use leptos_router::hooks::use_location;
use service_types::records::{RunStarted, SourceDescription};
use service_types::tools::ToolForm;

/// The URL parameter that replaces the fields with the call's text.
pub(crate) const AS_TEXT_PARAM: &str = "as_text";

/// The form of the call in the URL. Provided as context.
#[derive(Clone, Copy)]
pub(crate) struct LoadedToolForm {
    /// With the number of its request, which tells equal forms apart.
    current: RwSignal<Option<(u32, ToolForm)>>,
    requests: StoredValue<u32>,
}

impl LoadedToolForm {
    pub(crate) fn new(preloaded: Option<ToolForm>) -> Self {
        let current = RwSignal::new(preloaded.map(|form| (0, form)));
        Self { current, requests: StoredValue::new(0) }
    }

    /// Replaces the form with that of `text`, unless a later request overtakes this one.
    pub(crate) fn load(self, slug: Slug, context: StreamContext, text: String) {
        *self.requests.write_value() += 1;
        let request = self.requests.get_value();
        let response = read_tool_form(slug, context.stream.get_value(), text);
        spawn_local(async move {
            let form = response.await.unwrap_or_else(|error| ToolForm {
                obstacle: Some(error.to_string()),
                ..ToolForm::default()
            });
            if self.requests.try_get_value() == Some(request) {
                self.current.set(Some((request, form)));
            }
        });
    }
}

#[component]
pub(crate) fn ToolEditor(
    source: Memo<SourceDescription>,
    draft: Draft,
    purpose: Purpose,
    windows: Signal<NamedWindows>,
    /// Called once the server has recorded a call.
    on_sent: Callback<Fields>,
) -> impl IntoView {
    let (slug, context) = (expect_context::<Slug>(), expect_context::<StreamContext>());
    let loaded = expect_context::<LoadedToolForm>();
    let current = loaded.current;
    // The page has no form if it was opened before the user could query the stream.
    effect(move |_| {
        if current.read_untracked().is_none() {
            loaded.load(slug.clone(), context, draft.text.get_untracked());
        }
    });
    let search = use_location().search;
    let obstacle = Memo::new(move |_| current.read().as_ref()?.1.obstacle.clone());
    let is_text =
        move || obstacle.read().is_some() || find_param(&search.read(), AS_TEXT_PARAM).is_some();
    let explanation = move || {
        let cause = format!("{}.", crate::format::capitalize(&obstacle.get()?));
        Some(notice(Tone::Warning, view! { <b>"Write the call as text. "</b> {cause} }))
    };
    let fields = move || {
        view! {
            <For each=move || current.get() key=|(request, _)| *request let:loaded>
                <CallForm tool=loaded.1 source draft purpose on_sent/>
            </For>
        }
    };
    view! {
        <div class="stack tight">
            {render_tool_links(current)}
            {explanation}
            <Show when=is_text fallback=fields>
                <QueryEditor source draft purpose windows on_sent/>
            </Show>
        </div>
    }
    .into_any()
}

fn render_tool_links(current: RwSignal<Option<(u32, ToolForm)>>) -> AnyView {
    let search = use_location().search;
    let tools = Memo::new(move |_| {
        current.read().as_ref().map(|(_, form)| form.tools.clone()).unwrap_or_default()
    });
    let render = move |name: String| {
        let tool = StoredValue::new(name.clone());
        let url = move || link_to_call(&search.read(), &tool.get_value());
        let is_current = move || {
            let is_chosen = current.read().as_ref()?.1.chosen == tool.get_value();
            is_chosen.then_some("true")
        };
        view! { <a href=url aria-current=is_current>{name}</a> }
    };
    let links = move || tools.get().into_iter().map(render).collect_view();
    view! { <nav class="segmented tool-choice" aria-label="Tools">{links}</nav> }.into_any()
}

/// Keeps the question and the expanded result.
fn link_to_call(search: &str, text: &str) -> String {
    let is_kept = |pair: &&str| pair.starts_with("q=") || pair.starts_with("e=");
    with_param(&search.split('&').filter(is_kept).collect::<Vec<_>>().join("&"), "text", text)
}

#[component]
fn CallForm(
    tool: ToolForm,
    source: Memo<SourceDescription>,
    draft: Draft,
    purpose: Purpose,
    on_sent: Callback<Fields>,
) -> impl IntoView {
    let ToolForm { chosen, description, mut fields, .. } = tool;
    let slug = expect_context::<Slug>();
    let stream = expect_context::<StreamContext>().stream.get_value();
    let search = use_location().search;
    for (position, field) in fields.iter_mut().enumerate() {
        if let Some(typed) =
            find_param(&search.get_untracked(), &format!("{TYPED_PARAM}{position}"))
        {
            field.value = typed;
        }
    }
    let name = StoredValue::new(chosen.clone());
    let values = RwSignal::new(fields.iter().map(|field| field.value.clone()).collect::<Vec<_>>());
    // Stands in for the query's text, which only the server writes.
    let typed = Signal::derive(move || {
        let text = values.read().join(" ");
        if text.trim().is_empty() { name.get_value() } else { text }
    });
    let run = Submission::to::<CallTool>();
    let form = NodeRef::<html::Form>::new();
    let prediction = RwSignal::new(String::new());
    let hypothesis = RwSignal::new(String::new());
    let question = Signal::derive(move || purpose.find_question(&typed.get()));
    let successes = count_successes(run);
    let command = use_command_id(move || {
        (values.get(), question.get(), prediction.get(), hypothesis.get(), successes.get())
    });
    save_unsent_input(form, format!("inquest:form:{slug}:call-{stream}-{chosen}"), successes);
    effect(move |_| {
        if successes.get() > 0
            && let Some(Ok(RunStarted::InLine { evidence, query })) = run.value.get_untracked()
        {
            purpose.note_run(typed.get_untracked(), evidence);
            prediction.set(String::new());
            let text = query.ask.entered_text().into_owned();
            draft.text.set(text.clone());
            let sent = Fields { language: LANGUAGE.to_owned(), text, ..Fields::default() };
            untrack(|| on_sent.run(sent));
        }
    });

    let language =
        Memo::new(move |_| source.read_untracked().descriptor().find_language(LANGUAGE).cloned());
    let text_url = move || {
        let call = Some(draft.text.get()).filter(|call| !call.is_empty());
        let url = link_to_call(&search.read(), &call.unwrap_or_else(|| name.get_value()));
        format!("{url}&{AS_TEXT_PARAM}=1")
    };
    let error = form_error(run);
    let text = render_fields(fields, values, error);
    let busy = move || run.pending.get().then_some("true");
    view! {
        <div class="card query-form tool-form">
            <form
                id=FORM_ID
                aria-label="Tool call"
                method="post"
                action=run.url
                aria-busy=busy
                node_ref=form
                on:submit=move |event| run.submit(&event)
            >
                {hidden("slug", &slug)}
                {hidden("stream", &stream)}
                {hidden("tool", &chosen)}
                <input type="hidden" name="command_id" value=command/>
                {render_redaction_count()}
                {purpose.render(typed)}
                <p class="tool-description">{description}</p>
                <QueryControls text>
                    <EditorOptions source language draft prediction hypothesis/>
                    <a class="button quiet" href=text_url>"Write as text"</a>
                </QueryControls>
                <FormError error/>
            </form>
        </div>
        <RunStatus run draft question/>
    }
    .into_any()
}
