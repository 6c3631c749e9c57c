//! The outcome of a query. Missing data and failures never look like a zero.

use super::absence::{UNVERIFIED_ZERO, VERIFIED_ZERO};
use super::icon::Icon;
use super::status::{Tone, badge, label};
use crate::format::{NBSP, query_end_label};
use leptos::prelude::*;
use views::parts::{ResultDisplay, ResultKind};

#[component]
pub fn OutcomeBadge(shown: ResultDisplay) -> impl IntoView {
    let headline = shown.headline.rounded();
    let flag = |tone, symbol, text: &str| label("outcome status", tone, symbol, text);
    let value = |text: &str| {
        let text = format!("{text}{NBSP}{}", headline.unit).trim_end().to_owned();
        view! { <span class="outcome">{text}</span> }.into_any()
    };
    let outcome = match &shown.sign {
        ResultKind::Material if shown.headline.text.is_empty() => value(&shown.sentence),
        ResultKind::Material => value(&shown.headline.text),
        ResultKind::Value => value(&headline.text),
        ResultKind::TrueZero => value("0"),
        ResultKind::UnprovenZero => flag(Tone::Unknown, Icon::Ask, UNVERIFIED_ZERO),
        ResultKind::NoData => flag(Tone::Neutral, Icon::None, "No data"),
        ResultKind::Pending => flag(Tone::Info, Icon::Clock, "Running"),
        ResultKind::CouldNotAsk => {
            let cause = shown.reason.as_ref().map_or("no reason given", |reason| &reason.what);
            flag(Tone::Danger, Icon::Stop, &format!("Query failed: {cause}"))
        }
        ResultKind::Ended { how, why } => {
            let text = format!("No result: {}, {why}", query_end_label(*how));
            flag(Tone::Danger, Icon::Stop, text.trim_end_matches(", "))
        }
    };
    let partial = (!shown.missing.is_empty()).then(|| {
        (" ", flag(Tone::Warning, Icon::Warn, &format!("Partial: {}", shown.missing.join("; "))))
    });
    (outcome, partial)
}

/// An outcome without its explanation, to fit a row.
pub(crate) fn render_short_outcome(mut shown: ResultDisplay) -> AnyView {
    let is_partial = !std::mem::take(&mut shown.missing).is_empty();
    let partial = is_partial.then(|| badge(Tone::Warning, Icon::Warn, "Partial"));
    let truncated =
        shown.truncated.is_some().then(|| badge(Tone::Warning, Icon::Warn, "Truncated"));
    let outcome = match shown.sign {
        ResultKind::CouldNotAsk => badge(Tone::Danger, Icon::No, "Query failed"),
        ResultKind::Ended { .. } => badge(Tone::Neutral, Icon::Stop, "No result"),
        ResultKind::TrueZero => badge(Tone::Success, Icon::Ok, VERIFIED_ZERO),
        _ => view! { <span class="meta"><OutcomeBadge shown/></span> }.into_any(),
    };
    (outcome, partial, truncated).into_any()
}
