//! The time limits and invite links of single sign-on, and the size and paging of the audit log.

use crate::support::START;
use core_services::access::command_line_session;
use core_services::audit::{AuditAction, Entry};
use core_services::auth::{Auth, NewPerson, ProviderUser};
use core_services::requests::ids;
use engine::{Engine, Parts};
use futures::future::join_all;
use ledger::id::{ActorId, Slug};
use ledger::model::command::{Command, IncidentCommand, NewIncident, TeamCommand};
use ledger::model::event::Role;
use service_types::audit::{AuditFilter, AuditPage};
use service_types::records::{NewToken, TokenScope};
use service_types::sign_in::SsoFailure;
use services::caller::Session;
use services::{AccountService, MemberService, WriteService};
use sources::Sources;
use sources::clock::Clock;
use sources::config::SignInConfig;
use std::collections::BTreeMap;
use std::sync::Arc;
use store::blobs::FileBlobStore;
use store::{DataFolder, SqliteStore};
use tempfile::{TempDir, tempdir};

const ISSUER: &str = "https://id.example";
const HOUR: i64 = 3600;
const DAY: i64 = 24 * HOUR;

async fn start_engine(folder: &TempDir, passwords: bool) -> Engine {
    let config = format!(
        "[sign_in]\npasswords = {passwords}\n[sign_in.oidc]\nissuer = '{ISSUER}'\n\
         client_id = 'inquest'\nallowed_groups = ['staff']\nadmin_groups = ['admins']\n\
         session_hours = 2\ntoken_days = 3"
    );
    let config = SignInConfig::parse(&config, "inquest.toml".as_ref()).unwrap();
    let data = DataFolder::create(folder.path()).unwrap();
    let store = SqliteStore::open(&data).await.unwrap();
    let clock = Clock::fixed(START);
    Engine::new(Parts {
        auth: Auth::new(store.people()).with_config(config),
        store: Arc::new(store),
        bodies: Arc::new(FileBlobStore::new(data.blobs())),
        sources: Sources::new(&[], clock.clone()).unwrap(),
        clock,
        build: String::new(),
        public_url: String::new(),
        demo: false,
    })
}

fn user(subject: &str, group: &str) -> ProviderUser {
    let (names, groups) = (vec!["Ada".into()], vec![group.into()]);
    ProviderUser { issuer: ISSUER.into(), subject: subject.into(), names, groups }
}

async fn sign_in(engine: &Engine, subject: &str, group: &str) -> (String, Session) {
    let cookie = engine.accounts.sign_in_with_provider(&user(subject, group), None).await.unwrap();
    let session = engine.access.authenticate(Some(&cookie)).await.unwrap();
    (cookie, session)
}

async fn add_local_account(engine: &Engine) -> (ActorId, String) {
    let (actor, new) =
        (ActorId::from("pat"), NewPerson { name: "Pat", admin: false, agent: false });
    engine.auth.add_without_password(&actor, new, START).await.unwrap();
    let cookie = engine.auth.session_for(&actor, START).await.unwrap();
    (actor, cookie)
}

/// Returns the coordinator, the incident and the secret of an invite link.
async fn invite_to_private_incident(engine: &Engine) -> (Session, Slug, String) {
    // Links are dated by the system clock, and must be newer than the incident.
    engine.clock.set(START.plus_secs(-1000 * DAY));
    let (_, coordinator) = sign_in(engine, "1", "staff").await;
    let open = Command::Incident(IncidentCommand::Open(NewIncident {
        title: "Leaked keys".into(),
        severity: 2,
        onset: None,
        description: String::new(),
        labels: BTreeMap::new(),
        streams: Vec::new(),
        solo: false,
        private: true,
    }));
    let slug = engine.writer.create_incident(&coordinator, ids::command(), open).await.unwrap();
    let link = engine.members.create_join_link(&coordinator, &slug, Role::Reader, 1).await.unwrap();
    (coordinator, slug, link.address.trim_start_matches("/join/").to_owned())
}

