//! Builds the result of a task from its stored responses.

use super::annotation::{Annotation, Part};
use super::counts::{find_gap, read_counts};
use super::differences::{compare_groups, compare_slowest, compare_windows};
use super::levels::read_histogram;
use super::lines::summarize_lines;
use super::patterns::{PatternCount, find_early_end, mine};
use super::plan::{MAX_LINES, PAGE_LINES};
use super::sample::Sample;
use super::selector::{Matcher, Matching};
use super::stored::{
    Loaded, Page, find_part, list_supporting, load, load_groups, load_line, load_page, load_sample,
};
use super::values::{WildcardValues, read_values, tabulate};
use crate::record;
use crate::registry::EvidenceStore;
use crate::views::read_stored;
use api::error::ApiError;
use api::explore::{
    Baseline, Change, Content, Exploration, Filter, LineRef, LinesView, Selection, Status, Task,
};
use evidence::display::format_grouped;
use evidence::reading::Total;
use evidence::search::fields::describe_unknown;
use evidence::time::Window;
use ledger::id::EvidenceId;
use ledger::linked_runs::RunLink;
use ledger::state::Progress;
use std::collections::{BTreeMap, HashSet};

/// Reads the result that a request of the explorer belongs to.
///
/// # Errors
/// `Missing` for any other evidence.
pub async fn read(store: &dyn EvidenceStore, id: EvidenceId) -> Result<Exploration, ApiError> {
    let state = store.state();
    let find = |id| {
        let query = &state.find_run(id)?.query;
        Some((id, query.window, Annotation::find(query)?))
    };
    let (id, window, annotation) = match (find(id), state.find_link(id)) {
        (Some((.., own)), Some(RunLink::ProbeOf(result))) if !own.part.is_result() => find(result),
        (own, _) => own,
    }
    .ok_or(ApiError::Missing)?;
    let supporting: Vec<_> = list_supporting(state, id)
        .filter_map(|(id, run)| Some((Annotation::find(&run.query)?, id)))
        .filter(|(annotation, _)| annotation.part.is_result())
        .map(|(annotation, id)| (annotation.task, id))
        .collect();
    let notices = annotation.unknown_fields.iter().map(|field| describe_unknown(field)).collect();
    let mut reader = Reader { store, id, window, annotation, notices, status: Status::Complete };
    let content = match state.find_stored_rows(id) {
        Some(rows) => match read_stored::<Exploration>(store, rows).await {
            Err(ApiError::Missing) => {
                Err(Status::Failed(format!("the rows of {id} were redacted")))
            }
            stored => return Ok(Exploration { supporting, ..stored? }),
        },
        None => reader.read_content(&supporting).await,
    };
    let Reader { annotation: Annotation { search, task, .. }, notices, status, .. } = reader;
    let (status, content) = match content {
        Ok(content) => (status, content),
        Err(status) => (status, Content::Nothing),
    };
    Ok(Exploration { evidence: id, search, window, task, status, notices, supporting, content })
}

struct Reader<'a> {
    store: &'a dyn EvidenceStore,
    id: EvidenceId,
    window: Window,
    annotation: Annotation,
    notices: Vec<String>,
    /// `Pending` if a part of the content is still to come.
    status: Status,
}

