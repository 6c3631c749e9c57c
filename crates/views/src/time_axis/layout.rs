//! Gives the marks of a row their lines, and their labels room.
//!
//! The marks take their places in order of importance. One that finds no room folds into the count of
//! its nearest neighbour, so a row has a bounded size however many entries it stands for.

use super::marks::Mark;
use super::{locate, measure};
use evidence::time::{Micros, Window};

/// In pixels, like the other widths. A label with less room would say nothing.
const MIN_LABEL_WIDTH: f64 = 130.0;
/// A label that also has a verdict needs this much.
const MIN_JUDGED_WIDTH: f64 = 250.0;
/// The symbol before a label, and a count after it.
const LABEL_PADDING: f64 = 40.0;
/// The space between a label and the next mark.
const GAP: f64 = 14.0;
/// In percent. On the narrowest axis, a mark in the middle must still find room on one side.
const MAX_RESERVED: f64 = 45.0;

/// How much room a row has.
#[derive(Clone, Copy, Debug, Default)]
pub struct Space {
    /// The usual width of the axis in pixels. In a narrower one, more labels end in an ellipsis.
    pub width: f64,
    /// How far a label may reach beyond the end of the axis, in pixels.
    pub overhang: f64,
    pub max_lines: usize,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct MarkRow {
    pub name: String,
    /// How its subject stands now. May be empty.
    pub state: String,
    /// In time order.
    pub marks: Vec<PlacedMark>,
    /// How many marks lie before the axis.
    pub earlier: usize,
    /// How many lie after it.
    pub later: usize,
}

#[derive(Clone, Debug, PartialEq)]
pub struct PlacedMark {
    pub mark: Mark,
    /// Counted from the top of the row.
    pub line: usize,
    /// Whether the label stands before its time.
    pub is_flipped: bool,
    /// The width that the label may take, in percent.
    pub room: f64,
    /// The times of the marks that are only counted.
    pub folded: Vec<Micros>,
    /// The part of the axis that the mark's own time covers.
    pub extent: Extent,
    /// The width of the whole label, in percent.
    wanted: f64,
}

/// A part of the axis, in percent.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Extent {
    pub from: f64,
    pub to: f64,
}

/// Where a label could stand.
#[derive(Clone, Copy)]
struct Slot {
    line: usize,
    is_flipped: bool,
}

impl MarkRow {
    /// `periods` are the times of the marks, the most important first. `describe` is called only for
    /// those that get a label.
    pub fn lay_out(
        name: &str,
        periods: &[Window],
        describe: impl Fn(usize) -> Option<Mark>,
        window: Window,
        space: Space,
    ) -> Self {
        let mut row = Self { name: name.to_owned(), ..Self::default() };
        for (position, period) in periods.iter().enumerate() {
            if period.end < window.start {
                row.earlier += 1;
            } else if period.start > window.end {
                row.later += 1;
            } else {
                let [from, to] =
                    [period.start, period.end].map(|at| locate(window, at).clamp(0.0, 100.0));
                row.add(Extent { from, to }, period.start, || describe(position), space);
            }
        }
        row.widen_labels(space, |placed| placed.wanted);
        // Text is often wider than its estimate, so what is left goes to the labels too.
        row.widen_labels(space, |_| f64::INFINITY);
        row.marks.sort_by_key(|placed| placed.mark.period.start);
        row
    }

    pub fn count_lines(&self) -> usize {
        self.marks.iter().map(|placed| placed.line + 1).max().unwrap_or(1)
    }

    /// Such as `3 earlier, 1 later`. Empty if all marks are on the axis.
    pub fn describe_outside(&self) -> String {
        let counts = [(self.earlier, "earlier"), (self.later, "later")];
        let counted = counts.iter().filter(|(count, _)| *count > 0);
        counted.map(|(count, word)| format!("{count} {word}")).collect::<Vec<_>>().join(", ")
    }

