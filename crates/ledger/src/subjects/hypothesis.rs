//! Hypotheses, with their tests, predictions and contradictions.

use crate::id::{
    ActorId, AnyId, ContradictionId, EvidenceId, HypothesisId, ParagraphId, PredictionId,
    QuestionId, StreamKey,
};
use crate::model::event::{Attribute, Cite, Observed, PredictedQuery, Rating, Relation, Score};
use crate::model::state::{Contradiction, Explanation, Prediction, PredictionScore, Stamp, State};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, item_row};
use crate::replay::apply::links::{link, link_all, unlink_all};
use crate::replay::apply::{Touched, ensure_new, get_mut, not_found};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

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
pub(crate) mod unconverted;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum HypothesisEvent {
    /// A hunch is an idea without a refuter. It cannot be rated or proposed as the cause.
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
    /// Other members see who rated, but see the rating only after giving their own.
    EvidenceRated {
        hypothesis: HypothesisId,
        evidence: EvidenceId,
        /// `None` when withheld from the reader.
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
    /// Who rated each piece of evidence. The values are in [`Ratings`](crate::replay::ratings::Ratings).
    pub rated: BTreeMap<EvidenceId, BTreeSet<ActorId>>,
}

impl Hypothesis {
    /// The rival that was named when it was marked as the cause, if one was.
    pub(crate) fn find_rival(&self) -> Option<HypothesisId> {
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
pub struct HypothesisFacts {}

impl State {
    /// When a person last made the text of the hypothesis their conclusion.
    pub fn find_conclusion(&self, id: HypothesisId) -> Option<&Stamp> {
        Some(&self.authored_attribute(Some(id.into()), Attribute::Conclusion)?.stamp)
    }

    pub fn superseded_by(&self, id: HypothesisId) -> Option<HypothesisId> {
        self.attribute(Some(id.into()), Attribute::SupersededBy)?.parse().ok()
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
            Self::EvidenceRated { .. } => None,
        }
    }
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
        HypothesisEvent::EvidenceRated { hypothesis, evidence, .. } => {
            if !state.evidence.contains_key(evidence) {
                return Err(not_found(evidence));
            }
            get_mut(&mut state.hypotheses, hypothesis)?
                .rated
                .entry(*evidence)
                .or_default()
                .insert(stamp.by.clone());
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
    }
}

fn set_cites(state: &mut State, id: HypothesisId, cites: &[Cite]) -> Result<Touched, String> {
    let before = std::mem::replace(&mut get_mut(&mut state.hypotheses, &id)?.cites, cites.to_vec());
    unlink_all(state, id.into(), &before);
    link_all(state, id.into(), cites);
    Ok(Touched::HYPOTHESES)
}
