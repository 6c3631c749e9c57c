//! The charts, sentences and links that the What changed page shares with the overview and the wall.

pub(crate) mod alert_chart;
pub(crate) mod answers;
pub(crate) mod axis;
pub(crate) mod change_lines;
pub(crate) mod facts;
pub(crate) mod lead_link;
pub(crate) mod shapes;
