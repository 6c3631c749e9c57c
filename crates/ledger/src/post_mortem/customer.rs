//! The post-mortem for customers. Its only words from the record are those that a person has
//! accepted for them, as they were then.

use super::format::single_line;
use super::sections::{heading, prose, section};
use super::{Section, summary, timeline};
use crate::event::{Attribute, Part};
use crate::state::State;
use crate::text::to_source;
use crate::text::tokens::{Element, Token, tokenize};

/// The title until one is accepted.
pub(crate) const DEFAULT_TITLE: &str = "Incident report";
const HEADING: &str = "\n## ";

pub(super) fn find_title(state: &State) -> &str {
    state.attribute(None, Attribute::CustomerTitle).unwrap_or(DEFAULT_TITLE)
}

pub(super) fn build_sections(state: &State) -> Vec<Section> {
    let accepted = state.attribute(None, Attribute::CustomerText).unwrap_or_default();
    let text = format!("{}\n{accepted}", heading(Part::Summary));
    let sections = text.split(HEADING).enumerate().filter_map(|(index, part)| {
        let (name, body) = part.split_once('\n').filter(|(_, body)| !body.trim().is_empty())?;
        let blocks = vec![prose(remove_links(body))];
        Some(section(&format!("section-{index}"), &remove_urls(name.trim()), blocks))
    });
    let mut sections: Vec<Section> = sections.collect();
    sections.insert(sections.len().min(1), summary::key_figures(state, &[]));
    sections
}

/// Proposes a text for customers. Its citations keep later retractions visible.
pub fn draft_for_customers(state: &State) -> String {
    let written = |part: Part| state.parts.get(&part).map_or("", |written| written.text.as_str());
    let stated = |attribute: Attribute| state.attribute(None, attribute).unwrap_or_default();
    let summary = state.incident.as_ref().map(|incident| summary::summarize(state, incident));
    let follow_ups = state.follow_ups.values().filter_map(|follow_up| {
        let status = match follow_up.closed {
            None => "Planned",
            Some((_, true, _)) => "Done",
            Some((_, false, _)) => return None,
        };
        Some(format!("\n- {status}: {}", single_line(&follow_up.text)))
    });
    let follow_ups: String = follow_ups.collect();
    let sections = [
        (heading(Part::Summary), summary.unwrap_or_default().join("\n\n")),
        (heading(Part::Impact), summary::section_text(state, Part::Impact).unwrap_or("").into()),
        (heading(Part::Hypotheses), stated(Attribute::RootCause).into()),
        (heading(Part::Actions), stated(Attribute::Resolution).into()),
        (heading(Part::WhatHappened), written(Part::WhatHappened).into()),
        ("Timeline", timeline::list_public_entries(state).join("\n")),
        (heading(Part::FollowUps), format!("{}{follow_ups}", written(Part::FollowUps))),
    ];
    sections.map(|(name, text)| format!("{HEADING}{name}\n{text}\n")).concat().trim().to_owned()
}

/// Reduces named links to their text and removes bare URLs. A URL does not reveal whether it is
/// internal, so none is kept.
fn remove_links(source: &str) -> String {
    let mut tokens = tokenize(source);
    tokens.retain(|token| {
        !matches!(token, Token::Start(Element::Link(_)) | Token::End(Element::Link(_)))
    });
    for token in &mut tokens {
        if let Token::Text(text) | Token::Code(text) | Token::CodeBlock { code: text, .. } = token {
            *text = remove_urls(text);
        }
    }
    to_source(&tokens)
}

fn remove_urls(mut text: &str) -> String {
    let mut kept = String::new();
    while let Some((before, after)) = text.split_once("://") {
        kept.push_str(before.trim_end_matches(|letter: char| letter.is_ascii_alphanumeric()));
        kept.push_str("(link removed)");
        let word = after.split(char::is_whitespace).next().unwrap_or_default();
        text = after.strip_prefix(word.trim_end_matches(['.', ',', ';', ')'])).unwrap_or_default();
    }
    kept + text
}

#[cfg(test)]
mod tests {
    use super::remove_links;

    #[test]
    fn links_keep_their_text_and_lose_their_target() {
        assert_eq!(
            remove_links("See [the plan](https://wiki.internal/a), twice."),
            "See the plan, twice."
        );
        assert_eq!(remove_links("At HTTP://kibana.internal/#/?_g=(a:b)&c."), "At (link removed).");
        assert_eq!(
            remove_links("`psql postgres://db.internal` failed"),
            "`psql (link removed)` failed"
        );
    }
}
