//! The queue map as a table whose columns are the stages of a request. Every number is text; the ladders are ornament for the eye.

mod checks;
mod finding;

use crate::ui::ladder;
use crate::ui::stream_context::Desk;
use api::records::QueueMapPage;
use checks::checks_view;
use evidence::kafka::{
    Agreement, BrokerSamples, Neighbour, Peer, Qualifier, QueueMap, RequestRow, Stage, StageCell,
    State, Tag, Verdict,
};
use leptos::prelude::*;

/// The stages behind the client's socket: the two without a timer of their own are `None`.
const COLUMNS: [(&str, &str, Option<Stage>); 6] = [
    ("Network thread", "default 3 per listener; reads the request", None),
    (
        "Request queue",
        "default limit 500; when full, network threads wait",
        Some(Stage::RequestQueue),
    ),
    ("Handler, local", "default 8, shared by all listeners", Some(Stage::Local)),
    ("Purgatory, remote", "waits for followers, or for bytes to fetch", Some(Stage::Remote)),
    ("Response queue", "one per network thread", Some(Stage::ResponseQueue)),
    ("Network thread, send", "the same one that read it", Some(Stage::Send)),
];

/// What Kafka times beside the stages.
const WHOLE: [(&str, &str); 2] = [
    ("Total", "TotalTimeMs: all five stages; their percentiles don't add up to it"),
    ("Quota delay", "ThrottleTimeMs: not part of the total"),
];

/// The map, its neighbours and peers, and the questions that separate what is left.
pub fn map_view(page: &QueueMapPage, map: &QueueMap, desk: Desk) -> AnyView {
    let remarks =
        map.remarks.iter().cloned().map(|remark| view! { <li>{remark}</li> }).collect_view();
    let separating = map.separating.as_ref().map(|separating| checks_view(page, separating, desk));
    view! {
        {finding::finding_form(page, map, desk)}
        {table(map)}
        <p class="meta qnote">
            "Outline: healthy. Filled: incident. Wide box: p50 to p75; narrow box: up to p95; line: up to p99. The scale is logarithmic."
        </p>
        <details>
            <summary>"How this is judged"</summary>
            <p class="meta qnote">
                "Each mark is the median of a percentile over its window. A stage is slower if its p75 is more than 1.5 times, and more than 1 ms above, the same broker's healthy range. If only the tail rose, p99 must have doubled. Percentiles of stages are never added or subtracted."
            </p>
        </details>
        <ul class="meta remarks">{remarks}</ul>
        <div class="beside-table even">
            {(!map.neighbours.is_empty()).then(|| neighbours(&map.neighbours))}
            {peers(&map.peers_by, &map.peers)}
            {coverage_table(&map.coverage)}
        </div>
        {separating}
    }
    .into_any()
}

fn table(map: &QueueMap) -> AnyView {
    let mark = map.first.map(Stage::mark);
    let disagrees =
        map.neighbours.iter().any(|neighbour| neighbour.verdict == Agreement::DoesNotAgree);
    let flag = if map.named {
        "bottleneck"
    } else if disagrees {
        "metrics disagree"
    } else {
        "unconfirmed"
    };
    let is_marked = move |stage: Option<Stage>| stage.is_some() && stage == mark;
    let heads = COLUMNS
        .iter()
        .map(|(name, what, stage)| {
            let flag = is_marked(*stage).then(|| view! { <span class="flag">{flag}</span> <br/> });
            view! {
                <th scope="col" class:first=is_marked(*stage)>
                    {flag}
                    {*name}
                    <small class="meta">{*what}</small>
                </th>
            }
        })
        .collect_view();
    let whole =
        WHOLE.map(|(name, what)| view! { <th scope="col" class="whole">{name} <small class="meta">{what}</small></th> }).collect_view();
    let states = map
        .states
        .iter()
        .zip(COLUMNS)
        .map(|(state, (_, _, stage))| state_cell(state, is_marked(stage)))
        .collect_view();
    let rows = map
        .rows
        .iter()
        .enumerate()
        .map(|(place, row)| request_row(row, place == 0, mark))
        .collect_view();
    let caption =
        format!("Stages of a request on {}, incident window against healthy window", map.broker);
    view! {
        <div class="scroll" tabindex="0" role="group" aria-label="Queue map, scrolls sideways on a small screen">
            <table class="qmap">
                <caption class="vh">{caption}</caption>
                <thead>
                    <tr class="clk">
                        <td class="row"></td>
                        <th scope="colgroup" colspan="2" class="off">
                            "not measured by Kafka"
                        </th>
                        <th scope="colgroup" colspan="5" class="run">
                            "TotalTimeMs: the clock runs from the last byte read to the last byte sent"
                        </th>
                        <th scope="colgroup" colspan="2" class="whole">
                            "not stages"
                        </th>
                    </tr>
                    <tr class="stg">
                        <th scope="col" class="row">
                            <span class="vh">"What is read"</span>
                        </th>
                        <th scope="col" class="unclk">
                            <p>"Client's socket" <small class="meta">"bytes not read yet"</small></p>
                        </th>
                        {heads}
                        {whole}
                    </tr>
                </thead>
                <tbody>
                    <tr>
                        <th scope="row" class="row">
                            "State of the stage"
                            <small class="meta">"healthy \u{2192} incident"</small>
                        </th>
                        <td class="unclk">
                            <p>"Kafka has no clock here. Only the client can measure it."</p>
                        </td>
                        {states}
                        <td colspan="2"></td>
                    </tr>
                    {rows}
                </tbody>
            </table>
        </div>
    }
    .into_any()
}

