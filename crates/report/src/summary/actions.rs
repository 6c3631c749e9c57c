//! The row "Fix", and the rows of the actions that are not known to be one.

use super::causes::tag_unconfirmed;
use crate::format::cite;
use crate::model::{Statement, SummaryRow, Tag, TagTone, tones};
use crate::sections::heading;
use crate::timeline::TimeFormat;
use crate::wording::join_sentences;
use evidence::display::{capitalize, format_count};
use evidence::reading::Headline;
use ledger::model::authoring::SectionKey;
use ledger::model::event::{Part, Profile};
use ledger::model::publication::section_text;
use ledger::model::state::{Action, State};
use ledger::rules::action_status::{ActionStatus, OutcomeCaveat, judge_action, pending_actions};
use ledger::rules::assessment::{Assessment, Judgement};
use ledger::rules::evidence_title::title_without_query;
use ledger::rules::verdict_sentence::VerdictSentence;
use ledger::rules::{
    MeasurementStage, are_fixes_drafted, list_done_actions, list_fixes, measurement_stage,
};
use ledger::text::{code_span, single_line};
use views::context::describe_result;

pub(super) fn list_rows(state: &State, profile: Profile) -> Vec<SummaryRow> {
    let describe = |actions: Vec<&Action>| -> Vec<Statement> {
        let describe = |action| {
            [Some(describe_action(state, action, profile)), quote_command(action, profile)]
        };
        actions.into_iter().flat_map(describe).flatten().collect()
    };
    let mut in_vain =
        list_done(state, |status| matches!(status, ActionStatus::NoEffect | ActionStatus::Worse));
    let mut unclear =
        list_done(state, |status| !matches!(status, ActionStatus::NoEffect | ActionStatus::Worse));
    let written = section_text(state, Part::Actions);
    let mut fixes = list_fixes(state);
    if written.is_some() && state.find_named_fixes().is_none() {
        // The written text may not mention an action whose effect is unknown, so such an action
        // keeps its own row.
        fixes.retain(|fix| judge_action(state, fix).status == ActionStatus::Improved);
    }
    for attempts in [&mut unclear, &mut in_vain] {
        attempts.retain(|action| fixes.iter().all(|fix| fix.id != action.id));
    }
    let mut fixes = match written {
        Some(text) => {
            let commands = fixes.iter().filter_map(|fix| quote_command(fix, profile));
            std::iter::once(Statement::new(text)).chain(commands).collect()
        }
        None if are_fixes_drafted(state) => {
            describe(fixes).into_iter().map(mark_as_draft).collect()
        }
        None if fixes.is_empty() && state.find_named_fixes().is_some() => {
            vec![Statement::new("No recorded action was named as the fix.")]
        }
        None => describe(fixes),
    };
    if profile == Profile::Internal && leaves_attempts_to_timeline(state) {
        let count = unclear.drain(..).chain(in_vain.drain(..)).count();
        if let Some(last) = fixes.last_mut().filter(|_| count > 0) {
            let attempts = format_count(count, "other action");
            last.remark =
                join_sentences([last.remark.clone(), format!("The timeline has {attempts}.")]);
        }
    }
    let unclear_label = if fixes.is_empty() { "Actions taken" } else { "Also done" };
    vec![
        SummaryRow::new("resolution", heading(Part::Actions), fixes),
        SummaryRow::new("unclear", unclear_label, describe(unclear)),
        SummaryRow::new("no-help", "Did not help", describe(in_vain)),
        SummaryRow::new("pending", "Not done yet", describe(pending_actions(state).collect())),
    ]
}

/// Without a fix, page one says what was tried. So does a report without a timeline.
fn leaves_attempts_to_timeline(state: &State) -> bool {
    !state.is_first_edition()
        && !list_fixes(state).is_empty()
        && !state.is_section_removed(SectionKey::TIMELINE)
}

/// The note on the outcome and the command of an attempt, unless page one has them.
pub(crate) fn list_attempt_details(
    state: &State,
    action: &Action,
    profile: Profile,
) -> Vec<String> {
    if profile != Profile::Internal {
        return Vec::new();
    }
    let note = state.outcome_note(action.id).map(single_line);
    let details: Vec<_> = note.into_iter().chain(action.command.lines().map(code_span)).collect();
    if details.is_empty() || leaves_attempts_to_timeline(state) { details } else { Vec::new() }
}

/// The outcome moves from the tag into the remark. A command has no tag, and stays as it is.
fn mark_as_draft(mut statement: Statement) -> Statement {
    if let Some(outcome) = statement.tag.take() {
        statement.remark = join_sentences([format!("{}.", outcome.text), statement.remark]);
        statement.tag = Some(tag_unconfirmed());
    }
    statement
}

/// Only the internal version has commands.
fn quote_command(action: &Action, profile: Profile) -> Option<Statement> {
    let lines: Vec<String> = action.command.lines().map(code_span).collect();
    (profile == Profile::Internal && !lines.is_empty())
        .then(|| Statement { is_command: true, ..Statement::new(lines.join("\n")) })
}

