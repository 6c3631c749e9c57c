//! Integration tests for the public API of `ledger`.

#![expect(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    reason = "panicking is how a test fails"
)]

mod absences;
mod action_windows;
mod actions;
mod assignees;
mod attributes;
mod audiences;
mod authoring;
mod briefs;
mod chain;
mod completeness;
mod conclusions;
mod confirmations;
mod contradictions;
mod corroboration;
mod damaged_values;
mod decisions;
mod disputes;
mod documents;
mod every_kind;
mod evidence_titles;
mod exports;
mod feeds;
mod fixture;
mod folding;
mod golden;
mod history;
mod hypotheses;
mod inbox;
mod invitations;
mod lifecycle;
mod markdown;
mod members;
mod merges;
mod note;
mod overview;
mod own_agents;
mod permits;
mod predictions;
mod references;
mod rendering;
mod report;
mod retractions;
mod revisions;
mod roles;
mod rulings;
mod set_aside;
mod shortening;
mod source_modes;
mod steps;
mod stored_episodes;
mod stored_forms;
mod stories;
mod summary;
mod supplies;
mod texts;
mod time_axis;
mod timeline;
mod views;
mod visibility;
mod watch;
