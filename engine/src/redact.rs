//! Taking something out of the record: a secret, personal data.
//!
//! Invariant: when this succeeds, the bytes are in no file of this server but in backups, the chain verifies, and who did it and why is
//! on record. A body that could not be removed at once goes with the next sweep.

mod purge;
mod slug;

pub(super) use purge::PurgeStatus;

use super::execute::{check_command_id, crowded, too_large};
use super::{Engine, failed, raw_of};
use api::error::ApiError;
use api::records::{RedactForm, Redacted};
use ledger::actor::Actor;
use ledger::event::{Event, Rewritten};
use ledger::id::{BodyId, CommandId, EvidenceId, LedgerId};
use ledger::may::{Act, may};
use ledger::record::{Envelope, Record, body_sha256, redact, seal};
use ledger::refusal::{Refusal, RefusalKind};
use ledger::state::State;
use regex::{Captures, Regex};
use std::borrow::Cow;
use std::collections::HashSet;
use std::sync::LazyLock;
use store::Appended;
use store::bundle::read_all;

/// The shortest text that can be taken out: a shorter one stands in too many words.
const SHORTEST: usize = 4;
/// The longest, in characters.
const LONGEST: usize = 4_000;
/// The longest reason, in characters.
const REASON: usize = 2_000;
/// How often a text may be escaped: an answer is JSON, a message in it may be JSON, and so may a text in that.
const ESCAPED: usize = 3;

/// What goes.
struct Taking {
    /// Events as they will read.
    records: Vec<Record>,
    /// Evidence whose bytes go as a whole.
    evidence: Vec<(EvidenceId, BodyId)>,
}

impl Engine {
    /// What a redaction would take out. Writes nothing.
    pub(super) async fn redaction_of(&self, actor: &Actor, ledger: &LedgerId, form: &RedactForm) -> Result<Redacted, ApiError> {
        let state = self.state(ledger).await?;
        may(&state, actor, Act::Redact)?;
        check_form(form)?;
        let evidence = self.holders(ledger, &state, form, &mut HashSet::new()).await?;
        Ok(told(&self.taking(ledger, evidence, form).await?))
    }

