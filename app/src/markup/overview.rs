//! The parts of the overview that the server draws. Start at `first_screen`.

mod episode_bars;
pub(crate) mod first_screen;
pub(crate) mod history;
pub(crate) mod lanes;
pub(crate) mod leadership_card;
mod offers;
mod order;
pub(crate) mod present;
pub(crate) mod related_list;
mod same_metric;
pub(crate) mod two_facts;
