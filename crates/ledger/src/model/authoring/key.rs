//! Identifies the sections of the post-mortem, and lists those that every report has.

use crate::model::event::Part;
use crate::model::publication::Appendix;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Identifies a section, whatever its heading and position. It is also the section's URL fragment.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct SectionKey(String);

/// A section that every outline has, although it is printed only if it has content.
#[derive(Clone, Copy)]
pub struct Standard {
    pub key: &'static str,
    /// The name of the section while the record gives it no heading.
    pub name: &'static str,
    pub layout: Layout,
    pub is_for_management: bool,
    /// The editor asks this while the section is empty. Without a question, it hides the section.
    pub question: Option<&'static str>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Layout {
    /// A part of page one that is printed without its name.
    Untitled,
    /// A row of page one, with its name at the left.
    Row,
    Headed,
}

impl Standard {
    const fn new(key: &'static str, name: &'static str, layout: Layout) -> Self {
        Self { key, name, layout, is_for_management: true, question: None }
    }

    const fn internal(key: &'static str, name: &'static str) -> Self {
        Self { is_for_management: false, ..Self::new(key, name, Layout::Headed) }
    }

    const fn asking(self, question: &'static str) -> Self {
        Self { question: Some(question), ..self }
    }
}

/// In the order of a new draft.
pub(super) const STANDARD: [Standard; 24] = [
    Standard::new(SectionKey::SUMMARY, "Summary", Layout::Untitled)
        .asking("Is there anything that the cause, the impact and the fix below do not say?"),
    Standard::new(SectionKey::IMPACT, "Impact", Layout::Row).asking("Who was affected, and how?"),
    Standard::new("history", "History", Layout::Row),
    Standard::new("trigger", "Trigger", Layout::Row),
    Standard::new(SectionKey::ROOT_CAUSE, "Root cause", Layout::Row),
    Standard::new("contributing", "Contributing", Layout::Row),
    Standard::new(SectionKey::FIX, "Fix", Layout::Row),
    Standard::new("unclear", "Also done", Layout::Row),
    Standard::new("no-help", "Did not help", Layout::Row),
    Standard::new("pending", "Not done yet", Layout::Row),
    Standard::new("alerts", "Alerts", Layout::Row),
    Standard::new(SectionKey::KEY_FIGURES, "Key figures", Layout::Untitled),
    Standard::new(SectionKey::KEY_CHART, "Key chart", Layout::Untitled),
    Standard::new(SectionKey::FOLLOW_UPS, "Follow-ups", Layout::Headed)
        .asking("What will keep this from happening again?"),
    Standard::internal("background", "How this normally works")
        .asking("What must a reader know about the healthy system?"),
    Standard::new("what-happened", "What happened", Layout::Headed),
    Standard::internal(SectionKey::STEPS, "How it happened"),
    Standard::internal("findings", "Findings"),
    Standard::internal("obstacles", "What made it hard to find")
        .asking("Which signals misled you, and which were missing?"),
    Standard::internal(SectionKey::TESTS, "Tests"),
    Standard::new(SectionKey::RULED_OUT, "Ruled out", Layout::Headed),
    Standard::internal("undecided", "Other hypotheses"),
    Standard::new("not-known", "What could not be checked", Layout::Headed),
    Standard::internal(SectionKey::TIMELINE, "Timeline"),
];

const ADDED_PREFIX: &str = "section-";
const APPENDIX_PREFIX: &str = "appendix-";
const OWN_PREFIX: &str = "own-section-";

impl SectionKey {
    pub const SUMMARY: &'static str = "summary";
    pub const IMPACT: &'static str = "impact";
    pub const ROOT_CAUSE: &'static str = "root-cause";
    pub const FIX: &'static str = "resolution";
    pub const KEY_FIGURES: &'static str = "key-figures";
    pub(crate) const KEY_CHART: &'static str = "key-chart";
    pub const FOLLOW_UPS: &'static str = "follow-ups";
    pub const STEPS: &'static str = "proof";
    pub const TESTS: &'static str = "tests";
    pub const RULED_OUT: &'static str = "ruled-out";
    pub const TIMELINE: &'static str = "timeline";

    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The section that prints the text of `part`.
    pub fn of_part(part: Part) -> Self {
        Self::from(match part {
            Part::Hypotheses => Self::ROOT_CAUSE,
            Part::Actions => Self::FIX,
            _ => part.anchor(),
        })
    }

    pub fn of_appendix(appendix: Appendix) -> Self {
        Self(format!("{APPENDIX_PREFIX}{}", appendix.as_str()))
    }

    /// The section that a heading in the text of [`Part::WhatHappened`] starts. `number` starts at 1.
    pub fn of_own_section(number: usize) -> Self {
        Self(format!("{OWN_PREFIX}{number}"))
    }

    /// A section that is added or suggested by the event `seq`.
    pub(crate) fn added_at(seq: u64) -> Self {
        Self(format!("{ADDED_PREFIX}{seq}"))
    }

    /// Undoes [`Self::added_at`].
    pub(crate) fn find_added_at(&self) -> Option<u64> {
        self.0.strip_prefix(ADDED_PREFIX)?.parse().ok()
    }

    pub fn is_added(&self) -> bool {
        self.find_added_at().is_some()
    }

    pub fn layout(&self) -> Layout {
        self.find_standard().map_or(Layout::Headed, |standard| standard.layout)
    }

    pub(crate) fn find_appendix(&self) -> Option<Appendix> {
        self.0.strip_prefix(APPENDIX_PREFIX)?.parse().ok()
    }

    pub fn find_standard(&self) -> Option<Standard> {
        STANDARD.into_iter().find(|standard| standard.key == self.0)
    }

    pub(crate) fn is_own_section(&self) -> bool {
        self.0.starts_with(OWN_PREFIX)
    }

    /// Whether its table always follows the record. Typed text then stands above that table.
    pub fn has_live_table(&self) -> bool {
        matches!(self.as_str(), Self::TIMELINE | Self::FOLLOW_UPS)
    }
}

impl From<&str> for SectionKey {
    fn from(text: &str) -> Self {
        Self(text.to_owned())
    }
}

impl fmt::Display for SectionKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}
