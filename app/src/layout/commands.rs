//! The incident-wide commands, shared by the header's menus and the palette.

use super::navigation::use_navigation;
use super::status_rights::{can_set_status, name_status_owner};
use crate::api::incident::ShowKafkaViews;
use crate::format::state_word;
use crate::live::Live;
use crate::ui::menu::MenuItem;
use crate::ui::page::PageContext;
use ledger::model::event::IncidentState;
use leptos::prelude::*;
use server_fn::ServerFn;

pub(super) fn add_items() -> Vec<MenuItem> {
    vec![
        MenuItem::dialog("Ask a question", "ask", &[]),
        MenuItem::dialog("Add hypothesis", "new-hypothesis", &[]),
        MenuItem::dialog("Add action", "new-action", &[]),
        MenuItem::dialog("Add timeline entry", "new-entry", &[]),
        MenuItem::dialog("Flag contradiction", "new-contradiction", &[]),
    ]
}

pub(super) fn status_items(page: PageContext) -> Vec<MenuItem> {
    if use_context::<Live>().is_some_and(|live| live.past.is_on()) {
        return Vec::new();
    }
    if !can_set_status(page) {
        return vec![MenuItem::dialog(&name_status_owner(page), "coordinator", &[])];
    }
    let header = page.header.read();
    if header.closed.is_some() {
        return vec![MenuItem::dialog("Reopen incident", "reopen-incident", &[])];
    }
    let item = |state| {
        let name = if state == IncidentState::Resolved { "resolve" } else { "change-status" };
        let state = state_word(state);
        MenuItem::dialog(&format!("Mark as {state}"), name, &[("state", state)])
    };
    let states = [IncidentState::Investigating, IncidentState::Mitigated, IncidentState::Resolved];
    states.into_iter().filter(|state| *state != header.state).map(item).collect()
}

pub(super) fn incident_items(page: PageContext) -> Vec<MenuItem> {
    let mut items = vec![
        MenuItem::dialog("Incident details", "incident-details", &[]),
        MenuItem::link("Handover brief", page.path("brief")),
    ];
    if !page.coordinates() {
        return items;
    }
    if page.header.read().closed.is_none() {
        let (kafka, show) = if use_navigation().read().shows_kafka {
            ("Hide Kafka views", "false")
        } else {
            ("Show Kafka views", "true")
        };
        items.extend([
            MenuItem::dialog("Edit title and description", "edit-incident", &[]),
            MenuItem::dialog("Schedule next update", "update-due", &[]),
            MenuItem::dialog("Hand over coordination", "hand-over", &[]),
            MenuItem::command(kafka, ShowKafkaViews::url(), &[("show", show)]),
            MenuItem::dialog("Close incident", "close-incident", &[]),
        ]);
    }
    items.push(MenuItem::dialog("Change visibility", "visibility", &[]));
    items.push(MenuItem::dialog("Redact text", "redact", &[]).danger());
    items
}
