//! The log explorer's patterns, field differences, counts and percentiles.

use super::data::{DataPage, Paged, page_table};
use super::{Evidence, Outcome, TOP_ROWS, TimeRange};
use crate::context::{Context, non_empty};
use crate::paging::Pager;
use crate::problem::Problem;
use crate::share::round_share;
use api::explore::{
    Change, Content, Exploration, Explorer, FieldDifference, FieldValue, FieldsView, Filter,
    PatternRow, PatternsView, SampleSize, Severity, Status, ValueCount, ValuesView,
};
use evidence::display::shorten;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use ledger::rules::milestone_times;
use ledger::state::Run;
use serde::Serialize;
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
    /// `new`, `grown`, `gone`, `shrunk`, `unchanged` or `rare`. `possibly_new` and `possibly_gone`
    /// rest on a sample alone.
    #[schema(value_type = Option<String>)]
    change: Option<Change>,
    count: u64,
    baseline_count: Option<u64>,
    /// Set if a count is estimated. `first` and `last` are then estimates too.
    is_estimate: Option<bool>,
    services: Option<Vec<String>>,
    first: Option<String>,
    last: Option<String>,
    /// The exception and top application frame of a stack trace.
    exception: Option<String>,
    frame: Option<String>,
    example: Option<String>,
    /// KQL for the pattern's lines, to add to the `query` of the call.
    query: Option<String>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct LogDifference {
    /// As KQL.
    condition: String,
    /// The share of the first sample's lines that meet it, from 0 to 1.
    share: f64,
    /// The same for the second sample.
    other_share: f64,
    /// Conditions that nearly the same lines meet.
    equivalent: Option<Vec<String>>,
    /// Conditions that these lines also meet, unlike most others.
    shared: Option<Vec<String>>,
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
    let exploration = context.engine().read_exploration(context.session(), slug, state, id).await?;
    // The generated Query DSL would only crowd out the data.
    result.request = None;
    let label = state.find_run(id).and_then(|run| run.query.ask.exploration());
    result.title = label.map(|label| shorten(&label.title, MAX_TEXT_CHARS));
    let compares = matches!(exploration.content, Content::Patterns(_) | Content::Fields(_));
    let [onset, ..] = milestone_times(state);
    if compares && onset.at == Some(exploration.window.start) {
        result.hints.push(STARTS_AT_ONSET.to_owned());
    }
    if let Some(page) = result.add_exploration(exploration, context.pager) {
        result.add_page(page);
    }
    Ok(result)
}

/// A summary of a file is not stored, so the file is what to cite.
pub(in crate::operations) fn describe_file_summary(
    context: &Context,
    exploration: Exploration,
) -> Result<Evidence, Problem> {
    let mut result = Evidence::new(&context.state, exploration.evidence)?;
    result.outcome = Some(match &exploration.content {
        Content::Table(table) if table.rows.is_empty() => Outcome::NoData,
        Content::Patterns(view) if view.patterns.is_empty() => Outcome::NoData,
        _ => Outcome::Value,
    });
    if let Some((page, cursor)) = result.add_exploration(exploration, context.pager) {
        result.hints.extend(cursor.as_ref().map(|_| MORE_OF_FILE.to_owned()));
        (result.data, result.next_cursor) = (Some(page), cursor);
    }
    Ok(result)
}

impl Evidence {
    /// Adds the status and the notices, and returns the page to show.
    fn add_exploration(&mut self, exploration: Exploration, pager: Pager) -> Option<Paged> {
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
            Content::Patterns(view) => Some(page_patterns(view, window, Pager { limit, ..pager })),
            Content::Fields(view) => {
                self.hints.extend(view.differences.is_empty().then(|| NO_DIFFERENCE.to_owned()));
                Some(page_differences(view, window, Pager { limit, ..pager }))
            }
            Content::Table(table) => {
                let window = TimeRange::from(window);
                let (page, cursor) = page_table(&table, pager.reserve(&window));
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

fn page_patterns(view: PatternsView, window: Window, pager: Pager) -> Paged {
    let current = LogSample::new("This window".to_owned(), window, view.sample);
    let baseline =
        view.baseline.map(|(window, size)| LogSample::new("Baseline".to_owned(), window, size));
    let has_baseline = baseline.is_some();
    let page = start_page(view.patterns.len(), [current].into_iter().chain(baseline).collect());
    let rows = view.patterns.into_iter().map(|row| LogPattern::new(row, has_baseline));
    let (patterns, cursor) = pager.reserve(&page).page(rows);
    (DataPage { patterns: Some(patterns), ..page }, cursor)
}

fn page_differences(view: FieldsView, window: Window, pager: Pager) -> Paged {
    let samples = vec![
        LogSample::new(view.selection_label, window, view.selection),
        LogSample::new(view.others_label, view.baseline.unwrap_or(window), view.others),
    ];
    let page = start_page(view.differences.len(), samples);
    let rows = view.differences.iter().map(LogDifference::from);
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
    fn new(of: String, window: Window, size: SampleSize) -> Self {
        Self { of, window: window.into(), lines: size.total, examined: size.sampled }
    }
}

impl LogPattern {
    /// For a list that shares its response with others.
    pub fn brief(row: PatternRow) -> Self {
        Self { last: None, example: None, ..Self::new(row, true) }
    }

    fn new(row: PatternRow, has_baseline: bool) -> Self {
        let example = non_empty(&row.example).filter(|example| *example != row.template);
        Self {
            template: shorten(&row.template, MAX_TEXT_CHARS),
            level: row.severity,
            change: row.change,
            count: row.current.count,
            baseline_count: has_baseline.then_some(row.baseline.count),
            is_estimate: (row.current.is_estimate || row.baseline.is_estimate).then_some(true),
            services: Some(row.services).filter(|services| !services.is_empty()),
            first: row.current.first.map(Micros::rfc3339),
            last: row.current.last.map(Micros::rfc3339),
            exception: non_empty(&row.exception),
            frame: non_empty(&row.frame),
            example: example.map(|line| shorten(&line, MAX_TEXT_CHARS)),
            query: non_empty(&Filter::join_as_kql(&row.filters)),
        }
    }
}

impl From<&FieldDifference> for LogDifference {
    fn from(difference: &FieldDifference) -> Self {
        let list = |values: &[FieldValue]| -> Option<Vec<String>> {
            (!values.is_empty()).then(|| values.iter().map(|it| it.filter.to_kql()).collect())
        };
        Self {
            condition: difference.value.filter.to_kql(),
            share: round_share(difference.value.selection_share, 4),
            other_share: round_share(difference.value.others_share, 4),
            equivalent: list(&difference.equivalent),
            shared: list(&difference.shared),
        }
    }
}
