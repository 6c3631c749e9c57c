//! What a row can expect of a report.

use super::report::{Report, Time};
use super::time::Period;
use ledger::rules::assessment::Judgement;
use ledger::rules::episodes::{AlertState, Doubt, RuleStatus};
use regex::Regex;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

#[derive(Clone, Debug)]
pub enum Expect {
    Onset(Period),
    /// The status of each rule.
    Statuses(&'static [RuleStatus]),
    /// What the alert of each rule did, whatever its metric shows.
    AlertStates(&'static [AlertState]),
    /// Why the alert of a rule has cleared without a recovery.
    Doubted(Doubt),
    /// No two rules have the same name and subject.
    DistinctRules,
    /// The numbers of episodes of all rules.
    Episodes {
        ended: usize,
        open: usize,
    },
    /// A rule stopped holding in this period.
    Cleared(Period),
    /// An alert ended in this period, whatever its metric did.
    AlertEnded(Period),
    /// The whole incident recovered in this period.
    Recovery(Period),
    NoRecovery,

    /// The outcome of each action.
    Outcomes(&'static [&'static str]),
    /// This and the rest of its group describe the last action.
    Verdict(Judgement),
    /// Use it only if each of the verdicts is true.
    VerdictAmong(&'static [Judgement]),
    Basis(&'static str),
    /// The level of the metric after the action.
    LevelAfter(RangeInclusive<f64>),
    RecoveredAt(Period),
    FailedAgainAt(Period),
    UnprovenUntil(Period),
    /// The action's recovery is neither unproven nor followed by a relapse.
    Lasting,

    /// The text matches this regular expression. Use it only if the wording is the row's subject.
    Says(Text, &'static str),
    Omits(Text, &'static str),
}

/// The incident's title, a field of its alert, or a field of the last action's effect.
#[derive(Clone, Copy, Debug)]
pub enum Text {
    Title,
    Measures,
    Threshold,
    Worst,
    Now,
    Summary,
    Change,
}

impl Expect {
    /// The incident's only episode ended in this period.
    pub fn over(period: Period) -> Vec<Self> {
        let episodes = Self::Episodes { ended: 1, open: 0 };
        vec![Self::Statuses(&[RuleStatus::Clear]), episodes, Self::Recovery(period)]
    }

    /// As [`over`](Self::over), and the last action gets the credit.
    pub fn fixed(period: Period) -> Vec<Self> {
        let recovery = Self::RecoveredAt(period.clone());
        let credit = vec![Self::Verdict(Judgement::Recovered), recovery, Self::Lasting];
        [Self::over(period), credit].concat()
    }

    /// The incident's only episode goes on, and its actions have these outcomes.
    pub fn still_broken(outcomes: &'static [&'static str]) -> Vec<Self> {
        vec![
            Self::Statuses(&[RuleStatus::Firing]),
            Self::Episodes { ended: 0, open: 1 },
            Self::NoRecovery,
            Self::Outcomes(outcomes),
        ]
    }

    /// The only alert has cleared, but that ends neither its episode nor the incident.
    pub fn cleared_as(status: &'static [RuleStatus; 1]) -> Vec<Self> {
        vec![
            Self::Statuses(status),
            Self::AlertStates(&[AlertState::Cleared]),
            Self::Episodes { ended: 0, open: 1 },
            Self::NoRecovery,
        ]
    }

    /// The alert has cleared because its series ended, which says nothing about the last action.
    pub fn without_data() -> Vec<Self> {
        let verdict = vec![Self::Doubted(Doubt::DataMissing), Self::Verdict(Judgement::NoData)];
        [Self::cleared_as(&[RuleStatus::NoData]), verdict].concat()
    }

    pub(super) fn is_met_by(&self, report: &Report) -> bool {
        let Report { incident, alert, effects } = report;
        let verdict = effects.last().and_then(|effect| effect.verdict.as_ref());
        let episodes = || alert.rules.iter().flat_map(|rule| &rule.episodes);
        match self {
            Self::Onset(period) => is_in(incident.onset, period),
            Self::Statuses(statuses) => alert.rules.iter().map(|rule| &rule.status).eq(*statuses),
            Self::AlertStates(states) => {
                alert.rules.iter().map(|rule| &rule.alert_state).eq(*states)
            }
            Self::Doubted(doubt) => alert.rules.iter().any(|rule| rule.doubt == Some(*doubt)),
            Self::DistinctRules => {
                let names = alert.rules.iter().map(|rule| (&rule.name, &rule.subject));
                names.collect::<BTreeSet<_>>().len() == alert.rules.len()
            }
            Self::Episodes { ended, open } => {
                episodes().count() == ended + open
                    && episodes().filter(|episode| episode.stopped.is_none()).count() == *open
            }
            Self::Cleared(period) => episodes().any(|episode| is_in(episode.cleared, period)),
            Self::AlertEnded(period) => {
                episodes().any(|episode| is_in(episode.alert_ended, period))
            }
            Self::Recovery(period) => is_in(alert.recovered_at, period),
            Self::NoRecovery => {
                let denial = Self::Omits(Text::Now, "since about|[Rr]ecovered at");
                alert.recovered_at.is_none() && denial.is_met_by(report)
            }
            Self::Outcomes(outcomes) => effects.iter().map(|effect| &effect.outcome).eq(*outcomes),
            Self::Verdict(kind) => verdict.is_some_and(|verdict| verdict.kind == *kind),
            Self::VerdictAmong(kinds) => {
                verdict.is_some_and(|verdict| kinds.contains(&verdict.kind))
            }
            Self::LevelAfter(levels) => verdict
                .and_then(|verdict| verdict.after)
                .is_some_and(|level| levels.contains(&level)),
            Self::Basis(basis) => {
                effects.last().and_then(|last| last.basis.as_deref()) == Some(basis)
            }
            Self::RecoveredAt(period) => {
                is_in(verdict.and_then(|verdict| verdict.recovered_at), period)
            }
            Self::FailedAgainAt(period) => {
                is_in(verdict.and_then(|verdict| verdict.failed_again_at), period)
            }
            Self::UnprovenUntil(period) => {
                is_in(verdict.and_then(|verdict| verdict.unproven_until), period)
            }
            Self::Lasting => verdict.is_some_and(|verdict| {
                verdict.failed_again_at.or(verdict.unproven_until).is_none()
            }),
            Self::Says(text, pattern) => text.matches(pattern, report),
            Self::Omits(text, pattern) => !text.matches(pattern, report),
        }
    }
}

impl Text {
    fn matches(self, pattern: &str, Report { incident, alert, effects }: &Report) -> bool {
        let text = match self {
            Self::Title => Some(&incident.title),
            Self::Measures => alert.measures.as_ref(),
            Self::Threshold => alert.threshold.as_ref(),
            Self::Worst => alert.worst.as_ref(),
            Self::Now => alert.now.as_ref(),
            Self::Summary => effects.last().map(|effect| &effect.summary),
            Self::Change => effects.last().and_then(|effect| effect.change.as_ref()),
        };
        text.is_some_and(|text| Regex::new(pattern).unwrap().is_match(text))
    }
}

fn is_in(time: Option<Time>, period: &Period) -> bool {
    time.is_some_and(|Time(at)| period.contains(&at))
}
