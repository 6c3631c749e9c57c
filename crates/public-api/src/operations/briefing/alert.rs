//! The alert that opened an incident, and whether its first look ran.

use super::rules::{FollowedRule, list_rules};
use crate::context::{Context, non_empty};
use evidence::time::Micros;
use ledger::rules::alert::FirstLookStatus;
use ledger::rules::episodes::{Lane, Lanes, RuleStatus};
use serde::Serialize;
use service_types::alerts::{AlertReport, Firing, Present};
use services::AlertService;
use utoipa::ToSchema;

#[derive(Serialize, ToSchema)]
pub(super) struct OpeningAlert {
    name: String,
    fired_at: String,
    /// Set if no alert fired: a person set a level, which was crossed at `fired_at`.
    is_level: Option<bool>,
    /// What its chart measures.
    measures: Option<String>,
    /// The chart's worst value since the onset, such as `8.9 s, up from 94 ms`.
    worst: Option<String>,
    /// The end of that chart.
    worst_until: Option<String>,
    /// Whether it is firing, and since when.
    state: Option<String>,
    /// Its value now, or why that is unknown, and which rules have not cleared. It cannot be cited.
    now: Option<String>,
    /// When the last outage ended, if a current reading shows that it is still over.
    recovered_at: Option<String>,
    /// Up to 20 alert rules of the incident.
    rules: Vec<FollowedRule>,
    rule_count: usize,
    /// The end of the time that `leads` and `changes` describe.
    scanned_until: Option<String>,
    /// The number in its rule.
    threshold: Option<String>,
    /// The chart.
    cite: Option<String>,
    /// When the impact began, and how that was estimated.
    onset: Option<String>,
    runbook: Option<String>,
}

/// Inquest's own scans after an alert. One that is `stopped` ended early.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = FirstPass)]
pub(super) enum FirstLookProgress {
    NotRun,
    Running,
    Finished,
    Stopped,
}

impl FirstLookProgress {
    pub fn of(context: &Context) -> Self {
        match context.state.find_first_look_status(context.engine().clock.now()) {
            None | Some(FirstLookStatus::LeftOut) => Self::NotRun,
            Some(FirstLookStatus::Running) => Self::Running,
            Some(FirstLookStatus::Finished) => Self::Finished,
            Some(_) => Self::Stopped,
        }
    }
}

pub(super) async fn describe_alert(
    context: &Context,
    report: &AlertReport,
    present: Option<&Present>,
    lanes: &Lanes,
) -> Option<OpeningAlert> {
    let Context { slug, state, .. } = context;
    let alert = state.alert()?;
    // Without its figures, the chart is still cited, and get_evidence says why it cannot be read.
    let chart = context.engine().alerts.load_alert_chart(context.session(), slug, state).await;
    let chart = chart.unwrap_or_default().unwrap_or_default();
    let now = context.engine().clock.now();
    let firing = Firing::find(state, present);
    let recovery = present.and_then(Present::find_recovery).filter(|_| lanes.are_clear());
    let scanned = report.leads.as_ref().and_then(|leads| leads.windows);
    let worst_until = chart.points.last().map(|(at, _)| at.rfc3339());
    let mut figures = vec![chart.figure, chart.comparison];
    figures.retain(|figure| !figure.is_empty());
    Some(OpeningAlert {
        fired_at: alert.started.rfc3339(),
        is_level: alert.level.map(|_| true),
        measures: non_empty(&chart.title).filter(|title| *title != alert.name),
        worst: non_empty(&figures.join(", ")),
        worst_until,
        state: firing.map(|firing| firing.describe(now)),
        now: present.map(|present| describe_now(present, lanes, firing)),
        recovered_at: recovery.map(Micros::rfc3339),
        rules: list_rules(lanes),
        rule_count: lanes.rules.len(),
        scanned_until: scanned.map(|windows| windows.incident.end.rfc3339()),
        threshold: alert.threshold,
        cite: state.find_alert_chart().map(String::from),
        onset: report.view.onset.clone(),
        runbook: report.view.runbook.clone(),
        name: alert.name,
    })
}

/// The value, and then what prevents a recovery, unless `firing` already says all of that.
fn describe_now(present: &Present, lanes: &Lanes, firing: Option<Firing>) -> String {
    let is_firing = firing.is_some_and(|firing| firing.is_firing);
    let is_stated = |lane: &Lane| is_firing && lane.is_opening && lane.status == RuleStatus::Firing;
    let says_more = lanes.has_unknown_alerts
        || lanes.rules.iter().any(|lane| lane.is_open() && !is_stated(lane));
    let value = present.describe();
    match lanes.describe_open().filter(|_| says_more) {
        Some(open) => format!("{}; {open}", value.trim_end_matches(['.', ' '])),
        None => value,
    }
}
