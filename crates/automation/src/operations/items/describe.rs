//! One representation for every kind of item.

use crate::context::{Context, non_empty, to_strings};
use crate::operations::actions::ActionEffect;
use crate::operations::results::{Outcome, TimeRange};
use ledger::event::{Cite, QuestionEnd, Score};
use ledger::id::AnyId;
use ledger::rules::{self, HypothesisState, TestOutcome};
use ledger::state::{self, EvidenceKind, Stamp};
use ledger::view::chip::{ItemStatus, chip};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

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
}

#[derive(Default, Serialize, ToSchema)]
pub(crate) struct Item {
    pub id: String,
    kind: Kind,
    pub status: Status,
    pub stream: Option<String>,
    pub text: String,
    author: String,
    recorded_at: String,
    /// Further text, such as a finding's reasoning or the reason for closing a question.
    details: Option<String>,
    could_not_check: Option<String>,
    /// The IDs that this item cites.
    cites: Option<Vec<String>>,
    /// Why this item should not be relied on.
    pub warning: Option<String>,
    /// The period that a question or query covers.
    window: Option<TimeRange>,
    outcome: Option<Outcome>,
    /// The hypothesis that a question or prediction tests.
    tests_hypothesis: Option<String>,
    answers: Option<Vec<Answer>>,
    tests: Option<Vec<Test>>,
    /// The claim that a retraction withdraws.
    retracts: Option<String>,
    occurred_at: Option<String>,
    ended_at: Option<String>,
    effect: Option<ActionEffect>,
    /// Needed to revise a paragraph.
    version: Option<u64>,
}

#[derive(Serialize, ToSchema)]
struct Answer {
    text: String,
    author: String,
    finding: Option<String>,
    evidence: Vec<String>,
    /// The finding or some of the evidence was retracted.
    retracted: bool,
}

#[derive(Serialize, ToSchema)]
struct Test {
    question: String,
    refuted_if: String,
    /// Oldest first: `observed`, `not_observed`, `needs_control`, `cannot_tell` or `retracted`.
    results: Vec<&'static str>,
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
    }
    Some(Item { id: id.to_string(), stream: preview.stream.map(|stream| stream.key.0), ..item })
}

impl Item {
    fn new(context: &Context, kind: Kind, stamp: &Stamp, text: &str) -> Self {
        let (author, recorded_at) = (context.display_name(&stamp.by), stamp.at.rfc3339());
        Self { kind, text: text.to_owned(), author, recorded_at, ..Self::default() }
    }
}

fn list_citations(cites: &[Cite]) -> Option<Vec<String>> {
    (!cites.is_empty()).then(|| to_strings(cites.iter().map(|cite| cite.id)))
}

fn describe_question(context: &Context, question: &state::Question) -> Item {
    let scope = to_strings(question.component.iter().chain(&question.metric)).join(", ");
    Item {
        status: match &question.closed {
            Some((_, QuestionEnd::Unproven | QuestionEnd::CouldNotLook, _)) => Status::CannotTell,
            None if question.answers.is_empty() => Status::Open,
            _ => Status::Answered,
        },
        details: non_empty(question.closed.as_ref().map_or(&scope, |(.., reason)| reason)),
        window: question.window.map(TimeRange::from),
        tests_hypothesis: question.refutes.map(String::from),
        answers: Some(
            question.answers.iter().map(|answer| describe_answer(context, answer)).collect(),
        ),
        ..Item::new(context, Kind::Question, &question.asked, &question.text)
    }
}

fn describe_answer(context: &Context, answer: &state::Answer) -> Answer {
    let finding = answer.finding.and_then(|id| context.state.findings.get(&id));
    let mut support =
        answer.evidence.iter().copied().map(AnyId::from).chain(answer.finding.map(AnyId::from));
    Answer {
        text: finding.map_or(&answer.text, |finding| &finding.text).clone(),
        author: context.display_name(&answer.stamp.by),
        finding: answer.finding.map(String::from),
        evidence: to_strings(&answer.evidence),
        retracted: support.any(|id| context.state.retraction_of(id).is_some()),
    }
}

fn describe_evidence(context: &Context, evidence: &state::Evidence) -> Item {
    let new = |text| Item::new(context, Kind::Evidence, &evidence.recorded, text);
    match &evidence.what {
        EvidenceKind::Run(run) => Item {
            window: Some(run.query.window.into()),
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
    let tests = hypothesis.refuters.iter().filter_map(|test| describe_test(&context.state, test));
    Item {
        status: match rules::state_of(&context.state, hypothesis) {
            HypothesisState::Hunch | HypothesisState::Untested => Status::Untested,
            HypothesisState::Surviving(_) => Status::Surviving,
            HypothesisState::Inconclusive => Status::Inconclusive,
            HypothesisState::Contradicted => Status::Contradicted,
            HypothesisState::Demoted => Status::Trigger,
            HypothesisState::Refuted => Status::Refuted,
            HypothesisState::Retracted => Status::Retracted,
        },
        cites: list_citations(&hypothesis.cites),
        tests: Some(tests.collect()),
        ..Item::new(context, Kind::Hypothesis, &hypothesis.noted, &hypothesis.text)
    }
}

fn describe_test(state: &state::State, test: &state::Refuter) -> Option<Test> {
    let results = test.looks.iter().map(|result| match rules::evaluate_test(state, result) {
        TestOutcome::Seen => "observed",
        TestOutcome::NotSeen => "not_observed",
        TestOutcome::Unproven => "needs_control",
        TestOutcome::Undecided => "cannot_tell",
        TestOutcome::Fallen => "retracted",
    });
    let refuted_if = state.questions.get(&test.question)?.text.clone();
    Some(Test { question: test.question.into(), refuted_if, results: results.collect() })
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
        ..Item::new(context, Kind::Action, &action.proposed, &action.text)
    }
}

fn describe_timeline_entry(context: &Context, entry: &state::Moment) -> Item {
    Item {
        cites: list_citations(&entry.cites),
        occurred_at: Some(entry.occurred.at.rfc3339()),
        ended_at: entry.occurred.until.map(|until| until.rfc3339()),
        ..Item::new(context, Kind::TimelineEntry, &entry.recorded, &entry.text)
    }
}

fn describe_paragraph(context: &Context, paragraph: &state::Paragraph) -> Option<Item> {
    let latest = paragraph.versions.last()?;
    Some(Item {
        cites: list_citations(&latest.cites),
        version: Some(latest.stamp.seq),
        warning: (paragraph.heads.len() > 1).then(|| "Has conflicting versions.".to_owned()),
        ..Item::new(context, Kind::Paragraph, &latest.stamp, &latest.text)
    })
}

fn describe_follow_up(context: &Context, follow_up: &state::FollowUp) -> Item {
    Item {
        status: if follow_up.closed.is_some() { Status::Closed } else { Status::Open },
        ..Item::new(context, Kind::FollowUp, &follow_up.recorded, &follow_up.text)
    }
}
