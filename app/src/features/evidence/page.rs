//! A piece of evidence in full, for its page and its drawer.

use super::card::ResultCard;
use super::details::{find_run, render_provenance, render_query};
use super::menu::calculation_url;
use super::reruns::render_reruns;
use crate::features::timeline::under_chart::WhatHappened;
use crate::ui::item::context::can_write;
use crate::ui::item::details::{render_cited_by, render_evidence_list, render_section};
use leptos::prelude::*;
use service_types::results::ResultLinks;
use views::evidence::EvidencePage;

#[component]
pub(crate) fn EvidenceDetails(
    record: Memo<EvidencePage>,
    #[prop(into)] title: Signal<String>,
    #[prop(optional)] links: Signal<ResultLinks>,
    #[prop(optional)] is_simulated: bool,
    #[prop(optional)] comments: Option<AnyView>,
) -> impl IntoView {
    let chips = Signal::from(Memo::new(move |_| record.read().chips.clone()));
    let query = find_run(&record.read_untracked()).map(|run| run.query.clone()).map(|query| {
        let is_timeless = query.ask.is_instant() || query.ask.is_timeless();
        let window = (!is_timeless).then_some(query.window);
        let has_sql = query.ask.find_sql().is_some();
        let heading = match query.ask.language_key() {
            _ if has_sql => "SQL",
            evidence::query::mcp::LANGUAGE => "Tool call",
            evidence::query::calculation::TALLY => "Method",
            _ => "Query",
        };
        let edit = (has_sql && untrack(can_write)).then(|| {
            let href = calculation_url("edit", record.read_untracked().id);
            view! { <p><a class="button" href=href>"Edit SQL"</a></p> }
        });
        let section = render_section(heading, (render_query(&query), edit));
        let related = move || {
            let record = record.get();
            let reruns = render_reruns(&record, chips);
            let controls = (!record.controls.is_empty()).then(|| {
                render_section("Controls", render_evidence_list(record.id, record.controls, chips))
            });
            (reruns, controls)
        };
        view! {
            <div class="card">
                <div class="card-body stack loose">
                    {section}
                    {related}
                    {window.map(|window| view! { <WhatHappened window/> })}
                </div>
            </div>
        }
    });
    view! {
        <div class="with-rail evidence-details">
            <div class="stack"><ResultCard record title links is_detailed=true/> {query}</div>
            <div class="card">
                <div class="card-body stack loose">
                    <div class="stack">{move || render_provenance(&record.read(), is_simulated)}</div>
                    {move || render_cited_by(record.read().cited_by.clone(), chips)}
                    {comments}
                </div>
            </div>
        </div>
    }
}
