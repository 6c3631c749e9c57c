//! Keeps an agent from changing a root cause that a person marked.
//!
//! Many commands can change the cause indirectly, so this module checks their outcome instead of
//! listing them. It applies an agent's events to a copy of the state, and compares what pages and
//! reports give as the cause before and after.
//!
//! | The agent's event | What happens |
//! |---|---|
//! | Rules the cause out, with a finding or a failed test | A contradiction is recorded instead |
//! | Is a query whose answer makes an earlier finding against the cause count | The same |
//! | Retracts the cause, or a claim that one of its steps rests on | The same |
//! | Changes the cause in any other way, such as its title or a step's finding | The write is refused |
//!
//! For example, a person marks H-1. An agent records F-7 as ruling H-1 out. F-7 is saved, H-1 stays
//! the root cause, and the person gets the task to decide the contradiction between the two.

use super::{Context, Decision};
use crate::id::{AnyId, ContradictionId, EvidenceId, HypothesisId, QuestionId};
use crate::model::actor::{ActorKind, SYSTEM_ACTOR};
use crate::model::event::{
    Event, EvidenceEvent, HypothesisEvent, ItemEvent, NoteEvent, Observed, Part, QuestionEvent,
    RetractionEvent,
};
use crate::model::publication::section_text;
use crate::model::refusal::{Refusal, RefusalKind};
use crate::model::state::{Hypothesis, State};
use crate::replay::apply::{Content, Entry, apply};
use crate::rules::steps::rows::list_steps;
use crate::rules::titles::{Statement, StepText};
use crate::rules::{linked_findings, root_causes, ruling_findings};
use crate::subjects::hypothesis::Bearing;
use std::collections::BTreeMap;

/// Everything that pages and reports give as the cause.
#[derive(PartialEq)]
struct GivenCause {
    hypotheses: BTreeMap<HypothesisId, Account>,
    /// The text that replaces the hypotheses in the report's row "Root cause".
    written: Option<String>,
}

/// The words of one marked hypothesis.
#[derive(PartialEq)]
struct Account {
    statement: String,
    title: Option<String>,
    steps: Vec<AccountStep>,
}

#[derive(PartialEq)]
struct AccountStep {
    text: Option<String>,
    /// A title hides the finding's text in the step, but readers can still open it.
    finding_text: Option<String>,
    depends_on_retraction: bool,
}

/// What an agent holds against a marked cause.
struct Objection {
    /// Markdown.
    text: String,
    /// The marked cause comes first.
    sides: Vec<AnyId>,
}

/// Turns an agent's objections to a marked root cause into contradictions, and refuses its other
/// changes to that cause. A person's decision is returned unchanged.
pub(crate) fn protect(context: &Context<'_>, decision: Decision) -> Result<Decision, Refusal> {
    let state = context.state;
    // Dismissed hypotheses count too. They keep their mark, so an agent that undid a person's
    // dismissal would change the cause.
    let has_mark = state.hypotheses.values().any(|hypothesis| hypothesis.cause.is_some());
    if context.permit.actor().nature != ActorKind::Agent || !has_mark {
        return Ok(decision);
    }
    if decision.events.iter().all(cannot_change_cause) {
        return Ok(decision);
    }
    let given = GivenCause::of(state);
    let mut draft = state.clone();
    let mut protected = Decision { events: Vec::new(), hint: decision.hint };
    for mut event in decision.events {
        if let Some(objection) = find_objection(context, &given, &draft, &event) {
            let recorded = objection.find_in(&draft);
            let id = recorded.unwrap_or_else(|| ContradictionId::next(&draft.contradictions));
            protected.hint = Some(format!(
                "A person decided the root cause, so it stays as it is. Your objection is the \
                 contradiction {id}, for them to decide."
            ));
            if recorded.is_some() {
                continue;
            }
            let Objection { text, sides } = objection;
            event = Event::Hypothesis(HypothesisEvent::ContradictionNoted {
                contradiction: id,
                text,
                sides,
            });
        }
        apply_draft(context, &mut draft, &event);
        protected.events.push(event);
    }
    if GivenCause::of(&draft) != given {
        return Err(context.refuse(
            RefusalKind::Forbidden,
            "it would change the root cause, which a person decided",
            "Suggest the change in the note, or record a finding that rules the cause out.",
        ));
    }
    Ok(protected)
}

/// Whether a finding against a root cause does not count, which a control query could change.
pub fn has_dormant_ruling(state: &State) -> bool {
    let has_ruling =
        |cause: &Hypothesis| linked_findings(state, cause.id).any(|(_, rules_out)| rules_out);
    root_causes(state).into_iter().any(has_ruling)
}

/// What must follow the `answer` to an agent's query, which cannot be refused, so that it rules out no
/// root cause. Each such cause is reopened, and contradicts the findings that would have ruled it out.
pub fn object_to_answer(state: &State, answer: &Event) -> Vec<Event> {
    let mut draft = state.clone();
    let record = |draft: &mut State, event: &Event| {
        let (seq, at, event) = (draft.seq + 1, draft.at, Content::Event(event.clone()));
        apply(
            draft,
            &Entry { seq, at, wall: at, actor: SYSTEM_ACTOR.into(), kind: String::new(), event },
        );
    };
    record(&mut draft, answer);
    let mut events = Vec::new();
    for cause in root_causes(state).into_iter().map(|cause| cause.id) {
        let rulings: Vec<_> = ruling_findings(&draft, cause).iter().map(|found| found.id).collect();
        if rulings.is_empty() {
            continue;
        }
        for finding in rulings {
            let contradiction = Event::Hypothesis(HypothesisEvent::ContradictionNoted {
                contradiction: ContradictionId::next(&draft.contradictions),
                text: format!(
                    "An agent's query verifies {finding}, which rules out the root cause {cause}."
                ),
                sides: vec![cause.into(), finding.into()],
            });
            record(&mut draft, &contradiction);
            events.push(contradiction);
        }
        let why = "Only a person can rule out a marked root cause.".to_owned();
        events.push(HypothesisEvent::Reopened { hypothesis: cause, why, cites: Vec::new() }.into());
    }
    events
}

