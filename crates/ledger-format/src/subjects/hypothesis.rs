//! The stored form of the events about hypotheses.

use super::{Form, Kind};
use crate::attribute::{Name, Stored};
use crate::steps;
use ledger::id::{AnyId, HypothesisId};
use ledger::model::event::{Event, HypothesisEvent};
use ledger::model::redacted::REDACTED;
use ledger::subjects::hypothesis::Bearing;

pub(super) const KINDS: &[Kind] = &[
    Kind::new("hunch.noted", "HunchNoted"),
    Kind::new("hypothesis.proposed", "Proposed"),
    Kind::new("refuter.added", "RefuterAdded"),
    Kind::new("refuter.looked_for", "RefuterLookedFor"),
    Kind::new("hypothesis.related", "Related"),
    Kind::new("hypothesis.demoted", "Demoted"),
    Kind::new("cause.proposed", "CauseProposed"),
    Kind::new("evidence.rated", "EvidenceRated"),
    Kind::new("answer.expected", "AnswerExpected"),
    Kind::new("prediction.sealed", "PredictionSealed").up_to(2),
    Kind::new("prediction.scored", "PredictionScored"),
    Kind::new("contradiction.noted", "ContradictionNoted"),
    Kind::new("contradiction.explained", "ContradictionExplained"),
];

pub(super) fn encode(event: &HypothesisEvent) -> Form {
    match event {
        HypothesisEvent::HunchNoted { .. } => Form::Kind("hunch.noted"),
        HypothesisEvent::Proposed { .. } => Form::Kind("hypothesis.proposed"),
        HypothesisEvent::RefuterAdded { .. } => Form::Kind("refuter.added"),
        HypothesisEvent::RefuterLookedFor { .. } => Form::Kind("refuter.looked_for"),
        HypothesisEvent::Related { .. } => Form::Kind("hypothesis.related"),
        HypothesisEvent::Demoted { .. } => Form::Kind("hypothesis.demoted"),
        HypothesisEvent::CauseProposed { .. } => Form::Kind("cause.proposed"),
        HypothesisEvent::EvidenceRated { .. } => Form::Kind("evidence.rated"),
        HypothesisEvent::AnswerExpected { .. } => Form::Kind("answer.expected"),
        HypothesisEvent::PredictionSealed { .. } => Form::Kind("prediction.sealed"),
        HypothesisEvent::PredictionScored { .. } => Form::Kind("prediction.scored"),
        HypothesisEvent::ContradictionNoted { .. } => Form::Kind("contradiction.noted"),
        HypothesisEvent::ContradictionExplained { .. } => Form::Kind("contradiction.explained"),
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
