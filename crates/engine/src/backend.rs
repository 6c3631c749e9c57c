//! Implements [`Backend`] by authorizing the session and delegating to the engine.

use crate::audit::{AuditAction, Entry};
use crate::refusal::refuse;
use crate::zones::zone;
use crate::{Engine, failed};
use api::backend::{Backend, IncidentSnapshot, Session};
use api::charts::{ChartCards, LeadershipDashboard};
use api::consumer_groups::{ConsumerGroupsPage, ConsumerGroupsParams, ConsumerGroupsQuery};
use api::error::ApiError;
use api::playbooks::{PlaybookReport, RunChecksRequest, RunSelection};
use api::records::{
    ActiveLink, AsOf, DemoPerson, EffectForm, Frame, Health, Hits, IncidentPage, IncidentSummary,
    Incidents, JoinLink, LeadershipPage, LeadershipParams, LeadershipQueryForm, LogEnd, Me,
    ParsedPaste, QueueMapPage, QueueMapParams, QueueMapQueryForm, QueueMapSubmission, QueuedQuery,
    RedactForm, RedactionScope, ResultView, RunForm, RunStarted, SourceCard, TimelineImportForm,
    TimestampedEntries, UploadToken,
};
use api::results::{BaselineWindow, ComparisonView, HistogramView};
use api::traps::{DraftQuery, TrapList, TrapSuggestion, TrapWarning};
use async_trait::async_trait;
use evidence::paste::Pasted;
use evidence::query::Query;
use evidence::time::{Micros, Window, Zone};
use ledger::actor::Names;
use ledger::command::{ActionCommand, Command, CommandResult};
use ledger::event::{Effect, Role};
use ledger::id::{ActionId, CommandId, EvidenceId, LedgerId, RetractionId, Slug, StreamKey};
use ledger::may::{Act, Audience, may};
use ledger::ratings::Ratings;
use ledger::state::State;
use ledger::view::paging::PageRequest;
use sources::HealthState;
use std::sync::Arc;

/// Incidents can last weeks, and pipelines should report every deployment during that time.
const MAX_TOKEN_HOURS: u32 = 30 * 24;

#[async_trait]
impl Backend for Engine {
    fn now(&self) -> Micros {
        self.clock.now()
    }

    fn zone(&self, name: &str, around: Micros) -> Option<Zone> {
        zone(name, around)
    }

    async fn incidents(&self, session: &Session) -> Result<Incidents, ApiError> {
        let frame = self.site_frame(session).await?;
        let summaries = self.list_summaries(session).await?;
        let rows = summaries.iter().map(|summary| (summary.row.slug.clone(), summary.row.clone()));
        Ok(Incidents { rows: rows.collect(), ..frame })
    }

    async fn site_frame(&self, session: &Session) -> Result<Incidents, ApiError> {
        let me = signed_in(session)?.clone();
        let demo = self.demo_people().await;
        Ok(Incidents {
            me,
            rows: Vec::new(),
            sources: self.visible_sources(session).await?,
            command_seed: crate::ids::command().0,
            now: self.clock.now(),
            demo,
        })
    }

    async fn summarize_incidents(
        &self,
        session: &Session,
    ) -> Result<Vec<IncidentSummary>, ApiError> {
        signed_in(session)?;
        let names = self.auth.names().await.map_err(failed)?;
        let summaries = self.list_summaries(session).await?;
        Ok(summaries.iter().map(|summary| summary.to_record(&names)).collect())
    }

    async fn incident_page(
        &self,
        session: &Session,
        only_open: bool,
        page: PageRequest,
    ) -> Result<IncidentPage, ApiError> {
        self.build_incident_page(session, only_open, page).await
    }

    fn files(&self) -> Result<&dyn api::files::Files, ApiError> {
        Ok(self)
    }

    fn administration(&self) -> Result<&dyn api::administration::Administration, ApiError> {
        Ok(self)
    }

