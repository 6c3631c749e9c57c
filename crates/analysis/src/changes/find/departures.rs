//! Finds the health signals that have left their documented normal value since the baseline.
//!
//! The source returns only the abnormal samples, so a healthy cluster of any size gives a small
//! response. One more query asks whether the same series were already abnormal in the baseline.
//! A source without any such signal gets no query.
//!
//! For example, `mq-1` has always had an offline replica, and `mq-2` has had three since 10:02. That is
//! one departure, of `mq-2` alone, with the figure 3.

mod check;
mod course;

use super::key::to_key;
use crate::changes::fetch::client::{Client, Range};
use crate::changes::fetch::departure::Departure;
use crate::changes::fetch::labels::Labels;
use crate::changes::fetch::promql::join_with_or;
use crate::changes::fetch::samples::{Grid, Samples};
use crate::changes::fetch::series::Series;
use crate::changes::interpret::catalog::{Expectation, Figure};
use crate::changes::interpret::clusters::keep_cluster_labels;
use crate::changes::interpret::listing::{Listing, SizedMetric};
use crate::input::text::join_names;
use api::changes::MetricShift;
use check::{Check, MAX_SERIES};
use course::{Course, Spell, Subject};
use evidence::query::promql::has_matcher_on;
use evidence::telemetry::shorten_instance;
use evidence::time::Micros;
use std::collections::{BTreeMap, BTreeSet};

const SUBJECT: &str = "the health signals";
/// All signals fit in two queries, unless the label filter is very long.
const MAX_WINDOW_QUERIES: usize = 2;
const MAX_BASELINE_QUERIES: usize = 1;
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
type Courses = BTreeMap<Subject, Course>;

