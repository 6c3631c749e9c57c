//! The post-mortem, generated from the ledger at any time. It names streams and roles, never
//! people.
//!
//! The web page, the Markdown export and the HTML export all render the same [`Document`].

use crate::event::{IncidentState, QuestionEnd};
use crate::id::{AnyId, EvidenceId};
use crate::rules::state_since;
use crate::state::State;
use crate::text::Prose;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

mod brief;
mod closing;
mod customer;
mod diff;
mod format;
mod html;
mod lint;
mod markdown;
mod profile;
mod sections;
mod timeline;

pub use brief::{PassDraft, brief, pass_draft};
pub use diff::{Difference, diff};
pub use html::html;
pub use lint::{Lint, Place, lint};
pub use markdown::{chart_file, markdown};
pub use profile::for_profile;
pub use sections::heading;

#[doc(hidden)]
pub use crate::compat::post_mortem::*;

/// A post-mortem or a handover brief.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Document {
    pub title: String,
    /// Name and value pairs, such as severity, status and onset.
    pub facts: Vec<(String, String)>,
    /// Open points, listed in the editor and in the appendix of the internal export.
    pub lint: Vec<Lint>,
    /// Non-empty sections only.
    pub sections: Vec<Section>,
    /// Retracted items that the document mentions. Each mention is flagged, except in the
    /// retractions section.
    pub fallen: Vec<AnyId>,
    /// Sequence number of the last event included.
    pub seq: u64,
}

impl Document {
    /// The IDs to flag as retracted in `section`.
    fn retracted_in(&self, section: &Section) -> &[AnyId] {
        if section.anchor == RETRACTIONS { &[] } else { &self.fallen }
    }
}

/// Anchor of the retractions section.
const RETRACTIONS: &str = "retractions";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Section {
    /// URL fragment, such as `impact`.
    pub anchor: String,
    pub heading: String,
    pub blocks: Vec<Block>,
}

impl Section {
    fn texts_mut(&mut self) -> impl Iterator<Item = &mut Prose> {
        self.blocks.iter_mut().flat_map(|block| match block {
            Block::Heading(_) => Vec::new(),
            Block::Prose(text)
            | Block::Drawing { caption: text, .. }
            | Block::Chart { caption: text, .. } => vec![text],
            Block::Table { rows, .. } => rows.iter_mut().flatten().collect(),
        })
    }
}

/// The heading of the internal export's last section.
pub const OPEN_POINTS: &str = "Appendix: open points";

/// A unit of section content. Text uses the note's markup, so IDs become links.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Block {
    Heading(String),
    Prose(Prose),
    Table {
        columns: Vec<String>,
        /// The rows; each has as many cells as there are columns.
        rows: Vec<Vec<Prose>>,
    },
    /// A rendered timeline.
    Drawing {
        /// An SVG element with its text already escaped.
        svg: String,
        caption: Prose,
    },
    /// A chart placeholder. The caller renders it, because query results are stored outside the
    /// ledger.
    Chart {
        /// The evidence or measured action to plot.
        of: AnyId,
        caption: Prose,
    },
}

/// Rendered SVG charts, keyed by the item they plot.
pub type Charts = BTreeMap<AnyId, Arc<str>>;

/// Inputs to an export other than the document.
#[derive(Clone, Copy)]
pub struct ExportOptions<'a> {
    /// Name printed in the appendix.
    pub exporter: &'a str,
    /// Open points for the appendix.
    pub lint: &'a [String],
    /// Hex hash of the last event, which ties the export to the ledger.
    pub head: &'a str,
    /// A chart missing from this map is exported as its caption only.
    pub charts: &'a Charts,
    /// Whether SVG files accompany the Markdown export.
    pub has_files: bool,
}

/// Returns the file name and SVG of each timeline drawing.
pub fn drawings_of(document: &Document) -> Vec<(String, &str)> {
    let blocks = document.sections.iter().flat_map(|section| &section.blocks);
    let drawings = blocks.filter_map(|block| {
        if let Block::Drawing { svg, .. } = block { Some(svg.as_str()) } else { None }
    });
    drawings.enumerate().map(|(number, svg)| (drawing_file(number), svg)).collect()
}

/// Maps the zero-based `number` to a path, starting at `charts/timeline-1.svg`.
fn drawing_file(number: usize) -> String {
    format!("charts/timeline-{}.svg", number + 1)
}

/// Returns the items that need a chart.
pub fn charts_of(document: &Document) -> Vec<AnyId> {
    let blocks = document.sections.iter().flat_map(|section| &section.blocks);
    blocks
        .filter_map(|block| if let Block::Chart { of, .. } = block { Some(*of) } else { None })
        .collect()
}

/// Severity, status and the main times; `None` before the incident is opened.
fn status_facts(state: &State) -> Option<Vec<(String, String)>> {
    let incident = state.incident.as_ref()?;
    let since = state_since(state)?.day_time();
    let status = match (&incident.closed, incident.state) {
        (Some((stamp, _)), _) => format!("closed {} UTC", stamp.at.day_time()),
        (None, IncidentState::Investigating) => "investigating".to_owned(),
        (None, IncidentState::Mitigated) => format!("mitigated, {since} UTC"),
        (None, IncidentState::Resolved) => format!("resolved, {since} UTC"),
    };
    let mut facts =
        vec![("Severity".to_owned(), incident.severity.to_string()), ("State".to_owned(), status)];
    facts.extend(
        incident.onset.map(|onset| ("Onset".to_owned(), format!("{} UTC", onset.day_time()))),
    );
    facts.push(("Investigated since".to_owned(), format!("{} UTC", incident.opened.at.day_time())));
    Some(facts)
}

/// Builds the full post-mortem; `None` before the incident is opened.
pub fn post_mortem(state: &State) -> Option<Document> {
    let incident = state.incident.as_ref()?;
    let mut facts = status_facts(state)?;
    facts.extend(incident.labels.iter().map(|(name, value)| (name.clone(), value.clone())));
    let sections = sections::build_all(state);
    let fallen = find_retracted(state, &sections);
    Some(Document {
        title: incident.title.clone(),
        facts,
        lint: lint(state),
        sections,
        fallen,
        seq: state.seq,
    })
}

/// Returns every ID that the document mentions.
pub fn ids_of(document: &Document) -> Vec<AnyId> {
    ids_in(&document.sections)
}

fn find_retracted(state: &State, sections: &[Section]) -> Vec<AnyId> {
    ids_in(sections).into_iter().filter(|id| state.fallen.contains_key(id)).collect()
}

fn ids_in(sections: &[Section]) -> Vec<AnyId> {
    let mut ids = Vec::new();
    let texts = sections.iter().flat_map(|section| &section.blocks).flat_map(|block| match block {
        Block::Heading(_) => Vec::new(),
        Block::Prose(text)
        | Block::Drawing { caption: text, .. }
        | Block::Chart { caption: text, .. } => vec![text],
        Block::Table { rows, .. } => rows.iter().flatten().collect(),
    });
    for (id, _) in texts.flat_map(|text| crate::text::citations(&text.0)) {
        if !ids.contains(&id) {
            ids.push(id);
        }
    }
    ids
}

fn question_end_label(how: QuestionEnd) -> &'static str {
    match how {
        QuestionEnd::Answered => "answered",
        QuestionEnd::Unproven => "looked, unproven",
        QuestionEnd::CouldNotLook => "could not look",
    }
}

fn join_ids(ids: &[EvidenceId]) -> String {
    ids.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
}
