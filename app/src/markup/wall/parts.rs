//! The pieces of markup that the sections of the wall share.

use crate::format::{age, describe_omitted, hour_and_minute, is_long_ago, state_word};
use crate::markup::html::{Html, html};
use crate::markup::overview::present::draw_label;
use crate::ui::icon::Icon;
use crate::ui::status::Tone;
use evidence::time::Micros;
use ledger::model::event::IncidentState;
use ledger::model::state::State;
use ledger::text::{drop_citations, one_line};

/// The order in which rows are left out of a column that is too full.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Priority {
    OldEvent,
    EliminatedHypothesis,
    OldNote,
    UntestedHypothesis,
    OldChange,
    Detail,
    Normal,
    /// The first row of its section, or one that warns.
    High,
    /// It is never left out.
    Essential,
}

pub(super) fn draw_row(priority: Priority, class: &str, content: &Html) -> Html {
    let rank = (priority != Priority::Essential).then_some(priority as u8);
    html! { li class=(class) data-priority=[rank] { (content) } }
}

/// Every section that can lose rows needs one, to which the browser adds them.
pub(super) fn draw_counter(omitted: usize) -> Html {
    html! { span class="meta" data-omitted=(omitted) { (describe_omitted(omitted)) } }
}

/// A list of the rail, which shows `rows` out of `total`.
#[derive(Default)]
pub(super) struct List {
    pub title: &'static str,
    pub class: &'static str,
    /// What qualifies all rows.
    pub preface: Html,
    pub rows: Vec<Html>,
    pub total: usize,
}

impl List {
    pub fn draw(self) -> Html {
        let Self { title, class, preface, rows, total } = self;
        if rows.is_empty() {
            return Html::default();
        }
        html! {
            section class={ "card " (class) } aria-label=(title) {
                header { h2 { (title) } " " (draw_counter(total.saturating_sub(rows.len()))) }
                (preface)
                ul { @for row in rows { (row) } }
            }
        }
    }
}

/// `17:50` on the day of `now`, and otherwise `2 Sep 17:46`.
pub(super) fn format_time(at: Micros, now: Micros) -> String {
    if at.day() == now.day() { hour_and_minute(at) } else { at.short() }
}

pub(super) fn draw_time(at: Micros, now: Micros) -> Html {
    html! { time datetime=(at.rfc3339()) { (format_time(at, now)) } }
}

/// Such as `2 min ago`. It counts no seconds, which would jump with every drawing. `None` if the date
/// says more.
pub(super) fn describe_age(at: Micros, now: Micros) -> Option<String> {
    (!is_long_ago(at, now)).then(|| match (now.secs() - at.secs()) / 60 {
        ..=0 => "just now".to_owned(),
        minutes => format!("{} ago", age(at, at.plus_secs(minutes * 60))),
    })
}

/// Such as `07:09, 2 min ago`.
pub(super) fn draw_age(at: Micros, now: Micros) -> Html {
    html! {
        span class="meta" {
            (draw_time(at, now))
            @if let Some(elapsed) = describe_age(at, now) { ", " span { (elapsed) } }
        }
    }
}

/// The state that the incident has reached since a figure of that time, unless it is still being
/// investigated.
pub(crate) fn find_later_state(state: &State, at: Micros) -> Option<IncidentState> {
    let incident = state.incident.as_ref().filter(|incident| at < incident.state_since)?;
    Some(incident.state).filter(|reached| *reached != IncidentState::Investigating)
}

/// Dates a figure that is not current, as in `As of 07:09, 2 min ago` or
/// `As of 07:09, before the incident was mitigated`.
pub(crate) fn date_figure(state: &State, at: Micros, now: Micros) -> String {
    let remark = find_later_state(state, at)
        .map(|reached| format!("before the incident was {}", state_word(reached)))
        .or_else(|| describe_age(at, now));
    let mut text = format!("As of {}", format_time(at, now));
    text.extend(remark.map(|remark| format!(", {remark}")));
    text
}

pub(super) fn draw_warning(text: &str) -> Html {
    /// A warning can quote a person or a source at any length.
    const MAX_CHARS: usize = 200;
    let label = draw_label("status", Tone::Warning, Icon::Warn, &shorten(text, MAX_CHARS));
    html! { p class="wall-warning" { (label) } }
}

/// Markdown as plain text of at most `max_chars`, without the citations that nobody can open here.
pub(super) fn quote(source: &str, max_chars: usize) -> String {
    shorten(&drop_citations(&one_line(source, usize::MAX)), max_chars)
}

/// Shortens plain text. One that fits is not read as markup.
pub(super) fn shorten(text: &str, max_chars: usize) -> String {
    if text.chars().count() > max_chars { one_line(text, max_chars) } else { text.to_owned() }
}
