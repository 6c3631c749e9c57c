//! Context and helpers shared by all view builders.

use crate::chip::{Chips, ItemStatus, chip_of, item_status, newest_head};
use crate::item_title::item_title;
use crate::parts::{
    Attribution, CorroborationView, EvidenceLine, Person, ResultDisplay, ResultKind, RetractionRow,
    RetractionSummary, StreamLink,
};
use evidence::reading::{Headline, Outcome, RemarkLevel};
use ledger::id::{ActorId, AnyId, EvidenceId, FindingId, StreamKey};
use ledger::model::actor::{Names, SYSTEM_ACTOR};
use ledger::model::event::{CitationKind, Cite};
use ledger::model::state::{Evidence, EvidenceKind, Finding, Progress, Retraction, Stamp, State};
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::{Absence, Corroboration, absence_of};
use ledger::text::{Prose, abridge, citations, code_span, one_line};
use std::collections::BTreeSet;

/// The longest title of a chart, in characters.
const MAX_TITLE_CHARS: usize = 160;
/// A note can be pages long, so it is quoted by its first few sentences.
const MAX_NOTE_CHARS: usize = 300;

pub struct ViewContext<'a> {
    pub(super) state: &'a State,
    pub(super) names: &'a Names,
    pub(super) viewer: &'a ActorId,
    pub(super) impact: RetractionImpact,
}

impl<'a> ViewContext<'a> {
    pub fn new(state: &'a State, names: &'a Names, viewer: &'a ActorId) -> Self {
        Self { state, names, viewer, impact: RetractionImpact::of(state) }
    }

    pub fn person(&self, id: &ActorId) -> Person {
        let known = self.names.0.get(id);
        Person {
            id: id.clone(),
            name: find_name(self.names, id).unwrap_or_else(|| id.0.clone()),
            by_link: known.is_some_and(|name| name.by_link),
            agent: known.is_some_and(|name| name.agent),
            is_me: id == self.viewer,
        }
    }

    pub fn attribution(&self, stamp: &Stamp) -> Attribution {
        Attribution { by: self.person(&stamp.by), at: stamp.at }
    }

    pub(super) fn stream_link(&self, key: &StreamKey) -> StreamLink {
        stream_link(self.state, key)
    }

    /// One row per piece of evidence cited as support.
    pub(super) fn evidence_lines(&self, cites: &[Cite]) -> Vec<EvidenceLine> {
        let supporting = cites.iter().filter(|cite| cite.how == CitationKind::RestsOn);
        supporting
            .filter_map(|cite| match cite.id {
                AnyId::EvidenceId(id) => self.evidence_line(id, cite.line),
                _ => None,
            })
            .collect()
    }

    pub(super) fn evidence_line(&self, id: EvidenceId, line: Option<u32>) -> Option<EvidenceLine> {
        let record = self.state.evidence.get(&id)?;
        let query = record.run().map(|run| &run.query);
        let took_us = record.run().and_then(|run| Some(run.answer()?.took_us));
        Some(EvidenceLine {
            id,
            line,
            reads: evidence_title(record),
            language: query.map(|query| query.ask.language_name().to_owned()),
            window: query.filter(|query| !query.ask.is_timeless()).map(|query| query.window),
            executed_at: record.executed_at(),
            took_us,
            shown: describe_result(self.state, record),
        })
    }

    pub(super) fn corroboration(&self, record: &Corroboration) -> CorroborationView {
        let links = |keys: &[StreamKey]| keys.iter().map(|key| self.stream_link(key)).collect();
        CorroborationView {
            carry: links(&record.streams),
            sources: record.sources,
            against: links(&record.against),
        }
    }

    pub(super) fn retraction_summary(&self, claim: impl Into<AnyId>) -> Option<RetractionSummary> {
        let retraction = self.state.retraction_of(claim)?;
        Some(RetractionSummary {
            retraction: retraction.id,
            at: retraction.stamp.at,
            stood_us: retraction.stood_us,
            why: Prose(retraction.why.clone()),
            believed: Prose(retraction.believed.clone()),
            killed_by: retraction.killed_by.clone(),
        })
    }

    /// Returns `None` if the retracted claim is missing; `State::problems` reports that case.
    pub(super) fn retraction_row(&self, retraction: &Retraction) -> Option<RetractionRow> {
        let (claim, stream) = claim_text(self.state, retraction.claim)?;
        Some(RetractionRow {
            id: retraction.id,
            fallen: retraction.claim,
            claim: Prose(claim),
            stream: stream.map(|key| self.stream_link(key)),
            why: Prose(retraction.why.clone()),
            believed: Prose(retraction.believed.clone()),
            killed_by: retraction.killed_by.clone(),
            at: retraction.stamp.at,
            stood_us: retraction.stood_us,
        })
    }

