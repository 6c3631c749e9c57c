//! Hypotheses, with their tests, predictions and contradictions.

pub mod commands;
pub(crate) mod conclusion;
pub(crate) mod contradiction;
pub(crate) mod finding_links;
pub(crate) mod merge;
pub(crate) mod merging;
pub(crate) mod prediction;
pub(crate) mod proposals;
pub(crate) mod reopening;
pub(crate) mod revision;
pub(crate) mod steps;

use crate::id::{
    ActorId, AnyId, ContradictionId, EvidenceId, FindingId, HypothesisId, ParagraphId,
    PredictionId, QuestionId, StreamKey,
};
use crate::model::event::{Cite, Observed, PredictedQuery, Rating, Relation, Score};
use crate::model::redacted::REDACTED;
use crate::model::state::{
    AuthoredText, Contradiction, Explanation, Prediction, PredictionScore, Stamp, State, is_default,
};
use crate::model::step::Step;
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, field_row, item_row};
use crate::replay::apply::links::{link, link_all, unlink_all};
use crate::replay::apply::{Touched, ensure_new, get_mut, not_found, sign_text};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

// What people call the fields that both a refusal and the history name.
const STEPS: &str = "list of steps";
const CONTRIBUTION: &str = "contribution";
const DRAFT_CONCLUSION: &str = "draft of the conclusion";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum HypothesisEvent {
    /// A hunch is an idea without a refuter. It cannot be proposed as the cause.
    HunchNoted {
        /// Kept when the hunch becomes a hypothesis.
        hypothesis: HypothesisId,
        text: String,
        cites: Vec<Cite>,
    },
    /// A hypothesis was created or promoted from a hunch. The same command adds a refuter.
    Proposed {
        hypothesis: HypothesisId,
        text: String,
        cites: Vec<Cite>,
    },
    RefuterAdded {
        hypothesis: HypothesisId,
        /// An existing question whose text is the observation that would refute the hypothesis.
        question: QuestionId,
    },
    /// A refuter was tested.
    RefuterLookedFor {
        question: QuestionId,
        observed: Observed,
        /// Executed before this event. May be empty only with [`Observed::CantTell`].
        evidence: Vec<EvidenceId>,
    },
    Related {
        hypothesis: HypothesisId,
        relation: Relation,
        other: HypothesisId,
    },
    /// A hypothesis was reclassified as a trigger rather than the cause.
    Demoted {
        hypothesis: HypothesisId,
        why: String,
        cites: Vec<Cite>,
    },
    /// A hypothesis is proposed as the cause, in the note.
    CauseProposed {
        hypothesis: HypothesisId,
        /// The strongest competing hypothesis, according to the proposer.
        rival: HypothesisId,
        paragraph: ParagraphId,
    },
    /// Written by releases up to 0.8.0.
    EvidenceRated {
        hypothesis: HypothesisId,
        evidence: EvidenceId,
        rating: Option<Rating>,
    },
    /// Records the answer that a hypothesis predicts for a question.
    AnswerExpected {
        question: QuestionId,
        hypothesis: HypothesisId,
        /// Compared as text. An empty string clears the expectation.
        answer: String,
    },
    /// A prediction was recorded before its result was known.
    PredictionSealed {
        prediction: PredictionId,
        stream: StreamKey,
        /// The expected result, such as a value, ranking, stack frame or direction.
        text: String,
        /// The hypothesis that implies this result.
        hypothesis: Option<HypothesisId>,
        /// The query whose result is predicted, unless `run` is set.
        concerns: Option<Box<PredictedQuery>>,
        /// The subject as free text, such as "the next thread dump". May be empty.
        about: String,
        /// The run started by the same command.
        run: Option<EvidenceId>,
        /// Hex SHA-256 of the content and time, for comparison with an external copy.
        seal: String,
    },
    PredictionScored {
        prediction: PredictionId,
        score: Score,
        /// Executed after sealing. May be empty only with [`Score::NotDecidable`].
        evidence: Vec<EvidenceId>,
        /// May be empty.
        why: String,
    },
    ContradictionNoted {
        contradiction: ContradictionId,
        text: String,
        /// The conflicting evidence, findings, hypotheses or timeline entries, or one disputed claim.
        sides: Vec<AnyId>,
    },
    ContradictionExplained {
        contradiction: ContradictionId,
        text: String,
        cites: Vec<Cite>,
    },
    /// Directly precedes an agent's amendment of the disputed finding, which then leaves the dispute open.
    DisputeKeptOpen {
        contradiction: ContradictionId,
    },
    /// Replaces what a finding means for a hypothesis.
    FindingLinked {
        hypothesis: HypothesisId,
        /// `None` if a redaction has erased the ID.
        finding: Option<FindingId>,
        /// `None` unlinks the finding.
        bearing: Option<Bearing>,
    },
    /// Replaces all the steps. An empty list removes them.
    StepsWritten {
        hypothesis: HypothesisId,
        steps: Vec<Step>,
        cites: Vec<Cite>,
    },
    /// Whatever had dismissed the hypothesis was disputed.
    Reopened {
        hypothesis: HypothesisId,
        why: String,
        cites: Vec<Cite>,
    },
    /// The hypothesis made the incident worse or more likely without being its cause.
    MarkedContributing {
        hypothesis: HypothesisId,
        /// An empty text removes that role.
        how: String,
        cites: Vec<Cite>,
    },
    Superseded {
        hypothesis: HypothesisId,
        /// `None` restores the hypothesis.
        successor: Option<HypothesisId>,
    },
    Merged {
        hypothesis: HypothesisId,
        /// `None` undoes the merge.
        survivor: Option<HypothesisId>,
    },
    /// A merge whose survivor a redaction has erased. The fold reports it as a problem.
    MergeDamaged {
        hypothesis: HypothesisId,
        survivor: String,
    },
    /// A merge copied the steps at these positions from the hypothesis to its survivor.
    StepsCopied {
        hypothesis: HypothesisId,
        positions: Vec<usize>,
    },
    /// Words were offered to the person who will conclude. An empty text withdraws them.
    ConclusionDrafted {
        hypothesis: HypothesisId,
        text: String,
    },
    /// A person has put the hypothesis into words as a root cause.
    Concluded {
        hypothesis: HypothesisId,
    },
}

