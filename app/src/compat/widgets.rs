//! Released names in the `ui` module.

use crate::ui::toast::Toasts;
use ledger::id::AnyId;

pub mod asof {
    pub use crate::ui::asof::{
        parse_time_param as asked_time, sync_time_with_url as follow_address,
    };
}

pub mod chip {
    use leptos::prelude::RwSignal;

    #[derive(Clone, Copy)]
    pub struct OpenPreview(pub RwSignal<Option<PreviewPlace>>);

    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct PreviewPlace(());
}

pub mod error {
    pub use crate::layout::site::{
        NotFoundPage as NoSuchPage, NotFoundPageProps as NoSuchPageProps,
    };
}

pub mod form {
    pub use crate::ui::form::{
        FormOutcome as Told, FormResponse as Telling, count_successes as times_carried_out,
    };
}

pub mod format {
    pub use crate::format::query_end_label as query_end_words;
}

pub mod time {
    pub use crate::ui::time::{
        LocalZone as BesideUtc, TimeFormat as Form, Timestamp as TimeOf,
        TimestampProps as TimeOfProps, format_local as by_own_clock, local_zone_name as own_zone,
    };
}

impl Toasts {
    #[doc(hidden)]
    pub fn say(self, made: Option<AnyId>, done: String) {
        self.confirm(made, &done);
    }
}
