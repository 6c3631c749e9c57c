//! The optional parts of the internal post-mortem.

use super::proof::Figures;
use super::sections::{part_section, prose_blocks, section};
use super::{
    RETRACTIONS, Section, closing, evidence_list, figures, findings, investigation, note, timeline,
};
use crate::actor::Names;
use crate::event::{Attribute, Part};
use crate::state::State;
use serde::{Deserialize, Serialize};
use std::str::FromStr;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Appendix {
    Timeline,
    Hypotheses,
    Findings,
    Actions,
    Note,
    Evidence,
    UncitedEvidence,
    OpenPoints,
}

impl Appendix {
    /// In document order.
    pub const ALL: [Self; 8] = [
        Self::Timeline,
        Self::Hypotheses,
        Self::Findings,
        Self::Actions,
        Self::Note,
        Self::Evidence,
        Self::UncitedEvidence,
        Self::OpenPoints,
    ];

    pub fn defaults() -> Vec<Self> {
        Self::ALL.into_iter().filter(|appendix| *appendix != Self::UncitedEvidence).collect()
    }

    /// The name in URLs and on the command line.
    pub fn as_str(self) -> &'static str {
        self.names().0
    }

    pub fn label(self) -> &'static str {
        self.names().1
    }

    /// Parses comma-separated names. An empty list selects no appendix.
    pub fn parse_list(list: &str) -> Result<Vec<Self>, String> {
        list.split(',').map(str::trim).filter(|name| !name.is_empty()).map(str::parse).collect()
    }

    fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::Timeline => ("timeline", "Timeline"),
            Self::Hypotheses => ("hypotheses", "Hypotheses and retractions"),
            Self::Findings => ("findings", "Findings"),
            Self::Actions => ("actions", "Actions and charts"),
            Self::Note => ("note", "Running note"),
            Self::Evidence => ("evidence", "Cited evidence"),
            Self::UncitedEvidence => ("uncited-evidence", "Uncited evidence"),
            Self::OpenPoints => ("open-points", "Open points"),
        }
    }

    /// `earlier` is the document so far, which determines what counts as cited.
    pub(super) fn build(self, state: &State, names: &Names, earlier: &[Section]) -> Vec<Section> {
        // These texts are on page one unless a root cause or resolution has replaced them there.
        let introduction = |part: Part, replacement: Attribute| {
            prose_blocks(
                state.parts.get(&part).filter(|_| state.attribute(None, replacement).is_some()),
            )
        };
        match self {
            Self::Timeline => vec![section("timeline", "Timeline", timeline::list_entries(state))],
            Self::Hypotheses => {
                let mut blocks = introduction(Part::Hypotheses, Attribute::RootCause);
                blocks.extend(investigation::list_hypotheses(state));
                vec![
                    section("hypotheses", "Hypotheses and tests", blocks),
                    section(
                        RETRACTIONS,
                        "Retracted claims",
                        investigation::list_retractions(state),
                    ),
                    section("predictions", "Predictions", investigation::list_predictions(state)),
                    section(
                        "contradictions",
                        "Contradictions",
                        investigation::list_contradictions(state),
                    ),
                    section(
                        "measures",
                        "Investigation statistics",
                        closing::list_metrics(state, earlier),
                    ),
                ]
            }
            Self::Findings => vec![
                part_section(state, Part::Findings, findings::list_findings(state, earlier)),
                part_section(state, Part::NotKnown, findings::list_unknowns(state)),
            ],
            Self::Actions => {
                let mut blocks = introduction(Part::Actions, Attribute::Resolution);
                blocks.extend(investigation::list_actions(state));
                let (mut charts, shown) =
                    (figures::list_charts(state), Figures::after(state, earlier));
                charts.retain(|chart| !shown.repeats(chart));
                vec![
                    section("actions", "Actions and their effects", blocks),
                    section("charts", "Charts", charts),
                ]
            }
            Self::Note => {
                // Links to "What happened" lead to the note until that section is written.
                let is_replaced = state.parts.contains_key(&Part::WhatHappened);
                let anchor = if is_replaced { "note" } else { Part::WhatHappened.anchor() };
                vec![section(anchor, self.label(), note::list_paragraphs(state, names))]
            }
            Self::Evidence => {
                vec![section("evidence", "Evidence", evidence_list::list_cited(state, earlier))]
            }
            Self::UncitedEvidence => vec![section(
                self.as_str(),
                self.label(),
                evidence_list::list_uncited(state, earlier),
            )],
            Self::OpenPoints => Vec::new(),
        }
    }
}

impl FromStr for Appendix {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        Self::ALL.into_iter().find(|appendix| appendix.as_str() == name).ok_or_else(|| {
            format!("\"{name}\" is not an appendix ({})", Self::ALL.map(Self::as_str).join(", "))
        })
    }
}
