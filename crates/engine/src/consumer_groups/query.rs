//! Queries kafka_exporter's consumer group metrics.

use super::exporter::{LAG, MEMBERS, OFFSET};
use crate::clusters::parse_matchers;
use crate::metric_lookup::{QUERY_METRICS, promql_run};
use crate::queries::runs::source_of;
use crate::refusal::refuse;
use crate::{Engine, ids};
use api::consumer_groups::ConsumerGroupsQuery;
use api::error::ApiError;
use api::plan::INSTANT;
use api::records::RunStarted;
use ledger::actor::Actor;
use ledger::id::{CommandId, LedgerId};
use ledger::state::State;
use sources::LookupScope;

impl Engine {
    /// Queues the lag over a window and a snapshot at its end, and returns the latter.
    pub(crate) async fn queue_group_queries(
        &self,
        actor: &Actor,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        ConsumerGroupsQuery { stream, from, to, only }: ConsumerGroupsQuery,
    ) -> Result<RunStarted, ApiError> {
        self.authorize_lookup(state, actor, &stream).await?;
        let (source, matchers) = (source_of(state, &stream)?, parse_matchers(&only)?);
        let form = |text: String, step: &str| {
            promql_run(stream.clone(), text, from.clone(), to.clone(), step.to_owned())
        };
        let window = self.resolve_query(state, &form(LAG.to_owned(), ""), &source)?.window;
        let scope = LookupScope { ledger, stream: &stream, source: &source, matchers, window };
        let names = self.list_metric_names(scope).await?;
        let prefix = names.iter().find_map(|name| name.strip_suffix(LAG)).ok_or_else(|| {
            let reason = format!("{source} has no {LAG} around {} UTC", window.end.day_time());
            refuse(QUERY_METRICS, reason, "Import the output of kafka-consumer-groups --describe.")
        })?;
        self.check_one_cluster(scope, &[format!("{prefix}{LAG}")]).await?;
        let filter = if matchers.is_empty() { String::new() } else { format!("{{{matchers}}}") };
        let [lag, offset, members] =
            [LAG, OFFSET, MEMBERS].map(|name| format!("{prefix}{name}{filter}"));
        // The maximum merges redundant exporters.
        let history = format!(
            "sum by (consumergroup) (clamp_min(max by (consumergroup, topic, partition) ({lag}), 0))"
        );
        // `or` ignores metric names, so the offsets need a label of their own.
        let snapshot =
            format!(r#"{lag} or {members} or label_replace({offset}, "kind", "offset", "", "")"#);
        let history_id = ids::derive_command(command_id, "history");
        self.run(actor, (ledger, state), &history_id, form(history, "")).await?;
        self.run(actor, (ledger, state), command_id, form(snapshot, INSTANT)).await
    }
}
