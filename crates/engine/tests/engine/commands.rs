//! Command rules, and behaviour under store failures, restarts and slow reads.

use core_services::auth::{Auth, NewPerson};
use core_services::files::upload::{NewUpload, UploadError};
use core_services::parsing::stored::raw_of;
use core_services::reading::subscription::SubscriptionEnd;
use core_services::requests::ids;
use engine::{Engine, Parts};
use futures::{FutureExt, StreamExt};
use ledger::access::authorization::{Act, may};
use ledger::id::{ActorId, EvidenceId, LedgerId, Slug, StreamKey};
use ledger::model::actor::{Actor, ActorKind, AuthMethod, Name};
use ledger::model::command::{
    Command, CommandResult, EvidenceCommand, IncidentCommand, NewIncident, NewStream, NoteCommand,
    TeamCommand, WatchCommand,
};
use ledger::model::event::{Material, QueryEnd, TimelineEntryKind};
use ledger::model::state::{EvidenceKind, Progress, State};
use service_types::error::ApiError;
use service_types::records::{
    LeadershipParams, Me, RedactForm, RunForm, RunStarted, TimelineImportForm,
};
use services::caller::{Caller, Limits, Session};
use services::{FileService, QueryService, RedactionService, ReportService};
use sources::clock::Clock;
use sources::config::{AutomationConfig, Config, SignInConfig};
use sources::{CompletionRequest, Sources};
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions, Executor, SqliteConnection};
use std::fs::{self, File, OpenOptions};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command as Program;
use std::sync::Arc;
use std::time::Duration;
use store::blobs::FileBlobStore;
use store::bundle::{bundle, import};
use store::{DataFolder, SqliteStore};
use tempfile::TempDir;

/// Far longer than anything here takes.
const TIMEOUT: Duration = Duration::from_secs(30);
/// Two partitions, as `kafka-topics --describe` prints them.
const LEADERS: &str = "\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n\tTopic: a\tPartition: 1\tLeader: 2\tReplicas: 2\tIsr: 2\n";

/// Ada's solo incident with one stream. Its source refuses connections, so queries are recorded as
/// failed.
struct Fixture {
    engine: Engine,
    ada: Session,
    slug: Slug,
    ledger: LedgerId,
    data: DataFolder,
    _folder: TempDir,
}

