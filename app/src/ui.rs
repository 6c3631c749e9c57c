//! The component set. It imports no feature.

pub(crate) mod absence;
pub(crate) mod analysis_links;
pub(crate) mod appearance;
pub mod as_of;
pub(crate) mod cautions;
pub mod chip;
pub(crate) mod count;
pub(crate) mod dialog;
pub(crate) mod dom;
pub mod draft;
pub mod error;
pub(crate) mod external_link;
pub mod field;
pub(crate) mod focus;
pub mod form;
pub(crate) mod form_base;
pub(crate) mod icon;
pub(crate) mod item;
pub(crate) mod list;
pub(crate) mod markdown;
pub(crate) mod menu;
pub(crate) mod numbers;
pub mod outcome;
pub(crate) mod owner_form;
pub(crate) mod page;
pub(crate) mod pager;
pub(crate) mod picker;
pub(crate) mod proof_preview;
pub mod prose;
pub(crate) mod query_fields;
pub(crate) mod query_string;
pub(crate) mod raw_text;
pub(crate) mod reactive;
pub(crate) mod refocus;
pub(crate) mod reload;
pub(crate) mod result_table;
pub(crate) mod status;
pub(crate) mod stream_context;
pub(crate) mod submission;
pub(crate) mod table;
pub(crate) mod tabs;
pub mod time;
pub(crate) mod timeout;
pub(crate) mod toast;

#[doc(hidden)]
pub use crate::compat::modules::ui::*;
#[doc(hidden)]
pub use crate::compat::ui::*;
