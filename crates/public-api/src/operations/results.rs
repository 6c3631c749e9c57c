//! Evidence as a compact result: its outcome, its warnings and one page of its data.

mod attachment;
mod citations;
mod cited;
mod data;
mod fields;
mod logs;
mod pivot;
mod query;
mod reference;
mod series;
mod text;

pub(super) use citations::Citer;
pub(super) use cited::open_citation;
pub(super) use data::{Table, format_table};
pub(super) use logs::{LogPattern, describe_file_summary, find_query_writer, number_differences};
pub(super) use query::{Outcome, RepeatArguments, TimeRange};
pub(super) use reference::{Reference, deserialize_evidence};

use super::diagnosis::Diagnosis;
use super::predictions::remind_to_score;
use super::traps::{TrapWarning, list_warnings};
use crate::context::{Context, MAX_WAIT_SECS, non_empty};
use crate::operation::{Access, Operation, Route};
use crate::paging::Pager;
use crate::problem::{Problem, ProblemCode};
use attachment::{Attachment, describe_attachment};
use core_services::parsing::large::hold_memory;
use core_services::parsing::stored::{is_redacted, raw_of};
use core_services::result_views::View;
use data::{DataPage, LinesKind, page_data};
use evidence::reading::{Data, RemarkLevel, Total};
use evidence::responses::elasticsearch::is_top_list;
use evidence::responses::tool_reply::fit_query;
use evidence::time::Micros;
use fields::{select_compact_fields, select_fields};
use ledger::id::{AnyId, EvidenceId};
use ledger::model::state::{Progress, Run, State};
use ledger::rules::{Absence, absence_of};
use serde::{Deserialize, Serialize};
use series::SeriesSelection;
use service_types::error::ApiError;
use utoipa::ToSchema;

/// The first result shows the top of the data. Later pages are as large as the size limit allows.
const TOP_ROWS: usize = 10;
/// Ten lines of a diff say nothing, and a calculation returns only what was asked for.
const WHOLE_ROWS: usize = 200;
/// A longer query would crowd out the data.
const MAX_QUERY_CHARS: usize = 400;
const PENDING_HINT: &str = "Call get_evidence to wait for the result.";
const COUNT_HINT: &str = "The count is `hits`. `total` is 0 because no lines were fetched.";
const EARLY_END_CAVEAT: &str = "The last real sample may be earlier: Prometheus repeats it for up \
    to five minutes by default. Query timestamp(METRIC) to find it.";

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("get_evidence", Route::Get("/evidence/{id}"), Access::Read, get_evidence)
            .describe(
                "Read stored evidence: further series, rows or log lines, series over time, or a \
                 file's analysis and text. Waits for a pending query.",
            )
            .paged(),
    ]
}

#[derive(Deserialize, ToSchema)]
struct GetEvidence {
    /// Such as E-3, or a citation such as E-3:26-30.
    #[schema(value_type = String)]
    id: Reference,
    /// The `index` of a series, to see its values and changes over time.
    series: Option<usize>,
    /// Several indexes, to see them in one table by time.
    compare: Option<Vec<usize>>,
    /// Limits series to a time range.
    from: Option<String>,
    to: Option<String>,
    /// For a file: only lines with this text.
    contains: Option<String>,
    /// Document fields to show, such as `http.*`. Default: all.
    fields: Option<Vec<String>>,
    /// Returns code and files as plain text.
    compact: Option<bool>,
}

#[derive(Default, Serialize, ToSchema)]
pub(super) struct Evidence {
    /// Cite this in findings.
    id: String,
    stream: String,
    /// Who supplied it or its inputs. Absent if Inquest fetched it.
    provenance: Option<String>,
    /// Replaces `request` in a result of explore_logs.
    title: Option<String>,
    outcome: Option<Outcome>,
    /// For series: values of the one that changed most. Contains label values from the source.
    headline: Option<String>,
    /// The query as it was sent, with absolute times. Only on the first page; long text is cut.
    request: Option<RepeatArguments>,
    /// The evidence that a calculation read.
    inputs: Option<Vec<String>>,
    executed_at: Option<String>,
    duration_ms: Option<i64>,
    /// False if the response is partial or truncated, or has only some of the matching lines.
    complete: Option<bool>,
    error: Option<QueryError>,
    /// The latest result of diagnose_empty.
    diagnosis: Option<Diagnosis>,
    /// Caveats from the source and the parser.
    warnings: Vec<String>,
    /// How a git query was understood, such as the commit that a name stands for.
    notes: Option<Vec<String>>,
    /// Known ways in which this query misleads. Only on the first page.
    traps: Option<Vec<TrapWarning>>,
    attachment: Option<Attachment>,
    /// Content from the source or file.
    data: Option<DataPage>,
    next_cursor: Option<String>,
    /// What to do next. Never contains source content.
    hints: Vec<String>,
}

