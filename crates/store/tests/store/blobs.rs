//! Atomicity and integrity of blobs in files.

use ledger::id::{BlobId, LedgerId};
use ledger::model::event::BlobRef;
use sha2::{Digest, Sha256};
use std::collections::HashSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use store::blobs::{BlobError, BlobStore, FileBlobStore, TransientBlobStore};
use tempfile::TempDir;

const LEDGER: &str = "00000000-0000-7000-8000-000000000001";

struct Fixture {
    folder: TempDir,
    blobs: FileBlobStore,
    ledger: LedgerId,
}

impl Fixture {
    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let blobs = FileBlobStore::new(folder.path().join("bodies"));
        Self { folder, blobs, ledger: LedgerId::from(LEDGER) }
    }

    /// Simulates a restart.
    fn reopen(&self) -> FileBlobStore {
        FileBlobStore::new(self.folder.path().join("bodies"))
    }

    async fn write_blob(&self, pieces: &[&[u8]], cut: bool) -> (BlobRef, String) {
        let mut writer = self.blobs.begin(&self.ledger, "application/json").await.unwrap();
        for piece in pieces {
            writer.write(piece).await.unwrap();
        }
        writer.finish(cut).await.unwrap()
    }

    fn folder(&self) -> PathBuf {
        self.folder.path().join("bodies").join(LEDGER)
    }

    fn files(&self) -> Vec<String> {
        let mut files: Vec<String> = fs::read_dir(self.folder())
            .into_iter()
            .flatten()
            .map(|file| file.unwrap().file_name().into_string().unwrap())
            .collect();
        files.sort();
        files
    }

    fn sidecar(&self, raw: &BlobRef) -> serde_json::Value {
        serde_json::from_slice(&fs::read(self.folder().join(format!("{}.json", raw.body))).unwrap())
            .unwrap()
    }
}

