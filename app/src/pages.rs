//! The pages, one file each.

pub mod brief;
pub mod hypotheses;
pub mod incidents;
pub mod join;
pub mod late;
pub mod leadership;
pub mod new_incident;
pub mod post_mortem;
pub mod queue_map;
pub mod search;
mod setup;
pub mod sign_in;
pub mod stream;
pub mod thing;
pub mod timeline;
pub mod war_room;
