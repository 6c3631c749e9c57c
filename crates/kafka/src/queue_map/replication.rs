//! Compares the brokers' waits for replication, to find a slow follower.
//!
//! A write with `acks=all` waits in its leader's purgatory until all in-sync followers have it. A
//! slow broker therefore delays the writes to every other leader, but not those to itself. Its own
//! timers may look normal, because Kafka does not time a request in an unread socket.

use super::assessment::{Assessment, Conclusion};
use super::load::never_rises;
use super::samples::Trace;
use super::spread::{P75, P99};
use super::stages::{MIN_INCREASE_MS, MIN_SHARE, SlowStage};
use super::text::{Summary, describe_stage};
use super::{Agreement, Neighbour, Stage, Timer};
use evidence::display::format_latency;
use serde::{Deserialize, Serialize};

const PRODUCE: &str = "Produce";
/// A single waiting leader may itself be the cause.
const MIN_WAITING: usize = 2;
/// A broker waits from this multiple of its healthy range. Tails can double under ordinary load.
const WAIT_FACTOR: f64 = 3.0;
/// Every wait must be this many times the suspect's. Load on all brokers raises them about evenly.
const CONTRAST_FACTOR: f64 = 4.0;
/// With less than this share of the writes of every waiting broker, a broker counts as idle.
const MIN_RATE_SHARE: f64 = 0.05;
/// A stalled broker may miss a scrape. If its last sample is older than this, it may be dead.
const MAX_AGE_SCRAPES: f64 = 2.5;

/// The only broker whose writes do not wait long for replication.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SlowFollower {
    /// Its name in the source.
    pub suspect: String,
    /// The wait on the broker that the map shows.
    pub wait: SlowStage,
    /// The same percentile on the suspect during the incident.
    pub suspect_ms: f64,
}

/// All brokers but one wait for replication.
pub(super) struct Replication<'a, 'b> {
    exception: &'a Assessment<'b>,
    /// The longest wait comes first.
    waiting: Vec<Waiting<'a, 'b>>,
    /// The exception's own wait, or the reason why it says nothing.
    exception_ms: Result<f64, &'static str>,
}

struct Waiting<'a, 'b> {
    broker: &'a Assessment<'b>,
    wait: SlowStage,
}