async fn read_log(engine: &Engine, before: String) -> AuditPage {
    let filter = AuditFilter { before, ..AuditFilter::default() };
    engine.accounts.load_audit_log(&command_line_session(), &filter).await.unwrap()
}

#[tokio::test]
async fn sessions_and_tokens_outlive_the_last_sign_in_by_a_limited_time() {
    let folder = tempdir().unwrap();
    let engine = start_engine(&folder, true).await;
    let (cookie, session) = sign_in(&engine, "1", "staff").await;
    let new = NewToken::new("Script", TokenScope::Personal);
    let token = engine.members.create_token(&session, new).await.unwrap().secret;
    for (secs, expected) in [
        (2 * HOUR - 1, (true, true)),
        (2 * HOUR, (false, true)),
        (3 * DAY - 1, (false, true)),
        (3 * DAY, (false, false)),
    ] {
        engine.clock.set(START.plus_secs(secs));
        let has_session = engine.access.authenticate(Some(&cookie)).await.unwrap().me.is_some();
        let has_token = engine.members.authenticate_token(&token).await.is_ok();
        assert_eq!((has_session, has_token), expected, "after {secs} s");
    }
    sign_in(&engine, "1", "staff").await;
    assert!(engine.members.authenticate_token(&token).await.is_ok());
}

#[tokio::test]
async fn an_alert_token_pauses_only_while_its_owner_is_not_admitted() {
    let folder = tempdir().unwrap();
    let engine = start_engine(&folder, true).await;
    let (_, session) = sign_in(&engine, "1", "staff").await;
    let token = engine.members.create_alert_token(&session, "production", true).await.unwrap();
    engine.clock.set(START.plus_secs(4 * DAY));
    assert!(engine.members.authenticate_alert_token(&token.secret).await.is_ok());
    assert!(engine.accounts.sign_in_with_provider(&user("1", "alumni"), None).await.is_err());
    assert!(engine.members.authenticate_alert_token(&token.secret).await.is_err());
    sign_in(&engine, "1", "staff").await;
    assert!(engine.members.authenticate_alert_token(&token.secret).await.is_ok());
}

#[tokio::test]
async fn concurrent_sign_ins_create_one_account_per_subject() {
    let folder = tempdir().unwrap();
    let engine = start_engine(&folder, true).await;
    join_all(["1", "1", "2", "1"].map(|subject| sign_in(&engine, subject, "staff"))).await;
    let accounts = engine.accounts.list_accounts(&command_line_session()).await.unwrap();
    let names: Vec<String> = accounts.into_iter().map(|account| account.name).collect();
    assert_eq!(names, ["Ada", "Ada (2)"]);
}

#[tokio::test]
async fn leaving_the_admin_group_demotes_earlier_sessions_too() {
    let folder = tempdir().unwrap();
    let engine = start_engine(&folder, true).await;
    let (cookie, session) = sign_in(&engine, "1", "admins").await;
    assert!(engine.accounts.list_accounts(&session).await.is_ok());
    sign_in(&engine, "1", "staff").await;
    let session = engine.access.authenticate(Some(&cookie)).await.unwrap();
    assert!(engine.accounts.list_accounts(&session).await.is_err());
}

#[tokio::test]
async fn linking_needs_a_recent_session_and_an_unused_identity() {
    let folder = tempdir().unwrap();
    let engine = start_engine(&folder, true).await;
    let (pat, cookie) = add_local_account(&engine).await;
    let session = engine.access.authenticate(Some(&cookie)).await.unwrap();
    let id =
        engine.accounts.load_account_access(&session, &cookie).await.unwrap().sessions.remove(0).id;
    assert_eq!(engine.auth.authorize_linking(&cookie, &id, START).await, Ok(pat.clone()));
    let late = engine.auth.authorize_linking(&cookie, &id, START.plus_secs(15 * 60)).await;
    assert_eq!(late.unwrap_err().failure, SsoFailure::STALE_SESSION);
    sign_in(&engine, "1", "staff").await;
    let taken = engine.accounts.sign_in_with_provider(&user("1", "staff"), Some(pat)).await;
    assert_eq!(taken.unwrap_err().failure, SsoFailure::ALREADY_LINKED);
}

