//! Searches connected logs for the group coordinator's lines, and counts the rebalances in them.

use super::evaluate::{Coverage, Measurement};
use super::files::find_busiest_period;
use super::plan::MAX_TITLE_CHARS;
use super::{Check, FileMeasure, PlannedCheck, Playbook};
use evidence::display::format_count;
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Data, Line, Reading, Total};
use evidence::telemetry::{MESSAGE_FIELDS, normalize_service};
use evidence::time::{Micros, Window};
use file_readers::files::readers::log::{START_PHRASES, find_rebalancing_group};
use ledger::model::linked_runs::PlaybookCheck;
use ledger::model::state::State;
use ledger::rules::kafka_defaults::is_default_filter;
use ledger::rules::scope::{Extent, Scope};
use ledger::text::one_line;
use log_explorer::LogScope;
use serde_json::json;
use std::collections::BTreeMap;

/// Far more than a storm needs to show, in a response of about half a megabyte.
const MAX_LINES: usize = 500;
/// An empty result does not tell a calm cluster from one whose logs are elsewhere.
const NO_REBALANCES: &str =
    "The connected logs show no rebalance, but may lack the group coordinator's lines";

/// Where a source keeps its log lines.
#[derive(Clone, Copy, Debug)]
pub struct LogIndex<'a> {
    pub name: &'a str,
    pub time_field: &'a str,
    /// The configured field, which is searched along with the usual ones.
    pub message_field: Option<&'a str>,
}

impl Check {
    pub(super) fn reads_logs(&self) -> bool {
        matches!(self.file, Some(FileMeasure::Rebalances))
    }
}

/// The incident's scope together with its brokers, or its whole environment if they are unknown. `None`
/// if no check reads logs, or if a person's own `matchers` may select another cluster.
pub fn choose_log_scope(state: &State, playbooks: &[&Playbook], matchers: &str) -> Option<Scope> {
    playbooks.iter().flat_map(|playbook| &playbook.checks).find(|check| check.reads_logs())?;
    let mut scope = is_default_filter(state, matchers).then(|| state.scope())?;
    // A team's search selects the lines of its own services, which are often only clients.
    scope.log_filter.clear();
    let mut parts = Vec::new();
    if let Some(contents) = &mut scope.contents {
        parts.extend(contents.kafka.iter().flat_map(|cluster| cluster.parts.clone()));
        let services = parts.iter().filter_map(|part| part.service.as_deref());
        contents.services.extend(services.map(normalize_service));
    }
    if parts.is_empty() {
        scope.extent = Extent::Whole;
        scope.members.clear();
        scope.label_filter.clear();
    } else if scope.extent == Extent::Members {
        for part in parts {
            scope.add_member(part);
        }
    }
    Some(scope)
}

/// Plans a search for each check that reads logs. `window` and `matchers` are those of the metric
/// checks, and tie the searches to their run. Only `scope` filters the lines.
pub fn plan_log_searches(
    playbooks: &[&Playbook],
    index: LogIndex<'_>,
    window: Window,
    matchers: &str,
    scope: Option<&LogScope>,
) -> Vec<PlannedCheck> {
    let mut planned = Vec::new();
    for playbook in playbooks {
        for check in playbook.checks.iter().filter(|check| check.reads_logs()) {
            planned.push(PlannedCheck {
                check: PlaybookCheck::new(&playbook.id, &check.id, matchers),
                title: one_line(&format!("Lines: {}", check.title), MAX_TITLE_CHARS),
                query: Query { ask: write_search(index, scope), window },
            });
        }
    }
    planned
}

fn write_search(
    LogIndex { name, time_field, message_field }: LogIndex<'_>,
    scope: Option<&LogScope>,
) -> QuerySpec {
    let fields: Vec<&str> = message_field.into_iter().chain(MESSAGE_FIELDS).collect();
    let phrases = START_PHRASES.map(|phrase| {
        json!({ "multi_match": {
            "query": phrase.trim(), "type": "phrase", "fields": fields, "lenient": true,
        } })
    });
    let mut query = json!({ "bool": { "should": phrases, "minimum_should_match": 1 } });
    if let Some(inside) = scope.and_then(|scope| scope.to_dsl(time_field).ok()) {
        query = json!({ "bool": { "filter": [query, inside] } });
    }
    let body = json!({
        "query": query,
        "size": MAX_LINES,
        "sort": [{ time_field: { "order": "desc", "unmapped_type": "date" } }],
    });
    QuerySpec::dsl(name, body.to_string(), time_field)
}

/// Observes the busiest period of each group.
pub(super) fn measure_rebalances(reading: &Reading) -> Measurement {
    let Data::Lines { total, lines } = &reading.data else {
        return Measurement::without_data(NO_REBALANCES);
    };
    let mut starts: BTreeMap<&str, Vec<Micros>> = BTreeMap::new();
    for line in lines {
        if let Some(group) = find_group(line) {
            starts.entry(group).or_default().extend(line.at);
        }
    }
    let read = starts.values().map(Vec::len).sum::<usize>() as u64;
    let counted = format_count(read, "log line");
    let coverage = if *total == Total::Exact(read) && reading.missing.is_empty() {
        Coverage::Complete(counted)
    } else {
        Coverage::Partial(format!("partial result of {counted}"))
    };
    let periods = starts.into_iter().filter_map(|(group, times)| find_busiest_period(group, times));
    Measurement { observations: periods.collect(), coverage, absence: NO_REBALANCES.to_owned() }
}

/// A message in a field with an unusual name is among the line's other fields.
fn find_group(line: &Line) -> Option<&str> {
    let in_fields = line.fields.iter().find_map(|(_, value)| find_rebalancing_group(value));
    in_fields.or_else(|| find_rebalancing_group(&line.message))
}
