//! One representation for every kind of item.

use super::hypothesis::{Test, TestBrief, find_rank, find_status};
use crate::context::{Context, non_empty, to_strings};
use crate::operations::actions::ActionEffect;
use crate::operations::numbers::Measurement;
use crate::operations::results::{Evidence, Outcome, TimeRange};
use crate::operations::steps::{WrittenStep, describe_steps};
use evidence::query::query_title;
use ledger::id::AnyId;
use ledger::model::event::{Cite, QuestionEnd, Score};
use ledger::model::state::{self, EvidenceKind, Stamp};
use ledger::rules;
use ledger::text::one_line;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use utoipa::ToSchema;
use views::chip::{ItemStatus, chip};
use views::hypothesis_standing::needs_answer;
use views::note::list_editors;

const MAX_PREVIEW_CHARS: usize = 160;

#[derive(Clone, Copy, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Kind {
    #[default]
    Question,
    Evidence,
    Finding,
    Hypothesis,
    Prediction,
    Contradiction,
    Retraction,
    Action,
    TimelineEntry,
    Paragraph,
    FollowUp,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Status {
    #[default]
    Active,
    Retracted,
    Open,
    Answered,
    CannotTell,
    Closed,
    Untested,
    Surviving,
    Inconclusive,
    Contradicted,
    Trigger,
    Refuted,
    Hit,
    Miss,
    Proposed,
    Approved,
    Declined,
    Done,
    Superseded,
    ContributingFactor,
    Merged,
}

#[derive(Default, Serialize, ToSchema)]
pub(crate) struct Item {
    pub id: String,
    kind: Kind,
    pub status: Status,
    pub stream: Option<String>,
    title: Option<String>,
    pub text: String,
    author: String,
    /// Who else has edited a paragraph.
    edited_by: Option<Vec<String>>,
    recorded_at: String,
    /// Further text, such as a finding's reasoning or the reason for closing a question.
    details: Option<String>,
    could_not_check: Option<String>,
    /// The IDs that this item cites.
    cites: Option<Vec<String>>,
    /// Why this item should not be relied on.
    pub warning: Option<String>,
    /// The retracted claims that it depends on.
    retracted_dependencies: Option<Vec<String>>,
    /// Who supplied this evidence, or that of a finding. Absent if Inquest fetched it.
    provenance: Option<String>,
    /// The period that a question or query covers.
    window: Option<TimeRange>,
    outcome: Option<Outcome>,
    /// The hypothesis that a question or prediction tests.
    tests_hypothesis: Option<String>,
    test: Option<TestBrief>,
    answers: Option<Vec<Answer>>,
    /// `root_cause` or `leading`.
    rank: Option<&'static str>,
    tests: Option<Vec<Test>>,
    /// How a hypothesis explains the incident.
    steps: Option<Vec<WrittenStep>>,
    /// How many tests a hypothesis passed, and how many only had evidence older than it.
    test_summary: Option<String>,
    /// The findings that count for a hypothesis.
    supported_by: Option<Vec<String>>,
    ruled_out_by: Option<Vec<String>>,
    superseded_by: Option<String>,
    merged_into: Option<String>,
    /// The claim that a retraction withdraws.
    retracts: Option<String>,
    occurred_at: Option<String>,
    ended_at: Option<String>,
    effect: Option<ActionEffect>,
    /// The person who is to perform an action, or who has a question.
    assignee: Option<String>,
    /// Whether they have accepted it.
    taken: Option<bool>,
    /// The team or role that owns a follow-up.
    owner: Option<String>,
    /// When a follow-up is due.
    due_at: Option<String>,
    /// The URL of a follow-up's ticket.
    ticket: Option<String>,
    /// Needed to revise a paragraph.
    version: Option<u64>,
    /// The checked numbers of a finding, a paragraph, an action or a question's latest answer. Not in lists.
    pub numbers: Option<Vec<Measurement>>,
    /// What get_evidence returns, if get_item was given a citation.
    #[schema(value_type = Option<Evidence>)]
    pub(super) cited: Option<Box<Evidence>>,
}

#[derive(Serialize, ToSchema)]
pub(crate) struct Preview {
    pub id: String,
    status: Status,
    /// `root_cause` or `leading`.
    rank: Option<&'static str>,
    /// The title, or else the start of the text.
    text: String,
    test_summary: Option<String>,
    warning: Option<String>,
    retracted_dependencies: Option<Vec<String>>,
    provenance: Option<String>,
    assignee: Option<String>,
    /// The verdict on an action that is done.
    pub effect_summary: Option<String>,
}

