//! Builds leadership queries from the metric names that a source has.

pub(super) mod present;

use super::conditions::{MIN_BASELINE_SAMPLES, MIN_DECREASES, WARM_UP_SECS};
use super::roles::Role;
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
    /// The brokers' own leader counts, for comparison with kafka_exporter.
    BrokerCounts,
    /// The leader of each partition.
    Partitions,
    /// The address of each broker ID.
    Names,
    /// Local time of followers' fetches, 75th percentile.
    FollowerLocalTime,
    /// Idle share of network processors.
    ProcessorIdle,
    /// The length of the request queue.
    RequestQueue,
    /// Scrape success and duration of the leadership exporter.
    Scrapes,
    /// Leaderless partitions.
    NoLeader,
    /// Under-replicated partitions per leader.
    Followers,
    /// When leadership moved, leaders were elected or partitions were reassigned, to mark charts
    /// and the timeline.
    Moves,
}

impl LeadershipMetric {
    /// The display name, for use in a sentence.
    pub fn label(self) -> &'static str {
        match self {
            Self::Leaders => {
                "partitions led (kafka_topic_partition_leader of the Kafka exporter, LeaderCount of the replica manager)"
            }
            Self::BrokerCounts => {
                "partitions led by the brokers' own count (LeaderCount of the replica manager)"
            }
            Self::Partitions => {
                "leaders of partitions (kafka_topic_partition_leader of the Kafka exporter)"
            }
            Self::RequestQueue => {
                "length of the request queue (kafka_network_requestchannel_requestqueuesize)"
            }
            Self::Names => "addresses of brokers (kafka_broker_info)",
            Self::FollowerLocalTime => {
                "local time of requests (kafka_network_requestmetrics_localtimems)"
            }
            Self::ProcessorIdle => "idle network processors",
            Self::Scrapes => "partitions led, whose scrapes could be looked at",
            Self::NoLeader => {
                "partitions without a leader (kafka_controller_kafkacontroller_offlinepartitionscount, kafka_topic_partitions)"
            }
            Self::Followers => {
                "partitions without all their followers (kafka_server_replicamanager_underreplicatedpartitions)"
            }
            Self::Moves => "leaders of partitions, elections or reassignments",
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
struct Source<'a> {
    names: &'a [String],
    only: QueryFilter<'a>,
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
    fn select_first(&self, matchers: &str, predicate: impl Fn(&str) -> bool) -> Option<String> {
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

    /// Adds the number of scrapes in each step, which `up` only samples.
    fn add_scrape_counts(&self, query: String, step_secs: Option<u32>) -> String {
        let Some(secs) = step_secs else { return query };
        let up = self.select("up", "");
        let [total, succeeded] =
            [("count", "total"), ("sum", "succeeded")].map(|(function, tag)| {
                add_label(&format!("{function}_over_time({up}[{secs}s])"), "scrapes", tag)
            });
        format!("{query} or ({total} or {succeeded}) and on (job) ({query})")
    }

    /// Selects a leadership metric from either kafka_exporter or the brokers.
    fn select_any_leaders(&self) -> Option<String> {
        self.select_first("", |name| name.ends_with(LEADER)).or_else(|| self.select_leader_count())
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
        LeadershipMetric::FollowerLocalTime
        | LeadershipMetric::ProcessorIdle
        | LeadershipMetric::RequestQueue => {
            vec![source.add_signal_context(wanted, &query, step_secs)]
        }
        LeadershipMetric::Scrapes => vec![source.add_scrape_counts(query, step_secs)],
        _ => vec![query],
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
    let select_by_suffix = |end: &str| source.select_first("", |name| name.ends_with(end));
    match wanted {
        LeadershipMetric::Partitions => {
            source.build_leaders_query().and_then(|leaders| source.add_exporter_context(leaders))
        }
        LeadershipMetric::Leaders => {
            let counted = source.build_leaders_query().and_then(|leaders| {
                source.add_exporter_context(format!("count_values(\"broker\", {leaders})"))
            });
            counted.or_else(|| source.build_broker_counts_query())
        }
        LeadershipMetric::BrokerCounts => source.build_broker_counts_query(),
        LeadershipMetric::RequestQueue => source.select_bean("requestchannel", "RequestQueueSize"),
        LeadershipMetric::Names => select_by_suffix("kafka_broker_info"),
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
        LeadershipMetric::Scrapes => {
            // The leadership series end when scrapes fail, so a job is recognised by what it
            // exported within the last hour.
            let job = |metric: String| format!("group by (job) (last_over_time({metric}[1h]))");
            let jobs: Vec<String> =
                [select_by_suffix(LEADER), source.select_leader_count()].into_iter().flatten().map(job).collect();
            // `or` ignores metric names, so the durations need a label of their own.
            let durations =
                add_label(&source.select("scrape_duration_seconds", ""), "unit", "seconds");
            (!jobs.is_empty()).then(|| {
                format!(
                    "({} or {durations}) and on (job) ({})",
                    source.select("up", ""),
                    jobs.join(" or ")
                )
            })
        }
        LeadershipMetric::NoLeader => {
            let offline = source.select_bean("kafkacontroller", "OfflinePartitionsCount");
            offline.map(|offline| format!("max({offline})")).or_else(|| {
                let (all, led) = (select_by_suffix("kafka_topic_partitions")?, select_by_suffix(LEADER)?);
                // The exporter leaves such partitions out of the leaders, or says -1: every id
                // counts 1, and -1 counts 0.
                Some(format!("sum(max by (topic) ({all})) - sum(clamp_max(max by (topic, partition) ({led}) + 1, 1))"))
            })
        }
        LeadershipMetric::Followers => source
            .select_bean("replicamanager", "UnderReplicatedPartitions")
            .or_else(|| {
                source.select_bean("replicamanager", "UnderMinIsrPartitionCount")
            })
            .or_else(|| {
                let (leaders, under_replicated) = (
                    source.build_leaders_query()?,
                    select_by_suffix("kafka_topic_partition_under_replicated_partition")?,
                );
                Some(format!(
                    "count_values(\"broker\", {leaders} and on (topic, partition) {under_replicated} == 1)"
                ))
            }),
        LeadershipMetric::Moves => {
            let reassigning = source.select_bean("replicamanager", "ReassigningPartitions");
            let timer = "controllerstats_leaderelectionrateandtimems_count";
            let elected = source.select_first("", |name| name.contains(timer)).or_else(|| {
                source.select_first("name=\"LeaderElectionRateAndTimeMs\"", |name| {
                    name.contains("controllerstats_count")
                })
            });
            let unclean = source.select_bean("controllerstats", "UncleanLeaderElectionsPerSec");
            // The step is five minutes. The extra minute includes the previous scrape, so that no
            // change falls between steps.
            let over = |function: &str, metric: Option<String>| {
                Some(format!("sum({function}({}[6m]))", metric?))
            };
            let changes = [
                (over("changes", source.select_any_leaders()), "Leadership moved in the 6 min before"),
                (
                    over("max_over_time", reassigning),
                    "Partitions were reassigned in the 6 min before",
                ),
                (over("increase", elected), "Leaders were elected in the 6 min before"),
                (over("increase", unclean), "Unclean leader election in the 6 min before"),
            ];
            let operands: Vec<String> = changes
                .into_iter()
                .filter_map(|(count, description)| Some(build_change_series(&count?, description)))
                .collect();
            (!operands.is_empty()).then(|| operands.join(" or "))
        }
        LeadershipMetric::ProcessorIdle => source
            .select_first("", |name| {
                name.contains("processor") && name.contains("idle") && !name.contains("handler")
            })
            // Per-processor values are more informative than their average.
            .or_else(|| {
                source
                    .select_first("name=\"IdlePercent\"", |name| name.contains("network_processor_value"))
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

/// Builds a series that is present during a change and labelled with its description.
fn build_change_series(count: &str, description: &str) -> String {
    add_label(&format!("{count} > 0"), CHANGE_LABEL, description)
}

/// Adds a label to every series of a vector.
pub(super) fn add_label(vector: &str, label: &str, value: &str) -> String {
    format!("label_replace({vector}, \"{label}\", {}, \"\", \"\")", quote(value))
}

/// The change of the sum of the leader counts `led` over `span`.
fn write_net_change(led: &str, span: &str) -> String {
    format!("sum(last_over_time({led}[{span}]) - last_over_time({led}[1h] offset {span}))")
}
