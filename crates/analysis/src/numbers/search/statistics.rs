//! What can be computed from one series or column: over all of it, over the rows that the sentence
//! names, and over its period.

use super::candidate::Doubt;
use super::scope::Scope;
use crate::numbers::index::{Column, Kind, NameId, Value};
use crate::numbers::measurement::Measurement;
use crate::numbers::unit::Unit;
use crate::numbers::wording::{Role, SUM_WORDS};
use crate::numbers::words::{MEAN, MEDIAN};
use evidence::statistics::median;
use std::collections::BTreeMap;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Statistic {
    Mean,
    Median,
    Sum,
    /// The last value minus the first.
    Change,
    Samples,
}

impl Statistic {
    const ALL: [Self; 5] = [Self::Mean, Self::Median, Self::Sum, Self::Change, Self::Samples];

    pub fn label(self) -> &'static str {
        match self {
            Self::Mean => "Mean",
            Self::Median => "Median",
            Self::Sum => "Sum",
            Self::Change => "Last − first value",
            Self::Samples => "Number of samples",
        }
    }

    /// Whether the sentence says that the number is this statistic.
    pub fn has_role(self, wanted: &Measurement) -> bool {
        let role = wanted.wording.role;
        matches!((self, role), (Self::Mean, Some(Role::Mean)) | (Self::Median, Some(Role::Median)))
    }

    pub fn list_mentioned(wanted: &Measurement) -> Vec<Self> {
        Self::ALL.into_iter().filter(|it| it.is_mentioned(wanted)).collect()
    }

    fn is_mentioned(self, Measurement { wording, .. }: &Measurement) -> bool {
        match self {
            Self::Mean => wording.mentions(&[MEAN]),
            Self::Median => wording.mentions(&[MEDIAN]),
            Self::Sum => wording.says(&SUM_WORDS),
            Self::Change => wording.is_change() || wording.says(&["increas", "mor", "few", "gain"]),
            Self::Samples => matches!(&*wording.word_after, "samples" | "points" | "scrapes"),
        }
    }

    /// `None` if the sentence gives no reason to try it.
    fn find_doubt(self, scope: &Scope<'_>, column: &Column) -> Option<Doubt> {
        let (wanted, is_mentioned) = (scope.wanted, scope.statistics.contains(&self));
        let has_other_role = wanted.wording.role.is_some() && wanted.wording.bound.is_none();
        let (is_bare, kind) = (wanted.quantity.unit == Unit::PLAIN, column.kind);
        match self {
            _ if self.has_role(wanted) => kind.is_measured().then_some(Doubt::None),
            _ if has_other_role || !matches!(kind, Kind::Samples | Kind::Cells) => None,
            Self::Change if column.values.iter().any(|value| value.at.is_none()) => None,
            Self::Samples if kind != Kind::Samples => None,
            // Samples may overlap, or be levels.
            Self::Sum if kind == Kind::Samples => is_mentioned.then_some(Doubt::Unproven),
            Self::Sum if is_bare && column.unit == Unit::COUNT => Some(Doubt::None),
            _ if is_mentioned => Some(Doubt::None),
            Self::Sum if is_bare && kind == Kind::Cells && wanted.quantity.digits >= 2 => {
                Some(Doubt::Unproven)
            }
            _ => None,
        }
    }

    fn compute(self, values: &[f64]) -> Option<f64> {
        let [first, .., last] = values else { return None };
        let (sum, count) = (values.iter().sum::<f64>(), values.len() as f64);
        // The mean of a constant is better reported as one of its values.
        let varies = values.iter().any(|value| value != first);
        match self {
            Self::Mean => varies.then_some(sum / count),
            Self::Median => median(&mut values.to_vec()).filter(|_| varies),
            Self::Sum => Some(sum),
            Self::Change => Some(last - first),
            Self::Samples => Some(count),
        }
    }
}

pub(super) struct Derived {
    pub statistic: Statistic,
    pub value: Value,
    /// The words of the sentence that all its rows have.
    pub mask: u64,
    pub is_stated: bool,
    pub doubt: Doubt,
}

pub(super) fn list(scope: &Scope<'_>, column: &Column) -> Vec<Derived> {
    let wanted = scope.wanted;
    let tried = Statistic::ALL.map(|it| Some((it, it.find_doubt(scope, column)?)));
    if tried.iter().all(Option::is_none) {
        return Vec::new();
    }
    // By the words of their rows, and by whether they are limited to the period.
    let mut groups = BTreeMap::<(u64, bool), (NameId, Vec<f64>)>::new();
    for value in &column.values {
        let is_in_period = value.at.is_some_and(|at| wanted.is_in_period(at.secs()));
        let mask = scope.own_mask(value.row);
        for mask in [0].into_iter().chain((mask != 0).then_some(mask)) {
            for is_limited in [false].into_iter().chain(is_in_period.then_some(true)) {
                let (row, values) =
                    groups.entry((mask, is_limited)).or_insert((value.row, Vec::new()));
                *row = if *row == value.row && mask != 0 { *row } else { NameId::EMPTY };
                values.push(value.value);
            }
        }
    }
    let mut all = Vec::new();
    for (&(mask, is_limited), &(row, ref values)) in &groups {
        let in_period = groups.get(&(mask, true)).map_or(values.len(), |(_, values)| values.len());
        let is_too_wide = wanted.is_period_own && !is_limited && in_period < values.len();
        let least_doubt = if is_too_wide { Doubt::Unproven } else { Doubt::None };
        all.extend(tried.iter().flatten().filter_map(|&(statistic, doubt)| {
            let value = Value { value: statistic.compute(values)?, row, ..Value::default() };
            let is_stated = statistic.has_role(wanted) || statistic == Statistic::Samples;
            Some(Derived { statistic, value, mask, is_stated, doubt: doubt.max(least_doubt) })
        }));
    }
    all
}
