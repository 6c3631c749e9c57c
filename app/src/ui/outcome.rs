//! What a piece of evidence says, in sign and words. Nothing looks like a zero that is not one.

use crate::format::{NBSP, query_end_words};
use ledger::view::parts::{ResultDisplay, ResultKind};
use leptos::prelude::*;

/// The outcome of a piece of evidence.
#[component]
pub fn OutcomeBadge(
    /// What it says.
    shown: ResultDisplay,
) -> impl IntoView {
    let partial = !shown.missing.is_empty();
    let texture = match &shown.sign {
        ResultKind::Value | ResultKind::TrueZero => "oc-value",
        ResultKind::UnprovenZero => "oc-unproven",
        ResultKind::NoData => "oc-none",
        ResultKind::CouldNotAsk | ResultKind::Ended { .. } => "oc-cant",
        ResultKind::Pending => "oc-pending",
        ResultKind::Material => "oc-material",
    };
    let class = if partial { format!("oc {texture} oc-part") } else { format!("oc {texture}") };
    let zero = matches!(shown.sign, ResultKind::UnprovenZero)
        .then(|| view! { <span class="z">"0?"</span> });
    let (words, unit) = words_of(&shown);
    let missing = partial.then(|| view! { <small>" partial: " {shown.missing.join("; ")}</small> });
    view! {
        <span class=class>{zero} {words} {(!unit.is_empty()).then(|| view! { <small>{NBSP.to_string()} {unit}</small> })}</span>
        {missing}
    }
}

/// The words of an outcome and, apart, its unit.
fn words_of(shown: &ResultDisplay) -> (String, String) {
    let headline = || (shown.headline.text.clone(), shown.headline.unit.clone());
    match &shown.sign {
        ResultKind::Value => headline(),
        ResultKind::Material => (
            if shown.headline.text.is_empty() {
                shown.sentence.clone()
            } else {
                shown.headline.text.clone()
            },
            String::new(),
        ),
        ResultKind::TrueZero => ("0".to_owned(), shown.headline.unit.clone()),
        ResultKind::UnprovenZero => ("absence unproven".to_owned(), shown.headline.unit.clone()),
        ResultKind::NoData => ("no data".to_owned(), String::new()),
        ResultKind::CouldNotAsk => {
            let why = shown
                .reason
                .as_ref()
                .map_or("the source did not say why", |reason| reason.what.as_str());
            (format!("could not ask: {why}"), String::new())
        }
        ResultKind::Pending => ("waits for its answer".to_owned(), String::new()),
        ResultKind::Ended { how, why } if why.is_empty() => {
            (format!("no answer: {}", query_end_words(*how)), String::new())
        }
        ResultKind::Ended { how, why } => {
            (format!("no answer: {}, {why}", query_end_words(*how)), String::new())
        }
    }
}
