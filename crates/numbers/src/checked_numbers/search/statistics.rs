//! What can be computed from one series or column: over all of it, over the rows that the sentence
//! names, and over its period.
//!
//! Apart from the sum of a table's column, a statistic is tried only if the sentence has a word for
//! it. For example, a series has 10, 20, 60 and 70 from 12:00 to 12:03.
//! `It averaged 65 from 12:02 to 12:03` is compared with the mean of that period, 65, and with the
//! mean of all, 40, which is unproven.

use super::candidate::Doubt;
use super::context::{SearchContext, Subset};
use crate::checked_numbers::index::{Column, Kind, NameId, Value, WordMask};
use claims::measurement::Measurement;
use claims::unit::Unit;
use claims::wording::{Role, SUM_WORDS};
use claims::words::{MEAN, MEDIAN};
use evidence::values::statistics::median;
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

    pub(crate) fn list_mentioned(wanted: &Measurement) -> Vec<Self> {
        Self::ALL.into_iter().filter(|statistic| statistic.is_mentioned(wanted)).collect()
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

    /// The doubt of this statistic of a column. `None` if the sentence gives no reason to try it.
    fn find_doubt(self, context: &SearchContext<'_>, column: &Column) -> Option<Doubt> {
        let wanted = context.wanted;
        let kind = column.kind;
        if self.has_role(wanted) {
            return if kind.is_measured() { Some(Doubt::None) } else { None };
        }
        if wanted.wording.exact_role().is_some() || !matches!(kind, Kind::Samples | Kind::Cells) {
            return None;
        }
        let is_mentioned = context.statistics.contains(&self);
        let is_bare = wanted.quantity.unit == Unit::PLAIN;
        match self {
            Self::Change if !is_mentioned => None,
            Self::Change if column.values.iter().any(|value| value.at.is_none()) => None,
            Self::Samples if kind != Kind::Samples => None,
            // Samples may overlap, or be levels, so their sum need not be a total.
            Self::Sum if kind == Kind::Samples => {
                if is_mentioned {
                    Some(Doubt::Unproven)
                } else {
                    None
                }
            }
            Self::Sum if is_bare && column.unit == Unit::COUNT => Some(Doubt::None),
            _ if is_mentioned => Some(Doubt::None),
            Self::Sum if is_bare && wanted.has_several_digits() => Some(Doubt::Unproven),
            _ => None,
        }
    }

    /// `None` for fewer than two values.
    fn compute(self, values: &[f64]) -> Option<f64> {
        let [first, .., last] = values else { return None };
        let sum: f64 = values.iter().sum();
        let count = values.len() as f64;
        match self {
            // The average of a constant is better reported as one of its values.
            Self::Mean | Self::Median if values.iter().all(|value| value == first) => None,
            Self::Mean => Some(sum / count),
            Self::Median => median(&mut values.to_vec()),
            Self::Sum => Some(sum),
            Self::Change => Some(last - first),
            Self::Samples => Some(count),
        }
    }
}

/// A statistic of some values of a column.
pub(super) struct Derived {
    pub statistic: Statistic,
    pub value: Value,
    /// The words of the sentence that all its rows have.
    pub mask: WordMask,
    /// Whether the sentence calls the number this statistic.
    pub is_stated: bool,
    pub doubt: Doubt,
}

/// The values of a [`Subset`].
struct Members {
    /// Empty unless the sentence names it, and all of them are in it.
    row: NameId,
    values: Vec<f64>,
}

pub(super) fn list(context: &SearchContext<'_>, column: &Column) -> Vec<Derived> {
    let wanted = context.wanted;
    let with_doubt =
        |statistic: Statistic| Some((statistic, statistic.find_doubt(context, column)?));
    let tried: Vec<_> = Statistic::ALL.into_iter().filter_map(with_doubt).collect();
    if tried.is_empty() {
        return Vec::new();
    }
    let subsets = group_values(context, column);
    let mut all = Vec::new();
    for (subset, Members { row, values }) in &subsets {
        let in_period = subsets.get(&Subset { is_in_period: true, ..*subset });
        let exceeds_period =
            wanted.is_period_own && in_period.is_some_and(|part| part.values.len() < values.len());
        for &(statistic, doubt) in &tried {
            let Some(value) = statistic.compute(values) else { continue };
            all.push(Derived {
                statistic,
                value: Value { value, row: *row, ..Value::default() },
                mask: subset.words,
                is_stated: statistic.has_role(wanted) || statistic == Statistic::Samples,
                doubt: if exceeds_period { doubt.max(Doubt::Unproven) } else { doubt },
            });
        }
    }
    all
}

/// Each value is in up to four subsets: of all rows or of those named like its own, and at any time
/// or in the period.
fn group_values(context: &SearchContext<'_>, column: &Column) -> BTreeMap<Subset, Members> {
    let mut subsets = BTreeMap::new();
    for value in &column.values {
        let mut add_to = |subset: Subset| {
            let members =
                subsets.entry(subset).or_insert(Members { row: value.row, values: Vec::new() });
            if subset.words == 0 || members.row != value.row {
                members.row = NameId::EMPTY;
            }
            members.values.push(value.value);
        };
        let own = context.own_mask(value.row);
        let masks: &[WordMask] = if own == 0 { &[0] } else { &[0, own] };
        for &words in masks {
            add_to(Subset { words, is_in_period: false });
            if context.is_in_period(value) {
                add_to(Subset { words, is_in_period: true });
            }
        }
    }
    subsets
}