impl<'a, 'b> Replication<'a, 'b> {
    /// Tries the tail first, because Kafka's lower percentiles take minutes to follow.
    pub(super) fn find(brokers: &'a [Assessment<'b>]) -> Option<Self> {
        let timers = brokers.iter().filter_map(|broker| {
            broker.comparison.incident.percentiles(PRODUCE, Timer::On(Stage::Remote))
        });
        let tail =
            timers.flat_map(|timer| timer.keys()).filter(|permille| **permille <= P99).max()?;
        [*tail, P75].into_iter().find_map(|permille| Self::find_at(brokers, permille))
    }

    fn find_at(brokers: &'a [Assessment<'b>], permille: u16) -> Option<Self> {
        let (mut waiting, mut others) = (Vec::new(), Vec::new());
        for broker in brokers {
            match broker.measure_wait(permille) {
                Some(wait) => waiting.push(Waiting { broker, wait }),
                None => others.push(broker),
            }
        }
        waiting.sort_by(|one, other| other.wait.incident_ms.total_cmp(&one.wait.incident_ms));
        let exception = match others.as_slice() {
            // A stalled broker's own wait may rise too, though far less.
            [] => waiting.pop()?.broker,
            [only] => *only,
            _ => return None,
        };
        // An overloaded leader answers its followers late, and so causes its own wait.
        if waiting.len() < MIN_WAITING || waiting.iter().any(|one| one.broker.is_saturated) {
            return None;
        }
        let shortest_ms = waiting.last()?.wait.incident_ms;
        let own = exception.find_wait_trace(permille);
        if own.is_some_and(|trace| CONTRAST_FACTOR * trace.spread.middle > shortest_ms) {
            return None;
        }
        let exception_ms = read_exception(exception, own, &waiting);
        Some(Self { exception, waiting, exception_ms })
    }

    /// The suspect if its own threads or stages show what is wrong, or else the longest wait.
    pub(super) fn choose_broker(&self) -> Option<&'a Assessment<'b>> {
        let longest = self.waiting.first().filter(|_| self.exception_ms.is_ok())?;
        let has_long_stage = matches!(&self.exception.conclusion, Conclusion::Confirmed(slow)
            if slow.stage != Stage::Remote
                && !slow.tail_only
                && slow.incident_ms >= MIN_SHARE * longest.wait.incident_ms);
        let is_busy =
            self.exception.is_saturated || self.exception.comparison.find_busy_handlers().is_some();
        Some(if has_long_stage || is_busy { self.exception } else { longest.broker })
    }

    /// Judges a waiting broker again, in the light of the others. `None` without a suspect.
    pub(super) fn reassess(&self, name: &str) -> Option<Assessment<'b>> {
        let Waiting { broker, wait } =
            self.waiting.iter().find(|one| one.broker.comparison.broker == name)?;
        let follower = SlowFollower {
            suspect: self.exception.comparison.broker.to_owned(),
            wait: wait.clone(),
            suspect_ms: self.exception_ms.ok()?,
        };
        let comparison = broker.comparison;
        let (rows, states) = (comparison.build_rows(), comparison.compare_states());
        let mut neighbours = vec![Neighbour {
            verdict: Agreement::Agrees,
            signal: "Other brokers".to_owned(),
            figures: format!("{} of {} brokers wait", self.waiting.len(), self.waiting.len() + 1),
            says: "A slow follower delays the writes to every leader but itself.".to_owned(),
        }];
        neighbours.extend(comparison.check_neighbours(Stage::Remote, &rows, &states));
        let conclusion = Conclusion::SlowFollower(follower);
        Some(Assessment { conclusion, rows, states, neighbours, ..**broker })
    }

    /// What a map says about the waits if they are not its conclusion.
    pub(super) fn describe(&self) -> String {
        let name = self.exception.comparison.broker;
        match self.exception_ms {
            Ok(_) => name_suspect(name),
            Err(reason) => format!(
                "Writes wait longer for replication on all brokers but {name}, which {reason} and so cannot be compared."
            ),
        }
    }
}

/// A broker that takes no writes never waits, whether or not it is a slow follower.
fn read_exception(
    exception: &Assessment<'_>,
    wait: Option<&Trace>,
    waiting: &[Waiting<'_, '_>],
) -> Result<f64, &'static str> {
    if exception.comparison.find_restart().is_some() {
        return Err("has restarted");
    }
    let age_secs = exception.count_samples().age_secs.unwrap_or_default() as f64;
    let interval_secs = exception.comparison.cluster.interval_secs;
    let has_stopped = interval_secs.is_some_and(|secs| age_secs > MAX_AGE_SCRAPES * secs);
    if has_stopped || exception.check_samples().is_some() {
        return Err("was down or has too few samples");
    }
    let find_rate = |broker: &Assessment<'_>| broker.comparison.incident.rate(PRODUCE);
    let lowest_rate = waiting.iter().filter_map(|one| find_rate(one.broker)).reduce(f64::min);
    let is_current = |trace: &&Trace| match lowest_rate {
        Some(lowest) => find_rate(exception).is_some_and(|rate| rate > MIN_RATE_SHARE * lowest),
        // Without counters, only a percentile that moves shows new requests.
        None => trace.spread.low < trace.spread.high,
    };
    let wait_ms = wait.filter(is_current).map(|trace| trace.spread.middle).filter(|ms| *ms > 0.0);
    wait_ms.ok_or("took almost no replicated writes")
}

