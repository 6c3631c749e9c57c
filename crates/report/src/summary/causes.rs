//! The rows "Trigger", "Root cause" and "Contributing".

use crate::account::{quote_step, tag_dispute};
use crate::format::cite;
use crate::model::{Statement, SummaryRow, Tag, TagTone};
use crate::sections::heading;
use crate::verdicts::is_disproved;
use crate::wording::{cite_remaining, count_of, join_sentences};
use evidence::display::{format_count, format_duration};
use evidence::time::Micros;
use ledger::id::FindingId;
use ledger::model::authoring::SectionKey;
use ledger::model::event::{Part, Profile};
use ledger::model::publication::section_text;
use ledger::model::state::{Hypothesis, State};
use ledger::rules::action_status::{ActionStatus, judge_action};
use ledger::rules::steps::StepRole;
use ledger::rules::steps::rows::{list_shown_steps, list_steps};
use ledger::rules::titles::{self, is_copy_of_finding};
use ledger::rules::{
    CausalRole, HypothesisState, TestCount, causal_role, contributing_factors, count_tests,
    evidence_behind, explanations, find_key_times, has_tested_rival, is_candidate, list_fixes,
    root_causes, state_of, supporting_findings,
};
use ledger::text::{escape_markdown, single_line};
use std::collections::BTreeSet;
use views::hypothesis_board::HypothesisStatus;
use views::hypothesis_standing::{Standing, StandingCount};

const UNKNOWN_CAUSE: &str = "The root cause has not been identified.";

pub(super) fn list_rows(state: &State, profile: Profile) -> [SummaryRow; 3] {
    let causes = describe_causes(state, profile);
    // The findings that a row already quotes. A written root cause quotes none.
    let mut quoted = BTreeSet::new();
    if section_text(state, Part::Hypotheses).is_none() {
        let explained = explanations(state).into_iter();
        quoted.extend(explained.filter_map(|cause| titles::Statement::of(state, cause).finding));
    }
    let triggers = describe_triggers(state, &mut quoted);
    let factors = describe_factors(state, &mut quoted);
    [
        SummaryRow::new("trigger", "Trigger", triggers),
        SummaryRow::new("root-cause", heading(Part::Hypotheses), causes),
        SummaryRow::new("contributing", "Contributing", factors),
    ]
}

/// What a hypothesis claims, whole and on one line. One that began as a finding is worded by its
/// title or its cause step.
pub(crate) fn state_hypothesis(state: &State, hypothesis: &Hypothesis) -> String {
    if is_copy_of_finding(state, hypothesis) {
        single_line(&titles::Statement::of(state, hypothesis).cause)
    } else {
        single_line(&hypothesis.text)
    }
}

/// Whether it is open, without being one of the `causes` or the contributing factors that the report
/// gives. Versions from before the editor left out the hunches once something explained the incident.
pub(crate) fn is_still_open(
    state: &State,
    causes: &[&Hypothesis],
    hypothesis: &Hypothesis,
) -> bool {
    let is_left_out =
        state.predates_editor() && hypothesis.proposed.is_none() && !causes.is_empty();
    Standing::of(state, hypothesis.id) == Standing::Open
        && !is_left_out
        && !is_given(state, causes, hypothesis)
}

fn is_given(state: &State, causes: &[&Hypothesis], hypothesis: &Hypothesis) -> bool {
    causes.iter().any(|cause| cause.id == hypothesis.id)
        || causal_role(state, hypothesis.id) == Some(CausalRole::ContributingFactor)
}

/// The explanations' written steps that have this role and rest on nothing retracted. A step
/// without its own text is skipped if its finding is in `quoted`. Otherwise that finding is added
/// to `quoted`.
pub(super) fn quote_steps(
    state: &State,
    role: StepRole,
    quoted: &mut BTreeSet<FindingId>,
) -> Vec<Statement> {
    let mut statements: Vec<Statement> = Vec::new();
    for cause in explanations(state) {
        for (step, row) in state.steps(cause.id).iter().zip(list_steps(state, cause)) {
            if step.role != role || row.is_flagged {
                continue;
            }
            if step.text.is_empty() && step.finding.is_some_and(|id| !quoted.insert(id)) {
                continue;
            }
            let mut statement = Statement::new(quote_step(state, step, &row));
            if step.is_inferred {
                statement.tag = Some(Tag::new("Inferred", TagTone::Doubtful));
            }
            statement.tag = tag_dispute(state, step.finding).or(statement.tag.take());
            if !statements.contains(&statement) {
                statements.push(statement);
            }
        }
    }
    statements
}

