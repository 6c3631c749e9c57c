//! What an answer holds: its chart, its table, its lines, its raw body. Each is read on its own, so that one failing answer fails alone.

use crate::api::read;
use crate::api::write::AddMoment;
use crate::features::evidence::lines::LinesView;
use crate::glue;
use crate::live::Live;
use crate::ui::count::{grouped, grouped_len};
use crate::ui::error::ErrorPanel;
use crate::ui::field::CopyField;
use crate::ui::form::CommandForm;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use api::error::ApiError;
use api::records::{ResultContent, ResultView, SeriesRow};
use evidence::reading::{Cell, Column, ColumnRole, Table};
use futures::future::join_all;
use ledger::command::CommandResult;
use ledger::id::{AnyId, EvidenceId, Slug};
use leptos::html;
use leptos::prelude::*;
use std::collections::BTreeMap;

/// A table of more rows is opened by whoever wants it: below it the page goes on.
const OPEN_ROWS: usize = 30;

/// The answers that came with the page, each on its own: one that could not be read fails alone. Context of a page.
///
/// They are loaded with the page, not by resources of their own: those would be made again each time the page's view is walked.
#[derive(Clone, Copy)]
pub struct Answers(pub StoredValue<AnswerMap>);

/// What was read of each piece of evidence, or why it could not be.
pub type AnswerMap = BTreeMap<EvidenceId, Result<ResultView, ApiError>>;

/// Reads the answers of some evidence, side by side.
pub async fn read_answers(slug: &Slug, evidence: Vec<EvidenceId>) -> AnswerMap {
    join_all(
        evidence.into_iter().map(|id| async move { (id, read::result(slug.clone(), id).await) }),
    )
    .await
    .into_iter()
    .collect()
}

/// The answer of one piece of evidence: as it came with the page, or read by the browser when it came later.
#[component]
pub fn Answer(
    /// Which.
    evidence: EvidenceId,
    /// One sentence for people who can't see the chart; stands in its place until it is drawn.
    #[prop(into)]
    sentence: String,
    /// The title of its chart: a finding, or a question.
    #[prop(into)]
    title: Signal<Option<String>>,
    /// Takes the citation of a line; none: lines can't be cited from here.
    #[prop(optional_no_strip)]
    cite: Option<Callback<String>>,
) -> impl IntoView {
    let slug = StoredValue::new(expect_context::<Slug>());
    let sentence = StoredValue::new(sentence);
    let first = use_context::<Answers>()
        .and_then(|answers| answers.0.with_value(|answers| answers.get(&evidence).cloned()));
    let later = Action::new(move |()| read::result(slug.get_value(), evidence));
    if first.is_none() {
        Effect::new(move |_| {
            later.dispatch(());
        });
    }
    move || match first.clone().or_else(|| later.value().get()) {
        None => view! { <p class="meta">"The answer is being read."</p> }.into_any(),
        Some(Ok(result)) => {
            result_view(&slug.get_value(), result, sentence.get_value(), title, cite)
        }
        Some(Err(error)) => {
            view! { <ErrorPanel error what=format!("show the answer of {evidence}")/> }.into_any()
        }
    }
}

