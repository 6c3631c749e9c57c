//! The names under which exporters publish Kafka's measurements. The scan's catalog and the Kafka
//! pages both take them from here.
//!
//! For example, the JMX bean `kafka.server:type=ReplicaManager,name=LeaderCount` is
//! `kafka_server_replicamanager_leadercount` under the usual exporter rules, and
//! `kafka_server_ReplicaManager_Value{name="LeaderCount"}` on Amazon MSK.

/// How a gauge is named: by the usual rules and Strimzi, with its attribute, by Bitnami, and without
/// rules. A scheme that lacks the bean's name has it in the label `name`.
const GAUGE_SCHEMES: &[&str] =
    &["{type}_{name}", "{type}_{name}_Value", "{type}_total_{name}_Value", "{type}_Value"];
/// How the count of a meter is named. Its `stem` is its name without `PerSec`.
const METER_SCHEMES: &[&str] = &[
    "{type}_{stem}_total",
    "{type}_{name}_total",
    "{type}_{name}_Count",
    "{type}_total_{name}_Count",
    "{type}_{name}",
    "{type}_Count",
];

/// What one exporter calls the metrics of consumer groups, and their labels.
#[derive(Debug, PartialEq, Eq)]
pub struct GroupExporter {
    pub name: &'static str,
    /// The lag of one partition.
    pub lag: &'static str,
    /// The value of the label `name` that selects the lag, if other measurements share its metric.
    pub lag_name: Option<&'static str>,
    /// The committed offset of one partition.
    pub offset: Option<&'static str>,
    pub members: &'static str,
    topic_lag: &'static str,
    topic_offset: &'static str,
    end_offset: &'static str,
    pub group_label: &'static str,
    pub topic_label: &'static str,
    pub partition_label: &'static str,
}

impl GroupExporter {
    /// The exporter whose names the catalog and the analyses use.
    pub const STANDARD: Self = Self {
        name: "kafka_exporter",
        lag: "kafka_consumergroup_lag",
        lag_name: None,
        offset: Some("kafka_consumergroup_current_offset"),
        members: "kafka_consumergroup_members",
        topic_lag: "kafka_consumergroup_lag_sum",
        topic_offset: "kafka_consumergroup_current_offset_sum",
        end_offset: "kafka_topic_partition_current_offset",
        group_label: "consumergroup",
        topic_label: "topic",
        partition_label: "partition",
    };
    const KMINION: Self = Self {
        name: "KMinion",
        lag: "kminion_kafka_consumer_group_topic_partition_lag",
        lag_name: None,
        offset: None,
        members: "kminion_kafka_consumer_group_members",
        topic_lag: "kminion_kafka_consumer_group_topic_lag",
        topic_offset: "kminion_kafka_consumer_group_topic_offset_sum",
        end_offset: "kminion_kafka_topic_partition_high_water_mark",
        group_label: "group_id",
        topic_label: "topic_name",
        partition_label: "partition_id",
    };
    /// The collector's `kafkametrics` receiver.
    const OPENTELEMETRY: Self = Self {
        name: "OpenTelemetry",
        lag: "kafka_consumer_group_lag",
        lag_name: None,
        offset: Some("kafka_consumer_group_offset"),
        members: "kafka_consumer_group_members",
        topic_lag: "kafka_consumer_group_lag_sum",
        topic_offset: "kafka_consumer_group_offset_sum",
        end_offset: "kafka_partition_current_offset",
        group_label: "group",
        topic_label: "topic",
        partition_label: "partition",
    };
    /// Its gauges have the unit `1`, which Prometheus appends as `_ratio` by default.
    const OPENTELEMETRY_WITH_UNITS: Self = Self {
        lag: "kafka_consumer_group_lag_ratio",
        offset: Some("kafka_consumer_group_offset_ratio"),
        topic_lag: "kafka_consumer_group_lag_sum_ratio",
        topic_offset: "kafka_consumer_group_offset_sum_ratio",
        end_offset: "kafka_partition_current_offset_ratio",
        ..Self::OPENTELEMETRY
    };
    /// Its open monitoring has only the lag, so the standard names of the rest select nothing.
    const MSK: Self = Self {
        name: "Amazon MSK",
        lag: "kafka_consumer_group_ConsumerLagMetrics_Value",
        lag_name: Some("OffsetLag"),
        offset: None,
        group_label: "groupId",
        ..Self::STANDARD
    };
    /// In order of preference. A name precedes those that it contains.
    pub const ALL: &[Self] = &[
        Self::STANDARD,
        Self::KMINION,
        Self::OPENTELEMETRY_WITH_UNITS,
        Self::OPENTELEMETRY,
        Self::MSK,
    ];

