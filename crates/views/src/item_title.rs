//! Names an item in words, so that a reader need not look up its ID.

use crate::chip::newest_head;
use ledger::id::AnyId;
use ledger::model::state::State;
use ledger::rules::evidence_title::title_evidence;
use ledger::rules::stale::{StaleSummary, check_live_summary};
use ledger::rules::titles::short_title;
use ledger::text::{headline, skip_cited_lines};

/// A quoted title shares one line with the words around it, such as `Rules out`.
const MAX_QUOTED_CHARS: usize = 60;

/// The title of an item, or else the start of its text, as plain text. A text that was shortened ends
/// in an ellipsis. Returns `None` if the incident has no such item.
pub fn item_title(state: &State, id: impl Into<AnyId>) -> Option<String> {
    let id = id.into();
    let text: &str = match id {
        AnyId::EvidenceId(id) => return Some(title_evidence(state, state.evidence.get(&id)?)),
        AnyId::FindingId(id) => skip_cited_lines(&state.findings.get(&id)?.text),
        AnyId::HypothesisId(id) => &state.hypotheses.get(&id)?.text,
        AnyId::QuestionId(id) => &state.questions.get(&id)?.text,
        AnyId::RetractionId(id) => &state.retractions.get(&id)?.why,
        AnyId::ParagraphId(id) => &newest_head(state.paragraphs.get(&id)?)?.text,
        AnyId::ActionId(id) => &state.actions.get(&id)?.text,
        AnyId::PredictionId(id) => &state.predictions.get(&id)?.text,
        AnyId::ContradictionId(id) => &state.contradictions.get(&id)?.text,
        AnyId::FollowUpId(id) => &state.follow_ups.get(&id)?.text,
        AnyId::MomentId(id) => &state.moments.get(&id)?.text,
    };
    Some(short_title(state, id, text))
}

/// The [`item_title`] in quotation marks, for use inside a sentence of plain text. An item without
/// words is named by its ID.
pub fn quote_title(state: &State, id: impl Into<AnyId>) -> String {
    let id = id.into();
    let Some(title) = item_title(state, id).filter(|title| !title.is_empty()) else {
        return id.to_string();
    };
    // A typed title is short already, and that of evidence may be a query, which is not Markdown.
    let is_verbatim = state.title(id).is_some() || matches!(id, AnyId::EvidenceId(_));
    let title = if is_verbatim { title } else { headline(&title, MAX_QUOTED_CHARS) };
    format!("“{}”", title.trim_end_matches('.'))
}

/// Replaces each ID in a sentence by its [`quote_title`], except the citations in parentheses. The
/// sentence must be one of Inquest's own, because a person's words are never changed.
pub fn name_items(state: &State, sentence: &str) -> String {
    let name = |word: &str| {
        let bare = word.trim_end_matches(['.', ',', ':', ';']);
        match bare.parse::<AnyId>() {
            Ok(id) => word.replacen(bare, &quote_title(state, id), 1),
            Err(_) => word.to_owned(),
        }
    };
    sentence.split(' ').map(name).collect::<Vec<_>>().join(" ")
}

/// The warnings of [`check_live_summary`] for a screen. Agents get them with IDs.
pub fn describe_stale_summary(state: &State) -> StaleSummary {
    let stale = check_live_summary(state);
    let name = |warning: Option<String>| Some(name_items(state, &warning?));
    StaleSummary {
        impact: name(stale.impact),
        status: name(stale.status),
        next_step: name(stale.next_step),
    }
}
