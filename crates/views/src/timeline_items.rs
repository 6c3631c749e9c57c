//! Collects the entries, actions and retractions of the timeline, and gives each a lane.

mod category;
mod cited;
mod lane;
mod repeats;
pub(crate) mod trigger;

pub use category::Category;
pub use cited::{find_time_bounds, is_entry_cited, is_row_cited, list_cited_changes};
pub use lane::is_from_stream;
pub(crate) use repeats::find_repeated_actions;
pub use repeats::repeats_action;

use evidence::time::{Micros, Window};
use lane::{LaneInput, lane_of, stream_of};
use ledger::id::AnyId;
use ledger::model::actor::Names;
use ledger::model::event::{Occurred, Precision, TimelineEntryKind};
use ledger::model::state::{Retraction, Stamp, State};
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// A general timeline entry.
    Moment,
    /// A system change, such as a deployment, configuration change or election.
    Change,
    Alert,
    /// An action taken by responders.
    Action,
    /// Placed at the time it was recorded.
    Retraction,
}

impl Kind {
    pub fn label(self) -> &'static str {
        match self {
            Self::Moment => "moment",
            Self::Change => "change",
            Self::Alert => "alert",
            Self::Action => "action",
            Self::Retraction => "retraction",
        }
    }
}

impl From<TimelineEntryKind> for Kind {
    fn from(kind: TimelineEntryKind) -> Self {
        match kind {
            TimelineEntryKind::Moment => Self::Moment,
            TimelineEntryKind::Change => Self::Change,
            TimelineEntryKind::Alert => Self::Alert,
        }
    }
}

/// Selects the timestamp that positions an item.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Axis {
    /// When it happened.
    #[default]
    Occurred,
    /// When it was recorded.
    Recorded,
}

/// How items are grouped into lanes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Lanes {
    /// By stream; changes and alerts get their own lanes.
    Stream,
    /// By the broker named in the text or, failing that, in the original author field.
    Broker,
    /// By [`Category`].
    #[default]
    Kind,
    /// By the person who recorded the item.
    Person,
}

/// An item's position in its correction history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Revision {
    /// Never corrected.
    Once,
    /// A superseded version. Appears only on [`Axis::Recorded`].
    Before,
    /// The latest correction.
    Anew,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    pub id: AnyId,
    /// Time of occurrence, or the start of a span.
    pub at: Micros,
    /// The end of a span. An ongoing span extends to the latest event.
    pub until: Option<Micros>,
    /// Whether the span is ongoing.
    pub open: bool,
    pub precision: Precision,
    /// When this version was recorded.
    pub recorded: Micros,
    pub kind: Kind,
    pub lane: String,
    /// Unparsed markup, because most items are never drawn individually.
    pub text: String,
    /// Whether it was retracted.
    pub fallen: bool,
    /// Whether this version is a correction or was superseded by one.
    pub said: Revision,
}

impl Item {
    /// The item's start and end on `axis`.
    pub fn on(&self, axis: Axis) -> (Micros, Micros) {
        match axis {
            Axis::Occurred => (self.at, self.until.unwrap_or(self.at)),
            Axis::Recorded => (self.recorded, self.recorded),
        }
    }
}

/// Once the incident is over, nobody records the end of a span, so it is not called ongoing.
pub fn format_occurred(state: &State, occurred: Occurred) -> String {
    if state.is_over() && occurred.open {
        let start = Occurred { open: false, ..occurred }.short();
        return format!("from {start}, no end recorded");
    }
    occurred.short()
}

