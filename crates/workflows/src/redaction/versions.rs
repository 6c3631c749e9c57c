//! Rewrites the stored content of published versions, and keeps everything else as it was approved.
//!
//! A report holds text in forms that a search for the secret would miss: with an alias, as a title, or
//! as a timeline entry that was copied from a redacted file. So the report is built from the events
//! before and after the redaction, and whatever it loses there is removed from the stored one too.
//!
//! For example, "ann@acme.example" is redacted, and an alias printed it as "ann@Client.example". The
//! rebuilt sentence now has `[redacted]` there, and replaces the stored one. If the stored version words
//! that sentence differently, only the words that the rebuilt report has lost are replaced.

use super::derived::Reach;
use super::{RedactionPlan, Redactor};
use crate::exports::versions::{AnsweredRequest, VersionContent, find_content};
use crate::following::kafka::find_final_leadership;
use core_services::failed;
use ledger::claim::label_time;
use ledger::id::{AnyId, BlobId, LedgerId};
use ledger::model::actor::Names;
use ledger::model::publication::StoredVersion;
use ledger::model::redacted::REDACTED;
use ledger::model::state::{Published, State};
use ledger::replay::apply::fold;
use ledger::rules::evidence_title::title_evidence;
use ledger_format::redaction::Secret;
use ledger_format::{Record, decode};
use report::model::{Content, Tag, TagTone};
use report::published::{build_version, list_appendices};
use report::{Block, NumberPoints};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use service_types::error::ApiError;
use std::collections::{HashMap, HashSet};
use store::bundle::read_all;
use views::proof::{Proof, ProofContent, ProofRequest};

/// The fields of a report or a proof whose strings are IDs, names of variants or a chart's markup.
const STRUCTURE: [&str; 16] = [
    "content",
    "effect",
    "evidence",
    "finding",
    "generated",
    "html",
    "id",
    "key_chart",
    "kind",
    "marks",
    "of",
    "placement",
    "profile",
    "retracted",
    "svg",
    "tone",
];

#[derive(Default)]
pub(super) struct RewrittenVersions {
    pub deleted: Vec<BlobId>,
    pub copies: Vec<StoredVersion>,
}

impl Redactor {
    /// Stores a redacted copy of each version that the plan changes.
    pub(super) async fn rewrite_versions(
        &self,
        ledger: &LedgerId,
        state: &State,
        plan: &RedactionPlan,
        secret: &Secret,
    ) -> Result<RewrittenVersions, ApiError> {
        let mut rewritten = RewrittenVersions::default();
        if state.published.is_empty() {
            return Ok(rewritten);
        }
        let records = read_all(self.store.as_ref(), ledger).await.map_err(failed)?;
        let names = self.access.load_incident_names(ledger, state).await?;
        for version in &state.published {
            let Some(mut stored) = find_content(state, version) else { continue };
            let eraser = Eraser::new(version, &records, &names, plan, secret);
            match self.rewrite_version(ledger, &mut stored, &eraser).await {
                Ok(None) => {}
                Ok(Some(replaced)) => {
                    rewritten.deleted.push(replaced);
                    rewritten.copies.push(stored);
                }
                Err(error) if error == ApiError::unavailable() => return Err(error),
                // Neither a full disk nor a damaged blob may keep a secret from being removed.
                Err(_) => rewritten.deleted.push(stored.blob.body),
            }
        }
        Ok(rewritten)
    }

    /// Returns the blob that was replaced, or `None` if the content does not change.
    async fn rewrite_version(
        &self,
        ledger: &LedgerId,
        stored: &mut StoredVersion,
        eraser: &Eraser<'_>,
    ) -> Result<Option<BlobId>, ApiError> {
        let mut content = self.reports.read_version(ledger, stored).await?;
        let original = json!(content);
        eraser.erase(&mut content).map_err(failed)?;
        if json!(content) == original {
            return Ok(None);
        }
        let blob = self.reports.write_version(ledger, &content).await?;
        Ok(Some(std::mem::replace(&mut stored.blob, blob).body))
    }
}

