//! Redacts secrets and personal data from an incident.
//!
//! After a successful redaction the content remains only in backups, the hash chain verifies, and
//! the actor and reason are recorded. A body that cannot be deleted yet fails the request, and is
//! retried.

mod deletion;
mod derived;
mod linked;
mod losses;
mod reruns;
mod rewrite;
mod search;
mod service;
mod slug;
mod unsearchable;
mod versions;

use crate::alerts::Alerts;
use crate::exports::Reports;
use crate::exports::charts::Charts;
use crate::exports::versions::find_content;
use core_services::access::Access;
use core_services::audit::{AuditLog, Author};
use core_services::commands::execute::{MAX_ATTEMPTS, check_command_id, write_conflict};
use core_services::failed;
use core_services::handle::Handle;
use core_services::incidents::IncidentStore;
use core_services::incidents::purge::Purger;
use core_services::parsing::{is_redacted, raw_of, read_failed, track_reads};
use core_services::requests::actors::signed_in;
use core_services::requests::refusal::refuse;
use core_services::tasks::Tasks;
use derived::Reach;
use ledger::access::authorization::{Act, may};
use ledger::id::{BlobId, CommandId, EvidenceId, LedgerId};
use ledger::model::event::{Event, IncidentEvent, RewrittenEvent};
use ledger::model::publication::StoredVersion;
use ledger::model::state::State;
use ledger_format::redaction::Secret;
use ledger_format::{Record, body_sha256};
use reruns::Reruns;
use rewrite::Rewriter;
use service_types::error::ApiError;
use service_types::records::{RedactForm, RedactionScope, describe_unsearched};
use services::caller::{Caller, Session};
use sources::clock::Clock;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::Arc;
use store::blobs::{BlobError, BlobStore};
use store::{Appended, Ledgers};
use views::item_title::item_title;

const REDACTION_FAILED: &str = "could not redact";
/// Shorter text would match too many unrelated words.
const MIN_TEXT_CHARS: usize = 4;
const MAX_TEXT_CHARS: usize = 4_000;
const MAX_REASON_CHARS: usize = 2_000;
/// The given reason stays in its own incident, which other people may read than this one.
const LINKED_REASON: &str = "Copies of alerts that were redacted in a linked incident.";
const PAGE_SIZE: u32 = 1_000;

/// What to remove from one incident.
#[derive(Clone, Default, PartialEq, Eq)]
struct Target {
    /// May be empty.
    text: String,
    /// Redacted as a whole.
    evidence: BTreeSet<EvidenceId>,
    /// Whether the incident only has copies, so that the right to redact comes from another one.
    is_linked: bool,
}

/// The plan for each incident that a redaction reaches.
type Plans = BTreeMap<LedgerId, RedactionPlan>;

struct Preview {
    plans: Plans,
    scope: RedactionScope,
}

struct Recorded {
    scope: RedactionScope,
    /// A failure to read the redaction back must not prevent the purge.
    caught_up: Result<(), ApiError>,
}

#[derive(Default)]
struct RedactionPlan {
    target: Target,
    /// The rewritten events.
    records: Vec<Record>,
    /// Evidence whose entire body is deleted.
    evidence: Vec<(EvidenceId, BlobId)>,
    /// Copies that no event refers to, such as a file whose server crashed before recording it.
    strays: Vec<BlobId>,
    /// The evidence whose body contains the text.
    matching: BTreeSet<EvidenceId>,
    reruns: Reruns,
    /// What `records` was rewritten for.
    reach: Reach,
    scanned_blobs: HashSet<BlobId>,
    scanned_seq: u64,
    /// The number of earlier redactions that `records` reflects.
    redactions: usize,
}

impl RedactionPlan {
    fn is_empty(&self) -> bool {
        self.records.is_empty() && self.evidence.is_empty()
    }
}

/// Redacts text and deletes incidents.
#[derive(Clone)]
pub struct Redactor {
    pub store: Arc<dyn Ledgers>,
    pub bodies: Arc<dyn BlobStore>,
    pub clock: Clock,
    pub tasks: Tasks,
    pub audit: Handle<AuditLog>,
    pub purger: Handle<Purger>,
    pub incidents: Handle<IncidentStore>,
    pub access: Handle<Access>,
    pub charts: Handle<Charts>,
    pub reports: Handle<Reports>,
    pub alerts: Handle<Alerts>,
}

