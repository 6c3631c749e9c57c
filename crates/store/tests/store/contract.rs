//! Contract tests of the event store, run on SQLite and on a real Postgres.

use crate::fixture::{Case, Fixture, cases, run_on_postgres, run_on_sqlite};
use crate::records::records_after;
use crate::support::{START, empty_ledger};
use evidence::time::Micros;
use futures::future::join_all;
use ledger::id::{ActorId, CommandId, LedgerId, ParagraphId, Slug};
use ledger::model::event::{Event, IncidentEvent, NoteEvent, RewrittenEvent};
use ledger_format::redaction::redact;
use ledger_format::{Envelope, GENESIS, Record, body_sha256, seal, verify};
use sqlx::Executor;
use sqlx::postgres::PgListener;
use std::sync::Arc;
use std::time::Duration;
use store::{
    Appended, Created, EVENTS_CHANNEL, Head, LedgerKind, LedgerRow, Ledgers, SearchScope,
    StoreError,
};

const CASES: &[Case] = &cases![
    a_new_store_lists_no_ledger,
    a_ledger_is_found_and_listed,
    a_duplicate_slug_is_reported,
    a_ledger_can_be_renamed_to_a_free_slug_only,
    an_unknown_slug_is_not_found,
    an_empty_ledger_ends_at_zero,
    a_missing_ledger_has_no_head,
    records_round_trip,
    a_record_without_its_body_is_kept,
    a_stale_sequence_number_conflicts_and_writes_nothing,
    a_repeated_command_writes_nothing,
    exactly_one_concurrent_append_succeeds,
    records_that_do_not_continue_the_ledger_are_refused,
    one_invalid_record_rejects_the_whole_command,
    records_are_read_in_pages,
    a_write_of_another_process_changes_the_data_version,
    the_list_follows_every_write_of_any_process,
    only_the_requested_ledgers_are_found,
    one_server_at_a_time,
    data_survives_reopening,
    events_are_immutable_except_for_redaction,
    redaction_erases_the_text_and_keeps_the_chain_valid,
    a_conflicting_redaction_writes_nothing,
    search_matches_substrings_ignoring_case,
    reindexing_repairs_the_search_index,
    search_handles_any_script_and_punctuation,
    the_search_scope_applies_before_the_limit,
    concurrent_repeats_of_a_command_write_once,
    records_are_read_by_kind,
];

const POSTGRES_CASES: &[Case] = &cases![
    concurrent_first_starts_all_succeed,
    only_successful_appends_notify,
    search_crosses_segments_newest_first,
    a_purge_waits_for_older_snapshots,
    a_connection_left_in_a_transaction_is_not_reused,
];

#[tokio::test(flavor = "multi_thread")]
async fn every_case_holds_on_sqlite() {
    run_on_sqlite(CASES).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "starts PostgreSQL; `cargo xtask test servers` runs it"]
async fn every_case_holds_on_postgres() {
    run_on_postgres(CASES, None).await;
    run_on_postgres(POSTGRES_CASES, None).await;
}

const EMPTY: Head = Head { seq: 0, at: evidence::time::Micros(0), hash: GENESIS };

async fn append(store: &dyn Ledgers, ledger: &LedgerId, command: &str, count: u64) -> Vec<Record> {
    let head = store.head(ledger).await.unwrap();
    let records = records_after(head, ledger, command, count);
    let appended =
        store.append(ledger, head.seq, &CommandId::from(command), &records).await.unwrap();
    assert_eq!(appended, Appended::Written);
    records
}

async fn a_new_store_lists_no_ledger(fixture: Fixture) {
    assert_eq!(fixture.open().await.list_ledgers().await.unwrap(), []);
}

async fn a_ledger_is_found_and_listed(fixture: Fixture) {
    let store = fixture.open().await;
    let ledger = empty_ledger(&*store, "lock-convoy").await;
    append(&*store, &ledger, "first", 3).await;
    let slug = Slug::from("lock-convoy");
    assert_eq!(store.find_ledger(&slug).await.unwrap(), Some(ledger.clone()));
    let row =
        LedgerRow { ledger, kind: LedgerKind::Incident, slug, created_at: START, last_seq: 3 };
    assert_eq!(store.list_ledgers().await.unwrap(), [row]);
}

