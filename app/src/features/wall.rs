//! The wall display: one screen, without controls, that can be read across a room.
//!
//! The server draws it in `markup::wall`. The `page` loads it again every few seconds, and `fit` then
//! leaves out the rows for which the display has no room.

mod fit;
pub(crate) mod page;
