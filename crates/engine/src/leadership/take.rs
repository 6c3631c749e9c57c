//! Takes a reading: looks up the source's metric names, then queues the queries.

use crate::Engine;
use crate::clusters::parse_matchers;
use crate::ids;
use crate::metric_lookup::{QUERY_METRICS, promql_run};
use crate::queries::runs::source_of;
use crate::refusal::refuse;
use api::error::ApiError;
use api::plan::{INSTANT, Step, plan_query};
use api::records::{LeadershipQueryForm, RunStarted};
use evidence::kafka::{Only, Wanted, build_queries, has_leader_counts};
use evidence::promql;
use evidence::query::SourceKind;
use evidence::time::{TimeContext, Window};
use ledger::actor::Actor;
use ledger::id::{CommandId, LedgerId, StreamKey};
use ledger::state::State;
use sources::LookupScope;

impl Engine {
    /// Queues the queries for a reading and returns the preferred one. Only the stream's owner may.
    pub async fn take_leadership(
        &self,
        actor: &Actor,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        form: LeadershipQueryForm,
    ) -> Result<RunStarted, ApiError> {
        self.authorize_lookup(state, actor, &form.stream).await?;
        let source = source_of(state, &form.stream)?;
        let wanted = parse_wanted(&form.what)?;
        let only = Only {
            topics: form.topics.trim(),
            group: form.group.trim(),
            series: parse_matchers(&form.only)?,
        };
        let (window, step_secs) = self.resolve_window(state, &form, wanted, &source)?;
        let scope = LookupScope {
            ledger,
            stream: &form.stream,
            source: &source,
            matchers: only.series,
            window,
        };
        let names = self.list_metric_names(scope).await?;
        let mut queries = build_queries(wanted, &names, only, step_secs);
        if form.what == "overview" && !queries.is_empty() {
            // The page ranks by the earlier signal, and only idle time can be its second one.
            let signals = [Wanted::FollowerLocalTime, Wanted::ProcessorIdle]
                .map(|signal| build_queries(signal, &names, only, step_secs));
            queries = [signals.concat(), queries].concat();
        }
        let (preferred, others) =
            queries.split_last().ok_or_else(|| refuse_missing_metric(scope, wanted, only))?;
        for query in &queries {
            self.check_one_cluster(scope, &list_measured_metrics(query, &names)).await?;
        }
        let step = step_secs.map_or_else(|| INSTANT.to_owned(), |secs| secs.to_string());
        let run = |text: &String| {
            promql_run(
                form.stream.clone(),
                text.clone(),
                window.start.rfc3339(),
                window.end.rfc3339(),
                step.clone(),
            )
        };
        for (index, query) in others.iter().enumerate() {
            self.run(
                actor,
                (ledger, state),
                &ids::derive_command(command_id, &index.to_string()),
                run(query),
            )
            .await?;
        }
        self.run(actor, (ledger, state), command_id, run(preferred)).await
    }

    /// The first stream that the actor may query and whose source has leader counts. A source that
    /// does not answer is skipped.
    pub(crate) async fn find_leadership_stream(
        &self,
        actor: &Actor,
        ledger: &LedgerId,
        state: &State,
    ) -> Option<StreamKey> {
        let now = self.clock.now();
        let start = state.incident.as_ref()?.onset.unwrap_or(now).min(now);
        let window = Window { start, end: start.plus_secs(3_600).min(now) };
        for stream in state.streams.iter() {
            let Some(source) = &stream.source else { continue };
            let has_metrics =
                self.find_source(source).is_ok_and(|source| source.kind == SourceKind::Prometheus);
            if !has_metrics || self.authorize_lookup(state, actor, &stream.key).await.is_err() {
                continue;
            }
            let scope = LookupScope { ledger, stream: &stream.key, source, matchers: "", window };
            let names = self.list_metric_names(scope).await.unwrap_or_default();
            if !build_queries(Wanted::Leaders, &names, Only::default(), None).is_empty() {
                return Some(stream.key.clone());
            }
        }
        None
    }

    /// Makes the form's times absolute once, so that all queries of a reading share them. The step
    /// is `None` for an instant.
    fn resolve_window(
        &self,
        state: &State,
        form: &LeadershipQueryForm,
        wanted: Wanted,
        source: &str,
    ) -> Result<(Window, Option<u32>), ApiError> {
        let step = match wanted {
            _ if form.from.trim().is_empty() => INSTANT,
            // Shorter than the query looks back, so that no change falls between two steps.
            Wanted::Moves => "5m",
            _ => "",
        };
        let plan = plan_query(
            "promql",
            &form.from,
            &form.to,
            step,
            &TimeContext::new(self.clock.now()).with_incident_day(state.past_onset()),
            self.find_source(source)?.max_points,
        )
        .map_err(|error| refuse(QUERY_METRICS, error.to_string(), "Correct the time."))?;
        Ok(match plan.step {
            Step::Every { secs, .. } => (plan.window, Some(secs)),
            Step::Instant | Step::None => {
                (Window { start: plan.window.end, end: plan.window.end }, None)
            }
        })
    }
}

fn parse_wanted(name: &str) -> Result<Wanted, ApiError> {
    Ok(match name {
        "leaders" | "overview" => Wanted::Leaders,
        "counts" => Wanted::BrokerCounts,
        "partitions" => Wanted::Partitions,
        "queue" => Wanted::RequestQueue,
        "names" => Wanted::Names,
        "follower" => Wanted::FollowerLocalTime,
        "idle" => Wanted::ProcessorIdle,
        "scrapes" => Wanted::Scrapes,
        "noleader" => Wanted::NoLeader,
        "followers" => Wanted::Followers,
        "moves" => Wanted::Moves,
        other => {
            return Err(refuse(
                QUERY_METRICS,
                format!("\"{other}\" is not a known reading"),
                "Choose one from the list.",
            ));
        }
    })
}

/// The query's main Kafka metric. Leader counts are listed under every naming scheme, since a
/// second scheme may be a second cluster.
fn list_measured_metrics(query: &str, names: &[String]) -> Vec<String> {
    match promql::metric_names(query).into_iter().find(|metric| names.contains(metric)) {
        Some(metric) if has_leader_counts(&metric) => {
            names.iter().filter(|name| has_leader_counts(name)).cloned().collect()
        }
        metric => metric.into_iter().collect(),
    }
}

fn refuse_missing_metric(scope: LookupScope<'_>, wanted: Wanted, only: Only<'_>) -> ApiError {
    let selection = if only == Only::default() { "" } else { " for this selection" };
    refuse(
        QUERY_METRICS,
        format!(
            "{} has no {}{selection} around {} UTC",
            scope.source,
            wanted.words(),
            scope.window.end.day_time()
        ),
        "Choose another time, or paste the output of kafka-topics --describe into a stream.",
    )
}
