//! Traces: where the time went between a baseline and a window, and the critical path of one trace.
//!
//! Both analyses read a stored search or an uploaded file. A span is cited by its position there.
//! A stored search is the responses for its slices of time, followed by a report of its gaps. A file
//! gets its view when it is added, and only then is it cited by span instead of by line.
//!
//! A comparison goes from `overview`, which selects the traces, through `calls` and `assessment` to
//! `compare`, which ranks the operations; `scan` and `signals` bring them to "What changed". One trace
//! goes from its [timeline](file_readers::files::spans::timeline) through `path` to `explanation` and `waterfall`.
//! This file reads the parameters and assembles the results.
//!
//! Parsing and the tree of spans are in [`evidence::traces`], and this module draws conclusions
//! from them.

mod assessment;
mod calls;
mod compare;
mod dataset;
mod examples;
mod explanation;
mod headline;
mod hosts;
mod links;
mod outline;
mod overview;
mod parts;
mod path;
mod peers;
mod proof;
mod scan;
mod scatter;
mod scope;
mod signals;
mod tables;
#[cfg(test)]
#[path = "../../../tests/support/spans.rs"]
pub(crate) mod testing;
mod view;
mod waterfall;

pub use scan::list_traced_calls;
pub(crate) use scan::{list_latest_scans, list_scans};
pub use view::TracesView;

use analysis::framework::proofs::{Wording, find_settings};
use analysis::framework::registry::{Analysis, Context, Source, refuse, with_details};
use analysis::framework::scan_scope::{check_matchers, resolve_windows};
use analysis::framework::selection::{format_label, invalid_parameter, parse_evidence_id};
use async_trait::async_trait;
use dataset::Dataset;
use evidence::display::format_grouped;
use evidence::formats::limits::SizeLimits;
use evidence::query::connector::FieldName;
use evidence::query::{Query, Statement};
use evidence::time::Window;
use evidence::traces::{BASELINE_SETTING, MAX_SPANS, SERVICES_SETTING, Search, Trace};
use explanation::Explanation;
use ledger::claim::Claim;
use ledger::id::EvidenceId;
use ledger::model::state::{Evidence, Progress, State};
use ledger::rules::scope::Scope;
use overview::Selection;
use scope::{SCOPE_SETTING, outline};
use serde::Serialize;
use service_types::analyses::{AnalysisResult, Descriptor, Draft, Params, QueryRequest};
use service_types::changes::Windows;
use service_types::error::ApiError;
use service_types::records::{Choice, RunStarted};
use service_types::traces::{NAME, TRACE_NAME, TraceNotes, TracesPage};
use views::proof::Proof;
use waterfall::{Focus, Layout};

const NO_TRACES: &str = "No traces yet. Search a Jaeger source, or add a file of traces.";
const NOT_IN_SOURCE: &str = "The source has no trace with this ID.";
const SAMPLING_HINT: &str = "Most systems keep only a sample of their traces, although every \
    request logs its ID. A trace may also have expired, or not have arrived yet.";
/// A trace that is asked for by its ID alone is looked for in this many recent results.
const MAX_SEARCHED: usize = 8;
/// For each window of a scan. Jaeger needs over a millisecond for each trace that it returns, and
/// the first leads of an alert wait for it, so a scan asks for fewer than other searches do.
const SCAN_TRACES: usize = 300;

pub struct TracesAnalysis;
pub struct TraceAnalysis;

/// The JSON of this struct can be deserialized as either `TracesPage` or `TraceNotes`.
#[derive(Serialize)]
struct TraceDetails {
    #[serde(flatten)]
    page: TracesPage,
    #[serde(flatten)]
    notes: TraceNotes,
}

#[async_trait]
impl Analysis for TracesAnalysis {
    fn describe(&self) -> Descriptor {
        let description = "Compare the traces of a search or file with a baseline: waiting \
            between caller and callee, own time and failures, per operation.";
        Descriptor::new(NAME, "Traces", description)
            .param("evidence", "Default: the latest traces")
            .param("window_from", "Default: the onset")
            .param("window_to", "Window end")
            .param("healthy_from", "Baseline start")
            .param("healthy_to", "Baseline end")
            .param("healthy", "Other evidence as the baseline")
            .option("healthy_from", "Baseline start")
            .option("healthy_to", "Baseline end")
            .option("search", "`traces` only: conditions such as `service=web`.")
            .unlisted()
    }

    async fn run_queries(
        &self,
        source: &dyn Source,
        request: QueryRequest,
    ) -> Result<Vec<RunStarted>, ApiError> {
        let windows = resolve_windows(source, &request)?;
        check_matchers(&request.matchers)?;
        let query = build_query(source, &request.options.get("search"), windows, None)?;
        Ok(vec![source.submit("", query).await?])
    }

