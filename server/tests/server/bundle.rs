//! Bundle round trips and detection of corruption.

use evidence::time::Micros;
use ledger::id::Slug;
use ledger::model::state::State;
use ledger::replay::apply::fold;
use ledger_format::decode;
use report::post_mortem;
use server::demo;
use store::blobs::{BlobIdentity, BlobStore, FileBlobStore};
use store::bundle::{Bundle, BundleError, bundle, find_problems, import, read_all};
use store::{DataFolder, LedgerKind, Ledgers, SqliteStore};
use tempfile::TempDir;

const NOW: Micros = Micros(1_789_200_000_000_000);

struct Fixture {
    store: SqliteStore,
    blobs: FileBlobStore,
    _folder: TempDir,
}

impl Fixture {
    async fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let data = DataFolder::create(folder.path()).unwrap();
        Self {
            store: SqliteStore::open(&data).await.unwrap(),
            blobs: FileBlobStore::new(data.blobs()),
            _folder: folder,
        }
    }

    async fn with_demo() -> Self {
        let fixture = Self::new().await;
        let incident = demo::build_incident().unwrap();
        let ledger = incident.records[0].ledger.clone();
        for blob in &incident.bodies {
            let known = BlobIdentity { body: blob.body.clone(), salt: blob.salt };
            let mut writer =
                fixture.blobs.begin_known(&ledger, known, &blob.media_type).await.unwrap();
            writer.write(&blob.bytes).await.unwrap();
            writer.finish(false).await.unwrap();
        }
        fixture.store.create_ledger(&ledger, LedgerKind::Incident, &slug(), NOW).await.unwrap();
        fixture
            .store
            .append(&ledger, 0, &incident.records[0].command, &incident.records)
            .await
            .unwrap();
        fixture
    }

    async fn export(&self) -> Bundle {
        let ledger = self.store.find_ledger(&slug()).await.unwrap().unwrap();
        bundle(&self.store, &self.blobs, &ledger, &slug()).await.unwrap()
    }

    async fn state(&self, slug: &Slug) -> State {
        let ledger = self.store.find_ledger(slug).await.unwrap().unwrap();
        fold(read_all(&self.store, &ledger).await.unwrap().iter().map(decode))
    }
}

fn slug() -> Slug {
    Slug::from("lock-convoy")
}

#[tokio::test]
async fn an_imported_incident_has_the_same_state_the_same_hashes_and_the_same_post_mortem() {
    let (origin, target) = (Fixture::with_demo().await, Fixture::new().await);
    let exported = origin.export().await;
    let read: Bundle = serde_json::from_str(&serde_json::to_string(&exported).unwrap()).unwrap();
    assert_eq!(find_problems(&read), Vec::<String>::new());
    let events = import(&target.store, &target.blobs, &read, &slug(), NOW).await.unwrap();
    assert_eq!(events, exported.head.seq);
    let (before, after) = (origin.state(&slug()).await, target.state(&slug()).await);
    assert_eq!(before, after);
    assert_eq!(post_mortem(&before), post_mortem(&after));
    assert_eq!(target.export().await, exported);
}

#[tokio::test]
async fn import_is_idempotent_and_rejects_records_of_another_ledger() {
    let (origin, target) = (Fixture::with_demo().await, Fixture::new().await);
    let exported = origin.export().await;
    import(&target.store, &target.blobs, &exported, &slug(), NOW).await.unwrap();
    assert_eq!(import(&target.store, &target.blobs, &exported, &slug(), NOW).await.unwrap(), 0);
    let other = Bundle { ledger: "another".into(), ..exported.clone() };
    let refused = import(&target.store, &target.blobs, &other, &slug(), NOW).await;
    assert!(
        matches!(refused, Err(BundleError::NotWhole(_))),
        "its records belong to another ledger"
    );
}

#[tokio::test]
async fn a_refused_import_saves_nothing() {
    let (origin, target) = (Fixture::with_demo().await, Fixture::new().await);
    let exported = origin.export().await;
    let mut incomplete = exported.clone();
    incomplete.bodies.pop();
    let refused = import(&target.store, &target.blobs, &incomplete, &slug(), NOW).await;
    assert!(matches!(refused, Err(BundleError::NotWhole(_))), "{refused:?}");
    let (other, kind) = ("another".into(), store::LedgerKind::Incident);
    target.store.create_ledger(&other, kind, &slug(), NOW).await.unwrap();
    let refused = import(&target.store, &target.blobs, &exported, &slug(), NOW).await;
    assert!(matches!(refused, Err(BundleError::SlugTaken(_))), "{refused:?}");
    assert_eq!(target.store.find_slug(&exported.ledger).await.unwrap(), None);
}

#[tokio::test]
async fn a_flipped_byte_is_found_and_named_wherever_it_is() {
    let exported = Fixture::with_demo().await.export().await;
    let problems_after = |corrupt: &dyn Fn(&mut Bundle)| {
        let mut copy = exported.clone();
        corrupt(&mut copy);
        find_problems(&copy)
    };
    let event = problems_after(&|bundle| bundle.records[9].body.as_mut().unwrap()[3] ^= 1);
    assert!(event[0].contains("event 10"), "{event:?}");
    let hash = problems_after(&|bundle| bundle.records[9].hash[0] ^= 1);
    assert!(hash[0].contains("event 10"), "{hash:?}");
    let name = exported.bodies[4].body.to_string();
    let body = problems_after(&|bundle| {
        let first = if bundle.bodies[4].bytes.starts_with('A') { "B" } else { "A" };
        bundle.bodies[4].bytes.replace_range(0..1, first);
    });
    assert!(body[0].contains(&name), "{body:?}");
    let missing = problems_after(&|bundle| drop(bundle.bodies.remove(4)));
    assert!(missing[0].contains(&name) && missing[0].contains("missing"), "{missing:?}");
    let cut = problems_after(&|bundle| drop(bundle.records.pop()));
    assert!(cut.iter().any(|line| line.contains("the declared head")), "{cut:?}");
}
