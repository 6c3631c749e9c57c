//! Answers the [`ProofRequest`]s of a report or a page from stored evidence.

mod analyses;
mod axis_rows;
mod charts;
mod cited_lines;
mod claims;
mod excerpts;
mod figures;
mod origin;
mod ranked;
mod revision;

pub(crate) use analyses::prove_with_analysis;
pub(super) use cited_lines::{quote_cited_lines, write_cited_lines};
pub(crate) use claims::prove_with;

use super::Reports;
use analysis::framework::proofs::{add_detail, format_window};
use core_services::parsing::{StoredEvidence, hold_memory, track_reads};
use core_services::result_views::View;
use evidence::secrets::mask;
use ledger::claim::{CitedEvidence, Claim, Presentation};
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::event::Profile;
use ledger::model::state::State;
use ledger::rules::evidence_title::{find_given_title, is_named_by_response, title_evidence};
use ledger::rules::incident_start;
use report::model::Report;
use views::proof::{Proof, ProofContent, ProofRequest, Proofs};

/// The default suits a page for the team.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct ProofOptions {
    /// Whether charts are also needed as SVG files.
    pub needs_svg: bool,
    /// Whether no title may be a query.
    pub hides_queries: bool,
    /// Whether proofs name their source and time, and charts have the marks of a report.
    pub is_for_report: bool,
    /// Whether the readers may see the words of any timeline entry.
    pub is_for_team: bool,
}

impl ProofOptions {
    /// `state` is the state that the report was built from.
    pub(crate) fn for_report(report: &Report, state: &State) -> Self {
        Self {
            needs_svg: false,
            hides_queries: report.hides_queries(),
            // A version that is rebuilt keeps the proofs that it was published with.
            is_for_report: !state.predates_editor(),
            is_for_team: report.profile == Profile::Internal,
        }
    }

    fn present(self, request: &ProofRequest) -> Option<Presentation> {
        let mut presentation =
            Presentation { is_for_team: self.is_for_team, ..Presentation::default() };
        if let ProofRequest::Figure(request) = request {
            presentation.figure = Some(request.figure.clone());
            presentation.axis = request.axis;
        }
        (self.is_for_report || presentation.figure.is_some()).then_some(presentation)
    }
}

/// Identifies a proof, given the ledger and its [revision](revision).
pub(crate) type ProofKey = (ProofRequest, ProofOptions);

#[derive(Clone, Copy)]
pub(crate) struct ProofContext<'a> {
    pub service: &'a Reports,
    pub stored: StoredEvidence<'a>,
    pub options: ProofOptions,
    /// Set while a request of a report is answered.
    pub presentation: Option<&'a Presentation>,
}

impl Reports {
    /// The caller must have checked that the reader may see the incident.
    pub(crate) async fn load_proofs(
        &self,
        ledger: &LedgerId,
        state: &State,
        requests: &[ProofRequest],
        options: ProofOptions,
    ) -> Proofs {
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger, state };
        let context = ProofContext { service: self, stored, options, presentation: None };
        let revisions = revision::Revisions::new(context);
        let load_all = async {
            let mut proofs = Proofs::new();
            for request in requests {
                let key = (ledger.clone(), revisions.compute(request), (request.clone(), options));
                let proving = Box::pin(answer(context, request));
                if let Some(proof) = self.charts.memory.cards.proofs.get_or_draw(key, proving).await
                {
                    proofs.insert(request.clone(), proof);
                }
            }
            charts::remove_repeated_key_chart(state, &mut proofs);
            proofs
        };
        // Tracked as a whole, so that all proofs together wait for a failing store only once.
        track_reads(load_all).await.0
    }

    /// A draft changes with each word, so its proof is not cached.
    pub(super) async fn prove_draft(
        &self,
        ledger: &LedgerId,
        state: &State,
        request: &ProofRequest,
    ) -> Option<Proof> {
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger, state };
        let options = ProofOptions { is_for_team: true, ..ProofOptions::default() };
        let context = ProofContext { service: self, stored, options, presentation: None };
        Box::pin(answer(context, request)).await
    }

    /// A reference whose response cannot be read keeps its query as its title.
    pub(super) async fn title_references(
        &self,
        ledger: &LedgerId,
        state: &State,
        report: &mut Report,
    ) {
        let references = report.references.iter().map(|reference| reference.evidence);
        let requests: Vec<ProofRequest> =
            references.filter(|id| is_named_by_response(state, *id)).map(request_whole).collect();
        let proofs = self.load_proofs(ledger, state, &requests, ProofOptions::default()).await;
        for reference in &mut report.references {
            if let Some(proof) = proofs.get(&request_whole(reference.evidence)) {
                reference.title.clone_from(&proof.title);
            } else if let Some(record) = state.evidence.get(&reference.evidence)
                && record.run().is_some_and(|run| run.query.ask.is_promql())
            {
                reference.title = self.charts.title_proof(state, record, ProofOptions::default());
            }
            reference.is_query_in_title = find_given_title(state, reference.evidence).is_none()
                && reference.title.ends_with(&format!(" {}", reference.query));
        }
    }
}

