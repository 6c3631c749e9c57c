//! Sets of documents, and their weighted shares of the selection and of the baseline.
//!
//! Documents are known by number: those of the selection come first, and then those of the baseline.
//! A document's share of its side is its weight divided by the side's total weight. Unequal weights
//! make a sample less precise, so tests use Kish's effective size, 1 / Σ share², instead of the
//! number of documents.
//!
//! For example, documents with the weights 1, 1 and 2 have the shares 0.25, 0.25 and 0.5, and an
//! effective size of 1 / 0.375 = 2.67.

use super::Document;

/// One value for each side of a comparison.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sides<T> {
    pub selection: T,
    pub baseline: T,
}

/// The numbers of some documents, in ascending order.
#[derive(Clone, Debug, Default)]
pub(super) struct Members(Vec<usize>);

impl Members {
    /// Documents must be added in order, but may repeat.
    pub fn add(&mut self, document: usize) {
        if self.0.last() != Some(&document) {
            self.0.push(document);
        }
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn count_common(&self, other: &Self) -> usize {
        let (few, many) = if self.len() < other.len() { (self, other) } else { (other, self) };
        few.0.iter().filter(|document| many.0.binary_search(document).is_ok()).count()
    }

    pub(crate) fn count_either(&self, other: &Self) -> usize {
        self.len() + other.len() - self.count_common(other)
    }
}

/// All documents of both sides.
pub(super) struct Population {
    /// Each document's share of its side, by number.
    shares: Vec<f64>,
    /// The number of the baseline's first document.
    baseline_start: usize,
    /// The sizes of unweighted samples that would be as precise as each side.
    pub effective_sizes: Sides<f64>,
}

impl Population {
    pub fn new(selection: &[Document], baseline: &[Document]) -> Self {
        let selection = list_shares(selection);
        let baseline = list_shares(baseline);
        Self {
            baseline_start: selection.len(),
            effective_sizes: Sides {
                selection: find_effective_size(&selection),
                baseline: find_effective_size(&baseline),
            },
            shares: [selection, baseline].concat(),
        }
    }

    /// The share of each side that is among the members, from 0 to 1.
    pub fn measure(&self, members: &Members) -> Sides<f64> {
        let Sides { selection, baseline } = self.split(members);
        Sides { selection: self.add_shares(selection), baseline: self.add_shares(baseline) }
    }

    pub(crate) fn keep_selected(&self, members: &Members) -> Members {
        Members(self.split(members).selection.to_vec())
    }

    fn split<'a>(&self, members: &'a Members) -> Sides<&'a [usize]> {
        let selected = members.0.partition_point(|document| *document < self.baseline_start);
        let (selection, baseline) = members.0.split_at(selected);
        Sides { selection, baseline }
    }

    fn add_shares(&self, documents: &[usize]) -> f64 {
        let shares = documents.iter().filter_map(|document| self.shares.get(*document));
        // `sum` would give -0 for no documents, and rounding may carry the total above 1.
        shares.fold(0.0, |sum: f64, share| sum + share).min(1.0)
    }
}

fn list_shares(documents: &[Document]) -> Vec<f64> {
    let total: f64 = documents.iter().map(|document| document.weight).sum();
    documents.iter().map(|document| document.weight / total).collect()
}

fn find_effective_size(shares: &[f64]) -> f64 {
    1.0 / shares.iter().map(|share| share * share).sum::<f64>()
}
