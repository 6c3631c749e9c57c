//! Contract tests of blob storage, run on files, Postgres and S3.

use crate::fixture::{Case, Fixture, cases, run_on_postgres, run_on_sqlite};
use futures::TryStreamExt;
use ledger::id::LedgerId;
use ledger::model::event::BlobRef;
use sha2::{Digest, Sha256};
use std::collections::HashSet;
use std::time::Duration;
use store::S3Config;
use store::blobs::{BlobError, BlobIdentity, BlobStore};

const MIB: usize = 1024 * 1024;

const CASES: &[Case] = &cases![
    blobs_of_any_size_round_trip,
    metadata_and_digests_describe_the_content,
    removed_and_foreign_blobs_are_missing,
    a_known_blob_can_be_written_again,
    sized_blobs_behave_like_the_others,
];

const FOLDER_CASES: &[Case] = &cases![
    only_a_large_sized_blob_becomes_a_file,
    a_removed_row_leaves_no_trace,
    a_damaged_row_is_detected,
    a_sweep_removes_only_old_unreferenced_rows,
];

const SHARED_CASES: &[Case] =
    &cases![a_sweep_spares_another_servers_recent_uploads, a_dropped_writer_leaves_nothing,];

const TABLE_CASES: &[Case] = &cases![swapped_chunks_are_detected];

#[tokio::test(flavor = "multi_thread")]
async fn blobs_work_in_files() {
    run_on_sqlite(&[CASES, FOLDER_CASES].concat()).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "starts PostgreSQL; `cargo xtask test servers` runs it"]
