//! Chooses between the log explorer and the query editor, and restores the last search.

use super::shown_query::render_difference;
use crate::api::codec::from_json;
use crate::api::explore::ScopeOffer;
use crate::api::streams::StreamData;
use crate::features::charts::time_range::extend_to_now;
use crate::features::logs::{Search, SearchBar, find_any_search, find_search};
use crate::features::query::editor::NamedWindows;
use crate::features::query::examples::Examples;
use crate::features::query::purpose::Purpose;
use crate::features::query::requested::{LinkedRun, take_run_request};
use crate::ui::page::PageContext;
use crate::ui::query_fields::Fields;
use crate::ui::query_string::{find_param, with_param};
use crate::ui::reactive::effect;
use crate::ui::stream_context::StreamContext;
use evidence::query::Query;
use ledger::id::EvidenceId;
use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_location, use_navigate};
use service_types::explore::{LogQuery, LogSearch};
use service_types::records::SourceDescription;
use views::evidence::EvidenceBody;

/// The parameters of a link that is meant for the query editor, unless it also has `explore`.
const EDITOR_PARAMS: [&str; 3] = ["language", "text", "paste"];

/// A recording has the explorer only if it suggests one of the explorer's searches.
pub(super) fn has_explorer(source: &SourceDescription, examples: &[Query]) -> bool {
    source.descriptor().find_language("dsl").is_some()
        && (!source.recording || examples.iter().any(|query| find_search(query).is_some()))
}

#[derive(Clone, Copy)]
pub(super) struct Explorer {
    /// False while the user works in the query editor.
    pub(super) is_chosen: Memo<bool>,
    search: Search,
    expanded: Memo<Option<ExpandedSearch>>,
    last_editor_fields: StoredValue<Option<Fields>>,
}

impl Explorer {
    pub(super) fn new(
        page: PageContext,
        data: Memo<StreamData>,
        is_recording: bool,
        purpose: Purpose,
        linked_run: LinkedRun,
        scope: ScopeOffer,
    ) -> Self {
        let expanded = Memo::new(move |_| find_expanded_search(&data.read()));
        let history = data.read_untracked().workspace.history.clone();
        let own =
            || history.iter().filter(|row| row.by.by.is_me).filter_map(|row| row.query.as_ref());
        let url = use_location().search;
        let linked = Memo::new(move |_| find_linked_search(&url.read()));
        // Do not extend the range of a result named in the URL, or of a recording, which can answer
        // only its recorded range.
        let extend = move |from: &str, to: &mut String| {
            if !is_recording && find_param(&url.read_untracked(), "e").is_none() {
                extend_to_now(page, from, to);
            }
        };
        let resume = move |mut query: LogQuery| {
            extend(&query.from, &mut query.to);
            query
        };
        let last = linked
            .get_untracked()
            .or_else(|| expanded.get_untracked().map(|shown| resume(shown.query)))
            .or_else(|| own().find_map(find_any_search).map(resume));
        let search = Search::new(last.unwrap_or_default())
            .with_purpose(purpose)
            .offering_scope(scope.is_offered);
        let is_scoped = (linked.get_untracked())
            .map(|query| is_link_scoped(&url.read_untracked(), &query, &scope))
            .or_else(|| expanded.get_untracked().map(|shown| shown.is_scoped))
            .or_else(|| {
                let resumed = own().find(|query| find_any_search(query).is_some());
                resumed.map(|query| query.ask.is_scoped_exploration())
            });
        search.is_scoped.set(is_scoped.unwrap_or(scope.is_offered));
        provide_context(search);
        let opening_text = search.typed_text().get_untracked();
        effect(move |previous_text: Option<String>| {
            let Some(shown) = expanded.get() else {
                return previous_text.unwrap_or_else(|| opening_text.clone());
            };
            let text = shown.query.search.text.clone();
            if let Some(previous) = previous_text {
                search.follow(shown.id, resume(shown.query), shown.is_scoped, &previous);
            }
            text
        });
        let stream = expect_context::<StreamContext>();
        effect(move |has_run: Option<()>| {
            let Some(query) = linked.get() else { return };
            if take_run_request(&query.search.text) && untrack(|| stream.can_query()) {
                search.is_scoped.set(is_link_scoped(&url.get_untracked(), &query, &scope));
                // When the page opens, the bar has the search already, and a default time range.
                untrack(|| if has_run.is_some() { search.start(query) } else { search.submit() });
                linked_run.wait_for(search.submission());
            }
        });
        link_after_search(search);

        let last_typed =
            own().next().filter(|query| query.ask.exploration().is_none()).map(Fields::of);
        let mut last_typed =
            last_typed.filter(|fields| ["dsl", "esql"].contains(&fields.language.as_str()));
        if let Some(fields) = &mut last_typed {
            extend(&fields.from, &mut fields.to);
        }
        let is_default = last_typed.is_none();
        let is_chosen = Memo::new(move |previous: Option<&bool>| {
            let has = |name: &str| find_param(&url.read(), name).is_some();
            // The choice stays while the URL catches up with a new result.
            is_named_result_a_search(&data.read(), &url.read())
                .or(previous.copied().filter(|_| has("e")))
                .unwrap_or_else(|| {
                    has("explore") || (is_default && !EDITOR_PARAMS.into_iter().any(has))
                })
        });
        Self { is_chosen, search, expanded, last_editor_fields: StoredValue::new(last_typed) }
    }

