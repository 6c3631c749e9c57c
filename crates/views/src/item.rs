//! The detail page of any item, such as `/i/<slug>/E-17`.

use crate::action::{ActionPage, action_page};
use crate::contradiction::{ContradictionPage, contradiction_page};
use crate::evidence::{EvidencePage, evidence_page};
use crate::finding::{FindingPage, RetractionPage, finding_page, retraction_page};
use crate::follow_up::{FollowUpPage, follow_up_page};
use crate::hypothesis::{HypothesisPage, hypothesis_page};
use crate::note::{ParagraphPage, paragraph_page};
use crate::prediction::{PredictionPage, prediction_page};
use crate::question::{QuestionPage, question_page};
use crate::timeline_entry::{TimelineEntryPage, timeline_entry_page};
use ledger::id::{ActorId, AnyId};
use ledger::model::actor::Names;
use ledger::model::state::State;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ItemPage {
    /// `E-17`.
    Evidence(Box<EvidencePage>),
    /// `Q-4`.
    Question(Box<QuestionPage>),
    /// `F-12`.
    Finding(Box<FindingPage>),
    /// `H-3`.
    Hypothesis(Box<HypothesisPage>),
    /// `R-5`.
    Retraction(Box<RetractionPage>),
    /// `N-9`.
    Paragraph(Box<ParagraphPage>),
    /// `M-20`.
    Moment(Box<TimelineEntryPage>),
    /// `A-6`.
    Action(Box<ActionPage>),
    /// `P-2`.
    Prediction(Box<PredictionPage>),
    /// `X-1`.
    Contradiction(Box<ContradictionPage>),
    /// `U-2`.
    FollowUp(Box<FollowUpPage>),
}

pub fn item_page(state: &State, names: &Names, viewer: &ActorId, id: AnyId) -> Option<ItemPage> {
    match id {
        AnyId::EvidenceId(id) => {
            evidence_page(state, names, viewer, id).map(|page| ItemPage::Evidence(Box::new(page)))
        }
        AnyId::QuestionId(id) => {
            question_page(state, names, viewer, id).map(|page| ItemPage::Question(Box::new(page)))
        }
        AnyId::FindingId(id) => {
            finding_page(state, names, viewer, id).map(|page| ItemPage::Finding(Box::new(page)))
        }
        AnyId::HypothesisId(id) => hypothesis_page(state, names, viewer, id)
            .map(|page| ItemPage::Hypothesis(Box::new(page))),
        AnyId::RetractionId(id) => retraction_page(state, names, viewer, id)
            .map(|page| ItemPage::Retraction(Box::new(page))),
        AnyId::ParagraphId(id) => {
            paragraph_page(state, names, viewer, id).map(|page| ItemPage::Paragraph(Box::new(page)))
        }
        AnyId::MomentId(id) => timeline_entry_page(state, names, viewer, id)
            .map(|page| ItemPage::Moment(Box::new(page))),
        AnyId::ActionId(id) => {
            action_page(state, names, viewer, id).map(|page| ItemPage::Action(Box::new(page)))
        }
        AnyId::PredictionId(id) => prediction_page(state, names, viewer, id)
            .map(|page| ItemPage::Prediction(Box::new(page))),
        AnyId::ContradictionId(id) => contradiction_page(state, names, viewer, id)
            .map(|page| ItemPage::Contradiction(Box::new(page))),
        AnyId::FollowUpId(id) => {
            follow_up_page(state, names, viewer, id).map(|page| ItemPage::FollowUp(Box::new(page)))
        }
    }
}
