//! The engine in trouble: a store that fails, a server that went away in mid-query, bodies that take their time.

use api::backend::{Backend, Session};
use api::error::ApiError;
use api::records::{LeadershipAsk, Me, RedactForm, RunForm, RunStarted, TakeOverForm};
use engine::auth::Auth;
use engine::{Engine, Parts, raw_of};
use ledger::actor::{Actor, Name, Nature, Via};
use ledger::command::{Command, Made, NewIncident, NewStream};
use ledger::event::{Material, MomentKind, QueryEnd};
use ledger::id::{ActorId, EvidenceId, LedgerId, Slug, StreamKey};
use ledger::state::{Progress, What};
use sources::Sources;
use sources::clock::Clock;
use sources::config::Config;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions, Executor, SqliteConnection};
use std::fs::{self, File, OpenOptions};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command as Program;
use std::sync::Arc;
use std::time::Duration;
use store::bodies::FileBodies;
use store::{DataFolder, SqliteStore};
use tempfile::TempDir;

/// Far longer than anything here takes.
const LIMIT: Duration = Duration::from_secs(30);
/// Two partitions, as `kafka-topics --describe` prints them.
const LEADERS: &str =
    "\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n\tTopic: a\tPartition: 1\tLeader: 2\tReplicas: 2\tIsr: 2\n";

/// A solo incident of Ada's with one stream. Its source refuses every connection, which is an answer too: could not ask.
struct Place {
    engine: Engine,
    ada: Session,
    slug: Slug,
    ledger: LedgerId,
    data: DataFolder,
    _folder: TempDir,
}

impl Place {
    async fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let data = DataFolder::create(folder.path()).unwrap();
        let engine = engine(&data).await;
        let actor = Actor { id: ActorId::from("ada"), nature: Nature::Person, via: Via::Account { admin: false } };
        let stream = NewStream { name: "metrics".into(), source: Some("metrics".into()), owner: Some(actor.id.clone()) };
        let incident = NewIncident {
            title: "Consumers lag".into(),
            severity: 2,
            onset: None,
            description: String::new(),
            labels: Default::default(),
            streams: vec![stream],
            solo: true,
        };
        let slug = engine.open_incident(&actor, &"open-incident".into(), &Command::OpenIncident(incident)).await.unwrap();
        let ledger = engine.ledger_at(&slug).await.unwrap();
        let name = Name { name: "Ada".into(), by_link: false, agent: false };
        let ada = Session { me: Some(Me { actor, name }), only: None, zone: None };
        Self { engine, ada, slug, ledger, data, _folder: folder }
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
        match Backend::run(&self.engine, &self.ada, &self.slug, "run-a-query".into(), form).await.unwrap() {
            RunStarted::InLine { evidence, .. } => evidence,
            not_sent @ RunStarted::NotSent { .. } => unreachable!("{not_sent:?}"),
        }
    }

    /// How a run ends, once that is on record.
    async fn end_of(&self, engine: &Engine, evidence: EvidenceId) -> Progress {
        let mut events = engine.room(&self.ledger).await.unwrap().tail().watch();
        let ended = async {
            loop {
                let state = engine.state(&self.ledger).await.unwrap();
                match &state.evidence.get(&evidence).unwrap().what {
                    What::Run(run) if run.progress != Progress::Pending => return run.progress.clone(),
                    _ => events.changed().await.unwrap(),
                }
            }
        };
        tokio::time::timeout(LIMIT, ended).await.expect("the end of the run is on record")
    }

    async fn database(&self) -> SqliteConnection {
        SqliteConnectOptions::new().filename(self.data.database()).connect().await.unwrap()
    }

    /// Lets the store refuse every answer, until the trigger is dropped.
    async fn refuse_answers(&self) -> SqliteConnection {
        let mut database = self.database().await;
        let trigger = "create trigger refuse_answers before insert on events when new.kind = 'query.answered' begin select raise(abort, 'disk full'); end";
        database.execute(trigger).await.unwrap();
        database
    }

    /// Waits until the line of the source shows an answer that could not be written.
    async fn unsaved_shown(&self) {
        let shown = async {
            while !self.engine.cards(Some((&self.ledger, &self.slug))).iter().flat_map(|card| &card.line).any(|run| run.unsaved) {
                tokio::task::yield_now().await;
            }
        };
        tokio::time::timeout(LIMIT, shown).await.expect("the page is told that the answer is not saved");
    }

    async fn paste(&self, command: &str, text: &str) -> EvidenceId {
        let (stream, material) = (StreamKey::from("metrics"), Material::Paste);
        let paste = Command::AddEvidence { stream, title: "a paste".into(), material, raw: None, question: None };
        let adding = self.engine.add_bytes(&self.ada, &self.slug, command.into(), paste, "text/plain", text.as_bytes());
        let made = tokio::time::timeout(LIMIT, adding).await.expect("nothing holds up who writes").unwrap();
        made.ids.first().unwrap().to_string().parse().unwrap()
    }

    /// Makes a pipe of an evidence's file: whoever reads it waits until it was written again. Answers its path and what it held.
    async fn make_pipe(&self, evidence: EvidenceId) -> (PathBuf, Vec<u8>) {
        let state = self.engine.state(&self.ledger).await.unwrap();
        let body = &raw_of(state.evidence.get(&evidence).unwrap()).unwrap().body;
        let file = self.data.bodies().join(&self.ledger.0).join(format!("{body}.zst"));
        let bytes = fs::read(&file).unwrap();
        fs::remove_file(&file).unwrap();
        assert!(Program::new("mkfifo").arg(&file).status().unwrap().success());
        (file, bytes)
    }

    /// Puts everything in an evidence on the timeline.
    async fn take_over(&self, command: &str, evidence: EvidenceId) -> Result<Made, ApiError> {
        let (kind, stream) = (MomentKind::Moment, StreamKey::from("metrics"));
        let form = TakeOverForm { evidence, lines: String::new(), all: true, kind, zone: String::new(), channel: String::new(), stream };
        Backend::take_over(&self.engine, &self.ada, &self.slug, command.into(), form).await
    }
}

