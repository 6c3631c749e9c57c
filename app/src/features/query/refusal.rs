//! A query that was refused before sending, with alternatives within the source's limits.

use super::prepared::PreparedQuery;
use crate::format::capitalize;
use crate::ui::query_fields::{Draft, Fields};
use crate::ui::status::{Tone, notice};
use crate::ui::stream_context::StreamContext;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Reason;
use evidence::time::duration_text;
use ledger::id::QuestionId;
use leptos::prelude::*;
use service_types::records::Offer;

#[component]
pub fn NotSent(
    reason: Reason,
    offers: Vec<Offer>,
    draft: Draft,
    question: Option<QuestionId>,
) -> impl IntoView {
    let stream = expect_context::<StreamContext>().stream;
    let offers = offers.into_iter().enumerate().map(|(index, offer)| {
        let query = Fields::of(&offer.query);
        let (fields, stream) = (query.clone(), stream.get_value());
        view! {
            <li class="row run-row">
                <div class="grow">
                    <p>{capitalize(&offer.words)}</p>
                    <p><code>{offer.query.ask.entered_text().into_owned()}</code></p>
                    <p class="meta">{describe_range(&offer.query)}</p>
                </div>
                <button type="button" class="button" on:click=move |_| draft.put(fields.clone())>
                    "Copy to editor"
                </button>
                <PreparedQuery name=format!("offer-{index}") stream query question>
                    <button class="button">"Run this"</button>
                </PreparedQuery>
            </li>
        }
    });
    view! {
        <section class="card" aria-label="Not sent">
            <div class="card-body stack" role="alert">{render_reason("Not sent", reason)}</div>
            <ul>{offers.collect_view()}</ul>
        </section>
    }
}

/// A failure with its hint and the source's own message.
pub(crate) fn render_reason(heading: &str, reason: Reason) -> AnyView {
    let summary = format!("{heading}: {}. ", reason.what.trim_end_matches('.'));
    let detail =
        (!reason.detail.is_empty()).then(|| view! { <pre class="code">{reason.detail}</pre> });
    (notice(Tone::Danger, view! { <b>{summary}</b> {reason.todo} }), detail).into_any()
}

/// For example, `10 Sep 2026 13:00:00 to 16:00:00 UTC, step 60 s`.
pub fn describe_range(query: &Query) -> String {
    let window = query.window.text();
    match &query.ask {
        QuerySpec::PromqlRange { step_secs, piece_secs, .. } => {
            let pieces = piece_secs.map(|secs| format!(", in pieces of {}", duration_text(secs)));
            format!("{window}, step {step_secs} s{}", pieces.unwrap_or_default())
        }
        QuerySpec::PromqlInstant { .. } => {
            format!("{} UTC, one point", query.window.end.day_time())
        }
        QuerySpec::QueryDsl { index, .. } | QuerySpec::QueryString { index, .. } => {
            format!("{window}, index {index}")
        }
        _ => window,
    }
}
