//! What a reader must know about a cited item: that it is retracted or disputed, that it depends on
//! such a claim, or that somebody supplied its evidence.

use super::beliefs::PAST_BELIEF;
use super::{Rewriter, find_text, list_linked_ids};
use crate::format::{DEPENDENCY_FLAG, join_ids};
use ledger::id::{AnyId, EvidenceId};
use ledger::model::actor::Names;
use ledger::model::event::Profile;
use ledger::model::webhook::is_notification;
use ledger::rules::supplier::{Delivery, Sourcing, Supplier, Supply};
use ledger::rules::{DISPUTED_BASIS, mark_dispute};
use ledger::text::{Prose, citations, escape_markdown, single_line};

/// Which cautions a text may have.
#[derive(Clone, Copy, Default)]
pub(super) struct CautionOptions {
    /// The list of retracted claims needs no warnings, and names no people.
    pub lists_retractions: bool,
    /// Whether the text already says that it depends on a retracted claim.
    pub is_flagged: bool,
    /// Whether the text holds despite the retracted claims behind its citations.
    pub is_cleared: bool,
    /// Whether an author typed the text. It may then make many claims, so neither a warning nor a
    /// confirmation in one sentence covers the others.
    pub is_typed: bool,
    /// Whether the author has kept the sentence as what was believed at the time.
    pub is_past_belief: bool,
    /// Whether the proof beneath the text says who supplied its evidence.
    pub shows_supplier: bool,
}

