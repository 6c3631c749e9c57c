//! Redacts secrets and personal data from an incident.
//!
//! After a successful redaction the content remains only in backups, the hash chain verifies, and
//! the actor and reason are recorded. A body that could not be deleted is removed by the next
//! sweep.

mod purge;
mod slug;

pub(super) use purge::PurgeStatus;

use super::execute::{check_command_id, too_large, write_conflict};
use super::refusal::refuse;
use super::{Engine, failed, raw_of};
use crate::parsing::scan_body;
use analysis::input::Decoder;
use api::error::ApiError;
use api::records::{RedactForm, RedactionScope};
use ledger::actor::Actor;
use ledger::event::BodyRef;
use ledger::event::{Event, RewrittenEvent};
use ledger::id::{BodyId, CommandId, EvidenceId, LedgerId};
use ledger::may::{Act, may};
use ledger::record::{Envelope, Record, body_sha256, redact, seal};
use ledger::state::State;
use regex::{Captures, Regex};
use std::borrow::Cow;
use std::collections::HashSet;
use std::io::{self, Read};
use std::sync::LazyLock;
use store::Appended;
use store::bundle::read_all;
use store::chunks::read_chunk;

const REDACTION_FAILED: &str = "could not redact";
/// Shorter text would match too many unrelated words.
const MIN_TEXT_CHARS: usize = 4;
const MAX_TEXT_CHARS: usize = 4_000;
const MAX_REASON_CHARS: usize = 2_000;
/// A JSON response can contain a JSON message, which can contain JSON again.
const MAX_ESCAPE_DEPTH: usize = 3;

struct RedactionPlan {
    /// The rewritten events.
    records: Vec<Record>,
    /// Evidence whose entire body is deleted.
    evidence: Vec<(EvidenceId, BodyId)>,
}

impl Engine {
    /// Reports the affected events and evidence without changing them.
    pub(super) async fn preview_redaction(
        &self,
        actor: &Actor,
        ledger: &LedgerId,
        form: &RedactForm,
    ) -> Result<RedactionScope, ApiError> {
        let state = self.state(ledger).await?;
        may(&state, actor, Act::Redact)?;
        check_form(form)?;
        let evidence =
            self.find_affected_evidence(ledger, &state, form, &mut HashSet::new()).await?;
        Ok(summarize(&self.plan_redaction(ledger, evidence, form).await?))
    }

    /// Redacts text from all events, and deletes the bodies that contain it or that the form names.
    pub(super) async fn redact(
        &self,
        actor: &Actor,
        ledger: &LedgerId,
        command_id: &CommandId,
        form: &RedactForm,
    ) -> Result<RedactionScope, ApiError> {
        check_command_id(command_id)?;
        let why = form.why.trim();
        if why.is_empty() || why.chars().count() > MAX_REASON_CHARS {
            return Err(refuse(
                REDACTION_FAILED,
                "the reason is empty or too long",
                "Give the reason in one sentence; it stays on record.",
            ));
        }
        if !form.text.is_empty() && why.contains(&form.text) {
            return Err(refuse(
                REDACTION_FAILED,
                "the reason repeats the text to redact",
                "Describe the kind of content without quoting it.",
            ));
        }
        check_form(form)?;
        let state = self.state(ledger).await?;
        may(&state, actor, Act::Redact)?;
        // Scanning is slow and the lock blocks writers, so scan first and check only new bodies
        // under the lock.
        let mut scanned = HashSet::new();
        let mut evidence = self.find_affected_evidence(ledger, &state, form, &mut scanned).await?;
        let incident = self.load_incident(ledger).await?;
        let mut folded = incident.lock().await;
        may(&folded.state, actor, Act::Redact)?;
        if self.store.find_command(ledger, command_id).await.map_err(failed)?.is_some() {
            drop(folded);
            return self.confirm_purged().await.map(|()| RedactionScope::default());
        }
        evidence.retain(|(_, body)| !is_redacted(&folded.state, body));
        evidence
            .extend(self.find_affected_evidence(ledger, &folded.state, form, &mut scanned).await?);
        let plan = self.plan_redaction(ledger, evidence, form).await?;
        let event = Event::TextRedacted {
            rewritten: plan
                .records
                .iter()
                .map(|record| RewrittenEvent { seq: record.seq, digest: body_sha256(record) })
                .collect(),
            bodies: plan.evidence.iter().map(|(_, body)| body.clone()).collect(),
            why: why.to_owned(),
        };
        let expected = folded.state.seq;
        let envelope = Envelope {
            prev_hash: folded.hash,
            ledger: ledger.clone(),
            seq: expected + 1,
            at: folded.state.at.max(self.clock.now()),
            wall: self.clock.now(),
            actor: actor.id.clone(),
            command: command_id.clone(),
        };
        let record = seal(envelope, &event, crate::ids::nonce().map_err(failed)?)
            .map_err(|error| too_large(&error))?;
        // First, so that a redaction interrupted between the two steps can be repeated.
        self.redact_slug(ledger, &form.text).await?;
        if self
            .store
            .redact(ledger, expected, command_id, &[record], &plan.records)
            .await
            .map_err(failed)?
            != Appended::Written
        {
            return Err(write_conflict().into());
        }
        // The cached state, buffered events and charts still contain the text.
        incident.invalidate(&mut folded);
        self.0.renderer.clear_cache();
        for (evidence, body) in &plan.evidence {
            if let Err(error) = self.bodies.remove(ledger, body).await {
                tracing::error!(%ledger, %evidence, %error, "a body could not be removed; the next start tries again");
            }
        }
        // Clear these after deleting the bodies, or a concurrent request could refill them.
        self.0.leadership.clear();
        self.0.analyses.clear();
        self.0.results.clear();
        self.0.checks.clear();
        self.0.charts.clear();
        self.0.cards.clear();
        self.0.summaries.invalidate(ledger);
        let caught_up = self.catch_up(&incident, &mut folded).await;
        drop(folded);
        self.audit_events(&actor.id, ledger, &[event]).await;
        self.confirm_purged().await.and(caught_up)?;
        Ok(summarize(&plan))
    }

