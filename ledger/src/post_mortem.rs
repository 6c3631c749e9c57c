//! The post-mortem: a projection of the ledger, readable at any time. It names streams and roles, never persons.
//!
//! A [`Document`] is the one source of the page, of Markdown and of the HTML file, so all three say the same.

use crate::event::{IncidentState, QuestionEnd};
use crate::id::{AnyId, EvidenceId};
use crate::rules::state_since;
use crate::state::State;
use crate::text::Prose;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

mod brief;
mod customer;
mod html;
mod later;
mod lint;
mod markdown;
mod profile;
mod sections;
mod since;
mod timeline;
mod words;

pub use brief::{PassDraft, brief, pass_draft};
pub use html::html;
pub use lint::{Lint, Place, lint};
pub use markdown::{chart_file, markdown};
pub use profile::for_profile;
pub use sections::heading;
pub use since::{Difference, since};

/// A post-mortem, or another paper made of the ledger.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Document {
    /// What failed.
    pub title: String,
    /// Severity, course, onset and end: name and value.
    pub facts: Vec<(String, String)>,
    /// Open points, listed in the editor and in the appendix of the internal export.
    pub lint: Vec<Lint>,
    /// The sections that have something to say.
    pub sections: Vec<Section>,
    /// What it names and what fell: said beside each mention, but where falls are the subject.
    pub fallen: Vec<AnyId>,
    /// The seq of the last event it was made of.
    pub seq: u64,
}

impl Document {
    /// What to mark as fallen in a section.
    fn fallen_in(&self, section: &Section) -> &[AnyId] {
        if section.anchor == RETRACTIONS { &[] } else { &self.fallen }
    }
}

/// The section whose subject is what fell.
const RETRACTIONS: &str = "retractions";

/// A section.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Section {
    /// Its place in an address: `impact`.
    pub anchor: String,
    /// Its heading.
    pub heading: String,
    /// What it holds, in order.
    pub blocks: Vec<Block>,
}

impl Section {
    fn texts_mut(&mut self) -> impl Iterator<Item = &mut Prose> {
        self.blocks.iter_mut().flat_map(|block| match block {
            Block::Heading(_) => Vec::new(),
            Block::Prose(text) | Block::Drawing { caption: text, .. } | Block::Chart { caption: text, .. } => vec![text],
            Block::Table { rows, .. } => rows.iter_mut().flatten().collect(),
        })
    }
}

/// The heading of the internal export's last section.
pub const OPEN_POINTS: &str = "Appendix: open points";

/// A block of a section. All texts are in the grammar of the note, so that ids lead on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Block {
    /// A heading within the section.
    Heading(String),
    /// Paragraphs and lists.
    Prose(Prose),
    /// A table with a head.
    Table {
        /// The names of the columns.
        columns: Vec<String>,
        /// The rows; each has as many cells as there are columns.
        rows: Vec<Vec<Prose>>,
    },
    /// The timeline, drawn: an SVG element whose links lead to rows of this document.
    Drawing {
        /// The element, escaped.
        svg: String,
        /// What it shows.
        caption: Prose,
    },
    /// A chart, drawn by whoever has the answers.
    Chart {
        /// Of what: evidence, or an action that was measured.
        of: AnyId,
        /// What it shows, with its source.
        caption: Prose,
    },
}

/// The charts of a document as SVG elements, by what they are of.
pub type Charts = BTreeMap<AnyId, Arc<str>>;

/// What an export says beside the document itself.
#[derive(Clone, Copy)]
pub struct Imprint<'a> {
    /// Whose name stands over the open points.
    pub exporter: &'a str,
    /// The open points for the appendix.
    pub lint: &'a [String],
    /// The hash of the last event in hex, by which each claim can be traced.
    pub head: &'a str,
    /// The drawings. A chart without one is its caption alone.
    pub charts: &'a Charts,
    /// Charts and timeline lie as files beside a text that can't hold them.
    pub has_files: bool,
}

