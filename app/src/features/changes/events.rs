//! The changes beneath the large chart, each with a menu. A change that appears in the list of
//! leads is listed there instead.

use super::actions::{render_dismiss, render_link, render_record, render_undo};
use super::commits::CommitQuery;
use super::page::Leads;
use super::toggle::Toggle;
use crate::api::detected_changes::DetectedChange;
use crate::features::timeline::detected::render_entry_form;
use crate::markup::changes::axis::Axis;
use crate::markup::changes::change_lines::{
    ChangeLines, Placement, draw_change, name_event, place_change,
};
use crate::ui::chip::{id_chip, worded_chip};
use crate::ui::dialog::dialog_url;
use crate::ui::reactive::{For, Show};
use ledger::model::event::EntryType;
use leptos::prelude::*;
use service_types::changes::{Event, EventKind, Scan, ScanKind, ScanStatus, Target};

pub(super) fn render_changes(leads: Leads) -> AnyView {
    let shows_all = Toggle::new("all_changes");
    let lines = Memo::new(move |_| {
        let (mut changes, order) = (leads.list_events(), leads.order.read());
        changes.retain(|change| !order.has_change(change));
        leads.axis.get().map(|axis| ChangeLines::choose(axis, &changes)).unwrap_or_default()
    });
    let shown = Signal::derive(move || lines.get().shown);
    let folded = Signal::derive(move || lines.get().folded);
    let label = move || lines.get().fold_label;
    let has_none = move || {
        let view = leads.view.read();
        let services = leads.services.read();
        let is_complete =
            |scan: &Scan| scan.kind == ScanKind::Metrics && scan.status == ScanStatus::Complete;
        view.scans.iter().any(is_complete)
            && services.order.changed.is_empty()
            && services.events.is_empty()
            && services.services.iter().all(|service| service.events.is_empty())
    };
    view! {
        <ol id="other-changes" class="change-lines" aria-label="Changes">
            {render_lines(leads, shown, true)}
            <Show when=move || !folded.read().is_empty()>
                <li class="older">{shows_all.render_switch("link", label.into_any())}</li>
            </Show>
            <Show when=move || shows_all.is_on()>{render_lines(leads, folded, false)}</Show>
            <Show when=has_none>
                <li class="older meta">"No deploys, restarts or other changes were found."</li>
            </Show>
        </ol>
    }
    .into_any()
}

/// Only lines that are `at_their_times` follow the axis.
fn render_lines(leads: Leads, changes: Signal<Vec<Event>>, at_their_times: bool) -> AnyView {
    let rows = move || {
        let revision = leads.find_revision();
        changes.get().into_iter().map(|change| (change, revision.clone())).collect::<Vec<_>>()
    };
    let key = |(change, revision): &(Event, String)| {
        (change.to_key(), change.cite(), change.entry, change.action, revision.clone())
    };
    let render = move |(change, _): (Event, String)| {
        untrack(|| Some(render_line(leads, leads.axis.get()?, change, at_their_times)))
    };
    view! { <For each=rows key children=render/> }.into_any()
}

fn render_line(leads: Leads, axis: Axis, change: Event, is_at_its_time: bool) -> AnyView {
    let Placement { class, style } = if is_at_its_time {
        place_change(axis, &change)
    } else {
        Placement { class: "change-line", style: String::new() }
    };
    let key = change.to_key();
    let undo = render_undo(leads, &key);
    let class = move || {
        if leads.is_dismissed(&key) { format!("{class} dismissed") } else { class.to_owned() }
    };
    let label = change.title.clone();
    let face = draw_change(axis, &change).into_string();
    let chip = render_chip(&change);
    let dismissal_key = StoredValue::new(change.to_key());
    let commits =
        CommitQuery::of_change(leads, &change).map(|query| query.render(leads, "menu-item"));
    // An entry of the timeline has no scan, and its chip leads to its actions.
    let content = match render_items(leads, &change) {
        None => view! { <span class="change-face" inner_html=face></span> }.into_any(),
        Some(items) => view! {
            <details class="menu-anchor" aria-label=label>
                <summary class="change-face" inner_html=face></summary>
                <div class="menu">
                    {commits} {items}
                    <Show when=move || leads.page.can_write()>
                        {render_dismiss(leads, &dismissal_key.get_value(), "menu-item")}
                    </Show>
                </div>
            </details>
        }
        .into_any(),
    };
    view! { <li class=class style=style>{content} {chip} {undo}</li> }.into_any()
}

