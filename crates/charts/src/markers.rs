//! Marks actions and timeline entries on time charts.

use super::model::{Chart, Line, MarkerKind, Plot, TimeMarker};
use evidence::time::Micros;
use ledger::id::AnyId;
use ledger::model::event::TimelineEntryKind;
use ledger::model::state::State;
use ledger::rules::steps::trigger::Trigger;
use ledger::text::headline;

const MAX_LABEL_CHARS: usize = 80;

/// The place of an item on a chart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Annotation {
    pub id: AnyId,
    pub at: Micros,
    /// The end, if the item is a time span.
    pub until: Option<Micros>,
    /// The display name of the annotated series; may be empty.
    pub series: String,
}

/// An annotation with its words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Marker {
    pub place: Annotation,
    pub label: String,
    /// Actions and changes name a cluster of markers before other entries do.
    pub is_change: bool,
    /// The trigger's line stands out from the others.
    pub is_trigger: bool,
}

impl Marker {
    /// Labels an action or a timeline entry with its title, or else its text.
    pub fn new(state: &State, place: Annotation) -> Self {
        let (text, is_change) = match place.id {
            AnyId::ActionId(id) => (state.actions.get(&id).map(|action| &action.text), true),
            AnyId::MomentId(id) => {
                let entry = state.moments.get(&id);
                let is_change = entry.is_some_and(|entry| entry.kind == TimelineEntryKind::Change);
                (entry.map(|entry| &entry.text), is_change)
            }
            _ => (None, false),
        };
        let title = state.timeline_title(place.id);
        let text = title.as_deref().or(text.map(String::as_str)).unwrap_or_default();
        Self { label: headline(text, MAX_LABEL_CHARS), place, is_change, is_trigger: false }
    }

    /// It has the ID of the entry that it replaces, if there is one.
    pub fn of_trigger(trigger: &Trigger) -> Self {
        let id = trigger.entry.map_or(trigger.id, AnyId::from);
        let place = Annotation { id, at: trigger.at, until: None, series: String::new() };
        Self { place, label: trigger.label.clone(), is_change: true, is_trigger: true }
    }
}

impl From<&Marker> for TimeMarker {
    fn from(Marker { place, label, is_change, is_trigger }: &Marker) -> Self {
        Self {
            name: place.id.to_string(),
            label: label.clone(),
            at: place.at.millis(),
            until: place.until.map(Micros::millis),
            is_change: *is_change,
            kind: if *is_trigger { MarkerKind::Trigger } else { MarkerKind::Entry },
        }
    }
}

impl Chart {
    /// Adds markers to a time chart: a line for an instant, a band for a span and a ring around an
    /// annotated sample. The caption mentions the `omitted` ones. Other charts are unchanged.
    #[must_use]
    pub fn with_markers(mut self, markers: &[Marker], omitted: usize) -> Self {
        if let (Plot::Time(plot), false) = (&mut self.plot, markers.is_empty()) {
            for marker in markers {
                plot.markers.push(marker.into());
                circle_sample(&mut plot.lines, &marker.place);
            }
            self.omissions.markers += omitted;
        }
        self
    }
}

/// Circles the annotated sample, if the chart includes it.
fn circle_sample(lines: &mut [Line], annotation: &Annotation) {
    // A stored entry may name its series by more labels than the chart does.
    let is_stored = |part: &str| {
        let mut stored = annotation.series.split(", ");
        stored.any(|label| label == part || label.split_once('=').is_some_and(|(_, of)| of == part))
    };
    let index = (lines.iter().position(|line| line.name == annotation.series))
        .or_else(|| lines.iter().position(|line| line.name.split(", ").all(is_stored)));
    let Some(line) = index.and_then(|index| lines.get_mut(index)) else { return };
    let sample = line.samples().find(|(at, _)| *at == annotation.at.millis());
    line.rings.extend(sample.map(|sample| (annotation.id.to_string(), sample)));
}
