//! The time at which a sentence says that a number held, and which values that excludes.

use crate::tokens::{Clock, SECS_PER_DAY};
use evidence::time::{Micros, Window};

/// When a value must have been measured, for a number to stand for it.
#[derive(Clone, Copy, Debug)]
pub struct StatedTime {
    pub clock: Clock,
    pub relation: Relation,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    At,
    /// The level had been reached by then, so it is looked for at that time too.
    By,
    Before,
    After,
}

impl StatedTime {
    /// Whether a value that was measured `at` is from another time. Its evidence has a value every
    /// `step_secs` throughout `covered`.
    pub fn excludes(self, at: Micros, step_secs: i64, covered: Window) -> bool {
        if self.clock.is_near(at, step_secs) {
            return false;
        }
        match self.relation {
            Relation::At | Relation::By => true,
            Relation::Before => self.locate(covered).is_some_and(|moment| at > moment),
            Relation::After => self.locate(covered).is_some_and(|moment| at < moment),
        }
    }

    /// `None` unless the window has this time of day exactly once.
    fn locate(self, window: Window) -> Option<Micros> {
        let offset = (self.clock.secs - window.start.secs()).rem_euclid(SECS_PER_DAY);
        let is_once = (offset..offset + SECS_PER_DAY).contains(&window.secs());
        is_once.then(|| Micros::from_secs(window.start.secs() + offset))
    }
}
