//! The functions that compute the overview and the shell from an incident's state.
//!
//! Their code loads with the state. Code that the overview reaches calls them through
//! [`LoadedIncident::views`](crate::live::LoadedIncident), because naming one would add it to every
//! download.

use crate::features::note::suggestions::{Suggestion, suggest};
use crate::layout::navigation::Navigation;
use ledger::id::{ActorId, AnyId, HypothesisId, Slug};
use ledger::model::actor::Names;
use ledger::model::state::State;
use ledger::rules::drafts::Drafts;
use views::chip::Chip;
use views::header::Header;
use views::inbox::{Message, list_current};
use views::overview::{HypothesisDetails, Overview};
use views::work::{Work, list_work};
use views::{chat, chip, header, overview};

pub(crate) struct Views {
    pub(crate) header: fn(&State, &Names, &ActorId) -> Option<Header>,
    pub(crate) navigation: fn(&State, &Names) -> Navigation,
    pub(crate) messages: fn(&State, &Names, &ActorId) -> Vec<Message>,
    pub(crate) work: fn(&State, &Names) -> Vec<Work>,
    pub(crate) finding_uses: fn(&State, ledger::id::FindingId) -> Vec<String>,
    pub(crate) overview: fn(&State, &Names, &ActorId, usize) -> Overview,
    pub(crate) hypothesis_details: fn(&State, &Names) -> Vec<(HypothesisId, HypothesisDetails)>,
    pub(crate) drafts: fn(&State) -> Drafts,
    pub(crate) chat_copy: fn(&State, &Slug, &str) -> String,
    pub(crate) chart_revision: fn(&State) -> u64,
    pub(crate) chip: fn(&State, AnyId) -> Option<Chip>,
    pub(crate) suggest: fn(&State, &Names, &str) -> Vec<Suggestion>,
}

pub(crate) static VIEWS: Views = Views {
    header: header::header,
    navigation: Navigation::new,
    messages: list_current,
    work: list_work,
    finding_uses: views::finding_uses::list_uses,
    overview: overview::build_overview,
    hypothesis_details: overview::describe_hypotheses,
    drafts: overview::offer_drafts,
    chat_copy: chat::chat_copy,
    chart_revision: service_types::charts::chart_revision,
    chip: chip::preview_item,
    suggest,
};
