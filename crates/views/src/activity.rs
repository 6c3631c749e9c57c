//! The latest additions to an incident.

use crate::context::ViewContext;
use evidence::time::Micros;
use ledger::id::AnyId;
use ledger::model::state::{EvidenceKind, Progress, Stamp};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

const MAX_ROWS: usize = 20;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Activity {
    /// `None` for a change to the incident itself.
    pub item: Option<AnyId>,
    pub at: Micros,
    /// Plain text.
    pub text: String,
}

/// Newest first. Findings and retractions name no person.
pub(super) fn recent_activity(context: &ViewContext<'_>) -> Vec<Activity> {
    let state = context.state;
    let mut log = ActivityLog { context, rows: BTreeMap::new() };
    for entry in &state.lifecycle {
        log.add(&entry.stamp, None, state.describe_lifecycle(entry, context.names));
    }
    for finding in newest(&state.findings) {
        let stream = context.stream_link(&finding.stream).name;
        log.add(&finding.recorded, Some(finding.id.into()), format!("New finding in {stream}"));
    }
    for retraction in newest(&state.retractions) {
        log.add(
            &retraction.stamp,
            Some(retraction.id.into()),
            format!("{} was retracted", retraction.claim),
        );
    }
    for question in newest(&state.questions) {
        log.add_by(&question.asked, question.id.into(), "asked a question");
        if let Some(answer) = question.answers.last() {
            log.add_by(&answer.stamp, question.id.into(), "answered a question");
        }
    }
    for record in state.primary_evidence().rev().take(MAX_ROWS) {
        let verb = match &record.what {
            EvidenceKind::Run(run) if run.progress == Progress::Pending => "is running a query",
            EvidenceKind::Run(run) if run.query.ask.is_calculation() => "ran a calculation",
            EvidenceKind::Run(_) => "ran a query",
            EvidenceKind::Material { .. } => "attached evidence",
        };
        log.add_by(&record.recorded, record.id.into(), verb);
    }
    for hypothesis in newest(&state.hypotheses) {
        log.add_by(&hypothesis.noted, hypothesis.id.into(), "added a hypothesis");
    }
    for contradiction in newest(&state.contradictions) {
        log.add_by(&contradiction.noted, contradiction.id.into(), "flagged a contradiction");
    }
    for action in newest(&state.actions) {
        match &action.done {
            Some(done) => log.add_by(&done.recorded, action.id.into(), "logged a completed action"),
            None if action.is_added_as_to_do() => {
                log.add_by(&action.proposed, action.id.into(), "added an action");
            }
            None => log.add_by(&action.proposed, action.id.into(), "proposed an action"),
        }
        if let Some((stamp, is_approved, _)) = &action.decided
            && !action.is_added_as_to_do()
        {
            let verb = if *is_approved { "approved an action" } else { "declined an action" };
            log.add_by(stamp, action.id.into(), verb);
        }
        if let Some(assignment) = state.assignee(action.id) {
            let verb = if assignment.is_taken() {
                "took an action".to_owned()
            } else {
                format!("assigned an action to {}", context.person(&assignment.person).name)
            };
            log.add_by(&assignment.stamp, action.id.into(), &verb);
        }
    }
    log.rows.into_values().rev().take(MAX_ROWS).collect()
}

fn newest<K, V>(items: &BTreeMap<K, V>) -> impl Iterator<Item = &V> {
    items.values().rev().take(MAX_ROWS)
}

struct ActivityLog<'a> {
    context: &'a ViewContext<'a>,
    /// By sequence number.
    rows: BTreeMap<u64, Activity>,
}

impl ActivityLog<'_> {
    fn add(&mut self, stamp: &Stamp, item: Option<AnyId>, text: String) {
        self.rows.insert(stamp.seq, Activity { item, at: stamp.at, text });
    }

    fn add_by(&mut self, stamp: &Stamp, item: AnyId, verb: &str) {
        let author = self.context.person(&stamp.by).name;
        self.add(stamp, Some(item), format!("{author} {verb}"));
    }
}
