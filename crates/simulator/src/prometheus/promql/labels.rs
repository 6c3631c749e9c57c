//! Sets of labels. A query numbers each set once, so that its steps compare numbers instead of text.

use std::borrow::Cow;
use std::hash::Hash;
use std::mem;
use std::rc::Rc;
use std::sync::Arc;

use promql_parser::label::METRIC_NAME;
use promql_parser::parser::LabelModifier;
use rustc_hash::FxHashMap;

use crate::prometheus::budget::Budget;
use crate::prometheus::error::Result;
use crate::prometheus::storage::{Series, Storage};
use crate::store::{Label, Labels, read_label};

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
    let kept = labels.iter().filter(|(name, _)| is_kept(name));
    let mut exact = Labels::with_capacity(kept.clone().count());
    exact.extend(kept.cloned());
    exact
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
    derived: FxHashMap<LabelSet<'store>, LabelsId>,
    /// By the position of a series. No two have the same labels, so these need no hashing.
    stored: FxHashMap<usize, LabelsId>,
    /// Each of `sets` without the metric's name, once a node has needed it. Most nodes do.
    unnamed: Vec<Option<LabelsId>>,
    storage: Storage<'store>,
    budget: &'store Budget,
}

impl<'store> LabelSets<'store> {
    pub fn new(storage: Storage<'store>, budget: &'store Budget) -> Self {
        let empty = LabelSet::default();
        Self {
            sets: vec![empty.clone()],
            derived: FxHashMap::from_iter([(empty, LabelsId::EMPTY)]),
            stored: FxHashMap::default(),
            unnamed: vec![None],
            storage,
            budget,
        }
    }

    #[expect(clippy::indexing_slicing, reason = "`add` makes every ID, and no set is removed")]
    pub fn get(&self, id: LabelsId) -> &LabelSet<'store> {
        &self.sets[id.0]
    }

    pub fn intern(&mut self, labels: Labels) -> Result<LabelsId> {
        let labels: LabelSet<'store> = Rc::new(Cow::Owned(labels));
        let next = LabelsId(self.sets.len());
        let id = *self.derived.entry(labels.clone()).or_insert(next);
        if id != next {
            return Ok(id);
        }
        // A function such as `label_replace` can yield the labels of a stored series.
        let Some(series) = self.storage.find(&labels) else { return self.add(labels) };
        let id = self.intern_stored(series)?;
        self.derived.insert(labels, id);
        Ok(id)
    }

    pub(crate) fn intern_stored(&mut self, series: Series<'store>) -> Result<LabelsId> {
        let next = LabelsId(self.sets.len());
        let id = *self.stored.entry(series.position).or_insert(next);
        if id == next { self.add(Rc::new(Cow::Borrowed(series.labels))) } else { Ok(id) }
    }

    fn add(&mut self, labels: LabelSet<'store>) -> Result<LabelsId> {
        let owned_bytes = match &*labels {
            Cow::Borrowed(_) => 0,
            Cow::Owned(labels) => measure(labels),
        };
        self.budget.hold(2 * ENTRY_BYTES + size_of::<Option<LabelsId>>() + owned_bytes)?;
        let id = LabelsId(self.sets.len());
        self.sets.push(labels);
        self.unnamed.push(None);
        Ok(id)
    }

    #[expect(clippy::indexing_slicing, reason = "`unnamed` has an entry for every set")]
    pub(crate) fn drop_name(&mut self, id: LabelsId) -> Result<LabelsId> {
        if let Some(known) = self.unnamed[id.0] {
            return Ok(known);
        }
        let is_named = !read_label(self.get(id), METRIC_NAME).is_empty();
        let unnamed = if is_named { self.intern(drop_name(self.get(id)))? } else { id };
        self.unnamed[id.0] = Some(unnamed);
        Ok(unnamed)
    }
}

/// The memory of derived labels, without the texts that they share with other series.
fn measure(labels: &Labels) -> usize {
    let texts = labels.iter().flat_map(|(name, value)| [name, value]);
    let unshared = texts.filter(|text| Arc::strong_count(text) == 1);
    labels.capacity() * size_of::<Label>() + unshared.map(|text| text.len()).sum::<usize>()
}

/// The labels that one node has derived from each of its inputs.
pub struct Derived<Input = LabelsId> {
    /// In the order in which the inputs first appeared.
    entries: Vec<(Input, LabelsId)>,
    positions: FxHashMap<Input, usize>,
    /// The entry after the last one used. Most steps have their series in the same order, so trying
    /// it first saves nearly all hashing.
    next: usize,
}

impl<Input> Default for Derived<Input> {
    fn default() -> Self {
        Self { entries: Vec::new(), positions: FxHashMap::default(), next: 0 }
    }
}

impl<Input: Copy + Eq + Hash> Derived<Input> {
    /// Calls `derive` only for an input that is new.
    pub fn find_or_try(
        &mut self,
        input: Input,
        sets: &mut LabelSets<'_>,
        derive: impl FnOnce(&LabelSets<'_>) -> Result<Labels>,
    ) -> Result<LabelsId> {
        if self.entries.get(self.next).is_none_or(|(expected, _)| *expected != input) {
            self.next = *self.positions.entry(input).or_insert(self.entries.len());
        }
        let known = self.entries.get(self.next);
        self.next += 1;
        if let Some((_, output)) = known {
            return Ok(*output);
        }
        sets.budget.hold(ENTRY_BYTES + size_of::<(Input, LabelsId)>())?;
        let output = sets.intern(derive(sets)?)?;
        self.entries.push((input, output));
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

/// Has a flag for each ID up to the highest, since a query numbers its sets without gaps.
#[derive(Default)]
pub struct IdSet(Vec<bool>);

impl IdSet {
    /// Returns whether the ID is new.
    pub fn insert(&mut self, id: LabelsId) -> bool {
        if id.0 >= self.0.len() {
            self.0.resize(2 * id.0 + 1, false);
        }
        self.0.get_mut(id.0).is_some_and(|is_member| !mem::replace(is_member, true))
    }

    pub fn contains(&self, id: LabelsId) -> bool {
        self.0.get(id.0) == Some(&true)
    }
}
