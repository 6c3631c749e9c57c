//! Draws each alert rule of the incident as a lane of the time axis: its name, its episodes and its status.

use super::episode_bars::draw_bars;
use super::present::draw_label;
use crate::markup::html::{Html, html};
use crate::ui::icon::Icon;
use crate::ui::status::Tone;
use evidence::display::format_count;
use evidence::time::{Micros, Window};
use ledger::model::state::State;
use ledger::rules::episodes::{Doubt, Episode, Lane, Lanes, RuleStatus, Unconfirmed};
use service_types::alerts::Present;
use std::cmp::Reverse;

/// More would push the leads off the first screen.
const MAX_LANES: usize = 6;
/// A strip is labelled in minutes, and its labels must differ.
const MIN_AXIS_SECS: i64 = 120;

/// The lanes that a screen shows. Its badges and offers must agree with them.
pub(crate) struct ShownLanes {
    pub lanes: Lanes,
    now: Micros,
    /// When the alert that the incident began with fired.
    alert_started: Option<Micros>,
    /// Otherwise they come from the record, and describe the time of their last change.
    pub is_current: bool,
    /// What stands in the way of a recovery, such as `DiskFull still fires`.
    pub obstacle: Option<String>,
}

/// The lanes are drawn in this order. People see only the five words of [`Group::label`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    Firing,
    Unknown,
    Unconfirmed,
    Clearing,
    /// Only notifications say so, or the fault has paused as long before.
    Cleared,
    Recovered,
    SetAside,
}

impl Group {
    pub fn of(lane: &Lane) -> Self {
        match lane.status {
            RuleStatus::Clear if lane.has_recovered() => Self::Recovered,
            RuleStatus::Clear if !lane.episodes.is_empty() => Self::Cleared,
            _ if !lane.is_open() => Self::SetAside,
            RuleStatus::Firing | RuleStatus::Pending => Self::Firing,
            RuleStatus::Clearing => Self::Clearing,
            _ if lane.doubt.is_some() => Self::Unconfirmed,
            _ => Self::Unknown,
        }
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::Firing => "Firing",
            Self::Unknown => "Unknown",
            Self::Unconfirmed | Self::Clearing | Self::Cleared => "Cleared",
            Self::Recovered => "Recovered",
            Self::SetAside => "Set aside",
        }
    }
}

impl ShownLanes {
    pub fn new(state: &State, present: Option<&Present>) -> Self {
        let read = present.map(|present| &present.lanes).filter(|lanes| !lanes.rules.is_empty());
        let is_current = read.is_some();
        let lanes = read.cloned().unwrap_or_else(|| state.list_lanes());
        let obstacle = lanes.describe_open().filter(|_| is_current || state.may_alerts_fire());
        let now = present.map_or(state.at, |present| present.read_at);
        let alert_started = state.alert().map(|alert| alert.started);
        Self { lanes, now, alert_started, is_current, obstacle }
    }

    pub fn is_opening_set_aside(&self) -> bool {
        self.lanes.rules.iter().any(|lane| lane.is_opening && Group::of(lane) == Group::SetAside)
    }

    pub fn is_opening_clearing(&self) -> bool {
        self.lanes.rules.iter().any(|lane| lane.is_opening && Group::of(lane) == Group::Clearing)
    }

    /// Whether a current reading finds every rule that is still open to be clearing.
    pub fn is_clearing(&self) -> bool {
        let mut open = self.lanes.rules.iter().filter(|lane| lane.is_open()).peekable();
        self.is_current
            && !self.lanes.has_unknown_alerts
            && open.peek().is_some()
            && open.all(|lane| lane.status == RuleStatus::Clearing)
    }

    /// `None` for a closed incident, whose rules are no longer followed.
    pub fn find_unconfirmed(&self, state: &State) -> Option<Unconfirmed> {
        self.lanes.find_unconfirmed().filter(|_| !is_closed(state))
    }

    /// Whether no alert fires any more, although the incident has not recovered.
    pub fn are_unsettled(&self) -> bool {
        self.is_clearing() || self.lanes.find_unconfirmed().is_some()
    }

