//! The tables and charts of a file's analysis.

use crate::features::code::frames::FrameLinks;
use crate::ui::list::CollectView;
use evidence::display::format_rounded;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use ledger::id::{EvidenceId, Slug};
use leptos::prelude::*;
use service_types::files::{BarChart, FileSection, SectionContent};

const FIRST_ROWS: usize = 6;

pub(super) fn render_section(
    section: FileSection,
    evidence: EvidenceId,
    frames: FrameLinks,
) -> AnyView {
    let FileSection { title, content } = section;
    let (note, content) = match content {
        SectionContent::Bars(chart) => {
            (format!("per {}", chart.interval), render_bars(&title, chart))
        }
        SectionContent::Table { table, total } => {
            let note = (total > table.rows.len())
                .then(|| format!("first {} of {total}", table.rows.len()));
            (note.unwrap_or_default(), render_table(&title, table, evidence, Some(frames)))
        }
    };
    view! {
        <section class="file-section">
            <h3>{title} " " <span class="meta">{note}</span></h3>
            {content}
        </section>
    }
    .into_any()
}

pub(crate) fn line_url(evidence: EvidenceId, line: impl std::fmt::Display) -> String {
    format!("/i/{}/{evidence}#line-{line}", expect_context::<Slug>())
}

/// Returns how many of `total` rows to show, and the button that switches to all of them.
pub(crate) fn limit_rows(total: usize) -> (Signal<usize>, Option<AnyView>) {
    let is_expanded = RwSignal::new(false);
    let label = move || {
        if is_expanded.get() { "Show fewer".to_owned() } else { format!("View all {total}") }
    };
    let toggle = move |_| is_expanded.set(!is_expanded.get());
    let button = (total > FIRST_ROWS).then(|| {
        view! { <button type="button" class="link more-rows" on:click=toggle>{label}</button> }
            .into_any()
    });
    (Signal::derive(move || if is_expanded.get() { total } else { FIRST_ROWS }), button)
}

/// Leaves out empty columns. The column `Line` links into the text of `evidence`, and `Source` into
/// the code.
pub(crate) fn render_table(
    label: &str,
    table: Table,
    evidence: EvidenceId,
    frames: Option<FrameLinks>,
) -> AnyView {
    let Table { columns, rows, .. } = table;
    let is_used = |index: usize| rows.iter().any(|row| row.get(index) != Some(&Cell::None));
    let columns: Vec<_> =
        columns.into_iter().enumerate().filter(|(index, _)| is_used(*index)).collect();
    let head = columns
        .iter()
        .map(|(_, column)| {
            let is_number = column.role != ColumnRole::Key;
            view! { <th scope="col" class:number=is_number>{column.name.clone()}</th> }
        })
        .collect_view();
    let (limit, more) = limit_rows(rows.len());
    let body = move || {
        let render_row = |row: &Vec<Cell>| {
            let cells = columns.iter().filter_map(|(index, column)| {
                Some(render_cell(row.get(*index)?, column, evidence, frames))
            });
            view! { <tr>{cells.collect_view()}</tr> }
        };
        rows.iter().take(limit.get()).map(render_row).collect_view()
    };
    view! {
        <div class="scroll-x" tabindex="0" role="group" aria-label=label.to_owned()>
            <table class="table file-table"><thead><tr>{head}</tr></thead><tbody>{body}</tbody></table>
        </div>
        {more}
    }
    .into_any()
}

fn render_cell(
    cell: &Cell,
    column: &Column,
    evidence: EvidenceId,
    frames: Option<FrameLinks>,
) -> AnyView {
    let content = match cell {
        Cell::Number(line) if column.name == "Line" => {
            let href = line_url(evidence, line.text());
            view! { <a class="link" href=href>{line.text().to_owned()}</a> }.into_any()
        }
        Cell::Number(number) if number.text().contains('.') => {
            format_rounded(number.value()).into_any()
        }
        Cell::Number(number) => number.text().to_owned().into_any(),
        Cell::Text(text) => match frames.filter(|_| column.name == "Source") {
            Some(frames) => frames.link_briefly(text),
            None => text.clone().into_any(),
        },
        Cell::Time(at) => view! { <time datetime=at.rfc3339()>{at.day_time()}</time> }.into_any(),
        Cell::None => "\u{2013}".into_any(),
    };
    let is_number = column.role != ColumnRole::Key;
    view! { <td class:number=is_number>{content}</td> }.into_any()
}

fn render_bars(title: &str, chart: BarChart) -> AnyView {
    let values = chart.bars.iter().filter_map(|(time, value)| Some((time.as_str(), (*value)?)));
    let (peak_time, peak) = values.max_by(|a, b| a.1.total_cmp(&b.1)).unwrap_or_default();
    let label = format!("{title}: highest {} at {peak_time}", format_rounded(peak));
    let bars = chart.bars.iter().map(|(time, value)| {
        let tooltip = value.map(|value| format!("{time}: {}", format_rounded(value)));
        let style = value
            .filter(|value| *value > 0.0)
            .map(|value| format!("height:max(2px,{:.1}%)", 100.0 * value / peak));
        view! { <i title=tooltip style=style></i> }
    });
    let [first, last] =
        [chart.bars.first(), chart.bars.last()].map(|bar| bar.map(|(time, _)| time.clone()));
    view! {
        <div class="time-bars meta" role="img" aria-label=label>
            <span>{format_rounded(peak)}</span>
            <div class="time-bars-plot">{bars.collect_view()}</div>
            <div class="time-bars-axis"><span>{first}</span> <span>{last}</span></div>
        </div>
    }
    .into_any()
}