    async fn analyze(
        &self,
        context: &dyn Context,
        params: &Params,
    ) -> Result<AnalysisResult, ApiError> {
        let store = context.evidence();
        let choices = list_choices(context).await;
        let chosen = parse_evidence_id(&params.get("evidence"), NAME)?;
        let latest = choices.first().map(|choice| choice.id);
        let mut page = TracesPage { choices, ..TracesPage::default() };
        let Some(id) = chosen.or(latest) else { return report_absence(&page, NO_TRACES) };
        let record = store.state().evidence.get(&id).ok_or(ApiError::Missing)?;
        page.origin = Some((id, record.stream.clone()));
        if let Some(headline) = explain_unanswered(record) {
            let mut result = report_absence(&page, &headline)?;
            result.is_pending = store.state().is_pending(id);
            return Ok(result);
        }
        let dataset = Dataset::load(store, id).await?;
        if dataset.is_empty_lookup() {
            return report_missing_trace(&page, NOT_IN_SOURCE);
        }
        let healthy = match parse_evidence_id(&params.get("healthy"), NAME)? {
            Some(other) if other != id => Some(Dataset::load(store, other).await?),
            _ => None,
        };
        let is_new = |id| store.state().find_size_limits(id) == SizeLimits::CURRENT;
        if let Some(healthy) = healthy.as_ref().filter(|healthy| is_new(id) || is_new(healthy.id)) {
            check_size(&dataset, healthy)?;
        }
        let selection = Selection::resolve(&dataset, healthy.as_ref(), params, context.times())?;
        let compare = move || {
            if healthy.is_none()
                && let Some(trace) = dataset.find_only_trace()
            {
                return report_trace(&dataset, &trace, Focus::default(), page);
            }
            report_comparison(&selection, &dataset, healthy.as_ref(), page)
        };
        store.compute(compare).await?
    }

    fn is_input(&self, evidence: &Evidence) -> bool {
        is_search(evidence)
    }

    /// Without settings, the view of the cited evidence shows the same comparison.
    fn is_source_of(&self, state: &State, claim: &Claim) -> bool {
        find_settings(state, claim, NAME).is_some()
    }

    async fn prove(&self, context: &dyn Context, claim: &Claim) -> Option<Proof> {
        let store = context.evidence();
        let params = find_settings(store.state(), claim, NAME)?;
        let baseline: Option<EvidenceId> = params.get("healthy").parse().ok();
        let mut cited = claim.evidence.iter().map(|cited| cited.id);
        let id = match params.get("evidence").parse() {
            Ok(chosen) => cited.find(|id| *id == chosen)?,
            Err(_) => cited.find(|id| Some(*id) != baseline)?,
        };
        let dataset = Dataset::load(store, id).await.ok()?;
        let healthy = match baseline {
            Some(other) if other != id => Some(Dataset::load(store, other).await.ok()?),
            _ => None,
        };
        let selection =
            Selection::resolve(&dataset, healthy.as_ref(), &params, context.times()).ok()?;
        let wording = Wording::of(store.state(), claim);
        let compare = move || {
            let comparison = selection.compare(&dataset, healthy.as_ref());
            proof::prove_with_comparison(id, &comparison, &wording)
        };
        store.compute(compare).await.ok()?
    }
}

#[async_trait]
impl Analysis for TraceAnalysis {
    fn describe(&self) -> Descriptor {
        Descriptor::new(TRACE_NAME, "Trace", "Show the critical path and errors of one trace.")
            .param("trace", "Trace ID")
            .param("evidence", "Default: recent traces")
            .param("row", "Instead of an ID: the row of a span in the evidence")
            .unlisted()
    }

    async fn run_queries(
        &self,
        _: &dyn Source,
        _: QueryRequest,
    ) -> Result<Vec<RunStarted>, ApiError> {
        Err(refuse("collect a trace", "it needs no time range", "Run a query with its ID."))
    }

