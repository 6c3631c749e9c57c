//! The strongest single series, each with the other label sets of its metric that moved.

use super::actions::{Link, render_menu, render_record, render_text};
use super::page::Leads;
use super::service_row::render_cell;
use super::toggle::Toggle;
use crate::markup::changes::axis::Axis;
use crate::markup::changes::facts::Cell;
use crate::markup::html::tag;
use crate::ui::list::CollectView;
use crate::ui::reactive::For;
use ledger::id::EvidenceId;
use leptos::prelude::*;
use service_types::changes::{MetricLead, MetricShift, ScanKind};

/// The fold is open if no service stands out, because the headline then refers to it.
pub(super) fn render_section(leads: Leads) -> AnyView {
    let listed = Memo::new(move |_| {
        let mut metrics = leads.view.read().metrics.clone();
        metrics.retain(|lead| leads.is_listed(&lead.shift.key));
        metrics
    });
    let summary = Signal::derive(move || match listed.read().len() {
        0 => String::new(),
        count => format!("{count} changed more than usual"),
    });
    let rows = move || {
        let revision = leads.find_revision();
        listed.get().into_iter().map(|lead| (lead, revision.clone())).collect::<Vec<_>>()
    };
    let key = |(lead, revision): &(MetricLead, String)| {
        (lead.shift.key.clone(), lead.similar.len(), lead.shift.points.len(), revision.clone())
    };
    let render = move |(lead, _): (MetricLead, String)| {
        untrack(|| Some(render_lead(leads, leads.axis.get()?, &lead)))
    };
    let list =
        move || view! { <ol aria-label="Single series"><For each=rows key children=render/></ol> };
    let is_quiet = Signal::derive(move || leads.is_quiet());
    Toggle::with_default("all_metrics", is_quiet).render_fold("Single series", summary, list.into())
}

fn render_lead(leads: Leads, axis: Axis, lead: &MetricLead) -> AnyView {
    let render = |shift: &MetricShift| render_shift(leads, axis, lead.evidence, shift);
    let similar = (!lead.similar.is_empty()).then(|| {
        view! {
            <details class="similar">
                <summary class="link">{format!("{} similar", lead.similar.len())}</summary>
                {lead.similar.iter().map(render).collect_view()}
            </details>
        }
    });
    view! { <li class="svc">{render(&lead.shift)} {similar}</li> }.into_any()
}

fn render_shift(leads: Leads, axis: Axis, evidence: EvidenceId, shift: &MetricShift) -> AnyView {
    let link = Link::to_series(leads, evidence, &shift.query);
    let text = view! {
        {render_text(link, "fact", tag("b").wrap(&shift.title))} " "
        <span class="meta" title=shift.name.clone()>{shift.scope.clone()}</span>
    };
    let label = shift.began.map(|at| format!("From {}", axis.format_time(at))).unwrap_or_default();
    let scan = leads.find_scan(evidence, ScanKind::Metrics);
    let finding = format!("{}.", shift.draft_clause());
    let record = move || render_record(scan.as_ref()?, &finding, evidence);
    let menu = render_menu(leads, &shift.key, &shift.title, record.into());
    render_single(
        leads,
        &shift.key,
        text.into_any(),
        Cell::of_change(axis, shift, &label, "info"),
        menu,
    )
}

/// The row of a lead that is not a service. It is struck out while `key` is dismissed.
pub(super) fn render_single(
    leads: Leads,
    key: &str,
    text: AnyView,
    cell: Cell,
    menu: AnyView,
) -> AnyView {
    let key = key.to_owned();
    view! {
        <div class="single-lead" class:dismissed=move || leads.is_dismissed(&key)>
            <div>{text}</div> {render_cell(cell, None)} {menu}
        </div>
    }
    .into_any()
}
