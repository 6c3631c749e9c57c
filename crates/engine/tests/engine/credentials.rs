//! An agent credential follows its owner's access. The ledger's tests have the rules of its seat.

use crate::support::START;
use core_services::access::command_line_session;
use core_services::access::limits::is_budget_exhausted;
use core_services::auth::{Auth, NewPerson, ProviderUser};
use core_services::members::seats::{Bearer, CredentialHolder, Seat};
use core_services::requests::ids;
use engine::{Engine, Parts};
use ledger::access::agents::SeatRole;
use ledger::id::{ActorId, Slug};
use ledger::model::command::{Command, IncidentCommand, NewIncident, NewStream, TeamCommand};
use ledger::model::event::Role;
use ledger::model::state::State;
use service_types::credentials::{IssuedCredential, NewCredential};
use service_types::error::ApiError;
use service_types::records::{AccountChange, AgentRole, NewToken, RunForm, RunStarted, TokenScope};
use services::caller::Session;
use services::{AccountService, IncidentService, MemberService, QueryService, WriteService};
use sources::Sources;
use sources::clock::Clock;
use sources::config::{Config, SignInConfig};
use std::sync::Arc;
use store::blobs::FileBlobStore;
use store::{DataFolder, SqliteStore};
use tempfile::TempDir;
use tokio::net::TcpListener;

const ISSUER: &str = "https://id.example";
const DAY: i64 = 86_400;

/// Ada is an administrator. Only the group `sre` may query the source `payments`.
struct Fixture {
    engine: Engine,
    ada: Session,
    ben: Session,
    _folder: TempDir,
    /// Accepts connections and never responds.
    _source: TcpListener,
}

fn id_of(session: &Session) -> ActorId {
    session.me.as_ref().unwrap().actor.id.clone()
}

fn describe_incident(title: &str) -> NewIncident {
    let stream =
        |name: &str| NewStream { name: name.into(), source: Some(name.into()), owner: None };
    NewIncident {
        title: title.into(),
        severity: 2,
        onset: None,
        description: String::new(),
        labels: Default::default(),
        streams: vec![stream("metrics"), stream("payments")],
        solo: false,
        private: false,
    }
}

async fn add_account(engine: &Engine, name: &str, admin: bool) -> Session {
    let new = NewPerson { name, admin, agent: false };
    engine.auth.add_without_password(&name.into(), new, START).await.unwrap();
    engine.access.impersonate(name).await.unwrap()
}

