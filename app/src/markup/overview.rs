//! The parts of the overview and the wall that the server draws. Start at `room`.

pub(crate) mod axis;
mod episode_bars;
mod history;
mod lanes;
mod leads;
mod offers;
mod order;
pub(crate) mod present;
pub(crate) mod related_list;
pub(crate) mod room;
mod same_metric;
mod two_facts;
