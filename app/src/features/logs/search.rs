//! The search being edited. On a stream page it outlives each result.

use super::task::{Subject, next_command_id, to_json};
use crate::api::codec::from_json;
use crate::api::explore::Explore;
use crate::features::query::fields::{Draft, Fields};
use crate::ui::menu::MenuItem;
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use api::explore::{
    Baseline, FieldSummary, Filter, Language, LogQuery, LogSearch, Selection, Sort, Task,
};
use api::records::RunStarted;
use evidence::query::Query;
use evidence::time::Window;
use ledger::id::{EvidenceId, Slug, StreamKey};
use leptos::prelude::*;
use server_fn::ServerFn;

/// The key and label of each language.
pub(super) const LANGUAGES: [(Language, &str, &str); 2] =
    [(Language::Kql, "kql", "KQL"), (Language::Lucene, "lucene", "Query string")];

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

/// Provided as context by the stream page.
#[derive(Clone, Copy)]
pub(crate) struct Search {
    pub(super) draft: Draft,
    pub(super) filters: RwSignal<Vec<Filter>>,
    /// The pattern that was opened last.
    pub(super) pattern: RwSignal<OpenPattern>,
    pub(super) sort: RwSignal<Sort>,
    pub(super) tab: RwSignal<Tab>,
    /// What the Patterns and Fields tabs compare.
    pub(super) baseline: RwSignal<Baseline>,
    pub(super) selection: RwSignal<Selection>,
    pub(super) run: Submission<RunStarted>,
    /// The search in effect, if this searches an uploaded log.
    pub(super) file_query: Option<RwSignal<LogQuery>>,
    /// The last result that listed lines, and its fields. Completion draws on them.
    pub(super) shown: RwSignal<Option<(Subject, Vec<FieldSummary>)>>,
    pub(super) stream: StoredValue<(Slug, StreamKey)>,
}

impl Search {
    pub(crate) fn new(query: LogQuery) -> Self {
        let stream = expect_context::<StreamContext>().stream.get_value();
        Self {
            draft: Draft::new(to_fields(&query)),
            filters: RwSignal::new(query.search.filters),
            pattern: RwSignal::default(),
            sort: RwSignal::new(query.search.sort),
            tab: RwSignal::new(Tab::Lines),
            baseline: RwSignal::new(Baseline::Automatic),
            selection: RwSignal::new(Selection::Window(Baseline::Automatic)),
            run: Submission::to::<Explore>(),
            file_query: None,
            shown: RwSignal::new(None),
            stream: StoredValue::new((expect_context::<Slug>(), stream)),
        }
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
        shown.iter().flat_map(|(_, fields)| fields).map(|field| field.name.clone()).collect()
    }

    /// The evidence that the last search was recorded as.
    pub(crate) fn started(self) -> Option<EvidenceId> {
        let RunStarted::InLine { evidence, .. } = self.run.value.get()?.ok()? else { return None };
        Some(evidence)
    }

    /// Shows the search of a result that was just expanded. After a search from the bar, the bar
    /// keeps its relative times and whatever has been typed since.
    pub(crate) fn follow(self, result: EvidenceId, query: LogQuery) {
        if self.tab.get_untracked() == Tab::Count {
            self.tab.set(Tab::Lines);
        }
        if untrack(|| self.started()) != Some(result) && !self.run.pending.get_untracked() {
            self.put(query);
        }
    }

    /// What the bar shows.
    pub(super) fn query(self) -> LogQuery {
        let Fields { language, text, from, to, index, time_field, .. } = self.draft.fields();
        let language = LANGUAGES.iter().find(|(_, key, _)| *key == language);
        let language = language.map(|(language, ..)| *language).unwrap_or_default();
        let (filters, sort) = (self.filters.get(), self.sort.get());
        LogQuery {
            search: LogSearch { index, time_field, language, text, filters, sort },
            from,
            to,
        }
    }

    fn put(self, query: LogQuery) {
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

    /// Records the task as new evidence of the stream.
    pub(super) fn send(self, query: &LogQuery, task: &Task) {
        let Fields { language, text, from, to, index, time_field, .. } = to_fields(query);
        let (slug, stream) = self.stream.get_value();
        self.run.send(&[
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
        ]);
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
        let (language, ..) = LANGUAGES.into_iter().find(|(_, key, _)| *key == language)?;
        let time_field = query.ask.time_field()?.to_owned();
        let search = LogSearch { index, time_field, language, text, ..LogSearch::default() };
        Some(to_query(search, query.window))
    })
}

/// Repeats a search or a count as new evidence. Other tasks only support an earlier result.
pub(crate) fn build_repeat(id: EvidenceId, query: &Query) -> Option<MenuItem> {
    let task = query.ask.annotation()?.get("task")?.to_string();
    let (is_standalone, id) = (from_json::<Task>(&task).ok()?.is_standalone(), id.to_string());
    is_standalone
        .then(|| MenuItem::command("Run again", Explore::url(), &[("of", &id), ("task", &task)]))
}

pub(super) fn to_query(search: LogSearch, window: Window) -> LogQuery {
    let Fields { from, to, .. } = Fields::of_window(window);
    LogQuery { search, from, to }
}

fn to_fields(query: &LogQuery) -> Fields {
    let LogQuery { search, from, to } = query.clone();
    let LogSearch { index, time_field, language, text, .. } = search;
    let key =
        LANGUAGES.iter().find(|(other, ..)| *other == language).map_or("", |(_, key, _)| *key);
    Fields { language: key.to_owned(), text, from, to, index, time_field, ..Fields::default() }
}
