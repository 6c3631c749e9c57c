//! The file in which a single server keeps the shared values that must outlast a restart.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use tokio::fs::{self, File};
use tokio::io::AsyncWriteExt;

const FILE_NAME: &str = "positions.json";

pub(super) struct KeptValues {
    path: PathBuf,
    pub values: BTreeMap<String, String>,
}

impl KeptValues {
    /// A damaged file is logged and ignored, because the server can work without its values.
    pub async fn load(folder: &Path) -> Self {
        let path = folder.join(FILE_NAME);
        let read = fs::read(&path).await.and_then(|bytes| Ok(serde_json::from_slice(&bytes)?));
        let values = read.unwrap_or_else(|error| {
            if error.kind() != ErrorKind::NotFound {
                tracing::warn!(%error, path = %path.display(), "could not read the kept positions");
            }
            BTreeMap::new()
        });
        Self { path, values }
    }

    /// A failure, as on a full disk, is logged. The next change writes all values again.
    pub async fn set(&mut self, key: &str, value: Option<String>) {
        let previous = match value.clone() {
            Some(value) => self.values.insert(key.to_owned(), value),
            None => self.values.remove(key),
        };
        if previous != value
            && let Err(error) = self.save().await
        {
            tracing::warn!(%error, path = %self.path.display(), "could not keep the positions");
        }
    }

    async fn save(&self) -> io::Result<()> {
        let draft = self.path.with_extension("new");
        let mut file = File::create(&draft).await?;
        file.write_all(&serde_json::to_vec(&self.values)?).await?;
        // Only a flush reports the failure of a write that ran in the background.
        file.flush().await?;
        file.sync_all().await?;
        fs::rename(draft, &self.path).await
    }
}
