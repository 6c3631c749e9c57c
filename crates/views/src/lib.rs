//! View models: pure functions of the state, the display names and the viewer.
//!
//! Views hold absolute times; the UI converts them to ages. Text is passed as
//! [`Prose`](ledger::text::Prose) and parsed when rendered. The server and the browser compute the
//! same views from the same folded state.

pub mod action;
pub mod action_summary;
pub mod cautions;
pub mod changes;
pub mod chat;
pub mod chip;
pub mod claim_context;
pub mod context;
pub mod contradiction;
pub mod discussion;
pub mod evidence;
pub mod finding;
pub mod finding_uses;
pub mod follow_up;
pub mod header;
pub mod hypothesis;
pub mod hypothesis_board;
pub mod hypothesis_review;
pub mod hypothesis_standing;
pub mod hypothesis_table;
pub mod inbox;
pub mod incident_row;
pub mod investigation;
pub mod item;
pub mod item_title;
pub mod note;
pub mod note_feed;
pub mod overview;
pub mod paging;
pub mod parts;
pub mod pass_summary;
pub mod prediction;
pub mod proof;
pub mod question;
pub mod question_status;
pub mod record;
pub mod resolution;
pub mod reversal;
pub mod simulation;
pub mod steps;
pub mod stream;
pub mod time_axis;
pub mod timeline;
pub mod timeline_entry;
pub mod timeline_feeds;
pub mod timeline_items;
pub mod timeline_list;
pub mod welcome;
pub mod wording;
pub mod work;
pub mod workspace;

pub use context::describe_result;
