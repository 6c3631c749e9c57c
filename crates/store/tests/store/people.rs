//! Contract tests of accounts, sessions, links and tokens, run on both databases.

use crate::fixture::{Case, Fixture, cases, run_on_postgres, run_on_sqlite};
use crate::support::{START, empty_ledger};
use evidence::time::Micros;
use futures::future::{join, join_all};
use ledger::id::ActorId;
use ledger::model::event::Role;
use store::credentials::CredentialRow;
use store::links::{Guest, UploadRow};
use store::people::{Person, SessionRow};
use store::tokens::{StoredScope, TokenRow};

const LATER: Micros = Micros(START.0 + 1000);
const SECRET: [u8; 32] = [1; 32];

const CASES: &[Case] = &cases![
    names_are_unique_ignoring_case,
    sessions_last_until_they_expire,
    guests_lose_access_with_their_inviter,
    tokens_round_trip_and_keep_their_budget,
    credentials_have_a_daily_budget_and_end_with_their_owner,
    administrators_cannot_remove_each_other_at_once,
];

#[tokio::test(flavor = "multi_thread")]
async fn accounts_work_on_sqlite() {
    run_on_sqlite(CASES).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "starts PostgreSQL; `cargo xtask test servers` runs it"]
async fn accounts_work_on_postgres() {
    run_on_postgres(CASES, None).await;
}

fn admin(name: &str) -> Person {
    Person {
        actor: name.into(),
        name: name.into(),
        password_hash: "hash".into(),
        admin: true,
        agent: false,
        created_at: START,
    }
}

async fn names_are_unique_ignoring_case(fixture: Fixture) {
    let people = fixture.open_storage().await.people();
    for (name, is_new) in [("Émile", true), ("Zoe", true), ("ada", true), ("éMILE", false)] {
        assert_eq!(people.add_person(&admin(name)).await.unwrap(), is_new, "{name}");
    }
    assert_eq!(people.find_person_by_name("ÉMILE").await.unwrap(), Some(admin("Émile")));
    assert_eq!(people.find_person_by_name("ada\0").await.unwrap(), None);
    assert_eq!(people.list_people().await.unwrap(), ["ada", "Zoe", "Émile"].map(admin));
}

async fn sessions_last_until_they_expire(fixture: Fixture) {
    let people = fixture.open_storage().await.people();
    let session = SessionRow {
        token_sha256: SECRET,
        actor: "ada".into(),
        link: None,
        created_at: START,
        expires_at: START,
        last_seen_at: START,
    };
    people.add_session(&session).await.unwrap();
    people.extend_session(&SECRET, START, LATER).await.unwrap();
    people.remove_expired(START).await.unwrap();
    let extended = SessionRow { expires_at: LATER, ..session.clone() };
    assert_eq!(people.find_session(&SECRET).await.unwrap(), Some(extended));
    people.remove_expired(LATER).await.unwrap();
    assert_eq!(people.find_session(&SECRET).await.unwrap(), None);

    people.add_person(&admin("ada")).await.unwrap();
    people.disable(&session.actor).await.unwrap();
    people.add_session(&session).await.unwrap();
    let found = people.find_session_with_account(&SECRET).await.unwrap();
    assert_eq!(found, Some((session.clone(), None)));
    people.remove_session(&SECRET).await.unwrap();
    people.enable(&session.actor).await.unwrap();
    people.add_session(&session).await.unwrap();
    let found = people.find_session_with_account(&SECRET).await.unwrap();
    assert_eq!(found, Some((session.clone(), Some(admin("ada")))));
    people.set_password_hash(&session.actor, "new").await.unwrap();
    assert_eq!(people.find_session(&SECRET).await.unwrap(), None);
}

async fn guests_lose_access_with_their_inviter(fixture: Fixture) {
    let storage = fixture.open_storage().await;
    let (people, ada) = (storage.people(), ActorId::from("ada"));
    let ledger = empty_ledger(&*storage.ledgers(), "outage").await;
    people.add_person(&admin("ada")).await.unwrap();
    people.add_link("link", &SECRET, &ledger, Role::Reader, &ada, LATER).await.unwrap();
    let guest =
        Guest { actor: "gus".into(), name: "Gus".into(), link: "link".into(), created_at: START };
    people.add_guest(&guest).await.unwrap();
    let link = people.find_link_by_secret(&SECRET).await.unwrap().unwrap();
    assert_eq!((link.slug.0.as_str(), link.role, link.uses), ("outage", Role::Reader, 1));
    assert_eq!(people.list_links(&ledger).await.unwrap(), [link]);
    assert_eq!(people.list_guest_names("link").await.unwrap(), ["Gus"]);
    assert_eq!(people.find_guest(&guest.actor).await.unwrap().unwrap(), guest);
    assert!(people.list_names().await.unwrap().0[&guest.actor].by_link);
    let upload = UploadRow {
        token_sha256: SECRET,
        ledger,
        stream: "logs".into(),
        made_by: ada.clone(),
        expires_at: LATER,
    };
    people.add_upload(&upload).await.unwrap();
    assert_eq!(people.find_upload(&SECRET).await.unwrap(), Some(upload));
    assert_eq!(people.effective_expiry(&guest.actor, Micros(i64::MAX)).await.unwrap(), LATER);

    people.disable(&ada).await.unwrap();
    assert_eq!(people.effective_expiry(&guest.actor, LATER).await.unwrap(), Micros(0));
    assert_eq!(people.find_upload(&SECRET).await.unwrap(), None);
    assert_eq!(people.find_enabled_person(&ada).await.unwrap(), None);
    assert_eq!(people.list_disabled().await.unwrap(), [ada]);
}

