//! The connectors that this process knows.

use super::git::GitConnector;
use super::jaeger::JaegerConnector;
use super::mcp::McpConnector;
use super::prometheus::PrometheusConnector;
use super::search::SearchConnector;
use super::{Client, Connector, Descriptor, SourceKeys};
use crate::config::{ConfigError, RECORDING_KIND, SourceConfig};
use evidence::query::QuerySpec;
use std::sync::{Arc, LazyLock, PoisonError, RwLock};

const BUILT_IN: &[&dyn Connector] =
    &[&PrometheusConnector, &SearchConnector, &GitConnector, &JaegerConnector, &McpConnector];

type Entry = (Descriptor, &'static dyn Connector);

/// Global, because stored responses are parsed where no source is configured.
static REGISTRY: LazyLock<RwLock<Vec<Entry>>> = LazyLock::new(|| {
    RwLock::new(BUILT_IN.iter().map(|connector| (connector.descriptor(), *connector)).collect())
});

#[derive(Debug, thiserror::Error)]
#[error("could not register the connector: the kind or language \"{0}\" is taken")]
pub struct DuplicateName(String);

/// Adds a kind of source. Call it before the configuration is loaded.
///
/// # Errors
/// If another connector has the same kind, or one of the same languages.
pub fn register(connector: &'static dyn Connector) -> Result<(), DuplicateName> {
    let new = connector.descriptor();
    let mut entries = REGISTRY.write().unwrap_or_else(PoisonError::into_inner);
    for (other, _) in entries.iter() {
        if new.kind == other.kind || new.kind == RECORDING_KIND {
            return Err(DuplicateName(new.kind));
        }
        if let Some(shared) = new.languages.iter().find_map(|own| other.find_language(&own.key)) {
            return Err(DuplicateName(shared.key.clone()));
        }
    }
    entries.push((new, connector));
    Ok(())
}

/// The keys of all query languages. Each connector's suggested ones come first.
pub fn list_language_keys() -> Vec<String> {
    let mut keys = Vec::new();
    for (descriptor, connector) in list_connectors() {
        let all = descriptor.languages.into_iter().map(|language| language.key);
        for key in connector.suggest_languages().into_iter().chain(all) {
            if !keys.contains(&key) {
                keys.push(key);
            }
        }
    }
    keys
}

pub(crate) fn list_connectors() -> Vec<Entry> {
    REGISTRY.read().unwrap_or_else(PoisonError::into_inner).clone()
}

pub(crate) fn find_by_kind(kind: &str) -> &'static dyn Connector {
    find(&|descriptor| descriptor.kind == kind)
}

pub(crate) fn find_for_query(query: &QuerySpec) -> &'static dyn Connector {
    find(&|descriptor| descriptor.accepts(query))
}

fn find(is_wanted: &dyn Fn(&Descriptor) -> bool) -> &'static dyn Connector {
    let entries = REGISTRY.read().unwrap_or_else(PoisonError::into_inner);
    match entries.iter().find(|(descriptor, _)| is_wanted(descriptor)) {
        Some((_, connector)) => *connector,
        None => &Unregistered,
    }
}

/// Stands in for a connector that is gone, so that its evidence still opens as text.
struct Unregistered;

impl Connector for Unregistered {
    fn descriptor(&self) -> Descriptor {
        Descriptor::new("", Vec::new())
    }

    fn config_keys(&self) -> &'static [&'static str] {
        &[]
    }

    fn configure(
        &self,
        keys: &SourceKeys<'_>,
        _config: &mut SourceConfig,
    ) -> Result<Arc<dyn Client>, ConfigError> {
        Err(keys.invalid("kind", "has no registered connector"))
    }
}
