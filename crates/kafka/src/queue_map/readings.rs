//! The request metrics of one window, grouped by broker.

use super::coverage::ScrapeTimes;
use super::load::WARM_UP_SECS;
use super::metric::{IdleKind, Metric};
use super::samples::{
    Counter, Points, Sample, Trace, estimate_quantile, find_changes, find_reset, merge,
};
use super::spread::ROUNDING_MS;
use super::{SlowStage, Timer};
use evidence::reading::Series;
use evidence::telemetry::LabelRole;
use evidence::time::{Micros, Window};
use std::collections::{BTreeMap, BTreeSet};

/// The percentiles estimated from histogram buckets.
const BUCKET_PERMILLES: [u16; 4] = [500, 750, 950, 990];

/// The percentiles of one timer in milliseconds, keyed in thousandths: 750 is p75.
pub(super) type Percentiles = BTreeMap<u16, Trace>;

/// The request metrics of one window.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RequestMetrics {
    pub(super) by_broker: BTreeMap<String, BrokerMetrics>,
    pub(super) window: Option<Window>,
    /// The precision of the sample times; 0 if they are exact.
    pub(super) step_secs: u32,
    /// The query selected only some metrics, so a missing one may still be exported.
    pub(super) is_subset: bool,
    pub(super) nearby_scrapes: Option<ScrapeTimes>,
    queried_requests: BTreeSet<String>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct BrokerMetrics {
    /// Times of successful scrapes, oldest first.
    pub(super) scrapes: Vec<Micros>,
    /// By request type and timer. Empty percentiles: the timer is exported but has no values.
    pub(super) timers: BTreeMap<(String, Timer), Percentiles>,
    /// Completed requests by type.
    pub(super) requests: BTreeMap<String, Counter>,
    /// The busiest thread of each listener, in the source's unit.
    pub(super) network_idle: BTreeMap<String, Trace>,
    pub(super) handler_idle: Option<HandlerIdle>,
    pub(super) request_queue: Option<Trace>,
    pub(super) response_queue: Option<Trace>,
    pub(super) produce_purgatory: Option<Trace>,
    /// Also a KRaft controller, whose metrics share names with the broker's.
    pub(super) is_controller: bool,
    pub(super) counter_reset: Option<Micros>,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct HandlerIdle {
    pub(super) kind: IdleKind,
    pub(super) broker_pool_only: bool,
    /// A ratio if derived from nanoseconds, otherwise in the source's unit.
    pub(super) trace: Trace,
    /// The ratio between each two scrapes, if derived from nanoseconds.
    pub(super) per_scrape: Vec<Sample>,
}

/// A recognised series of one broker.
struct Input<'a> {
    series: &'a Series,
    metric: Metric,
    points: Points,
}

impl Input<'_> {
    fn request(&self) -> String {
        self.series.label("request").unwrap_or_default().to_owned()
    }

    /// The labels shared by series that differ only in `ignored`.
    fn labels_without(&self, ignored: &str) -> Vec<&(String, String)> {
        self.series.labels.iter().filter(|(label, _)| label != ignored).collect()
    }
}

impl RequestMetrics {
    /// Reads raw samples; the window is the time they span. `None` if they hold no timer, idle time or queue length.
    pub fn read(series: &[Series]) -> Option<Self> {
        let times = || series.iter().flat_map(|one| &one.points).map(|point| point.at);
        let metrics =
            Self::read_window(series, Window { start: times().min()?, end: times().max()? }, 0);
        (!metrics.by_broker.is_empty()).then_some(metrics)
    }

