//! Writes the queries of playbook checks for the metrics that a source has.

use super::{Playbook, metric_pattern};
use analysis::framework::metric_lookup::{parse_matchers, refuse_failed_lookup};
use analysis::framework::registry::{Lookup, Source, refuse};
use evidence::query::{Query, promql};
use evidence::time::default_step;
use kafka_analysis::clusters::check_one_cluster;
use ledger::model::linked_runs::PlaybookCheck;
use ledger::text::one_line;
use service_types::error::ApiError;
use service_types::playbooks::RunChecksRequest;

pub(super) const MAX_TITLE_CHARS: usize = 59;
const MAX_POINTS: u32 = 1_000;
/// Few sources are scraped more often.
const MIN_STEP_SECS: u32 = 5;
/// Prometheus uses samples from this long before the window.
const LOOK_BACK_SECS: i64 = 300;

#[derive(Clone)]
pub struct PlannedCheck {
    pub check: PlaybookCheck,
    /// The title of its evidence.
    pub title: String,
    pub query: Query,
}

/// A check in the metric names of one source.
struct ResolvedCheck {
    check: PlaybookCheck,
    title: String,
    expression: String,
}

/// Plans each check whose metrics the source has. Relative times are resolved once, so that all
/// checks cover the same window.
pub async fn plan_check_queries(
    source: &dyn Source,
    playbooks: &[&Playbook],
    request: &RunChecksRequest,
) -> Result<Vec<PlannedCheck>, ApiError> {
    let window = source.resolve_promql("up", &request.from, &request.to, "")?.window;
    let step_secs = default_step(window, MAX_POINTS.min(source.max_points()?)).max(MIN_STEP_SECS);
    let lookup = Lookup { matchers: parse_matchers(&request.matchers)?, window };
    let pattern = metric_pattern(playbooks);
    let names = source.list_metrics(lookup.looking_back(LOOK_BACK_SECS), &pattern).await;
    let names = names.map_err(|reason| refuse_failed_lookup(source, reason))?;
    let checks = resolve_checks(playbooks, &names, lookup.matchers);
    if checks.is_empty() {
        let why = format!("{} has none of the required metrics in this time range", source.name());
        return Err(refuse("run the checks", why, "Check the time range and the label filter."));
    }
    check_one_cluster(source, lookup, find_kafka_metric(&checks).as_slice()).await?;
    let (from, to, step) = (window.start.rfc3339(), window.end.rfc3339(), format!("{step_secs}s"));
    let plan = |ResolvedCheck { check, title, expression }| {
        let query = source.resolve_promql(&expression, &from, &to, &step)?;
        Ok(PlannedCheck { check, title, query })
    };
    checks.into_iter().map(plan).collect()
}

fn resolve_checks(playbooks: &[&Playbook], names: &[String], matchers: &str) -> Vec<ResolvedCheck> {
    let mut resolved = Vec::new();
    for playbook in playbooks {
        for check in &playbook.checks {
            let Some(expression) = check.resolve(names, matchers) else { continue };
            // The query of a counter check returns running totals.
            let prefix = if check.counter { "Counter: " } else { "" };
            resolved.push(ResolvedCheck {
                check: PlaybookCheck::new(&playbook.id, &check.id, matchers),
                title: one_line(&format!("{prefix}{}", check.title), MAX_TITLE_CHARS),
                expression,
            });
        }
    }
    resolved
}

fn find_kafka_metric(checks: &[ResolvedCheck]) -> Option<String> {
    checks
        .iter()
        .flat_map(|check| promql::metric_names(&check.expression))
        .find(|name| name.contains("kafka"))
}