    /// Empty for a closed incident, whose rules are no longer followed.
    pub fn draw(&self, state: &State, axis: Window) -> Html {
        let mut lanes = self.list_in_order(state);
        if lanes.is_empty() || self.repeats_badge() {
            return Html::default();
        }
        let folded = lanes.split_off(lanes.len().min(MAX_LANES));
        html! {
            section class="rule-lanes" aria-label="Alert rules" {
                ul { @for lane in lanes { (self.draw_lane(lane, axis)) } }
                @if !folded.is_empty() {
                    p class="meta" { (folded.len()) " more: " (count_groups(&folded)) }
                }
            }
        }
    }

    /// By group, and then the latest to clear first. A closed incident has none.
    pub fn list_in_order(&self, state: &State) -> Vec<&Lane> {
        let mut lanes: Vec<_> = self.lanes.rules.iter().filter(|_| !is_closed(state)).collect();
        lanes.sort_by_key(|lane| (Group::of(lane), Reverse(find_clearing(lane))));
        lanes
    }

    /// Whether the words beside the metric give the state of a rule, if that is its only one.
    fn is_stated_above(&self, lane: &Lane) -> bool {
        match Group::of(lane) {
            Group::Firing => lane.status == RuleStatus::Firing,
            Group::Cleared | Group::Recovered => true,
            Group::Clearing | Group::Unconfirmed => self.is_current && self.are_unsettled(),
            _ => false,
        }
    }

    /// Whether the words beside the metric already say all that the lanes would.
    fn repeats_badge(&self) -> bool {
        let [lane] = self.lanes.rules.as_slice() else { return false };
        lane.is_opening
            && lane.alert_count == 1
            && list_episodes(lane).count() == 1
            && self.is_stated_above(lane)
    }

    /// The episodes that an axis must cover. An episode from before the incident is not among them,
    /// whether or not a person has set it aside.
    fn list_incident_episodes(&self) -> impl Iterator<Item = &Episode> {
        self.lanes.rules.iter().flat_map(move |lane| {
            // Only the opening rule has episodes from before the incident.
            let start = self.alert_started.filter(|_| lane.is_opening);
            let is_own = move |episode: &&Episode| start.is_none_or(|at| episode.lasts_until(at));
            lane.episodes.iter().chain(lane.unrelated.iter().filter(is_own))
        })
    }

    /// From the first episode to the last time of which something is known.
    pub fn find_axis(&self) -> Option<Window> {
        let episodes = || self.list_incident_episodes();
        let ends = episodes().map(|episode| episode.cleared.unwrap_or(self.now).max(episode.began));
        let end = ends.chain(self.is_current.then_some(self.now)).max()?;
        let start = episodes().map(|episode| episode.began).min()?;
        Some(Window { start: start.min(end.plus_secs(-MIN_AXIS_SECS)), end })
    }

    fn draw_lane(&self, lane: &Lane, axis: Window) -> Html {
        let name = &lane.name;
        let subject = if lane.subject.is_empty() && lane.alert_count > 1 {
            format_count(lane.alert_count, "alert")
        } else {
            lane.subject.clone()
        };
        html! {
            li class="axis-row" data-group=(Group::of(lane).label()) {
                p class="axis-name rule-name" { b { (name) } " " (subject) } " "
                div class="axis-plot" { div class="axis-drawn" { (draw_track(lane, &[], axis)) } } " "
                p class="axis-now" { (self.draw_status(lane)) }
            }
        }
    }

