//! Writing and running queries.

pub(crate) mod added;
mod added_fields;
pub(crate) mod browse;
mod builder;
mod correction;
pub(crate) mod editor;
pub(crate) mod examples;
pub(crate) mod form;
pub(crate) mod history;
mod metric_browser;
pub(crate) mod options;
pub(crate) mod paste;
pub(crate) mod pending;
pub(crate) mod prepared;
pub(crate) mod purpose;
pub(crate) mod refusal;
pub(crate) mod requested;
pub(crate) mod rerun;
mod sending;
pub(crate) mod tool_editor;
mod tool_fields;
pub(crate) mod warnings;
