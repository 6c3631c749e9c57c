//! Decides hunch and hypothesis commands.

use super::revision;
use crate::decide::check::{MAX_PARAGRAPH_CHARS, MAX_SENTENCE_CHARS, MAX_TITLE_CHARS};
use crate::decide::{Context, Decision};
use crate::id::{EvidenceId, HypothesisId, ParagraphId, QuestionId};
use crate::model::command::NewRefuter;
use crate::model::event::{Event, HypothesisEvent, NoteEvent, Observed, QuestionEvent, Relation};
use crate::model::refusal::{Refusal, RefusalKind};
use crate::model::state::Hypothesis;
use crate::rules::{HypothesisState, could_detect, passed_tests, predates, state_of, was_tested};
use crate::subjects::question::answers;

/// Limit per command.
const MAX_REFUTERS: usize = 12;

pub(crate) fn note(context: &Context<'_>, text: &str) -> Result<Decision, Refusal> {
    let text = context.text("the hypothesis", text, MAX_SENTENCE_CHARS)?;
    let cites = context.resolve_citations(&text)?;
    Ok(HypothesisEvent::HunchNoted { hypothesis: next_id(context), text, cites }.into())
}

pub(crate) fn propose(
    context: &Context<'_>,
    hunch: Option<HypothesisId>,
    text: &str,
    refuters: &[NewRefuter],
) -> Result<Decision, Refusal> {
    let text = context.text("the hypothesis", text, MAX_SENTENCE_CHARS)?;
    let noted = hunch.and_then(|id| context.state.hypotheses.get(&id));
    let cites = context.resolve_edit(noted.map_or(&[], |noted| &noted.cites), &text)?;
    let hypothesis = match hunch {
        Some(id) if context.hypothesis(id)?.proposed.is_some() => {
            let why = format!("{id} has been proposed already");
            return Err(context.conflict(why, "Add a test to it, or add another hypothesis."));
        }
        Some(id) => {
            context.require_active(id)?;
            id
        }
        None => next_id(context),
    };
    let mut decision =
        Decision::from(Event::Hypothesis(HypothesisEvent::Proposed { hypothesis, text, cites }));
    push_refuters(context, hypothesis, refuters, &mut decision)?;
    Ok(decision)
}

pub(crate) fn add_refuters(
    context: &Context<'_>,
    hypothesis: HypothesisId,
    refuters: &[NewRefuter],
) -> Result<Decision, Refusal> {
    context.active_hypothesis(hypothesis)?;
    let mut decision = Decision::default();
    push_refuters(context, hypothesis, refuters, &mut decision)?;
    Ok(decision)
}

/// Links each refuter to the hypothesis, creating its question if necessary.
fn push_refuters(
    context: &Context<'_>,
    hypothesis: HypothesisId,
    refuters: &[NewRefuter],
    decision: &mut Decision,
) -> Result<(), Refusal> {
    if refuters.is_empty() {
        let next_step = "Say what would prove the hypothesis wrong, and which stream checks it. Examples: it was there \
                    before onset; a peer without it stalls too; removing it changes nothing; more of it is not worse.";
        return Err(context.invalid("no test is given", next_step));
    }
    if refuters.len() > MAX_REFUTERS {
        let why =
            format!("{} tests were given, at most {MAX_REFUTERS} are allowed", refuters.len());
        return Err(context.invalid(why, "Start with the ones that are quickest to test."));
    }
    // Every new question is decided against the same state, so the IDs need an offset.
    let mut allocated = 0;
    for refuter in refuters {
        let (observation, stream, component, window) = match refuter {
            NewRefuter::Ask { observation, stream, component, window } => {
                (observation, stream, component, *window)
            }
            NewRefuter::Asked(question) => {
                if let Some(other) = context.open_question(*question)?.refutes {
                    let why = format!("{question} is already a test of {other}");
                    return Err(
                        context.conflict(why, "Choose another question, or write a new test.")
                    );
                }
                decision.events.push(Event::Hypothesis(HypothesisEvent::RefuterAdded {
                    hypothesis,
                    question: *question,
                }));
                continue;
            }
        };
        for event in
            answers::ask(context, stream, observation, window, (component.as_deref(), None))?.events
        {
            let Event::Question(QuestionEvent::Asked {
                question,
                stream,
                text,
                window,
                component,
                metric,
                pass,
            }) = event
            else {
                continue;
            };
            let question = QuestionId(question.0.saturating_add(allocated));
            allocated += 1;
            decision.events.push(Event::Question(QuestionEvent::Asked {
                question,
                stream,
                text,
                window,
                component,
                metric,
                pass,
            }));
            decision
                .events
                .push(Event::Hypothesis(HypothesisEvent::RefuterAdded { hypothesis, question }));
        }
    }
    Ok(())
}

