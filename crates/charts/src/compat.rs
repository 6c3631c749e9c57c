//! Released items that Inquest itself no longer uses.

use evidence::kafka::{Distribution, Leadership};

#[doc(hidden)]
pub fn leadership_json(leadership: &Leadership) -> Option<String> {
    super::distribution_json(&Distribution::from_counts(leadership.clone()))
}

pub mod root {
    pub use crate::{
        Annotation as Noted, ChartParams as Asked, distinguishing_names as telling_names,
        with_annotations as with_noted, with_time_range as on_clock,
    };
}
