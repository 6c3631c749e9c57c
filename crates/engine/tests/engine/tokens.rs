//! The scope, budget and lifetime of API tokens.

use crate::support::START;
use core_services::access::limits::is_budget_exhausted;
use core_services::auth::{Auth, NewPerson};
use core_services::members::tokens::TokenHolder;
use core_services::requests::ids;
use engine::{Engine, Parts};
use futures::future::join_all;
use ledger::id::{ActorId, CommandId, Slug};
use ledger::model::command::{
    Command, CommandResult, EvidenceCommand, IncidentCommand, NewIncident, NewStream, TeamCommand,
    WatchCommand,
};
use ledger::model::event::Role;
use ledger::model::refusal::RefusalKind;
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::records::{
    AccountChange, AgentRole, IssuedToken, NewToken, RunForm, RunStarted, TokenScope,
};
use services::caller::{Limits, Session};
use services::{
    AccountService, FileService, IncidentService, MemberService, QueryService, WriteService,
};
use sources::Sources;
use sources::clock::Clock;
use sources::config::Config;
use std::sync::Arc;
use store::blobs::FileBlobStore;
use store::{DataFolder, SqliteStore};
use tempfile::TempDir;
use tokio::net::TcpListener;

/// Ada, an administrator, coordinates an incident with the unowned streams `metrics` and `other`.
struct Fixture {
    engine: Engine,
    ada: Session,
    ben: Session,
    slug: Slug,
    folder: TempDir,
    /// Accepts connections and never responds.
    source: TcpListener,
}

async fn start_engine(folder: &TempDir, source: &TcpListener) -> Engine {
    let address = source.local_addr().unwrap();
    let config =
        format!("[[source]]\nname = 'main'\nkind = 'prometheus'\nurl = 'http://{address}'");
    let config = Config::parse(&config, "inquest.toml".as_ref(), &|_| None).unwrap();
    let data = DataFolder::create(folder.path()).unwrap();
    let store = SqliteStore::open(&data).await.unwrap();
    let clock = Clock::fixed(START);
    Engine::new(Parts {
        auth: Auth::new(store.people()),
        store: Arc::new(store),
        bodies: Arc::new(FileBlobStore::new(data.blobs())),
        sources: Sources::new(&config.sources, clock.clone()).unwrap(),
        clock,
        build: String::new(),
        public_url: String::new(),
        demo: false,
    })
}

async fn add_account(engine: &Engine, name: &str, admin: bool) -> Session {
    let new = NewPerson { name, admin, agent: false };
    engine.auth.add_without_password(&name.into(), new, START).await.unwrap();
    engine.access.impersonate(name).await.unwrap()
}

async fn open_incident(engine: &Engine, session: &Session, title: &str) -> Slug {
    let stream =
        |name: &str| NewStream { name: name.into(), source: Some("main".into()), owner: None };
    let incident = NewIncident {
        title: title.into(),
        severity: 2,
        onset: None,
        description: String::new(),
        labels: Default::default(),
        streams: vec![stream("metrics"), stream("other")],
        solo: false,
        private: false,
    };
    engine
        .writer
        .create_incident(
            session,
            ids::command(),
            Command::Incident(IncidentCommand::Open(incident)),
        )
        .await
        .unwrap()
}

fn investigator() -> AgentRole {
    AgentRole::Investigator { stream: "metrics".into() }
}

fn assign(stream: &str, owner: &ActorId) -> Command {
    Command::Team(TeamCommand::OwnStream { stream: stream.into(), owner: Some(owner.clone()) })
}

#[track_caller]
fn assert_refused<T: std::fmt::Debug>(result: Result<T, ApiError>, kind: RefusalKind) {
    let is_refused = matches!(&result, Err(ApiError::Refused { refusal }) if refusal.kind == kind);
    assert!(is_refused, "{result:?}");
}