impl Fixture {
    async fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let data = DataFolder::create(folder.path()).unwrap();
        let engine = start_engine(&data).await;
        let actor = Actor {
            id: ActorId::from("ada"),
            nature: ActorKind::Person,
            via: AuthMethod::Account { admin: false },
        };
        let stream = NewStream {
            name: "metrics".into(),
            source: Some("metrics".into()),
            owner: Some(actor.id.clone()),
        };
        let incident = NewIncident {
            title: "Consumers lag".into(),
            severity: 2,
            onset: None,
            description: String::new(),
            labels: Default::default(),
            streams: vec![stream],
            solo: true,
            private: false,
        };
        let slug = engine
            .writer
            .open_incident(
                &Caller::without_token(actor.clone()),
                &"open-incident".into(),
                &Command::Incident(IncidentCommand::Open(incident)),
            )
            .await
            .unwrap();
        let ledger = engine.incidents.ledger_at(&slug).await.unwrap();
        let name = Name { name: "Ada".into(), by_link: false, agent: false };
        let ada =
            Session { me: Some(Me { actor, name }), only: None, zone: None, limits: Limits::None };
        Self { engine, ada, slug, ledger, data, _folder: folder }
    }

    async fn add_member(&self, name: &str, nature: ActorKind) -> ActorId {
        let actor = Actor { id: name.into(), nature, via: AuthMethod::Account { admin: false } };
        let person = NewPerson { name, admin: false, agent: actor.nature == ActorKind::Agent };
        self.engine
            .auth
            .add_without_password(&actor.id, person, self.engine.clock.now())
            .await
            .unwrap();
        let state = self.engine.incidents.state(&self.ledger).await.unwrap();
        let role = may(&state, &actor, Act::ReadIncident).unwrap().role();
        self.engine
            .writer
            .execute(
                &Caller::without_token(actor.clone()),
                &self.ledger,
                &ids::command(),
                &Command::Team(TeamCommand::Join { role }),
            )
            .await
            .unwrap();
        actor.id
    }

    async fn run_query(&self) -> EvidenceId {
        let form = RunForm {
            stream: StreamKey::from("metrics"),
            language: "promql".into(),
            text: "up".into(),
            from: "2026-09-10 13:00".into(),
            to: "2026-09-10 13:10".into(),
            step: "60".into(),
            time_field: String::new(),
            index: String::new(),
            size: String::new(),
            question: None,
            rerun_of: None,
            control_of: None,
            expects: None,
        };
        match self
            .engine
            .queries
            .run_query(&self.ada, &self.slug, "run-a-query".into(), form)
            .await
            .unwrap()
        {
            RunStarted::InLine { evidence, .. } => evidence,
            not_sent @ RunStarted::NotSent { .. } => unreachable!("{not_sent:?}"),
        }
    }

    /// Waits until a run's outcome is recorded.
    async fn wait_for_outcome(&self, engine: &Engine, evidence: EvidenceId) -> Progress {
        let mut events = engine.incidents.load_incident(&self.ledger).await.unwrap().tail().watch();
        let ended = async {
            loop {
                let state = engine.incidents.state(&self.ledger).await.unwrap();
                match &state.evidence.get(&evidence).unwrap().what {
                    EvidenceKind::Run(run) if run.progress != Progress::Pending => {
                        return run.progress.clone();
                    }
                    _ => events.changed().await.unwrap(),
                }
            }
        };
        tokio::time::timeout(TIMEOUT, ended).await.expect("the end of the run is on record")
    }

    async fn database(&self) -> SqliteConnection {
        SqliteConnectOptions::new().filename(self.data.database()).connect().await.unwrap()
    }

    /// Makes the store reject query results until the trigger is dropped.
    async fn reject_results(&self) -> SqliteConnection {
        let mut database = self.database().await;
        let trigger = "create trigger refuse_answers before insert on events when new.kind = 'query.answered' begin select raise(abort, 'disk full'); end";
        database.execute(trigger).await.unwrap();
        database
    }

    /// Waits until the source's queue shows an unsaved result.
    async fn wait_until_unsaved(&self) {
        let shown = async {
            while !self
                .engine
                .catalog
                .list_sources(Some((&self.ledger, &self.slug)))
                .iter()
                .flat_map(|source| &source.queue)
                .any(|run| run.unsaved)
            {
                tokio::task::yield_now().await;
            }
        };
        tokio::time::timeout(TIMEOUT, shown)
            .await
            .expect("the page is told that the answer is not saved");
    }

    async fn paste(&self, command: &str, text: &str) -> EvidenceId {
        let (stream, material) = (StreamKey::from("metrics"), Material::Paste);
        let paste = Command::Evidence(EvidenceCommand::Add {
            stream,
            title: "a paste".into(),
            material,
            raw: None,
            question: None,
        });
        let adding = self.engine.files.add_attachment(
            &self.ada,
            &self.slug,
            command.into(),
            paste,
            "text/plain",
            text.as_bytes(),
        );
        let outcome =
            tokio::time::timeout(TIMEOUT, adding).await.expect("writes are not blocked").unwrap();
        outcome.ids.first().unwrap().to_string().parse().unwrap()
    }

    /// Replaces a body with a FIFO, which blocks its reader. Returns the path and the original
    /// content.
    async fn make_pipe(&self, evidence: EvidenceId) -> (PathBuf, Vec<u8>) {
        let state = self.engine.incidents.state(&self.ledger).await.unwrap();
        let body = &raw_of(state.evidence.get(&evidence).unwrap()).unwrap().body;
        let file = self.data.blobs().join(&self.ledger.0).join(format!("{body}.zst"));
        let bytes = fs::read(&file).unwrap();
        fs::remove_file(&file).unwrap();
        assert!(Program::new("mkfifo").arg(&file).status().unwrap().success());
        (file, bytes)
    }

    async fn list_losses(&self, form: &RedactForm) -> String {
        let preview = self.engine.redactor.preview_redaction(&self.ada, &self.slug, form.clone());
        preview.await.unwrap().summarize()
    }

    async fn import_all(
        &self,
        command: &str,
        evidence: EvidenceId,
    ) -> Result<CommandResult, ApiError> {
        let (kind, stream) = (TimelineEntryKind::Moment, StreamKey::from("metrics"));
        let form = TimelineImportForm {
            evidence,
            lines: String::new(),
            all: true,
            kind,
            zone: String::new(),
            channel: String::new(),
            stream,
        };
        self.engine.files.import_into_timeline(&self.ada, &self.slug, command.into(), form).await
    }
}