    /// Reads the samples scraped inside `window`. Each point may be up to `step_secs` later than its scrape.
    pub fn read_window(series: &[Series], window: Window, step_secs: u32) -> Self {
        let mut inputs: BTreeMap<&str, Vec<Input<'_>>> = BTreeMap::new();
        for series in series {
            let Some((broker, metric)) = find_broker(series).zip(Metric::classify(series)) else {
                continue;
            };
            let points =
                series.points.iter().map(|point| (point.at, point.value.value())).collect();
            inputs.entry(broker).or_default().push(Input { series, metric, points });
        }
        remove_dedicated_controllers(&mut inputs);
        let has_timers = inputs.values().flatten().any(|input| input.metric.is_timer());
        // A dedicated controller has queues and threads too, so timers identify brokers wherever they are exported.
        let marks_scrape = |metric: &Metric| match metric {
            Metric::RequestCount | Metric::Controller | Metric::ZooKeeperController => false,
            metric => metric.is_timer() || !has_timers,
        };
        let by_broker = inputs.into_iter().filter_map(|(broker, mut inputs)| {
            keep_real_samples(&mut inputs, window, step_secs);
            let marking = inputs.iter().filter(|input| marks_scrape(&input.metric));
            let scrapes: BTreeSet<Micros> =
                marking.flat_map(|input| input.points.keys().copied()).collect();
            (!scrapes.is_empty()).then(|| {
                (
                    broker.to_owned(),
                    BrokerMetrics::new(inputs, scrapes.into_iter().collect(), step_secs),
                )
            })
        });
        Self { by_broker: by_broker.collect(), window: Some(window), step_secs, ..Self::default() }
    }

    /// Records which request types were queried, so that one without timers is shown as not exported instead of being left out.
    #[cfg(feature = "readers")]
    pub(crate) fn with_queried_requests(
        mut self,
        requests: impl IntoIterator<Item = String>,
    ) -> Self {
        self.queried_requests.extend(requests);
        self
    }

    /// Adds the scrapes around the window, so that a window with enough samples can be suggested outside it.
    pub fn set_nearby_scrapes(&mut self, scrapes: ScrapeTimes) {
        self.nearby_scrapes = Some(scrapes);
    }

    /// The brokers with at least one sample.
    pub fn brokers(&self) -> BTreeSet<&str> {
        self.by_broker.keys().map(String::as_str).collect()
    }

    /// The first sample in which a broker's stage was halfway to its slow value, on a logarithmic
    /// scale. `None` if it was that slow from the start.
    pub fn find_rise(&self, broker: &str, slow: &SlowStage) -> Option<Micros> {
        let timer =
            self.by_broker.get(broker)?.percentiles(&slow.request, Timer::On(slow.stage))?;
        let limit = (slow.healthy_ms.max(ROUNDING_MS) * slow.incident_ms).sqrt();
        let (first, later) = timer.get(&slow.permille)?.samples.split_first()?;
        let risen = later.iter().find(|sample| sample.value > limit)?;
        (first.value <= limit).then_some(risen.period.end)
    }

    pub(super) fn has_timers(&self) -> bool {
        self.by_broker.values().any(|broker| !broker.timers.is_empty())
    }

    /// The request types that were queried or have a timer on any broker.
    pub(super) fn requests(&self) -> BTreeSet<&str> {
        let timed = self
            .by_broker
            .values()
            .flat_map(|broker| broker.timers.keys())
            .map(|(request, _)| request);
        timed.chain(&self.queried_requests).map(String::as_str).collect()
    }

    /// Whether the query would have returned every timer of this request type.
    pub(super) fn covers(&self, request: &str) -> bool {
        !self.is_subset
            && (self.queried_requests.is_empty() || self.queried_requests.contains(request))
    }
}

impl BrokerMetrics {
    fn new(mut inputs: Vec<Input<'_>>, scrapes: Vec<Micros>, step_secs: u32) -> Self {
        for input in &mut inputs {
            input.points.retain(|_, value| value.is_finite());
        }
        let network_idle = inputs.iter().filter_map(|input| match &input.metric {
            Metric::NetworkIdle(listener) => Some(listener),
            _ => None,
        });
        let network_idle =
            network_idle.collect::<BTreeSet<_>>().into_iter().filter_map(|listener| {
                Some((
                    listener.clone(),
                    read_gauge(&inputs, &Metric::NetworkIdle(listener.clone()), f64::min)?,
                ))
            });
        Self {
            scrapes,
            timers: read_timers(&inputs),
            requests: read_request_counts(&inputs),
            network_idle: network_idle.collect(),
            handler_idle: read_handler_idle(&inputs, step_secs),
            request_queue: read_gauge(&inputs, &Metric::RequestQueue, f64::max),
            response_queue: read_gauge(&inputs, &Metric::ResponseQueue, f64::max),
            produce_purgatory: read_gauge(&inputs, &Metric::ProducePurgatory, f64::max),
            is_controller: is_kraft_controller(&inputs),
            counter_reset: find_last_restart(&inputs),
        }
    }

