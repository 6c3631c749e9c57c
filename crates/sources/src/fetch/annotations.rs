//! Facts about a response that are not in its body.

use super::credentials::SentSecrets;
use super::header_text;
use crate::connectors::Connector;
use evidence::reading::Reading;
use evidence::time::duration_text;
use reqwest::header::{DATE, HeaderMap, RETRY_AFTER, WARNING};
use std::time::SystemTime;

#[derive(Debug, Default)]
pub(crate) struct Annotations {
    pub warnings: Vec<String>,
    pub(super) retry_after_secs: Option<u32>,
    /// Describes data that the query could not have matched.
    pub missing: Option<String>,
}

impl Annotations {
    pub(super) fn from_headers(
        headers: &HeaderMap,
        date: Option<SystemTime>,
        secrets: &SentSecrets,
    ) -> Self {
        let values = headers.get_all(WARNING).iter().filter_map(|value| value.to_str().ok());
        let warnings = values.flat_map(parse_warnings);
        Self {
            warnings: warnings.map(|text| secrets.redact_header(&text)).collect(),
            retry_after_secs: parse_delay(&header_text(headers, RETRY_AFTER.as_str()), date),
            missing: None,
        }
    }

    pub fn apply(&self, connector: &dyn Connector, reading: &mut Reading) {
        for text in &self.warnings {
            connector.apply_warning(reading, text);
        }
        match (&mut reading.reason, self.retry_after_secs) {
            (Some(reason), Some(secs @ 1..)) => {
                reason.todo =
                    format!("The source asks you to wait {} before retrying.", duration_text(secs));
            }
            (Some(_), _) => {}
            (None, _) => reading.missing.extend(self.missing.clone()),
        }
    }
}

/// Returns the delay in seconds that a response's `Retry-After` header asks for.
pub fn parse_retry_after(headers: &HeaderMap) -> Option<u32> {
    let date = httpdate::parse_http_date(&header_text(headers, DATE.as_str())).ok();
    parse_delay(&header_text(headers, RETRY_AFTER.as_str()), date)
}

/// `Retry-After` is a number of seconds or a date.
fn parse_delay(text: &str, now: Option<SystemTime>) -> Option<u32> {
    text.parse().ok().or_else(|| {
        let delay = httpdate::parse_http_date(text).ok()?.duration_since(now?).ok()?;
        u32::try_from(delay.as_secs()).ok()
    })
}

/// Extracts the texts from `299 agent "text" "date", 299 agent "text"`.
fn parse_warnings(header: &str) -> Vec<String> {
    let mut texts = Vec::new();
    let mut chars = header.chars();
    while chars.any(|char| char == '"') {
        let mut text = String::new();
        while let Some(char) = chars.next().filter(|char| *char != '"') {
            text.extend(if char == '\\' { chars.next() } else { Some(char) });
        }
        if httpdate::parse_http_date(&text).is_err() {
            texts.push(text);
        }
    }
    texts
}
