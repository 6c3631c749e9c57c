//! The timeline page: its range, its entries and the gaps between them.

use crate::chip::{Chips, chip_of};
use crate::time_axis::{draw_file, join_windows};
use crate::timeline_feeds::{Feed, feeds};
use crate::timeline_items::{Axis, Item, Kind, Lanes, Revision, extent, gaps, items};
use evidence::time::{Micros, Window, parse_timestamp};
use ledger::id::{AnyId, QuestionId, Slug};
use ledger::model::actor::Names;
use ledger::model::event::{Cite, IncidentState, Occurred, Provenance};
use ledger::model::state::{Question, State};
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::{MilestoneTime, incident_start, milestone_times, onset, state_since};
use ledger::text::{Prose, citations};
use serde::{Deserialize, Serialize};

const MAX_ROWS: usize = 60;
/// The default window includes entries this long before the onset, where the trigger often is.
const LEAD_IN_SECS: i64 = 3_600;
const MAX_GAPS: usize = 6;
/// The plot of a downloaded picture, in pixels.
const FILE_WIDTH: f64 = 1_000.0;

/// The URL parameters of the timeline page.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TimelineParams {
    /// Defaults to the incident's first entry.
    pub from: Option<Micros>,
    /// Defaults to the incident's last entry.
    pub to: Option<Micros>,
    pub axis: Axis,
    /// How items are grouped into lanes.
    pub lanes: Lanes,
    /// Minutes without an entry that count as a gap; 0 selects the default of 60.
    pub gap_mins: u32,
}

impl TimelineParams {
    /// Parses URL parameters, ignoring invalid values.
    pub fn read(value: impl Fn(&str) -> Option<String>) -> Self {
        // URLs hold absolute times. Relative ones resolve against the epoch and are discarded.
        let moment = |name: &str| {
            value(name)
                .and_then(|text| parse_timestamp(&text, Micros(0)).ok())
                .filter(|at| at.0 > 0)
        };
        Self {
            from: moment("from"),
            to: moment("to"),
            axis: if value("by").as_deref() == Some("recorded") {
                Axis::Recorded
            } else {
                Axis::Occurred
            },
            lanes: match value("lanes").as_deref() {
                Some("broker") => Lanes::Broker,
                Some("stream") => Lanes::Stream,
                Some("person") => Lanes::Person,
                _ => Lanes::Kind,
            },
            gap_mins: value("gap").and_then(|text| text.parse().ok()).unwrap_or(0),
        }
    }

    pub fn url(self, slug: &Slug) -> String {
        self.file_url(slug, "timeline")
    }

    /// The URL of the incident's page or export `file` with these parameters.
    pub fn file_url(self, slug: &Slug, file: &str) -> String {
        let parts: Vec<String> =
            self.fields().into_iter().map(|(name, value)| format!("{name}={value}")).collect();
        let query = if parts.is_empty() { String::new() } else { format!("?{}", parts.join("&")) };
        format!("/i/{slug}/{file}{query}")
    }