#[derive(Serialize, ToSchema)]
struct QueryError {
    cause: String,
    source_message: Option<String>,
    hint: Option<String>,
}

async fn get_evidence(mut context: Context, input: GetEvidence) -> Result<Evidence, Problem> {
    context.pager = context.pager.with_compact(input.compact);
    let id = match input.id {
        Reference::Item(AnyId::EvidenceId(id)) => id,
        Reference::Item(other) => {
            return Err(Problem::invalid(format!(
                "{other} is not evidence; read it with get_item"
            )));
        }
        Reference::Citation(id, part) => return open_citation(&mut context, id, part).await,
    };
    match (context.state.find_run(id).is_some(), input.series, input.contains) {
        (true, series, None) => {
            context.wait_until(MAX_WAIT_SECS, &|state| !state.is_pending(id)).await?;
            // In the compact form, further pages look like the first, and a citation shows all.
            let all = if context.pager.is_compact { Vec::new() } else { vec!["*".to_owned()] };
            let fields = input.fields.unwrap_or(all);
            let (from, to) = (input.from.as_deref(), input.to.as_deref());
            let selection = SeriesSelection {
                index: series,
                compared: input.compare.unwrap_or_default(),
                from: parse_bound(&context, id, "from", from)?,
                to: parse_bound(&context, id, "to", to)?,
            };
            describe_selection(&context, id, selection, fields).await
        }
        // Models that must fill in every field send 0.
        (false, None | Some(0), filter) => describe_attachment(&context, id, filter).await,
        _ => Err(Problem::new(
            ProblemCode::InvalidInput,
            "`series` applies only to queries, and `contains` only to files",
            "Leave it out. To open one line, put its citation in `id`, such as E-4:26.",
        )),
    }
}

/// A time of day, as in a headline, means the one in the query's window.
fn parse_bound(
    context: &Context,
    id: EvidenceId,
    field: &'static str,
    text: Option<&str>,
) -> Result<Option<Micros>, Problem> {
    let run = context.state.find_run(id).filter(|run| !run.query.ask.is_tool_call());
    let end = run.map(|run| run.query.window.end.plus_secs(3_600));
    let times = end.map_or_else(|| context.times(), |end| context.times().with_latest(end));
    Ok(times.parse_optional(field, text.unwrap_or_default())?)
}

pub(super) async fn describe_run(
    context: &Context,
    id: EvidenceId,
    index: Option<usize>,
    fields: Vec<String>,
) -> Result<Evidence, Problem> {
    let selection = SeriesSelection { index, ..SeriesSelection::default() };
    describe_selection(context, id, selection, fields).await
}

async fn describe_selection(
    context: &Context,
    id: EvidenceId,
    selection: SeriesSelection,
    fields: Vec<String>,
) -> Result<Evidence, Problem> {
    let state = &context.state;
    let run = state.find_run(id).ok_or_else(|| Problem::missing_item(id))?;
    let mut result = Evidence::new(context, id)?;
    result.add_run(state, id, run);
    result.diagnosis = state.find_diagnosis(id).map(Diagnosis::from);
    result.hints.extend(explain_absence(state, run.control_of.unwrap_or(id)));
    if result.error.is_some() {
        result.hints.extend(logs::find_search_hint(run));
        return Ok(result);
    }
    result.hints.extend(remind_to_score(context, id));
    // Models that must fill in every field send 0.
    if logs::is_summary(run) && selection.index.is_none_or(|index| index == 0) {
        return logs::add_summary(context, id, result).await;
    }
    let is_first_page = selection.is_first_page(context.pager);
    result.request.take_if(|_| !is_first_page);
    result.abbreviate_query();
    if is_first_page {
        result.traps = list_warnings(context, id).await?;
    }
    hold_memory(add_data(context, id, selection, fields, result)).await
}

