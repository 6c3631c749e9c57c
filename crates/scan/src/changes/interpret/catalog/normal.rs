//! The normal value of a health signal, as a `[[normal]]` table of a built-in family gives it.

use super::{Limit, Unit};
use crate::changes::fetch::departure::Concern;
use crate::changes::fetch::labels::Labels;
use crate::changes::fetch::promql::join_matchers;
use analysis::framework::derived::{Derivation, DerivedMetric};
use evidence::display::format_value;
use evidence::telemetry::spellings::list_spellings;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::OnceLock;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(in crate::changes) struct Normal {
    /// Metrics or JMX beans, each with optional matchers in braces. Their case does not matter.
    #[serde(default)]
    names: Vec<Limit>,
    /// Replaces `names` for a figure whose forms an analysis of its own system knows.
    derived: Option<Derivation>,
    pub concern: Concern,
    #[serde(default)]
    pub expect: Expectation,
    /// The name of the figure.
    pub title: String,
    #[serde(default)]
    pub figure: Figure,
    unit: Option<Unit>,
    /// What has happened if it is abnormal, in the past tense. `{members}` stands for the instances
    /// that report it, and `{objects}` for what `object` names.
    #[serde(default)]
    pub statement: String,
    /// The labels whose values, joined by hyphens, name what a series is about.
    #[serde(default)]
    pub object: Vec<String>,
    /// A lower figure is not worth a line.
    pub ignore_below: Option<f64>,
    /// Every spelling of `names`, the best first. The title of each query searches them.
    #[serde(skip)]
    selectors: OnceLock<Vec<Selector>>,
}

#[derive(Debug)]
struct Selector {
    /// As [`MetricNames`] writes its keys.
    key: String,
    matchers: String,
}

#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(in crate::changes) enum Expectation {
    #[default]
    Zero,
    /// A counter stands still.
    NoIncrease,
    AtLeast(f64),
    Exactly(f64),
    AnythingBut(f64),
    /// Some member of the cluster reports a 1.
    OneMember,
    /// This other metric has a series with the same labels.
    Counterpart(String),
}

/// How the abnormal series are combined.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(in crate::changes) enum Figure {
    #[default]
    Sum,
    Highest,
    Lowest,
    /// The number of abnormal objects, which is normally zero.
    Count,
    /// The highest value of a percentile, which stays up for minutes after its cause has gone.
    Percentile,
}

/// The form in which a source has a health signal.
pub(in crate::changes) struct Form<'a> {
    pub metric: &'a str,
    pub matchers: String,
    pub derived: Option<DerivedMetric>,
}

/// The metrics of a source, by their names in lower case and without dots.
pub(in crate::changes) struct MetricNames<'a>(BTreeMap<String, &'a str>);

impl<'a> MetricNames<'a> {
    pub fn new(names: impl Iterator<Item = &'a str>) -> Self {
        Self(names.map(|name| (Self::normalize(name), name)).collect())
    }

    pub fn find(&self, name: &str) -> Option<&'a str> {
        self.0.get(&Self::normalize(name)).copied()
    }

    fn normalize(name: &str) -> String {
        name.to_lowercase().replace('.', "_")
    }
}

impl Normal {
    /// The best form that the source has.
    pub(crate) fn find_form<'a>(&self, available: &MetricNames<'a>) -> Option<Form<'a>> {
        if let Some(derivation) = self.derived {
            let derived = derivation.choose_metric(available.0.values().copied())?;
            let metric = available.find(derived.name())?;
            return Some(Form {
                metric,
                matchers: derived.write_matcher(),
                derived: Some(derived),
            });
        }
        let selectors = self.selectors.get_or_init(|| self.list_selectors());
        selectors.iter().find_map(|Selector { key, matchers }| {
            let metric = available.0.get(key).copied()?;
            Some(Form { metric, matchers: matchers.clone(), derived: None })
        })
    }

    fn list_selectors(&self) -> Vec<Selector> {
        let mut selectors = Vec::new();
        for Limit { metric, when } in &self.names {
            let (spellings, matchers) = (list_spellings(metric), String::from(when.clone()));
            selectors.extend(spellings.iter().map(|spelling| Selector {
                key: MetricNames::normalize(&spelling.metric),
                matchers: join_matchers(&spelling.matcher, &matchers),
            }));
            if spellings.is_empty() {
                selectors.push(Selector { key: MetricNames::normalize(metric), matchers });
            }
        }
        selectors
    }

    /// Whether every member that reports the signal gives the figure of the whole cluster.
    pub(crate) fn is_cluster_wide(&self) -> bool {
        self.figure == Figure::Highest && self.object.is_empty()
    }

    /// Whether the figure is a total of the cluster, rather than the value of one series.
    pub fn is_total(&self) -> bool {
        matches!(self.figure, Figure::Sum | Figure::Count) || self.is_cluster_wide()
    }

    /// Empty if the series has none of the labels. JMX puts a path in quotation marks.
    pub(crate) fn name_object(&self, labels: &Labels) -> String {
        let values = self.object.iter().filter_map(|label| labels.get(label));
        values.map(|value| value.trim_matches('"')).collect::<Vec<_>>().join("-")
    }

    pub fn format_figure(&self, value: f64) -> String {
        let figure = format_value(value, self.unit.map_or("", Unit::symbol));
        if self.expect == Expectation::NoIncrease { format!("{figure}/s") } else { figure }
    }

    /// The normal value of the figure, such as `0` or `at least 30%`.
    pub(crate) fn format_expectation(&self) -> String {
        match self.expect {
            Expectation::AtLeast(least) if self.figure != Figure::Count => {
                format!("at least {}", self.format_figure(least))
            }
            Expectation::OneMember => "1".to_owned(),
            _ => "0".to_owned(),
        }
    }
}