impl Reader<'_> {
    async fn read_content(&mut self, supporting: &[(Task, EvidenceId)]) -> Loaded<Content> {
        let (store, id, task) = (self.store, self.id, self.annotation.task.clone());
        // Most indices of a cluster lack the time field, which is no news in a list of log indices.
        if task != Task::Indices {
            self.note_gaps(id);
        }
        match task {
            Task::Lines => self.read_lines(supporting).await.map(Content::Lines),
            Task::More { offset } => {
                let page = load_page(store, id).await?;
                let next_offset = find_next_offset(offset, &page);
                Ok(Content::Lines(LinesView { next_offset, ..self.present(page) }))
            }
            Task::Trace { line } | Task::Surrounding { line } => {
                self.read_context(line).await.map(Content::Lines)
            }
            Task::TopValues { .. } | Task::Complete { .. } | Task::Indices => {
                load(store, id, move |_, _, body| read_values(&task, body).map(Content::Values))
                    .await
            }
            Task::Count { .. } | Task::Percentiles { .. } => {
                load(store, id, move |_, reading, _| {
                    Some(Content::Table(tabulate(&task, &reading.data)))
                })
                .await
            }
            Task::Patterns { baseline } => self.read_patterns(baseline).await,
            Task::PatternValues { template, wildcard, .. } => {
                let values = WildcardValues::new(&template, wildcard).map_err(Status::Failed)?;
                self.read_wildcard(values).await
            }
            Task::Fields { selection } => self.read_fields(selection).await,
            _ => Err(Status::Failed("a search source does not support this task".to_owned())),
        }
    }

    /// Passes on what a response lacks.
    fn note_gaps(&mut self, id: EvidenceId) {
        let progress = self.store.state().find_run(id).map(|run| &run.progress);
        let Some(Progress::Answered(answered)) = progress else { return };
        let summary = &answered.summary;
        // A list of values says itself how many it omits.
        let lists_values =
            matches!(self.annotation.task, Task::TopValues { .. } | Task::Complete { .. });
        let truncated = summary.truncated.iter().filter(|_| !lists_values);
        for gap in summary.missing.iter().chain(truncated) {
            self.note(&format!("Incomplete result: {gap}."));
        }
    }

    fn note(&mut self, notice: &str) {
        if !self.notices.iter().any(|known| known == notice) {
            self.notices.push(notice.to_owned());
        }
    }

    /// Unwraps a part without which the result can still be shown.
    fn accept<T>(&mut self, part: Loaded<T>, name: &str) -> Option<T> {
        match &part {
            Ok(_) => {}
            Err(Status::Failed(why)) => self.note(&format!("{name} could not be loaded: {why}.")),
            Err(_) => self.status = Status::Pending,
        }
        part.ok()
    }

    fn find_companion(&mut self) -> Loaded<EvidenceId> {
        let id = find_part(self.store.state(), self.id, Part::Companion, &|_| true);
        let id = id.ok_or(Status::Failed("its request failed or was not permitted".to_owned()))?;
        self.note_gaps(id);
        Ok(id)
    }

    /// Drops the lines that two responses share, and joins stack traces to their errors.
    fn present(&self, page: Page) -> LinesView {
        let mut seen = HashSet::new();
        let lines = (page.lines.into_iter())
            .filter(|(origin, _)| origin.1.is_empty() || seen.insert(origin.clone()))
            .map(|(_, line)| line);
        let mut lines: Vec<_> = lines.collect();
        let Annotation { task, search, roles, message_field, .. } = &self.annotation;
        let is_context = matches!(task, Task::Surrounding { .. } | Task::Trace { .. });
        let is_by_time = search.sort.field.is_empty() || search.sort.field == search.time_field;
        // Version 0.2.0 did not order the lines of one time, and any of its lines may be cited.
        if message_field.is_empty() && (is_context || is_by_time) {
            let orient = |mut lines: Vec<_>| {
                if !is_context && !search.sort.is_ascending {
                    lines.reverse();
                }
                lines
            };
            lines = orient(record::join_traces(orient(lines), roles));
        }
        summarize_lines(lines, page.total, roles)
    }

    async fn read_lines(&mut self, supporting: &[(Task, EvidenceId)]) -> Loaded<LinesView> {
        let (id, level_field) = (self.id, self.annotation.level_field.clone());
        let (mut all, histogram) = load(self.store, id, move |query, reading, body| {
            let histogram = read_histogram(query, &reading, body, &level_field);
            Some((Page::new(id, query, reading.data)?, histogram))
        })
        .await?;
        if self.annotation.part == Part::WithoutLines {
            self.note("The source is stressed, so only counts are available. Lines, patterns and field comparisons are not.");
        }
        if histogram.is_none() && all.total != Total::Exact(0) {
            self.note("The source could not count the lines over time.");
        }
        let (histogram, from_text) = histogram.unzip();
        if let Some(count) = from_text.filter(|count| *count > 0) {
            let count = format_grouped(count);
            self.note(&format!("The histogram estimates the levels of {count} lines from words such as ERROR, because they have no level field."));
        }
        let mut next_offset = find_next_offset(0, &all);
        while let Some(offset) = next_offset {
            let found = supporting.iter().rfind(|(task, _)| *task == Task::More { offset });
            let Some((_, more)) = found else { break };
            // The lines so far are complete, whatever becomes of the next page.
            let Ok(page) = load_page(self.store, *more).await else { break };
            self.note_gaps(*more);
            next_offset = find_next_offset(offset, &page);
            all.lines.extend(page.lines);
        }
        Ok(LinesView { next_offset, histogram, ..self.present(all) })
    }

    /// The given line keeps its ID, so that it can be marked.
    async fn read_context(&mut self, anchor: LineRef) -> Loaded<LinesView> {
        let mut page = load_page(self.store, self.id).await?;
        if matches!(self.annotation.task, Task::Surrounding { .. }) {
            page.lines.reverse();
            let later = match self.find_companion() {
                Ok(id) => load_page(self.store, id).await,
                Err(status) => Err(status),
            };
            page.lines
                .extend(self.accept(later, "Later lines").into_iter().flat_map(|it| it.lines));
            page.total = Total::Exact(page.lines.len() as u64);
        }
        if let Some((origin, _)) = load_line(self.store, anchor).await
            && let Some((_, line)) = page.lines.iter_mut().find(|(other, _)| *other == origin)
        {
            line.id = anchor;
        }
        Ok(self.present(page))
    }

    async fn load_baseline(&mut self) -> Loaded<Sample> {
        let baseline = load_sample(self.store, self.find_companion()?).await?;
        if baseline.total == 0 {
            self.note("The baseline has no matching lines.");
        }
        Ok(baseline)
    }

    async fn read_wildcard(&mut self, mut values: WildcardValues) -> Loaded<Content> {
        let page = load_page(self.store, self.id).await?;
        page.lines.iter().for_each(|(_, line)| values.add(line));
        let total = if let Total::Exact(total) = page.total { total } else { values.lines };
        if values.lines < total {
            let [read, total] = [values.lines, total].map(format_grouped);
            self.note(&format!("Estimated from {read} of {total} lines."));
        }
        Ok(Content::Values(values.finish(total)))
    }

    /// The sample of the window, with the denser one of its rare lines if that was taken.
    async fn load_current(&mut self) -> Loaded<Sample> {
        let (state, first) = (self.store.state(), load_sample(self.store, self.id).await?);
        let found = find_part(state, self.id, Part::Remainder, &|_| true);
        let found = found.and_then(|id| Some((id, Annotation::find(&state.find_run(id)?.query)?)));
        let Some((id, Annotation { excluded, roles, .. })) = found else { return Ok(first) };
        self.note_gaps(id);
        let rest = load_sample(self.store, id).await;
        let Some(rest) = self.accept(rest, "The sample of rare lines") else { return Ok(first) };
        let merged = self.store.compute(move || {
            // The second sample may have an exception without its error.
            let [first, rest] = Sample::drop_fragments([first, rest], &roles);
            replace_rest(first, &excluded, rest)
        });
        merged.await.map_err(|error| Status::Failed(error.to_string()))
    }

    async fn read_patterns(&mut self, baseline: Baseline) -> Loaded<Content> {
        let current = self.load_current().await?;
        let baseline = if baseline == Baseline::Omitted {
            None
        } else {
            let loaded = self.load_baseline().await;
            self.accept(loaded, "The baseline")
        };
        let compared = baseline.as_ref().map(|baseline| baseline.window);
        if let Some(end) = compared.and(find_early_end(&current)) {
            let end = end.day_time();
            self.note(&format!(
                "The lines end at about {end} UTC, so rates are compared up to then."
            ));
        }
        let (counts, windows) = self.load_counts(compared).await;
        let roles = self.annotation.roles.clone();
        let view = self.store.compute(move || mine(&current, baseline.as_ref(), &counts, &roles));
        let mut view = view.await.map_err(|error| Status::Failed(error.to_string()))?;
        // If the whole index has no earlier lines, nothing shows what is normal.
        let search = &self.annotation.search;
        if search.text.trim().is_empty()
            && search.filters.is_empty()
            && view.baseline.is_some_and(|(_, size)| size.total == 0)
        {
            view.patterns.iter_mut().for_each(|row| row.change = None);
        }
        let gap = compared.and_then(|baseline| find_gap(baseline, self.window));
        if gap.is_some_and(|gap| !windows.contains(&gap))
            && self.status == Status::Complete
            && view.patterns.iter().any(|it| it.change == Some(Change::New))
        {
            self.note("New patterns may have begun earlier: the time after the baseline was not searched.");
        }
        let is_open = |change| matches!(change, Some(Change::PossiblyNew | Change::PossiblyGone));
        if self.status == Status::Complete && view.patterns.iter().any(|it| is_open(it.change)) {
            self.note("Patterns that are possibly new or gone are missing from one sample, but no count at the source confirms it.");
        }
        Ok(Content::Patterns(view))
    }

    /// The counts of the complete responses, and the windows that those cover.
    async fn load_counts(&mut self, baseline: Option<Window>) -> (Vec<PatternCount>, Vec<Window>) {
        let (mut counts, mut windows) = (BTreeMap::new(), Vec::new());
        let requests: Vec<_> = list_supporting(self.store.state(), self.id)
            .filter(|(_, run)| {
                Annotation::find(&run.query).is_some_and(|it| it.part == Part::Counts)
            })
            .map(|(id, run)| (id, run.query.window))
            .collect();
        for (id, window) in requests {
            let loaded = load(self.store, id, |_, reading, body| {
                read_counts(body).filter(|_| !reading.partial() && reading.truncated.is_none())
            });
            let loaded = loaded.await;
            let Some(tallies) = self.accept(loaded, "The counts of patterns") else { continue };
            windows.push(window);
            for (id, tally) in tallies {
                let new = PatternCount { id: id.clone(), ..PatternCount::default() };
                counts.entry(id).or_insert(new).add(tally, window, self.window, baseline);
            }
        }
        (counts.into_values().collect(), windows)
    }

    async fn read_fields(&mut self, selection: Selection) -> Loaded<Content> {
        let groups = load_groups(self.store, self.id).await?;
        let baseline = match selection {
            Selection::Window(_) => {
                Some(self.load_baseline().await.map_err(|status| match status {
                    Status::Failed(why) => {
                        Status::Failed(format!("the baseline is missing: {why}"))
                    }
                    status => status,
                })?)
            }
            _ => None,
        };
        let roles = self.annotation.roles.clone();
        let view = self.store.compute(move || match (baseline, &selection, groups) {
            (Some(baseline), _, [severe, others]) => {
                Ok(compare_windows(&severe.join(others), &baseline))
            }
            (None, Selection::Slowest(field), [_, all]) => compare_slowest(&all, field, &roles),
            (None, _, groups) => Ok(compare_groups(&groups, &selection, &roles)),
        });
        let view = view.await.map_err(|error| error.to_string()).and_then(|view| view);
        view.map(Content::Fields).map_err(Status::Failed)
    }
}

/// Keeps the lines of the first sample that the second left out, and takes the others from the second.
fn replace_rest(first: Sample, excluded: &[Vec<Filter>], rest: Sample) -> Sample {
    let mut matcher =
        Matcher::new(first.lines.iter().map(|(line, _)| line).collect(), Matching::Words);
    let all = || (0..first.lines.len()).collect();
    let kept: HashSet<_> = excluded.iter().flat_map(|it| matcher.keep_all(it, all())).collect();
    let lines = first.lines.into_iter().enumerate().filter(|(index, _)| kept.contains(index));
    Sample { lines: lines.map(|(_, line)| line).chain(rest.lines).collect(), ..first }
}

fn find_next_offset(offset: u32, page: &Page) -> Option<u32> {
    let count = u32::try_from(page.lines.len()).ok().filter(|count| *count >= PAGE_LINES)?;
    let next = offset.saturating_add(count);
    let is_last = matches!(page.total, Total::Exact(total) if total <= u64::from(next));
    (!is_last && next.saturating_add(PAGE_LINES) <= MAX_LINES).then_some(next)
}
