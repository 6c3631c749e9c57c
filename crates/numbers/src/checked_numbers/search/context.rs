//! One measurement and one piece of evidence: which words they share, and which values to try.
//!
//! A scope compares the sentence with each name of the index once, and keeps the results as masks
//! with a bit for each word. For example, `web-2 had 41` has the words `web2` and `web`. The series
//! of `web-1` shares only `web`, and that of `web-2` has both, so a value of `web-1` is probably
//! not meant.

use super::candidate::Candidate;
use super::conversion::Conversion;
use super::rater::Rater;
use super::spelling::Spelling;
use super::statistics::{self, Statistic};
use crate::checked_numbers::index::{Column, Index, Kind, NameId, Stems, Value, WordMask};
use crate::checked_numbers::subject::Mention;
use analysis::framework::series_citations::Pin;
use claims::measurement::Measurement;
use claims::tokens::SECS_PER_DAY;
use claims::unit::{Dimension, Unit};
use ledger::id::EvidenceId;
use std::cell::{LazyCell, OnceCell};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::rc::Rc;

/// Each row is compared with this many ways in which its siblings are named, which bounds the work.
const MAX_MASKS: usize = 200;

pub(super) struct SearchContext<'a> {
    pub wanted: &'a Measurement,
    pub index: &'a Index,
    /// For each name, the words of the sentence that it has.
    masks: Vec<WordMask>,
    /// For each name, unless the number's clause has no numbered words.
    stems: Vec<Stems>,
    /// The words that only the query has.
    pub query_words: WordMask,
    /// The words of the measurement's own clause.
    pub own_words: WordMask,
    /// The distinct [own masks](Self::own_mask) of the series.
    pub series_masks: BTreeSet<WordMask>,
    /// The own masks of the columns of tables, with their dimensions.
    column_masks: BTreeSet<(Dimension, WordMask)>,
    /// The lines of this evidence that the text cites.
    pub lines: BTreeSet<u32>,
    pub pins: Vec<&'a Pin>,
    /// The statistics that the sentence has a word for.
    pub statistics: Vec<Statistic>,
    /// The subjects that the sentence names, from all of the cited evidence.
    mentions: Rc<Vec<Mention>>,
    /// The dimensions of the measured values.
    dimensions: BTreeSet<Dimension>,
    /// The unit conversion for each column.
    conversions: OnceCell<Vec<Conversion>>,
    spelling: OnceCell<Spelling>,
    /// The masks of `spelling` for each series.
    spelled_series: OnceCell<BTreeSet<u64>>,
    /// The extreme magnitudes of the series that have the same own mask.
    series_extremes: OnceCell<BTreeMap<WordMask, Extremes>>,
}

/// What is known about a candidate before it is rated.
pub(super) struct Unrated<'a> {
    pub column: &'a Column,
    /// `None` for a statistic.
    pub stored: Option<&'a Value>,
    pub factor: f64,
    /// The value times `factor`, which is in the measurement's unit.
    pub converted: f64,
}

/// Some values of a column, of which the sentence may state a statistic or an extreme.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Subset {
    /// The own mask of their rows, or 0 for all rows.
    pub words: WordMask,
    /// Whether they are limited to the sentence's period.
    pub is_in_period: bool,
}

#[derive(Clone, Copy)]
pub(super) struct Extremes {
    pub lowest: f64,
    pub highest: f64,
}

impl Extremes {
    pub fn include(&mut self, other: Self) {
        self.lowest = self.lowest.min(other.lowest);
        self.highest = self.highest.max(other.highest);
    }
}

