//! Finds the queries that feed the timeline, such as alerts, deploys or partition reassignments.

use evidence::query::QuerySpec;
use evidence::reading::Outcome;
use evidence::time::{Micros, Window};
use ledger::id::{AnyId, EvidenceId, StreamKey};
use ledger::model::event::{Cite, Occurred, TimelineEntryKind};
use ledger::model::state::{Answered, EvidenceKind, Progress, Run, State, TimelineEntry};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A query whose result was imported in full. A hand-picked selection does not create a feed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Feed {
    /// The original run, which is the feed's stable identity.
    pub first: EvidenceId,
    /// The latest run with a result.
    pub evidence: EvidenceId,
    pub stream: StreamKey,
    pub kind: TimelineEntryKind,
    /// End of the latest queried window.
    pub until: Micros,
    /// Start of the next window. A metric resumes at a sample time shortly before the end of the
    /// imported data. A search resumes at its newest entry, because it returns a limited number of
    /// hits, oldest first.
    pub from: Micros,
    /// Set if the latest result was filled by hits with this one timestamp. More may exist, but the
    /// next run skips past it to avoid fetching the same hits forever.
    pub crowded: Option<Micros>,
}

/// Overlap between consecutive windows, to catch samples that reach the source late.
const OVERLAP_SECS: i64 = 300;

/// A timeline entry imported from a query result.
struct ImportedEntry<'a> {
    entry: &'a TimelineEntry,
    evidence: EvidenceId,
    run: &'a Run,
}

impl<'a> ImportedEntry<'a> {
    fn of(state: &'a State, entry: &'a TimelineEntry) -> Option<Self> {
        let (evidence, run) = entry.cites.iter().find_map(|cite| run_of(state, cite))?;
        Some(Self { entry, evidence, run })
    }

    /// The time reported by the source, before any corrections.
    fn original_time(&self) -> Occurred {
        self.entry.earlier.first().map_or(self.entry.occurred, |(_, original, _)| *original)
    }

    /// The number of result items covered: one document, or all samples of a span.
    fn items(&self) -> u64 {
        let Some(step_secs) = self.run.query.ask.step_secs() else { return 1 };
        let original = self.original_time();
        let end = if original.open {
            self.run.query.window.end
        } else {
            original.until.unwrap_or(original.at)
        };
        let steps = Window { start: original.at, end }.secs() / i64::from(step_secs.max(1));
        u64::try_from(steps).unwrap_or(0) + 1
    }
}

/// Aggregates the entries imported from one query.
struct ImportSummary<'a> {
    spec: &'a QuerySpec,
    newest: Micros,
    /// The kind of the last unretracted entry.
    kind: Option<TimelineEntryKind>,
}

/// Lists the feeds in the order of their first run.
pub fn feeds(state: &State) -> Vec<Feed> {
    let lines: Vec<ImportedEntry<'_>> =
        state.moments.values().filter_map(|entry| ImportedEntry::of(state, entry)).collect();
    let mut items: BTreeMap<EvidenceId, u64> = BTreeMap::new();
    for line in &lines {
        *items.entry(line.evidence).or_default() += line.items();
    }
    // Older entries lack the `whole` flag, so infer it from the item count.
    let is_complete = |line: &&ImportedEntry<'_>| {
        line.entry.told.whole || items.get(&line.evidence).copied() == item_count(line.run)
    };
    let mut imports: BTreeMap<EvidenceId, ImportSummary<'_>> = BTreeMap::new();
    let mut imported_runs: BTreeSet<EvidenceId> = BTreeSet::new();
    for line in lines.iter().filter(is_complete) {
        imported_runs.insert(line.evidence);
        let (entry, at) = (line.entry, line.original_time().at);
        let imports = imports.entry(original_run(state, line.evidence)).or_insert(ImportSummary {
            spec: &line.run.query.ask,
            newest: at,
            kind: None,
        });
        imports.newest = imports.newest.max(at);
        if !state.is_retracted(entry.id) {
            imports.kind = Some(entry.kind);
        }
    }
    let mut feeds: BTreeMap<EvidenceId, Feed> = BTreeMap::new();
    // How far each metric feed has been imported. An empty result advances this if it leaves no
    // gap; a result that was not imported does not.
    let mut reached: BTreeMap<EvidenceId, Micros> = BTreeMap::new();
    // Skip the lookups if there are no feeds, since incidents can have a lot of evidence.
    for record in state.evidence.values().filter(|_| !imports.is_empty()) {
        let EvidenceKind::Run(run) = &record.what else { continue };
        let first = original_run(state, record.id);
        let Some((imports, kind)) =
            imports.get(&first).and_then(|imports| Some((imports, imports.kind?)))
        else {
            continue;
        };
        let Progress::Answered(answered) = &run.progress else { continue };
        // The window of a failed query must be queried again.
        let succeeded = answered.summary.outcome != Outcome::CouldNotAsk;
        if !succeeded || !is_same_query(&run.query.ask, imports.spec) {
            continue;
        }
        let known = reached.get(&first).copied();
        let is_empty_continuation = || {
            item_count(run) == Some(0) && known.is_some_and(|known| run.query.window.start <= known)
        };
        if let Some(up_to) = series_end(run, answered)
            .filter(|_| imported_runs.contains(&record.id) || is_empty_continuation())
        {
            reached.insert(first, known.map_or(up_to, |known| known.max(up_to)));
        }
        let until = run.query.window.end;
        if feeds.get(&first).is_some_and(|known| known.until > until) {
            continue;
        }
        let crowded = Some(imports.newest).filter(|newest| is_saturated(run, *newest));
        // Search engines have millisecond resolution.
        let after = Micros((imports.newest.millis() + 1) * 1_000);
        let from = match run.query.ask {
            QuerySpec::PromqlRange { .. } => run.query.window.start,
            _ if crowded.is_some() || run.query.window.start == after => after,
            _ => imports.newest,
        };
        feeds.insert(
            first,
            Feed {
                first,
                evidence: record.id,
                stream: record.stream.clone(),
                kind,
                until,
                from,
                crowded,
            },
        );
    }
    feeds
        .into_values()
        .map(|feed| Feed { from: reached.get(&feed.first).copied().unwrap_or(feed.from), ..feed })
        .collect()
}

