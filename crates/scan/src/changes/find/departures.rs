//! Finds the health signals that have left their documented normal value since the baseline.
//!
//! The source returns only the abnormal samples, so a healthy cluster of any size gives a small
//! response. One more query asks whether the same series were already abnormal in the baseline.
//! A source without any such signal gets no query. If a signal has too many abnormal series to
//! return, two further queries ask for its total in each cluster.
//!
//! For example, `mq-1` has always had an offline replica, and `mq-2` had three from 10:02 and has two
//! now. That is one departure, of `mq-2` alone: "4 at its peak, then 3, normally 1".

mod check;
mod history;
mod total;

use super::key::to_key;
use crate::changes::fetch::client::{Client, Range};
use crate::changes::fetch::departure::Departure;
use crate::changes::fetch::labels::Labels;
use crate::changes::fetch::promql::join_with_or;
use crate::changes::fetch::samples::{Grid, Samples};
use crate::changes::fetch::series::Series;
use crate::changes::interpret::catalog::{Expectation, Figure, Normal};
use crate::changes::interpret::clusters::keep_cluster_labels;
use crate::changes::interpret::listing::{Listing, SizedMetric};
use check::Check;
use evidence::query::promql::has_matcher_on;
use evidence::telemetry::shorten_instance;
use evidence::time::Micros;
use file_readers::input::text::join_names;
use history::{History, Interval, Subject};
use service_types::changes::MetricShift;
use std::collections::{BTreeMap, BTreeSet};
use total::Total;

const SUBJECT: &str = "the health signals";
/// All signals fit in two queries, unless the label filter is very long.
const MAX_WINDOW_QUERIES: usize = 2;
/// Few signals are abnormal at once, so one query covers their baselines or their totals.
const MAX_FURTHER_QUERIES: usize = 1;
/// The scrapes of all members show one event within this time.
const TOGETHER_SECS: i64 = 60;
/// A cluster can stretch over several sites, and a role that moves to another site is not vacant.
const SITE_LABELS: [&str; 3] = ["datacenter", "dc", "region"];

pub(in crate::changes) struct HealthSearch<'a> {
    pub listing: &'a Listing,
    pub matchers: &'a str,
    pub grid: Grid,
    /// What the scan has read.
    pub samples: &'a Samples,
}

/// The abnormal series of one signal in one cluster.
type Histories = BTreeMap<Subject, History>;

/// What the source returned for one check.
struct Signal<'a> {
    check: &'a Check<'a>,
    clusters: BTreeMap<Labels, Histories>,
    /// Whether it has more abnormal series than these.
    is_cut_off: bool,
}

impl Signal<'_> {
    fn list_histories(&self) -> Vec<&History> {
        self.clusters.values().flat_map(BTreeMap::values).collect()
    }
}

/// What was found about one signal in one cluster.
struct Finding<'a> {
    /// What is new. It has one interval without a name if the source computed the total.
    intervals: Vec<Interval<'a>>,
    query: String,
    /// The worst value of the figure.
    peak: f64,
    /// Its value at the end of the intervals.
    last: f64,
    /// `None` if the signal usually had its normal value.
    baseline: Option<f64>,
}

