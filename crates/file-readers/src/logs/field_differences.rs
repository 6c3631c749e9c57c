//! Finds the field values that set some documents, the selection, apart from others, the baseline.
//!
//! The selection may be a time window and the baseline an earlier one, or the selection may be
//! some lines and the baseline all others.
//!
//! 1. `candidates` lists the values and numeric ranges that are worth comparing, with the share of
//!    each side that has them, and a score.
//! 2. A candidate is kept if it is clearly more common in the selection, and a G-test says that
//!    this is more than chance.
//! 3. From the highest score down, each candidate starts a difference, or joins an earlier one that
//!    has nearly the same documents.
//!
//! For example, each side has 100 documents. `region` is `eu` in 60 of the selection and 20 of the
//! baseline, and `us` in the rest, so there are two candidates. `us` is not more common in the
//! selection. `eu` is three times as common, and its G of 34.5 exceeds the 10.83 + 2 ln 2 = 12.2 that
//! two candidates need. It is the only difference.

mod candidates;
mod document;
mod members;

pub use document::Document;

use crate::logs::significance::{SIGNIFICANT, compare_shares};
use candidates::Candidate;
use members::{Population, Sides};
use serde::Serialize;
use service_types::explore::{self, Filter};

/// Keeps the list short enough to read.
const MAX_DIFFERENCES: usize = 20;
/// Keeps a field with many values from filling the list.
const MAX_VALUES_PER_FIELD: usize = 3;
/// Keeps a difference to a few rows. It limits equivalent and shared values separately.
const MAX_RELATED: usize = 6;
/// How many times as common a value must be in the selection. In large samples, even a difference
/// that is too small to matter passes the G-test.
const MIN_RATIO: f64 = 1.5;
/// Two values are equivalent if this share of the documents that have either have both. It is below
/// 1 so that a few documents that lack one field do not split a difference in two.
const MIN_OVERLAP: f64 = 0.9;
/// A value is shared if this share of a difference's selected documents have it, which allows for a
/// few unrelated documents among them.
const MIN_SHARED: f64 = 0.95;
/// A value that most of the baseline has as well does not help to locate a difference.
const MAX_SHARED_BASELINE_SHARE: f64 = 0.5;

/// What a field's value must be.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Condition {
    Equals(String),
    AtLeast(f64),
    Below(f64),
}

/// A field's value or range, and how common it is.
#[derive(Clone, Debug, Serialize)]
pub struct FieldValue {
    pub field: String,
    #[serde(flatten)]
    pub condition: Condition,
    /// The weighted share of the selection that has it, from 0 to 1.
    pub selection_share: f64,
    pub baseline_share: f64,
}

impl FieldValue {
    /// Selects the entries that have this value in a field of their own.
    pub fn to_filter(&self) -> Filter {
        let (condition, value) = match &self.condition {
            Condition::Equals(text) => (explore::Condition::Equals, text.clone()),
            Condition::AtLeast(bound) => (explore::Condition::AtLeast, bound.to_string()),
            Condition::Below(bound) => (explore::Condition::Below, bound.to_string()),
        };
        Filter::new(&self.field, condition, &value)
    }
}

/// A value that is significantly more common in the selection.
#[derive(Clone, Debug, Serialize)]
pub struct Difference {
    #[serde(flatten)]
    pub value: FieldValue,
    /// Values that occur in nearly the same documents, and so are not listed on their own.
    pub equivalent: Vec<FieldValue>,
    /// Values that nearly all selected documents with this value have, but most others lack. They
    /// tell where the difference is, such as in one tenant.
    pub shared: Vec<FieldValue>,
}

/// Returns up to 20 values that are more common in `selection`, with the largest difference first.
///
/// Name in `ignored` the fields that define the selection, since they differ by definition. To find
/// what became less common, swap the two sets.
pub fn find_differences(
    selection: &[Document],
    baseline: &[Document],
    ignored: &[&str],
) -> Vec<Difference> {
    if selection.is_empty() || baseline.is_empty() {
        return Vec::new();
    }
    let population = Population::new(selection, baseline);
    let candidates = candidates::list(selection, baseline, ignored, &population);
    let groups = group_equivalent(rank(&candidates, &population));
    groups.iter().map(|group| group.to_difference(&candidates, &population)).collect()
}

