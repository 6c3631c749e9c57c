//! The header shown on every page of an incident.

use crate::context::ViewContext;
use crate::hypothesis_standing::needs_answer;
use crate::note::has_conflict;
use crate::parts::{Attribution, Person};
use crate::question_status::find_request;
use evidence::time::Micros;
use ledger::access::solo::{is_idle_opener, list_takeable_streams};
use ledger::id::{ActorId, AnyId, EvidenceId, ParagraphId, QuestionId, StreamKey};
use ledger::model::actor::Names;
use ledger::model::event::{IncidentState, Role};
use ledger::model::state::{Problem, State, Watch, WatchReading};
use ledger::rules::action_status::pending_actions;
use ledger::rules::evidence_title::title_evidence;
use ledger::rules::retraction_impact::needs_no_review;
use ledger::rules::{milestone_times, state_since};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Header {
    /// Sequence number of the last event included.
    pub seq: u64,
    pub title: String,
    /// From 1 (most severe) to 5.
    pub severity: u8,
    pub state: IncidentState,
    pub state_since: Micros,
    /// When the problem began, if known.
    pub onset: Option<Micros>,
    pub opened: Attribution,
    /// When, by whom and why it was closed.
    pub closed: Option<(Attribution, String)>,
    /// Whether one person both coordinates and investigates.
    pub solo: bool,
    pub description: String,
    /// Labels of the alert it was opened from.
    pub labels: Vec<(String, String)>,
    pub coordinator: Person,
    pub me: Me,
    /// In order of joining. An account that only lent its token to a webhook is left out.
    pub members: Vec<(Person, Role)>,
    /// When the next update is due.
    pub update_due: Option<Micros>,
    pub needs_you: NeedsYou,
    pub watch: Option<WatchView>,
    /// The author and reason of each redaction, oldest first.
    pub redactions: Vec<(Attribution, String)>,
    /// Inconsistencies found while folding the ledger.
    pub problems: Vec<Problem>,
    /// Set if the ledger contains events that this build cannot read.
    pub read_only: bool,
}

/// A query that is rerun periodically and shown to everyone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchView {
    /// The run being repeated.
    pub evidence: EvidenceId,
    pub stream: StreamKey,
    /// The query text.
    pub reads: String,
    /// Whether it is a PromQL query, which can measure an action's effect.
    pub is_metric: bool,
    pub every_secs: u32,
    pub pinned: Attribution,
    /// Whether the viewer may stop the watch.
    pub may_end: bool,
    pub last: Option<WatchReading>,
    /// Time and headline of recent readings, oldest first.
    pub series: Vec<(Micros, String)>,
}

/// The viewer's role and streams in an incident.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Me {
    /// `None` until the viewer's first write.
    pub role: Option<Role>,
    pub coordinates: bool,
    /// Joined through a link, so the name is unverified.
    pub by_link: bool,
    pub owns: Vec<StreamKey>,
    /// Streams the viewer may query: those they own, unless they coordinate a non-solo incident,
    /// and then those that a query would take.
    pub asks: Vec<StreamKey>,
}

impl Me {
    /// Where the viewer can query for a question that is filed in `filed`. For a question that they
    /// are to answer, a stream of their own will do.
    pub fn find_query_stream(&self, filed: &StreamKey, is_answerer: bool) -> Option<&StreamKey> {
        let own = || self.asks.iter().find(|key| is_answerer && self.owns.contains(key));
        self.asks.iter().find(|key| *key == filed).or_else(own)
    }
}

/// Items that need the viewer's attention.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NeedsYou {
    /// Unseen questions that the viewer is to answer.
    pub questions: Vec<QuestionId>,
    /// The viewer's items that depend on a retracted claim.
    pub fallen: Vec<AnyId>,
    /// Paragraphs where the viewer's edit conflicts with another.
    pub conflicts: Vec<ParagraphId>,
}

impl NeedsYou {
    /// The total shown in the browser tab's title.
    pub fn count(&self) -> usize {
        self.questions.len() + self.fallen.len() + self.conflicts.len()
    }
}

