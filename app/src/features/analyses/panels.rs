//! The building blocks of the analyses' views.

use super::controls::styled_write_button;
use super::page::ShownAnalysis;
use crate::features::charts::menu::chart_menu;
use crate::live::live_view;
use crate::ui::analysis_links::{SETTING_PREFIX, join_ids};
use crate::ui::chip::chip_list;
use crate::ui::count::grouped_len;
use crate::ui::icon::Icon;
use crate::ui::result_table::render_table;
use crate::ui::status::{Tone, badge, notice};
use ledger::id::{EvidenceId, StreamKey};
use leptos::prelude::*;
use service_types::analyses::ResultTable;
use service_types::charts::{ChartCard, ChartLinks};
use views::chip::Chips;
use views::item_title::item_title;

/// A result in one sentence, with a line for each caveat.
pub(super) fn banner(tone: Tone, headline: String, caveats: Vec<String>) -> AnyView {
    let line = |text: String| view! { " " <span class="caveat">{text}</span> };
    notice(tone, view! { <b>{headline}</b> {caveats.into_iter().map(line).collect_view()} })
}

/// The answer that heads a chart, with a line for each caveat.
pub(super) fn chart_headline(headline: String, caveats: Vec<String>) -> AnyView {
    let lines = caveats.into_iter().map(|text| view! { " " <p>{text}</p> }).collect_view();
    view! { <hgroup class="chart-headline"><h2>{headline}</h2> {lines}</hgroup> }.into_any()
}

/// `tools` go at the end of the header.
pub(super) fn card(title: &str, subtitle: &str, tools: AnyView, body: AnyView) -> AnyView {
    view! {
        <section class="card" aria-label=title.to_owned()>
            {header(title, subtitle, tools)} {body}
        </section>
    }
    .into_any()
}

fn header(title: &str, subtitle: &str, tools: AnyView) -> AnyView {
    view! {
        <header class="card-header">
            <h2>{title.to_owned()}</h2>
            <span class="meta">{subtitle.to_owned()}</span>
            <div class="cluster push">{tools}</div>
        </header>
    }
    .into_any()
}

/// Charts side by side.
pub(super) fn chart_columns(charts: Vec<ChartCard>, chips: Signal<Chips>) -> AnyView {
    let column = |ChartCard { title, figure, detail, warning, html, links, .. }| {
        let warning = warning.map(|text| badge(Tone::Warning, Icon::Warn, &text));
        let source = name_source(links.pin.evidence, chips);
        let menu = chart_menu(&title, ChartLinks { page: String::new(), ..links });
        let header = header(&title, &format!("{figure} {detail}"), (warning, menu).into_any());
        view! { <div>{header} <div class="card-body" inner_html=html></div> {source}</div> }
    };
    view! { <div class="columns">{charts.into_iter().map(column).collect_view()}</div> }.into_any()
}

/// Names the evidence of a chart. Two charts of one page may count different partitions.
pub(super) fn name_source(id: EvidenceId, chips: Signal<Chips>) -> AnyView {
    // The chips of an analysis hold the query, so the title comes from the state.
    let title = live_view(None, move |incident| Some(item_title(&incident.state, id)));
    view! {
        <p class="chart-source meta">"Evidence: " {move || title.get()} " " {chip_list([id], chips)}</p>
    }
    .into_any()
}

/// A collapsed row at the bottom of a card.
pub(super) fn disclosure(summary: &str, content: AnyView) -> AnyView {
    view! { <details class="card-details"><summary>{summary.to_owned()}</summary>{content}</details> }
        .into_any()
}

pub(super) fn note_list(notes: Vec<String>) -> Option<AnyView> {
    let items = notes.into_iter().map(|note| view! { <li>{note}</li> }).collect_view();
    (!items.is_empty()).then(|| view! { <ul class="meta stack tight">{items}</ul> }.into_any())
}

pub(super) fn table(label: &str, headings: &[&str], rows: Vec<Vec<AnyView>>) -> AnyView {
    let heading = |text: &&str| view! { <th scope="col">{(*text).to_owned()}</th> };
    let row = |cells: Vec<AnyView>| {
        view! { <tr>{cells.into_iter().map(|cell| view! { <td>{cell}</td> }).collect_view()}</tr> }
    };
    view! {
        <div class="scroll-x" tabindex="0" role="group" aria-label=label.to_owned()>
            <table class="table">
                <thead><tr>{headings.iter().map(heading).collect_view()}</tr></thead>
                <tbody>{rows.into_iter().map(row).collect_view()}</tbody>
            </table>
        </div>
    }
    .into_any()
}

pub(super) fn finding_button(stream: &StreamKey, text: &str, cites: &[EvidenceId]) -> AnyView {
    styled_finding_button("button", stream, text, cites, &[])
}

/// Also passes on the page's parameters, without which the server could not write `text` again.
/// `resolved` has the values that the server chose for some of them.
pub(super) fn styled_finding_button(
    class: &'static str,
    stream: &StreamKey,
    text: &str,
    cites: &[EvidenceId],
    resolved: &[(&str, String)],
) -> AnyView {
    let (evidence, shown) = (join_ids(cites), use_context::<ShownAnalysis>());
    let mut settings = Vec::new();
    let mut params = vec![("stream", stream.0.as_str()), ("text", text), ("evidence", &evidence)];
    if let Some(shown) = &shown {
        params.push(("analysis", shown.name.as_str()));
        let mut values = shown.params.get().0;
        values.extend(resolved.iter().map(|(name, value)| ((*name).to_owned(), value.clone())));
        for (name, value) in values {
            settings.push((format!("{SETTING_PREFIX}{name}"), value));
        }
    }
    params.extend(settings.iter().map(|(name, value)| (name.as_str(), value.as_str())));
    styled_write_button(class, "Record as a finding", "kafka-finding", &params)
}

pub(super) fn table_card(ResultTable { title, table, total_rows }: ResultTable) -> AnyView {
    let (shown, total) = (table.rows.len(), grouped_len(total_rows));
    let subtitle = if shown < total_rows { format!("First {shown} of {total}") } else { total };
    card(&title, &subtitle, ().into_any(), render_table(&table, 0))
}
