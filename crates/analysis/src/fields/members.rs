//! Sets of documents. The selection is numbered first, and then the baseline.

use super::Document;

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

    pub fn count_either(&self, other: &Self) -> usize {
        self.len() + other.len() - self.count_common(other)
    }
}

pub(super) struct Population {
    /// Each document's share of its set.
    shares: Vec<f64>,
    selected: usize,
    /// The sizes of unweighted samples that would be as precise as the selection and the baseline.
    pub effective_sizes: [f64; 2],
}

impl Population {
    pub fn new(selection: &[Document], baseline: &[Document]) -> Self {
        let shares = [selection, baseline].map(|documents| {
            let total: f64 = documents.iter().map(|document| document.weight).sum();
            documents.iter().map(|document| document.weight / total).collect::<Vec<_>>()
        });
        let effective_sizes =
            shares.each_ref().map(|shares| 1.0 / shares.iter().map(|it| it * it).sum::<f64>());
        Self { shares: shares.concat(), selected: selection.len(), effective_sizes }
    }

    /// The shares of the selection and of the baseline that are members.
    pub fn measure(&self, members: &Members) -> [f64; 2] {
        let (selection, baseline) = self.split(members);
        [selection, baseline].map(|documents| {
            let shares = documents.iter().filter_map(|document| self.shares.get(*document));
            shares.fold(0.0, |sum: f64, share| sum + share).min(1.0)
        })
    }

    pub fn keep_selected(&self, members: &Members) -> Members {
        Members(self.split(members).0.to_vec())
    }

    fn split<'a>(&self, members: &'a Members) -> (&'a [usize], &'a [usize]) {
        members.0.split_at(members.0.partition_point(|document| *document < self.selected))
    }
}
