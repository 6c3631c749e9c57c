//! The list of leads that opens the page. Each answer has a menu of what can be done with it.

use super::actions::{render_menu, render_record};
use super::commits::CommitQuery;
use super::events::{render_chip, render_items};
use super::page::Leads;
use super::table::offer_signal;
use crate::features::query::requested::request_linked_run;
use crate::markup::changes::answers::{draw_answer, draw_folded_changes, name_group};
use crate::markup::changes::axis::Axis;
use crate::ui::list::CollectView;
use crate::ui::reactive::For;
use leptos::prelude::*;
use service_types::changes::{Answer, Group, ScanKind};

pub(super) fn render_section(leads: Leads) -> AnyView {
    let is_empty = Memo::new(move |_| leads.order.read().is_empty());
    let folds = Memo::new(move |_| {
        let (slug, order) = (leads.page.slug(), leads.order.read());
        let changes = leads.axis.get().map(|axis| draw_folded_changes(&slug, axis, &order));
        changes.unwrap_or_default().into_string()
    });
    let section = move || {
        (!is_empty.get()).then(|| {
            let parts = Group::ALL.into_iter().map(|group| render_group(leads, group));
            view! {
                <header class="group-header leads-head"><h2>"Leads"</h2></header>
                <div class="order">
                    {parts.collect_view()}
                    <div inner_html=folds on:click=|event| request_linked_run(&event)></div>
                </div>
            }
            .into_any()
        })
    };
    section.into_any()
}

/// An answer with its markup.
#[derive(Clone, PartialEq)]
struct Row {
    answer: Answer,
    html: String,
    revision: String,
}

fn render_group(leads: Leads, group: Group) -> AnyView {
    let rows = Memo::new(move |_| {
        leads.axis.get().map(|axis| list_rows(leads, axis, group)).unwrap_or_default()
    });
    // A row is rebuilt only if it would look different, so that it keeps the focus.
    let key = |Row { answer, html, revision }: &Row| {
        let recorded = answer.change.as_ref().map(|change| (change.entry, change.action));
        (answer.key.clone(), html.clone(), revision.clone(), recorded)
    };
    let render = move |row: Row| untrack(|| render_row(leads, row));
    let is_empty = move || rows.read().is_empty();
    view! {
        <section class="order-part" data-group=name_group(group) hidden=is_empty>
            <h3>{group.title()}</h3>
            <ol aria-label=group.title()><For each=move || rows.get() key children=render/></ol>
        </section>
    }
    .into_any()
}

fn list_rows(leads: Leads, axis: Axis, group: Group) -> Vec<Row> {
    let (slug, revision, order) = (leads.page.slug(), leads.find_revision(), leads.order.get());
    let to_row = |answer: &Answer| Row {
        answer: answer.clone(),
        html: draw_answer(&slug, axis, &order, answer).into_string(),
        revision: revision.clone(),
    };
    order.list_group(group).into_iter().map(to_row).collect()
}

fn render_row(leads: Leads, Row { answer, html, .. }: Row) -> AnyView {
    let (key, title) = (answer.key.clone(), answer.title.clone());
    let chip = answer.change.as_ref().and_then(render_chip);
    let commits = answer.change.as_ref().and_then(|change| CommitQuery::of_change(leads, change));
    let commits = commits.map(|query| query.render(leads, "link"));
    let items = ViewFn::from(move || {
        untrack(|| match &answer.change {
            Some(change) => render_items(leads, change),
            None => offer_finding(leads, &answer),
        })
    });
    let menu = render_menu(leads, &key, &title, items);
    view! {
        <li class="answer" class:dismissed=move || leads.is_dismissed(&key)>
            <div class="drawn" on:click=|event| request_linked_run(&event) inner_html=html></div>
            <div class="answer-actions">{chip} {commits} {menu}</div>
        </li>
    }
    .into_any()
}

/// Drafts a finding from the log pattern or the metric behind an answer.
fn offer_finding(leads: Leads, answer: &Answer) -> Option<AnyView> {
    let pattern = leads.view.read().patterns.iter().find(|lead| lead.key == answer.key).cloned();
    if let Some(lead) = pattern {
        let scan = leads.find_scan(lead.evidence, ScanKind::Logs)?;
        return render_record(&scan, &lead.draft_finding(), lead.evidence);
    }
    offer_signal(leads, &answer.service, answer.chart.as_ref()?)
}
