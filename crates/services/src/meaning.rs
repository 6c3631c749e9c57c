//! What a finding means: a step of an explanation, or a reason for or against a hypothesis.

use crate::batch::{Batch, CitedEvidence};
use evidence::time::{Micros, TimeContext};
use ledger::id::{ActorId, AnyId, FindingId, HypothesisId};
use ledger::model::command::{
    Command, FindingCommand, HypothesisChange, HypothesisCommand, ItemCommand,
};
use ledger::model::event::Observed;
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::model::state::State;
use ledger::rules::find_dismissal;
use ledger::rules::steps::rows::{find_own_hypothesis, main_hypothesis};
use ledger::rules::steps::{Step, StepRole};
use ledger::text::{citations, skip_cited_lines};
use service_types::error::ApiError;

/// A meaning as a client enters it. Every part may be blank.
#[derive(Clone, Copy, Debug)]
pub struct Meaning<'a> {
    kind: EnteredKind<'a>,
    /// Its ID or text.
    hypothesis: Option<&'a str>,
    at: &'a str,
    author: Option<&'a ActorId>,
    may_rename: bool,
}

#[derive(Clone, Copy, Debug)]
enum EnteredKind<'a> {
    Blank,
    Known(Relation),
    Unknown(&'a str),
}

impl<'a> EnteredKind<'a> {
    fn parse(name: &'a str) -> Self {
        match name {
            "" => Self::Blank,
            "supports" => Self::Known(Relation::Supports),
            "rules_out" => Self::Known(Relation::RulesOut),
            "none" => Self::Known(Relation::Unlinked),
            _ => StepRole::parse(name).map(Relation::Step).map_or(Self::Unknown(name), Self::Known),
        }
    }
}

/// How a finding relates to a hypothesis.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Relation {
    Step(StepRole),
    Supports,
    RulesOut,
    /// Removes an earlier relation.
    Unlinked,
}

impl Relation {
    /// Only a step has a time.
    fn to_command(
        self,
        finding: FindingId,
        hypothesis: HypothesisId,
        at: Option<Micros>,
    ) -> Command {
        let command = match self {
            Self::Step(role) => HypothesisChange::AddStep(Step::new(role, at, Some(finding), "")),
            Self::Supports => HypothesisChange::Support(finding),
            Self::RulesOut => HypothesisChange::RuleOut(finding),
            Self::Unlinked => HypothesisChange::Unlink(finding),
        };
        Command::Hypothesis(HypothesisCommand::Change(hypothesis, command))
    }
}

impl<'a> Meaning<'a> {
    /// `kind` is a [`StepRole`], `supports`, `rules_out` or `none`. `hypothesis` is the ID or text
    /// of an existing one, or the text of a new one. `at` is the time of a step.
    pub fn new(kind: &'a str, hypothesis: &'a str, at: &'a str) -> Self {
        let hypothesis = Some(hypothesis.trim()).filter(|name| !name.is_empty());
        Self { kind: EnteredKind::parse(kind), hypothesis, at, author: None, may_rename: false }
    }

    /// Sets the author. A step that names no hypothesis can then join only a hypothesis of this
    /// author.
    #[must_use]
    pub fn by(self, author: &'a ActorId) -> Self {
        Self { author: Some(author), ..self }
    }

    /// Lets the first cause step rename a hypothesis that only copied the finding of an earlier step.
    /// REST and MCP do so, but on a page a name changes only when somebody edits it.
    #[must_use]
    pub fn renaming(self) -> Self {
        Self { may_rename: true, ..self }
    }

