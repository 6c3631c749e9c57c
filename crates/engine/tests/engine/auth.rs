//! Accounts, sessions, join links and upload tokens.

use crate::support::{START, empty_ledger};
use core_services::auth::{Auth, AuthError, NewPerson, SignIn};
use evidence::time::Micros;
use ledger::id::{ActorId, LedgerId, Slug, StreamKey};
use ledger::model::actor::{Actor, ActorKind, AuthMethod, Name};
use ledger::model::event::Role;
use std::fs;
use store::{DataFolder, SqliteStore};
use tempfile::TempDir;

const PASSWORD: &str = "correct horse battery";
const ADA: NewPerson<'static> = NewPerson { name: "Ada", admin: false, agent: false };
const SECOND: i64 = 1_000_000;
const HOUR: i64 = 3600 * SECOND;

struct Fixture {
    folder: TempDir,
    store: SqliteStore,
    auth: Auth,
}

impl Fixture {
    async fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let store = SqliteStore::open(&DataFolder::create(folder.path()).unwrap()).await.unwrap();
        let auth = Auth::new(store.people());
        Self { folder, store, auth }
    }

    async fn with_ada() -> (Self, ActorId) {
        let fixture = Self::new().await;
        let actor = fixture.auth.add_person(ADA, PASSWORD, START).await.unwrap();
        (fixture, actor)
    }

    async fn ledger(&self) -> LedgerId {
        empty_ledger(&self.store, "lock-convoy").await
    }

    /// Returns the cookie if the credentials are valid.
    async fn sign_in(&self, name: &str, password: &str) -> Option<String> {
        match self.auth.sign_in(name, password, START).await.unwrap() {
            SignIn::Yes { cookie } => Some(cookie),
            SignIn::No => None,
        }
    }

    async fn is_signed_in(&self, cookie: &str, after_us: i64) -> bool {
        self.auth.session(cookie, later(after_us)).await.unwrap().is_some()
    }
}

fn later(after_us: i64) -> Micros {
    Micros(START.0 + after_us)
}

#[tokio::test]
async fn the_right_password_opens_a_session_of_the_account() {
    let (fixture, actor) = Fixture::with_ada().await;
    let cookie = fixture.sign_in(" ada ", PASSWORD).await.unwrap();
    let visitor = fixture.auth.session(&cookie, START).await.unwrap().unwrap();
    assert_eq!(
        visitor.actor,
        Actor { id: actor, nature: ActorKind::Person, via: AuthMethod::Account { admin: false } }
    );
    assert_eq!(visitor.name, Name { name: "Ada".to_owned(), by_link: false, agent: false });
    assert_eq!(visitor.only, None);
}

#[tokio::test]
async fn a_wrong_password_is_rejected() {
    let (fixture, _) = Fixture::with_ada().await;
    assert_eq!(fixture.sign_in("Ada", "correct horse batterx").await, None);
}

#[tokio::test]
async fn an_unknown_name_is_rejected() {
    let (fixture, _) = Fixture::with_ada().await;
    assert_eq!(fixture.sign_in("Grace", PASSWORD).await, None);
}

#[tokio::test]
async fn a_session_carries_the_agent_and_admin_flags() {
    let fixture = Fixture::new().await;
    fixture
        .auth
        .add_person(NewPerson { name: "Robot", admin: true, agent: true }, PASSWORD, START)
        .await
        .unwrap();
    let cookie = fixture.sign_in("Robot", PASSWORD).await.unwrap();
    let actor = fixture.auth.session(&cookie, START).await.unwrap().unwrap().actor;
    assert_eq!((actor.nature, actor.via), (ActorKind::Agent, AuthMethod::Account { admin: true }));
}

#[tokio::test]
async fn names_are_unique_ignoring_case() {
    let (fixture, _) = Fixture::with_ada().await;
    let again = fixture.auth.add_person(NewPerson { name: "ADA", ..ADA }, PASSWORD, START).await;
    assert!(matches!(again, Err(AuthError::NameTaken { .. })), "{again:?}");
}

#[tokio::test]
async fn a_short_password_is_refused() {
    let refused = Fixture::new().await.auth.add_person(ADA, "ninechars", START).await;
    assert!(matches!(refused, Err(AuthError::BadPassword { .. })), "{refused:?}");
}

#[tokio::test]
async fn a_passwordless_account_cannot_sign_in_by_password() {
    let fixture = Fixture::new().await;
    let actor = ActorId::from("ada");
    fixture.auth.add_without_password(&actor, ADA, START).await.unwrap();
    assert_eq!(fixture.sign_in("Ada", "").await, None);
    let cookie = fixture.auth.session_for(&actor, START).await.unwrap();
    assert!(fixture.is_signed_in(&cookie, 0).await);
}

#[tokio::test]
async fn a_session_that_is_not_used_ends_after_twelve_hours() {
    let (fixture, _) = Fixture::with_ada().await;
    let cookie = fixture.sign_in("Ada", PASSWORD).await.unwrap();
    assert!(!fixture.is_signed_in(&cookie, 12 * HOUR).await);
}