/// The sample time up to which a range query's result is complete. `None` for other queries.
fn series_end(run: &Run, answered: &Answered) -> Option<Micros> {
    let step_secs = run.query.ask.step_secs()?;
    let (window, step) = (run.query.window, i64::from(step_secs.max(1)));
    // Missing data could be anywhere in the window.
    let is_complete = answered.summary.missing.is_empty();
    Some(if is_complete {
        window.start.plus_secs((window.secs() - OVERLAP_SECS.max(step)).max(0) / step * step)
    } else {
        window.start
    })
}

/// Compares queries, ignoring how they were split into requests.
fn is_same_query(one: &QuerySpec, other: &QuerySpec) -> bool {
    match (one, other) {
        (
            QuerySpec::PromqlRange { text, step_secs, .. },
            QuerySpec::PromqlRange { text: other_text, step_secs: other_step, .. },
        ) => text == other_text && step_secs == other_step,
        _ => one == other,
    }
}

/// The number of documents or samples in a result.
fn item_count(run: &Run) -> Option<u64> {
    Some(run.answer()?.summary.items)
}

/// Whether a search starting at the newest entry hit its size limit without finding a newer one.
fn is_saturated(run: &Run, newest: Micros) -> bool {
    let is_full = |size: u32| item_count(run).is_some_and(|items| items >= u64::from(size));
    run.query.window.start == newest
        && matches!(run.query.ask, QuerySpec::QueryString { size, .. } if is_full(size))
}

/// Resolves a line citation to its query run. A calculation has no later window to refresh.
fn run_of<'a>(state: &'a State, cite: &Cite) -> Option<(EvidenceId, &'a Run)> {
    match (cite.id, cite.line) {
        (AnyId::EvidenceId(id), Some(_)) => {
            Some((id, state.find_run(id).filter(|run| !run.query.ask.is_calculation())?))
        }
        _ => None,
    }
}

