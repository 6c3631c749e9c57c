//! Recognises a metric under the names that different exporters give it.
//!
//! The usual JMX exporter rules write `kafka_network_requestmetrics_localtimems{quantile="0.75"}`. Without rules, and on managed clusters
//! such as MSK, the same value is `kafka_network_RequestMetrics_75thPercentile{name="LocalTimeMs"}`.

use super::Timer;
use evidence::reading::Series;
use evidence::telemetry::spellings::spell_bean;

/// Prefix for a network thread that has a number but no listener label.
pub(super) const NUMBERED: &str = "processor ";
/// An idle value above this is a count of nanoseconds, not a ratio or a percentage.
pub(super) const MAX_IDLE_GAUGE: f64 = 1_000.0;

/// What a series measures. `permille` is a percentile in thousandths, and `unit_ms` converts values to milliseconds.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Metric {
    Percentile {
        timer: Timer,
        permille: u16,
        unit_ms: f64,
    },
    Bucket {
        timer: Timer,
        upper_ms: f64,
    },
    RequestCount,
    HandlerIdle {
        kind: IdleKind,
        broker_pool_only: bool,
    },
    /// Holds the listener or thread; empty for the average of all threads.
    NetworkIdle(String),
    RequestQueue,
    ResponseQueue,
    ProducePurgatory,
    Controller,
    /// Exists only under ZooKeeper, where every broker exports controller metrics without running a second request pool.
    ZooKeeperController,
}

/// How handler idle time is exported, most precise first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum IdleKind {
    Nanoseconds,
    MovingAverage {
        minutes: u8,
    },
    /// May be the mean since the process started. A fall is meaningful, but a steady value proves nothing.
    UnknownAverage,
}

impl Metric {
    pub(super) fn classify(series: &Series) -> Option<Self> {
        let name = normalize_name(series);
        let has = |part: &str| name.contains(part);
        Some(match name.split_once("requestmetrics_") {
            Some((_, suffix)) => {
                series.label("request").and(classify_request_metric(suffix, series))?
            }
            _ if is_handler_idle(&name) => Self::HandlerIdle {
                kind: classify_idle(&name, series),
                broker_pool_only: is_of_broker_pool(&name),
            },
            _ if has("processor") && has("idle") => {
                let thread = || {
                    find_label(series, "networkprocessor")
                        .map(|number| format!("{NUMBERED}{number}"))
                };
                Self::NetworkIdle(
                    series.label("listener").map(str::to_owned).or_else(thread).unwrap_or_default(),
                )
            }
            _ if has("requestqueuesize") => Self::RequestQueue,
            _ if has("responsequeuesize") => Self::ResponseQueue,
            _ if has("purgatorysize_produce") => Self::ProducePurgatory,
            _ if has("purgatorysize")
                && find_label(series, "delayedoperation") == Some("Produce") =>
            {
                Self::ProducePurgatory
            }
            _ if has("kafkacontroller_topicstodeletecount") => Self::ZooKeeperController,
            _ if has("kafka_controller_kafkacontroller") => Self::Controller,
            _ => return None,
        })
    }

    pub(super) fn is_timer(&self) -> bool {
        matches!(self, Self::Percentile { .. } | Self::Bucket { .. })
    }

    pub(super) fn is_counter(&self) -> bool {
        matches!(
            self,
            Self::RequestCount
                | Self::Bucket { .. }
                | Self::HandlerIdle { kind: IdleKind::Nanoseconds, .. }
        )
    }
}

/// Looks a label up ignoring case and underscores.
fn find_label<'a>(series: &'a Series, wanted: &str) -> Option<&'a str> {
    series
        .labels
        .iter()
        .find(|(label, _)| label.replace('_', "").eq_ignore_ascii_case(wanted))
        .map(|(_, value)| value.as_str())
}

/// The lower-case metric name, with the bean from the `name` label folded in. A `histogram_quantile` result has only that label.
fn normalize_name(series: &Series) -> String {
    let name = series.label("__name__").unwrap_or_default().to_ascii_lowercase();
    let Some(bean) = series.label("name").map(str::to_ascii_lowercase) else { return name };
    fold_bean(name, &bean)
}

pub(super) fn fold_bean(name: String, bean: &str) -> String {
    match name.rsplit_once('_') {
        None if name.is_empty() => format!("requestmetrics_{bean}"),
        Some((prefix, "value")) => format!("{prefix}_{bean}"),
        Some((prefix, attribute))
            if attribute == "count"
                || attribute.ends_with("rate")
                || attribute.ends_with("thpercentile") =>
        {
            format!("{prefix}_{bean}_{attribute}")
        }
        _ => name,
    }
}

fn is_request_meter(suffix: &str) -> bool {
    let name = format!("requestmetrics_{suffix}");
    let mut spellings = spell_bean("RequestMetrics", "RequestsPerSec").into_iter();
    spellings.any(|own| own.matcher.is_empty() && own.metric.eq_ignore_ascii_case(&name))
}

fn classify_request_metric(suffix: &str, series: &Series) -> Option<Metric> {
    if suffix == "totaltimems_count" || suffix.starts_with("requests") && is_request_meter(suffix) {
        return Some(Metric::RequestCount);
    }
    if let Some((timer, digits)) =
        suffix.strip_suffix("thpercentile").and_then(|rest| rest.rsplit_once('_'))
    {
        return Some(Metric::Percentile {
            timer: Timer::parse(timer)?,
            permille: parse_permille(&format!("0.{digits}"))?,
            unit_ms: 1.0,
        });
    }
    let name = suffix.trim_end_matches("_bucket");
    let (timer, unit_ms) =
        name.strip_suffix("_seconds").map_or((name, 1.0), |timer| (timer, 1000.0));
    let timer = Timer::parse(timer)?;
    Some(match series.label("le") {
        Some(upper) => Metric::Bucket { timer, upper_ms: upper.parse::<f64>().ok()? * unit_ms },
        None => Metric::Percentile {
            timer,
            permille: parse_permille(series.label("quantile")?)?,
            unit_ms,
        },
    })
}

fn parse_permille(quantile: &str) -> Option<u16> {
    let thousandths = (quantile.parse::<f64>().ok()? * 1000.0).round();
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "between 1 and 999"
    )]
    (1.0..1000.0).contains(&thousandths).then_some(thousandths as u16)
}

pub(super) fn is_handler_idle(name: &str) -> bool {
    name.contains("requesthandler")
        && name.contains("idle")
        && !name.contains("controllerrequesthandler")
}

pub(super) fn is_of_broker_pool(name: &str) -> bool {
    name.contains("brokerrequesthandler")
}

/// The suffix `_total` is the nanosecond counter in Strimzi's reporter but the one-minute rate in Confluent's rules, so magnitude decides.
fn classify_idle(name: &str, series: &Series) -> IdleKind {
    if series.points.iter().any(|point| point.value.value() > MAX_IDLE_GAUGE) {
        return IdleKind::Nanoseconds;
    }
    classify_idle_gauge(name)
}

pub(super) fn classify_idle_gauge(name: &str) -> IdleKind {
    let averages = [
        ("oneminuterate", 1),
        ("fiveminuterate", 5),
        ("fifteenminuterate", 15),
        ("percent_total", 1),
    ];
    let average = averages.into_iter().find(|(part, _)| name.contains(part));
    average.map_or(IdleKind::UnknownAverage, |(_, minutes)| IdleKind::MovingAverage { minutes })
}