    async fn plan_redaction(
        &self,
        ledger: &LedgerId,
        evidence: Vec<(EvidenceId, BodyId)>,
        form: &RedactForm,
    ) -> Result<RedactionPlan, ApiError> {
        let mut records = Vec::new();
        for record in read_all(self.store.as_ref(), ledger).await.map_err(failed)? {
            let rewritten = redact(&record, &form.text).map_err(|error| {
                refuse(
                    REDACTION_FAILED,
                    error.to_string(),
                    "Enter a longer text that is not an id or the name of a stream or source.",
                )
            })?;
            records.extend(rewritten);
        }
        if records.is_empty() && evidence.is_empty() {
            let why = "no event, query result or file of this incident contains it";
            return Err(refuse(
                REDACTION_FAILED,
                why,
                "Check the spelling: the search is exact, upper and lower case included.",
            ));
        }
        Ok(RedactionPlan { records, evidence })
    }

    /// Finds the named evidence and all whose body contains the text. Skips bodies in `scanned`,
    /// and adds the others to it.
    async fn find_affected_evidence(
        &self,
        ledger: &LedgerId,
        state: &State,
        form: &RedactForm,
        scanned: &mut HashSet<BodyId>,
    ) -> Result<Vec<(EvidenceId, BodyId)>, ApiError> {
        let mut found = Vec::new();
        for (id, evidence) in &state.evidence {
            let Some(raw) = raw_of(evidence).filter(|raw| !is_redacted(state, &raw.body)) else {
                continue;
            };
            if !scanned.insert(raw.body.clone()) {
                continue;
            }
            if form.evidence == Some(*id)
                || !form.text.is_empty() && self.body_contains(ledger, raw, &form.text).await?
            {
                found.push((*id, raw.body.clone()));
            }
        }
        Ok(found)
    }

