//! What can be done with a lead: open it, record it as a finding, or dismiss it.

use super::page::Leads;
use crate::api::changes::DismissLead;
use crate::features::query::requested::request_linked_run;
use crate::markup::changes::lead_link::LeadLink;
use crate::markup::html::Html;
use crate::ui::dialog::dialog_url;
use crate::ui::field::hidden;
use crate::ui::form::{CommandForm, name_form};
use crate::ui::icon::{Icon, icon};
use crate::ui::reactive::Show;
use crate::ui::submission::Submission;
use evidence::time::Window;
use ledger::id::{EvidenceId, StreamKey};
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use service_types::changes::{PatternLead, Scan, ScanStatus, Signal as Measured, Target};

/// Where a lead opens.
#[derive(Clone)]
pub(super) struct Link(LeadLink);

impl Link {
    pub fn new(leads: Leads, target: Option<Target>) -> Option<Self> {
        LeadLink::new(&leads.page.slug(), target?).map(Self)
    }

    pub fn to_query(leads: Leads, scan: &Scan, text: &str, window: Window) -> Option<Self> {
        Self::new(leads, Target::of_query(scan, text, window))
    }

    pub fn to_series(leads: Leads, evidence: EvidenceId, query: &str) -> Option<Self> {
        Self::new(leads, Target::of_series(&leads.view.read(), evidence, query))
    }

    pub fn to_signal(leads: Leads, signal: &Measured) -> Option<Self> {
        Self::new(leads, Target::of_signal(&leads.view.read(), signal))
    }

    pub fn to_pattern(leads: Leads, lead: &PatternLead) -> Option<Self> {
        Self::new(leads, Target::of_pattern(&leads.view.read(), lead))
    }

    pub fn render(self, class: &'static str, html: Html) -> AnyView {
        let LeadLink { url, query } = self.0;
        let html = html.into_string();
        let run = move |event: MouseEvent| request_linked_run(&event);
        view! { <a class=class href=url data-run=query on:click=run inner_html=html></a> }
            .into_any()
    }
}

/// Like [`Link::render`], but also for a lead that cannot be opened.
pub(super) fn render_text(link: Option<Link>, class: &'static str, html: Html) -> AnyView {
    match link {
        Some(link) => link.render(class, html),
        None => view! { <span class=class inner_html=html.into_string()></span> }.into_any(),
    }
}

/// The address of the dialog that records `text`.
pub(super) fn link_finding(stream: &StreamKey, text: &str, evidence: EvidenceId) -> String {
    let evidence = evidence.to_string();
    dialog_url("kafka-finding", &[("stream", &stream.0), ("text", text), ("evidence", &evidence)])
}

/// An item of a menu. `None` while the scan runs, since it cannot be cited yet.
pub(super) fn render_record(scan: &Scan, text: &str, evidence: EvidenceId) -> Option<AnyView> {
    if scan.status != ScanStatus::Complete {
        return None;
    }
    let url = link_finding(&scan.stream, text, evidence);
    Some(view! { <a class="menu-item" href=url>"Record finding"</a> }.into_any())
}

/// The menu of a lead that is not a service, for a viewer who can write.
pub(super) fn render_menu(leads: Leads, key: &str, name: &str, record: ViewFn) -> AnyView {
    let undo = render_undo(leads, key);
    let key = StoredValue::new(key.to_owned());
    let label = StoredValue::new(format!("Actions for {name}"));
    view! {
        <div class="lead-actions">
            {undo}
            <Show when=move || leads.page.can_write()>
                <details class="menu-anchor" aria-label=label.get_value()>
                    <summary class="icon-button">
                        {icon(Icon::More)} <span class="sr-only">{label.get_value()}</span>
                    </summary>
                    <div class="menu">
                        {record.run()} {render_dismiss(leads, &key.get_value(), "menu-item")}
                    </div>
                </details>
            </Show>
        </div>
    }
    .into_any()
}

/// One button both dismisses and restores, so that it keeps the focus.
pub(super) fn render_dismiss(leads: Leads, key: &str, class: &'static str) -> AnyView {
    let action = Submission::to::<DismissLead>();
    let name = name_form("dismiss", &format!("{class} {key}"));
    let field = hidden("key", key);
    let key = key.to_owned();
    let is_dismissed = Memo::new(move |_| leads.is_dismissed(&key));
    view! {
        <CommandForm action name answers_here=true>
            {field}
            <input type="hidden" name="restore" value=move || is_dismissed.get().to_string()/>
            <button class=class>
                {move || if is_dismissed.get() { "Undo dismissal" } else { "Dismiss for everyone" }}
            </button>
        </CommandForm>
    }
    .into_any()
}

/// Appears beside a lead that was dismissed from its menu.
pub(super) fn render_undo(leads: Leads, key: &str) -> AnyView {
    let key = StoredValue::new(key.to_owned());
    view! {
        <Show when=move || leads.is_dismissed(&key.read_value()) && leads.page.can_write()>
            {render_dismiss(leads, &key.get_value(), "link")}
        </Show>
    }
    .into_any()
}
