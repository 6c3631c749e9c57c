//! Paths of release 0.1.0 that have moved. Inquest itself does not use them.

pub use ::engine::{self, auth, drawing, ids, system_ledger as house};
pub use ::sources::{self, clock, config};
pub use ::store::{self, bodies, bundle};

pub(crate) mod http {
    pub use ::assets::chart_script as drawing_code;
}

pub(crate) mod export {
    pub use crate::http::export::render as written;
}
