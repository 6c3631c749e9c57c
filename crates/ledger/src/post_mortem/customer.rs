//! The post-mortem for customers. It is built from a list of permitted fields, so a field added to
//! the record stays internal.

use super::format::single_line;
use super::sections::{heading, part_section, prose, section, table};
use super::{Block, Section, summary, timeline};
use crate::event::{Attribute, Part};
use crate::state::{Incident, State};
use crate::text::tokens::{Element, Token, tokenize};
use crate::text::{Prose, to_source};

pub(super) fn build_sections(state: &State, incident: &Incident) -> Vec<Section> {
    let written = |attribute| Vec::from_iter(state.attribute(None, attribute).map(prose));
    let mut sections = vec![
        section("summary", heading(Part::Summary), summary::summarize(state, incident)),
        summary::key_figures(state, &[]),
        section("impact", heading(Part::Impact), summary::describe_impact(state)),
        section("root-cause", heading(Part::Hypotheses), written(Attribute::RootCause)),
        section("resolution", heading(Part::Actions), written(Attribute::Resolution)),
        part_section(state, Part::WhatHappened, Vec::new()),
        section("timeline", "Timeline", timeline::list_public_entries(state)),
        part_section(state, Part::FollowUps, list_follow_ups(state)),
    ];
    for Prose(text) in sections.iter_mut().flat_map(Section::texts_mut) {
        *text = remove_links(text);
    }
    sections
}

fn list_follow_ups(state: &State) -> Vec<Block> {
    let rows = state.follow_ups.values().filter_map(|follow_up| {
        let status = match follow_up.closed {
            None => "Planned",
            Some((_, true, _)) => "Done",
            Some((_, false, _)) => return None,
        };
        Some([single_line(&follow_up.text), status.to_owned()])
    });
    table(["Follow-up", "Status"], rows.collect())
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
