//! Runs the queries of a queue map reading.

use crate::Engine;
use crate::clusters::parse_matchers;
use crate::ids;
use crate::metric_lookup::{QUERY_METRICS, promql_run};
use crate::queries::runs::{RunRequest, source_of};
use crate::refusal::refuse;
use api::error::ApiError;
use api::records::{QueueMapQueryForm, QueueMapSubmission, RunStarted};
use evidence::kafka::{REQUESTS, RequestSelection};
use evidence::query::Query;
use evidence::time::Window;
use ledger::actor::Actor;
use ledger::id::{CommandId, EvidenceId, LedgerId};
use ledger::state::State;
use sources::LookupScope;

impl Engine {
    /// Queues a query for each window, and one that lists the scrapes around the incident. Only the
    /// stream's owner may do this.
    pub async fn take_queue_map(
        &self,
        actor: &Actor,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        form: QueueMapQueryForm,
    ) -> Result<QueueMapSubmission, ApiError> {
        self.authorize_lookup(state, actor, &form.stream).await?;
        let source = source_of(state, &form.stream)?;
        let (incident, healthy) = self.parse_map_windows(state, &form, &source)?;
        let scope = LookupScope {
            ledger,
            stream: &form.stream,
            source: &source,
            matchers: parse_matchers(&form.only)?,
            window: incident,
        };
        let selection = self.select_request_metrics(&form, scope).await?;
        let max_points = self.find_source(&source)?.max_points;
        let enqueue = |name: &str, query: Query| {
            let (stream, source, command_id) =
                (form.stream.clone(), source.clone(), ids::derive_command(command_id, name));
            let request = RunRequest {
                stream,
                source,
                query,
                question: None,
                rerun_of: None,
                control_of: None,
                expects: None,
                then: None,
                link: None,
            };
            async move { self.enqueue(actor, (ledger, state), &command_id, request).await }
        };
        let mut submission = QueueMapSubmission::default();
        let started = enqueue("incident", selection.build_query(incident, max_points)).await?;
        submission.of = report("incident", started, &mut submission.said);
        if let Some(healthy) = healthy {
            let started = enqueue("healthy", selection.build_query(healthy, max_points)).await?;
            submission.healthy = report("healthy", started, &mut submission.said);
        }
        // The wider window only improves a suggestion, so it is skipped where the source's policy
        // forbids it.
        let scrapes = selection.build_scrapes_query(incident, max_points);
        if submission.of.is_some() && self.sources.check(&source, &scrapes).is_ok() {
            enqueue("scrapes", scrapes).await?;
        }
        Ok(submission)
    }

    fn parse_map_windows(
        &self,
        state: &State,
        form: &QueueMapQueryForm,
        source: &str,
    ) -> Result<(Window, Option<Window>), ApiError> {
        let parse = |from: &str, to: &str| {
            let run = promql_run(
                form.stream.clone(),
                "up".to_owned(),
                from.to_owned(),
                to.to_owned(),
                String::new(),
            );
            self.resolve_query(state, &run, source).map(|query| query.window)
        };
        let healthy = match [&form.healthy_from, &form.healthy_to].map(|end| end.trim().is_empty())
        {
            [true, true] => None,
            [false, false] => Some(parse(&form.healthy_from, &form.healthy_to)?),
            _ => {
                return Err(refuse(
                    QUERY_METRICS,
                    "the healthy window has only one end",
                    "Enter both its start and its end, or neither.",
                ));
            }
        };
        Ok((parse(&form.from, &form.to)?, healthy))
    }

    async fn select_request_metrics(
        &self,
        form: &QueueMapQueryForm,
        scope: LookupScope<'_>,
    ) -> Result<RequestSelection, ApiError> {
        let LookupScope { source, matchers, .. } = scope;
        let names = self.list_metric_names(scope).await?;
        let requests = if form.requests.is_empty() {
            REQUESTS.to_vec()
        } else {
            form.requests.iter().map(String::as_str).collect()
        };
        let selection = RequestSelection::new(&names, &requests, matchers).ok_or_else(|| {
            refuse(
                QUERY_METRICS,
                format!("{source} has no request timers (such as kafka_network_requestmetrics_localtimems), idle times or queue lengths"),
                "Export them with the rules on this page, or write the query by hand in the stream.",
            )
        })?;
        self.check_one_cluster(scope, &[selection.main_metric().to_owned()]).await?;
        Ok(selection)
    }
}

/// Adds a status message for one window, and returns its evidence ID if the query was queued.
fn report(
    window_name: &str,
    started: RunStarted,
    messages: &mut Vec<String>,
) -> Option<EvidenceId> {
    let (id, status) = match started {
        RunStarted::InLine { evidence, query } => {
            (Some(evidence), format!("is queued as {evidence}: {}.", query.window.text()))
        }
        RunStarted::NotSent { reason, .. } => {
            (None, format!("was not queried: {}. {}", reason.what, reason.todo))
        }
    };
    messages.push(format!("The {window_name} window {status}"));
    id
}