/// A hypothesis, or a hunch if it has no refuter yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hypothesis {
    pub id: HypothesisId,
    pub text: String,
    pub cites: Vec<Cite>,
    pub noted: Stamp,
    /// `None` for a hunch.
    pub proposed: Option<Stamp>,
    /// Oldest first.
    pub refuters: Vec<Refuter>,
    pub relations: BTreeSet<(Relation, HypothesisId)>,
    /// Demoted to a trigger: when, by whom, why.
    pub demoted: Option<(Stamp, String)>,
    /// Proposed as the cause: when, by whom, and against which rival. A conclusion names no rival,
    /// and has the hypothesis's own ID here.
    pub cause: Option<(Stamp, HypothesisId)>,
    /// Each person's latest rating of each piece of evidence.
    pub rated: BTreeMap<EvidenceId, BTreeMap<ActorId, Rating>>,
    /// Oldest first, without those of the hypotheses that it absorbed.
    #[serde(default, skip_serializing_if = "is_default")]
    pub links: Vec<Link>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub steps: Option<Arc<WrittenSteps>>,
    /// The latest dispute of whatever dismissed it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub reopening: Option<Arc<AuthoredText>>,
    /// The reopenings before the latest, oldest first.
    #[serde(default, skip_serializing_if = "is_default")]
    pub earlier_reopenings: Vec<Arc<AuthoredText>>,
    /// How it made the incident worse or more likely without being its cause.
    #[serde(default, skip_serializing_if = "is_default")]
    pub contribution: Option<Arc<AuthoredText>>,
    /// The hypothesis that replaces it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub superseded: Option<Successor>,
    /// The hypothesis that it was merged into.
    #[serde(default, skip_serializing_if = "is_default")]
    pub merged: Option<Successor>,
    /// The hypotheses that were merged directly into it, oldest merge first.
    #[serde(default, skip_serializing_if = "is_default")]
    absorbed: Vec<HypothesisId>,
    /// The positions of the steps that its merge copied to the survivor.
    #[serde(default, skip_serializing_if = "is_default")]
    copied_steps: Vec<usize>,
    /// The words that are offered to the person who will conclude.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) draft_conclusion: Option<Arc<AuthoredText>>,
    #[serde(default, skip_serializing_if = "is_default")]
    concluded: Option<Stamp>,
}