/// Yields until the condition is true.
async fn until(condition: impl Fn() -> bool) {
    let met = async {
        while !condition() {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(Duration::from_secs(10), met).await.expect("the condition is met in time");
}

#[tokio::test]
async fn a_large_blob_round_trips_and_is_compressed() {
    let fixture = Fixture::new();
    let line = b"2026-09-10T12:00:00Z produce took 120000 ms\n".repeat(1000);
    let (raw, _) = fixture.write_blob(&[line.as_slice(); 200], false).await;
    assert_eq!(raw.size_bytes, 200 * line.len() as u64);
    assert_eq!(fixture.blobs.read(&fixture.ledger, &raw.body).await.unwrap(), line.repeat(200));
    assert!(
        fs::metadata(fixture.folder().join(format!("{}.zst", raw.body))).unwrap().len()
            < raw.size_bytes / 100
    );
}

#[tokio::test]
async fn the_digest_in_the_ledger_covers_salt_and_bytes() {
    let fixture = Fixture::new();
    let (raw, _) = fixture.write_blob(&[b"abc"], false).await;
    let mut salted = hex::decode(fixture.sidecar(&raw)["salt"].as_str().unwrap()).unwrap();
    salted.extend_from_slice(b"abc");
    assert_eq!(raw.digest, hex::encode(Sha256::digest(salted)));
}

#[tokio::test]
async fn identical_blobs_have_different_salted_digests() {
    let fixture = Fixture::new();
    assert_ne!(
        fixture.write_blob(&[b"abc"], false).await.0.digest,
        fixture.write_blob(&[b"abc"], false).await.0.digest
    );
}

#[tokio::test]
async fn a_dropped_writer_leaves_nothing() {
    let fixture = Fixture::new();
    let mut writer = fixture.blobs.begin(&fixture.ledger, "").await.unwrap();
    writer.write(b"half").await.unwrap();
    until(|| fixture.files().len() == 1).await;
    drop(writer);
    until(|| fixture.files().is_empty()).await;
}

#[tokio::test]
async fn a_sweep_removes_unfinished_blobs_of_an_earlier_process() {
    let fixture = Fixture::new();
    let mut writer = fixture.blobs.begin(&fixture.ledger, "").await.unwrap();
    writer.write(b"half").await.unwrap();
    until(|| fixture.files().len() == 1).await;
    // The writer has not been dropped, so its file looks like one left by a crash.
    assert_eq!(fixture.reopen().sweep(&HashSet::new()).await.unwrap(), 1);
    assert!(fixture.files().is_empty());
}

#[tokio::test]
async fn a_sweep_removes_unreferenced_blobs() {
    let fixture = Fixture::new();
    let (referenced, _) = fixture.write_blob(&[b"named"], false).await;
    let (orphan, _) = fixture.write_blob(&[b"orphan"], false).await;
    let known = HashSet::from([(fixture.ledger.clone(), referenced.body.clone())]);
    assert_eq!(fixture.reopen().sweep(&known).await.unwrap(), 2);
    assert_eq!(fixture.blobs.read(&fixture.ledger, &referenced.body).await.unwrap(), b"named");
    let gone = fixture.blobs.read(&fixture.ledger, &orphan.body).await;
    assert!(matches!(gone, Err(BlobError::Missing { .. })), "{gone:?}");
}

#[tokio::test]
async fn a_sweep_leaves_the_blobs_of_its_own_process_alone() {
    let fixture = Fixture::new();
    fixture.write_blob(&[b"its event is still to come"], false).await;
    assert_eq!(fixture.blobs.sweep(&HashSet::new()).await.unwrap(), 0);
}

#[tokio::test]
async fn a_sweep_spares_a_recently_imported_blob_with_an_old_id() {
    let fixture = Fixture::new();
    let (raw, _) = fixture.write_blob(&[b"imported"], false).await;
    let server = fixture.reopen();
    for entry in fs::read_dir(fixture.folder.path().join("bodies").join(LEDGER)).unwrap() {
        let file = fs::File::open(entry.unwrap().path()).unwrap();
        let written = file.metadata().unwrap().modified().unwrap();
        file.set_modified(written + Duration::from_secs(3_600)).unwrap();
    }
    assert_eq!(server.sweep(&HashSet::new()).await.unwrap(), 0);
    assert_eq!(server.read(&fixture.ledger, &raw.body).await.unwrap(), b"imported");
}

#[tokio::test]
async fn a_sweep_without_a_folder_finds_nothing() {
    assert_eq!(Fixture::new().blobs.sweep(&HashSet::new()).await.unwrap(), 0);
}

#[tokio::test]
async fn an_id_that_leads_out_of_the_folder_is_refused() {
    let fixture = Fixture::new();
    for id in ["../../etc/passwd", "..", "", "a/b", "A", "a.b", &"a".repeat(65)] {
        let blob = fixture.blobs.read(&fixture.ledger, &BlobId::from(id)).await;
        assert!(matches!(blob, Err(BlobError::NotAnId(_))), "body {id:?}: {blob:?}");
        let ledger = fixture.blobs.begin(&LedgerId::from(id), "").await.map(drop);
        assert!(matches!(ledger, Err(BlobError::NotAnId(_))), "ledger {id:?}: {ledger:?}");
    }
}

/// Asserts that reading fails after `damage` modifies the blob's file.
async fn check_damage(damage: impl Fn(&Path)) {
    let fixture = Fixture::new();
    let (raw, _) = fixture.write_blob(&[b"2026-09-10 ".repeat(500).as_slice()], false).await;
    damage(&fixture.folder().join(format!("{}.zst", raw.body)));
    let read = fixture.blobs.read(&fixture.ledger, &raw.body).await;
    assert!(matches!(read, Err(BlobError::Damaged { .. })), "{read:?}");
}

#[tokio::test]
async fn a_blob_cut_short_on_disk_is_damaged() {
    check_damage(|path| {
        let whole = fs::read(path).unwrap();
        fs::write(path, &whole[..whole.len() / 2]).unwrap();
    })
    .await;
}

#[tokio::test]
async fn a_blob_replaced_on_disk_is_damaged() {
    check_damage(|path| {
        fs::write(path, zstd::encode_all(b"2026-09-11 ".repeat(500).as_slice(), 3).unwrap())
            .unwrap()
    })
    .await;
}

#[tokio::test]
async fn a_blob_that_unpacks_to_more_than_was_written_is_damaged() {
    check_damage(|path| {
        fs::write(path, zstd::encode_all(vec![0; 50_000_000].as_slice(), 3).unwrap()).unwrap()
    })
    .await;
}

#[tokio::test]
async fn a_write_error_includes_the_path() {
    let fixture = Fixture::new();
    fs::write(fixture.folder.path().join("bodies"), b"a file where the folder should be").unwrap();
    let mut writer = fixture.blobs.begin(&fixture.ledger, "").await.unwrap();
    let failed = loop {
        if let Err(error) = writer.write(b"piece").await {
            break error;
        }
    };
    assert!(failed.to_string().contains(&*fixture.folder.path().to_string_lossy()), "{failed}");
}

#[tokio::test]
async fn only_a_large_transient_blob_reaches_the_disk() {
    let fixture = Fixture::new();
    let (transient, ledger) =
        (TransientBlobStore::new(Arc::new(fixture.reopen())), &fixture.ledger);
    for (size_bytes, is_on_disk) in [(100_000, false), (1_000_000, true)] {
        let content = vec![b'a'; size_bytes];
        let mut writer = transient.begin_sized(ledger, "text/plain", size_bytes).await.unwrap();
        writer.write(&content).await.unwrap();
        let (raw, _) = writer.finish(false).await.unwrap();
        assert_eq!(transient.read(ledger, &raw.body).await.unwrap(), content);
        assert_eq!(fixture.blobs.read(ledger, &raw.body).await.is_ok(), is_on_disk);
        transient.remove(ledger, &raw.body).await.unwrap();
        assert!(transient.read(ledger, &raw.body).await.is_err());
    }
}
