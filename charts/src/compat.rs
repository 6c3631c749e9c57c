//! Released items that Inquest itself no longer uses.

use evidence::kafka::{Distribution, Leadership};

#[doc(hidden)]
pub fn leadership_json(leadership: &Leadership) -> Option<String> {
    super::distribution_json(&Distribution::from_counts(leadership.clone()))
}