async fn query(engine: &Engine, seat: &Seat, stream: &str) -> Result<RunStarted, ApiError> {
    let form = RunForm {
        stream: stream.into(),
        language: "promql".into(),
        text: "up".into(),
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
    let slug = seat.session.only.as_ref().unwrap();
    engine.queries.run_query(&seat.session, slug, ids::command(), form).await
}

/// Whether it finds the incident titled "Payroll outage" by its slug, in the list and by search.
async fn find_payroll(engine: &Engine, agent: &CredentialHolder, slug: &Slug) -> [bool; 3] {
    let session = &agent.session;
    [
        agent.seat(slug).await.is_ok(),
        !engine.reader.summarize_incidents(session).await.unwrap().is_empty(),
        !engine.reader.search_incidents(session, "payroll").await.unwrap().hits.is_empty(),
    ]
}

impl Fixture {
    async fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let source = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = source.local_addr().unwrap();
        let describe = |name| {
            format!("[[source]]\nname = '{name}'\nkind = 'prometheus'\nurl = 'http://{address}'\n")
        };
        let text = format!(
            "{}[sign_in]\npasswords = true\n[sign_in.oidc]\nissuer = '{ISSUER}'\nclient_id = 'inquest'\n\
             allowed_groups = ['*']\ntoken_days = 3\nsource_groups.payments = ['sre']",
            ["metrics", "payments", "edge"].map(describe).concat()
        );
        let config = Config::parse(&text, "inquest.toml".as_ref(), &|_| None).unwrap();
        let sign_in = SignInConfig::parse(&text, "inquest.toml".as_ref()).unwrap();
        let data = DataFolder::create(folder.path()).unwrap();
        let store = SqliteStore::open(&data).await.unwrap();
        let clock = Clock::fixed(START);
        let engine = Engine::new(Parts {
            auth: Auth::new(store.people()).with_config(sign_in),
            store: Arc::new(store),
            bodies: Arc::new(FileBlobStore::new(data.blobs())),
            sources: Sources::new(&config.sources, clock.clone()).unwrap(),
            clock,
            build: String::new(),
            public_url: String::new(),
            demo: false,
        });
        let ada = add_account(&engine, "Ada", true).await;
        let ben = add_account(&engine, "Ben", false).await;
        Self { engine, ada, ben, _folder: folder, _source: source }
    }

    async fn sign_in_cleo(&self, group: &str) -> Session {
        let user = ProviderUser {
            issuer: ISSUER.into(),
            subject: "cleo".into(),
            names: vec!["Cleo".into()],
            groups: vec![group.into()],
        };
        let cookie = self.engine.accounts.sign_in_with_provider(&user, None).await.unwrap();
        self.engine.access.authenticate(Some(&cookie)).await.unwrap()
    }

    async fn open(&self, session: &Session, title: &str) -> Slug {
        let command = Command::Incident(IncidentCommand::Open(describe_incident(title)));
        self.engine.writer.create_incident(session, ids::command(), command).await.unwrap()
    }

    /// The credential allows two queries a day.
    async fn issue(&self, owner: &Session) -> IssuedCredential {
        let new = NewCredential { daily_queries: 2, ..NewCredential::default() };
        self.engine.members.create_credential(owner, new).await.unwrap()
    }

    async fn authenticate(&self, secret: &str) -> Option<CredentialHolder> {
        match self.engine.members.authenticate_bearer(secret).await {
            Ok(Bearer::Credential(caller)) => Some(caller),
            Err(ApiError::SignIn) => None,
            _ => panic!("neither a credential nor a refusal"),
        }
    }

    async fn connect(&self, owner: &Session) -> CredentialHolder {
        self.authenticate(&self.issue(owner).await.secret).await.unwrap()
    }

    async fn set_role(&self, slug: &Slug, member: ActorId, role: Option<Role>) {
        self.engine
            .members
            .set_member(&self.ada, slug, ids::command(), member, role)
            .await
            .unwrap();
    }

    async fn state(&self, slug: &Slug) -> Arc<State> {
        self.engine.access.authorize_incident(&command_line_session(), slug).await.unwrap().1
    }

    /// Returns the secret of an upload URL.
    async fn create_upload(&self, seat: &Seat, slug: &Slug) -> String {
        let stream = "metrics".into();
        let (url, _) = self
            .engine
            .files
            .create_upload_url(&seat.session, slug, &stream, "a.txt")
            .await
            .unwrap();
        url.rsplit_once("token=").unwrap().1.to_owned()
    }

    async fn accepts_upload(&self, slug: &Slug, secret: &str) -> bool {
        let anonymous = self.engine.access.authenticate(None).await.unwrap();
        self.engine.access.authenticate_upload(&anonymous, slug, Some(secret)).await.is_ok()
    }
}

#[tokio::test]
async fn it_writes_nothing_until_it_joins_and_then_works_as_its_owners_agent() {
    let fixture = Fixture::new().await;
    let slug = fixture.open(&fixture.ben, "Consumers lag").await;
    let agent = fixture.connect(&fixture.ben).await;
    let before = fixture.state(&slug).await.seq;
    let reader = agent.seat(&slug).await.unwrap();
    assert_eq!((&reader.role, &reader.role_after_joining), (&SeatRole::Reader, &SeatRole::Alone));
    assert!(query(&fixture.engine, &reader, "metrics").await.is_err());
    let join = Command::Team(TeamCommand::Join { role: Role::Reader });
    assert!(
        fixture
            .engine
            .writer
            .execute_command(&reader.session, &slug, ids::command(), join)
            .await
            .is_err()
    );
    assert_eq!(fixture.state(&slug).await.seq, before);

    let seat = agent.join(&slug, Some("edge")).await.unwrap();
    assert_eq!(seat.queryable, ["metrics".into(), "edge".into()]);
    for stream in ["metrics", "edge"] {
        query(&fixture.engine, &seat, stream).await.unwrap();
    }
    let (_, state, names) =
        fixture.engine.access.authorize_read(&fixture.ada, &slug).await.unwrap();
    assert!(state.incident.as_ref().unwrap().solo);
    let author = &state.evidence.values().next().unwrap().recorded.by;
    assert_eq!(names.0[author].name, "Ben's agent");
    assert_eq!(state.find_agent_owner(author), Some(id_of(&fixture.ben)));
}

