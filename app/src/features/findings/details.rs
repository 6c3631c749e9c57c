//! A finding in full.

use super::list::list_actions;
use super::meaning::{OFFER, render_meanings};
use super::retractions::render_save_trap;
use crate::layout::claims::render_author;
use crate::ui::absence::explain_absence;
use crate::ui::cautions::{render_retraction_flag, render_supplier};
use crate::ui::chip::named_item;
use crate::ui::dialog::dialog_url;
use crate::ui::icon::Icon;
use crate::ui::item::annotations::render_corroboration;
use crate::ui::item::context::can_write;
use crate::ui::item::details::{
    Properties, render_cited_by, render_evidence_list, render_section, stream_link,
};
use crate::ui::item::retraction::{render_retraction, render_retraction_warning};
use crate::ui::list::CollectView;
use crate::ui::menu::menu;
use crate::ui::numbers::checked_prose;
use crate::ui::prose::Prose;
use crate::ui::status::{Tone, status};
use crate::ui::stream_context::StreamContext;
use crate::ui::time::short_time;
use ledger::id::AnyId;
use ledger::model::event::Amendment;
use ledger::rules::Absence;
use leptos::prelude::*;
use views::chip::Chips;
use views::finding::{EarlierText, FindingPage, FindingView, FixView};

pub fn render_finding_page(page: FindingPage, context: StreamContext) -> AnyView {
    let cited_by = render_cited_by(page.finding.cited_by.clone(), context.chips);
    (render_finding(page.finding, context.chips), cited_by).into_any()
}

pub fn render_finding(finding: FindingView, chips: Signal<Chips>) -> AnyView {
    let id = finding.id;
    let (actions, properties) = (render_actions(&finding), render_properties(&finding, chips));
    let is_retracted = finding.fallen.is_some();
    let unverified = finding.absence.filter(|absence| !matches!(absence, Absence::Proven { .. }));
    let text = finding.text;
    let retraction = finding.fallen.as_ref().map(|summary| summary.retraction);
    let sections = [
        ("Reasoning", finding.reasoning),
        ("Ruled out", finding.ruled_out),
        ("Could not check", finding.could_not_check),
    ]
    .map(|(title, text)| text.map(|text| render_section(title, view! { <Prose text chips/> })));
    view! {
        <div class="stack">
            <div class="claim" class:is-retracted=is_retracted class:is-own-claim=finding.is_mine>{checked_prose(text, &[id.into()], chips)}</div>
            {finding.fallen.map(|retraction| render_retraction(retraction, chips))}
            {(!is_retracted).then(|| render_retraction_flag(id))}
            {retraction.and_then(render_save_trap)}
            {finding.marked.map(|warning| render_retraction_warning(id, warning, chips))}
            {unverified.map(|absence| explain_absence(absence, chips))}
            {properties}
            {actions}
        </div>
        {render_section("Evidence", render_evidence_list(id, finding.evidence, chips))}
        {sections}
        {finding.mended.map(|fix| render_fix(fix, chips))}
        {(!finding.earlier.is_empty()).then(|| render_versions(finding.earlier, chips))}
    }
    .into_any()
}

fn render_actions(finding: &FindingView) -> Option<AnyView> {
    let url = |name| dialog_url(name, &[("item", &finding.id.to_string())]);
    let shortcut = finding.is_mine.then_some("r");
    (finding.fallen.is_none() && can_write()).then(|| {
        view! {
            <div class="cluster">
                {render_meanings(finding.id)}
                <a class="button" href=url("add-meaning")>{OFFER}</a>
                <a class="button" href=url("amend")>"Amend"</a>
                <a class="button" href=url("retract") data-key=shortcut>"Retract"</a>
                {menu(&format!("Actions for {}", finding.id), list_actions(finding))}
            </div>
        }
        .into_any()
    })
}

fn render_properties(finding: &FindingView, chips: Signal<Chips>) -> AnyView {
    let mut list = Properties::default();
    list.add_view("Author", render_author(finding.id));
    list.add_view("Stream", stream_link(&finding.stream));
    list.add_time("Recorded", finding.at);
    if !finding.answers.is_empty() {
        list.add_view("Answers", name_each(&finding.answers, chips));
    }
    if let Some(severity) = finding.severity {
        list.add("Severity", severity.to_string());
    }
    if finding.fallen.is_none() {
        let sources = render_corroboration(finding.corroboration.clone());
        list.add_view("Support", (sources, render_supplier(finding.id)));
    }
    if finding.one_pair_of_eyes {
        list.add("Review", "Not reviewed by a second person");
    }
    if finding.reasoning.is_none() {
        list.add("Reasoning", "Not recorded");
    }
    if !finding.sharpened.is_empty() {
        list.add_view("Since amended", name_each(&finding.sharpened, chips));
    }
    list.render()
}

fn name_each(ids: &[impl Into<AnyId> + Copy], chips: Signal<Chips>) -> AnyView {
    ids.iter().map(|id| view! { <p>{named_item(*id, chips)}</p> }).collect_view().into_any()
}

pub(crate) fn render_fix(fix: FixView, chips: Signal<Chips>) -> AnyView {
    let verdict = match fix.checked {
        None => status(Tone::Warning, Icon::Ask, "Not verified"),
        Some((_, true, _)) => status(Tone::Success, Icon::Ok, "Addresses the finding"),
        Some((_, false, _)) => status(Tone::Danger, Icon::No, "Does not address the finding"),
    };
    let at = fix.checked.as_ref().map_or(fix.at, |(at, ..)| *at);
    let content = view! {
        <Prose text=fix.by chips/>
        <p class="cluster meta">{verdict} {short_time(at)}</p>
        {fix.checked.map(|(_, _, text)| view! { <Prose text chips/> })}
    };
    render_section("Fix", content)
}

fn render_versions(versions: Vec<EarlierText>, chips: Signal<Chips>) -> AnyView {
    let rows = versions.into_iter().rev().map(|EarlierText { text, until, why }| {
        let change = match why {
            Amendment::Slip => "Typo fixed ",
            Amendment::SharperReading => "Made more precise ",
        };
        view! { <p class="meta">{change} {short_time(until)}</p> <Prose text chips/> }
    });
    render_section("Earlier versions", rows.collect_view())
}
