//! Previews of the items cited in a text.

use crate::context::{describe_result, evidence_title, stream_link};
use crate::hypothesis_standing::describe_standing;
use crate::parts::{ResultDisplay, ResultKind, StreamLink, count};
use evidence::time::Micros;
use ledger::id::{AnyId, StreamKey};
use ledger::model::event::Material;
use ledger::model::search::{contains_all, split_terms};
use ledger::model::state::{EvidenceKind, Finding, Paragraph, State, Version};
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::{HypothesisState, score_of, state_of};
use ledger::text::one_line;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The preview shown for a cited ID.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chip {
    pub id: AnyId,
    /// A label such as `query run`, `finding` or `question`.
    pub kind: String,
    pub stream: Option<StreamLink>,
    pub at: Micros,
    /// One line of plain text, at most 160 characters.
    pub text: String,
    /// The result, if the item is evidence.
    pub shown: Option<ResultDisplay>,
    /// The item's status.
    pub standing: ItemStatus,
    /// Number of items that cite this one.
    pub cited_by: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ItemStatus {
    /// Active, with nothing to flag.
    Stands,
    /// Retracted.
    Fallen,
    /// A hypothesis that was refuted but not retracted.
    Refuted,
    /// Depends on a retracted claim.
    CitesFallen,
    Amended,
    /// An unfinished run, action or follow-up, an unanswered question, an unscored prediction or an
    /// unexplained contradiction.
    Pending,
}

/// Previews of every item that a view refers to.
pub type Chips = BTreeMap<AnyId, Chip>;

/// The longest line a chip shows, in characters.
const MAX_LINE_CHARS: usize = 160;

pub fn chip(state: &State, id: AnyId) -> Option<Chip> {
    chip_of(state, &RetractionImpact::of(state), id)
}

/// The whole text of an item's chip, as `quote` returns it.
pub fn quote_item(state: &State, id: AnyId, quote: fn(&str) -> String) -> Option<String> {
    Some(build_chip(state, &RetractionImpact::of(state), id, quote)?.text)
}

impl Chip {
    /// The `kind` for a screen. Only the API keeps the older names of some kinds, and the state
    /// that the `kind` of a hypothesis includes.
    pub fn name_kind(&self) -> &str {
        match self.id {
            AnyId::HypothesisId(_) => "hypothesis",
            AnyId::PredictionId(_) => "test",
            AnyId::ParagraphId(_) => "note",
            _ => &self.kind,
        }
    }
}

/// Previews every item of an incident.
pub fn list_chips(state: &State) -> Vec<Chip> {
    let impact = RetractionImpact::of(state);
    list_ids(state).into_iter().filter_map(|id| chip_of(state, &impact, id)).collect()
}

/// Finds the items whose ID or text contains every term of `query`: an exact ID first, then the
/// newest. `kinds` lists the ID letters to include, or is empty for all. Supporting queries that
/// nothing cites are found only by their ID.
pub fn find_items(state: &State, kinds: &str, query: &str, limit: usize) -> Vec<Chip> {
    let terms = split_terms(query);
    let impact = RetractionImpact::of(state);
    let exact = query.trim().to_uppercase().parse::<AnyId>().ok();
    let is_uncited_probe = |id: &AnyId| {
        matches!(id, AnyId::EvidenceId(run) if state.find_link(*run).is_some())
            && !state.cited_by.contains_key(id)
    };
    let mut items: Vec<Chip> = list_ids(state)
        .into_iter()
        .filter(|id| Some(*id) == exact || !is_uncited_probe(id))
        .filter(|id| kinds.is_empty() || kinds.contains(id.letter()))
        .filter_map(|id| chip_of(state, &impact, id))
        .map(|item| match state.title(item.id) {
            Some(title) => Chip { text: format!("{title}: {}", item.text), ..item },
            None => item,
        })
        .filter(|item| contains_all(&format!("{} {}", item.id, item.text), &terms))
        .collect();
    items.sort_unstable_by_key(|item| Reverse((Some(item.id) == exact, item.at, item.id)));
    items.truncate(limit);
    items
}

/// A chip whose `kind` is worded for a screen. That of a hypothesis includes its state.
pub fn preview_item(state: &State, id: AnyId) -> Option<Chip> {
    let mut item = chip(state, id)?;
    item.kind = match take_standing(state, &mut item) {
        Some(standing) => format!("{} · {standing}", item.name_kind()),
        None => item.name_kind().to_owned(),
    };
    Some(item)
}

/// The [state](describe_standing) of a hypothesis, and `None` for another item. It clears a status of
/// the chip that would repeat those words.
pub fn take_standing(state: &State, item: &mut Chip) -> Option<String> {
    let AnyId::HypothesisId(id) = item.id else { return None };
    if item.standing != ItemStatus::CitesFallen {
        item.standing = ItemStatus::Stands;
    }
    Some(describe_standing(state, id))
}

fn list_ids(state: &State) -> Vec<AnyId> {
    let mut ids = Vec::new();
    ids.extend(state.evidence.keys().copied().map(AnyId::from));
    ids.extend(state.findings.keys().copied().map(AnyId::from));
    ids.extend(state.hypotheses.keys().copied().map(AnyId::from));
    ids.extend(state.questions.keys().copied().map(AnyId::from));
    ids.extend(state.retractions.keys().copied().map(AnyId::from));
    ids.extend(state.paragraphs.keys().copied().map(AnyId::from));
    ids.extend(state.actions.keys().copied().map(AnyId::from));
    ids.extend(state.predictions.keys().copied().map(AnyId::from));
    ids.extend(state.contradictions.keys().copied().map(AnyId::from));
    ids.extend(state.follow_ups.keys().copied().map(AnyId::from));
    ids.extend(state.moments.keys().copied().map(AnyId::from));
    ids
}

pub fn chip_of(state: &State, impact: &RetractionImpact, id: AnyId) -> Option<Chip> {
    build_chip(state, impact, id, |text| one_line(text, MAX_LINE_CHARS))
}

fn build_chip(
    state: &State,
    impact: &RetractionImpact,
    id: AnyId,
    quote: fn(&str) -> String,
) -> Option<Chip> {
    let base_status = item_status(state, impact, id);
    let build = |kind: &str, stream: Option<&StreamKey>, at, text: &str, status| Chip {
        id,
        kind: kind.to_owned(),
        stream: stream.map(|key| stream_link(state, key)),
        at,
        text: quote(text),
        shown: None,
        standing: status,
        cited_by: state.cited_by.get(&id).map_or(0, |citing| count(citing.len())),
    };
    Some(match id {
        AnyId::EvidenceId(id) => {
            let record = state.evidence.get(&id)?;
            let (kind, title) = (evidence_kind(&record.what), evidence_title(record));
            let display = describe_result(state, record);
            let status =
                if display.sign == ResultKind::Pending { ItemStatus::Pending } else { base_status };
            let chip = build(kind, Some(&record.stream), record.recorded.at, &title, status);
            Chip { shown: Some(display), ..chip }
        }
        AnyId::FindingId(id) => {
            let finding = state.findings.get(&id)?;
            let status = finding_status(finding, base_status);
            build("finding", Some(&finding.stream), finding.recorded.at, &finding.text, status)
        }
        AnyId::HypothesisId(id) => {
            let hypothesis = state.hypotheses.get(&id)?;
            let hypothesis_state = state_of(state, hypothesis);
            let status = if hypothesis_state == HypothesisState::Refuted {
                ItemStatus::Refuted
            } else {
                base_status
            };
            build(
                state_label(hypothesis_state),
                None,
                hypothesis.noted.at,
                &hypothesis.text,
                status,
            )
        }
        AnyId::QuestionId(id) => {
            let question = state.questions.get(&id)?;
            let open = state.is_open(question);
            let status = if open { ItemStatus::Pending } else { ItemStatus::Stands };
            build("question", Some(&question.stream), question.asked.at, &question.text, status)
        }
        AnyId::RetractionId(id) => {
            let retraction = state.retractions.get(&id)?;
            build("retraction", None, retraction.stamp.at, &retraction.why, ItemStatus::Stands)
        }
        AnyId::ParagraphId(id) => {
            let paragraph = state.paragraphs.get(&id)?;
            let text = newest_head(paragraph).map_or("", |version| version.text.as_str());
            build("paragraph", None, paragraph.written.at, text, base_status)
        }
        AnyId::ActionId(id) => {
            let action = state.actions.get(&id)?;
            let open = action.done.is_none()
                && action.decided.as_ref().is_none_or(|(_, approved, _)| *approved);
            let status = pending_status(open, base_status);
            build("action", None, action.proposed.at, &action.text, status)
        }
        AnyId::PredictionId(id) => {
            let prediction = state.predictions.get(&id)?;
            let status = if score_of(state, prediction).is_none() {
                ItemStatus::Pending
            } else {
                ItemStatus::Stands
            };
            build(
                "prediction",
                Some(&prediction.stream),
                prediction.sealed.at,
                &prediction.text,
                status,
            )
        }
        AnyId::ContradictionId(id) => {
            let contradiction = state.contradictions.get(&id)?;
            let status = pending_status(contradiction.explained.is_none(), base_status);
            build("contradiction", None, contradiction.noted.at, &contradiction.text, status)
        }
        AnyId::FollowUpId(id) => {
            let follow_up = state.follow_ups.get(&id)?;
            let status = match follow_up.closed {
                None => pending_status(true, base_status),
                Some(_) => ItemStatus::Stands,
            };
            build("follow-up", None, follow_up.recorded.at, &follow_up.text, status)
        }
        AnyId::MomentId(id) => {
            let entry = state.moments.get(&id)?;
            build(
                "timeline entry",
                entry.stream.as_ref(),
                entry.recorded.at,
                &entry.text,
                base_status,
            )
        }
    })
}

/// Whether the item is retracted, depends on a retracted claim, or neither.
pub(super) fn item_status(state: &State, impact: &RetractionImpact, id: AnyId) -> ItemStatus {
    if state.is_retracted(id) {
        ItemStatus::Fallen
    } else if impact.for_item(id).is_some() {
        ItemStatus::CitesFallen
    } else {
        ItemStatus::Stands
    }
}

/// A retraction takes precedence, because it matters most while the item can still be acted on.
fn pending_status(is_pending: bool, otherwise: ItemStatus) -> ItemStatus {
    if is_pending && otherwise == ItemStatus::Stands { ItemStatus::Pending } else { otherwise }
}

/// Any other status takes precedence over `Amended`.
pub(super) fn finding_status(finding: &Finding, otherwise: ItemStatus) -> ItemStatus {
    if otherwise == ItemStatus::Stands && !finding.amended.is_empty() {
        ItemStatus::Amended
    } else {
        otherwise
    }
}

fn state_label(state: HypothesisState) -> &'static str {
    match state {
        HypothesisState::Hunch => "hunch",
        HypothesisState::Untested => "hypothesis, untested",
        HypothesisState::Surviving(_) => "hypothesis, surviving",
        HypothesisState::Inconclusive => "hypothesis, inconclusive",
        HypothesisState::Contradicted => "hypothesis, contradicted",
        HypothesisState::Demoted => "hypothesis, demoted to a trigger",
        HypothesisState::Refuted => "hypothesis, refuted",
        HypothesisState::Retracted => "hypothesis, retracted",
    }
}

/// The version to display: the newest one that no edit is based on.
pub fn newest_head(paragraph: &Paragraph) -> Option<&Version> {
    paragraph.versions.iter().rev().find(|version| paragraph.heads.contains(&version.stamp.seq))
}

fn evidence_kind(what: &EvidenceKind) -> &'static str {
    match what {
        EvidenceKind::Run(run) if run.query.ask.is_calculation() => "calculation",
        EvidenceKind::Run(_) => "query run",
        EvidenceKind::Material { material, .. } => match material {
            Material::File { .. } => "file",
            Material::Paste => "pasted text",
            Material::Link { .. } => "link",
            Material::Code { .. } => "code",
            Material::Statement { .. } => "statement",
            Material::Picture { .. } => "image",
        },
    }
}