/// What a finding means for a hypothesis.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Bearing {
    Supports,
    RulesOut,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Link {
    pub finding: FindingId,
    pub bearing: Bearing,
    pub stamp: Stamp,
}

/// How a hypothesis explains the incident.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WrittenSteps {
    pub stamp: Stamp,
    /// Never empty.
    pub steps: Vec<Step>,
    /// The findings of the steps, and what their texts cite.
    pub cites: Vec<Cite>,
}

/// The hypothesis that took the place of another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Successor {
    pub id: HypothesisId,
    pub stamp: Stamp,
}

impl Hypothesis {
    /// The rival that was named when it was marked as the cause, if one was.
    pub fn find_rival(&self) -> Option<HypothesisId> {
        self.cause.as_ref().map(|(_, rival)| *rival).filter(|rival| *rival != self.id)
    }
}

/// An observation that would refute a hypothesis.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Refuter {
    /// The question whose text is the observation.
    pub question: QuestionId,
    pub added: Stamp,
    /// Tests of this refuter, oldest first.
    pub looks: Vec<RefuterTest>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefuterTest {
    pub stamp: Stamp,
    pub observed: Observed,
    pub evidence: Vec<EvidenceId>,
}

impl RefuterTest {
    /// Whether none of its evidence is retracted.
    pub fn is_active(&self, state: &State) -> bool {
        !self.evidence.iter().any(|id| state.is_retracted(*id))
    }
}

/// What is known about the hypotheses as a whole.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct HypothesisFacts {
    /// For each test or prediction that a merge has moved, the hypothesis that it was written for.
    written_for: BTreeMap<AnyId, HypothesisId>,
}

impl State {
    /// When a person last made the text of the hypothesis their conclusion.
    pub fn find_conclusion(&self, id: HypothesisId) -> Option<&Stamp> {
        self.hypotheses.get(&id)?.concluded.as_ref()
    }

    pub fn superseded_by(&self, id: HypothesisId) -> Option<HypothesisId> {
        Some(self.hypotheses.get(&id)?.superseded.as_ref()?.id)
    }

    /// How the hypothesis made the incident worse, if it was marked as a contributing factor.
    pub fn contribution(&self, id: HypothesisId) -> Option<&str> {
        Some(&self.hypotheses.get(&id)?.contribution.as_ref()?.text)
    }

    /// The written steps of a hypothesis, in order.
    pub fn steps(&self, id: HypothesisId) -> Vec<Step> {
        let written = self.hypotheses.get(&id).and_then(|hypothesis| hypothesis.steps.as_ref());
        written.map(|written| written.steps.clone()).unwrap_or_default()
    }
}

