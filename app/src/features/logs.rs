//! The log explorer: the search bar, and the lines of a search or an uploaded log.
//!
//! `search` holds what the user is editing, and `context` the result on screen. `view` lays out that
//! result with its tabs. A tab that needs more from the server, such as patterns, calls
//! `LogContext::load` with a task, and shows the `Outcome` that `task` returns for it.

mod bar;
mod baseline;
mod columns;
mod comparison;
mod completion;
mod context;
mod count;
mod differences;
mod field_list;
mod filters;
mod histogram;
mod line;
mod patterns;
mod search;
mod table;
mod task;
mod view;

pub(crate) use bar::SearchBar;
pub(crate) use comparison::{is_comparison, render_comparison};
pub(crate) use context::PreloadedLines;
pub(crate) use search::{Search, build_repeat, find_any_search, find_search};
pub(crate) use view::{FileLines, SearchResult, lists_lines};
