//! What people have recorded: the hypotheses, the running note and the timeline.

use super::Screen;
use super::leads::draw_leads;
use super::parts::{List, Priority, draw_row, draw_time, draw_warning, quote, shorten};
use crate::markup::changes::facts::draw_icon;
use crate::markup::html::{Html, html};
use crate::markup::overview::lanes::ShownLanes;
use crate::markup::overview::present::draw_label;
use crate::ui::absence::UNVERIFIED_ZERO;
use crate::ui::appearance;
use crate::ui::icon::Icon;
use crate::ui::status::Tone;
use evidence::time::Micros;
use ledger::id::AnyId;
use ledger::model::event::EntryType;
use ledger::model::state::State;
use std::cmp::Reverse;
use views::cautions::Cautions;
use views::hypothesis_board::{HypothesisStatus, HypothesisSummary, hypothesis_summaries};
use views::hypothesis_standing::{Standing, remark_on_standing};
use views::item_title::name_items;
use views::note::{Author, NoteEntry, list_latest_entries};
use views::reversal::{Reversal, list_reversals};
use views::timeline::TimelineParams;
use views::timeline_drawing::{Axis, Category, Lanes};
use views::timeline_list::{listed_items, timeline_view};

/// No wall has room for more rows of one list.
const MAX_ROWS: usize = 12;
/// About four lines of the rail.
const MAX_TEXT_CHARS: usize = 160;
/// About two lines, for a timeline entry or the reason for a retraction.
const MAX_LINE_CHARS: usize = 80;

/// `conflicts` are sentences about hypotheses that the findings contradict.
pub(super) fn draw_rail(
    screen: &Screen<'_>,
    lanes: &ShownLanes,
    cautions: &Cautions,
    conflicts: &[String],
) -> Html {
    let mut hypotheses = hypothesis_summaries(screen.state);
    hypotheses.sort_by_cached_key(|row| Standing::of(screen.state, row.id) == Standing::RuledOut);
    let mut html = draw_hypotheses(screen.state, &hypotheses, cautions, conflicts);
    if hypotheses.iter().all(|hypothesis| hypothesis.status.is_eliminated()) {
        html.extend(screen.alert.as_ref().map(|scene| draw_leads(scene, screen.now)));
    }
    html + draw_note(screen, cautions) + draw_timeline(screen, lanes)
}

fn draw_hypotheses(
    state: &State,
    hypotheses: &[HypothesisSummary],
    cautions: &Cautions,
    conflicts: &[String],
) -> Html {
    let last_retracted = state.retractions.values().next_back().map(|retraction| retraction.claim);
    let mut rows = Vec::new();
    for (position, hypothesis) in hypotheses.iter().enumerate() {
        let (id, status) = (AnyId::from(hypothesis.id), hypothesis.status);
        let standing = Standing::of(state, hypothesis.id);
        let priority = match status {
            _ if Some(id) == last_retracted => Priority::Essential,
            _ if position >= MAX_ROWS => continue,
            _ if position == 0 => Priority::High,
            _ if standing == Standing::RuledOut => Priority::EliminatedHypothesis,
            HypothesisStatus::Untested | HypothesisStatus::Hunch => Priority::UntestedHypothesis,
            _ => Priority::Normal,
        };
        let mut content = draw_standing(standing);
        content += draw_claim(state, id, &shorten(&hypothesis.title, MAX_TEXT_CHARS));
        let remark = remark_on_standing(state, hypothesis.id);
        // The claim already says that it was retracted.
        if !remark.is_empty() && !state.is_retracted(id) {
            content += html! { p class="meta" { (shorten(&remark, MAX_LINE_CHARS)) } };
        }
        let warning = cautions.find_retraction_warning(id).filter(|_| !status.is_eliminated());
        content.extend(warning.map(draw_warning));
        rows.push(draw_row(priority, if status.is_best() { "wall-best" } else { "" }, &content));
    }
    rows.extend(conflicts.iter().map(|text| draw_row(Priority::High, "", &draw_warning(text))));
    let total = hypotheses.len() + conflicts.len();
    List { title: "Hypotheses", class: "wall-hypotheses", rows, total, ..List::default() }.draw()
}

fn draw_standing(standing: Standing) -> Html {
    let (tone, symbol) = appearance::of_standing(standing);
    draw_label("status", tone, symbol, standing.label())
}

struct NoteLine {
    at: Micros,
    priority: Priority,
    content: Html,
}