impl From<Item> for Preview {
    fn from(item: Item) -> Self {
        Self {
            id: item.id,
            status: item.status,
            rank: item.rank,
            text: item.title.unwrap_or_else(|| one_line(&item.text, MAX_PREVIEW_CHARS)),
            test_summary: item.test_summary,
            warning: item.warning,
            retracted_dependencies: item.retracted_dependencies,
            provenance: item.provenance,
            assignee: item.assignee,
            effect_summary: item.effect.map(|effect| effect.summary),
        }
    }
}

#[derive(Serialize, ToSchema)]
struct Answer {
    #[serde(skip)]
    seq: u64,
    text: String,
    author: String,
    finding: Option<String>,
    evidence: Vec<String>,
    /// The finding or some of the evidence was retracted.
    retracted: bool,
    /// Who supplied the evidence that Inquest did not fetch.
    provenance: Option<String>,
}

pub(crate) fn describe_item(context: &Context, id: AnyId) -> Option<Item> {
    let state = &context.state;
    let mut item = match id {
        AnyId::QuestionId(id) => describe_question(context, state.questions.get(&id)?),
        AnyId::EvidenceId(id) => describe_evidence(context, state.evidence.get(&id)?),
        AnyId::FindingId(id) => describe_finding(context, state.findings.get(&id)?),
        AnyId::HypothesisId(id) => describe_hypothesis(context, state.hypotheses.get(&id)?),
        AnyId::PredictionId(id) => describe_prediction(context, state.predictions.get(&id)?),
        AnyId::ContradictionId(id) => {
            describe_contradiction(context, state.contradictions.get(&id)?)
        }
        AnyId::RetractionId(id) => describe_retraction(context, state.retractions.get(&id)?),
        AnyId::ActionId(id) => describe_action(context, state.actions.get(&id)?),
        AnyId::MomentId(id) => describe_timeline_entry(context, state.moments.get(&id)?),
        AnyId::ParagraphId(id) => describe_paragraph(context, state.paragraphs.get(&id)?)?,
        AnyId::FollowUpId(id) => describe_follow_up(context, state.follow_ups.get(&id)?),
    };
    let preview = chip(state, id)?;
    if let Some(retraction) = state.retraction_of(id) {
        item.status = Status::Retracted;
        item.warning = Some(format!("Retracted by {}.", retraction.id));
    } else if preview.standing == ItemStatus::CitesFallen {
        item.warning = Some("Depends on a retracted claim.".to_owned());
        item.retracted_dependencies = rules::find_retraction_warning(state, id)
            .map(|warning| to_strings(warning.list_claims()));
    }
    if let Some(dispute) = rules::find_dispute(state, id) {
        let earlier = item.warning.take().map(|warning| warning + " ").unwrap_or_default();
        let findings = to_strings(&dispute.sides).concat();
        item.warning =
            Some(format!("{earlier}{findings} is disputed in {}: {}", dispute.id, dispute.text));
    }
    item.provenance = context.describe_provenance(id);
    item.title = state.title(id).map(str::to_owned).or(item.title);
    Some(Item { id: id.to_string(), stream: preview.stream.map(|stream| stream.key.0), ..item })
}

impl Item {
    fn new(context: &Context, kind: Kind, stamp: &Stamp, text: &str) -> Self {
        let (author, recorded_at) = (context.display_name(&stamp.by), stamp.at.rfc3339());
        Self { kind, text: text.to_owned(), author, recorded_at, ..Self::default() }
    }

    pub(crate) fn is_question(&self) -> bool {
        matches!(self.kind, Kind::Question)
    }

    /// Leaves out the answers up to the sequence number `seq`.
    pub(crate) fn without_answers_until(mut self, seq: u64) -> Self {
        self.answers.iter_mut().for_each(|answers| answers.retain(|answer| answer.seq > seq));
        self
    }

    /// Cuts the text of a query, which is pages long if it was generated.
    pub(super) fn with_short_query(mut self) -> Self {
        let end = self.text.char_indices().nth(MAX_PREVIEW_CHARS);
        if let Some((end, _)) = end.filter(|_| self.outcome.is_some()) {
            self.text.replace_range(end.., "…");
        }
        self
    }
}