    /// The labels that it names differently from [`Self::STANDARD`].
    pub fn list_renamed_labels(&self) -> Vec<RenamedLabel> {
        let list = |exporter: &Self| {
            [exporter.group_label, exporter.topic_label, exporter.partition_label]
        };
        let pairs = list(&Self::STANDARD).into_iter().zip(list(self));
        let labels = pairs.map(|(standard, own)| RenamedLabel { standard, own });
        labels.filter(|label| label.standard != label.own).collect()
    }

    /// The PromQL matcher that a selector of one of its metrics needs, if any.
    pub fn write_matcher(&self, metric: &str) -> Option<String> {
        self.lag_name.filter(|_| metric == self.lag).map(|name| format!("name=\"{name}\""))
    }

    /// Its own form of a metric of [`Self::STANDARD`].
    fn spell(&self, standard: &str) -> Option<Spelling> {
        let mut pairs = Self::STANDARD.list_metrics().into_iter().zip(self.list_metrics());
        let (_, own) = pairs.find(|(metric, _)| *metric == Some(standard))?;
        let own = own.filter(|own| *own != standard || *self == Self::STANDARD)?;
        let matcher = self.write_matcher(own).unwrap_or_default();
        Some(Spelling { metric: own.to_owned(), matcher, labels: self.list_renamed_labels() })
    }

    fn list_metrics(&self) -> [Option<&'static str>; 6] {
        let Self { lag, offset, members, topic_lag, topic_offset, end_offset, .. } = *self;
        [Some(lag), offset, Some(members), Some(topic_lag), Some(topic_offset), Some(end_offset)]
    }
}

/// A label of [`GroupExporter::STANDARD`], and another exporter's name for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RenamedLabel {
    pub standard: &'static str,
    pub own: &'static str,
}

/// One form in which a source may have a measurement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Spelling {
    pub metric: String,
    /// The PromQL matcher that selects the measurement if others share the metric, or else empty.
    pub matcher: String,
    pub labels: Vec<RenamedLabel>,
}

impl Spelling {
    fn of(metric: String) -> Self {
        Self { metric, matcher: String::new(), labels: Vec::new() }
    }
}

/// All forms of a JMX bean such as `kafka.log:type=Log,name=Size`, or of a metric of
/// [`GroupExporter::STANDARD`]. Empty for any other name.
pub fn list_spellings(name: &str) -> Vec<Spelling> {
    let mut spellings = Vec::new();
    if let Some((domain, properties)) = name.split_once(":type=")
        && let Some((bean_type, bean_name)) = properties.split_once(",name=")
    {
        for spelling in spell_bean(&format!("{}_{bean_type}", domain.replace('.', "_")), bean_name)
        {
            spellings.push(Spelling { metric: spelling.metric.to_lowercase(), ..spelling.clone() });
            spellings.push(spelling);
        }
    } else {
        spellings.extend(GroupExporter::ALL.iter().filter_map(|exporter| exporter.spell(name)));
    }
    spellings.dedup();
    spellings
}

/// How the names of a bean's metric can end, in order of preference. Exporters may change the case.
pub fn spell_bean(bean_type: &str, name: &str) -> Vec<Spelling> {
    let stem = name.strip_suffix("PerSec");
    let spell = |scheme: &&str| {
        let named = scheme.replace("{name}", name).replace("{stem}", stem.unwrap_or(name));
        let matcher = if named == *scheme { format!("name=\"{name}\"") } else { String::new() };
        Spelling { matcher, ..Spelling::of(named.replace("{type}", bean_type)) }
    };
    let schemes = if stem.is_some() { METER_SCHEMES } else { GAUGE_SCHEMES };
    schemes.iter().map(spell).collect()
}
