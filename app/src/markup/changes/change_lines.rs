//! The changes beneath the large chart. Each has a line of its own, with its icon at its time, so
//! that labels cannot collide.

use super::axis::Axis;
use super::facts::{draw_icon, emphasize};
use crate::markup::html::{Html, tag};
use crate::ui::icon::Icon;
use evidence::display::format_count;
use evidence::time::Micros;
use ledger::text::escape_markdown;
use service_types::changes::{Event, EventKind, quote_name};

/// More would push the leads off the first screen.
const MAX_LINES: usize = 5;
/// About how many characters fit across a laptop's chart, and how many the icon and the time take.
const CHARS_PER_AXIS: f64 = 100.0;
const FIXED_CHARS: usize = 14;

/// Both lists are in the order of time.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct ChangeLines {
    pub shown: Vec<Event>,
    /// The collapsed events: changes outside the axis, alerts, and the least relevant changes if
    /// there are too many.
    pub folded: Vec<Event>,
    /// Such as `6 earlier changes and 1 alert`.
    pub fold_label: String,
}

impl ChangeLines {
    /// `events` has the most relevant first.
    pub fn choose(axis: Axis, events: &[Event]) -> Self {
        let mut ranked: Vec<&Event> = events.iter().collect();
        ranked.sort_by_key(|event| is_often_an_effect(event.kind));
        let mut lines = Self::default();
        for event in ranked {
            let has_room = lines.shown.len() < MAX_LINES;
            let is_shown =
                has_room && event.kind != EventKind::Alert && axis.shows_change(event.at);
            let list = if is_shown { &mut lines.shown } else { &mut lines.folded };
            list.insert(list.partition_point(|other| other.at <= event.at), event.clone());
        }
        lines.fold_label = count_folded(axis, &lines.folded);
        lines
    }
}

/// An alert is listed with the changes, but is not counted as one.
fn count_folded(axis: Axis, folded: &[Event]) -> String {
    let (alerts, changes): (Vec<&Event>, Vec<&Event>) =
        folded.iter().partition(|event| event.kind == EventKind::Alert);
    let are_earlier = changes.iter().all(|event| axis.locate(event.at) < 0.0);
    let noun = if are_earlier { "earlier change" } else { "other change" };
    let mut counts = Vec::new();
    for (count, noun) in [(changes.len(), noun), (alerts.len(), "alert")] {
        if count > 0 {
            counts.push(format_count(count, noun));
        }
    }
    counts.join(" and ")
}

fn is_often_an_effect(kind: EventKind) -> bool {
    matches!(
        kind,
        EventKind::Restart
            | EventKind::TargetAppeared
            | EventKind::TargetVanished
            | EventKind::TargetDown
    )
}

/// The attributes of the list item that puts a change at its time.
pub(crate) struct Placement {
    pub class: &'static str,
    pub style: String,
}

/// The text goes left of the icon if it does not fit on the right, and has more room there.
pub(crate) fn place_change(axis: Axis, event: &Event) -> Placement {
    let x = axis.locate(event.at);
    let width = 100.0 * (event.title.chars().count() + FIXED_CHARS) as f64 / CHARS_PER_AXIS;
    Placement {
        class: if x > 50.0 && x + width > 100.0 { "change-line flip" } else { "change-line" },
        style: format!("--x:{x:.2}%"),
    }
}

/// Draws a change's icon, title and time.
pub(crate) fn draw_change(axis: Axis, event: &Event) -> Html {
    tag("span").class("change-icon").wrap(draw_icon(choose_icon(event.kind)))
        + tag("span").class("what").set("title", &event.detail).wrap(draw_title(event))
        + " "
        + draw_time(&axis.format_time(event.at), event.at, describe_uncertainty(event))
}

pub(super) fn choose_icon(kind: EventKind) -> Icon {
    match kind {
        EventKind::Deploy | EventKind::Rollout | EventKind::Announcement => Icon::Change,
        EventKind::Setting | EventKind::Limit => Icon::Toggle,
        EventKind::Restart | EventKind::Reload => Icon::Undo,
        EventKind::JobStart | EventKind::JobUnfinished => Icon::Play,
        EventKind::Scaling => Icon::Columns,
        EventKind::ProcessExit
        | EventKind::OomKill
        | EventKind::TargetDown
        | EventKind::NodeFailure => Icon::Stop,
        EventKind::TargetAppeared | EventKind::FirstLog => Icon::Plus,
        EventKind::TargetVanished | EventKind::Drain | EventKind::Eviction => Icon::Minus,
        EventKind::Commit => Icon::Diff,
        EventKind::Cordon => Icon::Lock,
        EventKind::Alert => Icon::Bell,
        _ => Icon::Clock,
    }
}

/// `None` if the change has its exact time.
pub(super) fn describe_uncertainty(change: &Event) -> Option<String> {
    (change.uncertainty_secs > 0).then(|| format!("Up to {} s earlier", change.uncertainty_secs))
}

/// Such as `by 18:53:50`, if there is a `doubt` that says why it may have been earlier.
pub(super) fn draw_time(text: &str, at: Micros, doubt: Option<String>) -> Html {
    let preposition = if doubt.is_some() { "by " } else { "" };
    let time = tag("time").class("meta").set("datetime", at.rfc3339());
    time.set_optional("title", doubt.as_deref()).wrap(format!("{preposition}{text}"))
}

/// The text of a timeline entry or an action that records `change`. It starts with the change's
/// title, by which the scan recognizes it later.
pub(crate) fn name_event(change: &Event) -> String {
    let title = escape_markdown(&change.title);
    let has_version = names_its_version(change);
    match change.find_versions() {
        Some((old, _)) if has_version => format!("{title}, replacing {}", quote_name(old)),
        None if has_version || change.after.is_empty() => title,
        Some((old, new)) => format!("{title} from {} to {}", quote_name(old), quote_name(new)),
        None => format!("{title}: {}", quote_name(&change.after)),
    }
}

/// Whether the title includes the version. Earlier releases of Inquest stored deploy titles without
/// it.
fn names_its_version(event: &Event) -> bool {
    event.is_quoted() || event.kind == EventKind::Deploy && event.title.contains(&event.after)
}

/// Draws the title with its subject in bold, and appends the changed values unless the title has
/// the version.
pub(super) fn draw_title(event: &Event) -> Html {
    let Event { title, subject, after, .. } = event;
    if event.is_quoted() {
        return emphasize(title, subject);
    }
    let with_version = format!("{subject} {after}");
    let name =
        if !after.is_empty() && title.starts_with(&with_version) { &with_version } else { subject };
    let mut html = match title.strip_prefix(name.as_str()) {
        Some(rest) if !name.is_empty() => {
            // The name of an instance, such as `mail-2`, goes on after that of its service.
            let (ending, rest) = rest.split_at(rest.find([' ', ':', ',']).unwrap_or(rest.len()));
            tag("b").wrap(format!("{name}{ending}")) + rest
        }
        _ => Html::from(title),
    };
    if !after.is_empty() && !names_its_version(event) {
        html += match event.find_versions() {
            Some((old, new)) => format!(", {old} → {new}"),
            None => format!(": {after}"),
        };
    }
    html
}
