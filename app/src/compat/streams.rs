//! Released paths of the `streams` module.

pub mod pages {
    pub mod stream {
        pub use crate::features::streams::page::{StreamPageView, StreamPageViewProps};
    }
}

pub mod panels {
    pub mod owner {
        pub use crate::features::streams::owner::{Owner, OwnerProps};
    }
    pub mod source {
        pub use crate::features::streams::source::{Source, SourceProps};
    }
    pub mod upload {
        pub use crate::features::streams::upload_token::{UploadToken, UploadTokenProps};
    }
}
