//! Reads a result of patterns from its samples and counts, and the values of a pattern's wildcard.

use super::Reader;
use crate::annotation::{Annotation, Part};
use crate::counts::{find_gap, read_counts};
use crate::filter::is_whole_index;
use crate::history::read_history;
use crate::patterns::{PatternCount, find_early_end, find_patterns, keep_unknown_errors};
use crate::remainder::merge_remainder;
use crate::sample::{Sample, is_early};
use crate::stored::{
    Loaded, compute, find_annotation, find_part, list_parts, load, load_page, load_pages,
    load_sample, load_whole_groups, load_whole_sample,
};
use crate::values::WildcardValues;
use evidence::display::format_grouped;
use evidence::reading::Total;
use evidence::time::Window;
use ledger::id::EvidenceId;
use service_types::explore::{Baseline, Change, PatternsView, Status, Tally, ValuesView};
use std::collections::BTreeMap;

/// Lines by the ID of their pattern.
type Tallies = BTreeMap<String, Tally>;

/// What the source has counted.
#[derive(Default)]
struct Counts {
    by_pattern: BTreeMap<String, PatternCount>,
    /// The windows for which it gave a complete response.
    windows: Vec<Window>,
}

impl Reader<'_> {
    pub(super) async fn read_patterns(&mut self, baseline: Baseline) -> Loaded<PatternsView> {
        let mut current = self.load_window_sample().await?;
        let has_lead_in = self.has_lead_in();
        let early = has_lead_in.then(|| current.take_early_lines());
        let baseline = if baseline == Baseline::Omitted {
            None
        } else {
            let loaded = self.load_baseline_sample().await;
            self.accept_optional(loaded, "The baseline")
        };
        let baseline_window = baseline.as_ref().map(|baseline| baseline.window);
        if let Some(baseline) = &baseline
            && let Some(end) = find_early_end(&current, baseline)
        {
            let end = end.day_time();
            self.note(&format!(
                "The lines end at about {end} UTC, so rates are compared up to then."
            ));
        }
        let Counts { by_pattern, windows } = self.load_counts(baseline_window).await;
        let counts: Vec<_> = by_pattern.into_values().collect();
        let roles = self.annotation.roles.clone();
        let grouping = self.annotation.choose_grouping();
        let find = move || {
            let sample = current.size();
            if let Some((early, baseline)) = early.zip(baseline.as_ref()) {
                let errors = keep_unknown_errors(early, &[&current, baseline]);
                current = current.join(errors);
            }
            let view = find_patterns(&current, baseline.as_ref(), &counts, &roles, grouping);
            PatternsView { sample, ..view }
        };
        let mut view = compute(self.store, find).await?;
        self.clear_changes_without_history(&mut view);
        self.add_history(&mut view).await;
        // An error from before the window is worth a row only if it is new.
        view.patterns.retain(|row| {
            !(has_lead_in && is_early(row.current.last, self.window))
                || row.baseline.count == 0 && row.baseline.last.is_none()
        });
        if self.status == Status::Complete {
            let gap = baseline_window.and_then(|baseline| find_gap(baseline, self.window));
            let is_gap_unsearched = gap.is_some_and(|gap| !windows.contains(&gap));
            self.note_doubts(&view, is_gap_unsearched);
        }
        Ok(view)
    }

    /// Counts a wildcard's values in a random sample of the pattern's lines.
    pub(super) async fn read_wildcard(
        &mut self,
        template: &str,
        wildcard: u32,
    ) -> Loaded<ValuesView> {
        let mut values = WildcardValues::new(template, wildcard).map_err(Status::Failed)?;
        let page = load_page(self.store, self.id).await?;
        for hit in &page.hits {
            values.add(&hit.line);
        }
        let total = if let Total::Exact(total) = page.total { total } else { values.lines };
        if values.lines < total {
            let [read, total] = [values.lines, total].map(format_grouped);
            self.note(&format!("Estimated from {read} of {total} lines."));
        }
        Ok(values.finish(total))
    }

    fn has_lead_in(&self) -> bool {
        let pages = list_parts(self.store.state(), self.id, Part::RareSevere);
        pages.iter().any(|(_, run)| run.query.window.start < self.window.start)
    }

    /// The first sample of the window, with the rare lines that further requests have found.
    async fn load_window_sample(&mut self) -> Loaded<Sample> {
        let first = load_sample(self.store, self.id).await?;
        if let Some(id) = find_part(self.store.state(), self.id, Part::Remainder) {
            return self.add_remainder(first, id).await;
        }
        let groups = load_whole_groups(self.store, self.id).await.ok();
        let mut pages = Vec::new();
        let mut unread_lines = 0;
        let mut may_hide_lines = false;
        for (position, part) in [Part::RareSevere, Part::RareOthers].into_iter().enumerate() {
            let own = self.load_optional_pages(part).await;
            let group = groups.as_ref().and_then(|groups| groups.get(position));
            may_hide_lines |= !group.is_some_and(Sample::is_whole) && self.excludes_by_words(part);
            let densest = own.last().or(group);
            unread_lines +=
                densest.map_or(0, |sample| sample.total.saturating_sub(sample.lines.len() as u64));
            pages.extend(own);
        }
        let known = self.add_pages(self.id, first, pages).await?;
        if may_hide_lines {
            let read = known.lines.iter().filter(|(line, _)| !is_early(line.at, self.window));
            unread_lines = unread_lines.max(known.total.saturating_sub(read.count() as u64));
        }
        if unread_lines > 0 && self.status == Status::Complete {
            let unread = format_grouped(unread_lines);
            self.note(&format!("Rare patterns may be missing among {unread} lines that were not read. Narrow the search to find them."));
        }
        Ok(known)
    }

    /// Whether a page may have left out new messages, because they have the words of known ones.
    fn excludes_by_words(&self, part: Part) -> bool {
        let pages = list_parts(self.store.state(), self.id, part);
        let mut annotations = pages.iter().filter_map(|(_, run)| Annotation::find(&run.query));
        annotations.any(|annotation| annotation.excludes_by_words)
    }

    async fn load_baseline_sample(&mut self) -> Loaded<Sample> {
        let first = self.load_baseline().await?;
        let pages = self.load_optional_pages(Part::Usual).await;
        let id = self.find_companion()?;
        self.add_pages(id, first, pages).await
    }

    async fn load_optional_pages(&mut self, part: Part) -> Vec<Sample> {
        for (id, _) in list_parts(self.store.state(), self.id, part) {
            self.note_missing(id);
        }
        let pages = load_pages(self.store, self.id, part).await.into_iter();
        pages.filter_map(|page| self.accept_optional(page, "A sample of rare lines")).collect()
    }

    /// `first` is the sample of the request `id`. That has lost its lines of stack traces, which the
    /// pages may repeat, so it is loaded again with them.
    async fn add_pages(&self, id: EvidenceId, first: Sample, pages: Vec<Sample>) -> Loaded<Sample> {
        if pages.is_empty() {
            return Ok(first);
        }
        let whole = load_whole_sample(self.store, id).await?;
        let roles = self.annotation.roles.clone();
        let add = move || {
            let all = pages.into_iter().fold(whole, Sample::add_page);
            let [all] = Sample::drop_fragments([all], &roles);
            Sample { total: first.total, ..all }
        };
        compute(self.store, add).await
    }

    async fn add_remainder(&mut self, first: Sample, id: EvidenceId) -> Loaded<Sample> {
        let Some(Annotation { excluded, roles, .. }) = find_annotation(self.store.state(), id)
        else {
            return Ok(first);
        };
        self.note_gaps(id);
        let remainder = load_sample(self.store, id).await;
        let Some(remainder) = self.accept_optional(remainder, "The sample of rare lines") else {
            return Ok(first);
        };
        let merged = compute(self.store, move || {
            // The remainder may have a stack trace whose error is only in the first sample.
            let [first, remainder] = Sample::drop_fragments([first, remainder], &roles);
            merge_remainder(first, &excluded, remainder)
        });
        merged.await
    }

    /// A partial response is not used, because its zero would pass for proof that a pattern is absent.
    async fn load_tallies(
        &mut self,
        id: EvidenceId,
        read: fn(&[u8]) -> Option<Tallies>,
    ) -> Option<Tallies> {
        let loaded = load(self.store, id, move |_, reading, body| {
            let is_partial = reading.partial() || reading.truncated.is_some();
            if is_partial { Some(None) } else { read(body).map(Some) }
        });
        let tallies = self.accept_optional(loaded.await, "The counts of patterns")?;
        if tallies.is_none() {
            self.note("Some counts of patterns were incomplete, and are not used.");
        }
        tallies
    }

    /// Tells each row that the baseline lacks how far back it was sought, and when it was last logged.
    async fn add_history(&mut self, view: &mut PatternsView) {
        let mut rows: Vec<_> =
            view.patterns.iter_mut().filter(|row| row.is_absent_from_baseline()).collect();
        for (id, run) in list_parts(self.store.state(), self.id, Part::History) {
            let tallies = self.load_tallies(id, read_history).await.unwrap_or_default();
            for row in &mut rows {
                if let Some(earlier) = tallies.get(&row.id) {
                    row.baseline.first = Some(run.query.window.start);
                    row.baseline.last = earlier.last;
                }
            }
        }
    }

    async fn load_counts(&mut self, baseline: Option<Window>) -> Counts {
        let mut counts = Counts::default();
        for (id, run) in list_parts(self.store.state(), self.id, Part::Counts) {
            let Some(tallies) = self.load_tallies(id, read_counts).await else { continue };
            let window = run.query.window;
            counts.windows.push(window);
            for (pattern, tally) in tallies {
                let empty = PatternCount { id: pattern.clone(), ..PatternCount::default() };
                let count = counts.by_pattern.entry(pattern).or_insert(empty);
                if window == self.window {
                    count.current = Some(tally);
                } else if Some(window) == baseline {
                    count.baseline = Some(tally);
                } else {
                    count.earlier = tally.first;
                }
            }
        }
        counts
    }

    /// If the whole index has no lines in the baseline, nothing shows what is normal, so no pattern
    /// is called new.
    fn clear_changes_without_history(&self, view: &mut PatternsView) {
        let is_baseline_empty = view.baseline.is_some_and(|(_, size)| size.total == 0);
        if is_baseline_empty && is_whole_index(&self.annotation.search) {
            for row in &mut view.patterns {
                row.change = None;
            }
        }
    }

    /// Says what the counts left open.
    fn note_doubts(&mut self, view: &PatternsView, is_gap_unsearched: bool) {
        let has_change = |change| view.patterns.iter().any(|row| row.change == Some(change));
        if is_gap_unsearched && has_change(Change::New) {
            self.note("New patterns may have begun earlier: the time after the baseline was not searched.");
        }
        if has_change(Change::PossiblyNew) || has_change(Change::PossiblyGone) {
            self.note("Patterns that are possibly new or gone are missing from one sample, but no count at the source confirms it.");
        }
    }
}
