//! A single further sample that leaves out the patterns with over 1% of the lines. Stored results and
//! recordings may hold this request instead of those of `rare`.

use super::annotation::{Annotation, Part};
use super::counts::{FoundPatterns, fit_batch};
use super::filter::{all_of, build_query, match_filters, none_of};
use super::levels::match_severe;
use super::plan::Planner;
use super::sample::Sample;
use super::selector::{Matcher, Matching};
use analysis::framework::registry::EvidenceStore;
use evidence::query::Query;
use ledger::id::EvidenceId;
use service_types::explore::{Filter, PatternRow};
use std::cmp::Reverse;
use std::collections::HashSet;

const FREQUENT_ONE_IN: u64 = 100;

impl Planner<'_> {
    /// The request that samples the lines outside the frequent patterns, if the first sample may
    /// have missed some. Use [`plan_pages`](Self::plan_pages) for a live source.
    pub async fn plan_remainder(
        &self,
        store: &dyn EvidenceStore,
        result: EvidenceId,
    ) -> Option<Query> {
        let FoundPatterns { window, task, view } =
            FoundPatterns::read_if_lacking(store, result, Part::Remainder).await?;
        let query = build_query(self.search, self.schema).ok()?;
        let mut frequent = view.patterns;
        frequent.retain(|row| {
            row.current.is_estimate
                && row.current.count > view.sample.total / FREQUENT_ONE_IN
                && !row.filters.is_empty()
        });
        frequent.sort_by_key(|row| Reverse(row.current.count));
        let build = |rows: &[PatternRow]| {
            let excluded = rows.iter().map(|row| match_filters(&row.filters, self.schema));
            let others = all_of(vec![query.clone(), none_of(excluded.collect())]);
            let body = self.build_sample_body(&others, match_severe(self.schema).as_ref(), window);
            let mut annotation = Annotation::new(self.search, &task, Part::Remainder);
            annotation.excluded = rows.iter().map(|row| row.filters.clone()).collect();
            self.annotate_for_index(&self.search.index, annotation, window, body)
        };
        fit_batch(&frequent, &build).map(|batch| batch.request)
    }
}

/// Takes the lines of the frequent patterns from the first sample, and all others from the
/// remainder, so that no line is represented twice. `frequent` has the filters of each such pattern.
pub(super) fn merge_remainder(
    first: Sample,
    frequent: &[Vec<Filter>],
    remainder: Sample,
) -> Sample {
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