    fn draw_status(&self, lane: &Lane) -> Html {
        let group = Group::of(lane);
        let (tone, symbol) = match group {
            Group::Firing => (Tone::Danger, Icon::Bell),
            Group::Unconfirmed => (Tone::Warning, Icon::Warn),
            Group::Unknown => (Tone::Warning, Icon::Ask),
            Group::Clearing => (Tone::Warning, Icon::Clock),
            Group::Recovered if lane.is_confirmed => (Tone::Neutral, Icon::Person),
            // Only a current reading shows that the rule is still clear.
            Group::Recovered if self.is_current => (Tone::Success, Icon::Ok),
            Group::Cleared | Group::Recovered => (Tone::Neutral, Icon::Ok),
            Group::SetAside => (Tone::Neutral, Icon::Minus),
        };
        let time = |at: Micros| Present::format_time(at, self.now);
        let mut text = group.label().to_owned();
        match (group, lane.status) {
            (Group::Cleared, _) => {
                text.extend(find_clearing(lane).map(|at| format!(" {}", time(at))));
            }
            (Group::Recovered, _) => {
                let stopped = lane.episodes.last().and_then(Episode::find_recovery);
                text.extend(stopped.map(|at| format!(" {}", time(at))));
            }
            (Group::Clearing, _) => text += " just now",
            (Group::Unconfirmed, _) => {
                let ended = lane.find_alert_end().map(|at| format!(" {}", time(at)));
                let reason = match lane.doubt {
                    Some(Doubt::DataMissing) => "no data",
                    Some(Doubt::TrafficFell) => "traffic fell",
                    Some(Doubt::StillFailing) => "still failing",
                    Some(doubt) if doubt.is_about_kafka() => doubt.describe(),
                    _ => "not proven",
                };
                text = format!("Cleared{}, but {reason}", ended.unwrap_or_default());
            }
            (Group::Unknown, RuleStatus::ResultEnded) => {
                if let Some(end) = lane.as_of {
                    text += &format!(": no data since {}", end.short());
                }
            }
            (Group::Unknown, RuleStatus::NoData) => text += ": no data",
            (Group::Unknown, RuleStatus::LostTraffic) => text += ": traffic fell",
            (Group::Unknown, _) if lane.is_redacted => text += ": query redacted",
            (Group::Unknown, _) => text += ": not read",
            _ => {}
        }
        if group != Group::SetAside
            && !matches!(lane.status, RuleStatus::NotRead | RuleStatus::ResultEnded)
        {
            match lane.as_of {
                None if lane.is_redacted => text += " (as reported; query redacted)",
                None => text += " (last known state)",
                Some(at) if !self.is_current => text += &format!(", as of {}", time(at)),
                Some(_) => {}
            }
        }
        draw_label("status", tone, symbol, &text)
    }
}

fn is_closed(state: &State) -> bool {
    state.incident.as_ref().is_none_or(|incident| incident.closed.is_some())
}

/// The bars of the `earlier` episodes and of the lane's own, as far as they lie on the axis.
pub(super) fn draw_track(lane: &Lane, earlier: &[Episode], axis: Window) -> Html {
    let open_kind = match Group::of(lane) {
        Group::Firing => "firing",
        Group::Unconfirmed | Group::Unknown => "unknown",
        _ => "clearing",
    };
    let name_kind = |last: &Episode| if last.cleared.is_some() { "cleared" } else { open_kind };
    let bars = draw_bars(&[earlier, &lane.episodes].concat(), axis, &name_kind)
        + draw_bars(&lane.unrelated, axis, &|_| "aside");
    let label = describe_episodes(lane, earlier);
    html! { span class="rule-track" role="img" aria-label=(label) { (bars) } }
}

fn list_episodes(lane: &Lane) -> impl Iterator<Item = &Episode> {
    lane.episodes.iter().chain(&lane.unrelated)
}

/// When the alert ended, if its last episode is over.
fn find_clearing(lane: &Lane) -> Option<Micros> {
    lane.episodes.last()?.cleared.and(lane.find_alert_end())
}

/// The text alternative of a lane's bars.
fn describe_episodes(lane: &Lane, earlier: &[Episode]) -> String {
    let mut text = format_count(earlier.len() + list_episodes(lane).count(), "episode");
    if !lane.unrelated.is_empty() {
        text += &format!(", {} set aside", lane.unrelated.len());
    }
    text.extend(earlier.first().map(|episode| format!(". First: {}", episode.describe())));
    let latest = list_episodes(lane).max_by_key(|episode| episode.began);
    text.extend(latest.map(|episode| format!(". Latest: {}", episode.describe())));
    text
}

/// Such as `1 firing, 5 cleared`. The lanes are sorted by group.
fn count_groups(lanes: &[&Lane]) -> String {
    let groups = lanes.chunk_by(|one, next| Group::of(one).label() == Group::of(next).label());
    let counts = groups.filter_map(|lanes| {
        Some(format!("{} {}", lanes.len(), Group::of(lanes.first()?).label().to_lowercase()))
    });
    counts.collect::<Vec<_>>().join(", ")
}
