//! The marks that have a person's words. A few short ones are named beside their lines. Otherwise they
//! are numbered, and named beneath the chart.

use super::FigureOptions;
use super::description::TimeFormat;
use super::drawing::Drawing;
use super::marks::TimeMark;
use crate::inline::axis::TimeAxis;
use evidence::display::{end_sentence, format_count};
use ledger::text::figure::LabelledTime;

/// With more lines than these, the data is hard to see.
const NUMBERS: [&str; 9] = ["1", "2", "3", "4", "5", "6", "7", "8", "9"];
/// Labels of this length in all fit above a printed plot, beside the trigger and the fix.
const MAX_INLINE_CHARS: usize = 40;

pub(super) struct LabelledMarks<'a> {
    axis: TimeAxis,
    shown: Vec<&'a LabelledTime>,
    /// How many have no room, or were chosen although they lie outside the axis.
    omitted: usize,
}

impl<'a> LabelledMarks<'a> {
    pub fn new(options: &'a FigureOptions, axis: TimeAxis) -> Self {
        let is_inside = |time: &&LabelledTime| (axis.start..=axis.end).contains(&time.at.millis());
        let mut shown: Vec<_> = options.labelled_times.iter().filter(is_inside).collect();
        let added = options.presentation.figure.iter().flat_map(|figure| &figure.added_marks);
        let wanted = match options.presentation.find_chosen_marks() {
            Some(_) => options.labelled_times.len(),
            None => shown.len() + added.filter(|time| !is_inside(time)).count(),
        };
        shown.truncate(NUMBERS.len());
        Self { axis, omitted: wanted - shown.len(), shown }
    }

    pub fn list_rules(&self) -> Vec<TimeMark<'a>> {
        let to_rule = |(time, number): (&'a LabelledTime, &'a str)| {
            let name = if self.are_numbered() { number } else { &time.label };
            TimeMark::of_label(self.axis.x(time.at.millis()), name)
        };
        self.shown.iter().copied().zip(NUMBERS).map(to_rule).collect()
    }

    pub(crate) fn draw_key(&self) -> Drawing {
        let numbered = self.shown.iter().zip(NUMBERS).filter(|_| self.are_numbered());
        let notes = numbered.map(|(time, number)| format!("{number}: {}", time.label));
        let mut key = Drawing::default();
        for note in notes.chain(self.describe_omitted()) {
            key.append(&Drawing::of_note(&note));
        }
        key
    }

    pub fn describe(&self) -> Vec<String> {
        let times = TimeFormat::new(self.axis);
        let describe = |time: &&LabelledTime| {
            end_sentence(&format!("Marked at {}: {}", times.format(time.at.millis()), time.label))
        };
        self.shown.iter().map(describe).chain(self.describe_omitted()).collect()
    }

    fn describe_omitted(&self) -> Option<String> {
        (self.omitted > 0).then(|| format!("{} not shown.", format_count(self.omitted, "mark")))
    }

    fn are_numbered(&self) -> bool {
        self.shown.iter().map(|time| time.label.chars().count()).sum::<usize>() > MAX_INLINE_CHARS
    }
}