impl Rewriter<'_> {
    /// The remarks to put beside adjacent citations. `is_in_sentence` is set if the sentence names
    /// the items, so that a remark is read as being about them.
    pub(super) fn list_cautions(
        &self,
        ids: &[AnyId],
        is_in_sentence: bool,
        options: CautionOptions,
    ) -> Vec<String> {
        self.list_cautions_beside(ids, ids, is_in_sentence, options)
    }

    /// Like [`Self::list_cautions`], for `ids` that are replaced by the citations `printed`. Typed
    /// evidence is marked wherever its number is printed, also in the place of a finding.
    pub(super) fn list_cautions_beside(
        &self,
        ids: &[AnyId],
        printed: &[AnyId],
        is_in_sentence: bool,
        options: CautionOptions,
    ) -> Vec<String> {
        // A finding that rests on an agent's evidence gets the caution even if that evidence is not
        // among the printed citations.
        let is_by_agent = |id: &AnyId| {
            let sourcing = self.state.find_sourcing(*id, self.names);
            sourcing.is_some_and(|sourcing| sourcing.is_by_agent())
        };
        let is_reported = |id: &AnyId| match *id {
            AnyId::EvidenceId(id) => self.is_typed(id) && !is_notification(self.state, id),
            _ => false,
        };
        let marks_numbers = printed.iter().any(is_reported) && !ids.iter().any(is_by_agent);
        let supplied = if marks_numbers { printed } else { ids };
        let mut cautions = self.describe_supplies(supplied, is_in_sentence, options);
        if let Some(mark) = ids.iter().find_map(|id| mark_dispute(self.state, *id))
            && !options.lists_retractions
        {
            let names_item = is_in_sentence && ids.len() == 1;
            cautions.push(if names_item { mark } else { DISPUTED_BASIS }.to_owned());
        }
        if !options.lists_retractions && !options.is_cleared {
            // An ID in a sentence is printed, so the renderer marks it if it is retracted.
            let mut unmarked = ids.to_vec();
            unmarked.retain(|id| !(is_in_sentence && self.is_retracted(*id)));
            cautions.extend(self.describe_retracted_support(&unmarked, options));
        }
        cautions
    }

    /// An ID that starts a row must stay alone in its cell, so its cautions join the row's text.
    pub(super) fn caution_row(&self, id: AnyId, cells: &mut [Prose], options: CautionOptions) {
        let mut cautions: Vec<_> =
            mark_dispute(self.state, id).map(str::to_owned).into_iter().collect();
        // Other rows cite their evidence, and have the caution there.
        if matches!(id, AnyId::EvidenceId(_)) {
            cautions.extend(self.describe_supplies(&[id], true, options));
        }
        let is_warned = |Prose(cell): &Prose| {
            cell.contains(DEPENDENCY_FLAG)
                || citations(cell).iter().any(|(cited, _)| self.is_affected(*cited))
        };
        if !options.lists_retractions && self.is_affected(id) && !cells.iter().any(is_warned) {
            cautions.extend(self.describe_retracted_support(&[id], options));
        }
        let Some(Prose(text)) = cells.iter_mut().max_by_key(|cell| cell.0.len()) else { return };
        for caution in cautions {
            text.push_str(&format!("\n({})", escape_markdown(&caution)));
        }
    }

    /// Whether `text` needs no warning about retracted claims. Each affected citation must belong
    /// to an item that `text` quotes and that is not flagged, either because a person confirmed the
    /// item or because it is an action that came later.
    pub(super) fn is_cleared(&self, text: &str) -> bool {
        if self.state.fallen.is_empty() {
            return true;
        }
        let is_quoted = |item: AnyId| {
            let words = find_text(self.state, item).map(|words| single_line(&words));
            words.is_some_and(|words| single_line(text).contains(words.trim_end_matches('.')))
        };
        let cited_ids = citations(text).into_iter().map(|(id, _)| id);
        cited_ids.chain(list_linked_ids(text)).all(|cited| {
            // Thousands of items may cite a claim, and few of them are confirmed or actions.
            let actions = self.state.actions.keys().filter(|_| !self.is_retracted(cited));
            let confirmed = self.state.affirmed.keys().copied();
            let mut vouched_for = confirmed.chain(actions.copied().map(AnyId::from));
            let citing = self.state.cited_by.get(&cited);
            let holds = |item: AnyId| {
                citing.is_some_and(|citing| citing.contains(&item))
                    && !self.is_affected(item)
                    && is_quoted(item)
            };
            !self.is_affected(cited) || vouched_for.any(holds)
        })
    }

    pub(super) fn needs_caution(&self, id: AnyId, options: CautionOptions) -> bool {
        !self.list_cautions(&[id], false, options).is_empty()
    }

    pub(super) fn is_retracted(&self, id: AnyId) -> bool {
        self.state.is_retracted(id)
    }

    pub(super) fn is_affected(&self, id: AnyId) -> bool {
        self.is_retracted(id) || self.retracted.impact.for_item(id).is_some()
    }

    /// Names the retracted claims, so that the warning cannot be taken to be about the sentence
    /// before it, which may be an action that was never withdrawn.
    fn describe_retracted_support(&self, ids: &[AnyId], options: CautionOptions) -> Option<String> {
        let (mut names, mut has_other_support) = (Vec::new(), false);
        for &id in ids {
            let claims = match self.retracted.impact.for_item(id) {
                // The renderer marks a retracted ID.
                None if self.is_retracted(id) && !self.keeps(id) => vec![id],
                Some(warning) if !options.is_flagged => {
                    has_other_support |= warning.lost < warning.supports;
                    warning.list_claims()
                }
                _ => {
                    has_other_support |= !self.is_affected(id);
                    Vec::new()
                }
            };
            for name in claims.into_iter().map(|claim| self.name_retracted(claim)) {
                if !names.contains(&name) {
                    names.push(name);
                }
            }
        }
        if options.is_past_belief && !names.is_empty() {
            return Some(PAST_BELIEF.to_owned());
        }
        let extent = if has_other_support { "in part " } else { "" };
        (!names.is_empty()).then(|| format!("based {extent}on {}", names.join(" and ")))
    }

    fn name_retracted(&self, claim: AnyId) -> String {
        if self.keeps(claim) {
            return claim.to_string();
        }
        let kind = match claim {
            AnyId::EvidenceId(_) => "data",
            AnyId::FindingId(_) => "a finding",
            AnyId::HypothesisId(_) => "a hypothesis",
            _ => "a statement",
        };
        let quote = self.quote(claim).map(|quote| format!(", {quote},"));
        format!("{kind}{} that was later retracted", quote.unwrap_or_default())
    }

    /// Says who supplied the cited evidence. A post-mortem gives roles instead of names. Empty for
    /// customers, who get only the text that was accepted for them.
    pub(super) fn describe_supplies(
        &self,
        ids: &[AnyId],
        is_in_sentence: bool,
        options: CautionOptions,
    ) -> Vec<String> {
        if self.profile == Profile::Customer || options.shows_supplier {
            return Vec::new();
        }
        let anonymous = Names::default();
        let mut groups: Vec<(String, Vec<AnyId>)> = Vec::new();
        for &id in ids.iter().filter(|id| !self.is_listed_upload(**id)) {
            let Some(mut sourcing) = self.state.find_notable_sourcing(id, self.names) else {
                continue;
            };
            // The reference says which person supplied it, so the sentence need not.
            if self.has_numbers() && !sourcing.is_by_agent() && !self.state.predates_editor() {
                continue;
            }
            sourcing.is_direct &= is_in_sentence || self.keeps(id);
            let may_name = !options.lists_retractions && !self.is_retracted(id);
            let text = if self.has_numbers() {
                self.mark_briefly(id, &sourcing).to_owned()
            } else if self.listed.is_some() {
                // A report has one wording for this, which its tags and marks share.
                sourcing.describe(self.state, &anonymous).replace("unverified", "not verified")
            } else {
                sourcing.describe(self.state, if may_name { self.names } else { &anonymous })
            };
            match groups.iter_mut().find(|(known, _)| *known == text) {
                Some((_, members)) => members.push(id),
                None => groups.push((text, vec![id])),
            }
        }
        let describe = |(text, members): (String, Vec<AnyId>)| {
            if members.len() == ids.len() {
                text
            } else if self.listed.is_none() {
                format!("{} {text}", join_ids(members))
            } else {
                format!("in part {text}")
            }
        };
        groups.into_iter().map(describe).collect()
    }

    /// Whether evidence is printed as numbers, whose rows say who supplied it.
    fn has_numbers(&self) -> bool {
        self.listed.into_iter().flatten().any(|id| matches!(id, AnyId::EvidenceId(_)))
    }

    fn mark_briefly(&self, id: AnyId, sourcing: &Sourcing) -> &'static str {
        match id {
            _ if sourcing.is_by_agent() => "from an agent, not verified",
            AnyId::EvidenceId(id) if self.is_typed(id) => "not verified",
            _ => "supplied",
        }
    }

    fn is_typed(&self, id: EvidenceId) -> bool {
        let supplies = self.state.list_supplies(id, self.names);
        supplies.iter().any(|supply| supply.delivery == Delivery::Typed)
    }

    /// Whether a person uploaded the evidence, and its row in the appendix says so. Such a file is
    /// the output of a program, unlike text that was typed or pasted.
    fn is_listed_upload(&self, id: AnyId) -> bool {
        let AnyId::EvidenceId(evidence) = id else { return false };
        let is_upload = |supply: &Supply| {
            supply.evidence == evidence
                && supply.delivery == Delivery::Uploaded
                && supply.supplier != Supplier::Agent
        };
        self.listed.is_some_and(|listed| listed.contains(&id))
            && self.state.list_supplies(evidence, self.names).iter().any(is_upload)
    }
}