async fn tokens_round_trip_and_keep_their_budget(fixture: Fixture) {
    let storage = fixture.open_storage().await;
    let servers = [storage.people(), fixture.open_storage().await.people()];
    let people = &servers[0];
    empty_ledger(&*storage.ledgers(), "outage").await;
    let scopes = [
        StoredScope::Personal,
        StoredScope::Investigator("outage".into(), "logs".into()),
        StoredScope::Coordinator("outage".into()),
        StoredScope::Reader("outage".into()),
    ];
    for (number, scope) in (0_u8..).zip(scopes) {
        let token = TokenRow {
            id: number.to_string(),
            name: "Robot".into(),
            actor: "robot".into(),
            scope,
            created_by: "ada".into(),
            created_at: START,
            expires_at: LATER,
            query_budget: 3,
            queries_used: 0,
        };
        people.add_token(&token, &[number; 32]).await.unwrap();
        assert_eq!(people.find_active_token(&[number; 32], START).await.unwrap(), Some(token));
    }
    let charges = join_all((0..8).map(|turn| servers[turn % 2].charge_query("1"))).await;
    assert_eq!(charges.into_iter().map(|charged| u32::from(charged.unwrap())).sum::<u32>(), 3);
    assert_eq!(people.list_active_tokens(LATER).await.unwrap(), []);
    people.revoke_token("1").await.unwrap();
    assert_eq!(people.list_active_tokens(START).await.unwrap().len(), 3);
    people.revoke_visitor(&"robot".into()).await.unwrap();
    assert_eq!(people.list_active_tokens(START).await.unwrap(), []);
}

async fn administrators_cannot_remove_each_other_at_once(fixture: Fixture) {
    let one = fixture.open_storage().await.people();
    let other = fixture.open_storage().await.people();
    let (ada, ben) = (admin("ada"), admin("ben"));
    assert!(one.add_person(&ada).await.unwrap() && one.add_person(&ben).await.unwrap());
    for _ in 0..20 {
        let (disabled, demoted) =
            join(one.try_disable(&ada.actor), other.try_set_admin(&ben.actor, false)).await;
        assert_ne!(disabled.unwrap(), demoted.unwrap());
        one.enable(&ada.actor).await.unwrap();
        one.set_admin(&ben.actor, true).await.unwrap();
    }
}

async fn credentials_have_a_daily_budget_and_end_with_their_owner(fixture: Fixture) {
    let people = fixture.open_storage().await.people();
    let tomorrow = START.plus_secs(86_400);
    people.add_person(&admin("ada")).await.unwrap();
    let row = CredentialRow {
        id: "c1".into(),
        name: "Ada's agent".into(),
        agent: "agent".into(),
        owner: "ada".into(),
        created_at: START,
        expires_at: tomorrow.plus_secs(1),
        daily_queries: 3,
        queries_today: 0,
    };
    people.add_credential(&row, &SECRET).await.unwrap();
    assert_eq!(people.list_active_credentials(START).await.unwrap(), std::slice::from_ref(&row));
    assert_eq!(people.find_active_credential(&SECRET, row.expires_at).await.unwrap(), None);
    assert_eq!(people.find_sponsor(&row.agent).await.unwrap(), row.owner);

    for now in [START, tomorrow] {
        assert_eq!(people.find_active_credential(&SECRET, now).await.unwrap().as_ref(), Some(&row));
        let charges = join_all((0..5).map(|_| people.charge_credential("c1", now))).await;
        assert_eq!(charges.into_iter().map(Result::unwrap).filter(|paid| *paid).count(), 3);
        assert_eq!(people.list_active_credentials(now).await.unwrap()[0].queries_today, 3);
    }

    people.disable(&row.owner).await.unwrap();
    people.enable(&row.owner).await.unwrap();
    assert_eq!(people.find_active_credential(&SECRET, START).await.unwrap(), None);
    assert!(!people.charge_credential("c1", START).await.unwrap());
    let name = &people.list_names().await.unwrap().0[&row.agent];
    assert_eq!((name.name.as_str(), name.agent), ("Ada's agent", true));
}
