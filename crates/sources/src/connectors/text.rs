//! Responses that are plain text, such as the output of a program.

use super::{Response, ResponseRef};
use crate::Source;
use evidence::reading::{Data, Headline, Line, Outcome, Reading, Total};
use evidence::responses::transport::{Failure, is_binary};
use tokio::io::{AsyncRead, AsyncReadExt};

impl Source {
    /// Reads text until it ends or exceeds the size limit.
    pub async fn read_output(&self, output: &mut (dyn AsyncRead + Send + Unpin)) -> Response {
        let mut response = Response::text("");
        let limit = self.config.policy.max_body_bytes().saturating_add(1);
        if let Err(error) = output.take(limit).read_to_end(&mut response.body).await {
            response.failure = Some(Failure::Closed(error.to_string()));
        }
        self.limit_size(response)
    }
}

/// A status other than 2xx makes the body an error message.
pub(super) fn parse_lines(response: ResponseRef<'_>) -> Reading {
    if is_binary(response.body) {
        return Reading::failed("binary", "the response is not text", "", "Download it instead.");
    }
    let text = String::from_utf8_lossy(response.body);
    if !(200..300).contains(&response.status) {
        let what = "the source reported an error";
        return Reading::failed(
            "source_error",
            what,
            text.trim(),
            "Correct the query or the source.",
        );
    }
    let to_line = |(index, line): (u32, &str)| Line {
        index,
        at: None,
        message: line.to_owned(),
        fields: Vec::new(),
        origin: Default::default(),
    };
    let lines: Vec<Line> = (1..).zip(text.lines()).map(to_line).collect();
    let count = lines.len() as u64;
    let (outcome, headline) = match count {
        0 => (Outcome::NoData, Headline::new("no lines", "")),
        1 => (Outcome::Value, Headline::new("1", "line")),
        _ => (Outcome::Value, Headline::new(count.to_string(), "lines")),
    };
    Reading::succeeded(outcome, headline, Data::Lines { total: Total::Exact(count), lines })
}

/// One name per line.
pub(super) fn parse_names(response: ResponseRef<'_>) -> Reading {
    let mut reading = parse_lines(response);
    if let Data::Lines { lines, .. } = std::mem::take(&mut reading.data) {
        reading.data = Data::Names { names: lines.into_iter().map(|line| line.message).collect() };
    }
    reading
}
