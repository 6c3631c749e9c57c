//! Measures how many seconds a group is behind: the age of the oldest message in its lag.
//!
//! That message was written when its partition's end offset passed the committed offset. The time lies
//! between two samples, and is interpolated. Unlike lag divided by a rate, the age stays true when
//! the writes change.
//!
//! For example, a group has committed offset 1,150. The end offset was 1,100 two minutes ago, and 1,200
//! twenty seconds later. The group is therefore about 110 s behind.

use super::offsets::{IDLE_LAG, Partition, has_unread_lag};
use evidence::display::{format_duration, format_value};
use evidence::time::{Micros, Window};
use file_readers::files::readers::groups::Group;

/// The change is measured over this time, like the recent writes and commits.
const RECENT_SECS: i64 = 120;

#[derive(Clone, Copy)]
pub(super) struct Delay {
    /// Whole seconds.
    pub secs: f64,
    pub change: Option<Change>,
}

#[derive(Clone, Copy)]
pub(super) struct Change {
    /// Whole seconds of delay for each minute. Zero if the samples cannot tell the two ages apart.
    pub secs_per_minute: f64,
    period: Window,
}

/// The age of the oldest waiting message.
#[derive(Clone, Copy, Default)]
struct Age {
    secs: f64,
    /// The time between the two samples that enclose its write.
    error_secs: f64,
}

impl Delay {
    /// `None` if the age is unknown on any partition where messages wait, or is too small for the samples
    /// to show.
    pub fn measure(group: &Group, read: &[Partition<'_>]) -> Option<Self> {
        if has_unread_lag(group, read) {
            return None;
        }
        let end = read.iter().filter_map(|one| Some(one.samples.last()?.at)).max()?;
        // With a larger error, the true age could be less than half of the estimate.
        let age = measure_oldest(read, end).filter(|age| age.secs > 2.0 * age.error_secs)?;
        // A partition that was not read may have been further behind earlier.
        let committed = group.partitions.len() - group.missing_commits();
        let change = measure_change(read, age, end).filter(|_| read.len() >= committed);
        Some(Self { secs: age.secs.round(), change })
    }

    /// A sentence without its full stop.
    pub fn describe(self, group: &str) -> String {
        let format_secs = |secs: f64| format!("{} s", format_value(secs.abs(), ""));
        let delay = format!(
            "{group} is about {} behind, which is the age of the oldest message in its lag",
            format_secs(self.secs)
        );
        let Some(Change { secs_per_minute, period }) = self.change else { return delay };
        let course = if secs_per_minute == 0.0 {
            "changed little".to_owned()
        } else {
            let verb = if secs_per_minute > 0.0 { "rose" } else { "fell" };
            format!("{verb} by {} a minute", format_secs(secs_per_minute))
        };
        let period = format_duration(period.end.0 - period.start.0);
        format!("{delay}. Over the last {period}, that {course}")
    }
}

fn measure_change(read: &[Partition<'_>], age: Age, end: Micros) -> Option<Change> {
    let limit = end.plus_secs(-RECENT_SECS);
    let start = read.iter().filter_map(|one| Some(one.list_until(limit).last()?.at)).max()?;
    let (earlier, period) = (measure_oldest(read, start)?, Window { start, end });
    let difference = age.secs - earlier.secs;
    let per_minute = (60.0 * difference / period.secs() as f64).round();
    let is_clear = difference.abs() > age.error_secs.max(earlier.error_secs) && per_minute != 0.0;
    Some(Change { secs_per_minute: if is_clear { per_minute } else { 0.0 }, period })
}

/// `None` if the age is unknown on any partition.
fn measure_oldest(read: &[Partition<'_>], at: Micros) -> Option<Age> {
    read.iter().try_fold(Age::default(), |oldest, partition| {
        let age = measure_age(partition, at)?;
        Some(if age.secs > oldest.secs { age } else { oldest })
    })
}

/// `None` without a sample at that time, or if the message was written before the first sample.
fn measure_age(partition: &Partition<'_>, at: Micros) -> Option<Age> {
    let samples = partition.list_until(at);
    let last = samples.last().filter(|last| last.at == at)?;
    if last.lag? <= IDLE_LAG {
        return Some(Age::default());
    }
    let index =
        samples.iter().rposition(|one| one.end().is_some_and(|end| end <= last.committed))?;
    let (before, after) = (samples.get(index)?, samples.get(index + 1)?);
    let error_secs = (after.at.secs() - before.at.secs()) as f64;
    let share = (last.committed - before.end()?) / (after.end()? - before.end()?);
    Some(Age { secs: (at.secs() - before.at.secs()) as f64 - share * error_secs, error_secs })
}
