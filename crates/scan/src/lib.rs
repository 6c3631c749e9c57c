//! Compares an incident's metrics, logs and traces with a baseline, and lists leads.
//!
//! Start at [`changes`], which names the stages of a scan. What a metric measures is data, in
//! `crates/scan/catalog/`.
//!
//! Each module imports only those above it in this table, and the crates `file-readers` and
//! `analysis-base`.
//!
//! | Module | Job |
//! |---|---|
//! | [`traces`] | Compares traces with a baseline, and explains one trace |
//! | [`changes`] | "What changed": finds an incident's scope, and ranks what differs in it |
//! | `kafka_cluster` | Notes in a scope which Kafka cluster belongs to the incident |

pub mod changes;
mod kafka_cluster;
pub mod traces;

/// Notes in a scope where particular systems run, which `changes` does not know by name.
fn add_specialist_contents(finder: &mut changes::ScopeFinder<'_>) {
    let cluster = kafka_cluster::find_cluster(finder);
    if let Some(cluster) = &cluster {
        finder.add_system(&cluster.parts);
    }
    finder.scope.contents.get_or_insert_default().kafka = cluster;
}
