//! Summarizes the logs of a search source or of an uploaded file.

use super::queries::require_queued;
use super::results::{Evidence, describe_file_summary, describe_run};
use crate::context::{Context, MAX_WAIT_SECS};
use crate::operation::{Access, Operation, Route};
use crate::problem::{Problem, ProblemCode};
use crate::streams::StreamClue;
use ledger::id::{EvidenceId, StreamKey};
use ledger::model::state::State;
use serde::Deserialize;
use service_types::explore::{
    Baseline, ExploreRequest, LogQuery, LogSearch, Scope, Selection, Task,
};
use services::QueryService;
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("explore_logs", Route::Post("/logs"), Access::ReadOrQuery, explore_logs)
            .describe(
                "Summarize logs instead of paging: message patterns with new errors first, the \
                 field values that set lines apart, counts or percentiles. Reads a `file`, or your \
                 search source.",
            )
            .paged(),
    ]
}

#[derive(Deserialize, ToSchema)]
struct ExploreLogs {
    /// `patterns` and `changed_fields` compare with a baseline. `error_fields` compares warnings
    /// and errors with the other lines, and `slow_fields` the slowest 5%. `pattern_values` counts
    /// what a `<*>` of `pattern` stands for.
    show: LogSummaryKind,
    /// KQL. Default: all lines.
    #[serde(default)]
    query: String,
    /// RFC 3339, or e.g. `now-3h`. Default: an hour ago, or the start of the file.
    #[serde(default)]
    from: String,
    /// Excluded. Default: now, or the end of the file.
    #[serde(default)]
    to: String,
    /// Default: shortly before the onset, or else before `from`.
    baseline_from: Option<String>,
    baseline_to: Option<String>,
    /// Up to two fields to group `counts` by, or one for `percentiles`.
    by: Option<Vec<String>>,
    /// Splits `counts` or `percentiles` into intervals.
    over_time: Option<bool>,
    /// The numeric field for `percentiles` or `slow_fields`.
    field: Option<String>,
    /// The template for `pattern_values`. Set `query` to the pattern's query.
    pattern: Option<String>,
    /// Which `<*>` of `pattern`. Default: 1, the first.
    #[schema(minimum = 1)]
    wildcard: Option<u32>,
    /// An uploaded log or a tool's reply to read, such as E-3.
    #[schema(value_type = Option<String>)]
    file: Option<EvidenceId>,
    /// Default: the source's index.
    #[serde(default)]
    index: String,
    /// Default: your stream.
    stream: Option<String>,
}

#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum LogSummaryKind {
    Patterns,
    PatternValues,
    ChangedFields,
    ErrorFields,
    SlowFields,
    Counts,
    Percentiles,
}

impl ExploreLogs {
    /// Takes the options that apply, and refuses any that remain.
    fn take_task(&mut self, context: &Context) -> Result<Task, Problem> {
        let task = match self.show {
            LogSummaryKind::Patterns => Task::Patterns { baseline: self.take_baseline(context)? },
            LogSummaryKind::PatternValues => Task::PatternValues {
                template: self
                    .pattern
                    .take()
                    .ok_or_else(|| Problem::invalid("`pattern` is missing"))?,
                wildcard: self.wildcard.take().unwrap_or(1),
                filters: Vec::new(),
            },
            LogSummaryKind::ChangedFields => {
                Task::Fields { selection: Selection::Window(self.take_baseline(context)?) }
            }
            LogSummaryKind::ErrorFields => Task::Fields { selection: Selection::Severe },
            LogSummaryKind::SlowFields => Task::Fields {
                selection: Selection::Slowest(self.field.take().unwrap_or_default()),
            },
            LogSummaryKind::Counts => Task::Count {
                by: self.by.take().unwrap_or_default(),
                over_time: self.over_time.take().unwrap_or_default(),
            },
            LogSummaryKind::Percentiles => Task::Percentiles {
                field: self.field.take().ok_or_else(|| Problem::invalid("`field` is missing"))?,
                by: self.by.take().unwrap_or_default(),
                over_time: self.over_time.take().unwrap_or_default(),
            },
        };
        // Models that must fill in every field send an empty list, false or the default.
        let unused = [
            ("baseline_from", self.baseline_from.is_some()),
            ("baseline_to", self.baseline_to.is_some()),
            ("by", self.by.as_ref().is_some_and(|by| !by.is_empty())),
            ("over_time", self.over_time == Some(true)),
            ("field", self.field.is_some()),
            ("pattern", self.pattern.is_some()),
            ("wildcard", self.wildcard.is_some_and(|wildcard| wildcard > 1)),
        ];
        match unused.into_iter().find(|(_, is_unused)| *is_unused) {
            Some((name, _)) => {
                Err(Problem::invalid(format!("`{name}` does not apply to this value of `show`")))
            }
            None => Ok(task),
        }
    }

