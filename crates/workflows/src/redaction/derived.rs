//! Follows a redaction to the evidence that was derived from the content.

use super::reruns::Reruns;
use ledger::id::{ActionId, AnyId, EvidenceId};
use ledger::model::linked_runs::RunLink;
use ledger::model::state::{Evidence, Run, State};
use ledger_format::redaction::Secret;
use log_explorer::{counts_patterns, find_quoted_line};
use scan::changes::ScanRequest;
use std::collections::BTreeSet;

/// What a redaction does to each piece of evidence. Each set is part of the one before it, except
/// where it says otherwise.
#[derive(Default, PartialEq, Eq)]
pub(super) struct Reach {
    /// Loses its blob.
    pub deleted: BTreeSet<EvidenceId>,
    /// Any of its content may be secret, so it also loses what events copied from it.
    pub erased: BTreeSet<EvidenceId>,
    /// Inquest wrote its query from content that is deleted.
    pub quoting: BTreeSet<EvidenceId>,
    /// The probes of the queries that contain the text, which can hold its single words. They are
    /// part of `deleted`.
    pub probes: BTreeSet<EvidenceId>,
    /// The results that have lost their own blob or that of a probe. They are not part of `deleted`
    /// in the second case.
    pub affected: BTreeSet<EvidenceId>,
    /// Whether a scan, a list of patterns or an analysis of a first look is affected. A dismissed
    /// lead quotes one, and does not say which.
    pub has_leads: bool,
    /// The findings that cite an affected result. The sentence that a page offered for one may quote it.
    pub findings: BTreeSet<AnyId>,
    /// The actions with an erased measurement. A verdict can name one of its series.
    pub actions: BTreeSet<ActionId>,
    /// The findings and actions whose figure has nothing left to show.
    pub without_figure: BTreeSet<AnyId>,
}

impl Reach {
    /// Each of `named` is redacted as a whole, and the blobs of `matching` contain the secret.
    pub fn find(
        state: &State,
        secret: &Secret,
        named: &BTreeSet<EvidenceId>,
        matching: &BTreeSet<EvidenceId>,
        reruns: &Reruns,
    ) -> Self {
        let erased = add_replies(state, named.clone());
        let deleted = add_replies(state, matching | &erased);
        let mut reach = Self { deleted, erased, ..Self::default() };
        // A probe is written from the answers to those before it.
        let diagnoses = state.diagnoses.iter().map(|diagnosis| &diagnosis.probes);
        let later_probes: BTreeSet<_> = diagnoses
            .flat_map(|probes| probes.iter().skip_while(|id| !named.contains(*id)).skip(1))
            .collect();
        // The results that have lost their own blob or that of a probe.
        let mut affected = BTreeSet::new();
        // What evidence is derived from has a lower ID, so one pass is enough.
        for (&id, record) in &state.evidence {
            let parent = match state.find_link(id) {
                Some(RunLink::ProbeOf(parent)) => Some(parent),
                _ => None,
            };
            if let Some(run) = record.run() {
                // Both hold parts of the lines of their result and of its earlier probes.
                let is_derived = parent.is_some_and(|it| affected.contains(&it))
                    && (record.is_stored_rows() || counts_patterns(&run.query));
                if is_derived
                    || later_probes.contains(&id)
                    || reach.is_quoting(run, parent)
                    || reruns.repeats_any(state, record, &reach.quoting)
                {
                    reach.quoting.insert(id);
                }
            }
            // The rows of a reply hold nothing from the call's arguments.
            if !record.is_tool_reply()
                && parent.is_some_and(|parent| has_secret(state, parent, secret))
            {
                reach.probes.insert(id);
                reach.deleted.insert(id);
            }
            if reach.quoting.contains(&id)
                || reach.is_tainted(state, record, secret)
                || reruns.repeats_any(state, record, &reach.erased)
            {
                reach.erased.insert(id);
                reach.deleted.insert(id);
            }
            if reach.deleted.contains(&id) {
                affected.extend(parent.into_iter().chain([id]));
            }
        }
        reach.has_leads = affected.iter().any(|id| gives_leads(state, *id));
        let is_affected = |id: AnyId| matches!(id, AnyId::EvidenceId(id) if affected.contains(&id));
        for finding in state.findings.values() {
            if finding.cites.iter().any(|cite| is_affected(cite.id)) {
                reach.findings.insert(finding.id.into());
            }
        }
        reach.affected = affected;
        reach.actions = reruns.list_actions(&reach.erased);
        reach.without_figure = reach.list_without_figure(state);
        reach
    }

    /// A finding can show any of its evidence, whereas an action needs both of its measurements.
    fn list_without_figure(&self, state: &State) -> BTreeSet<AnyId> {
        let is_deleted = |id: &EvidenceId| self.deleted.contains(id);
        let findings = state.findings.values().filter(|finding| {
            let is_gone = |id: AnyId| {
                matches!(id, AnyId::EvidenceId(id) if is_deleted(&id) || state.find_blob(id).is_none())
            };
            self.findings.contains(&AnyId::from(finding.id)) && finding.cites.iter().all(|cite| is_gone(cite.id))
        });
        let actions = state.actions.values().filter(|action| {
            action.measured.as_ref().is_some_and(|(_, before, after)| {
                is_deleted(&before.evidence) || is_deleted(&after.evidence)
            })
        });
        let findings = findings.map(|finding| AnyId::from(finding.id));
        findings.chain(actions.map(|action| AnyId::from(action.id))).collect()
    }

    fn is_quoting(&self, run: &Run, parent: Option<EvidenceId>) -> bool {
        let is_erased = |id| self.erased.contains(&id);
        parent.is_some_and(is_erased)
            || !self.erased.is_empty()
                && find_quoted_line(&run.query).is_some_and(|line| is_erased(line.evidence))
    }

    /// A calculation can hold its input in any form, such as hexadecimal.
    fn is_tainted(&self, state: &State, record: &Evidence, secret: &Secret) -> bool {
        record.is_calculation()
            && (record.inputs().iter().chain([&record.id]).any(|id| self.deleted.contains(id))
                || has_secret(state, record.id, secret))
    }
}

/// Adds the reply behind any stored rows, since it holds the same content, perhaps encoded.
fn add_replies(state: &State, ids: BTreeSet<EvidenceId>) -> BTreeSet<EvidenceId> {
    let find_reply = |id: &EvidenceId| match state.find_link(*id)? {
        RunLink::ProbeOf(reply) if state.evidence.get(id)?.is_tool_reply() => Some(reply),
        _ => None,
    };
    let replies: BTreeSet<_> = ids.iter().filter_map(find_reply).collect();
    &ids | &replies
}

fn has_secret(state: &State, id: EvidenceId, secret: &Secret) -> bool {
    state.find_run(id).is_some_and(|run| secret.occurs_in(run.query.ask.text()))
}

fn gives_leads(state: &State, id: EvidenceId) -> bool {
    let Some(run) = state.find_run(id) else { return false };
    ScanRequest::from_query(&run.query).is_some()
        || state.is_from_first_look(id) && state.find_analysis_run(id).is_some()
        || run.query.ask.exploration().is_some_and(|label| label.kind == "patterns")
}
