//! Finds the results whose query Inquest ran again by itself. Such a rerun holds the same names and
//! lines as its original, and nobody would think of redacting it separately.

use core_services::queries::runs::WIDER_STEP;
use core_services::requests::ids::SYSTEM;
use evidence::query::Query;
use evidence::query::zero_fill::strip_zero_fill;
use ledger::id::{ActionId, EvidenceId};
use ledger::model::event::{ActionEvent, Event, EvidenceEvent};
use ledger::model::state::{Evidence, State};
use ledger::replay::apply::Content;
use ledger_format::{Record, decode};
use recovery::episode_comparison::is_widening;
use std::collections::{BTreeMap, BTreeSet};

const MEASUREMENT_KIND: &str = "effect.measured";
const QUERY_KIND: &str = "query.asked";

/// The reruns that are recorded in a person's name, and that only the events tell from that
/// person's own queries.
#[derive(Default)]
pub(super) struct Reruns {
    /// The last event that was noted.
    pub scanned_seq: u64,
    /// The runs of all measurements, with their actions. The state has only the latest of each action.
    measured: BTreeMap<EvidenceId, ActionId>,
    /// The runs for a comparison with episodes. Some stored ones do not name their original.
    widened: BTreeSet<EvidenceId>,
}

impl Reruns {
    pub fn note(&mut self, record: &Record) {
        let is_widened = record.kind == QUERY_KIND
            && record.command.0.rsplit_once('-').is_some_and(|(_, step)| step == WIDER_STEP);
        if !is_widened && record.kind != MEASUREMENT_KIND {
            return;
        }
        match decode::<Event>(record).event {
            Content::Event(Event::Evidence(EvidenceEvent::QueryAsked { evidence, .. })) => {
                self.widened.insert(evidence);
            }
            Content::Event(Event::Action(ActionEvent::EffectMeasured {
                action,
                before,
                after,
            })) => {
                self.measured.extend([(before.evidence, action), (after.evidence, action)]);
            }
            _ => {}
        }
    }

    /// The actions that one of these `runs` has measured.
    pub fn list_actions(&self, runs: &BTreeSet<EvidenceId>) -> BTreeSet<ActionId> {
        runs.iter().filter_map(|run| self.measured.get(run).copied()).collect()
    }

    /// Whether Inquest made `record` by running the query of one of the `originals` again.
    pub(crate) fn repeats_any(
        &self,
        state: &State,
        record: &Evidence,
        originals: &BTreeSet<EvidenceId>,
    ) -> bool {
        if let Some(original) = state.find_rerun_original(record.id) {
            return originals.contains(&original);
        }
        let Some(rerun) = record.run() else { return false };
        // Inquest also sends a probe's query for unrelated reasons.
        let mut earlier = (originals.range(..record.id))
            .filter(|id| !state.is_probe(**id))
            .filter_map(|id| state.find_run(*id))
            .filter(|run| run.source == rerun.source);
        if self.widened.contains(&record.id) {
            return earlier.any(|run| is_widening(&run.query, &rerun.query));
        }
        // A chart or a measurement is made from a metric, so it repeats every result of that metric.
        let is_automatic = record.recorded.by.0 == SYSTEM || self.measured.contains_key(&record.id);
        let metric = find_metric(&rerun.query).filter(|_| is_automatic);
        metric.is_some() && earlier.any(|run| find_metric(&run.query) == metric)
    }
}

fn find_metric(query: &Query) -> Option<&str> {
    query.ask.is_promql().then(|| strip_zero_fill(query.ask.text()).trim())
}
