//! Released paths of the `items` module.

pub mod pages {
    pub mod thing {
        pub use crate::features::items::page::{ThingPageView, ThingPageViewProps};
    }
}

pub mod panels {
    pub mod things {
        pub use crate::features::items::details::{
            cited_by_view, finding_page, moment_page, paragraph_page, question_page,
            retraction_page, stream_link,
        };
    }
    pub mod small {
        pub use crate::features::items::annotations::{
            Comments, CommentsProps, PinForm, PinFormProps, mended_view, streams_view,
        };
    }
}
