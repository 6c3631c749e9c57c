//! Compares the calls of a window with those of a baseline, per service and operation.
//!
//! Times are averaged within each trace, so that one request with many calls counts once. A time has
//! grown if its geometric mean has tripled and a rank test confirms it.

use super::timing::{Call, list_calls, to_ms};
use crate::fields::{Condition, Document, find_differences};
use crate::significance::{SIGNIFICANT, compare_ranks, compare_shares};
use api::traces::{Change, Example, Operation, Timing};
use evidence::display::shorten;
use evidence::statistics::{median, percentile};
use evidence::telemetry::{ERROR_KEYS, FieldRole, normalize_service};
use evidence::traces::{Span, Trace};
use ledger::id::EvidenceId;
use std::collections::{BTreeMap, BTreeSet};

const MIN_RATIO: f64 = 3.0;
const MIN_Z: f64 = 3.0;
/// The smallest rise in the share of failed requests that counts.
const MIN_FAILURE_RISE: f64 = 0.02;
/// How many operations have their attributes compared, and on how many calls of each kind.
const MAX_EXPLAINED: usize = 5;
const MAX_DOCUMENTS: usize = 300;
/// Like [`ERROR_KEYS`], they say that a call failed, and not where.
const IGNORED_ATTRIBUTES: [&str; 6] = [
    "error",
    "event",
    "exception.escaped",
    "exception.stacktrace",
    "exception.type",
    "otel.status_code",
];

/// The traces of the baseline or of the window.
pub(super) struct Side<'a> {
    pub evidence: EvidenceId,
    pub traces: Vec<Trace<'a>>,
}

/// The calls of the baseline and of the window, each with the index of its trace.
#[derive(Default)]
struct Calls<'t, 'a>([Vec<(usize, Call<'t, 'a>)>; 2]);

/// In milliseconds.
type Measure = fn(&Call<'_, '_>) -> Option<f64>;
const OWN: Measure = |call| call.own_micros.map(to_ms);
const WAITING: Measure = |call| call.waiting_micros.map(to_ms);
const CALLER: Measure = |call| call.client.map(|span| to_ms(span.micros()));
const CALLEE: Measure = |call| call.server.map(|span| to_ms(span.micros()));
const TOTAL: Measure = |call| CALLER(call).or(CALLEE(call));
/// The time between two services, or in something that records no spans.
const OUTSIDE: Measure = |call| if call.server.is_some() { WAITING(call) } else { CALLER(call) };