    fn add(
        &mut self,
        extent: Extent,
        at: Micros,
        describe: impl Fn() -> Option<Mark>,
        space: Space,
    ) {
        let find_room = |slot| space.find_room(&self.marks, slot, extent, |placed| placed.room);
        let least = space.to_percent(MIN_LABEL_WIDTH).min(MAX_RESERVED);
        let mut free = space.list_slots().filter(|slot| find_room(*slot) >= least).peekable();
        let Some(mark) = free.peek().and_then(|_| describe()) else { return self.fold(extent, at) };

        let wanted = space.to_percent(measure(&mark.label) + measure(&mark.remark) + LABEL_PADDING);
        let cuts_no_label = |slot: &Slot| {
            space.find_room(&self.marks, *slot, extent, |placed| placed.wanted) >= wanted
        };
        // The first of equal slots wins.
        let widest = free.min_by(|one, other| find_room(*other).total_cmp(&find_room(*one)));
        let Some(slot) = space.list_slots().find(cuts_no_label).or(widest) else { return };
        let reserved =
            if mark.remark.is_empty() { least } else { space.to_percent(MIN_JUDGED_WIDTH) };
        let room = wanted.min(reserved).min(find_room(slot));
        let Slot { line, is_flipped } = slot;
        let folded = Vec::new();
        self.marks.push(PlacedMark { mark, line, is_flipped, room, folded, extent, wanted });
    }

    fn fold(&mut self, extent: Extent, at: Micros) {
        let distance = |placed: &PlacedMark| (placed.extent.from - extent.from).abs();
        let nearest =
            self.marks.iter_mut().min_by(|one, other| distance(one).total_cmp(&distance(other)));
        if let Some(nearest) = nearest {
            nearest.folded.push(at);
        }
    }

    /// Lets each label grow into the free room beside it, up to its `limit`.
    fn widen_labels(&mut self, space: Space, limit: fn(&PlacedMark) -> f64) {
        for _ in 0..self.marks.len() {
            let mut placed = self.marks.remove(0);
            let slot = Slot { line: placed.line, is_flipped: placed.is_flipped };
            let free = space.find_room(&self.marks, slot, placed.extent, |other| other.room);
            placed.room = placed.room.max(free.min(limit(&placed)));
            self.marks.push(placed);
        }
    }
}

impl Space {
    fn to_percent(self, pixels: f64) -> f64 {
        100.0 * pixels / self.width
    }

    /// A label after its time is easier to read, so those slots come first.
    fn list_slots(self) -> impl Iterator<Item = Slot> {
        let list = move |is_flipped| (0..self.max_lines).map(move |line| Slot { line, is_flipped });
        list(false).chain(list(true))
    }

    /// The width that a label at `extent` could take, if each placed label is as wide as `width` says.
    /// It is zero if the extent itself is taken.
    fn find_room(
        self,
        marks: &[PlacedMark],
        slot: Slot,
        extent: Extent,
        width: fn(&PlacedMark) -> f64,
    ) -> f64 {
        /// Keeps a label that takes all its room from touching its neighbour by a rounding error.
        const SLACK: f64 = 0.01;
        let gap = self.to_percent(GAP);
        let mut free = Extent { from: 0.0, to: 100.0 + self.to_percent(self.overhang) };
        for placed in marks.iter().filter(|placed| placed.line == slot.line) {
            let taken = placed.cover(width(placed));
            if taken.to + gap <= extent.from {
                free.from = free.from.max(taken.to + gap + SLACK);
            } else if taken.from - gap >= extent.to {
                free.to = free.to.min(taken.from - gap - SLACK);
            } else {
                return 0.0;
            }
        }
        if slot.is_flipped { extent.from - free.from } else { free.to - extent.from }
    }
}

impl PlacedMark {
    /// What the mark takes of its line, with a label of this width.
    pub fn cover(&self, width: f64) -> Extent {
        let Extent { from, to } = self.extent;
        if self.is_flipped {
            Extent { from: from - width, to }
        } else {
            Extent { from, to: to.max(from + width) }
        }
    }
}
