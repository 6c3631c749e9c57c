//! The brokers' lines: routine, the replication job's groups, the drain, leadership and slow requests.

use std::ops::Range;

use super::{list_ticks, pick};
use crate::data::cluster::{BROKERS, Broker, HOT_TOPIC};
use crate::data::logs::wording::{BrokerEvent, SlowRequest};
use crate::data::metrics::model::{DrillModel, Model, Placed, Placement};
use crate::drill::{Drill, REPLICATION_GROUPS, Remedy};
use crate::store::Document;

/// How often one of the brokers rolls a segment.
const ROLL_SECS: u32 = 60;
/// How often a blocked broker logs a request.
const REQUEST_SECS: u32 = 20;
/// The active controller.
const CONTROLLER: &Broker = &BROKERS[1];

/// It takes leaders and offsets from the model of the metrics, so that the two agree.
pub struct Brokers {
    model: DrillModel,
    /// The partitions of the publisher's topic.
    hot_partitions: Vec<Placed<Placement>>,
}

impl Brokers {
    pub fn new(drill: &Drill) -> Self {
        let model = DrillModel::new(drill.clone());
        let mut hot_partitions = model.list_partitions();
        hot_partitions.retain(|placed| placed.partition.topic == HOT_TOPIC);
        hot_partitions.shrink_to_fit();
        Self { model, hot_partitions }
    }

    /// The lines in `span`, and perhaps some outside it.
    pub fn lines(&self, span: &Range<i64>) -> Vec<Document> {
        let drill = &self.model.drill;
        let mut lines: Vec<_> =
            list_ticks(span, ROLL_SECS, 11).filter_map(|at| self.log_roll(at)).collect();
        lines.extend(list_ticks(span, REQUEST_SECS, 7).filter_map(|at| self.log_slow_request(at)));
        lines.extend((1..=REPLICATION_GROUPS).flat_map(|number| log_group(drill, number)));
        lines.extend(BROKERS.iter().flat_map(|broker| log_restart(drill, broker)));
        lines.extend(self.log_leader_moves(drill.drained_at()));
        lines.extend(
            drill
                .find_applied(Remedy::Rebalance)
                .into_iter()
                .flat_map(|at| self.log_leader_moves(at)),
        );
        lines
    }

    /// Followers roll segments too, so any running broker may log one.
    fn log_roll(&self, at: i64) -> Option<Document> {
        let running: Vec<_> =
            BROKERS.iter().filter(|broker| self.model.drill.is_up(broker, at)).collect();
        let broker = *choose(&running, 330, at)?;
        let placed = choose(&self.hot_partitions, 331, at)?;
        let partition = format!("{HOT_TOPIC}-{}", placed.partition.number);
        let event = BrokerEvent::rolled_segment(
            broker,
            &partition,
            self.find_offset(placed, at),
            1 + pick(7, 332, at),
        );
        Some(event.log(at * 1_000 + pick(1_000, 333, at)))
    }

    fn log_slow_request(&self, at: i64) -> Option<Document> {
        let drill = &self.model.drill;
        let broker = drill.find_blocked(at)?;
        let is_led =
            |placed: &&Placed<Placement>| self.model.find_leader(placed.placement, at) == broker.id;
        let led: Vec<_> = self.hot_partitions.iter().filter(is_led).collect();
        let placed = *choose(&led, 334, at)?;
        let request = SlowRequest {
            broker,
            number: (at - drill.blocked_at()) / i64::from(REQUEST_SECS),
            partition: placed.partition.number.into(),
            offset: self.find_offset(placed, at),
            log_start_offset: self.find_offset(placed, drill.history_starts_at()),
            publisher: pick(drill.count_publishers(at), 335, at),
        };
        Some(request.log(at))
    }

    #[expect(clippy::cast_possible_truncation, reason = "an offset is a whole number")]
    fn find_offset(&self, placed: &Placed<Placement>, at: i64) -> i64 {
        self.model.find_end_offset(placed.placement, at) as i64
    }