async fn answer(context: ProofContext<'_>, request: &ProofRequest) -> Option<Proof> {
    let presentation = context.options.present(request);
    let context = ProofContext { presentation: presentation.as_ref(), ..context };
    let proof = match request {
        ProofRequest::Figure(request) => Box::pin(figures::prove_figure(context, request)).await,
        _ => prove(context, request).await?,
    };
    Proof::join(proof.split().into_iter().map(|mut part| {
        part.origin = origin::describe_origin(context, request, &part).unwrap_or_default();
        // A chart's file has its caption drawn in, where it could not be masked later.
        part.mask_secrets();
        charts::finish_chart(context, part)
    }))
}

async fn prove(context: ProofContext<'_>, request: &ProofRequest) -> Option<Proof> {
    let state = context.stored.state;
    Some(match request {
        ProofRequest::Claim(claim) if claim.is_hidden() => return None,
        ProofRequest::Claim(claim) => {
            let mut shown = claim.apply_view();
            shown.presentation = context.presentation.cloned().map(Box::new);
            let mut parts = claims::prove_claim(context, &shown).await?.split();
            for part in &mut parts {
                replace_query_title(context, part);
                apply_chosen_title(claim, part);
                part.date_entries(incident_start(state));
                add_search_window(state, part);
                add_reply_caveat(state, part);
            }
            Proof::join(parts)?
        }
        ProofRequest::KeyChart(id) => {
            let mut proof = hold_memory(charts::draw_key_chart(context, *id)).await?;
            add_reply_caveat(state, &mut proof);
            proof
        }
        ProofRequest::Effect(id) => hold_memory(charts::draw_effect(context, *id)).await?,
        _ => return None,
    })
}

fn apply_chosen_title(claim: &Claim, proof: &mut Proof) {
    if let Some(view) = claim.find_view_of(proof.evidence).filter(|view| !view.title.is_empty()) {
        proof.title.clone_from(&view.title);
    }
}

/// Replaces a proof's default title with one that follows the catalog and the options. A title that
/// came from the response, such as a commit's subject, is kept.
fn replace_query_title(context: ProofContext<'_>, proof: &mut Proof) {
    let state = context.stored.state;
    let Some(record) = state.evidence.get(&proof.evidence) else { return };
    let title = title_evidence(state, record);
    if proof.title == title || proof.title == mask(&title) {
        proof.title = context.service.charts.title_proof(state, record, context.options);
    }
}

/// Warns that a tool's reply may be incomplete, unless the proof already says so, as a log excerpt
/// does.
fn add_reply_caveat(state: &State, proof: &mut Proof) {
    if state.rests_on_tool_reply(proof.evidence) && !proof.detail.contains("may be incomplete") {
        add_detail(proof, "The tool's reply may be incomplete");
    }
}

/// A search's counts hold only for its window. Charts and other views give their own times.
fn add_search_window(state: &State, proof: &mut Proof) {
    if let Some(run) = state.find_run(proof.evidence).filter(|_| counts_in_window(state, proof)) {
        add_detail(proof, &format!("Searched {}", format_window(run.query.window)));
    }
}

fn counts_in_window(state: &State, proof: &Proof) -> bool {
    let Some(run) = state.find_run(proof.evidence) else { return false };
    let spec = &run.query.ask;
    let has_other_view =
        View::find(state, proof.evidence).is_some() && spec.exploration().is_none();
    let is_search =
        !(spec.is_promql() || spec.is_calculation() || spec.is_timeless() || has_other_view);
    let has_counts = matches!(
        proof.content,
        ProofContent::Table(_)
            | ProofContent::Log(_)
            | ProofContent::Outcome
            | ProofContent::NoMatchingLines
    );
    is_search && has_counts
}

fn request_whole(id: EvidenceId) -> ProofRequest {
    let claim = Claim { evidence: vec![CitedEvidence::new(id, Vec::new())], ..Claim::default() };
    ProofRequest::Claim(claim)
}