/// Adds one page of the response, or of the rows of its view.
async fn add_data(
    context: &Context,
    id: EvidenceId,
    selection: SeriesSelection,
    fields: Vec<String>,
    mut result: Evidence,
) -> Result<Evidence, Problem> {
    let state = &context.state;
    let run = state.find_run(id).ok_or_else(|| Problem::missing_item(id))?;
    let kind = LinesKind::of(View::find(state, id));
    let is_first_page = selection.is_first_page(context.pager);
    let payload = match context.engine().results.load_view(&context.ledger, state, id).await {
        Err(ApiError::Missing) => return Ok(result),
        loaded => loaded?,
    };
    let rows = match kind {
        LinesKind::Code if context.pager.is_compact => usize::MAX,
        LinesKind::Code => WHOLE_ROWS,
        LinesKind::Records if run.query.ask.is_calculation() => WHOLE_ROWS,
        LinesKind::Records => TOP_ROWS,
    };
    let limit = context.pager.limit.or(is_first_page.then_some(rows));
    let (pager, query) = (Pager { limit, ..context.pager }.reserve(&result), run.query.clone());
    let (row_citer, table_citer) = (Citer::for_rows(state, id), Citer::for_table(state, id));
    let reduce = move |mut data: Data| {
        let summary = payload.as_ref().filter(|_| is_first_page).and_then(|view| view.summarize());
        let lines = payload.map(|payload| payload.list_rows()).unwrap_or_default();
        if !lines.is_empty() && !matches!(data, Data::Table(_)) {
            data = Data::Lines { total: Total::Unknown, lines };
        }
        let hint = match kind {
            // Its fields say what each line is, which the text shows in their place.
            LinesKind::Code if pager.is_compact => None,
            _ if pager.is_compact => select_compact_fields(&mut data, &fields),
            _ => select_fields(&mut data, &fields),
        };
        // Whether the warning applies is known only after paging.
        let pager = pager.reserve(&(hint.unwrap_or(EARLY_END_CAVEAT), &summary));
        let citer = if matches!(data, Data::Table(_)) { table_citer } else { row_citer };
        let query = fit_query(&query, &data).into_owned();
        let paged = page_data(data, &query, &selection, kind, citer, pager);
        (paged.map(|(page, cursor)| (DataPage { summary, ..page }, cursor)), hint)
    };
    if let Some((page, hint)) =
        context.engine().results.reduce_response(&context.ledger, state, id, reduce).await?
    {
        result.add_page(page?);
        result.hints.extend(hint.map(str::to_owned));
    }
    Ok(result)
}

fn is_content_redacted(state: &State, id: EvidenceId) -> bool {
    let raw = state.evidence.get(&id).and_then(|record| raw_of(record));
    raw.is_some_and(|raw| is_redacted(state, &raw.body))
}

impl Evidence {
    fn new(context: &Context, id: EvidenceId) -> Result<Self, Problem> {
        let state = &context.state;
        let record = state.evidence.get(&id).ok_or_else(|| Problem::missing_item(id))?;
        let retracted =
            state.retraction_of(id).map(|retraction| format!("Retracted by {}.", retraction.id));
        let mut warnings: Vec<_> = retracted.into_iter().collect();
        if is_content_redacted(state, id) {
            warnings.push("The content was redacted.".to_owned());
        }
        warnings.extend(context.warn_of_simulated(&[id]));
        Ok(Self {
            id: id.into(),
            stream: record.stream.to_string(),
            provenance: context.describe_provenance(id.into()),
            executed_at: record.executed_at().map(Micros::rfc3339),
            warnings,
            ..Self::default()
        })
    }

