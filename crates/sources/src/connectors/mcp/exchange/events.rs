//! Finds the reply in an event stream. A stream that breaks off is not resumed.

use super::{Exchange, JSON};
use crate::connectors::mcp::message::Message;
use crate::fetch::{MAX_PARTIAL_BYTES, Response};
use evidence::responses::transport::Failure;
use futures::{Stream, StreamExt};
use reqwest::header::{CONTENT_TYPE, HeaderMap};
use serde_json::Value;
use sse_stream::{Error as SseError, Sse, SseStream};
use std::pin::pin;

/// The limit on answers to the server's own requests. Each answer is an HTTP request, and a server
/// that was declined has no reason to keep asking.
const MAX_ANSWERS: usize = 16;

#[derive(Debug, thiserror::Error)]
enum Interruption {
    #[error(transparent)]
    Http(#[from] reqwest::Error),
    #[error("the stream is too large")]
    TooLarge,
}

/// Counts a stream's bytes before they are parsed, so that an endless event also hits the limit.
struct Meter {
    received_bytes: u64,
    limit_bytes: u64,
    /// The start of the stream, which is stored after a failure. Extra bytes are kept, so that a
    /// secret that spans the cut is still recognized.
    start: Vec<u8>,
}

impl Meter {
    fn count<B: AsRef<[u8]>>(&mut self, chunk: reqwest::Result<B>) -> Result<B, Interruption> {
        let chunk = chunk?;
        if self.start.len() < 2 * MAX_PARTIAL_BYTES {
            self.start.extend_from_slice(chunk.as_ref());
        }
        self.received_bytes += chunk.as_ref().len() as u64;
        if self.received_bytes > self.limit_bytes { Err(Interruption::TooLarge) } else { Ok(chunk) }
    }
}

pub(super) fn is_stream(response: &reqwest::Response) -> bool {
    let media_type = response.headers().get(CONTENT_TYPE).map(|value| value.as_bytes());
    media_type.is_some_and(|bytes| bytes.to_ascii_lowercase().starts_with(b"text/event-stream"))
}

impl Exchange<'_> {
    /// The body is the data of the event that replies to `id`, or the start of a failed stream.
    pub(super) async fn read_stream(
        &mut self,
        response: reqwest::Response,
        id: &Value,
    ) -> Response {
        let mut reply = self.endpoint.read_head(&response);
        let mut meter = Meter {
            received_bytes: self.received_bytes,
            limit_bytes: self.source.config().policy.max_body_bytes(),
            start: Vec::new(),
        };
        let chunks = response.bytes_stream().map(|chunk| meter.count(chunk));
        let found = self.find_reply(SseStream::from_bytes_stream(chunks), id).await;
        self.received_bytes = meter.received_bytes;
        match found {
            Ok(data) => {
                reply.body = data.into_bytes();
                JSON.clone_into(&mut reply.media_type);
            }
            Err(failure) => {
                reply.body = meter.start;
                self.endpoint.redact(&mut reply.body, false);
                reply.cut(failure);
            }
        }
        reply
    }

    async fn find_reply(
        &mut self,
        events: impl Stream<Item = Result<Sse, SseError>>,
        id: &Value,
    ) -> Result<String, Failure> {
        let mut events = pin!(events);
        let mut answer_count = 0;
        while let Some(event) = events.next().await {
            let Some(data) = event.map_err(|error| self.explain(error))?.data else { continue };
            match Message::classify(data.as_bytes(), id) {
                Message::Result { .. } | Message::Error => return Ok(data),
                Message::Request { .. } if answer_count == MAX_ANSWERS => {
                    let cause = format!("it sent more than {MAX_ANSWERS} requests and no reply");
                    return Err(Failure::Other(cause));
                }
                Message::Request { answer } => {
                    answer_count += 1;
                    self.send(&answer, HeaderMap::new()).await?;
                }
                Message::Unrelated | Message::NotJsonRpc => {}
            }
        }
        let cause = "the event stream ended without a reply. Inquest does not resume a stream, so \
            turn off polling if the server uses it";
        Err(Failure::Closed(cause.to_owned()))
    }

    fn explain(&self, error: SseError) -> Failure {
        let SseError::Body(cause) = error else {
            return Failure::Other(format!("its event stream is invalid: {error}"));
        };
        match cause.downcast_ref() {
            Some(Interruption::Http(error)) => self.endpoint.classify(error),
            Some(Interruption::TooLarge) => {
                Failure::TooLarge { limit_bytes: self.source.config().policy.max_body_bytes() }
            }
            None => Failure::Closed(cause.to_string()),
        }
    }
}
