//! Turns the samples of one series into what they measure, as its entry says.
//!
//! A counter gives its increase in each slot, and a gauge its level. The sum of a histogram is
//! paired with its count. A counter with a status also gives a share of errors: all of its increase
//! is in the divisor, and it is in the dividend only if the series counts failures. A series
//! with a limit also gives its share of that.
//!
//! For example, `status="200"` rises by 90 and `status="503"` by 10. They read as 0 of 90 and 10 of
//! 10, which their track adds up to 10 of 100.

use super::catalog::{Entry, Limit, Meaning, Metric, MetricType, Unit, guess};
use super::listing::Listing;
use super::member::{Measure, Member, Values};
use super::share::{Share, ShareReader};
use crate::changes::fetch::labels::find_first;
use crate::changes::fetch::samples::{Grid, Raw, Samples};
use service_types::changes::SignalKind;

/// Kubernetes gives a pod 30 s to terminate, and a scrape or two pass until its series end.
const TERMINATION_SECS: i64 = 90;

/// One thing that a series measures.
pub(super) struct Reading {
    pub kind: SignalKind,
    pub measure: Measure,
    pub values: Values,
    /// What the values are a share of.
    pub limit: Option<Limit>,
}

impl Reading {
    fn new(kind: SignalKind, measure: Measure, sums: Vec<f64>, counts: Vec<f64>) -> Self {
        Self { kind, measure, values: Values { sums, counts }, limit: None }
    }
}

/// Reads the series of one metric.
pub(super) struct Reader<'a> {
    name: &'a str,
    samples: &'a Samples,
    grid: Grid,
    is_counter: bool,
    holds_times: bool,
    /// Whether any series has a status label. Some clients give a status only to the requests that
    /// fail.
    has_status: bool,
    has_foreign_status: bool,
    /// The time of the last sample of any series.
    end: i64,
    /// Whether an unknown metric has only series of failures, so that it has nothing to divide by.
    has_only_failures: bool,
    /// If the metric is a success ratio, the gauge of the corresponding request rate.
    request_rate: Option<&'a str>,
    shares: ShareReader<'a>,
}