impl Fixture {
    async fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let source = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let engine = start_engine(&folder, &source).await;
        let ada = add_account(&engine, "Ada", true).await;
        let ben = add_account(&engine, "Ben", false).await;
        let slug = open_incident(&engine, &ada, "Consumers lag").await;
        Self { engine, ada, ben, slug, folder, source }
    }

    /// The token lasts one hour and three queries.
    async fn issue(
        &self,
        issuer: &Session,
        role: Option<AgentRole>,
    ) -> Result<IssuedToken, ApiError> {
        let incident = self.slug.clone();
        let scope = role.map_or(TokenScope::Personal, |role| TokenScope::Agent { incident, role });
        let new = NewToken { name: "Robot".into(), scope, hours: 1, query_budget: 3 };
        self.engine.members.create_token(issuer, new).await
    }

    async fn connect(&self, issuer: &Session, role: Option<AgentRole>) -> (TokenHolder, String) {
        let secret = self.issue(issuer, role).await.unwrap().secret;
        (self.engine.members.authenticate_token(&secret).await.unwrap(), secret)
    }

    async fn is_rejected(&self, secret: &str) -> bool {
        matches!(self.engine.members.authenticate_token(secret).await, Err(ApiError::SignIn))
    }

    async fn state(&self) -> Arc<State> {
        self.engine.access.authorize_incident(&self.ada, &self.slug).await.unwrap().1
    }

    async fn execute(
        &self,
        caller: &TokenHolder,
        command: Command,
    ) -> Result<CommandResult, ApiError> {
        self.engine
            .writer
            .execute_command(&caller.session, &self.slug, ids::command(), command)
            .await
    }

    async fn query(&self, caller: &TokenHolder, stream: &str) -> Result<RunStarted, ApiError> {
        self.send_query(caller, stream, "up", ids::command()).await
    }

    async fn send_query(
        &self,
        caller: &TokenHolder,
        stream: &str,
        text: &str,
        id: CommandId,
    ) -> Result<RunStarted, ApiError> {
        let form = RunForm {
            stream: stream.into(),
            language: "promql".into(),
            text: text.into(),
            from: "-10m".into(),
            to: "now".into(),
            step: "60".into(),
            time_field: String::new(),
            index: String::new(),
            size: String::new(),
            question: None,
            rerun_of: None,
            control_of: None,
            expects: None,
        };
        self.engine.queries.run_query(&caller.session, &self.slug, id, form).await
    }
}

#[tokio::test]
async fn an_agent_can_neither_query_nor_be_given_another_stream() {
    let fixture = Fixture::new().await;
    let (agent, _) = fixture.connect(&fixture.ada, Some(investigator())).await;
    let (ada, _) = fixture.connect(&fixture.ada, None).await;
    fixture.query(&agent, "metrics").await.unwrap();
    for caller in [&agent, &ada] {
        assert!(fixture.execute(caller, assign("other", &agent.token.actor)).await.is_err());
    }
    assert_refused(fixture.query(&agent, "other").await, RefusalKind::Forbidden);
    fixture.execute(&ada, assign("other", &ada.token.actor)).await.unwrap();
}

#[tokio::test]
async fn an_agent_cannot_read_list_or_search_another_incident() {
    let fixture = Fixture::new().await;
    let other = open_incident(&fixture.engine, &fixture.ada, "Payroll outage").await;
    assert_eq!(
        fixture.engine.reader.search_incidents(&fixture.ada, "payroll").await.unwrap().hits.len(),
        1
    );
    for role in [investigator(), AgentRole::Coordinator, AgentRole::Reader] {
        let engine = &fixture.engine;
        let (TokenHolder { session, .. }, _) = fixture.connect(&fixture.ada, Some(role)).await;
        assert_eq!(
            engine.access.authorize_read(&session, &other).await.err(),
            Some(ApiError::Missing)
        );
        assert_eq!(engine.reader.summarize_incidents(&session).await.unwrap().len(), 1);
        assert!(engine.reader.search_incidents(&session, "payroll").await.unwrap().hits.is_empty());
    }
}

#[tokio::test]
async fn coordinating_and_reading_agents_take_neither_command_nor_a_stream() {
    let fixture = Fixture::new().await;
    for role in [AgentRole::Coordinator, AgentRole::Reader] {
        let (agent, _) = fixture.connect(&fixture.ada, Some(role)).await;
        assert!(fixture.execute(&agent, assign("metrics", &agent.token.actor)).await.is_err());
        assert_refused(fixture.query(&agent, "metrics").await, RefusalKind::Forbidden);
    }
    assert_eq!(fixture.state().await.incident.as_ref().unwrap().coordinator.0, "Ada");
}

#[tokio::test]
async fn concurrent_queries_spend_exactly_the_budget_and_a_restart_does_not_refill_it() {
    for role in [Some(investigator()), None] {
        let fixture = Fixture::new().await;
        let (caller, secret) = fixture.connect(&fixture.ben, role).await;
        fixture.execute(&caller, assign("metrics", &caller.token.actor)).await.unwrap();
        let results = join_all((0..8).map(|_| fixture.query(&caller, "metrics"))).await;
        let refused = results.iter().filter(|one| one.as_ref().is_err_and(is_budget_exhausted));
        assert_eq!((refused.count(), fixture.state().await.evidence.len()), (5, 3));

        let restarted = start_engine(&fixture.folder, &fixture.source).await;
        assert_eq!(
            restarted.members.authenticate_token(&secret).await.unwrap().token.queries_left(),
            0
        );
    }
}

#[tokio::test]
async fn repeated_and_invalid_queries_are_free() {
    let fixture = Fixture::new().await;
    let (agent, secret) = fixture.connect(&fixture.ada, Some(investigator())).await;
    for (text, id) in [("up", "first-query"), ("up", "first-query"), ("sum(", "second-query")] {
        fixture.send_query(&agent, "metrics", text, id.into()).await.unwrap();
    }
    assert_eq!(
        fixture.engine.members.authenticate_token(&secret).await.unwrap().token.queries_used,
        1
    );
}