    /// Each broker logs how many partitions it has gained or lost at `at`.
    fn log_leader_moves(&self, at: i64) -> impl Iterator<Item = Document> {
        BROKERS.iter().filter_map(move |broker| {
            let (before, after) =
                (self.model.count_led(broker, at - 1), self.model.count_led(broker, at));
            let moved = before.abs_diff(after);
            let role = if after > before { "leaders" } else { "followers" };
            let at_ms = at * 1_000 + 400 + i64::from(broker.id) * 37;
            (moved > 0).then(|| BrokerEvent::changed_role(broker, moved, role).log(at_ms))
        })
    }
}

fn choose<T>(items: &[T], key: u64, at: i64) -> Option<&T> {
    let count = i64::try_from(items.len()).ok().filter(|count| *count > 0)?;
    items.get(usize::try_from(pick(count, key, at)).ok()?)
}

/// One of the job's groups gets its only member, and loses it if the job is stopped.
fn log_group(drill: &Drill, number: i64) -> Vec<Document> {
    // The drained node is last, so these coordinators stay the same throughout.
    let Some((coordinator, _)) = BROKERS.iter().zip(1..).find(|(_, position)| *position == number)
    else {
        return Vec::new();
    };
    let (group, partition) =
        (format!("replicator-{number}"), format!("__consumer_offsets-{}", 10 + number));
    let member = format!("{group}-{:012x}", pick(1 << 48, 336, number));
    let prepare = |generation: i64, reason: &str| {
        format!(
            "Preparing to rebalance group {group} in state PreparingRebalance with old generation \
             {generation} ({partition}) (reason: {reason})"
        )
    };
    let joining = [
        prepare(0, &format!("Adding new member {member} with group instance id None")),
        format!("Stabilized group {group} generation 1 ({partition}) with 1 members"),
    ];
    let leaving = [
        prepare(1, &format!("Removing member {member} on LeaveGroup")),
        format!("Group {group} with generation 2 is now empty ({partition})"),
    ];
    let stop = drill.find_applied(Remedy::StopReplication).map(|at| (at, leaving));
    let mut lines = Vec::new();
    for (at, texts) in [(drill.job_restarted_at(), joining)].into_iter().chain(stop) {
        for (text, delay_ms) in texts.iter().zip([0, 12]) {
            lines.push(
                BrokerEvent::coordinator(coordinator, text)
                    .log(at * 1_000 + number * 53 + delay_ms),
            );
        }
    }
    lines
}

/// The controlled shutdown and the return of a broker on the drained node.
fn log_restart(drill: &Drill, broker: &'static Broker) -> Vec<Document> {
    let Some(outage) = drill.find_outage(broker) else { return Vec::new() };
    let id = broker.id;
    let lifecycle = |text: &str| {
        let message = format!("[BrokerLifecycleManager id={id}] {text}");
        BrokerEvent::info(broker, "kafka.server.BrokerLifecycleManager", message)
    };
    let server = |text: &str| {
        BrokerEvent::info(
            broker,
            "kafka.server.BrokerServer",
            format!("[BrokerServer id={id}] {text}"),
        )
    };
    let controller = |text: String| BrokerEvent::controller(CONTROLLER, &text);
    let events = [
        (drill.drained_at(), server("Transition from STARTED to SHUTTING_DOWN")),
        (drill.drained_at(), lifecycle("Beginning controlled shutdown.")),
        (
            drill.drained_at(),
            controller(format!(
                "Unfenced broker {id} has requested and been granted a controlled shutdown."
            )),
        ),
        (outage.start - 1, lifecycle("The controller has asked us to exit controlled shutdown.")),
        (outage.start - 1, server("shut down completed")),
        (outage.end, server("Transition from SHUTDOWN to STARTING")),
        (
            outage.end + 4,
            controller(format!("The request from broker {id} to unfence has been granted.")),
        ),
        (
            outage.end + 4,
            lifecycle("The broker has been unfenced. Transitioning from RECOVERY to RUNNING."),
        ),
        (outage.end + 4, server("Transition from STARTING to STARTED")),
    ];
    let in_order = events.into_iter().zip(0..);
    in_order.map(|((at, event), step)| event.log(at * 1_000 + step * 40 + i64::from(id))).collect()
}
