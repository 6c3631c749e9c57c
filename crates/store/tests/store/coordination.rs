//! Shared values and leases behave the same in one process and across servers.

use super::postgres::Postgres;
use futures::future::join_all;
use sqlx::{Connection, Executor, PgConnection};
use std::time::Duration;
use store::coordination::{Coordination, Retention, Signal};
use store::{Location, Storage};

#[tokio::test]
async fn one_server_coordinates_in_memory() {
    let server = Coordination::local();
    check_values(&server, &server).await;
    check_leases(&server, &server).await;
}

#[tokio::test]
#[ignore = "starts PostgreSQL; `cargo xtask test servers` runs it"]
async fn two_servers_coordinate_through_postgres() {
    let postgres = Postgres::start();
    let location = Location::postgres(&postgres.create_database("servers").await).unwrap();
    let storage = Storage::open(&location).await.unwrap();
    let first = Coordination::join(&storage).await.unwrap();
    let second = Coordination::join(&storage).await.unwrap();
    check_values(&first, &second).await;
    check_leases(&first, &second).await;

    let lease = first.lock("leader").await.unwrap();
    first.leave().await.unwrap();
    let _successor = second.lock("leader").await.unwrap();
    assert!(lease.renew().await.is_err());
    assert!(first.check_membership().await.is_err());
}

#[tokio::test]
#[ignore = "starts PostgreSQL; `cargo xtask test servers` runs it"]
async fn a_lease_that_commits_after_its_timeout_is_released() {
    let postgres = Postgres::start();
    let url = postgres.create_database("stalled").await;
    let storage = Storage::open(&Location::postgres(&url).unwrap()).await.unwrap();
    let server = Coordination::join(&storage).await.unwrap();
    let mut blocker = PgConnection::connect(&url).await.unwrap();
    let stall_commits = "
        create function stall() returns trigger language plpgsql
            as 'begin perform pg_advisory_xact_lock_shared(1); return null; end';
        create constraint trigger stall after insert on shared_values initially deferred
            for each row execute function stall();
        select pg_advisory_lock(1)";
    blocker.execute(stall_commits).await.unwrap();
    assert!(server.try_lock("watch").await.is_err());

    let retaken = async {
        let release_is_waiting = "select from pg_locks where not granted having count(*) > 1";
        while blocker.fetch_optional(release_is_waiting).await.unwrap().is_none() {}
        blocker.close().await.unwrap();
        server.lock("watch").await.unwrap()
    };
    assert!(tokio::time::timeout(Duration::from_secs(60), retaken).await.is_ok());
}

async fn increment(server: &Coordination, key: &str, retention: Retention) -> u32 {
    let update = server.update(key, retention, |count: &mut u32, _| {
        *count += 1;
        *count
    });
    update.await.unwrap()
}

async fn check_values(first: &Coordination, second: &Coordination) {
    let mut signals = second.subscribe();
    increment(first, "count", Retention::Durable).await;
    assert_eq!(signals.receive().await, Signal::Changed("count".to_owned()));

    let servers = [first, second].repeat(20).into_iter();
    join_all(servers.map(|server| increment(server, "count", Retention::Durable))).await;
    assert_eq!(second.get::<u32>("count").await.unwrap(), 41);

    let [expired, current] = [0, 3_600].map(|secs| Retention::Expiring(Duration::from_secs(secs)));
    assert_eq!(increment(first, "brief", expired).await, 1);
    assert_eq!(increment(second, "brief", current).await, 1);
    assert_eq!(increment(first, "brief", current).await, 2);
}

async fn check_leases(first: &Coordination, second: &Coordination) {
    let exclusive = first.lock("import").await.unwrap();
    assert!(second.try_lock("import").await.unwrap().is_none());
    assert!(exclusive.renew().await.unwrap());
    drop(exclusive);
    drop(second.lock("import").await.unwrap());

    assert!(!second.is_held("run").await.unwrap());
    let shared = [first.hold("run").await.unwrap(), first.hold("run").await.unwrap()];
    assert!(second.is_held("run").await.unwrap());
    drop(shared);
    drop(second.lock("run").await.unwrap());
}
