//! The server operations that clients call, as a trait so that clients depend on no I/O.

#[doc(hidden)]
pub use crate::compat::backend::*;

use super::administration::Administration;
use super::charts::{ChartCards, LeadershipDashboard};
use super::consumer_groups::{ConsumerGroupsPage, ConsumerGroupsParams, ConsumerGroupsQuery};
use super::error::ApiError;
use super::playbooks::{PlaybookReport, RunChecksRequest, RunSelection};
use super::records::{
    ActiveLink, DemoPerson, EffectForm, Frame, Hits, IncidentPage, IncidentSummary, Incidents,
    JoinLink, LeadershipPage, LeadershipParams, LeadershipQueryForm, Me, ParsedPaste, QueueMapPage,
    QueueMapParams, QueueMapQueryForm, QueueMapSubmission, RedactForm, RedactionScope, ResultView,
    RunForm, RunStarted, TimelineImportForm, TimestampedEntries, UploadToken,
};
use super::results::{BaselineWindow, ComparisonView, HistogramView};
use crate::traps::{DraftQuery, TrapList, TrapSuggestion, TrapWarning};
use async_trait::async_trait;
use evidence::query::Query;
use evidence::time::{Micros, Window, Zone};
use http::{HeaderMap, header};
use ledger::actor::{AuthMethod, Names};
use ledger::command::{Command, CommandResult};
use ledger::event::{Effect, Role};
use ledger::id::{ActionId, CommandId, EvidenceId, RetractionId, Slug, StreamKey};
use ledger::ratings::Ratings;
use ledger::state::State;
use ledger::view::paging::PageRequest;
use std::sync::Arc;

/// The caller, as authenticated by the session layer. Never trust identity claimed in a request.
#[derive(Clone, Debug)]
pub struct Session {
    /// `None` if not signed in.
    pub me: Option<Me>,
    /// The only incident that a guest may access.
    pub only: Option<Slug>,
    /// The name of the time zone shown next to UTC.
    pub zone: Option<String>,
}

impl Session {
    /// The caller, if signed in with an account rather than as a guest.
    pub fn account(&self) -> Option<&Me> {
        self.me.as_ref().filter(|me| matches!(me.actor.via, AuthMethod::Account { .. }))
    }
}

pub fn find_cookie<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    let all = headers.get_all(header::COOKIE).into_iter().filter_map(|value| value.to_str().ok());
    all.flat_map(|value| value.split(';'))
        .filter_map(|pair| pair.trim().split_once('='))
        .find(|(key, _)| *key == name)
        .map(|(_, value)| value)
}