impl Redactor {
    /// Scans the incident and those that are linked to it. Refuses a form that would erase nothing.
    async fn plan_redaction(
        &self,
        session: &Session,
        ledger: &LedgerId,
        form: &RedactForm,
    ) -> Result<Preview, ApiError> {
        may(&*self.incidents.state(ledger).await?, &signed_in(session)?.actor, Act::Redact)?;
        check_form(form)?;
        let mut plans = Plans::new();
        self.extend_plans(&mut plans, self.find_targets(ledger, form).await?).await?;
        let own = plans.remove(ledger).unwrap_or_default();
        let state = self.incidents.state(ledger).await?;
        self.check_not_empty(&own, ledger, &state).await?;
        let mut scope = summarize(&own);
        if !form.text.is_empty() {
            scope.unsearched = self.find_unsearchable(ledger, &state).await?;
            scope.unsearched.retain(|id| !scope.evidence.contains(id));
        }
        scope.linked = self.describe_linked(session, &plans, &form.text).await?;
        scope.losses = losses::list_losses(&state, &scope, form.evidence);
        let title =
            |id: &EvidenceId| format!("{id} {}", item_title(&state, *id).unwrap_or_default());
        scope.titles = scope.evidence.iter().map(title).collect();
        plans.insert(ledger.clone(), own);
        Ok(Preview { plans, scope })
    }

    /// Redacts text from all events, and deletes the bodies that contain it or that the form names.
    /// It does the same in the incidents that have copies of its alerts.
    async fn redact(
        &self,
        session: &Session,
        ledger: &LedgerId,
        command_id: &CommandId,
        form: &RedactForm,
        listed: &str,
    ) -> Result<RedactionScope, ApiError> {
        // Scanning is slow and the locks block writers, so scan first and check only what is new
        // under them.
        let Preview { mut plans, scope } =
            Box::pin(self.plan_redaction(session, ledger, form)).await?;
        scope.check_listed(listed)?;
        check_command_id(command_id)?;
        check_reason(form)?;
        let RedactionScope { mut unsearched, linked, .. } = scope;
        if self.store.find_command(ledger, command_id).await.map_err(failed)?.is_some() {
            self.purger.purge_after_redaction().await?;
            return Ok(RedactionScope { unsearched, linked, ..RedactionScope::default() });
        }
        let caller = &session.caller()?;
        let leases = self.stop_linked_notifications(ledger).await?;
        self.extend_plans(&mut plans, self.find_targets(ledger, form).await?).await?;
        let own = plans.remove(ledger).unwrap_or_default();
        // The others come first, so that an interrupted redaction can be repeated from this incident.
        for (other, plan) in plans {
            Box::pin(self.record_redaction(caller, &other, command_id, plan, LINKED_REASON))
                .await?;
        }
        let recorded =
            Box::pin(self.record_redaction(caller, ledger, command_id, own, form.why.trim()))
                .await?;
        drop(leases);
        self.purger.purge_after_redaction().await.and(recorded.caught_up)?;
        unsearched.retain(|id| !recorded.scope.evidence.contains(id));
        Ok(RedactionScope { unsearched, linked, ..recorded.scope })
    }

    /// Carries out the plan for one incident, except for the purge.
    async fn record_redaction(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        command_id: &CommandId,
        mut plan: RedactionPlan,
        why: &str,
    ) -> Result<Recorded, ApiError> {
        let incident = self.incidents.load_incident(ledger).await?;
        let mut folded = incident.lock().await;
        for _ in 0..MAX_ATTEMPTS {
            if !plan.target.is_linked {
                may(&folded.state, &caller.actor, Act::Redact)?;
            }
            self.extend_plan(&mut plan, ledger, &folded.state).await?;
            if plan.target.is_linked && plan.is_empty()
                || self.store.find_command(ledger, command_id).await.map_err(failed)?.is_some()
            {
                return Ok(Recorded { scope: RedactionScope::default(), caught_up: Ok(()) });
            }
            self.check_not_empty(&plan, ledger, &folded.state).await?;
            plan.strays = self.find_strays(ledger, &folded.state, &plan.target).await?;
            // First, so that a redaction interrupted between the two steps can be repeated.
            self.redact_slug(ledger, &plan.target.text).await?;
            self.charts.delete_live_chart(ledger).await?;
            // A failed upload cannot be searched, nor told from one that is still running.
            self.bodies.abort_unfinished(ledger).await.map_err(failed)?;
            let secret = describe_secret(&folded.state, &plan.target.text);
            let versions = self.rewrite_versions(ledger, &folded.state, &plan, &secret).await?;
            let mut events: Vec<_> = versions.copies.iter().map(StoredVersion::to_event).collect();
            events.push(to_event(&plan, &versions.deleted, why));
            let at = folded.state.at.max(self.clock.now());
            let records = self.incidents.seal_events(
                ledger,
                &folded,
                &caller.actor.id,
                command_id,
                at,
                &events,
            )?;
            let expected = folded.state.seq;
            let appended = self.store.redact(ledger, expected, command_id, &records, &plan.records);
            if appended.await.map_err(failed)? == Appended::Written {
                // Catching up does this too, but only if the store can still be read.
                if let Some(redaction) = records.last() {
                    self.incidents.erase_copies(redaction).await;
                }
                let caught_up = self.incidents.catch_up(&incident, &mut folded).await.map(drop);
                drop(folded);
                self.audit.record_events(Author::of(caller), ledger, &events).await;
                return Ok(Recorded { scope: summarize(&plan), caught_up });
            }
            self.incidents.catch_up(&incident, &mut folded).await?;
            self.reports.discard_versions(ledger, &folded.state, &versions.copies).await?;
        }
        Err(write_conflict().into())
    }

