//! The search being edited. On a stream page it outlives each result.

use super::task::{Subject, next_command_id, to_json};
use crate::api::codec::from_json;
use crate::api::explore::Explore;
use crate::features::query::purpose::Purpose;
use crate::features::query::rerun::Reruns;
use crate::ui::menu::MenuItem;
use crate::ui::query_fields::{Draft, Fields};
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use evidence::query::Query;
use evidence::time::Window;
use ledger::id::{EvidenceId, Slug, StreamKey};
use leptos::prelude::*;
use server_fn::ServerFn;
use service_types::explore::{
    Baseline, FieldSummary, Filter, Language, LogQuery, LogSearch, Selection, Sort, Task,
};
use service_types::records::RunStarted;

/// A language that the bar offers.
#[derive(Clone, Copy)]
pub(super) struct LanguageChoice {
    language: Language,
    /// Its name in forms and URLs.
    pub(super) key: &'static str,
    pub(super) label: &'static str,
}

pub(super) const LANGUAGES: [LanguageChoice; 2] = [
    LanguageChoice { language: Language::Kql, key: "kql", label: "KQL" },
    LanguageChoice { language: Language::Lucene, key: "lucene", label: "Query string" },
];

pub(super) fn find_language(key: &str) -> Option<LanguageChoice> {
    LANGUAGES.into_iter().find(|choice| choice.key == key)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Tab {
    Lines,
    Patterns,
    Fields,
    Count,
}

/// The filters that a pattern has added to a search, which are shown and removed as one.
#[derive(Clone, Default)]
pub(super) struct OpenPattern {
    pub(super) template: String,
    pub(super) filters: Vec<Filter>,
    /// They limit the search to the time in which the pattern was counted.
    pub(super) bounds: Vec<Filter>,
}

/// The last result that listed lines. Completion draws on it.
#[derive(Clone)]
pub(super) struct ShownLines {
    pub(super) subject: Subject,
    pub(super) fields: Vec<FieldSummary>,
}

/// Provided as context by the stream page.
#[derive(Clone, Copy)]
pub(crate) struct Search {
    /// The text, language, index and times, as they are typed.
    pub(super) draft: Draft,
    pub(super) filters: RwSignal<Vec<Filter>>,
    /// Whether the search is limited to the incident's scope, and whether the bar offers that.
    pub(crate) is_scoped: RwSignal<bool>,
    pub(super) offers_scope: bool,
    /// The pattern that was opened last.
    pub(super) pattern: RwSignal<OpenPattern>,
    pub(super) sort: RwSignal<Sort>,
    pub(super) tab: RwSignal<Tab>,
    /// What the Patterns and Fields tabs compare.
    pub(super) baseline: RwSignal<Baseline>,
    pub(super) selection: RwSignal<Selection>,
    /// The request that records a search.
    pub(super) run: Submission<RunStarted>,
    /// The search in effect, if this searches an uploaded log.
    pub(super) file_query: Option<RwSignal<LogQuery>>,
    pub(super) shown: RwSignal<Option<ShownLines>>,
    /// These two are set for the search of a stream page.
    pub(super) purpose: Option<Purpose>,
    pub(super) reruns: Option<Reruns>,
    pub(super) stream: StoredValue<(Slug, StreamKey)>,
}

impl Search {
    pub(crate) fn new(query: LogQuery) -> Self {
        let stream = expect_context::<StreamContext>().stream.get_value();
        Self {
            draft: Draft::new(to_fields(&query)),
            filters: RwSignal::new(query.search.filters),
            is_scoped: RwSignal::new(false),
            offers_scope: false,
            pattern: RwSignal::default(),
            sort: RwSignal::new(query.search.sort),
            tab: RwSignal::new(Tab::Lines),
            baseline: RwSignal::new(Baseline::Automatic),
            selection: RwSignal::new(Selection::Window(Baseline::Automatic)),
            run: Submission::to::<Explore>(),
            file_query: None,
            shown: RwSignal::new(None),
            purpose: None,
            reruns: None,
            stream: StoredValue::new((expect_context::<Slug>(), stream)),
        }
    }

    pub(crate) fn with_purpose(self, purpose: Purpose) -> Self {
        Self { purpose: Some(purpose), reruns: use_context(), ..self }
    }

    pub(crate) fn offering_scope(self, offers_scope: bool) -> Self {
        Self { offers_scope, ..self }
    }

    pub(super) fn in_file() -> Self {
        let file_query = Some(RwSignal::new(LogQuery::default()));
        Self { file_query, ..Self::new(LogQuery::default()) }
    }

    pub(super) fn is_file(self) -> bool {
        self.file_query.is_some()
    }

    /// An element ID that differs between the page's bar and a file's.
    pub(super) fn scope_id(self, name: &str) -> String {
        format!("{}-{name}", if self.is_file() { "file" } else { "log" })
    }

    pub(super) fn list_fields(self) -> Vec<String> {
        let shown = self.shown.read();
        shown.iter().flat_map(|shown| &shown.fields).map(|field| field.name.clone()).collect()
    }

    pub(crate) fn submission(self) -> Submission<RunStarted> {
        self.run
    }

    /// The evidence that the last search was recorded as.
    pub(crate) fn started(self) -> Option<EvidenceId> {
        let RunStarted::InLine { evidence, .. } = self.run.value.get()?.ok()? else { return None };
        Some(evidence)
    }

    /// Shows the search of a result that was just expanded. After a search from the bar, the bar
    /// keeps its relative times and whatever has been typed since. It also keeps unsent text, which
    /// is any but the `previous` result's.
    pub(crate) fn follow(
        self,
        result: EvidenceId,
        query: LogQuery,
        is_scoped: bool,
        previous: &str,
    ) {
        if self.tab.get_untracked() == Tab::Count {
            self.tab.set(Tab::Lines);
        }
        let typed = self.draft.text.get_untracked();
        let is_unsent = !["", previous.trim(), query.search.text.trim()].contains(&typed.trim());
        let is_own = untrack(|| self.started()) == Some(result) || self.run.pending.get_untracked();
        if !is_own && !is_unsent {
            self.put(query);
            self.is_scoped.set(is_scoped);
            // The bar has left its last search, so Forward must put that one back too.
            self.run.value.set(None);
        }
    }

    /// What the bar shows.
    pub(super) fn query(self) -> LogQuery {
        let Fields { language, text, from, to, index, time_field, .. } = self.draft.fields();
        let language = find_language(&language).map(|choice| choice.language).unwrap_or_default();
        let filters = self.filters.get();
        let sort = self.sort.get();
        LogQuery {
            search: LogSearch { index, time_field, language, text, filters, sort },
            from,
            to,
        }
    }

    pub(crate) fn typed_text(self) -> RwSignal<String> {
        self.draft.text
    }

    pub(crate) fn put(self, query: LogQuery) {
        self.draft.put(to_fields(&query));
        self.filters.set(query.search.filters);
        self.sort.set(query.search.sort);
    }

    /// Shows `query` in the bar, and runs it.
    pub(crate) fn start(self, query: LogQuery) {
        self.put(query.clone());
        match self.file_query {
            Some(applied) => applied.set(query),
            None => self.send(&query, &Task::Lines),
        }
    }

    /// Runs what the bar shows.
    pub(crate) fn submit(self) {
        self.start(untrack(|| self.query()));
    }

    /// Like [`start`](Self::start), for a change of filters, order or range, which Back undoes.
    pub(super) fn refine(self, query: LogQuery) {
        if let Some(reruns) = self.reruns {
            reruns.keep_search();
        }
        self.start(query);
    }

    /// Runs what the bar shows after such a change.
    pub(super) fn submit_refined(self) {
        self.refine(untrack(|| self.query()));
    }

    /// Records the task as new evidence of the stream.
    pub(super) fn send(self, query: &LogQuery, task: &Task) {
        let Fields { language, text, from, to, index, time_field, .. } = to_fields(query);
        let (slug, stream) = self.stream.get_value();
        let question = untrack(|| self.purpose?.find_question(&text));
        let question = question.map(|id| id.to_string()).unwrap_or_default();
        let sent_text = text.clone();
        let note_run = move |started: &RunStarted| {
            // The user may have left the page meanwhile.
            if let (Some(purpose), RunStarted::InLine { evidence, .. }) = (self.purpose, started)
                && !self.stream.is_disposed()
            {
                purpose.note_run(sent_text, *evidence);
            }
        };
        self.run.send_then(
            &[
                ("slug", &slug.0),
                ("command_id", &next_command_id().0),
                ("stream", &stream.0),
                ("task", &to_json(task)),
                ("index", &index),
                ("time_field", &time_field),
                ("language", &language),
                ("text", &text),
                ("filters", &to_json(&query.search.filters)),
                ("sort", &to_json(&query.search.sort)),
                ("from", &from),
                ("to", &to),
                ("question", &question),
                ("scoped", &self.is_scoped.get_untracked().to_string()),
            ],
            note_run,
        );
    }
}

/// The search behind a request of the explorer.
pub(crate) fn find_search(query: &Query) -> Option<LogQuery> {
    let search = from_json(&query.ask.annotation()?.get("search")?.to_string()).ok()?;
    Some(to_query(search, query.window))
}

/// Like [`find_search`], and also for KQL or a query string that was run in the query editor.
pub(crate) fn find_any_search(query: &Query) -> Option<LogQuery> {
    find_search(query).or_else(|| {
        let Fields { language, text, index, .. } = Fields::of(query);
        let language = find_language(&language)?.language;
        let time_field = query.ask.time_field()?.to_owned();
        let search = LogSearch { index, time_field, language, text, ..LogSearch::default() };
        Some(to_query(search, query.window))
    })
}

/// Repeats a search or a count as new evidence. Other tasks only support an earlier result.
pub(crate) fn build_repeat(id: EvidenceId, query: &Query) -> Option<MenuItem> {
    let task = query.ask.annotation()?.get("task")?.to_string();
    if !from_json::<Task>(&task).ok()?.is_standalone() {
        return None;
    }
    let id = id.to_string();
    Some(MenuItem::command("Run again", Explore::url(), &[("of", &id), ("task", &task)]))
}

pub(super) fn to_query(search: LogSearch, window: Window) -> LogQuery {
    let Fields { from, to, .. } = Fields::of_window(window);
    LogQuery { search, from, to }
}

fn to_fields(query: &LogQuery) -> Fields {
    let LogQuery { search, from, to } = query.clone();
    let LogSearch { index, time_field, language, text, .. } = search;
    let choice = LANGUAGES.iter().find(|choice| choice.language == language);
    let key = choice.map_or("", |choice| choice.key);
    Fields { language: key.to_owned(), text, from, to, index, time_field, ..Fields::default() }
}
