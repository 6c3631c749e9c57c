//! Released paths of the `files` module.

pub mod panels {
    pub mod file {
        pub use crate::features::files::upload::{FileField, FileFieldProps, send};
    }
    pub mod picture {
        pub use crate::features::files::screenshot::{PictureField, PictureFieldProps};
    }
}
