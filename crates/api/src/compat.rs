//! Names from release 0.1.0 that have changed. Inquest itself does not use them.

mod source_card;

pub mod records {
    pub use super::source_card::{ACTIVITY, NOTES, UNSUPPORTED};
}
