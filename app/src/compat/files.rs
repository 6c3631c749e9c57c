//! Released paths of the `files` module.

pub mod panels {
    pub mod file {
        pub use crate::features::files::upload::{FileField, FileFieldProps};

        pub async fn send(address: &str, file: &web_sys::File) -> Result<String, String> {
            crate::features::files::transfer::post_file(address, file, |_| ()).await
        }
    }
    pub mod picture {
        use super::file::FileField;
        use leptos::prelude::*;

        #[component]
        pub fn PictureField() -> impl IntoView {
            view! { <FileField/> }
        }
    }
}