/// Opens a FIFO for writing, which waits for a reader.
async fn open_pipe(pipe: PathBuf) -> File {
    tokio::task::spawn_blocking(move || OpenOptions::new().write(true).open(pipe))
        .await
        .unwrap()
        .unwrap()
}

async fn start_engine(data: &DataFolder) -> Engine {
    start_engine_with(data, "").await
}

async fn start_engine_with(data: &DataFolder, source_settings: &str) -> Engine {
    let config = format!(
        "[[source]]\nname = \"metrics\"\nkind = \"prometheus\"\nurl = \"http://127.0.0.1:1\"\n{source_settings}"
    );
    let sign_in = SignInConfig::parse(&config, Path::new("inquest.toml")).unwrap();
    let config = Config::parse(&config, Path::new("inquest.toml"), &|_| None).unwrap();
    let store = SqliteStore::open(data).await.unwrap();
    let clock = Clock::system();
    Engine::new(Parts {
        auth: Auth::new(store.people()).with_config(sign_in),
        store: Arc::new(store),
        bodies: Arc::new(FileBlobStore::new(data.blobs())),
        sources: Sources::new(&config.sources, clock.clone()).unwrap(),
        clock,
        build: String::new(),
        public_url: String::new(),
        demo: false,
    })
}

#[tokio::test]
async fn execute_hands_over_to_a_person_but_not_to_an_agent() {
    let fixture = Fixture::new().await;
    let to_agent = Command::Team(TeamCommand::HandOver {
        to: fixture.add_member("robot", ActorKind::Agent).await,
        streams_to: None,
    });
    let error = fixture
        .engine
        .writer
        .execute(&fixture.ada.caller().unwrap(), &fixture.ledger, &ids::command(), &to_agent)
        .await
        .unwrap_err();
    assert!(error.to_string().contains("an agent does not coordinate"), "{error}");
    let to_person = Command::Team(TeamCommand::HandOver {
        to: fixture.add_member("grace", ActorKind::Person).await,
        streams_to: None,
    });
    fixture
        .engine
        .writer
        .execute(&fixture.ada.caller().unwrap(), &fixture.ledger, &ids::command(), &to_person)
        .await
        .unwrap();
}

#[tokio::test]
async fn execute_refuses_to_watch_a_stressed_source() {
    let fixture = Fixture::new().await;
    let evidence = fixture.run_query().await;
    fixture.wait_for_outcome(&fixture.engine, evidence).await;
    let stressed = start_engine_with(&fixture.data, "policy = { stressed = true }\n").await;
    let watch =
        Command::Evidence(EvidenceCommand::Watch(WatchCommand::Pin { evidence, every_secs: 60 }));
    let error = stressed
        .writer
        .execute(&fixture.ada.caller().unwrap(), &fixture.ledger, &ids::command(), &watch)
        .await
        .unwrap_err();
    assert!(error.to_string().contains("under stress"), "{error}");
}

