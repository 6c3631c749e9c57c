//! Builds leadership queries from the metric names that a source has.

pub(super) mod present;

use super::conditions::{MIN_BASELINE_SAMPLES, MIN_DECREASES, WARM_UP_SECS};
use super::roles::Role;
use super::throttling::select_throttled;
use evidence::logs::entries::CHANGE_LABEL;
use evidence::query::promql::context::has_context;
use evidence::query::promql::quote;
use evidence::telemetry::spellings::{GroupExporter, spell_bean};

/// The label that distinguishes replica counts from leader counts.
pub(super) const COUNTS_LABEL: &str = "counts";
/// Its value for replicas.
pub(super) const REPLICAS: &str = "replicas";

/// The measurement to query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeadershipMetric {
    /// Partitions led per broker.
    Leaders,
    /// Local time of followers' fetches, 75th percentile.
    FollowerLocalTime,
    /// Idle share of network processors.
    ProcessorIdle,
    /// The delay that quotas add, of each broker while it throttles clients.
    Throttling,
}

impl LeadershipMetric {
    /// The display name, for use in a sentence.
    pub fn label(self) -> &'static str {
        match self {
            Self::Leaders => {
                "partitions led (kafka_topic_partition_leader of the Kafka exporter, LeaderCount of the replica manager)"
            }
            Self::Throttling => "quota delay (kafka_network_requestmetrics_throttletimems)",
            Self::FollowerLocalTime => {
                "local time of requests (kafka_network_requestmetrics_localtimems)"
            }
            Self::ProcessorIdle => "idle network processors",
        }
    }
}

/// Filters for a query. Empty fields are ignored.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct QueryFilter<'a> {
    /// A regular expression for topics. It applies only to leader metrics with a topic label.
    pub topics: &'a str,
    /// A consumer group whose subscription is the set of topics.
    pub group: &'a str,
    /// Matchers that every series has to fit, such as `strimzi_io_cluster="prod"`; see
    /// [`evidence::query::promql::are_matchers`].
    pub series: &'a str,
}

/// The name suffix of kafka_exporter's partition leader metric.
const LEADER: &str = "kafka_topic_partition_leader";

/// With a longer step, a signal is reduced to its worst sample per step, so that no spike is
/// skipped.
const MAX_PLAIN_STEP_SECS: u32 = 5;

/// The `BrokerState` of a running broker. The lower ones are not running, starting and recovering.
const RUNNING: u8 = 3;

/// A query expects the brokers of the last day. In a younger incident, that reaches back far enough.
const LONG_INCIDENT_SECS: i64 = 12 * 3_600;

/// A source's metric names and the filters to apply.
pub(super) struct Source<'a> {
    pub names: &'a [String],
    pub only: QueryFilter<'a>,
}