/// An answer that was read.
fn result_view(
    slug: &Slug,
    result: ResultView,
    sentence: String,
    title: Signal<Option<String>>,
    cite: Option<Callback<String>>,
) -> AnyView {
    let evidence = result.evidence;
    let is_read_here = !result.sentence.is_empty();
    let sentence = if is_read_here { result.sentence } else { sentence };
    let is_text = result.holds == ResultContent::Text;
    let raw_head = result.raw_head;
    let note = Sending::to::<AddMoment>();
    let noted = Signal::derive(move || note.version.get());
    let chart_view = |sentence: &str| {
        view! {
            {move || title.get().map(|title| view! { <p class="fig-title">{title}</p> })}
            <Chart address=chart_address(slug, evidence) sentence=sentence.to_owned() noted/>
        }
    };
    let holds = match result.holds {
        ResultContent::Nothing => ().into_any(),
        ResultContent::TakenOut => {
            view! { <p class="hold flat">"The bytes were taken out of the record. Query, window, times and the number as it was read stay."</p> }.into_any()
        }
        ResultContent::Series { rows, total, chart, by_time, times } => {
            let over_time = chart && rows.iter().any(|row| row.points > 1);
            let open = !chart && rows.len() <= OPEN_ROWS;
            let by_time = by_time.map(|table| {
                view! {
                    <details>
                        <summary>{format!("By time, {} of {} times", grouped_len(table.rows.len()), grouped(times))}</summary>
                        {value_table(table)}
                    </details>
                }
            });
            view! {
            <figure class="fig">
                {chart.then(|| chart_view(&sentence))}
                <figcaption>{sentence} {files(slug, evidence, chart)}</figcaption>
                <details open=open>
                    <summary>{format!("Table, {} of {} series", grouped_len(rows.len()), grouped(total))}</summary>
                    {series_table(rows)}
                </details>
                {by_time}
                {over_time.then(|| note_form(evidence, note))}
            </figure>
        }
        .into_any()
        }
        ResultContent::Table { table, total, chart } => {
            let over_time = chart && table.is_over_time();
            let open = !chart && table.rows.len() <= OPEN_ROWS;
            view! {
            <figure class="fig">
                {chart.then(|| chart_view(&sentence))}
                <figcaption>{sentence} {files(slug, evidence, chart)}</figcaption>
                <details open=open>
                    <summary>{format!("Table, {} of {} rows", grouped_len(table.rows.len()), grouped(total))}</summary>
                    {value_table(table)}
                </details>
                {over_time.then(|| note_form(evidence, note))}
            </figure>
        }
        .into_any()
        }
        ResultContent::Lines { lines, total, zoned } => {
            let sentence = is_read_here.then(|| view! { <p class="meta">{sentence}</p> });
            view! { {sentence} <LinesView evidence lines total zoned cite/> }.into_any()
        }
        ResultContent::Text => view! { <pre class="raw" tabindex="0" role="group" aria-label="Text">{raw_head.clone()}</pre> }.into_any(),
        ResultContent::Picture { address } => view! { <p><img src=address alt=sentence loading="lazy"/></p> }.into_any(),
    };
    // A text is its own raw form: shown once is enough.
    let raw = (result.raw_bytes > 0).then(|| {
        raw_view(slug, evidence, result.raw_bytes, (!is_text).then_some(raw_head), result.sha256)
    });
    let curl = result.curl.map(|curl| {
        view! {
            <details>
                <summary>"The very request, as curl"</summary>
                <p class="meta">"Secrets are left out. It needs your own access to the source; what that answers today is another answer."</p>
                <CopyField text=Signal::stored(curl) what="the curl line" rows=4/>
            </details>
        }
    });
    let link_out = result.link_out.map(|address| {
        view! {
            <p class="meta">
                <a href=address class="alone" rel="external noopener noreferrer">"Open in the source's own page, same window"</a>
            </p>
        }
    });
    view! { {holds} {raw} {curl} {link_out} }.into_any()
}

/// A chart: the server's drawing, in whose place the browser draws one that can be asked. Sentence and table stand beside it in any case.
#[component]
pub fn Chart(
    /// Its address without an ending: `/i/<slug>/E-17/chart`.
    address: String,
    /// What follows the address, after a question mark.
    #[prop(optional)]
    query: String,
    /// What it shows, in words.
    sentence: String,
    /// One of several beside each other.
    #[prop(optional)]
    small: bool,
    /// Its address names the state it was made of: it never shows what came later.
    #[prop(optional)]
    dated: bool,
    /// Grows when something was noted on it: it is drawn anew.
    #[prop(optional, into)]
    noted: Signal<usize>,
) -> impl IntoView {
    let place = NodeRef::<html::Div>::new();
    // Looking back, a chart shows its evidence alone: what was noted on it may have come later.
    let past = use_context::<Live>().unwrap_or_default().past;
    let alone = Memo::new(move |_| past.is_on() && !dated);
    Effect::new(move |_| {
        noted.track();
        alone.track();
        if let Some(place) = place.get() {
            glue::enhance("charts", &place);
        }
    });
    let (width, height) = if small { (300, 120) } else { (900, 280) };
    let asked = move |ending: &str, alone: bool| {
        let alone = if alone { "alone=true&" } else { "" };
        format!("{address}.{ending}?{alone}{query}").trim_end_matches(['?', '&']).to_owned()
    };
    let drawing = asked("svg", alone.get_untracked());
    view! {
        <div
            class="chart"
            class:small=small
            role="img"
            aria-label=sentence
            node_ref=place
            data-spec=move || asked("json", alone.get())
        >
            <img src=drawing alt="" width=width height=height loading="lazy"/>
        </div>
    }
}

/// Where the chart of a thing is, without an ending: of evidence, or of an action that was measured.
pub fn chart_address(slug: &Slug, of: impl Into<AnyId>) -> String {
    format!("/i/{slug}/{}/chart", of.into())
}

/// What other programs can read: the drawing, and every value.
fn files(slug: &Slug, of: EvidenceId, chart: bool) -> impl IntoView + use<> {
    view! { {chart.then(|| view! { " " {drawing_file(slug, of.into())} })} " " {values_file(slug, of, "Every value as CSV")} }
}

/// The chart of a thing as a file.
pub fn drawing_file(slug: &Slug, of: AnyId) -> impl IntoView + use<> {
    let address = format!("{}.svg?file=true", chart_address(slug, of));
    // Looking back, the file holds what the page shows.
    let past = use_context::<Live>().unwrap_or_default().past;
    let href = move || if past.is_on() { format!("{address}&alone=true") } else { address.clone() };
    view! { <a href=href download="" rel="external">"Chart as SVG"</a> }
}

/// Every value of some evidence as a file.
pub fn values_file(slug: &Slug, of: EvidenceId, words: &'static str) -> impl IntoView + use<> {
    view! { <a href=format!("/i/{slug}/{of}/table.csv") download="" rel="external">{words}</a> }
}

