//! Broker metrics (availability, leaders, queue, purgatory, handlers) and controller metrics.

use super::schedule;
use crate::data::cluster::{
    BROKERS, Broker, CONCENTRATED_AT, Layout, NODE_BACK_AT, NODE_LOST_AT, OFFLINE_PARTITIONS,
    REBALANCED_AT, UNDER_MIN_ISR,
};
use crate::data::convoy::{BLOCKED_AT, CONSUMERS_STOPPED_AT, Grip, ONSET, grip, request_queue};
use crate::data::drills::{self, Fault};
use crate::data::noise::{noise, wobble};
use crate::data::openmetrics::OpenMetrics;
use crate::data::time::{Scrapes, sep};

/// The share of the other brokers' partitions with a replica on a given node: each has two followers
/// on the four other nodes.
const SHARE_ON_ONE_NODE: f64 = 0.5;

pub fn write(text: &mut OpenMetrics) {
    text.family("up", "gauge", "1 when the scrape of a target worked, 0 when it did not.");
    for at in schedule::days().iter() {
        for broker in &BROKERS {
            text.sample(
                "up",
                &[("job", "kafka"), ("pod", broker.pod)],
                if broker.is_up(at) { 1.0 } else { 0.0 },
                at,
            );
        }
    }

    let leaders = "kafka_server_replicamanager_leadercount";
    text.family(leaders, "gauge", "Partitions that the broker leads.");
    for_each_running_broker(text, &schedule::days(), |text, broker, at| {
        text.sample(leaders, &[("pod", broker.pod)], leader_count(broker, at), at)
    });

    let queue = "kafka_network_requestchannel_requestqueuesize";
    text.family(
        queue,
        "gauge",
        "Requests in the queue; zero on a pod that is a controller too, whatever its length.",
    );
    for_each_running_broker(
        text,
        &schedule::main_fine().with(schedule::compared()).with(schedule::drills()),
        |text, broker, at| {
            let length = if broker.combined { 0.0 } else { request_queue(broker, at) };
            text.sample(queue, &[("pod", broker.pod)], length, at);
        },
    );

    let purgatory = "kafka_server_delayedoperationpurgatory_purgatorysize";
    text.family(purgatory, "gauge", "Entries of the purgatory's watchers; one operation has an entry for each of its partitions.");
    for_each_running_broker(
        text,
        &schedule::main().with(schedule::compared()).with(schedule::drills()),
        |text, broker, at| {
            // One parked fetch of each of eight groups, registered under every partition that it
            // covers.
            let wide_fetches = 8.0 * f64::from(broker.leads_replicated.under(Layout::at(at)));
            let other_fetches = wobble(260.0, 0.2, broker.key(11), at / 60).round();
            let fetch = if at < CONSUMERS_STOPPED_AT {
                wide_fetches + other_fetches
            } else {
                other_fetches
            };
            text.sample(
                purgatory,
                &[("delayedOperation", "Fetch"), ("pod", broker.pod)],
                fetch,
                at,
            );
            text.sample(
                purgatory,
                &[("delayedOperation", "Produce"), ("pod", broker.pod)],
                produce_purgatory(broker, at),
                at,
            );
        },
    );

    let idle = "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent";
    text.family(idle, "gauge", "Mean since the process started, not of the moment; a pod that is a controller too adds both pools up.");
    for_each_running_broker(
        text,
        &schedule::main_coarse().and(sep(2, 13, 30), sep(2, 14, 0), 300),
        |text, broker, at| {
            let pools = if broker.combined { 1.62 } else { 0.71 };
            text.sample(
                idle,
                &[("pod", broker.pod)],
                wobble(pools, 0.01, broker.key(12), at / 600),
                at,
            );
        },
    );

    let under = "kafka_server_replicamanager_underminisrpartitioncount";
    text.family(
        under,
        "gauge",
        "Partitions that the broker leads and that have fewer in-sync replicas than their minimum.",
    );
    for_each_running_broker(text, &schedule::main(), |text, broker, at| {
        // 140 over eight brokers: 17 or 18 each.
        let share = f64::from(UNDER_MIN_ISR / 8 + u32::from(broker.id <= UNDER_MIN_ISR % 8));
        text.sample(under, &[("pod", broker.pod)], if node_is_lost(at) { share } else { 0.0 }, at);
    });

    let short = "kafka_server_replicamanager_underreplicatedpartitions";
    text.family(short, "gauge", "Partitions that the broker leads and that lack a replica.");
    for_each_running_broker(text, &schedule::main(), |text, broker, at| {
        let led = if node_is_lost(at) { leader_count(broker, at) } else { 0.0 };
        text.sample(short, &[("pod", broker.pod)], (led * SHARE_ON_ONE_NODE).round(), at);
    });

    let started = "process_start_time_seconds";
    text.family(started, "gauge", "When the process started, in seconds since 1970.");
    for_each_running_broker(text, &schedule::main(), |text, broker, at| {
        text.sample(started, &[("pod", broker.pod)], broker.find_start(at) as f64, at);
    });

    write_controllers(text);
}

