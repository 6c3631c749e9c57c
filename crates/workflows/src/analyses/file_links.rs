//! Finds the page that shows a file in depth, and the revision that its stack frames refer to.

use crate::analyses::Analyses;
use analysis::framework::selection::captured_at;
use core_services::files::StoredFile;
use evidence::query::code::find_frame;
use evidence::reading::Cell;
use file_readers::files::readers::list_dumps;
use file_readers::{FileAnalysis, SectionContent};
use ledger::id::{EvidenceId, Slug};
use ledger::model::state::State;
use scan::changes::find_deployment;
use service_types::analyses::Params;
use service_types::changes::{self, ChangesView, Event};
use service_types::files::FileLinks;
use services::AnalysisService;
use services::caller::Session;
use std::collections::BTreeSet;

impl Analyses {
    pub(super) async fn find_file_links(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        file: &StoredFile<'_>,
        analysis: &FileAnalysis,
    ) -> FileLinks {
        let (record, mut links) = (file.record, FileLinks::default());
        links.page = analysis.reader.find_page(record.id).map(|(title, path)| (title.into(), path));
        if !self.sources.list().iter().any(|source| source.descriptor().has_code()) {
            return links;
        }
        let paths = list_source_paths(analysis, record.id);
        if paths.is_empty() {
            return links;
        }
        // Without the scans, the frames open at HEAD and say so.
        let scanned = self.analyze(session, slug, state, changes::NAME, &Params::default()).await;
        let view =
            scanned.ok().and_then(|it| serde_json::from_str::<ChangesView>(&it.details).ok());
        let at = captured_at(state, record).or(analysis.last_time()).unwrap_or(record.recorded.at);
        let clues = [
            format!("{} {}", file.title, file.name),
            paths.into_iter().collect::<Vec<_>>().join(" "),
        ];
        let events: Vec<Event> =
            view.into_iter().flat_map(|view| view.changes).map(Event::from).collect();
        links.deployment = Some(find_deployment(&events, &clues, at).unwrap_or_default());
        links
    }
}

fn list_source_paths(analysis: &FileAnalysis, id: EvidenceId) -> BTreeSet<String> {
    let dump = list_dumps(analysis).first().map(|dump| dump.build_details(id));
    let mut frames: Vec<String> =
        dump.into_iter().flat_map(|dump| dump.stacks).flat_map(|stack| stack.frames).collect();
    for section in analysis.build_sections() {
        let SectionContent::Table(table) = section.content else { continue };
        let Some(index) = table.columns.iter().position(|it| it.name == "Source") else { continue };
        frames.extend(table.rows.into_iter().filter_map(|row| match row.into_iter().nth(index)? {
            Cell::Text(text) => Some(text),
            _ => None,
        }));
    }
    frames.iter().filter_map(|frame| Some(find_frame(frame)?.path)).collect()
}
