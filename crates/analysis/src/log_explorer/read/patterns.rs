//! Reads a result of patterns from its samples and counts, and the values of a pattern's wildcard.

use super::Reader;
use crate::log_explorer::annotation::{Annotation, Part};
use crate::log_explorer::counts::{find_gap, read_counts};
use crate::log_explorer::filter::is_whole_index;
use crate::log_explorer::patterns::{PatternCount, find_early_end, find_patterns_with_roles};
use crate::log_explorer::sample::Sample;
use crate::log_explorer::selector::{Matcher, Matching};
use crate::log_explorer::stored::{
    Loaded, compute, find_annotation, find_part, list_parts, load, load_page, load_sample,
};
use crate::log_explorer::values::WildcardValues;
use api::explore::{Baseline, Change, Filter, PatternsView, Status, ValuesView};
use evidence::display::format_grouped;
use evidence::reading::Total;
use evidence::time::Window;
use std::collections::{BTreeMap, HashSet};

/// What the source has counted.
#[derive(Default)]
struct Counts {
    by_pattern: BTreeMap<String, PatternCount>,
    /// The windows for which it gave a complete response.
    windows: Vec<Window>,
}

impl Reader<'_> {
    pub(super) async fn read_patterns(&mut self, baseline: Baseline) -> Loaded<PatternsView> {
        let current = self.load_window_sample().await?;
        let baseline = if baseline == Baseline::Omitted {
            None
        } else {
            let loaded = self.load_baseline().await;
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
            find_patterns_with_roles(&current, baseline.as_ref(), &counts, &roles, grouping)
        };
        let mut view = compute(self.store, find).await?;
        self.clear_changes_without_history(&mut view);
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

    /// The sample of the window, with the denser one of its rare lines if that was taken.
    async fn load_window_sample(&mut self) -> Loaded<Sample> {
        let state = self.store.state();
        let first = load_sample(self.store, self.id).await?;
        let Some(id) = find_part(state, self.id, Part::Remainder) else { return Ok(first) };
        let Some(Annotation { excluded, roles, .. }) = find_annotation(state, id) else {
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
    async fn load_counts(&mut self, baseline: Option<Window>) -> Counts {
        let mut counts = Counts::default();
        for (id, run) in list_parts(self.store.state(), self.id, Part::Counts) {
            let loaded = load(self.store, id, |_, reading, body| {
                if reading.partial() || reading.truncated.is_some() {
                    return None;
                }
                read_counts(body)
            });
            let loaded = loaded.await;
            let Some(tallies) = self.accept_optional(loaded, "The counts of patterns") else {
                continue;
            };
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

/// Takes the lines of the frequent patterns from the first sample, and all others from the
/// remainder, so that no line is represented twice. `frequent` has the filters of each such pattern.
fn merge_remainder(first: Sample, frequent: &[Vec<Filter>], remainder: Sample) -> Sample {
    let lines = first.lines.iter().map(|(line, _)| line).collect();
    let mut matcher = Matcher::new(lines, Matching::Words);
    let mut kept = HashSet::new();
    for filters in frequent {
        kept.extend(matcher.keep_all(filters, (0..first.lines.len()).collect()));
    }
    let numbered = first.lines.into_iter().enumerate();
    let frequent_lines = numbered.filter(|(index, _)| kept.contains(index)).map(|(_, line)| line);
    Sample { lines: frequent_lines.chain(remainder.lines).collect(), ..first }
}