impl<'a> SearchContext<'a> {
    pub fn new(
        wanted: &'a Measurement,
        index: &'a Index,
        lines: &[(EvidenceId, u32)],
        pins: &'a [Pin],
        mentions: Rc<Vec<Mention>>,
    ) -> Self {
        let masks = index.names.match_words(&wanted.wording.words);
        let query = index.query.position();
        let others = masks.iter().enumerate().filter(|(name, _)| *name != query);
        let outside_query = others.fold(0, |all, (_, mask)| all | mask);
        let lines = lines.iter().filter(|(id, _)| *id == index.evidence);
        let measured = index.columns.iter().filter(|column| column.kind.is_measured());
        let mut context = Self {
            wanted,
            index,
            query_words: masks.get(query).map_or(0, |mask| mask & !outside_query),
            masks,
            own_words: (0..wanted.wording.own_words).fold(0, |all, bit| all | 1 << bit),
            series_masks: BTreeSet::new(),
            column_masks: BTreeSet::new(),
            stems: index.names.match_stems(wanted.wording.list_own_words()),
            lines: lines.map(|(_, line)| *line).collect(),
            pins: pins.iter().filter(|pin| pin.evidence == index.evidence).collect(),
            statistics: Statistic::list_mentioned(wanted),
            mentions,
            dimensions: measured.map(|column| column.unit.dimension).collect(),
            conversions: OnceCell::new(),
            spelling: OnceCell::new(),
            spelled_series: OnceCell::new(),
            series_extremes: OnceCell::new(),
        };
        context.series_masks =
            context.list_own_masks(context.list_series().map(|column| column.name));
        let cells =
            index.columns.iter().filter(|column| column.kind == Kind::Cells).take(MAX_MASKS);
        context.column_masks =
            cells.map(|column| (column.unit.dimension, context.own_mask(column.name))).collect();
        context
    }

    /// The words of the sentence that a name has.
    pub fn mask(&self, name: NameId) -> WordMask {
        self.masks.get(name.position()).copied().unwrap_or(0)
    }

    /// The words of the measurement's own clause that a name has.
    pub(crate) fn own_mask(&self, name: NameId) -> WordMask {
        self.mask(name) & self.own_words
    }

    pub fn stems(&self, name: NameId) -> Stems {
        self.stems.get(name.position()).copied().unwrap_or_default()
    }

    pub(crate) fn is_in_period(&self, value: &Value) -> bool {
        value.at.is_some_and(|at| self.wanted.is_in_period(at.secs()))
    }

    /// Whether another column of the same dimension has this one's words of the clause, and more.
    pub(crate) fn has_better_column(&self, column: &Column) -> bool {
        let own = self.own_mask(column.name);
        let mut others = self.column_masks.iter();
        others
            .any(|(dimension, other)| *dimension == column.unit.dimension && has_more(*other, own))
    }

