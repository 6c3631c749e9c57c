//! What a span's attributes say about the database or the topic that it uses.

use evidence::traces::{Span, SpanKind};

/// The attributes that name a database within its server, in current and earlier conventions.
const DATABASE_NAME_KEYS: [&str; 3] = ["db.namespace", "db.name", "db.instance"];
/// Spring Kafka has a consumer's topic in `messaging.source.name`.
const TOPIC_KEYS: [&str; 4] = [
    "messaging.destination.name",
    "messaging.source.name",
    "messaging.destination",
    "message_bus.destination",
];
/// Micrometer's spans of queries have only such attributes, and the database's name as their peer.
const JDBC_PREFIX: &str = "jdbc.";

/// What the peer of a client span stands for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum PeerKind {
    /// A host or a service.
    Other,
    /// The host or the product of a message broker.
    Broker,
    /// The host or the product of a database.
    DatabaseServer,
    /// The name of a database, which is often that of the service that owns it.
    DatabaseName,
}

impl PeerKind {
    pub fn of(client: &Span<'_>) -> Self {
        let attributes = client.attributes();
        let peer = attributes.find_peer();
        let mut is_database = false;
        for (key, value) in attributes.list_own() {
            if key.starts_with(JDBC_PREFIX)
                || (DATABASE_NAME_KEYS.contains(&key) && Some(value) == peer && !has_host(client))
            {
                return Self::DatabaseName;
            }
            is_database |= key.starts_with("db.");
        }
        match attributes.find_system() {
            Some(_) if is_database => Self::DatabaseServer,
            Some(_) => Self::Broker,
            None => Self::Other,
        }
    }
}

/// A server may have the name of its database, as `postgres` often does.
fn has_host(client: &Span<'_>) -> bool {
    let is_host = |(key, value): (&str, &str)| {
        ["server.address", "net.peer.name"].contains(&key) && Some(value) == client.find_peer()
    };
    client.attributes().list_own().any(is_host)
}

/// Keeps a database apart from a service of the same name. The scan of metrics uses this form too.
pub(super) fn name_database(name: &str) -> String {
    format!("{name} database")
}

/// The topic or queue of a producer or a consumer. Empty if the span does not name it, and `None`
/// for any other span.
pub(super) fn find_topic<'a>(span: &Span<'a>) -> Option<&'a str> {
    match span.kind {
        SpanKind::Producer | SpanKind::Consumer => {
            Some(span.find_attribute(&TOPIC_KEYS).unwrap_or_default())
        }
        _ => None,
    }
}