    fn take_baseline(&mut self, context: &Context) -> Result<Baseline, Problem> {
        match (self.baseline_from.take(), self.baseline_to.take()) {
            (None, None) => Ok(Baseline::Automatic),
            (Some(from), Some(to)) => {
                Ok(Baseline::Window(context.times().parse_window(&from, &to)?))
            }
            _ => Err(Problem::invalid("a baseline needs both `baseline_from` and `baseline_to`")),
        }
    }
}

async fn explore_logs(context: Context, mut input: ExploreLogs) -> Result<Evidence, Problem> {
    let task = input.take_task(&context)?;
    let ExploreLogs { query: text, from, to, file, index, stream, .. } = input;
    let query = LogQuery { search: LogSearch { index, text, ..LogSearch::default() }, from, to };
    match file {
        Some(file) => explore_file(&context, file, query, task).await,
        None => explore_source(context, stream, query, task).await,
    }
}

async fn explore_file(
    context: &Context,
    file: EvidenceId,
    query: LogQuery,
    task: Task,
) -> Result<Evidence, Problem> {
    let Context { slug, state, .. } = context;
    state.evidence.get(&file).ok_or_else(|| Problem::missing_item(file))?;
    if state.find_run(file).is_some_and(|run| !run.query.ask.is_tool_call()) {
        return Err(Problem::invalid(format!("{file} is a query, not a file")));
    }
    let exploring =
        context.engine().queries.explore_file(context.session(), slug, state, file, query, task);
    describe_file_summary(context, exploring.await?)
}

async fn explore_source(
    mut context: Context,
    stream: Option<String>,
    query: LogQuery,
    task: Task,
) -> Result<Evidence, Problem> {
    Access::Query.check(&context.client)?;
    if context.pager.cursor.is_some() {
        return Err(Problem::invalid("`cursor` applies only to files; call get_evidence with it"));
    }
    let has_logs = |source: &sources::Source| source.descriptor().has_documents();
    let stream = context.choose_stream(stream, StreamClue::Source(&has_logs))?.key.clone();
    let before = context.state.clone();
    let request = ExploreRequest { scope: Scope::Stream(stream.clone(), query), task };
    let Context { slug, command_id, .. } = &context;
    let exploring =
        context.engine().queries.explore(context.session(), slug, command_id, request, None, false);
    let started = context.limit_to_deadline(exploring).await.transpose()?;
    context.refresh().await?;
    let id = match started {
        Some(started) => require_queued(started)?,
        None => find_unfinished(&before, &context.state, &stream).ok_or_else(|| {
            Problem::new(ProblemCode::SourceBusy, "the source is slow", "Try again later.")
        })?,
    };
    context.wait_until(MAX_WAIT_SECS, &|state| !state.is_pending(id)).await?;
    describe_run(&context, id, None, Vec::new()).await
}

/// The evidence of a task that outlasted the call. Its requests continue.
fn find_unfinished(before: &State, now: &State, stream: &StreamKey) -> Option<EvidenceId> {
    let is_result = |id: EvidenceId| {
        now.find_link(id).is_none()
            && now.find_run(id).is_some_and(|run| run.query.ask.exploration().is_some())
    };
    let added = now.evidence.values().filter(|record| !before.evidence.contains_key(&record.id));
    added
        .filter(|record| record.stream == *stream)
        .map(|record| record.id)
        .find(|id| is_result(*id))
}