impl HypothesisEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match self {
            Self::HunchNoted { hypothesis, text, cites }
            | Self::Proposed { hypothesis, text, cites } => {
                Synopsis::creating(*hypothesis).searching(text).citing(cites)
            }
            Self::Demoted { hypothesis, why, cites } => {
                Synopsis::of(*hypothesis).searching(why).citing(cites)
            }
            Self::AnswerExpected { question, hypothesis, answer } => Synopsis::of(*question)
                .replacing("expected answer", answer)
                .held_by(format!("{question} for {hypothesis}")),
            Self::PredictionSealed { prediction, text, about, .. } => {
                Synopsis::creating(*prediction).searching_all([text, about])
            }
            Self::PredictionScored { prediction, why, .. } => {
                Synopsis::of(*prediction).searching(why)
            }
            Self::ContradictionNoted { contradiction, text, .. } => {
                Synopsis::creating(*contradiction).searching(text)
            }
            Self::ContradictionExplained { contradiction, text, cites } => {
                Synopsis::of(*contradiction).searching(text).citing(cites)
            }
            Self::DisputeKeptOpen { contradiction } => {
                Synopsis::of(*contradiction).setting("amendment by an agent", true)
            }
            Self::FindingLinked { hypothesis, finding, bearing } => {
                let label = match bearing {
                    Some(Bearing::Supports) => "supporting finding",
                    Some(Bearing::RulesOut) => "refuting finding",
                    None => "unlinked finding",
                };
                Synopsis::of(*hypothesis).setting(label, bearing.is_some()).keyed(id_text(*finding))
            }
            Self::StepsWritten { hypothesis, steps, cites } => Synopsis::of(*hypothesis)
                .editing_unquoted(STEPS, !steps.is_empty())
                .searching_owned(Step::write_all(steps))
                .citing(cites),
            Self::Reopened { hypothesis, why, cites } => {
                Synopsis::of(*hypothesis).editing("dispute", why).searching(why).citing(cites)
            }
            Self::MarkedContributing { hypothesis, how, cites } => {
                Synopsis::of(*hypothesis).editing(CONTRIBUTION, how).searching(how).citing(cites)
            }
            Self::Superseded { hypothesis, successor } => {
                Synopsis::of(*hypothesis).editing("replacement", id_text(*successor))
            }
            Self::Merged { hypothesis, survivor } => {
                Synopsis::of(*hypothesis).editing("merge", id_text(*survivor))
            }
            Self::MergeDamaged { hypothesis, survivor } => {
                Synopsis::of(*hypothesis).editing("merge", survivor)
            }
            Self::StepsCopied { hypothesis, positions } => {
                Synopsis::of(*hypothesis).setting("list of copied steps", !positions.is_empty())
            }
            Self::ConclusionDrafted { hypothesis, text } => {
                Synopsis::of(*hypothesis).setting(DRAFT_CONCLUSION, !text.is_empty())
            }
            Self::Concluded { hypothesis } => Synopsis::of(*hypothesis).setting("conclusion", true),
            Self::RefuterAdded { .. }
            | Self::RefuterLookedFor { .. }
            | Self::Related { .. }
            | Self::CauseProposed { .. }
            | Self::EvidenceRated { .. } => Synopsis::default(),
        }
    }

    pub(crate) fn describe(&self, wording: &Wording<'_>) -> Option<Row> {
        match self {
            Self::HunchNoted { hypothesis, text, .. } => item_row(*hypothesis, "added", text),
            Self::Proposed { hypothesis, text, .. } => item_row(*hypothesis, "proposed", text),
            Self::RefuterAdded { hypothesis, question } => {
                let test = wording.state.questions.get(question)?;
                item_row(*hypothesis, "test added", &test.text)
            }
            Self::RefuterLookedFor { question, observed, .. } => {
                let refutes =
                    wording.state.questions.get(question).and_then(|question| question.refutes);
                let label = match observed {
                    Observed::Yes => "checked, observed",
                    Observed::No => "checked, not observed",
                    Observed::CantTell => "checked, inconclusive",
                };
                let text = refutes
                    .map_or_else(String::new, |hypothesis| format!("a test of {hypothesis}"));
                item_row(*question, label, &text)
            }
            Self::Related { hypothesis, relation, other } => {
                let label = match relation {
                    Relation::RivalOf => "is a rival of",
                    Relation::Subsumes => "is wider than",
                    Relation::Duplicates => "is the same as",
                };
                item_row(*hypothesis, label, &other.to_string())
            }
            Self::Demoted { hypothesis, why, .. } => {
                item_row(*hypothesis, "demoted to a trigger", why)
            }
            Self::CauseProposed { hypothesis, rival, .. } => {
                item_row(*hypothesis, "proposed as the cause", &format!("against {rival}"))
            }
            Self::AnswerExpected { question, hypothesis, answer } => {
                let text = if answer.is_empty() {
                    format!("no expectation if {hypothesis}")
                } else {
                    format!("{answer} if {hypothesis}")
                };
                item_row(*question, "expected", &text)
            }
            Self::PredictionSealed { prediction, text, .. } => {
                item_row(*prediction, "test added", text)
            }
            Self::PredictionScored { prediction, score, why, .. } => {
                let label = match score {
                    Score::Hit => "test matched",
                    Score::Miss => "test missed",
                    Score::NotDecidable => "test inconclusive",
                };
                item_row(*prediction, label, why)
            }
            Self::ContradictionNoted { contradiction, text, .. } => {
                item_row(*contradiction, "noted", text)
            }
            Self::ContradictionExplained { contradiction, text, .. } => {
                item_row(*contradiction, "explained", text)
            }
            Self::FindingLinked { hypothesis, finding, bearing } => {
                let label = match bearing {
                    Some(Bearing::Supports) => "supported by",
                    Some(Bearing::RulesOut) => "ruled out by",
                    None => "unlinked from",
                };
                let finding = finding.map_or_else(|| REDACTED.to_owned(), String::from);
                item_row(*hypothesis, label, &finding)
            }
            Self::StepsWritten { hypothesis, steps, .. } => {
                field_row(Some((*hypothesis).into()), STEPS, &Step::write_all(steps))
            }
            Self::Reopened { hypothesis, why, .. } => item_row(*hypothesis, "reopened", why),
            Self::MarkedContributing { hypothesis, how, .. } if how.is_empty() => {
                item_row(*hypothesis, "contribution cleared", "")
            }
            Self::MarkedContributing { hypothesis, how, .. } => {
                item_row(*hypothesis, "marked as a contributing factor", how)
            }
            Self::Superseded { hypothesis, successor } => {
                let label = successor.map_or("replacement cleared", |_| "superseded by");
                item_row(*hypothesis, label, &id_text(*successor))
            }
            Self::Merged { hypothesis, survivor } => {
                let label = survivor.map_or("merge cleared", |_| "merged into");
                item_row(*hypothesis, label, &id_text(*survivor))
            }
            Self::MergeDamaged { hypothesis, survivor } => {
                item_row(*hypothesis, "merged into", survivor)
            }
            Self::ConclusionDrafted { hypothesis, text } => {
                field_row(Some((*hypothesis).into()), DRAFT_CONCLUSION, text)
            }
            Self::Concluded { hypothesis } => item_row(*hypothesis, "marked as the root cause", ""),
            Self::EvidenceRated { .. }
            | Self::DisputeKeptOpen { .. }
            | Self::StepsCopied { .. } => None,
        }
    }
}