/// An item that is cited with several lines appears once.
fn list_citations(cites: &[Cite]) -> Option<Vec<String>> {
    let mut seen = BTreeSet::new();
    let ids = cites.iter().map(|cite| cite.id).filter(|id| seen.insert(*id));
    (!cites.is_empty()).then(|| to_strings(ids))
}

fn describe_question(context: &Context, question: &state::Question) -> Item {
    let scope = to_strings(question.component.iter().chain(&question.metric)).join(", ");
    let is_open = context.state.is_open(question);
    let warning = if context.state.is_withdrawn(question) {
        Some("Withdrawn: it needs no answer.")
    } else if is_open && !needs_answer(&context.state, question) {
        Some("Needs no answer: its hypothesis is no longer a candidate.")
    } else {
        None
    };
    let assignee = context.state.find_personal_answerer(question);
    Item {
        assignee: assignee.map(|person| context.display_name(person)),
        taken: assignee.map(|_| context.state.find_taking(question).is_some()),
        test: TestBrief::new(&context.state, question),
        warning: warning.map(str::to_owned),
        status: match &question.closed {
            Some((_, QuestionEnd::Unproven | QuestionEnd::CouldNotLook, _)) => Status::CannotTell,
            None if is_open => Status::Open,
            _ => Status::Answered,
        },
        details: non_empty(question.closed.as_ref().map_or(&scope, |(.., reason)| reason)),
        window: question.window.map(TimeRange::from),
        tests_hypothesis: question.refutes.map(String::from),
        answers: Some(
            question.current_answers().map(|answer| describe_answer(context, answer)).collect(),
        ),
        ..Item::new(context, Kind::Question, &question.asked, &question.text)
    }
}

fn describe_answer(context: &Context, answer: &state::Answer) -> Answer {
    let finding = answer.finding.and_then(|id| context.state.findings.get(&id));
    let mut support =
        answer.evidence.iter().copied().map(AnyId::from).chain(answer.finding.map(AnyId::from));
    let author = context.display_name(&answer.stamp.by);
    let provenance = if answer.is_statement() {
        format!("Stated by {author}, without evidence.")
    } else {
        context.warn_of_supplied(&answer.evidence).join(" ")
    };
    Answer {
        seq: answer.stamp.seq,
        text: finding.map_or(&answer.text, |finding| &finding.text).clone(),
        author,
        finding: answer.finding.map(String::from),
        evidence: to_strings(&answer.evidence),
        retracted: support.any(|id| context.state.is_retracted(id)),
        provenance: non_empty(&provenance),
    }
}

fn describe_evidence(context: &Context, evidence: &state::Evidence) -> Item {
    let new = |text| Item::new(context, Kind::Evidence, &evidence.recorded, text);
    match &evidence.what {
        EvidenceKind::Run(run) => Item {
            title: Some(query_title(&run.query.ask)),
            window: (!run.query.ask.is_timeless()).then(|| run.query.window.into()),
            outcome: Some(Outcome::of(run)),
            ..new(&run.query.ask.entered_text())
        },
        EvidenceKind::Material { title, .. } => new(title),
    }
}

fn describe_finding(context: &Context, finding: &state::Finding) -> Item {
    let unverified =
        rules::absence_of_finding(&context.state, finding).filter(|absence| !absence.holds());
    Item {
        details: finding.reasoning.clone(),
        could_not_check: finding.could_not_check.clone(),
        cites: list_citations(&finding.cites),
        warning: unverified
            .map(|_| "Cites an empty result that no control has verified.".to_owned()),
        ..Item::new(context, Kind::Finding, &finding.recorded, &finding.text)
    }
}

fn describe_hypothesis(context: &Context, hypothesis: &state::Hypothesis) -> Item {
    let (state, id) = (&context.state, hypothesis.id);
    let tests = hypothesis.refuters.iter().filter_map(|test| Test::new(state, hypothesis, test));
    let [supported_by, ruled_out_by] =
        [rules::backing_findings, rules::ruling_findings].map(|list| {
            let ids: Vec<String> =
                list(state, id).iter().map(|finding| finding.id.into()).collect();
            (!ids.is_empty()).then_some(ids)
        });
    Item {
        status: find_status(state, hypothesis),
        rank: find_rank(state, hypothesis),
        details: state.contribution(id).map(str::to_owned),
        superseded_by: state.superseded_by(id).map(String::from),
        merged_into: state.absorbed_by(id).map(|_| state.find_survivor(id).into()),
        cites: list_citations(&hypothesis.cites),
        supported_by,
        ruled_out_by,
        tests: Some(tests.collect()),
        test_summary: Some(rules::count_tests(state, hypothesis).to_string()),
        steps: describe_steps(&context.state, hypothesis.id),
        ..Item::new(context, Kind::Hypothesis, &hypothesis.noted, &hypothesis.text)
    }
}

