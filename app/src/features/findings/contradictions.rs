//! Claims that cannot all be true, and disputes of a single finding.

use crate::layout::claims::render_author;
use crate::ui::chip::{Chip, chip_list, id_chip};
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::item::context::{can_write, item_url};
use crate::ui::item::details::{render_cited_by, render_section, stream_link};
use crate::ui::item::retraction::{render_retraction, render_retraction_warning};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::prose::{InlineProse, Prose};
use crate::ui::reactive::Show;
use crate::ui::status::{Tone, empty_state, status};
use crate::ui::stream_context::StreamContext;
use crate::ui::time::short_time;
use ledger::id::AnyId;
use leptos::prelude::*;
use views::chip::Chips;
use views::contradiction::{ContradictionPage, ContradictionRow, Side};
use views::hypothesis::HypothesesPage;

#[component]
pub fn ContradictionList(page: Memo<HypothesesPage>) -> impl IntoView {
    let rows = Memo::new(move |_| page.read().contradictions.clone());
    let chips = Memo::new(move |_| page.read().chips.clone());
    view! {
        <ContradictionRows rows chips/>
        <Show when=can_write>
            <div class="card-footer">
                {dialog_button("Flag a contradiction", "button", "new-contradiction", &[])}
            </div>
        </Show>
    }
}

#[component]
pub(crate) fn ContradictionRows(
    #[prop(into)] rows: Signal<Vec<ContradictionRow>>,
    #[prop(into)] chips: Signal<Chips>,
) -> impl IntoView {
    move || {
        if rows.read().is_empty() {
            return empty_state(
                Icon::Equal,
                "No contradictions",
                "Flag results that cannot all be true.",
                None,
            );
        }
        let rows = rows.get().into_iter().map(|row| render_row(row, chips));
        view! { <ul>{rows.collect_view()}</ul> }.into_any()
    }
}

fn render_row(row: ContradictionRow, chips: Signal<Chips>) -> AnyView {
    let id = row.id;
    let state = render_status(&row);
    let explain = (row.explained.is_none() && can_write()).then(|| {
        MenuItem::item_dialog(
            if is_dispute(&row) { "Uphold the finding…" } else { "Explain…" },
            "explain",
            id,
        )
    });
    let actions = explain.into_iter().chain([MenuItem::copy_link(item_url(id))]).collect();
    let sides = chip_list(row.sides.iter().map(|side| side.id), chips);
    view! {
        <li class="row multiline" id=id.to_string()>
            <div class="grow">
                <p class="excerpt"><InlineProse text=row.text chips/></p>
                <p class="meta">{state} " " {id_chip(id)} " " {sides}</p>
            </div>
            {menu(&format!("Actions for {id}"), actions)}
        </li>
    }
    .into_any()
}

fn is_dispute(row: &ContradictionRow) -> bool {
    matches!(row.sides.as_slice(), [Side { id: AnyId::FindingId(_), .. }])
}

fn render_status(row: &ContradictionRow) -> AnyView {
    match (&row.explained, &row.marked) {
        (None, _) if is_dispute(row) => status(Tone::Warning, Icon::Warn, "Open dispute"),
        (None, _) => status(Tone::Warning, Icon::Warn, "Open"),
        (Some(_), None) => status(Tone::Success, Icon::Ok, "Explained"),
        (Some(_), Some(_)) => {
            status(Tone::Warning, Icon::Warn, "Explained, cites a retracted claim")
        }
    }
}

/// A contradiction with its sides and explanation.
pub fn render_contradiction(row: ContradictionRow, chips: Signal<Chips>) -> AnyView {
    let state = render_status(&row);
    let command = if is_dispute(&row) { "Uphold the finding" } else { "Explain" };
    let sides = row.sides.into_iter().map(|side| render_side(side, chips));
    let explanation = match row.explained {
        Some((text, at)) => Some(render_section(
            "Explanation",
            view! { <Prose text chips/> <p class="meta">{short_time(at)}</p> },
        )),
        None => can_write().then(|| {
            let button =
                dialog_button(command, "button", "explain", &[("item", &row.id.to_string())]);
            view! { <div>{button}</div> }.into_any()
        }),
    };
    view! {
        <div class="stack">
            <div class="claim"><Prose text=row.text chips/></div>
            <p class="cluster meta">{state} {short_time(row.noted)}</p>
            <ul class="item-list">{sides.collect_view()}</ul>
            {explanation}
            {row.marked.map(|warning| render_retraction_warning(row.id, warning, chips))}
        </div>
    }
    .into_any()
}

fn render_side(side: Side, chips: Signal<Chips>) -> AnyView {
    let author = if let AnyId::FindingId(id) = side.id { Some(render_author(id)) } else { None };
    view! {
        <li class="row multiline">
            <div class="grow">
                <p><InlineProse text=side.says chips/> " " <Chip id=side.id chips/></p>
                <p class="cluster meta">{author} {side.stream.as_ref().map(stream_link)}</p>
                {side.fallen.map(|retraction| render_retraction(retraction, chips))}
            </div>
        </li>
    }
    .into_any()
}

pub fn render_contradiction_page(page: ContradictionPage, context: StreamContext) -> AnyView {
    (render_contradiction(page.row, context.chips), render_cited_by(page.cited_by, context.chips))
        .into_any()
}
