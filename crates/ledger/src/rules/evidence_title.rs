//! Names evidence on every page and in every report.
//!
//! The title that someone gave it comes first. A query of metrics then has the title from the catalog
//! or from its source's metadata, which is recorded with the query, and otherwise its metric's name.

use crate::claim::presentation::is_same_query;
use crate::id::{AnyId, EvidenceId};
use crate::model::actor::SYSTEM_ACTOR;
use crate::model::linked_runs::RunLink;
use crate::model::state::{Evidence, EvidenceKind, State};
use evidence::display::shorten;
use evidence::query::{QuerySpec, SCAN, query_title, title_described_query};
use evidence::secrets::mask;

/// This many characters fill two lines of a caption.
const MAX_QUERY_CHARS: usize = 200;
/// Stands for a query of metrics in a report that hides queries.
pub const UNTITLED: &str = "The measured metric";

/// Plain text that may have parts of a query. A report that hides queries needs [`title_without_query`].
pub fn title_evidence(state: &State, record: &Evidence) -> String {
    if let Some(title) = find_given_title(state, record.id) {
        // The title of an alert's chart quotes the alert's labels.
        return mask(title).into_owned();
    }
    if record.is_stored_rows()
        && let Some(RunLink::ProbeOf(result)) = state.find_link(record.id)
        && let Some(result) = state.evidence.get(&result)
        && !result.is_stored_rows()
    {
        return title_evidence(state, result);
    }
    match &record.what {
        EvidenceKind::Run(run) if run.query.ask.is_tally() => title_comparison(state, record),
        EvidenceKind::Run(run) => title_run(state, record.id, &run.query.ask),
        EvidenceKind::Material { title, .. } => title.clone(),
    }
}

fn title_run(state: &State, id: EvidenceId, spec: &QuerySpec) -> String {
    let text = spec.entered_text();
    let has_name =
        spec.is_promql() || spec.is_calculation() || matches!(spec, QuerySpec::QueryDsl { .. });
    // A secret could no longer be recognized once the query is taken apart.
    if !has_name || mask(&text) != text {
        return title_query(spec);
    }
    match state.find_description(id) {
        Some(description) => mask(&title_described_query(spec, description)).into_owned(),
        None => query_title(spec),
    }
}

/// A comparison with the episodes is named after the result that it compares.
fn title_comparison(state: &State, record: &Evidence) -> String {
    // An input precedes its calculation. An imported log need not keep to that.
    let input = record.inputs().into_iter().find(|input| *input < record.id);
    match input.and_then(|input| state.evidence.get(&input)) {
        Some(input) => format!("{}, compared with episodes", title_evidence(state, input)),
        None => "Comparison with episodes".to_owned(),
    }
}

/// The title that someone gave the evidence, or else only its kind.
pub fn title_without_query(state: &State, record: &Evidence) -> String {
    let Some(run) = record.run() else { return title_evidence(state, record) };
    let spec = &run.query.ask;
    let comment = find_comment(spec.text()).filter(|_| spec.is_calculation());
    let kind = if spec.is_promql() { UNTITLED } else { "Result of a query" };
    mask(find_given_title(state, record.id).or(comment).unwrap_or(kind)).into_owned()
}

/// The title from a person, an agent, a playbook or an alert. Each run of the alert's query shares
/// the title of the alert's chart.
pub fn find_given_title(state: &State, id: EvidenceId) -> Option<&str> {
    find_typed_title(state, id).or_else(|| state.title(id)).or_else(|| {
        let chart = state.find_alert_chart()?;
        state.title(chart).filter(|_| is_same_query(state, id, chart))
    })
}

/// The title that somebody gave a chart. A measurement that Inquest made replaces the earlier charts
/// of its query and time, so it keeps the newest of their titles.
pub fn find_typed_title(state: &State, id: EvidenceId) -> Option<&str> {
    let find_own = |id: EvidenceId| {
        let title = state.titles.get(&id.into())?;
        (title.stamp.by.0 != SYSTEM_ACTOR).then_some(title)
    };
    let inherit = || {
        let query = &state.find_run(id)?.query;
        if !query.ask.is_promql() || !is_measurement(state, id) {
            return None;
        }
        let is_replaced = |earlier: EvidenceId| {
            earlier < id
                && is_same_query(state, earlier, id)
                && !state.is_retracted(earlier)
                && state
                    .find_run(earlier)
                    .is_some_and(|run| run.query.window.overlaps(query.window))
        };
        let titles = state.titles.keys().filter_map(|item| match item {
            AnyId::EvidenceId(earlier) => find_own(*earlier).filter(|_| is_replaced(*earlier)),
            _ => None,
        });
        titles.max_by_key(|title| title.stamp.seq).filter(|_| !state.predates_editor())
    };
    find_own(id).or_else(inherit).map(|title| title.text.as_str())
}

/// Whether Inquest ran the query by itself, or to measure an action.
fn is_measurement(state: &State, id: EvidenceId) -> bool {
    let mut measured = state.actions.values().filter_map(|action| action.measured.as_ref());
    state.evidence.get(&id).is_some_and(|record| record.recorded.by.0 == SYSTEM_ACTOR)
        || measured.any(|(_, before, after)| [before.evidence, after.evidence].contains(&id))
}

/// The query on one line, with likely secrets masked. A task of the log explorer has the title that
/// it was recorded with, and a calculation has its opening comment.
pub fn title_query(spec: &QuerySpec) -> String {
    let text = spec.entered_text();
    let title = match spec {
        QuerySpec::QueryString { .. } => format!("Logs matching {text}"),
        QuerySpec::QueryDsl { .. } => match spec.exploration() {
            Some(task) => task.title,
            None => format!("Logs matching {text}"),
        },
        _ if spec.is_calculation() => find_comment(&text).unwrap_or(&text).to_owned(),
        _ if spec.language_key() == SCAN => "What changed in the metrics".to_owned(),
        _ if spec.language_key() == "git" => format!("git {}", text.trim_start_matches("git ")),
        _ if spec.language_key() == "traces" && is_trace_search(&text) => {
            format!("Traces matching {text}")
        }
        _ => text.into_owned(),
    };
    // Masking comes first, because a secret that is cut may no longer look like one.
    shorten(&mask(&title).split_whitespace().collect::<Vec<_>>().join(" "), MAX_QUERY_CHARS)
}

/// Whether the evidence is one commit or one trace without a typed title. Its stored response has
/// the commit's subject or the trace's operation.
pub fn is_named_by_response(state: &State, id: EvidenceId) -> bool {
    let Some(run) = state.find_run(id).filter(|_| state.title(id).is_none()) else { return false };
    let Some(statement) = run.query.ask.statement() else { return false };
    let text = statement.text.trim();
    match statement.language.as_str() {
        "git" => text.trim_start_matches("git ").starts_with("show") && !text.contains(':'),
        "traces" => !is_trace_search(text),
        _ => false,
    }
}

/// Whether a query of traces has conditions or the wildcard, instead of the ID of one trace.
fn is_trace_search(text: &str) -> bool {
    text.trim().trim_start_matches("trace=").contains(['=', '*'])
}

fn find_comment(sql: &str) -> Option<&str> {
    let comment = sql.lines().next()?.strip_prefix("--")?.trim();
    Some(comment).filter(|comment| !comment.is_empty())
}