    /// The user's last query, if it was in a language that only the editor has.
    pub(super) fn last_editor_fields(self) -> Option<Fields> {
        self.last_editor_fields.get_value()
    }

    pub(super) fn render_bar(
        self,
        source: Memo<SourceDescription>,
        windows: Signal<NamedWindows>,
        examples: Vec<Query>,
    ) -> AnyView {
        let Self { search, expanded, .. } = self;
        let shown_text = Signal::derive(move || Some(expanded.get()?.query.search.text));
        let on_use = Callback::new(move |()| {
            if let Some(shown) = expanded.get_untracked() {
                search.put(shown.query);
                search.is_scoped.set(shown.is_scoped);
            }
        });
        let on_run = Callback::new(move |query: Query| {
            if let Some(query) = find_search(&query) {
                search.start(query);
            }
        });
        view! {
            <SearchBar search source windows/>
            <Examples queries=examples on_run/>
            {render_difference(shown_text, search.typed_text(), on_use)}
        }
        .into_any()
    }

    pub(super) fn render_link() -> AnyView {
        view! { <a class="button quiet" href="?explore=1">"Log explorer"</a> }.into_any()
    }
}

/// The search in a link to the explorer. It is KQL without filters, unless `search` has its settings.
fn find_linked_search(url: &str) -> Option<LogQuery> {
    find_param(url, "explore")?;
    let Fields { text, from, to, .. } = Fields::from_params(|name| find_param(url, name));
    let settings = match find_param(url, "search") {
        Some(json) => from_json(&json).ok()?,
        None => LogSearch::default(),
    };
    let search = LogSearch { text, ..settings };
    (!search.text.is_empty()).then_some(LogQuery { search, from, to })
}

/// Whether a link asks for the incident's scope, or for that of the scan which gave its lead.
fn is_link_scoped(url: &str, query: &LogQuery, scope: &ScopeOffer) -> bool {
    let mut unscoped_ends =
        scope.unscoped_windows.iter().map(|window| Fields::of_window(*window).to);
    match find_param(url, "scope").as_deref() {
        Some("incident") => scope.is_offered,
        Some("scan") => scope.is_offered && unscoped_ends.all(|end| end != query.to),
        _ => false,
    }
}

/// Points the URL at the new result, so that the page can be reloaded and shared.
fn link_after_search(search: Search) {
    let (url, navigate) = (use_location().search, use_navigate());
    effect(move |_| {
        let Some(evidence) = search.started() else { return };
        let url = url.get_untracked();
        let is_current = |pair: &&str| {
            !["language", "text", "from", "to", "search", "scope", "q", "recorded"]
                .contains(&pair.split('=').next().unwrap_or_default())
        };
        let kept: Vec<_> = url.split('&').filter(is_current).collect();
        let new = with_param(&kept.join("&"), "e", &evidence.to_string());
        // Navigating loads the page's data again, which only a linked result, search or question needs.
        let is_set = |name: &str| find_param(&url, name).is_some_and(|value| !value.is_empty());
        if is_set("e") || is_set("text") || is_set("q") || is_set("recorded") {
            navigate(&new, NavigateOptions { replace: true, scroll: false, ..Default::default() });
        } else if let Ok(history) = window().history() {
            let state = history.state().unwrap_or_default();
            let _ = history.replace_state_with_url(&state, "", Some(&new));
        }
    });
}

#[derive(Clone, PartialEq)]
struct ExpandedSearch {
    id: EvidenceId,
    query: LogQuery,
    is_scoped: bool,
}

/// `None` unless the URL names the expanded result, and either the explorer or the editor can
/// repeat its query.
fn is_named_result_a_search(data: &StreamData, url: &str) -> Option<bool> {
    let (record, _) = data.expanded.as_ref()?;
    let EvidenceBody::Run(run) = &record.body else { return None };
    let is_search = find_search(&run.query).is_some();
    let is_named = find_param(url, "e") == Some(record.id.to_string());
    (is_named && (is_search || run.query.ask.exploration().is_none())).then_some(is_search)
}

fn find_expanded_search(data: &StreamData) -> Option<ExpandedSearch> {
    let (record, _) = data.expanded.as_ref()?;
    let EvidenceBody::Run(run) = &record.body else { return None };
    let is_scoped = run.query.ask.is_scoped_exploration();
    Some(ExpandedSearch { id: record.id, query: find_search(&run.query)?, is_scoped })
}
