//! Rates the values of one column by how well they fit a sentence.
//!
//! A value's *relevance* is the sum of a [`weight`] for each sign that it is meant. Its *doubt* is
//! the worst of what speaks against it: by its names and unit here, by its time in `time`, and as a
//! peak or a mean in `role`. Neither depends on the number in the sentence, so wrong numbers rate
//! alike.
//!
//! For example, for `web-b had 57 at 12:01`, the sample of `{pod="web-b"}` at 12:01 gets 3 for each
//! of the words `web` and `b`, 3 for its unit and 8 for its time: 17. A sample of `web-a` is
//! contradicted.

mod role;
mod time;

use super::candidate::{Candidate, Doubt};
use super::context::{SearchContext, has_more};
use super::conversion::Conversion;
use super::statistics::Derived;
use crate::checked_numbers::index::{Column, Kind, NameId, Value, WordMask};
use analysis::framework::series_citations::Pin;
use claims::measurement::Measurement;
use claims::tokens::SECS_PER_DAY;
use claims::unit::{Dimension, Unit};
use role::RoleCheck;
use std::borrow::Cow;
use std::cell::{Cell, OnceCell};
use std::collections::BTreeSet;
use time::TimeCheck;

/// What each sign adds to the relevance of a value. Only the order of the sums matters: a stated
/// time or role outweighs two words, and a word of the number's own clause outweighs two of other
/// clauses.
mod weight {
    /// More than all other signs together.
    pub(crate) const CITED: i32 = 1_000;
    /// The sample at the measurement's own time, or the peak or mean that it is said to be.
    pub(crate) const STATED: i32 = 8;
    /// A sample close to that time, or at another time in the sentence.
    pub(crate) const NEAR_TIME: i32 = 4;
    /// For each word that the value's names share with the number's own clause.
    pub(crate) const OWN_WORD: i32 = 3;
    /// A value that people quote: an extreme, the last, a total.
    pub(crate) const PROMINENT: i32 = 3;
    pub(crate) const SAME_UNIT: i32 = 3;
    pub(crate) const IN_PERIOD: i32 = 2;
    /// For each word that they share with the rest of the sentence.
    pub(crate) const OTHER_WORD: i32 = 1;
}

/// Nobody reads through a longer table, such as the spans of a search. So if a text cites one of
/// its rows, the others need a citation too.
const MAX_BROWSED_ROWS: usize = 100;
/// With these, a number may describe the query instead of its result. In the normal form.
const QUERY_WORDS: [&str; 6] = ["last", "query", "rang", "step", "threshold", "window"];

pub(super) struct Rater<'s, 'a> {
    context: &'s SearchContext<'a>,
    column: &'a Column,
    conversion: &'s Conversion,
    time: TimeCheck<'s, 'a>,
    /// `None` unless the sentence states a role, and the values were measured.
    role: Option<RoleCheck<'s, 'a>>,
    /// The own masks of the rows or series that a value could be confused with.
    siblings: Cow<'s, BTreeSet<WordMask>>,
    is_other_column_named: bool,
    /// Whether it is a long table, and the text cites one of its rows.
    has_cited_row: bool,
    /// How the sentence spells out the names of its rows.
    spelled_rows: OnceCell<BTreeSet<u64>>,
    /// A cache, because values that follow each other often share their row.
    last_row: Cell<Option<RatedRow>>,
}

/// What speaks against all values of one row.
#[derive(Clone, Copy)]
struct RatedRow {
    name: NameId,
    mask: WordMask,
    /// Whether another series, row or column shares more words with the sentence.
    is_other_named: bool,
    /// Whether it belongs to another service, broker or host than the sentence names.
    is_about_other: bool,
    /// Whether the sentence also spells out the name of another series or row that the evidence
    /// has.
    is_ruled_out: bool,
}

impl<'s, 'a> Rater<'s, 'a> {
    pub fn new(
        context: &'s SearchContext<'a>,
        column: &'a Column,
        conversion: &'s Conversion,
    ) -> Self {
        // In `137 of 619 failed`, the last word describes the part, so it names no column for 619.
        let is_other_column_named = column.kind == Kind::Cells
            && context.wanted.wording.word_before != "of"
            && context.has_better_column(column);
        let siblings = match column.kind {
            Kind::Samples => Cow::Borrowed(&context.series_masks),
            Kind::Cells | Kind::Text => {
                Cow::Owned(context.list_own_masks(column.values.iter().map(|value| value.row)))
            }
            _ => Cow::default(),
        };
        let has_cited_row = column.kind == Kind::Cells
            && column.values.len() > MAX_BROWSED_ROWS
            && !context.lines.is_empty()
            && column.values.iter().any(|value| context.lines.contains(&value.line));
        Self {
            context,
            column,
            conversion,
            time: TimeCheck::new(context, column),
            role: RoleCheck::new(context, column),
            siblings,
            is_other_column_named,
            has_cited_row,
            spelled_rows: OnceCell::new(),
            last_row: Cell::new(None),
        }
    }

