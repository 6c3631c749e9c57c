//! Released paths of the `query` module.

pub mod panels {
    pub mod runner {
        pub use crate::features::query::editor::{Door, NamedWindows, Runner, RunnerProps};
    }
    pub mod fields {
        pub use crate::features::query::fields::{Draft, Fields, languages, moment_text};
    }
    pub mod paste {
        pub use crate::features::query::paste::{
            PasteLine, PasteLineProps, Pasted, is_for, query_in,
        };
    }
    pub mod pending {
        pub use crate::features::query::pending::{Pending, PendingProps};
    }
    pub mod tries {
        pub use crate::features::query::history::{Tries, TriesProps};
    }
    pub mod not_sent {
        pub use crate::features::query::refusal::{NotSent, NotSentProps, asked_for};
    }
    pub mod prepared_query {
        pub use crate::features::query::prepared::{PreparedQuery, PreparedQueryProps};
    }
}