    async fn enter(
        &self,
        session: &Session,
        slug: &Slug,
        at: Option<Micros>,
    ) -> Result<IncidentSnapshot, ApiError> {
        let (ledger, now, names) = self.authorize_read(session, slug).await?;
        let me = signed_in(session)?.clone();
        let state = match at {
            Some(at) if at < now.at => Arc::new(self.state_as_of(&ledger, at).await?),
            _ => now.clone(),
        };
        let frame = Frame {
            slug: slug.clone(),
            header: ledger::view::header::header(&state, &names, &me.actor.id)
                .ok_or(ApiError::Missing)?,
            me,
            streams: state
                .streams
                .iter()
                .map(|stream| (stream.key.clone(), stream.name.clone()))
                .collect(),
            seq: state.seq,
            as_of: at.map(|at| AsOf::new(at, &state, &now)),
            log: LogEnd { seq: now.seq, at: now.at },
            command_seed: crate::ids::command().0,
            now: self.clock.now(),
            zone: session.zone.as_deref().and_then(|name| zone(name, self.clock.now())),
            sources: self.list_incident_sources(&ledger, slug, &now),
            build: self.build.clone(),
            demo: self.demo_people().await,
        };
        Ok(IncidentSnapshot { frame, state, now, names: Arc::new(names) })
    }

    async fn open(
        &self,
        session: &Session,
        command_id: CommandId,
        command: Command,
    ) -> Result<Slug, ApiError> {
        let me = signed_in(session)?;
        self.open_incident(&me.actor, &command_id, &command).await
    }

    async fn execute(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        command: Command,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let incident = self.load_incident_through(&ledger, state.seq).await?;
        // While the state is shared, applying the new events would copy it.
        drop(state);
        let actor = &signed_in(session)?.actor;
        Ok(self.execute_loaded(actor, &incident, &command_id, &command, None).await?.made)
    }

    async fn playbook_report(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        selection: RunSelection,
    ) -> Result<PlaybookReport, ApiError> {
        self.evaluate_playbooks(session, slug, Some(state), selection).await
    }

    async fn list_traps(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<TrapList, ApiError> {
        Engine::list_traps(self, session, slug, state).await
    }

    async fn check_draft(
        &self,
        session: &Session,
        slug: &Slug,
        draft: DraftQuery,
    ) -> Result<Vec<TrapWarning>, ApiError> {
        Engine::check_draft(self, session, slug, draft).await
    }

    async fn read_trap_warnings(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<Vec<TrapWarning>, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        self.list_trap_warnings(&ledger, &state, evidence).await
    }

    async fn suggest_trap(
        &self,
        session: &Session,
        slug: &Slug,
        retraction: RetractionId,
    ) -> Result<TrapSuggestion, ApiError> {
        Engine::suggest_trap(self, session, slug, retraction).await
    }

    async fn diagnose_empty(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        evidence: EvidenceId,
    ) -> Result<(), ApiError> {
        self.diagnose(session, slug, command_id, evidence).await.map(drop)
    }

    async fn run_baseline(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        evidence: EvidenceId,
        window: &BaselineWindow,
    ) -> Result<RunStarted, ApiError> {
        self.run_comparison(session, slug, command_id, evidence, window).await
    }

    async fn read_comparison(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
        baseline: EvidenceId,
    ) -> Result<ComparisonView, ApiError> {
        let (ledger, state, _) = self.authorize_read(session, slug).await?;
        Ok(self.compare_results(&ledger, &state, evidence, baseline).await?.to_view())
    }

    async fn read_histogram(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<Option<HistogramView>, ApiError> {
        let (ledger, state, _) = self.authorize_read(session, slug).await?;
        self.load_histogram(&ledger, &state, evidence).await
    }

    async fn run_checks(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        request: &RunChecksRequest,
    ) -> Result<Vec<EvidenceId>, ApiError> {
        self.run_playbook_checks(session, slug, command_id, request).await
    }

    async fn file_playbook(
        &self,
        session: &Session,
        slug: &Slug,
        playbook: &str,
        selection: RunSelection,
    ) -> Result<CommandResult, ApiError> {
        Engine::file_playbook(self, session, slug, playbook, selection).await
    }

    async fn post_mortem_excerpts(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<(ledger::id::AnyId, String)>, ApiError> {
        Ok(Vec::from_iter(self.list_post_mortem_excerpts(session, slug).await?))
    }

    async fn state_after(
        &self,
        session: &Session,
        slug: &Slug,
        seq: u64,
    ) -> Result<State, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        Engine::state_after(self, &ledger, seq).await
    }

    async fn search(&self, session: &Session, text: &str) -> Result<Hits, ApiError> {
        self.search_incidents(session, text).await
    }

    async fn redaction(
        &self,
        session: &Session,
        slug: &Slug,
        form: RedactForm,
    ) -> Result<RedactionScope, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        self.preview_redaction(&signed_in(session)?.actor, &ledger, &form).await
    }

    async fn redact(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: RedactForm,
    ) -> Result<RedactionScope, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        let (engine, actor) = (self.clone(), signed_in(session)?.actor.clone());
        // Pages reload during a redaction, which cancels the request. The redaction must still run
        // to its end.
        tokio::spawn(
            async move { Engine::redact(&engine, &actor, &ledger, &command_id, &form).await },
        )
        .await
        .map_err(failed)?
    }

