//! Tables of hypotheses, retractions, predictions, contradictions and actions.

use super::Block;
use super::format::{cite, format_time, join_ids, stream_name};
use super::sections::{prose, table};
use evidence::display::format_duration;
use evidence::secrets::mask;
use ledger::model::event::Score;
use ledger::model::state::{Action, Hypothesis, Refuter, State};
use ledger::rules::action_status::judge_action;
use ledger::rules::{
    CausalRole, already_seen, backing_findings, causal_role, describe_objections, ruling_findings,
    score_of, test_result,
};
use ledger::text::{code_span, escape_markdown, single_line};
use views::context::claim_text;
use views::hypothesis_board::hypothesis_summaries;
use views::investigation::median;

pub(super) fn list_hypotheses(state: &State) -> Vec<Block> {
    let rows = hypothesis_summaries(state).into_iter().filter_map(|summary| {
        let hypothesis = state.hypotheses.get(&summary.id)?;
        let mut tests: Vec<String> =
            hypothesis.refuters.iter().map(|test| describe_test(state, hypothesis, test)).collect();
        for (verb, findings) in [
            ("Supported", backing_findings(state, summary.id)),
            ("Ruled out", ruling_findings(state, summary.id)),
        ] {
            tests.extend(findings.iter().map(|finding| format!("{verb} by {}", finding.id)));
        }
        tests.extend(
            hypothesis
                .demoted
                .as_ref()
                .map(|(_, why)| format!("Trigger only: {}", single_line(why))),
        );
        tests.extend(causal_role(state, summary.id).and_then(|role| {
            match role {
                CausalRole::SupersededBy(other) => Some(format!("Superseded by {other}")),
                CausalRole::ContributingFactor => state
                    .contribution(summary.id)
                    .map(|how| format!("Contributed: {}", single_line(how))),
            }
        }));
        tests.extend(describe_objections(state, hypothesis));
        let text = format!("**{}:** {}", summary.label(state), single_line(&hypothesis.text));
        Some([hypothesis.id.to_string(), text, tests.join("\n")])
    });
    table(["ID", "Hypothesis", "Tests"], rows.collect())
}

/// The observation is phrased as a condition, so that it cannot be read as a fact.
fn describe_test(state: &State, hypothesis: &Hypothesis, test: &Refuter) -> String {
    let results = test.looks.iter().map(|result| {
        format!("**{}**{}", test_result(state, hypothesis, result).label(), cite(&result.evidence))
    });
    let results = if test.looks.is_empty() {
        "**Not tested**".to_owned()
    } else {
        results.collect::<Vec<_>>().join(", ")
    };
    let observation =
        state.questions.get(&test.question).map(|question| single_line(&question.text));
    let observation = observation.unwrap_or_default();
    let condition = if observation.ends_with('?') { "Refuted if yes" } else { "Refuted if" };
    let dispute = state.dispute(test.question).map(|dispute| single_line(&dispute.text));
    let dispute = dispute.map(|why| format!(". Disputed because: {why}")).unwrap_or_default();
    format!("{condition}: {observation} → {results}{dispute}{}", list_answers(state, test))
}

/// An answer that is a finding is cited rather than repeated.
fn list_answers(state: &State, test: &Refuter) -> String {
    let answers =
        state.questions.get(&test.question).into_iter().flat_map(|asked| asked.current_answers());
    let lines = answers.filter_map(|answer| {
        let text =
            answer.finding.map_or_else(|| single_line(&answer.text), |id| format!("see {id}"));
        let is_retracted = answer.evidence.iter().any(|id| state.is_retracted(*id));
        let label = if is_retracted { "Answer, from retracted evidence" } else { "Answer" };
        (!text.is_empty()).then(|| format!("\n{label}: {text}"))
    });
    lines.collect()
}

