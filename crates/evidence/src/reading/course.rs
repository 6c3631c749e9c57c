//! States the values of one series over time. Headlines, captions and text alternatives share this
//! sentence. It names no trend, because a word such as "steadily" fits few real series.

use super::onset::Sample;
use super::{Shift, ShiftKind};
use crate::time::Micros;

/// A sample that lies beyond the ends by a smaller share of the series' spread looks level with them
/// on a chart.
const MIN_EXCESS: f64 = 0.01;

/// The samples that tell how a series went.
pub struct Course {
    first: Sample,
    /// The sample that lies furthest beyond both ends. `None` if an end is the extreme.
    extreme: Option<Sample>,
    last: Sample,
    is_constant: bool,
    step: Option<Step>,
}

/// A sudden move to another level.
#[derive(Clone, Copy)]
pub struct Step {
    at: Micros,
    is_up: bool,
    /// The value that lies halfway between the two levels.
    middle: f64,
}

impl Step {
    /// Whether the series has made most of the move with this sample.
    fn is_made_by(self, sample: Sample) -> bool {
        self.at <= sample.at && (sample.value > self.middle) == self.is_up
    }
}

impl Shift<'_> {
    /// `None` unless the series moved to another level at once.
    pub fn to_step(&self) -> Option<Step> {
        let (before, after) = self.values();
        let step = Step { at: self.began, is_up: after > before, middle: before.midpoint(after) };
        matches!(self.kind, ShiftKind::Step | ShiftKind::Reset).then_some(step)
    }
}

impl Course {
    /// `None` without samples. A step outside their time is left out. A step is dated by its main move,
    /// because the first sample that differs may lie in a slight drift before it.
    pub fn new(samples: impl IntoIterator<Item = Sample>, step: Option<Step>) -> Option<Self> {
        let mut samples = samples.into_iter();
        let first = samples.next()?;
        let (mut low, mut high, mut last) = (first, first, first);
        let detected = step.filter(|step| first.at < step.at);
        let mut step = None;
        for sample in samples {
            let made = detected.filter(|step| step.is_made_by(sample));
            step = step.or(made.map(|step| Step { at: sample.at, ..step }));
            if sample.value < low.value {
                low = sample;
            } else if sample.value > high.value {
                high = sample;
            }
            last = sample;
        }
        let above = high.value - first.value.max(last.value);
        let below = first.value.min(last.value) - low.value;
        let spread = high.value - low.value;
        let extreme = if above >= below { high } else { low };
        Some(Self {
            first,
            extreme: (above.max(below) > MIN_EXCESS * spread).then_some(extreme),
            last,
            is_constant: spread == 0.0,
            step,
        })
    }

    /// The samples whose values [`Self::describe`] states.
    pub fn list_samples(&self) -> impl Iterator<Item = Sample> + use<> {
        [Some(self.first), self.extreme, Some(self.last)].into_iter().flatten()
    }

    /// The sentence without its subject and its full stop, such as `was 3 at 13:00:00, had a high of 48
    /// at 13:25:00, and was 42 at 13:40:00, with a step up at 13:20:00`.
    pub fn describe(
        &self,
        format_value: impl Fn(Sample) -> String,
        format_time: impl Fn(Micros) -> String,
    ) -> String {
        let format =
            |sample: Sample| format!("{} at {}", format_value(sample), format_time(sample.at));
        let Self { first, last, .. } = *self;
        let values = match self.extreme {
            _ if first.at == last.at => format!("was {}", format(first)),
            _ if self.is_constant => {
                let [start, end] = [first.at, last.at].map(&format_time);
                format!("stayed at {} from {start} to {end}", format_value(first))
            }
            Some(extreme) => format!(
                "was {}, had a {} of {}, and was {}",
                format(first),
                if extreme.value > first.value { "high" } else { "low" },
                format(extreme),
                format(last)
            ),
            None => format!("was {} and {}", format(first), format(last)),
        };
        let Some(Step { at, is_up, .. }) = self.step else { return values };
        let direction = if is_up { "up" } else { "down" };
        format!("{values}, with a step {direction} at {}", format_time(at))
    }
}

/// A sentence of [`Course::describe`] whose values are plain numbers, as a stored headline has them.
pub(super) struct StatedCourse<'a> {
    /// Each word, with its value if it is one.
    words: Vec<(&'a str, Option<f64>)>,
}

impl<'a> StatedCourse<'a> {
    /// `None` for any other text.
    pub fn parse(text: &'a str) -> Option<Self> {
        let words: Vec<&str> = text.split(' ').collect();
        let read_value = |position: usize| match words.get(position.checked_sub(1)?..)? {
            ["was" | "of" | "and", value, "at", ..] | ["at", value, "from", _, ..] => {
                value.parse::<f64>().ok().filter(|value| value.is_finite())
            }
            _ => None,
        };
        let read = words.iter().enumerate().map(|(position, word)| (*word, read_value(position)));
        let stated = Self { words: read.collect() };
        let has_values = stated.list_values().next().is_some();
        has_values.then_some(stated)
    }

    pub fn list_values(&self) -> impl Iterator<Item = f64> {
        self.words.iter().filter_map(|(_, value)| *value)
    }

    /// `format` gets each value as it was written, and as a number.
    pub fn rewrite(&self, format: impl Fn(&str, f64) -> String) -> String {
        let words = self.words.iter().map(|&(word, value)| match value {
            Some(value) => format(word, value),
            None => word.to_owned(),
        });
        words.collect::<Vec<_>>().join(" ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_is_dated_by_its_main_move() {
        let values = [70.0, 70.0, 90.0, 95.0, 7000.0, 7000.0];
        let samples =
            (0..).zip(values).map(|(secs, value)| Sample { at: Micros::from_secs(secs), value });
        let detected = Step { at: Micros::from_secs(2), is_up: true, middle: 3535.0 };
        let course = Course::new(samples, Some(detected)).unwrap();
        assert_eq!(
            course.describe(|sample| sample.value.to_string(), |at| at.secs().to_string()),
            "was 70 at 0 and 7000 at 5, with a step up at 4"
        );
    }
}