    async fn check_not_empty(
        &self,
        plan: &RedactionPlan,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<(), ApiError> {
        if !plan.is_empty() {
            return Ok(());
        }
        let mut hint = "Check the spelling: only upper and lower case may differ.".to_owned();
        if let Some(warning) = describe_unsearched(&self.find_unsearchable(ledger, state).await?) {
            hint = format!("{hint} {warning}");
        }
        let why = "no event, query result or text file of this incident contains it";
        Err(refuse(REDACTION_FAILED, why, &hint))
    }

    /// Leaves a plan for each target, and keeps what has already been scanned for it.
    async fn extend_plans(
        &self,
        plans: &mut Plans,
        targets: BTreeMap<LedgerId, Target>,
    ) -> Result<(), ApiError> {
        plans.retain(|ledger, plan| targets.get(ledger) == Some(&plan.target));
        for (ledger, target) in targets {
            let state = self.incidents.state(&ledger).await?;
            let new = RedactionPlan { target, ..RedactionPlan::default() };
            self.extend_plan(plans.entry(ledger.clone()).or_insert(new), &ledger, &state).await?;
        }
        Ok(())
    }

    /// Scans the bodies and events of `state` that the plan does not cover yet.
    async fn extend_plan(
        &self,
        plan: &mut RedactionPlan,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<(), ApiError> {
        let Target { text, evidence: named, .. } = &plan.target;
        if !text.is_empty() {
            for (id, blob) in list_blobs(state).collect::<Vec<_>>() {
                if plan.scanned_blobs.insert(blob.clone())
                    && (named.contains(&id) || self.blob_contains(ledger, blob, text).await?)
                {
                    plan.matching.insert(id);
                }
            }
        }
        if !named.is_empty() {
            self.note_reruns(&mut plan.reruns, ledger, state).await?;
        }
        let secret = describe_secret(state, text);
        let reach = Reach::find(state, &secret, named, &plan.matching, &plan.reruns);
        // Start over if another redaction came or this one now affects other items. The planned
        // records would restore redacted text, or miss those items.
        if plan.redactions != state.redactions.len() || plan.reach != reach {
            plan.records.clear();
            (plan.scanned_seq, plan.redactions, plan.reach) = (0, state.redactions.len(), reach);
        }
        let deleted = list_blobs(state).filter(|(id, _)| plan.reach.deleted.contains(id));
        plan.evidence = deleted.map(|(id, blob)| (id, blob.clone())).collect();
        let rewriter = Rewriter::new(&plan.reach, &secret, text);
        while plan.scanned_seq < state.seq {
            let page = self.store.read_after(ledger, plan.scanned_seq, PAGE_SIZE);
            let records = page.await.map_err(failed)?;
            plan.scanned_seq = records.last().map_or(state.seq, |last| last.seq);
            for record in &records {
                plan.records.extend(rewrite_record(record, &rewriter)?);
            }
        }
        Ok(())
    }

    /// Reads the events of `state` that `reruns` does not cover yet.
    async fn note_reruns(
        &self,
        reruns: &mut Reruns,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<(), ApiError> {
        while reruns.scanned_seq < state.seq {
            let page = self.store.read_after(ledger, reruns.scanned_seq, PAGE_SIZE);
            let records = page.await.map_err(failed)?;
            reruns.scanned_seq = records.last().map_or(state.seq, |last| last.seq);
            for record in &records {
                reruns.note(record);
            }
        }
        Ok(())
    }

    /// Finds the blobs without an event that contain the text or equal the named evidence. The
    /// redaction lists them, so that an event that is still to come finds its blob redacted.
    async fn find_strays(
        &self,
        ledger: &LedgerId,
        state: &State,
        target: &Target,
    ) -> Result<Vec<BlobId>, ApiError> {
        let mut used: HashSet<BlobId> = list_blobs(state).map(|(_, blob)| blob.clone()).collect();
        used.extend(
            state
                .published
                .iter()
                .filter_map(|version| Some(find_content(state, version)?.blob.body)),
        );
        let named: Vec<_> =
            list_blobs(state).filter(|(id, _)| target.evidence.contains(id)).collect();
        let mut strays = Vec::new();
        for blob in self.bodies.list_finished(ledger).await.map_err(failed)? {
            if used.contains(&blob) {
                continue;
            }
            let is_copy = async {
                for (_, named) in &named {
                    if self.hash_blob(ledger, named).await? == self.hash_blob(ledger, &blob).await?
                    {
                        return Ok(true);
                    }
                }
                let text = &target.text;
                Ok::<_, ApiError>(
                    !text.is_empty() && self.blob_contains(ledger, &blob, text).await?,
                )
            };
            match track_reads(is_copy).await {
                (_, Some(failure)) => return Err(failure),
                (Ok(false), None) => {}
                // A crash can leave a blob that cannot be read to its end.
                (Ok(true) | Err(_), None) => strays.push(blob),
            }
        }
        Ok(strays)
    }

    /// `None` if the blob is missing.
    async fn hash_blob(
        &self,
        ledger: &LedgerId,
        blob: &BlobId,
    ) -> Result<Option<String>, ApiError> {
        match self.bodies.facts(ledger, blob).await {
            Err(BlobError::Missing { .. }) => Ok(None),
            facts => Ok(Some(facts.map_err(read_failed)?.sha256)),
        }
    }
}

/// Other events refer to streams and sources by name.
fn describe_secret(state: &State, text: &str) -> Secret {
    let keys = state.streams.iter().map(|stream| stream.key.0.clone());
    let sources = state.streams.iter().filter_map(|stream| stream.source.clone());
    Secret::new(text, keys.chain(sources).collect())
}

/// The bodies that have not been redacted.
fn list_blobs(state: &State) -> impl Iterator<Item = (EvidenceId, &BlobId)> {
    let blobs = state.evidence.iter().filter_map(|(id, record)| Some((*id, &raw_of(record)?.body)));
    blobs.filter(|(_, blob)| !is_redacted(state, blob))
}

fn rewrite_record(record: &Record, rewriter: &Rewriter<'_>) -> Result<Option<Record>, ApiError> {
    let hint = "Enter a longer text that is not an id or the name of a stream or source.";
    rewriter.rewrite(record).map_err(|error| refuse(REDACTION_FAILED, error.to_string(), hint))
}

fn to_event(plan: &RedactionPlan, versions: &[BlobId], why: &str) -> Event {
    let evidence = plan.evidence.iter().map(|(_, blob)| blob);
    Event::Incident(IncidentEvent::TextRedacted {
        rewritten: (plan.records.iter())
            .map(|record| RewrittenEvent { seq: record.seq, digest: body_sha256(record) })
            .collect(),
        bodies: evidence.chain(&plan.strays).chain(versions).cloned().collect(),
        why: why.to_owned(),
    })
}

fn check_reason(form: &RedactForm) -> Result<(), ApiError> {
    let why = form.why.trim();
    if why.is_empty() || why.chars().count() > MAX_REASON_CHARS {
        return Err(refuse(
            REDACTION_FAILED,
            "the reason is empty or too long",
            "Give the reason in one sentence; it stays on record.",
        ));
    }
    if Secret::new(&form.text, Vec::new()).occurs_in(why) {
        return Err(refuse(
            REDACTION_FAILED,
            "the reason repeats the text to redact",
            "Describe the kind of content without quoting it.",
        ));
    }
    Ok(())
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

fn summarize(plan: &RedactionPlan) -> RedactionScope {
    RedactionScope {
        events: plan.records.iter().map(|record| record.seq).collect(),
        evidence: plan.evidence.iter().map(|(id, _)| *id).collect(),
        ..RedactionScope::default()
    }
}
