//! Serves an application's metrics, logs and git history from a folder of `tests/samples`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::json;

use crate::error::LabError;
use crate::process::{create_folder, remove_file, run};
use crate::prometheus::Prometheus;
use crate::search::{Search, build_bulk_bodies};

const SAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/samples");
const HINT: &str = "install it with `apt-get install tar gzip`";

/// A folder with the files `tsdb.tar.gz`, `logs.ndjson.gz` and `repo.bundle`.
#[derive(Clone, Copy, Debug)]
pub struct Recording {
    /// The folder's name, which also starts the names of its sources.
    pub(crate) name: &'static str,
    /// Whether it also has `traces.otlp.jsonl.gz`.
    pub has_traces: bool,
}

impl Recording {
    pub const SHOP: Self = Self { name: "shop", has_traces: false };
    pub const TICKETS: Self = Self { name: "tickets", has_traces: true };
    const ALL: [Self; 10] = [
        Self::SHOP,
        Self { name: "shop-2", has_traces: false },
        Self::TICKETS,
        Self { name: "parcels", has_traces: true },
        Self { name: "rides", has_traces: true },
        Self { name: "clinic", has_traces: false },
        Self { name: "homeserver", has_traces: false },
        Self { name: "kafka-live", has_traces: false },
        Self { name: "kafka-strimzi", has_traces: false },
        Self { name: "missed-completion", has_traces: false },
    ];

    /// The recording in the folder of this name.
    pub fn find(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|recording| recording.name == name)
    }

    pub(crate) fn index(self) -> String {
        format!("{}-dev", self.index_family())
    }

    pub(crate) fn repository(self) -> String {
        self.file("repo.bundle").display().to_string()
    }

    pub(crate) fn start_prometheus(self, folder: &Path) -> Result<Prometheus, LabError> {
        Prometheus::unpack(folder, &self.file("tsdb.tar.gz"))
    }

    /// The index has Elasticsearch's default dynamic mapping.
    pub(crate) fn start_search(self, folder: &Path) -> Result<Search, LabError> {
        let logs = self.unpack("logs.ndjson", folder)?;
        let bulks = build_bulk_bodies(logs.lines().map(|line| (self.index(), line)));
        Search::serve(folder, &[(&self.index_family(), json!({}))], &bulks)
    }

    fn index_family(self) -> String {
        format!("logs-{}", self.name)
    }

    fn file(self, name: &str) -> PathBuf {
        Path::new(SAMPLES).join(self.name).join(name)
    }

    /// The text of a file, which is stored with the ending `.gz`.
    pub(crate) fn unpack(self, name: &str, folder: &Path) -> Result<String, LabError> {
        create_folder(folder)?;
        let path = folder.join(name);
        let mut gzip = Command::new("sh");
        gzip.args(["-c", r#"gzip -dc "$0" > "$1""#]);
        gzip.arg(self.file(&format!("{name}.gz"))).arg(&path);
        run("unpacking the recording", &mut gzip, "gzip", HINT)?;
        let logs = fs::read_to_string(&path);
        remove_file(&path)?;
        logs.map_err(|source| LabError::File { attempt: "read", path, source })
    }
}
