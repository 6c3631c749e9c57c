//! Draws the live state of an incident: its alert, the metric's current value and the latest
//! verdict.
//!
//! The markup has no links, because it is replaced with every reading, which would take the focus
//! from them.

use super::lanes::ShownLanes;
use super::two_facts::draw_facts;
use crate::markup::html::{Html, html};
use crate::ui::icon::Icon;
use crate::ui::status::Tone;
use evidence::display::{format_duration, format_value};
use evidence::time::Window;
use ledger::model::state::{Action, State};
use ledger::rules::action_status::{
    ActionStatus, PlainVerdict, find_current_assessment, judge_action,
};
use ledger::rules::assessment::{Assessment, Judgement};
use ledger::rules::verdict_sentence::VerdictSentence;
use ledger::text::one_line;
use service_types::alerts::Present;

const MAX_TEXT_CHARS: usize = 120;

/// What followed an action.
pub(crate) struct ShownVerdict {
    pub label: Html,
    /// May be empty.
    pub sentence: String,
    /// How it was measured, and what speaks against it.
    pub notes: Vec<String>,
}

/// The state of the alert that the incident began with, and what the reading shows.
pub(super) fn draw_now(
    state: &State,
    present: Option<&Present>,
    lanes: &ShownLanes,
    quantity: Option<&str>,
) -> Html {
    let action = present.and_then(|present| draw_last_action(state, present, lanes));
    draw_facts(state, present, lanes, quantity) + action.unwrap_or_default()
}

/// The most recently completed action.
pub(crate) fn find_last_action(state: &State) -> Option<&Action> {
    let active = state.actions.values().filter(|action| state.retraction_of(action.id).is_none());
    let done = active.filter_map(|action| Some((action, action.done.as_ref()?.at)));
    let (action, _) = done.max_by_key(|(_, at)| *at)?;
    Some(action)
}

/// A live verdict is preferred to the stored one.
pub(crate) fn find_verdict(
    state: &State,
    action: &Action,
    present: &Present,
    lanes: &ShownLanes,
) -> Option<ShownVerdict> {
    let done = action.done.as_ref()?.at;
    let is_own =
        |found: &&Assessment| present.action == Some(action.id) && found.window_before.end == done;
    let live = present.assessment.as_ref().filter(is_own).cloned();
    let assessment = live.or_else(|| find_current_assessment(state, action))?;
    Some(match doubt_recovery(&assessment, present, lanes) {
        Some(doubt) => {
            let label =
                draw_label("status", Tone::Warning, Icon::Warn, PlainVerdict::Helped.label());
            ShownVerdict { label, sentence: doubt + ".", notes: Vec::new() }
        }
        None => describe_assessment(state, action, &assessment, present, lanes),
    })
}

fn draw_last_action(state: &State, present: &Present, lanes: &ShownLanes) -> Option<Html> {
    let action = find_last_action(state)?;
    let done = action.done.as_ref()?.at;
    let verdict = match find_verdict(state, action, present, lanes) {
        Some(ShownVerdict { label, sentence, notes }) => html! {
            p { (label) " " (sentence) }
            @if !notes.is_empty() { p class="meta" { (crate::format::capitalize(&notes.join("; "))) } }
        },
        None => Html::default(),
    };
    let time = Present::format_time(done, present.read_at);
    let title = one_line(state.title(action.id).unwrap_or(&action.text), MAX_TEXT_CHARS);
    Some(html! {
        div class="now-action" { p { "Last action, at " (time) ": " b { (title) } } (verdict) }
    })
}

/// What to say instead of a verdict whose recovery the present does not confirm.
fn doubt_recovery(
    assessment: &Assessment,
    present: &Present,
    lanes: &ShownLanes,
) -> Option<String> {
    let is_qualified = assessment.failed_again_at.is_some() || assessment.find_doubt().is_some();
    assessment.recovered_at.filter(|_| !is_qualified)?;
    if lanes.are_unsettled() {
        return Some(
            "The metric had recovered, but the last reading does not confirm it".to_owned(),
        );
    }
    let is_unhealthy = !present.has_rules() && present.problem.is_none() && !present.is_healthy;
    let doubt =
        lanes.obstacle.as_deref().or(is_unhealthy.then_some("its newest value is failing"))?;
    Some(format!("The metric had recovered, but {doubt}"))
}

