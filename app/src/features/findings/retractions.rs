//! The table of retractions, and one retraction in full. Both name streams, never people.

use crate::format::span;
use crate::ui::chip::{Chip, chip_list, id_chip};
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::item::context::can_write;
use crate::ui::item::details::{
    Properties, render_evidence_list, render_item_list, render_section, stream_link,
};
use crate::ui::item::retraction::render_reaffirm_link;
use crate::ui::list::CollectView;
use crate::ui::prose::InlineProse;
use crate::ui::reactive::Show;
use crate::ui::status::empty_state;
use crate::ui::stream_context::StreamContext;
use ledger::id::RetractionId;
use leptos::prelude::*;
use views::chip::Chips;
use views::finding::{Dependent, RetractionPage};
use views::hypothesis::HypothesesPage;
use views::parts::RetractionRow;

#[component]
pub fn RetractionTable(page: Memo<HypothesesPage>) -> impl IntoView {
    let chips = Signal::from(Memo::new(move |_| page.read().chips.clone()));
    let rows = Memo::new(move |_| page.read().retractions.clone());
    let body = move || rows.get().into_iter().map(|row| render_row(row, chips)).collect_view();
    let median = move || {
        let median = span(page.read().median_stood_us?);
        Some(format!("Median time to retraction: {median} (n = {})", rows.read().len()))
    };
    let empty = || empty_state(Icon::Undo, "No retractions", "Retracted claims appear here.", None);
    view! {
        <Show when=move || !rows.read().is_empty() fallback=empty>
            <div class="scroll-x" tabindex="0" role="group" aria-label="Retractions">
                <table class="table wide">
                    <thead>
                        <tr>
                            <th scope="col">"Claim"</th>
                            <th scope="col">"Stream"</th>
                            <th scope="col">"Reason"</th>
                            <th scope="col" class="number">"Retracted after"</th>
                        </tr>
                    </thead>
                    <tbody>{body}</tbody>
                </table>
            </div>
            <p class="card-footer meta">{median}</p>
        </Show>
    }
}

fn render_row(row: RetractionRow, chips: Signal<Chips>) -> AnyView {
    view! {
        <tr>
            <td><s><InlineProse text=row.claim chips/></s> " " <Chip id=row.fallen chips/></td>
            <td>{row.stream.as_ref().map(stream_link)}</td>
            <td><InlineProse text=row.why chips/> " " {chip_list(row.killed_by, chips)} {id_chip(row.id)}</td>
            <td class="number">{span(row.stood_us)}</td>
        </tr>
    }
    .into_any()
}

pub fn render_retraction_page(page: RetractionPage, context: StreamContext) -> AnyView {
    let (row, chips) = (page.row, context.chips);
    let mut list = Properties::default();
    list.add_view("Reason", view! { <InlineProse text=row.why chips/> });
    if let Some(stream) = &row.stream {
        list.add_view("Stream", stream_link(stream));
    }
    list.add("Retracted", format!("{} UTC, after {}", row.at.day_time(), span(row.stood_us)));
    if !row.believed.0.is_empty() {
        list.add_view("Why believed", view! { <InlineProse text=row.believed chips/> });
    }
    let refutation = (!page.killed_by.is_empty())
        .then(|| render_section("Refuted by", render_evidence_list(row.id, page.killed_by, chips)));
    view! {
        <p class="claim">
            <s><InlineProse text=row.claim chips/></s> " " <Chip id=row.fallen chips/>
        </p>
        {list.render()}
        {render_save_trap(row.id)}
        {refutation}
        {render_dependents("Left without support", &page.rests, chips)}
        {render_dependents("Still has other support", &page.leans, chips)}
    }
    .into_any()
}

pub(super) fn render_save_trap(id: RetractionId) -> Option<AnyView> {
    let button =
        dialog_button("Save as trap…", "button", "save-trap", &[("item", &id.to_string())]);
    can_write().then(|| view! { <div>{button}</div> }.into_any())
}

fn render_dependents(
    title: &str,
    dependents: &[Dependent],
    chips: Signal<Chips>,
) -> Option<AnyView> {
    let ids: Vec<_> = dependents.iter().map(|dependent| dependent.id).collect();
    let confirm = can_write().then(|| view! { <div>{render_reaffirm_link(&ids, "button")}</div> });
    (!ids.is_empty()).then(|| render_section(title, (render_item_list(&ids, chips), confirm)))
}