impl Source<'_> {
    /// Builds a selector with `matchers` and the series filter.
    fn select(&self, name: &str, matchers: &str) -> String {
        let matchers: Vec<&str> =
            [matchers, self.only.series].into_iter().filter(|one| !one.is_empty()).collect();
        if matchers.is_empty() {
            name.to_owned()
        } else {
            format!("{name}{{{}}}", matchers.join(","))
        }
    }

    /// Selects the first metric whose lower-case name fits.
    pub fn select_first(&self, matchers: &str, predicate: impl Fn(&str) -> bool) -> Option<String> {
        self.names
            .iter()
            .find(|name| predicate(&name.to_ascii_lowercase()))
            .map(|name| self.select(name, matchers))
    }

    /// A gauge or the count of a meter, from the JMX bean with this type and name.
    fn select_bean(&self, bean_type: &str, name: &str) -> Option<String> {
        spell_bean(bean_type, name).iter().find_map(|spelling| {
            let part = spelling.metric.to_ascii_lowercase();
            self.select_first(&spelling.matcher, |metric| metric.contains(&part))
        })
    }

    /// The exporter's series for the selected partitions.
    fn select_partitions(&self) -> Option<String> {
        let QueryFilter { topics, group, .. } = self.only;
        let topics =
            if topics.is_empty() { String::new() } else { format!("topic=~{}", quote(topics)) };
        let leaders = self.select_first(&topics, |name| name.ends_with(LEADER))?;
        Some(if group.is_empty() {
            leaders
        } else {
            let lag = self.select_first(&format!("consumergroup={}", quote(group)), |name| {
                name.ends_with(GroupExporter::STANDARD.lag)
            })?;
            format!("{leaders} and on (topic, partition) {lag}")
        })
    }

    /// The leader of each partition. The maximum merges the series of redundant exporters.
    fn build_leaders_query(&self) -> Option<String> {
        Some(format!("max by (topic, partition) ({})", self.select_partitions()?))
    }

    fn covers_all_topics(&self) -> bool {
        self.only.topics.is_empty() && self.only.group.is_empty()
    }

    /// Adds to a query of kafka_exporter the brokers that lead nothing, and the context for
    /// checking its total.
    fn add_exporter_context(&self, leaders: String) -> Option<String> {
        let select_by_suffix = |end: &str| self.select_first("", |name| name.ends_with(end));
        let conflicts =
            format!("count(stddev by (topic, partition) ({}) > 0)", self.select_partitions()?);
        let mut parts = vec![leaders, Role::Conflicts.tag(&conflicts)];
        if let Some(info) = select_by_suffix("kafka_broker_info") {
            parts.extend([
                Role::Expected.tag(&format!("count_over_time({info}[1d])")),
                Role::SampledAt.tag(&format!("max(timestamp({info}))")),
                Role::Samples.tag(&format!("max(count_over_time({info}[5m]))")),
                info,
            ]);
        }
        if self.covers_all_topics() {
            let total = |role: Role, flags: String| {
                role.tag(&format!("sum(max by (topic, partition) ({flags}))"))
            };
            parts.extend(
                select_by_suffix("partition_under_replicated_partition")
                    .map(|flags| total(Role::UnderReplicated, flags)),
            );
            parts.extend(
                select_by_suffix("partition_leader_is_preferred")
                    .map(|flags| total(Role::NonPreferred, format!("1 - {flags}"))),
            );
            parts.extend(self.controller_context());
        }
        Some(parts.join(" or "))
    }

    /// The controller's counts. Standby controllers report the same or zero, so the maximum is the
    /// active one's.
    fn controller_context(&self) -> impl Iterator<Item = String> {
        let gauges = [
            (Role::Partitions, "GlobalPartitionCount"),
            (Role::Offline, "OfflinePartitionsCount"),
            (Role::NonPreferred, "PreferredReplicaImbalanceCount"),
        ];
        gauges.into_iter().filter_map(|(role, name)| {
            let gauge = self.select_bean("kafkacontroller", name)?;
            Some(role.tag(&format!("max({gauge}) or max(last_over_time({gauge}[1m]))")))
        })
    }

    /// The series of [`ClusterFaults`](super::ClusterFaults). A healthy cluster returns none.
    fn fault_context(&self) -> impl Iterator<Item = String> {
        let directories = self.select_bean("logmanager", "OfflineLogDirectoryCount");
        let fenced = self.select_bean("kafkacontroller", "FencedBrokerCount");
        // A minute outlasts both a failover and a failed scrape.
        let vacancy = self.select_bean("kafkacontroller", "ActiveControllerCount").map(|active| {
            format!(
                "max(max_over_time({active}[1d])) > 0 unless max(max_over_time({active}[1m]) or {active}) > 0"
            )
        });
        let parts = [
            directories.map(|count| Role::OfflineDirectories.tag(&format!("{count} > 0"))),
            // A retired broker stays fenced until it is unregistered, so only a rise counts.
            fenced.map(|count| {
                Role::Fenced.tag(&format!("max({count}) - min(min_over_time({count}[1d])) > 0"))
            }),
            vacancy.map(|vacancy| Role::NoController.tag(&vacancy)),
        ];
        parts.into_iter().flatten()
    }

    /// How many partitions each broker leads by its own count.
    fn select_leader_count(&self) -> Option<String> {
        self.select_bean("replicamanager", "LeaderCount")
    }

    /// The brokers' own counts, with the context for checking their total. `None` for a selection
    /// of topics: brokers count all.
    fn build_broker_counts_query(&self) -> Option<String> {
        let led = self.select_leader_count().filter(|_| self.covers_all_topics())?;
        let mut parts = vec![
            led.clone(),
            Role::Expected.tag(&format!("count_over_time({led}[1d])")),
            Role::LastValue.tag(&format!("last_over_time({led}[1m]) unless {led}")),
            Role::SampledAt
                .tag(&format!("timestamp({led}) or max_over_time(timestamp({led})[1m:5s])")),
            Role::Samples.tag(&format!("count_over_time({led}[5m])")),
            Role::NetChange1m.tag(&write_net_change(&led, "1m")),
            Role::NetChange5m.tag(&write_net_change(&led, "5m")),
        ];
        let gauge = |name: &str| self.select_bean("replicamanager", name);
        parts.extend(
            gauge("PartitionCount").map(|replicas| add_label(&replicas, COUNTS_LABEL, REPLICAS)),
        );
        parts.extend(gauge("UnderReplicatedPartitions").map(|count| {
            Role::UnderReplicated.tag(&format!("{count} or last_over_time({count}[1m])"))
        }));
        parts.extend(self.controller_context().chain(self.fault_context()));
        Some(parts.join(" or "))
    }

    /// Adds the context for judging a signal: the broker's state and uptime and, for a latency, its
    /// baseline and trend.
    fn add_signal_context(
        &self,
        wanted: LeadershipMetric,
        signal: &str,
        step_secs: Option<u32>,
    ) -> String {
        let is_selector = !signal.ends_with(')');
        let over = |span: &str| {
            if is_selector { format!("{signal}[{span}]") } else { format!("{signal}[{span}:1m]") }
        };
        let worst = if wanted == LeadershipMetric::ProcessorIdle { "min" } else { "max" };
        let measured = match step_secs.filter(|secs| *secs > MAX_PLAIN_STEP_SECS) {
            Some(secs) => format!(
                "{worst} without () ({worst}_over_time({}) or {signal})",
                over(&format!("{secs}s"))
            ),
            None => signal.to_owned(),
        };
        let uptime = format!(
            "(time() - {}) and on (job, instance, pod) {signal}",
            self.select("process_start_time_seconds", "")
        );
        let mut parts = vec![self.add_broker_state(measured, step_secs), Role::Uptime.tag(&uptime)];
        if wanted == LeadershipMetric::FollowerLocalTime {
            let (history, recent) = (over("6h"), over("1m"));
            parts.push(
                Role::Baseline
                    .tag(&format!("quantile_over_time(0.25, {history}) and count_over_time({history}) >= {MIN_BASELINE_SAMPLES}")),
            );
            // Applied to a gauge, `resets` counts its decreases.
            parts.push(
                Role::Falling
                    .tag(&format!("resets({recent}) == changes({recent}) >= {MIN_DECREASES}")),
            );
        }
        parts.join(" or ")
    }

    /// Says when each broker was starting. Also leaves out dedicated controllers, which have the
    /// same signals but no `BrokerState`.
    fn add_broker_state(&self, measured: String, step_secs: Option<u32>) -> String {
        let Some(state) = self.select_bean("kafkaserver", "BrokerState") else { return measured };
        let secs = WARM_UP_SECS.saturating_add(step_secs.unwrap_or(0));
        let lowest = format!("min_over_time({state}[{secs}s])");
        let starting = Role::Starting.tag(&format!("{state} < {RUNNING}"));
        let running = Role::Running.tag(&format!("{state} == {RUNNING}"));
        let warming_up = Role::WarmingUp.tag(&format!("{lowest} < {RUNNING}"));
        format!(
            "{measured} and on (job, instance, pod) ({lowest} or {state}) or {starting} or {warming_up} or {running}"
        )
    }
}