    async fn analyze(
        &self,
        context: &dyn Context,
        params: &Params,
    ) -> Result<AnalysisResult, ApiError> {
        let invalid = |what, why: String| invalid_parameter(what, TRACE_NAME, &why);
        let text = params.get("trace");
        let mut search = Search::default();
        if !text.trim().is_empty() {
            search.set("trace", text.trim()).map_err(|why| invalid("the ID", why))?;
        }
        let row = match params.get("row").as_str() {
            "" => None,
            row => Some(row.parse::<u32>().map_err(|error| invalid("the row", error.to_string()))?),
        };
        if search.trace.is_none() && row.is_none() {
            return report_absence(&TracesPage::default(), "Name a trace by its ID.");
        }
        let store = context.evidence();
        let is_unfolded = !params.get("unfold").is_empty();
        let chosen = parse_evidence_id(&params.get("evidence"), TRACE_NAME)?;
        // A row means something only in its own evidence, so only an ID is looked for elsewhere.
        let recent = if search.trace.is_some() { list_choices(context).await } else { Vec::new() };
        let others = recent.into_iter().map(|choice| choice.id).filter(|id| Some(*id) != chosen);
        let candidates: Vec<_> = chosen.into_iter().chain(others).take(MAX_SEARCHED).collect();
        let mut headline = "This trace is not in the recent evidence.";
        for id in candidates {
            let record = store.state().evidence.get(&id).ok_or(ApiError::Missing)?;
            let origin = Some((id, record.stream.clone()));
            let page = TracesPage { origin, ..TracesPage::default() };
            if explain_unanswered(record).is_some() {
                continue;
            }
            let dataset = Dataset::load(store, id).await?;
            let wanted = search.trace;
            if dataset.is_empty_lookup() && dataset.search.trace == wanted {
                headline = NOT_IN_SOURCE;
            }
            let row = if Some(id) == chosen { row } else { None };
            let find = move || {
                let trace = match wanted {
                    Some(wanted) => dataset.traces.find(wanted),
                    None => dataset.traces.find_by_position(row?),
                };
                Some(report_trace(&dataset, &trace?, Focus { row, is_unfolded }, page))
            };
            if let Some(result) = store.compute(find).await? {
                return result;
            }
        }
        match search.trace {
            Some(_) => report_missing_trace(&TracesPage::default(), headline),
            None => {
                report_absence(&TracesPage::default(), "No span of this evidence has that row.")
            }
        }
    }

    /// The view of the cited evidence shows the trace.
    fn is_source_of(&self, _: &State, _: &Claim) -> bool {
        false
    }
}

/// Records and queues the search of both windows for "What changed".
pub(crate) async fn submit(
    source: &dyn Source,
    windows: Windows,
    scope: Option<&Scope>,
) -> Result<RunStarted, ApiError> {
    let mut query = build_query(source, "", windows, Some(SCAN_TRACES))?;
    if let Some(scope) = scope.filter(|scope| scope.is_selective() && !source.is_replayed())
        && let Some(search) = query.ask.statement()
    {
        let search = (search.clone().try_with(SCOPE_SETTING, &outline(scope)))
            .and_then(|search| search.try_with(SERVICES_SETTING, &scope.list_services()))
            .map_err(|error| refuse("search for traces", error.to_string(), "Change the scope."))?;
        query.ask = search.into();
    }
    source.submit("", query).await
}

/// Without a number of `traces` for each window, the source's default applies.
fn build_query(
    source: &dyn Source,
    text: &str,
    Windows { baseline, incident }: Windows,
    traces: Option<usize>,
) -> Result<Query, ApiError> {
    let refuse = |why, hint| refuse("search for traces", why, hint);
    if !source.has_language(NAME) {
        let why = format!("{} has no traces", source.name());
        return Err(refuse(why, "Choose the stream of a Jaeger source."));
    }
    let search = text.parse::<Search>().map_err(|why| refuse(why, "Correct the search."))?;
    let mut statement = Statement::new(NAME, &search.to_string());
    statement.is_timeless = search.trace.is_some();
    if !statement.is_timeless {
        statement = statement
            .try_with(BASELINE_SETTING, &baseline)
            .map_err(|error| refuse(error.to_string(), "Choose another baseline."))?;
    }
    if let Some(traces) = traces {
        statement = statement.with_field(FieldName::Size, &traces.to_string());
    }
    Ok(Query { ask: statement.into(), window: incident })
}

fn is_search(record: &Evidence) -> bool {
    record.run().is_some_and(|run| run.query.ask.language_key() == NAME)
}

/// The windows of a search that was made for a comparison. Fails if its baseline cannot be read.
fn find_windows(query: &Query) -> Result<Option<Windows>, ApiError> {
    let Some(search) = query.ask.statement_in(NAME) else { return Ok(None) };
    let baseline = search.try_get::<Window>(BASELINE_SETTING).map_err(|error| {
        refuse("show traces", error.to_string(), "Run a new comparison, and retract this search.")
    })?;
    Ok(baseline.map(|baseline| Windows { baseline, incident: query.window }))
}

/// The scope to which a search was limited. Fails if it cannot be read.
fn find_scope(query: &Query) -> Result<Option<Scope>, ApiError> {
    let Some(search) = query.ask.statement_in(NAME) else { return Ok(None) };
    search
        .try_get(SCOPE_SETTING)
        .map_err(|error| refuse("show traces", error.to_string(), "Scan again."))
}

/// Whether a scan selected the same traces as `scope` does.
pub(crate) fn has_scope(query: &Query, scope: &Scope) -> bool {
    find_scope(query).is_ok_and(|used| used == scope.is_selective().then(|| outline(scope)))
}

