//! Released names of renamed items. Our own code does not use them.

pub(crate) mod post_mortem {
    pub use crate::post_mortem::{ExportOptions as Imprint, diff as since};
}

pub(crate) mod timeline {
    pub use crate::timeline::{Revision as Said, extent as whole, lane_width as lanes_within};
}

pub(crate) mod view {
    pub use crate::view::{describe_result as shown, item as thing};
}

pub(crate) mod view_changes {
    pub use crate::view::changes::StateChange as Moved;
}

pub(crate) mod view_chip {
    pub use crate::view::chip::ItemStatus as Standing;
}

pub(crate) mod view_finding {
    pub use crate::view::finding::FixView as MendedView;
}

pub(crate) mod view_hypothesis {
    pub use crate::view::hypothesis::{NextQuestionReason as NextWhy, RefuterCheckRow as LookRow};
}

pub(crate) mod view_item {
    pub use crate::view::item::{ItemPage as ThingPage, item_page as thing_page};
}

pub(crate) mod view_note {
    pub use crate::view::note::Author as Voice;
}

pub(crate) mod view_parts {
    pub use crate::view::parts::{
        Attribution as By, CorroborationView as Streams, ResultDisplay as Shown, ResultKind as Sign, RetractedDependency as Fall,
        RetractionSummary as Beside, RetractionWarning as Marked,
    };
}

pub(crate) mod view_timeline {
    pub use crate::view::timeline::{TimelineParams as TimelineAsk, draw_standalone as drawn_alone, draw_window as drawn};
}

impl crate::post_mortem::Lint {
    #[doc(hidden)]
    pub fn words(&self) -> String {
        self.message()
    }

    #[doc(hidden)]
    pub fn opens(&self) -> Option<crate::id::AnyId> {
        self.target()
    }
}

impl crate::timeline::Kind {
    #[doc(hidden)]
    pub fn word(self) -> &'static str {
        self.label()
    }
}

impl crate::view::timeline::TimelineParams {
    #[doc(hidden)]
    pub fn address(self, slug: &crate::id::Slug) -> String {
        self.url(slug)
    }

    #[doc(hidden)]
    pub fn address_of(self, slug: &crate::id::Slug, file: &str) -> String {
        self.file_url(slug, file)
    }
}
