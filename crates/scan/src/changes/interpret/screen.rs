//! Reads large metrics in part: their totals by service, and their most changed series.

use super::catalog::{guess, health};
use super::identity::{Identity, RELAYED_SERVICE_LABELS};
use super::listing::{Listing, SizedMetric};
use super::share::keep_joining;
use super::spacing::find_scrape_interval;
use crate::changes::fetch::client::{Client, Range};
use crate::changes::fetch::labels::{Label, Labels, is_named};
use crate::changes::fetch::promql::{
    join_first, join_matchers, join_with_or, match_any, match_labels, select, tag,
};
use crate::changes::fetch::samples::{Grid, SCRAPES_PER_RATE, Samples};
use crate::changes::fetch::series::Series;
use evidence::telemetry::{LabelRole, POD_SUFFIX, workload_of_pod};
use std::collections::{BTreeSet, HashMap};

const MAX_METRICS_PER_REQUEST: usize = 20;
const MAX_SERIES_PER_REQUEST: usize = 10_000;
const CANDIDATES_PER_METRIC: usize = 5;
const CANDIDATES_PER_REQUEST: usize = 25;
/// Fetching this many candidates uses up the requests that remain after screening.
const MAX_CANDIDATES: usize = 600;
/// The samples that the candidates of a scan may have in all.
const MAX_POINTS: i64 = 60_000;
/// A sample in a response, with its share of the labels.
const BYTES_PER_POINT: usize = 32;
/// The doublings by which the average of a candidate must move.
const MIN_DOUBLINGS: f64 = 0.5;

pub(in crate::changes) struct Screen<'a> {
    pub listing: &'a Listing,
    pub grid: Grid,
    pub matchers: &'a str,
}

