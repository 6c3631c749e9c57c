//! The released paths of modules that have moved, grouped by the module that held them.

pub(crate) mod root {
    pub use crate::formats::limits;
    pub use crate::formats::skipped;
    #[cfg(feature = "readers")]
    pub use crate::formats::text_table;
    #[cfg(feature = "readers")]
    pub use crate::import::paste;
    pub use crate::import::timeline;
    #[cfg(feature = "readers")]
    pub use crate::logs::entries;
    pub use crate::logs::headline;
    pub use crate::logs::stack_trace;
    pub use crate::query::calculation;
    pub use crate::query::code;
    pub use crate::query::connector;
    #[cfg(feature = "readers")]
    pub use crate::query::dsl;
    pub use crate::query::explore;
    pub use crate::query::kql;
    pub use crate::query::mcp;
    #[cfg(feature = "readers")]
    pub use crate::query::promql;
    #[cfg(feature = "readers")]
    pub use crate::query::request;
    pub use crate::query::scanner;
    pub use crate::query::zero_fill;
    pub use crate::reading::onset;
    pub use crate::reading::reduce;
    #[cfg(feature = "readers")]
    pub use crate::responses::data_end;
    #[cfg(feature = "readers")]
    pub use crate::responses::elasticsearch as search;
    #[cfg(feature = "readers")]
    pub use crate::responses::prometheus;
    #[cfg(feature = "readers")]
    pub use crate::responses::saved as kind;
    #[cfg(feature = "readers")]
    pub use crate::responses::tool_reply as reply;
    pub use crate::responses::transport;
    pub use crate::time::capture_time;
    pub use crate::values::number;
    pub use crate::values::statistics;
    pub use crate::values::units;
}