async fn a_duplicate_slug_is_reported(fixture: Fixture) {
    let store = fixture.open().await;
    let first = empty_ledger(&*store, "lock-convoy").await;
    let second = LedgerId::from("00000000-0000-7000-8000-ffffffffffff");
    let slug = Slug::from("lock-convoy");
    assert_eq!(
        store.create_ledger(&second, LedgerKind::House, &slug, START).await.unwrap(),
        Created::SlugTaken
    );
    let repeated = store.create_ledger(&first, LedgerKind::Incident, &"other".into(), START).await;
    assert_eq!(repeated.unwrap(), Created::SlugTaken);
    assert_eq!(store.find_ledger(&slug).await.unwrap(), Some(first));
}

async fn an_unknown_slug_is_not_found(fixture: Fixture) {
    assert_eq!(fixture.open().await.find_ledger(&Slug::from("nowhere")).await.unwrap(), None);
}

async fn an_empty_ledger_ends_at_zero(fixture: Fixture) {
    let store = fixture.open().await;
    let ledger = empty_ledger(&*store, "lock-convoy").await;
    assert_eq!(store.head(&ledger).await.unwrap(), EMPTY);
}

async fn a_missing_ledger_has_no_head(fixture: Fixture) {
    let head = fixture.open().await.head(&LedgerId::from("nowhere")).await;
    assert!(matches!(head, Err(StoreError::NoLedger { .. })), "{head:?}");
}

async fn records_round_trip(fixture: Fixture) {
    let store = fixture.open().await;
    let ledger = empty_ledger(&*store, "lock-convoy").await;
    let records = append(&*store, &ledger, "first", 3).await;
    let read = store.read_after(&ledger, 0, 10).await.unwrap();
    assert_eq!(read, records);
    let head = store.head(&ledger).await.unwrap();
    assert_eq!((head.seq, head.at, head.hash), (3, records[2].at, records[2].hash));
}

async fn a_record_without_its_body_is_kept(fixture: Fixture) {
    let store = fixture.open().await;
    let ledger = empty_ledger(&*store, "lock-convoy").await;
    let mut records = records_after(EMPTY, &ledger, "first", 1);
    (records[0].nonce, records[0].body) = (None, None);
    store.append(&ledger, 0, &CommandId::from("first"), &records).await.unwrap();
    assert_eq!(store.read_after(&ledger, 0, 10).await.unwrap(), records);
}

async fn a_stale_sequence_number_conflicts_and_writes_nothing(fixture: Fixture) {
    let store = fixture.open().await;
    let ledger = empty_ledger(&*store, "lock-convoy").await;
    let records = append(&*store, &ledger, "first", 2).await;
    let late = records_after(EMPTY, &ledger, "second", 1);
    let appended = store.append(&ledger, 0, &CommandId::from("second"), &late).await.unwrap();
    assert_eq!(appended, Appended::Conflict { last_seq: 2 });
    assert_eq!(store.read_after(&ledger, 0, 10).await.unwrap(), records);
    assert_eq!(store.find_command(&ledger, &CommandId::from("second")).await.unwrap(), None);
}

async fn a_repeated_command_writes_nothing(fixture: Fixture) {
    let store = fixture.open().await;
    let ledger = empty_ledger(&*store, "lock-convoy").await;
    append(&*store, &ledger, "first", 1).await;
    append(&*store, &ledger, "second", 2).await;
    append(&*store, &ledger, "third", 1).await;
    let again = records_after(store.head(&ledger).await.unwrap(), &ledger, "second", 1);
    let appended = store.append(&ledger, 4, &CommandId::from("second"), &again).await.unwrap();
    assert_eq!(appended, Appended::Repeated { first_seq: 2, last_seq: 3 });
    assert_eq!(
        store.find_command(&ledger, &CommandId::from("second")).await.unwrap(),
        Some((2, 3))
    );
    assert_eq!(store.head(&ledger).await.unwrap().seq, 4);
    let end = store.find_ledger_end(&Slug::from("lock-convoy")).await.unwrap();
    assert_eq!(end, Some((ledger, 4)));
    assert_eq!(store.find_ledger_end(&Slug::from("unknown")).await.unwrap(), None);
}

