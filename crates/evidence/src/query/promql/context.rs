//! Marks the context series that a query fetches beside its measurement.

pub const LABEL: &str = "inquest_role";

/// Whether a query fetches context series beside its measurement, as those of the Leadership page
/// do.
pub fn has_context(query: &str) -> bool {
    query.contains(LABEL)
}