#[tokio::test]
async fn it_sees_a_private_incident_only_while_its_owner_does() {
    let fixture = Fixture::new().await;
    let open = Command::Incident(IncidentCommand::Open(NewIncident {
        private: true,
        ..describe_incident("Payroll outage")
    }));
    let slug =
        fixture.engine.writer.create_incident(&fixture.ada, ids::command(), open).await.unwrap();
    let agent = fixture.connect(&fixture.ben).await;
    assert_eq!(find_payroll(&fixture.engine, &agent, &slug).await, [false; 3]);
    assert_eq!(agent.join(&slug, None).await.err(), Some(ApiError::Missing));

    fixture.set_role(&slug, id_of(&fixture.ben), Some(Role::Investigator)).await;
    assert_eq!(find_payroll(&fixture.engine, &agent, &slug).await, [true; 3]);
    let seat = agent.join(&slug, Some("metrics")).await.unwrap();
    let upload = fixture.create_upload(&seat, &slug).await;

    fixture.set_role(&slug, id_of(&fixture.ben), None).await;
    assert_eq!(find_payroll(&fixture.engine, &agent, &slug).await, [false; 3]);
    assert_eq!(query(&fixture.engine, &seat, "metrics").await.err(), Some(ApiError::Missing));
    assert!(!fixture.accepts_upload(&slug, &upload).await);
}

#[tokio::test]
async fn a_removal_also_stops_its_owners_next_credential_and_token() {
    let fixture = Fixture::new().await;
    let slug = fixture.open(&fixture.ada, "Payroll outage").await;
    let agent = fixture.connect(&fixture.ben).await;
    agent.join(&slug, Some("metrics")).await.unwrap();
    fixture.set_role(&slug, agent.credential.agent.clone(), None).await;

    let next = fixture.connect(&fixture.ben).await;
    assert_eq!(find_payroll(&fixture.engine, &agent, &slug).await, [false; 3]);
    assert_eq!(find_payroll(&fixture.engine, &next, &slug).await, [false; 3]);
    let role = AgentRole::Investigator { stream: "metrics".into() };
    let token = NewToken::new("Robot", TokenScope::Agent { incident: slug.clone(), role });
    assert!(fixture.engine.members.create_token(&fixture.ben, token).await.is_err());

    let roster = fixture.engine.members.load_roster(&fixture.ada, &slug, None).await.unwrap();
    let removed = roster.candidates.into_iter().find(|one| one.name == "Ben's agent").unwrap();
    fixture.set_role(&slug, removed.id, Some(Role::Investigator)).await;
    assert_eq!(find_payroll(&fixture.engine, &next, &slug).await, [true; 3]);
}

#[tokio::test]
async fn it_follows_its_owners_groups_and_last_sign_in() {
    let fixture = Fixture::new().await;
    let cleo = fixture.sign_in_cleo("sre").await;
    let slug = fixture.open(&cleo, "Refunds fail").await;
    let secret = fixture.issue(&cleo).await.secret;
    let agent = fixture.authenticate(&secret).await.unwrap();
    let seat = agent.join(&slug, None).await.unwrap();
    query(&fixture.engine, &seat, "payments").await.unwrap();

    fixture.sign_in_cleo("staff").await;
    assert!(query(&fixture.engine, &seat, "payments").await.is_err());
    assert!(agent.join(&slug, Some("payments")).await.is_err());
    assert_eq!(agent.seat(&slug).await.unwrap().queryable, ["metrics".into()]);

    fixture.engine.clock.set(START.plus_secs(3 * DAY));
    assert!(fixture.authenticate(&secret).await.is_none());
    fixture.sign_in_cleo("staff").await;
    assert!(fixture.authenticate(&secret).await.is_some());
    fixture
        .engine
        .accounts
        .change_account(&fixture.ada, &id_of(&cleo), AccountChange::Unlink)
        .await
        .unwrap();
    assert!(fixture.authenticate(&secret).await.is_none());
}