    /// Searches the stored bytes, and also the decoded text that is shown for a file.
    async fn body_contains(
        &self,
        ledger: &LedgerId,
        raw: &BodyRef,
        text: &str,
    ) -> Result<bool, ApiError> {
        for search in [search_bytes, search_decoded] {
            let text = text.to_owned();
            if scan_body(self.bodies.as_ref(), ledger, raw, move |body| search(body, &text)).await?
            {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

fn search_bytes(mut body: &mut dyn Read, text: &str) -> io::Result<bool> {
    search_chunks(text, || Ok(Some(read_chunk(&mut body)?).filter(|chunk| !chunk.is_empty())))
}

fn search_decoded(body: &mut dyn Read, text: &str) -> io::Result<bool> {
    let mut decoder = Decoder::open(body)?;
    search_chunks(text, || Ok(decoder.read_chunk()?.map(String::into_bytes)))
}

fn search_chunks(
    text: &str,
    mut read: impl FnMut() -> io::Result<Option<Vec<u8>>>,
) -> io::Result<bool> {
    /// More than the size of one byte after all levels of escaping.
    const MAX_ESCAPED_BYTES: usize = 64;
    let mut window = Vec::new();
    while let Some(chunk) = read()? {
        // A match may span two chunks.
        window.drain(..window.len().saturating_sub(MAX_ESCAPED_BYTES * text.len()));
        window.extend(chunk);
        if contains_unescaped(&String::from_utf8_lossy(&window), text) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Searches through up to [`MAX_ESCAPE_DEPTH`] levels of JSON escapes (`\u0026` for `&`). The body
/// is not parsed, because truncated responses and multi-document files are not valid JSON.
fn contains_unescaped(body: &str, text: &str) -> bool {
    #[expect(clippy::unwrap_used, reason = "a fixed pattern, compiled by the tests below")]
    // Match runs of escapes, because a surrogate pair takes two.
    static ESCAPES: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r#"(?:\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))+"#).unwrap());
    let mut body = Cow::Borrowed(body);
    for _ in 0..MAX_ESCAPE_DEPTH {
        if body.contains(text) {
            return true;
        }
        let plain = ESCAPES.replace_all(&body, |found: &Captures<'_>| {
            let escaped = &found[0];
            serde_json::from_str(&format!("\"{escaped}\"")).unwrap_or_else(|_| escaped.to_owned())
        });
        let Cow::Owned(plain) = plain else { return false };
        body = Cow::Owned(plain);
    }
    body.contains(text)
}

fn check_form(form: &RedactForm) -> Result<(), ApiError> {
    let length = form.text.chars().count();
    if form.text.is_empty() && form.evidence.is_none() {
        return Err(refuse(
            REDACTION_FAILED,
            "no text or evidence is specified",
            "Enter the text or the evidence to redact.",
        ));
    }
    if !form.text.is_empty() && !(MIN_TEXT_CHARS..=MAX_TEXT_CHARS).contains(&length) {
        let why = format!(
            "the text has {length} characters; {MIN_TEXT_CHARS} to {MAX_TEXT_CHARS} can be redacted"
        );
        return Err(refuse(REDACTION_FAILED, &why, "Enter the whole secret and nothing else."));
    }
    Ok(())
}

pub fn is_redacted(state: &State, body: &BodyId) -> bool {
    state.redactions.iter().any(|redaction| redaction.bodies.contains(body))
}

fn summarize(plan: &RedactionPlan) -> RedactionScope {
    RedactionScope {
        events: plan.records.iter().map(|record| record.seq).collect(),
        evidence: plan.evidence.iter().map(|(id, _)| *id).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_found_behind_json_escapes() {
        for (body, text) in [
            (r#"{"url":"/login?user=ada\u0026key=hunter2"}"#, "ada&key=hunter2"),
            (r#"{"who":"ada\/lovelace"}"#, "ada/lovelace"),
            (r#"{"name":"J\u00fcrgen M\u00FCller"}"#, "Jürgen Müller"),
            (r#"{"said":"it is \"hunter2\"\n"}"#, "is \"hunter2\""),
            (r#"{"mood":"\ud83d\ude00 ada"}"#, "😀 ada"),
            (r#"{"message":"{\"name\":\"J\\u00fcrgen\"}"}"#, "Jürgen"),
            (r#"{"log":"{\"message\":\"{\\\"name\\\":\\\"J\\\\u00fcrgen\\\"}\"}"}"#, "Jürgen"),
            (r#"{"cut off":"J\u00fcrgen"#, "Jürgen"),
        ] {
            assert!(contains_unescaped(body, text), "{text} in {body}");
        }
    }

    #[test]
    fn a_text_that_is_not_there_is_not_found() {
        assert!(!contains_unescaped(r#"{"broken":"\ud83d\u0026 \x \"}"#, "hunter2"));
    }

    /// Decoding each escape produces another one.
    #[test]
    fn unescaping_stops_at_the_depth_limit() {
        assert!(!contains_unescaped(&format!("\\{}", "u005c".repeat(20_000)), "hunter2"));
    }
}
