//! Orders elements by value. NaN comes last in both directions.

use std::cmp::Ordering;

use super::node::{Element, Vector};

#[derive(Clone, Copy)]
pub enum Order {
    Ascending,
    Descending,
}

impl Order {
    fn compare(self, one: f64, other: f64) -> Ordering {
        match (one.partial_cmp(&other), self) {
            (Some(ordering), Self::Ascending) => ordering,
            (Some(ordering), Self::Descending) => ordering.reverse(),
            (None, _) => one.is_nan().cmp(&other.is_nan()),
        }
    }

    /// Whether `one` loses its place to `other`. A NaN loses even to another NaN.
    fn loses(self, one: &Element, other: &Element) -> bool {
        one.value.is_nan() || self.compare(one.value, other.value).is_gt()
    }
}

pub fn sort(mut vector: Vector, order: Order) -> Vector {
    vector.sort_by(|one, other| order.compare(one.value, other.value));
    vector
}

/// The first `count` elements in the given order.
///
/// Sorting would be simpler. But many series have equal values, and only a heap that works like
/// Go's keeps the same ones among them as Prometheus.
pub(crate) fn keep_first(elements: &[Element], count: usize, order: Order) -> Vector {
    let mut heap = Heap { elements: Vec::new(), order };
    for &element in elements {
        if heap.elements.len() < count {
            heap.push(element);
        } else if heap.elements.first().is_some_and(|last| order.loses(last, &element)) {
            heap.pop();
            heap.push(element);
        }
    }
    sort(heap.elements, order)
}

/// A binary heap whose root is the element that comes last.
struct Heap {
    elements: Vector,
    order: Order,
}

impl Heap {
    fn belongs_above(&self, one: usize, other: usize) -> bool {
        let pair = self.elements.get(one).zip(self.elements.get(other));
        pair.is_some_and(|(one, other)| self.order.loses(one, other))
    }

    fn push(&mut self, element: Element) {
        let mut position = self.elements.len();
        self.elements.push(element);
        while position > 0 && self.belongs_above(position, (position - 1) / 2) {
            let parent = (position - 1) / 2;
            self.elements.swap(position, parent);
            position = parent;
        }
    }

    /// Removes the root of a heap that is not empty.
    fn pop(&mut self) {
        self.elements.swap_remove(0);
        let mut position = 0;
        loop {
            let (left, right) = (2 * position + 1, 2 * position + 2);
            let child = if self.belongs_above(right, left) { right } else { left };
            if !self.belongs_above(child, position) {
                return;
            }
            self.elements.swap(position, child);
            position = child;
        }
    }
}
