//! Draws what the alert did beside what its metric did, and the one state that follows from both.
//!
//! An alert also clears when a guard applies or its service is gone. So only an alert and a metric that
//! agree are called a recovery, or are green.

use super::lanes::ShownLanes;
use super::present::draw_label;
use crate::markup::html::{Html, html};
use crate::ui::icon::Icon;
use crate::ui::status::Tone;
use evidence::time::Micros;
use ledger::model::state::State;
use ledger::rules::episodes::Doubt;
use service_types::alerts::{Firing, Present};

/// What the two facts say together. A firing alert needs no such line.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Headline {
    Recovered,
    /// A person has vouched for the recovery in the place of the metric.
    Confirmed,
    Clearing,
    /// The recovery has not yet outlasted the fault's earlier pauses.
    Quiet,
    Unconfirmed(Doubt),
}

impl Headline {
    fn find(
        state: &State,
        present: Option<&Present>,
        lanes: &ShownLanes,
        alert: Option<Firing>,
    ) -> Option<Self> {
        if let Some(unconfirmed) = lanes.find_unconfirmed(state) {
            return Some(Self::Unconfirmed(unconfirmed.doubt));
        }
        if lanes.is_clearing() {
            return Some(Self::Clearing);
        }
        let present = present.filter(|present| present.find_recovery().is_some())?;
        let is_firing = alert.is_some_and(|alert| alert.is_firing) && !lanes.is_opening_set_aside();
        if is_firing || lanes.obstacle.is_some() {
            return None;
        }
        if present.describe_quiet().is_some() {
            return Some(Self::Quiet);
        }
        Some(if present.is_confirmed() { Self::Confirmed } else { Self::Recovered })
    }

    fn draw(self) -> Html {
        let (tone, symbol, text) = match self {
            Self::Recovered => (Tone::Success, Icon::Ok, "Recovered".to_owned()),
            Self::Confirmed => {
                (Tone::Neutral, Icon::Person, "Recovered, by a person's word".to_owned())
            }
            Self::Clearing => {
                (Tone::Warning, Icon::Clock, qualify_clearing("too recently to be sure"))
            }
            Self::Quiet => {
                (Tone::Warning, Icon::Clock, qualify_clearing("the fault has paused before"))
            }
            Self::Unconfirmed(doubt) => (Tone::Warning, Icon::Warn, describe_doubt(doubt)),
        };
        html! { p class="now-state" { (draw_label("status", tone, symbol, &text)) } }
    }
}

/// Such as `Cleared, but the metric's data is missing`.
fn describe_doubt(doubt: Doubt) -> String {
    qualify_clearing(doubt.describe())
}

fn qualify_clearing(reason: &str) -> String {
    format!("Cleared, but {reason}")
}

/// The one state that follows from both facts. Empty while the alert fires.
pub(super) fn draw_headline(state: &State, present: Option<&Present>, lanes: &ShownLanes) -> Html {
    let headline = Headline::find(state, present, lanes, find_alert(state, present, lanes));
    headline.map(Headline::draw).unwrap_or_default()
}

/// Without a reading, there is only the alert.
pub(super) fn draw_facts(state: &State, present: Option<&Present>, lanes: &ShownLanes) -> Html {
    let alert = find_alert(state, present, lanes);
    let Some(present) = present else { return draw_record(state, lanes, alert) };
    let headline = Headline::find(state, Some(present), lanes, alert);
    html! {
        dl class="two-facts" {
            div { dt class="sr-only" { "The metric" } (draw_metric(present, headline)) }
            @if let Some(alert) = alert { (draw_alert(alert, present.read_at, lanes)) }
        }
        @if let Some(why) = present.explain_withheld_names() { p class="meta" { (why) } }
    }
}

/// The alert that the incident began with, unless it would contradict the lanes.
fn find_alert(state: &State, present: Option<&Present>, lanes: &ShownLanes) -> Option<Firing> {
    let mut alert = Firing::find(state, present)?;
    // No later notification is awaited for a past alert.
    alert.is_reported &= !state.is_about_past_alert();
    let is_contradicted = if alert.is_firing {
        // A notification can lag behind a reading.
        lanes.is_opening_clearing()
    } else {
        // "Cleared" must not head an incident in which another rule finds a failure.
        present.is_some_and(|present| present.has_rules() && present.is_failing)
    };
    (!is_contradicted).then_some(alert)
}

fn draw_alert(alert: Firing, now: Micros, lanes: &ShownLanes) -> Html {
    let is_set_aside = lanes.is_opening_set_aside();
    let tone = if alert.is_firing && !is_set_aside { Tone::Danger.class() } else { "" };
    html! {
        div {
            dt class="sr-only" { @if alert.is_level { "The level" } @else { "The alert" } }
            dd {
                b class={ "alert-fact " (tone) } { (alert.state_fact(now)) }
                @if is_set_aside { " (set aside)" }
                @if alert.is_reported { " " span class="meta" { "As last reported" } }
            }
        }
    }
}

fn draw_metric(present: &Present, headline: Option<Headline>) -> Html {
    let is_failing =
        matches!(headline, Some(Headline::Unconfirmed(Doubt::StillFailing | Doubt::Unchanged)));
    html! {
        @if let Some(figure) = present.format_figure() {
            dd class="now-value" {
                span class=(if is_failing { "figure danger" } else { "figure" }) { (figure) }
                " " (present.qualify_figure()) " "
                span class="meta" { "As of " (present.format_as_of()) }
            }
        } @else if present.find_recovery().is_some() {
            dd { (present.describe()) "." }
        } @else {
            dd {
                (draw_label("status", Tone::Warning, Icon::Warn, "No current value.")) " "
                (present.problem.as_deref().unwrap_or_default())
            }
        }
    }
}

/// The alert as the record has it. It is green if the chart of a past alert shows a recovery.
fn draw_record(state: &State, lanes: &ShownLanes, alert: Option<Firing>) -> Html {
    let recovery = state.find_past_recovery().filter(|_| lanes.find_unconfirmed(state).is_none());
    let badge = alert.map(|alert| {
        let mut text = alert.state_fact(state.at);
        text.extend(alert.is_reported.then_some(" (last known state)"));
        let (tone, symbol) = match (alert.is_firing, recovery) {
            _ if lanes.is_opening_set_aside() => {
                text += " (set aside)";
                (Tone::Neutral, Icon::Minus)
            }
            (true, _) => (Tone::Danger, Icon::Bell),
            (false, Some(_)) => (Tone::Success, Icon::Ok),
            (false, None) => (Tone::Neutral, Icon::Bell),
        };
        draw_label("badge", tone, symbol, &text)
    });
    badge.map(|badge| html! { p { (badge) } }).unwrap_or_default()
}
