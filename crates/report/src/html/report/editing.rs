//! Renders a report for its editor: section by section, and with controls on figures and rows.

use super::{RenderedArticle, ReportWriter};
use crate::draft::DraftControls;
use crate::model::{PlacedProof, Report, ReportSection, TimelineRow};
use crate::output::ReportMedia;
use crate::placed_figures::describe_as_figure;
use ledger::model::authoring::{FigureSlot, SectionKey};
use ledger::model::state::State;
use ledger::text::figure::find_figures;
use ledger::text::one_line;
use safe_html::Html;

/// This many characters tell the controls of two rows apart for a screen reader.
const MAX_ROW_LABEL_CHARS: usize = 60;

#[derive(Clone, Copy)]
pub(crate) struct Editing<'a> {
    pub state: &'a State,
    pub controls: &'a dyn DraftControls,
}

impl Report {
    pub(crate) fn render_for_editor(
        &self,
        media: ReportMedia<'_>,
        incident_url: &str,
        editing: Editing<'_>,
    ) -> RenderedArticle {
        let writer = ReportWriter::new(self, media, Some(incident_url));
        ReportWriter { editing: Some(editing), ..writer }.render_parts()
    }

    /// The content of a section that is not part of the report, with the report's numbering.
    pub(crate) fn render_suggestion(
        &self,
        suggested: &ReportSection,
        media: ReportMedia<'_>,
        incident_url: &str,
    ) -> String {
        ReportWriter::new(self, media, Some(incident_url)).render_contents(suggested).into_string()
    }
}

impl Editing<'_> {
    pub(super) fn render_for_figure(self, key: &SectionKey, placed: &PlacedProof) -> Option<Html> {
        let slot = placed.slot.as_ref()?;
        let figure = match slot {
            FigureSlot::Generated(_) => describe_as_figure(self.state, &placed.request)?,
            // The printed caption may have marks on its numbers, which its author did not type.
            FigureSlot::Typed { position, .. } => {
                let text = self.state.read_section_edits(key).text?;
                find_figures(&text).into_iter().nth(*position)?.figure
            }
        };
        Some(Html::trust(self.controls.render_for_figure(key, slot, &figure)))
    }

    pub(super) fn render_for_row(self, row: &TimelineRow) -> Option<Html> {
        let label = one_line(&row.text.0, MAX_ROW_LABEL_CHARS);
        Some(Html::trust(self.controls.render_for_row(row.key.as_ref()?, &label)))
    }
}
