//! "What changed" by service: the rows that are made from what scans measured.

use super::{
    ChangesView, Event, InterpretationSummary, OrderOfEvents, ScanStatus, Signal, SignalKind,
    Target, Windows,
};
use evidence::display::format_count;
use evidence::time::Micros;
use ledger::id::{EvidenceId, StreamKey};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

const MAX_NAMED_SERVICES: usize = 3;
/// A healthy service rarely fails this share of its requests for minutes.
const HIGH_ERROR_SHARE: f64 = 0.05;

/// The details of the analysis have these fields beside those of [`super::ChangesView`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ServicesView {
    /// In the order in which to check them.
    pub services: Vec<Service>,
    pub calls: Vec<Call>,
    /// The changes that are in no service's row, the most relevant first.
    pub events: Vec<Event>,
    /// What other sources than metrics and logs have contributed.
    pub comparisons: Vec<Comparison>,
    /// How each finished scan of metrics read its source.
    pub interpretations: Vec<InterpretationSummary>,
    pub order: OrderOfEvents,
    /// By source, a sentence that says what its scan could not read.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub gaps: BTreeMap<String, String>,
}

impl ServicesView {
    /// The first service that stands out and whose key `is_shown`.
    pub fn find_first_lead(&self, is_shown: &dyn Fn(&str) -> bool) -> Option<&Service> {
        self.list_leads().find(|service| is_shown(&service.key))
    }

    fn list_leads(&self) -> impl Iterator<Item = &Service> {
        self.services.iter().filter(|service| service.state == ServiceState::StandsOut)
    }

    /// The headline during a first look, which must not yet say that nothing stands out.
    pub fn summarize_so_far(&self, leads: &ChangesView, is_shown: &dyn Fn(&str) -> bool) -> String {
        if self.find_first_lead(is_shown).is_some() {
            return self.summarize(leads, is_shown);
        }
        self.order.summarize_analyses(is_shown).unwrap_or_else(|| {
            "The first look is still running, so the leads are incomplete.".to_owned()
        })
    }

    /// The headline for the leads whose key `is_shown`.
    pub fn summarize(&self, leads: &ChangesView, is_shown: &dyn Fn(&str) -> bool) -> String {
        let mut statuses: Vec<&ScanStatus> = leads.scans.iter().map(|scan| &scan.status).collect();
        statuses.extend(self.comparisons.iter().map(|comparison| &comparison.status));
        if statuses.iter().any(|status| matches!(status, ScanStatus::Running { .. })) {
            return "A scan is still running, so the leads are incomplete.".to_owned();
        }
        if let Some(summary) = self.order.summarize_analyses(is_shown) {
            return summary;
        }
        match self.find_first_lead(is_shown) {
            Some(first) if first.headline.is_empty() => self.name_leads(is_shown),
            Some(first) => first.headline.clone(),
            None if self.list_leads().next().is_some() => {
                "The services that stand out are dismissed.".to_owned()
            }
            None => match describe_single_leads(leads, is_shown) {
                Some(description) => description.to_owned(),
                None => self.summarize_without_lead(leads, &statuses, is_shown),
            },
        }
    }

    fn summarize_without_lead(
        &self,
        leads: &ChangesView,
        statuses: &[&ScanStatus],
        is_shown: &dyn Fn(&str) -> bool,
    ) -> String {
        let complete = statuses.iter().filter(|status| ***status == ScanStatus::Complete).count();
        let has_skipped = leads.scans.iter().any(|scan| !scan.skipped.is_empty());
        let is_of_metrics = self.comparisons.is_empty()
            && leads.scans.iter().all(|scan| scan.kind == super::ScanKind::Metrics);
        let has_metrics = leads.scans.iter().any(|scan| scan.kind == super::ScanKind::Metrics);
        // Beside a list of changes, "Nothing" would seem to clear those too.
        let subject = match (self.order.changed.is_empty(), has_metrics) {
            (true, _) => "Nothing",
            (false, true) => "No metric",
            (false, false) => "No service",
        };
        let mut summary = if complete == statuses.len() && !has_skipped {
            format!("{subject} stands out from the baseline.")
        } else if complete == 0 {
            return "No scan has a complete result.".to_owned();
        } else if self.services.is_empty() && is_of_metrics {
            return "The scans found no service to compare.".to_owned();
        } else {
            format!("{subject} stands out from the baseline, but not everything could be compared.")
        };
        summary.extend(self.warn_of_high_errors(leads, is_shown));
        summary
    }

    /// A sentence about the highest error rate, if that rate is high. When the onset is set too
    /// late, a failing service does not differ from its baseline and would go unnoticed. The
    /// sentence doubts the baseline only if the rate was high there too.
    fn warn_of_high_errors(
        &self,
        leads: &ChangesView,
        is_shown: &dyn Fn(&str) -> bool,
    ) -> Option<String> {
        let shown = self.services.iter().filter(|service| is_shown(&service.key));
        let ErrorRate { service, text, shift, .. } = shown
            .flat_map(Service::list_error_rates)
            .filter(|rate| rate.share >= HIGH_ERROR_SHARE)
            .max_by(|one, other| one.share.total_cmp(&other.share))?;
        let is_in_baseline = |at: Micros| {
            let mut baselines = leads.scans.iter().map(|scan| scan.windows.baseline);
            baselines.any(|baseline| (baseline.start..=baseline.end).contains(&at))
        };
        let earlier = shift.points.iter().filter(|(at, _)| is_in_baseline(*at));
        let mut shares = earlier.map(|(_, share)| *share).chain(shift.before);
        let subject = if shares.any(|share| share >= HIGH_ERROR_SHARE) {
            "The baseline may include the incident: the"
        } else {
            "The"
        };
        Some(format!(" {subject} error rate of {service} reached {text}."))
    }