/// The action or the timeline entry that records the change.
pub(super) fn render_chip(change: &Event) -> Option<AnyView> {
    let entry = change.entry.map(|id| worded_chip(id.into(), "On the timeline".to_owned()));
    change.action.map(id_chip).or(entry)
}

fn find_scan(leads: Leads, change: &Event) -> Option<Scan> {
    let kind = if change.is_logged() { ScanKind::Logs } else { ScanKind::Metrics };
    leads.find_scan(change.evidence?, kind)
}

/// The items of a change's menu, except its commits and its dismissal. `None` for a change without a
/// scan.
pub(super) fn render_items(leads: Leads, change: &Event) -> Option<AnyView> {
    if change.kind == EventKind::Commit {
        let target = Target::of_change(&leads.view.read(), change);
        return render_link(leads, target, "menu-item", "Show in the list of commits".into());
    }
    let (axis, scan, change) = (leads.axis.get()?, find_scan(leads, change)?, change.clone());
    let source = render_source(leads, &change, &scan);
    let items = view! {
        {source}
        <Show when=move || leads.page.can_write()>
            {change.evidence.and_then(|evidence| {
                let cite = change.cite().unwrap_or_default();
                render_record(&scan, &format!("{} ({cite}).", change.draft_clause()), evidence)
            })}
            {render_timeline_button(&change, &scan)}
            {render_measure_link(axis, &change, &scan)}
        </Show>
    };
    Some(items.into_any())
}

/// The log line or the series in which the change was found.
fn render_source(leads: Leads, change: &Event, scan: &Scan) -> Option<AnyView> {
    if scan.kind == ScanKind::Logs {
        let id = change.evidence?.to_string();
        let url = leads.page.path(&format!("{id}#line-{}", change.row?));
        return Some(
            view! { <a class="menu-item" href=url data-item=id>"Show the log line"</a> }.into_any(),
        );
    }
    render_link(
        leads,
        Target::of_change(&leads.view.read(), change),
        "menu-item",
        "Open query".into(),
    )
}

/// Offers "Measure effect" for a release after the impact began, which is probably a rollback or a
/// fix.
fn render_measure_link(axis: Axis, change: &Event, scan: &Scan) -> Option<AnyView> {
    let is_response = change.is_release() && change.at > axis.find_impact();
    let is_running = matches!(scan.status, ScanStatus::Running { .. });
    if !is_response || change.action.is_some() || is_running {
        return None;
    }
    let text = format!("{} ({})", name_event(change), change.cite()?);
    let time = change.at.day_time();
    let item = change.entry.map(String::from).unwrap_or_default();
    let url = dialog_url("measure-change", &[("item", &item), ("text", &text), ("time", &time)]);
    Some(view! { <a class="menu-item" href=url>"Measure effect"</a> }.into_any())
}

fn render_timeline_button(change: &Event, scan: &Scan) -> Option<AnyView> {
    if change.entry.is_some() || change.action.is_some() || scan.status != ScanStatus::Complete {
        return None;
    }
    let entry_type =
        if change.kind == EventKind::Alert { EntryType::Alert } else { EntryType::Change };
    let button = view! { <button class="menu-item">"Add to timeline"</button> };
    Some(render_entry_form(&DetectedChange::new(change, scan)?, entry_type, button.into_any()))
}