async fn exactly_one_concurrent_append_succeeds(fixture: Fixture) {
    let stores = [fixture.open().await, fixture.open().await];
    let ledger = empty_ledger(&*stores[0], "lock-convoy").await;
    for round in 1..=10 {
        let head = stores[0].head(&ledger).await.unwrap();
        // Half of the writers use a second pool, as another process would.
        let writers = (0..8).map(|writer| {
            let (store, ledger) = (Arc::clone(&stores[writer % 2]), ledger.clone());
            tokio::spawn(async move {
                let command = format!("round {round} writer {writer}");
                let records = records_after(head, &ledger, &command, 1);
                store.append(&ledger, head.seq, &CommandId(command), &records).await.unwrap()
            })
        });
        let outcomes: Vec<Appended> =
            join_all(writers).await.into_iter().map(Result::unwrap).collect();
        let conflict = Appended::Conflict { last_seq: head.seq + 1 };
        assert_eq!(
            outcomes.iter().filter(|outcome| **outcome == Appended::Written).count(),
            1,
            "{outcomes:?}"
        );
        assert_eq!(
            outcomes.iter().filter(|outcome| **outcome == conflict).count(),
            7,
            "{outcomes:?}"
        );
    }
    assert_eq!(verify(stores[1].read_after(&ledger, 0, 100).await.unwrap()).unwrap().seq, 10);
}

async fn records_that_do_not_continue_the_ledger_are_refused(fixture: Fixture) {
    let store = fixture.open().await;
    let ledger = empty_ledger(&*store, "lock-convoy").await;
    append(&*store, &ledger, "first", 2).await;
    let head = store.head(&ledger).await.unwrap();
    let command = CommandId::from("second");
    let elsewhere = LedgerId::from("00000000-0000-7000-8000-ffffffffffff");
    let refused = [
        ("no record", vec![]),
        ("another ledger", records_after(head, &elsewhere, "second", 1)),
        ("another command", records_after(head, &ledger, "third", 1)),
        ("another chain", records_after(Head { hash: [9; 32], ..head }, &ledger, "second", 1)),
        ("a gap", records_after(Head { seq: 3, ..head }, &ledger, "second", 1)),
        ("a changed field", {
            let mut changed = records_after(head, &ledger, "second", 1);
            changed[0].wall.0 += 1;
            changed
        }),
    ];
    for (what, records) in refused {
        let outcome = store.append(&ledger, 2, &command, &records).await;
        assert!(matches!(outcome, Err(StoreError::NotAChain { .. })), "{what}: {outcome:?}");
    }
    assert_eq!(store.head(&ledger).await.unwrap(), head);
}

async fn one_invalid_record_rejects_the_whole_command(fixture: Fixture) {
    let store = fixture.open().await;
    let ledger = empty_ledger(&*store, "lock-convoy").await;
    let mut records = records_after(EMPTY, &ledger, "first", 3);
    records[2].kind = "person.removed".to_owned();
    store.append(&ledger, 0, &CommandId::from("first"), &records).await.unwrap_err();
    assert_eq!(store.read_after(&ledger, 0, 10).await.unwrap(), []);
    assert_eq!(store.find_command(&ledger, &CommandId::from("first")).await.unwrap(), None);
}

async fn records_are_read_in_pages(fixture: Fixture) {
    let store = fixture.open().await;
    let ledger = empty_ledger(&*store, "lock-convoy").await;
    let other = empty_ledger(&*store, "another").await;
    append(&*store, &ledger, "first", 5).await;
    append(&*store, &other, "first", 2).await;
    let page = store.read_after(&ledger, 2, 2).await.unwrap();
    assert_eq!(page.iter().map(|record| record.seq).collect::<Vec<_>>(), [3, 4]);
    assert_eq!(store.read_after(&ledger, 5, 2).await.unwrap(), []);
}

async fn a_write_of_another_process_changes_the_data_version(fixture: Fixture) {
    let (mine, theirs) = (fixture.open().await, fixture.open().await);
    let before = mine.data_version().await.unwrap();
    assert_eq!(mine.data_version().await.unwrap(), before);
    empty_ledger(&*theirs, "lock-convoy").await;
    assert_ne!(mine.data_version().await.unwrap(), before);
}