/// The drawings of the timeline in a document, each with the file beside a text that can't hold it.
pub fn drawings_of(document: &Document) -> Vec<(String, &str)> {
    let blocks = document.sections.iter().flat_map(|section| &section.blocks);
    let drawings = blocks.filter_map(|block| if let Block::Drawing { svg, .. } = block { Some(svg.as_str()) } else { None });
    drawings.enumerate().map(|(number, svg)| (drawing_file(number), svg)).collect()
}

/// Where a drawing of the timeline lies beside the text: `charts/timeline-1.svg` for the first, 0.
fn drawing_file(number: usize) -> String {
    format!("charts/timeline-{}.svg", number + 1)
}

/// What the charts of a document are of.
pub fn charts_of(document: &Document) -> Vec<AnyId> {
    let blocks = document.sections.iter().flat_map(|section| &section.blocks);
    blocks.filter_map(|block| if let Block::Chart { of, .. } = block { Some(*of) } else { None }).collect()
}

/// Severity, status and the main times; `None` before the incident is opened.
fn status_facts(state: &State) -> Option<Vec<(String, String)>> {
    let incident = state.incident.as_ref()?;
    let since = state_since(state)?.day_time();
    let course = match (&incident.closed, incident.state) {
        (Some((stamp, _)), _) => format!("closed {} UTC", stamp.at.day_time()),
        (None, IncidentState::Investigating) => "investigating".to_owned(),
        (None, IncidentState::Mitigated) => format!("mitigated, {since} UTC"),
        (None, IncidentState::Resolved) => format!("resolved, {since} UTC"),
    };
    let mut facts = vec![("Severity".to_owned(), incident.severity.to_string()), ("State".to_owned(), course)];
    facts.extend(incident.onset.map(|onset| ("Onset".to_owned(), format!("{} UTC", onset.day_time()))));
    facts.push(("Investigated since".to_owned(), format!("{} UTC", incident.opened.at.day_time())));
    Some(facts)
}

/// Builds the full post-mortem; `None` before the incident is opened.
pub fn post_mortem(state: &State) -> Option<Document> {
    let incident = state.incident.as_ref()?;
    let mut facts = status_facts(state)?;
    facts.extend(incident.labels.iter().map(|(name, value)| (name.clone(), value.clone())));
    let sections = sections::all(state);
    let fallen = fallen_of(state, &sections);
    Some(Document { title: incident.title.clone(), facts, lint: lint(state), sections, fallen, seq: state.seq })
}

/// All ids that the texts of a document name.
pub fn ids_of(document: &Document) -> Vec<AnyId> {
    ids_in(&document.sections)
}

fn fallen_of(state: &State, sections: &[Section]) -> Vec<AnyId> {
    ids_in(sections).into_iter().filter(|id| state.fallen.contains_key(id)).collect()
}

fn ids_in(sections: &[Section]) -> Vec<AnyId> {
    let mut ids = Vec::new();
    let texts = sections.iter().flat_map(|section| &section.blocks).flat_map(|block| match block {
        Block::Heading(_) => Vec::new(),
        Block::Prose(text) | Block::Drawing { caption: text, .. } | Block::Chart { caption: text, .. } => vec![text],
        Block::Table { rows, .. } => rows.iter().flatten().collect(),
    });
    for (id, _) in texts.flat_map(|text| crate::text::citations(&text.0)) {
        if !ids.contains(&id) {
            ids.push(id);
        }
    }
    ids
}

fn end_words(how: QuestionEnd) -> &'static str {
    match how {
        QuestionEnd::Answered => "answered",
        QuestionEnd::Unproven => "looked, unproven",
        QuestionEnd::CouldNotLook => "could not look",
    }
}

/// A list of ids as a text.
fn ids_text(ids: &[EvidenceId]) -> String {
    ids.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
}
