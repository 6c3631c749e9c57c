//! Implements [`IncidentService`].

use super::IncidentReader;
use super::search::{limit_hits, read_terms};
use crate::failed;
use crate::requests::actors::signed_in;
use crate::requests::zones::zone;
use async_trait::async_trait;
use evidence::time::{Micros, Zone};
use ledger::id::{AnyId, Slug};
use ledger::model::authoring::SectionKey;
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::presence::OpenSection;
use service_types::records::{
    AsOf, Frame, Hits, IncidentListing, IncidentPage, IncidentSummary, Incidents, LogEnd,
};
use services::IncidentService;
use services::backend::IncidentSnapshot;
use services::caller::Session;
use std::collections::BTreeSet;
use std::sync::Arc;
use views::paging::PageRequest;

/// Matches read from the index. The result indicates if there are more.
const MAX_CANDIDATES: u32 = 400;

/// The index cannot find shorter words.
const MIN_WORD_CHARS: usize = 3;

#[async_trait]
impl IncidentService for IncidentReader {
    async fn summarize_incidents(
        &self,
        session: &Session,
    ) -> Result<Vec<IncidentSummary>, ApiError> {
        signed_in(session)?;
        let names = self.auth.names().await.map_err(failed)?;
        let summaries = self.access.list_summaries(session).await?;
        Ok(summaries.iter().map(|summary| summary.to_record(&names)).collect())
    }

    async fn load_site_frame(&self, session: &Session) -> Result<Incidents, ApiError> {
        let me = signed_in(session)?.clone();
        let demo = self.access.demo_users();
        Ok(Incidents {
            me,
            sources: self.access.visible_sources(session).await?,
            command_seed: crate::requests::ids::command().0,
            now: self.clock.now(),
            demo,
        })
    }

    async fn load_incident_listing(
        &self,
        session: &Session,
        only_open: bool,
        page: PageRequest,
    ) -> Result<IncidentListing, ApiError> {
        let list = self.load_site_frame(session).await?;
        let names = self.auth.names().await.map_err(failed)?;
        let mut summaries = self.access.list_summaries(session).await?;
        summaries.sort_by_key(|summary| summary.ended().is_some());
        let (all, open) = (summaries.len(), summaries.partition_point(|one| one.ended().is_none()));
        let paging = page.locate(if only_open { open } else { all });
        let now = list.now;
        let overdue = summaries.iter().map(|summary| summary.count_overdue(now)).sum();
        let shown: Vec<_> = paging.select(summaries).collect();
        let incidents = shown.iter().map(|summary| summary.to_record(&names)).collect();
        let remarks =
            shown.iter().map(|summary| (summary.row.slug.clone(), summary.to_remarks(now)));
        Ok(IncidentListing {
            page: IncidentPage { list, incidents, paging, all, open },
            remarks: remarks.collect(),
            overdue_follow_ups: overdue,
        })
    }

    async fn search_incidents(&self, session: &Session, text: &str) -> Result<Hits, ApiError> {
        signed_in(session)?;
        if let Ok(id) = text.trim().to_uppercase().parse::<AnyId>() {
            return self.find_by_id(session, id).await;
        }
        let terms = read_terms(text);
        if !terms.iter().any(|term| term.chars().count() >= MIN_WORD_CHARS) {
            return Ok(Hits { too_short: !terms.is_empty(), ..Hits::default() });
        }
        let (incidents, scope) = self.list_searchable(session).await?;
        let mut found =
            self.store.search_in(&terms, &scope, MAX_CANDIDATES).await.map_err(failed)?;
        let has_more = found.len() >= MAX_CANDIDATES as usize;
        // The index finds a phrase that runs over a line break only by its words.
        let words: Vec<String> = terms.join(" ").split(' ').map(str::to_owned).collect();
        if words != terms {
            found.extend(
                self.store.search_in(&words, &scope, MAX_CANDIDATES).await.map_err(failed)?,
            );
        }
        let matches = self.select_matches(&found, &incidents, &terms).await?;
        let hits = self.build_hits(&matches).await?;
        Ok(limit_hits(hits, has_more))
    }

    async fn load_snapshot(
        &self,
        session: &Session,
        slug: &Slug,
        at: Option<Micros>,
    ) -> Result<IncidentSnapshot, ApiError> {
        let (ledger, now, names) = self.access.authorize_read(session, slug).await?;
        let me = signed_in(session)?.clone();
        let state = match at {
            Some(at) if at < now.at => Arc::new(self.incidents.state_as_of(&ledger, at).await?),
            _ => now.clone(),
        };
        let frame = Frame {
            slug: slug.clone(),
            header: views::header::header(&state, &names, &me.actor.id).ok_or(ApiError::Missing)?,
            me,
            streams: state
                .streams
                .iter()
                .map(|stream| (stream.key.clone(), stream.name.clone()))
                .collect(),
            seq: state.seq,
            as_of: at.map(|at| AsOf::new(at, &state, &now)),
            log: LogEnd { seq: now.seq, at: now.at },
            command_seed: crate::requests::ids::command().0,
            now: self.clock.now(),
            zone: session.zone.as_deref().and_then(|name| zone(name, self.clock.now())),
            sources: self.catalog.list_incident_sources(&ledger, slug, &now),
            build: self.build.clone(),
            demo: self.access.demo_users(),
        };
        Ok(IncidentSnapshot { frame, state, now, names: Arc::new(names) })
    }

    async fn share_open_sections(
        &self,
        session: &Session,
        slug: &Slug,
        tab: i64,
        sections: &[SectionKey],
    ) -> Result<BTreeSet<OpenSection>, ApiError> {
        self.exchange_presence(session, slug, tab, sections).await
    }

    async fn load_state_after(
        &self,
        session: &Session,
        slug: &Slug,
        seq: u64,
    ) -> Result<State, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        self.incidents.state_after(&ledger, seq).await
    }

    fn now(&self) -> Micros {
        self.clock.now()
    }

    fn find_zone(&self, name: &str, around: Micros) -> Option<Zone> {
        zone(name, around)
    }
}
