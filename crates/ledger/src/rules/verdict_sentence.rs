//! Writes what followed an action as one plain sentence: what its metric did, and what the alerts did.
//!
//! For example: `The metric of PartitionsOffline fell from 1 to 0, the failure stopped at about 18:00:02, and
//! PartitionsOffline cleared at 18:00:10.`

use crate::model::state::{Action, State};
use crate::rules::assessment::{Assessment, ESTIMATE_ERROR_SECS, Judgement, format_near};
use crate::rules::episodes::{Doubt, Symptom};
use crate::rules::{Impact, ImpactTime};
use crate::text::{code_span, escape_markdown, one_line};
use evidence::display::{capitalize, end_sentence};
use evidence::secrets::mask;
use evidence::time::Micros;
use std::sync::Arc;

/// A longer name of a rule would hide the figures.
const MAX_NAME_CHARS: usize = 60;

/// The clauses of the sentence, as plain text. A screen leaves out those that it shows elsewhere.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VerdictSentence {
    movement: Option<Movement>,
    stop: Option<String>,
    rules: Vec<String>,
    relapse: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Movement {
    /// Such as `the metric of DiskFull`.
    subject: String,
    /// The metric's own name, such as `“Free space”`, which takes the place of the subject.
    name: Option<String>,
    /// The labels of the series. Empty if the metric has only one.
    series: String,
    /// Such as `fell from 51% to 0%`.
    change: String,
}

impl VerdictSentence {
    pub fn new(state: &State, assessment: &Assessment) -> Self {
        let done = assessment.window_before.end;
        let rule = assessment.rules.as_ref().and_then(|findings| findings.name.as_ref());
        let movement = Movement {
            subject: rule.map_or("the metric".to_owned(), |name| format!("the metric of {name}")),
            name: name_metric(state, assessment).filter(|_| !state.predates_editor()),
            series: mask(&assessment.series).into_owned(),
            change: describe_change(assessment),
        };
        let stop = assessment.recovered_at.map(|at| {
            if let Some(end) = find_other_end(state, assessment, at) {
                let time = format_near(end.at(), done);
                return format!("the impact ended at {}{time}", end.hedge());
            }
            // A stop just before the action has the action's time here, and its own time on the card.
            if at == done {
                return "the failure stopped at once".to_owned();
            }
            format!("the failure stopped at about {}", format_near(at, done))
        });
        let relapse = assessment
            .failed_again_at
            .map(|at| format!("the failure returned at about {}", format_near(at, done)));
        Self { movement: Some(movement), stop, rules: describe_rules(state, assessment), relapse }
    }

    #[must_use]
    pub fn without_values(self) -> Self {
        Self { movement: None, ..self }
    }

    #[must_use]
    pub fn without_rules(self) -> Self {
        Self { rules: Vec::new(), ..self }
    }

    /// For a place that has just named the metric.
    #[must_use]
    pub fn without_name(self) -> Self {
        Self { movement: self.movement.map(|movement| Movement { name: None, ..movement }), ..self }
    }

    /// Plain text. Empty if every clause was left out.
    pub fn to_text(&self) -> String {
        end_sentence(&capitalize(&self.to_clause()))
    }

    /// Plain text that can follow a colon, without a full stop.
    pub fn to_clause(&self) -> String {
        self.join(str::to_owned, str::to_owned)
    }

    /// The series is set as code, so that a label is not read as a citation.
    pub(crate) fn to_markup(&self) -> String {
        end_sentence(&capitalize(&self.join(escape_markdown, code_span)))
    }

    fn join(&self, write_words: fn(&str) -> String, write_series: fn(&str) -> String) -> String {
        let movement = self.movement.as_ref().map(|Movement { subject, name, series, change }| {
            let subject = write_words(name.as_ref().unwrap_or(subject));
            let change = write_words(change);
            if series.is_empty() {
                return format!("{subject} {change}");
            }
            format!("{subject} for {} {change}", write_series(series))
        });
        let events = self.stop.iter().chain(&self.rules).chain(&self.relapse);
        let clauses: Vec<_> =
            movement.into_iter().chain(events.map(|event| write_words(event))).collect();
        match clauses.split_last() {
            Some((last, others)) if !others.is_empty() => {
                format!("{}, and {last}", others.join(", "))
            }
            _ => clauses.concat(),
        }
    }
}

/// The end of the impact, if it belongs to the failure that `stopped` and has another time. A backlog
/// drains for a while after its rule is content, and a person may know better than either.
fn find_other_end(state: &State, assessment: &Assessment, stopped: Micros) -> Option<ImpactTime> {
    if assessment.rules.is_none() || assessment.failed_again_at.is_some() {
        return None;
    }
    let impact = Impact::of(state);
    let end = impact.find_observed_end()?;
    let is_other = (end.at().secs() - stopped.secs()).abs() > ESTIMATE_ERROR_SECS;
    (is_other && impact.periods.last()?.began < stopped).then_some(end)
}

/// The title of the action's chart, or else a name after its rule.
fn name_metric(state: &State, assessment: &Assessment) -> Option<String> {
    let is_assessed = |action: &&Arc<Action>| {
        action.done.as_ref().is_some_and(|done| done.at == assessment.window_before.end)
    };
    let measured = state.actions.values().find(is_assessed).and_then(|own| own.measured.as_ref());
    let described = measured.and_then(|(_, before, _)| state.find_description(before.evidence));
    if let Some(title) = described.map(|found| &found.title).filter(|title| !title.is_empty()) {
        return Some(format!("“{}”", mask(title)));
    }
    let rule = state.find_alert_rule(assessment.rules.as_ref()?.rule)?;
    let name = one_line(&mask(&rule.name), MAX_NAME_CHARS);
    (!rule.alerts.is_empty() && !name.is_empty()).then(|| format!("the metric of {name}"))
}