impl HealthSearch<'_> {
    /// In the order of the catalog.
    pub fn run(&self, client: &mut Client<'_>, metrics: &[SizedMetric<'_>]) -> Vec<Departure> {
        let mut checks = Check::list(self.listing, metrics);
        let write = |checks: &[Check<'_>]| -> Vec<String> {
            checks.iter().map(|check| check.write_search(self.matchers, self.grid)).collect()
        };
        let Some(recent) =
            Self::fetch(client, &write(&checks), self.grid.recent, MAX_WINDOW_QUERIES)
        else {
            return Vec::new();
        };
        checks.retain(|check| {
            check.normal.expect == Expectation::OneMember || check.pick(&recent).next().is_some()
        });
        let Some(baseline) =
            Self::fetch(client, &write(&checks), self.grid.baseline, MAX_FURTHER_QUERIES)
        else {
            return Vec::new();
        };
        let read = checks.iter().map(|check| {
            let series = check.pick(&baseline).chain(check.pick(&recent));
            let is_cut_off = check.is_cut_off(&baseline) || check.is_cut_off(&recent);
            Signal { check, clusters: self.group(check, series), is_cut_off }
        });
        let signals: Vec<Signal<'_>> = read.collect();
        let totals = self.fetch_totals(client, &signals);
        let mut departures = Vec::new();
        for signal in &signals {
            let check = signal.check;
            if signal.is_cut_off && check.pick(&totals).next().is_none() {
                let metric = check.form.metric;
                client.leave_out(format!("Too many series of {metric} are abnormal to name."));
            } else if signal.is_cut_off {
                departures.extend(self.find_in_totals(signal, &totals));
            } else {
                departures.extend(signal.clusters.iter().filter_map(|(cluster, histories)| {
                    let finding = if check.normal.expect == Expectation::OneMember {
                        self.find_vacancy(check, cluster, histories)
                    } else {
                        self.find_departure(check, cluster, histories, None)
                    };
                    self.describe(check, cluster, finding?)
                }));
            }
        }
        departures
    }

    /// The totals of the signals that were cut off, in both windows. Empty if a query fails.
    fn fetch_totals(&self, client: &mut Client<'_>, signals: &[Signal<'_>]) -> Vec<Series> {
        let parts: Vec<String> = signals
            .iter()
            .filter(|signal| signal.is_cut_off)
            .filter(|signal| signal.check.normal.expect != Expectation::OneMember)
            .map(|signal| {
                signal.check.write_totals(self.matchers, &signal.list_histories(), self.grid)
            })
            .collect();
        let fetch = |range| Self::fetch(client, &parts, range, MAX_FURTHER_QUERIES);
        let answers: Option<Vec<Vec<Series>>> =
            [self.grid.recent, self.grid.baseline].into_iter().map(fetch).collect();
        answers.into_iter().flatten().flatten().collect()
    }

    /// Judges the total of each cluster as the history of a single subject that has no name.
    fn find_in_totals(&self, signal: &Signal<'_>, totals: &[Series]) -> Vec<Departure> {
        let (check, examples) = (signal.check, signal.list_histories());
        let mut clusters: BTreeMap<&Labels, Histories> = BTreeMap::new();
        for Series { labels, points, .. } in check.pick(totals) {
            let history =
                clusters.entry(labels).or_default().entry(Subject::default()).or_default();
            history.add(points);
            if let Some(example) = examples.iter().find(|example| example.cluster == *labels) {
                history.service.clone_from(&example.service);
            }
        }
        let find = |(cluster, histories): (&Labels, Histories)| {
            let finding = self.find_departure(check, cluster, &histories, Some(&examples))?;
            self.describe(check, cluster, finding)
        };
        clusters.into_iter().filter_map(find).collect()
    }

    /// `None` unless every part has its answer.
    fn fetch(
        client: &mut Client<'_>,
        parts: &[String],
        range: Range,
        max_queries: usize,
    ) -> Option<Vec<Series>> {
        let queries = join_with_or(parts);
        if queries.len() > max_queries {
            client.skip(format!("Skipped {SUBJECT}, because the label filter is too long."));
            return None;
        }
        let mut series = Vec::new();
        for query in &queries {
            series.extend(client.query_range(SUBJECT, query, range)?);
        }
        Some(series)
    }

    /// Joins the series of one subject, since a pod gets new ones with each new address.
    fn group<'s>(
        &self,
        check: &Check<'_>,
        series: impl Iterator<Item = &'s Series>,
    ) -> BTreeMap<Labels, Histories> {
        let mut clusters: BTreeMap<Labels, Histories> = BTreeMap::new();
        for Series { labels, points, .. } in series {
            let mut cluster = keep_cluster_labels(labels);
            cluster.retain(|label, _| !SITE_LABELS.contains(&label.as_str()));
            let identity = self.listing.identify(check.form.metric, labels);
            let subject = Subject {
                member: identity.instance.value.to_owned(),
                object: check.normal.name_object(labels),
            };
            let history = clusters.entry(cluster.clone()).or_default().entry(subject).or_default();
            history.cluster = cluster;
            identity.instance.name.clone_into(&mut history.member_label);
            history.service = identity.service;
            history.labels.clone_from(labels);
            history.add(points);
        }
        clusters
    }

    /// With `examples` of the series, `histories` has only the total that the source computed of them.
    fn find_departure<'c>(
        &self,
        check: &Check<'_>,
        cluster: &Labels,
        histories: &'c Histories,
        examples: Option<&[&History]>,
    ) -> Option<Finding<'c>> {
        let (normal, grid) = (check.normal, self.grid);
        let figure = match normal.figure {
            Figure::Count if examples.is_some() => Figure::Sum,
            figure => figure,
        };
        let mut intervals = self.list_new_intervals(normal, figure, histories);
        let seen = find_end(&intervals, grid)?;
        // The time before the window counts only from the beginning of what is new.
        let began =
            intervals.iter().map(|interval| interval.began.unwrap_or(grid.recent.start)).min()?;
        let new: BTreeSet<&Subject> = intervals.iter().map(|interval| interval.subject).collect();
        let counted =
            histories.iter().filter(|(subject, _)| normal.is_total() || new.contains(subject));
        let total = Total::new(figure, counted.clone());
        let end = intervals.iter().map(|interval| interval.seen).max()?;
        let peak = total.find_peak(&(began.clamp(grid.recent.start, grid.start)..=end))?;
        if normal.ignore_below.is_some_and(|least| peak.value < least) {
            return None;
        }
        intervals.retain(|interval| {
            interval.seen >= seen || interval.history.values.contains_key(&peak.at)
        });
        let counted: Vec<&History> = counted.map(|(_, history)| history).collect();
        let selected = examples.unwrap_or(&counted);
        Some(Finding {
            intervals,
            query: check.write_figure(self.matchers, cluster, selected, examples.is_some(), grid),
            peak: peak.value,
            last: total.get(seen.max(peak.at))?,
            baseline: total.find_baseline(grid),
        })
    }

    /// Leaves out what was routine in the baseline, unless it has grown well beyond that.
    fn list_new_intervals<'c>(
        &self,
        normal: &Normal,
        figure: Figure,
        histories: &'c Histories,
    ) -> Vec<Interval<'c>> {
        let grid = self.grid;
        let routine: Vec<_> = histories.iter().filter(|(_, old)| old.is_routine(grid)).collect();
        let is_count = normal.is_total() && normal.expect != Expectation::NoIncrease;
        let find = |(subject, history): (&'c Subject, &'c History)| {
            // An object or a cluster-wide count that was already abnormal is no news when another
            // member takes it over.
            let can_move = normal.is_cluster_wide() || !subject.object.is_empty();
            let limit = routine
                .iter()
                .filter(|(old, _)| *old == subject || can_move && old.object == subject.object)
                .map(|(_, old)| old.find_usual_limit(is_count, grid))
                .reduce(f64::max);
            if limit.is_some() && !matches!(figure, Figure::Sum | Figure::Highest) {
                return None;
            }
            history.find_interval(subject, limit, grid)
        };
        let intervals = histories.iter().filter_map(find);
        intervals
            .filter(|interval| figure != Figure::Percentile || interval.is_recent(grid))
            .collect()
    }

    /// Finds a role that a member held and that none holds now. Here, the histories are those of the holders.
    fn find_vacancy<'c>(
        &self,
        check: &Check<'_>,
        cluster: &Labels,
        histories: &'c Histories,
    ) -> Option<Finding<'c>> {
        let (subject, history) = histories.iter().max_by_key(|(_, history)| history.find_last())?;
        // The role may have moved to a member that the filter leaves out.
        if has_matcher_on(&format!("up{{{}}}", self.matchers), &history.member_label) {
            return None;
        }
        // If the whole cluster has no samples, the role is unknown rather than vacant.
        let of_cluster = self.samples.0.iter().filter(|((metric, labels), _)| {
            check.is_of_same_software(metric)
                && cluster.iter().all(|(label, value)| labels.get(label) == Some(value))
        });
        let ends = of_cluster.filter_map(|(_, raw)| raw.recent.last());
        let interval = history.find_absence(subject, ends.map(|(at, _)| *at).max()?, self.grid)?;
        let query = check.write_figure(self.matchers, cluster, &[], true, self.grid);
        Some(Finding { intervals: vec![interval], query, peak: 0.0, last: 0.0, baseline: None })
    }

    fn describe(
        &self,
        check: &Check<'_>,
        cluster: &Labels,
        finding: Finding<'_>,
    ) -> Option<Departure> {
        let Finding { intervals, query, peak, last, baseline } = finding;
        let normal = check.normal;
        let members = name_members(&intervals);
        let mut objects =
            list_distinct(intervals.iter().map(|interval| interval.subject.object.as_str()));
        // Only the first few are named, and an internal topic tells a responder least.
        objects.sort_by_key(|object| object.starts_with('_'));
        let seen = find_end(&intervals, self.grid)?;
        let continues = intervals.iter().any(|interval| interval.continues(self.grid));
        let began = intervals.iter().map(|interval| interval.began).min()?;
        let latest = intervals.iter().filter_map(|interval| interval.began).max();
        let spread = latest.filter(|latest| began < Some(latest - TOGETHER_SECS));
        let places = [&objects, &members].into_iter().filter(|names| !names.is_empty());
        let places: Vec<String> = places.map(|names| join_names(names)).collect();
        let is_named = !places.is_empty();
        let shift = MetricShift {
            key: to_key(&format!("health {}", normal.title)),
            name: check.form.metric.to_owned(),
            title: normal.title.clone(),
            labels: cluster.clone().into_iter().collect(),
            scope: if is_named {
                places.join(", reported by ")
            } else {
                "the whole cluster".to_owned()
            },
            series: intervals.len(),
            before: baseline,
            after: Some(peak),
            before_text: baseline
                .map_or_else(|| normal.format_expectation(), |usual| normal.format_figure(usual)),
            after_text: normal.format_figure(peak),
            began: began.map(Micros::from_secs),
            query,
            ..MetricShift::default()
        };
        let fill = |word: &str| match word {
            "{members}" => join_names(&members),
            "{objects}" => join_names(&objects),
            _ => word.to_owned(),
        };
        let words: Vec<_> = normal.statement.split(' ').map(fill).collect();
        let is_low = normal.figure == Figure::Lowest || normal.expect == Expectation::OneMember;
        let statement = if !words.iter().any(String::is_empty) {
            words.join(" ")
        } else if is_named || normal.statement.is_empty() {
            // A statement without its subject would be no sentence.
            String::new()
        } else {
            format!("{} {}", normal.title, if is_low { "fell" } else { "rose" })
        };
        let extreme = if is_low { "at its lowest" } else { "at its peak" };
        let last = normal.format_figure(last);
        let peak_note = (last != shift.after_text).then(|| {
            if continues { format!("{extreme}, then {last}") } else { extreme.to_owned() }
        });
        Some(Departure {
            concern: normal.concern,
            statement,
            service: intervals.first()?.history.service.clone(),
            members,
            objects,
            shift,
            spread: spread.map(Micros::from_secs),
            seen: Micros::from_secs(seen),
            continues,
            peak_note,
        })
    }
}

/// The last time that shows all the intervals that ended last. Members are scraped at different moments,
/// so they can recover a step apart.
fn find_end(intervals: &[Interval<'_>], grid: Grid) -> Option<i64> {
    let ends = intervals.iter().map(|interval| interval.seen);
    let last = ends.clone().max()?;
    ends.filter(|end| end + grid.recent.step >= last).min()
}

/// Leaves out the domain and the port, unless only they tell the members apart.
fn name_members(intervals: &[Interval<'_>]) -> Vec<String> {
    let full = list_distinct(intervals.iter().map(|interval| interval.subject.member.as_str()));
    let short = list_distinct(full.iter().map(|member| shorten_instance(member)));
    if short.len() == full.len() { short } else { full }
}

fn list_distinct<'a>(names: impl Iterator<Item = &'a str>) -> Vec<String> {
    let distinct: BTreeSet<&str> = names.filter(|name| !name.is_empty()).collect();
    distinct.into_iter().map(str::to_owned).collect()
}