impl<'a> Reader<'a> {
    pub fn new(
        name: &'a str,
        metric: &Metric,
        listing: &'a Listing,
        members: &[Member<'_>],
        samples: &'a Samples,
        grid: Grid,
    ) -> Self {
        let stated = listing.find_stated_type(name);
        let series: Vec<&Raw> = members.iter().map(|member| member.raw).collect();
        let is_work = |meaning: Meaning| meaning == Meaning::Work;
        let is_counter = match metric.find_listed_type() {
            Some(listed) => listed.only_grows(name),
            // Some exporters declare the work done so far, such as an offset, as a gauge.
            None if stated == Some(MetricType::Gauge) && metric.can_mean(is_work) => {
                guess::behaves_as_counter(name, None, &series)
            }
            None => guess::behaves_as_counter(name, stated, &series),
        };
        let has_status = |member: &Member<'_>| {
            find_first(member.labels, member.entry.list_failure_labels()).is_some()
        };
        let is_foreign =
            |member: &Member<'_>| guess::has_foreign_status(&member.entry, member.labels);
        let is_unlisted_failure = |Member { entry, labels, .. }: &Member<'_>| {
            entry.is_unlisted() && entry.find_failure(labels).is_some()
        };
        Self {
            name,
            samples,
            grid,
            is_counter,
            holds_times: guess::holds_times(name, &series),
            has_status: members.iter().any(has_status),
            has_foreign_status: members.iter().any(is_foreign),
            end: series.iter().filter_map(|raw| Some(raw.recent.last()?.0)).max().unwrap_or(0),
            has_only_failures: members.iter().all(is_unlisted_failure),
            request_rate: listing.find_request_rate(name),
            shares: ShareReader::new(metric, listing, members, samples, grid),
        }
    }

    /// `is_job` says whether the series belongs to a job or another pod that ends by design.
    pub fn read(&self, member: &Member<'_>, is_job: bool) -> Vec<Reading> {
        let meaning = member.entry.meaning;
        // One instance does not show whether another has taken over its role.
        let is_alone = member.entry.cluster_wide && member.raw.is_picked;
        if (is_job || is_alone) && meaning == Meaning::Ready {
            return Vec::new();
        }
        let mut readings = self.read_series(member);
        // Each run starts from nothing, so only its failures say that something is wrong.
        if is_job && member.raw.baseline.is_empty() && meaning != Meaning::Alarm {
            readings.retain(|reading| {
                matches!(reading.kind, SignalKind::Errors | SignalKind::Restarts)
            });
        }
        readings
    }

    fn read_series(&self, member: &Member<'_>) -> Vec<Reading> {
        let entry = &member.entry;
        if self.holds_times || matches!(entry.meaning, Meaning::Ignore | Meaning::Finished) {
            Vec::new()
        } else if entry.describes_share()
            && let Some(usage) = self.read_usage(member)
        {
            vec![usage]
        } else if !self.is_counter {
            [self.read_gauge(member)].into_iter().chain(self.read_usage(member)).collect()
        } else if member.entry.is_busy_time(self.name) {
            let sums = member.raw.to_increases(self.grid);
            vec![Reading::new(SignalKind::Saturation, Measure::Rate, sums, Vec::new())]
        } else if let Some(counts) = self.find_counts(member) {
            vec![self.read_mean(member, counts)]
        } else {
            self.read_counter(member)
        }
    }

    /// The count of a histogram, if the series is its sum.
    fn find_counts(&self, member: &Member<'_>) -> Option<&Raw> {
        let name = format!("{}_count", self.name.strip_suffix("_sum")?);
        self.samples.0.get(&(name, member.labels.clone()))
    }

    fn read_mean(&self, member: &Member<'_>, counts: &Raw) -> Reading {
        let kind = match member.entry.meaning {
            Meaning::Requests | Meaning::Messages | Meaning::Calls | Meaning::Latency => {
                SignalKind::Latency
            }
            Meaning::Work | Meaning::Detail => SignalKind::Other,
            _ => SignalKind::Gauge,
        };
        let sums = member.raw.to_increases(self.grid);
        Reading::new(kind, Measure::Mean, sums, counts.to_increases(self.grid))
    }

    fn read_counter(&self, member: &Member<'_>) -> Vec<Reading> {
        let Member { entry, labels, raw, .. } = member;
        let sums = raw.to_increases(self.grid);
        let has_failed = entry.find_failure(labels).is_some();
        // Without the series of successes, the share that it has of all requests is unknown.
        let is_alone = raw.is_picked || self.has_only_failures;
        let kind = if has_failed && is_alone && entry.meaning != Meaning::Detail {
            SignalKind::Errors
        } else if entry.meaning == Meaning::Cpu && member.is_shared_machine {
            // A shared machine's CPU use is the sum of several services, each of which has its own
            // CPU metric.
            SignalKind::Other
        } else {
            self.classify_rate(entry)
        };
        let has_share = self.has_status
            && !entry.failure.is_empty()
            && !is_alone
            && !kind.is_symptom()
            && entry.meaning != Meaning::Detail;
        let mut readings = Vec::new();
        if has_share {
            // A product keeps the gaps, which are NaN.
            let failures = sums.iter().map(|sum| sum * f64::from(u8::from(has_failed))).collect();
            readings.push(Reading::new(SignalKind::Errors, Measure::Share, failures, sums.clone()));
        }
        readings.push(Reading::new(kind, Measure::Rate, sums, Vec::new()));
        readings
    }

    fn classify_rate(&self, entry: &Entry) -> SignalKind {
        // Without its count, the sum of a histogram is time spent, and no number of requests.
        let counts_requests = !self.has_foreign_status && !self.name.ends_with("_sum");
        match entry.meaning {
            Meaning::Restarts => SignalKind::Restarts,
            Meaning::Cpu => SignalKind::Cpu,
            Meaning::Errors => SignalKind::Errors,
            meaning if meaning.is_traffic() && counts_requests => SignalKind::Traffic,
            Meaning::Saturation => SignalKind::Gauge,
            // Seconds waited per second are the number of waiters.
            Meaning::Latency
                if !entry.title.is_empty() && entry.metric_type == Some(MetricType::Counter) =>
            {
                SignalKind::Gauge
            }
            _ => SignalKind::Other,
        }
    }

    fn read_gauge(&self, member: &Member<'_>) -> Reading {
        let mut sums = member.raw.to_levels(self.grid);
        let highest = member.raw.values().fold(0.0, f64::max);
        let entry = &member.entry;
        let (kind, measure) = match entry.meaning {
            _ if member.is_percentile() => (SignalKind::Other, Measure::Level),
            Meaning::Ready if entry.cluster_wide => {
                sums.iter_mut().for_each(|value| *value = 1.0 - *value);
                (SignalKind::Down, Measure::Down)
            }
            Meaning::Ready => {
                let mut was_ready = false;
                for value in sums.iter_mut().filter(|value| !value.is_nan()) {
                    was_ready |= *value > 0.0;
                    *value = f64::from(u8::from(was_ready && *value <= 0.0));
                }
                self.clear_termination(member.raw, &mut sums);
                (SignalKind::Down, Measure::Down)
            }
            // A share of successes is out of 1 or 100, and at least half at its best.
            Meaning::Success if (0.5..=100.0).contains(&highest) => {
                let top: u8 = if highest > 1.0 { 100 } else { 1 };
                sums.iter_mut().for_each(|value| *value = 1.0 - *value / f64::from(top));
                self.clear_idle(member, &mut sums);
                (SignalKind::Errors, Measure::Shortfall(top))
            }
            Meaning::Alarm => (SignalKind::Saturation, Measure::Down),
            Meaning::Waiting => (SignalKind::Saturation, Measure::Level),
            Meaning::Saturation if entry.unit == Some(Unit::Ratio) => {
                (SignalKind::Saturation, Measure::Usage)
            }
            Meaning::Lag if !entry.consumes.is_empty() => (SignalKind::Lag, Measure::Total),
            // It is called a counter, but keeps falling.
            Meaning::Work if entry.metric_type == Some(MetricType::Counter) => {
                (SignalKind::Gauge, Measure::Level)
            }
            Meaning::Work | Meaning::Detail | Meaning::Remaining => {
                (SignalKind::Other, Measure::Level)
            }
            Meaning::Cpu => (SignalKind::Cpu, Measure::Level),
            Meaning::Memory => (SignalKind::Memory, Measure::Level),
            Meaning::Latency => (SignalKind::Latency, Measure::Level),
            _ => (SignalKind::Gauge, Measure::Level),
        };
        Reading::new(kind, measure, sums, Vec::new())
    }

    /// An instance that is down only briefly before its series ends was being shut down.
    fn clear_termination(&self, raw: &Raw, down: &mut [f64]) {
        let last = raw.recent.last().map_or(0, |(at, _)| *at);
        let present = down.iter_mut().rev().filter(|value| !value.is_nan());
        let final_run: Vec<&mut f64> = present.take_while(|value| **value > 0.0).collect();
        if last < self.end && final_run.len() <= self.grid.count_slots(TERMINATION_SECS) {
            for value in final_run {
                *value = 0.0;
            }
        }
    }

    /// Without requests, no request succeeds and none fails.
    fn clear_idle(&self, member: &Member<'_>, failures: &mut [f64]) {
        let key = self.request_rate.map(|name| (name.to_owned(), member.labels.clone()));
        let Some(rates) = key.and_then(|key| self.samples.0.get(&key)) else { return };
        for (failure, rate) in failures.iter_mut().zip(rates.to_levels(self.grid)) {
            if rate == 0.0 {
                *failure = f64::NAN;
            }
        }
    }

    fn read_usage(&self, member: &Member<'_>) -> Option<Reading> {
        let Share { used, limit } = self.shares.read(member)?;
        let kind = match member.entry.meaning {
            Meaning::Saturation | Meaning::Remaining | Meaning::Memory => SignalKind::Saturation,
            _ => SignalKind::Gauge,
        };
        Some(Reading { limit, ..Reading::new(kind, Measure::Usage, used, Vec::new()) })
    }
}