/// Selects the partitions below `min.insync.replicas`, with their topics if the source has those.
pub fn select_under_min_isr(names: &[String], matchers: &str) -> Option<String> {
    let source = Source { names, only: QueryFilter { series: matchers, ..QueryFilter::default() } };
    let per_broker = || source.select_bean("replicamanager", "UnderMinIsrPartitionCount");
    source.select_bean("cluster_partition", "UnderMinIsr").or_else(per_broker)
}

/// Makes a query of the brokers' own counts also expect the brokers from before the onset, so that one
/// which died then stays missing. Any other query is left as it is.
pub fn add_earlier_brokers(
    query: &mut String,
    names: &[String],
    matchers: &str,
    secs_since_onset: i64,
) {
    let source = Source { names, only: QueryFilter { series: matchers, ..QueryFilter::default() } };
    if secs_since_onset >= LONG_INCIDENT_SECS
        && let Some(led) = source.select_leader_count().filter(|led| query.contains(led))
        && has_context(query)
    {
        let gone = format!("count_over_time({led}[1d] offset {secs_since_onset}s) unless {led}");
        query.push_str(" or ");
        query.push_str(&Role::Expected.tag(&gone));
    }
}

/// The PromQL queries for one reading, the preferred one last. Empty if the source lacks the
/// metrics.
///
/// Leaders are read from both kafka_exporter and the brokers where both exist. `step_secs` is
/// `None` for an instant.
pub fn build_queries(
    wanted: LeadershipMetric,
    names: &[String],
    only: QueryFilter<'_>,
    step_secs: Option<u32>,
) -> Vec<String> {
    let source = Source { names, only };
    let Some(query) = query_for(wanted, names, only) else { return Vec::new() };
    match wanted {
        LeadershipMetric::Leaders if source.build_leaders_query().is_some() => {
            std::iter::once(query).chain(source.build_broker_counts_query()).collect()
        }
        LeadershipMetric::FollowerLocalTime | LeadershipMetric::ProcessorIdle => {
            vec![source.add_signal_context(wanted, &query, step_secs)]
        }
        LeadershipMetric::Leaders | LeadershipMetric::Throttling => vec![query],
    }
}

