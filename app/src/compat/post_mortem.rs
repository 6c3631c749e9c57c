//! Released paths of the `post_mortem` module.

pub mod pages {
    pub mod post_mortem {
        pub use crate::features::post_mortem::page::{
            PostMortemPageView, PostMortemPageViewProps, document_view,
        };
    }
    pub mod brief {
        pub use crate::features::post_mortem::brief::{BriefPageView, BriefPageViewProps};
    }
}

pub mod panels {
    pub mod papers {
        pub use crate::features::post_mortem::editor::{
            Aliases, AliasesProps, FollowUps, FollowUpsProps, Parts, PartsProps, Versions,
            VersionsProps, follow_up_page, profile_word,
        };
    }
}