/// Follows `rerun_of` back to the original run.
fn original_run(state: &State, id: EvidenceId) -> EvidenceId {
    let mut first = id;
    while let Some(EvidenceKind::Run(run)) = state.evidence.get(&first).map(|record| &record.what) {
        match run.rerun_of {
            // A rerun always has a higher ID. The guard rules out cycles.
            Some(earlier) if earlier < first => first = earlier,
            _ => break,
        }
    }
    first
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::query::Query;
    use evidence::reading::{Data, Headline, Reading, Summary};
    use ledger::id::TimelineEntryId;
    use ledger::model::event::{CitationKind, Precision};
    use ledger::model::state::{Evidence, Stamp};
    use std::sync::Arc;

    /// Minutes after the first window begins.
    fn at(mins: i64) -> Micros {
        Micros::from_secs(60 * mins)
    }

    fn stamp() -> Stamp {
        Stamp { seq: 1, at: at(0), by: "max".into() }
    }

    /// Adds a run from `start` to minute 60 that returned `items` documents or samples.
    fn add_run(state: &mut State, spec: &QuerySpec, start: Micros, items: u64) -> EvidenceId {
        let id = EvidenceId::next(&state.evidence);
        let summary = Summary {
            items,
            ..Reading::succeeded(Outcome::Value, Headline::default(), Data::Nothing).summary()
        };
        let (executed_at, status) = (at(60), Some(200));
        let answered = Answered {
            summary,
            raw: None,
            executed_at,
            took_us: 1,
            status,
            source_build: None,
            replayed: None,
            late: false,
        };
        let run = Run {
            source: "source".to_owned(),
            query: Query { ask: spec.clone(), window: Window { start, end: at(60) } },
            policy: String::new(),
            rerun_of: state.evidence.keys().next().copied(),
            control_of: None,
            progress: Progress::Answered(Box::new(answered)),
        };
        let what = EvidenceKind::Run(Box::new(run));
        let record = Evidence {
            id,
            stream: "stream".into(),
            question: None,
            recorded: stamp(),
            no_known_event: None,
            what,
        };
        state.evidence.insert(id, Arc::new(record));
        id
    }

    /// Imports a result line in the older format, without the `whole` flag.
    fn import_line(
        state: &mut State,
        evidence: EvidenceId,
        line: u32,
        (from, until): (i64, Option<i64>),
    ) {
        let id = TimelineEntryId::next(&state.moments);
        let occurred =
            Occurred { until: until.map(at), ..Occurred::point(at(from), Precision::Second) };
        let entry = TimelineEntry {
            cites: vec![Cite { id: evidence.into(), line: Some(line), how: CitationKind::RestsOn }],
            kind: TimelineEntryKind::Alert,
            ..TimelineEntry::new(id, occurred, format!("Line {line}"), stamp())
        };
        state.moments.insert(id, Arc::new(entry));
    }

    fn search(size: u32) -> QuerySpec {
        QuerySpec::QueryString {
            index: "kafka-*".to_owned(),
            text: "deployed".to_owned(),
            time_field: "@timestamp".to_owned(),
            size,
        }
    }

    /// Returns the number of feeds after importing each line.
    fn feed_counts(spec: &QuerySpec, items: u64, lines: &[(i64, Option<i64>)]) -> Vec<usize> {
        let mut state = State::default();
        let evidence = add_run(&mut state, spec, at(0), items);
        let after = (1..).zip(lines).map(|(line, times)| {
            import_line(&mut state, evidence, line, *times);
            feeds(&state).len()
        });
        after.collect()
    }

    #[test]
    fn older_import_becomes_a_feed_once_complete() {
        assert_eq!(feed_counts(&search(20), 3, &[(10, None), (20, None), (30, None)]), [0, 0, 1]);
        // One sample per minute: 10 to 14, 20, and 30 to 31.
        let series =
            QuerySpec::PromqlRange { text: "ALERTS".to_owned(), step_secs: 60, piece_secs: None };
        assert_eq!(
            feed_counts(&series, 8, &[(10, Some(14)), (20, None), (30, Some(31))]),
            [0, 0, 1]
        );
    }

    #[test]
    fn split_rerun_belongs_to_the_same_feed() {
        let mut state = State::default();
        let series = |piece_secs| QuerySpec::PromqlRange {
            text: "ALERTS".to_owned(),
            step_secs: 60,
            piece_secs,
        };
        let first = add_run(&mut state, &series(None), at(0), 1);
        import_line(&mut state, first, 1, (10, None));
        let again = add_run(&mut state, &series(Some(600)), at(20), 0);
        assert_eq!(
            feeds(&state).first().map(|feed| (feed.evidence, feed.from)),
            Some((again, at(55)))
        );
    }

    #[test]
    fn result_that_was_not_imported_does_not_advance_the_feed() {
        let mut state = State::default();
        let series =
            QuerySpec::PromqlRange { text: "ALERTS".to_owned(), step_secs: 60, piece_secs: None };
        let first = add_run(&mut state, &series, at(0), 1);
        import_line(&mut state, first, 1, (10, None));
        let not_imported = add_run(&mut state, &series, at(58), 2);
        assert_eq!(
            feeds(&state).first().map(|feed| (feed.evidence, feed.from)),
            Some((not_imported, at(55)))
        );
    }

    #[test]
    fn saturated_search_resumes_after_its_newest_timestamp() {
        let mut state = State::default();
        let first = add_run(&mut state, &search(2), at(0), 2);
        import_line(&mut state, first, 1, (10, None));
        import_line(&mut state, first, 2, (20, None));
        let next = |state: &State| feeds(state).first().map(|feed| (feed.from, feed.crowded));
        assert_eq!(next(&state), Some((at(20), None)));
        // The rerun returns line 2 again, plus another hit with the same timestamp.
        let second = add_run(&mut state, &search(2), at(20), 2);
        import_line(&mut state, second, 2, (20, None));
        let after = Micros(at(20).0 + 1_000);
        assert_eq!(next(&state), Some((after, Some(at(20)))));
        add_run(&mut state, &search(2), after, 0);
        assert_eq!(next(&state), Some((after, None)), "no newer hits");
    }
}