impl Assessment<'_> {
    fn find_wait_trace(&self, permille: u16) -> Option<&Trace> {
        self.comparison.incident.percentiles(PRODUCE, Timer::On(Stage::Remote))?.get(&permille)
    }

    /// `None` unless this broker's writes clearly waited longer during the window.
    fn measure_wait(&self, permille: u16) -> Option<SlowStage> {
        let comparison = self.comparison;
        let healthy = comparison.healthy.percentiles(PRODUCE, Timer::On(Stage::Remote))?;
        let usual = healthy.get(&permille)?.spread;
        let wait = SlowStage {
            permille,
            healthy_ms: usual.middle,
            incident_ms: self.find_wait_trace(permille)?.spread.middle,
            ..comparison.measure(PRODUCE, Stage::Remote)?
        };
        let is_comparable = self.check_samples().is_none()
            && comparison.find_restart().is_none()
            && comparison.incident.rate(PRODUCE) != Some(0.0)
            && !comparison.is_left_over(&wait, &self.states);
        let limit_ms = (WAIT_FACTOR * usual.high).max(usual.high + MIN_INCREASE_MS);
        (is_comparable && wait.incident_ms > limit_ms).then_some(wait)
    }
}

fn name_suspect(broker: &str) -> String {
    format!("All brokers but {broker} wait for replication, so that broker is the suspect.")
}

impl SlowFollower {
    pub(super) fn summarize(&self, shown: &Assessment<'_>) -> Summary {
        let is_flat = shown.comparison.trace_of(&self.wait).is_some_and(never_rises);
        let caveat =
            if is_flat { "The wait did not rise in this window, so it may be over. " } else { "" };
        let details = format!(
            "{caveat}The suspect's own writes wait {}. The stages shown are those of {}. {}",
            format_latency(self.suspect_ms),
            shown.comparison.broker,
            describe_stage(&self.wait)
        );
        Summary { headline: name_suspect(&self.suspect), details }
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::series;
    use super::super::{QueueMap, RequestMetrics, queue_map};
    use super::*;

    /// Takes the wait in milliseconds and the writes a minute of the brokers `a`, `b` and `c`.
    fn read(brokers: &[(f64, f64)], first_count: f64) -> RequestMetrics {
        let mut all = Vec::new();
        for (pod, (wait_ms, writes)) in ["a", "b", "c"].into_iter().zip(brokers) {
            let labels = |name| [("__name__", name), ("pod", pod), ("request", PRODUCE)];
            let timer = labels("kafka_network_requestmetrics_remotetimems");
            let waits = [0.9, 1.0, 1.1, 0.95, 1.05].map(|part| part * wait_ms);
            all.push(series(&[&timer[..], &[("quantile", "0.99")]].concat(), &waits));
            let counts = [0.0, 1.0, 2.0, 3.0, 4.0].map(|minute| first_count + minute * writes);
            all.push(series(&labels("kafka_network_requestmetrics_requests_total"), &counts));
        }
        RequestMetrics::read(&all).unwrap()
    }

    const NORMAL: (f64, f64) = (20.0, 600.0);
    const WAITING: (f64, f64) = (2_000.0, 600.0);

    fn compare(brokers: &[(f64, f64)]) -> QueueMap {
        queue_map(None, &read(brokers, 9_000.0), Some(&read(&[NORMAL; 3], 0.0)), None).unwrap()
    }

    #[test]
    fn the_broker_that_waits_far_less_is_the_suspect() {
        for own in [NORMAL, (150.0, 600.0)] {
            assert_eq!(compare(&[WAITING, own, WAITING]).headline(), name_suspect("b"));
        }
    }

    #[test]
    fn there_is_no_suspect_if_all_wait_or_only_one_does() {
        for brokers in [[WAITING, WAITING, (900.0, 600.0)], [WAITING, NORMAL, NORMAL]] {
            let QueueMap { said: summary, advice, .. } = compare(&brokers);
            assert!(!format!("{summary} {advice}").contains("replication"), "{summary} {advice}");
        }
    }

    #[test]
    fn a_dead_or_idle_broker_is_described_as_such() {
        for (brokers, reason) in [
            (vec![WAITING, WAITING], "c, which was down"),
            (vec![WAITING, WAITING, (20.0, 0.0)], "c, which took almost no"),
            (vec![WAITING, WAITING, (0.0, 600.0)], "c, which took almost no"),
        ] {
            let QueueMap { said: summary, advice, .. } = compare(&brokers);
            assert!(!summary.contains("suspect") && advice.contains(reason), "{summary} {advice}");
        }
    }
}