#[tokio::test]
async fn a_token_cannot_create_access_that_outlasts_it() {
    let fixture = Fixture::new().await;
    let engine = &fixture.engine;
    let (TokenHolder { session, .. }, _) = fixture.connect(&fixture.ada, None).await;
    let (slug, forbidden) = (&fixture.slug, RefusalKind::Forbidden);
    let new = NewToken::new("Another", TokenScope::Personal);
    assert_refused(engine.members.create_token(&session, new).await, forbidden);
    assert_refused(
        engine.members.create_join_link(&session, slug, Role::Reader, 1).await,
        forbidden,
    );
    assert_refused(
        engine.files.create_upload_token(&session, slug, &"metrics".into(), 1).await,
        forbidden,
    );
    assert_refused(
        engine.accounts.create_account(&session, "Cy", "a long password", true).await,
        forbidden,
    );

    let (agent, _) = fixture.connect(&fixture.ada, Some(investigator())).await;
    fixture.query(&agent, "metrics").await.unwrap();
    let watch = WatchCommand::Pin { evidence: "E-1".parse().unwrap(), every_secs: 60 };
    assert_refused(
        fixture.execute(&agent, Command::Evidence(EvidenceCommand::Watch(watch))).await,
        forbidden,
    );
    let session = Session { limits: Limits::None, ..agent.session };
    let unlimited = TokenHolder { session, ..agent };
    assert_eq!(fixture.query(&unlimited, "metrics").await.err(), Some(ApiError::SignIn));
}

#[tokio::test]
async fn a_token_expires_on_time() {
    let fixture = Fixture::new().await;
    let (_, secret) = fixture.connect(&fixture.ada, Some(AgentRole::Reader)).await;
    fixture.engine.clock.set(START.plus_secs(3599));
    assert!(!fixture.is_rejected(&secret).await);
    fixture.engine.clock.set(START.plus_secs(3600));
    assert!(fixture.is_rejected(&secret).await);
}

#[tokio::test]
async fn revoking_frees_the_stream_and_keeps_the_agents_name() {
    let fixture = Fixture::new().await;
    let Fixture { engine, ada, ben, slug, .. } = &fixture;
    let (agent, secret) = fixture.connect(ada, Some(investigator())).await;
    fixture.query(&agent, "metrics").await.unwrap();
    assert_refused(fixture.issue(ben, Some(investigator())).await, RefusalKind::Forbidden);
    assert_refused(engine.members.revoke_token(ben, &agent.token.id).await, RefusalKind::Forbidden);

    engine.members.revoke_token(ada, &agent.token.id).await.unwrap();
    assert!(fixture.is_rejected(&secret).await);
    assert_refused(fixture.query(&agent, "metrics").await, RefusalKind::Forbidden);
    let (_, state, names) = engine.access.authorize_read(ada, slug).await.unwrap();
    let author = &names.0[&state.evidence.values().next().unwrap().recorded.by];
    assert_eq!((author.name.as_str(), author.agent), ("Robot", true));
    assert_eq!(state.streams[0].owner, None);
}

#[tokio::test]
async fn tokens_end_with_their_creators_membership_or_account() {
    let fixture = Fixture::new().await;
    let Fixture { engine, ada, ben, slug, .. } = &fixture;
    let set_role = |role| engine.members.set_member(ada, slug, ids::command(), "Ben".into(), role);
    set_role(Some(Role::Investigator)).await.unwrap();
    let (_, agent) = fixture.connect(ben, Some(investigator())).await;
    let (_, personal) = fixture.connect(ben, None).await;

    set_role(None).await.unwrap();
    assert!(fixture.is_rejected(&agent).await);
    assert!(!fixture.is_rejected(&personal).await);
    for change in [AccountChange::Disable, AccountChange::Enable] {
        engine.accounts.change_account(ada, &"Ben".into(), change).await.unwrap();
        assert!(fixture.is_rejected(&personal).await);
    }
}

#[tokio::test]
async fn losing_write_access_revokes_a_members_agents_and_invite_links() {
    for (role, revoked) in
        [(None, true), (Some(Role::Reader), true), (Some(Role::Responder), false)]
    {
        let fixture = Fixture::new().await;
        let Fixture { engine, ada, ben, slug, .. } = &fixture;
        let set_role =
            |role| engine.members.set_member(ada, slug, ids::command(), "Ben".into(), role);
        set_role(Some(Role::Investigator)).await.unwrap();
        let (_, agent) = fixture.connect(ben, Some(investigator())).await;
        let (ledger, ..) = engine.access.authorize_read(ada, slug).await.unwrap();
        let expires = START.plus_secs(3600);
        for issuer in ["Ada", "Ben"] {
            engine
                .auth
                .make_link(&ledger, Role::Investigator, &issuer.into(), expires)
                .await
                .unwrap();
        }

        set_role(role).await.unwrap();
        assert_eq!(fixture.is_rejected(&agent).await, revoked);
        let links = engine.members.load_roster(ada, slug, None).await.unwrap().links;
        let has_link = |name: &str| links.iter().any(|link| link.created_by == name);
        assert_eq!((has_link("Ada"), has_link("Ben")), (true, !revoked));
    }
}