#[tokio::test]
async fn using_a_session_extends_it() {
    let (fixture, _) = Fixture::with_ada().await;
    let cookie = fixture.sign_in("Ada", PASSWORD).await.unwrap();
    for hours in [11, 22, 33] {
        assert!(fixture.is_signed_in(&cookie, hours * HOUR).await, "after {hours} h");
    }
}

#[tokio::test]
async fn an_ended_session_is_rejected() {
    let (fixture, _) = Fixture::with_ada().await;
    let cookie = fixture.sign_in("Ada", PASSWORD).await.unwrap();
    fixture.auth.end_session(&cookie).await.unwrap();
    assert!(!fixture.is_signed_in(&cookie, 0).await);
}

#[tokio::test]
async fn malformed_and_unknown_cookies_are_rejected() {
    let (fixture, _) = Fixture::with_ada().await;
    for cookie in ["", "zz", "é", &"0".repeat(64), &"a".repeat(10_000)] {
        assert!(!fixture.is_signed_in(cookie, 0).await, "{cookie:.70}");
    }
}

#[tokio::test]
async fn a_guest_joins_by_link_under_their_own_name() {
    let (fixture, ada) = Fixture::with_ada().await;
    let ledger = fixture.ledger().await;
    let secret =
        fixture.auth.make_link(&ledger, Role::Investigator, &ada, later(HOUR)).await.unwrap();
    let entered = fixture.auth.enter_by_link(&secret, " Grace ", START).await.unwrap().unwrap();
    assert_eq!((&entered.ledger, entered.role), (&ledger, Role::Investigator));
    let visitor = fixture.auth.session(&entered.cookie, START).await.unwrap().unwrap();
    assert_eq!(
        visitor.actor,
        Actor {
            id: entered.actor,
            nature: ActorKind::Person,
            via: AuthMethod::Link { role: Role::Investigator }
        }
    );
    assert_eq!(visitor.name, Name { name: "Grace".to_owned(), by_link: true, agent: false });
    assert_eq!(visitor.only, Some(Slug::from("lock-convoy")));
}

#[tokio::test]
async fn a_link_can_be_inspected_before_joining() {
    let (fixture, ada) = Fixture::with_ada().await;
    let ledger = fixture.ledger().await;
    let secret = fixture.auth.make_link(&ledger, Role::Reader, &ada, later(HOUR)).await.unwrap();
    let invitation = fixture.auth.invitation(&secret, START).await.unwrap().unwrap();
    assert_eq!(
        (invitation.slug, invitation.role, invitation.expires_at),
        (Slug::from("lock-convoy"), Role::Reader, later(HOUR))
    );
}

#[tokio::test]
async fn an_expired_link_admits_no_guests() {
    let (fixture, ada) = Fixture::with_ada().await;
    let secret = fixture
        .auth
        .make_link(&fixture.ledger().await, Role::Reader, &ada, later(HOUR))
        .await
        .unwrap();
    assert!(fixture.auth.enter_by_link(&secret, "Grace", later(HOUR)).await.unwrap().is_none());
}

#[tokio::test]
async fn an_active_guest_session_expires_with_its_link() {
    let (fixture, ada) = Fixture::with_ada().await;
    let secret = fixture
        .auth
        .make_link(&fixture.ledger().await, Role::Reader, &ada, later(HOUR))
        .await
        .unwrap();
    let entered = fixture.auth.enter_by_link(&secret, "Grace", START).await.unwrap().unwrap();
    assert!(fixture.is_signed_in(&entered.cookie, HOUR - SECOND).await);
    assert!(!fixture.is_signed_in(&entered.cookie, HOUR).await);
}

#[tokio::test]
async fn a_guest_needs_a_name() {
    let (fixture, ada) = Fixture::with_ada().await;
    let secret = fixture
        .auth
        .make_link(&fixture.ledger().await, Role::Reader, &ada, later(HOUR))
        .await
        .unwrap();
    let refused = fixture
        .auth
        .enter_by_link(&secret, "  ", START)
        .await
        .map(|entered| entered.map(|entered| entered.actor));
    assert!(matches!(refused, Err(AuthError::BadName { .. })), "{refused:?}");
}

#[tokio::test]
async fn names_include_accounts_and_guests() {
    let (fixture, ada) = Fixture::with_ada().await;
    let secret = fixture
        .auth
        .make_link(&fixture.ledger().await, Role::Reader, &ada, later(HOUR))
        .await
        .unwrap();
    let entered = fixture.auth.enter_by_link(&secret, "Grace", START).await.unwrap().unwrap();
    let names = fixture.auth.names().await.unwrap().0;
    assert_eq!(names.len(), 2);
    assert_eq!(names[&ada], Name { name: "Ada".to_owned(), by_link: false, agent: false });
    assert_eq!(
        names[&entered.actor],
        Name { name: "Grace".to_owned(), by_link: true, agent: false }
    );
}

