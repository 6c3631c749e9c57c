//! A row: its rules and series, what people do, and what Inquest must report at which time.

use super::expect::Expect;
use super::prometheus::Notification;
use super::series::{Exporter, Sample, Scrape};
use super::time::{DAY, HOUR, MINUTE, ORIGIN};
use serde::Serialize;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The rules begin once a range of ten minutes is full, and run between the scrapes.
const RULE_DELAY_SECS: i64 = 608;
/// The series outlast the last step by this much, so that their end resolves no alert before it.
const SPARE_SECS: i64 = 15 * MINUTE;

type Pairs = BTreeMap<String, String>;

/// An alert rule, in the form of `tests/support/rule-store.mjs`.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Rule {
    pub name: &'static str,
    pub expr: String,
    /// The rule's `for`.
    pub hold_secs: i64,
    /// The rule's `keep_firing_for`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep_secs: Option<i64>,
    /// The interval of its group, if that is not the interval of the scrapes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub interval_secs: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub evaluator: Option<Evaluator>,
    pub labels: Pairs,
    /// The recording rules that the expression reads, by name.
    pub records: Pairs,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub summary: Option<&'static str>,
}

/// What evaluates a rule, if that is not a healthy Prometheus.
#[derive(Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Evaluator {
    /// The source has neither the rule nor its `ALERTS`, as with a rule that Grafana manages.
    External,
    /// `ALERTS` gets no staleness marker, so its last sample stays visible for five minutes.
    Restarting,
}

impl Rule {
    pub fn new(expr: &str) -> Self {
        Self { name: "Broken", expr: expr.to_owned(), hold_secs: MINUTE, ..Self::default() }
    }
}

#[derive(Clone)]
pub(super) enum Step {
    Notify(Value),
    Act { is_timed: bool },
    Confirm,
    RetractConfirmation,
    Restart,
    Connect { is_reachable: bool },
    Look { measures: bool, expected: Vec<Expect> },
}

/// Which alerts reach Inquest. Its times are Unix seconds.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
struct Paging {
    labels: Pairs,
    period: Option<[i64; 2]>,
    fired_elsewhere: Option<i64>,
}

pub struct Case {
    rules: Vec<Rule>,
    exporters: Vec<Exporter>,
    first_scrape: i64,
    scrape_secs: i64,
    marks_stale: bool,
    paging: Paging,
    openings: Vec<i64>,
    steps: Vec<(i64, Step)>,
}

impl Case {
    pub fn new(expr: &str) -> Self {
        Self::of_rules([Rule::new(expr)])
    }

    pub fn of_rules(rules: impl Into<Vec<Rule>>) -> Self {
        Self {
            rules: rules.into(),
            exporters: Vec::new(),
            first_scrape: -4 * HOUR,
            scrape_secs: 15,
            marks_stale: true,
            paging: Paging::default(),
            openings: Vec::new(),
            steps: Vec::new(),
        }
    }

    pub fn with(mut self, exporter: impl Into<Exporter>) -> Self {
        self.exporters.push(exporter.into());
        self
    }

    /// The rules are evaluated at the same interval.
    pub fn scraped_from(self, first_scrape: i64, scrape_secs: i64) -> Self {
        Self { first_scrape, scrape_secs, ..self }
    }

    /// A series that ends then keeps its last value for five minutes, as imported data does.
    pub fn without_staleness_markers(self) -> Self {
        Self { marks_stale: false, ..self }
    }

    /// Sends only the alerts with this label.
    pub fn paged_for(mut self, label: &str, value: &str) -> Self {
        self.paging.labels.insert(label.to_owned(), value.to_owned());
        self
    }

    /// Sends only the notifications of this period.
    pub fn paged_between(mut self, start: i64, end: i64) -> Self {
        self.paging.period = Some([ORIGIN + start, ORIGIN + end]);
        self
    }

    /// The source has neither the rule nor `ALERTS`. One alert fires, and its end is never sent.
    pub fn fired_elsewhere(mut self, at: i64) -> Self {
        self.paging.fired_elsewhere = Some(ORIGIN + at);
        self
    }

    /// Inquest learns only at this time of the alerts and actions before it. The row is played once
    /// for each such opening.
    pub fn opened_at(mut self, at: i64) -> Self {
        self.openings.push(at);
        self
    }

    pub fn act(self, at: i64) -> Self {
        self.add_step(at, Step::Act { is_timed: true })
    }

    /// Records an action without saying when it was done.
    pub fn act_untimed(self, at: i64) -> Self {
        self.add_step(at, Step::Act { is_timed: false })
    }

    /// A person says on the timeline that the incident has recovered.
    pub fn confirm_recovery(self, at: i64) -> Self {
        self.add_step(at, Step::Confirm)
    }

    pub fn retract_confirmation(self, at: i64) -> Self {
        self.add_step(at, Step::RetractConfirmation)
    }