#[tokio::test]
async fn an_administrators_agent_has_none_of_their_rights() {
    let fixture = Fixture::new().await;
    let open = Command::Incident(IncidentCommand::Open(NewIncident {
        private: true,
        ..describe_incident("Payroll outage")
    }));
    let private =
        fixture.engine.writer.create_incident(&fixture.ben, ids::command(), open).await.unwrap();
    let issued = fixture.issue(&fixture.ada).await;
    let agent = fixture.authenticate(&issued.secret).await.unwrap();
    assert_eq!(find_payroll(&fixture.engine, &agent, &private).await, [false; 3]);

    let slug = fixture.open(&fixture.ada, "Consumers lag").await;
    let (engine, session) = (&fixture.engine, agent.join(&slug, None).await.unwrap().session);
    let scope = TokenScope::Agent { incident: slug, role: AgentRole::Reader };
    assert!(engine.accounts.list_accounts(&session).await.is_err());
    assert!(engine.members.create_token(&session, NewToken::new("Robot", scope)).await.is_err());
    assert!(engine.members.create_credential(&session, NewCredential::default()).await.is_err());
    assert_eq!(
        fixture.engine.members.authenticate_token(&issued.secret).await.err(),
        Some(ApiError::SignIn)
    );
}

#[tokio::test]
async fn its_budget_covers_all_incidents_and_is_renewed_each_day() {
    let fixture = Fixture::new().await;
    let agent = fixture.connect(&fixture.ben).await;
    let mut seats = Vec::new();
    for title in ["Consumers lag", "Refunds fail"] {
        let seat = agent.join(&fixture.open(&fixture.ben, title).await, None).await.unwrap();
        query(&fixture.engine, &seat, "metrics").await.unwrap();
        seats.push(seat);
    }
    assert!(is_budget_exhausted(&query(&fixture.engine, &seats[0], "metrics").await.unwrap_err()));
    fixture.engine.clock.set(START.plus_secs(DAY));
    query(&fixture.engine, &seats[0], "metrics").await.unwrap();
}

#[tokio::test]
async fn revoking_frees_its_streams_ends_its_uploads_and_keeps_its_name() {
    let fixture = Fixture::new().await;
    let slug = fixture.open(&fixture.ada, "Consumers lag").await;
    let IssuedCredential { secret, info, .. } = fixture.issue(&fixture.ben).await;
    let seat = fixture.authenticate(&secret).await.unwrap().join(&slug, None).await.unwrap();
    assert_eq!(seat.chosen, Some("metrics".into()), "Ben may not query the other stream");
    let upload = fixture.create_upload(&seat, &slug).await;
    assert!(fixture.accepts_upload(&slug, &upload).await);

    let stranger = add_account(&fixture.engine, "Dan", false).await;
    assert_eq!(fixture.engine.members.list_credentials(&stranger).await.unwrap(), []);
    assert_eq!(
        fixture.engine.members.revoke_credential(&stranger, &info.id).await,
        Err(ApiError::Missing)
    );
    fixture.engine.members.revoke_credential(&fixture.ben, &info.id).await.unwrap();

    assert!(fixture.authenticate(&secret).await.is_none());
    assert!(!fixture.accepts_upload(&slug, &upload).await);
    let (_, state, names) =
        fixture.engine.access.authorize_read(&fixture.ada, &slug).await.unwrap();
    assert!(state.streams.iter().all(|stream| stream.owner.is_none()));
    assert_eq!(names.0[&info.agent].name, "Ben's agent");
    let members = fixture.engine.members.list_member_agents(&fixture.ada, &slug).await.unwrap();
    assert_eq!((members[0].owner_name.as_str(), &members[0].role), ("Ben", &None));
}

#[tokio::test]
async fn it_outlasts_a_new_password_but_not_its_lifetime_or_a_disabled_owner() {
    let fixture = Fixture::new().await;
    let (engine, ben) = (&fixture.engine, id_of(&fixture.ben));
    let secret = fixture.issue(&fixture.ben).await.secret;
    engine.accounts.reset_password(&fixture.ada, &ben, "another long password").await.unwrap();
    for (secs, is_valid) in [(90 * DAY, false), (90 * DAY - 1, true)] {
        engine.clock.set(START.plus_secs(secs));
        assert_eq!(fixture.authenticate(&secret).await.is_some(), is_valid, "after {secs} s");
    }
    for change in [AccountChange::Disable, AccountChange::Enable] {
        engine.accounts.change_account(&fixture.ada, &ben, change).await.unwrap();
        assert!(fixture.authenticate(&secret).await.is_none());
    }
    let too_long =
        NewCredential { hours: NewCredential::MAX_HOURS + 1, ..NewCredential::default() };
    assert!(engine.members.create_credential(&fixture.ada, too_long).await.is_err());
}
