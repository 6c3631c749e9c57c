//! Tells what a message from the server is, without keeping its content.

use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::value::RawValue;
use serde_json::{Value, json};

/// JSON-RPC's code for a method that the receiver does not have.
const METHOD_NOT_FOUND: i32 = -32_601;
/// An ID is a number or a short string, such as a UUID.
const MAX_ID_BYTES: usize = 1_000;

pub(super) enum Message {
    /// The result of the pending request. A tool reports its own failure inside one.
    Result {
        is_error: bool,
    },
    /// The pending request failed.
    Error,
    /// The server waits for this answer.
    Request {
        answer: Value,
    },
    /// A notification, or the reply to another request.
    Unrelated,
    NotJsonRpc,
}

/// Nothing that a server can make large is parsed into a tree.
#[derive(Deserialize)]
struct Envelope<'a> {
    #[serde(borrow)]
    id: Option<&'a RawValue>,
    method: Option<String>,
    #[serde(borrow)]
    result: Option<ResultFlags<'a>>,
    error: Option<IgnoredAny>,
}

#[derive(Deserialize)]
struct ResultFlags<'a> {
    #[serde(borrow, default, rename = "isError")]
    is_error: Option<&'a RawValue>,
}

impl Message {
    pub fn classify(text: &[u8], pending_id: &Value) -> Self {
        let Ok(envelope) = serde_json::from_slice::<Envelope<'_>>(text) else {
            return Self::NotJsonRpc;
        };
        let id = envelope.id.map(RawValue::get).filter(|id| id.len() <= MAX_ID_BYTES);
        let id: Option<Value> = id.and_then(|id| serde_json::from_str(id).ok());
        match (envelope, id) {
            (Envelope { method: Some(method), .. }, Some(id)) => {
                Self::Request { answer: answer(&method, &id) }
            }
            // Servers that reject a request before they read it omit the ID, or make one up.
            (Envelope { error: Some(_), .. }, _) => Self::Error,
            (Envelope { result: Some(flags), .. }, Some(id)) if is_same_id(&id, pending_id) => {
                Self::Result { is_error: flags.is_error.is_some_and(|flag| flag.get() == "true") }
            }
            (Envelope { method: None, result: None, .. }, _) => Self::NotJsonRpc,
            _ => Self::Unrelated,
        }
    }
}

/// Some servers return a numeric ID as a string.
fn is_same_id(received: &Value, sent: &Value) -> bool {
    received == sent || received.as_str() == Some(sent.to_string().as_str())
}

/// Declines everything but a ping, which includes sampling, elicitation and roots.
fn answer(method: &str, id: &Value) -> Value {
    if method == "ping" {
        return json!({ "jsonrpc": "2.0", "id": id, "result": {} });
    }
    let error = json!({ "code": METHOD_NOT_FOUND, "message": "Inquest declines all requests" });
    json!({ "jsonrpc": "2.0", "id": id, "error": error })
}
