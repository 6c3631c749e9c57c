//! The entries that users add as `[[metric]]` tables of their configuration file.

use super::Entry;
use super::file::{self, CatalogError};
use super::guess::Guesser;
use super::index::Index;
use serde::Deserialize;
use std::sync::Arc;
use toml::{Spanned, Table};

/// Entries that precede those of the built-in catalog. The default has none.
#[derive(Clone, Default)]
pub struct CustomEntries {
    /// In file order.
    entries: Arc<[Arc<Entry>]>,
    index: Arc<Index>,
}

/// The file's other tables have their own readers.
#[derive(Deserialize)]
struct ConfigFile {
    #[serde(default)]
    metric: Vec<Spanned<Table>>,
}

impl CustomEntries {
    /// Reads the text of a configuration file. `file_name` is for the error.
    ///
    /// # Errors
    /// For the first invalid entry, with its line and key.
    pub fn parse(file_name: &str, text: &str) -> Result<Self, CatalogError> {
        let config: ConfigFile = toml::from_str(text).map_err(|cause| {
            let line = find_line(text, cause.span().map_or(0, |span| span.start));
            let cause = format!("{}; each entry starts with `[[metric]]`", cause.message());
            CatalogError::new(file_name, &format!("line {line}"), &cause)
        })?;
        // The guesser compiles its patterns, which would delay every start of the server.
        if config.metric.is_empty() {
            return Ok(Self::default());
        }
        let guesser = Guesser::new()?;
        let mut entries = Vec::new();
        let mut index = Index::default();
        for table in config.metric {
            let start = table.span().start;
            let table = table.into_inner();
            let name = file::name_entry(&table);
            let states_failure = table.contains_key("failure");
            let mut entry = file::parse_entry(table).map_err(|cause| {
                let place = format!("line {}, [[metric]] {name}", find_line(text, start));
                CatalogError::new(file_name, &place, &cause)
            })?;
            // Some programs add a status label only once a request has failed. An entry that was
            // written before that must still count those failures, as the guess did.
            if !states_failure {
                entry.failure = guesser.guess("", None).failure;
            }
            guesser.add_common_labels(&mut entry);
            let entry = Arc::new(entry);
            index.add(&entry);
            entries.push(entry);
        }
        Ok(Self { entries: entries.into(), index: Arc::new(index) })
    }

    /// In file order.
    pub(in crate::changes) fn list(&self) -> &[Arc<Entry>] {
        &self.entries
    }

    /// The entries that name the metric, in order of preference.
    pub(in crate::changes) fn find(&self, name: &str) -> Vec<Arc<Entry>> {
        self.index.find(&name.replace('.', "_"))
    }
}

/// Counted from 1.
fn find_line(text: &str, offset: usize) -> usize {
    text.bytes().take(offset).filter(|byte| *byte == b'\n').count() + 1
}