/// Spares frequent writes the copy of the state. These events add nothing that a cause can already
/// depend on. A query's answer is not among them, because it may be a control for earlier evidence.
fn cannot_change_cause(event: &Event) -> bool {
    matches!(
        event,
        Event::Evidence(EvidenceEvent::QueryAsked { .. })
            | Event::Evidence(EvidenceEvent::QueryNotSent { .. })
            | Event::Evidence(EvidenceEvent::Added { .. })
            | Event::Question(QuestionEvent::Asked { .. })
            | Event::Question(QuestionEvent::Seen { .. })
            | Event::Question(QuestionEvent::Taken { .. })
            | Event::Question(QuestionEvent::Assigned { .. })
            | Event::Note(NoteEvent::ParagraphWritten { .. })
            | Event::Item(ItemEvent::CommentMade { .. })
    )
}

pub(crate) fn apply_draft(context: &Context<'_>, draft: &mut State, event: &Event) {
    let (seq, at) = (draft.seq + 1, context.now);
    let actor = context.permit.actor().id.clone();
    apply(
        draft,
        &Entry {
            seq,
            at,
            wall: at,
            actor,
            kind: String::new(),
            event: Content::Event(event.clone()),
        },
    );
}

/// The objection that `event` raises against a marked cause, if any. Ruling the cause out is an
/// objection even if its evidence does not count yet, because a later control query would make that
/// evidence count.
fn find_objection(
    context: &Context<'_>,
    given: &GivenCause,
    draft: &State,
    event: &Event,
) -> Option<Objection> {
    match event {
        Event::Hypothesis(HypothesisEvent::FindingLinked {
            hypothesis: cause,
            finding: Some(finding),
            bearing: Some(Bearing::RulesOut),
        }) if given.hypotheses.contains_key(cause) => Some(Objection {
            text: format!("An agent says that {finding} rules out the root cause {cause}."),
            sides: vec![(*cause).into(), (*finding).into()],
        }),
        Event::Hypothesis(HypothesisEvent::RefuterLookedFor {
            question,
            observed: Observed::Yes,
            evidence,
        }) => {
            let cause = draft.questions.get(question)?.refutes?;
            let is_marked = given.hypotheses.contains_key(&cause);
            is_marked.then(|| Objection::from_failed_test(draft, cause, *question, evidence))
        }
        Event::Retraction(RetractionEvent::Retracted {
            claim, killed_by: refuted_by, why, ..
        }) => {
            let mut retracted = draft.clone();
            apply_draft(context, &mut retracted, event);
            let cause = given.find_change(&GivenCause::of(&retracted))?;
            let mut sides = vec![AnyId::from(cause), *claim];
            sides.dedup();
            sides.extend(refuted_by.iter().copied().map(AnyId::from));
            Some(Objection { text: format!("An agent asks to retract {claim}: {why}"), sides })
        }
        _ => None,
    }
}

impl Objection {
    fn from_failed_test(
        draft: &State,
        cause: HypothesisId,
        test: QuestionId,
        evidence: &[EvidenceId],
    ) -> Self {
        let answer = draft.questions.get(&test).and_then(|question| question.answers.last());
        let mut sides = vec![AnyId::from(cause)];
        match answer.and_then(|answer| answer.finding) {
            Some(finding) => sides.push(finding.into()),
            None => sides.extend(evidence.iter().copied().map(AnyId::from)),
        }
        let text = format!("An agent says that the root cause {cause} failed the test {test}.");
        Self { text, sides }
    }

    /// The open contradiction that already says the same.
    fn find_in(&self, state: &State) -> Option<ContradictionId> {
        let mut open = state.contradictions.values().filter(|other| other.explained.is_none());
        Some(open.find(|other| other.text == self.text && other.sides == self.sides)?.id)
    }
}

impl GivenCause {
    fn of(state: &State) -> Self {
        let causes = root_causes(state).into_iter();
        let mut given = Self {
            hypotheses: causes.map(|cause| (cause.id, Account::of(state, cause))).collect(),
            written: None,
        };
        if !given.hypotheses.is_empty() {
            given.written = section_text(state, Part::Hypotheses).map(str::to_owned);
        }
        given
    }

    /// A hypothesis that differs in `later`, or the first hypothesis if only the written text
    /// differs. `None` if nothing differs.
    fn find_change(&self, later: &Self) -> Option<HypothesisId> {
        if self == later {
            return None;
        }
        let list_ids = || self.hypotheses.keys().chain(later.hypotheses.keys());
        let changed = list_ids().find(|id| self.hypotheses.get(id) != later.hypotheses.get(id));
        changed.or_else(|| list_ids().next()).copied()
    }
}

impl Account {
    fn of(state: &State, hypothesis: &Hypothesis) -> Self {
        let mut steps = Vec::new();
        for (step, row) in state.steps(hypothesis.id).iter().zip(list_steps(state, hypothesis)) {
            let finding = step.finding.and_then(|id| state.findings.get(&id));
            steps.push(AccountStep {
                text: StepText::of(state, step).map(|words| words.text),
                finding_text: finding.map(|finding| finding.text.clone()),
                depends_on_retraction: row.is_flagged,
            });
        }
        let title = state.title(hypothesis.id).map(str::to_owned);
        Self { statement: Statement::of(state, hypothesis).cause, title, steps }
    }
}
