//! Draws a comparison with the episodes.

use crate::markup::html::{Html, html};
use charts::inline::{LevelLane, draw_level_lanes};
use evidence::time::Window;
use service_types::tally::{Mark, Row, Tally, describe_episode};
use std::ops::Range;

/// As in the preview of any other table.
const MAX_ROWS: usize = 200;
/// With more episodes, their columns are too narrow for a date.
const MAX_DATED_EPISODES: usize = 12;

pub(crate) fn draw(tally: &Tally, input_title: &str, is_editable: bool) -> Html {
    let drawn = tally.rows.iter().take_while(|row| !row.curve.is_empty());
    let lanes: Vec<_> = drawn
        .map(|row| LevelLane { name: &row.name, level: row.level, curve: &row.curve })
        .collect();
    let folded = lanes.len()..tally.rows.len().min(MAX_ROWS);
    html! {
        p class="prose" { (input_title) }
        (Html::trust(draw_level_lanes(&lanes, &tally.episodes, tally.covered, &tally.unit)))
        (draw_legend(tally))
        (draw_table(tally, 0..lanes.len(), "Series by episode", is_editable))
        @if !folded.is_empty() {
            @let label = format!("{} more series", folded.len());
            details {
                summary class="link" { (label) }
                (draw_table(tally, folded, &label, is_editable))
            }
        }
        @if tally.rows.len() > MAX_ROWS {
            p class="meta" { "Download the CSV for all " (tally.rows.len()) " series." }
        }
        @if is_editable { (draw_controls(tally)) }
    }
}

fn draw_legend(tally: &Tally) -> Html {
    let mut marks = vec![Mark::Beyond, Mark::Within];
    for mark in tally.rows.iter().flat_map(|row| &row.marks) {
        if !marks.contains(mark) {
            marks.push(*mark);
        }
    }
    html! {
        ul class="legend" {
            @for mark in marks { li { (draw_mark(tally, mark)) (mark.describe(tally.criteria)) } }
        }
    }
}

fn draw_mark(tally: &Tally, mark: Mark) -> Html {
    let class = match mark {
        Mark::Beyond => "beyond",
        _ if mark.is_known() => "within",
        _ => "undecided",
    };
    let symbol = mark.to_symbol(tally.criteria);
    html! { span class={ "tally-mark " (class) } aria-hidden="true" { (symbol) } }
}

fn draw_table(tally: &Tally, rows: Range<usize>, label: &str, is_editable: bool) -> Html {
    let draw_heading = |(episode, number): (&Window, usize)| {
        let time = episode.start.short();
        let (day, clock) = time.rsplit_once(' ').unwrap_or_default();
        let date = match tally.episodes.as_slice() {
            all if all.len() > MAX_DATED_EPISODES => "",
            all if all.iter().all(|other| other.start.day() == episode.start.day()) => clock,
            _ => day,
        };
        let title = describe_episode(*episode);
        html! { th scope="col" title=(title) { b { (number) } " " (date) } }
    };
    let rows =
        rows.filter_map(|index| Some(draw_row(tally, tally.rows.get(index)?, index, is_editable)));
    let criteria = tally.criteria;
    html! {
        div class="scroll-box" tabindex="0" role="group" aria-label=(label) {
            table {
                thead {
                    tr {
                        th scope="col" { "Series" }
                        th scope="col" { (criteria.title_direction()) " in" }
                        @for numbered in tally.episodes.iter().zip(1..) { (draw_heading(numbered)) }
                        th scope="col" { "Time " (criteria.name_direction()) " between episodes" }
                        th scope="col" { (criteria.title_level()) }
                    }
                }
                @for row in rows { (row) }
            }
        }
    }
}

fn draw_row(tally: &Tally, row: &Row, index: usize, is_editable: bool) -> Html {
    let colour = if row.curve.is_empty() {
        "text-muted".to_owned()
    } else {
        format!("series-{}", index + 1)
    };
    let share = format!("width:{:.1}%", 100.0 * row.between.unwrap_or(0.0));
    html! {
        tbody style={ "--fill:var(--" (colour) ")" } {
            tr {
                th scope="row" { (row.name) }
                td class="tally-count" {
                    (row.count_beyond()) " of " (row.marks.len())
                    @if row.count_unknown() > 0 { " " small { (row.count_unknown()) " unknown" } }
                }
                @for (episode, mark) in row.marks.iter().enumerate() {
                    @let class = (row.counter_example == Some(episode)).then_some("against");
                    @let text = mark.describe(tally.criteria);
                    td class=[class] title=(text) {
                        (draw_mark(tally, *mark)) span class="sr-only" { (text) }
                    }
                }
                td { span class="tally-share" { i style=(share) {} } " " (row.describe_between()) }
                td class="tally-level" {
                    @if is_editable { (draw_level_field(row, index)) } @else { (row.level) }
                    " " (tally.unit)
                }
            }
            @if let Some(text) = tally.describe_counter_example(row) {
                tr class="tally-against" {
                    td colspan="2" {}
                    td colspan=(row.marks.len() + 2) { (text) }
                }
            }
        }
    }
}

fn draw_level_field(row: &Row, index: usize) -> Html {
    html! {
        input type="hidden" name={ "levels[" (index) "][series]" } value=(row.name);
        input class="input" name={ "levels[" (index) "][level]" } value=(row.level)
            autocomplete="off" aria-label={ "Level of " (row.name) };
    }
}

fn draw_controls(tally: &Tally) -> Html {
    html! {
        div class="cluster" {
            select class="input" name="lowered" aria-label="Direction" {
                option value="false" { "Raised" }
                option value="true" selected[tally.criteria.is_lowered] { "Lowered" }
            }
            label class="cluster" {
                input type="checkbox" name="count_no_data" value="true"
                    checked[tally.criteria.counts_no_data];
                "Count no data as not " (tally.criteria.name_direction())
            }
            button class="button push" { "Compare again" }
        }
    }
}