/// What a redaction removes from one version.
struct Eraser<'a> {
    secret: &'a Secret,
    reach: &'a Reach,
    /// The state that the version was published from, after the redaction.
    state: State,
    /// What each string of the rebuilt report becomes.
    replacements: HashMap<String, String>,
    /// In lower case.
    lost_words: HashSet<String>,
    /// The words with which a chart marked the entries and actions that the redaction changes.
    lost_labels: Vec<String>,
}

impl<'a> Eraser<'a> {
    fn new(
        version: &Published,
        records: &[Record],
        names: &Names,
        plan: &'a RedactionPlan,
        secret: &'a Secret,
    ) -> Self {
        let changed: HashMap<u64, &Record> =
            plan.records.iter().map(|record| (record.seq, record)).collect();
        let included = || records.iter().take_while(|record| record.seq <= version.upto);
        let redacted = included().map(|record| changed.get(&record.seq).copied().unwrap_or(record));
        let state = fold(redacted.map(decode));
        let rebuild = |state: &State| {
            let appendices = list_appendices(state);
            json!(build_version(state, names, version, &appendices, &NumberPoints::default()))
        };
        let original = fold(included().map(decode));
        let before = rebuild(&original);
        let after = rebuild(&state);
        let mut replacements = HashMap::new();
        pair_strings(&before, &after, &mut replacements);
        let lost_words = &list_words(before) - &list_words(after);
        let lost_labels = list_lost_labels(&original, &state);
        Self { secret, reach: &plan.reach, state, replacements, lost_words, lost_labels }
    }

    fn erase(&self, content: &mut VersionContent) -> serde_json::Result<()> {
        let VersionContent { report, proofs } = content;
        edit_texts(report, &|text| self.erase_text(text))?;
        for section in &mut report.sections {
            // Markup cannot be edited like text, so a drawing is replaced whole or left out.
            section.content.retain_mut(|content| {
                let Content::Block(Block::Drawing { svg, .. }) = content else { return true };
                let Some(redrawn) = self.replacements.get(svg.as_str()) else {
                    return self.erase_text(svg) == *svg;
                };
                svg.clone_from(redrawn);
                true
            });
        }
        for reference in &mut report.references {
            if self.reach.deleted.contains(&reference.evidence)
                && let Some(record) = self.state.evidence.get(&reference.evidence)
            {
                // The title may have come from the response, as a commit's subject does.
                reference.title = title_evidence(&self.state, record);
                let tag = Tag::new("Redacted", TagTone::Neutral);
                reference.tags.retain(|other| other.text != tag.text);
                reference.tags.push(tag);
            }
        }
        for AnsweredRequest { request, proof } in proofs {
            edit_texts(request, &|text| self.erase_text(text))?;
            self.erase_proof(request, proof)?;
        }
        Ok(())
    }

    fn erase_proof(&self, request: &ProofRequest, proof: &mut Proof) -> serde_json::Result<()> {
        for part in &mut proof.further {
            self.erase_proof(request, part)?;
        }
        if self.shows_redacted(request, proof) {
            "Removed by a redaction".clone_into(&mut proof.title);
            proof.detail.clear();
            proof.sentence.clear();
            proof.content = ProofContent::Outcome;
            return Ok(());
        }
        let title = self.erase_text(&proof.title);
        let detail = self.replace_secret(&proof.detail);
        // A chart's file has its caption drawn in.
        if let ProofContent::Chart(chart) = &mut proof.content
            && (title != proof.title
                || detail != proof.detail
                || self.secret.occurs_in(&proof.origin))
        {
            chart.svg.clear();
        }
        proof.title = title;
        proof.sentence = self.erase_text(&proof.sentence);
        // The rest of the proof comes from evidence that is kept, so only the secret itself is
        // replaced there.
        edit_texts(proof, &|text| self.replace_secret(text))
    }