#[tokio::test]
async fn downloads_completions_and_uploads_require_access_to_the_incident() {
    let fixture = Fixture::new().await;
    let evidence = fixture.paste("first-paste", LEADERS).await;
    let (engine, slug, stream) = (&fixture.engine, &fixture.slug, StreamKey::from("metrics"));
    assert!(engine.reports.download_raw(&fixture.ada, slug, evidence).await.is_ok());
    let anonymous = Session { me: None, only: None, zone: None, limits: Limits::None };
    let outsider = Session { only: Some("another-incident".into()), ..fixture.ada.clone() };
    for (session, expected) in [(anonymous, ApiError::SignIn), (outsider, ApiError::Missing)] {
        let errors = [
            engine.reports.download_raw(&session, slug, evidence).await.err(),
            engine.reports.download_bundle(&session, slug).await.err(),
            engine.reports.read_log(&session, slug, 0, 0, 10).await.err(),
            engine
                .queries
                .list_completions(&session, slug, &stream, CompletionRequest::MetricNames)
                .await
                .err(),
        ];
        assert!(errors.iter().all(|error| error.as_ref() == Some(&expected)), "{errors:?}");
        let upload = NewUpload {
            command_id: ids::command(),
            stream: stream.clone(),
            name: "server.log".into(),
            title: String::new(),
            media_type: "text/plain".into(),
            is_image: false,
            taken_at: String::new(),
            import_as: None,
            zone: String::new(),
        };
        let result = engine
            .files
            .upload(&session, None, slug, upload, futures::stream::empty().boxed())
            .await;
        assert!(
            matches!(&result, Err(UploadError::Api(error)) if *error == expected),
            "{result:?}"
        );
    }
}