impl HealthSearch<'_> {
    /// In the order of the catalog.
    pub fn run(&self, client: &mut Client<'_>, metrics: &[SizedMetric<'_>]) -> Vec<Departure> {
        let mut checks = Check::list(self.listing, metrics);
        let Some(recent) = self.fetch(client, &checks, self.grid.recent, MAX_WINDOW_QUERIES) else {
            return Vec::new();
        };
        checks.retain(|check| {
            check.normal.expect == Expectation::OneMember || check.pick(&recent).next().is_some()
        });
        let Some(baseline) = self.fetch(client, &checks, self.grid.baseline, MAX_BASELINE_QUERIES)
        else {
            return Vec::new();
        };
        let mut departures = Vec::new();
        for check in &checks {
            if [&baseline, &recent].iter().any(|all| check.pick(all).count() >= MAX_SERIES) {
                client.leave_out(format!(
                    "Too many series of {} are abnormal to name.",
                    check.metric
                ));
                continue;
            }
            let series = check.pick(&baseline).chain(check.pick(&recent));
            for (cluster, courses) in self.group(check, series) {
                departures.extend(if check.normal.expect == Expectation::OneMember {
                    self.find_vacancy(check, &cluster, &courses)
                } else {
                    self.find_departure(check, &cluster, &courses)
                });
            }
        }
        departures
    }

    /// `None` unless every check has its answer.
    fn fetch(
        &self,
        client: &mut Client<'_>,
        checks: &[Check<'_>],
        range: Range,
        max_queries: usize,
    ) -> Option<Vec<Series>> {
        let parts = checks.iter().map(|check| check.write_search(self.matchers, self.grid));
        let queries = join_with_or(&Vec::from_iter(parts));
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
    ) -> BTreeMap<Labels, Courses> {
        let mut clusters: BTreeMap<Labels, Courses> = BTreeMap::new();
        for Series { labels, points, .. } in series {
            let mut cluster = keep_cluster_labels(labels);
            cluster.retain(|label, _| !SITE_LABELS.contains(&label.as_str()));
            let identity = self.listing.identify(check.metric, labels);
            let subject = Subject {
                member: identity.instance.value.to_owned(),
                object: check.normal.name_object(labels),
            };
            let course = clusters.entry(cluster).or_default().entry(subject).or_default();
            identity.instance.name.clone_into(&mut course.member_label);
            course.service = identity.service;
            course.labels.clone_from(labels);
            course.add(points);
        }
        clusters
    }

    fn find_departure(
        &self,
        check: &Check<'_>,
        cluster: &Labels,
        courses: &Courses,
    ) -> Option<Departure> {
        let figure = check.normal.figure;
        let routine = Vec::from_iter(courses.iter().filter(|(_, old)| old.is_routine(self.grid)));
        // An object or a cluster-wide count that was already abnormal is no news when another member
        // takes it over.
        let is_cluster_wide = figure == Figure::Highest && check.normal.object.is_empty();
        let is_routine = |subject: &Subject| {
            let can_move = is_cluster_wide || !subject.object.is_empty();
            routine
                .iter()
                .any(|(old, _)| *old == subject || can_move && old.object == subject.object)
        };
        let new = courses.iter().filter(|(subject, _)| !is_routine(subject));
        let mut spells: Vec<Spell<'_>> =
            new.filter_map(|(subject, course)| course.find_spell(subject, self.grid)).collect();
        spells.retain(|spell| figure != Figure::Percentile || spell.is_recent(self.grid));
        let seen = spells.iter().map(|spell| spell.seen).max()?;
        // Members are scraped at different moments, so they can recover a step apart.
        spells.retain(|spell| spell.seen + self.grid.recent.step >= seen);
        let seen = spells.iter().map(|spell| spell.seen).min()?;
        let value = course::combine(figure, &spells, seen)?;
        if check.normal.ignore_below.is_some_and(|least| value < least) {
            return None;
        }
        self.describe(check, cluster, &spells, value)
    }

    /// Finds a role that a member held and that none holds now. Here, the courses are those of the holders.
    fn find_vacancy(
        &self,
        check: &Check<'_>,
        cluster: &Labels,
        courses: &Courses,
    ) -> Option<Departure> {
        let (subject, course) = courses.iter().max_by_key(|(_, course)| course.find_last())?;
        // The role may have moved to a member that the filter leaves out.
        if has_matcher_on(&format!("up{{{}}}", self.matchers), &course.member_label) {
            return None;
        }
        // If the whole cluster has no samples, the role is unknown rather than vacant.
        let of_cluster = self.samples.0.iter().filter(|((metric, labels), _)| {
            check.is_of_same_software(metric)
                && cluster.iter().all(|(label, value)| labels.get(label) == Some(value))
        });
        let ends = of_cluster.filter_map(|(_, raw)| raw.recent.last());
        let spell = course.find_absence(subject, ends.map(|(at, _)| *at).max()?, self.grid)?;
        self.describe(check, cluster, &[spell], 0.0)
    }

    fn describe(
        &self,
        check: &Check<'_>,
        cluster: &Labels,
        spells: &[Spell<'_>],
        value: f64,
    ) -> Option<Departure> {
        let normal = check.normal;
        let members = name_members(spells);
        let mut objects = list_distinct(spells.iter().map(|spell| spell.subject.object.as_str()));
        // Only the first few are named, and an internal topic tells a responder least.
        objects.sort_by_key(|object| object.starts_with('_'));
        let seen = spells.iter().map(|spell| spell.seen).min()?;
        let began = spells.iter().map(|spell| spell.began).min()?;
        let latest = spells.iter().filter_map(|spell| spell.began).max();
        let spread = latest.filter(|latest| began < Some(latest - TOGETHER_SECS));
        let places = [&objects, &members].into_iter().filter(|names| !names.is_empty());
        let shift = MetricShift {
            key: to_key(&format!("health {}", normal.title)),
            name: check.metric.to_owned(),
            title: normal.title.clone(),
            labels: cluster.clone().into_iter().collect(),
            scope: Vec::from_iter(places.map(|names| join_names(names))).join(", reported by "),
            series: spells.len(),
            after: Some(value),
            before_text: normal.format_expectation(),
            after_text: normal.format_figure(value),
            began: began.map(Micros::from_secs),
            query: check.write_figure(self.matchers, cluster, spells, self.grid),
            ..MetricShift::default()
        };
        let fill = |word: &str| match word {
            "{members}" => join_names(&members),
            "{objects}" => join_names(&objects),
            _ => word.to_owned(),
        };
        let words = Vec::from_iter(normal.statement.split(' ').map(fill));
        Some(Departure {
            concern: normal.concern,
            // A statement without its subject would be no sentence.
            statement: if words.iter().any(String::is_empty) {
                String::new()
            } else {
                words.join(" ")
            },
            service: spells.first()?.course.service.clone(),
            members,
            objects,
            shift,
            spread: spread.map(Micros::from_secs),
            seen: Micros::from_secs(seen),
            continues: spells.iter().any(|spell| spell.continues(self.grid)),
        })
    }
}

/// Leaves out the domain and the port, unless only they tell the members apart.
fn name_members(spells: &[Spell<'_>]) -> Vec<String> {
    let full = list_distinct(spells.iter().map(|spell| spell.subject.member.as_str()));
    let short = list_distinct(full.iter().map(|member| shorten_instance(member)));
    if short.len() == full.len() { short } else { full }
}

fn list_distinct<'a>(names: impl Iterator<Item = &'a str>) -> Vec<String> {
    let distinct: BTreeSet<&str> = names.filter(|name| !name.is_empty()).collect();
    distinct.into_iter().map(str::to_owned).collect()
}
