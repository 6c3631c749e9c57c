//! Reads the answer to a question or a test from its form.

use super::request::{invalid, parse_any_ids, pick_or_cite};
use ledger::id::{AnyId, EvidenceId, QuestionId, Slug};
use ledger::rules::underlying_evidence;
use ledger::text::{abridge, citations};
use service_types::error::ApiError;

/// About three lines. The answer cites the finding, which has the rest.
const MAX_QUOTED_CHARS: usize = 300;

pub(super) struct Answer {
    pub evidence: Vec<EvidenceId>,
    pub text: String,
}

impl Answer {
    /// A finding among the `picked` IDs gives its evidence, and also its words if `text` is blank.
    pub(super) async fn read(
        slug: &Slug,
        question: QuestionId,
        picked: String,
        mut text: String,
    ) -> Result<Self, ApiError> {
        let state = super::load_snapshot(slug, None).await?.state;
        let mut evidence = Vec::new();
        for id in parse_any_ids(&pick_or_cite(picked, &text))? {
            match id {
                AnyId::EvidenceId(id) => evidence.push(id),
                AnyId::FindingId(finding) if state.has(id) && !state.is_retracted(id) => {
                    evidence.extend(underlying_evidence(&state, finding, None));
                    if let Some(found) =
                        state.findings.get(&finding).filter(|_| text.trim().is_empty())
                    {
                        text = abridge(&found.text, MAX_QUOTED_CHARS);
                    }
                    if !citations(&text).contains(&(id, None)) {
                        text = format!("{} ({id})", text.trim_end());
                    }
                }
                _ => {
                    let why = format!("{id} is neither evidence nor a current finding");
                    return Err(invalid(&format!("answer {question}"), &why));
                }
            }
        }
        Ok(Self { evidence, text })
    }
}
