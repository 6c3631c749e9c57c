//! The incident timeline.

mod bulk_entry;
mod category;
mod chart;
pub(crate) mod detected;
pub(crate) mod dialogs;
mod episodes;
pub(crate) mod gaps;
mod import;
pub(crate) mod item;
mod level;
pub(crate) mod page;
pub(crate) mod rail;
pub(crate) mod rows;
pub(crate) mod strip;
mod toolbar;
pub(crate) mod under_chart;
pub(crate) mod zoom;
