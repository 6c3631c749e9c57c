//! Time per request stage from a Kafka broker's request log.

use super::{ParsedFile, TableReport, TextFile};
use evidence::kafka::{describe_requests, logged_requests, stages_table};

pub(super) fn read(file: &TextFile<'_>) -> Option<Box<dyn ParsedFile>> {
    let requests = logged_requests(file.text);
    if requests.is_empty() && !is_empty_request_log(file) {
        return None;
    }
    Some(Box::new(TableReport {
        summary: describe_requests(&requests),
        table: stages_table(&requests),
        chart: None,
    }))
}

/// An empty request log needs an explanation: it reflects the log level, not a lack of requests.
fn is_empty_request_log(file: &TextFile<'_>) -> bool {
    file.text.trim_ascii().is_empty()
        && [file.title, file.name]
            .iter()
            .any(|name| name.contains("request") && name.contains("log"))
}
