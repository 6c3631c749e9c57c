//! Charts, their menu, the time range picker and the overview's chart cards.

pub mod cards;
pub mod chart;
pub mod dialogs;
pub(crate) mod inline;
pub mod menu;
pub mod refresh;
pub(crate) mod run_status;
pub(crate) mod time_axis;
pub mod time_range;
