//! The conclusion of an investigation, saved in one write.
//!
//! It records what the separate tools would: steps, ruled-out causes, a proposed action and the
//! summary. A person still approves the action, and marks the root cause with the summary as a draft.

use super::actions::{ExpectedEffect, parse_effect};
use super::items::{Preview, describe_item};
use super::numbers::{Measurement, check, list_warnings};
use super::steps::{NewStep, list_step_claims, parse_steps};
use crate::context::{Context, to_strings};
use crate::operation::{Access, Operation, Route};
use crate::problem::{Problem, ProblemCode};
use ledger::id::{AnyId, FindingId, HypothesisId};
use ledger::model::actor::ActorKind;
use ledger::model::command::{
    ActionCommand, Command, HypothesisChange, HypothesisCommand, ItemCommand, NoteCommand,
};
use ledger::model::state::State;
use ledger::rules::steps::Step;
use ledger::rules::{find_dismissal, leading_hypothesis, passed_tests, root_cause, ruled_out_at};
use numbers::checked_numbers::list_claims_of;
use serde::{Deserialize, Serialize};
use service_types::numbers::Claim;
use services::actions::cite_hypothesis;
use services::batch::Batch;
use services::meaning::find_hypothesis;
use utoipa::ToSchema;

/// Bounds the size of one write. It is also the limit on the tests of one call.
const MAX_RULED_OUT: usize = 12;

pub(super) fn operations() -> Vec<Operation> {
    let route = Route::Post("/conclusion");
    vec![
        Operation::new("record_conclusion", route, Access::Coordinate, record_conclusion)
            .destructive()
            .describe(
                "Replace a hypothesis's steps and the summary, rule out its rivals and propose \
                 an action, all or nothing. A person marks the root cause.",
            ),
    ]
}

