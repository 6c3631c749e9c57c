//! The wall display: one screen, without controls, that can be read across a room.

mod fit;
pub(crate) mod page;
mod panels;
