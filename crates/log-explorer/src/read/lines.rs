//! Reads the results that list lines: a search with its later pages, and the context of a line.

use super::Reader;
use crate::annotation::Part;
use crate::levels::{CountedLevels, read_histogram};
use crate::lines::summarize_lines;
use crate::plan::{MAX_LINES, PAGE_LINES};
use crate::stored::{Hit, Loaded, Page, load, load_hit, load_page};
use evidence::display::format_grouped;
use evidence::reading::Total;
use file_readers::logs::record;
use ledger::id::EvidenceId;
use service_types::explore::{LineRef, LinesView, LogLine, Task};
use std::collections::HashSet;

impl Reader<'_> {
    /// The first page and the histogram, followed by the later pages that anyone has loaded.
    pub(super) async fn read_lines(
        &mut self,
        supporting: &[(Task, EvidenceId)],
    ) -> Loaded<LinesView> {
        let id = self.id;
        let level_field = self.annotation.level_field.clone();
        let (mut page, levels) = load(self.store, id, move |query, reading, body| {
            let levels = read_histogram(query, &reading, body, &level_field);
            Some((Page::new(id, query, reading.data)?, levels))
        })
        .await?;
        if self.annotation.part == Part::WithoutLines {
            self.note("The source is stressed, so only counts are available. Lines, patterns and field comparisons are not.");
        }
        self.note_histogram_limits(levels.as_ref(), page.total);
        let next_offset = self.append_later_pages(&mut page, supporting).await;
        let histogram = levels.map(|levels| levels.histogram);
        Ok(LinesView { next_offset, histogram, ..self.to_view(page) })
    }

    /// One later page on its own.
    pub(super) async fn read_later_page(&mut self, offset: u32) -> Loaded<LinesView> {
        let page = load_page(self.store, self.id).await?;
        let next_offset = find_next_offset(offset, &page);
        Ok(LinesView { next_offset, ..self.to_view(page) })
    }

    /// The lines around `anchor` or of its trace, oldest first.
    pub(super) async fn read_context(&mut self, anchor: LineRef) -> Loaded<LinesView> {
        let mut page = load_page(self.store, self.id).await?;
        if matches!(self.annotation.task, Task::Surrounding { .. }) {
            // The main request goes back in time from the anchor, and its companion forward.
            page.hits.reverse();
            let later = match self.find_companion() {
                Ok(id) => load_page(self.store, id).await,
                Err(status) => Err(status),
            };
            if let Some(later) = self.accept_optional(later, "Later lines") {
                page.hits.extend(later.hits);
            }
            page.total = Total::Exact(page.hits.len() as u64);
        }
        // The anchor keeps the citation that it has in its own result, by which the page marks it.
        if let Some(original) = load_hit(self.store, anchor).await
            && let Some(copy) = page.hits.iter_mut().find(|hit| hit.document == original.document)
        {
            copy.line.id = anchor;
        }
        Ok(self.to_view(page))
    }

    fn note_histogram_limits(&mut self, levels: Option<&CountedLevels>, total: Total) {
        match levels {
            None if total != Total::Exact(0) => {
                self.note("The source could not count the lines over time.");
            }
            Some(levels) if levels.guessed_lines > 0 => {
                let count = format_grouped(levels.guessed_lines);
                self.note(&format!("The histogram estimates the levels of {count} lines from words such as ERROR, because they have no level field."));
            }
            _ => {}
        }
    }

    /// Returns the offset of the first page that is still to be loaded, if there is one.
    async fn append_later_pages(
        &mut self,
        first: &mut Page,
        supporting: &[(Task, EvidenceId)],
    ) -> Option<u32> {
        let mut offset = find_next_offset(0, first)?;
        while let Some((_, id)) =
            supporting.iter().rfind(|(task, _)| *task == Task::More { offset })
        {
            // The lines so far are complete, whatever becomes of the next page.
            let Ok(page) = load_page(self.store, *id).await else { break };
            self.note_gaps(*id);
            let next_offset = find_next_offset(offset, &page);
            first.hits.extend(page.hits);
            offset = next_offset?;
        }
        Some(offset)
    }

    fn to_view(&self, page: Page) -> LinesView {
        let lines = self.join_stack_traces(drop_repeats(page.hits));
        summarize_lines(lines, page.total, &self.annotation.roles)
    }

    /// Joins stack traces that were shipped line by line to their errors, if the lines are in order of time.
    fn join_stack_traces(&self, mut lines: Vec<LogLine>) -> Vec<LogLine> {
        let annotation = &self.annotation;
        let sort = &annotation.search.sort;
        let is_context = matches!(annotation.task, Task::Surrounding { .. } | Task::Trace { .. });
        let is_by_time =
            is_context || sort.field.is_empty() || sort.field == annotation.search.time_field;
        // A stored result with a message field has no order among the lines of one time, and
        // any of its lines may be cited, so they stay apart.
        if !is_by_time || !annotation.message_field.is_empty() {
            return lines;
        }
        if is_context || sort.is_ascending {
            return record::join_traces(lines, &annotation.roles);
        }
        lines.reverse();
        let mut joined = record::join_traces(lines, &annotation.roles);
        joined.reverse();
        joined
    }
}

/// Keeps the first copy of a document that several responses have. Documents without an ID all stay.
fn drop_repeats(hits: Vec<Hit>) -> Vec<LogLine> {
    let mut seen = HashSet::new();
    let mut lines = Vec::new();
    for Hit { document, line } in hits {
        if document.id.is_empty() || seen.insert(document) {
            lines.push(line);
        }
    }
    lines
}

/// Where the page after the one at `offset` starts. `None` if the source has or gives no more lines.
fn find_next_offset(offset: u32, page: &Page) -> Option<u32> {
    let count = u32::try_from(page.hits.len()).ok()?;
    let next = offset.saturating_add(count);
    let is_last =
        count < PAGE_LINES || matches!(page.total, Total::Exact(total) if total <= u64::from(next));
    if is_last || next.saturating_add(PAGE_LINES) > MAX_LINES {
        return None;
    }
    Some(next)
}
