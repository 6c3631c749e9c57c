//! The tabs and menu entries of single pages, which the palette finds from any page.

use crate::live::Live;
use crate::ui::menu::MenuItem;
use crate::ui::page::PageContext;
use leptos::prelude::*;

/// The label of each view, and its address within the incident.
const VIEWS: [(&str, &str); 10] = [
    ("Hypotheses: Ruled out", "hypotheses?view=ruled-out"),
    ("Hypotheses: Retractions", "hypotheses?view=retractions"),
    ("Hypotheses: Tests with an expected result", "hypotheses?view=predictions"),
    ("Hypotheses: All contradictions", "hypotheses?view=contradictions"),
    ("Timeline: Order by time occurred", "timeline"),
    ("Timeline: Order by time recorded", "timeline?by=recorded"),
    ("Timeline: Group by type", "timeline"),
    ("Timeline: Group by stream", "timeline?lanes=stream"),
    ("Timeline: Group by person", "timeline?lanes=person"),
    ("Timeline: Group by broker", "timeline?lanes=broker"),
];

pub(super) fn list_folded(page: PageContext) -> Vec<MenuItem> {
    let mut items = Vec::from(VIEWS.map(|(label, path)| MenuItem::link(label, page.path(path))));
    items.push(MenuItem::dialog("Timeline: Longest gaps", "longest-gaps", &[]));
    if page.can_write() {
        items.push(MenuItem::dialog("Test an expected result", "new-prediction", &[]));
        let live = use_context::<Live>().unwrap_or_default();
        let has_rules = live.with_displayed(|incident| {
            incident.is_some_and(|incident| !incident.state.list_lanes().rules.is_empty())
        });
        items.extend(has_rules.then(|| MenuItem::dialog("Edit episodes", "set-aside", &[])));
        for (key, name) in page.streams.get() {
            let label = format!("Attach to {name}");
            items.push(MenuItem::dialog(&label, "attach-to-stream", &[("stream", &key.0)]));
        }
    }
    if page.can_decide() {
        items.extend([
            MenuItem::dialog("Invite people: Create invite links", "invite", &[]),
            MenuItem::link("Invite people: Add a person", page.path("people?add=person")),
            MenuItem::dialog("Connect an agent", "connect-agent", &[]),
        ]);
    }
    if page.coordinates() {
        items.push(MenuItem::dialog("Running note: Start a new pass", "start-pass", &[]));
    }
    items
}
