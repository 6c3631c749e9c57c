//! Describes the tracks that a scan has chosen, as the signals and leads of its report.

use crate::changes::measure::describer::Describer;
use crate::changes::measure::select::{Choice, Selection};
use service_types::changes::{MetricShift, Signal};
use std::collections::BTreeSet;

const MAX_SIMILAR: usize = 5;

/// The parts of a report that are about metrics.
pub(in crate::changes) struct Findings {
    pub signals: Vec<Signal>,
    pub leads: Vec<(MetricShift, Vec<MetricShift>)>,
    pub weaker: Vec<MetricShift>,
}

impl Selection<'_> {
    /// Leaves out what moved in the samples but not in the answer to its query.
    pub fn describe(&self, describer: &Describer<'_>) -> Findings {
        let mut signals = Vec::new();
        for Choice { index, stop } in &self.signals {
            let Some(scored) = self.scored.get(*index) else { continue };
            let signal = describer.describe_signal(scored, *stop);
            if signal.is_total || signal.shift.score > 0.0 || scored.score() == 0.0 {
                signals.push(signal);
            }
            if stop.is_none() {
                signals.extend(describer.describe_instances(scored.track));
            }
        }
        let describe = |index: &usize, is_specific: bool| {
            let shift = describer.describe_lead(self.scored.get(*index)?, is_specific);
            if shift.score > 0.0 { Some(shift) } else { None }
        };
        let describe_group = |group: &Vec<usize>| {
            let (lead, others) = group.split_first()?;
            let similar = others.iter().take(MAX_SIMILAR).filter_map(|index| describe(index, true));
            Some((describe(lead, false)?, similar.collect()))
        };
        Findings {
            signals,
            leads: self.leads.iter().filter_map(describe_group).collect(),
            weaker: self.weaker.iter().filter_map(|index| describe(index, false)).collect(),
        }
    }
}

impl Findings {
    /// Lists the distinct queries, with those of the strongest signals first.
    pub fn list_queries(&self) -> Vec<&str> {
        let mut shifts: Vec<(f64, &MetricShift)> = Vec::new();
        for Signal { shift, peers, .. } in &self.signals {
            shifts.extend([shift].into_iter().chain(peers).map(|own| (shift.score, own)));
        }
        let leads = self.leads.iter().flat_map(|(lead, similar)| [lead].into_iter().chain(similar));
        shifts.extend(leads.chain(&self.weaker).map(|shift| (shift.score, shift)));
        shifts.sort_by(|(left, _), (right, _)| right.total_cmp(left));
        let mut seen = BTreeSet::new();
        let queries = shifts.into_iter().map(|(_, shift)| shift.query.as_str());
        queries.filter(|query| seen.insert(*query)).collect()
    }
}
