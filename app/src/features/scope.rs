//! Where the scans look: the lines on the overview and on What changed, and the dialog that changes it.

pub(crate) mod dialog;
pub(crate) mod lines;
