//! What can be done with a lead: open it, record it as a finding, or dismiss it.

use super::page::Leads;
use crate::api::changes::DismissLead;
use crate::features::query::fields::Fields;
use crate::features::query::requested::request_run;
use crate::ui::dialog::dialog_url;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::submission::Submission;
use api::changes::{PatternLead, Scan, ScanKind, ScanStatus, Signal as Measured, Windows};
use api::explore::Filter;
use evidence::time::Window;
use ledger::id::{EvidenceId, StreamKey};
use leptos::prelude::*;
use std::hash::{DefaultHasher, Hash, Hasher};

/// A metric's query shows at most this many incident windows before the incident, since a baseline
/// of another day would leave too few points in it.
const MAX_WINDOWS_BEFORE: i64 = 3;
/// A shorter window counts as this long, so that a baseline just before it is always shown.
const MIN_WINDOW_SECS: i64 = 600;

/// Where a lead opens.
#[derive(Clone)]
pub(super) struct Link {
    page: PageContext,
    url: String,
    /// The query that a click runs, if the viewer may query its stream.
    query: Option<(StreamKey, String)>,
}

impl Link {
    /// `None` for an empty query.
    pub fn to_query(leads: Leads, scan: &Scan, text: &str, window: Window) -> Option<Self> {
        if text.is_empty() {
            return None;
        }
        let (language, view) = match scan.kind {
            ScanKind::Metrics => ("promql", ""),
            ScanKind::Logs => ("kql", "&explore=1"),
        };
        let fields = Fields {
            language: language.to_owned(),
            text: text.to_owned(),
            ..Fields::of_window(window)
        };
        let url = leads.page.path(&format!("s/{}{}{view}", scan.stream, fields.to_url(None)));
        Some(Self { page: leads.page, url, query: Some((scan.stream.clone(), fields.text)) })
    }

    pub fn to_series(leads: Leads, evidence: EvidenceId, query: &str) -> Option<Self> {
        let scan = leads.find_scan(evidence, ScanKind::Metrics)?;
        let Windows { baseline, incident } = scan.windows;
        let before_secs = MAX_WINDOWS_BEFORE * incident.secs().max(MIN_WINDOW_SECS);
        let start = baseline.start.clamp(incident.start.plus_secs(-before_secs), incident.start);
        Self::to_query(leads, &scan, query, Window { start, end: incident.end })
    }

    /// Its query, or the page of its source.
    pub fn to_signal(leads: Leads, signal: &Measured) -> Option<Self> {
        if signal.link.is_empty() {
            return Self::to_series(leads, signal.evidence?, &signal.shift.query);
        }
        Some(Self { page: leads.page, url: leads.page.path(&signal.link), query: None })
    }

    /// A pattern that is gone has lines only in the baseline.
    pub fn to_pattern(leads: Leads, lead: &PatternLead) -> Option<Self> {
        let scan = leads.find_scan(lead.evidence, ScanKind::Logs)?;
        let Windows { baseline, incident } = scan.windows;
        let window = if lead.pattern.current.count == 0 { baseline } else { incident };
        Self::to_query(leads, &scan, &Filter::join_as_kql(&lead.pattern.filters), window)
    }

    /// `html` is markup in which all text is escaped.
    pub fn render(self, class: &'static str, html: String) -> AnyView {
        let Self { page, url, query } = self;
        let run = move |_| {
            if let Some((stream, text)) = &query
                && page.can_write()
                && page.header.read().me.asks.contains(stream)
            {
                request_run(text.clone());
            }
        };
        view! { <a class=class href=url on:click=run inner_html=html></a> }.into_any()
    }
}

/// Like [`Link::render`], but also for a lead that cannot be opened.
pub(super) fn render_text(link: Option<Link>, class: &'static str, html: String) -> AnyView {
    match link {
        Some(link) => link.render(class, html),
        None => view! { <span class=class inner_html=html></span> }.into_any(),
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

/// A form's name must be short and unique on the page, and a lead's key can be long.
pub(super) fn name_form(prefix: &str, key: &str) -> String {
    let mut hasher = DefaultHasher::new();
    key.hash(&mut hasher);
    format!("{prefix}-{:x}", hasher.finish() >> 32)
}