fn describe_assessment(
    state: &State,
    action: &Action,
    assessment: &Assessment,
    present: &Present,
    lanes: &ShownLanes,
) -> ShownVerdict {
    let (tone, symbol) = match (assessment.judgement, assessment.judgement.to_status()) {
        (Judgement::StillFailing, _) | (_, ActionStatus::Mixed) => (Tone::Warning, Icon::Warn),
        _ if assessment.failed_again_at.is_some() => (Tone::Warning, Icon::Warn),
        _ if assessment.find_quiet().is_some() => (Tone::Unknown, Icon::Ask),
        _ if assessment.rests_on_confirmation(state) => (Tone::Neutral, Icon::Person),
        (_, ActionStatus::Improved) => (Tone::Success, Icon::Ok),
        (_, ActionStatus::NoEffect) => (Tone::Neutral, Icon::Equal),
        (_, ActionStatus::Worse) => (Tone::Danger, Icon::Stop),
        _ => (Tone::Unknown, Icon::Ask),
    };
    // If the recovery has lasted, the current value shown above the verdict already gives these
    // values. With several rules, it may be that of another metric.
    let is_lasting = assessment.judgement == Judgement::Recovered
        && assessment.failed_again_at.is_none()
        && present.value.is_some()
        && (!present.has_rules() || present.since_recovery.is_some())
        && assessment.rules.as_ref().is_none_or(|rules| rules.name.is_none())
        && present.find_recovery().is_some_and(|at| at <= assessment.window_after.end);
    let mut sentence = VerdictSentence::new(state, assessment);
    if is_lasting {
        sentence = sentence.without_values();
    }
    // A screen says in only one place that a recovery is still in doubt.
    if lanes.are_unsettled() || present.describe_quiet().is_some() {
        sentence = sentence.without_rules();
    }
    let (mut notes, stored) = (Vec::new(), judge_action(state, action));
    // The card's headline already says why a cleared alert is in doubt.
    let is_said = assessment.judgement == Judgement::Inconclusive && lanes.are_unsettled();
    notes.extend(assessment.find_reason().filter(|_| !is_said));
    notes.extend(assessment.list_limits());
    notes.extend(stored.list_objections());
    if let Some(count) = assessment.requests {
        let share = if is_lasting { measure_known_share(assessment, present) } else { 1.0 };
        notes.push(format!("over about {} requests", format_value((count * share).round(), "")));
    }
    if is_lasting && assessment.is_early() {
        // Give only a duration. The current value above has its own time, which can be one scrape
        // earlier than this reading.
        let Window { start, end } = assessment.window_after;
        notes.push(format!("{} measured so far", format_duration(end.0 - start.0)));
    } else {
        notes.push(assessment.describe_extent());
    }
    let label =
        draw_label("status", tone, symbol, &stored.qualify_name(assessment.to_plain().label()));
    ShownVerdict { label, sentence: sentence.to_text(), notes }
}

/// The fraction of the assessment's `after` window that lies before `present.known_end`. The known
/// data can end one scrape before that window does.
fn measure_known_share(assessment: &Assessment, present: &Present) -> f64 {
    let Some((after, known_end)) = assessment.after.zip(present.known_end) else { return 1.0 };
    let known_secs = known_end.secs() - after.window.start.secs();
    (known_secs as f64 / after.window.secs().max(1) as f64).clamp(0.0, 1.0)
}

/// A short warning that unfolds to its reasons. Empty without any.
pub(super) fn draw_fold(class: &str, warning: &str, reasons: &[String]) -> Html {
    if reasons.is_empty() {
        return Html::default();
    }
    html! { details class={ "caveat " (class) } { summary { (warning) } (reasons.join(" ")) } }
}

pub(crate) fn draw_label(class: &str, tone: Tone, symbol: Icon, text: &str) -> Html {
    html! { span class={ (class) " " (tone.class()) } { span class=(symbol.class()) {} (text) } }
}