fn describe_change(assessment: &Assessment) -> String {
    let format = |value: f64| assessment.format_level(value);
    let had_recovered = assessment.find_earlier_recovery().is_some();
    let Some(before) = assessment.find_level_before() else {
        return match assessment.after {
            _ if !had_recovered => "has no data before the action".to_owned(),
            Some(after) => format!("was {} after the action", format(after.value)),
            None => "has no value after the action".to_owned(),
        };
    };
    let from = format(before.value);
    let Some(after) = assessment.after else { return format!("was {from} before the action") };
    let to = format(after.value);
    let mut change = match assessment.judgement {
        _ if from == to => format!("stayed at {to}"),
        // Such a difference is within the metric's noise, so it gets no direction.
        Judgement::NoEffect | Judgement::TooEarly | Judgement::CutShort => {
            format!("went from {from} to {to}")
        }
        _ if had_recovered => format!("went from {from} to {to}"),
        _ if after.value < before.value => format!("fell from {from} to {to}"),
        _ => format!("rose from {from} to {to}"),
    };
    match (assessment.recovered_at, assessment.normal) {
        // A backlog can go on draining after the measured window.
        (Some(recovered), _) if recovered > after.window.end => {
            let end = format_near(after.window.end, assessment.window_before.end);
            change += &format!(" by {end}");
        }
        (None, Some(normal)) => change += &format!(" (normally {})", format(normal)),
        _ => {}
    }
    change
}

/// Beside an action that did not help, a rule that clears would read as a contradiction. Such a verdict
/// therefore names the alert only if its clearing is in doubt.
fn describe_rules(state: &State, assessment: &Assessment) -> Vec<String> {
    let Some(findings) = &assessment.rules else { return Vec::new() };
    match (assessment.judgement, findings.doubt) {
        // The reason of this verdict already says that the alert cleared, and gives the doubt.
        (Judgement::Inconclusive, _) => Vec::new(),
        (_, Some(Doubt::StillFailing)) => {
            vec!["it is still beyond its limit although the alert cleared".to_owned()]
        }
        (_, Some(doubt)) => vec![format!("the alert cleared, but {}", doubt.describe())],
        (Judgement::NoEffect | Judgement::Worse, None) => {
            let query = state.find_alert_rule(findings.rule).and_then(|rule| rule.query);
            let can_lag = query.is_some_and(|query| query.symptom == Symptom::Percentile);
            can_lag
                .then(|| "this percentile can lag by minutes".to_owned())
                .into_iter()
                .collect::<Vec<_>>()
        }
        _ => findings.details.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::TimelineEntryId;
    use crate::rules::assessment::Level;
    use crate::rules::episodes::RuleFindings;
    use evidence::time::{Micros, Window};

    /// The action is at 18:00:00.
    fn at(secs: i64) -> Micros {
        Micros::from_secs(18 * 3_600 + secs)
    }

    fn assess(judgement: Judgement, from: f64, to: f64, detail: &str) -> Assessment {
        let [before, after] = [-600, 0].map(|secs| Window { start: at(secs), end: at(secs + 600) });
        let mut findings = RuleFindings::new(TimelineEntryId(1), judgement, false, 120);
        findings.details.push(detail.to_owned());
        Assessment {
            judgement,
            before: Some(Level { value: from, window: before }),
            after: Some(Level { value: to, window: after }),
            rules: Some(findings),
            ..Assessment::new(before, after, 600)
        }
    }

    fn explain(assessment: &Assessment) -> VerdictSentence {
        VerdictSentence::new(&State::default(), assessment)
    }

    #[test]
    fn a_recovery_has_one_time_for_the_metric_and_one_for_the_alert() {
        let mut assessment = assess(Judgement::Recovered, 1.0, 0.0, "Offline cleared at 18:00:10");
        assessment.recovered_at = Some(at(2));
        assessment.rules.as_mut().unwrap().name = Some("Offline".to_owned());
        assert_eq!(
            explain(&assessment).to_text(),
            "The metric of Offline fell from 1 to 0, the failure stopped at about 18:00:02, and \
             Offline cleared at 18:00:10."
        );
    }

    #[test]
    fn no_effect_is_not_followed_by_a_rule_that_is_clearing() {
        let assessment = assess(Judgement::NoEffect, 1239.0, 1199.0, "Lag is clearing");
        assert_eq!(explain(&assessment).to_text(), "The metric went from 1,239 to 1,199.");
    }

    #[test]
    fn an_alert_that_a_guard_cleared_is_set_against_its_metric() {
        let mut assessment = assess(Judgement::NoEffect, 40.0, 40.0, "Errors has cleared");
        assessment.rules.as_mut().unwrap().doubt = Some(Doubt::StillFailing);
        assert_eq!(
            explain(&assessment).to_text(),
            "The metric stayed at 40, and it is still beyond its limit although the alert cleared."
        );
    }

    #[test]
    fn a_label_has_backticks_only_in_markup_where_it_cites_nothing() {
        let mut assessment = assess(Judgement::Worse, 1.0, 2.0, "Disk still fires");
        assessment.series = "rack E-1".to_owned();
        let sentence = explain(&assessment);
        assert_eq!(sentence.to_text(), "The metric for rack E-1 rose from 1 to 2.");
        assert!(crate::text::citations(&sentence.to_markup()).is_empty());
    }
}