/// Returns `None` if the opening event is missing or unreadable.
pub fn header(state: &State, names: &Names, viewer: &ActorId) -> Option<Header> {
    let context = ViewContext::new(state, names, viewer);
    let incident = state.incident.as_ref()?;
    let [onset, ..] = milestone_times(state);
    let mut members: Vec<_> = state.members.iter().collect();
    members.retain(|(id, _)| *id == viewer || !is_idle_opener(state, id));
    members.sort_by_key(|(_, member)| member.since);
    Some(Header {
        seq: state.seq,
        title: incident.title.clone(),
        severity: incident.severity,
        state: incident.state,
        state_since: state_since(state)?,
        onset: onset.at,
        opened: context.attribution(&incident.opened),
        closed: incident
            .closed
            .as_ref()
            .map(|(stamp, why)| (context.attribution(stamp), why.clone())),
        solo: incident.solo,
        description: incident.description.clone(),
        labels: incident.labels.iter().map(|(name, value)| (name.clone(), value.clone())).collect(),
        coordinator: context.person(&incident.coordinator),
        me: viewer_role(state, viewer),
        members: members
            .into_iter()
            .map(|(id, member)| (context.person(id), member.role))
            .collect(),
        update_due: state.update_due,
        needs_you: collect_pending(&context),
        watch: state.watch.as_ref().map(|watch| watch_view(&context, watch)),
        redactions: state
            .redactions
            .iter()
            .map(|one| (context.attribution(&one.stamp), one.why.clone()))
            .collect(),
        problems: state.problems.clone(),
        read_only: state.unreadable > 0,
    })
}

fn watch_view(context: &ViewContext<'_>, watch: &Watch) -> WatchView {
    let record = context.state.evidence.get(&watch.evidence);
    WatchView {
        evidence: watch.evidence,
        stream: record.map_or_else(|| StreamKey(String::new()), |record| record.stream.clone()),
        is_metric: record
            .and_then(|record| record.run())
            .is_some_and(|run| run.query.ask.is_promql()),
        reads: record.map_or_else(String::new, |record| title_evidence(context.state, record)),
        every_secs: watch.every_secs,
        pinned: context.attribution(&watch.pinned),
        may_end: watch.pinned.by == *context.viewer
            || viewer_role(context.state, context.viewer).coordinates,
        last: watch.readings.last().cloned().map(|mut reading| {
            reading.headline = context.state.apply_unit(watch.evidence, reading.headline);
            reading
        }),
        series: watch
            .readings
            .iter()
            .map(|reading| (reading.executed_at, reading.headline.text.clone()))
            .collect(),
    }
}

pub(super) fn viewer_role(state: &State, viewer: &ActorId) -> Me {
    let member = state.members.get(viewer);
    let removed = state.assigned_roles.get(viewer) == Some(&None);
    let role = member.map(|member| member.role).or(removed.then_some(Role::Reader));
    let solo = state.incident.as_ref().is_some_and(|incident| incident.solo);
    let coordinates = role == Some(Role::Coordinator)
        || state.incident.as_ref().is_some_and(|incident| incident.coordinator == *viewer);
    let owned = state.streams.iter().filter(|stream| stream.owner.as_ref() == Some(viewer));
    let owns: Vec<StreamKey> = owned.clone().map(|stream| stream.key.clone()).collect();
    let may_ask = !matches!(role, Some(Role::Reader | Role::Responder)) && (solo || !coordinates);
    let queryable = owned
        .filter(|stream| may_ask && stream.source.is_some())
        .map(|stream| stream.key.clone())
        .chain(list_takeable_streams(state, viewer))
        .collect();
    Me {
        role,
        coordinates,
        by_link: member.is_some_and(|member| member.by_link),
        owns,
        asks: queryable,
    }
}

pub(super) fn collect_pending(context: &ViewContext<'_>) -> NeedsYou {
    let state = context.state;
    let unseen = state.questions.values().filter(|question| {
        find_request(state, question).by != *context.viewer
            && question.seen.is_none()
            && needs_answer(state, question)
            && state.find_answerer(question) == Some(context.viewer)
    });
    let is_author = |id: &AnyId| {
        let by = match id {
            AnyId::FindingId(id) => state.findings.get(id).map(|finding| &finding.recorded.by),
            AnyId::HypothesisId(id) => {
                state.hypotheses.get(id).map(|hypothesis| &hypothesis.noted.by)
            }
            AnyId::ParagraphId(id) => state.paragraphs.get(id).map(|note| &note.written.by),
            AnyId::MomentId(id) => state.moments.get(id).map(|entry| &entry.recorded.by),
            // Whoever last vouched for it must think again before it is done.
            AnyId::ActionId(id) => {
                pending_actions(state).find(|action| action.id == *id).map(|action| {
                    action.decided.as_ref().map_or(&action.proposed.by, |(stamp, ..)| &stamp.by)
                })
            }
            _ => None,
        };
        by == Some(context.viewer)
    };
    let conflicting = state.paragraphs.values().filter(|paragraph| {
        let mut heads = paragraph
            .versions
            .iter()
            .filter(|version| paragraph.heads.contains(&version.stamp.seq));
        has_conflict(state, paragraph) && heads.any(|head| head.stamp.by == *context.viewer)
    });
    NeedsYou {
        questions: unseen.map(|question| question.id).collect(),
        fallen: context
            .impact
            .affected()
            .filter(is_author)
            .filter(|id| !needs_no_review(context.state, *id))
            .collect(),
        conflicts: conflicting.map(|paragraph| paragraph.id).collect(),
    }
}