/// Opens a pipe to write into it, once somebody reads it.
async fn open_pipe(pipe: PathBuf) -> File {
    tokio::task::spawn_blocking(move || OpenOptions::new().write(true).open(pipe)).await.unwrap().unwrap()
}

async fn engine(data: &DataFolder) -> Engine {
    let config = "[[source]]\nname = \"metrics\"\nkind = \"prometheus\"\nurl = \"http://127.0.0.1:1\"\n";
    let config = Config::parse(config, Path::new("inquest.toml"), &|_| None).unwrap();
    let store = SqliteStore::open(data).await.unwrap();
    let clock = Clock::system();
    Engine::new(Parts {
        auth: Auth::new(store.people()),
        store: Arc::new(store),
        bodies: Arc::new(FileBodies::new(data.bodies())),
        sources: Sources::new(&config.sources, clock.clone()).unwrap(),
        clock,
        build: String::new(),
        public_url: String::new(),
        demo: false,
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn an_answer_that_could_not_be_written_is_written_later() {
    let place = Place::new().await;
    let mut database = place.refuse_answers().await;
    let evidence = place.run_query().await;
    place.unsaved_shown().await;
    database.execute("drop trigger refuse_answers").await.unwrap();
    let end = place.end_of(&place.engine, evidence).await;
    assert!(matches!(end, Progress::Answered(_)), "{end:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_run_that_an_earlier_server_left_open_is_ended() {
    let place = Place::new().await;
    let _database = place.refuse_answers().await;
    let evidence = place.run_query().await;
    place.unsaved_shown().await;
    let next = engine(&place.data).await;
    let end = place.end_of(&next, evidence).await;
    assert!(matches!(end, Progress::Ended { how: QueryEnd::ServerStopped, .. }), "{end:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_added_while_a_redaction_reads_is_neither_held_up_nor_missed() {
    let place = Place::new().await;
    let first = place.paste("first-paste", "password=hunter2").await;
    let (file, bytes) = place.make_pipe(first).await;
    let form = RedactForm { text: "hunter2".into(), evidence: None, why: "A password.".into() };
    let redacting = Backend::redact(&place.engine, &place.ada, &place.slug, "redact-it".into(), form);
    let meanwhile = async {
        let mut pipe = open_pipe(file).await;
        let second = place.paste("second-paste", "hunter2 again").await;
        pipe.write_all(&bytes).unwrap();
        second
    };
    let (redacted, second) = tokio::join!(redacting, meanwhile);
    assert_eq!(redacted.unwrap().evidence, [first, second]);
}

#[tokio::test(flavor = "multi_thread")]
async fn whoever_puts_entries_on_the_timeline_waits_for_no_other_file() {
    let place = Place::new().await;
    let slow = place.paste("first-paste", "2020-09-10 13:18:00 blocked\n2020-09-10 13:19:00 paged").await;
    let quick = place.paste("second-paste", "2020-09-10 13:20:00 seen\n2020-09-10 13:21:00 asked").await;
    let (file, bytes) = place.make_pipe(slow).await;
    let meanwhile = async {
        let mut pipe = open_pipe(file).await;
        let taken = tokio::time::timeout(LIMIT, place.take_over("take-second", quick)).await;
        pipe.write_all(&bytes).unwrap();
        taken
    };
    let (first, second) = tokio::join!(place.take_over("take-first", slow), meanwhile);
    assert_eq!(first.unwrap().ids.len(), 2);
    assert_eq!(second.expect("nobody waits for the other file").unwrap().ids.len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leadership_chart_of_a_state_that_is_still_to_come_is_missing() {
    let place = Place::new().await;
    place.paste("first-paste", LEADERS).await;
    let state = place.engine.state(&place.ledger).await.unwrap();
    let view = async |seq| place.engine.leadership_view(&place.ledger, &state, Some(seq), LeadershipAsk::default()).await;
    assert!(view(state.seq).await.is_ok());
    assert_eq!(view(state.seq + 1).await.err(), Some(ApiError::Missing));
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_taken_out_is_on_no_leadership_chart_even_if_the_record_cannot_be_read_then() {
    let place = Place::new().await;
    let evidence = place.paste("first-paste", LEADERS).await;
    let state = place.engine.state(&place.ledger).await.unwrap();
    let view = async || place.engine.leadership_view(&place.ledger, &state, None, LeadershipAsk::default()).await;
    assert!(view().await.is_ok());
    // The event of the redaction gets a hash that is none.
    let mut database = place.database().await;
    database.execute("drop trigger events_are_not_edited").await.unwrap();
    let trigger = "create trigger damage after insert on events when new.kind = 'text.redacted' begin update events set hash = x'00' where ledger_id = new.ledger_id and seq = new.seq; end";
    database.execute(trigger).await.unwrap();
    let form = RedactForm { text: String::new(), evidence: Some(evidence), why: "A name.".into() };
    let redacted = Backend::redact(&place.engine, &place.ada, &place.slug, "redact-it".into(), form).await;
    assert!(matches!(redacted, Err(ApiError::Failed { .. })), "{redacted:?}");
    assert!(view().await.is_err());
}
