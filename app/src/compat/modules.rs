//! The released paths of modules that have moved, grouped by the module that held them.

pub(crate) mod ui {
    pub use crate::ui::as_of as asof;
}
