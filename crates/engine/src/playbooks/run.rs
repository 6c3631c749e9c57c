//! Queues the queries of playbook checks.

use crate::backend::signed_in;
use crate::clusters::parse_matchers;
use crate::metric_lookup::{promql_run, refuse_failed_lookup};
use crate::queries::runs::source_of;
use crate::refusal::refuse;
use crate::{Engine, ids};
use analysis::playbooks::{CheckQuery, Playbook, metric_pattern};
use api::backend::Session;
use api::error::ApiError;
use api::playbooks::RunChecksRequest;
use api::records::{RunForm, RunStarted};
use evidence::promql;
use evidence::time::{Window, default_step};
use ledger::command::Command;
use ledger::event::Attribute;
use ledger::id::{CommandId, EvidenceId, Slug};
use ledger::state::State;
use ledger::text::one_line;
use sources::LookupScope;

const OPERATION: &str = "run the checks";
const MAX_TITLE_CHARS: usize = 59;
const MAX_POINTS: u32 = 1_000;
/// Few sources are scraped more often.
const MIN_STEP_SECS: u32 = 5;
/// Prometheus uses samples from this long before the window.
const LOOK_BACK_SECS: i64 = 300;

struct PlannedQuery {
    title: String,
    text: String,
}

impl Engine {
    /// Queues one query for each check whose metrics the stream's source has.
    pub async fn run_playbook_checks(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        request: &RunChecksRequest,
    ) -> Result<Vec<EvidenceId>, ApiError> {
        let (ledger, state, _) = self.authorize_read(session, slug).await?;
        let actor = &signed_in(session)?.actor;
        self.authorize_lookup(&state, actor, &request.stream).await?;
        let source = source_of(&state, &request.stream)?;
        let (window, form) = self.plan_checks(session, &state, request, &source)?;
        let matchers = parse_matchers(&request.matchers)?;
        let scope = LookupScope {
            ledger: &ledger,
            stream: &request.stream,
            source: &source,
            matchers,
            window,
        };
        let mut queued = Vec::new();
        for PlannedQuery { title, text } in
            self.build_check_queries(&request.playbook, scope).await?
        {
            let step_id =
                |step: &str| ids::derive_command(command_id, &format!("{step}-{}", queued.len()));
            let form = RunForm { text, ..form.clone() };
            let evidence = match self.run(actor, (&ledger, &state), &step_id("run"), form).await? {
                RunStarted::InLine { evidence, .. } => evidence,
                RunStarted::NotSent { reason, .. } => {
                    return Err(refuse(OPERATION, reason.what, &reason.todo));
                }
            };
            let rename = Command::set_attribute(Some(evidence.into()), Attribute::Title, title);
            self.execute(actor, &ledger, &step_id("title"), &rename).await?;
            queued.push(evidence);
        }
        Ok(queued)
    }

    /// Resolves relative times once, so that all checks cover the same window.
    fn plan_checks(
        &self,
        session: &Session,
        state: &State,
        request: &RunChecksRequest,
        source: &str,
    ) -> Result<(Window, RunForm), ApiError> {
        let form =
            |from, to, step| promql_run(request.stream.clone(), "up".to_owned(), from, to, step);
        let mut entered = form(request.from.clone(), request.to.clone(), String::new());
        self.convert_local_range(session, state, &mut entered.from, &mut entered.to)?;
        let window = self.resolve_query(state, &entered, source)?.window;
        let points = MAX_POINTS.min(self.find_source(source)?.max_points);
        let step = default_step(window, points).max(MIN_STEP_SECS);
        Ok((window, form(window.start.rfc3339(), window.end.rfc3339(), format!("{step}s"))))
    }

    async fn build_check_queries(
        &self,
        playbook: &str,
        scope: LookupScope<'_>,
    ) -> Result<Vec<PlannedQuery>, ApiError> {
        let playbooks: Vec<&Playbook> = match playbook {
            "" => self.playbooks().iter().collect(),
            id => vec![self.find_playbook(id)?],
        };
        let pattern = metric_pattern(&playbooks);
        let names = self.sources.list_metrics(scope.looking_back(LOOK_BACK_SECS), &pattern).await;
        let names = names.map_err(|reason| refuse_failed_lookup(scope.source, reason))?;
        let queries = resolve_checks(&playbooks, &names, scope.matchers);
        if queries.is_empty() {
            let why =
                format!("{} has none of the required metrics in this time range", scope.source);
            return Err(refuse(OPERATION, why, "Check the time range and the label filter."));
        }
        if let Some(metric) = find_kafka_metric(&queries) {
            self.check_one_cluster(scope, &[metric]).await?;
        }
        Ok(queries)
    }
}

fn resolve_checks(playbooks: &[&Playbook], names: &[String], matchers: &str) -> Vec<PlannedQuery> {
    let mut queries = Vec::new();
    for playbook in playbooks {
        queries.extend(playbook.checks.iter().filter_map(|check| {
            let expression = &check.resolve(names, matchers)?;
            let query =
                CheckQuery { expression, playbook: &playbook.id, check: &check.id, matchers };
            // The query of a counter check returns running totals.
            let prefix = if check.counter { "Counter: " } else { "" };
            let title = one_line(&format!("{prefix}{}", check.title), MAX_TITLE_CHARS);
            Some(PlannedQuery { title, text: query.to_string() })
        }));
    }
    queries
}

fn find_kafka_metric(queries: &[PlannedQuery]) -> Option<String> {
    queries
        .iter()
        .flat_map(|query| promql::metric_names(&query.text))
        .find(|name| name.contains("kafka"))
}
