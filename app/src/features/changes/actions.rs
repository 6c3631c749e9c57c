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
use ledger::id::EvidenceId;
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use service_types::changes::{Scan, ScanStatus, Target};

/// A link that opens `target`, and runs its query. `None` for a lead that cannot be opened.
pub(super) fn render_link(
    leads: Leads,
    target: Option<Target>,
    class: &'static str,
    html: Html,
) -> Option<AnyView> {
    let LeadLink { url, query } = LeadLink::new(&leads.page.slug(), target?)?;
    let html = html.into_string();
    let run = move |event: MouseEvent| request_linked_run(&event);
    Some(
        view! { <a class=class href=url data-run=query on:click=run inner_html=html></a> }
            .into_any(),
    )
}

/// An item of a menu. `None` while the scan runs, since it cannot be cited yet.
pub(super) fn render_record(scan: &Scan, text: &str, evidence: EvidenceId) -> Option<AnyView> {
    if scan.status != ScanStatus::Complete {
        return None;
    }
    let evidence = evidence.to_string();
    let fields =
        [("stream", scan.stream.0.as_str()), ("text", text), ("evidence", evidence.as_str())];
    let url = dialog_url("kafka-finding", &fields);
    Some(view! { <a class="menu-item" href=url>"Record finding"</a> }.into_any())
}

/// The menu of a lead, for a viewer who can write.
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
