//! Released paths of the `streams` module.

pub mod pages {
    pub mod stream {
        pub use crate::features::streams::page::{StreamPageView, StreamPageViewProps};
    }
}

pub mod panels {
    pub mod owner {
        pub use crate::features::streams::header::{
            StreamOwner as Owner, StreamOwnerProps as OwnerProps,
        };
    }
    pub mod source {
        pub use crate::features::streams::source::{
            SourceDetails as Source, SourceDetailsProps as SourceProps,
        };
    }
    pub mod upload {
        use crate::ui::{dialog::dialog_button, stream_context::StreamContext};
        use leptos::prelude::*;

        #[component]
        pub fn UploadToken() -> impl IntoView {
            let stream = expect_context::<StreamContext>().stream.get_value();
            dialog_button(
                "Create an upload token",
                "button",
                "upload-token",
                &[("stream", &stream.0)],
            )
        }
    }
}
