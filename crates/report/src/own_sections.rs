//! The sections that a team's template asks for, and those in the text of "What happened".
//!
//! Each `## Heading` in either text starts a section. Only the sections that somebody answered are
//! stored, so a change to the [`SectionTemplate`] alters no report.

use super::draft::TemplateQuestion;
use super::sections::{heading, prose, section};
use crate::model::{Placement, ReportSection};
use ledger::model::authoring::SectionKey;
use ledger::model::event::Part;
use ledger::model::state::State;
use ledger::text::{citations, one_line};
use pulldown_cmark::{Event, Parser, Tag};

const HEADING_MARK: &str = "## ";
const DEFAULT_TEMPLATE: &str = "## How it was detected\n## What went well\n## What to improve\n";

/// The Markdown with which the team's own sections start.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SectionTemplate(String);

impl Default for SectionTemplate {
    fn default() -> Self {
        Self::new(DEFAULT_TEMPLATE)
    }
}

impl SectionTemplate {
    pub fn new(markdown: &str) -> Self {
        Self(markdown.to_owned())
    }

    /// The sections that the editor offers.
    pub(super) fn list_questions(&self) -> Vec<TemplateQuestion> {
        let to_question = |passage: Passage<'_>| {
            let heading = one_line(passage.heading?, usize::MAX);
            Some(TemplateQuestion { heading, text: passage.body.trim().to_owned() })
        };
        split(&self.0).into_iter().filter_map(to_question).collect()
    }
}

/// A section as it was typed, or the text before the first section.
struct Passage<'a> {
    source: &'a str,
    heading: Option<&'a str>,
    body: &'a str,
}

impl<'a> Passage<'a> {
    fn read(source: &'a str) -> Self {
        let (first_line, body) = source.split_once('\n').unwrap_or((source, ""));
        // A citation needs its warnings, which a section's heading cannot carry.
        if first_line.starts_with(HEADING_MARK) && citations(first_line).is_empty() {
            Self { source, heading: Some(first_line.trim_end()), body }
        } else {
            Self { source, heading: None, body: source }
        }
    }
}

/// A heading within code, a quote or a list starts no section.
fn split(text: &str) -> Vec<Passage<'_>> {
    let mut passages = Vec::new();
    let mut start = 0;
    for (event, range) in Parser::new(text).into_offset_iter() {
        if matches!(event, Event::Start(Tag::Heading { .. }))
            && let Some(before) = text.get(start..range.start)
            && before.ends_with('\n')
            && text.get(range.clone()).is_some_and(|line| Passage::read(line).heading.is_some())
        {
            passages.push(Passage::read(before));
            start = range.start;
        }
    }
    passages.extend(text.get(start..).map(Passage::read));
    passages.retain(|passage| !passage.source.trim().is_empty());
    passages
}

/// The text of "What happened", divided as the report prints it.
pub(super) struct WrittenAccount {
    /// What precedes the first heading. It may have no content.
    pub narrative: ReportSection,
    pub own_sections: Vec<ReportSection>,
}

impl WrittenAccount {
    pub fn of(state: &State, placement: Placement) -> Self {
        let part = Part::WhatHappened;
        let text = state.parts.get(&part).map_or("", |written| written.text.as_str());
        let build = |anchor: &str, heading: &str, body: &str| {
            let blocks = if body.trim().is_empty() { Vec::new() } else { vec![prose(body)] };
            ReportSection::from_blocks(section(anchor, heading, blocks), placement)
        };
        if state.is_first_edition() {
            let narrative = build(part.anchor(), heading(part), text);
            return Self { narrative, own_sections: Vec::new() };
        }
        let mut narrative = "";
        let mut own_sections = Vec::new();
        for passage in split(text) {
            match passage.heading {
                None => narrative = passage.body,
                Some(heading) => {
                    let anchor = SectionKey::of_own_section(own_sections.len() + 1).to_string();
                    own_sections.push(build(&anchor, &one_line(heading, usize::MAX), passage.body));
                }
            }
        }
        Self { narrative: build(part.anchor(), heading(part), narrative), own_sections }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nested_and_citing_headings_start_no_section() {
        let text = "## One\n```\n## Code\n```\n> ## Quote\n\n### Minor\n## After F-3\n## Two";
        let headings: Vec<_> = split(text).iter().map(|passage| passage.heading).collect();
        assert_eq!(headings, [Some("## One"), Some("## Two")]);
    }
}
