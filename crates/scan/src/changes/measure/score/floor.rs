//! The difference below which a change means nothing.
//!
//! Most floors follow from the unit. A gauge of CPU or of anything else may have no known unit. If
//! many services report it, its floor is a quarter of the busiest one's usual level.
//!
//! For example, ten services report `cpu_usage`, and the busiest is usually at 80. The floor is 20, so
//! an idle service that goes from 1 to 10 has not moved, and one that goes to 80 has.

use crate::changes::fetch::labels::Labels;
use crate::changes::fetch::samples::Slots;
use crate::changes::interpret::catalog::{Unit, guess};
use crate::changes::interpret::member::Measure;
use crate::changes::interpret::track::{Key, Track};
use evidence::values::statistics::median;
use service_types::changes::SignalKind;
use std::collections::{BTreeMap, BTreeSet};

/// Nobody notices a request that is this much slower.
pub(super) const SECS: f64 = 0.01;
/// The floor for a share of errors: one failure among the 50 requests that a quiet route has in a
/// minute.
const SHARE: f64 = 0.02;
/// For a share that the source has computed, over more requests than a minute has.
const SHORTFALL: f64 = 0.005;
/// What an idle runtime uses when it compiles or collects garbage.
const CORES: f64 = 0.05;
/// A heap grows in steps of about this size.
const BYTES: f64 = 16_777_216.0;
/// Fewer events can be chance.
pub(super) const EVENTS_PER_MINUTE: f64 = 3.0;
/// Small enough that one instance that is down or restarts stands out.
const INSTANCES: f64 = 0.25;
/// A healthy consumer is a batch or so behind.
const MESSAGES: f64 = 20.0;
/// The floor for the used share of a limit, such as a pool's size.
const USAGE: f64 = 0.05;
/// A gauge that at least this many services report comes from their platform, and means the same in
/// each.
const MIN_SHARING_SERVICES: usize = 5;
/// A level without a unit must move by this share of a usual one.
pub(super) const SHARE_OF_USUAL: f64 = 0.25;

/// `None` for a fraction of unknown size.
pub(super) fn find_floor(track: &Track<'_>) -> Option<f64> {
    let Key { measure, kind, .. } = track.key;
    let unit = find_unit(track);
    let is_whole = || track.values.sums.iter().all(|sum| sum.is_nan() || sum.fract() == 0.0);
    match (measure, unit.units_in_one_second()) {
        (Measure::Share, _) => Some(SHARE),
        (Measure::Shortfall(_), _) => Some(SHORTFALL),
        (Measure::Down, _) => Some(INSTANCES),
        (Measure::Usage, _) => Some(USAGE),
        (Measure::Total, None) => Some(MESSAGES),
        (Measure::Rate, _) if kind == SignalKind::Restarts => Some(INSTANCES / 60.0),
        _ if unit == Unit::Bytes => Some(BYTES),
        _ if unit == Unit::Cores => Some(CORES),
        (Measure::Rate, Some(per_second)) => Some(CORES * per_second),
        (Measure::Rate, None) => Some(EVENTS_PER_MINUTE / 60.0),
        // A gauge of whole seconds cannot show less than one.
        (Measure::Level, _) if unit == Unit::Seconds && is_whole() => Some(1.0),
        (_, Some(per_second)) => Some(SECS * per_second),
        (_, None) if is_whole() => Some(1.0),
        (_, None) => None,
    }
}

fn find_unit(Track { key, entry, .. }: &Track<'_>) -> Unit {
    let is_rate = key.measure == Measure::Rate;
    entry.find_unit(key.metric).unwrap_or_else(|| guess::guess_unit(key.metric, is_rate))
}

/// The tracks whose levels can be compared across services.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Gauge<'a> {
    metric: &'a str,
    /// `None` for CPU, which is the same thing under any labels.
    scope: Option<&'a Labels>,
}

impl<'a> Gauge<'a> {
    fn of(track: &'a Track<'a>) -> Option<Self> {
        let Key { metric, measure, kind, scope, .. } = &track.key;
        if *measure != Measure::Level || find_unit(track) != Unit::Count {
            return None;
        }
        match kind {
            SignalKind::Cpu => Some(Self { metric, scope: None }),
            SignalKind::Gauge => Some(Self { metric, scope: Some(scope) }),
            _ => None,
        }
    }
}

#[derive(Default)]
struct Usage<'a> {
    services: BTreeSet<&'a str>,
    busiest: f64,
}

/// The floors of gauges that have no known unit.
pub(super) struct SharedFloors<'a>(BTreeMap<Gauge<'a>, Usage<'a>>);

impl<'a> SharedFloors<'a> {
    pub fn measure(tracks: &'a [Track<'a>], slots: &Slots) -> Self {
        let mut gauges: BTreeMap<Gauge<'a>, Usage<'a>> = BTreeMap::new();
        for track in tracks {
            let Some(gauge) = Gauge::of(track) else { continue };
            let baseline = track.values.sums.iter().take(slots.baseline.end).copied();
            let mut levels: Vec<f64> = baseline.filter(|level| level.is_finite()).collect();
            let Some(usual) = median(&mut levels) else { continue };
            let usage = gauges.entry(gauge).or_default();
            usage.services.insert(&track.key.service);
            usage.busiest = usage.busiest.max(usual);
        }
        Self(gauges)
    }

    /// Zero unless enough services share the track's gauge.
    pub fn find(&self, track: &'a Track<'a>) -> f64 {
        match Gauge::of(track).and_then(|gauge| self.0.get(&gauge)) {
            Some(usage) if usage.services.len() >= MIN_SHARING_SERVICES => {
                SHARE_OF_USUAL * usage.busiest
            }
            _ => 0.0,
        }
    }
}
