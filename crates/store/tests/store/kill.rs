//! Acknowledged writes survive `kill -9`.
//!
//! The test spawns itself as a writer that prints each acknowledged sequence number, kills it after
//! some commands and verifies the data. `INQUEST_KILL_ROUNDS` sets the rounds (default 50).

use crate::records::records_after;
use crate::support::empty_ledger;
use ledger::id::{CommandId, Slug};
use ledger_format::verify;
use std::collections::HashSet;
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use store::blobs::BlobStore;
use store::{Appended, Ledgers, Location, Storage};

/// The environment variable that passes the data folder to the writer.
const FOLDER: &str = "INQUEST_KILL_FOLDER";
const SLUG: &str = "lock-convoy";

#[tokio::test(flavor = "multi_thread")]
async fn acknowledged_writes_survive_a_kill() {
    let rounds = setting("INQUEST_KILL_ROUNDS").map_or(50_u64, |rounds| rounds.parse().unwrap());
    let folder = tempfile::tempdir().unwrap();
    prepare(folder.path()).await;
    let mut acknowledged = 0;
    for round in 0..rounds {
        // Vary the point at which the writer is killed.
        let wanted = round % 40;
        acknowledged = write_and_kill(folder.path(), wanted, acknowledged);
        let kept = check(folder.path()).await;
        assert!(
            kept >= acknowledged,
            "round {round}: event {acknowledged} was acknowledged, {kept} are kept"
        );
    }
    assert!(acknowledged > 0);
}

/// The entry point of the writer process.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "run by the test above"]
async fn write_until_killed() {
    let Some(folder) = setting(FOLDER).map(PathBuf::from) else { return };
    let (store, blobs) = open(&folder).await;
    let ledger = store.find_ledger(&Slug::from(SLUG)).await.unwrap().unwrap();
    for turn in (0..6_u64).cycle() {
        // A row of the database, or a file.
        let max_bytes = if turn.is_multiple_of(2) { 4096 } else { usize::MAX };
        let mut writer = blobs.begin_sized(&ledger, "text/plain", max_bytes).await.unwrap();
        writer.write(&[b'x'; 4096]).await.unwrap();
        let (raw, _) = writer.finish(false).await.unwrap();
        let head = store.head(&ledger).await.unwrap();
        // The command ID doubles as the reference to the blob.
        let command = CommandId(raw.body.0);
        let records = records_after(head, &ledger, &command.0, 1 + turn % 3);
        assert_eq!(
            store.append(&ledger, head.seq, &command, &records).await.unwrap(),
            Appended::Written
        );
        let mut out = std::io::stdout().lock();
        writeln!(out, "acknowledged {}", records.last().unwrap().seq).unwrap();
        out.flush().unwrap();
    }
}

async fn open(folder: &Path) -> (Arc<dyn Ledgers>, Arc<dyn BlobStore>) {
    let storage = Storage::open(&Location::folder(folder)).await.unwrap();
    (storage.ledgers(), storage.blobs())
}

async fn prepare(folder: &Path) {
    let (store, _) = open(folder).await;
    empty_ledger(&*store, SLUG).await;
    store.close().await;
}

/// Kills the writer after `wanted` commands and returns the last acknowledged sequence number.
fn write_and_kill(folder: &Path, wanted: u64, mut acknowledged: u64) -> u64 {
    let mut writer: Child = Command::new(std::env::current_exe().unwrap())
        .args(["--exact", "kill::write_until_killed", "--ignored", "--nocapture"])
        .env(FOLDER, folder)
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(writer.stdout.take().unwrap()).lines().map(Result::unwrap);
    let mut seen = 0;
    while seen < wanted {
        let line = lines.next().expect("the writer writes until it is killed");
        if let Some(seq) = line.strip_prefix("acknowledged ") {
            acknowledged = seq.parse().unwrap();
            seen += 1;
        }
    }
    // Kill sends SIGKILL: no handler runs, nothing is flushed.
    writer.kill().unwrap();
    writer.wait().unwrap();
    // Include acknowledgements printed just before the kill.
    lines
        .filter_map(|line| line.strip_prefix("acknowledged ")?.parse().ok())
        .last()
        .unwrap_or(acknowledged)
}

/// Reopens and verifies the store, and returns its event count.
async fn check(folder: &Path) -> u64 {
    let (store, blobs) = open(folder).await;
    let ledger = store.find_ledger(&Slug::from(SLUG)).await.unwrap().unwrap();
    let records = store.read_after(&ledger, 0, u32::MAX).await.unwrap();
    let head = verify(&records).unwrap();
    let referenced: HashSet<_> =
        records.iter().map(|record| (ledger.clone(), record.command.0.as_str().into())).collect();
    blobs.sweep(&referenced).await.unwrap();
    for (ledger, body) in &referenced {
        assert_eq!(blobs.read(ledger, body).await.unwrap().len(), 4096);
    }
    for record in &records {
        let (first_seq, last_seq) =
            store.find_command(&ledger, &record.command).await.unwrap().unwrap();
        assert!((first_seq..=last_seq).contains(&record.seq));
        assert!(last_seq <= head.seq, "commands are atomic");
    }
    store.close().await;
    head.seq
}

#[expect(clippy::disallowed_methods, reason = "a test has no configuration file")]
fn setting(name: &str) -> Option<String> {
    std::env::var(name).ok()
}
