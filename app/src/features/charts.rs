//! Charts, their menu, the time range picker and the overview's chart cards.

pub mod chart;
