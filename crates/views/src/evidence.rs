//! The detail page of a piece of evidence.

use crate::chip::Chips;
use crate::context::{self, ReferencedIds, ViewContext, describe_result};
use crate::parts::{Attribution, EvidenceLine, ResultDisplay, RetractionSummary, StreamLink};
use crate::prediction::{PredictionRow, collect_ids, prediction_of_run};
use crate::question::{QuestionRow, question_row};
use crate::stream::{Place, place_in_chain};
use evidence::query::Query;
use evidence::reading::Summary;
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, EvidenceId, QuestionId};
use ledger::model::actor::Names;
use ledger::model::event::{BlobRef, Material, QueryEnd, Replayed};
use ledger::model::state::{EvidenceKind, Progress, Run, State};
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::text::Prose;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EvidencePage {
    pub id: EvidenceId,
    pub stream: StreamLink,
    /// The question it was collected for.
    pub question: Option<(QuestionId, Prose)>,
    /// The stream's unclosed questions, which this evidence could answer.
    pub open: Vec<QuestionRow>,
    pub recorded: Attribution,
    pub chart_title: Option<String>,
    /// The result as displayed.
    pub shown: ResultDisplay,
    /// Set if this was retracted.
    pub fallen: Option<RetractionSummary>,
    pub body: EvidenceBody,
    /// The stored response or file, if any.
    pub raw: Option<BlobRef>,
    /// Position among the attempts for the same question, or among reruns.
    pub place: Place,
    /// Direct reruns, oldest first.
    pub reruns: Vec<EvidenceId>,
    /// Oldest first.
    pub controls: Vec<EvidenceLine>,
    /// The stated reason why no control can be run.
    pub no_known_event: Option<Prose>,
    /// The prediction submitted with the query.
    pub prediction: Option<PredictionRow>,
    /// Whether it is pinned to the post-mortem.
    pub pinned: bool,
    pub cited_by: Vec<AnyId>,
    pub chips: Chips,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EvidenceBody {
    Run(Box<RunView>),
    /// Evidence other than a query run.
    Material {
        title: String,
        material: Material,
        /// Whether the evidence is reproducible.
        can_be_repeated: bool,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunView {
    pub source: String,
    pub query: Query,
    /// The limits that applied to the query.
    pub policy: String,
    pub rerun_of: Option<EvidenceId>,
    /// For a control, the zero or empty result that it verifies.
    pub control_of: Option<EvidenceId>,
    /// Time, cause and details if the run ended without a result.
    pub ended: Option<(Micros, QueryEnd, String)>,
    pub answer: Option<AnswerRecord>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnswerRecord {
    pub summary: Summary,
    /// When the request was sent.
    pub executed_at: Micros,
    /// From sending to the last byte, microseconds.
    pub took_us: i64,
    pub status: Option<u16>,
    /// Product and version of the source.
    pub source_build: Option<String>,
    /// Set if the result came from a recording.
    pub replayed: Option<Replayed>,
    /// Whether the result arrived after the incident was closed or the run was ended.
    pub late: bool,
}

/// Uses the newest active finding that the evidence supports, falling back to its question and then
/// to the query text.
pub fn chart_title(state: &State, id: EvidenceId) -> Option<String> {
    context::chart_title(state, &RetractionImpact::of(state), id)
}

pub fn evidence_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    id: EvidenceId,
) -> Option<EvidencePage> {
    let context = ViewContext::new(state, names, viewer);
    build_page(&context, id, context.cited_by(id.into()))
}

/// Like [`evidence_page`], without the items that cite the evidence, which may be thousands.
pub fn evidence_card(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    id: EvidenceId,
) -> Option<EvidencePage> {
    build_page(&ViewContext::new(state, names, viewer), id, Vec::new())
}

fn build_page(
    context: &ViewContext<'_>,
    id: EvidenceId,
    cited_by: Vec<AnyId>,
) -> Option<EvidencePage> {
    let state = context.state;
    let record = state.evidence.get(&id)?;
    let reruns: Vec<EvidenceId> = state
        .evidence
        .values()
        .filter(|other| matches!(&other.what, EvidenceKind::Run(run) if run.rerun_of == Some(id)))
        .map(|other| other.id)
        .collect();
    let controls: Vec<EvidenceLine> = state
        .evidence
        .values()
        .filter(|other| matches!(&other.what, EvidenceKind::Run(run) if run.control_of == Some(id)))
        .filter_map(|other| context.evidence_line(other.id, None))
        .collect();
    let no_known_event = record.no_known_event.as_ref().map(|(_, why)| Prose(why.clone()));
    let prediction = prediction_of_run(context, id);
    let place = place_in_chain(state, record);
    let (body, raw) = match &record.what {
        EvidenceKind::Run(run) => {
            let view = run_view(run);
            (EvidenceBody::Run(Box::new(view)), record.blob().cloned())
        }
        EvidenceKind::Material { title, material, raw } => {
            let can_be_repeated = material.can_be_repeated();
            (
                EvidenceBody::Material {
                    title: title.clone(),
                    material: material.clone(),
                    can_be_repeated,
                },
                raw.clone(),
            )
        }
    };
    let display = describe_result(state, record);
    let mut referenced = ReferencedIds::default();
    referenced.ids(&cited_by);
    referenced.ids(&reruns);
    referenced.ids(&record.inputs());
    referenced.ids(&controls.iter().map(|line| line.id).collect::<Vec<_>>());
    referenced.absence(display.absence);
    if let Some(why) = &no_known_event {
        referenced.text(why);
    }
    if let Some(row) = &prediction {
        collect_ids(row, &mut referenced);
    }
    referenced.retraction_summary(context.retraction_summary(id).as_ref());
    referenced.ids(&record.question.into_iter().collect::<Vec<_>>());
    if let EvidenceBody::Run(run) = &body {
        referenced.ids(&run.rerun_of.into_iter().chain(run.control_of).collect::<Vec<_>>());
    }
    let open = state.questions.values().filter(|question| {
        state.is_asked_in(question, &record.stream) && question.closed.is_none()
    });
    Some(EvidencePage {
        id,
        stream: context.stream_link(&record.stream),
        question: record.question.map(|id| {
            (
                id,
                Prose(state.questions.get(&id).map(|asked| asked.text.clone()).unwrap_or_default()),
            )
        }),
        open: open.map(|question| question_row(context, question)).collect(),
        recorded: context.attribution(&record.recorded),
        chart_title: context::chart_title(state, &context.impact, id),
        shown: display,
        fallen: context.retraction_summary(id),
        body,
        raw,
        place,
        reruns,
        controls,
        no_known_event,
        prediction,
        pinned: state.pinned.contains(&id.into()),
        cited_by,
        chips: context.chips(&referenced),
    })
}

fn run_view(run: &Run) -> RunView {
    let (ended, answer) = match &run.progress {
        Progress::Pending => (None, None),
        Progress::Ended { at, how, why } => (Some((*at, *how, why.clone())), None),
        Progress::Answered(answered) => {
            let record = AnswerRecord {
                summary: answered.summary.clone(),
                executed_at: answered.executed_at,
                took_us: answered.took_us,
                status: answered.status,
                source_build: answered.source_build.clone(),
                replayed: answered.replayed.clone(),
                late: answered.late,
            };
            (None, Some(record))
        }
    };
    RunView {
        source: run.source.clone(),
        query: run.query.clone(),
        policy: run.policy.clone(),
        rerun_of: run.rerun_of,
        control_of: run.control_of,
        ended,
        answer,
    }
}
