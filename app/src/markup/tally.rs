//! Draws a comparison with the episodes. All text from a source is escaped.

use api::tally::{Mark, Row, Tally, describe_episode};
use charts::inline::{LevelLane, draw_level_lanes};
use evidence::time::Window;
use ledger::text::escape_html;
use std::ops::Range;

/// As in the preview of any other table.
const MAX_ROWS: usize = 200;
/// With more episodes, their columns are too narrow for a date.
const MAX_DATED_EPISODES: usize = 12;

pub(crate) fn draw(tally: &Tally, input_title: &str, is_editable: bool) -> String {
    let drawn = tally.rows.iter().take_while(|row| !row.curve.is_empty());
    let lanes = Vec::from_iter(drawn.map(|row| LevelLane {
        name: &row.name,
        level: row.level,
        curve: &row.curve,
    }));
    let mut html = format!("<p class=\"prose\">{}</p>", escape_html(input_title));
    html.push_str(&draw_level_lanes(&lanes, &tally.episodes, tally.covered, &tally.unit));
    html.push_str(&draw_legend(tally));
    html.push_str(&draw_table(tally, 0..lanes.len(), "Series by episode", is_editable));
    let folded = lanes.len()..tally.rows.len().min(MAX_ROWS);
    if !folded.is_empty() {
        let label = format!("{} more series", folded.len());
        let table = draw_table(tally, folded, &label, is_editable);
        html.push_str(&format!(
            "<details><summary class=\"link\">{label}</summary>{table}</details>"
        ));
    }
    if tally.rows.len() > MAX_ROWS {
        html.push_str(&format!(
            "<p class=\"meta\">Download the CSV for all {} series.</p>",
            tally.rows.len()
        ));
    }
    html.extend(is_editable.then(|| draw_controls(tally)));
    html
}

fn draw_legend(tally: &Tally) -> String {
    let mut marks = vec![Mark::Beyond, Mark::Within];
    for mark in tally.rows.iter().flat_map(|row| &row.marks) {
        if !marks.contains(mark) {
            marks.push(*mark);
        }
    }
    let items = marks.into_iter().map(|mark| {
        format!("<li>{}{}</li>", draw_mark(tally, mark), mark.describe(tally.criteria))
    });
    format!("<ul class=\"legend\">{}</ul>", String::from_iter(items))
}

fn draw_mark(tally: &Tally, mark: Mark) -> String {
    let class = match mark {
        Mark::Beyond => "beyond",
        _ if mark.is_known() => "within",
        _ => "undecided",
    };
    let symbol = mark.to_symbol(tally.criteria);
    format!("<span class=\"tally-mark {class}\" aria-hidden=\"true\">{symbol}</span>")
}

fn draw_table(tally: &Tally, rows: Range<usize>, label: &str, is_editable: bool) -> String {
    let draw_heading = |(episode, number): (&Window, usize)| {
        let time = episode.start.short();
        let (day, clock) = time.rsplit_once(' ').unwrap_or_default();
        let date = match tally.episodes.as_slice() {
            all if all.len() > MAX_DATED_EPISODES => "",
            all if all.iter().all(|other| other.start.day() == episode.start.day()) => clock,
            _ => day,
        };
        let title = describe_episode(*episode);
        format!("<th scope=\"col\" title=\"{title}\"><b>{number}</b> {date}</th>")
    };
    let rows =
        rows.filter_map(|index| Some(draw_row(tally, tally.rows.get(index)?, index, is_editable)));
    format!(
        "<div class=\"scroll-box\" tabindex=\"0\" role=\"group\" aria-label=\"{label}\"><table>\
         <thead><tr><th scope=\"col\">Series</th><th scope=\"col\">{} in</th>{}\
         <th scope=\"col\">Time {} between episodes</th><th scope=\"col\">{}</th></tr></thead>\
         {}</table></div>",
        tally.criteria.title_direction(),
        String::from_iter(tally.episodes.iter().zip(1..).map(draw_heading)),
        tally.criteria.name_direction(),
        tally.criteria.title_level(),
        String::from_iter(rows)
    )
}

fn draw_row(tally: &Tally, row: &Row, index: usize, is_editable: bool) -> String {
    let name = escape_html(&row.name);
    let colour = if row.curve.is_empty() {
        "text-muted".to_owned()
    } else {
        format!("series-{}", index + 1)
    };
    let mut count = format!("{} of {}", row.count_beyond(), row.marks.len());
    count.extend(
        (row.count_unknown() > 0)
            .then(|| format!(" <small>{} unknown</small>", row.count_unknown())),
    );
    let marks = row.marks.iter().enumerate().map(|(episode, mark)| {
        let class = if row.counter_example == Some(episode) { " class=\"against\"" } else { "" };
        let (symbol, text) = (draw_mark(tally, *mark), mark.describe(tally.criteria));
        format!("<td{class} title=\"{text}\">{symbol}<span class=\"sr-only\">{text}</span></td>")
    });
    let level = if is_editable {
        format!(
            "<input type=\"hidden\" name=\"levels[{index}][series]\" value=\"{name}\">\
             <input class=\"input\" name=\"levels[{index}][level]\" value=\"{}\" \
             autocomplete=\"off\" aria-label=\"Level of {name}\">",
            row.level
        )
    } else {
        row.level.to_string()
    };
    let counter_example = tally.describe_counter_example(row).map(|text| {
        let width = row.marks.len() + 2;
        format!("<tr class=\"tally-against\"><td colspan=\"2\"></td><td colspan=\"{width}\">{text}</td></tr>")
    });
    format!(
        "<tbody style=\"--fill:var(--{colour})\"><tr><th scope=\"row\">{name}</th>\
         <td class=\"tally-count\">{count}</td>{}\
         <td><span class=\"tally-share\"><i style=\"width:{:.1}%\"></i></span> {}</td>\
         <td class=\"tally-level\">{level} {}</td></tr>{}</tbody>",
        String::from_iter(marks),
        100.0 * row.between.unwrap_or(0.0),
        escape_html(&row.describe_between()),
        escape_html(&tally.unit),
        counter_example.unwrap_or_default()
    )
}

fn draw_controls(tally: &Tally) -> String {
    format!(
        "<div class=\"cluster\"><select class=\"input\" name=\"lowered\" aria-label=\"Direction\">\
         <option value=\"false\">Raised</option><option value=\"true\"{}>Lowered</option></select>\
         <label class=\"cluster\"><input type=\"checkbox\" name=\"count_no_data\" value=\"true\"{}>\
         Count no data as not {}</label><button class=\"button push\">Compare again</button></div>",
        if tally.criteria.is_lowered { " selected" } else { "" },
        if tally.criteria.counts_no_data { " checked" } else { "" },
        tally.criteria.name_direction()
    )
}
