//! Draws what followed the last action, and the labels that the parts of the present share.

use super::lanes::ShownLanes;
use crate::format::capitalize;
use crate::markup::html::{Html, html};
use crate::ui::appearance;
use crate::ui::icon::Icon;
use crate::ui::status::Tone;
use evidence::display::{format_duration, format_value};
use evidence::time::{Micros, Window};
use ledger::id::ActionId;
use ledger::model::state::{Action, State};
use ledger::rules::action_status::{
    ActionStatus, PlainVerdict, find_current_assessment, judge_action,
};
use ledger::rules::assessment::{Assessment, Judgement};
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::verdict_sentence::VerdictSentence;
use ledger::text::{drop_citations, one_line};
use service_types::alerts::Present;
use views::item_title::name_items;

/// Two lines beneath the axis.
const MAX_TEXT_CHARS: usize = 240;

/// The most recently completed action.
pub(super) struct LastAction<'a> {
    action: &'a Action,
    done: Micros,
    /// The time that the page shows.
    now: Micros,
    verdict: ShownVerdict,
    /// Whether a reading gave the verdict, or has checked it.
    is_live: bool,
}

/// What followed an action.
struct ShownVerdict {
    tone: Tone,
    symbol: Icon,
    name: String,
    /// May be empty.
    sentence: String,
    /// How it was measured, and what speaks against it.
    notes: Vec<String>,
}

pub(super) fn find_last_action<'a>(
    state: &'a State,
    present: Option<&Present>,
    lanes: &ShownLanes,
) -> Option<LastAction<'a>> {
    let active = state.actions.values().filter(|action| !state.is_retracted(action.id));
    let done = active.filter_map(|action| Some((action, action.done.as_ref()?.at)));
    let (action, done) = done.max_by_key(|(_, at)| *at)?;
    let live = present.and_then(|present| find_verdict(state, action, present, lanes));
    Some(LastAction {
        action,
        done,
        now: present.map_or(state.at, |present| present.read_at),
        is_live: live.is_some(),
        verdict: live.unwrap_or_else(|| recall_verdict(state, action)),
    })
}

impl LastAction<'_> {
    pub fn name_live_verdict(&self) -> Option<(ActionId, String)> {
        self.is_live.then(|| (self.action.id, self.verdict.name.clone()))
    }

    pub fn draw(&self, state: &State) -> Html {
        let Self { action, verdict: ShownVerdict { tone, symbol, name, sentence, notes }, .. } =
            self;
        let title = one_line(state.title(action.id).unwrap_or(&action.text), MAX_TEXT_CHARS);
        let warning = RetractionImpact::of(state).for_item(action.id.into());
        html! {
            section class="now-action" aria-label="Last action" {
                p {
                    "Last action, at " (Present::format_time(self.done, self.now)) ": "
                    b { (drop_citations(&title)) } " " (draw_label("status", *tone, *symbol, name)) " "
                    (sentence) " " span class="meta" { (capitalize(&notes.join("; "))) }
                }
                @if let Some(warning) = warning { (draw_warning(&name_items(state, &warning.describe()))) }
            }
        }
    }
}

/// A live verdict is preferred to the stored one.
fn find_verdict(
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
        Some(doubt) => ShownVerdict {
            tone: Tone::Warning,
            symbol: Icon::Warn,
            name: PlainVerdict::Helped.label().to_owned(),
            sentence: doubt + ".",
            notes: Vec::new(),
        },
        None => describe_assessment(state, action, &assessment, present, lanes),
    })
}

/// The verdict as the list of actions gives it.
fn recall_verdict(state: &State, action: &Action) -> ShownVerdict {
    let verdict = judge_action(state, action);
    let (tone, symbol) = appearance::of_action(verdict.choose_shown_status());
    let sentence = match verdict.explain() {
        Some(sentence) => sentence.to_text(),
        None => verdict
            .describe_change()
            .map(|change| format!("{}.", capitalize(&change.replace('`', ""))))
            .unwrap_or_default(),
    };
    ShownVerdict { tone, symbol, name: verdict.name(), sentence, notes: verdict.list_caveats() }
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
    // The headline above the axis already says why a cleared alert is in doubt.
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
    let name = stored.qualify_name(assessment.to_plain().label());
    ShownVerdict { tone, symbol, name, sentence: sentence.to_text(), notes }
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

pub(super) fn draw_warning(text: &str) -> Html {
    html! { p class="axis-warning" { (draw_label("status", Tone::Warning, Icon::Warn, text)) } }
}

pub(crate) fn draw_label(class: &str, tone: Tone, symbol: Icon, text: &str) -> Html {
    html! { span class={ (class) " " (tone.class()) } { span class=(symbol.class()) {} (text) } }
}