/// Earliest first.
fn list_done(state: &State, is_wanted: fn(ActionStatus) -> bool) -> Vec<&Action> {
    let mut done = list_done_actions(state);
    done.retain(|action| is_wanted(judge_action(state, action).status));
    done
}

/// Its outcome, and whether that was measured or only reported.
pub(crate) fn tag_action(state: &State, action: &Action) -> Tag {
    let verdict = judge_action(state, action);
    let name = verdict.name_with_reason();
    let (status, outcome) = (verdict.status, name.to_lowercase());
    let tone = tones::of_action(verdict.choose_shown_status());
    match status {
        ActionStatus::Proposed
        | ActionStatus::Approved
        | ActionStatus::Declined
        | ActionStatus::NotMeasured => Tag::new(status.label(), tone),
        ActionStatus::Inconclusive => {
            let text = match measurement_stage(state, action) {
                // The status names that action by its ID, which a reader cannot look up.
                Some(MeasurementStage::IncludesAction(_)) if state.predates_editor() => {
                    "Inconclusive: the measurement includes another action".to_owned()
                }
                _ => verdict.name_with_caveats(),
            };
            Tag::new(text, tone)
        }
        _ if verdict.caveat == Some(OutcomeCaveat::Reported) => {
            Tag::new(format!("Reported, not measured: {outcome}"), TagTone::Doubtful)
        }
        _ if verdict.is_confirmed() => Tag::new(name, TagTone::Doubtful),
        _ => Tag::new(format!("Measured: {outcome}"), tone),
    }
}

/// The management version has no timeline, so its rows tell the time and the values.
fn describe_action(state: &State, action: &Action, profile: Profile) -> Statement {
    let note = state.outcome_note(action.id);
    let text = join_sentences([action.text.as_str(), note.unwrap_or_default()].map(single_line));
    let verdict = judge_action(state, action);
    let mut remarks = Vec::new();
    // The steps of one fix share their figures, which stand beside the step that was measured.
    let has_figures = verdict.is_measured_on(action);
    if profile == Profile::Management {
        if let Some(done) = &action.done {
            let time = TimeFormat::to_occurred(done.at);
            let format = TimeFormat::choose(state, [time].into_iter());
            remarks.push(format!("Done at {}.", format.format(time)));
        }
        remarks.extend(describe_values(state, action).filter(|_| has_figures));
    } else if let Some(assessment) = verdict.assessment.as_ref().filter(|_| has_figures) {
        remarks.push(explain_briefly(state, assessment).to_text());
    }
    if let Some(caveat @ OutcomeCaveat::MetricChosenAfterwards) = verdict.caveat {
        remarks.push(format!("{}.", capitalize(caveat.label())));
    }
    // The tag of an inconclusive action already includes these notes.
    if let Some(assessment) = &verdict.assessment
        && verdict.status != ActionStatus::Inconclusive
        && has_figures
    {
        let extent = assessment.is_early().then(|| assessment.describe_extent());
        let notes = extent.into_iter().chain(assessment.list_limits());
        remarks.extend(notes.map(|note| capitalize(&note) + "."));
    }
    remarks.extend(verdict.list_objections().iter().map(|objection| capitalize(objection) + "."));
    Statement {
        tag: Some(tag_action(state, action)),
        remark: join_sentences(remarks),
        ..Statement::new(text + &cite([action.id]))
    }
}

/// An undoubted recovery gets one time, which is when the failure stopped.
fn explain_briefly(state: &State, assessment: &Assessment) -> VerdictSentence {
    let sentence = VerdictSentence::new(state, assessment);
    let is_plain = assessment.judgement == Judgement::Recovered
        && assessment.rules.as_ref().is_none_or(|rules| rules.doubt.is_none())
        && !state.predates_editor();
    match assessment.recovered_at.filter(|_| is_plain) {
        // Values from before the recovery would need a time of their own.
        Some(at) if assessment.after.is_some_and(|after| after.window.end < at) => {
            sentence.without_rules().without_values()
        }
        Some(_) => sentence.without_rules(),
        None => sentence,
    }
}

/// The metric of an action and its values. `None` for the medians of several series.
fn describe_values(state: &State, action: &Action) -> Option<String> {
    let (_, before, after) = action.measured.as_ref()?;
    let record = state.evidence.get(&after.evidence)?;
    let unit = describe_result(state, record).headline.unit;
    let format = |median: &str| Headline::new(median, unit.as_str()).rounded().phrase();
    let title = title_without_query(state, record);
    if let Some(assessment) = state.find_assessment(action) {
        let sentence = explain_briefly(state, &assessment).without_name();
        return Some(format!("{title}: {}.", sentence.to_clause()));
    }
    if before.series.len() > 1 || before.median.is_empty() || after.median.is_empty() {
        return None;
    }
    Some(format!(
        "{title}: a median of {} before, and {} after.",
        format(&before.median),
        format(&after.median)
    ))
}
