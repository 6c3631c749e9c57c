//! Writes the queries that test a health signal against its normal value.

use super::history::History;
use crate::changes::fetch::labels::Labels;
use crate::changes::fetch::promql::{
    join_matchers, match_any, match_labels, remove_implied, select, tag, write_label,
};
use crate::changes::fetch::samples::Grid;
use crate::changes::fetch::series::Series;
use crate::changes::interpret::catalog::{Expectation, Figure, Form, MetricNames, Normal};
use crate::changes::interpret::listing::{Listing, SizedMetric};
use std::collections::BTreeSet;

/// This bounds the response when thousands of partitions fail. The source then computes the total.
const MAX_SERIES: usize = 200;

/// A health signal in the form that the source has.
pub(super) struct Check<'a> {
    pub normal: &'a Normal,
    pub form: Form<'a>,
    /// The name of its series in a response. Several signals can share one metric.
    tag: String,
}

impl<'a> Check<'a> {
    pub fn list(listing: &'a Listing, metrics: &[SizedMetric<'a>]) -> Vec<Self> {
        let names = MetricNames::new(metrics.iter().map(|(name, _)| *name));
        let find = |(position, normal): (usize, &'a Normal)| {
            if let Expectation::Counterpart(other) = &normal.expect {
                names.find(other)?;
            }
            Some(Self { normal, form: normal.find_form(&names)?, tag: position.to_string() })
        };
        listing.catalog.normals.iter().enumerate().filter_map(find).collect()
    }

    /// Its own series among those of a response.
    pub fn pick<'s>(&self, series: &'s [Series]) -> impl Iterator<Item = &'s Series> {
        series.iter().filter(|one| one.name == self.tag)
    }

    /// Whether the response may lack some of its series.
    pub(crate) fn is_cut_off(&self, series: &[Series]) -> bool {
        self.pick(series).count() >= MAX_SERIES
    }

    /// Whether the other metric's name starts with the same word.
    pub(crate) fn is_of_same_software(&self, metric: &str) -> bool {
        metric.split(['_', '.']).next() == self.form.metric.split(['_', '.']).next()
    }

    /// Selects the abnormal samples, or for [`Expectation::OneMember`] those of the role's holder.
    pub fn write_search(&self, filter: &str, grid: Grid) -> String {
        let test = self.write_test(filter, grid);
        tag(&format!("topk({MAX_SERIES}, max without (quantile) ({test}))"), &self.tag)
    }

    /// Selects the figure of each cluster while it is abnormal. `examples` show which labels the series have.
    pub(crate) fn write_totals(&self, filter: &str, examples: &[&History], grid: Grid) -> String {
        let clusters = examples.iter().flat_map(|history| history.cluster.keys());
        let clusters: BTreeSet<&str> = clusters.map(String::as_str).collect();
        let subject = self.list_subject_labels(examples);
        tag(&self.combine(&self.write_test(filter, grid), &clusters, &subject), &self.tag)
    }

    /// The query that returns the figure of the `counted` histories, or with `is_of_all` that of all
    /// series that have such labels.
    pub(crate) fn write_figure(
        &self,
        filter: &str,
        cluster: &Labels,
        counted: &[&History],
        is_of_all: bool,
        grid: Grid,
    ) -> String {
        let mut filter = join_matchers(&remove_implied(filter, cluster), &match_labels(cluster));
        if self.normal.expect == Expectation::OneMember {
            return format!("sum({}) or vector(0)", self.write_values(&filter, grid));
        }
        let subject = self.list_subject_labels(counted);
        for label in subject.iter().filter(|_| !is_of_all) {
            let values = counted.iter().map(|history| history.labels.get(*label));
            let values = values.map(|value| value.map_or("", String::as_str)).collect();
            filter = join_matchers(&filter, &match_any(label, &values, ""));
        }
        let series = if self.normal.figure == Figure::Count {
            self.write_test(&filter, grid)
        } else {
            self.write_values(&filter, grid)
        };
        self.combine(&series, &BTreeSet::new(), &subject)
    }

    /// The labels that tell apart what the figure adds up or compares.
    fn list_subject_labels<'s>(&'s self, histories: &[&'s History]) -> Vec<&'s str> {
        let mut labels: Vec<&str> = self.normal.object.iter().map(String::as_str).collect();
        if self.normal.figure != Figure::Count || labels.is_empty() {
            labels.extend(histories.first().map(|history| history.member_label.as_str()));
        }
        labels.retain(|label| histories.iter().any(|history| history.labels.contains_key(*label)));
        labels
    }

    /// Reduces `series` to one figure for each set of the labels `kept`.
    fn combine(&self, series: &str, kept: &BTreeSet<&str>, subject: &[&str]) -> String {
        let mut labels: Vec<String> = kept.iter().map(|label| write_label(label)).collect();
        let by =
            if kept.is_empty() { String::new() } else { format!(" by ({}) ", labels.join(", ")) };
        labels.extend(subject.iter().map(|label| write_label(label)));
        let each = labels.join(", ");
        match self.normal.figure {
            Figure::Sum => format!("sum{by}(max by ({each}) ({series}))"),
            Figure::Count => format!("count{by}(max by ({each}) ({series}))"),
            Figure::Highest | Figure::Percentile => format!("max{by}({series})"),
            Figure::Lowest => format!("min{by}({series})"),
        }
    }

    fn write_values(&self, filter: &str, grid: Grid) -> String {
        let selector = select(self.form.metric, &join_matchers(filter, &self.form.matchers));
        if let Some(derived) = &self.form.derived {
            derived.write_figure(&selector, &grid.sample(&selector), grid.figure_secs())
        } else if self.normal.expect == Expectation::NoIncrease {
            format!("rate({selector}[{}s])", grid.figure_secs())
        } else {
            grid.sample(&selector)
        }
    }

    fn write_test(&self, filter: &str, grid: Grid) -> String {
        let test = match &self.normal.expect {
            Expectation::Zero | Expectation::NoIncrease | Expectation::OneMember => {
                "> 0".to_owned()
            }
            Expectation::AtLeast(least) => format!("< {least}"),
            Expectation::Exactly(value) => format!("!= {value}"),
            Expectation::AnythingBut(value) => format!("== {value}"),
            // Some exporters write -1 instead of leaving the series out.
            Expectation::Counterpart(other) => {
                format!("unless {} >= 0", grid.sample(&select(other, filter)))
            }
        };
        format!("{} {test}", self.write_values(filter, grid))
    }
}
