//! The post-mortem and handover brief pages.

use crate::actor::Names;
use crate::event::{Part, Profile};
use crate::id::{ActorId, AnyId, EvidenceId};
use crate::post_mortem::{
    Appendix, Document, Lint, NumberPoints, brief_with_names, build_with_number_points, ids_of,
    lint,
};
use crate::state::State;
use crate::text::Prose;
use crate::view::chip::Chips;
use crate::view::context::{ReferencedIds, ViewContext};
use crate::view::follow_up::{FollowUpRow, collect_ids, follow_up_row};
use crate::view::parts::Attribution;
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use crate::compat::view_post_mortem::*;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PostMortemPage {
    /// The document as it would be exported now.
    pub document: Document,
    pub profile: Profile,
    /// The editable sections and their manual text.
    pub parts: Vec<(Part, Prose)>,
    /// Open ones first.
    pub follow_ups: Vec<FollowUpRow>,
    /// Name and alias pairs for non-internal profiles.
    pub aliases: Vec<(String, String)>,
    /// Newest first.
    pub versions: Vec<VersionRow>,
    /// Items pinned to the post-mortem.
    pub pinned: Vec<AnyId>,
    /// Whether the viewer is the coordinator.
    pub coordinates: bool,
    pub chips: Chips,
}

/// The page, and what its preview needs in order to match the export.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PostMortemEditor {
    pub page: PostMortemPage,
    pub appendices: Vec<Appendix>,
    /// The open points that the export lists.
    pub exported_points: Vec<String>,
    pub images: Vec<EvidenceId>,
    /// Pasted texts that the document quotes.
    pub excerpts: Vec<EvidenceId>,
}

/// A published version.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VersionRow {
    /// Starts at 1.
    pub version: u32,
    pub profile: Profile,
    /// Sequence number of the last event included.
    pub upto: u64,
    pub published: Attribution,
    /// The change summary; may be empty.
    pub why: String,
    pub signed: Vec<Attribution>,
    pub signed_by_me: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BriefPage {
    pub document: Document,
    pub chips: Chips,
}

/// Returns `None` before the incident is opened.
pub fn post_mortem_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    profile: Profile,
) -> Option<PostMortemPage> {
    let (appendices, numbers) = (Appendix::defaults(), NumberPoints::default());
    Some(build_post_mortem_editor(state, names, viewer, profile, &appendices, &numbers)?.page)
}

/// Returns `None` before the incident is opened. `numbers` are among the exported open points.
pub fn build_post_mortem_editor(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    profile: Profile,
    appendices: &[Appendix],
    numbers: &NumberPoints,
) -> Option<PostMortemEditor> {
    let (mut document, exported_points) =
        build_with_number_points(state, names, profile, appendices, numbers)?;
    // The editor lists the open points for every audience.
    if document.lint.is_empty() {
        document.lint = lint(state);
    }
    Some(PostMortemEditor {
        appendices: appendices.to_vec(),
        exported_points,
        images: document.list_images(state),
        excerpts: document.list_excerpts(state),
        page: build_page(state, names, viewer, profile, document),
    })
}

fn build_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    profile: Profile,
    document: Document,
) -> PostMortemPage {
    let context = ViewContext::new(state, names, viewer);
    let mut referenced = ReferencedIds::default();
    referenced.ids(&ids_of(&document));
    referenced.ids(&document.lint.iter().filter_map(Lint::target).collect::<Vec<_>>());
    let mut follow_ups: Vec<FollowUpRow> =
        state.follow_ups.values().map(|follow_up| follow_up_row(&context, follow_up)).collect();
    follow_ups.sort_by_key(|row| (row.closed.is_some(), row.id));
    for row in &follow_ups {
        collect_ids(row, &mut referenced);
    }
    let version = |one: &std::sync::Arc<crate::state::Published>| VersionRow {
        version: one.version,
        profile: one.profile,
        upto: one.upto,
        published: context.attribution(&one.stamp),
        why: one.why.clone(),
        signed: one.signed.iter().map(|stamp| context.attribution(stamp)).collect(),
        signed_by_me: one.signed.iter().any(|stamp| stamp.by == *viewer),
    };
    let written =
        |part: Part| state.parts.get(&part).map(|written| written.text.clone()).unwrap_or_default();
    PostMortemPage {
        chips: context.chips(&referenced),
        profile,
        parts: Part::ALL.into_iter().map(|part| (part, Prose(written(part)))).collect(),
        follow_ups,
        aliases: state.aliases.iter().map(|(name, alias)| (name.clone(), alias.clone())).collect(),
        versions: state.published.iter().rev().map(version).collect(),
        pinned: state.pinned.iter().copied().collect(),
        coordinates: state
            .incident
            .as_ref()
            .is_some_and(|incident| incident.coordinator == *viewer),
        document,
    }
}

/// Returns `None` before the incident is opened.
pub fn brief_page(state: &State, names: &Names, viewer: &ActorId) -> Option<BriefPage> {
    let document = brief_with_names(state, names)?;
    let mut referenced = ReferencedIds::default();
    referenced.ids(&ids_of(&document));
    Some(BriefPage { chips: ViewContext::new(state, names, viewer).chips(&referenced), document })
}
