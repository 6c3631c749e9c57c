//! Makes signals of what the requests of a service show about its instances: that one gets most of
//! them, or that all were down.

use super::describe::ABSENT;
use super::wording::{compare, format_figure};
use crate::changes::find::key::to_key;
use crate::changes::interpret::track::Track;
use crate::changes::measure::balance::{are_peers_idle, find_imbalance};
use crate::changes::measure::describer::Describer;
use crate::changes::measure::figures::{Answer, STORED_DIGITS, Statistic, round_to_digits};
use crate::changes::measure::outage::{OUTAGE_SCORE, Outage, find_outage};
use crate::changes::measure::query::{Part, write_query, write_resets};
use evidence::time::Micros;
use service_types::changes::{MetricShift, Signal, SignalKind};

impl Describer<'_> {
    /// Empty unless the track counts all requests that a service gets.
    pub(super) fn describe_instances(&self, total: &Track<'_>) -> Vec<Signal> {
        let key = &total.key;
        let is_own = key.callee.is_none() && key.messages.is_none();
        if !(key.is_total && key.kind == SignalKind::Traffic && is_own) {
            return Vec::new();
        }
        self.describe_imbalance(total).into_iter().chain(self.describe_outage(total)).collect()
    }

    /// Whether the peers of the signal's instance got next to no requests since it moved.
    pub(super) fn has_idle_peers(&self, signal: &Signal) -> bool {
        let Some(instance) = &signal.instance else { return false };
        let since = signal.shift.began.map_or(self.grid.start, Micros::secs).max(self.grid.start);
        self.tracks.iter().any(|total| {
            let key = &total.key;
            key.is_total
                && key.kind == SignalKind::Traffic
                && key.service == signal.service
                && key.callee == signal.callee
                && key.messages == signal.messages
                && are_peers_idle(total, instance, since, self.grid)
        })
    }

    fn describe_imbalance(&self, total: &Track<'_>) -> Option<Signal> {
        let imbalance = find_imbalance(total, self.grid)?;
        let instance = imbalance.instance;
        let own = write_query(self, &Part::by_instance(total, |name| name == instance));
        let query = format!("{own} / {}", write_query(self, &Part::whole(total)));
        let mut shift = self.read_shift(total, query, &imbalance.estimate, "ratio")?;
        "Share of requests".clone_into(&mut shift.title);
        shift.scope = format!("{}, on {instance}", total.key.service);
        shift.began = imbalance.began.map(Micros::from_secs);
        shift.score = round_to_digits(imbalance.score, STORED_DIGITS);
        let text =
            format!("{instance} gets {} of the requests{}", shift.after_text, compare(&shift));
        let mut signal = to_signal(total, SignalKind::Traffic, shift);
        signal.text = text;
        signal.instance = Some(instance.to_owned());
        signal.is_share = true;
        Some(signal)
    }

    fn describe_outage(&self, total: &Track<'_>) -> Option<Signal> {
        let Outage { stopped, restarted, instances, resets } =
            find_outage(total, self.tracks, self.grid)?;
        let secs = restarted - stopped + self.grid.figure_secs();
        let query = write_resets(self, &Part::whole(total), secs);
        let estimate = Answer {
            baseline: vec![(self.grid.baseline.end, 0.0)],
            recent: vec![(restarted, resets as f64)],
        };
        let mut shift = self.read_shift(total, query, &estimate, "")?;
        "Counters that restarted".clone_into(&mut shift.title);
        shift.scope.clone_from(&total.key.service);
        shift.began = Some(Micros::from_secs(stopped));
        shift.score = OUTAGE_SCORE;
        // Its chart would show the range of the query, and not how long the outage lasted.
        shift.points.clear();
        let mut signal = to_signal(total, SignalKind::Down, shift);
        let who = match instances {
            1 => "its only instance".to_owned(),
            count => format!("all {count} instances"),
        };
        let [from, to] =
            [stopped, restarted].map(|at| self.grid.to_window().format_time(Micros::from_secs(at)));
        signal.text = format!("The series of {who} stopped after {from}, and restarted by {to}");
        signal.is_total = true;
        Some(signal)
    }

    /// `None` unless the answer to the query confirms a rise.
    fn read_shift(
        &self,
        total: &Track<'_>,
        query: String,
        estimate: &Answer,
        unit: &str,
    ) -> Option<MetricShift> {
        let answer = self.answers.get(&query).unwrap_or(estimate);
        let figures = answer.read(Statistic::Highest, self.grid, total.service_end);
        let before = figures.before.map(|figure| figure.value);
        let after = figures.after?.value;
        (after > before.unwrap_or(0.0)).then(|| MetricShift {
            name: total.find_source_name().to_owned(),
            series: total.members.len(),
            before,
            after: Some(after),
            before_text: before.map_or(ABSENT.to_owned(), |value| format_figure(value, unit)),
            after_text: format_figure(after, unit),
            query,
            points: figures.points,
            ..MetricShift::default()
        })
    }
}

fn to_signal(total: &Track<'_>, kind: SignalKind, mut shift: MetricShift) -> Signal {
    shift.key = to_key(&format!("metric {} {} {}", total.key.metric, shift.scope, shift.title));
    let mut signal = Signal::new(&total.key.service, kind, shift);
    signal.family.clone_from(&total.entry.family);
    signal.is_guess = total.entry.is_guess;
    signal
}
