//! Metrics of the sources, the background work, the webhook and the storage, read for each scrape.

use engine::Engine;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;
use sources::HealthState;
use std::time::Duration;

/// Well below Prometheus's default scrape timeout, so that an outage is reported.
const DATABASE_TIMEOUT: Duration = Duration::from_secs(4);

type Labels = Vec<(&'static str, String)>;

pub(super) async fn collect(engine: &Engine) -> Registry {
    let mut registry = Registry::with_prefix("inquest");
    register_sources(&mut registry, engine);
    register_tasks(&mut registry, engine);

    let deliveries = Family::<Labels, Counter>::default();
    for (outcome, count) in engine.alerts.list_delivery_counts() {
        deliveries.get_or_create(&vec![("outcome", outcome.to_owned())]).inc_by(count);
    }
    registry.register("webhook_deliveries", "Webhook notifications by outcome", deliveries);

    let database = tokio::time::timeout(DATABASE_TIMEOUT, engine.store.check_ready());
    let (checked, bucket) = tokio::join!(database, engine.bodies.check_bucket());
    if let Some(bucket) = bucket {
        let up: Gauge = Gauge::default();
        up.set(i64::from(bucket.map_err(core_services::failed).is_ok()));
        registry.register("evidence_store_up", "Whether the bucket can be read", up);
    }
    let database_up: Gauge = Gauge::default();
    database_up.set(i64::from(matches!(checked, Ok(Ok(())))));
    registry.register("database_up", "Whether the database accepts writes", database_up);
    registry
}

fn register_sources(registry: &mut Registry, engine: &Engine) {
    let (queries, up) = (Family::<Labels, Counter>::default(), Family::<Labels, Gauge>::default());
    for configured in engine.sources.list() {
        let (name, health) = (&configured.config().name, configured.health());
        let source = ("source", name.clone());
        for (outcome, count) in engine.sources.list_query_counts(name) {
            let labels = vec![source.clone(), ("outcome", outcome.to_owned())];
            queries.get_or_create(&labels).inc_by(count);
        }
        if health.state != HealthState::Unknown {
            let is_up = matches!(health.state, HealthState::Answers { .. });
            up.get_or_create(&vec![source]).set(i64::from(is_up));
        }
    }
    registry.register("queries", "Finished queries by source and outcome", queries);
    registry.register("source_up", "Whether the source passed its latest health check", up);
}

fn register_tasks(registry: &mut Registry, engine: &Engine) {
    let (running, due) = (Family::<Labels, Gauge>::default(), Family::<Labels, Gauge>::default());
    for (name, count) in engine.count_tasks() {
        let labels = vec![("task", name.to_owned())];
        running.get_or_create(&labels).set(count.running.try_into().unwrap_or(i64::MAX));
        due.get_or_create(&labels).set(count.due.try_into().unwrap_or(i64::MAX));
    }
    registry.register("tasks_running", "Background tasks and rounds of loops in progress", running);
    registry.register("tasks_due", "Background work that is waiting to start", due);
}
