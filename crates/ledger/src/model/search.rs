//! Extracts the searchable text of events.

use crate::id::AnyId;
use crate::model::authoring::SectionEdits;
use crate::model::event::{Attribute, Event, Material};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchDocument {
    /// The item that the text belongs to, or `None` for the incident itself.
    pub thing: Option<AnyId>,
    /// Never empty.
    pub text: String,
}

/// Returns `None` if the event has no searchable text.
pub fn extract_document(event: &Event) -> Option<SearchDocument> {
    let (item, parts): (Option<AnyId>, Vec<&str>) = match event {
        Event::IncidentOpened { title, description, labels, .. } => {
            let labels = labels.iter().flat_map(|(name, value)| [name.as_str(), value.as_str()]);
            (None, [title.as_str(), description.as_str()].into_iter().chain(labels).collect())
        }
        Event::IncidentDescribed { title, description, .. } => {
            (None, [title, description].into_iter().flatten().map(String::as_str).collect())
        }
        Event::StreamOpened { name, .. } => (None, vec![name]),
        Event::SourceModeSet { why, .. } => (None, vec![why]),
        Event::PassStarted { title, .. } => (None, vec![title]),
        Event::QuestionAsked { question, text, component, metric, .. } => {
            let named = [component, metric].into_iter().flatten().map(String::as_str);
            (Some((*question).into()), [text.as_str()].into_iter().chain(named).collect())
        }
        Event::QuestionAnswered { question, text, .. } => (Some((*question).into()), vec![text]),
        Event::QuestionClosed { question, why, .. } => (Some((*question).into()), vec![why]),
        Event::QueryAsked { evidence, source, query, .. } => (
            Some((*evidence).into()),
            [query.ask.text(), source].into_iter().chain(query.ask.index()).collect(),
        ),
        Event::QueryAnswered { evidence, summary, .. } => (
            Some((*evidence).into()),
            vec![&summary.headline.text, &summary.headline.unit, &summary.sentence],
        ),
        Event::EvidenceAdded { evidence, title, material, .. } => {
            let location = match material {
                Material::File { name } => name.as_str(),
                Material::Link { url, .. } => url,
                Material::Code { path, .. } => path,
                Material::Statement { who, .. } => who,
                Material::Paste | Material::Picture { .. } => "",
            };
            (Some((*evidence).into()), vec![title, location])
        }
        Event::FindingRecorded { finding, text, .. } => (Some((*finding).into()), vec![text]),
        Event::FindingAmended { finding, new, .. } => (Some((*finding).into()), vec![new]),
        Event::FindingCompleted { finding, reasoning, ruled_out, could_not_check, .. } => {
            let texts = [reasoning, ruled_out, could_not_check].into_iter().flatten();
            (Some((*finding).into()), texts.map(String::as_str).collect())
        }
        Event::FindingMended { finding, by, .. } => (Some((*finding).into()), vec![by]),
        Event::MendChecked { finding, why, .. } => (Some((*finding).into()), vec![why]),
        Event::ClaimRetracted { retraction, why, believed, .. } => {
            (Some((*retraction).into()), vec![why, believed])
        }
        Event::HunchNoted { hypothesis, text, .. }
        | Event::HypothesisProposed { hypothesis, text, .. } => {
            (Some((*hypothesis).into()), vec![text])
        }
        Event::HypothesisDemoted { hypothesis, why, .. } => (Some((*hypothesis).into()), vec![why]),
        Event::PredictionSealed { prediction, text, about, .. } => {
            (Some((*prediction).into()), vec![text, about])
        }
        Event::PredictionScored { prediction, why, .. } => (Some((*prediction).into()), vec![why]),
        Event::ContradictionNoted { contradiction, text, .. }
        | Event::ContradictionExplained { contradiction, text, .. } => {
            (Some((*contradiction).into()), vec![text])
        }
        Event::ActionProposed { action, text, command, .. } => {
            (Some((*action).into()), vec![text, command])
        }
        Event::ActionDecided { action, why, .. } => (Some((*action).into()), vec![why]),
        Event::ActionDone { action, command, .. } => (Some((*action).into()), vec![command]),
        Event::ImpactWritten { text, .. }
        | Event::StandWritten { text, .. }
        | Event::PartWritten { text, .. } => (None, vec![text]),
        Event::ParagraphWritten { paragraph, text, .. }
        | Event::ParagraphRevised { paragraph, text, .. } => {
            (Some((*paragraph).into()), vec![text])
        }
        Event::MomentAdded { moment: entry, text, .. }
        | Event::MomentCorrected { moment: entry, text, .. } => (Some((*entry).into()), vec![text]),
        Event::CommentMade { on, text } => (Some(*on), vec![text]),
        Event::FollowUpRecorded { follow_up, text, .. } => (Some((*follow_up).into()), vec![text]),
        Event::PassEnded { believed, fell: retracted, next, .. } => {
            (None, vec![believed, retracted, next])
        }
        Event::AttributeSet { item, attribute, value, .. } if attribute.is_searchable() => {
            (*item, vec![value])
        }
        Event::AttributeSet { attribute: Attribute::ReportSection, value, .. } => {
            let text = serde_json::from_str::<SectionEdits>(value).ok()?.text?;
            return (!text.is_empty()).then_some(SearchDocument { thing: None, text });
        }
        Event::ResultDiagnosed(diagnosis) => {
            (Some(diagnosis.evidence.into()), vec![&diagnosis.title, &diagnosis.explanation])
        }
        Event::TrapRaised(raised) => (Some(raised.evidence.into()), vec![&raised.warning]),
        Event::TrapSaved(trap) => {
            (Some(trap.retraction.into()), vec![&trap.warning, &trap.explanation, &trap.pattern])
        }
        Event::TextEdited { item, text, .. } => (Some(*item), vec![text]),
        _ => return None,
    };
    let text = parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n");
    (!text.is_empty()).then_some(SearchDocument { thing: item, text })
}
