//! Reads the audit log, without the entries of incidents that the reader cannot see.

use super::Accounts;
use crate::audit::{AuditAction, RETENTION_ACTOR};
use crate::failed;
use crate::requests::actors::display_name;
use crate::requests::ids;
use crate::requests::refusal::refuse;
use evidence::time::{Micros, parse_timestamp};
use ledger::id::{ActorId, LedgerId, Slug};
use ledger::model::actor::Names;
use service_types::audit::{AuditEntry, AuditFilter, AuditPage};
use service_types::error::ApiError;
use services::caller::Session;
use std::collections::{HashMap, HashSet};
use store::audit::{AuditQuery, AuditRow};

const PAGE_SIZE: usize = 50;
const BATCH_SIZE: u32 = 200;
const COMMAND_LINE: &str = "Command line";

impl Accounts {
    /// The caller has checked that the session is an administrator's.
    pub(crate) async fn build_audit_page(
        &self,
        session: &Session,
        filter: &AuditFilter,
    ) -> Result<AuditPage, ApiError> {
        let mut rows = self.list_visible_audit_rows(session, filter).await?;
        let has_more = rows.len() > PAGE_SIZE;
        rows.truncate(PAGE_SIZE);
        let last = rows.last().filter(|_| has_more);
        let older = last.map(|(row, _)| format!("{}_{}", row.at.0, row.id));
        let names = self.auth.names().await.map_err(failed)?;
        let people = self.auth.people.list_people().await.map_err(failed)?;
        let users = people.into_iter().map(|person| (person.actor.0, person.name));
        let actions = AuditAction::LABELS.iter();
        Ok(AuditPage {
            entries: rows.into_iter().map(|(row, slug)| to_entry(row, slug, &names)).collect(),
            older,
            actions: actions.map(|&(key, label)| (key.to_owned(), label.to_owned())).collect(),
            users: users.chain([(ids::SYSTEM.to_owned(), COMMAND_LINE.to_owned())]).collect(),
        })
    }

    /// Reads until it has more than a page, so that a page's length reveals no hidden entries.
    async fn list_visible_audit_rows(
        &self,
        session: &Session,
        filter: &AuditFilter,
    ) -> Result<Vec<(AuditRow, Option<Slug>)>, ApiError> {
        let before = parse_position(filter)?;
        let ledger = match filter.incident.trim() {
            "" => String::new(),
            slug => match self.access.authorize_incident(session, &slug.into()).await {
                Err(ApiError::Missing) => return Ok(Vec::new()),
                found => found?.0.0,
            },
        };
        let mut query =
            AuditQuery { action: &filter.action, user: &filter.user, ledger: &ledger, before };
        let slugs = self.list_visible_slugs(session).await?;
        let deleted = self.list_visible_deletions(session).await?;
        let mut visible = Vec::new();
        while visible.len() <= PAGE_SIZE {
            let rows =
                self.auth.people.list_audit_rows(&query, BATCH_SIZE).await.map_err(failed)?;
            let Some(last) = rows.last() else { break };
            query.before = (last.at, last.id.clone());
            visible.extend(rows.into_iter().filter_map(|row| {
                let Some(ledger) = &row.ledger else { return Some((row, None)) };
                let slug = slugs.get(ledger).cloned();
                (slug.is_some() || deleted.contains(ledger)).then_some((row, slug))
            }));
        }
        Ok(visible)
    }

    /// The deleted incidents that the session could see last, and that do not exist again.
    async fn list_visible_deletions(
        &self,
        session: &Session,
    ) -> Result<HashSet<LedgerId>, ApiError> {
        let caller = &session.caller()?;
        let deletions = self.store.list_deletions().await.map_err(failed)?.into_iter();
        let mut latest: HashMap<_, _> = deletions.map(|one| (one.ledger, one.audience)).collect();
        for row in self.store.list_ledgers().await.map_err(failed)? {
            latest.remove(&row.ledger);
        }
        latest.retain(|_, audience| self.access.is_in_audience(caller, audience));
        Ok(latest.into_keys().collect())
    }

    async fn list_visible_slugs(
        &self,
        session: &Session,
    ) -> Result<HashMap<LedgerId, Slug>, ApiError> {
        let summaries = self.access.list_summaries(session).await?;
        let visible: HashSet<&Slug> = summaries.iter().map(|summary| &summary.row.slug).collect();
        let rows = self.store.list_ledgers().await.map_err(failed)?.into_iter();
        let rows = rows.filter(|row| visible.contains(&row.slug));
        Ok(rows.map(|row| (row.ledger, row.slug)).collect())
    }
}

/// The time and ID that the page's entries precede.
fn parse_position(filter: &AuditFilter) -> Result<(Micros, String), ApiError> {
    let invalid = |reason: &str| refuse("could not filter the audit log", reason, "Check the URL.");
    if !filter.before.is_empty() {
        let position = filter.before.split_once('_');
        return position
            .and_then(|(at, id)| Some((Micros(at.parse().ok()?), id.to_owned())))
            .ok_or_else(|| invalid("\"before\" is not a position in the log"));
    }
    let end = match filter.until.trim() {
        "" => Micros(i64::MAX),
        day => parse_timestamp(&format!("{day}T00:00:00Z"), Micros(0))
            .map_err(|_| invalid("\"until\" is not a date such as 2026-09-10"))?
            .plus_secs(86_400),
    };
    Ok((end, String::new()))
}

fn to_entry(row: AuditRow, incident: Option<Slug>, names: &Names) -> AuditEntry {
    let label = AuditAction::LABELS.iter().find(|(key, _)| *key == row.action);
    let describe = |actor: &ActorId| describe_actor(actor, names);
    let deleted = row.ledger.filter(|_| incident.is_none());
    let deleted = deleted.map(|ledger| format!("Deleted incident {ledger}"));
    let details = [row.detail].into_iter().filter(|detail| !detail.is_empty()).chain(deleted);
    AuditEntry {
        at: row.at,
        action: label.map_or(row.action, |&(_, label)| label.to_owned()),
        actor: row.actor.as_ref().map_or_else(|| "Anonymous".to_owned(), describe),
        token: row.token,
        target: row.target.as_ref().map(describe),
        incident,
        detail: details.collect::<Vec<_>>().join(" · "),
        occurrences: row.occurrences,
    }
}

/// Guests and agents are marked, because their names can imitate an account's.
fn describe_actor(actor: &ActorId, names: &Names) -> String {
    match names.0.get(actor) {
        _ if actor.0 == ids::SYSTEM => COMMAND_LINE.to_owned(),
        _ if actor.0 == RETENTION_ACTOR => "Inquest (automatic)".to_owned(),
        Some(name) if name.by_link => format!("{} (guest)", name.name),
        Some(name) if name.agent => format!("{} (agent)", name.name),
        _ => display_name(names, actor),
    }
}
