//! The post-mortem, drafted from the ledger and finished by its authors. Generated text names
//! streams and roles. It names people only as the authors of notes, in an internal appendix.
//!
//! [`build_report`] makes the [`model::Report`] that the web page and every export render. The
//! handover brief, the note and findings files are a plainer [`Document`].

mod account;
mod aliases;
mod appendix;
mod arrangement;
mod brief;
mod closing;
mod customer;
pub mod diff;
pub mod draft;
mod evidence_list;
mod figures;
mod findings;
mod format;
pub mod html;
mod investigation;
pub mod lint;
pub mod markdown;
pub mod model;
mod note;
mod number_marks;
mod output;
mod own_sections;
pub mod pages;
pub mod placed_figures;
mod profile;
pub mod published;
mod references;
pub mod retraction_preview;
mod sections;
mod summary;
mod timeline;
mod unmatched;
mod verdicts;
mod withdrawn_cause;
mod wording;

pub use brief::{brief_as_of, brief_with_names};
pub use customer::{CustomerDraft, CustomerStatus, draft_for_customers};
pub use diff::{Difference, diff};
pub use findings::{findings_file, findings_file_with_names};
pub use html::brief::render_brief;
pub(crate) use lint::list_gaps;
pub use lint::{IMPACT_GAP, Lint, UNRESOLVED_GAP, lint};
pub use markdown::{chart_file, markdown};
pub use note::running_note_with_names;
pub use output::{ImageUrls, ReportExport, ReportMedia};
pub use own_sections::SectionTemplate;
pub use profile::{build, build_report, build_with_number_points, for_profile};
pub use sections::heading;
pub use unmatched::{
    Doubt, DoubtfulNumber, NumberMark, NumberPoints, SectionPoint, UnmatchedNumbers,
};
pub use withdrawn_cause::{WithdrawnPeriod, describe_correction, list_withdrawn_periods};

use ledger::id::{AnyId, EvidenceId};
use ledger::model::event::{Material, Profile};
use ledger::model::publication::Appendix;
use ledger::model::state::{EvidenceKind, Published, State};
use ledger::text::{Prose, citations};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A handover brief, a note, a findings file, or a report without its layout.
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
    fn new(
        state: &State,
        title: String,
        facts: Vec<(String, String)>,
        mut sections: Vec<Section>,
    ) -> Self {
        sections.retain(|section| !section.blocks.is_empty());
        let retracted =
            ids_in(&sections).into_iter().filter(|id| state.is_retracted(*id)).collect();
        Self { title, facts, lint: Vec::new(), sections, fallen: retracted, seq: state.seq }
    }

    /// The IDs to flag as retracted in `section`.
    fn retracted_in(&self, section: &Section) -> &[AnyId] {
        if section.anchor == RETRACTIONS { &[] } else { &self.fallen }
    }
}

/// The fact that marks an unpublished post-mortem.
const DRAFT: (&str, &str) = ("Version", "Draft");

fn mark_published(facts: &mut Vec<(String, String)>, version: &Published) {
    let fact = (format!("Version {}", version.version), version.stamp.at.day());
    facts.retain(|other| (other.0.as_str(), other.1.as_str()) != DRAFT && *other != fact);
    facts.push(fact);
}

// Anchors of the sections that are rendered specially.
const KEY_FIGURES: &str = "key-figures";
const LEAD_CHART: &str = "key-chart";
const RETRACTIONS: &str = "retractions";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Section {
    /// URL fragment, such as `impact`.
    pub anchor: String,
    pub heading: String,
    pub blocks: Vec<Block>,
}

impl Section {
    fn texts(&self) -> impl Iterator<Item = &Prose> {
        self.blocks.iter().flat_map(Block::texts)
    }
}

/// The heading of the internal export's last section.
pub(crate) const OPEN_POINTS: &str = "Appendix: open points";

/// A unit of section content. Headings and column names are plain text; the rest is Markdown.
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
        /// The evidence or measured action to plot, or the finding whose cited lines to quote.
        of: AnyId,
        caption: Prose,
    },
}

impl Block {
    fn texts(&self) -> Vec<&Prose> {
        match self {
            Self::Heading(_) => Vec::new(),
            Self::Prose(text)
            | Self::Drawing { caption: text, .. }
            | Self::Chart { caption: text, .. } => vec![text],
            Self::Table { rows, .. } => rows.iter().flatten().collect(),
        }
    }

    fn texts_mut(&mut self) -> Vec<&mut Prose> {
        match self {
            Self::Heading(_) => Vec::new(),
            Self::Prose(text)
            | Self::Drawing { caption: text, .. }
            | Self::Chart { caption: text, .. } => vec![text],
            Self::Table { rows, .. } => rows.iter_mut().flatten().collect(),
        }
    }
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
    /// Hex hash of the last event, which ties the export to the ledger. Omitted if empty.
    pub head: &'a str,
    /// A chart missing from this map is exported as its caption only.
    pub charts: &'a Charts,
    /// Whether SVG files accompany the Markdown export.
    pub has_files: bool,
}

impl ExportOptions<'_> {
    /// The closing line of an export. The exporter is named only beside open points.
    fn describe_provenance(&self, document: &Document) -> String {
        let Self { exporter, lint, head, .. } = self;
        let sentences = [
            (!lint.is_empty()).then(|| format!("Exported by {exporter}.")),
            (!head.is_empty())
                .then(|| format!("Generated from {} events. Ledger head {head}.", document.seq)),
        ];
        sentences.into_iter().flatten().collect::<Vec<_>>().join(" ")
    }
}

/// Maps the zero-based `number` to a path, starting at `charts/timeline-1.svg`.
fn drawing_file(number: usize) -> String {
    format!("charts/timeline-{}.svg", number + 1)
}

/// Builds the internal post-mortem with the default appendices; `None` before the incident is
/// opened.
pub fn post_mortem(state: &State) -> Option<Document> {
    build(state, Profile::Internal, &Appendix::defaults())
}

/// Returns every ID that the document mentions, in reading order.
pub(crate) fn ids_of(document: &Document) -> Vec<AnyId> {
    let mut seen = BTreeSet::new();
    cited_in(&document.sections).filter(|id| seen.insert(*id)).collect()
}

fn cited_in(sections: &[Section]) -> impl Iterator<Item = AnyId> {
    sections.iter().flat_map(Section::texts).flat_map(|text| citations(&text.0)).map(|(id, _)| id)
}

fn ids_in(sections: &[Section]) -> BTreeSet<AnyId> {
    cited_in(sections).collect()
}

/// The IDs that start a table row. Only these can be looked up in the document.
fn list_row_ids(sections: &[Section]) -> BTreeSet<AnyId> {
    let blocks = sections.iter().flat_map(|section| &section.blocks);
    let tables = blocks
        .filter_map(|block| if let Block::Table { rows, .. } = block { Some(rows) } else { None });
    tables.flatten().filter_map(|row| row.first()?.0.parse().ok()).collect()
}

fn is_image(state: &State, id: EvidenceId) -> bool {
    matches!(material_of(state, id), Some(Material::Picture { .. }))
}

fn material_of(state: &State, id: EvidenceId) -> Option<&Material> {
    match &state.evidence.get(&id)?.what {
        EvidenceKind::Material { material, .. } => Some(material),
        EvidenceKind::Run(_) => None,
    }
}