#[tokio::test]
async fn an_upload_token_acts_as_its_issuer_on_one_stream() {
    let (fixture, ada) = Fixture::with_ada().await;
    let (ledger, stream) = (fixture.ledger().await, StreamKey::from("broker-logs"));
    let (token, _) =
        fixture.auth.create_upload_token(&ledger, &stream, &ada, later(HOUR)).await.unwrap();
    let upload = fixture.auth.find_upload_token(&token, START).await.unwrap().unwrap();
    assert_eq!(
        upload.actor,
        Actor {
            id: ada,
            nature: ActorKind::Person,
            via: AuthMethod::Upload { stream: stream.clone() }
        }
    );
    assert_eq!((upload.ledger, upload.stream), (ledger, stream));
}

#[tokio::test]
async fn an_upload_token_is_valid_until_it_expires() {
    let (fixture, ada) = Fixture::with_ada().await;
    let month = 30 * 24 * HOUR;
    let (token, _) = fixture
        .auth
        .create_upload_token(
            &fixture.ledger().await,
            &StreamKey::from("broker-logs"),
            &ada,
            later(month),
        )
        .await
        .unwrap();
    assert!(fixture.auth.find_upload_token(&token, later(month - 1)).await.unwrap().is_some());
    assert_eq!(fixture.auth.find_upload_token(&token, later(month)).await.unwrap(), None);
}

#[tokio::test]
async fn the_upload_tokens_of_a_stream_are_revoked_at_once_and_no_others() {
    let (fixture, ada) = Fixture::with_ada().await;
    let (ledger, logs, metrics) =
        (fixture.ledger().await, StreamKey::from("broker-logs"), StreamKey::from("metrics"));
    let mut tokens = Vec::new();
    for (stream, end) in [(&logs, HOUR), (&logs, 3 * HOUR), (&logs, 4 * HOUR), (&metrics, 3 * HOUR)]
    {
        tokens.push(
            fixture.auth.create_upload_token(&ledger, stream, &ada, later(end)).await.unwrap().0,
        );
    }
    assert_eq!(
        fixture.auth.revoke_upload_tokens(&ledger, &logs, later(2 * HOUR)).await.unwrap(),
        2,
        "the first had already expired"
    );
    let mut valid = Vec::new();
    for token in &tokens {
        valid.push(fixture.auth.find_upload_token(token, later(2 * HOUR)).await.unwrap().is_some());
    }
    assert_eq!(valid, [false, false, false, true]);
}

#[tokio::test]
async fn the_upload_token_of_a_guest_ends_with_the_guests_link() {
    let (fixture, ada) = Fixture::with_ada().await;
    let ledger = fixture.ledger().await;
    let secret =
        fixture.auth.make_link(&ledger, Role::Investigator, &ada, later(HOUR)).await.unwrap();
    let guest = fixture.auth.enter_by_link(&secret, "Grace", START).await.unwrap().unwrap().actor;
    let (_, end) = fixture
        .auth
        .create_upload_token(&ledger, &StreamKey::from("broker-logs"), &guest, later(24 * HOUR))
        .await
        .unwrap();
    assert_eq!(end, later(HOUR));
}

#[tokio::test]
async fn upload_tokens_and_sessions_are_not_interchangeable() {
    let (fixture, ada) = Fixture::with_ada().await;
    let (token, _) = fixture
        .auth
        .create_upload_token(
            &fixture.ledger().await,
            &StreamKey::from("broker-logs"),
            &ada,
            later(HOUR),
        )
        .await
        .unwrap();
    let cookie = fixture.sign_in("Ada", PASSWORD).await.unwrap();
    assert_eq!(
        (
            fixture.is_signed_in(&token, 0).await,
            fixture.auth.find_upload_token(&cookie, START).await.unwrap()
        ),
        (false, None)
    );
}

#[tokio::test]
async fn no_secret_is_on_disk() {
    let (fixture, ada) = Fixture::with_ada().await;
    let ledger = fixture.ledger().await;
    let secrets = [
        PASSWORD.to_owned(),
        fixture.sign_in("Ada", PASSWORD).await.unwrap(),
        fixture.auth.make_link(&ledger, Role::Reader, &ada, later(HOUR)).await.unwrap(),
        fixture
            .auth
            .create_upload_token(&ledger, &StreamKey::from("broker-logs"), &ada, later(HOUR))
            .await
            .unwrap()
            .0,
    ];
    for file in fs::read_dir(fixture.folder.path())
        .unwrap()
        .map(Result::unwrap)
        .filter(|file| file.path().is_file())
    {
        let bytes = fs::read(file.path()).unwrap();
        for secret in &secrets {
            let raw = hex::decode(secret).unwrap_or_else(|_| secret.as_bytes().to_vec());
            let found = [secret.as_bytes(), &raw]
                .iter()
                .any(|needle| bytes.windows(needle.len()).any(|window| window == *needle));
            assert!(!found, "a secret is readable in {}", file.path().display());
        }
    }
}