    /// The parameters as name and value pairs. No value needs URL encoding.
    pub fn fields(self) -> Vec<(&'static str, String)> {
        let mut fields = Vec::new();
        fields.extend(self.from.map(|from| ("from", from.rfc3339())));
        fields.extend(self.to.map(|to| ("to", to.rfc3339())));
        if self.axis == Axis::Recorded {
            fields.push(("by", "recorded".to_owned()));
        }
        let lanes = match self.lanes {
            Lanes::Stream => Some("stream"),
            Lanes::Broker => Some("broker"),
            Lanes::Kind => None,
            Lanes::Person => Some("person"),
        };
        fields.extend(lanes.map(|lanes| ("lanes", lanes.to_owned())));
        if self.gap_mins > 0 {
            fields.push(("gap", self.gap_mins.to_string()));
        }
        fields
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimelinePage {
    /// The displayed window; `None` without entries.
    pub window: Option<Window>,
    /// The time range that covers all items.
    pub whole: Option<Window>,
    /// The busiest days and their entry counts.
    pub days: Vec<(Micros, u32)>,
    /// Entries within the window, newest first.
    pub rows: Vec<TimelineRow>,
    /// Number of entries in the window omitted from `rows`.
    pub more: usize,
    /// The incident's milestones.
    pub turns: Vec<MilestoneTime>,
    /// The longest gaps, limited to the requested window.
    pub gaps: Vec<Gap>,
    /// Number of shorter gaps omitted.
    pub more_gaps: usize,
    /// Queries whose results were imported into the timeline.
    pub feeds: Vec<Feed>,
    pub chips: Chips,
}

/// An interval without entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gap {
    pub window: Window,
    /// A span that covers the whole gap.
    pub during: Option<AnyId>,
    /// An open question about the gap.
    pub asked: Option<QuestionId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimelineRow {
    pub id: AnyId,
    pub occurred: Occurred,
    pub kind: Kind,
    pub text: Prose,
    /// Supporting evidence and findings; empty if uncited.
    pub evidence: Vec<AnyId>,
    /// When this version was recorded.
    pub recorded: Micros,
    /// Provenance of an imported entry.
    pub told: Provenance,
    /// Whether it was retracted.
    pub fallen: bool,
    /// Whether this version is a correction or was superseded by one.
    pub said: Revision,
    /// Whether it is pinned to the post-mortem.
    pub pinned: bool,
}

/// The range of the axis. By default, it also covers the `series` above the items.
pub fn choose_window(
    state: &State,
    items: &[Item],
    params: TimelineParams,
    series: Option<Window>,
) -> Option<Window> {
    let own = resolve_window(items, params, onset(state));
    match (params.from, params.to) {
        (None, None) => {
            let mut window = own.into_iter().chain(series).reduce(join_windows);
            // The margin after the last item must not reach beyond the present, where the series end.
            let last = items.iter().map(|item| item.on(params.axis).1).max();
            if let Some((window, series)) = window.as_mut().zip(series)
                && last.is_some_and(|last| last <= series.end)
            {
                window.end = series.end;
            }
            // While the incident lasts, the axis also reaches the newest hypothesis.
            let raised = state.hypotheses.values().map(|hypothesis| hypothesis.noted.at).max();
            let latest = raised.filter(|_| !state.is_over() || window.is_none());
            match (window, latest) {
                (Some(window), Some(at)) if at > window.end => {
                    Some(Window { end: state.at, ..window })
                }
                (None, Some(_)) => Window::new(incident_start(state), state.at.plus_secs(1)),
                _ => window,
            }
        }
        _ => own.or(series),
    }
}

/// Draws the timeline without links, for exports.
pub fn draw_standalone(
    state: &State,
    names: &Names,
    params: TimelineParams,
) -> Option<(Window, String)> {
    let items = items(state, names, params.lanes, params.axis);
    let window = resolve_window(&items, params, onset(state)).filter(|_| !items.is_empty())?;
    Some((window, draw_file(state, &items, window, params.axis, FILE_WIDTH)))
}

/// Resolves the requested window. The default ignores retractions and entries long before the
/// onset, which can be months away and would compress the rest.
fn resolve_window(items: &[Item], params: TimelineParams, onset: Option<Micros>) -> Option<Window> {
    /// In lengths of the incident. With an earlier trigger, the incident would get too little of the width.
    const MAX_TRIGGER_LEAD: i64 = 3;
    let onset =
        onset.filter(|_| params.axis == Axis::Occurred).map(|at| at.plus_secs(-LEAD_IN_SECS));
    let is_in_incident = |item: &&Item| {
        let happened = params.axis == Axis::Recorded || item.kind != Kind::Retraction;
        happened && onset.is_none_or(|onset| item.on(params.axis).1 >= onset)
    };
    let default = match (params.from, params.to) {
        (Some(start), Some(end)) => Window { start, end },
        _ => extent(items.iter().filter(is_in_incident), params.axis)
            .and_then(|incident| {
                let earliest = incident.start.plus_secs(-MAX_TRIGGER_LEAD * incident.secs());
                let is_shown = |item: &&Item| {
                    is_in_incident(item) || item.is_in_trigger_lane() && earliest <= item.at
                };
                extent(items.iter().filter(is_shown), params.axis)
            })
            .or_else(|| extent(items, params.axis))?,
    };
    let start = params.from.unwrap_or(default.start);
    Some(Window { start, end: params.to.unwrap_or(default.end).max(start.plus_secs(1)) })
}

pub fn page_of(state: &State, items: &[Item], params: TimelineParams) -> TimelinePage {
    let Some(all) = extent(items, params.axis) else {
        return TimelinePage { turns: milestone_times(state).to_vec(), ..TimelinePage::default() };
    };
    let window = resolve_window(items, params, onset(state)).unwrap_or(all);
    let inside: Vec<&Item> = within(items, window, params.axis).collect();
    let rows: Vec<TimelineRow> =
        inside.iter().rev().take(MAX_ROWS).filter_map(|item| build_row(state, item)).collect();
    let milestone_ids = state.milestones.values().map(|entry| AnyId::from(*entry));
    let ids = rows.iter().flat_map(|row| {
        row.evidence
            .iter()
            .copied()
            .chain([row.id])
            .chain(citations(&row.text.0).into_iter().map(|(id, _)| id))
    });
    let (impact, feeds) = (RetractionImpact::of(state), feeds(state));
    let (gaps, more_gaps) = longest_gaps(state, items, params);
    let feed_ids = feeds.iter().map(|feed| AnyId::from(feed.evidence));
    let gap_ids =
        gaps.iter().flat_map(|gap| gap.during.into_iter().chain(gap.asked.map(AnyId::from)));
    let chips = ids
        .chain(milestone_ids)
        .chain(feed_ids)
        .chain(gap_ids)
        .filter_map(|id| chip_of(state, &impact, id).map(|chip| (id, chip)))
        .collect();
    TimelinePage {
        window: Some(window),
        whole: Some(all),
        days: busiest_days(items, params.axis),
        more: inside.len() - rows.len(),
        rows,
        turns: milestone_times(state).to_vec(),
        gaps,
        more_gaps,
        feeds,
        chips,
    }
}

/// Lists every entry in the requested window in axis order, for exports.
pub fn entries(state: &State, names: &Names, params: TimelineParams) -> Vec<TimelineRow> {
    let items = items(state, names, params.lanes, params.axis);
    let Some(window) = resolve_window(&items, params, onset(state)) else { return Vec::new() };
    within(&items, window, params.axis).filter_map(|item| build_row(state, item)).collect()
}

fn within(items: &[Item], window: Window, axis: Axis) -> impl DoubleEndedIterator<Item = &Item> {
    items.iter().filter(move |item| {
        let (start, end) = item.on(axis);
        start <= window.end && end >= window.start
    })
}

pub(super) fn build_row(state: &State, item: &Item) -> Option<TimelineRow> {
    let evidence_of = |cites: &[Cite]| {
        cites.iter().filter(|cite| cite.is_evidential()).map(|cite| cite.id).collect::<Vec<_>>()
    };
    let (provenance, evidence) = match item.id {
        AnyId::MomentId(id) => {
            state.moments.get(&id).map(|entry| (entry.told.clone(), evidence_of(&entry.cites)))?
        }
        AnyId::ActionId(id) => state
            .actions
            .get(&id)
            .map(|action| (Provenance::default(), evidence_of(&action.cites)))?,
        AnyId::RetractionId(id) => {
            let refuting = &state.retractions.get(&id)?.killed_by;
            (Provenance::default(), refuting.iter().map(|id| AnyId::from(*id)).collect())
        }
        _ => return None,
    };
    Some(TimelineRow {
        id: item.id,
        occurred: Occurred {
            at: item.at,
            until: item.until.filter(|_| !item.open),
            open: item.open,
            precision: item.precision,
        },
        kind: item.kind,
        text: Prose(item.text.clone()),
        evidence,
        recorded: item.recorded,
        told: provenance,
        fallen: item.fallen,
        said: item.said,
        pinned: state.pinned.contains(&item.id),
    })
}

/// The five busiest days in chronological order.
fn busiest_days(items: &[Item], axis: Axis) -> Vec<(Micros, u32)> {
    let mut counts = std::collections::BTreeMap::<i64, u32>::new();
    for item in items {
        *counts.entry(item.on(axis).0.secs().div_euclid(86_400)).or_default() += 1;
    }
    let mut days: Vec<(i64, u32)> = counts.into_iter().collect();
    days.sort_by_key(|(day, count)| (std::cmp::Reverse(*count), *day));
    days.truncate(5);
    days.sort_unstable();
    days.into_iter().map(|(day, count)| (Micros::from_secs(day * 86_400), count)).collect()
}

/// Returns the longest gaps in chronological order and the number omitted. Gaps are reported only
/// between the incident's onset and end, and only on [`Axis::Occurred`].
fn longest_gaps(state: &State, items: &[Item], params: TimelineParams) -> (Vec<Gap>, usize) {
    let Some(incident) = state.incident.as_ref().filter(|_| params.axis == Axis::Occurred) else {
        return (Vec::new(), 0);
    };
    let began = onset(state).unwrap_or(incident.opened.at);
    let start = params.from.map_or(began, |from| began.max(from));
    let ended = match (&incident.closed, incident.state) {
        (_, IncidentState::Mitigated | IncidentState::Resolved) => {
            state_since(state).unwrap_or(incident.state_since)
        }
        (Some((closed, _)), _) => closed.at,
        // Round down to ten minutes so that the page does not change with every event.
        (None, IncidentState::Investigating) => Micros::from_secs(state.at.secs() / 600 * 600),
    };
    let end = params.to.map_or(ended, |to| ended.min(to));
    if end <= start {
        return (Vec::new(), 0);
    }
    let threshold_secs = i64::from(if params.gap_mins == 0 { 60 } else { params.gap_mins }) * 60;
    let mut found = gaps(items, Window { start, end }, threshold_secs);
    found.sort_by_key(|gap| std::cmp::Reverse(gap.secs()));
    let more = found.len().saturating_sub(MAX_GAPS);
    found.truncate(MAX_GAPS);
    found.sort_by_key(|gap| gap.start);
    let during = |gap: &Window| {
        let covers_gap = |item: &&Item| {
            !item.fallen && item.at <= gap.start && item.until.is_some_and(|until| until >= gap.end)
        };
        items.iter().find(covers_gap).map(|item| item.id)
    };
    // The gap may have grown since the question was asked.
    let concerns_gap = |question: &Question, gap: &Window| {
        state.is_open(question)
            && question.window.is_some_and(|asked| asked.start == gap.start && asked.end <= gap.end)
    };
    let asked = |gap: &Window| {
        state
            .questions
            .values()
            .find(|question| concerns_gap(question, gap))
            .map(|question| question.id)
    };
    (
        found
            .into_iter()
            .map(|gap| Gap { window: gap, during: during(&gap), asked: asked(&gap) })
            .collect(),
        more,
    )
}