fn describe_prediction(context: &Context, prediction: &state::Prediction) -> Item {
    Item {
        status: match rules::score_of(&context.state, prediction).map(|scored| scored.score) {
            None => Status::Open,
            Some(Score::Hit) => Status::Hit,
            Some(Score::Miss) => Status::Miss,
            Some(Score::NotDecidable) => Status::Inconclusive,
        },
        details: non_empty(&prediction.about),
        cites: prediction.run.map(|run| vec![run.into()]),
        tests_hypothesis: prediction.hypothesis.map(String::from),
        ..Item::new(context, Kind::Prediction, &prediction.sealed, &prediction.text)
    }
}

fn describe_contradiction(context: &Context, contradiction: &state::Contradiction) -> Item {
    Item {
        status: if contradiction.explained.is_some() { Status::Closed } else { Status::Open },
        details: contradiction.explained.as_ref().map(|explanation| explanation.text.clone()),
        cites: Some(to_strings(&contradiction.sides)),
        ..Item::new(context, Kind::Contradiction, &contradiction.noted, &contradiction.text)
    }
}

fn describe_retraction(context: &Context, retraction: &state::Retraction) -> Item {
    Item {
        retracts: Some(retraction.claim.into()),
        details: non_empty(&retraction.believed),
        cites: Some(to_strings(&retraction.killed_by)),
        ..Item::new(context, Kind::Retraction, &retraction.stamp, &retraction.why)
    }
}

fn describe_action(context: &Context, action: &state::Action) -> Item {
    let assignment = context.state.assignee(action.id);
    Item {
        status: match (&action.done, &action.decided) {
            (Some(_), _) => Status::Done,
            (None, Some((_, true, _))) => Status::Approved,
            (None, Some((_, false, _))) => Status::Declined,
            (None, None) => Status::Proposed,
        },
        details: non_empty(&action.command),
        cites: list_citations(&action.cites),
        occurred_at: action.done.as_ref().map(|done| done.at.rfc3339()),
        effect: ActionEffect::of(&context.state, action),
        warning: ledger::rules::stale::check_action(&context.state, action),
        taken: assignment.as_ref().map(state::Assignment::is_taken),
        assignee: assignment.map(|assignment| context.display_name(&assignment.person)),
        ..Item::new(context, Kind::Action, &action.proposed, &action.text)
    }
}

fn describe_timeline_entry(context: &Context, entry: &state::TimelineEntry) -> Item {
    let original = context.state.find_original(entry.id);
    Item {
        status: original.map_or(Status::Active, |_| Status::Merged),
        merged_into: original.map(|id| id.to_string()),
        cites: list_citations(&entry.cites),
        occurred_at: Some(entry.occurred.at.rfc3339()),
        ended_at: entry.occurred.until.map(|until| until.rfc3339()),
        ..Item::new(context, Kind::TimelineEntry, &entry.recorded, &entry.text)
    }
}

fn describe_paragraph(context: &Context, paragraph: &state::Paragraph) -> Option<Item> {
    let latest = paragraph.versions.last()?;
    let editors = list_editors(paragraph).into_iter();
    let editors: Vec<String> = editors.map(|editor| context.display_name(editor)).collect();
    Some(Item {
        author: context.display_name(&paragraph.written.by),
        edited_by: (!editors.is_empty()).then_some(editors),
        cites: list_citations(&latest.cites),
        version: Some(latest.stamp.seq),
        warning: (paragraph.heads.len() > 1).then(|| "Has conflicting versions.".to_owned()),
        ..Item::new(context, Kind::Paragraph, &latest.stamp, &latest.text)
    })
}

fn describe_follow_up(context: &Context, follow_up: &state::FollowUp) -> Item {
    Item {
        status: if follow_up.closed.is_some() { Status::Closed } else { Status::Open },
        owner: non_empty(&follow_up.owner),
        due_at: follow_up.due.map(|due| due.rfc3339()),
        ticket: non_empty(&follow_up.ticket),
        ..Item::new(context, Kind::FollowUp, &follow_up.recorded, &follow_up.text)
    }
}