/// Collects all items, sorted along `axis`. [`Axis::Recorded`] includes every version of a
/// corrected entry.
pub fn items(state: &State, names: &Names, lanes: Lanes, axis: Axis) -> Vec<Item> {
    let lane = |of: &LaneInput<'_>| lane_of(state, names, lanes, of);
    let mut items =
        Vec::with_capacity(state.moments.len() + state.actions.len() + state.retractions.len());
    for entry in state.timeline_entries() {
        let kind = Kind::from(entry.kind);
        let item = |stamp: &Stamp, occurred: Occurred, text: &str, revision: Revision| Item {
            id: entry.id.into(),
            at: occurred.at,
            until: if occurred.open { Some(state.at.max(occurred.at)) } else { occurred.until },
            open: occurred.open,
            precision: occurred.precision,
            recorded: stamp.at,
            kind,
            lane: lane(&LaneInput {
                id: entry.id.into(),
                kind,
                by: &stamp.by,
                text,
                author: &entry.told.who,
                stream: entry.stream.as_ref(),
                cites: &entry.cites,
            }),
            text: text.to_owned(),
            fallen: state.is_retracted(entry.id),
            said: revision,
        };
        if axis == Axis::Recorded {
            items.extend(
                entry
                    .earlier
                    .iter()
                    .map(|(stamp, occurred, text)| item(stamp, *occurred, text, Revision::Before)),
            );
        }
        items.push(match &entry.corrected {
            Some(corrected) => item(corrected, entry.occurred, &entry.text, Revision::Anew),
            None => item(&entry.recorded, entry.occurred, &entry.text, Revision::Once),
        });
    }
    let actions = state.actions.values().filter_map(|action| {
        let done = action.done.as_ref()?;
        let corrected = done.corrected.as_ref().filter(|_| axis == Axis::Occurred);
        Some(Item {
            id: action.id.into(),
            at: done.at,
            until: None,
            open: false,
            precision: Precision::Second,
            recorded: corrected.unwrap_or(&done.recorded).at,
            kind: Kind::Action,
            lane: lane(&LaneInput {
                id: action.id.into(),
                kind: Kind::Action,
                by: &done.recorded.by,
                text: &action.text,
                author: "",
                stream: None,
                cites: &action.cites,
            }),
            text: action.text.clone(),
            fallen: state.is_retracted(action.id),
            said: corrected.map_or(Revision::Once, |_| Revision::Anew),
        })
    });
    let retraction_stream = |retraction: &Retraction| {
        let refuting = retraction.killed_by.iter().map(|id| AnyId::from(*id));
        std::iter::once(retraction.claim).chain(refuting).find_map(|id| stream_of(state, id))
    };
    let retractions = state.retractions.values().map(|retraction| Item {
        id: retraction.id.into(),
        at: retraction.stamp.at,
        until: None,
        open: false,
        precision: Precision::Second,
        recorded: retraction.stamp.at,
        kind: Kind::Retraction,
        lane: lane(&LaneInput {
            id: retraction.id.into(),
            kind: Kind::Retraction,
            by: &retraction.stamp.by,
            text: &retraction.why,
            author: "",
            stream: retraction_stream(retraction),
            cites: &[],
        }),
        text: format!("{} retracted. Reason: {}", retraction.claim, retraction.why),
        fallen: false,
        said: Revision::Once,
    });
    items.extend(actions);
    items.extend(retractions);
    items.sort_by_key(|item| (item.on(axis).0, item.id));
    items
}

/// The window that covers all items, plus a margin; `None` if there are no items.
pub fn extent<'a>(items: impl IntoIterator<Item = &'a Item>, axis: Axis) -> Option<Window> {
    let spans = items.into_iter().map(|item| item.on(axis));
    let (start, end) = spans.reduce(|(start, end), (from, to)| (start.min(from), end.max(to)))?;
    let margin = ((end.0 - start.0) / 50).max(60_000_000);
    Some(Window {
        start: Micros(start.0.saturating_sub(margin)),
        end: Micros(end.0.saturating_add(margin)),
    })
}

/// Finds intervals longer than `longer_secs` in which no unretracted item starts or ends. A span
/// that merely continues does not fill a gap.
pub fn gaps(items: &[Item], window: Window, longer_secs: i64) -> Vec<Window> {
    let active = items.iter().filter(|item| !item.fallen);
    let mut times: Vec<Micros> = active
        .flat_map(|item| [Some(item.at), item.until.filter(|_| !item.open)])
        .flatten()
        .collect();
    times.retain(|at| window.start < *at && *at < window.end);
    times.extend([window.start, window.end]);
    times.sort_unstable();
    let between = times
        .iter()
        .zip(times.iter().skip(1))
        .map(|(start, end)| Window { start: *start, end: *end });
    between
        .filter(|gap| gap.end.0.saturating_sub(gap.start.0) > longer_secs.saturating_mul(1_000_000))
        .collect()
}