    fn add_run(&mut self, state: &State, id: EvidenceId, run: &Run) {
        let is_read_whole = LinesKind::of(View::find(state, id)) == LinesKind::Code;
        self.outcome = Some(Outcome::of(run));
        let spec = &run.query.ask;
        self.request = Some(RepeatArguments::from(&run.query));
        self.inputs = spec.is_calculation().then(|| spec.inputs().map(str::to_owned).collect());
        match &run.progress {
            Progress::Pending => self.set_pending(),
            Progress::Ended { why, .. } => {
                self.error =
                    Some(QueryError { cause: why.clone(), source_message: None, hint: None })
            }
            Progress::Answered(answered) => {
                let summary = &answered.summary;
                let gaps: Vec<String> =
                    summary.missing.iter().chain(&summary.truncated).cloned().collect();
                self.duration_ms = Some(answered.took_us / 1_000);
                // The most frequent values are all that such a query asks for.
                let is_whole = summary.truncated.as_deref().is_none_or(is_top_list);
                let has_gaps = !summary.missing.is_empty() || summary.reason.is_some();
                // A tool does not say what it left out.
                self.complete = Some(is_whole && !has_gaps && !state.rests_on_tool_reply(id));
                self.headline = (summary.series > 0).then(|| summary.headline.rounded().phrase());
                self.warnings.extend(gaps);
                for remark in &summary.remarks {
                    let is_note = remark.level == RemarkLevel::Info && is_read_whole;
                    let list = if is_note {
                        self.notes.get_or_insert_default()
                    } else {
                        &mut self.warnings
                    };
                    list.push(remark.text.clone());
                }
                self.error = summary.reason.as_ref().map(|reason| QueryError {
                    cause: reason.what.clone(),
                    source_message: non_empty(&reason.detail),
                    hint: non_empty(&reason.todo),
                });
            }
        }
    }

    pub(super) fn add_hint(&mut self, hint: String) {
        self.hints.push(hint);
    }

    fn set_pending(&mut self) {
        self.outcome = Some(Outcome::Pending);
        if !self.hints.iter().any(|hint| hint == PENDING_HINT) {
            self.hints.push(PENDING_HINT.to_owned());
        }
    }

    fn set_failed(&mut self, cause: String) {
        self.outcome = Some(Outcome::Failed);
        self.error = Some(QueryError { cause, source_message: None, hint: None });
    }

    fn abbreviate_query(&mut self) {
        let Some(request) = &mut self.request else { return };
        let Some((end, _)) = request.query.char_indices().nth(MAX_QUERY_CHARS) else { return };
        request.query.replace_range(end.., "…");
        self.hints.push("For the whole query text, call get_item.".to_owned());
    }

    fn warn_of_unfetched(&mut self, fetched: usize, hits: u64) {
        if hits > fetched as u64 {
            self.complete = Some(false);
            self.warnings.push(format!("The result has {fetched} of {hits} matching lines."));
        }
    }

    fn add_page(&mut self, (page, next_cursor): (DataPage, Option<String>)) {
        if let Some(end) = &page.ends_at {
            self.warnings.push(format!("No series has data after {end}. {EARLY_END_CAVEAT}"));
        }
        if let Some(hits) = page.hits
            && page.has_lines()
        {
            self.warn_of_unfetched(page.total, hits);
        }
        if page.hits > Some(0) && !page.has_lines() && page.table.is_none() {
            self.hints.push(COUNT_HINT.to_owned());
        }
        if next_cursor.is_some() {
            self.hints
                .push("For more, call get_evidence with `cursor` set to `next_cursor`.".to_owned());
        }
        if page.series.iter().flatten().any(|series| series.points.is_some())
            && page.intervals.is_none()
            && page.text.is_none()
            && page.table.is_none()
        {
            self.hints.push(
                "For values over time, call get_evidence with `series` set to an `index`, or \
                 `compare` set to several."
                    .to_owned(),
            );
        }
        (self.data, self.next_cursor) = (Some(page), next_cursor);
    }
}

fn explain_absence(state: &State, id: EvidenceId) -> Option<String> {
    Some(match absence_of(state, id)? {
        Absence::Proven { control } => {
            format!("{id} is verified: the same query found data in {control}.")
        }
        Absence::NoKnownEvent => format!("A person waived the control for {id}."),
        Absence::Unproven if state.find_run(id)?.query.ask.is_calculation() => {
            format!(
                "{id} is unverified. Check the SQL on rows that should match, such as with GROUP BY."
            )
        }
        Absence::Unproven => {
            format!("{id} is unverified. Call run_control, or diagnose_empty if it is empty.")
        }
        Absence::Partial if state.rests_on_tool_reply(id) => {
            format!("{id} rests on a tool's reply, so it cannot show absence.")
        }
        Absence::Partial => format!("{id} is incomplete, so it cannot show absence."),
        Absence::ControlFailed { control } => {
            format!("{id} shows nothing: its control {control} is empty too. Fix the query.")
        }
    })
}
