//! Paths of release 0.1.0 that have moved. Inquest itself does not use them.

pub mod root {
    pub use ::api::plan;
    #[cfg(feature = "ssr")]
    pub use ::charts;
}

pub mod api {
    #[cfg(feature = "ssr")]
    pub use ::api::backend;
    pub use ::api::{error, records};
}
