//! A query that was not sent: why, and what would pass. Offered, never run by itself.

use crate::features::query::fields::{Draft, Fields};
use crate::features::query::prepared::PreparedQuery;
use crate::ui::stream_context::Desk;
use api::records::Offer;
use evidence::query::{Ask, Query};
use evidence::reading::Reason;
use evidence::time::duration_text;
use ledger::id::QuestionId;
use leptos::prelude::*;

/// Why nothing was sent, with the queries that would pass.
#[component]
pub fn NotSent(
    /// Why, and what to do.
    reason: Reason,
    /// What would pass, best first.
    offers: Vec<Offer>,
    /// The fields that an offer is put into.
    draft: Draft,
    /// The question the run was for.
    question: Option<QuestionId>,
) -> impl IntoView {
    let offers = offers
        .into_iter()
        .enumerate()
        .map(|(place, offer)| view! { <OfferView place offer draft question/> })
        .collect_view();
    view! {
        <section class="hold" aria-label="Not sent">
            <p>
                <span class="oc oc-cant">"not asked"</span>
                " "
                <b>{reason.what}</b>
            </p>
            {(!reason.detail.is_empty()).then(|| view! { <p class="mono-s">{reason.detail}</p> })}
            <p>{reason.todo} " Nothing was sent; the attempt is kept on record."</p>
            {offers}
        </section>
    }
}

#[component]
fn OfferView(
    place: usize,
    offer: Offer,
    draft: Draft,
    question: Option<QuestionId>,
) -> impl IntoView {
    let desk = expect_context::<Desk>();
    let query = Fields::of(&offer.query);
    let fields = query.clone();
    view! {
        <p class="meta">{offer.words}</p>
        <pre class="evq">{offer.query.ask.text().to_owned()} "\n" <b>{asked_for(&offer.query)}</b></pre>
        <div class="acts">
            <button type="button" on:click=move |_| draft.put(fields.clone())>
                "Copy to the editor"
            </button>
            <PreparedQuery name=format!("offer-{place}") stream=desk.stream.get_value() query question>
                <button type="submit" class="bare">"Run it"</button>
            </PreparedQuery>
        </div>
    }
}

/// The window and the step of a query: `10 Sep 2026 13:00:00 to 16:00:00 UTC, step 60 s`.
pub fn asked_for(query: &Query) -> String {
    match &query.ask {
        Ask::PromqlRange { step_secs, piece_secs, .. } => {
            let pieces = piece_secs
                .map_or_else(String::new, |secs| format!(", in pieces of {}", duration_text(secs)));
            format!("{}, step {step_secs} s{pieces}", query.window.text())
        }
        Ask::PromqlInstant { .. } => format!("{} UTC, one point", query.window.end.day_time()),
        Ask::QueryDsl { index, .. } | Ask::QueryString { index, .. } => {
            format!("{}, index {index}", query.window.text())
        }
        Ask::Esql { .. } => query.window.text(),
    }
}
