//! What a recorded request says about itself: its search, its task, and which part of the task it is.
//!
//! The annotation is a key of the recorded body, and is removed before the request is sent. It lets a
//! result be read from the ledger and the stored responses alone.

use super::filter::is_whole_index;
use super::kubernetes::Topic;
use super::scope::LogScope;
use evidence::query::explore::ANNOTATION_KEY;
use evidence::query::{Query, QuerySpec};
use evidence::telemetry::Roles;
use evidence::time::Window;
use file_readers::logs::patterns::Grouping;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use service_types::explore::{
    Baseline, Filter, Language, LineRef, LogSearch, Selection, Sort, Task,
};

/// Stored with the query, so its JSON must stay readable.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Annotation {
    /// Describes the task, for lists of evidence.
    title: String,
    /// Names the task, such as `top_values`, for code that does not know [`Task`].
    kind: String,
    pub part: Part,
    pub search: LogSearch,
    pub task: Task,
    /// Only stored results have this field and the next.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub level_field: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub message_field: String,
    /// Fields of the search that the mapping lacks.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unknown_fields: Vec<String>,
    /// The names that the source's configuration gave to roles at the time.
    #[serde(skip_serializing_if = "Roles::is_empty")]
    pub roles: Roles,
    /// The filters of each pattern that a [`Part::Remainder`] leaves out.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub excluded: Vec<Vec<Filter>>,
    /// Set for a page that leaves out kinds by their words, and with them any longer message.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub excludes_by_words: bool,
    /// Set for patterns that someone explored, which are no scan for "What changed".
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_ad_hoc: bool,
    /// Set for a page of a scan's search for settings, counted from 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub settings_page: Option<usize>,
    /// Set for a scan's search for Kubernetes events, announced changes or first lines.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster_topic: Option<Topic>,
    /// Set for a result within the incident's scope. Its other parts need the room for their patterns.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scope: Option<LogScope>,
}

/// The role of a request in its task.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Part {
    /// The first request, which is the one that gets cited.
    #[default]
    Main,
    /// Replaces the main request where the source's policy permits no documents.
    WithoutLines,
    /// The sample of the baseline, or the lines after a line.
    Companion,
    /// Samples the window of a recording again without its frequent patterns.
    Remainder,
    /// A page of the warnings and errors that are of no known kind.
    RareSevere,
    /// The same for the other lines.
    RareOthers,
    /// A page of the baseline with only the kinds of line that its sample lacks.
    Usual,
    /// Counts patterns, and finds their first and last lines.
    Counts,
    /// Seeks the patterns that the baseline lacks in the days before it.
    History,
}

impl Part {
    /// Whether the request is the evidence of its task.
    pub fn is_result(self) -> bool {
        matches!(self, Self::Main | Self::WithoutLines)
    }

    /// Whether the request asks for one page of random lines.
    pub fn is_page(self) -> bool {
        matches!(self, Self::RareSevere | Self::RareOthers | Self::Usual)
    }
}

impl Annotation {
    pub fn new(search: &LogSearch, task: &Task, part: Part) -> Self {
        let (kind, title) = describe(task, &describe_search(search));
        Self {
            title,
            kind: kind.to_owned(),
            part,
            search: search.clone(),
            task: task.clone(),
            ..Self::default()
        }
    }

    /// A stored result with `level_field` or `message_field` is mined again on each reading, so it must
    /// keep the grouping that its rows were cited by.
    pub(crate) fn choose_grouping(&self) -> Grouping {
        if self.level_field.is_empty() && self.message_field.is_empty() {
            Grouping::ByHeadline
        } else {
            Grouping::ByFirstLine
        }
    }

    /// Marks a page of the search for settings. The title is fixed, since the list of search words
    /// would make a poor one.
    pub(crate) fn for_settings(self, page: usize) -> Self {
        let title = "Logs about flags and settings".to_owned();
        Self { title, settings_page: Some(page), ..self }
    }

    pub(crate) fn for_cluster(self, topic: Topic) -> Self {
        Self { title: topic.title().to_owned(), cluster_topic: Some(topic), ..self }
    }

    pub(crate) fn set_scope(&mut self, scope: &LogScope) {
        let ignores_search = matches!(
            self.task,
            Task::Surrounding { .. } | Task::Trace { .. } | Task::Complete { .. } | Task::Indices
        );
        if self.part.is_result() && !ignores_search {
            self.scope = Some(scope.clone());
            self.title.push_str(scope.qualify_lines());
        }
    }

    /// `None` unless the explorer made the query.
    pub fn find(query: &Query) -> Option<Self> {
        query.ask.exploration()?;
        serde_json::from_value(query.ask.annotation()?).ok()
    }
}