/// Builds the PromQL query; `None` if the source lacks the metrics.
///
/// Leader queries include brokers that lead nothing where possible, so that they do not appear
/// absent.
pub fn query_for(
    wanted: LeadershipMetric,
    names: &[String],
    only: QueryFilter<'_>,
) -> Option<String> {
    let source = Source { names, only };
    match wanted {
        LeadershipMetric::Leaders => {
            let counted = source.build_leaders_query().and_then(|leaders| {
                source.add_exporter_context(format!("count_values(\"broker\", {leaders})"))
            });
            counted.or_else(|| source.build_broker_counts_query())
        }
        LeadershipMetric::Throttling => select_throttled(names, only.series),
        LeadershipMetric::FollowerLocalTime => source
            .select_first("request=\"FetchFollower\",quantile=\"0.75\"", |name| {
                name.ends_with("requestmetrics_localtimems")
            })
            .or_else(|| {
                let buckets = source.select_first("request=\"FetchFollower\"", |name| {
                    name.ends_with("requestmetrics_localtimems_bucket")
                })?;
                Some(format!("histogram_quantile(0.75, rate({buckets}[5m]))"))
            })
            // The JMX exporter without rules names the attribute, and has the timer as a label.
            .or_else(|| {
                source.select_first("name=\"LocalTimeMs\",request=\"FetchFollower\"", |name| {
                    name.ends_with("requestmetrics_75thpercentile")
                })
            }),
        LeadershipMetric::ProcessorIdle => source
            .select_first("", |name| {
                name.contains("processor") && name.contains("idle") && !name.contains("handler")
            })
            // Per-processor values are more informative than their average.
            .or_else(|| {
                source.select_first("name=\"IdlePercent\"", |name| {
                    name.contains("network_processor_value")
                })
            })
            .or_else(|| {
                source.select_first("name=\"NetworkProcessorAvgIdlePercent\"", |name| {
                    name.contains("socketserver_value")
                })
            }),
    }
}

/// Whether a query selects leadership moves or reassignments.
pub fn is_moves_query(query: &str) -> bool {
    query.contains(&format!("\"{CHANGE_LABEL}\""))
}

/// Adds a label to every series of a vector.
pub(super) fn add_label(vector: &str, label: &str, value: &str) -> String {
    format!("label_replace({vector}, \"{label}\", {}, \"\", \"\")", quote(value))
}

/// The change of the sum of the leader counts `led` over `span`.
fn write_net_change(led: &str, span: &str) -> String {
    format!("sum(last_over_time({led}[{span}]) - last_over_time({led}[1h] offset {span}))")
}
