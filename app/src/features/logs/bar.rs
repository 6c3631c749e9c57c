//! The search bar. Its form also works without JavaScript.

use super::completion::{load_values, render_options, suggest_queries};
use super::filters::FilterRow;
use super::search::{LANGUAGES, Search, find_language};
use super::task::to_json;
use crate::features::query::browse::BrowseMenu;
use crate::features::query::editor::{NamedWindows, follow_question};
use crate::features::query::form::{
    OptionField, OptionsMenu, QueryControls, QueryText, Syntax, render_language_choice,
};
use crate::features::query::refusal::render_reason;
use crate::ui::error::FormError;
use crate::ui::field::hidden;
use crate::ui::form::{CommandSeed, command_id, form_error};
use crate::ui::list::CollectView;
use crate::ui::menu::MenuItem;
use crate::ui::query_fields::{Draft, Fields};
use leptos::ev::SubmitEvent;
use leptos::prelude::*;
use service_types::explore::{LogQuery, Task};
use service_types::records::{RunStarted, SourceDescription};

#[component]
pub(crate) fn SearchBar(
    search: Search,
    source: Memo<SourceDescription>,
    windows: Signal<NamedWindows>,
) -> impl IntoView {
    let (slug, stream) = search.stream.get_value();
    let draft = search.draft;
    if let Some(purpose) = search.purpose {
        follow_question(draft, purpose.offered, windows);
    }
    let seed = use_context::<CommandSeed>().map(|seed| seed.0).unwrap_or_default();
    let input = SearchInput::new(search);
    let text = input.render();
    let busy = move || search.run.pending.get().then_some("true");
    let on_range = search.reruns.map(|reruns| {
        Callback::new(move |()| {
            if untrack(|| reruns.is_allowed()) {
                search.submit_refined();
            }
        })
    });
    view! {
        <div class="card query-form log-search" role="search">
            <form method="post" action=search.run.url aria-busy=busy on:submit=move |event| input.submit(&event)>
                {hidden("slug", slug)}
                {hidden("stream", stream)}
                {hidden("command_id", command_id(&seed, "explore", 0).0)}
                {hidden("filters", to_json(&search.filters.get_untracked()))}
                {hidden("sort", to_json(&search.sort.get_untracked()))}
                {hidden("scoped", search.is_scoped.get_untracked())}
                {search.purpose.map(|purpose| purpose.render(draft.text))}
                <QueryControls text range=draft on_range>
                    <SearchOptions search source/>
                    <BrowseMenu source/>
                </QueryControls>
            </form>
            <FilterRow search/>
            {render_refusal(search)}
        </div>
    }
}

/// The bar of an uploaded log, which has no index and starts with the whole file.
#[component]
pub(super) fn FileBar(search: Search) -> impl IntoView {
    let input = SearchInput::new(search);
    let text = input.render();
    let is_whole = move || search.draft.from.read().is_empty();
    let search_whole_file = move |_| {
        search.start(LogQuery { search: untrack(|| search.query()).search, ..LogQuery::default() })
    };
    view! {
        <div class="card query-form log-search" role="search" aria-label="This log">
            <form on:submit=move |event| input.submit(&event)>
                <QueryControls text>
                    <button type="button" class="button" hidden=is_whole on:click=search_whole_file>"All times"</button>
                </QueryControls>
            </form>
            <FilterRow search/>
        </div>
    }
}

/// Why the last search was not sent.
pub(super) fn render_refusal(search: Search) -> AnyView {
    let refusal = move || {
        let RunStarted::NotSent { reason, .. } = search.run.value.get()?.ok()? else { return None };
        Some(view! { <div class="stack" role="alert">{render_reason("Not sent", reason)}</div> })
    };
    view! { {refusal} <FormError error=form_error(search.run)/> }.into_any()
}

/// The query's text, with its completions.
#[derive(Clone, Copy)]
struct SearchInput {
    search: Search,
    /// Only typing asks for completions, not a search that is restored or has run.
    typed: RwSignal<String>,
}

impl SearchInput {
    fn new(search: Search) -> Self {
        Self { search, typed: RwSignal::default() }
    }

    fn submit(self, event: &SubmitEvent) {
        event.prevent_default();
        self.typed.set(String::new());
        self.search.submit();
    }

    fn render(self) -> AnyView {
        let Self { search, typed } = self;
        let text = search.draft.text;
        let list = search.scope_id("queries");
        let syntax = Signal::stored(Syntax {
            language: "search".to_owned(),
            suggestions: Some(list.clone()),
            ..Syntax::default()
        });
        let placeholder = Signal::stored("Search all lines, e.g. timeout".to_owned());
        let id = search.scope_id("text");
        view! {
            <div on:input=move |_| typed.set(text.get_untracked())>
                <QueryText text syntax placeholder id/>
                {render_options(list, suggest_queries(search, typed.into()))}
            </div>
        }
        .into_any()
    }
}

/// The choice of language and index, and the links to the query editor.
#[component]
fn SearchOptions(search: Search, source: Memo<SourceDescription>) -> impl IntoView {
    let SourceDescription { index, time_field, .. } = source.get_untracked();
    let draft = search.draft;
    let default_index = StoredValue::new(index.clone());
    let summary = Signal::derive(move || {
        let language = find_language(&draft.language.get()).map_or("", |choice| choice.label);
        let typed = draft.index.get();
        let index = if typed.is_empty() { default_index.get_value() } else { typed };
        if index.is_empty() { language.to_owned() } else { format!("{language} · {index}") }
    });
    let is_open = RwSignal::new(false);
    // The request is recorded, so the indices are listed only once the menu is open.
    let task = Signal::derive(move || if is_open.get() { Some(Task::Indices) } else { None });
    let found = load_values(search, task);
    let indices = move || {
        let mut names = found.get();
        names.retain(|name| *name != default_index.get_value());
        names.insert(0, default_index.get_value());
        let choose = |name: String| {
            let label = name.clone();
            MenuItem::action(&label, move || draft.index.set(name.clone())).render()
        };
        names.into_iter().map(choose).collect_view()
    };
    let languages = LANGUAGES.map(|choice| (choice.key.to_owned(), choice.label.to_owned()));
    let languages = render_language_choice(languages.into(), draft.language);
    let editor_links = move || render_editor_links(draft, source);
    view! {
        <OptionsMenu summary is_open>
            {languages}
            <OptionField name="index" label="Index" value=draft.index placeholder=index/>
            <div class="log-indices">{indices}</div>
            <OptionField name="time_field" label="Time field" value=draft.time_field placeholder=time_field/>
            {editor_links}
        </OptionsMenu>
    }
}

/// Links that open the query editor with the bar's index and times.
fn render_editor_links(draft: Draft, source: Memo<SourceDescription>) -> Vec<AnyView> {
    let fields = draft.fields();
    let open_empty = |language: &str| {
        Fields { language: language.to_owned(), text: String::new(), ..fields.clone() }.to_url(None)
    };
    let mut links = vec![MenuItem::link("Write Query DSL", open_empty("dsl"))];
    if source.read().descriptor().find_language("esql").is_some() {
        links.push(MenuItem::link("Write ES|QL", open_empty("esql")));
    }
    links.push(MenuItem::link("Test an expected result", fields.to_url(None)));
    links.into_iter().map(MenuItem::render).collect_view()
}