/// The last retraction of a finding always stays, as that of a hypothesis does in its own list.
fn draw_note(screen: &Screen<'_>, cautions: &Cautions) -> Html {
    let (state, names, viewer) = (screen.state, screen.names, screen.viewer);
    let reversals = list_reversals(state, names, viewer, usize::MAX).entries;
    let kept = reversals.iter().position(|found| matches!(found.claim, AnyId::FindingId(_)));
    let mut lines = Vec::new();
    for (position, reversal) in reversals.iter().enumerate() {
        let priority = if Some(position) == kept { Priority::Essential } else { Priority::OldNote };
        let content = draw_reversal(screen, reversal);
        lines.push(NoteLine { at: reversal.recorded.at, priority, content });
    }
    for entry in list_latest_entries(state, names, viewer, MAX_ROWS).iter().take(MAX_ROWS) {
        let content = draw_entry(screen, cautions, entry);
        lines.push(NoteLine { at: entry.at, priority: Priority::OldNote, content });
    }
    // The sort is stable, so a ruling stays above the finding that was recorded with it.
    lines.sort_by_key(|line| Reverse(line.at));
    let rows = lines.iter().enumerate().filter_map(|(position, line)| {
        let priority = match position {
            _ if line.priority == Priority::Essential => Priority::Essential,
            0 => Priority::High,
            MAX_ROWS.. => return None,
            _ => line.priority,
        };
        Some(draw_row(priority, "", &line.content))
    });
    let total = state.findings.len() + state.paragraphs.len() + reversals.len();
    List {
        title: "Running note",
        class: "wall-note",
        rows: rows.collect(),
        total,
        ..List::default()
    }
    .draw()
}

fn draw_reversal(screen: &Screen<'_>, reversal: &Reversal) -> Html {
    let text =
        quote(screen.state.title(reversal.claim).unwrap_or(&reversal.text.0), MAX_TEXT_CHARS);
    html! {
        span class="meta" {
            (draw_time(reversal.recorded.at, screen.now)) " · " (reversal.recorded.by.name)
        }
        (draw_claim(screen.state, reversal.claim, &text))
        @if reversal.retraction.is_none() {
            p class="wall-retraction" {
                (draw_standing(Standing::RuledOut)) " "
                (quote(&reversal.why.0, MAX_LINE_CHARS))
            }
        }
    }
}

/// The reason for a retraction is in the retraction's own row.
fn draw_entry(screen: &Screen<'_>, cautions: &Cautions, entry: &NoteEntry) -> Html {
    let mut origin = match &entry.voice {
        Author::Stream(stream) => stream.name.clone(),
        Author::Person(person) => person.name.clone(),
    };
    origin.extend(
        cautions.find_supplied(entry.id).map(|supplied| format!(" · {}", supplied.description)),
    );
    let text = quote(screen.state.title(entry.id).unwrap_or(&entry.text.0), MAX_TEXT_CHARS);
    let mut html = html! {
        span class="meta" { (draw_time(entry.at, screen.now)) " · " (origin) }
        @if entry.fallen.is_some() {
            p { s { (text) } span class="sr-only" { " (retracted)" } }
        } @else {
            p { (text) }
        }
    };
    if entry.fallen.is_none() {
        let lost = entry.marked.as_ref().map(|lost| name_items(screen.state, &lost.describe()));
        html.extend(lost.as_deref().map(draw_warning));
        html.extend(cautions.find_retraction_warning(entry.id).map(draw_warning));
        html.extend(cautions.find_unverified_zero(entry.id).map(|_| draw_warning(UNVERIFIED_ZERO)));
    }
    html
}

/// A retracted claim is struck through, above the reason.
fn draw_claim(state: &State, id: AnyId, text: &str) -> Html {
    let Some(retraction) = state.retraction_of(id) else { return html! { p { (text) } } };
    html! {
        p { s { (text) } }
        p class="wall-retraction" {
            (draw_label("status", Tone::Danger, Icon::Undo, "Retracted")) " "
            (quote(&retraction.why, MAX_LINE_CHARS))
        }
    }
}

/// Alerts are only counted while they have lanes, because they would push out everything else.
fn draw_timeline(screen: &Screen<'_>, lanes: &ShownLanes) -> Html {
    let state = screen.state;
    let mut items = listed_items(state, screen.names, Lanes::Kind, Axis::Occurred);
    let recorded = items.len();
    if !lanes.list_in_order(state).is_empty() {
        items.retain(|item| {
            Category::of(state, item.id, item.kind) != Category::Typed(EntryType::Alert)
        });
    }
    let view = timeline_view(state, screen.names, &items, TimelineParams::default(), MAX_ROWS);
    let rows = view.entries.iter().enumerate().map(|(position, entry)| {
        let priority = match position {
            0 => Priority::High,
            1 | 2 => Priority::Detail,
            _ => Priority::OldEvent,
        };
        let (tone, symbol) = match entry.id {
            Some(AnyId::ActionId(_)) => (Tone::Unknown, Icon::Bolt),
            _ => appearance::of_category(entry.category),
        };
        let title = entry.id.and_then(|id| state.timeline_title(id));
        let text = quote(title.as_deref().unwrap_or(&entry.text.0), MAX_LINE_CHARS);
        let claim =
            entry.id.map_or_else(|| html! { p { (text) } }, |id| draw_claim(state, id, &text));
        let time = draw_time(entry.occurred.at, screen.now);
        draw_row(priority, tone.class(), &html! { (time) (draw_icon(symbol)) div { (claim) } })
    });
    let (rows, total) = (rows.collect(), view.total + recorded - items.len());
    List { title: "Timeline", class: "wall-timeline", rows, total, ..List::default() }.draw()
}
