//! Stored query results and attachments.

pub(crate) mod attachments;
pub(crate) mod card;
mod chart_views;
pub(crate) mod comparison;
pub(crate) mod details;
pub(crate) mod diagnosis;
pub(crate) mod dialogs;
pub(crate) mod figures;
mod heading;
pub(crate) mod lines;
pub(crate) mod menu;
pub(crate) mod notices;
pub(crate) mod page;
pub(crate) mod redaction;
pub(crate) mod reruns;
pub(crate) mod result;
pub(crate) mod tally;
mod views;
