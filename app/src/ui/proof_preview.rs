//! Shows the proof that a form would save. `app/web/src/proof.js` fetches it as the form changes.

use super::field::hidden;
use super::reactive::effect;
use crate::api::proof_views::PreviewFindingProof;
use crate::glue;
use leptos::html;
use leptos::prelude::*;
use server_fn::ServerFn;

/// For a form that records a finding. `draft` is the text that a page offered for it, if any.
pub(crate) fn render_finding_proof(draft: &str) -> AnyView {
    let seen = hidden("meaning[proof]", serde_json::json!({ "draft": draft }));
    view! { {seen} {render_proof_preview(PreviewFindingProof::url())} }.into_any()
}

/// The enclosing form is posted to `url`, which answers with the markup.
pub(crate) fn render_proof_preview(url: &'static str) -> AnyView {
    let node = NodeRef::<html::Div>::new();
    effect(move |_| node.get().map(|node| glue::enhance("proof", &node)));
    view! { <div class="proof-preview" data-url=url node_ref=node></div> }.into_any()
}
