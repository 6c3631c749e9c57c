//! The tests of a hypothesis and their results.

use super::related::{render_contradictions, render_predictions};
use crate::features::findings::list::render_row_menu;
use crate::features::questions::forms::render_take_button;
use crate::layout::claims::render_origin;
use crate::ui::cautions::render_retraction_flag;
use crate::ui::chip::{chip_list, id_chip};
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::numbers::checked_inline;
use crate::ui::prose::InlineProse;
use crate::ui::status::{Tone, status};
use ledger::id::{AnyId, FindingId};
use ledger::rules::{TestOutcome, TestResult};
use ledger::text::Prose;
use leptos::prelude::*;
use views::chip::Chips;
use views::hypothesis::{RefuterCheckRow, RefuterRow};
use views::hypothesis_board::HypothesisCard;
use views::hypothesis_review::{HypothesisReview, LinkedFinding, StepLine, TestReview};
use views::hypothesis_table::introduce_condition;

/// The test's own page lists all of its evidence.
const MAX_EVIDENCE: usize = 2;

pub(super) fn render_tests(
    card: &HypothesisCard,
    review: &HypothesisReview,
    chips: Signal<Chips>,
    can_write: bool,
) -> AnyView {
    let can_write = can_write && card.row.fallen.is_none();
    let mut rows: Vec<_> = review.steps.iter().map(|step| render_step(step, chips)).collect();
    rows.extend(review.findings.iter().map(|linked| render_finding(linked, chips)));
    for test in &card.row.refuters {
        let TestReview { results, dispute, .. } =
            review.tests.get(&test.question).cloned().unwrap_or_default();
        for (index, result) in test.looks.iter().enumerate() {
            let worth = results.get(index).copied();
            let is_corrected = test.looks.get(index + 1).is_some_and(|next| {
                next.look == result.look
                    && result.evidence.iter().all(|id| next.evidence.contains(id))
            });
            if is_corrected && worth != Some(TestResult::Disputed) {
                continue;
            }
            let is_last = index + 1 == test.looks.len();
            let can_dispute = can_write && is_last && worth != Some(TestResult::Disputed);
            rows.push(render_result(card, test, (result, worth), chips, can_dispute));
            let ends_dispute = worth == Some(TestResult::Disputed)
                && results.get(index + 1) != Some(&TestResult::Disputed);
            rows.extend(dispute.clone().filter(|_| ends_dispute).map(|text| {
                view! { <li><span></span> <div>"Reason for the dispute: " <InlineProse text chips/></div></li> }
                    .into_any()
            }));
        }
        if test.looks.is_empty() || results.last() == Some(&TestResult::Disputed) {
            rows.push(render_pending(card, test, chips, can_write));
        }
    }
    view! { <ul class="tests">{rows} {render_predictions(card.row.id, can_write)}</ul> }.into_any()
}

fn render_finding(linked: &LinkedFinding, chips: Signal<Chips>) -> AnyView {
    let label = match &linked.flaw {
        Some(_) => status(Tone::Warning, Icon::Warn, "Not counted"),
        None if linked.rules_out => status(Tone::Neutral, Icon::No, "Rules it out"),
        None => status(Tone::Neutral, Icon::Equal, "Supports"),
    };
    let flaw = linked.flaw.clone().map(|text| view! { <div class="meta">{text}</div> });
    let text = render_claim(linked.text.clone(), Some(linked.id), linked.is_retracted, chips);
    let menu = (!linked.is_retracted).then(|| render_row_menu(linked.id));
    view! { <li>{label} <div>{text} {flaw}</div> <div>{menu}</div></li> }.into_any()
}

fn render_step(step: &StepLine, chips: Signal<Chips>) -> AnyView {
    let label = if step.is_retracted {
        status(Tone::Warning, Icon::Undo, "Retracted")
    } else {
        status(Tone::Neutral, Icon::Dot, &step.label)
    };
    let text = render_claim(step.text.clone(), step.finding, step.is_retracted, chips);
    let menu = step.finding.filter(|_| !step.is_retracted).map(render_row_menu);
    view! { <li>{label} <div>{text}</div> <div>{menu}</div></li> }.into_any()
}

