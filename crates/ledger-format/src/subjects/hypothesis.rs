//! The stored form of the events about hypotheses.

use super::stored_forms;
use crate::attribute::{Name, Stored};
use crate::steps;
use ledger::id::{AnyId, HypothesisId};
use ledger::model::event::{Event, HypothesisEvent};
use ledger::model::redacted::REDACTED;
use ledger::subjects::hypothesis::Bearing;

stored_forms! {
    HypothesisEvent
    kinds {
        HunchNoted => "hunch.noted",
        Proposed => "hypothesis.proposed",
        RefuterAdded => "refuter.added",
        RefuterLookedFor => "refuter.looked_for",
        Related => "hypothesis.related",
        Demoted => "hypothesis.demoted",
        CauseProposed => "cause.proposed",
        EvidenceRated => "evidence.rated",
        AnswerExpected => "answer.expected",
        PredictionSealed => "prediction.sealed" up to 2,
        PredictionScored => "prediction.scored",
        ContradictionNoted => "contradiction.noted",
        ContradictionExplained => "contradiction.explained",
    }
    attributes {
        HypothesisEvent::DisputeKeptOpen { contradiction } => {
            Stored::from_flag(Name::AgentAmendment, true).on(*contradiction).into()
        }
        HypothesisEvent::FindingLinked { hypothesis, finding, bearing } => {
            let name = match bearing {
                Some(Bearing::Supports) => Name::SupportedBy,
                Some(Bearing::RulesOut) => Name::RuledOutBy,
                None => Name::UnlinkedFinding,
            };
            let finding = finding.map_or_else(|| REDACTED.to_owned(), String::from);
            Stored::from_text(name, finding).on(*hypothesis).into()
        }
        HypothesisEvent::StepsWritten { hypothesis, steps, cites } => {
            steps::encode(steps).on(*hypothesis).citing(cites).into()
        }
        HypothesisEvent::Reopened { hypothesis, why, cites } => {
            Stored::from_text(Name::Dispute, why).on(*hypothesis).citing(cites).into()
        }
        HypothesisEvent::MarkedContributing { hypothesis, how, cites } => {
            Stored::from_text(Name::ContributingFactor, how).on(*hypothesis).citing(cites).into()
        }
        HypothesisEvent::Superseded { hypothesis, successor } => {
            Stored::from_optional_text(Name::SupersededBy, *successor).on(*hypothesis).into()
        }
        HypothesisEvent::Merged { hypothesis, survivor } => {
            Stored::from_optional_text(Name::AbsorbedBy, *survivor).on(*hypothesis).into()
        }
        HypothesisEvent::MergeDamaged { hypothesis, survivor } => {
            Stored::from_text(Name::AbsorbedBy, survivor).on(*hypothesis).into()
        }
        HypothesisEvent::StepsCopied { hypothesis, positions } => {
            let positions = Some(positions).filter(|positions| !positions.is_empty());
            Stored::from_optional_json(Name::CopiedSteps, positions).on(*hypothesis).into()
        }
        HypothesisEvent::ConclusionDrafted { hypothesis, text } => {
            Stored::from_text(Name::DraftConclusion, text).on(*hypothesis).into()
        }
        HypothesisEvent::Concluded { hypothesis } => {
            Stored::from_flag(Name::Conclusion, true).on(*hypothesis).into()
        }
    }
}

pub(super) fn decode(stored: &Stored) -> Option<Event> {
    let event = match stored.item? {
        AnyId::HypothesisId(hypothesis) => decode_field(stored, hypothesis)?,
        AnyId::ContradictionId(contradiction)
            if stored.name == Name::AgentAmendment && stored.flag() =>
        {
            HypothesisEvent::DisputeKeptOpen { contradiction }
        }
        _ => return None,
    };
    Some(event.into())
}

fn decode_field(stored: &Stored, hypothesis: HypothesisId) -> Option<HypothesisEvent> {
    let cites = stored.cites.clone();
    let link =
        |bearing| HypothesisEvent::FindingLinked { hypothesis, finding: stored.parse(), bearing };
    Some(match stored.name {
        Name::SupportedBy => link(Some(Bearing::Supports)),
        Name::RuledOutBy => link(Some(Bearing::RulesOut)),
        Name::UnlinkedFinding => link(None),
        Name::Steps => {
            HypothesisEvent::StepsWritten { hypothesis, steps: steps::decode(stored), cites }
        }
        Name::Dispute => {
            HypothesisEvent::Reopened { hypothesis, why: stored.optional_text()?, cites }
        }
        Name::ContributingFactor => {
            HypothesisEvent::MarkedContributing { hypothesis, how: stored.text(), cites }
        }
        Name::SupersededBy => HypothesisEvent::Superseded { hypothesis, successor: stored.parse() },
        Name::AbsorbedBy => match stored.parse() {
            None if !stored.is_cleared() => {
                HypothesisEvent::MergeDamaged { hypothesis, survivor: stored.text() }
            }
            survivor => HypothesisEvent::Merged { hypothesis, survivor },
        },
        Name::CopiedSteps => HypothesisEvent::StepsCopied {
            hypothesis,
            positions: stored.json().unwrap_or_default(),
        },
        Name::DraftConclusion => {
            HypothesisEvent::ConclusionDrafted { hypothesis, text: stored.text() }
        }
        Name::Conclusion if stored.flag() => HypothesisEvent::Concluded { hypothesis },
        _ => return None,
    })
}
