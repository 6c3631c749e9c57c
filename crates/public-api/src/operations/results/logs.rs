//! The log explorer's patterns, field differences, counts and percentiles.

use super::data::{DataPage, Paged, page_table};
use super::pivot::pivot_by_time;
use super::{Citer, Evidence, Outcome, TOP_ROWS, TimeRange};
use crate::context::{Context, non_empty};
use crate::paging::Pager;
use crate::problem::Problem;
use crate::share::round_share;
use evidence::display::shorten;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use ledger::model::state::Run;
use ledger::rules::milestone_times;
use log_explorer::{LogScope, QueryWriter, Schema, find_search};
use serde::Serialize;
use service_types::explore::{
    Change, Content, Exploration, FieldDifference, FieldValue, FieldsView, PatternRow,
    PatternsView, SampleSize, Severity, Status, ValueCount, ValuesView,
};
use services::QueryService;
use utoipa::ToSchema;

const MAX_TEXT_CHARS: usize = 240;
const STARTS_AT_ONSET: &str = "A window that includes the incident's onset starts there. For \
    earlier lines, end the window at the onset.";
const NO_DIFFERENCE: &str = "No field value sets these lines apart. A narrow `query` may have \
    removed the lines to compare with: widen it, or use `counts` or `percentiles` with `by`.";
const MORE_OF_FILE: &str = "For more, repeat the call with `cursor` set to `next_cursor`.";

/// The lines on one side of a comparison.
#[derive(Serialize, ToSchema)]
pub(super) struct LogSample {
    of: String,
    window: TimeRange,
    index: Option<String>,
    /// The matching lines.
    lines: u64,
    /// How many of them were examined.
    examined: u64,
}

#[derive(Serialize, ToSchema)]
pub(in crate::operations) struct LogPattern {
    /// The message, with `<*>` for values.
    template: String,
    /// `error`, `warn`, `info` or `other`.
    #[schema(value_type = String)]
    level: Severity,
    /// `new`, `returned`, `grown`, `gone`, `shrunk`, `unchanged` or `rare`. `possibly_new` and
    /// `possibly_gone` rest on a sample alone.
    #[schema(value_type = Option<String>)]
    change: Option<PatternChange>,
    count: u64,
    baseline_count: Option<u64>,
    /// If the baseline lacks it: when it was logged before, or that less than seven days were searched.
    history: Option<String>,
    /// Set if a count is estimated. `first` and `last` are then estimates too.
    is_estimate: Option<bool>,
    services: Option<Vec<String>>,
    first: Option<String>,
    last: Option<String>,
    /// The exception and top application frame of a stack trace.
    exception: Option<String>,
    frame: Option<String>,
    example: Option<String>,
    /// Finds the pattern's lines, in run_query or explore_logs, over a sample's window and index.
    query: Option<String>,
    /// Such as `E-3:4`.
    cite: Option<String>,
}

#[derive(Serialize)]
#[serde(rename_all = "snake_case")]
enum PatternChange {
    /// The baseline lacks it, but the days before have it.
    Returned,
    #[serde(untagged)]
    SinceBaseline(Change),
}

#[derive(Serialize, ToSchema)]
pub(super) struct LogDifference {
    /// As KQL.
    condition: String,
    /// Finds exactly the explored lines that meet it, in run_query or explore_logs.
    query: Option<String>,
    /// Such as `E-3:4`.
    cite: Option<String>,
    /// The share of the first sample's lines that meet it, from 0 to 1.
    share: f64,
    /// The same for the second sample.
    other_share: f64,
    /// Conditions that nearly the same lines meet.
    equivalent: Option<Vec<String>>,
    /// Conditions that these lines also meet, unlike most others.
    shared: Option<Vec<String>>,
    /// The citation of each entry of `equivalent` and of `shared`.
    equivalent_cites: Option<Vec<String>>,
    shared_cites: Option<Vec<String>>,
}

/// Gives each row of a summary its query and citation.
struct RowLinks {
    writer: QueryWriter,
    citer: Citer,
    index: Option<String>,
}

/// Uses the types of the fields if they were fetched before, as they are for every exploration.
pub(in crate::operations) fn find_query_writer(
    context: &Context,
    exploration: &Exploration,
) -> QueryWriter {
    let search = exploration.search.clone();
    let Some(run) = context.state.find_run(exploration.evidence) else {
        return QueryWriter::new(search, Schema::default());
    };
    let fields = context.engine().sources.recall_fields(&run.source, &search.index);
    let schema = Schema::new(fields.into_iter().map(|field| (field.name, field.detail)));
    let schema = schema.with_roles(run.query.ask.roles()).with_scope(LogScope::find(&run.query));
    QueryWriter::new(search, schema)
}