pub(crate) fn record_test(
    context: &Context<'_>,
    question: QuestionId,
    observed: Observed,
    evidence: &[EvidenceId],
    text: &str,
) -> Result<Decision, Refusal> {
    let asked = context.open_question(question)?;
    let Some(hypothesis) = asked.refutes else {
        let next_step = "Answer it with evidence instead.";
        return Err(
            context.invalid(format!("{question} is not a test of any hypothesis"), next_step)
        );
    };
    context.require_active(hypothesis)?;
    let text = context.optional_text("the answer", text, MAX_SENTENCE_CHARS)?;
    context.resolve_citations(&text)?;
    if observed == Observed::CantTell && evidence.is_empty() {
        if text.is_empty() {
            let next_step =
                "Explain why the result is inconclusive, or cite the inconclusive evidence.";
            return Err(context.invalid("neither evidence nor a reason was given", next_step));
        }
        let answer = Event::Question(QuestionEvent::Answered {
            question,
            finding: None,
            evidence: Vec::new(),
            text,
        });
        let result = Event::Hypothesis(HypothesisEvent::RefuterLookedFor {
            question,
            observed,
            evidence: Vec::new(),
        });
        return Ok(Decision { events: vec![answer, result], hint: None });
    }
    let next_step = "Choose the evidence for this result. If nobody could check it, record the result as inconclusive and say why.";
    let evidence = if observed == Observed::Yes {
        context.require_successful_evidence(evidence, next_step)
    } else {
        context.require_evidence(evidence, next_step)
    }?;
    let mut decision = Decision::from(Event::Question(QuestionEvent::Answered {
        question,
        finding: None,
        evidence: evidence.clone(),
        text,
    }));
    decision.hint = test_hint(context, hypothesis, observed, &evidence);
    decision.events.push(Event::Hypothesis(HypothesisEvent::RefuterLookedFor {
        question,
        observed,
        evidence,
    }));
    Ok(decision)
}

/// Explains why "not observed" will not count as a passed test.
pub(crate) fn test_hint(
    context: &Context<'_>,
    hypothesis: HypothesisId,
    observed: Observed,
    evidence: &[EvidenceId],
) -> Option<String> {
    let state = context.state;
    if observed != Observed::No {
        return None;
    }
    if !evidence.is_empty() && evidence.iter().all(|id| state.rests_on_tool_reply(*id)) {
        return Some(
            "This does not count as an attempt: a tool's reply may be incomplete.".to_owned(),
        );
    }
    if !evidence.iter().any(|id| could_detect(state, *id)) {
        return Some("This does not count as an attempt yet: no control shows that this query would have found it.".to_owned());
    }
    predates(state, evidence, state.hypotheses.get(&hypothesis)?).then(|| {
        format!(
            "Saved as support, not as a passed test: the evidence is older than {hypothesis}. To \
             pass the test, run a new query."
        )
    })
}

pub(crate) fn relate(
    context: &Context<'_>,
    hypothesis: HypothesisId,
    relation: Relation,
    other: HypothesisId,
) -> Result<Decision, Refusal> {
    let existing = context.hypothesis(hypothesis)?;
    context.hypothesis(other)?;
    if hypothesis == other {
        return Err(context.invalid(
            "a hypothesis cannot be related to itself",
            "Choose a different hypothesis.",
        ));
    }
    if existing.relations.contains(&(relation, other)) {
        return Ok(Decision::default());
    }
    Ok(HypothesisEvent::Related { hypothesis, relation, other }.into())
}

pub(crate) fn demote(
    context: &Context<'_>,
    hypothesis: HypothesisId,
    why: &str,
) -> Result<Decision, Refusal> {
    context.active_hypothesis(hypothesis)?;
    let why = context.text("the reason", why, MAX_SENTENCE_CHARS)?;
    let cites = context.resolve_citations(&why)?;
    Ok(HypothesisEvent::Demoted { hypothesis, why, cites }.into())
}

