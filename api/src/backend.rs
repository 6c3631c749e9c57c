//! What the interface needs of the server. The server implements it; `app` stays free of stores and sockets.

use super::error::ApiError;
use super::records::{
    ActiveLink, DemoPerson, EffectForm, Frame, Hits, Incidents, JoinLink, LeadershipAsk, LeadershipPage, MapTaken, Me, PasteRead,
    QueueMapAsk, QueueMapPage, RedactForm, Redacted, ResultView, RunForm, RunStarted, TakeForm, TakeMapForm, TakeOverForm, Timed,
    UploadToken,
};
use async_trait::async_trait;
use evidence::time::{Micros, Window, Zone};
use http::{HeaderMap, header};
use ledger::actor::{Names, Via};
use ledger::command::{Command, Made};
use ledger::event::{Effect, Role};
use ledger::id::{ActionId, CommandId, EvidenceId, Slug, StreamKey};
use ledger::ratings::Ratings;
use ledger::state::State;
use std::sync::Arc;

/// Who makes the request, as the session layer found. Never made of anything the request says about itself.
#[derive(Clone, Debug)]
pub struct Session {
    /// Who, if anybody.
    pub me: Option<Me>,
    /// The incident a link guest is bound to.
    pub only: Option<Slug>,
    /// The zone that they see beside UTC, by its name.
    pub zone: Option<String>,
}

impl Session {
    /// The caller, if signed in with an account rather than as a guest.
    pub fn account(&self) -> Option<&Me> {
        self.me.as_ref().filter(|me| matches!(me.actor.via, Via::Account { .. }))
    }
}

/// The value of one cookie of a request.
pub fn cookie_named<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    let all = headers.get_all(header::COOKIE).into_iter().filter_map(|value| value.to_str().ok());
    all.flat_map(|value| value.split(';'))
        .filter_map(|pair| pair.trim().split_once('='))
        .find(|(key, _)| *key == name)
        .map(|(_, value)| value)
}

/// An incident at one seq, for a reader who may read it.
#[derive(Clone)]
pub struct Room {
    /// The frame of its pages.
    pub frame: Frame,
    /// The state; as it was if a time was asked for.
    pub state: Arc<State>,
    /// The state as it is, whatever was asked for.
    pub now: Arc<State>,
    /// Who is called what.
    pub names: Arc<Names>,
}