    /// For stored rows without a headline.
    fn name_leads(&self, is_shown: &dyn Fn(&str) -> bool) -> String {
        let shown = self.list_leads().filter(|service| is_shown(&service.key));
        let mut names: Vec<String> = shown.map(|service| service.name.clone()).collect();
        if names.len() > MAX_NAMED_SERVICES + 1 {
            let others = names.split_off(MAX_NAMED_SERVICES);
            names.push(format_count(others.len(), "other service"));
        }
        let last = names.pop().unwrap_or_default();
        if names.is_empty() {
            format!("{last} stands out.")
        } else {
            format!("{} and {last} stand out.", names.join(", "))
        }
    }
}

/// Describes the leads that belong to no service that stands out.
fn describe_single_leads(
    leads: &ChangesView,
    is_shown: &dyn Fn(&str) -> bool,
) -> Option<&'static str> {
    let has_series = leads.metrics.iter().any(|lead| is_shown(&lead.shift.key));
    let has_logs = leads.patterns.iter().any(|lead| is_shown(&lead.key))
        || leads.fields.iter().any(|lead| is_shown(&lead.key));
    match (has_series, has_logs) {
        (true, true) => Some("Single series and the logs differ from the baseline."),
        (true, false) => Some("Single series differ from the baseline."),
        (false, true) => Some("The logs differ from the baseline."),
        (false, false) => None,
    }
}

/// A scan of a source that has neither metrics nor logs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Comparison {
    pub evidence: EvidenceId,
    pub stream: StreamKey,
    pub source: String,
    pub windows: Windows,
    pub status: ScanStatus,
    /// What was checked, in a sentence or two.
    pub coverage: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Service {
    /// Identifies the row across scans.
    pub key: String,
    pub name: String,
    pub state: ServiceState,
    pub score: f64,
    /// Its traffic, errors and latency. A signal of another service is what that caller saw.
    pub overall: [Option<Signal>; 3],
    /// The signals that moved. The signals behind `sentences` come first, and then the strongest.
    pub signals: Vec<Signal>,
    /// In the order of time. Empty for an unchanged service.
    pub events: Vec<Event>,
    /// The keys of its new or grown errors and warnings, and of the steady lines that stopped.
    pub patterns: Vec<String>,
    /// A few words beside its name, such as `1 of 2 instances differs` or `Waits on db`.
    pub remark: String,
    /// The summary of all scans, if this is the first row that is shown.
    pub headline: String,
    /// The line beneath that headline; may be empty.
    pub second_line: String,
    /// At most three, in the order in which to read them.
    pub sentences: Vec<Sentence>,
    pub instances: Vec<Instance>,
}

struct ErrorRate<'a> {
    service: &'a str,
    share: f64,
    text: &'a str,
    shift: &'a super::MetricShift,
}

impl Service {
    /// The service's error rates in the baseline and in the incident window.
    fn list_error_rates(&self) -> impl Iterator<Item = ErrorRate<'_>> {
        (self.overall.iter().flatten())
            .filter(|signal| signal.kind == SignalKind::Errors && signal.is_share)
            .flat_map(|Signal { shift, .. }| {
                [(shift, shift.before, &shift.before_text), (shift, shift.after, &shift.after_text)]
            })
            .filter_map(|(shift, share, text)| {
                Some(ErrorRate { service: &self.name, share: share?, text, shift })
            })
    }
}

/// One fact in the row of a service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Sentence {
    /// Without a full stop.
    pub text: String,
    /// The part of the text to emphasize, such as its figure; may be empty.
    pub emphasis: String,
    /// Such as `35 lines`; may be empty.
    pub detail: String,
    pub is_guess: bool,
    /// Whether it quotes the log line or the commit of a change.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub quotes_change: bool,
    /// The key of its signal or log pattern. Empty for an event.
    pub key: String,
    /// What a finding would cite, such as `E-4:17`.
    pub citation: Option<String>,
    /// Set only in the leads of a first look, which are shown without their scans.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub target: Option<Target>,
}

/// A host or pod that runs a service during the incident window.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Instance {
    pub service: String,
    /// Its short name, such as `mail-02`.
    pub name: String,
    /// The host names and addresses that it is known by, without ports.
    pub addresses: Vec<String>,
    /// The nodes on which it ran, if it is a pod.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub nodes: Vec<String>,
    /// Empty if it is unknown.
    pub version: String,
    /// When that version was first seen on it, if a scan saw it change.
    pub deployed: Option<Micros>,
    /// Whether it moved and its peers did not.
    pub differs: bool,
    /// The labels that identify its Kafka cluster, if it is a broker, a controller or their exporter.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<BTreeMap<String, String>>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ServiceState {
    StandsOut,
    /// It moved too little to stand out, and is listed because something else does.
    Moved,
    /// It had a deploy or another change near the onset.
    Changed,
    #[default]
    Unchanged,
    /// One of the three that came nearest, when nothing stands out. It is not a lead.
    WithinNoise,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Call {
    pub caller: String,
    pub callee: String,
    /// Which of its traffic, errors and latency stand out.
    pub changed: Vec<SignalKind>,
}