    /// Takes a text out of every event and answer of an incident, and the answer or file of a named piece of evidence.
    pub(super) async fn redact(
        &self,
        actor: &Actor,
        ledger: &LedgerId,
        command_id: &CommandId,
        form: &RedactForm,
    ) -> Result<Redacted, ApiError> {
        check_command_id(command_id)?;
        let why = form.why.trim();
        if why.is_empty() || why.chars().count() > REASON {
            return Err(invalid("the reason is empty or too long", "Give the reason in one sentence; it stays on record.").into());
        }
        if !form.text.is_empty() && why.contains(&form.text) {
            return Err(
                invalid("the reason repeats what is to be taken out", "Say what kind of thing it is, without the text itself.").into()
            );
        }
        check_form(form)?;
        let state = self.state(ledger).await?;
        may(&state, actor, Act::Redact)?;
        // Reading every answer takes a while, and nobody can write while the room is locked: then only what came since is read.
        let mut read = HashSet::new();
        let mut evidence = self.holders(ledger, &state, form, &mut read).await?;
        let room = self.room(ledger).await?;
        let mut folded = room.lock().await;
        may(&folded.state, actor, Act::Redact)?;
        if self.store.find_command(ledger, command_id).await.map_err(failed)?.is_some() {
            drop(folded);
            return self.confirm_purged().await.map(|()| Redacted::default());
        }
        evidence.retain(|(_, body)| !is_gone(&folded.state, body));
        evidence.extend(self.holders(ledger, &folded.state, form, &mut read).await?);
        let taking = self.taking(ledger, evidence, form).await?;
        let event = Event::TextRedacted {
            rewritten: taking.records.iter().map(|record| Rewritten { seq: record.seq, digest: body_sha256(record) }).collect(),
            bodies: taking.evidence.iter().map(|(_, body)| body.clone()).collect(),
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
        let record = seal(envelope, &event, crate::ids::nonce().map_err(failed)?).map_err(|error| too_large(&error))?;
        // First, so that a redaction interrupted between the two steps can be repeated.
        self.redact_slug(ledger, &form.text).await?;
        if self.store.redact(ledger, expected, command_id, &[record], &taking.records).await.map_err(failed)? != Appended::Written {
            return Err(crowded().into());
        }
        // What is in memory still holds it: the fold, and the tail that live readers share.
        room.forget(&mut folded);
        self.0.drawings.forget();
        for (evidence, body) in &taking.evidence {
            if let Err(error) = self.bodies.remove(ledger, body).await {
                tracing::error!(%ledger, %evidence, %error, "a body could not be removed; the next start tries again");
            }
        }
        // After the bodies: until they were gone, one could be read into a view again.
        self.0.leadership.forget();
        self.0.results.clear();
        self.0.charts.clear();
        self.0.summaries.invalidate(ledger);
        let caught_up = self.catch_up(&room, &mut folded).await;
        drop(folded);
        self.confirm_purged().await.and(caught_up)?;
        Ok(told(&taking))
    }

    async fn taking(&self, ledger: &LedgerId, evidence: Vec<(EvidenceId, BodyId)>, form: &RedactForm) -> Result<Taking, ApiError> {
        let mut records = Vec::new();
        for record in read_all(self.store.as_ref(), ledger).await.map_err(failed)? {
            let rewritten = redact(&record, &form.text)
                .map_err(|unfit| invalid(&unfit.to_string(), "Enter a longer text that is not an id or the name of a stream or source."))?;
            records.extend(rewritten);
        }
        if records.is_empty() && evidence.is_empty() {
            let why = "no event, answer or file of this incident holds it";
            return Err(invalid(why, "Check the spelling: the search is exact, upper and lower case included.").into());
        }
        Ok(Taking { records, evidence })
    }

    /// The named evidence and all whose bytes hold the text. Bodies in `read` are passed over; those that are read now join them.
    async fn holders(
        &self,
        ledger: &LedgerId,
        state: &State,
        form: &RedactForm,
        read: &mut HashSet<BodyId>,
    ) -> Result<Vec<(EvidenceId, BodyId)>, ApiError> {
        let mut found = Vec::new();
        for (id, evidence) in &state.evidence {
            let Some(raw) = raw_of(evidence).filter(|raw| !is_gone(state, &raw.body)) else { continue };
            if !read.insert(raw.body.clone()) {
                continue;
            }
            if form.evidence == Some(*id) || !form.text.is_empty() && self.holds(ledger, &raw.body, &form.text).await? {
                found.push((*id, raw.body.clone()));
            }
        }
        Ok(found)
    }

    async fn holds(&self, ledger: &LedgerId, body: &BodyId, text: &str) -> Result<bool, ApiError> {
        let bytes = self.bodies.read(ledger, body).await.map_err(failed)?;
        let text = text.to_owned();
        tokio::task::spawn_blocking(move || stands_in(&String::from_utf8_lossy(&bytes), &text)).await.map_err(failed)
    }
}

/// Whether a text stands in a body, as it is or behind JSON escapes (`\u0026` for `&`), which may be escaped themselves, [`ESCAPED`] times in
/// all. Read without a JSON parser: an answer that was cut off, or many documents in one file, are no valid JSON.
fn stands_in(body: &str, text: &str) -> bool {
    #[expect(clippy::unwrap_used, reason = "a fixed pattern, compiled by the tests below")]
    // Whole rows of escapes, since one character may take two.
    static ESCAPES: LazyLock<Regex> = LazyLock::new(|| Regex::new(r#"(?:\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))+"#).unwrap());
    let mut body = Cow::Borrowed(body);
    for _ in 0..ESCAPED {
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

fn check_form(form: &RedactForm) -> Result<(), Refusal> {
    let length = form.text.chars().count();
    if form.text.is_empty() && form.evidence.is_none() {
        return Err(invalid("nothing is named", "Enter the text to take out, or the evidence whose answer to take out."));
    }
    if !form.text.is_empty() && !(SHORTEST..=LONGEST).contains(&length) {
        let why = format!("the text has {length} characters; {SHORTEST} to {LONGEST} can be taken out");
        return Err(invalid(&why, "Enter the whole secret and nothing else."));
    }
    Ok(())
}

/// Whether a body was taken out of an incident.
pub fn is_gone(state: &State, body: &BodyId) -> bool {
    state.redactions.iter().any(|redaction| redaction.bodies.contains(body))
}

fn told(taking: &Taking) -> Redacted {
    Redacted {
        events: taking.records.iter().map(|record| record.seq).collect(),
        evidence: taking.evidence.iter().map(|(id, _)| *id).collect(),
    }
}

fn invalid(why: &str, todo: &str) -> Refusal {
    Refusal::new(RefusalKind::Invalid, "taking something out of the record", why, todo)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_found_however_json_writes_it() {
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
            assert!(stands_in(body, text), "{text} in {body}");
        }
    }

    #[test]
    fn a_text_that_is_not_there_is_not_found() {
        assert!(!stands_in(r#"{"broken":"\ud83d\u0026 \x \"}"#, "hunter2"));
    }

    /// Each escape makes another one of what follows it.
    #[test]
    fn a_body_of_escaped_escapes_is_read_a_few_times_only() {
        assert!(!stands_in(&format!("\\{}", "u005c".repeat(20_000)), "hunter2"));
    }
}