    /// Cited findings that were amended after event `seq`.
    pub(super) fn amended_since(&self, cites: &[Cite], seq: u64) -> Vec<FindingId> {
        let amended = |id: &FindingId| {
            self.state
                .findings
                .get(id)
                .is_some_and(|finding| finding.amended.iter().any(|(stamp, ..)| stamp.seq > seq))
        };
        let cited = cites.iter().filter_map(|cite| match cite.id {
            AnyId::FindingId(id) => Some(id),
            _ => None,
        });
        cited.filter(amended).collect::<BTreeSet<_>>().into_iter().collect()
    }

    pub(super) fn cited_by(&self, id: AnyId) -> Vec<AnyId> {
        self.state.cited_by.get(&id).into_iter().flatten().copied().collect()
    }

    pub fn chips(&self, referenced: &ReferencedIds) -> Chips {
        let build = |id: AnyId| {
            let mut chip = chip_of(self.state, &self.impact, id)?;
            // A page prints this text in place of the ID. The preview on hover has the item's own.
            if matches!(id, AnyId::HypothesisId(_) | AnyId::ActionId(_) | AnyId::EvidenceId(_)) {
                chip.text = item_title(self.state, id)?;
            }
            Some((id, chip))
        };
        referenced.0.iter().copied().filter_map(build).collect()
    }
}

/// Collects the IDs for which a view needs previews.
#[derive(Default)]
pub struct ReferencedIds(BTreeSet<AnyId>);

impl ReferencedIds {
    pub(super) fn text(&mut self, text: &Prose) {
        self.0.extend(citations(&text.0).into_iter().map(|(id, _)| id));
    }

    pub fn ids<T: Into<AnyId> + Copy>(&mut self, ids: &[T]) {
        self.0.extend(ids.iter().map(|id| (*id).into()));
    }

    pub(super) fn absence(&mut self, absence: Option<Absence>) {
        if let Some(Absence::Proven { control } | Absence::ControlFailed { control }) = absence {
            self.ids(&[control]);
        }
    }

    pub(super) fn retraction_summary(&mut self, summary: Option<&RetractionSummary>) {
        if let Some(summary) = summary {
            self.ids(&[summary.retraction]);
            self.ids(&summary.killed_by);
            self.text(&summary.why);
            self.text(&summary.believed);
        }
    }

    pub(super) fn warning(&mut self, marked: Option<&crate::parts::RetractionWarning>) {
        for dependency in marked.into_iter().flat_map(|marked| &marked.falls) {
            self.ids(&[dependency.claim, AnyId::from(dependency.retraction)]);
            self.0.extend(dependency.through);
        }
    }

    pub(super) fn retraction(&mut self, row: &RetractionRow) {
        self.ids(&[AnyId::from(row.id), row.fallen]);
        self.ids(&row.killed_by);
        self.text(&row.claim);
        self.text(&row.why);
        self.text(&row.believed);
    }
}

/// A name that came by a link is marked, because nobody has checked it.
pub fn find_name(names: &Names, id: &ActorId) -> Option<String> {
    let Some(known) = names.0.get(id) else {
        return (id.0 == SYSTEM_ACTOR).then(|| "Inquest".to_owned());
    };
    Some(match (known.by_link, known.agent) {
        (true, true) => format!("{} (agent)", known.name),
        (true, false) => format!("{} (guest)", known.name),
        (false, _) => known.name.clone(),
    })
}

/// The text and stream of a retractable item.
pub fn claim_text(state: &State, id: AnyId) -> Option<(String, Option<&StreamKey>)> {
    match id {
        AnyId::FindingId(id) => {
            state.findings.get(&id).map(|finding| (finding.text.clone(), Some(&finding.stream)))
        }
        AnyId::HypothesisId(id) => {
            state.hypotheses.get(&id).map(|hypothesis| (hypothesis.text.clone(), None))
        }
        AnyId::MomentId(id) => {
            state.moments.get(&id).map(|entry| (entry.text.clone(), entry.stream.as_ref()))
        }
        AnyId::ParagraphId(id) => {
            let text = &newest_head(state.paragraphs.get(&id)?)?.text;
            Some((abridge(text, MAX_NOTE_CHARS), None))
        }
        AnyId::EvidenceId(id) => state.evidence.get(&id).map(|record| {
            let display = describe_result(state, record);
            let result = display.headline.rounded().phrase();
            // Code spans keep the query and label values from being parsed as markup or IDs.
            let is_plain =
                result.chars().all(|char| char.is_alphanumeric() || " ,.".contains(char));
            let result = if is_plain || display.sign != ResultKind::Value {
                result
            } else {
                code_span(&result)
            };
            let description = format!("`{}` {result}", evidence_title(record).replace('`', "'"));
            (description.trim_end().to_owned(), Some(&record.stream))
        }),
        AnyId::QuestionId(_)
        | AnyId::RetractionId(_)
        | AnyId::PredictionId(_)
        | AnyId::ContradictionId(_)
        | AnyId::ActionId(_)
        | AnyId::FollowUpId(_) => None,
    }
}