    /// Rates a stored value. `factor` converts it to the measurement's unit.
    pub(crate) fn rate_value(&self, value: Value, factor: f64) -> Candidate<'a> {
        let mut candidate = self.rate_names(value, factor, self.context.mask(value.row));
        if self.is_prominent(value) {
            candidate.relevance += weight::PROMINENT;
        }
        self.time.rate(&mut candidate);
        candidate.doubt = candidate
            .doubt
            .max(self.check_episode_count().unwrap_or_else(|| self.check_meaning(&candidate)));
        if let Some(role) = &self.role {
            match role.check(value, candidate.is_cited) {
                Doubt::None => candidate.relevance += weight::STATED,
                doubt => candidate.doubt = candidate.doubt.max(doubt),
            }
        }
        candidate
    }

    /// Rates a statistic, which has no time of its own.
    pub(crate) fn rate_derived(&self, derived: &Derived, factor: f64) -> Candidate<'a> {
        let candidate = self.rate_names(derived.value, factor, derived.mask);
        Candidate {
            statistic: Some(derived.statistic),
            relevance: candidate.relevance + weight::STATED * i32::from(derived.is_stated),
            doubt: candidate.doubt.max(derived.doubt),
            ..candidate
        }
    }

    /// Rates by names, unit and citations.
    fn rate_names(&self, value: Value, factor: f64, row_mask: WordMask) -> Candidate<'a> {
        let context = self.context;
        let shared_words = row_mask | context.mask(self.column.name) | context.query_words;
        let count = |mask: WordMask| mask.count_ones().cast_signed();
        let row = self.rate_row(value.row, row_mask);
        let is_cited = self.is_cited(value);
        // A value of another subject is not unrelated. It may still support a bound, so that a
        // misread subject causes no warning.
        let is_unrelated = row.is_other_named || !self.conversion.is_likely;
        // A bound may be true of another series by far, so that does not contradict it.
        let is_exact = context.wanted.wording.bound.is_none();
        let doubt = if is_cited {
            Doubt::None
        } else if is_exact && (row.is_ruled_out || self.has_wrong_unit()) {
            Doubt::Contradicted
        } else if row.is_other_named || row.is_about_other || (self.has_cited_row && value.line > 0)
        {
            Doubt::Uncited
        } else if self.conversion.is_unitless && factor == 1.0 {
            Doubt::Unitless
        } else if is_unrelated {
            Doubt::Uncited
        } else {
            Doubt::None
        };
        Candidate {
            index: context.index,
            column: self.column,
            value,
            statistic: None,
            factor,
            relevance: weight::OWN_WORD * count(shared_words & context.own_words)
                + weight::OTHER_WORD * count(shared_words & !context.own_words)
                + weight::SAME_UNIT * i32::from(self.has_same_unit())
                + weight::CITED * i32::from(is_cited),
            doubt,
            is_cited,
            own_words: shared_words & context.own_words,
            is_other_named: (row.is_other_named || row.is_about_other) && !is_cited,
            is_unrelated: is_unrelated && !is_cited,
            is_at_own_time: false,
            is_at_other_time: false,
        }
    }

    fn rate_row(&self, name: NameId, mask: WordMask) -> RatedRow {
        if let Some(last) = self.last_row.get()
            && last.name == name
            && last.mask == mask
        {
            return last;
        }
        let is_other_named = self.is_other_named(name, mask);
        let is_about_other = self.context.is_about_other(name, self.column.name);
        let is_suspect = is_about_other
            || match self.column.kind {
                Kind::Samples => true,
                Kind::Cells => is_other_named || name != NameId::EMPTY,
                _ => false,
            };
        let is_ruled_out = is_suspect && self.is_ruled_out(name);
        let is_other_named = is_other_named || (is_ruled_out && !is_about_other);
        let rated = RatedRow { name, mask, is_other_named, is_about_other, is_ruled_out };
        self.last_row.set(Some(rated));
        rated
    }

    /// Whether the sentence is about another series, row, column or line.
    fn is_other_named(&self, row: NameId, row_mask: WordMask) -> bool {
        let of_row = row_mask & self.context.own_words;
        let of_column = self.context.own_mask(self.column.name);
        let fits_better = |sibling: &WordMask| match self.column.kind {
            Kind::Samples => has_more(*sibling, of_column),
            // One shared word can be chance. So another line fits better only if it shares at least
            // two words with the clause, and this line shares none.
            Kind::Text => of_row | of_column == 0 && sibling.count_ones() > 1,
            _ => has_more(*sibling, of_row),
        };
        self.is_other_column_named
            || self.is_total_of_named_row()
            || (self.column.kind != Kind::Text && self.is_renumbered(row))
            || self.siblings.iter().any(fits_better)
    }

    /// Whether it is the total of a table, and the sentence is about one of the rows.
    fn is_total_of_named_row(&self) -> bool {
        let Self { context, column, .. } = self;
        let counts = context
            .index
            .columns
            .iter()
            .filter(|other| other.kind == Kind::Cells && other.values.len() > 1);
        let rows = counts.flat_map(|other| &other.values).map(|cell| cell.row);
        column.kind == Kind::Total
            && context.wanted.wording.word_before != "of"
            && context.spelling().rules_out(NameId::EMPTY, &context.spelling().list_masks(rows))
    }

    /// Whether the sentence says `db-3` or `p95`, and the value is of `db-1` or `p99`. The query
    /// counts only for the stems that the row and the column lack.
    fn is_renumbered(&self, row: NameId) -> bool {
        let own = self.context.stems(row).merge(self.context.stems(self.column.name));
        let of_query = self.context.stems(self.context.index.query).without(own);
        own.is_renumbered() || of_query.is_renumbered()
    }

    /// Whether the sentence spells out another series, row or percentile that the evidence has.
    fn is_ruled_out(&self, row: NameId) -> bool {
        let Self { context, column, .. } = self;
        if column.kind == Kind::Samples {
            return context.rules_out_series(column);
        }
        let is_other_percentile =
            self.is_other_column_named && context.stems(column.name).is_renumbered();
        let list = || context.spelling().list_masks(column.values.iter().map(|value| value.row));
        is_other_percentile
            || context.spelling().rules_out(row, self.spelled_rows.get_or_init(list))
    }

    fn has_same_unit(&self) -> bool {
        match self.context.wanted.quantity.unit.dimension {
            Dimension::Plain => {
                matches!(self.column.unit.dimension, Dimension::Plain | Dimension::Count)
            }
            _ => !self.conversion.is_guess,
        }
    }

    /// Whether it is a named quantity of another kind, beside values that do have the stated unit.
    fn has_wrong_unit(&self) -> bool {
        !self.conversion.is_likely
            && matches!(self.column.kind, Kind::Cells | Kind::Text)
            && self.column.name != NameId::EMPTY
            && self.context.measures_same_dimension()
    }

    fn is_cited(&self, value: Value) -> bool {
        let SearchContext { index, lines, pins, .. } = self.context;
        let is_pinned = |pin: &&Pin| {
            let secs = value.at.map(|at| at.secs().rem_euclid(SECS_PER_DAY));
            (pin.secs.is_none() || pin.secs == secs)
                && pin.matches([value.row, self.column.name].map(|name| index.names.text(name)))
        };
        lines.contains(&value.line) || pins.iter().any(is_pinned)
    }

    fn is_prominent(&self, value: Value) -> bool {
        let Column { name, kind, values, lowest, highest, .. } = self.column;
        let is_extreme = value.value.abs() == *lowest || value.value.abs() == *highest;
        match kind {
            Kind::Samples => is_extreme || values.last().is_some_and(|last| last.at == value.at),
            Kind::Cells => is_extreme,
            Kind::Text => is_extreme && *name != NameId::EMPTY && values.len() > 1,
            Kind::Total => true,
            Kind::Parameter | Kind::Size | Kind::Window | Kind::Elapsed => false,
        }
    }

    /// In a comparison with the episodes, each number of `3 of 9` has its own column. `None` leaves
    /// the value to the usual check.
    fn check_episode_count(&self) -> Option<Doubt> {
        let Measurement { quantity, wording, .. } = self.context.wanted;
        let is_count = matches!(quantity.unit.dimension, Dimension::Plain | Dimension::Count);
        if !self.context.index.is_tally || self.column.kind != Kind::Cells || !is_count {
            return None;
        }
        let column = self.context.index.names.text(self.column.name);
        if wording.word_after != "of" {
            return (wording.word_before == "of" && column == "episodes").then_some(Doubt::None);
        }
        let is_mentioned =
            |phrase: &str| wording.clauses.first().is_some_and(|near| near.contains(phrase));
        match column.strip_suffix("_in") {
            Some(side @ ("raised" | "lowered")) if is_mentioned(&format!("not {side}")) => {
                Some(Doubt::Unproven)
            }
            // A sentence need not name the only series.
            Some("raised" | "lowered") => (self.column.values.len() == 1).then_some(Doubt::None),
            Some(other) => (!is_mentioned(&other.replace('_', " "))).then_some(Doubt::Unproven),
            None => Some(Doubt::Contradicted),
        }
    }

    /// Doubts the values that nearly any evidence has, such as its step, its number of rows or a
    /// single digit, unless the sentence shows that they are meant.
    fn check_meaning(&self, candidate: &Candidate<'_>) -> Doubt {
        let wanted @ Measurement { quantity, wording, .. } = self.context.wanted;
        let is_digit = !wanted.has_several_digits()
            && quantity.multiple == 1.0
            && quantity.unit == Unit::PLAIN;
        match self.column.kind {
            Kind::Parameter | Kind::Window
                if wording.bound.is_none() && !wording.says(&QUERY_WORDS) =>
            {
                Doubt::Unproven
            }
            // A sample is a level, and not the size of a change.
            Kind::Samples if wording.is_change() => Doubt::Unproven,
            _ if candidate.is_cited || candidate.is_at_own_time => Doubt::None,
            Kind::Size if self.context.own_mask(self.column.name) == 0 => Doubt::Uncited,
            _ if is_digit && candidate.own_words == 0 => Doubt::Uncited,
            _ => Doubt::None,
        }
    }
}
