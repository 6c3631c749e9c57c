//! The incident timeline.

pub(crate) mod bulk_entry;
pub(crate) mod entries;
pub(crate) mod feeds;
pub(crate) mod forms;
pub(crate) mod import;
pub(crate) mod page;
pub(crate) mod rows;
pub(crate) mod under_chart;
