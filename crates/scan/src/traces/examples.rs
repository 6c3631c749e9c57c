//! Picks the calls of an operation to look at, and the attributes that set its bad calls apart.
//!
//! A call is bad if it failed, or took longer than 99% of the baseline's. For example, if the bad
//! calls come from one release, the result is `service.version = 2.4: 40 of 40 slow or failed
//! calls, 0 of 60 others`.

use super::calls::{Call, Calls, Sides};
use evidence::display::shorten;
use evidence::telemetry::{ERROR_KEYS, FieldRole};
use evidence::values::statistics::percentile;
use file_readers::logs::field_differences::{Condition, Document, find_differences};
use ledger::id::EvidenceId;
use service_types::traces::Example;

/// Enough calls of each kind to find a pod or a version.
const MAX_DOCUMENTS: usize = 300;
/// The limit on a span's attributes, and separately on those of its process. OpenTelemetry's SDKs
/// allow as many on a span.
const MAX_FIELDS: usize = 128;
/// A longer attribute is a statement or a stack trace, and names no place.
const MAX_FIELD_BYTES: usize = 256;
const MAX_VALUE_CHARS: usize = 100;
/// A call is slow if it takes longer than this percentile of the baseline.
const SLOW_PERCENTILE: f64 = 99.0;
/// Like [`ERROR_KEYS`], they say that a call failed, and not where.
const IGNORED_ATTRIBUTES: [&str; 9] = [
    "error",
    "error.message",
    "exception",
    "exception.stacktrace",
    "exception.type",
    "otel.status_code",
    "outcome",
    "rpc.grpc.status_code",
    "status",
];

pub(super) fn pick_examples(calls: &Calls<'_>, evidence: Sides<EvidenceId>) -> Vec<Example> {
    let (baseline, window) = (sort_by_time(&calls.baseline), sort_by_time(&calls.window));
    // With only two calls, the "Typical" example is already the slower call.
    let slowest = if window.len() > 2 { window.last().copied() } else { None };
    let failed = window.iter().copied().chain(&calls.window).find(|call| call.has_failed());
    let unfinished = calls.window.iter().find(|call| call.total_ms().is_none());
    let picks = [
        ("Typical", evidence.window, window.get(window.len() / 2).copied()),
        ("Slowest", evidence.window, slowest),
        ("Failed", evidence.window, failed),
        ("Unmeasured", evidence.window, unfinished),
        ("Baseline", evidence.baseline, baseline.get(baseline.len() / 2).copied()),
    ];
    let examples = picks.into_iter().filter_map(|(label, evidence, call)| {
        Some(Example { label: label.to_owned(), evidence, row: call?.row })
    });
    examples.collect()
}

/// Leaves out the calls of unknown duration.
fn sort_by_time<'c, 'a>(calls: &'c [Call<'a>]) -> Vec<&'c Call<'a>> {
    let mut timed: Vec<_> =
        calls.iter().filter_map(|call| Some((call.total_ms()?, call))).collect();
    timed.sort_by(|(one, _), (other, _)| one.total_cmp(other));
    timed.into_iter().map(|(_, call)| call).collect()
}

/// Compares the window's slow or failed calls with its other calls, and for a lead also with the
/// baseline. A new version of a service that only waits for another one would mislead.
pub(super) fn describe_differences(calls: &Calls<'_>, is_lead: bool) -> Vec<String> {
    // Client and server spans differ in every attribute, so only one kind is compared.
    let has_server = calls.window.iter().any(|call| call.has_server);
    let is_comparable = |call: &&Call<'_>| call.has_server == has_server;
    let baseline: Vec<_> = calls.baseline.iter().filter(is_comparable).collect();
    let mut usual: Vec<f64> = baseline.iter().filter_map(|call| call.total_ms()).collect();
    let limit = percentile(&mut usual, SLOW_PERCENTILE).unwrap_or(f64::INFINITY);
    let is_bad =
        |call: &&Call<'_>| call.has_failed() || call.total_ms().is_some_and(|ms| ms > limit);
    let (bad, mut good): (Vec<&Call<'_>>, Vec<&Call<'_>>) =
        calls.window.iter().filter(is_comparable).partition(is_bad);
    good.retain(|call| call.total_ms().is_some());
    let mut texts: Vec<_> = describe_difference(&bad, &good, "others", calls).into_iter().collect();
    if is_lead {
        texts.extend(describe_difference(&bad, &baseline, "in the baseline", calls));
    }
    texts
}

/// A value that every call of the window has, such as the version of an earlier release, is not put
/// down to the bad ones.
fn describe_difference(
    bad: &[&Call<'_>],
    others: &[&Call<'_>],
    label: &str,
    calls: &Calls<'_>,
) -> Option<String> {
    if bad.is_empty() || others.is_empty() {
        return None;
    }
    let (selection, rest) = (to_documents(bad), to_documents(others));
    let ignored = [IGNORED_ATTRIBUTES.as_slice(), ERROR_KEYS.as_slice()].concat();
    let mut differences = find_differences(&selection, &rest, &ignored).into_iter();
    let first = differences.find(|found| matches!(found.value.condition, Condition::Equals(_)))?;
    // A release also changes the pods, but its version says more.
    let mut equivalent = first.equivalent.into_iter();
    let version = equivalent.find(|value| FieldRole::Version.rank(&value.field).is_some());
    let chosen = version.unwrap_or(first.value);
    let Condition::Equals(value) = &chosen.condition else { return None };
    let count = |share: f64, documents: &[Document]| {
        format!("{:.0} of {}", share * documents.len() as f64, documents.len())
    };
    let is_sampled = selection.len() < bad.len() || rest.len() < others.len();
    let has_value = |call: &Call<'_>| {
        let mut fields = call.attributes.list_own().chain(call.attributes.list_of_process());
        fields.any(|(key, own)| key == chosen.field && own == value)
    };
    let has_server = bad.iter().any(|call| call.has_server);
    let mut comparable = calls.window.iter().filter(|call| call.has_server == has_server);
    let selected = if comparable.all(has_value) {
        "every call in the window".to_owned()
    } else {
        format!("{} slow or failed calls", count(chosen.selection_share, &selection))
    };
    Some(format!(
        "{} = {}: {selected}, {} {label}{}",
        chosen.field,
        shorten(value, MAX_VALUE_CHARS),
        count(chosen.baseline_share, &rest),
        if is_sampled { " (sampled)" } else { "" }
    ))
}

fn to_documents(calls: &[&Call<'_>]) -> Vec<Document> {
    let to_document = |call: &&Call<'_>| {
        let own = call.attributes.list_own().take(MAX_FIELDS);
        let fields = own.chain(call.attributes.list_of_process().take(MAX_FIELDS));
        let short = fields.filter(|(key, value)| key.len() + value.len() <= MAX_FIELD_BYTES);
        Document::new(short.map(|(key, value)| (key.to_owned(), value.to_owned())).collect())
    };
    calls.iter().step_by(calls.len().div_ceil(MAX_DOCUMENTS).max(1)).map(to_document).collect()
}