pub(super) fn tag_unconfirmed() -> Tag {
    Tag::new("Not confirmed", TagTone::Doubtful)
}

/// A trigger or factor is no surer than the explanation that it belongs to.
fn mark_if_unconfirmed(state: &State, statements: &mut [Statement]) {
    if root_causes(state).is_empty() {
        for statement in statements {
            statement.tag.get_or_insert_with(tag_unconfirmed);
        }
    }
}

/// A sentence for a trigger that is dated after its own impact. Only a person knows which time is wrong.
pub(crate) fn describe_late_trigger(state: &State) -> Option<String> {
    let times = find_key_times(state);
    let delay_secs = times.trigger?.secs() - times.impact_began?.secs();
    (delay_secs > 0 && !state.is_first_edition()).then(|| {
        let delay = format_duration(Micros::from_secs(delay_secs).0);
        format!(
            "The trigger is dated {delay} after the impact began, so one of the two times is off."
        )
    })
}

fn describe_triggers(state: &State, quoted: &mut BTreeSet<FindingId>) -> Vec<Statement> {
    let mut statements = quote_steps(state, StepRole::Trigger, quoted);
    mark_if_unconfirmed(state, &mut statements);
    if let Some(last) = statements.last_mut() {
        last.remark = describe_late_trigger(state).unwrap_or_default();
        return statements;
    }
    let hypotheses = state.list_hypotheses();
    let demoted = hypotheses.filter(|other| state_of(state, other) == HypothesisState::Demoted);
    let describe = |hypothesis: &Hypothesis| Statement {
        tag: Some(Tag::new(HypothesisStatus::TriggerOnly.label(), TagTone::Neutral)),
        ..Statement::new(state_hypothesis(state, hypothesis) + &cite([hypothesis.id]))
    };
    demoted.map(describe).collect()
}

fn describe_factors(state: &State, quoted: &mut BTreeSet<FindingId>) -> Vec<Statement> {
    let factors = contributing_factors(state);
    quoted.extend(factors.iter().filter_map(|factor| titles::Statement::of(state, factor).finding));
    let mut steps = quote_steps(state, StepRole::ContributingFactor, quoted);
    mark_if_unconfirmed(state, &mut steps);
    factors.into_iter().map(|factor| describe_factor(state, factor)).chain(steps).collect()
}

/// Its title, or else its text, with the evidence of its findings.
fn describe_factor(state: &State, factor: &Hypothesis) -> Statement {
    let text =
        state.title(factor.id).map_or_else(|| state_hypothesis(state, factor), escape_markdown);
    let findings = supporting_findings(state, factor).into_iter();
    let evidence = findings.flat_map(|finding| evidence_behind(state, &finding.cites));
    Statement::new(cite_remaining(state, &text, evidence) + &cite([factor.id]))
}

fn describe_causes(state: &State, profile: Profile) -> Vec<Statement> {
    let causes = explanations(state);
    let mut statements: Vec<Statement> =
        causes.iter().map(|cause| describe_cause(state, cause, profile)).collect();
    let written = section_text(state, Part::Hypotheses);
    if causes.iter().any(|cause| state.find_conclusion(cause.id).is_some()) {
        statements.extend(written.map(Statement::new));
    } else if let Some(written) = written {
        // Keep the hypothesis's counts only if it is the one marked root cause. Otherwise the
        // written text may be about something else.
        let statement = match (statements.pop(), root_causes(state).len()) {
            (Some(marked), 1) => Statement { text: written.into(), ..marked },
            _ => Statement::new(written),
        };
        statements = vec![statement];
    } else if statements.is_empty() {
        statements.push(Statement::new(UNKNOWN_CAUSE));
    }
    if let Some(last) = statements.last_mut() {
        let mut remarks = vec![last.remark.clone(), count_alternatives(state, &causes)];
        if root_causes(state).iter().any(|cause| !has_tested_rival(state, cause.id)) {
            remarks.push("No other cause was tested.".to_owned());
        }
        last.remark = join_sentences(remarks);
    }
    statements
}