pub(super) fn compare(sides: &[Side<'_>; 2]) -> Vec<Operation> {
    let all: Vec<_> = (sides.iter().enumerate())
        .flat_map(|(side, it)| it.traces.iter().enumerate().map(move |trace| (side, trace)))
        .flat_map(|(side, (index, it))| list_calls(it).into_iter().map(move |it| (side, index, it)))
        .collect();
    let services: BTreeMap<String, &str> = {
        let names: BTreeSet<&str> =
            all.iter().filter_map(|it| Some(it.2.server?.service)).collect();
        names.into_iter().map(|name| (normalize_service(name), name)).collect()
    };
    let mut operations: BTreeMap<_, Calls<'_, '_>> = BTreeMap::new();
    let mut links: BTreeMap<(&str, &str), Calls<'_, '_>> = BTreeMap::new();
    for (side, index, call) in all {
        let Some(span) = call.server.or(call.client) else { continue };
        let service = call.server.map_or_else(|| name_peer(span, &services), |span| span.service);
        operations
            .entry((service, span.name, call.server.is_some()))
            .or_default()
            .add(side, index, call);
        if let Some(caller) = call.caller {
            links.entry((caller, service)).or_default().add(side, index, call);
        }
    }
    let links = links.into_iter().filter_map(|(ends, it)| Some((ends, it.find_shift(OUTSIDE)?.0)));
    let links: Vec<_> = links.collect();
    let totals = sides.each_ref().map(|side| side.traces.len() as f64);
    // The more operations are tested, the more of them differ by chance.
    let threshold = SIGNIFICANT + 2.0 * (operations.len() as f64).ln();
    let mut rows: Vec<_> = (operations.into_iter())
        .map(|((service, name, has_server), calls)| {
            let is_traced = services.values().any(|known| *known == service);
            let suffix = if is_traced && !has_server { " (no server span)" } else { "" };
            let mut row = calls.summarize(service, format!("{name}{suffix}"));
            (row.change, row.ratio) = calls.classify(totals, threshold);
            if matches!(row.change, Some(Change::Waiting | Change::CallTime)) {
                row.slow_caller = find_slow_caller(&row, &links);
            }
            (row, calls)
        })
        .collect();
    let rank = |row: &Operation| (row.change.is_none(), row.change.filter(|it| !it.is_lead()));
    rows.sort_by(|(a, _), (b, _)| rank(a).cmp(&rank(b)).then(b.ratio.total_cmp(&a.ratio)));
    let complete = |(index, (mut row, calls)): (usize, (Operation, Calls<'_, '_>))| {
        row.examples = calls.pick_examples(sides);
        if let Some(change) = row.change.filter(|_| index < MAX_EXPLAINED) {
            row.differences = calls.describe_differences(change.is_lead());
        }
        row
    };
    rows.into_iter().enumerate().map(complete).collect()
}

/// A host such as `pricing.shop.svc` is the service of that name, if the traces have one.
fn name_peer<'a>(client: &Span<'a>, services: &BTreeMap<String, &'a str>) -> &'a str {
    let Some(peer) = client.find_peer() else { return client.service };
    services.get(&normalize_service(peer)).copied().unwrap_or(peer)
}

/// A wait lies between two services. It points to the caller if most of the caller's other links
/// slowed too, and more of them than of the callee's.
fn find_slow_caller(row: &Operation, links: &[((&str, &str), f64)]) -> Option<String> {
    let is_own =
        |(from, to): (&str, &str)| to == row.service && row.callers.iter().any(|it| it == from);
    let (ends, ratio) =
        links.iter().filter(|it| is_own(it.0)).max_by(|a, b| a.1.total_cmp(&b.1))?;
    let find_slowed_share = |service: &str| {
        let others = links.iter().filter(|(it, _)| it != ends && [it.0, it.1].contains(&service));
        let slowed = others.clone().filter(|(_, other)| *other >= ratio.max(MIN_RATIO).sqrt());
        slowed.count() as f64 / others.count().max(1) as f64
    };
    let share = find_slowed_share(ends.0);
    (share >= 0.5 && share > find_slowed_share(ends.1)).then(|| ends.0.to_owned())
}

fn has_failed(call: &Call<'_, '_>) -> bool {
    call.client.into_iter().chain(call.server).any(|span| span.is_failed)
}

impl<'t, 'a> Calls<'t, 'a> {
    fn add(&mut self, side: usize, trace: usize, call: Call<'t, 'a>) {
        if let Some(calls) = self.0.get_mut(side) {
            calls.push((trace, call));
        }
    }

    /// One value for each trace of each side.
    fn map_requests(
        &self,
        read: impl Fn(&[(usize, Call<'t, 'a>)]) -> Option<f64>,
    ) -> [Vec<f64>; 2] {
        self.0.each_ref().map(|it| it.chunk_by(|a, b| a.0 == b.0).filter_map(&read).collect())
    }

    /// The ratio of the geometric means, and its z score.
    fn find_shift(&self, measure: Measure) -> Option<(f64, f64)> {
        let [before, after] = self.map_requests(|calls| {
            let values: Vec<f64> = calls.iter().filter_map(|(_, call)| measure(call)).collect();
            Some(find_mean(&values)?.ln_1p())
        });
        Some(((find_mean(&after)? - find_mean(&before)?).exp(), compare_ranks(&after, &before)))
    }

    fn classify(&self, totals: [f64; 2], threshold: f64) -> (Option<Change>, f64) {
        let find_growth = |(change, measure): (Change, Measure)| {
            let (ratio, z) = self.find_shift(measure)?;
            (ratio >= MIN_RATIO && z >= MIN_Z).then_some((Some(change), ratio))
        };
        let has_server = self.0.iter().flatten().any(|(_, call)| call.server.is_some());
        let outside = if has_server { Change::Waiting } else { Change::CallTime };
        let leads =
            [(Change::OwnTime, OWN), (outside, OUTSIDE)].into_iter().filter_map(find_growth);
        if let Some(lead) = leads.max_by(|a, b| a.1.total_cmp(&b.1)) {
            return lead;
        }
        let ratio = self.find_shift(TOTAL).map_or(0.0, |(ratio, _)| ratio);
        let counts = self.map_requests(|calls| Some(calls.len() as f64));
        let sizes = counts.each_ref().map(|counts| counts.len() as f64);
        let failures =
            self.map_requests(|calls| Some(f64::from(calls.iter().any(|it| has_failed(&it.1)))));
        let [failed_before, failed] = failures.map(|it| find_mean(&it).unwrap_or(0.0));
        // An operation that is new has no baseline, so all of the baseline's requests stand in.
        let exposures = [if sizes[0] > 0.0 { sizes[0] } else { totals[0] }, sizes[1]];
        let has_more_failures = failed >= failed_before + MIN_FAILURE_RISE
            && compare_shares([failed_before, failed], exposures) >= threshold;
        let has_more_calls = find_mean(&counts[1]).zip(find_mean(&counts[0]));
        let has_more_calls = has_more_calls.is_some_and(|(after, before)| after >= 2.0 * before)
            && compare_ranks(&counts[1], &counts[0]) >= MIN_Z;
        let shares = [sizes[0] / totals[0], sizes[1] / totals[1]];
        let is_frequent = compare_shares(shares, totals) >= threshold;
        let changes = [
            (Change::Failures, has_more_failures),
            (Change::OnwardCalls, find_growth((Change::OnwardCalls, CALLEE)).is_some()),
            (Change::CallsPerRequest, has_more_calls),
            (Change::Appeared, is_frequent && sizes[0] == 0.0),
            (Change::Vanished, is_frequent && sizes[1] == 0.0),
        ];
        (changes.into_iter().find(|(_, holds)| *holds).map(|(change, _)| change), ratio)
    }

    fn summarize(&self, service: &str, name: String) -> Operation {
        let [baseline, window] = self.0.each_ref().map(|calls| {
            let find_median = |measure: Measure| {
                median(&mut calls.iter().filter_map(|(_, call)| measure(call)).collect::<Vec<_>>())
            };
            Timing {
                calls: calls.len(),
                failed: calls.iter().filter(|(_, call)| has_failed(call)).count(),
                requests: calls.chunk_by(|a, b| a.0 == b.0).count(),
                caller_ms: find_median(CALLER),
                waiting_ms: find_median(WAITING),
                callee_ms: find_median(CALLEE),
                own_ms: find_median(OWN),
            }
        });
        let callers: BTreeSet<&str> =
            self.0.iter().flatten().filter_map(|it| it.1.caller).collect();
        let callers = callers.into_iter().map(str::to_owned).collect();
        Operation {
            service: service.to_owned(),
            name,
            callers,
            baseline,
            window,
            ..Operation::default()
        }
    }

    fn pick_examples(&self, sides: &[Side<'_>; 2]) -> Vec<Example> {
        let [baseline, window] = self.0.each_ref().map(|calls| {
            let mut calls: Vec<_> = calls.iter().map(|(_, call)| call).collect();
            calls.sort_by_key(|call| call.client.or(call.server).map(Span::micros));
            calls
        });
        let picks = [
            ("Typical", &sides[1], window.get(window.len() / 2)),
            ("Slowest", &sides[1], window.last().filter(|_| window.len() > 2)),
            ("Failed", &sides[1], window.iter().find(|call| has_failed(call))),
            ("Baseline", &sides[0], baseline.get(baseline.len() / 2)),
        ];
        let examples = picks.into_iter().filter_map(|(label, side, call)| {
            let row = call.and_then(|call| call.client.or(call.server))?.position;
            Some(Example { label: label.to_owned(), evidence: side.evidence, row })
        });
        examples.collect()
    }

    /// Compares the window's slow or failed calls with its other calls, and for a lead also with
    /// the baseline. A new version of a service that only waits for another one would mislead.
    fn describe_differences(&self, is_lead: bool) -> Vec<String> {
        let [baseline, window] =
            self.0.each_ref().map(|it| it.iter().map(|(_, call)| call).collect::<Vec<_>>());
        let mut usual: Vec<f64> = baseline.iter().filter_map(|call| TOTAL(call)).collect();
        let limit = percentile(&mut usual, 99.0).unwrap_or(f64::INFINITY);
        let is_bad =
            |call: &&Call<'_, '_>| has_failed(call) || TOTAL(call).is_some_and(|it| it > limit);
        let (bad, good): (Vec<_>, Vec<_>) = window.into_iter().partition(is_bad);
        let bad = to_documents(&bad);
        let ignored = [&IGNORED_ATTRIBUTES[..], &ERROR_KEYS[..]].concat();
        let describe = |others: &[&Call<'_, '_>], label: &str| {
            let differences = find_differences(&bad, &to_documents(others), &ignored);
            let first = differences
                .into_iter()
                .find(|it| matches!(it.value.condition, Condition::Equals(_)))?;
            // A release also changes the pods, but its version says more.
            let version = first
                .equivalent
                .into_iter()
                .find(|it| FieldRole::Version.rank(&it.field).is_some());
            let it = version.unwrap_or(first.value);
            let Condition::Equals(value) = it.condition else { return None };
            let [own, other] = [it.selection_share, it.baseline_share].map(|share| share * 100.0);
            let (field, value) = (it.field, shorten(&value, 100));
            Some(format!(
                "{field} = {value}: {own:.0}% of slow or failed calls, {other:.0}% of {label}"
            ))
        };
        let earlier = is_lead.then(|| describe(&baseline, "the baseline")).flatten();
        describe(&good, "the others").into_iter().chain(earlier).collect()
    }
}

/// Describes the callee, or the call if it has no server span.
fn to_documents(calls: &[&Call<'_, '_>]) -> Vec<Document> {
    let sample = calls.iter().step_by(calls.len().div_ceil(MAX_DOCUMENTS).max(1));
    let to_document = |span: &Span<'_>| {
        let fields = span.list_attributes().map(|(key, value)| (key.to_owned(), value.to_owned()));
        Document::new(fields.collect())
    };
    sample.filter_map(|call| call.server.or(call.client)).map(to_document).collect()
}

fn find_mean(values: &[f64]) -> Option<f64> {
    (!values.is_empty()).then(|| values.iter().sum::<f64>() / values.len() as f64)
}
