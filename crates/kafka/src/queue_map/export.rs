//! JMX exporter rules for the metrics that the queue map reads.

use super::coverage::MIN_SAMPLES;
use super::states::{State, States, Tag};
use super::{Comparison, RequestRow, StageChange};

const TIMERS: &str = "# Every timer of every request, with its percentiles
- pattern: kafka.network<type=RequestMetrics, name=(.+)TimeMs, request=(.+)><>(\\d+)thPercentile
  name: kafka_network_requestmetrics_$1timems
  type: GAUGE
  labels:
    request: \"$2\"
    quantile: \"0.$3\"";

const REQUESTS: &str = "# How many requests are answered
- pattern: kafka.network<type=RequestMetrics, name=RequestsPerSec, request=(.+), version=(.+)><>Count
  name: kafka_network_requestmetrics_requests_total
  type: COUNTER
  labels:
    request: \"$1\"
    version: \"$2\"";

const PROCESSORS: &str = "# Idle time of the network threads, by listener
- pattern: kafka.server<type=socket-server-metrics, listener=(.+), networkProcessor=(.+)><>io-wait-ratio
  name: kafka_network_processor_idle_percent
  type: GAUGE
  labels:
    listener: \"$1\"
    networkProcessor: \"$2\"";

const QUEUES: &str = "# Lengths of the request queue and of the response queues
- pattern: kafka.network<type=RequestChannel, name=(Request|Response)QueueSize><>Value
  name: kafka_network_requestchannel_$1queuesize
  type: GAUGE";

const HANDLERS: &str = "# Idle time of the handlers over the last minute; newer Kafka also has that of the broker's pool alone
- pattern: kafka.server<type=KafkaRequestHandlerPool, name=(Broker|)RequestHandlerAvgIdlePercent><>OneMinuteRate
  name: kafka_server_kafkarequesthandlerpool_$1requesthandleravgidlepercent_oneminuterate
  type: GAUGE";

const PURGATORY: &str = "# Requests that wait in the purgatory
- pattern: kafka.server<type=DelayedOperationPurgatory, name=PurgatorySize, delayedOperation=(.+)><>Value
  name: kafka_server_delayedoperationpurgatory_purgatorysize
  type: GAUGE
  labels:
    delayedOperation: \"$1\"";

/// All rules, each with a comment that says what it exports. They are for the JMX exporter.
pub const EXPORTER_RULES: [&str; 6] = [TIMERS, REQUESTS, PROCESSORS, QUEUES, HANDLERS, PURGATORY];

impl Comparison<'_> {
    /// The rules for this broker's missing metrics and unreliable idle times.
    pub(super) fn list_missing_rules(&self, rows: &[RequestRow], states: &States) -> Vec<String> {
        if self.incident.scrapes.len() < MIN_SAMPLES || self.cluster.incident.is_subset {
            return Vec::new();
        }
        let lacks = |state: &State| {
            matches!(state.tag, None | Some(Tag::Unproven)) && state.qualifier.is_none()
        };
        let mut timers =
            rows.iter().flat_map(|row| row.cells.iter().chain([&row.total, &row.throttle]));
        let rules = [
            (
                TIMERS,
                rows.is_empty()
                    || timers.any(|cell| {
                        cell.verdict == StageChange::NotExported && cell.qualifier.is_none()
                    }),
            ),
            (REQUESTS, self.incident.requests.is_empty()),
            (PROCESSORS, lacks(&states.network)),
            (QUEUES, states.request_queue.tag.is_none() || states.response_queue.tag.is_none()),
            (HANDLERS, lacks(&states.handlers)),
            (PURGATORY, states.purgatory.tag.is_none()),
        ];
        rules
            .into_iter()
            .filter(|(_, is_missing)| *is_missing)
            .map(|(rule, _)| rule.to_owned())
            .collect()
    }
}
