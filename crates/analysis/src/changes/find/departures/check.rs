//! Writes the queries that test a health signal against its normal value.

use super::course::Spell;
use crate::changes::fetch::labels::Labels;
use crate::changes::fetch::promql::{
    join_matchers, match_any, match_labels, remove_implied, select, tag, write_label,
};
use crate::changes::fetch::samples::Grid;
use crate::changes::fetch::series::Series;
use crate::changes::interpret::catalog::{Expectation, Figure, Normal};
use crate::changes::interpret::listing::{Listing, SizedMetric};
use std::collections::BTreeMap;

/// This bounds the response when thousands of partitions fail. The members' own totals still count them.
pub(super) const MAX_SERIES: usize = 200;

/// A health signal in the form that the source has.
pub(super) struct Check<'a> {
    pub normal: &'a Normal,
    pub metric: &'a str,
    matchers: String,
    /// The name of its series in a response. Several signals can share one metric.
    tag: String,
}

impl<'a> Check<'a> {
    pub fn list(listing: &'a Listing, metrics: &[SizedMetric<'a>]) -> Vec<Self> {
        let names: BTreeMap<String, &str> = metrics
            .iter()
            .map(|(name, _)| (name.to_lowercase().replace('.', "_"), *name))
            .collect();
        let find = |(position, normal): (usize, &'a Normal)| {
            if let Expectation::Counterpart(other) = &normal.expect {
                names.get(other)?;
            }
            normal.list_forms().into_iter().find_map(|form| {
                let metric = *names.get(&form.metric.to_lowercase())?;
                Some(Self { normal, metric, matchers: form.matchers, tag: position.to_string() })
            })
        };
        listing.catalog.normals.iter().enumerate().filter_map(find).collect()
    }

    /// Its own series among those of a response.
    pub fn pick<'s>(&self, series: &'s [Series]) -> impl Iterator<Item = &'s Series> {
        series.iter().filter(|one| one.name == self.tag)
    }

    /// Whether the other metric's name starts with the same word.
    pub fn is_of_same_software(&self, metric: &str) -> bool {
        metric.split(['_', '.']).next() == self.metric.split(['_', '.']).next()
    }

    /// Selects the abnormal samples, or for [`Expectation::OneMember`] those of the role's holder.
    pub fn write_search(&self, filter: &str, grid: Grid) -> String {
        let test = self.write_test(filter, grid);
        tag(&format!("topk({MAX_SERIES}, max without (quantile) ({test}))"), &self.tag)
    }

    /// The query that returns a departure's figure.
    pub fn write_figure(
        &self,
        filter: &str,
        cluster: &Labels,
        spells: &[Spell<'_>],
        grid: Grid,
    ) -> String {
        let mut filter = join_matchers(&remove_implied(filter, cluster), &match_labels(cluster));
        if self.normal.expect == Expectation::OneMember {
            return format!("sum({}) or vector(0)", self.write_values(&filter, grid));
        }
        let mut labels = Vec::from_iter(self.normal.object.iter().map(String::as_str));
        if self.normal.figure != Figure::Count || labels.is_empty() {
            labels.extend(spells.first().map(|spell| spell.course.member_label.as_str()));
        }
        labels.retain(|label| spells.iter().any(|spell| spell.course.labels.contains_key(*label)));
        for label in &labels {
            let values = spells.iter().map(|spell| spell.course.labels.get(*label));
            let values = values.map(|value| value.map_or("", String::as_str)).collect();
            filter = join_matchers(&filter, &match_any(label, &values, ""));
        }
        let subject = Vec::from_iter(labels.into_iter().map(write_label)).join(", ");
        let values = self.write_values(&filter, grid);
        match self.normal.figure {
            Figure::Sum => format!("sum(max by ({subject}) ({values}))"),
            Figure::Highest | Figure::Percentile => format!("max({values})"),
            Figure::Lowest => format!("min({values})"),
            Figure::Count => {
                format!("count(max by ({subject}) ({}))", self.write_test(&filter, grid))
            }
        }
    }

    fn write_values(&self, filter: &str, grid: Grid) -> String {
        let selector = select(self.metric, &join_matchers(filter, &self.matchers));
        if self.normal.expect == Expectation::NoIncrease {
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