#[derive(Deserialize, ToSchema)]
struct RecordConclusion {
    /// The cause, such as H-1.
    #[schema(value_type = String)]
    hypothesis: HypothesisId,
    #[schema(min_items = 1)]
    steps: Vec<NewStep>,
    #[serde(default)]
    ruled_out: Vec<RuledOutCause>,
    action: Option<ConcludingAction>,
    /// How the trigger caused the impact, in two sentences that cite findings.
    summary: String,
    /// Who was affected and how much, citing findings.
    impact: Option<String>,
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct RuledOutCause {
    /// An ID, or the text of a new one.
    hypothesis: String,
    /// The finding that refutes it.
    #[schema(value_type = String)]
    finding: FindingId,
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct ConcludingAction {
    text: String,
    title: Option<String>,
    #[serde(default)]
    command: String,
    expected_effect: Option<ExpectedEffect>,
}

#[derive(Serialize, ToSchema)]
struct ConclusionReceipt {
    hypothesis: Option<Preview>,
    /// Every hypothesis of the incident that is now ruled out.
    ruled_out: Vec<String>,
    /// The ID of the proposed action.
    action: Option<String>,
    /// Advice that did not block the write.
    warnings: Vec<String>,
    numbers: Option<Vec<Measurement>>,
}

/// The rivals of a conclusion, with the findings that refute them.
#[derive(Default)]
struct Rivals {
    /// The commands that rule out hypotheses which exist already.
    rulings: Vec<Command>,
    new: Vec<NewRival>,
}

struct NewRival {
    text: String,
    findings: Vec<FindingId>,
}

async fn record_conclusion(
    mut context: Context,
    input: RecordConclusion,
) -> Result<ConclusionReceipt, Problem> {
    let RecordConclusion { hypothesis, steps, ruled_out, action, summary, impact } = input;
    let steps = parse_steps(&context, steps)?;
    check_explanation(&context.state, hypothesis, &steps)?;
    if summary.trim().is_empty() {
        return Err(Problem::invalid("`summary` is empty"));
    }
    let impact = impact.filter(|text| !text.trim().is_empty());
    let Rivals { rulings, new } = sort_rivals(&context.state, hypothesis, ruled_out)?;

    let is_dissent = dissents_from_mark(&context, hypothesis)?;

    // The new rivals come first, so that theirs are the first IDs that the write creates.
    let mut commands: Vec<Command> = new
        .iter()
        .map(|rival| Command::Hypothesis(HypothesisCommand::NoteHunch { text: rival.text.clone() }))
        .collect();
    commands.extend(rulings);
    commands.extend(list_supports(hypothesis, &steps));
    commands.push(Command::write_steps(hypothesis, &steps));
    commands.push(Command::Hypothesis(HypothesisCommand::Change(
        hypothesis,
        HypothesisChange::DraftConclusion { text: summary.clone() },
    )));
    let action_title = action.as_ref().and_then(|action| action.title.clone());
    if let Some(action) = action {
        commands.push(build_proposal(&context, hypothesis, action).await?);
    }

    let mut claims = list_step_claims(steps);
    let texts = impact.iter().chain([&summary]);
    claims.extend(texts.map(|text| Claim::new(text.clone(), Vec::new())));

    let batch = Batch::with_dependents(commands, move |created| {
        let mut commands = Vec::new();
        for (rival, id) in new.iter().zip(created) {
            let AnyId::HypothesisId(id) = *id else { continue };
            commands.extend(rival.findings.iter().map(|finding| rule_out(id, *finding)));
        }
        if let (Some(action), Some(title)) = (find_action(created), &action_title) {
            commands
                .push(Command::Item(ItemCommand::SetTitle { item: action, title: title.clone() }));
        }
        // These come last, or the rulings of this write would mark them as out of date.
        commands
            .extend(impact.clone().map(|text| Command::Note(NoteCommand::WriteImpact { text })));
        let text = summary.clone();
        commands.push(if is_dissent {
            Command::Note(NoteCommand::WriteParagraph { text })
        } else {
            Command::Note(NoteCommand::WriteStatus { text })
        });
        commands
    });
    let saved = context.execute(batch).await?;

    context.refresh().await?;
    let state = &context.state;
    let action = find_action(&saved.ids);
    claims.extend(action.into_iter().flat_map(|id| list_claims_of(state, id)));
    let numbers = check(&context, &claims).await;
    let mut warnings: Vec<_> = saved.hint.into_iter().collect();
    warnings.extend(warn_of_ranking(state, hypothesis));
    if is_dissent {
        warnings.push("Your summary is in the running note, and is not the status.".to_owned());
    }
    warnings.extend(list_warnings(numbers.as_deref()));
    let ruled_out = state.hypotheses.values().filter(|rival| ruled_out_at(state, rival).is_some());
    Ok(ConclusionReceipt {
        hypothesis: describe_item(&context, hypothesis.into()).map(Preview::from),
        ruled_out: to_strings(ruled_out.map(|rival| rival.id)),
        action: action.map(String::from),
        warnings,
        numbers,
    })
}

/// Whether an agent concludes against the root cause that a person marked. Its summary must then
/// not become the incident's status, which the overview and the report show.
fn dissents_from_mark(context: &Context, concluded: HypothesisId) -> Result<bool, Problem> {
    let has_other_cause = root_cause(&context.state).is_some_and(|cause| cause.id != concluded);
    Ok(has_other_cause && context.actor()?.nature == ActorKind::Agent)
}

/// `write_steps` accepts a dismissed hypothesis and retracted findings, so that old steps stay
/// editable. A new conclusion must not rest on either.
fn check_explanation(state: &State, id: HypothesisId, steps: &[Step]) -> Result<(), Problem> {
    let hypothesis = state.hypotheses.get(&id).ok_or_else(|| Problem::missing_item(id))?;
    let refuse = |detail: String, hint| Problem::new(ProblemCode::InvalidInput, detail, hint);
    if let Some(dismissal) = find_dismissal(state, hypothesis) {
        let detail = format!("{id} was {}", dismissal.kind.label());
        return Err(refuse(detail, "Conclude with another hypothesis, or dispute that first."));
    }
    if steps.is_empty() {
        return Err(Problem::invalid("`steps` is empty"));
    }
    let mut findings = steps.iter().filter_map(|step| step.finding);
    if let Some(finding) = findings.find(|finding| state.is_retracted(*finding)) {
        return Err(refuse(format!("{finding} was retracted"), "Give its step another finding."));
    }
    Ok(())
}

fn sort_rivals(
    state: &State,
    concluded: HypothesisId,
    causes: Vec<RuledOutCause>,
) -> Result<Rivals, Problem> {
    if causes.len() > MAX_RULED_OUT {
        return Err(Problem::invalid(format!("`ruled_out` has more than {MAX_RULED_OUT} entries")));
    }
    let mut rivals = Rivals::default();
    for RuledOutCause { hypothesis, finding } in causes {
        let text = hypothesis.trim();
        match find_hypothesis(state, text) {
            Some(id) if id == concluded => {
                return Err(Problem::invalid(format!("{id} is both the cause and ruled out")));
            }
            Some(id) => rivals.rulings.push(rule_out(id, finding)),
            None => match rivals.new.iter_mut().find(|rival| rival.text == text) {
                Some(rival) => rival.findings.push(finding),
                None => rivals.new.push(NewRival { text: text.into(), findings: vec![finding] }),
            },
        }
    }
    Ok(rivals)
}

fn rule_out(hypothesis: HypothesisId, finding: FindingId) -> Command {
    Command::Hypothesis(HypothesisCommand::Change(hypothesis, HypothesisChange::RuleOut(finding)))
}

/// The finding of a trigger or cause supports its hypothesis, as it does when given that meaning.
/// An inferred step was not observed, so its finding does not.
fn list_supports(hypothesis: HypothesisId, steps: &[Step]) -> impl Iterator<Item = Command> {
    let observed = steps.iter().filter(|step| step.role.is_support() && !step.is_inferred);
    observed.filter_map(move |step| {
        Some(Command::Hypothesis(HypothesisCommand::Change(
            hypothesis,
            HypothesisChange::Support(step.finding?),
        )))
    })
}

async fn build_proposal(
    context: &Context,
    hypothesis: HypothesisId,
    action: ConcludingAction,
) -> Result<Command, Problem> {
    let effect = match action.expected_effect {
        Some(expected) => Some(parse_effect(context, expected).await?),
        None => None,
    };
    let text = cite_hypothesis(action.text, Some(hypothesis));
    Ok(Command::Action(ActionCommand::Propose { text, how: action.command, effect }))
}

fn find_action(created: &[AnyId]) -> Option<AnyId> {
    created.iter().copied().find(|id| matches!(id, AnyId::ActionId(_)))
}

/// A conclusion does not change how hypotheses rank, so the pages may show another one first.
fn warn_of_ranking(state: &State, id: HypothesisId) -> Option<String> {
    if let Some(cause) = root_cause(state) {
        return Some(format!("A person has marked {} as a root cause.", cause.id));
    }
    if let Some(leading) = leading_hypothesis(state).filter(|leading| leading.id != id) {
        let leading = leading.id;
        return Some(format!(
            "{leading} still leads. Test {id}, or refute or supersede {leading}."
        ));
    }
    if passed_tests(state, state.hypotheses.get(&id)?) == 0 {
        return Some(format!("{id} has not passed a test with evidence newer than itself."));
    }
    None
}
