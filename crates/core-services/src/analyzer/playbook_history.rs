//! Finds earlier runs of the checks in an incident's evidence.

use evidence::time::Window;
use ledger::id::EvidenceId;
use ledger::model::linked_runs::PlaybookCheck;
use ledger::model::state::{EvidenceKind, Progress, State};
use service_types::playbooks::{CheckRun, RunSelection};

pub struct RecordedRun<'a> {
    pub summary: CheckRun,
    /// Newest first.
    pub queries: Vec<RecordedQuery<'a>>,
    /// The searches of logs with the same window and filter, newest first.
    pub searches: Vec<RecordedQuery<'a>>,
}

impl<'a> RecordedRun<'a> {
    pub(crate) fn list_all_queries(&self) -> impl Iterator<Item = &RecordedQuery<'a>> {
        self.queries.iter().chain(&self.searches)
    }
}

#[derive(Clone)]
pub struct RecordedQuery<'a> {
    pub id: EvidenceId,
    pub source: &'a str,
    pub window: Window,
    pub check: PlaybookCheck,
    pub expression: &'a str,
    pub progress: &'a Progress,
}

/// Lists the runs, newest first.
pub fn list_runs(state: &State) -> Vec<RecordedRun<'_>> {
    let mut runs: Vec<RecordedRun<'_>> = Vec::new();
    let mut searches = Vec::new();
    for record in state.primary_evidence().rev() {
        let EvidenceKind::Run(run) = &record.what else { continue };
        let Some((check, expression)) = state.find_playbook_check(record.id) else { continue };
        let summary = CheckRun {
            id: record.id,
            stream: record.stream.clone(),
            window: run.query.window,
            matchers: check.matchers.clone(),
        };
        let recorded = RecordedQuery {
            id: record.id,
            source: &run.source,
            window: run.query.window,
            check,
            expression,
            progress: &run.progress,
        };
        if !run.query.ask.is_promql() {
            searches.push(recorded);
            continue;
        }
        match runs.iter_mut().find(|known| is_same_run(&known.summary, &summary)) {
            Some(known) => known.queries.push(recorded),
            None => {
                runs.push(RecordedRun { summary, queries: vec![recorded], searches: Vec::new() })
            }
        }
    }
    for run in &mut runs {
        let own = searches.iter().filter(|search| {
            search.window == run.summary.window && search.check.matchers == run.summary.matchers
        });
        run.searches = own.cloned().collect();
    }
    runs
}

fn is_same_run(left: &CheckRun, right: &CheckRun) -> bool {
    left.window == right.window && left.stream == right.stream && left.matchers == right.matchers
}

pub fn select<'a>(
    runs: &'a [RecordedRun<'a>],
    selection: RunSelection,
) -> Option<&'a RecordedRun<'a>> {
    match selection.run {
        _ if selection.files_only => None,
        Some(id) => runs.iter().find(|run| run.list_all_queries().any(|query| query.id == id)),
        None => runs.first(),
    }
}
