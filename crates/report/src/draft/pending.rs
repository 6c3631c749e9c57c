//! Builds the draft in two steps, between which the engine loads its proofs.

use super::unused::list_unused;
use super::{DraftControls, DraftSection, ReportDraft, outline_draft};
use crate::arrangement::Compiler;
use crate::html::Editing;
use crate::model::{Placement, Report, ReportSection};
use crate::pages::{PendingPreview, link_images};
use crate::profile::{assemble, prepare_for_reader};
use crate::timeline::list_other_rows;
use crate::{NumberPoints, ReportMedia, SectionTemplate};
use ledger::id::{ActorId, Slug};
use ledger::model::actor::Names;
use ledger::model::authoring::FigureSlot;
use ledger::model::command::ReportField;
use ledger::model::event::Profile;
use ledger::model::state::State;
use ledger::rules::titles::find_report_title;
use ledger::text::figure::find_figures;
use views::proof::{ProofContent, Proofs};

/// A draft whose proofs are yet to be loaded.
pub struct PendingDraft<'a> {
    /// Until it is rendered, its report ends with the suggestions, so that they get proofs too.
    preview: PendingPreview<'a>,
    /// How many of that report's sections and references are its own.
    own_sections: usize,
    own_references: usize,
    viewer: ActorId,
}

impl<'a> PendingDraft<'a> {
    /// Returns `None` before the incident is opened, and for customers, whose text is separate.
    pub fn build(
        state: &'a State,
        names: &'a Names,
        viewer: &ActorId,
        profile: Profile,
        numbers: NumberPoints,
    ) -> Option<Self> {
        if profile == Profile::Customer {
            return None;
        }
        let appendices = state.list_chosen_appendices();
        let mut report = assemble(state, names, profile, &appendices, &numbers, |_| Vec::new())?;
        let (own_sections, own_references) = (report.sections.len(), report.references.len());
        append_suggestions(&mut report, Compiler { state, names, profile });
        let preview =
            PendingPreview { state, names, report, appendices, numbers, customer_draft: None };
        Some(Self { preview, own_sections, own_references, viewer: viewer.clone() })
    }

    pub fn report_mut(&mut self) -> &mut Report {
        self.preview.report_mut()
    }

    pub fn render(
        self,
        slug: &Slug,
        proofs: &Proofs,
        template: &SectionTemplate,
        controls: &dyn DraftControls,
    ) -> ReportDraft {
        let Self { mut preview, own_sections, own_references, viewer } = self;
        let PendingPreview { state, names, .. } = preview;
        let report = &mut preview.report;
        let url = format!("/i/{slug}");
        let images = link_images(report, state, proofs, &url);
        let media = ReportMedia::new(proofs, &images);
        let mut sections = outline_draft(state, names, &viewer, report.profile);

        let suggested = report.sections.split_off(own_sections.min(report.sections.len()));
        for offered in sections.iter_mut().flat_map(|section| &mut section.suggestions) {
            let text = suggested.iter().find(|text| text.anchor == offered.suggestion.key);
            offered.html.extend(text.map(|text| report.render_suggestion(text, media, &url)));
        }
        report.references.truncate(own_references);

        for section in sections.iter_mut().filter(|section| !section.is_written) {
            remove_empty_figures(section, report, proofs);
        }

        let article = report.render_for_editor(media, &url, Editing { state, controls });
        let mut closing_html = String::new();
        for part in article.parts {
            match sections.iter_mut().find(|section| Some(&section.key) == part.key.as_ref()) {
                Some(section) => {
                    section.preceding_html.push_str(&std::mem::take(&mut closing_html));
                    section.html.push_str(part.html.as_str());
                }
                None => closing_html.push_str(part.html.as_str()),
            }
        }
        let unused = list_unused(state, &sections, report, proofs);
        let incident_title = state.incident.as_ref().map(|incident| incident.title.as_str());
        let mut questions = template.list_questions();
        questions.retain(|asked| sections.iter().all(|section| section.name != asked.heading));
        ReportDraft {
            preview: preview.finish(&viewer, proofs, article.header.into_string()),
            title: find_report_title(state).or(incident_title).unwrap_or_default().to_owned(),
            owner: state.report_text(ReportField::Owner).unwrap_or_default().to_owned(),
            closing_html,
            questions,
            other_rows: list_other_rows(state),
            unused,
            sections,
        }
    }
}

/// A generated proof with nothing to show is left out, whereas a typed figure would say why. So the
/// text that an author starts from has only the figures that they saw.
fn remove_empty_figures(section: &mut DraftSection, report: &Report, proofs: &Proofs) {
    let printed = report.sections.iter().filter(|own| own.key.as_ref() == Some(&section.key));
    let empty = printed.flat_map(ReportSection::proofs).filter(|placed| {
        let proof = proofs.get(&placed.request);
        proof.is_none_or(|proof| proof.content == ProofContent::NoMatchingLines)
    });
    let slots: Vec<_> = empty.filter_map(|placed| placed.slot.clone()).collect();
    for found in find_figures(&section.source).into_iter().rev() {
        if slots.contains(&FigureSlot::Generated(found.figure.subject)) {
            let before = section.source.get(..found.range.start).unwrap_or_default();
            section.source.replace_range(before.trim_end().len()..found.range.end, "");
        }
    }
}

/// Adds a section for each suggestion, whose key is its anchor. Evidence that only a suggestion
/// cites gets the numbers after the report's own.
fn append_suggestions(report: &mut Report, compiler: Compiler<'_>) {
    let suggestions = compiler.state.list_suggestions();
    if suggestions.is_empty() {
        return;
    }
    let sections = suggestions.iter().map(|open| {
        let content = compiler.compile_text(&open.value.section, &open.value.text);
        ReportSection::new(&open.value.key, "", Placement::Account, content)
    });
    let mut suggested = Report { sections: sections.collect(), ..report.clone() };
    prepare_for_reader(&mut suggested, compiler, report.profile == Profile::Internal);
    suggested
        .references
        .retain(|new| report.references.iter().all(|own| own.evidence != new.evidence));
    report.references.append(&mut suggested.references);
    report.retracted.append(&mut suggested.retracted);
    report.sections.append(&mut suggested.sections);
}