#[tokio::test]
async fn a_subscription_delivers_nothing_after_sign_out() {
    let fixture = Fixture::new().await;
    let grace = fixture.add_member("grace", ActorKind::Person).await;
    let cookie = fixture.engine.auth.session_for(&grace, fixture.engine.clock.now()).await.unwrap();
    let subscription =
        fixture.engine.reader.subscribe(Some(cookie.as_str()), &fixture.slug).await.unwrap();
    let last = subscription.read_after(0).await.unwrap().last().unwrap().0;
    fixture.engine.auth.end_session(&cookie).await.unwrap();
    fixture.paste("first-paste", LEADERS).await;
    assert!(matches!(
        subscription.read_after(last).await,
        Err(SubscriptionEnd::Failed(ApiError::SignIn))
    ));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_result_write_is_retried() {
    let fixture = Fixture::new().await;
    let mut database = fixture.reject_results().await;
    let evidence = fixture.run_query().await;
    fixture.wait_until_unsaved().await;
    database.execute("drop trigger refuse_answers").await.unwrap();
    let end = fixture.wait_for_outcome(&fixture.engine, evidence).await;
    assert!(matches!(end, Progress::Answered(_)), "{end:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_run_that_an_earlier_server_left_open_is_ended() {
    let fixture = Fixture::new().await;
    let _database = fixture.reject_results().await;
    let evidence = fixture.run_query().await;
    fixture.wait_until_unsaved().await;
    let next = start_engine(&fixture.data).await;
    let end = fixture.wait_for_outcome(&next, evidence).await;
    assert!(matches!(end, Progress::Ended { how: QueryEnd::ServerStopped, .. }), "{end:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn evidence_added_during_a_redaction_is_neither_blocked_nor_missed() {
    let fixture = Fixture::new().await;
    let first = fixture.paste("first-paste", "password=hunter2").await;
    let form = RedactForm { text: "hunter2".into(), evidence: None, why: "A password.".into() };
    let listed = fixture.list_losses(&form).await;
    let (file, bytes) = fixture.make_pipe(first).await;
    let redacting = fixture.engine.redactor.apply_redaction(
        &fixture.ada,
        &fixture.slug,
        "redact-it".into(),
        form,
        listed,
    );
    let meanwhile = async {
        let mut pipe = open_pipe(file.clone()).await;
        // The redaction opens the file again, to see whether all of it can be searched.
        fs::remove_file(&file).unwrap();
        fs::write(&file, &bytes).unwrap();
        let second = fixture.paste("second-paste", "hunter2 again").await;
        pipe.write_all(&bytes).unwrap();
        second
    };
    let (redacted, second) = tokio::join!(redacting, meanwhile);
    assert_eq!(redacted.unwrap().evidence, [first, second]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_slow_file_does_not_block_another_import() {
    let fixture = Fixture::new().await;
    let slow = fixture
        .paste("first-paste", "2020-09-10 13:18:00 blocked\n2020-09-10 13:19:00 paged")
        .await;
    let quick =
        fixture.paste("second-paste", "2020-09-10 13:20:00 seen\n2020-09-10 13:21:00 asked").await;
    let (file, bytes) = fixture.make_pipe(slow).await;
    let meanwhile = async {
        let mut pipe = open_pipe(file).await;
        let imported =
            tokio::time::timeout(TIMEOUT, fixture.import_all("take-second", quick)).await;
        pipe.write_all(&bytes).unwrap();
        imported
    };
    let (first, second) = tokio::join!(fixture.import_all("take-first", slow), meanwhile);
    assert_eq!(first.unwrap().ids.len(), 2);
    assert_eq!(second.expect("nobody waits for the other file").unwrap().ids.len(), 2);
}

#[tokio::test]
async fn numbers_past_the_deadline_are_no_open_point_and_are_searched_the_next_time() {
    let fixture = Fixture::new().await;
    let Fixture { engine, ledger, .. } = &fixture;
    let evidence = fixture.paste("first-paste", "host,errors\nweb-1,53\nweb-2,35\n").await;
    let note = Command::Note(NoteCommand::WriteImpact {
        text: format!("web-2 logged 53 errors ({evidence})."),
    });
    engine
        .writer
        .execute(&fixture.ada.caller().unwrap(), ledger, &ids::command(), &note)
        .await
        .unwrap();
    let state = engine.incidents.state(ledger).await.unwrap();
    let late =
        engine.calculations.find_number_points(ledger, &state, Duration::ZERO).await.unwrap();
    assert_eq!(late.list().count(), 0);
    let again = engine.calculations.find_number_points(ledger, &state, TIMEOUT).await.unwrap();
    assert_eq!(again.unmatched.first().unwrap().numbers, ["53"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leadership_chart_of_a_future_state_is_missing() {
    let fixture = Fixture::new().await;
    fixture.paste("first-paste", LEADERS).await;
    let state = fixture.engine.incidents.state(&fixture.ledger).await.unwrap();
    let view = async |seq| {
        fixture
            .engine
            .charts
            .leadership_view(&fixture.ledger, &state, Some(seq), LeadershipParams::default())
            .await
    };
    assert!(view(state.seq).await.is_ok());
    assert_eq!(view(state.seq + 1).await.err(), Some(ApiError::Missing));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_redaction_clears_leadership_charts_even_if_reloading_fails() {
    let fixture = Fixture::new().await;
    let evidence = fixture.paste("first-paste", LEADERS).await;
    let state = fixture.engine.incidents.state(&fixture.ledger).await.unwrap();
    let view = async || {
        fixture
            .engine
            .charts
            .leadership_view(&fixture.ledger, &state, None, LeadershipParams::default())
            .await
    };
    assert!(view().await.is_ok());
    // Corrupt the hash of the redaction event.
    let mut database = fixture.database().await;
    database.execute("drop trigger events_are_not_edited").await.unwrap();
    let trigger = "create trigger damage after insert on events when new.kind = 'text.redacted' begin update events set hash = x'00' where ledger_id = new.ledger_id and seq = new.seq; end";
    database.execute(trigger).await.unwrap();
    let form = RedactForm { text: String::new(), evidence: Some(evidence), why: "A name.".into() };
    let listed = fixture.list_losses(&form).await;
    let redacted = fixture
        .engine
        .redactor
        .apply_redaction(&fixture.ada, &fixture.slug, "redact-it".into(), form, listed)
        .await;
    assert!(matches!(redacted, Err(ApiError::Failed { .. })), "{redacted:?}");
    assert!(view().await.is_err());
}

#[tokio::test]
async fn an_interrupted_import_stays_hidden_keeps_its_blobs_and_can_be_repeated() {
    let origin = Fixture::new().await;
    origin.paste("paste-leaders", LEADERS).await;
    let Fixture { engine, ada, ledger, slug, .. } = &origin;
    let export =
        async |from: &Engine| bundle(&*from.store, &*from.bodies, ledger, slug).await.unwrap();
    let exported = export(engine).await;
    let import_into =
        async |to: &Engine| import(&*to.store, &*to.bodies, &exported, slug, to.clock.now()).await;

    let folder = tempfile::tempdir().unwrap();
    let data = DataFolder::create(folder.path()).unwrap();
    let importer = start_engine(&data).await;
    let mut database =
        SqliteConnectOptions::new().filename(data.database()).connect().await.unwrap();
    let trigger = "create trigger fail before insert on events when new.command_id = 'paste-leaders' \
                   begin select raise(abort, 'disk full'); end";
    database.execute(trigger).await.unwrap();
    assert!(import_into(&importer).await.is_err());

    let server = start_engine(&data).await;
    assert!(!server.access.can_read(ada, ledger).await.unwrap());
    assert_eq!(server.incidents.sweep_blobs().await.unwrap(), 0);

    database.execute("drop trigger fail").await.unwrap();
    assert_eq!(import_into(&importer).await.unwrap(), exported.head.seq);
    assert!(server.access.can_read(ada, ledger).await.unwrap());
    assert_eq!(export(&server).await, exported);
}

#[tokio::test]
async fn a_sweep_keeps_the_content_of_a_published_version() {
    use ledger::model::command::ReportCommand;
    use ledger::model::event::Profile;
    let fixture = Fixture::new().await;
    let publish =
        Command::Report(ReportCommand::Publish { profile: Profile::Internal, why: String::new() });
    fixture
        .engine
        .reports
        .publish_version(&fixture.ada, &fixture.slug, ids::command(), publish.into())
        .await
        .unwrap();

    let restarted = start_engine(&fixture.data).await;
    assert!(
        restarted.incidents.state(&fixture.ledger).await.unwrap().find_stored_version(1).is_some()
    );
    assert_eq!(restarted.incidents.sweep_blobs().await.unwrap(), 0);
}

#[tokio::test]
async fn a_watch_that_may_no_longer_run_records_a_failure() {
    let restricted = "[sign_in.oidc]\nissuer = 'https://id.example'\nclient_id = 'inquest'\n\
                      allowed_groups = ['*']\nsource_groups.metrics = ['sre']";
    for (settings, cause) in [(restricted, "groups: sre"), ("policy.max_points = 2", "points")] {
        let fixture = Fixture::new().await;
        let evidence = fixture.run_query().await;
        fixture.wait_for_outcome(&fixture.engine, evidence).await;
        let pin = Command::Evidence(EvidenceCommand::Watch(WatchCommand::Pin {
            evidence,
            every_secs: 60,
        }));
        fixture
            .engine
            .writer
            .execute(&fixture.ada.caller().unwrap(), &fixture.ledger, &ids::command(), &pin)
            .await
            .unwrap();

        let engine = start_engine_with(&fixture.data, settings).await;
        let _loops = engine.start_loops(&AutomationConfig::default());
        let find_reason = |state: &State| state.watch.as_ref()?.readings.last()?.reason.clone();
        let has_failed = |state: &State| find_reason(state).is_some();
        let state = engine
            .incidents
            .wait_until(&fixture.ledger, &has_failed, tokio::time::sleep(TIMEOUT))
            .await;
        let reason = format!("{:?}", find_reason(&state.unwrap()));
        assert!(reason.contains(cause), "{reason}");
    }
}

#[tokio::test]
async fn a_recorded_query_runs_although_its_client_disconnects() {
    let fixture = Fixture::new().await;
    let mut database = fixture.database().await;
    let mut request = Box::pin(fixture.run_query());
    let recorded = "select 1 from events where kind = 'query.asked'";
    while request.as_mut().now_or_never().is_none()
        && database.fetch_optional(recorded).await.unwrap().is_none()
    {}
    drop(request);
    let progress = fixture.wait_for_outcome(&fixture.engine, "E-1".parse().unwrap()).await;
    assert!(matches!(progress, Progress::Answered(_)), "{progress:?}");
}
