//! Released paths of the `timeline` module.

pub mod pages {
    pub mod timeline {
        pub use crate::features::timeline::page::{TimelinePageView, TimelinePageViewProps};
    }
}

pub mod panels {
    pub mod moments {
        pub use crate::features::timeline::entries::{
            Add, AddOver, AddOverProps, AddProps, Moments, MomentsProps, kind_choice, kind_field,
        };
    }
    pub mod moment_forms {
        pub use crate::features::timeline::forms::{
            Correct, CorrectProps, NameIt, NameItProps, earlier_view, known_to, turns_view,
        };
    }
    pub mod moment_lines {
        pub use crate::features::timeline::bulk_entry::{Lines, LinesProps};
    }
    pub mod timeline_rows {
        pub use crate::features::timeline::rows::{CLOSEST_SECS, PinForms, PinFormsProps, rows};
    }
    pub mod timeline_side {
        pub use crate::features::timeline::feeds::{Feeds, FeedsProps, Gaps, GapsProps};
    }
    pub mod take_over {
        pub use crate::features::timeline::import::{TakeOverForm, TakeOverFormProps};
    }
    pub mod then {
        pub use crate::features::timeline::under_chart::{WhatHappened, WhatHappenedProps};
    }
}
