//! The log explorer: builds its requests to a search source, and reads their stored responses.
//!
//! A *task* is what the user asks about the lines of a search, such as their patterns. Its *result*
//! is one recorded query: Query DSL that takes the path of any other query, with the search and the
//! task in an annotation beside the body. A task that needs more requests records these other
//! *parts* as probes of the result. Nothing here is cached or sends anything; the engine does that
//! in `crates/core-services/src/queries/explore.rs`.
//!
//! For example, patterns are found in samples, and then counted in the source:
//!
//! | Part | Request | Built in |
//! |---|---|---|
//! | Main | A sample of the window | `plan` |
//! | Companion | A sample of the baseline | `plan` |
//! | RareSevere, RareOthers | Pages of the window without the kinds of line that are known | `rare` |
//! | Usual | A page of the baseline with only the kinds that its sample lacks | `rare` |
//! | Counts | The lines of each pattern in the window, in the baseline and between them | `counts` |
//! | History | The last line of each pattern that the baseline lacks, in the week before | `history` |
//!
//! [`read()`] builds the result from whichever responses have arrived. After the last request, the
//! engine stores the rows of patterns and field differences, so that a citation never moves.
//!
//! [`FileExplorer`] carries out the same tasks on an uploaded log, and records nothing. Both get each
//! record's message, level and service from `crates/file-readers/src/logs/record.rs`.

mod annotation;
mod clause;
mod counts;
pub(crate) mod differences;
mod field_use;
mod file;
mod filter;
mod history;
mod kinds;
pub mod kubernetes;
mod levels;
mod lines;
mod members;
mod offers;
mod patterns;
mod plan;
mod rare;
pub mod read;
mod remainder;
pub mod result_view;
mod sample;
mod schema;
mod scope;
mod selector;
pub mod settings;
mod stored;
mod values;
mod windows;

pub use analysis::framework::baseline::choose_windows;
pub use annotation::find_comparison;
pub use annotation::{counts_patterns, find_quoted_line, find_search, mark_as_ad_hoc};
pub use counts::load_gap_counts;
pub use differences::compare_windows;
pub use field_use::{FieldUse, RoleUse, describe_fields};
pub use file::{FileExplorer, FileRequest};
pub use filter::passes;
pub use lines::build_lines_view;
pub use members::{Members, RECORD_MARK, describe_members};
pub use offers::QueryWriter;
pub use patterns::{PatternCount, find_patterns};
pub use plan::{Plan, Planner, shrink_sample};
pub use read::describe_missing;
pub use read::read;
pub use sample::Sample;
pub use schema::Schema;
pub use scope::{LogScope, ScopeSurvey};
pub use stored::list_supporting;
pub use windows::find_active_window;
