//! What scans measured about a service.

use super::{MetricShift, cite};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use serde::{Deserialize, Serialize};

/// The score at which a signal stands out: three times the worst level of its baseline.
pub const STANDS_OUT: f64 = 1.584;

/// One measurement of a service, over all of its instances.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Signal {
    pub service: String,
    /// Set if it measures the calls to this other service.
    pub callee: Option<String>,
    pub kind: SignalKind,
    /// Whether it covers all operations of the service, or all of its calls to the callee.
    pub is_total: bool,
    /// Its score is in doublings beyond the baseline's worst level.
    pub shift: MetricShift,
    /// The scan that measured it, and the row of its table, counted from 1.
    pub evidence: Option<EvidenceId>,
    pub row: Option<usize>,
    /// The page that shows it, relative to the incident. Empty if `shift` has a query.
    pub link: String,
    /// The measurement as a sentence without a full stop, such as `Calls to db take 4 s, up from
    /// 21 ms`. Its figures are those of `shift`.
    #[serde(default)]
    pub text: String,
    /// The family of the catalog that describes its metric, such as `Micrometer`; may be empty.
    #[serde(default)]
    pub family: String,
    /// Whether its meaning was guessed, because the catalog does not have its metric.
    #[serde(default)]
    pub is_guess: bool,
    /// Whether a probe measured it from outside, as the blackbox exporter does.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_probe: bool,
    /// Set if it measures only this instance, which differs from its peers. With a callee, it is an
    /// instance of the callee.
    #[serde(default)]
    pub instance: Option<String>,
    /// The same measurement of the other instances.
    #[serde(default)]
    pub peers: Option<MetricShift>,
    /// Set if it measures messages instead of requests.
    #[serde(default)]
    pub messages: Option<Messages>,
    /// Whether its values are shares from 0 to 1, such as of calls or of a limit.
    #[serde(default)]
    pub is_share: bool,
    /// If it moved, the time from which it has been back at its usual level.
    #[serde(default)]
    pub ended: Option<Micros>,
    /// The window of its scan, which decides whether its times need a date. It is not stored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scanned: Option<Window>,
    /// Whether the peers of its instance moved as well, if only for a while, as in a rollout.
    #[serde(default)]
    pub have_peers_moved: bool,
    /// Whether it moved after the baseline but well before the window, and has been flat since. It then
    /// has no score.
    #[serde(default)]
    pub is_left_over: bool,
    /// Set if it counts an operation or command that the baseline lacks, such as `rpush`. The shift
    /// says when that began.
    #[serde(default)]
    pub new_operation: Option<String>,
    /// What sets it apart from other measurements with its title, such as a route or a pool's name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub qualifiers: Vec<String>,
    /// What follows its figures, such as ` of the limit`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub suffix: String,
}

/// What a service does with messages. The topic is empty if it is unknown, or if there are several.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Messages {
    Consumed { topic: String },
    Published { topic: String },
}

impl Signal {
    pub fn new(service: &str, kind: SignalKind, shift: MetricShift) -> Self {
        Self {
            service: service.to_owned(),
            callee: None,
            kind,
            is_total: false,
            shift,
            evidence: None,
            row: None,
            link: String::new(),
            text: String::new(),
            family: String::new(),
            is_guess: false,
            is_probe: false,
            instance: None,
            peers: None,
            messages: None,
            is_share: false,
            ended: None,
            scanned: None,
            have_peers_moved: false,
            is_left_over: false,
            new_operation: None,
            qualifiers: Vec::new(),
            suffix: String::new(),
        }
    }

    /// Its sentence, which also says until when it held if it has ended.
    pub fn describe(&self) -> String {
        self.add_end(&self.text)
    }

    /// Appends its end, if any, to a statement about it.
    pub fn add_end(&self, statement: &str) -> String {
        match self.ended {
            Some(at) => format!("{statement}, until {}", self.format_time(at)),
            None => statement.to_owned(),
        }
    }

    /// Formats one of its times, with the date unless that is the day of the scan.
    pub fn format_time(&self, at: Micros) -> String {
        self.scanned.map_or_else(|| self.shift.format_time(at), |window| window.format_time(at))
    }

    /// Whether it is the share of a service's requests that one instance gets.
    pub fn is_share_of_traffic(&self) -> bool {
        self.kind == SignalKind::Traffic && self.is_share && self.instance.is_some()
    }

    /// Such as `E-4:17`.
    pub fn cite(&self) -> Option<String> {
        cite(self.evidence, self.row)
    }

    /// Its score, or zero if its kind cannot make a service stand out.
    pub fn weigh(&self) -> f64 {
        if self.kind.can_lead() { self.shift.score } else { 0.0 }
    }

    pub fn stands_out(&self) -> bool {
        self.weigh() >= STANDS_OUT
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SignalKind {
    Errors,
    Latency,
    /// The duration of a request without its calls.
    OwnTime,
    /// The duration that callers saw, minus the one that the service measured.
    Waiting,
    /// Instances that are not ready, or cannot be scraped.
    Down,
    Restarts,
    Cpu,
    Memory,
    Traffic,
    /// Any other level that rose, such as the length of a queue.
    Gauge,
    /// Describes a service but never makes it stand out, such as a counter of work done.
    Other,
    /// The messages that wait for a consumer.
    Lag,
    /// How much of a limit is in use, such as of a heap or a pool, or the work that waits for it.
    Saturation,
    /// Steady work that fell to nothing or nearly so, such as calls, inserts or a consumer's offsets.
    Stopped,
    /// A percentile gauge that rose. One slow request can move it, so it only helps to order services.
    Percentile,
}

impl SignalKind {
    /// What describes the requests of a service, in the order of [`super::Service::overall`].
    pub const OVERALL: [Self; 3] = [Self::Traffic, Self::Errors, Self::Latency];

    /// Whether a rise is trouble in itself.
    pub fn is_symptom(self) -> bool {
        !matches!(self, Self::Traffic | Self::Gauge | Self::Other | Self::Percentile)
    }

    /// Whether it can make a service stand out.
    pub fn can_lead(self) -> bool {
        !matches!(self, Self::Other | Self::Percentile)
    }
}
