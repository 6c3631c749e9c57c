//! Lets first looks share the responses to their scans.
//!
//! Each incident records its own query and keeps its own copy of the response, so that it can be
//! redacted, exported and deleted alone. Servers share only where the original is.

use crate::failed;
use crate::queries::Queries;
use crate::requests::ids;
use evidence::query::{Query, dsl};
use evidence::reading::Remark;
use futures::StreamExt;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::event::BlobRef;
use ledger::model::state::Run;
use ledger::rules::alert::MAX_FIRST_LOOK_SECS;
use serde::{Deserialize, Serialize};
use serde_json::json;
use service_types::error::ApiError;
use sha2::{Digest, Sha256};
use sources::{Answer, QueryRequest};
use std::time::Duration;
use store::coordination::{Retention, ServerId};

/// Covers every first look that was waiting when the response arrived.
const RETENTION: Retention =
    Retention::Expiring(Duration::from_secs(MAX_FIRST_LOOK_SECS.unsigned_abs()));
const REMARK: &str =
    "This is a copy of the response that a first look received for the same request.";

/// Identifies what a scan sends, without revealing it.
pub(super) struct ScanKey(String);

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Original {
    ledger: LedgerId,
    evidence: EvidenceId,
}

impl ScanKey {
    /// `None` unless the request is a first look's scan, or a part of one.
    pub fn of(request: &QueryRequest) -> Option<Self> {
        if request.who.0 != ids::SYSTEM {
            return None;
        }
        let Query { ask: spec, window } = &request.query;
        let sent = match spec.exploration() {
            // The explorer's annotation is not sent, so patterns and fields share their samples.
            Some(_) => json!(dsl::build_search(spec, *window).ok()?),
            None if spec.statement().is_some() => json!(request.query),
            None => return None,
        };
        let digest = Sha256::digest(json!([request.source, sent]).to_string());
        Some(Self(format!("shared-scan/{}", hex::encode(digest))))
    }
}

impl Queries {
    /// Lets other first looks reuse the result of a query, once it is recorded.
    pub(super) async fn share_answer(
        &self,
        key: &ScanKey,
        ledger: &LedgerId,
        evidence: EvidenceId,
    ) {
        let original = Original { ledger: ledger.clone(), evidence };
        let set = |value: &mut Option<Original>, _: &[ServerId]| *value = Some(original.clone());
        if let Err(error) = self.coordination.update(&key.0, RETENTION, set).await {
            tracing::debug!(%error, "could not share the result of a scan");
        }
    }

    /// Copies a recent result into `ledger`. `None` if the source has to be asked.
    pub(super) async fn reuse_answer(&self, key: &ScanKey, ledger: &LedgerId) -> Option<Answer> {
        let original = self.coordination.get::<Option<Original>>(&key.0).await.ok()??;
        let state = self.incidents.state(&original.ledger).await.ok()?;
        // A redaction may have changed the summary.
        if !state.redactions.is_empty() {
            return None;
        }
        let answered = state.find_run(original.evidence).and_then(Run::answer)?;
        let raw = self.copy_blob(&original.ledger, answered.raw.as_ref()?, ledger).await.ok()?;
        let mut summary = answered.summary.clone();
        summary.remarks.push(Remark::info(REMARK));
        Some(Answer {
            summary,
            raw: Some(raw),
            executed_at: answered.executed_at,
            took_us: answered.took_us,
            status: answered.status,
            source_build: answered.source_build.clone(),
            replayed: answered.replayed.clone(),
        })
    }

    async fn copy_blob(
        &self,
        from: &LedgerId,
        raw: &BlobRef,
        to: &LedgerId,
    ) -> Result<BlobRef, ApiError> {
        let mut chunks = self.bodies.stream(from, &raw.body).await.map_err(failed)?;
        let size_bytes = usize::try_from(raw.size_bytes).unwrap_or(usize::MAX);
        let writer = self.bodies.begin_sized(to, &raw.media_type, size_bytes).await;
        let mut writer = writer.map_err(failed)?;
        while let Some(chunk) = chunks.next().await {
            writer.write(&chunk.map_err(failed)?).await.map_err(failed)?;
        }
        Ok(writer.finish(raw.cut).await.map_err(failed)?.0)
    }
}