/// The server, as the interface sees it. Every method authorises by the session it is given.
#[async_trait]
pub trait Backend: Send + Sync + 'static {
    /// A zone by its name, with the changes of its clocks around a time.
    fn zone(&self, name: &str, around: Micros) -> Option<Zone>;
    /// The server's clock.
    fn now(&self) -> Micros;
    /// The list of incidents.
    async fn incidents(&self, session: &Session) -> Result<Incidents, ApiError>;
    /// An incident for reading, as it is or as it was believed at a time.
    async fn enter(&self, session: &Session, slug: &Slug, at: Option<Micros>) -> Result<Room, ApiError>;
    /// Opens an incident and answers its address.
    async fn open(&self, session: &Session, command_id: CommandId, command: Command) -> Result<Slug, ApiError>;
    /// Carries a command out: state, `may`, `decide`, append; again on a conflict.
    async fn execute(&self, session: &Session, slug: &Slug, command_id: CommandId, command: Command) -> Result<Made, ApiError>;
    /// The state after an event, for comparing.
    async fn state_after(&self, session: &Session, slug: &Slug, seq: u64) -> Result<State, ApiError>;
    /// Searches all incidents that this reader may see.
    async fn search(&self, session: &Session, text: &str) -> Result<Hits, ApiError>;
    /// Says what a redaction would take out.
    async fn redaction(&self, session: &Session, slug: &Slug, form: RedactForm) -> Result<Redacted, ApiError>;
    /// Takes something out of the record.
    async fn redact(&self, session: &Session, slug: &Slug, command_id: CommandId, form: RedactForm) -> Result<Redacted, ApiError>;
    /// Puts a query in its source's line.
    async fn run(&self, session: &Session, slug: &Slug, command_id: CommandId, form: RunForm) -> Result<RunStarted, ApiError>;
    /// Reads what an action is to change.
    async fn effect(&self, session: &Session, slug: &Slug, form: EffectForm) -> Result<Effect, ApiError>;
    /// Compares the metric of an action before and after, by what the two answers hold.
    async fn measure(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        action: ActionId,
        windows: (EvidenceId, EvidenceId),
    ) -> Result<Made, ApiError>;
    /// How an answer moved from one window to another, in words.
    async fn moved(&self, session: &Session, slug: &Slug, evidence: EvidenceId, windows: (Window, Window)) -> Result<String, ApiError>;
    /// Stops a query that waits or runs.
    async fn cancel(&self, session: &Session, slug: &Slug, command_id: CommandId, evidence: EvidenceId) -> Result<(), ApiError>;
    /// Reads a pasted text; asks nothing.
    async fn read_paste(&self, session: &Session, slug: Option<&Slug>, text: &str) -> Result<PasteRead, ApiError>;
    /// The ratings that this reader may see.
    async fn ratings(&self, session: &Session, slug: &Slug) -> Result<Ratings, ApiError>;
    /// What an evidence's answer holds.
    async fn result(&self, session: &Session, slug: &Slug, evidence: EvidenceId) -> Result<ResultView, ApiError>;
    /// What of an evidence has a time; with these words in it.
    async fn timed(&self, session: &Session, slug: &Slug, evidence: EvidenceId, words: &str) -> Result<Timed, ApiError>;
    /// Puts entries of an evidence on the timeline.
    async fn take_over(&self, session: &Session, slug: &Slug, command_id: CommandId, form: TakeOverForm) -> Result<Made, ApiError>;
    /// Asks a query again that feeds the timeline, up to now, and puts there what is new; answers once that is done.
    async fn feed_timeline(&self, session: &Session, slug: &Slug, command_id: CommandId, first: EvidenceId) -> Result<Made, ApiError>;
    /// Who leads how much, by the evidence that a state holds.
    async fn leadership(&self, session: &Session, slug: &Slug, state: &State, ask: LeadershipAsk) -> Result<LeadershipPage, ApiError>;
    /// Where requests spend their time, by the evidence that a state holds.
    async fn queue_map(&self, session: &Session, slug: &Slug, state: &State, ask: QueueMapAsk) -> Result<QueueMapPage, ApiError>;
    /// Puts the queries for a queue map in the line of a stream's source.
    async fn take_queue_map(&self, session: &Session, slug: &Slug, command_id: CommandId, form: TakeMapForm) -> Result<MapTaken, ApiError>;
    /// Puts the query for a reading of leadership in the line of a stream's source.
    async fn take_leadership(&self, session: &Session, slug: &Slug, command_id: CommandId, form: TakeForm) -> Result<RunStarted, ApiError>;
    /// Adds material with bytes (a paste, a picture) in one act.
    async fn add_bytes(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        command: Command,
        media_type: &str,
        bytes: &[u8],
    ) -> Result<Made, ApiError>;
    /// Makes a join link.
    async fn join_link(&self, session: &Session, slug: &Slug, role: Role, hours: u32) -> Result<JoinLink, ApiError>;
    /// Lists an incident's active join links, newest first.
    async fn list_join_links(&self, _session: &Session, _slug: &Slug) -> Result<Vec<ActiveLink>, ApiError> {
        Ok(Vec::new())
    }
    /// Revokes a join link and signs out its guests.
    async fn revoke_join_link(&self, _session: &Session, _slug: &Slug, _link: &str) -> Result<(), ApiError> {
        Err(ApiError::Missing)
    }
    /// Makes an upload token for a stream, good for so many hours.
    async fn upload_token(&self, session: &Session, slug: &Slug, stream: &StreamKey, hours: u32) -> Result<UploadToken, ApiError>;
    /// Revokes all upload tokens of a stream; answers how many were still good.
    async fn end_upload_tokens(&self, session: &Session, slug: &Slug, stream: &StreamKey) -> Result<u64, ApiError>;
    /// Signs in with a name and a password; answers the cookie's value.
    async fn sign_in(&self, name: &str, password: &str) -> Result<String, ApiError>;
    /// Ends the session of this cookie value.
    async fn sign_out(&self, cookie: &str);
    /// Comes in by a join link under a name; answers the cookie's value and the incident.
    async fn join(&self, secret: &str, name: &str) -> Result<(String, Slug), ApiError>;
    /// Follows a join link without giving up the caller's account. Returns the incident.
    async fn join_with_account(&self, _session: &Session, _secret: &str) -> Result<Slug, ApiError> {
        Err(ApiError::Missing)
    }
    /// Creates the first account with the secret of the setup link. Returns the session cookie.
    async fn create_admin(&self, _secret: &str, _name: &str, _password: &str) -> Result<String, ApiError> {
        Err(ApiError::Missing)
    }
    /// Whether browsers reach this server over HTTPS, so that cookies can be marked `Secure`.
    fn uses_https(&self) -> bool {
        false
    }
    /// Only in the demo: becomes somebody; answers the cookie's value.
    async fn become_person(&self, person: &str) -> Result<String, ApiError>;
    /// Only in the demo: who one may be.
    async fn demo_people(&self) -> Vec<DemoPerson>;
}
