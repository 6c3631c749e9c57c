//! Pages of a list whose newest item comes first.

use serde::{Deserialize, Serialize};
use std::ops::Range;

/// The page that a reader asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PageRequest {
    number: usize,
    size: usize,
    /// The list's length when the page was first shown.
    initial_total: Option<usize>,
}

impl PageRequest {
    /// The whole list on one page.
    pub const ALL: Self = Self { number: 1, size: usize::MAX, initial_total: None };

    /// Pages count from 1. A number out of range selects the nearest page.
    pub fn new(number: usize, size: usize) -> Self {
        Self { number, size: size.max(1), initial_total: None }
    }

    /// Locates the page in a list of `total` items.
    pub fn locate(self, total: usize) -> Paging {
        let added = self.initial_total.map_or(0, |initial| total.saturating_sub(initial));
        let number = self.number.min((total - added).div_ceil(self.size)).max(1);
        let start = if number == 1 { 0 } else { (number - 1) * self.size + added };
        let end = number.saturating_mul(self.size).saturating_add(added).min(total);
        Paging { number, size: self.size, total, range: start..end }
    }
}

/// A page's position in its list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Paging {
    /// Counts from 1.
    pub number: usize,
    /// Items in the whole list.
    pub total: usize,
    /// Indexes of the page's items.
    pub range: Range<usize>,
    size: usize,
}

impl Paging {
    /// Takes this page's items from the whole list.
    pub fn select<I: IntoIterator>(&self, items: I) -> impl Iterator<Item = I::Item> + use<I> {
        items.into_iter().skip(self.range.start).take(self.range.len())
    }

    /// Requests this page for live updates. New items extend the first page, so none pushes out an item that is being edited.
    pub fn pin(&self) -> PageRequest {
        PageRequest { number: self.number, size: self.size, initial_total: Some(self.total) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_out_of_range_selects_the_nearest_page() {
        let ranges =
            [0, 1, 2, 3, usize::MAX].map(|number| PageRequest::new(number, 10).locate(25).range);
        assert_eq!(ranges, [0..10, 0..10, 10..20, 20..25, 20..25]);
        assert_eq!(PageRequest::new(2, 10).locate(0).range, 0..0);
    }

    #[test]
    fn a_pinned_page_keeps_its_items_when_the_list_grows() {
        let ranges =
            [1, 2].map(|number| PageRequest::new(number, 10).locate(25).pin().locate(28).range);
        assert_eq!(ranges, [0..13, 13..23]);
    }
}
