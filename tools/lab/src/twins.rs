//! A real Prometheus and the simulator with the same samples of a drill, so that their answers can
//! be compared.

use std::error::Error;
use std::ops::RangeInclusive;
use std::path::Path;
use std::sync::Arc;

use simulator::data::Stores;
use simulator::data::noise::mix;
use simulator::drill::{ALERT_RULE, Action, Drill, Remedy};
use simulator::store::{Bounded, Labels, MetricStore, Windows, read_label};
use simulator::{Scene, Simulator, export};
use tokio::runtime::Runtime;

use crate::prometheus::Prometheus;

const MINUTE: i64 = 60;
const HOUR: i64 = 60 * MINUTE;
const DAY: i64 = 24 * HOUR;

/// 2026-12-01 12:00 UTC. `tests/support/twins.mjs` repeats the times of this drill.
const PAGED_AT: i64 = 1_796_126_400;
const REMEDIES: [(Remedy, i64); 3] = [
    (Remedy::AddPublishers, PAGED_AT + 3 * MINUTE),
    (Remedy::Rebalance, PAGED_AT + 7 * MINUTE),
    (Remedy::StopReplication, PAGED_AT + 11 * MINUTE),
];
/// The simulator's clock stands still at this time.
const NOW: i64 = PAGED_AT + 18 * MINUTE;

/// Most series belong to a partition, and the real server would be slow with them all. One partition
/// in so many has samples throughout.
const PARTITIONS_PER_COMPLETE_ONE: u64 = 100;
/// One in so many has a sample at the page, which is enough for the replication job to look too wide.
const PARTITIONS_PER_SAMPLED_ONE: u64 = 10;

/// Both running servers. Dropping it stops them.
pub struct Twins {
    pub real: Prometheus,
    pub simulated_url: String,
    _simulator: Simulator,
    _runtime: Runtime,
}

impl Twins {
    /// Starts both servers. The real one keeps its data in `folder`.
    ///
    /// # Errors
    ///
    /// See [`Prometheus::start`], or no port is free.
    pub fn start(folder: &Path) -> Result<Self, Box<dyn Error>> {
        let actions = REMEDIES.map(|(remedy, at)| Action { remedy, at }).into();
        let whole = Stores::of_drill(&Drill { paged_at: PAGED_AT, actions });
        let metrics = Arc::new(bound(whole.metrics));
        // Only the simulator has the samples after the clock, and it must hide them.
        let real = Prometheus::load(folder, &export::openmetrics(&*metrics, 0..=NOW * 1_000))?;
        let runtime = Runtime::new()?;
        let simulator = runtime.block_on(Simulator::start(|| NOW * 1_000))?;
        simulator.show(Stores { metrics, ..whole });
        let simulated_url = simulator.prometheus_url(Scene::Drill);
        Ok(Self { real, simulated_url, _simulator: simulator, _runtime: runtime })
    }
}

/// Keeps about half a million of the drill's billions of samples.
fn bound(metrics: Arc<dyn MetricStore>) -> Bounded {
    let incident = to_ms(PAGED_AT - 22 * MINUTE..=NOW + HOUR);
    let before = |secs: i64| to_ms(PAGED_AT - secs - MINUTE..=PAGED_AT - secs);
    let usual: Windows = [incident.clone(), before(DAY), before(7 * DAY)].into_iter().collect();
    let hourly = (1..8 * 24).map(|hours| before(hours * HOUR));
    let with_history: Windows = hourly.chain([incident]).collect();
    let one_scrape: Windows = [to_ms(PAGED_AT - 14..=PAGED_AT)].into_iter().collect();
    Bounded::per_series(metrics, |labels| match hash_partition(labels) {
        None if is_read_by_alert(labels) => with_history.clone(),
        None => usual.clone(),
        Some(hash) if hash.is_multiple_of(PARTITIONS_PER_COMPLETE_ONE) => usual.clone(),
        Some(hash) if hash.is_multiple_of(PARTITIONS_PER_SAMPLED_ONE) => one_scrape.clone(),
        Some(_) => Windows::default(),
    })
}

/// Is the same for all the series of one partition.
fn hash_partition(labels: &Labels) -> Option<u64> {
    let number = read_label(labels, "partition").parse().ok()?;
    Some(
        read_label(labels, "topic")
            .bytes()
            .fold(mix(number), |hash, byte| mix(hash ^ u64::from(byte))),
    )
}

fn is_read_by_alert(labels: &Labels) -> bool {
    let names = ["__name__", "request", "quantile"].map(|name| read_label(labels, name));
    names.iter().all(|value| !value.is_empty() && ALERT_RULE.expression.contains(value))
}

fn to_ms(secs: RangeInclusive<i64>) -> RangeInclusive<i64> {
    secs.start() * 1_000..=secs.end() * 1_000
}
