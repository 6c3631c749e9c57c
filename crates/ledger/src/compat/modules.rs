//! The released paths of modules that have moved, grouped by the module that held them.

pub(crate) mod root {
    pub use crate::access::agents;
    pub use crate::access::authorization as may;
    pub use crate::access::invitations;
    pub use crate::access::solo;
    pub use crate::model::actor;
    pub use crate::model::calculations;
    pub use crate::model::command;
    pub use crate::model::event;
    pub use crate::model::linked_runs;
    pub use crate::model::record;
    pub use crate::model::refusal;
    pub use crate::model::result_views;
    pub use crate::model::search;
    pub use crate::model::state;
    pub use crate::model::system_event as system;
    pub use crate::model::transfers;
    pub use crate::model::trap;
    pub use crate::post_mortem::evidence_title;
    pub use crate::replay::apply;
    pub use crate::replay::history;
    pub use crate::replay::ratings;
    pub use crate::rules::alert;
    pub use crate::rules::assessment;
    pub use crate::rules::stale;
    pub use crate::rules::steps;
    pub use crate::rules::supplier as supply;
}

pub(crate) mod view {
    pub use crate::post_mortem::pages as post_mortem;
    pub use crate::rules::action_status as action_list;
    pub use crate::rules::drafts;
    pub use crate::rules::titles;
    pub use crate::view::incident_row as row;
    pub use crate::view::investigation as war_room;
    pub use crate::view::timeline_entry as moment;
}