fn id_text(id: Option<impl Into<String>>) -> String {
    id.map(Into::into).unwrap_or_default()
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &HypothesisEvent,
) -> Result<Touched, String> {
    match event {
        HypothesisEvent::HunchNoted { hypothesis, text, cites } => {
            ensure_new(&state.hypotheses, hypothesis)?;
            state.hypotheses.insert(*hypothesis, Arc::new(new_hunch(*hypothesis, stamp, text)));
            set_cites(state, *hypothesis, cites)
        }
        HypothesisEvent::Proposed { hypothesis, text, cites } => {
            let entry = state
                .hypotheses
                .entry(*hypothesis)
                .or_insert_with(|| Arc::new(new_hunch(*hypothesis, stamp, text)));
            if entry.proposed.is_some() {
                return Err(format!("{hypothesis} was proposed before; the first stands"));
            }
            let proposed = Arc::make_mut(entry);
            proposed.proposed = Some(stamp.clone());
            proposed.text.clone_from(text);
            set_cites(state, *hypothesis, cites)
        }
        HypothesisEvent::RefuterAdded { hypothesis, question } => {
            if let Some(earlier) =
                state.questions.get(question).ok_or_else(|| not_found(question))?.refutes
            {
                return Err(format!("{question} would refute {earlier} already"));
            }
            let refuter = Refuter { question: *question, added: stamp.clone(), looks: Vec::new() };
            get_mut(&mut state.hypotheses, hypothesis)?.refuters.push(refuter);
            get_mut(&mut state.questions, question)?.refutes = Some(*hypothesis);
            link(state, (*hypothesis).into(), (*question).into());
            Ok(Touched::HYPOTHESES | Touched::QUESTIONS)
        }
        HypothesisEvent::RefuterLookedFor { question, observed, evidence } => {
            let refutes = state.questions.get(question).ok_or_else(|| not_found(question))?.refutes;
            let hypothesis = refutes.ok_or_else(|| format!("{question} would refute nothing"))?;
            let refuters = &mut get_mut(&mut state.hypotheses, &hypothesis)?.refuters;
            let refuter = refuters
                .iter_mut()
                .find(|refuter| refuter.question == *question)
                .ok_or_else(|| not_found(question))?;
            refuter.looks.push(RefuterTest {
                stamp: stamp.clone(),
                observed: *observed,
                evidence: evidence.clone(),
            });
            for cited in evidence {
                link(state, (*cited).into(), hypothesis.into());
            }
            Ok(Touched::HYPOTHESES)
        }
        HypothesisEvent::Related { hypothesis, relation, other } => {
            if !state.hypotheses.contains_key(other) {
                return Err(not_found(other));
            }
            get_mut(&mut state.hypotheses, hypothesis)?.relations.insert((*relation, *other));
            Ok(Touched::HYPOTHESES)
        }
        HypothesisEvent::Demoted { hypothesis, why, cites } => {
            let demoted = get_mut(&mut state.hypotheses, hypothesis)?;
            demoted.demoted = Some((stamp.clone(), why.clone()));
            // Retracting the evidence for a demotion must flag the hypothesis.
            let added: Vec<_> =
                cites.iter().filter(|cite| !demoted.cites.contains(cite)).copied().collect();
            demoted.cites.extend(added);
            link_all(state, (*hypothesis).into(), cites);
            Ok(Touched::HYPOTHESES)
        }
        HypothesisEvent::CauseProposed { hypothesis, rival, .. } => {
            get_mut(&mut state.hypotheses, hypothesis)?.cause = Some((stamp.clone(), *rival));
            Ok(Touched::HYPOTHESES)
        }
        HypothesisEvent::EvidenceRated { hypothesis, evidence, rating } => {
            if !state.evidence.contains_key(evidence) {
                return Err(not_found(evidence));
            }
            let rated = &mut get_mut(&mut state.hypotheses, hypothesis)?.rated;
            if let Some(rating) = rating {
                rated.entry(*evidence).or_default().insert(stamp.by.clone(), *rating);
            }
            Ok(Touched::HYPOTHESES)
        }
        HypothesisEvent::AnswerExpected { question, hypothesis, answer } => {
            if !state.hypotheses.contains_key(hypothesis) {
                return Err(not_found(hypothesis));
            }
            let expected = &mut get_mut(&mut state.questions, question)?.expected;
            if answer.is_empty() {
                expected.remove(hypothesis);
            } else {
                expected.insert(*hypothesis, answer.clone());
            }
            Ok(Touched::HYPOTHESES | Touched::QUESTIONS)
        }
        HypothesisEvent::PredictionSealed {
            prediction,
            stream,
            text,
            hypothesis,
            concerns,
            about,
            run,
            seal,
        } => {
            ensure_new(&state.predictions, prediction)?;
            if let Some(hypothesis) = hypothesis.filter(|id| !state.hypotheses.contains_key(id)) {
                return Err(not_found(&hypothesis));
            }
            let sealed = Prediction {
                id: *prediction,
                stream: stream.clone(),
                text: text.clone(),
                hypothesis: *hypothesis,
                concerns: concerns.as_deref().cloned(),
                about: about.clone(),
                run: *run,
                seal: seal.clone(),
                sealed: stamp.clone(),
                scores: Vec::new(),
            };
            state.predictions.insert(*prediction, Arc::new(sealed));
            if let Some(hypothesis) = hypothesis {
                link(state, (*hypothesis).into(), (*prediction).into());
            }
            Ok(Touched::PREDICTIONS | Touched::HYPOTHESES)
        }
        HypothesisEvent::PredictionScored { prediction, score, evidence, why } => {
            let scored = PredictionScore {
                stamp: stamp.clone(),
                score: *score,
                evidence: evidence.clone(),
                why: why.clone(),
            };
            get_mut(&mut state.predictions, prediction)?.scores.push(scored);
            for cited in evidence {
                link(state, (*cited).into(), (*prediction).into());
            }
            Ok(Touched::PREDICTIONS | Touched::HYPOTHESES)
        }
        HypothesisEvent::ContradictionNoted { contradiction, text, sides } => {
            ensure_new(&state.contradictions, contradiction)?;
            let noted = Contradiction {
                id: *contradiction,
                text: text.clone(),
                sides: sides.clone(),
                noted: stamp.clone(),
                explained: None,
                agent_amendment: None,
            };
            state.contradictions.insert(*contradiction, Arc::new(noted));
            for side in sides {
                link(state, *side, (*contradiction).into());
            }
            Ok(Touched::CONTRADICTIONS | Touched::HYPOTHESES)
        }
        HypothesisEvent::ContradictionExplained { contradiction, text, cites } => {
            let explained =
                Explanation { stamp: stamp.clone(), text: text.clone(), cites: cites.clone() };
            let existing = get_mut(&mut state.contradictions, contradiction)?;
            let before = existing
                .explained
                .replace(explained)
                .map(|earlier| earlier.cites)
                .unwrap_or_default();
            let sides = existing.sides.clone();
            unlink_all(state, (*contradiction).into(), &before);
            link_all(state, (*contradiction).into(), cites);
            for side in sides {
                link(state, side, (*contradiction).into());
            }
            Ok(Touched::CONTRADICTIONS | Touched::HYPOTHESES)
        }
        HypothesisEvent::DisputeKeptOpen { contradiction } => {
            get_mut(&mut state.contradictions, contradiction)?.agent_amendment =
                Some(stamp.clone());
            Ok(Touched::EVIDENCE)
        }
        HypothesisEvent::FindingLinked { hypothesis, finding, bearing } => {
            let links = &mut get_mut(&mut state.hypotheses, hypothesis)?.links;
            if let Some(finding) = *finding {
                links.retain(|old| old.finding != finding);
                links.extend(bearing.map(|bearing| Link {
                    finding,
                    bearing,
                    stamp: stamp.clone(),
                }));
                merge::override_links(state, *hypothesis, finding, *bearing)?;
            }
            Ok(Touched::ALL)
        }
        HypothesisEvent::StepsWritten { hypothesis, steps, cites } => {
            let written =
                WrittenSteps { stamp: stamp.clone(), steps: steps.clone(), cites: cites.clone() };
            get_mut(&mut state.hypotheses, hypothesis)?.steps =
                (!steps.is_empty()).then(|| Arc::new(written));
            Ok(Touched::ALL)
        }
        HypothesisEvent::Reopened { hypothesis, why, cites } => {
            let reopened = get_mut(&mut state.hypotheses, hypothesis)?;
            let earlier = reopened.reopening.replace(sign_text(stamp, why, cites));
            reopened.earlier_reopenings.extend(earlier);
            Ok(Touched::ALL)
        }
        HypothesisEvent::MarkedContributing { hypothesis, how, cites } => {
            get_mut(&mut state.hypotheses, hypothesis)?.contribution =
                (!how.is_empty()).then(|| sign_text(stamp, how, cites));
            Ok(Touched::ALL)
        }
        HypothesisEvent::Superseded { hypothesis, successor } => {
            get_mut(&mut state.hypotheses, hypothesis)?.superseded =
                successor.map(|id| Successor { id, stamp: stamp.clone() });
            Ok(Touched::ALL)
        }
        HypothesisEvent::Merged { hypothesis, survivor } => {
            merge::apply(state, stamp, *hypothesis, *survivor)?;
            Ok(Touched::ALL)
        }
        HypothesisEvent::MergeDamaged { survivor, .. } => Err(not_found(survivor)),
        HypothesisEvent::StepsCopied { hypothesis, positions } => {
            get_mut(&mut state.hypotheses, hypothesis)?.copied_steps.clone_from(positions);
            Ok(Touched::EVIDENCE)
        }
        HypothesisEvent::ConclusionDrafted { hypothesis, text } => {
            get_mut(&mut state.hypotheses, hypothesis)?.draft_conclusion =
                (!text.is_empty()).then(|| sign_text(stamp, text, &[]));
            Ok(Touched::ALL)
        }
        HypothesisEvent::Concluded { hypothesis } => {
            let cause = get_mut(&mut state.hypotheses, hypothesis)?;
            cause.concluded = Some(stamp.clone());
            // Rewording a conclusion keeps the time at which the cause was marked.
            cause.cause.get_or_insert_with(|| (stamp.clone(), *hypothesis));
            Ok(Touched::ALL)
        }
    }
}

fn new_hunch(id: HypothesisId, stamp: &Stamp, text: &str) -> Hypothesis {
    Hypothesis {
        id,
        text: text.to_owned(),
        cites: Vec::new(),
        noted: stamp.clone(),
        proposed: None,
        refuters: Vec::new(),
        relations: BTreeSet::new(),
        demoted: None,
        cause: None,
        rated: BTreeMap::new(),
        links: Vec::new(),
        steps: None,
        reopening: None,
        earlier_reopenings: Vec::new(),
        contribution: None,
        superseded: None,
        merged: None,
        absorbed: Vec::new(),
        copied_steps: Vec::new(),
        draft_conclusion: None,
        concluded: None,
    }
}

fn set_cites(state: &mut State, id: HypothesisId, cites: &[Cite]) -> Result<Touched, String> {
    let before = std::mem::replace(&mut get_mut(&mut state.hypotheses, &id)?.cites, cites.to_vec());
    unlink_all(state, id.into(), &before);
    link_all(state, id.into(), cites);
    Ok(Touched::HYPOTHESES)
}
