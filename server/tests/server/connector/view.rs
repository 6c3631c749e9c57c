//! A connector brings its own result view.

use super::{Notebook, Site, assert_contains};
use analysis::framework::registry::EvidenceStore;
use analysis::framework::views::ResultView;
use core_services::result_views;
use evidence::reading::{Cell, Column, ColumnRole, Line, Table};
use ledger::id::EvidenceId;
use ledger::model::state::State;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use service_types::error::ApiError;
use sources::config::{ConfigError, SourceConfig};
use sources::connectors::{self, Client, Connector, Descriptor, Language, SourceKeys, async_trait};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

/// Stands for a later release, which orders the rows differently.
static IS_UPGRADED: AtomicBool = AtomicBool::new(false);
/// Makes the next attempt to store rows fail.
static IS_DISK_FULL: AtomicBool = AtomicBool::new(false);

/// Reads the same notes as [`Notebook`].
struct Roster;

impl Connector for Roster {
    fn descriptor(&self) -> Descriptor {
        Descriptor::new("roster", vec![Language::new("teams", "Teams", "disk")])
    }

    fn is_timeless(&self, _text: &str) -> bool {
        true
    }

    fn config_keys(&self) -> &'static [&'static str] {
        Notebook.config_keys()
    }

    fn configure(
        &self,
        keys: &SourceKeys<'_>,
        config: &mut SourceConfig,
    ) -> Result<Arc<dyn Client>, ConfigError> {
        Notebook.configure(keys, config)
    }
}

/// How many bytes of notes each team has written.
#[derive(Serialize, Deserialize)]
struct Teams(Vec<(String, u64)>);

#[async_trait]
impl ResultView for Teams {
    async fn read(store: &dyn EvidenceStore, id: EvidenceId) -> Result<Self, ApiError> {
        if IS_DISK_FULL.swap(false, Ordering::SeqCst) {
            return Err(ApiError::disk_full());
        }
        let parsed = store.parse(id, |body| {
            let mut sizes = BTreeMap::<String, u64>::new();
            for note in std::str::from_utf8(body.bytes).ok()?.lines() {
                *sizes.entry(note.split_once(':')?.0.to_owned()).or_default() += note.len() as u64;
            }
            let mut teams: Vec<_> = sizes.into_iter().collect();
            if IS_UPGRADED.load(Ordering::SeqCst) {
                teams.reverse();
            }
            Some(Teams(teams))
        });
        parsed.await
    }

    fn list_rows(&self) -> Vec<Line> {
        let to_row = |(index, (team, size)): (u32, &(String, u64))| Line {
            index,
            at: None,
            message: format!("{team} wrote {size} bytes"),
            fields: Vec::new(),
            origin: Default::default(),
        };
        (1..).zip(&self.0).map(to_row).collect()
    }

    fn to_table(&self) -> Option<Table> {
        let columns =
            vec![Column::new("team", ColumnRole::Key), Column::new("bytes", ColumnRole::Value)];
        let rows = (self.0.iter())
            .map(|(team, size)| vec![Cell::Text(team.clone()), Cell::count(Some(*size))]);
        Some(Table { columns, rows: rows.collect(), total: None })
    }

    fn summarize(&self) -> Option<Value> {
        Some(json!({ "teams": self.0.len() }))
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_views_rows_are_cited_calculated_exported_and_redacted() {
    // The order of the languages is part of another test.
    super::register_notebook();
    connectors::register(&Roster).unwrap();
    result_views::register::<Teams>("teams").unwrap();
    assert!(result_views::register::<Teams>("code").is_err());
    let site = Site::start_with("roster").await;
    // The notes of ops have 18 and 14 bytes, and that of dev has 16.
    let (cited, other) = ("ops wrote 32 bytes", "dev wrote 16 bytes");

    let result = site.post_rest("queries", json!({ "query": ":" })).await;
    let data = &result["data"];
    assert_eq!(data["summary"], json!({ "teams": 2 }), "{result}");
    assert_eq!(
        (&data["lines"][1]["number"], &data["lines"][1]["text"]),
        (&json!(2), &json!(cited))
    );
    let text = "Ops wrote 32 bytes (E-1:2).";
    let cause =
        json!({ "text": text, "evidence": ["E-1"], "meaning": "cause", "hypothesis": "Notes." });
    let finding = site.post_rest("findings", cause).await;
    assert_eq!(finding["numbers"][0]["status"], "found", "{finding}");

    IS_UPGRADED.store(true, Ordering::SeqCst);
    assert_contains(&site.open("E-1").await, &[cited, other, "id=\"line-2\""]);
    let export = site.open("post-mortem.md").await;
    assert_contains(&export, &[&format!("2: {cited}")]);
    assert!(!export.contains(other), "{export}");
    let sql = json!({ "sql": "SELECT sum(bytes) FROM E_1" });
    assert_eq!(site.post_rest("calculations", sql).await["data"]["table"]["rows"], json!([[48]]));

    // The rows do not contain this text, but they were computed from it.
    site.redact("fan noisy").await;
    for page in ["E-1", "E-2", "post-mortem.md"] {
        assert!(!site.open(page).await.contains(cited), "{page}");
    }

    check_rows_follow_a_full_disk(&site).await;
}

async fn check_rows_follow_a_full_disk(site: &Site) {
    IS_DISK_FULL.store(true, Ordering::SeqCst);
    let result = site.post_rest("queries", json!({ "query": "dev" })).await;
    let id: EvidenceId = result["id"].as_str().unwrap().parse().unwrap();
    let ledger = site.engine.incidents.ledger_at(&site.slug).await.unwrap();
    let has_rows = |state: &State| state.find_stored_rows(id).is_some();
    let patience = tokio::time::sleep(Duration::from_secs(30));
    let state = site.engine.incidents.wait_until(&ledger, &has_rows, patience).await.unwrap();
    assert!(has_rows(&state), "the rows of {id} were not stored");
}
