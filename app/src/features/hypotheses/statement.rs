//! What a hypothesis says, and how it stands.

use crate::ui::appearance;
use crate::ui::chip::named_item;
use crate::ui::numbers::checked_inline;
use crate::ui::prose::{InlineProse, Prose};
use crate::ui::status::status;
use ledger::rules::CausalRole;
use ledger::text;
use leptos::prelude::*;
use views::chip::Chips;
use views::hypothesis_board::{HypothesisCard, HypothesisStatus};
use views::hypothesis_review::HypothesisReview;
use views::hypothesis_standing::Standing;

/// A longer text is split into a heading and a body.
const MAX_HEADING_CHARS: usize = 120;

pub(crate) fn render_standing(standing: Standing) -> AnyView {
    let (tone, symbol) = appearance::of_standing(standing);
    status(tone, symbol, standing.label())
}

/// Without a standing from the review, the status of the card gives it.
pub(super) fn find_standing(card: &HypothesisCard, review: &HypothesisReview) -> Standing {
    review.standing.unwrap_or(match card.status {
        HypothesisStatus::RootCause => Standing::RootCause,
        other if other.is_eliminated() => Standing::RuledOut,
        _ => Standing::Open,
    })
}

/// The heading, the rest of the text, and the role. `mark` follows the heading.
pub(super) fn render_statement(
    card: &HypothesisCard,
    review: &HypothesisReview,
    chips: Signal<Chips>,
    mark: Option<AnyView>,
) -> AnyView {
    let row = &card.row;
    // A title that is only the start of the text gives way to it.
    let plain = text::headline(&row.text.0, usize::MAX);
    let title = card.title.clone().filter(|title| !plain.starts_with(title.trim_end_matches('.')));
    let (heading, body) = match title {
        Some(title) => (title.into_any(), row.text.clone()),
        None => {
            let (start, rest) = split_heading(&row.text.0);
            (checked_inline(text::Prose::from(start), &[row.id.into()], chips), rest.into())
        }
    };
    let successor = match review.role {
        Some(CausalRole::SupersededBy(id)) => {
            Some(view! { <p>"Superseded by: " {named_item(id, chips)}</p> })
        }
        _ => None,
    };
    let contribution = review.contribution.clone().map(|text| {
        view! { <p><b>"Contributing factor: "</b> <InlineProse text chips/></p> }
    });
    view! {
        <div class="hypothesis-title"><h3>{heading}</h3> " " {mark}</div>
        {(!body.0.is_empty()).then(|| view! { <Prose text=body chips/> })}
        {successor}
        {contribution}
        {row.demoted.is_some().then(|| view! { <p>"Kept as a trigger."</p> })}
    }
    .into_any()
}

/// Splits a text after its first sentences, or else its first line, so that no part is shown twice.
fn split_heading(source: &str) -> (&str, &str) {
    let (line, _) = source.split_once('\n').unwrap_or((source, ""));
    let split_after = |start: &str| source.split_at_checked(start.len());
    let sentences = split_after(text::lead(line, MAX_HEADING_CHARS));
    let parts = sentences.filter(|(_, rest)| rest.starts_with(' ')).or(split_after(line));
    parts.map_or((source, ""), |(start, rest)| (start, rest.trim_start()))
}