    /// Extends `batch` to give this meaning to `finding`, or else to the finding that the batch
    /// records. `text` is that of the finding.
    pub fn add_to(
        self,
        batch: Batch,
        (finding, text): (Option<FindingId>, &str),
        state: &State,
        times: &TimeContext,
    ) -> Result<Batch, ApiError> {
        let relation = match self.kind {
            EnteredKind::Known(relation) => relation,
            EnteredKind::Blank if self.hypothesis.is_none() => return Ok(batch),
            EnteredKind::Blank => {
                return Err(refuse("only a hypothesis is given", "Also give the meaning."));
            }
            EnteredKind::Unknown(other) => {
                let next_step = "Use trigger, cause, effect, impact, supports, rules_out or none.";
                return Err(refuse(&format!("\"{other}\" is not a meaning"), next_step));
            }
        };
        let is_step = matches!(relation, Relation::Step(_));
        let existing = match (self.hypothesis, find_test(&batch, state)) {
            (Some(name), _) => find_hypothesis(state, name),
            (None, test) if is_step => choose_for_step(test, state, self.author),
            (None, Some(test)) if test.agrees_with(relation) => Some(test.hypothesis),
            (None, _) => {
                return Err(refuse("no hypothesis is named", "Choose one, or type a new one."));
            }
        };
        if existing.is_none() && relation == Relation::Unlinked {
            return Err(refuse("there is no such hypothesis", "Give its ID, such as H-1."));
        }
        let entered = if is_step { times.parse_optional("at", self.at)? } else { None };
        // A trigger is an event. The time in any other finding may be that of a reading, not of its start.
        let is_trigger = relation == Relation::Step(StepRole::Trigger);
        let mentioned = find_time(text, state, times).filter(|_| is_trigger);
        let name = self.hypothesis.unwrap_or_else(|| skip_cited_lines(text.trim()));
        let propose = existing
            .is_none()
            .then(|| Command::Hypothesis(HypothesisCommand::NoteHunch { text: name.to_owned() }));
        // A finding has one role, so a step replaces its impact mark.
        let marked = finding.filter(|id| is_step && state.describes_impact(*id));
        let unmark = marked.map(|finding| {
            Command::Finding(FindingCommand::MarkImpact { finding, describes_impact: false })
        });
        let batch = batch.and(unmark, Vec::new(), |_, _| None);
        let is_cause = relation == Relation::Step(StepRole::Cause);
        let renamed = existing.filter(|id| self.may_rename && is_cause && awaits_name(state, *id));
        let rename = renamed.map(|id| {
            Command::Item(ItemCommand::EditText {
                item: id.into(),
                text: skip_cited_lines(text.trim()).to_owned(),
            })
        });
        let batch = batch.and(rename, Vec::new(), |_, _| None);
        let mut undated = Vec::new();
        if is_trigger && entered.is_none() {
            undated = list_cited_evidence(&batch, finding, text, state);
        }
        let batch = batch.and(propose, undated, move |created, found_time| {
            let at = entered.or(found_time);
            let (mut finding, mut hypothesis) = (finding, existing);
            for id in created {
                match *id {
                    AnyId::FindingId(id) => finding = Some(id),
                    AnyId::HypothesisId(id) => hypothesis = Some(id),
                    _ => {}
                }
            }
            Some(relation.to_command(finding?, hypothesis?, at))
        });
        Ok(batch.with_mentioned_time(mentioned))
    }
}

/// Extends `batch` to make `finding`, or else the finding that the batch records, a description of
/// the incident's impact. It is then no longer a step of any hypothesis.
pub fn add_impact(mut batch: Batch, finding: Option<FindingId>, state: &State) -> Batch {
    if let Some(finding) = finding {
        for &id in state.hypotheses.keys() {
            if state.steps(id).iter().any(|step| step.finding == Some(finding)) {
                let unlink = Command::Hypothesis(HypothesisCommand::Change(
                    id,
                    HypothesisChange::Unlink(finding),
                ));
                batch = batch.and(Some(unlink), Vec::new(), |_, _| None);
            }
        }
    }
    batch.and(None, Vec::new(), move |created, _| {
        let recorded = created.iter().find_map(|id| match *id {
            AnyId::FindingId(id) => Some(id),
            _ => None,
        });
        Some(Command::Finding(FindingCommand::MarkImpact {
            finding: finding.or(recorded)?,
            describes_impact: true,
        }))
    })
}