/// An unknown stream uses its key as its name.
pub(super) fn stream_link(state: &State, key: &StreamKey) -> StreamLink {
    StreamLink {
        key: key.clone(),
        name: state.stream(key).map_or_else(|| key.0.clone(), |stream| stream.name.clone()),
    }
}

/// Uses the newest active finding that the evidence supports, falling back to its question and then
/// to the query text.
pub(super) fn chart_title(
    state: &State,
    impact: &RetractionImpact,
    id: EvidenceId,
) -> Option<String> {
    let supporting = |cite: &Cite| cite.id == id.into() && cite.how == CitationKind::RestsOn;
    let is_active =
        |finding: &Finding| item_status(state, impact, finding.id.into()) == ItemStatus::Stands;
    let citing = state.cited_by.get(&id.into()).into_iter().flatten().rev();
    let mut findings = citing
        .filter_map(|id| if let AnyId::FindingId(id) = id { state.findings.get(id) } else { None });
    if let Some(finding) =
        findings.find(|finding| finding.cites.iter().any(supporting) && is_active(finding))
    {
        return Some(format!("{}: {}", finding.id, one_line(&finding.text, MAX_TITLE_CHARS)));
    }
    let record = state.evidence.get(&id)?;
    Some(match record.question.and_then(|id| state.questions.get(&id)) {
        Some(question) => format!("{}: {}", question.id, one_line(&question.text, MAX_TITLE_CHARS)),
        None => {
            // A code span keeps the query from being parsed as markup or IDs.
            let title = evidence_title(record);
            let words: Vec<&str> = title.split_whitespace().collect();
            one_line(&format!("`{}`", words.join(" ").replace('`', "'")), MAX_TITLE_CHARS)
        }
    })
}

/// The query text, or the title of other evidence.
pub(crate) fn evidence_title(record: &Evidence) -> String {
    match &record.what {
        EvidenceKind::Run(run) => run.query.ask.entered_text().into_owned(),
        EvidenceKind::Material { title, .. } => title.clone(),
    }
}

/// Prepares a result for display.
///
/// A zero is a true zero only if a control verifies it. The summary covers the whole result, so a
/// result that also contains a nonzero number counts as a value.
pub fn describe_result(state: &State, record: &Evidence) -> ResultDisplay {
    let EvidenceKind::Run(run) = &record.what else { return without_answer(ResultKind::Material) };
    let summary = match &run.progress {
        Progress::Pending => return without_answer(ResultKind::Pending),
        Progress::Ended { how, why, .. } => {
            return without_answer(ResultKind::Ended { how: *how, why: why.clone() });
        }
        Progress::Answered(answered) => &answered.summary,
    };
    let absence = absence_of(state, record.id);
    ResultDisplay {
        sign: match summary.outcome {
            Outcome::Value => ResultKind::Value,
            Outcome::Zero if matches!(absence, Some(Absence::Proven { .. })) => {
                ResultKind::TrueZero
            }
            Outcome::Zero => ResultKind::UnprovenZero,
            Outcome::NoData => ResultKind::NoData,
            Outcome::CouldNotAsk => ResultKind::CouldNotAsk,
        },
        headline: state.apply_unit(record.id, summary.headline.clone()),
        sentence: summary.sentence.clone(),
        reason: summary.reason.clone(),
        missing: summary.missing.clone(),
        truncated: summary.truncated.clone(),
        warnings: summary
            .remarks
            .iter()
            .filter(|remark| remark.level == RemarkLevel::Warning)
            .map(|_| 1)
            .sum(),
        absence,
    }
}

pub(super) fn without_answer(kind: ResultKind) -> ResultDisplay {
    ResultDisplay {
        sign: kind,
        headline: Headline::default(),
        sentence: String::new(),
        reason: None,
        missing: Vec::new(),
        truncated: None,
        warnings: 0,
        absence: None,
    }
}