async fn blobs_work_in_postgres() {
    run_on_postgres(&[CASES, SHARED_CASES, TABLE_CASES].concat(), None).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the server that `cargo xtask s3` starts"]
#[expect(clippy::disallowed_methods, reason = "the test harness passes the server's address")]
async fn blobs_work_in_s3() {
    let url = std::env::var("INQUEST_TEST_BUCKET").expect("run `cargo xtask s3`");
    let bucket = S3Config::new(&url, |name| std::env::var(format!("INQUEST_TEST_{name}")).ok());
    run_on_postgres(&[CASES, SHARED_CASES].concat(), Some(bucket.unwrap())).await;
}

fn ledger() -> LedgerId {
    "ledger-1".into()
}

/// The period is prime, so no two chunks are equal.
fn generate_content(size: usize) -> Vec<u8> {
    (0..251).collect::<Vec<u8>>().repeat(size / 251 + 1)[..size].to_vec()
}

async fn write(blobs: &dyn BlobStore, content: &[u8]) -> BlobRef {
    let mut writer = blobs.begin(&ledger(), "").await.unwrap();
    writer.write(content).await.unwrap();
    writer.finish(false).await.unwrap().0
}

async fn write_sized(blobs: &dyn BlobStore, content: &[u8]) -> BlobRef {
    let mut writer = blobs.begin_sized(&ledger(), "text/\0", content.len()).await.unwrap();
    writer.write(content).await.unwrap();
    writer.finish(true).await.unwrap().0
}

async fn sized_blobs_behave_like_the_others(fixture: Fixture) {
    let (mine, theirs) = (fixture.open_storage().await, fixture.open_storage().await.blobs());
    for size in [0, 1, 32 * 1024, 32 * 1024 + 1] {
        let content = generate_content(size);
        let raw = write_sized(&*mine.blobs(), &content).await;
        assert!(theirs.read(&ledger(), &raw.body).await.unwrap() == content, "{size}");
        theirs.check(&ledger(), &raw).await.unwrap();
        let stored = theirs.facts(&ledger(), &raw.body).await.unwrap();
        assert_eq!(stored.sha256, hex::encode(Sha256::digest(&content)));
        assert_eq!((stored.media_type.as_str(), stored.cut), ("text/\0", true));
        assert!(theirs.measure().await.unwrap()[&ledger()] > 0);
        let foreign = theirs.read(&"other".into(), &raw.body).await;
        assert!(matches!(foreign, Err(BlobError::Missing { .. })));
        theirs.remove_all(&ledger()).await.unwrap();
        assert!(matches!(theirs.read(&ledger(), &raw.body).await, Err(BlobError::Missing { .. })));
    }
}

async fn only_a_large_sized_blob_becomes_a_file(fixture: Fixture) {
    let storage = fixture.open_storage().await;
    for (size, is_file) in [(32 * 1024, false), (32 * 1024 + 1, true)] {
        write_sized(&*storage.blobs(), &generate_content(size)).await;
        assert_eq!(storage.folder().unwrap().blobs().exists(), is_file);
    }
}

async fn a_removed_row_leaves_no_trace(fixture: Fixture) {
    let storage = fixture.open_storage().await;
    // Too short to be compressed.
    let (blobs, secret) = (storage.blobs(), "hunter2-quokka");
    let raw = write_sized(&*blobs, secret.as_bytes()).await;
    let salt = blobs.facts(&ledger(), &raw.body).await.unwrap().salt;
    for _ in 0..100 {
        write_sized(&*blobs, b"Moves the first row to another page.").await;
    }
    assert!(fixture.contains_text(secret).await);
    blobs.remove(&ledger(), &raw.body).await.unwrap();
    assert!(storage.ledgers().purge_redacted().await.unwrap());
    assert!(!fixture.contains_text(secret).await && !fixture.contains_text(&salt).await);
}

async fn a_damaged_row_is_detected(fixture: Fixture) {
    let blobs = fixture.open_storage().await.blobs();
    let raw = write_sized(&*blobs, b"abc").await;
    write_sized(&*blobs, b"xyz").await;
    for damage in [
        "update small_blobs set bytes = (select bytes from small_blobs order by rowid desc)",
        "update small_blobs set bytes = x'00'",
    ] {
        fixture.execute(damage).await.unwrap();
        assert!(matches!(blobs.read(&ledger(), &raw.body).await, Err(BlobError::Damaged { .. })));
    }
}

async fn a_sweep_removes_only_old_unreferenced_rows(fixture: Fixture) {
    let earlier = fixture.open_storage().await.blobs();
    let (known, orphan) = (write_sized(&*earlier, b"a").await, write_sized(&*earlier, b"b").await);
    let blobs = fixture.open_storage().await.blobs();
    let recent = write_sized(&*blobs, b"c").await;
    assert_eq!(blobs.sweep(&HashSet::from([(ledger(), known.body.clone())])).await.unwrap(), 1);
    for (raw, is_kept) in [(known, true), (orphan, false), (recent, true)] {
        assert_eq!(blobs.check(&ledger(), &raw).await.is_ok(), is_kept);
    }
}

async fn wait_for_uploads(fixture: &Fixture, count: u64) {
    let reached = async { while fixture.execute("select from blobs").await != Ok(count) {} };
    tokio::time::timeout(Duration::from_secs(30), reached).await.unwrap();
}

async fn blobs_of_any_size_round_trip(fixture: Fixture) {
    let (mine, theirs) = (fixture.open_storage().await, fixture.open_storage().await.blobs());
    for size in [0, 1, 3 * MIB - 1, 3 * MIB, 3 * MIB + 1] {
        let content = generate_content(size);
        let raw = write(&*mine.blobs(), &content).await;
        assert!(theirs.read(&ledger(), &raw.body).await.unwrap() == content, "{size}");
        let stream = theirs.stream(&ledger(), &raw.body).await.unwrap();
        let chunks: Vec<Vec<u8>> = stream.try_collect().await.unwrap();
        assert!(chunks.concat() == content, "{size}");
        assert!(chunks.iter().all(|chunk| chunk.len() < 2 * MIB));
        assert!(chunks.iter().rev().skip(1).all(|chunk| chunk.len().is_multiple_of(3)));
    }
}

async fn metadata_and_digests_describe_the_content(fixture: Fixture) {
    let blobs = fixture.open_storage().await.blobs();
    let mut writer = blobs.begin(&ledger(), "text/\0").await.unwrap();
    for piece in ["ab", "", "c"] {
        writer.write(piece.as_bytes()).await.unwrap();
    }
    let (raw, sha256) = writer.finish(true).await.unwrap();
    // The test vector from FIPS 180-2.
    assert_eq!(sha256, "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
    let stored = blobs.facts(&ledger(), &raw.body).await.unwrap();
    assert_eq!(stored.sha256, sha256);
    assert_eq!((stored.size_bytes, stored.media_type.as_str(), stored.cut), (3, "text/\0", true));
    assert_eq!((raw.size_bytes, raw.media_type.as_str(), raw.cut), (3, "text/\0", true));
    let salted = hex::decode(format!("{}616263", stored.salt)).unwrap();
    assert_eq!(raw.digest, hex::encode(Sha256::digest(salted)));

    blobs.check(&ledger(), &raw).await.unwrap();
    for wrong in [BlobRef { digest: sha256, ..raw.clone() }, BlobRef { size_bytes: 4, ..raw }] {
        let checked = blobs.check(&ledger(), &wrong).await;
        assert!(matches!(checked, Err(BlobError::Damaged { .. })), "{checked:?}");
    }
}

async fn removed_and_foreign_blobs_are_missing(fixture: Fixture) {
    let blobs = fixture.open_storage().await.blobs();
    let (kept, removed) = (write(&*blobs, b"kept").await.body, write(&*blobs, b"gone").await.body);
    for _ in 0..2 {
        blobs.remove(&ledger(), &removed).await.unwrap();
    }
    assert_eq!(blobs.read(&ledger(), &kept).await.unwrap(), b"kept");
    for (ledger, blob) in [(ledger(), removed), (ledger(), "new".into()), ("other".into(), kept)] {
        assert!(matches!(blobs.read(&ledger, &blob).await, Err(BlobError::Missing { .. })));
        assert!(matches!(blobs.facts(&ledger, &blob).await, Err(BlobError::Missing { .. })));
    }
    assert!(matches!(blobs.read(&ledger(), &"../a".into()).await, Err(BlobError::NotAnId(_))));
}

async fn a_known_blob_can_be_written_again(fixture: Fixture) {
    let blobs = fixture.open_storage().await.blobs();
    let known = BlobIdentity { body: "known".into(), salt: [7; 32] };
    for finishes in [true, true, false] {
        let mut writer = blobs.begin_known(&ledger(), known.clone(), "").await.unwrap();
        writer.write(b"abc").await.unwrap();
        if finishes {
            writer.finish(false).await.unwrap();
        }
        assert_eq!(blobs.read(&ledger(), &known.body).await.unwrap(), b"abc");
    }
    blobs.remove(&ledger(), &known.body).await.unwrap();
    assert!(matches!(blobs.read(&ledger(), &known.body).await, Err(BlobError::Missing { .. })));
}

async fn a_sweep_spares_another_servers_recent_uploads(fixture: Fixture) {
    let blobs = fixture.open_storage().await.blobs();
    let (kept, orphan) = (write(&*blobs, b"kept").await.body, write(&*blobs, b"gone").await.body);
    let mut unfinished = blobs.begin(&ledger(), "").await.unwrap();
    unfinished.write(&generate_content(2 * MIB)).await.unwrap();
    wait_for_uploads(&fixture, 3).await;
    let sweeper = fixture.open_storage().await.blobs();
    let known = HashSet::from([(ledger(), kept.clone())]);
    assert_eq!(sweeper.sweep(&known).await.unwrap(), 0);

    fixture.execute("update blobs set started_at = now() - interval '25 hours'").await.unwrap();
    assert_eq!(sweeper.sweep(&known).await.unwrap(), 2);
    assert_eq!(blobs.read(&ledger(), &kept).await.unwrap(), b"kept");
    assert!(matches!(blobs.read(&ledger(), &orphan).await, Err(BlobError::Missing { .. })));
    assert!(unfinished.finish(false).await.is_err());
}

async fn a_dropped_writer_leaves_nothing(fixture: Fixture) {
    let mut writer = fixture.open_storage().await.blobs().begin(&ledger(), "").await.unwrap();
    writer.write(&generate_content(2 * MIB)).await.unwrap();
    wait_for_uploads(&fixture, 1).await;
    drop(writer);
    wait_for_uploads(&fixture, 0).await;
}

async fn swapped_chunks_are_detected(fixture: Fixture) {
    let blobs = fixture.open_storage().await.blobs();
    let raw = write(&*blobs, &generate_content(3 * MIB)).await;
    let swap = "update blob_chunks a set bytes = b.bytes from blob_chunks b \
        where a.number <> b.number";
    assert_eq!(fixture.execute(swap).await, Ok(2));
    assert!(matches!(blobs.read(&ledger(), &raw.body).await, Err(BlobError::Damaged { .. })));
    assert!(matches!(blobs.check(&ledger(), &raw).await, Err(BlobError::Damaged { .. })));
}
