//! The order, headings and audiences of the post-mortem's sections.

use super::key::STANDARD;
use super::{SectionKey, Suggestion};
use crate::model::event::Part;
use crate::model::publication::Appendix;
use crate::model::state::State;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Outline {
    /// A removed section keeps its place, so that it can return there.
    pub entries: Vec<OutlineEntry>,
    /// Those of the post-mortem's page. An export can ask for others.
    pub(crate) appendices: Vec<Appendix>,
}

impl Default for Outline {
    fn default() -> Self {
        Self { entries: Vec::new(), appendices: vec![Appendix::Evidence] }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct OutlineEntry {
    pub key: SectionKey,
    /// `None` while the section has the heading that Inquest gives it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heading: Option<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_for_management: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_removed: bool,
}

impl OutlineEntry {
    pub fn new(key: SectionKey) -> Self {
        let is_for_management =
            key.find_standard().map_or(key.is_own_section(), |standard| standard.is_for_management);
        Self { key, is_for_management, ..Self::default() }
    }
}

impl Outline {
    pub fn find(&self, key: &SectionKey) -> Option<&OutlineEntry> {
        self.entries.iter().find(|entry| entry.key == *key)
    }

    /// Whether an author keeps a section of [`Part::WhatHappened`] from management. Those sections are
    /// known only by their position, so after a new text any of them may be that one.
    pub(crate) fn hides_own_section(&self) -> bool {
        self.entries.iter().any(|entry| entry.key.is_own_section() && !entry.is_for_management)
    }

    /// Puts `entry` in front of the section `before`, or else at the end. Returns its position.
    pub fn insert(&mut self, entry: OutlineEntry, before: Option<&SectionKey>) -> usize {
        self.entries.retain(|other| other.key != entry.key);
        let position = self.find_position(before);
        self.entries.insert(position, entry);
        position
    }

    /// The section in front of which a suggested one goes. Several sections for one place keep the
    /// order in which they were suggested, in whichever order they are accepted.
    pub fn find_successor(&self, suggestion: &Suggestion) -> Option<SectionKey> {
        let preceding = self.entries.iter().take(self.find_position(suggestion.before.as_ref()));
        let suggested_at = suggestion.section.find_added_at();
        let later = preceding.rev().take_while(|entry| entry.key.find_added_at() > suggested_at);
        later.last().map(|entry| entry.key.clone()).or_else(|| suggestion.before.clone())
    }

    fn find_position(&self, key: Option<&SectionKey>) -> usize {
        self.entries.iter().position(|entry| Some(&entry.key) == key).unwrap_or(self.entries.len())
    }
}

impl State {
    /// The stored outline, followed by the sections that it does not know yet.
    pub fn read_outline(&self) -> Outline {
        let mut outline = self.report.outline.as_deref().cloned().unwrap_or_default();
        // This also counts headings that start no section. Their sections are empty, and not shown.
        let narrative = self.parts.get(&Part::WhatHappened);
        let headings = narrative.map_or(0, |written| written.text.matches("## ").count());
        let standard = STANDARD.iter().map(|standard| SectionKey::from(standard.key));
        let is_for_management = !outline.hides_own_section();
        let own = (1..=headings).map(SectionKey::of_own_section);
        outline.entries.extend(standard.map(OutlineEntry::new));
        outline
            .entries
            .extend(own.map(|key| OutlineEntry { is_for_management, ..OutlineEntry::new(key) }));
        let mut seen = BTreeSet::new();
        outline.entries.retain(|entry| seen.insert(entry.key.clone()));
        outline
    }

    /// The appendices that the post-mortem's page shows, exports and publishes.
    pub fn list_chosen_appendices(&self) -> Vec<Appendix> {
        self.read_outline().appendices
    }

    /// Names a section in a message. The report itself may give a standard section another heading.
    pub fn name_section(&self, key: &SectionKey) -> String {
        let typed = self.read_outline().find(key).and_then(|entry| entry.heading.clone());
        let standard = key.find_standard().map(|standard| standard.name);
        let given = standard.or(key.find_appendix().map(Appendix::label));
        typed.unwrap_or_else(|| given.unwrap_or("Your own section").to_owned())
    }

    pub fn is_section_removed(&self, key: &str) -> bool {
        self.read_outline().find(&key.into()).is_some_and(|entry| entry.is_removed)
    }
}