#[tokio::test]
async fn turning_passwords_off_ends_their_sessions_and_the_setup_link() {
    let folder = tempdir().unwrap();
    let strict = start_engine(&folder, false).await;
    assert_eq!(strict.accounts.create_setup_link().await.unwrap(), None);
    let (_, cookie) = add_local_account(&start_engine(&folder, true).await).await;
    assert!(strict.access.authenticate(Some(&cookie)).await.unwrap().me.is_none());
}

#[tokio::test]
async fn without_passwords_a_link_admits_only_accounts_to_a_private_incident() {
    let folder = tempdir().unwrap();
    let engine = start_engine(&folder, false).await;
    let (_, slug, secret) = invite_to_private_incident(&engine).await;
    let (_, invited) = sign_in(&engine, "2", "staff").await;
    let ledger = engine.incidents.ledger_at(&slug).await.unwrap();
    assert_eq!(engine.access.can_read(&invited, &ledger).await, Ok(false));
    assert_eq!(engine.members.join_with_account(&invited, &secret).await, Ok(slug));
    assert_eq!(engine.access.can_read(&invited, &ledger).await, Ok(true));
    assert!(engine.members.join_as_guest(&secret, "Guest").await.is_err());
}

#[tokio::test]
async fn a_link_hides_the_private_title_from_a_removed_member() {
    let folder = tempdir().unwrap();
    let engine = start_engine(&folder, false).await;
    let (coordinator, slug, secret) = invite_to_private_incident(&engine).await;
    let (_, invited) = sign_in(&engine, "2", "staff").await;
    assert_eq!(
        engine.members.preview_invitation(&invited, &secret).await.unwrap().title,
        "Leaked keys"
    );
    engine.members.join_with_account(&invited, &secret).await.unwrap();
    let member = invited.me.as_ref().unwrap().actor.id.clone();
    let remove = Command::Team(TeamCommand::SetMember { member, role: None });
    engine.writer.execute_command(&coordinator, &slug, ids::command(), remove).await.unwrap();
    assert!(engine.members.preview_invitation(&invited, &secret).await.is_err());
    assert!(engine.members.join_with_account(&invited, &secret).await.is_err());
}

#[tokio::test]
async fn failed_sign_ins_are_merged_and_expire() {
    let folder = tempdir().unwrap();
    let engine = start_engine(&folder, true).await;
    for (day, attempts) in [(0, 3), (91, 1)] {
        engine.clock.set(START.plus_secs(day * DAY));
        for number in 0..attempts {
            engine.accounts.sign_in(&format!("guess-{day}-{number}"), "wrong").await.unwrap_err();
        }
        let entries = read_log(&engine, String::new()).await.entries;
        assert_eq!(entries.iter().map(|entry| entry.occurrences).collect::<Vec<_>>(), [attempts]);
        assert!(!format!("{entries:?}").contains("guess"));
    }
}

#[tokio::test]
async fn pages_stay_full_and_ordered_between_hidden_entries() {
    let folder = tempdir().unwrap();
    let engine = start_engine(&folder, true).await;
    for number in 0..300 {
        let entry = Entry::from_command_line(AuditAction::TokenCreated).detail(number.to_string());
        engine
            .audit
            .record(if number % 5 == 0 { entry } else { entry.incident(&"hidden".into()) })
            .await;
    }
    let first = read_log(&engine, String::new()).await;
    let second = read_log(&engine, first.older.unwrap()).await;
    assert_eq!((first.entries.len(), second.older), (50, None));
    let listed = first.entries.into_iter().chain(second.entries).map(|entry| entry.detail);
    let expected = (0..60).rev().map(|number| (number * 5).to_string());
    assert_eq!(listed.collect::<Vec<_>>(), expected.collect::<Vec<_>>());
}
