//! Choosing among the evidence of an incident: what pages that are made of evidence share.

use super::results::reading_of;
use app::api::error::ApiError;
use evidence::kafka::{has_context, led_alone};
use evidence::query::{Ask, Query};
use evidence::reading::{Data, Outcome, Reading, Series};
use ledger::id::EvidenceId;
use ledger::refusal::{Refusal, RefusalKind};
use ledger::state::{Evidence, Progress, What};

/// The query and the number of series of an answered run in PromQL.
pub(super) fn query_of(record: &Evidence) -> Option<(&Query, u64)> {
    let What::Run(run) = &record.what else { return None };
    let Progress::Answered(answered) = &run.progress else { return None };
    let asked = matches!(run.query.ask, Ask::PromqlInstant { .. } | Ask::PromqlRange { .. });
    let told = matches!(answered.summary.outcome, Outcome::Value | Outcome::Zero) && answered.raw.is_some();
    (asked && told).then_some((&run.query, answered.summary.series))
}

/// The query and all series of an answer: a large cluster has one for each of tens of thousands of partitions.
pub(super) fn series_of(record: &Evidence, bytes: &[u8]) -> Option<(Query, Vec<Series>)> {
    let (query, reading) = reading_of(record, bytes)?;
    let Data::Series { series } = reading.data else { return None };
    Some((query.clone(), series))
}

/// Parses a response without the context series that Leadership queries add, such as sample times and baselines.
pub(super) fn read_measurement<'a>(record: &'a Evidence, bytes: &[u8]) -> Option<(&'a Query, Reading)> {
    let (query, mut reading) = reading_of(record, bytes)?;
    if has_context(query.ask.text()) {
        led_alone(&mut reading, query.ask.text());
    }
    Some((query, reading))
}

/// What a choice of evidence reads as.
pub(super) fn words_of(record: &Evidence) -> String {
    match &record.what {
        What::Material { title, .. } => format!("{}: {title}", record.id),
        What::Run(run) => {
            let query = &run.query;
            let text = ledger::text::one_line(&format!("`{}`", query.ask.text()), 90);
            // Times first: long queries are cut, and often begin alike.
            let when = if query.window.secs() == 0 { query.window.end.short() } else { query.window.text() };
            format!("{}, {when}: {text}", record.id)
        }
    }
}

/// The evidence that a page's address names; none if it names none.
pub(super) fn named(text: &str, page: &str) -> Result<Option<EvidenceId>, ApiError> {
    match text.trim() {
        "" => Ok(None),
        text => {
            let why = || format!("\"{text}\" is not an evidence ID (example: E-17)");
            text.parse().map(Some).map_err(|_| unreadable("the evidence", page, &why()))
        }
    }
}

/// What of a page's address can't be read, and why.
pub(super) fn unreadable(what: &str, page: &str, why: &str) -> ApiError {
    let todo = "Change the selection.".to_owned();
    Refusal { kind: RefusalKind::Invalid, what: format!("read {what} of the {page} page"), why: why.to_owned(), todo }.into()
}