/// Attributes retractions to streams rather than people.
pub(super) fn list_retractions(state: &State) -> Vec<Block> {
    let Some(median) =
        median(state.retractions.values().map(|retraction| retraction.stood_us).collect())
    else {
        return Vec::new();
    };
    let rows = state.retractions.values().map(|retraction| {
        let (text, stream) = claim_text(state, retraction.claim).unwrap_or_default();
        let mut claim = single_line(&text);
        if !retraction.believed.is_empty() {
            claim.extend(["\nWhy it seemed right: ", &single_line(&retraction.believed)]);
        }
        [
            retraction.claim.to_string(),
            claim,
            format!("{}{}", single_line(&retraction.why), cite(&retraction.killed_by)),
            stream.map(|key| escape_markdown(&stream_name(state, key))).unwrap_or_default(),
            format_duration(retraction.stood_us),
        ]
    });
    let mut blocks = vec![prose(match state.retractions.len() {
        1 => "One claim was retracted.".to_owned(),
        count => {
            format!("{count} claims were retracted, after a median of {}.", format_duration(median))
        }
    })];
    blocks.extend(table(["ID", "Retracted claim", "Reason", "Stream", "After"], rows.collect()));
    blocks
}

pub(super) fn list_predictions(state: &State) -> Vec<Block> {
    let rows = state.predictions.values().map(|prediction| {
        let mut outcome = score_of(state, prediction).map_or("Not recorded".to_owned(), |scored| {
            let label = match scored.score {
                Score::Hit => "Correct",
                Score::Miss => "Wrong",
                Score::NotDecidable => "Inconclusive",
            };
            format!("**{label}**{}. {}", cite(&scored.evidence), single_line(&scored.why))
        });
        if let Some(id) = already_seen(state, prediction) {
            let start = outcome.trim_end_matches(['.', ' ']);
            outcome = format!("{start}.\nThe result was already known ({id}).");
        }
        let text = format!(
            "{}{}",
            single_line(&state.describe_prediction(prediction)),
            cite(prediction.hypothesis)
        );
        [prediction.id.to_string(), text, outcome, format_time(prediction.sealed.at)]
    });
    table(["ID", "Expected result", "Outcome", "Recorded"], rows.collect())
}

pub(super) fn list_contradictions(state: &State) -> Vec<Block> {
    let rows = state.contradictions.values().map(|contradiction| {
        let explanation =
            contradiction.explained.as_ref().map_or("Not explained", |explained| &explained.text);
        // In brackets, the sides would read as the support of the text that objects to them.
        let sides = join_ids(&contradiction.sides);
        let text = format!("About {sides}: {}", single_line(&contradiction.text));
        [contradiction.id.to_string(), text, single_line(explanation)]
    });
    table(["ID", "Contradiction", "Explanation"], rows.collect())
}

pub(super) fn list_actions(state: &State) -> Vec<Block> {
    let done_at = |action: &Action| action.done.as_ref().map(|done| done.at);
    let mut actions: Vec<_> = state.actions.values().collect();
    actions.sort_by_key(|action| (action.done.is_none(), done_at(action)));
    let rows = actions.into_iter().map(|action| {
        let text = format!("{}\n{}", single_line(&action.text), code_span(&action.command));
        [
            action.id.to_string(),
            text,
            describe_effect(state, action),
            done_at(action).map(format_time).unwrap_or_default(),
        ]
    });
    table(["ID", "Action", "Outcome", "Done"], rows.collect())
}

fn describe_effect(state: &State, action: &Action) -> String {
    let verdict = judge_action(state, action);
    let mut text = format!("**{}**", verdict.name_with_caveats());
    if let (Some((_, before, after)), Some(change)) = (&action.measured, verdict.describe_figures())
    {
        let checks = state.find_assessment(action).and_then(|found| found.checks);
        let mut cited = vec![before.evidence, checks.unwrap_or(after.evidence)];
        cited.dedup();
        text.push_str(&format!(": {}{}", change.trim_end_matches('.'), cite(cited)));
        if let Some((_, effect)) = &action.expects {
            text.push_str(&format!("\nMetric: {}", code_span(&mask(effect.ask.text()))));
        }
    }
    let note = state.outcome_note(action.id);
    text.extend(note.map(|note| format!("\n{}", single_line(note))));
    text
}