impl Screen<'_> {
    /// Reads a counter's totals by service, status and callee, unless they are more than `limit`
    /// series. Returns how many they are.
    pub(crate) fn read_totals(
        &self,
        client: &mut Client<'_>,
        name: &str,
        limit: usize,
        samples: &mut Samples,
    ) -> Option<usize> {
        let Grid { baseline, recent, .. } = self.grid;
        let labels = self.list_total_labels(name);
        let filter = self.listing.fit_filter(name, self.matchers);
        let matchers = join_matchers(&filter, &self.listing.write_route_filter(name));
        let matchers = join_matchers(&matchers, &health::write_filter(self.listing.list_labels()));
        let selector = select(name, &matchers);
        let middle = recent.start.midpoint(recent.end);
        // A metric can have fewer samples than the one that set the grid.
        let once = Range { start: middle, end: middle + recent.step, step: recent.step };
        let spacing = find_scrape_interval(client, name, &filter, once);
        let secs = self.grid.rate_secs().max(SCRAPES_PER_RATE * spacing);
        let present = format!("last_over_time({selector}[{secs}s])");
        let text = format!("count({})", self.listing.group("count", &labels, &present));
        let counts = client.query_instant(name, &text, middle)?;
        counts.first().filter(|count| count.max_value() <= limit as f64)?;
        let rate = format!("rate({selector}[{secs}s])");
        let text = tag(&self.listing.group("sum", &labels, &rate), name);
        let mut old = client.query_range(name, &text, baseline)?;
        let mut new = client.query_range(name, &text, recent)?;
        // The rates become a counter again, to be read like any other.
        for series in old.iter_mut().chain(&mut new) {
            let mut total = 0.0;
            for (_, value) in &mut series.points {
                total += *value * recent.step as f64;
                *value = total;
            }
        }
        let count = new.len();
        let mut totals = Samples::default();
        totals.add(old, new);
        for raw in totals.0.values_mut() {
            raw.is_total = true;
            raw.source_spacing = spacing;
        }
        samples.0.append(&mut totals.0);
        Some(count)
    }

    /// The labels that a total must keep to be read like the metric's own series.
    fn list_total_labels(&self, name: &str) -> Vec<&str> {
        let metric = self.listing.describe(name);
        let mut needed: Vec<_> = metric.list_deciding_labels().collect();
        needed.extend(RELAYED_SERVICE_LABELS);
        for entry in metric.list_entries() {
            needed.extend(entry.list_failure_labels());
            let naming = entry.service.iter().chain(&entry.callee).chain(&entry.caller);
            let naming = naming.chain(&entry.consumes).chain(&entry.publishes).chain(&entry.alias);
            // The pod is replaced by its workload.
            needed.extend(naming.map(String::as_str).filter(|label| *label != "pod"));
        }
        let mut labels: Vec<_> = self.listing.roles.list_labels(LabelRole::Service).collect();
        labels.extend(LabelRole::AlertPlace.names());
        labels.extend(guess::list_common_labels());
        let is_needed = |label: &&str| needed.iter().any(|name| is_named(label, name));
        labels.extend(self.listing.list_labels().filter(is_needed));
        labels
    }

    /// Screens the first of `metrics` in one request. Returns how many, and their candidates unless
    /// the request failed.
    pub fn run(
        &self,
        client: &mut Client<'_>,
        metrics: &[SizedMetric<'_>],
    ) -> (usize, Option<Vec<Series>>) {
        let (mut parts, mut series) = (Vec::new(), 0);
        for (name, size) in metrics.iter().take(MAX_METRICS_PER_REQUEST) {
            series += size;
            if series > MAX_SERIES_PER_REQUEST && !parts.is_empty() {
                break;
            }
            parts.push(tag(&self.write_score(name), name));
        }
        let (joined, count) = join_first(&parts);
        let text = format!("topk({CANDIDATES_PER_REQUEST}, {joined})");
        (count, client.query_instant("the metrics of one request", &text, self.find_end()))
    }

    fn find_end(&self) -> i64 {
        self.grid.recent.end.max(self.grid.baseline.end)
    }

    /// Writes PromQL that approximates the score. The largest series without a baseline get a fixed
    /// score of 1.
    fn write_score(&self, name: &str) -> String {
        let Grid { baseline, recent, start, .. } = self.grid;
        let [old, new] =
            [(baseline.start, baseline.end), (start, recent.end)].map(|(start, end)| {
                let offset = match self.find_end() - end {
                    0 => String::new(),
                    secs => format!(" offset {secs}s"),
                };
                self.write_average(name, &format!("[{}s]{offset}", end - start))
            });
        let moved = format!("abs(log2(({new} + 0.01) / ({old} + 0.01))) > {MIN_DOUBLINGS}");
        let appeared = format!("topk({CANDIDATES_PER_METRIC}, {new} > 0 unless {old} >= 0)");
        format!("topk({CANDIDATES_PER_METRIC}, {moved}) or 0 * {appeared} + 1")
    }

    /// The level of a gauge, the rate of a counter or the mean of a histogram over `range`.
    fn write_average(&self, name: &str, range: &str) -> String {
        let rate =
            |name: &str| format!("rate({}{range})", self.listing.select(name, self.matchers));
        if self.listing.is_native_histogram(name) {
            format!("(histogram_sum({0}) / histogram_count({0}))", rate(name))
        } else if let Some(count) = self.find_count(name) {
            format!("({} / {})", rate(name), rate(&count))
        } else if self.listing.is_counter(name) {
            rate(name)
        } else {
            format!("avg_over_time({}{range})", self.listing.select(name, self.matchers))
        }
    }

    /// The name of the count that belongs to a sum.
    fn find_count(&self, name: &str) -> Option<String> {
        let count = format!("{}_count", name.strip_suffix("_sum")?);
        self.listing.names.contains(&count).then_some(count)
    }

    /// Fetches the best candidates. Those on new instances get the baseline of their predecessors.
    pub fn fetch(&self, client: &mut Client<'_>, candidates: Vec<Series>) -> Samples {
        let Grid { baseline, recent, .. } = self.grid;
        let affordable = i64::try_from(client.count_spare_bytes() / BYTES_PER_POINT).unwrap_or(0);
        let limit = self.grid.count_series(MAX_POINTS.min(affordable)).min(MAX_CANDIDATES);
        let mut wanted: BTreeSet<(String, Labels)> = BTreeSet::new();
        for Series { name, labels, .. } in interleave(candidates) {
            if wanted.len() >= limit {
                break;
            }
            wanted.extend(self.find_count(&name).map(|count| (count, labels.clone())));
            wanted.insert((name, labels));
        }
        let (subject, mut samples) = ("some of the most changed series", Samples::default());
        let write = |(name, labels): &(String, Labels)| {
            tag(&self.grid.sample(&select(name, &match_labels(labels))), name)
        };
        for text in join_with_or(&wanted.iter().map(write).collect::<Vec<_>>()) {
            client.announce([baseline, recent].map(|range| range.to_request(&text)));
            if let Some(old) = client.query_range(subject, &text, baseline)
                && let Some(new) = client.query_range(subject, &text, recent)
            {
                samples.add(old, new);
            }
        }
        for text in join_with_or(&self.write_limits(&wanted)) {
            client.announce([baseline, recent].map(|range| range.to_request(&text)));
            if let Some(old) = client.query_range(subject, &text, baseline)
                && let Some(new) = client.query_range(subject, &text, recent)
            {
                samples.add(old, new);
            }
        }
        samples.0.values_mut().for_each(|raw| raw.is_picked = true);
        let mut new: Vec<_> = samples
            .0
            .iter_mut()
            .filter(|(_, raw)| raw.baseline.len() < 2 && !raw.is_native)
            .collect();
        let peers = new.iter().enumerate().map(|(index, ((name, labels), _))| {
            tag(
                &format!("avg({})", self.grid.sample(&self.select_peers(name, labels))),
                &index.to_string(),
            )
        });
        for text in join_with_or(&peers.collect::<Vec<_>>()) {
            for peer in client.query_range(subject, &text, baseline).unwrap_or_default() {
                if let Some((_, raw)) =
                    peer.name.parse::<usize>().ok().and_then(|index| new.get_mut(index))
                {
                    raw.baseline = peer.points;
                }
            }
        }
        samples
    }

    /// The queries for the limits of these series, which screening misses because they do not move.
    fn write_limits(&self, series: &BTreeSet<(String, Labels)>) -> Vec<String> {
        let spell = |name: &str| self.listing.list_labels().find(|label| is_named(label, name));
        let mut queries = BTreeSet::new();
        for (name, labels) in series {
            let metric = self.listing.describe(name);
            let entry = metric.find_entry(labels);
            let joining = match_labels(&keep_joining(entry, labels));
            for limit in &entry.limit {
                if let Some(name) = self.listing.spell_metric(&limit.metric)
                    && let Some(own) = limit.when.write(spell)
                {
                    let selector = select(name, &join_matchers(&joining, &own));
                    queries.insert(tag(&self.grid.sample(&selector), name));
                }
            }
        }
        queries.into_iter().collect()
    }

    /// The same series on all instances of its service.
    fn select_peers(&self, name: &str, labels: &Labels) -> String {
        let metric = self.listing.describe(name);
        let entry = metric.find_entry(labels);
        let identity = Identity::of(entry, labels, &self.listing.roles);
        let lasting = match_labels(&identity.keep_lasting(entry, labels, &self.listing.roles));
        let origin = match identity.origin {
            Label { name: "", .. } => String::new(),
            Label { name, value } if identity.is_from_pod => {
                match_any(name, &[workload_of_pod(value)].into(), POD_SUFFIX)
            }
            Label { name, value } => match_any(name, &[value].into(), ""),
        };
        select(name, &join_matchers(&lasting, &origin))
    }
}

/// Orders by score, but takes the best series of every metric before the second of any.
fn interleave(mut candidates: Vec<Series>) -> Vec<Series> {
    candidates.sort_by(|left, right| right.max_value().total_cmp(&left.max_value()));
    let mut counts = HashMap::<String, usize>::new();
    let mut numbered: Vec<(usize, Series)> = Vec::new();
    for series in candidates {
        let count = counts.entry(series.name.clone()).or_default();
        *count += 1;
        numbered.push((*count, series));
    }
    numbered.sort_by_key(|(number, _)| *number);
    numbered.into_iter().map(|(_, series)| series).collect()
}