    /// Whether a value belongs to another service, broker or host than the sentence names.
    pub(crate) fn is_about_other(&self, row: NameId, column: NameId) -> bool {
        let names = &self.index.names;
        let is_other = |kind: &'static str| {
            let list_subjects =
                |name| names.list_subjects(name).filter(move |subject| subject.kind == kind);
            // The most specific name that has a subject of this kind decides.
            let mut owners = [row, column, self.index.query].into_iter();
            let Some(owner) = owners.find(|name| list_subjects(*name).next().is_some()) else {
                return false;
            };
            let is_met = |mention: &Mention| {
                list_subjects(owner).any(|subject| mention.matches(subject))
                    || names.is_in_line(row, &mention.subject.name)
            };
            !self.mentions.iter().filter(|mention| mention.subject.kind == kind).any(is_met)
        };
        self.mentions.iter().any(|mention| is_other(mention.subject.kind))
    }

    /// Whether a word is a part of the name of a service, broker or host that the sentence names.
    pub fn is_subject(&self, word: &str) -> bool {
        self.mentions.iter().any(|Mention { subject, .. }| {
            format!("{}{}", subject.kind, subject.name.replace('-', "")).contains(word)
        })
    }

    pub fn list_series(&self) -> impl Iterator<Item = &'a Column> + use<'a> {
        self.index.columns.iter().filter(|column| column.kind == Kind::Samples)
    }

    pub fn spelling(&self) -> &Spelling {
        self.spelling.get_or_init(|| {
            let names = self.index.names.list_ids().filter(|name| self.own_mask(*name) != 0);
            Spelling::read(&self.wanted.wording, self.index, names)
        })
    }

    /// Whether the sentence spells out the name of another series instead.
    pub(crate) fn rules_out_series(&self, series: &Column) -> bool {
        let list = || self.spelling().list_masks(self.list_series().map(|column| column.name));
        self.spelling().rules_out(series.name, self.spelled_series.get_or_init(list))
    }

    /// The lowest and highest magnitudes of all the series that the sentence names like this one.
    pub(crate) fn find_extremes_of_peers(&self, series: &Column) -> Option<Extremes> {
        let extremes = self.series_extremes.get_or_init(|| {
            let mut extremes = BTreeMap::new();
            for &Column { name, lowest, highest, .. } in self.list_series() {
                let own = Extremes { lowest, highest };
                extremes.entry(self.own_mask(name)).or_insert(own).include(own);
            }
            extremes
        });
        extremes.get(&self.own_mask(series.name)).copied()
    }

    /// Whether the evidence has values in a unit of the measurement's kind.
    pub(crate) fn measures_same_dimension(&self) -> bool {
        self.dimensions.contains(&self.wanted.quantity.unit.dimension)
    }

    pub(crate) fn list_own_masks(&self, names: impl Iterator<Item = NameId>) -> BTreeSet<WordMask> {
        let mut masks = BTreeSet::new();
        for name in names {
            if masks.len() < MAX_MASKS {
                masks.insert(self.own_mask(name));
            }
        }
        masks
    }

    /// Visits the values and statistics whose magnitude, in the measurement's unit, is in `range`.
    pub fn visit(&self, range: &Range<f64>, visit: &mut dyn FnMut(Candidate<'a>)) {
        self.visit_unrated(range, &mut |_, rate| visit(rate()));
    }

    /// Like [`Self::visit`], but gives each converted value with a function that rates it, which is
    /// the slow part.
    pub(crate) fn visit_unrated(
        &self,
        range: &Range<f64>,
        visit: &mut impl FnMut(Unrated<'a>, &dyn Fn() -> Candidate<'a>),
    ) {
        let columns = &self.index.columns;
        let convert = || columns.iter().map(|column| Conversion::find(self, column)).collect();
        for (column, conversion) in columns.iter().zip(self.conversions.get_or_init(convert)) {
            if conversion.factors.is_empty() || !self.may_state(column.kind) {
                continue;
            }
            let rater = LazyCell::new(|| Rater::new(self, column, conversion));
            let derived = statistics::list(self, column);
            for &factor in &conversion.factors {
                let is_in_range = |value: f64| range.contains(&(value * factor).abs());
                let describe = |value: f64, stored: Option<&'a Value>| Unrated {
                    column,
                    stored,
                    factor,
                    converted: value * factor,
                };
                if column.lowest * factor < range.end && column.highest * factor >= range.start {
                    for value in column.values.iter().filter(|value| is_in_range(value.value)) {
                        let unrated = describe(value.value, Some(value));
                        visit(unrated, &|| rater.rate_value(*value, factor));
                    }
                }
                for derived in derived.iter().filter(|derived| is_in_range(derived.value.value)) {
                    let unrated = describe(derived.value.value, None);
                    visit(unrated, &|| rater.rate_derived(derived, factor));
                }
            }
        }
    }

    /// Whether the number may be a value of this kind. Each further kind adds chance matches, so
    /// those that only describe the evidence need a sign in the sentence.
    fn may_state(&self, kind: Kind) -> bool {
        let Measurement { quantity, wording, .. } = self.wanted;
        let is_bare = quantity.unit == Unit::PLAIN;
        match kind {
            Kind::Samples | Kind::Cells | Kind::Text | Kind::Total => true,
            _ if wording.exact_role().is_some() => false,
            Kind::Size => true,
            Kind::Parameter => {
                !is_bare || wording.bound.is_some() || wording.mentions(&["threshold"])
            }
            Kind::Elapsed | Kind::Window => !is_bare,
        }
    }

    /// Whether the time is in the part of the day that the evidence covers. If not, it is probably
    /// in another zone.
    pub fn covers(&self, secs: i64) -> bool {
        let margin = i64::from(self.index.step_secs);
        self.index.covered.is_some_and(|covered| {
            (secs - covered.start.secs() + margin).rem_euclid(SECS_PER_DAY)
                <= covered.secs() + 2 * margin
        })
    }
}

/// Whether a mask has all the words of `other`, and more.
pub(super) fn has_more(mask: WordMask, other: WordMask) -> bool {
    mask != other && mask & other == other
}
