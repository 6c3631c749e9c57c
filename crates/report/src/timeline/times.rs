//! Writes the times of a list in one style.

use evidence::time::Micros;
use ledger::model::event::{Occurred, Precision};
use ledger::model::state::State;
use ledger::rules::incident_start;
use views::timeline_items::find_time_bounds;

/// Leaves out the day if the whole list is on the day that the report's header gives, and the year
/// of each time that is in the header's year.
pub(crate) struct TimeFormat {
    /// Such as `29 Dec `. Empty if the days differ.
    common_day: String,
    report_date: Micros,
}

impl TimeFormat {
    pub fn choose(state: &State, list: impl Iterator<Item = Occurred>) -> Self {
        let start = incident_start(state);
        let mut times = list.flat_map(|occurred| occurred.until.into_iter().chain([occurred.at]));
        let is_one_day = times.all(|at| at.day() == start.day());
        let common_day = match start.short().rsplit_once(' ') {
            Some((day, _)) if is_one_day => format!("{day} "),
            _ => String::new(),
        };
        Self { common_day, report_date: start }
    }

    pub fn format(&self, occurred: Occurred) -> String {
        // An approximate time keeps its seconds, or it would look out of order among the other
        // entries of the same minute.
        let has_seconds = occurred.at.secs() % 60 != 0;
        let has_year = !occurred.is_in_year_of(self.report_date);
        let write = if has_year { Occurred::full } else { Occurred::short };
        let mut text = if occurred.precision == Precision::About && has_seconds && !occurred.open {
            format!("about {}", write(Occurred { precision: Precision::Second, ..occurred }))
        } else {
            write(occurred)
        };
        if let Some((from, to)) = text.split_once(" to ") {
            text = join_range(from, to);
        }
        if self.common_day.is_empty() || has_year || occurred.precision == Precision::Day {
            return text;
        }
        text.replace(&self.common_day, "")
    }

    /// The time of a step, which keeps both bounds if it was taken from one.
    pub(crate) fn date_step(state: &State, at: Micros) -> Occurred {
        find_time_bounds(state, at).unwrap_or_else(|| Self::to_occurred(at))
    }

    /// A time without a stated precision has seconds, unless it is a whole minute and so was
    /// probably typed without them.
    pub(crate) fn to_occurred(at: Micros) -> Occurred {
        let is_whole_minute = at.0.rem_euclid(60_000_000) == 0;
        Occurred::point(at, if is_whole_minute { Precision::Minute } else { Precision::Second })
    }
}

/// A range that fits one line, such as `about 10 Sep 15:50–17:41`. One from the first minute of a
/// day to the last of another gives only the days, as in `3–7 Sep`.
fn join_range(from: &str, to: &str) -> String {
    const ABOUT: &str = "about ";
    if let Some(from) = from.strip_prefix(ABOUT) {
        return format!("{ABOUT}{}", join_range(from, to.trim_start_matches(ABOUT)));
    }
    let days = from.strip_suffix(" 00:00").zip(to.strip_suffix(" 23:59"));
    let (from, to) = days.unwrap_or((from, to));
    match (from.split_once(' '), to.split_once(' ')) {
        (_, None) => format!("{from}–{to}"),
        (Some((day, month)), Some((_, last_month))) if month == last_month && !to.contains(':') => {
            format!("{day}–{to}")
        }
        _ => format!("{from} – {to}"),
    }
}
