//! Decides when an incident restricts a source.

use crate::decide::check::MAX_SENTENCE_CHARS;
use crate::decide::{Context, Decision};
use crate::model::event::{Event, IncidentEvent, IncidentState, SourceMode};
use crate::model::refusal::Refusal;
use crate::model::state::State;
use std::collections::BTreeSet;

pub(crate) fn set(
    context: &Context<'_>,
    source: &str,
    mode: SourceMode,
    why: &str,
) -> Result<Decision, Refusal> {
    let state = context.state;
    if !list_sources(state).contains(source) {
        let why = "no stream of this incident uses that source";
        return Err(context.missing(why, "Check the source's name."));
    }
    let why = match mode {
        SourceMode::Normal if state.source_mode(source) == mode => return Ok(Decision::default()),
        SourceMode::Normal => context.optional_text("the reason", why, MAX_SENTENCE_CHARS)?,
        _ if state.is_over() => {
            let why = "the incident is resolved or closed";
            return Err(context.conflict(why, "Use an active incident."));
        }
        _ => context.text("the reason", why, MAX_SENTENCE_CHARS)?,
    };
    Ok(IncidentEvent::SourceModeSet { source: source.to_owned(), mode, why }.into())
}

/// Restrictions affect other incidents, so they must not outlast the one that set them.
pub(crate) fn lift_when_incident_ends(state: &State, events: &mut Vec<Event>) {
    let ends = |event: &Event| {
        matches!(
            event,
            Event::Incident(IncidentEvent::Closed { .. })
                | Event::Incident(IncidentEvent::StateChanged {
                    state: IncidentState::Resolved,
                    ..
                })
        )
    };
    if !events.iter().any(ends) {
        return;
    }
    let mode = SourceMode::Normal;
    for source in list_sources(state) {
        if state.source_mode(source) != mode {
            let why = "The incident ended.".to_owned();
            events.push(Event::Incident(IncidentEvent::SourceModeSet {
                source: source.to_owned(),
                mode,
                why,
            }));
        }
    }
}

fn list_sources(state: &State) -> BTreeSet<&str> {
    state.streams.iter().filter_map(|stream| stream.source.as_deref()).collect()
}