/// Empty if the header is missing or is not text.
pub fn find_user_agent(headers: &HeaderMap) -> &str {
    headers.get(header::USER_AGENT).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

/// An incident at one sequence number, loaded for an authorized reader.
#[derive(Clone)]
pub struct IncidentSnapshot {
    pub frame: Frame,
    /// The state at the requested time.
    pub state: Arc<State>,
    /// The current state, regardless of the requested time.
    pub now: Arc<State>,
    pub names: Arc<Names>,
}

/// Server operations. Each method authorizes against the session it is given.
#[async_trait]
pub trait Backend: Send + Sync + 'static {
    /// Looks up a time zone, including its offset transitions near `around`.
    fn zone(&self, name: &str, around: Micros) -> Option<Zone>;
    fn now(&self) -> Micros;
    async fn incidents(&self, session: &Session) -> Result<Incidents, ApiError>;
    /// Lists the incidents visible to the caller, newest first.
    async fn summarize_incidents(
        &self,
        session: &Session,
    ) -> Result<Vec<IncidentSummary>, ApiError> {
        let summaries =
            self.incidents(session).await?.rows.into_iter().map(|(_, row)| IncidentSummary {
                private: false,
                ended: row.closed,
                row,
                coordinator: None,
                chips: Default::default(),
            });
        Ok(summaries.collect())
    }
    /// Like [`incidents`](Self::incidents), without the rows.
    async fn site_frame(&self, session: &Session) -> Result<Incidents, ApiError> {
        Ok(Incidents { rows: Vec::new(), ..self.incidents(session).await? })
    }
    /// One page of the incidents visible to the caller: open ones first, then the newest.
    async fn incident_page(
        &self,
        session: &Session,
        only_open: bool,
        page: PageRequest,
    ) -> Result<IncidentPage, ApiError> {
        let list = self.site_frame(session).await?;
        let mut incidents = self.summarize_incidents(session).await?;
        incidents.sort_by_key(|incident| incident.ended.is_some());
        let (all, open) = (incidents.len(), incidents.partition_point(|one| one.ended.is_none()));
        let paging = page.locate(if only_open { open } else { all });
        Ok(IncidentPage { list, incidents: paging.select(incidents).collect(), paging, all, open })
    }
    fn files(&self) -> Result<&dyn crate::files::Files, ApiError> {
        Err(ApiError::Missing)
    }
    fn administration(&self) -> Result<&dyn Administration, ApiError> {
        Err(ApiError::Missing)
    }
    /// Loads an incident's current state, or its state as of `at`.
    async fn enter(
        &self,
        session: &Session,
        slug: &Slug,
        at: Option<Micros>,
    ) -> Result<IncidentSnapshot, ApiError>;
    /// Opens a new incident.
    async fn open(
        &self,
        session: &Session,
        command_id: CommandId,
        command: Command,
    ) -> Result<Slug, ApiError>;
    /// Authorizes and executes a command, retrying on a write conflict.
    async fn execute(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        command: Command,
    ) -> Result<CommandResult, ApiError>;
    async fn state_after(
        &self,
        session: &Session,
        slug: &Slug,
        seq: u64,
    ) -> Result<State, ApiError>;
    /// Searches all incidents visible to the caller.
    async fn search(&self, session: &Session, text: &str) -> Result<Hits, ApiError>;
    /// Previews a redaction.
    async fn redaction(
        &self,
        session: &Session,
        slug: &Slug,
        form: RedactForm,
    ) -> Result<RedactionScope, ApiError>;
    async fn redact(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: RedactForm,
    ) -> Result<RedactionScope, ApiError>;
    /// Queues a query.
    async fn run(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: RunForm,
    ) -> Result<RunStarted, ApiError>;
    /// Parses the expected effect of an action.
    async fn effect(
        &self,
        session: &Session,
        slug: &Slug,
        form: EffectForm,
    ) -> Result<Effect, ApiError>;
    /// Compares an action's metric between the results from before and after it.
    async fn measure(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        action: ActionId,
        windows: (EvidenceId, EvidenceId),
    ) -> Result<CommandResult, ApiError>;
    /// Queries an action's metric before and after it, and records the comparison.
    async fn measure_action(
        &self,
        _session: &Session,
        _slug: &Slug,
        _command_id: CommandId,
        _action: ActionId,
    ) -> Result<CommandResult, ApiError> {
        Err(ApiError::Missing)
    }
    /// Summarizes the change in a result between two windows.
    async fn moved(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
        windows: (Window, Window),
    ) -> Result<String, ApiError>;
    /// Lists the queries that a stream's source can replay. Empty for a live source.
    async fn list_recorded_queries(
        &self,
        _session: &Session,
        _slug: &Slug,
        _stream: &StreamKey,
    ) -> Result<Vec<Query>, ApiError> {
        Ok(Vec::new())
    }
    /// Cancels a queued or running query.
    async fn cancel(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        evidence: EvidenceId,
    ) -> Result<(), ApiError>;
    /// Parses pasted text without contacting a source.
    async fn read_paste(
        &self,
        session: &Session,
        slug: Option<&Slug>,
        text: &str,
    ) -> Result<ParsedPaste, ApiError>;
    /// Returns the ratings visible to the caller.
    async fn ratings(&self, session: &Session, slug: &Slug) -> Result<Ratings, ApiError>;
    async fn result(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<ResultView, ApiError>;
    /// Lists the timestamped entries in a piece of evidence that contain `words`.
    async fn timed(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
        words: &str,
    ) -> Result<TimestampedEntries, ApiError>;
    /// Imports entries from evidence into the timeline.
    async fn take_over(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: TimelineImportForm,
    ) -> Result<CommandResult, ApiError>;
    /// Reruns a timeline feed's query up to now and waits until its new entries are imported.
    async fn feed_timeline(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        first: EvidenceId,
    ) -> Result<CommandResult, ApiError>;
    /// Analyzes partition leadership from the evidence in `state`.
    async fn leadership(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        ask: LeadershipParams,
    ) -> Result<LeadershipPage, ApiError>;
    /// Like [`leadership`](Self::leadership), with the page's charts.
    async fn leadership_dashboard(
        &self,
        _session: &Session,
        _slug: &Slug,
        _state: &State,
        _params: LeadershipParams,
    ) -> Result<LeadershipDashboard, ApiError> {
        Err(ApiError::Missing)
    }
    /// Analyses consumer groups from stored evidence.
    async fn consumer_groups(
        &self,
        _session: &Session,
        _slug: &Slug,
        _state: &State,
        _params: ConsumerGroupsParams,
    ) -> Result<ConsumerGroupsPage, ApiError> {
        Err(ApiError::Missing)
    }
    /// Queries kafka_exporter for lag over time and for a snapshot, which is the run returned.
    async fn query_consumer_groups(
        &self,
        _session: &Session,
        _slug: &Slug,
        _command_id: CommandId,
        _query: ConsumerGroupsQuery,
    ) -> Result<RunStarted, ApiError> {
        Err(ApiError::Missing)
    }
    /// Draws the overview's charts from stored evidence.
    async fn chart_cards(
        &self,
        _session: &Session,
        _slug: &Slug,
        _state: &State,
    ) -> Result<ChartCards, ApiError> {
        Ok(ChartCards::default())
    }
    /// Finds a stream that the caller may query and whose source has partition leadership metrics.
    async fn find_kafka_stream(
        &self,
        _session: &Session,
        _slug: &Slug,
    ) -> Result<Option<StreamKey>, ApiError> {
        Ok(None)
    }
    /// Analyzes where requests spend their time from the evidence in `state`.
    async fn queue_map(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        ask: QueueMapParams,
    ) -> Result<QueueMapPage, ApiError>;
    /// Queues the queries for a queue map.
    async fn take_queue_map(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: QueueMapQueryForm,
    ) -> Result<QueueMapSubmission, ApiError>;
    /// Queues a partition leadership query.
    async fn take_leadership(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: LeadershipQueryForm,
    ) -> Result<RunStarted, ApiError>;
    /// Stores an attachment, such as pasted text or an image, and executes the command that adds
    /// it.
    async fn add_bytes(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        command: Command,
        media_type: &str,
        bytes: &[u8],
    ) -> Result<CommandResult, ApiError>;
    /// Creates a join link that expires after `hours`.
    async fn join_link(
        &self,
        session: &Session,
        slug: &Slug,
        role: Role,
        hours: u32,
    ) -> Result<JoinLink, ApiError>;
    /// Lists an incident's active join links, newest first.
    async fn list_join_links(
        &self,
        _session: &Session,
        _slug: &Slug,
    ) -> Result<Vec<ActiveLink>, ApiError> {
        Ok(Vec::new())
    }
    /// Revokes a join link and signs out its guests.
    async fn revoke_join_link(
        &self,
        _session: &Session,
        _slug: &Slug,
        _link: &str,
    ) -> Result<(), ApiError> {
        Err(ApiError::Missing)
    }
    /// Creates an upload token that expires after `hours`.
    async fn upload_token(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        hours: u32,
    ) -> Result<UploadToken, ApiError>;
    /// Revokes a stream's upload tokens and returns how many were still valid.
    async fn end_upload_tokens(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<u64, ApiError>;
    /// Evaluates the playbooks against `state`, which must belong to the incident.
    async fn playbook_report(
        &self,
        _session: &Session,
        _slug: &Slug,
        _state: &State,
        _selection: RunSelection,
    ) -> Result<PlaybookReport, ApiError> {
        Err(ApiError::Missing)
    }
    /// Lists the traps that apply to the incident in `state`.
    async fn list_traps(
        &self,
        _session: &Session,
        _slug: &Slug,
        _state: &State,
    ) -> Result<TrapList, ApiError> {
        Err(ApiError::Missing)
    }
    /// Finds the traps in a query without running it.
    async fn check_draft(
        &self,
        _session: &Session,
        _slug: &Slug,
        _draft: DraftQuery,
    ) -> Result<Vec<TrapWarning>, ApiError> {
        Err(ApiError::Missing)
    }
    /// Returns the warnings that are stored with a query result.
    async fn read_trap_warnings(
        &self,
        _session: &Session,
        _slug: &Slug,
        _evidence: EvidenceId,
    ) -> Result<Vec<TrapWarning>, ApiError> {
        Err(ApiError::Missing)
    }
    /// Returns the initial values for saving a retraction's trap.
    async fn suggest_trap(
        &self,
        _session: &Session,
        _slug: &Slug,
        _retraction: RetractionId,
    ) -> Result<TrapSuggestion, ApiError> {
        Err(ApiError::Missing)
    }
    /// Runs the probes that explain an empty result, and records the diagnosis.
    async fn diagnose_empty(
        &self,
        _session: &Session,
        _slug: &Slug,
        _command_id: &CommandId,
        _evidence: EvidenceId,
    ) -> Result<(), ApiError> {
        Err(ApiError::Missing)
    }
    /// Queues the query of a result over another window.
    async fn run_baseline(
        &self,
        _session: &Session,
        _slug: &Slug,
        _command_id: &CommandId,
        _evidence: EvidenceId,
        _window: &BaselineWindow,
    ) -> Result<RunStarted, ApiError> {
        Err(ApiError::Missing)
    }
    /// Compares two stored results of one query.
    async fn read_comparison(
        &self,
        _session: &Session,
        _slug: &Slug,
        _evidence: EvidenceId,
        _baseline: EvidenceId,
    ) -> Result<ComparisonView, ApiError> {
        Err(ApiError::Missing)
    }
    /// Counts a stored search's matches over time.
    async fn read_histogram(
        &self,
        _session: &Session,
        _slug: &Slug,
        _evidence: EvidenceId,
    ) -> Result<Option<HistogramView>, ApiError> {
        Err(ApiError::Missing)
    }
    /// Queues the queries of playbook checks.
    async fn run_checks(
        &self,
        _session: &Session,
        _slug: &Slug,
        _command_id: &CommandId,
        _request: &RunChecksRequest,
    ) -> Result<Vec<EvidenceId>, ApiError> {
        Err(ApiError::Missing)
    }
    /// Adds a playbook's hypotheses and questions.
    async fn file_playbook(
        &self,
        _session: &Session,
        _slug: &Slug,
        _playbook: &str,
        _selection: RunSelection,
    ) -> Result<CommandResult, ApiError> {
        Err(ApiError::Missing)
    }
    /// The pasted texts that the internal post-mortem quotes.
    async fn post_mortem_excerpts(
        &self,
        _session: &Session,
        _slug: &Slug,
    ) -> Result<Vec<(ledger::id::AnyId, String)>, ApiError> {
        Ok(Vec::new())
    }
    /// Returns the session cookie's value.
    async fn sign_in(&self, name: &str, password: &str) -> Result<String, ApiError>;
    async fn sign_out(&self, cookie: &str);
    /// Joins as a guest. Returns the session cookie's value and the incident's slug.
    async fn join(&self, secret: &str, name: &str) -> Result<(String, Slug), ApiError>;
    /// Follows a join link without giving up the caller's account. Returns the incident.
    async fn join_with_account(&self, _session: &Session, _secret: &str) -> Result<Slug, ApiError> {
        Err(ApiError::Missing)
    }
    /// Creates the first account with the secret of the setup link. Returns the session cookie.
    async fn create_admin(
        &self,
        _secret: &str,
        _name: &str,
        _password: &str,
    ) -> Result<String, ApiError> {
        Err(ApiError::Missing)
    }
    /// Whether browsers reach this server over HTTPS, so that cookies can be marked `Secure`.
    fn uses_https(&self) -> bool {
        false
    }
    /// Demo only: switches user and returns the session cookie's value.
    async fn become_person(&self, person: &str) -> Result<String, ApiError>;
    /// Demo only: lists the users a visitor can switch to.
    async fn demo_people(&self) -> Vec<DemoPerson>;
}