/// Calls `write_broker` for every scrape of every running broker.
pub fn for_each_running_broker(
    text: &mut OpenMetrics,
    scrapes: &Scrapes,
    mut write_broker: impl FnMut(&mut OpenMetrics, &Broker, i64),
) {
    for at in scrapes.iter() {
        for broker in BROKERS.iter().filter(|broker| broker.is_up(at)) {
            write_broker(text, broker, at);
        }
    }
}

fn write_controllers(text: &mut OpenMetrics) {
    let imbalance = "kafka_controller_kafkacontroller_preferredreplicaimbalancecount";
    text.family(imbalance, "gauge", "Partitions whose leader is not the preferred one.");
    let offline = "kafka_controller_kafkacontroller_offlinepartitionscount";
    text.family(offline, "gauge", "Partitions without a leader.");
    let fenced = "kafka_controller_kafkacontroller_fencedbrokercount";
    text.family(fenced, "gauge", "Brokers whose session with the controller has ended.");
    for at in schedule::episodes().and(schedule::MAIN_START, schedule::MAIN_END, 60).iter() {
        let missing = BROKERS.iter().filter(|broker| !broker.is_up(at)).count();
        for broker in BROKERS.iter().filter(|broker| broker.combined) {
            let not_preferred = match at {
                _ if at < CONCENTRATED_AT => 6.0,
                // The partitions that brokers A and D lead beyond their share.
                _ if at < NODE_LOST_AT => 1_337.0,
                // Plus the partitions that brokers I and J used to lead.
                _ if at < REBALANCED_AT => 2_958.0,
                _ => 3.0,
            };
            text.sample(imbalance, &[("pod", broker.pod)], not_preferred, at);
            let leaderless = if node_is_lost(at) { f64::from(OFFLINE_PARTITIONS) } else { 0.0 };
            text.sample(offline, &[("pod", broker.pod)], leaderless, at);
            text.sample(fenced, &[("pod", broker.pod)], missing as f64, at);
        }
    }
}

fn node_is_lost(at: i64) -> bool {
    (NODE_LOST_AT..NODE_BACK_AT).contains(&at)
}

fn leader_count(broker: &Broker, at: i64) -> f64 {
    let layout = Layout::at(at);
    // The partitions of a broker that left go to the other nine in equal parts.
    let absent: u32 = match layout {
        Layout::Concentrated => BROKERS
            .iter()
            .filter(|other| !other.is_up(at))
            .map(|other| other.leads.under(layout))
            .sum(),
        Layout::Balanced | Layout::Degraded | Layout::Rebalanced => 0,
    };
    f64::from(broker.leads.under(layout) + absent / 9)
}

fn produce_purgatory(broker: &Broker, at: i64) -> f64 {
    let key = broker.key(13);
    let slot = at / 60;
    match grip(broker, at) {
        _ if drills::fault(broker, at) == Some(Fault::SlowFollower) => {
            wobble(420.0, 0.1, key, slot).round()
        }
        // Grows towards a ceiling within minutes of the block.
        Grip::Blocked => {
            let blocked_secs = at - if at < BLOCKED_AT { ONSET } else { BLOCKED_AT };
            let waiting = 1_100.0 * (1.0 - (-blocked_secs as f64 / 600.0).exp());
            (wobble(60.0, 0.1, key, slot) + waiting).round()
        }
        Grip::Elevated => (110.0 + 5.0 * broker.stalled_p75_ms * (0.8 + 0.2 * noise(key, slot)))
            .round()
            .min(380.0),
        Grip::Signature => wobble(210.0, 0.1, key, slot).round(),
        Grip::Clean => wobble(35.0, 0.3, key, slot).round(),
    }
}
