//! Checks whether a value is the peak, low, mean or median that the sentence calls it.
//!
//! A value has a role if its names say so, or if it is the extreme of its column, of the rows that
//! are named alike, or of the stated period. If not, it is contradicted where the sentence is
//! clearly about all values, and unproven where it may be about a part.
//!
//! For example, a series has 2, 31, 3, 21, 49 and 80. `It peaked at 80` holds, and
//! `It peaked at 31` is contradicted. `It peaked at 31 before the deploy` is only unproven, because
//! 31 is a local peak.

use crate::checked_numbers::index::{Column, Kind, Value};
use crate::checked_numbers::search::candidate::Doubt;
use crate::checked_numbers::search::context::{Extremes, SearchContext, Subset};
use claims::wording::Role;
use std::collections::BTreeMap;

/// A peak of a part of a series is at least as high as this many samples on each side.
const PEAK_WIDTH: usize = 2;
/// `the slowest requests took 8 s` is loosely true of values within this share of the extreme.
const SUPERLATIVE_MARGIN: f64 = 0.15;

pub(super) struct RoleCheck<'s, 'a> {
    context: &'s SearchContext<'a>,
    column: &'a Column,
    /// The role that the sentence states.
    role: Role,
    /// Whether the name of the column or the query says that all values have that role.
    has_role: bool,
    /// Whether the column's name says that they have another.
    has_other_role: bool,
    /// Empty for a mean or a median.
    extremes: BTreeMap<Subset, Extremes>,
}

impl<'s, 'a> RoleCheck<'s, 'a> {
    /// `None` unless the sentence states a role, and the column has measured values.
    pub fn new(context: &'s SearchContext<'a>, column: &'a Column) -> Option<Self> {
        let wording = &context.wanted.wording;
        let role = wording.role?;
        if !column.kind.is_measured() {
            return None;
        }
        let is_in_name = |role: &Role| context.index.names.has_word(column.name, role.word());
        let has_other_role =
            Role::ALL.into_iter().find(is_in_name).is_some_and(|named| named != role);
        let is_stated = is_in_name(&role)
            || (column.kind != Kind::Text
                && !has_other_role
                && is_computed_by_query(context, role));
        // The samples of an average still have a mean and a peak of their own.
        let is_about_samples = column.kind == Kind::Samples && wording.is_role_strict;
        let has_role = is_stated && !is_about_samples;
        let extremes =
            if role.is_average() { BTreeMap::new() } else { list_extremes(context, column) };
        Some(Self { context, column, role, has_role, has_other_role, extremes })
    }

    pub fn check(&self, value: Value, is_cited: bool) -> Doubt {
        let Self { context, column, role, .. } = *self;
        let is_constant = column.values.len() > 1 && column.lowest == column.highest;
        if is_constant || context.index.names.has_word(value.row, role.word()) {
            return Doubt::None;
        }
        if role.is_average() {
            return if self.has_role { Doubt::None } else { self.doubt_average() };
        }
        let is_at_named_time =
            value.at.is_some_and(|at| context.wanted.clocks.iter().any(|clock| clock.contains(at)));
        let is_singled_out = column.values.len() == 1 || is_cited || is_at_named_time;
        if self.has_role && is_singled_out {
            // Each value of a column named `max` is the highest of its own row or time.
            Doubt::None
        } else if !self.is_extreme(value) {
            self.doubt_extreme(value)
        } else if self.is_outdone() && !is_singled_out {
            Doubt::Uncited
        } else {
            Doubt::None
        }
    }

    fn is_extreme(&self, value: Value) -> bool {
        // The only value of a column named `mean` is no peak.
        if self.has_other_role && self.column.values.len() == 1 {
            return false;
        }
        let subsets = list_subsets(self.context, &value);
        let mut extremes = subsets.iter().filter_map(|subset| self.extremes.get(subset));
        extremes.any(|extremes| self.pick(*extremes) == value.value)
    }

    /// The end that the sentence speaks of.
    fn pick(&self, Extremes { lowest, highest }: Extremes) -> f64 {
        if self.role == Role::Lowest { lowest } else { highest }
    }

    /// Whether `value` goes further than `other` in the direction that the sentence speaks of.
    fn is_beyond(&self, value: f64, other: f64) -> bool {
        if self.role == Role::Lowest { value < other } else { value > other }
    }

