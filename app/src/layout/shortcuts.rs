//! Keyboard shortcuts. A page declares its own with `data-key` on a field, link or button.

use super::overlays::follow_links;
use crate::glue::{keep_focus, storage};
use crate::live::{Live, Move};
use crate::ui::dialog::{Overlays, dialog_url};
use crate::ui::dom::{closest, find, install_widgets};
use crate::ui::list::CollectView;
use crate::ui::reactive::effect;
use ledger::id::EvidenceId;
use leptos::ev::keydown;
use leptos::prelude::*;
use leptos::web_sys::{HtmlElement, HtmlFormElement, KeyboardEvent};
use wasm_bindgen::JsCast;

const SETTING: &str = "inquest:keys";
const FIELDS: &str = "input:not([type='range']), textarea, select, [contenteditable='true']";
const SHORTCUTS: &[(&str, &str)] = &[
    ("Ctrl+K or /", "Find a page, command or ID"),
    ("q", "Ask a question"),
    ("e", "Write a query"),
    ("f", "Record a finding"),
    ("n", "Write a note"),
    ("t", "Add a timeline entry"),
    ("h", "Add a hypothesis"),
    ("a", "Add an action"),
    ("r", "Retract the finding on this page"),
    ("i", "New incident, in the incident list"),
    ("b", "View an earlier time"),
    ("[ ]", "Previous or next event"),
    ("Enter", "Run the query; Shift+Enter starts a new line"),
    ("Ctrl+Enter", "Submit any form"),
    ("Esc", "Leave a field, close, or return to live"),
    ("← → + − 0", "In a chart: move, zoom, reset"),
    ("Enter", "In a chart: add the point to the timeline"),
    ("?", "Show this list"),
];

/// Installs the application's keyboard and click handlers.
#[component]
pub fn GlobalHandlers() -> impl IntoView {
    let shortcuts =
        Shortcuts { live: use_context().unwrap_or_default(), overlays: Overlays::current() };
    follow_links();
    effect(move |_| {
        keep_focus();
        install_widgets();
        let listener = window_event_listener(keydown, move |event| {
            if !event.default_prevented() && shortcuts.handle(&event).is_some() {
                event.prevent_default();
            }
        });
        on_cleanup(move || listener.remove());
    });
}

/// Each handler returns `None` if it leaves the key to the browser.
#[derive(Clone, Copy)]
struct Shortcuts {
    live: Live,
    overlays: Overlays,
}

impl Shortcuts {
    fn handle(self, event: &KeyboardEvent) -> Option<()> {
        let has_control = event.ctrl_key() || event.meta_key();
        match (event.key().as_str(), closest(event, FIELDS)) {
            ("Enter", _) if has_control => {
                closest(event, "form")?.dyn_ref::<HtmlFormElement>()?.request_submit().ok()
            }
            ("k", _) if has_control => self.search(),
            _ if has_control
                || event.alt_key()
                || find(":modal:is(dialog), .sidebar:popover-open").is_some() =>
            {
                None
            }
            ("Escape", Some(field)) => field.dyn_ref::<HtmlElement>()?.blur().ok(),
            ("Escape", None) => self.travel(Move::Now),
            (key, None) if are_single_keys_on() => {
                activate_element(key).or_else(|| self.handle_single_key(key))
            }
            _ => None,
        }
    }

    fn handle_single_key(self, key: &str) -> Option<()> {
        match key {
            "/" => self.search(),
            "?" => self.open("shortcuts", &[]),
            "b" => self.open("history", &[]),
            "[" => self.travel(Move::Back),
            "]" => self.travel(Move::On),
            _ if self.live.past.is_on() => None,
            "q" => self.open("ask", &[]),
            "h" => self.open("new-hypothesis", &[]),
            "a" => self.open("new-action", &[]),
            "t" => self.open("new-entry", &[("evidence", &evidence_in_url().unwrap_or_default())]),
            "n" => location().set_href(&format!("/i/{}#note-text", self.live.slug()?)).ok(),
            _ => None,
        }
    }

    fn open(self, dialog: &str, params: &[(&str, &str)]) -> Option<()> {
        self.live.slug().map(|_| self.overlays.open(&dialog_url(dialog, params)))
    }

    fn search(self) -> Option<()> {
        self.open("palette", &[]).or_else(|| location().set_href("/search").ok())
    }

    fn travel(self, to: Move) -> Option<()> {
        self.live.slug().map(|_| self.live.travel(to))
    }
}

fn evidence_in_url() -> Option<String> {
    let id: EvidenceId = location().pathname().ok()?.rsplit('/').next()?.parse().ok()?;
    Some(id.to_string())
}

fn are_single_keys_on() -> bool {
    storage::read(SETTING).as_deref() != Some("off")
}

/// Focuses or clicks the visible element that declares `key`.
fn activate_element(key: &str) -> Option<()> {
    let letter = key.parse().ok().filter(char::is_ascii_lowercase)?;
    let element: HtmlElement = find(&format!("[data-key='{letter}']"))?.dyn_into().ok()?;
    element.offset_parent()?;
    if element.matches(FIELDS).ok()? {
        return element.focus().ok();
    }
    element.click();
    Some(())
}

#[component]
pub(super) fn ShortcutList() -> impl IntoView {
    let rows = SHORTCUTS
        .iter()
        .map(|&(key, action)| view! { <dt><kbd>{key}</kbd></dt> <dd>{action}</dd> });
    let is_on = cfg!(feature = "ssr") || are_single_keys_on();
    let switch =
        |event| storage::write(SETTING, if event_target_checked(&event) { "on" } else { "off" });
    view! {
        <dl class="card-body properties">{rows.collect_view()}</dl>
        <label class="card-footer">
            <input type="checkbox" checked=is_on on:change=switch/> "Use single-key shortcuts"
        </label>
    }
}
