//! The shell around every page: sidebar, header, notices and keyboard shortcuts.

pub(crate) mod account_menu;
pub(crate) mod changes;
pub(crate) mod claims;
pub(crate) mod clock;
mod commands;
pub(crate) mod connection;
pub(crate) mod dialogs;
mod drill;
mod folded;
pub(crate) mod frame;
pub(crate) mod header;
pub(crate) mod history;
mod impact;
pub(crate) mod inbox;
mod loading;
pub(crate) mod navigation;
mod overlays;
mod palette;
mod preview;
mod resolution;
pub(crate) mod shortcuts;
mod sidebar;
pub(crate) mod site;
pub(crate) mod site_page;
pub(crate) mod status_rights;
pub(crate) mod watch;