fn state_cell(state: &State, first: bool) -> AnyView {
    let figures = state
        .figures
        .iter()
        .map(|(figure, what)| view! { <p><b>{figure.clone()}</b> " " {what.clone()}</p> })
        .collect_view();
    let tag = match state.tag {
        _ if state.qualifier.is_some() => view! { <p>{state.qualifier.map(qualifier_badge)}</p> }.into_any(),
        Some(Tag::Moved) => view! { <p><span class="st st-stop">"worse"</span></p> }.into_any(),
        Some(Tag::Still) => view! { <p><span class="st st-flat">"no change"</span></p> }.into_any(),
        Some(Tag::Unproven) => view! { <p><span class="oc oc-unproven"><span class="z">"?"</span> "unproven"</span></p> }.into_any(),
        Some(Tag::OneWindow) => view! { <p><span class="st st-unk">"in one window only"</span></p> }.into_any(),
        None => view! { <p><span class="oc oc-none">"no data"</span></p> }.into_any(),
    };
    let why = (!state.why.is_empty()).then(|| view! { <p>{state.why.clone()}</p> });
    view! { <td class:moved=state.moved() class:first=first>{figures} {tag} {why}</td> }.into_any()
}

fn request_row(row: &RequestRow, with_scale: bool, mark: Option<Stage>) -> AnyView {
    let cells = row.cells.iter().map(|cell| {
        let drawn = (cell.verdict != Verdict::NotExported)
            .then(|| drawing(cell, with_scale && cell.stage == Some(Stage::RequestQueue)));
        stage_cell(cell, drawn, cell.stage == mark)
    });
    let whole =
        [&row.total, &row.throttle].map(|cell| stage_cell(cell, None, false)).collect_view();
    view! {
        <tr>
            <th scope="row" class="row fx">
                {row.request.clone()}
                <small class="meta">{row.work.clone()}</small>
            </th>
            <td class="unclk">
                <p>"Not measured."</p>
            </td>
            <td>
                <p class="quiet">"Not timed: the clock starts once the request is read."</p>
            </td>
            {cells.collect_view()}
            {whole}
        </tr>
    }
    .into_any()
}

fn stage_cell(cell: &StageCell, drawn: Option<AnyView>, first: bool) -> AnyView {
    let told = move |place: usize| cell.figures.get(place).cloned();
    let more = told(1).map(|figure| view! { <p>{figure}</p> });
    let main = told(0).map(|figure| view! { <p><b>{figure}</b></p> });
    // The whole and the delay of a quota have no place on the path.
    let verdict = if cell.stage.is_none() && cell.verdict.moved() {
        view! { <span class="st st-warn">"longer"</span> }.into_any()
    } else {
        verdict(cell)
    };
    view! {
        <td class="dist" class:moved=cell.verdict.moved() class:first=first>
            {drawn}
            {main}
            <p>{verdict}</p>
            {more}
        </td>
    }
    .into_any()
}

fn drawing(cell: &StageCell, with_scale: bool) -> AnyView {
    let shapes = ladder::shapes(&cell.healthy, &cell.incident, cell.verdict.moved(), with_scale);
    view! { <svg class="ladder" viewBox="0 0 150 130" width="150" height="130" aria-hidden="true" inner_html=shapes></svg> }.into_any()
}

fn qualifier_badge(qualifier: Qualifier) -> AnyView {
    let (class, label) = match qualifier {
        Qualifier::Fell => ("st st-flat", "fell"),
        Qualifier::MoreIdle => ("st st-flat", "more idle"),
        Qualifier::NotRead => ("oc oc-none", "not read"),
        Qualifier::NotEnoughData => ("st st-unk", "not enough data"),
        Qualifier::Restarted => ("st st-unk", "restarted"),
        Qualifier::LeftOver => ("st st-unk", "from earlier load"),
    };
    view! { <span class=class>{label}</span> }.into_any()
}

