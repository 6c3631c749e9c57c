//! One module per feature, each with its pages.
//!
//! Imports among features form no cycle. `charts`, `files` and `query` are near the bottom, the
//! kinds of item build on them, and `items`, `streams` and `overview` compose those into pages.
//! What features on the same level share belongs in `ui`.

pub(crate) mod accounts;
pub(crate) mod actions;
pub(crate) mod admin;
pub(crate) mod analyses;
pub(crate) mod calculations;
pub(crate) mod changes;
pub(crate) mod charts;
pub(crate) mod code;
pub(crate) mod evidence;
pub(crate) mod explanation;
pub(crate) mod files;
pub(crate) mod findings;
pub(crate) mod hypotheses;
pub(crate) mod incidents;
pub(crate) mod items;
pub(crate) mod logs;
pub(crate) mod note;
pub(crate) mod overview;
pub(crate) mod people;
pub(crate) mod playbooks;
pub(crate) mod post_mortem;
pub(crate) mod query;
pub(crate) mod questions;
pub(crate) mod scope;
pub(crate) mod steps;
pub(crate) mod streams;
pub(crate) mod thread_dumps;
pub(crate) mod timeline;
pub(crate) mod traps;
pub(crate) mod wall;
