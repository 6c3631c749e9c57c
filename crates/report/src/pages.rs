//! The post-mortem's page.

use crate::model::Report;
use crate::published::LaterRetractions;
use crate::withdrawn_cause::list_version_warnings;
use crate::{
    CustomerDraft, CustomerStatus, Document, ImageUrls, Lint, NumberPoints, ReportMedia,
    build_report, ids_of, lint,
};
use ledger::id::{ActorId, AnyId, EvidenceId, Slug};
use ledger::model::actor::Names;
use ledger::model::event::{Part, Profile};
use ledger::model::publication::Appendix;
use ledger::model::state::State;
use ledger::rules::evidence_title::UNTITLED;
use ledger::text::Prose;
use serde::{Deserialize, Serialize};
use views::chip::Chips;
use views::context::{ReferencedIds, ViewContext};
use views::follow_up::{FollowUpRow, collect_ids, follow_up_row};
use views::parts::Attribution;
use views::proof::{ProofContent, Proofs};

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

/// The page, with its preview as HTML.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PostMortemPreview {
    /// Its document has the open points, but no sections.
    pub page: PostMortemPage,
    pub html: String,
    /// The `style` of the root element, which puts the title on each printed page.
    pub page_style: String,
    /// The appendices that `html` has.
    pub appendices: Vec<Appendix>,
    pub numbers: NumberPoints,
    /// Set on the customers' page.
    pub customer_status: Option<CustomerStatus>,
    /// Set if `html` shows this draft, which no export contains yet.
    pub customer_draft: Option<CustomerDraft>,
    /// Where the texts of the report may have a password, token or key.
    #[serde(default)]
    pub secrets: Vec<String>,
    /// The open points about what page one leaves out or may overstate.
    #[serde(default)]
    pub gaps: Vec<String>,
    /// The texts that name items which the audience cannot look up.
    #[serde(default)]
    pub texts_to_reword: Vec<String>,
    /// A chart that needs a title, because the audience may not see its query.
    #[serde(default)]
    pub untitled_chart: Option<EvidenceId>,
    /// The server fills this in, because it needs the earlier states.
    #[serde(default)]
    pub later_retractions: Vec<LaterRetractions>,
    /// A sentence for each audience whose newest version has lost its root cause.
    #[serde(default)]
    pub version_warnings: Vec<String>,
}

/// A preview whose proofs are yet to be loaded.
pub struct PendingPreview<'a> {
    pub(super) state: &'a State,
    pub(super) names: &'a Names,
    pub(super) report: Report,
    pub(super) appendices: Vec<Appendix>,
    pub(super) numbers: NumberPoints,
    pub(super) customer_draft: Option<CustomerDraft>,
}

impl<'a> PendingPreview<'a> {
    /// Returns `None` before the incident is opened.
    pub fn build(
        state: &'a State,
        names: &'a Names,
        profile: Profile,
        appendices: Vec<Appendix>,
        numbers: NumberPoints,
    ) -> Option<Self> {
        let mut customer_draft = None;
        let report = if profile == Profile::Customer {
            let mut shown = state.clone();
            if CustomerStatus::of(state) == CustomerStatus::NotAccepted {
                let draft = CustomerDraft::of(state);
                draft.clone().apply_to(&mut shown);
                // A version that was published without a text does not contain the draft.
                shown.published.clear();
                customer_draft = Some(draft);
            }
            // As in the export, customers see no marks on numbers.
            build_report(&shown, names, profile, &appendices, &NumberPoints::default())?
        } else {
            build_report(state, names, profile, &appendices, &numbers)?
        };
        Some(Self { state, names, report, appendices, numbers, customer_draft })
    }

    pub fn report_mut(&mut self) -> &mut Report {
        &mut self.report
    }

    pub fn render(self, slug: &Slug, viewer: &ActorId, proofs: &Proofs) -> PostMortemPreview {
        let url = format!("/i/{slug}");
        let images = link_images(&self.report, self.state, proofs, &url);
        let html = self.report.render_article(ReportMedia { proofs, images: &images }, &url);
        self.finish(viewer, proofs, html)
    }

    pub(super) fn finish(
        self,
        viewer: &ActorId,
        proofs: &Proofs,
        html: String,
    ) -> PostMortemPreview {
        let Self { state, names, report, appendices, numbers, customer_draft } = self;
        let page_style = report.to_page_style();
        let secrets = report.describe_secrets();
        let texts_to_reword = report.list_texts_to_reword(state);
        let untitled = proofs.values().find(|proof| proof.title == UNTITLED);
        let outline = Document {
            title: report.title,
            facts: report.facts,
            // The editor lists the open points for every audience.
            lint: if report.lint.is_empty() { lint(state) } else { report.lint },
            sections: Vec::new(),
            fallen: Vec::new(),
            seq: report.seq,
        };
        let is_for_customers = report.profile == Profile::Customer;
        PostMortemPreview {
            page: build_page(state, names, viewer, report.profile, outline),
            html,
            page_style,
            appendices,
            numbers,
            customer_status: if is_for_customers { Some(CustomerStatus::of(state)) } else { None },
            customer_draft,
            secrets,
            texts_to_reword,
            untitled_chart: untitled.map(|proof| proof.evidence),
            later_retractions: Vec::new(),
            version_warnings: list_version_warnings(state),
            gaps: crate::list_gaps(state),
        }
    }
}

/// The addresses of a report's images on a page of Inquest.
pub(super) fn link_images(
    report: &Report,
    state: &State,
    proofs: &Proofs,
    incident_url: &str,
) -> ImageUrls {
    let image_proofs = proofs.values().filter(|proof| proof.content == ProofContent::Picture);
    let images =
        report.list_images(state).into_iter().chain(image_proofs.map(|proof| proof.evidence));
    images.map(|id| (id, format!("{incident_url}/{id}/raw"))).collect()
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
    let version = |one: &std::sync::Arc<ledger::model::state::Published>| VersionRow {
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