/// The search behind a request of the explorer, or behind a plain KQL or query string search.
pub fn find_search(query: &Query) -> Option<(LogSearch, Window)> {
    if let Some(annotation) = Annotation::find(query) {
        return Some((annotation.search, query.window));
    }
    let language = match &query.ask {
        QuerySpec::QueryString { .. } => Language::Lucene,
        _ if query.ask.kql().is_some() => Language::Kql,
        _ => return None,
    };
    let search = LogSearch {
        index: query.ask.index()?.to_owned(),
        time_field: query.ask.time_field()?.to_owned(),
        language,
        text: query.ask.entered_text().into_owned(),
        filters: Vec::new(),
        sort: Sort { field: String::new(), is_ascending: true },
    };
    Some((search, query.window))
}

/// Whether the request quotes phrases from the samples of the result that it supports.
pub fn counts_patterns(query: &Query) -> bool {
    Annotation::find(query).is_some_and(|Annotation { part, task, settings_page, .. }| {
        !part.is_result() && part != Part::Companion
            || matches!(settings_page, Some(1..))
            || matches!(task, Task::PatternValues { .. })
    })
}

/// The line from which the request took a value, such as its host or trace ID.
pub fn find_quoted_line(query: &Query) -> Option<LineRef> {
    match Annotation::find(query)?.task {
        Task::Surrounding { line } | Task::Trace { line } => Some(line),
        _ => None,
    }
}

/// Marks a request that has the form of a scan for "What changed", so that it is not taken for one.
/// Any other request is returned unchanged.
pub fn mark_as_ad_hoc(query: Query) -> Query {
    if find_comparison(&query).is_some()
        && let Some(annotation) = Annotation::find(&query)
        && let Ok(Value::Object(mut body)) = serde_json::from_str(query.ask.text())
    {
        let marked = Annotation { is_ad_hoc: true, ..annotation };
        body.insert(ANNOTATION_KEY.to_owned(), json!(marked));
        let text = Value::Object(body).to_string();
        return Query { ask: query.ask.with_text(text), window: query.window };
    }
    query
}

/// The baseline, if the request is a scan: it compares the patterns of all lines with one.
pub fn find_comparison(query: &Query) -> Option<Window> {
    let Annotation { search, task, part, is_ad_hoc, .. } = Annotation::find(query)?;
    let is_scan = part.is_result() && !is_ad_hoc && is_whole_index(&search);
    match task {
        Task::Patterns { baseline: Baseline::Window(baseline) } if is_scan => Some(baseline),
        _ => None,
    }
}

/// Such as ` matching status >= 500, NOT service: nginx`; empty for all lines.
fn describe_search(search: &LogSearch) -> String {
    if is_whole_index(search) {
        return String::new();
    }
    let mut conditions = Vec::new();
    if !search.text.trim().is_empty() {
        conditions.push(search.text.trim().to_owned());
    }
    conditions.extend(search.filters.iter().map(Filter::label));
    format!(" matching {}", conditions.join(", "))
}

/// The kind and title of a task. `matching` is from [`describe_search`].
fn describe(task: &Task, matching: &str) -> (&'static str, String) {
    let group = |by: &[String], over_time: bool| {
        let by = if by.is_empty() { String::new() } else { format!(" by {}", by.join(" and ")) };
        if over_time { format!("{by} over time") } else { by }
    };
    match task {
        Task::Lines if matching.is_empty() => ("lines", "All logs".to_owned()),
        Task::Lines => ("lines", format!("Logs{matching}")),
        Task::More { .. } => ("more", format!("More logs{matching}")),
        Task::Surrounding { line } => {
            ("surrounding", format!("Lines around {}:{}", line.evidence, line.index))
        }
        Task::Trace { line } => {
            ("trace", format!("Lines of the request in {}:{}", line.evidence, line.index))
        }
        Task::TopValues { field } => {
            ("top_values", format!("Top values of {field} in logs{matching}"))
        }
        Task::Complete { field, .. } => ("complete", format!("Values of {field}")),
        Task::Indices => ("indices", "Indices".to_owned()),
        Task::Count { by, over_time } => {
            ("count", format!("Count of logs{matching}{}", group(by, *over_time)))
        }
        Task::Percentiles { field, by, over_time } => {
            let groups = group(by, *over_time);
            ("percentiles", format!("Percentiles of {field}{groups} in logs{matching}"))
        }
        Task::Patterns { .. } => ("patterns", format!("Patterns in logs{matching}")),
        Task::PatternValues { template, wildcard, .. } => {
            ("pattern_values", format!("Values of wildcard {wildcard} in {template}"))
        }
        Task::Fields { selection } => {
            let lines = match selection {
                Selection::Window(_) => "differ from the baseline",
                Selection::Matching(_) => "set the selected lines apart",
                Selection::Slowest(_) => "set slow lines apart",
                Selection::Severe => "set warnings and errors apart",
            };
            ("fields", format!("Fields that {lines} in logs{matching}"))
        }
    }
}