/// A root cause needs support, and nothing that contradicts it.
pub(crate) fn require_support(
    context: &Context<'_>,
    hypothesis: &Hypothesis,
) -> Result<(), Refusal> {
    let id = hypothesis.id;
    match state_of(context.state, hypothesis) {
        HypothesisState::Surviving(_) => Ok(()),
        HypothesisState::Contradicted => Err(context.invalid(
            format!(
                "{id} is contradicted: a test did not have the expected result, or a contradiction is unexplained"
            ),
            "Resolve that first, citing evidence.",
        )),
        _ => Err(context.invalid(
            format!("no failed attempt to refute {id} is on record"),
            "Give it a supporting finding, or record the result of one of its tests.",
        )),
    }
}

/// Requires a refutation attempt on both the hypothesis and its strongest rival.
pub(crate) fn propose_cause(
    context: &Context<'_>,
    hypothesis: HypothesisId,
    rival: HypothesisId,
    text: &str,
) -> Result<Decision, Refusal> {
    let existing = context.active_hypothesis(hypothesis)?;
    let other = context.hypothesis(rival)?;
    if hypothesis == rival {
        return Err(context.invalid(
            "a hypothesis cannot be its own rival",
            "Name the strongest other explanation.",
        ));
    }
    if other.proposed.is_none() {
        let next_step = "Add a test to the rival, and record its result first.";
        return Err(context.invalid(format!("{rival} has not been tested"), next_step));
    }
    require_support(context, existing)?;
    if !was_tested(context.state, other) {
        let next_step = "Test the rival, or rule it out with a finding.";
        return Err(context
            .invalid(format!("no attempt to refute the rival {rival} is on record"), next_step));
    }
    let text = context.text("the paragraph", text, MAX_PARAGRAPH_CHARS)?;
    let cites = context.resolve_citations(&text)?;
    if !cites.iter().any(|cite| cite.id == hypothesis.into()) {
        let why = format!("the paragraph does not cite {hypothesis}");
        return Err(context.invalid(
            why,
            "Cite it in the text, so that the paragraph is flagged if it is retracted.",
        ));
    }
    let paragraph = ParagraphId::next(&context.state.paragraphs);
    let written = Event::Note(NoteEvent::ParagraphWritten {
        paragraph,
        pass: context.state.current_pass(),
        text,
        cites,
    });
    let mut events = revision::clear_roles(context.state, hypothesis);
    events.extend([
        written,
        Event::Hypothesis(HypothesisEvent::CauseProposed { hypothesis, rival, paragraph }),
    ]);
    let hint = (passed_tests(context.state, existing) == 0).then(|| {
        format!(
            "{hypothesis} is marked as the root cause. It has not passed a test with new evidence."
        )
    });
    Ok(Decision { events, hint })
}

pub(crate) fn expect(
    context: &Context<'_>,
    question: QuestionId,
    hypothesis: HypothesisId,
    answer: &str,
) -> Result<Decision, Refusal> {
    let asked = context.open_question(question)?;
    context.active_hypothesis(hypothesis)?;
    let answer = context.optional_text("the expected answer", answer, MAX_TITLE_CHARS)?;
    if asked.expected.get(&hypothesis).map_or("", String::as_str) == answer {
        return Ok(Decision::default());
    }
    Ok(HypothesisEvent::AnswerExpected { question, hypothesis, answer }.into())
}

fn next_id(context: &Context<'_>) -> HypothesisId {
    HypothesisId::next(&context.state.hypotheses)
}

impl Context<'_> {
    /// Refuses a hypothesis that a merge has absorbed, because no table would show the change.
    pub(crate) fn hypothesis(&self, id: HypothesisId) -> Result<&Hypothesis, Refusal> {
        let survivor = self.state.find_survivor(id);
        if survivor != id {
            let why = format!("{id} was merged into {survivor}");
            return Err(self.conflict(why, format!("Use {survivor} instead.")));
        }
        self.state.hypotheses.get(&id).map(AsRef::as_ref).ok_or_else(|| self.not_found(id.into()))
    }

    /// Looks up a hypothesis and requires that it is neither a hunch nor retracted.
    pub(crate) fn active_hypothesis(&self, id: HypothesisId) -> Result<&Hypothesis, Refusal> {
        let existing = self.hypothesis(id)?;
        self.require_active(id)?;
        if existing.proposed.is_none() {
            let next_step = "Add a test to it, or link a finding to it.";
            return Err(self.refuse(
                RefusalKind::Invalid,
                format!("{id} has no test or finding yet"),
                next_step,
            ));
        }
        Ok(existing)
    }
}