    async fn run(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: RunForm,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        Engine::run(self, &signed_in(session)?.actor, (&ledger, &state), &command_id, form).await
    }

    async fn effect(
        &self,
        session: &Session,
        slug: &Slug,
        form: EffectForm,
    ) -> Result<Effect, ApiError> {
        let (_, state, _) = self.authorize_read(session, slug).await?;
        self.parse_effect(&state, &form)
    }

    async fn measure(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        action: ActionId,
        windows: (EvidenceId, EvidenceId),
    ) -> Result<CommandResult, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let (before, after) = self.measure_windows(&ledger, &state, windows).await?;
        let command = Command::Action(ActionCommand::Measure { action, before, after });
        Ok(Engine::execute(self, &signed_in(session)?.actor, &ledger, &command_id, &command)
            .await?
            .made)
    }

    async fn measure_action(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        action: ActionId,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, state, _) = self.authorize_read(session, slug).await?;
        self.query_and_measure(&signed_in(session)?.actor, (&ledger, &state), &command_id, action)
            .await
    }

    async fn moved(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
        windows: (Window, Window),
    ) -> Result<String, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        self.describe_change(&ledger, &state, evidence, windows).await
    }

    async fn cancel(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        evidence: EvidenceId,
    ) -> Result<(), ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        Engine::cancel(self, &signed_in(session)?.actor, &ledger, &command_id, evidence).await
    }

    async fn read_paste(
        &self,
        session: &Session,
        slug: Option<&Slug>,
        text: &str,
    ) -> Result<ParsedPaste, ApiError> {
        signed_in(session)?;
        let state = match slug {
            Some(slug) => Some(self.authorize_read(session, slug).await?.1),
            None => None,
        };
        let stream_of = |source: &Option<String>| {
            let state = state.as_ref()?;
            let source = source.as_ref()?;
            state
                .streams
                .iter()
                .find(|stream| stream.source.as_ref() == Some(source))
                .map(|stream| stream.key.clone())
        };
        Ok(match self.translate_paste(session, text.to_owned()).await? {
            Pasted::Query { source, query, note } => ParsedPaste::Query {
                stream: stream_of(&source),
                source,
                query: Box::new(query),
                notes: note,
            },
            Pasted::Alert { title, onset, labels, query, source } => {
                let (stream, query) = (stream_of(&source), query.map(Box::new));
                ParsedPaste::Alert {
                    title,
                    onset,
                    labels: labels.into_iter().collect(),
                    source,
                    stream,
                    query,
                }
            }
            Pasted::Link { url, why } => ParsedPaste::Link { url, why },
            Pasted::Text => ParsedPaste::Text,
        })
    }

    async fn ratings(&self, session: &Session, slug: &Slug) -> Result<Ratings, ApiError> {
        let (ledger, _, _) = self.authorize_read(session, slug).await?;
        self.ratings_for(&ledger, &signed_in(session)?.actor.id).await
    }

    async fn result(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<ResultView, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        Engine::result(self, &ledger, &state, evidence, &slug.0).await
    }

    async fn list_recorded_queries(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<Vec<Query>, ApiError> {
        let (_, state, _) = self.authorize_read(session, slug).await?;
        let source = state.stream(stream).and_then(|stream| stream.source.as_deref());
        Ok(source.map(|name| self.sources.list_recorded_queries(name)).unwrap_or_default())
    }

    async fn timed(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
        filter: &str,
    ) -> Result<TimestampedEntries, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        self.list_entries(&ledger, &state, evidence, filter).await
    }

    async fn take_over(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: TimelineImportForm,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        self.import_entries(&signed_in(session)?.actor, &ledger, &command_id, &form).await
    }

    async fn feed_timeline(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        first: EvidenceId,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        Engine::feed_timeline(
            self,
            &signed_in(session)?.actor,
            (&ledger, &state),
            &command_id,
            first,
        )
        .await
    }

    async fn leadership(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        ask: LeadershipParams,
    ) -> Result<LeadershipPage, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        Ok(self.leadership_page(&ledger, state, ask).await?.page)
    }

    async fn leadership_dashboard(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        params: LeadershipParams,
    ) -> Result<LeadershipDashboard, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        self.leadership_page(&ledger, state, params).await
    }

    async fn consumer_groups(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        params: ConsumerGroupsParams,
    ) -> Result<ConsumerGroupsPage, ApiError> {
        let (ledger, ..) = self.authorize_read(session, slug).await?;
        self.consumer_groups_page(&ledger, state, params).await
    }

    async fn query_consumer_groups(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        query: ConsumerGroupsQuery,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state, _) = self.authorize_read(session, slug).await?;
        self.queue_group_queries(&signed_in(session)?.actor, (&ledger, &state), &command_id, query)
            .await
    }

    async fn chart_cards(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<ChartCards, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        Ok(self.load_chart_cards(&ledger, slug, state).await)
    }

    async fn find_kafka_stream(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Option<StreamKey>, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        Ok(self.find_leadership_stream(&signed_in(session)?.actor, &ledger, &state).await)
    }

    async fn take_leadership(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: LeadershipQueryForm,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        Engine::take_leadership(
            self,
            &signed_in(session)?.actor,
            (&ledger, &state),
            &command_id,
            form,
        )
        .await
    }

    async fn queue_map(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        ask: QueueMapParams,
    ) -> Result<QueueMapPage, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        crate::queue_map::page(self.bodies.as_ref(), &ledger, state, ask).await
    }

    async fn take_queue_map(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: QueueMapQueryForm,
    ) -> Result<QueueMapSubmission, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        Engine::take_queue_map(
            self,
            &signed_in(session)?.actor,
            (&ledger, &state),
            &command_id,
            form,
        )
        .await
    }

    async fn add_bytes(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        command: Command,
        media_type: &str,
        bytes: &[u8],
    ) -> Result<CommandResult, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let actor = &signed_in(session)?.actor;
        let Command::AddEvidence { stream, title, material, question, .. } = command else {
            return Err(ApiError::Missing);
        };
        let without_body = Command::AddEvidence {
            stream: stream.clone(),
            title: title.clone(),
            material: material.clone(),
            raw: None,
            question,
        };
        // Authorize before writing anything to disk.
        may(&state, actor, Act::Write(&without_body))?;
        let mut writer = self.bodies.begin(&ledger, media_type).await.map_err(failed)?;
        writer.write(bytes).await.map_err(failed)?;
        let raw = writer.finish(false).await.map_err(failed)?.0;
        let command = Command::AddEvidence { stream, title, material, raw: Some(raw), question };
        self.add_stored(actor, &ledger, &command_id, &command).await
    }

    async fn join_link(
        &self,
        session: &Session,
        slug: &Slug,
        role: Role,
        hours: u32,
    ) -> Result<JoinLink, ApiError> {
        self.create_link(session, slug, role, hours).await
    }

    async fn list_join_links(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<ActiveLink>, ApiError> {
        self.list_links(session, slug).await
    }

    async fn revoke_join_link(
        &self,
        session: &Session,
        slug: &Slug,
        link: &str,
    ) -> Result<(), ApiError> {
        self.revoke_link(session, slug, link).await
    }

    async fn upload_token(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        hours: u32,
    ) -> Result<UploadToken, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let actor = &signed_in(session)?.actor;
        state.stream(stream).ok_or(ApiError::Missing)?;
        may(&state, actor, Act::MakeUploadToken(stream))?;
        self.reject_token("manage upload tokens")?;
        if !(1..=MAX_TOKEN_HOURS).contains(&hours) {
            return Err(refuse(
                "create the token",
                "a token is valid for 1 to 720 hours",
                "Choose another duration.",
            ));
        }
        let latest = self.clock.now().plus_secs(i64::from(hours) * 3600);
        let (token, expires) = self
            .auth
            .create_upload_token(&ledger, stream, &actor.id, latest)
            .await
            .map_err(failed)?;
        let entry = Entry::new(AuditAction::TokenCreated, &actor.id);
        self.audit(entry.incident(&ledger).detail("Upload token")).await;
        let url = format!("{}/i/{slug}/s/{stream}/upload", self.public_url);
        Ok(UploadToken {
            curl: format!("curl -sS -T FILE -H 'Authorization: Bearer {token}' '{url}?name=FILE'"),
            change: format!(
                "curl -sS --data 'What was changed' -H 'Authorization: Bearer {token}' '{url}?name=change&timeline=changes'"
            ),
            alerts: format!(
                "webhook_configs:\n- url: '{url}?name=alerts.json&timeline=alerts'\n  http_config: {{authorization: {{credentials: '{token}'}}}}"
            ),
            command: format!(
                "INQUEST_TOKEN={token} inquest add {slug} --stream {stream} --server {} FILE",
                self.public_url
            ),
            expires,
        })
    }

    async fn end_upload_tokens(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<u64, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        may(&state, &signed_in(session)?.actor, Act::MakeUploadToken(stream))?;
        self.reject_token("manage upload tokens")?;
        let count = self
            .auth
            .revoke_upload_tokens(&ledger, stream, self.clock.now())
            .await
            .map_err(failed)?;
        let entry = Entry::new(AuditAction::TokenRevoked, &signed_in(session)?.actor.id);
        self.audit(entry.incident(&ledger).detail(format!("Upload tokens: {count}"))).await;
        Ok(count)
    }

    async fn sign_in(&self, name: &str, password: &str) -> Result<String, ApiError> {
        self.sign_in_person(name, password).await
    }

    async fn create_admin(
        &self,
        secret: &str,
        name: &str,
        password: &str,
    ) -> Result<String, ApiError> {
        self.redeem_setup_link(secret, name, password).await
    }

    async fn sign_out(&self, cookie: &str) {
        if let Err(error) = self.end_own_session(cookie).await {
            tracing::warn!(%error, "a session could not be ended");
        }
    }

    async fn join(&self, secret: &str, name: &str) -> Result<(String, Slug), ApiError> {
        self.admit_guest(secret, name).await
    }

    async fn join_with_account(&self, session: &Session, secret: &str) -> Result<Slug, ApiError> {
        self.admit_account(session, secret).await
    }

    fn uses_https(&self) -> bool {
        self.public_url.starts_with("https://")
    }

    async fn become_person(&self, person: &str) -> Result<String, ApiError> {
        self.become_demo_person(person).await
    }

    async fn demo_people(&self) -> Vec<DemoPerson> {
        if self.demo { self.demo_users() } else { Vec::new() }
    }
}

