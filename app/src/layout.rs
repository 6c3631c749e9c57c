//! The shell around every page: sidebar, header, notices and keyboard shortcuts.

pub(crate) mod changes;
pub(crate) mod clock;
pub(crate) mod connection;
pub(crate) mod frame;
pub(crate) mod header;
pub(crate) mod history;
pub(crate) mod inbox;
pub(crate) mod shortcuts;
pub(crate) mod watch;