    /// Every request to the source fails in this period. The source goes on storing its series.
    pub fn cut_off_source(self, start: i64, end: i64) -> Self {
        self.add_step(start, Step::Connect { is_reachable: false })
            .add_step(end, Step::Connect { is_reachable: true })
    }

    pub fn restart_inquest(self, at: i64) -> Self {
        self.add_step(at, Step::Restart)
    }

    /// Reads the alert, measures every action, and checks the result.
    pub fn measure(self, at: i64, expected: impl Into<Vec<Expect>>) -> Self {
        self.add_step(at, Step::Look { measures: true, expected: expected.into() })
    }

    /// Reads the alert, and checks it together with the verdicts that are on record.
    pub fn read(self, at: i64, expected: impl Into<Vec<Expect>>) -> Self {
        self.add_step(at, Step::Look { measures: false, expected: expected.into() })
    }

    /// Measures after an hour. The answer must be the same after 25 hours and after eight days.
    pub fn at_every_age(self, expected: impl Into<Vec<Expect>>) -> Self {
        let expected = expected.into();
        self.measure(HOUR, expected.clone()).read_for_days(expected)
    }

    /// Reads after 25 hours and after eight days, which are beyond the usual limits of age.
    pub fn read_for_days(self, expected: impl Into<Vec<Expect>>) -> Self {
        let expected = expected.into();
        self.read(25 * HOUR, expected.clone()).read(8 * DAY, expected)
    }

    fn add_step(mut self, at: i64, step: Step) -> Self {
        self.steps.push((at, step));
        self
    }

    fn find_last_look(&self) -> i64 {
        let looks = self.steps.iter().filter(|(_, step)| matches!(step, Step::Look { .. }));
        looks.map(|(at, _)| *at).max().expect("a row needs `measure` or `read`")
    }

    pub(super) fn list_openings(&self, notifications: &[Notification]) -> Vec<i64> {
        if self.openings.is_empty() {
            return notifications
                .iter()
                .map(|sent| sent.at - ORIGIN)
                .min()
                .into_iter()
                .collect::<Vec<_>>();
        }
        self.openings.clone()
    }

    /// The steps in order, without the looks that only an earlier opening can take.
    pub(super) fn list_steps(
        &self,
        notifications: &[Notification],
        opening: i64,
    ) -> Vec<(i64, Step)> {
        let end = self.find_last_look();
        let first_opening = self.list_openings(notifications).into_iter().min().unwrap();
        let notify = |sent: &Notification| (sent.at - ORIGIN, Step::Notify(sent.body.clone()));
        let mut steps: Vec<_> =
            notifications.iter().map(notify).chain(self.steps.clone()).collect();
        steps.retain(|(at, step)| match step {
            Step::Look { .. } => {
                assert!(first_opening <= *at, "the incident opens only at {first_opening} s");
                opening <= *at
            }
            _ => *at <= end,
        });
        steps.sort_by_key(|(at, _)| *at);
        steps
    }

    /// The body in which Prometheus lists the row's recording rules.
    pub(super) fn list_recording_rules(&self) -> Value {
        let records = self.rules.iter().flat_map(|rule| &rule.records);
        let describe = |(name, query)| json!({ "type": "recording", "name": name, "query": query });
        let rules: Vec<_> = records.map(describe).collect();
        json!({ "status": "success", "data": { "groups": [{ "rules": rules }] } })
    }

    /// The input of `tests/support/serve-case.mjs`.
    pub(super) fn write_input(&mut self) -> Value {
        let end = self.find_last_look() + SPARE_SECS;
        json!({
            "rules": self.rules,
            "paging": self.paging,
            "series": self.scrape_until(end),
            "evaluations": {
                "start": ORIGIN + self.first_scrape + RULE_DELAY_SECS,
                "end": ORIGIN + end,
                "step": self.scrape_secs,
            },
        })
    }

    /// The Unix times and values of each series. A sample without a value marks its series as stale.
    fn scrape_until(&mut self, end: i64) -> BTreeMap<String, Vec<(i64, Option<f64>)>> {
        let mut series = BTreeMap::<_, Vec<_>>::new();
        for at in (self.first_scrape..=end).step_by(self.scrape_secs.try_into().unwrap()) {
            let scrape = Scrape { at, interval_secs: self.scrape_secs as f64 };
            let samples = self.exporters.iter_mut().flat_map(|exporter| exporter(scrape));
            for Sample { selector, value } in samples {
                // The last digits of a function such as `sin` differ between systems.
                let rounded = (value * 1e6).round() / 1e6;
                series.entry(selector).or_default().push((ORIGIN + at, Some(rounded)));
            }
            for samples in series.values_mut().filter(|_| self.marks_stale) {
                if samples
                    .last()
                    .is_some_and(|(last, value)| *last < ORIGIN + at && value.is_some())
                {
                    samples.push((ORIGIN + at, None));
                }
            }
        }
        series
    }
}