impl Engine {
    /// Loads an incident that the session may read. A forbidden incident is reported as `Missing`.
    pub async fn authorize_read(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<(LedgerId, Arc<State>, Names), ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let names = self.visible_names(session, &state).await?;
        Ok((ledger, state, names))
    }

    /// Like [`authorize_read`](Self::authorize_read), without loading the names.
    pub async fn authorize_incident(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<(LedgerId, Arc<State>), ApiError> {
        let me = signed_in(session)?;
        let found = self.store.find_ledger_end(slug).await.map_err(failed)?;
        let (ledger, seq) = found.ok_or(ApiError::Missing)?;
        let incident = self.load_incident_through(&ledger, seq).await?;
        let state = incident.lock().await.state.clone();
        // An empty ledger may be about to become a private incident.
        if state.seq == 0 || !self.is_visible(session, slug, &Audience::of(&state)) {
            return Err(ApiError::Missing);
        }
        may(&state, &me.actor, Act::ReadIncident).map_err(|_| ApiError::Missing)?;
        Ok((ledger, state))
    }

    /// Lists the sources of an incident's streams, with that incident's queued queries.
    pub fn list_incident_sources(
        &self,
        ledger: &LedgerId,
        slug: &Slug,
        state: &State,
    ) -> Vec<SourceCard> {
        let is_used = |card: &SourceCard| {
            state.streams.iter().any(|stream| stream.source.as_ref() == Some(&card.name))
        };
        self.list_sources(Some((ledger, slug))).into_iter().filter(is_used).collect()
    }

    /// Lists all sources, with the queued queries of `incident`. Other incidents' queries are
    /// hidden but count towards queue positions.
    pub fn list_sources(&self, incident: Option<(&LedgerId, &Slug)>) -> Vec<SourceCard> {
        let line = |source: &str| {
            let Some((ledger, slug)) = incident else { return Vec::new() };
            let own = self
                .sources
                .list_queue(source)
                .into_iter()
                .filter(|waiting| waiting.ledger == *ledger);
            let own = own.filter_map(|waiting| {
                let evidence = waiting.evidence.parse().ok()?;
                let sources::QueuedQuery { stream, since, place, .. } = waiting;
                Some(QueuedQuery {
                    slug: slug.clone(),
                    evidence,
                    stream,
                    since,
                    place,
                    unsaved: false,
                })
            });
            own.chain(self.0.runs.unsaved(ledger, slug, source)).collect()
        };
        let cards = self.sources.cards().into_iter();
        cards
            .map(|card| SourceCard {
                line: line(&card.name),
                health: health_of(&card.health),
                build: card.health.build,
                name: card.name,
                kind: card.kind,
                recording: card.recording,
                index: card.index,
                time_field: card.time_field,
                policy: card.policy,
                max_points: card.max_points,
            })
            .collect()
    }
}

fn health_of(health: &sources::Health) -> Health {
    match &health.state {
        HealthState::Unknown => Health::Unknown,
        HealthState::Answers { millis } => Health::Answers {
            millis: *millis,
            at: health.checked_at.unwrap_or_default(),
            skew_millis: health.clock_skew_ms,
        },
        HealthState::Fails { reason, since } => {
            Health::Fails { reason: reason.clone(), since: *since }
        }
    }
}

pub(super) fn signed_in(session: &Session) -> Result<&Me, ApiError> {
    session.me.as_ref().ok_or(ApiError::SignIn)
}