async fn a_ledger_can_be_renamed_to_a_free_slug_only(fixture: Fixture) {
    let store = fixture.open().await;
    let ledger = empty_ledger(&*store, "old").await;
    empty_ledger(&*store, "taken").await;
    assert!(!store.rename_ledger(&ledger, &"taken".into()).await.unwrap());
    assert!(store.rename_ledger(&ledger, &"new".into()).await.unwrap());
    assert_eq!(store.find_ledger(&"old".into()).await.unwrap(), None);
    assert_eq!(store.find_ledger(&"new".into()).await.unwrap(), Some(ledger));
}

async fn the_list_follows_every_write_of_any_process(fixture: Fixture) {
    let (mine, theirs) = (fixture.open().await, fixture.open().await);
    assert!(mine.list_ledgers().await.unwrap().is_empty());
    let ledger = empty_ledger(&*theirs, "old").await;
    assert_eq!(mine.list_ledgers().await.unwrap().len(), 1);
    append(&*mine, &ledger, "first", 2).await;
    assert_eq!(mine.list_ledgers().await.unwrap().pop().unwrap().last_seq, 2);
    mine.rename_ledger(&ledger, &"new".into()).await.unwrap();
    mine.purge_redacted().await.unwrap();
    assert_eq!(mine.list_ledgers().await.unwrap().pop().unwrap().slug, Slug::from("new"));
}

async fn only_the_requested_ledgers_are_found(fixture: Fixture) {
    let store = fixture.open().await;
    let ledger = empty_ledger(&*store, "wanted").await;
    let expected = store.list_ledgers().await.unwrap();
    empty_ledger(&*store, "other").await;
    assert_eq!(store.find_ledgers(&[ledger, LedgerId::from("unknown")]).await.unwrap(), expected);
    assert!(store.find_ledgers(&[]).await.unwrap().is_empty());
}

