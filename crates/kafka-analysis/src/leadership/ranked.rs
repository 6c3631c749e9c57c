//! Joins leader counts with the signals that show stalls.

use super::is_close;
use evidence::time::Micros;
use evidence::values::number::Number;
use kafka::{
    Broker, Condition, Conditions, Distribution, KnownBrokers, Ranking, Signal, Unavailability,
};
use ledger::id::EvidenceId;
use std::sync::Arc;

/// A rank correlation below this is weak.
const WEAK_CORRELATION: f64 = 0.5;
/// Three brokers have the same order by chance one time in six, and five only one time in 120.
const MIN_TELLING_BROKERS: usize = 5;
/// The order of values that differ by less than this fraction is noise.
const MIN_SPREAD: f64 = 0.02;

/// A signal at one time.
pub(super) struct SignalSnapshot {
    pub id: EvidenceId,
    pub signal: Signal,
    pub at: Micros,
    pub values: Vec<(String, Number)>,
    pub conditions: Arc<Conditions>,
}

impl SignalSnapshot {
    fn value_of(&self, broker: &Broker, known: &KnownBrokers) -> Option<&Number> {
        self.values.iter().find(|(name, _)| broker.has_name(name, known)).map(|(_, value)| value)
    }
}

/// The brokers with their signals. They are sorted by partitions led only if the total is known.
pub(super) struct RankedBrokers {
    pub signal: Signal,
    pub id: EvidenceId,
    pub at: Micros,
    pub rows: Vec<RankedRow>,
    /// `None` if the total is unknown or the signal is from another time.
    pub ranking: Option<Ranking>,
    pub sentence: String,
    /// The evidence of the second signal.
    pub secondary: Option<EvidenceId>,
}

impl RankedBrokers {
    /// `secondary` contributes only to the brokers' conditions.
    pub fn new(
        distribution: &Distribution,
        known: &KnownBrokers,
        at: Micros,
        primary: SignalSnapshot,
        secondary: Option<SignalSnapshot>,
    ) -> Self {
        let mut ranking = distribution
            .totals()
            .filter(|_| is_close(primary.at, at))
            .map(|totals| totals.rank(&primary.signal, &primary.values, known));
        let sentence = match &mut ranking {
            Some(ranking) if ranking.spearman.is_some() && is_flat(ranking) => {
                (ranking.spearman, ranking.same_order) = (None, false);
                format!(
                    "The brokers have nearly the same {}, so they are not ranked by it.",
                    primary.signal.label()
                )
            }
            Some(ranking) => ranking.sentence(&primary.signal),
            None if is_close(primary.at, at) => "The brokers are not ranked.".to_owned(),
            None => format!(
                "{} is from another time, {} UTC, so the brokers are not ranked by it.",
                primary.id,
                primary.at.short()
            ),
        };
        let signals = || std::iter::once(&primary).chain(&secondary);
        let row = |broker: &Broker| {
            let current = signals().filter(|one| is_close(one.at, at));
            let worst = current.filter_map(|one| one.conditions.get(broker, one.at, known)).max();
            let values = signals().filter_map(|one| {
                Some(format!("{} {}", round(one.value_of(broker, known)?), one.signal.label()))
            });
            RankedRow {
                broker: broker.clone(),
                value: primary
                    .value_of(broker, known)
                    .map(Number::value)
                    .filter(|value| value.is_finite()),
                condition: worst,
                measured: values
                    .chain(broker.out.map(|out| out.label().to_owned()))
                    .collect::<Vec<_>>()
                    .join("; "),
            }
        };
        let rows = match distribution.totals() {
            Some(totals) => totals.by_load().into_iter().map(|(broker, _)| row(broker)).collect(),
            None => distribution.counts().brokers.iter().map(row).collect(),
        };
        Self {
            id: primary.id,
            at: primary.at,
            rows,
            ranking,
            sentence,
            secondary: secondary.map(|secondary| secondary.id),
            signal: primary.signal,
        }
    }

    /// The first row with the most serious stall.
    pub(crate) fn worst_stall(&self) -> Option<&RankedRow> {
        self.rows
            .iter()
            .rev()
            .filter(|row| row.condition.and_then(Condition::stall).is_some())
            .max_by_key(|row| row.condition)
    }

    /// Whether the order of the brokers is worth a finding.
    pub(crate) fn has_telling_order(&self) -> bool {
        self.ranking.as_ref().is_some_and(|ranking| {
            ranking.spearman.is_some() && ranking.rows.len() >= MIN_TELLING_BROKERS
        })
    }

    /// It always has the date, because it also heads a downloaded chart.
    pub fn title(&self, at: Micros) -> String {
        let most_led = self.rows.first().and_then(|row| row.condition);
        let finding = match self.ranking.as_ref().zip(self.worst_stall()) {
            Some((ranking, _)) if ranking.same_order => {
                "The more a broker leads, the more it stalls"
            }
            Some((ranking, worst))
                if ranking.spearman.is_some_and(|rho| rho < WEAK_CORRELATION)
                    && most_led.is_some()
                    && worst.condition > most_led =>
            {
                "Who leads most does not stall most"
            }
            _ => "Leaders and stalls per broker",
        };
        format!("{finding} at {}", at.short())
    }
}

pub(super) struct RankedRow {
    pub broker: Broker,
    pub value: Option<f64>,
    pub condition: Option<Condition>,
    /// The values of all signals, as text.
    pub measured: String,
}

impl RankedRow {
    /// The name with the state, under which a stored figure may hide the broker.
    pub fn label(&self) -> String {
        let state = self
            .condition
            .filter(|condition| *condition >= Condition::Starting)
            .map(Condition::label);
        [Some(self.broker.short_name().as_str()), state, self.broker.out.map(Unavailability::label)]
            .into_iter()
            .flatten()
            .collect::<Vec<_>>()
            .join(", ")
    }
}

fn is_flat(ranking: &Ranking) -> bool {
    let values = || ranking.rows.iter().map(|row| row.value.value());
    let (min, max) = (values().fold(f64::MAX, f64::min), values().fold(f64::MIN, f64::max));
    max - min < MIN_SPREAD * max.abs()
}

fn round(value: &Number) -> String {
    let number = value.value();
    if number.fract() == 0.0 { value.text().to_owned() } else { format!("{number:.2}") }
}