    pub(super) fn percentiles(&self, request: &str, timer: Timer) -> Option<&Percentiles> {
        self.timers.get(&(request.to_owned(), timer)).filter(|percentiles| !percentiles.is_empty())
    }

    pub(super) fn rate(&self, request: &str) -> Option<f64> {
        self.requests.get(request).map(|counter| counter.per_sec)
    }
}

/// The first sample after the last restart. A request counter reappears only when it is first used,
/// so the resets of one restart are spread over the warm-up.
fn find_last_restart(inputs: &[Input<'_>]) -> Option<Micros> {
    let counters = inputs.iter().filter(|input| input.metric.is_counter());
    let resets: BTreeSet<Micros> = counters.filter_map(|input| find_reset(&input.points)).collect();
    resets.range(resets.last()?.plus_secs(-WARM_UP_SECS)..).next().copied()
}

pub(super) fn find_broker(series: &Series) -> Option<&str> {
    LabelRole::Broker.find(|label| series.label(label))
}

/// A KRaft controller times the fetches of its quorum, but only brokers have Produce metrics.
fn remove_dedicated_controllers(nodes: &mut BTreeMap<&str, Vec<Input<'_>>>) {
    let is_produce = |input: &Input<'_>| input.series.label("request") == Some("Produce");
    if nodes.values().flatten().any(|input| input.metric.is_timer() && is_produce(input)) {
        nodes.retain(|_, inputs| !is_kraft_controller(inputs) || inputs.iter().any(is_produce));
    }
}

fn is_kraft_controller(inputs: &[Input<'_>]) -> bool {
    let has = |metric: Metric| inputs.iter().any(|input| input.metric == metric);
    has(Metric::Controller) && !has(Metric::ZooKeeperController)
}

/// Drops points that may stem from before the window, and points that repeat a scrape.
fn keep_real_samples(inputs: &mut [Input<'_>], window: Window, step_secs: u32) {
    // Gauges alone can be equal in two real scrapes; the counters of a running broker cannot.
    let can_detect_repeats = step_secs > 0 && inputs.iter().any(|input| input.metric.is_counter());
    let changes =
        can_detect_repeats.then(|| find_changes(inputs.iter().map(|input| &input.points)));
    let inside = window.start.plus_secs(step_secs.into())..=window.end;
    for input in inputs {
        input.points.retain(|at, _| {
            inside.contains(at) && changes.as_ref().is_none_or(|changes| changes.contains(at))
        });
    }
}

fn read_gauge(inputs: &[Input<'_>], metric: &Metric, worse: fn(f64, f64) -> f64) -> Option<Trace> {
    let mut points = Points::new();
    for input in inputs.iter().filter(|input| input.metric == *metric) {
        merge(&mut points, &input.points, worse);
    }
    Trace::from_gauge(&points)
}

fn scale(points: &Points, factor: f64) -> Points {
    points.iter().map(|(at, value)| (*at, value * factor)).collect()
}

fn read_timers(inputs: &[Input<'_>]) -> BTreeMap<(String, Timer), Percentiles> {
    let mut timers: BTreeMap<(String, Timer), BTreeMap<u16, Points>> = BTreeMap::new();
    let mut add = |key, permille, points| {
        merge(timers.entry(key).or_default().entry(permille).or_default(), &points, f64::max)
    };
    let mut histograms: BTreeMap<_, Vec<(f64, Points)>> = BTreeMap::new();
    for input in inputs {
        match input.metric {
            Metric::Percentile { timer, permille, unit_ms } => {
                add((input.request(), timer), permille, scale(&input.points, unit_ms))
            }
            Metric::Bucket { timer, upper_ms } => {
                histograms
                    .entry((input.request(), timer, input.labels_without("le")))
                    .or_default()
                    .push((upper_ms, input.points.clone()));
            }
            _ => {}
        }
    }
    for ((request, timer, _), mut buckets) in histograms {
        buckets.sort_by(|one, other| one.0.total_cmp(&other.0));
        for permille in BUCKET_PERMILLES {
            add(
                (request.clone(), timer),
                permille,
                estimate_quantile(&buckets, f64::from(permille) / 1000.0),
            );
        }
    }
    let trace = |(permille, points): (u16, Points)| Some((permille, Trace::from_gauge(&points)?));
    timers
        .into_iter()
        .map(|(key, percentiles)| (key, percentiles.into_iter().filter_map(trace).collect()))
        .collect()
}

/// Kafka creates a counter per API version on first use. Summing the versions first counts a series that appears mid-window from zero.
fn read_request_counts(inputs: &[Input<'_>]) -> BTreeMap<String, Counter> {
    let mut sums: BTreeMap<_, Points> = BTreeMap::new();
    for input in inputs.iter().filter(|input| input.metric == Metric::RequestCount) {
        merge(
            sums.entry((input.request(), input.labels_without("version"))).or_default(),
            &input.points,
            |sum, count| sum + count,
        );
    }
    // Two metrics or two scrape jobs count the same requests: the one with the most samples is inserted last and wins.
    let mut sums: Vec<_> = sums.into_iter().collect();
    sums.sort_by_key(|(_, points)| points.len());
    sums.into_iter()
        .filter_map(|((request, _), points)| Some((request, Counter::new(&points)?)))
        .collect()
}

fn read_handler_idle(inputs: &[Input<'_>], step_secs: u32) -> Option<HandlerIdle> {
    let candidates = inputs.iter().filter_map(|input| {
        let Metric::HandlerIdle { kind, broker_pool_only } = input.metric else { return None };
        let (trace, per_scrape) = match kind {
            IdleKind::Nanoseconds => {
                let secs = input.points.iter().map(|(at, nanos)| (*at, nanos / 1e9)).collect();
                (Trace::from_counter(&secs, step_secs), Trace::from_counter(&secs, 0))
            }
            IdleKind::MovingAverage { .. } | IdleKind::UnknownAverage => {
                (Trace::from_gauge(&input.points), None)
            }
        };
        let per_scrape = per_scrape.map(|trace| trace.samples).unwrap_or_default();
        Some(HandlerIdle { kind, broker_pool_only, trace: trace?, per_scrape })
    });
    candidates.min_by_key(|idle| {
        (idle.kind == IdleKind::UnknownAverage, !idle.broker_pool_only, idle.kind)
    })
}

#[cfg(test)]
mod tests {
    use super::super::Stage;
    use super::super::tests::series;
    use super::*;

    const LOCAL: &str = "kafka_network_requestmetrics_localtimems";

    fn metric(name: &str, labels: &[(&str, &str)], values: &[f64]) -> Series {
        series(
            &[&[("__name__", name), ("pod", "a"), ("request", "Produce")], labels].concat(),
            values,
        )
    }

    fn read(series: &[Series]) -> BrokerMetrics {
        RequestMetrics::read(series).unwrap().by_broker.remove("a").unwrap()
    }

    fn local_ms(broker: &BrokerMetrics, permille: u16) -> Vec<f64> {
        broker.percentiles("Produce", Timer::On(Stage::Local)).unwrap()[&permille]
            .values()
            .collect()
    }

    #[test]
    fn a_dedicated_controller_is_not_a_broker() {
        let timer = |pod, request| {
            series(
                &[("__name__", LOCAL), ("pod", pod), ("request", request), ("quantile", "0.75")],
                &[1.0, 2.0],
            )
        };
        let active = "kafka_controller_kafkacontroller_activecontrollercount";
        let controller = |pod| series(&[("__name__", active), ("pod", pod)], &[0.0, 0.0]);
        let nodes = [
            timer("broker", "Fetch"),
            timer("combined", "Produce"),
            controller("combined"),
            timer("dedicated", "Fetch"),
            controller("dedicated"),
        ];
        assert_eq!(
            RequestMetrics::read(&nodes).unwrap().brokers(),
            BTreeSet::from(["broker", "combined"])
        );
    }

    #[test]
    fn timers_are_read_in_every_format() {
        for (series, permille) in [
            (metric(LOCAL, &[("quantile", "0.999")], &[4.0]), 999),
            (
                metric(
                    "kafka_network_RequestMetrics_75thPercentile",
                    &[("name", "LocalTimeMs")],
                    &[4.0],
                ),
                750,
            ),
            (
                metric(
                    "kafka_network_RequestMetrics_999thPercentile",
                    &[("name", "LocalTimeMs")],
                    &[4.0],
                ),
                999,
            ),
            (
                metric(
                    "kafka_network_requestmetrics_localtime_seconds",
                    &[("quantile", "0.75")],
                    &[0.004, f64::NAN],
                ),
                750,
            ),
            (metric("", &[("name", "localtimems"), ("quantile", "0.75")], &[4.0]), 750),
            (metric("", &[("name", "localtime_seconds"), ("quantile", "0.75")], &[0.004]), 750),
        ] {
            assert_eq!(local_ms(&read(&[series]), permille), [4.0]);
        }
        let buckets = ["+Inf", "8"]
            .map(|upper| metric(&format!("{LOCAL}_bucket"), &[("le", upper)], &[100.0, 200.0]));
        assert_eq!(local_ms(&read(&buckets), 500), [4.0]);
    }

    #[test]
    fn of_two_spellings_of_a_quantile_the_higher_value_counts() {
        let broker = read(&[
            metric(LOCAL, &[("quantile", "0.50")], &[1.0, 2.0]),
            metric(LOCAL, &[("quantile", "0.5")], &[9.0]),
        ]);
        assert_eq!(local_ms(&broker, 500), [9.0, 2.0]);
    }

    #[test]
    fn a_count_under_the_name_of_a_timer_is_not_a_duration() {
        assert_eq!(RequestMetrics::read(&[metric(LOCAL, &[], &[48e6])]), None);
    }

    #[test]
    fn a_step_grid_yields_each_scrape_once_and_none_from_before_the_window() {
        let timer = metric(LOCAL, &[("quantile", "0.75")], &[1.0, 1.0, 90.0, 90.0, 90.0]);
        let count = metric(
            "kafka_network_requestmetrics_requests_total",
            &[],
            &[5.0, 5.0, 100.0, 100.0, 700.0],
        );
        let metrics = RequestMetrics::read_window(
            &[timer, count],
            Window { start: Micros(0), end: Micros::from_secs(240) },
            60,
        );
        assert_eq!(metrics.by_broker["a"].scrapes, [120, 240].map(Micros::from_secs));
        assert_eq!(metrics.by_broker["a"].rate("Produce"), Some(5.0));
    }

    #[test]
    fn load_in_a_series_that_appears_mid_window_is_counted() {
        let count = |version, values: &[f64]| {
            metric("kafka_network_requestmetrics_requests_total", &[("version", version)], values)
        };
        let mut new = count("7", &[0.0, 0.0, 120_000.0]);
        new.points.drain(..2);
        let broker = read(&[
            metric(LOCAL, &[("quantile", "0.75")], &[1.0]),
            count("11", &[0.0, 300.0, 600.0]),
            new,
        ]);
        assert_eq!(broker.rate("Produce"), Some(1005.0));
    }

    fn handler_idle(exported: &[(&str, &[f64])]) -> (IdleKind, f64) {
        let series = exported.iter().map(|(name, values)| {
            metric(&format!("kafka_server_kafkarequesthandlerpool_{name}"), &[], values)
        });
        let idle = read(&series.collect::<Vec<_>>()).handler_idle.unwrap();
        (idle.kind, idle.trace.spread.middle)
    }

    #[test]
    fn magnitude_tells_an_idle_counter_from_a_gauge_of_the_same_name() {
        let name = "requesthandleravgidlepercent_total";
        assert_eq!(handler_idle(&[(name, &[5e9, 35e9])]), (IdleKind::Nanoseconds, 0.5));
        assert_eq!(
            handler_idle(&[(name, &[0.9, 0.9])]),
            (IdleKind::MovingAverage { minutes: 1 }, 0.9)
        );
        for name in [
            "requesthandleravgidle_percent",
            "requesthandleravgidlepercent_meanrate",
            "requesthandleravgidlepercent",
        ] {
            assert_eq!(handler_idle(&[(name, &[0.93])]).0, IdleKind::UnknownAverage);
        }
    }

    #[test]
    fn the_shortest_average_and_the_brokers_own_pool_are_preferred() {
        let averages = handler_idle(&[
            ("requesthandleravgidlepercent_fifteenminuterate", &[0.8]),
            ("requesthandleravgidlepercent_oneminuterate", &[0.1]),
            ("requesthandleravgidlepercent_fiveminuterate", &[0.5]),
        ]);
        let pools = handler_idle(&[
            ("controllerrequesthandleravgidlepercent_count_total", &[0.0, 60e9]),
            ("brokerrequesthandleravgidlepercent_count_total", &[0.0, 6e9]),
            ("requesthandleravgidlepercent_count_total", &[0.0, 33e9]),
        ]);
        assert_eq!((averages.1, pools.1), (0.1, 0.1));
    }

    #[test]
    fn the_default_format_has_queues_idle_times_and_requests_too() {
        let bean = |kind: &str, name, label, values: &[f64]| {
            metric(&format!("kafka_{kind}"), &[("name", name), label], values)
        };
        let broker = read(&[
            bean("network_RequestChannel_Value", "RequestQueueSize", ("", ""), &[500.0]),
            bean("network_Processor_Value", "IdlePercent", ("networkProcessor", "3"), &[0.02]),
            bean("network_SocketServer_Value", "NetworkProcessorAvgIdlePercent", ("", ""), &[0.7]),
            bean(
                "server_KafkaRequestHandlerPool_OneMinuteRate",
                "RequestHandlerAvgIdlePercent",
                ("", ""),
                &[0.1],
            ),
            bean(
                "server_KafkaRequestHandlerPool_MeanRate",
                "RequestHandlerAvgIdlePercent",
                ("", ""),
                &[0.9],
            ),
            bean(
                "server_DelayedOperationPurgatory_Value",
                "PurgatorySize",
                ("delayedOperation", "Produce"),
                &[40.0],
            ),
            bean("network_RequestMetrics_Count", "RequestsPerSec", ("", ""), &[0.0, 600.0]),
            bean("network_RequestMetrics_Count", "TotalTimeMs", ("", ""), &[0.0, 600.0]),
            bean("controller_KafkaController_Value", "ActiveControllerCount", ("", ""), &[0.0]),
        ]);
        assert_eq!((broker.rate("Produce"), broker.is_controller), (Some(10.0), true));
        assert_eq!(
            (broker.network_idle[""].peak(), broker.network_idle["processor 3"].peak()),
            (0.7, 0.02)
        );
        assert_eq!(
            (broker.request_queue.unwrap().peak(), broker.produce_purgatory.unwrap().peak()),
            (500.0, 40.0)
        );
        assert_eq!(broker.handler_idle.unwrap().trace.peak(), 0.1);
    }

    #[test]
    fn bitnami_names_are_recognised() {
        let broker = read(&[
            metric(
                "kafka_server_delayedoperationpurgatory_purgatorysize_produce_value",
                &[],
                &[40.0],
            ),
            metric(
                "kafka_server_delayedoperationpurgatory_purgatorysize_fetch_value",
                &[],
                &[900.0],
            ),
            metric(
                "kafka_network_processor_idlepercent_value",
                &[("network_processor", "0")],
                &[0.9],
            ),
            metric(
                "kafka_network_processor_idlepercent_value",
                &[("network_processor", "1")],
                &[0.0],
            ),
        ]);
        assert_eq!(broker.produce_purgatory.unwrap().peak(), 40.0);
        assert_eq!(broker.network_idle.keys().collect::<Vec<_>>(), ["processor 0", "processor 1"]);
    }
}
