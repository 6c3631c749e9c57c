//! Scrape schedules: frequent around the experiment, sparse over the ten days.

use crate::data::drills;
use crate::data::time::{Scrapes, sep};

/// Time of the incident's first sample.
pub const FIRST: i64 = sep(2, 0, 0);
/// Time of the last sample.
pub const LAST: i64 = sep(11, 12, 0);

/// The whole span every five minutes, and the [`onset`].
pub fn days() -> Scrapes {
    onset().and(FIRST, LAST, 300)
}

/// Start of the frequently scraped period on the day of the experiment.
pub const MAIN_START: i64 = sep(10, 12, 30);
/// Last sample of that span.
pub const MAIN_END: i64 = sep(10, 18, 0);

/// 10 September 12:30 to 18:00, every minute.
pub fn main() -> Scrapes {
    Scrapes::default().and(MAIN_START, MAIN_END, 60)
}

/// 10 September 12:30 to 18:00, every two minutes.
pub fn main_two_minutes() -> Scrapes {
    Scrapes::default().and(MAIN_START, MAIN_END, 120)
}

/// As [`main()`], and every 15 seconds around the experiment.
pub fn main_fine() -> Scrapes {
    main().and(sep(10, 17, 35), sep(10, 17, 55), 15)
}

/// 10 September 12:30 to 18:00 every five minutes, and every minute around the experiment.
pub fn main_coarse() -> Scrapes {
    Scrapes::default().and(MAIN_START, MAIN_END, 300).and(sep(10, 17, 35), sep(10, 17, 55), 60)
}

/// The [`onset`], half an hour of the convoy, and the same time of day before the onset, every minute.
pub fn compared() -> Scrapes {
    onset().and(sep(2, 13, 30), sep(2, 14, 0), 60).and(sep(10, 13, 30), sep(10, 14, 0), 60)
}

/// Every minute around the onset, which What changed compares with the time before it.
pub fn onset() -> Scrapes {
    Scrapes::default().and(sep(2, 17, 20), sep(2, 18, 0), 60)
}

/// The drills of 1 September, every two minutes.
pub fn drills() -> Scrapes {
    Scrapes::default().and(drills::START, drills::END, 120)
}

/// Every five minutes around the onset, the hot topic's move, the two evening episodes, the aborted
/// rebalances and the producer deployment. It includes the [`onset`].
pub fn episodes() -> Scrapes {
    onset()
        .and(sep(2, 17, 0), sep(2, 19, 0), 300)
        .and(sep(7, 15, 0), sep(7, 18, 30), 300)
        .and(sep(8, 18, 0), sep(8, 22, 0), 300)
        .and(sep(9, 18, 0), sep(9, 22, 0), 300)
        .and(sep(10, 7, 0), MAIN_START, 300)
        .and(sep(11, 7, 30), sep(11, 9, 30), 300)
}
