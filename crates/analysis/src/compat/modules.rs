//! The released paths of modules that have moved, grouped by the module that held them.

pub(crate) mod root {
    pub use crate::checked_numbers as numbers;
    pub use crate::files::dumps;
    pub use crate::files::readers;
    pub use crate::files::viewer;
    pub use crate::framework::excerpts;
    pub use crate::framework::metric_lookup;
    pub use crate::framework::proofs;
    pub use crate::framework::registry;
    pub use crate::framework::selection;
    pub use crate::framework::views;
    pub use crate::log_explorer as explore;
    pub use crate::logs::field_differences as fields;
    pub use crate::logs::patterns;
    pub use crate::metrics::recovery as course;
    pub use crate::metrics::result_comparison as comparison;
    pub use crate::query_diagnosis as diagnosis;
}

pub(crate) mod views {
    pub use crate::logs::exceptions;
}