/// The files with traces, and the searches that are neither retracted nor redacted, newest first.
async fn list_choices(context: &dyn Context) -> Vec<Choice> {
    let files = context.analyze_files().await.into_iter();
    let files: Vec<EvidenceId> =
        files.filter(|(_, file)| file.reader.name == NAME).map(|(id, _)| id).collect();
    let state = context.evidence().state();
    let is_usable = |record: &Evidence| {
        let is_redacted = record.blob().is_some() && state.find_blob(record.id).is_none();
        !is_redacted && !state.is_retracted(record.id)
    };
    (state.evidence.values().rev())
        .filter(|record| files.contains(&record.id) || (is_search(record) && is_usable(record)))
        .map(|record| Choice { id: record.id, words: format_label(record) })
        .collect()
}

fn report_absence(page: &TracesPage, headline: &str) -> Result<AnalysisResult, ApiError> {
    let mut result = with_details(page)?;
    headline.clone_into(&mut result.headline);
    Ok(result)
}

/// `None` for a file, and for a search that returned a result.
fn explain_unanswered(record: &Evidence) -> Option<String> {
    let run = record.run()?;
    Some(match run.answer() {
        Some(answer) => format!("The search failed: {}.", answer.summary.reason.as_ref()?.what),
        None if run.progress == Progress::Pending => "The search is still running.".to_owned(),
        None => "The search ended without a result.".to_owned(),
    })
}

/// Says why a trace may be missing, since that is usually no fault.
fn report_missing_trace(page: &TracesPage, headline: &str) -> Result<AnalysisResult, ApiError> {
    let mut result = report_absence(page, headline)?;
    SAMPLING_HINT.clone_into(&mut result.coverage);
    Ok(result)
}

fn report_comparison(
    selection: &Selection,
    dataset: &Dataset,
    healthy: Option<&Dataset>,
    mut page: TracesPage,
) -> Result<AnalysisResult, ApiError> {
    let comparison = selection.compare(dataset, healthy);
    let table = tables::tabulate_operations(&comparison.overview.operations);
    page.overview = Some(comparison.overview);
    let mut result = with_details(&page)?;
    result.headline = comparison.headline;
    result.coverage = comparison.coverage;
    result.warnings = comparison.warnings;
    result.tables = vec![table];
    result.evidence = [dataset].into_iter().chain(healthy).map(|dataset| dataset.id).collect();
    Ok(result)
}

fn report_trace(
    dataset: &Dataset,
    trace: &Trace<'_>,
    focus: Focus,
    mut page: TracesPage,
) -> Result<AnalysisResult, ApiError> {
    let explanation = Explanation::new(trace);
    let layout = Layout::new(&explanation, focus);
    let (waterfall, notes) = layout.draw();
    let selected = waterfall.rows.iter().find(|row| row.row == waterfall.selected);
    let draft = selected.map(|row| Draft::new(notes.draft_finding(row), dataset.id, Some(row.row)));
    page.trace = Some(waterfall);
    let mut result = with_details(&TraceDetails { page, notes })?;
    result.headline = explanation.write_headline();
    result.coverage = explanation.describe(dataset.id);
    result.warnings = dataset.list_warnings();
    result.warnings.extend(explanation.list_warnings());
    result.warnings.extend(layout.describe_omissions());
    result.tables = tables::tabulate_trace(&explanation);
    result.evidence = vec![dataset.id];
    result.drafts.extend(draft);
    Ok(result)
}

/// Refuses two datasets with more spans than one may have, because they share its memory.
fn check_size(dataset: &Dataset, healthy: &Dataset) -> Result<(), ApiError> {
    let spans = dataset.traces.count_spans() + healthy.traces.count_spans();
    if spans <= MAX_SPANS {
        return Ok(());
    }
    let [spans, limit] = [spans, MAX_SPANS].map(|count| format_grouped(count as u64));
    let why = format!("together they have {spans} spans; the limit is {limit}");
    let operation = format!("compare {} with {}", dataset.id, healthy.id);
    Err(refuse(operation, why, "Choose smaller files or searches."))
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::Micros;

    #[test]
    fn an_unreadable_baseline_is_not_taken_for_none() {
        let window = Window { start: Micros::from_secs(0), end: Micros::from_secs(60) };
        let find = |search: Statement| find_windows(&Query { ask: search.into(), window });
        let search = || Statement::new(NAME, "*");
        assert!(matches!(find(search()), Ok(None)));
        assert!(matches!(find(search().try_with(BASELINE_SETTING, &window).unwrap()), Ok(Some(_))));
        assert!(find(search().try_with(BASELINE_SETTING, "yesterday").unwrap()).is_err());
    }
}
