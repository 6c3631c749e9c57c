//! The wall display: the overview's cards in larger type and without controls, to be read across a room.
//!
//! The `page` keeps them current, and `fit` makes them fit the display.

mod fit;
pub(crate) mod page;