/// Whether a hypothesis has no cause step yet, and its text is that of another step's finding. A marked
/// or dismissed hypothesis keeps its text.
fn awaits_name(state: &State, id: HypothesisId) -> bool {
    let Some(hypothesis) = state.hypotheses.get(&id) else { return false };
    let steps = state.steps(id);
    let mut findings = steps.iter().filter_map(|step| state.findings.get(&step.finding?));
    hypothesis.cause.is_none()
        && find_dismissal(state, hypothesis).is_none()
        && steps.iter().all(|step| step.role != StepRole::Cause)
        && findings.any(|finding| skip_cited_lines(&finding.text) == hypothesis.text)
}

/// Chooses the hypothesis of a step that names none. Without an `author`, it can be anybody's.
fn choose_for_step(
    test: Option<AnsweredTest>,
    state: &State,
    author: Option<&ActorId>,
) -> Option<HypothesisId> {
    if let Some(AnsweredTest { hypothesis, is_refuted: false }) = test {
        return Some(hypothesis);
    }
    let main = main_hypothesis(state);
    author.map_or(main, |author| find_own_hypothesis(state, main, author))
}

/// The test that a new finding answers.
#[derive(Clone, Copy)]
struct AnsweredTest {
    hypothesis: HypothesisId,
    is_refuted: bool,
}

impl AnsweredTest {
    fn agrees_with(self, relation: Relation) -> bool {
        match relation {
            Relation::Step(_) | Relation::Supports => !self.is_refuted,
            Relation::RulesOut | Relation::Unlinked => self.is_refuted,
        }
    }
}

/// Finds the test that a finding in `batch` answers. A meaning that names no hypothesis applies to
/// the tested hypothesis, provided that the meaning agrees with the test's result.
fn find_test(batch: &Batch, state: &State) -> Option<AnsweredTest> {
    batch.commands().iter().find_map(|command| {
        let Command::Finding(FindingCommand::Record { question, observed, .. }) = command else {
            return None;
        };
        let hypothesis = state.questions.get(question.as_ref()?)?.refutes?;
        Some(AnsweredTest { hypothesis, is_refuted: *observed == Some(Observed::Yes) })
    })
}

/// What `finding` cites, or else the finding with this `text` that `batch` records.
fn list_cited_evidence(
    batch: &Batch,
    finding: Option<FindingId>,
    text: &str,
    state: &State,
) -> Vec<CitedEvidence> {
    let mut cited = citations(text);
    if let Some(finding) = finding.and_then(|id| state.findings.get(&id)) {
        cited = finding.cites.iter().map(|cite| (cite.id, cite.line)).collect();
    }
    for command in batch.commands() {
        if let Command::Finding(FindingCommand::Record { evidence, .. }) = command {
            cited.extend(evidence.iter().map(|id| (AnyId::from(*id), None)));
        }
    }
    let keep_evidence = |(id, line)| match id {
        AnyId::EvidenceId(id) => Some(CitedEvidence { id, line }),
        _ => None,
    };
    cited.into_iter().filter_map(keep_evidence).collect()
}

/// The hypothesis with this ID or text.
pub fn find_hypothesis(state: &State, name: &str) -> Option<HypothesisId> {
    let simplify = |text: &str| text.trim_end_matches('.').to_lowercase();
    // The form suggests `H-1: its title`.
    let id = name.split_once(": ").map_or(name, |(id, _)| id).parse().ok();
    let mut current = state.hypotheses.values().filter(|found| !state.is_retracted(found.id));
    id.or_else(|| Some(current.find(|found| simplify(&found.text) == simplify(name))?.id))
}

/// The time that a finding mentions, unless that is later than the incident's last event.
fn find_time(text: &str, state: &State, times: &TimeContext) -> Option<Micros> {
    times.find_mentioned_time(text).filter(|at| *at <= state.at)
}

fn refuse(why: &str, next_step: &str) -> ApiError {
    Refusal::new(RefusalKind::Invalid, "could not give the finding a meaning", why, next_step)
        .into()
}