/// The text of a finding or step, then its ID and its author.
fn render_claim(
    text: Prose,
    finding: Option<FindingId>,
    is_retracted: bool,
    chips: Signal<Chips>,
) -> AnyView {
    let mut text = checked_inline(text, finding.map(AnyId::from).as_slice(), chips);
    if is_retracted {
        text = view! { <s>{text}</s> }.into_any();
    }
    let standing = finding.filter(|_| !is_retracted);
    view! {
        {text} " " {chip_list(finding, chips)} {finding.map(render_origin)} " "
        {standing.map(render_retraction_flag)}
        {standing.and_then(|id| render_contradictions(id.into()))}
    }
    .into_any()
}

/// A statement gets a prefix, so that it cannot be mistaken for something that was observed.
fn render_condition(test: &RefuterRow, chips: Signal<Chips>) -> AnyView {
    let text = test.observation.clone();
    let prefix = introduce_condition(&text.0);
    view! {
        <div class="meta">{prefix} ": " <InlineProse text chips/> " " {id_chip(test.question)}</div>
    }
    .into_any()
}

fn render_pending(
    card: &HypothesisCard,
    test: &RefuterRow,
    chips: Signal<Chips>,
    can_write: bool,
) -> AnyView {
    let (label, text) = if test.open && card.status.is_eliminated() {
        (status(Tone::Neutral, Icon::None, "Not needed"), String::new())
    } else if test.open {
        let checker = test.checker.as_ref().map(|checker| format!("{}.", checker.text));
        (status(Tone::Unknown, Icon::Clock, "Pending"), checker.unwrap_or_default())
    } else {
        (status(Tone::Neutral, Icon::None, "Closed"), "Closed without a result.".to_owned())
    };
    let answer = (can_write && test.open).then(|| {
        dialog_button("Record result", "link", "answer", &[("item", &test.question.to_string())])
    });
    let take = (can_write && test.checker.as_ref().is_some_and(|checker| checker.can_take))
        .then(|| render_take_button(test.question.into(), "link"));
    view! { <li>{label} <div>{text} {render_condition(test, chips)} {take}</div> {answer}</li> }
        .into_any()
}

fn render_result(
    card: &HypothesisCard,
    test: &RefuterRow,
    (result, worth): (&RefuterCheckRow, Option<TestResult>),
    chips: Signal<Chips>,
    can_dispute: bool,
) -> AnyView {
    let (tone, symbol, label, caveat) = match result.look {
        TestOutcome::Seen => (Tone::Neutral, Icon::No, "Rules it out", None),
        TestOutcome::NotSeen => match worth {
            Some(TestResult::Passed) => (Tone::Success, Icon::Ok, "Passed", None),
            Some(_) => (
                Tone::Neutral,
                Icon::Equal,
                "Fits",
                Some("Older than the hypothesis, so not a pass. "),
            ),
            // The age of the evidence is unknown until the incident has loaded.
            None => (Tone::Neutral, Icon::Equal, "Not refuted", None),
        },
        TestOutcome::Undecided if worth == Some(TestResult::Disputed) => {
            (Tone::Warning, Icon::Warn, "Disputed", None)
        }
        TestOutcome::Unproven => {
            (Tone::Warning, Icon::Warn, "Unverified", Some("Needs a control query. "))
        }
        TestOutcome::Undecided => (Tone::Warning, Icon::Ask, "Inconclusive", None),
        TestOutcome::Fallen => {
            (Tone::Neutral, Icon::Undo, "Void", Some("Its evidence was retracted. "))
        }
    };
    let answer = card.answers.iter().find(|(id, at, _)| (*id, *at) == (test.question, result.at));
    let answer = answer.filter(|_| result.look != TestOutcome::Fallen).cloned();
    let omitted = result.evidence.len().saturating_sub(MAX_EVIDENCE);
    let dispute = can_dispute.then(|| {
        let item = MenuItem::item_dialog("Dispute", "dispute", test.question);
        menu(&format!("Actions for the result of {}", test.question), vec![item])
    });
    view! {
        <li>
            {status(tone, symbol, label)}
            <div>
                {caveat} {answer.map(|(id, _, text)| checked_inline(text, &[id.into()], chips))}
                " " {chip_list(result.evidence.iter().copied().take(MAX_EVIDENCE), chips)}
                {(omitted > 0).then(|| view! { <span class="meta">{format!("+{omitted}")}</span> })}
                {render_condition(test, chips)}
            </div>
            <div>{dispute}</div>
        </li>
    }
    .into_any()
}
