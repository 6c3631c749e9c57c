//! The short brief that a newcomer lands on.

use crate::context::ViewContext;
use crate::inbox::{Message, list_tasks};
use crate::item_title::describe_stale_summary;
use crate::parts::StreamLink;
use evidence::time::Micros;
use ledger::access::invitations::{Obstacle, list_missed};
use ledger::access::solo::list_takeable_streams;
use ledger::id::{ActorId, HypothesisId, StreamKey};
use ledger::model::actor::Names;
use ledger::model::state::{AuthoredText, State};
use ledger::rules::titles::explanation_title;
use ledger::rules::{leading_hypothesis, root_cause};
use ledger::text::one_line;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// About three lines. The full brief beneath has the whole text.
const MAX_TEXT_CHARS: usize = 300;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Arrival {
    /// The impact, or else the incident's description or title.
    pub problem: Statement,
    pub status: Option<Statement>,
    pub explanation: Option<Explanation>,
    pub coordinator: String,
    /// The streams that the viewer owns.
    pub streams: Vec<StreamLink>,
    /// A sentence for each stream that the viewer's link named and that they do not own.
    pub missed: Vec<String>,
    /// The streams that the viewer can take.
    pub free: Vec<StreamLink>,
    /// The viewer's most urgent task.
    pub task: Option<Message>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Statement {
    /// Plain text.
    pub text: String,
    /// Why it is out of date, if it is.
    pub warning: Option<String>,
    /// `None` for a description or title.
    #[serde(default)]
    pub written_at: Option<Micros>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Explanation {
    pub id: HypothesisId,
    pub title: String,
    /// Otherwise it is only the leading hypothesis.
    pub is_root_cause: bool,
}

/// Returns `None` before the incident is opened.
pub fn build_arrival(state: &State, names: &Names, viewer: &ActorId) -> Option<Arrival> {
    let incident = state.incident.as_ref()?;
    let context = ViewContext::new(state, names, viewer);
    let stale = describe_stale_summary(state);
    let description =
        if incident.description.is_empty() { &incident.title } else { &incident.description };
    let owned = state.streams.iter().filter(|stream| stream.owner.as_ref() == Some(viewer));
    let missed = list_missed(state, viewer).into_iter();
    let free = list_takeable_streams(state, viewer);
    Some(Arrival {
        problem: quote_latest(&state.impact, stale.impact).unwrap_or_else(|| Statement {
            text: one_line(description, MAX_TEXT_CHARS),
            warning: None,
            written_at: None,
        }),
        status: quote_latest(&state.stand, stale.status),
        explanation: find_explanation(state),
        coordinator: context.person(&incident.coordinator).name,
        streams: owned.map(|stream| context.stream_link(&stream.key)).collect(),
        missed: missed.filter_map(|(key, why)| describe_missed(&context, &key, why)).collect(),
        free: free.iter().map(|key| context.stream_link(key)).collect(),
        task: list_tasks(state, names, viewer).into_iter().next(),
    })
}

fn quote_latest(versions: &[Arc<AuthoredText>], warning: Option<String>) -> Option<Statement> {
    let latest = versions.last()?;
    let text = one_line(&latest.text, MAX_TEXT_CHARS);
    (!text.is_empty()).then_some(Statement { text, warning, written_at: Some(latest.stamp.at) })
}

fn find_explanation(state: &State) -> Option<Explanation> {
    let cause = root_cause(state);
    let hypothesis = cause.or_else(|| leading_hypothesis(state))?;
    let title = explanation_title(state, hypothesis);
    Some(Explanation { id: hypothesis.id, title, is_root_cause: cause.is_some() })
}

/// `None` once the viewer owns the stream, or its owner has released it.
fn describe_missed(context: &ViewContext<'_>, key: &StreamKey, why: Obstacle) -> Option<String> {
    let stream = context.state.stream(key)?;
    if stream.owner.as_ref() == Some(context.viewer) {
        return None;
    }
    let reason = match why {
        Obstacle::Owned => format!("{} owns it", context.person(stream.owner.as_ref()?).name),
        Obstacle::Role => "your role could not run its queries".to_owned(),
        Obstacle::Source => "you have no access to its source".to_owned(),
    };
    Some(format!("You were invited to {}, but {reason}.", stream.name))
}
