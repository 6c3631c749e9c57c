//! Arranges the generated sections as the outline says, and puts typed text in their place.
//!
//! To its author, each row of page one is a section. So the rows are taken apart here, and
//! [`join_rows`] makes one list of adjacent rows again before the report is exported.

mod cause_doubts;
mod source;
mod typed;

pub(super) use source::SourceWriter;
pub(super) use typed::Compiler;

use super::account::{self, Account};
use super::summary;
use crate::model::{Content, Placement, ReportSection, SummaryRow};
use ledger::id::FindingId;
use ledger::model::authoring::{Layout, OutlineEntry, SectionEdits, SectionKey};
use ledger::model::event::Profile;
use ledger::model::state::Incident;
use std::collections::{BTreeMap, BTreeSet};

/// The report before its appendices.
pub(super) struct Body {
    /// All sections of the outline, whether or not they are printed.
    pub sections: Vec<ArrangedSection>,
    /// The findings whose whole text the sections have.
    pub quoted: BTreeSet<FindingId>,
}

pub(super) struct ArrangedSection {
    pub entry: OutlineEntry,
    pub edits: SectionEdits,
    pub name: String,
    /// What the record gives for the part of the section that an author can type over.
    pub generated: Vec<Content>,
    pub printed: ReportSection,
}

impl ArrangedSection {
    pub(crate) fn is_printed_for(&self, profile: Profile) -> bool {
        !self.entry.is_removed && (profile == Profile::Internal || self.entry.is_for_management)
    }
}

pub(super) fn arrange(compiler: Compiler<'_>, incident: &Incident) -> Body {
    let Compiler { state, names, profile } = compiler;
    let page_one = summary::build_page_one(state, names, incident, profile);
    let Account { sections: account, mut retracted, quoted } =
        account::build(state, names, profile);
    let mut generated: BTreeMap<SectionKey, ReportSection> = (page_one.into_iter())
        .flat_map(split_rows)
        .chain(account)
        .map(|section| (section.anchor.as_str().into(), section))
        .collect();
    let mut all_edits: BTreeMap<SectionKey, SectionEdits> = state
        .list_section_edits()
        .map(|stored| (stored.value.key.clone(), stored.value.clone()))
        .collect();
    let mut sections = Vec::new();
    for entry in state.read_outline().entries {
        let key = &entry.key;
        let section = generated.remove(key).unwrap_or_else(|| start_section(key));
        let edits = all_edits.remove(key).unwrap_or_else(|| SectionEdits::new(key.clone()));
        let mut arranged = arrange_section(compiler, entry, edits, section);
        if arranged.entry.key.as_str() == SectionKey::RULED_OUT {
            arranged.printed.content.append(&mut retracted);
        }
        sections.push(arranged);
    }
    Body { sections, quoted }
}

/// A section for which the record gives nothing.
fn start_section(key: &SectionKey) -> ReportSection {
    let name = key.find_standard().map_or("", |standard| standard.name);
    let placement = match key.layout() {
        Layout::Headed => Placement::Account,
        Layout::Untitled | Layout::Row => Placement::PageOne,
    };
    ReportSection::new(key.as_str(), name, placement, Vec::new())
}

fn arrange_section(
    compiler: Compiler<'_>,
    entry: OutlineEntry,
    edits: SectionEdits,
    mut printed: ReportSection,
) -> ArrangedSection {
    let key = &entry.key;
    if let Some(heading) = &entry.heading {
        printed.heading.clone_from(heading);
    }
    let name = match printed.heading.as_str() {
        "" => compiler.state.name_section(key),
        heading => heading.to_owned(),
    };
    let mut generated = compiler.draw_written_figures(std::mem::take(&mut printed.content));
    compiler.apply_figure_choices(&mut generated, &edits);
    let table = generated.pop_if(|last| key.has_live_table() && last.is_table());
    printed.content = compiler.compile_section(&edits, &generated);
    if key.as_str() == SectionKey::ROOT_CAUSE {
        cause_doubts::tag_own_words(compiler.state, &edits, &mut printed.content);
    }
    printed.content.extend(table);
    printed.key = Some(key.clone());
    if compiler.profile == Profile::Management {
        printed.placement = Placement::PageOne;
    }
    if key.layout() == Layout::Row {
        label_row(&mut printed);
    }
    ArrangedSection { entry, edits, name, generated, printed }
}

/// Gives each row a section whose heading is its label. A row that stands in for the summary stays.
fn split_rows(mut section: ReportSection) -> Vec<ReportSection> {
    let Some(Content::Summary(rows)) = section.content.last_mut() else { return vec![section] };
    let is_section = |row: &mut SummaryRow| SectionKey::from(&*row.anchor).layout() == Layout::Row;
    let to_section = |row: SummaryRow| {
        let empty = ReportSection::new(&row.anchor, &row.label, Placement::PageOne, Vec::new());
        ReportSection { content: vec![Content::Summary(vec![row])], ..empty }
    };
    let mut sections: Vec<_> = rows.extract_if(.., is_section).map(to_section).collect();
    if rows.is_empty() {
        section.content.pop();
    }
    sections.push(section);
    sections
}

/// Moves the heading and the anchor of a section into its row.
fn label_row(section: &mut ReportSection) {
    if let Some(Content::Summary(rows)) = section.content.first_mut()
        && let [row] = rows.as_mut_slice()
    {
        row.label = std::mem::take(&mut section.heading);
        section.anchor.push_str("-row");
    }
}

/// Adds each row to the rows or the summary before it.
pub(super) fn join_rows(sections: Vec<ReportSection>) -> Vec<ReportSection> {
    let is_row = |section: &ReportSection| {
        section.heading.is_empty()
            && section.key.as_ref().is_some_and(|key| key.layout() == Layout::Row)
    };
    let is_summary = |section: &ReportSection| section.anchor == SectionKey::SUMMARY;
    let has_summary = sections.iter().any(is_summary);
    let mut joined: Vec<ReportSection> = Vec::new();
    for mut section in sections {
        match joined.last_mut() {
            Some(last) if is_row(&section) && (is_row(last) || is_summary(last)) => {
                section.content.into_iter().for_each(|content| append(last, content));
            }
            None if is_row(&section) && !has_summary => {
                SectionKey::SUMMARY.clone_into(&mut section.anchor);
                joined.push(section);
            }
            _ => joined.push(section),
        }
    }
    joined
}

fn append(section: &mut ReportSection, content: Content) {
    match (section.content.last_mut(), content) {
        (Some(Content::Summary(rows)), Content::Summary(further)) => rows.extend(further),
        (_, content) => section.content.push(content),
    }
}
