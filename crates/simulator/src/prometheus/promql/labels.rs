//! Sets of labels. A query numbers each set once, so that its steps compare numbers instead of text.

use std::borrow::Cow;
use std::collections::{HashMap, HashSet};
use std::hash::{BuildHasherDefault, Hash, Hasher};
use std::rc::Rc;
use std::sync::Arc;

use promql_parser::label::METRIC_NAME;
use promql_parser::parser::LabelModifier;

use crate::prometheus::budget::Budget;
use crate::prometheus::error::Result;
use crate::store::{Label, Labels};

/// About what an entry costs in a hash table that has just doubled.
pub(crate) const ENTRY_BYTES: usize = 48;

/// The labels of a stored series are borrowed, and those that a query derives are owned.
pub type LabelSet<'store> = Rc<Cow<'store, [Label]>>;

/// Adds or replaces a label, or removes it if the value is empty.
pub fn set(labels: &mut Labels, name: &str, value: &str) {
    labels.retain(|(own, _)| **own != *name);
    if !value.is_empty() {
        let position = labels.partition_point(|(own, _)| **own < *name);
        labels.insert(position, (name.into(), value.into()));
    }
}

pub fn keep(labels: &[Label], is_kept: impl Fn(&str) -> bool) -> Labels {
    let mut kept: Labels = labels.iter().filter(|(name, _)| is_kept(name)).cloned().collect();
    kept.shrink_to_fit();
    kept
}

pub(crate) fn drop_name(labels: &[Label]) -> Labels {
    keep(labels, |name| name != METRIC_NAME)
}

/// The labels that decide a series' group, under `by` or `on`, or under `without` or `ignoring`.
pub(crate) fn keep_grouping(labels: &[Label], grouping: &LabelModifier) -> Labels {
    let is_listed = |name: &str| grouping.labels().labels.iter().any(|listed| listed == name);
    match grouping {
        LabelModifier::Include(_) => keep(labels, is_listed),
        LabelModifier::Exclude(_) => keep(labels, |name| name != METRIC_NAME && !is_listed(name)),
    }
}

pub(crate) fn is_label_name(name: &str) -> bool {
    name.starts_with(|first: char| !first.is_ascii_digit())
        && name.chars().all(|next| next.is_ascii_alphanumeric() || next == '_')
}

/// Within one query, equal sets of labels have the same ID.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct LabelsId(usize);

impl LabelsId {
    pub const EMPTY: Self = Self(0);
}

pub struct LabelSets<'store> {
    sets: Vec<LabelSet<'store>>,
    ids: HashMap<LabelSet<'store>, LabelsId>,
    budget: &'store Budget,
}

impl<'store> LabelSets<'store> {
    pub fn new(budget: &'store Budget) -> Self {
        let empty = LabelSet::default();
        Self { sets: vec![empty.clone()], ids: HashMap::from([(empty, LabelsId::EMPTY)]), budget }
    }

    #[expect(clippy::indexing_slicing, reason = "`intern` makes every ID, and no set is removed")]
    pub fn get(&self, id: LabelsId) -> &LabelSet<'store> {
        &self.sets[id.0]
    }

    pub fn intern(&mut self, labels: impl Into<Cow<'store, [Label]>>) -> Result<LabelsId> {
        let labels = Rc::new(labels.into());
        let next = LabelsId(self.sets.len());
        let id = *self.ids.entry(labels.clone()).or_insert(next);
        if id == next {
            let owned_bytes = match &*labels {
                Cow::Borrowed(_) => 0,
                Cow::Owned(labels) => measure(labels),
            };
            self.sets.push(labels);
            self.budget.hold(2 * ENTRY_BYTES + owned_bytes)?;
        }
        Ok(id)
    }
}

/// The memory of derived labels, without the texts that they share with other series.
fn measure(labels: &Labels) -> usize {
    let texts = labels.iter().flat_map(|(name, value)| [name, value]);
    let unshared = texts.filter(|text| Arc::strong_count(text) == 1);
    labels.capacity() * size_of::<Label>() + unshared.map(|text| text.len()).sum::<usize>()
}

/// The labels that one node has derived from each of its inputs.
pub struct Derived<Input = LabelsId>(IdMap<Input, LabelsId>);

impl<Input> Default for Derived<Input> {
    fn default() -> Self {
        Self(IdMap::default())
    }
}

impl<Input: Eq + Hash> Derived<Input> {
    /// Calls `derive` only for an input that is new.
    pub fn find_or_try(
        &mut self,
        input: Input,
        sets: &mut LabelSets<'_>,
        derive: impl FnOnce(&LabelSets<'_>) -> Result<Labels>,
    ) -> Result<LabelsId> {
        if let Some(known) = self.0.get(&input) {
            return Ok(*known);
        }
        sets.budget.hold(ENTRY_BYTES)?;
        let output = sets.intern(derive(sets)?)?;
        self.0.insert(input, output);
        Ok(output)
    }
}

impl Derived {
    /// The usual case of [`find_or_try`](Self::find_or_try): one set of labels gives another.
    pub fn find(
        &mut self,
        input: LabelsId,
        sets: &mut LabelSets<'_>,
        derive: impl FnOnce(&[Label]) -> Labels,
    ) -> Result<LabelsId> {
        self.find_or_try(input, sets, |sets| Ok(derive(sets.get(input))))
    }
}

pub type IdMap<Key, Value> = HashMap<Key, Value, BuildHasherDefault<IdHasher>>;
pub type IdSet<Key> = HashSet<Key, BuildHasherDefault<IdHasher>>;

/// Every sample is looked up by its ID, and the default hash would take longer than computing the
/// sample. This one is a single multiplication, and keeps consecutive IDs close in memory.
#[derive(Default)]
pub struct IdHasher(u64);

impl Hasher for IdHasher {
    fn write(&mut self, bytes: &[u8]) {
        bytes.iter().for_each(|byte| self.write_u64((*byte).into()));
    }

    fn write_usize(&mut self, number: usize) {
        self.write_u64(number as u64);
    }

    fn write_u64(&mut self, number: u64) {
        /// 2^64 divided by the golden ratio, which spreads consecutive numbers evenly.
        const MULTIPLIER: u64 = 0x9e37_79b9_7f4a_7c15;
        /// So many IDs get adjacent places in a table.
        const RUN: u64 = 8;
        let product = (self.0 ^ (number / RUN)).wrapping_mul(MULTIPLIER);
        let place_in_run = number % RUN;
        // A table finds the place by the lowest bits, and tells neighbours apart by the highest.
        self.0 = product ^ (product >> 32) ^ place_in_run ^ place_in_run.reverse_bits();
    }

    fn finish(&self) -> u64 {
        self.0
    }
}