/// Notes what a chart shows at a time: a moment that cites the evidence, and stands on its chart. It belongs into the figure of the chart.
pub fn note_form(evidence: EvidenceId, note: Sending<CommandResult>) -> Option<AnyView> {
    let reads_only = use_context::<Desk>()?.reads_only;
    let form = move || {
        (!reads_only.get()).then(|| {
            view! {
                <details class="edit" data-note="">
                    <summary>"Note a time on the chart"</summary>
                    <CommandForm action=note name=format!("note-{evidence}") answers_here=true>
                        <input type="hidden" name="evidence" value=evidence.to_string()/>
                        <input type="hidden" name="precision" value="second"/>
                        <label>"What it shows" <input type="text" name="text" required autocomplete="off"/></label>
                        <label>"At, UTC" <input type="text" name="at" required autocomplete="off" placeholder="2026-09-10 13:18"/></label>
                        <label>"Until" <input type="text" name="until" autocomplete="off" placeholder="empty: a point"/></label>
                        // Hidden, not of type "hidden": sent once, it is empty again.
                        <input type="text" name="series" hidden/>
                        <p class="meta">"Double-click a point of the chart, or press Enter on it, to fill this in. Shift Enter on a later point fills in \"Until\"."</p>
                        <div class="tools">
                            <button type="submit">"Note it"</button>
                        </div>
                    </CommandForm>
                </details>
            }
        })
    };
    let made = move || note.made().map(|id| format!("Noted as {id}."));
    Some(view! { {form} <p class="meta saved" role="status">{made}</p> }.into_any())
}

fn raw_view(
    slug: &Slug,
    evidence: EvidenceId,
    bytes: u64,
    head: Option<String>,
    sha256: Option<String>,
) -> impl IntoView {
    let digest = sha256.map(|digest| view! { <p class="meta">"sha256 of the bytes received"</p> <p class="sha">{digest}</p> });
    view! {
        <details>
            <summary>{format!("Raw, {} bytes", grouped(bytes))}</summary>
            <p class="meta">
                <a href=format!("/i/{slug}/{evidence}/raw") rel="external">"The whole body, as received"</a>
            </p>
            {head.map(|head| view! { <pre class="raw" tabindex="0" role="group" aria-label="First part of the raw body">{head}</pre> })}
            {digest}
        </details>
    }
}

fn series_table(rows: Vec<SeriesRow>) -> impl IntoView {
    let rows = rows
        .into_iter()
        .map(|row| {
            view! {
                <tr>
                    <th scope="row" class="mono-s">{row.name}</th>
                    <td class="n">{grouped(row.points)}</td>
                    <td class="n">{row.lowest}</td>
                    <td class="n">{row.highest}</td>
                    <td class="n">{row.last}</td>
                    <td class="n">{grouped(row.odd)}</td>
                    <td class="n">{grouped(row.gaps)}</td>
                </tr>
            }
        })
        .collect_view();
    view! {
        <div class="scroll" tabindex="0" role="group" aria-label="Series, scroll sideways on a small screen">
            <table>
                <caption class="vh">"Series of the answer"</caption>
                <thead>
                    <tr>
                        <th scope="col">"Series"</th>
                        <th scope="col" class="n">"Points"</th>
                        <th scope="col" class="n">"Lowest"</th>
                        <th scope="col" class="n">"Highest"</th>
                        <th scope="col" class="n">"Last"</th>
                        <th scope="col" class="n">"NaN or infinite"</th>
                        <th scope="col" class="n">"Gaps"</th>
                    </tr>
                </thead>
                <tbody>{rows}</tbody>
            </table>
        </div>
    }
}

/// A table of an answer.
pub fn value_table(table: Table) -> impl IntoView {
    let class = |column: Option<&Column>| {
        column.map_or("", |column| if column.role == ColumnRole::Key { "" } else { "n" })
    };
    let head = table
        .columns
        .iter()
        .map(
            |column| view! { <th scope="col" class=class(Some(column))>{column.name.clone()}</th> },
        )
        .collect_view();
    let rows = table
        .rows
        .iter()
        .map(|row| {
            let cells =
                row.iter().enumerate().map(|(place, cell)| view! { <td class=class(table.columns.get(place))>{cell_text(cell)}</td> });
            view! { <tr>{cells.collect_view()}</tr> }
        })
        .collect_view();
    view! {
        <div class="scroll" tabindex="0" role="group" aria-label="Table, scrolls sideways on a small screen">
            <table>
                <caption class="vh">"Rows of the answer"</caption>
                <thead>
                    <tr>{head}</tr>
                </thead>
                <tbody>{rows}</tbody>
            </table>
        </div>
    }
}

/// A cell in words: the source's own text, and never a zero where it gave none.
fn cell_text(cell: &Cell) -> String {
    match cell {
        Cell::Number(number) => number.text().to_owned(),
        Cell::Text(text) => text.clone(),
        Cell::Time(at) => format!("{} UTC", at.day_time()),
        Cell::None => "no value".to_owned(),
    }
}