fn describe_cause(state: &State, cause: &Hypothesis, profile: Profile) -> Statement {
    let mut remarks = Vec::new();
    let is_marked = cause.cause.is_some();
    if !is_marked {
        remarks.push("The leading hypothesis.".to_owned());
    }
    let written = list_shown_steps(state, cause.id);
    let steps = written.iter().filter(|step| !step.is_retracted(state)).count();
    // In any later version, the story has findings among its steps.
    let has_only_steps = state.predates_editor() && state.follows_record(SectionKey::STEPS);
    if steps > 1 && profile == Profile::Internal && has_only_steps {
        remarks.push(format!("Explained in {steps} steps."));
    }
    remarks.push(describe_tests(state, cause));
    let tag = if state_of(state, cause) == HypothesisState::Contradicted {
        Some(Tag::new("Contradicted", TagTone::Bad))
    } else if is_marked {
        None
    } else {
        Some(tag_unconfirmed())
    };
    let text = state_hypothesis(state, cause) + &cite([cause.id]);
    Statement { tag, remark: join_sentences(remarks), ..Statement::new(text) }
}

/// Whether a fix cites this cause, and the metric then showed a lasting improvement.
fn has_measured_fix(state: &State, cause: &Hypothesis) -> bool {
    list_fixes(state).into_iter().any(|fix| {
        fix.cites.iter().any(|cite| cite.id == cause.id.into())
            && fix.measured.is_some()
            && judge_action(state, fix).choose_shown_status() == ActionStatus::Improved
    })
}

/// For example, `Passed 1 test; 1 test only fits earlier evidence.`
fn describe_tests(state: &State, cause: &Hypothesis) -> String {
    let TestCount { passed, failed, consistent, inconclusive, untested, .. } =
        count_tests(state, cause);
    let mut parts = vec![match passed {
        0 if has_measured_fix(state, cause) && !state.predates_editor() => {
            "A measured improvement followed its repair, but it has not passed a test of its own"
                .to_owned()
        }
        0 => "It has not passed a test that could have proved it wrong".to_owned(),
        _ => format!("Passed {}", format_count(passed, "test")),
    }];
    for (count, singular, plural) in [
        (failed, "test failed", "tests failed"),
        (consistent, "test only fits earlier evidence", "tests only fit earlier evidence"),
        (inconclusive, "test was inconclusive", "tests were inconclusive"),
        (untested, "test has no result", "tests have no result"),
    ] {
        if count > 0 {
            parts.push(count_of(count, singular, plural));
        }
    }
    format!("{}.", parts.join("; "))
}

/// For example, `3 other hypotheses were ruled out; 1 hypothesis is still open.` They are not called
/// causes, because a team also tests hypotheses about side effects.
fn count_alternatives(state: &State, explained: &[&Hypothesis]) -> String {
    let is_rebuilt = state.predates_editor();
    let count = StandingCount::of(state, |other| {
        let was_counted = is_disproved(state, other) || is_candidate(state, other);
        !is_given(state, explained, other) && (was_counted || !is_rebuilt)
    });
    let (singular, plural) = match (is_rebuilt, explained.is_empty()) {
        (false, false) => ("other hypothesis", "other hypotheses"),
        (false, true) => ("hypothesis", "hypotheses"),
        (true, false) => ("other cause", "other causes"),
        (true, true) => ("possible cause", "possible causes"),
    };
    let was = if count.ruled_out == 1 { "was" } else { "were" };
    let ruled_out =
        format!("{} {was} {}", count_of(count.ruled_out, singular, plural), count.name_exits());
    let still_open = count_of(count.open, "hypothesis is still open", "hypotheses are still open");
    match (count.ruled_out, count.open) {
        (0, 0) => String::new(),
        (_, 0) => format!("{ruled_out}."),
        (0, _) => format!("{still_open}."),
        _ => format!("{ruled_out}; {still_open}."),
    }
}