    fn find_extreme_magnitude(&self) -> f64 {
        self.pick(Extremes { lowest: self.column.lowest, highest: self.column.highest })
    }

    /// Whether the sentence may be about a part of the time that it does not state.
    fn may_mean_part(&self) -> bool {
        let wanted = self.context.wanted;
        wanted.wording.is_qualified || !wanted.clocks.is_empty()
    }

    /// The doubt about a single value that the sentence calls a mean or a median.
    fn doubt_average(&self) -> Doubt {
        let wanted = self.context.wanted;
        self.to_doubt(match self.column.kind {
            // The means of the parts of a series are tried later, so no sample need stand for them.
            Kind::Samples if self.role == Role::Mean => {
                wanted.wording.is_role_strict && !wanted.is_timed
            }
            Kind::Samples => wanted.wording.is_role_strict && !self.may_mean_part(),
            Kind::Cells => !self.may_mean_part(),
            // Lines are often only some of the events, so they contradict nothing.
            _ => false,
        })
    }

    /// The doubt about a value that the sentence calls the highest or lowest, although it is not.
    fn doubt_extreme(&self, value: Value) -> Doubt {
        let wanted = self.context.wanted;
        let extreme = self.find_extreme_magnitude();
        let is_close = (value.value.abs() - extreme).abs() <= SUPERLATIVE_MARGIN * extreme;
        let is_firm = wanted.wording.is_role_strict || (wanted.wording.is_superlative && !is_close);
        let has_period = wanted.is_period_own
            && wanted.clocks.iter().all(|clock| self.context.covers(clock.secs));
        self.to_doubt(match self.column.kind {
            Kind::Samples if self.may_mean_part() && !has_period => {
                is_firm && !self.is_local_extreme(value)
            }
            Kind::Samples => is_firm,
            Kind::Cells => wanted.wording.is_role_strict && !self.may_mean_part(),
            _ => false,
        })
    }

    /// A column with one value has no other that could contradict it.
    fn to_doubt(&self, is_contradicted: bool) -> Doubt {
        if is_contradicted && self.column.values.len() > 1 {
            Doubt::Contradicted
        } else {
            Doubt::Unproven
        }
    }

    /// Whether a sample could be the peak or the low of some part of its series.
    fn is_local_extreme(&self, sample: Value) -> bool {
        let values = &self.column.values;
        let position = values.partition_point(|other| other.at < sample.at);
        let mut around =
            values.iter().take(position + PEAK_WIDTH + 1).skip(position.saturating_sub(PEAK_WIDTH));
        !around.any(|other| self.is_beyond(other.value, sample.value))
    }

    /// Whether a series that fits the sentence as well goes further than this one.
    fn is_outdone(&self) -> bool {
        if self.column.kind != Kind::Samples || self.context.wanted.period.is_some() {
            return false;
        }
        let peers = self.context.find_extremes_of_peers(self.column);
        peers.is_some_and(|peers| self.is_beyond(self.pick(peers), self.find_extreme_magnitude()))
    }
}

/// Whether the query returns means or medians, as `avg(…)` and `…_sum / …_count` do.
fn is_computed_by_query(context: &SearchContext<'_>, role: Role) -> bool {
    let has_word = |word| context.index.names.has_word(context.index.query, word);
    let divides_sum = role == Role::Mean && has_word("sum") && has_word("count");
    role.is_average() && (divides_sum || has_word(role.word()))
}

fn list_extremes(context: &SearchContext<'_>, column: &Column) -> BTreeMap<Subset, Extremes> {
    let mut extremes = BTreeMap::new();
    for value in &column.values {
        let own = Extremes { lowest: value.value, highest: value.value };
        for subset in list_subsets(context, value) {
            extremes.entry(subset).or_insert(own).include(own);
        }
    }
    extremes
}

/// The subsets in which a value may be the extreme: its whole column, the rows named like its own,
/// and those rows within the sentence's period (if the value is in that period).
fn list_subsets(context: &SearchContext<'_>, value: &Value) -> [Subset; 3] {
    let words = context.own_mask(value.row);
    [
        Subset { words: 0, is_in_period: false },
        Subset { words, is_in_period: false },
        Subset { words, is_in_period: context.is_in_period(value) },
    ]
}
