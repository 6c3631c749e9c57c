//! Released names of items that have since been renamed. Do not use them in new code.

use crate::reading::{Data, Headline, Outcome, Reading};
use crate::time::{LocalError, Micros, Zone};

pub mod moments {
    pub use crate::timeline::{BadLine, PastedEntry as PastedMoment, parse_entries as read_moments};
}

#[cfg(feature = "readers")]
pub(crate) mod prometheus {
    pub use crate::prometheus::{apply_query_context as advise, read_version as build};
}

pub(crate) mod reduce {
    pub use crate::reduce::{MIN_POINTS as LEAST_POINTS, is_single_series as is_one};
}

#[cfg(feature = "readers")]
pub(crate) mod request {
    pub use crate::request::build_source_link as link_out;
}

#[cfg(feature = "readers")]
pub(crate) mod search {
    pub use crate::search::read_version as build;
}

pub(crate) mod time {
    pub use crate::time::parse_timestamp as parse_moment;
}

impl Reading {
    #[doc(hidden)]
    pub fn could_not_ask(code: &str, summary: impl Into<String>, detail: impl Into<String>, hint: impl Into<String>) -> Self {
        Self::failed(code, summary, detail, hint)
    }

    #[doc(hidden)]
    pub fn understood(outcome: Outcome, headline: Headline, data: Data) -> Self {
        Self::succeeded(outcome, headline, data)
    }
}

impl Zone {
    #[doc(hidden)]
    pub fn shown(&self, at: Micros) -> Micros {
        self.to_local(at)
    }

    #[doc(hidden)]
    pub fn moment(&self, local: Micros) -> Result<Micros, LocalError> {
        self.to_utc(local)
    }
}