async fn one_server_at_a_time(fixture: Fixture) {
    let (mine, theirs) = (fixture.open().await, fixture.open().await);
    let lock = mine.lock_writer().await.unwrap();
    let refused = theirs.lock_writer().await;
    assert!(matches!(refused, Err(StoreError::InUse { .. })), "{refused:?}");
    drop(lock);
    // The database notices a closed connection asynchronously.
    let freed = async {
        while theirs.lock_writer().await.is_err() {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(Duration::from_secs(10), freed)
        .await
        .expect("the lock is free once its holder is gone");
}

async fn data_survives_reopening(fixture: Fixture) {
    let store = fixture.open().await;
    let ledger = empty_ledger(&*store, "lock-convoy").await;
    let records = append(&*store, &ledger, "first", 3).await;
    store.close().await;
    let store = fixture.open().await;
    assert_eq!(store.read_after(&ledger, 0, 10).await.unwrap(), records);
    assert_eq!(store.find_command(&ledger, &CommandId::from("first")).await.unwrap(), Some((1, 3)));
}

async fn events_are_immutable_except_for_redaction(fixture: Fixture) {
    let store = fixture.open().await;
    let ledger = empty_ledger(&*store, "lock-convoy").await;
    append(&*store, &ledger, "first", 2).await;
    for forbidden in [
        "delete from events where seq = 2",
        "update events set actor_id = 'somebody'",
        "update events set at_us = at_us + 1",
        "update events set body = body, nonce = nonce",
    ] {
        assert!(
            fixture.execute(forbidden).await.unwrap_err().contains("events are never"),
            "{forbidden}"
        );
    }
    assert_eq!(
        fixture.execute("update events set body = null, nonce = null where seq = 1").await,
        Ok(1)
    );
    let records = store.read_after(&ledger, 0, 10).await.unwrap();
    assert_eq!((&records[0].body, verify(&records).unwrap_err().seq), (&None, 1));
}

fn paragraph(number: u32, text: &str) -> Event {
    Event::Note(NoteEvent::ParagraphWritten {
        paragraph: ParagraphId(number),
        pass: 0,
        text: text.into(),
        cites: Vec::new(),
    })
}

/// Writes two paragraphs, the first of which contains a secret.
async fn write_secret(store: &dyn Ledgers) -> (LedgerId, Vec<Record>) {
    let ledger = empty_ledger(store, "lock-convoy").await;
    let events = [
        paragraph(1, "The password is hunter2-hunter2."),
        paragraph(2, "Broker kafka-17.example stalls."),
    ];
    let records = seal_events(EMPTY, &ledger, "first", &events);
    store.append(&ledger, 0, &CommandId::from("first"), &records).await.unwrap();
    (ledger, records)
}

/// Returns the redaction event and the rewritten record.
fn redaction(head: Head, ledger: &LedgerId, records: &[Record]) -> (Vec<Record>, Record) {
    let rewritten = redact(&records[0], "hunter2-hunter2").unwrap().unwrap();
    let announced = RewrittenEvent { seq: 1, digest: body_sha256(&rewritten) };
    let event = Event::Incident(IncidentEvent::TextRedacted {
        rewritten: vec![announced],
        bodies: Vec::new(),
        why: "It contained a password.".into(),
    });
    (seal_events(head, ledger, "redaction", &[event]), rewritten)
}

async fn redaction_erases_the_text_and_keeps_the_chain_valid(fixture: Fixture) {
    let store = fixture.open().await;
    let (ledger, records) = write_secret(&*store).await;
    assert!(fixture.contains_text("hunter2-hunter2").await);
    let (announcement, rewritten) =
        redaction(store.head(&ledger).await.unwrap(), &ledger, &records);
    let written = store
        .redact(
            &ledger,
            2,
            &CommandId::from("redaction"),
            &announcement,
            std::slice::from_ref(&rewritten),
        )
        .await
        .unwrap();
    assert_eq!(written, Appended::Written);
    assert!(!fixture.contains_text("hunter2-hunter2").await);
    let read = store.read_after(&ledger, 0, 10).await.unwrap();
    assert_eq!(read, [rewritten, records[1].clone(), announcement[0].clone()]);
    assert_eq!(verify(&read).unwrap().seq, 3);
    assert!(store.search(&["hunter2".to_owned()], 10).await.unwrap().is_empty());
    assert_eq!(store.search(&["password".to_owned()], 10).await.unwrap().len(), 1);
}

async fn a_conflicting_redaction_writes_nothing(fixture: Fixture) {
    let store = fixture.open().await;
    let (ledger, records) = write_secret(&*store).await;
    let (announcement, rewritten) =
        redaction(store.head(&ledger).await.unwrap(), &ledger, &records);
    let late = store
        .redact(&ledger, 1, &CommandId::from("redaction"), &announcement, &[rewritten])
        .await
        .unwrap();
    assert_eq!(late, Appended::Conflict { last_seq: 2 });
    assert_eq!(store.read_after(&ledger, 0, 10).await.unwrap(), records);
}

async fn search_matches_substrings_ignoring_case(fixture: Fixture) {
    let store = fixture.open().await;
    let (ledger, _) = write_secret(&*store).await;
    for words in [vec!["KAFKA-17"], vec!["afka-17.exam"], vec!["stalls", "broker"]] {
        let words: Vec<String> = words.into_iter().map(str::to_owned).collect();
        let found = store.search(&words, 10).await.unwrap();
        assert_eq!(found.len(), 1, "{words:?}");
        assert_eq!(
            (&found[0].ledger, found[0].seq, found[0].thing),
            (&ledger, 2, Some(ParagraphId(2).into()))
        );
    }
    for words in ["kafka-18", "\"kafka", "stalls password", "%", "kafka_17"] {
        assert!(store.search(&[words.to_owned()], 10).await.unwrap().is_empty(), "{words}");
    }
}

async fn reindexing_repairs_the_search_index(fixture: Fixture) {
    let store = fixture.open().await;
    let (ledger, _) = write_secret(&*store).await;
    assert_eq!(store.reindex(&ledger).await.unwrap(), 0);
    fixture.execute("delete from docs").await.unwrap();
    assert_eq!(store.reindex(&ledger).await.unwrap(), 2);
    assert_eq!(store.reindex(&ledger).await.unwrap(), 0);
    assert_eq!(store.search(&["stalls".to_owned()], 10).await.unwrap().len(), 1);
}

async fn write_texts(store: &dyn Ledgers, slug: &str, texts: &[&str]) -> LedgerId {
    let ledger = empty_ledger(store, slug).await;
    let events: Vec<_> = (1..).zip(texts).map(|(number, text)| paragraph(number, text)).collect();
    let records = seal_events(EMPTY, &ledger, "first", &events);
    store.append(&ledger, 0, &"first".into(), &records).await.unwrap();
    ledger
}

async fn search_handles_any_script_and_punctuation(fixture: Fixture) {
    let store = fixture.open().await;
    let texts = [
        "ÜBERLAST in Zürich",
        "Ошибка на диске",
        "ΟΔΟΣ 磁盘已满",
        "before\0after",
        r"path C:\tmp --> 100% [^x]",
        "path 17",
    ];
    let ledger = write_texts(&*store, "scripts", &texts).await;
    let expected: &[(&str, &[u64])] = &[
        ("überlast ZÜRICH", &[1]),
        ("zurich", &[]),
        ("ОШИБКА НА", &[2]),
        ("οδος", &[3]),
        ("盘已满", &[3]),
        ("after", &[4]),
        ("re\0af", &[4]),
        ("beforeafter", &[]),
        (r"c:\t", &[5]),
        ("-->", &[5]),
        ("path %", &[5]),
        ("path [^ ] --", &[5]),
        ("path 17", &[6]),
        ("path *", &[]),
        ("path _", &[]),
        ("17", &[]),
    ];
    for (query, seqs) in expected {
        let words: Vec<_> = query.split(' ').map(str::to_owned).collect();
        for scope in [SearchScope::Except(vec![]), SearchScope::Only(vec![ledger.clone()])] {
            let hits = store.search_in(&words, &scope, 10).await.unwrap();
            assert_eq!(hits.iter().map(|hit| hit.seq).collect::<Vec<_>>(), *seqs, "{query:?}");
        }
    }
    assert_eq!(store.reindex(&ledger).await.unwrap(), 0);
    assert_eq!(store.find_ledger(&"scripts\0".into()).await.unwrap(), None);
}

async fn the_search_scope_applies_before_the_limit(fixture: Fixture) {
    let store = fixture.open().await;
    let visible = write_texts(&*store, "visible", &["an older and longer stall"]).await;
    let hidden = write_texts(&*store, "hidden", &["stall"; 5]).await;
    let many = (0..100).map(|number| LedgerId(number.to_string())).chain([visible.clone()]);
    let words = ["stall".to_owned()];
    for scope in [
        SearchScope::Except(vec![hidden]),
        SearchScope::Only(vec![visible.clone()]),
        SearchScope::Only(many.collect()),
    ] {
        let hits = store.search_in(&words, &scope, 2).await.unwrap();
        assert_eq!(hits.iter().map(|hit| &hit.ledger).collect::<Vec<_>>(), [&visible]);
    }
    assert_eq!(store.search_in(&words, &SearchScope::Only(vec![]), 2).await.unwrap(), []);
}

async fn concurrent_repeats_of_a_command_write_once(fixture: Fixture) {
    let store = fixture.open().await;
    let ledger = empty_ledger(&*store, "lock-convoy").await;
    let (command, records) = (CommandId::from("first"), records_after(EMPTY, &ledger, "first", 2));
    let outcomes = join_all((0..4).map(|_| store.append(&ledger, 0, &command, &records))).await;
    let others: Vec<_> = outcomes
        .into_iter()
        .map(Result::unwrap)
        .filter(|each| *each != Appended::Written)
        .collect();
    assert_eq!(others, [Appended::Repeated { first_seq: 1, last_seq: 2 }; 3]);
    assert_eq!(store.read_after(&ledger, 0, 10).await.unwrap(), records);
}

async fn records_are_read_by_kind(fixture: Fixture) {
    let store = fixture.open().await;
    let (ledger, paragraphs) = write_secret(&*store).await;
    append(&*store, &ledger, "other", 2).await;
    assert_eq!(store.read_kind(&paragraphs[0].kind).await.unwrap(), paragraphs);
}

async fn concurrent_first_starts_all_succeed(fixture: Fixture) {
    for store in join_all((0..4).map(|_| fixture.open())).await {
        assert_eq!(store.list_ledgers().await.unwrap(), []);
    }
}

async fn only_successful_appends_notify(fixture: Fixture) {
    let storage = fixture.open_storage().await;
    let mut listener = PgListener::connect_with(storage.postgres_pool().unwrap()).await.unwrap();
    listener.listen(EVENTS_CHANNEL).await.unwrap();
    let store = storage.ledgers();
    let ledger = empty_ledger(&*store, "lock-convoy").await;
    let records = append(&*store, &ledger, "first", 2).await;
    store.append(&ledger, 0, &"first".into(), &records).await.unwrap();
    append(&*store, &ledger, "second", 1).await;
    for seq in [2, 3] {
        assert_eq!(listener.recv().await.unwrap().payload(), format!("{ledger} {seq}"));
    }
}

async fn search_crosses_segments_newest_first(fixture: Fixture) {
    let store = fixture.open().await;
    write_texts(&*store, "old", &["stall 1", "stall 2"]).await;
    fixture.execute("select setval('docs_id_seq', 1000000)").await.unwrap();
    write_texts(&*store, "recent", &["stall 3"]).await;
    let hits = store.search(&["stall".to_owned()], 2).await.unwrap();
    assert_eq!(
        hits.iter().map(|hit| hit.text.as_str()).collect::<Vec<_>>(),
        ["stall 3", "stall 2"]
    );
}

async fn a_purge_waits_for_older_snapshots(fixture: Fixture) {
    // Selects the stored row versions that contain the secret, including deleted ones.
    const COPIES: &str = "select from unnest(array['events', 'docs']) name, \
        heap_page_items(get_raw_page(name, 0)) where position('hunter2' in t_data) > 0";
    let storage = fixture.open_storage().await;
    fixture.execute("create extension pageinspect").await.unwrap();
    let store = storage.ledgers();
    let (ledger, records) = write_secret(&*store).await;
    let snapshot = "begin isolation level repeatable read; select from events";
    let reader = storage.postgres_pool().unwrap().begin_with(snapshot).await.unwrap();
    let (event, rewritten) = redaction(store.head(&ledger).await.unwrap(), &ledger, &records);
    store.redact(&ledger, 2, &"redaction".into(), &event, &[rewritten]).await.unwrap();
    assert!(!store.purge_redacted().await.unwrap());
    assert_eq!(fixture.execute(COPIES).await, Ok(2));

    reader.commit().await.unwrap();
    assert!(fixture.open().await.purge_redacted().await.unwrap());
    assert_eq!(fixture.execute(COPIES).await, Ok(0));
}

async fn a_connection_left_in_a_transaction_is_not_reused(fixture: Fixture) {
    let storage = fixture.open_storage().await;
    let (store, other) = (storage.ledgers(), fixture.open().await);
    let ledger = empty_ledger(&*store, "lock-convoy").await;
    storage.postgres_pool().unwrap().execute("begin").await.unwrap();
    for seq in 1..=10 {
        append(&*store, &ledger, &format!("command {seq}"), 1).await;
        assert_eq!(other.head(&ledger).await.unwrap().seq, seq);
    }
}

/// Seals events into records that continue from `head`.
fn seal_events(head: Head, ledger: &LedgerId, command: &str, events: &[Event]) -> Vec<Record> {
    let mut prev_hash = head.hash;
    let seal_next = |(event, seq): (&Event, u64)| {
        let at = Micros(START.0 + i64::try_from(seq).unwrap());
        let (ledger, command) = (ledger.clone(), CommandId::from(command));
        let envelope = Envelope {
            prev_hash,
            ledger,
            seq,
            at,
            wall: at,
            actor: ActorId::from("actor"),
            command,
        };
        let record = seal(envelope, event, [u8::try_from(seq % 251).unwrap(); 32]).unwrap();
        prev_hash = record.hash;
        record
    };
    events.iter().zip(head.seq + 1..).map(seal_next).collect()
}