/// Keeps the significant candidates, with the highest score first.
fn rank<'a>(candidates: &'a [Candidate], population: &Population) -> Vec<&'a Candidate> {
    let required_g = find_required_g(candidates.len());
    let is_significant = |candidate: &&Candidate| {
        let value = &candidate.value;
        value.selection_share >= MIN_RATIO * value.baseline_share
            && compute_g(value, population) >= required_g
    };
    let mut ranked: Vec<_> = candidates.iter().filter(is_significant).collect();
    ranked.sort_by(|first, second| second.score.total_cmp(&first.score));
    ranked
}

fn compute_g(value: &FieldValue, population: &Population) -> f64 {
    let Sides { selection, baseline } = population.effective_sizes;
    compare_shares([value.selection_share, value.baseline_share], [selection, baseline])
}

/// The more values are tested, the more of them differ by chance. Chance exceeds a large G about in
/// proportion to e^(-G/2), so adding 2 ln n divides each value's risk by n, as Bonferroni's
/// correction does.
fn find_required_g(tested: usize) -> f64 {
    SIGNIFICANT + 2.0 * (tested as f64).ln()
}

/// Candidates that occur in nearly the same documents.
struct Group<'a> {
    /// The one with the highest score.
    leader: &'a Candidate,
    equivalent: Vec<&'a Candidate>,
}

/// A candidate that would start a group beyond the limits is dropped.
fn group_equivalent(ranked: Vec<&Candidate>) -> Vec<Group<'_>> {
    let mut groups: Vec<Group<'_>> = Vec::new();
    for candidate in ranked {
        if let Some(group) = groups.iter_mut().find(|group| group.is_equivalent_to(candidate)) {
            group.equivalent.push(candidate);
            continue;
        }
        let field = &candidate.value.field;
        let of_field = groups.iter().filter(|group| group.leader.value.field == *field).count();
        if groups.len() < MAX_DIFFERENCES && of_field < MAX_VALUES_PER_FIELD {
            groups.push(Group { leader: candidate, equivalent: Vec::new() });
        }
    }
    groups
}

impl Group<'_> {
    fn is_equivalent_to(&self, candidate: &Candidate) -> bool {
        let with_both = self.leader.members.count_common(&candidate.members);
        let with_either = self.leader.members.count_either(&candidate.members);
        with_both as f64 >= MIN_OVERLAP * with_either as f64
    }

    fn has_field(&self, field: &str) -> bool {
        self.leader.value.field == field
            || self.equivalent.iter().any(|candidate| candidate.value.field == field)
    }

    fn to_difference(&self, candidates: &[Candidate], population: &Population) -> Difference {
        let equivalent = self.equivalent.iter().take(MAX_RELATED);
        Difference {
            value: self.leader.value.clone(),
            equivalent: equivalent.map(|candidate| candidate.value.clone()).collect(),
            shared: self.find_shared(candidates, population),
        }
    }

    /// The values for [`Difference::shared`], with the rarest in the baseline first. They need not be
    /// significant themselves.
    fn find_shared(&self, candidates: &[Candidate], population: &Population) -> Vec<FieldValue> {
        let selected = population.keep_selected(&self.leader.members);
        let mut shared = Vec::new();
        for Candidate { value, members, .. } in candidates {
            if matches!(value.condition, Condition::Equals(_))
                && value.baseline_share <= MAX_SHARED_BASELINE_SHARE
                && !self.has_field(&value.field)
                && selected.count_common(members) as f64 >= MIN_SHARED * selected.len() as f64
            {
                shared.push(value.clone());
            }
        }
        shared.sort_by(|first, second| first.baseline_share.total_cmp(&second.baseline_share));
        shared.truncate(MAX_RELATED);
        shared
    }
}

#[cfg(test)]
mod tests;