    fn shows_redacted(&self, request: &ProofRequest, proof: &Proof) -> bool {
        if let ProofRequest::Figure(request) = request {
            return request.basis.as_ref().is_ok_and(|basis| self.shows_redacted(basis, proof));
        }
        let Reach { affected, erased, .. } = self.reach;
        // A chart or a table can combine several results.
        let has_erased_input = match request {
            ProofRequest::Claim(claim) => {
                claim.evidence.iter().any(|cited| erased.contains(&cited.id))
            }
            ProofRequest::Effect(id) => {
                let measured =
                    self.state.actions.get(id).and_then(|action| action.measured.as_ref());
                measured.is_some_and(|(_, before, after)| {
                    affected.contains(&before.evidence) || affected.contains(&after.evidence)
                })
            }
            ProofRequest::KeyChart(_) => {
                find_final_leadership(&self.state).is_some_and(|id| affected.contains(&id))
            }
            ProofRequest::Figure(_) => false,
        };
        affected.contains(&proof.evidence)
            || match &proof.content {
                ProofContent::Chart(chart) => {
                    has_erased_input
                        || self.secret.occurs_in(&chart.description)
                        || self.lost_labels.iter().any(|label| chart.description.contains(label))
                }
                ProofContent::Table(_) => has_erased_input,
                _ => false,
            }
    }

    fn erase_text(&self, text: &str) -> String {
        if let Some(replacement) = self.replacements.get(text) {
            return replacement.clone();
        }
        let erase_word = |piece: &str| {
            let word = piece.trim_end_matches(is_separator);
            let is_lost = self.lost_words.contains(&word.to_lowercase());
            if is_lost { piece.replacen(word, REDACTED, 1) } else { piece.to_owned() }
        };
        self.replace_secret(text).split_inclusive(is_separator).map(erase_word).collect()
    }

    fn replace_secret(&self, text: &str) -> String {
        self.secret.replace(text).unwrap_or_else(|| text.to_owned())
    }
}

fn list_lost_labels(before: &State, after: &State) -> Vec<String> {
    let entries = before.moments.keys().map(|id| AnyId::from(*id));
    let ids = entries.chain(before.actions.keys().map(|id| AnyId::from(*id)));
    let find_lost =
        |id| label_time(before, id).filter(|old| label_time(after, id).as_ref() != Some(old));
    ids.filter_map(find_lost).map(|mark| mark.label).filter(|label| !label.is_empty()).collect()
}

/// Pairs the strings at the same place that stay the same or are redacted. Lists of different lengths
/// are skipped, because their items may no longer correspond.
fn pair_strings(before: &Value, after: &Value, pairs: &mut HashMap<String, String>) {
    match (before, after) {
        (Value::String(old), Value::String(new)) => {
            // Markdown may escape the brackets.
            let is_redacted = new.contains(REDACTED.trim_matches(['[', ']']));
            if is_redacted || (old == new && !pairs.contains_key(old)) {
                pairs.insert(old.clone(), new.clone());
            }
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            old.iter().zip(new).for_each(|(old, new)| pair_strings(old, new, pairs));
        }
        (Value::Object(old), Value::Object(new)) => {
            for (name, value) in old {
                pair_strings(value, new.get(name).unwrap_or(&Value::Null), pairs);
            }
        }
        _ => {}
    }
}

fn is_separator(letter: char) -> bool {
    !letter.is_alphanumeric()
}

fn list_words(mut report: Value) -> HashSet<String> {
    let mut words = HashSet::new();
    visit_texts(&mut report, "", &mut |text| {
        words.extend(
            text.split(is_separator).filter(|word| !word.is_empty()).map(str::to_lowercase),
        );
    });
    words
}

/// Goes through JSON, so that no field that is added later can be overlooked.
fn edit_texts<T: Serialize + DeserializeOwned>(
    item: &mut T,
    edit: &dyn Fn(&str) -> String,
) -> serde_json::Result<()> {
    let mut value = serde_json::to_value(&*item)?;
    visit_texts(&mut value, "", &mut |text| *text = edit(text));
    *item = serde_json::from_value(value)?;
    Ok(())
}

fn visit_texts(value: &mut Value, field: &str, visit: &mut dyn FnMut(&mut String)) {
    match value {
        Value::String(text) if !STRUCTURE.contains(&field) => visit(text),
        Value::Array(items) => items.iter_mut().for_each(|item| visit_texts(item, field, visit)),
        Value::Object(fields) => {
            fields.iter_mut().for_each(|(name, item)| visit_texts(item, name, visit));
        }
        _ => {}
    }
}
