//! The list of what rests on a claim, in the dialog that retracts it.

use crate::api::retractions::load_retraction_preview;
use crate::ui::list::CollectView;
use crate::ui::reactive::resource;
use crate::ui::status::{Tone, notice};
use ledger::id::{AnyId, Slug};
use leptos::prelude::*;
use report::retraction_preview::RestingItem;

/// Further rows are folded, so that the dialog's button stays in view on a laptop.
const MAX_OPEN_ROWS: usize = 6;

pub(super) fn render_resting_items(slug: Slug, claim: AnyId) -> AnyView {
    let preview = resource(|| (), move |()| load_retraction_preview(slug.clone(), claim));
    let content = move || {
        Some(match preview.get()? {
            Ok(items) => render_list(items),
            Err(error) => notice(
                Tone::Warning,
                format!("Could not list what rests on {}: {error}", claim.mention()),
            ),
        })
    };
    let title = format!("What rests on {}", claim.mention());
    let heading = view! { <b>{title.clone()}</b> };
    view! {
        <section class="stack tight resting" aria-label=title>
            {heading}
            <Suspense fallback=|| "Loading…">{content}</Suspense>
        </section>
    }
    .into_any()
}

fn render_list(mut items: Vec<RestingItem>) -> AnyView {
    if items.is_empty() {
        return view! { <p class="meta">"The retraction flags nothing else."</p> }.into_any();
    }
    let rest = items.split_off(items.len().min(MAX_OPEN_ROWS));
    let folded = (!rest.is_empty()).then(|| {
        let label = format!("{} more", rest.len());
        view! { <details><summary class="meta">{label}</summary> {render_rows(rest)}</details> }
    });
    view! { {render_rows(items)} {folded} }.into_any()
}

/// The IDs are not links, because following one would discard the form.
fn render_rows(items: Vec<RestingItem>) -> AnyView {
    let rows = items.into_iter().map(|RestingItem { label, text, id, .. }| {
        let mark = id
            .filter(|id| id.is_shown())
            .map(|id| view! { " " <span class="chip">{id.to_string()}</span> });
        view! { <li><span class="meta">{label}</span> " " <span>{text} {mark}</span></li> }
    });
    view! { <ul>{rows.collect_view()}</ul> }.into_any()
}
