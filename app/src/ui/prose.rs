//! Texts that people wrote: the note's small grammar, with ids as chips.

use crate::ui::chip::Chip;
use ledger::id::AnyId;
use ledger::text::{Block, Inline, Prose as Text};
use ledger::view::chip::Chips;
use leptos::either::Either;
use leptos::prelude::*;

/// A text with its paragraphs and lists.
#[component]
pub fn Prose(
    /// The text.
    text: Text,
    /// What its ids open into.
    #[prop(into)]
    chips: Signal<Chips>,
) -> impl IntoView {
    let blocks = text.blocks().into_iter().map(|block| match block {
        Block::Paragraph(inline) => Either::Left(view! { <p>{pieces(inline, chips)}</p> }),
        Block::List(items) => {
            let items = items
                .into_iter()
                .map(|item| view! { <li>{pieces(item, chips)}</li> })
                .collect_view();
            Either::Right(view! { <ul class="items">{items}</ul> })
        }
    });
    view! { <div class="prose">{blocks.collect_view()}</div> }
}

/// A text in one line: for rows, where no block may stand.
#[component]
pub fn InlineProse(
    /// The text.
    text: Text,
    /// What its ids open into.
    #[prop(into)]
    chips: Signal<Chips>,
) -> impl IntoView {
    pieces(text.inline(), chips)
}

fn pieces(inline: Vec<Inline>, chips: Signal<Chips>) -> AnyView {
    // Bold text holds pieces again: without an erased type the type of a piece would hold itself.
    let mut views: Vec<AnyView> = Vec::with_capacity(inline.len());
    let mut rest = inline.into_iter().peekable();
    let mut before = String::new();
    while let Some(piece) = rest.next() {
        match piece {
            Inline::Text(mut text) => {
                if matches!(rest.peek(), Some(Inline::Id { .. })) {
                    before = text.split_off(text.trim_end_matches(['(', '[', '"']).len());
                }
                // An empty text is a blank in a page.
                if !text.is_empty() {
                    views.push(text.into_any());
                }
            }
            Inline::Id { id, line } => {
                let after = match rest.peek_mut() {
                    Some(Inline::Text(next)) => {
                        let words = next
                            .trim_start_matches([',', '.', ';', ':', '?', '!', ')', ']', '"'])
                            .len();
                        next.drain(..next.len() - words).collect()
                    }
                    _ => String::new(),
                };
                views.push(id_view(id, line, std::mem::take(&mut before), after, chips));
            }
            Inline::Bold(inner) => views.push(view! { <b>{pieces(inner, chips)}</b> }.into_any()),
            Inline::Code(code) => views.push(view! { <code>{code}</code> }.into_any()),
            Inline::Link { text, url } => views.push(
                view! { <a href=url rel="external noopener noreferrer">{text}</a> }.into_any(),
            ),
        }
    }
    views.into_any()
}

/// An id, and the marks on either side of it: a browser may break a line between them, and leave a bracket alone.
fn id_view(
    id: AnyId,
    line: Option<u32>,
    before: String,
    after: String,
    chips: Signal<Chips>,
) -> AnyView {
    let chip = view! { <Chip id line chips/> };
    if before.is_empty() && after.is_empty() {
        return chip.into_any();
    }
    let mark = |text: String| (!text.is_empty()).then_some(text);
    view! { <span class="nobr">{mark(before)} {chip} {mark(after)}</span> }.into_any()
}
