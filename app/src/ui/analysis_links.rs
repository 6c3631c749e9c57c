//! The addresses of the page of an analysis, and of the dialog that records its finding.

#[cfg(feature = "ssr")]
use super::dialog::dialog_url;
use ledger::id::EvidenceId;
use leptos_router::location::Url;
use service_types::analyses::Params;
#[cfg(feature = "ssr")]
use service_types::kafka_readings::{ShownReading, StoredReading};

/// Marks the parameters of the finding's dialog that are those of the analysis.
pub(crate) const SETTING_PREFIX: &str = "setting.";

pub(crate) fn name_page(analysis: &str) -> String {
    analysis.replace('_', "-")
}

/// A query string with its `?`, or nothing if no parameter has a value.
pub(crate) fn write_query(params: &Params) -> String {
    let mut query = String::new();
    for (name, value) in params.0.iter().filter(|(_, value)| !value.is_empty()) {
        let separator = if query.is_empty() { '?' } else { '&' };
        query += &format!("{separator}{}={}", Url::escape(name), Url::escape(value));
    }
    // The server and the browser differ in whether they escape hyphens.
    query.replace("%2D", "-")
}

pub(crate) fn join_ids(ids: &[EvidenceId]) -> String {
    ids.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
}

/// The page of the new evidence, within the incident, with the dialog of its finding open.
#[cfg(feature = "ssr")]
pub(crate) fn link_stored_reading(shown: &ShownReading, stored: &StoredReading) -> String {
    let mut settings = Params([("of".to_owned(), stored.main.to_string())].into());
    // Without a time, Leadership opens at the worst moment of the stored history.
    if shown.analysis == "leadership" {
        settings.0.insert("minute".to_owned(), shown.at.rfc3339());
    }
    let path = name_page(&shown.analysis) + &write_query(&settings);
    let Some(text) = &stored.draft else { return path };
    let cites = join_ids(&stored.cites);
    let names: Vec<_> = settings.0.keys().map(|name| format!("{SETTING_PREFIX}{name}")).collect();
    let mut params = vec![
        ("stream", shown.stream.0.as_str()),
        ("text", text),
        ("evidence", &cites),
        ("analysis", &shown.analysis),
    ];
    params.extend(names.iter().map(String::as_str).zip(settings.0.values().map(String::as_str)));
    path + &dialog_url("kafka-finding", &params).replacen('?', "&", 1)
}