fn verdict(cell: &StageCell) -> AnyView {
    if let Some(qualifier) = cell.qualifier {
        return qualifier_badge(qualifier);
    }
    let (class, words) = match cell.verdict {
        Verdict::First => ("st st-stop", "first slow stage"),
        Verdict::Agrees => ("st st-stop", "slower too"),
        Verdict::Further => ("st st-warn", "slower too, later stage"),
        Verdict::Small => ("st st-warn", "slightly slower"),
        Verdict::Still => ("st st-flat", "no change"),
        Verdict::ByDesign => ("st st-flat", "waits by design"),
        Verdict::NotExported => ("oc oc-none", "not exported"),
        Verdict::NoReport => ("st st-stop", "did not report"),
        Verdict::OneWindow => ("st st-unk", "in one window only"),
        Verdict::Stale => ("oc oc-none", "no request was answered, so no new percentiles"),
    };
    view! { <span class=class>{words}</span> }.into_any()
}

fn neighbours(neighbours: &[Neighbour]) -> AnyView {
    let count = |verdict: Agreement| neighbours.iter().filter(|one| one.verdict == verdict).count();
    let said = format!(
        "A stage is named only when the next metric confirms it and none disagrees. Metrics that agree: {}, not counted: {}, that disagree: {}.",
        count(Agreement::Agrees),
        count(Agreement::NotCounted),
        count(Agreement::DoesNotAgree)
    );
    let rows = neighbours
        .iter()
        .cloned()
        .map(|neighbour| {
            let (class, words) = match neighbour.verdict {
                Agreement::Agrees => ("st st-good", "agrees"),
                Agreement::NotCounted => ("st st-unk", "not counted"),
                Agreement::DoesNotAgree => ("st st-stop", "disagrees"),
            };
            view! {
                <tr>
                    <th scope="row">
                        <span class=class>{words}</span>
                    </th>
                    <td>{neighbour.signal}</td>
                    <td>{neighbour.figures}</td>
                    <td>{neighbour.says}</td>
                </tr>
            }
        })
        .collect_view();
    plate(
        "Do other metrics confirm it?",
        &said,
        &["Verdict", "Signal", "Healthy \u{2192} incident", "Meaning"],
        rows,
    )
}

fn peers(by: &str, peers: &[Peer]) -> AnyView {
    let is_silent = peers.iter().any(|peer| peer.cell.verdict == Verdict::NoReport);
    let silent =
        if is_silent { " One that did not report may be worse than all others." } else { "" };
    let rows = peers
        .iter()
        .map(|peer| {
            view! {
                <tr>
                    <th scope="row">{peer.broker.clone()}</th>
                    <td>{peer.cell.figures.join("; ")}</td>
                    <td>{verdict(&peer.cell)}</td>
                </tr>
            }
        })
        .collect_view();
    plate(
        "The same request on its peers",
        &format!("{by}, largest increase first.{silent}"),
        &["Broker", "Healthy \u{2192} incident", "State"],
        rows,
    )
}

fn coverage_table(coverage: &[BrokerSamples]) -> AnyView {
    let row = |samples: &BrokerSamples| {
        view! {
            <tr>
                <th scope="row">{samples.broker.clone()}</th>
                <td>{samples.format_count()}</td>
                <td>{samples.healthy.to_string()}</td>
                <td>{samples.age_secs.map_or_else(|| "none".to_owned(), |secs| format!("{secs} s before the end"))}</td>
            </tr>
        }
    };
    let reporting = coverage.iter().filter(|samples| samples.incident > 0).count();
    let summary =
        format!("{reporting} of {} brokers reported in the incident window.", coverage.len());
    plate(
        "Samples per broker",
        &summary,
        &["Broker", "Incident", "Healthy", "Last sample"],
        coverage.iter().map(row).collect_view(),
    )
}

/// A table with its heading, its sentence, and its own region to scroll.
fn plate<V: IntoView + 'static>(
    title: &'static str,
    said: &str,
    heads: &[&'static str],
    rows: V,
) -> AnyView {
    let heads = heads.iter().map(|head| view! { <th scope="col">{*head}</th> }).collect_view();
    view! {
        <section>
            <h3>{title}</h3>
            <p class="meta">{said.to_owned()}</p>
            <div class="scroll" tabindex="0" role="group" aria-label=format!("{title} Table, scrolls sideways on a small screen")>
                <table>
                    <caption class="vh">{title}</caption>
                    <thead>
                        <tr>{heads}</tr>
                    </thead>
                    <tbody>{rows}</tbody>
                </table>
            </div>
        </section>
    }
    .into_any()
}
