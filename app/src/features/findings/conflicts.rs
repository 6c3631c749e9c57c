//! Support for a hypothesis that was ruled out, superseded or retracted, with the ways to settle it.

use crate::layout::claims::PageClaims;
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::status::{Tone, status};
use leptos::prelude::*;
use views::claim_context::{ConflictRow, ConflictSide};

/// Empty if there are none.
pub(crate) fn render_conflicts() -> AnyView {
    let claims = PageClaims::current();
    let page = use_context::<PageContext>();
    // The memo keeps other events from redrawing a button that has the focus.
    let rows =
        Memo::new(move |_| claims.read(|claims| claims.conflicts.clone()).unwrap_or_default());
    let can_write = Memo::new(move |_| page.is_some_and(PageContext::can_write));
    let cards = move || {
        let can_write = can_write.get();
        rows.get().into_iter().map(|row| render_conflict(row, can_write)).collect_view()
    };
    cards.into_any()
}

fn render_conflict(row: ConflictRow, can_write: bool) -> AnyView {
    let id = row.hypothesis.to_string();
    let buttons = can_write.then(|| {
        let reopen = dialog_button(&row.reopen_label, "button primary", "reopen", &[("item", &id)]);
        let keep = dialog_button(&row.keep_label, "button", "keep-dismissed", &[("item", &id)]);
        view! { <div class="cluster">{reopen} {keep}</div> }.into_any()
    });
    let title = status(Tone::Warning, Icon::Warn, &format!("Contradiction: {}", row.headline));
    view! {
        <section class="card conflict" aria-label=format!("Contradiction about {id}")>
            <h2>{title}</h2> {render_sides(row.sides)} {buttons}
        </section>
    }
    .into_any()
}

pub(crate) fn render_sides(sides: Vec<ConflictSide>) -> AnyView {
    let rows = sides.into_iter().map(|side| view! { <dt>{side.label}</dt> <dd>{side.text}</dd> });
    view! { <dl class="conflict-sides">{rows.collect_view()}</dl> }.into_any()
}