/// Each difference with the number of its row. Its equivalent and shared values have the next ones.
pub(in crate::operations) fn number_differences(
    view: &FieldsView,
) -> impl Iterator<Item = (u32, &FieldDifference)> {
    view.differences.iter().scan(1, |next: &mut u32, difference| {
        let number = *next;
        let rows = 1 + difference.equivalent.len() + difference.shared.len();
        *next = number.saturating_add(u32::try_from(rows).ok()?);
        Some((number, difference))
    })
}

/// For a failed search of the explorer, whose notices are not read.
pub(super) fn find_search_hint(run: &Run) -> Option<String> {
    let (search, _) = run.query.ask.exploration().and(find_search(&run.query))?;
    search.find_hint()
}

pub(super) fn is_summary(run: &Run) -> bool {
    run.query.ask.exploration().is_some_and(|label| {
        matches!(
            label.kind.as_str(),
            "patterns" | "pattern_values" | "fields" | "count" | "percentiles"
        )
    })
}

/// Adds the content of a recorded summary to its result.
pub(super) async fn add_summary(
    context: &Context,
    id: EvidenceId,
    mut result: Evidence,
) -> Result<Evidence, Problem> {
    let Context { slug, state, .. } = context;
    let exploration =
        context.engine().queries.read_exploration(context.session(), slug, state, id).await?;
    // The generated Query DSL would only crowd out the data.
    result.request = None;
    let label = state.find_run(id).and_then(|run| run.query.ask.exploration());
    result.title = label.map(|label| shorten(&label.title, MAX_TEXT_CHARS));
    let compares = matches!(exploration.content, Content::Patterns(_) | Content::Fields(_));
    let [onset, ..] = milestone_times(state);
    if compares && onset.at == Some(exploration.window.start) {
        result.hints.push(STARTS_AT_ONSET.to_owned());
    }
    let links = RowLinks {
        writer: find_query_writer(context, &exploration),
        citer: Citer::for_rows(state, exploration.evidence),
        index: non_empty(&exploration.search.index),
    };
    if let Some(page) = result.add_exploration(exploration, &links, context.pager) {
        result.add_page(page);
    }
    Ok(result)
}

/// A summary of a file is not stored, so the file is what to cite.
pub(in crate::operations) fn describe_file_summary(
    context: &Context,
    exploration: Exploration,
) -> Result<Evidence, Problem> {
    let mut result = Evidence::new(context, exploration.evidence)?;
    result.outcome = Some(match &exploration.content {
        Content::Table(table) if table.rows.is_empty() => Outcome::NoData,
        Content::Patterns(view) if view.patterns.is_empty() => Outcome::NoData,
        _ => Outcome::Value,
    });
    let writer = find_query_writer(context, &exploration);
    let links = RowLinks { writer, citer: Citer::NONE, index: None };
    if let Some((page, cursor)) = result.add_exploration(exploration, &links, context.pager) {
        result.hints.extend(cursor.as_ref().map(|_| MORE_OF_FILE.to_owned()));
        (result.data, result.next_cursor) = (Some(page), cursor);
    }
    Ok(result)
}

impl Evidence {
    /// Adds the status and the notices, and returns the page to show.
    fn add_exploration(
        &mut self,
        exploration: Exploration,
        links: &RowLinks,
        pager: Pager,
    ) -> Option<Paged> {
        let Exploration { window, status, notices, content, .. } = exploration;
        for notice in notices {
            if !self.warnings.iter().any(|known| notice.contains(known.as_str())) {
                self.warnings.push(notice);
            }
        }
        match status {
            Status::Complete => {}
            Status::Pending => self.set_pending(),
            Status::Failed(cause) => self.set_failed(cause),
        }
        let pager = pager.reserve(&*self);
        let limit = pager.limit.or(pager.cursor.is_none().then_some(TOP_ROWS));
        let content = match content {
            Content::Values(view) => Content::Table(tabulate_values(view)),
            other => other,
        };
        match content {
            Content::Patterns(view) => {
                Some(page_patterns(view, window, links, Pager { limit, ..pager }))
            }
            Content::Fields(view) => {
                self.hints.extend(view.differences.is_empty().then(|| NO_DIFFERENCE.to_owned()));
                Some(page_differences(&view, window, links, Pager { limit, ..pager }))
            }
            Content::Table(table) => {
                let pivoted = if pager.is_compact { pivot_by_time(&table, window) } else { None };
                let (table, pager) = match pivoted {
                    Some(pivoted) => (pivoted, pager.without_default_limit()),
                    None => (table, pager),
                };
                let window = TimeRange::from(window);
                let (page, cursor) = page_table(&table, Citer::NONE, pager.reserve(&window));
                Some((DataPage { window: Some(window), ..page }, cursor))
            }
            _ => None,
        }
    }
}

