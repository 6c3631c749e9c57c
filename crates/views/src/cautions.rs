//! What every page must say about an item, wherever it shows or cites it.

use crate::item_title::{name_items, quote_title};
use crate::work::PendingAction;
use evidence::time::Window;
use ledger::id::{ActionId, AnyId};
use ledger::model::actor::Names;
use ledger::model::state::State;
use ledger::rules::action_status::{judge_action, pending_actions};
use ledger::rules::assessment::{Assessment, Level};
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::stale::check_action;
use ledger::rules::{Absence, list_disputes, list_disputes_of};
use ledger::text::one_line;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cautions {
    /// Items are grouped by supplier to keep this list small, because it is sent with every page.
    supplied: Vec<SuppliedItems>,
    /// The disputed findings, and the hypotheses and actions whose basis is in doubt, each with its
    /// warning.
    flagged: Vec<(AnyId, String)>,
    pending: Vec<PendingAction>,
    #[serde(default)]
    outcomes: Vec<DetailedOutcome>,
    /// The findings and paragraphs that rest on a zero without a control.
    #[serde(default)]
    unverified_zeros: Vec<(AnyId, Absence)>,
}

/// The outcome of an action whose status alone would say too little.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DetailedOutcome {
    id: ActionId,
    /// Such as `Helped`.
    pub label: String,
    /// Such as `metric chosen afterwards`; may be empty.
    pub notes: String,
    /// The sentence on what followed it, in note markup.
    pub figures: String,
    /// Whether it reads as good news although the failure may go on.
    pub is_still_failing: bool,
    /// The means before and after it that `figures` quotes. `None` if it was judged by its medians.
    #[serde(default)]
    pub means: Option<[ShownMean; 2]>,
}

/// A level of an assessment, as text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShownMean {
    /// With its unit.
    pub value: String,
    pub period: String,
}

fn format_means(assessment: Assessment) -> [ShownMean; 2] {
    let format = |level: Option<Level>, window: Window| ShownMean {
        value: level
            .map_or_else(|| "No value".to_owned(), |level| assessment.format_level(level.value)),
        period: level.map_or(window, |level| level.window).text(),
    };
    [
        format(assessment.before, assessment.window_before),
        format(assessment.after, assessment.window_after),
    ]
}

/// The items that have the same suppliers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SuppliedItems {
    /// Such as `Supplied by Ada`.
    pub description: String,
    pub is_by_agent: bool,
    /// Sorted.
    items: Vec<AnyId>,
}

impl Cautions {
    pub fn new(state: &State, names: &Names) -> Self {
        let mut cautions = Self::default();
        let evidence = state.evidence.values();
        let suspects = evidence.filter(|record| record.run().is_none() || record.is_calculation());
        for record in suspects {
            cautions.add_supplied(state, names, record.id.into());
        }
        if cautions.supplied.iter().any(|group| group.is_by_agent) {
            for id in state.findings.keys() {
                cautions.add_supplied(state, names, (*id).into());
            }
        }
        let impact = RetractionImpact::of(state);
        let shown = impact
            .affected()
            .filter(|id| matches!(id, AnyId::HypothesisId(_) | AnyId::ActionId(_)));
        let warn = |id| Some((id, name_items(state, &impact.for_item(id)?.describe())));
        cautions.flagged = shown.filter_map(warn).collect();
        cautions.flag_disputes(state, names);
        let findings = state.findings.keys().copied().map(AnyId::from);
        let entries = findings.chain(state.paragraphs.keys().copied().map(AnyId::from));
        cautions.unverified_zeros =
            entries.filter_map(|id| Some((id, state.find_unverified_zero(id)?))).collect();
        for action in pending_actions(state) {
            // This warning also covers a hypothesis that was ruled out.
            if let Some(warning) = check_action(state, action) {
                cautions.flagged.retain(|(item, _)| *item != action.id.into());
                cautions.flagged.push((action.id.into(), name_items(state, &warning)));
            }
            cautions.pending.push(PendingAction::new(state, names, &impact, action));
        }
        for action in state.actions.values() {
            let verdict = judge_action(state, action);
            if action.measured.is_none() && verdict.is_measured_on(action) {
                continue;
            }
            cautions.outcomes.push(DetailedOutcome {
                id: action.id,
                label: verdict.name(),
                notes: verdict.list_caveats().join("; "),
                figures: verdict.describe_figures_plainly().unwrap_or_default(),
                is_still_failing: verdict.choose_shown_status() != verdict.status,
                means: state.find_assessment(action).map(format_means),
            });
        }
        cautions
    }

    /// `None` unless the action was measured.
    pub fn find_outcome(&self, id: ActionId) -> Option<&DetailedOutcome> {
        self.outcomes.iter().find(|outcome| outcome.id == id)
    }

    /// `None` once the action is done or declined.
    pub fn find_pending(&self, id: ActionId) -> Option<&PendingAction> {
        self.pending.iter().find(|action| action.id == id)
    }

    /// `None` if Inquest fetched the evidence, and for a finding without evidence from an agent.
    pub fn find_supplied(&self, id: AnyId) -> Option<&SuppliedItems> {
        self.supplied.iter().find(|group| group.items.binary_search(&id).is_ok())
    }

    /// For a hypothesis or an action, such as `Depends on a retracted claim: “The disk is full”`.
    /// For a finding, who disputes it and why.
    pub fn find_retraction_warning(&self, id: AnyId) -> Option<&str> {
        self.flagged.iter().find(|(item, _)| *item == id).map(|(_, warning)| warning.as_str())
    }

    /// For a finding or a paragraph of the note.
    pub fn find_unverified_zero(&self, id: AnyId) -> Option<Absence> {
        self.unverified_zeros.iter().find(|(entry, _)| *entry == id).map(|(_, absence)| *absence)
    }

    fn flag_disputes(&mut self, state: &State, names: &Names) {
        for dispute in list_disputes(state) {
            let objector = names.0.get(&dispute.contradiction.noted.by);
            let by = objector.map(|known| format!(" by {}", known.name)).unwrap_or_default();
            let reason = one_line(&dispute.contradiction.text, usize::MAX);
            self.flagged.push((dispute.finding.into(), format!("Disputed{by}: {reason}")));
        }
        for id in state.hypotheses.keys().copied().map(AnyId::from) {
            for dispute in list_disputes_of(state, id) {
                let warning = format!("{} is disputed", quote_title(state, dispute.finding));
                match self.flagged.iter_mut().find(|(item, _)| *item == id) {
                    Some((_, earlier)) => *earlier = format!("{earlier}. {warning}"),
                    None => self.flagged.push((id, warning)),
                }
            }
        }
    }

    /// Items must be added in order.
    fn add_supplied(&mut self, state: &State, names: &Names, id: AnyId) {
        let Some(sourcing) = state.find_notable_sourcing(id, names) else { return };
        let description = sourcing.to_label(state, names);
        match self.supplied.iter_mut().find(|group| group.description == description) {
            Some(group) => group.items.push(id),
            None => {
                let is_by_agent = sourcing.is_by_agent();
                self.supplied.push(SuppliedItems { description, is_by_agent, items: vec![id] });
            }
        }
    }
}
