//! The data that the sidebar, the header and citations need beyond the page's frame.

use super::drill::DrillStatus;
use crate::api::codec::Text;
use crate::ui::icon::Icon;
use evidence::time::Micros;
use ledger::access::absence::{find_stand_in_time, is_open_to_takeover};
use ledger::access::stream_requests::{StreamRequest, list_stream_requests};
use ledger::id::{QuestionId, Slug, StreamKey};
use ledger::model::actor::{Name, Names};
use ledger::model::state::{State, Stream};
use ledger::rules::length::{Length, measure_impact};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use views::cautions::Cautions;
use views::claim_context::ClaimContext;
use views::inbox::Message;
use views::question_status::{QuestionStatus, list_statuses};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Navigation {
    pub(super) streams: Vec<StreamEntry>,
    pub(super) shows_kafka: bool,
    /// The title and path of each analysis that has no menu entry of its own.
    #[serde(default)]
    pub(super) analyses: Vec<(String, String)>,
    /// The name of each source, and the CSS classes of its icon.
    #[serde(default)]
    source_icons: Vec<(String, String)>,
    pub(super) private: bool,
    #[serde(default)]
    pub(super) is_open_to_takeover: bool,
    /// The time from which a member may stand in for the coordinator.
    #[serde(default)]
    pub(super) stand_in_time: Option<Micros>,
    pub(super) call_link: Option<String>,
    /// The number and end time of each finished pass.
    pub(super) pass_ends: Vec<(u32, Micros)>,
    /// The viewer's inbox, for as long as the browser has no state.
    #[serde(default)]
    pub(super) messages: Vec<Message>,
    #[serde(default)]
    pub(super) cautions: Cautions,
    /// The authors of findings, the hypotheses that a finding can name, and open contradictions.
    #[serde(default)]
    pub(crate) claims: ClaimContext,
    /// The verdicts and disputes, which a question's row has no field for.
    #[serde(default)]
    questions: Vec<QuestionStatus>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) drill: Option<DrillStatus>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) stream_requests: Vec<StreamRequest>,
    /// Such as `about 6 min`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) impact_length: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct StreamEntry {
    pub(super) key: StreamKey,
    pub(super) name: String,
    #[serde(default)]
    source: Option<String>,
    pub(super) owner: Option<Name>,
}

impl Navigation {
    pub(crate) fn new(state: &State, names: &Names) -> Self {
        let passes = state.passes.iter();
        Self {
            streams: state.streams.iter().map(|stream| StreamEntry::new(stream, names)).collect(),
            shows_kafka: ledger::rules::shows_kafka_views(state),
            private: state.is_private(),
            is_open_to_takeover: is_open_to_takeover(state),
            stand_in_time: find_stand_in_time(state),
            call_link: state.call_link().map(str::to_owned),
            pass_ends: passes
                .filter_map(|pass| Some((pass.number, pass.ended.as_ref()?.stamp.at)))
                .collect(),
            cautions: Cautions::new(state, names),
            claims: ClaimContext::new(state, names),
            questions: list_statuses(state, names),
            drill: DrillStatus::find(state),
            impact_length: measure_impact(state).map(Length::format),
            stream_requests: list_stream_requests(state).map(|(request, _)| request).collect(),
            ..Self::default()
        }
    }

    /// Copies what depends on the server's configuration, and so cannot be computed from the state.
    pub(super) fn with_configuration(self, loaded: &Self) -> Self {
        Self {
            analyses: loaded.analyses.clone(),
            source_icons: loaded.source_icons.clone(),
            ..self
        }
    }

    /// Whether an agent owns the stream.
    pub(crate) fn has_agent(&self, key: &StreamKey) -> bool {
        let stream = self.streams.iter().find(|stream| stream.key == *key);
        stream.and_then(|stream| stream.owner.as_ref()).is_some_and(|owner| owner.agent)
    }

    /// The CSS classes of a stream's icon. A stream without a source holds only attachments.
    pub(super) fn find_icon(&self, stream: &StreamEntry) -> String {
        let found = self.source_icons.iter().find(|(name, _)| stream.source.as_ref() == Some(name));
        found.map_or_else(|| Icon::Clip.class(), |(_, class)| class.clone())
    }
}

#[cfg(feature = "ssr")]
fn choose_icon(source: &service_types::records::SourceDescription) -> Icon {
    match source.descriptor() {
        connector if connector.has_metrics() => Icon::Metric,
        connector if connector.has_documents() => Icon::Lines,
        connector if connector.has_code() => Icon::Code,
        connector if connector.find_language("traces").is_some() => Icon::Path,
        _ => Icon::Search,
    }
}

impl StreamEntry {
    fn new(stream: &Stream, names: &Names) -> Self {
        Self {
            key: stream.key.clone(),
            name: stream.name.clone(),
            source: stream.source.clone(),
            owner: stream.owner.as_ref().and_then(|owner| names.0.get(owner).cloned()),
        }
    }
}

pub(crate) fn use_navigation() -> Memo<Navigation> {
    use_context().unwrap_or_else(|| Memo::new(|_| Navigation::default()))
}

pub(crate) fn use_question_status(id: QuestionId) -> impl Fn() -> Option<QuestionStatus> + Copy {
    let navigation = use_navigation();
    move || navigation.read().questions.iter().find(|status| status.id == id).cloned()
}

#[server(name = ReadNavigation, prefix = "/rpc", endpoint = "navigation", input = GetUrl, output = Text)]
pub async fn load_navigation(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Navigation, ApiError> {
    let snapshot = crate::api::load_snapshot(&slug, at).await?;
    let (state, names) = (&snapshot.state, &snapshot.names);
    let sources = snapshot.frame.sources.iter();
    Ok(Navigation {
        source_icons: sources.map(|card| (card.name.clone(), choose_icon(card).class())).collect(),
        analyses: crate::api::analyses::list_links().await?,
        messages: views::inbox::list_current(state, names, &snapshot.frame.me.actor.id),
        ..Navigation::new(state, names)
    })
}