fn tabulate_values(view: ValuesView) -> Table {
    let to_row = |it: ValueCount| vec![Cell::Text(it.value), Cell::count(Some(it.count))];
    let others =
        (view.other > 0).then(|| ValueCount { value: "(others)".to_owned(), count: view.other });
    Table {
        columns: vec![
            Column::new("value", ColumnRole::Key),
            Column::new("count", ColumnRole::Count),
        ],
        rows: view.values.into_iter().chain(others).map(to_row).collect(),
        total: None,
    }
}

fn page_patterns(view: PatternsView, window: Window, links: &RowLinks, pager: Pager) -> Paged {
    let current = LogSample::new("This window", window, view.sample, links);
    let baseline =
        view.baseline.map(|(window, size)| LogSample::new("Baseline", window, size, links));
    let has_baseline = baseline.is_some();
    let page = start_page(view.patterns.len(), [current].into_iter().chain(baseline).collect());
    let rows = (1..).zip(view.patterns).map(|(number, row)| {
        LogPattern::new(row, has_baseline, &links.writer, links.citer.cite(number))
    });
    let (patterns, cursor) = pager.reserve(&page).page(rows);
    (DataPage { patterns: Some(patterns), ..page }, cursor)
}

fn page_differences(view: &FieldsView, window: Window, links: &RowLinks, pager: Pager) -> Paged {
    let samples = vec![
        LogSample::new(&view.selection_label, window, view.selection, links),
        LogSample::new(&view.others_label, view.baseline.unwrap_or(window), view.others, links),
    ];
    let page = start_page(view.differences.len(), samples);
    let rows = number_differences(view)
        .map(|(number, difference)| LogDifference::new(difference, number, links));
    let (differences, cursor) = pager.reserve(&page).page(rows);
    (DataPage { differences: Some(differences), ..page }, cursor)
}

fn start_page(total: usize, samples: Vec<LogSample>) -> DataPage {
    let is_estimate = samples.iter().any(|sample| sample.examined < sample.lines);
    DataPage {
        total,
        samples: Some(samples),
        is_estimate: Some(is_estimate),
        ..DataPage::default()
    }
}

impl LogSample {
    fn new(of: &str, window: Window, size: SampleSize, links: &RowLinks) -> Self {
        Self {
            of: of.to_owned(),
            window: window.into(),
            index: links.index.clone(),
            lines: size.total,
            examined: size.sampled,
        }
    }
}

impl LogPattern {
    /// For a list that shares its response with others.
    pub(crate) fn brief(row: PatternRow, writer: &QueryWriter, cite: Option<String>) -> Self {
        Self { last: None, example: None, ..Self::new(row, true, writer, cite) }
    }

    fn new(
        row: PatternRow,
        has_baseline: bool,
        writer: &QueryWriter,
        cite: Option<String>,
    ) -> Self {
        let example = non_empty(&row.example).filter(|example| *example != row.template);
        Self {
            template: shorten(&row.template, MAX_TEXT_CHARS),
            level: row.severity,
            change: row.change.map(|change| match change {
                Change::New if row.has_returned() => PatternChange::Returned,
                change => PatternChange::SinceBaseline(change),
            }),
            count: row.current.count,
            baseline_count: has_baseline.then_some(row.baseline.count),
            history: row.describe_history(),
            is_estimate: (row.current.is_estimate || row.baseline.is_estimate).then_some(true),
            services: Some(row.services).filter(|services| !services.is_empty()),
            first: row.current.first.map(Micros::rfc3339),
            last: row.current.last.map(Micros::rfc3339),
            exception: non_empty(&row.exception),
            frame: non_empty(&row.frame),
            example: example.map(|line| shorten(&line, MAX_TEXT_CHARS)),
            query: writer.select_pattern(&row.filters),
            cite,
        }
    }
}

impl LogDifference {
    fn new(difference: &FieldDifference, number: u32, links: &RowLinks) -> Self {
        let list = |values: &[FieldValue]| -> Option<Vec<String>> {
            (!values.is_empty()).then(|| values.iter().map(|value| value.filter.to_kql()).collect())
        };
        let mut next_numbers = number.saturating_add(1)..;
        let mut cite_next = |values: &[FieldValue]| {
            let numbers = next_numbers.by_ref().take(values.len());
            let cites: Vec<String> =
                numbers.filter_map(|number| links.citer.cite(number)).collect();
            (!cites.is_empty()).then_some(cites)
        };
        let equivalent_cites = cite_next(&difference.equivalent);
        let shared_cites = cite_next(&difference.shared);
        Self {
            condition: difference.value.filter.to_kql(),
            query: links.writer.select_value(&difference.value.filter),
            cite: links.citer.cite(number),
            share: round_share(difference.value.selection_share, 4),
            other_share: round_share(difference.value.others_share, 4),
            equivalent: list(&difference.equivalent),
            shared: list(&difference.shared),
            equivalent_cites,
            shared_cites,
        }
    }
}
