//! The effect of an action: what was to change, both windows, what they hold, and what else was read around it.

use crate::api::actions::{MeasureEffect, moved};
use crate::api::write::AddMoment;
use crate::features::evidence::result::{
    Chart, chart_address, drawing_file, note_form, values_file,
};
use crate::features::findings::contradictions::contradiction_view;
use crate::features::query::fields::Fields;
use crate::features::query::prepared::PreparedQuery;
use crate::ui::chip::Chip;
use crate::ui::form::CommandForm;
use crate::ui::prose::InlineProse;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use crate::ui::time::{Form, TimeOf, use_clock};
use evidence::query::{Ask, Query};
use evidence::time::{Micros, Window};
use futures::future::join_all;
use ledger::event::{Direction, Measurement};
use ledger::id::{ActionId, EvidenceId, Slug};
use ledger::rules;
use ledger::text::Prose;
use ledger::view::action::{ActionPage, EffectRow};
use ledger::view::chip::Chips;
use ledger::view::contradiction::ContradictionRow;
use ledger::view::parts::EvidenceLine;
use leptos::prelude::*;
use leptos_router::location::Url;
use std::collections::BTreeMap;

/// What was to change, the two windows, and what they hold. The title of its chart says what the action did.
pub fn effect_view(
    row: EffectRow,
    (action, title): (ActionId, String),
    desk: Desk,
    writes: bool,
) -> impl IntoView {
    let chips = desk.chips;
    let effect = row.effect.clone();
    let moves = match effect.direction {
        Direction::Up => "Expected to rise",
        Direction::Down => "Expected to fall",
    };
    let settle = if effect.settle_secs == 0 {
        String::new()
    } else {
        format!(", with {} minutes between to settle", effect.settle_secs / 60)
    };
    let lengths = format!(
        "{moves}. {} minutes before are compared with {} minutes after{settle}. Noise is the range of the values before.",
        effect.before_secs / 60,
        effect.after_secs / 60,
    );
    let afterwards = row.stated_afterwards.map(|at| {
        view! {
            <p>
                <span class="st st-warn">"stated afterwards"</span>
                " This was said "
                <TimeOf at form=Form::Full/>
                ", after the action was done. It does not count as a prediction."
            </p>
        }
    });
    let chart = row.measured.as_ref().map(|(before, after)| {
        let slug = expect_context::<Slug>();
        view! {
            <figure class="fig">
                <p class="fig-title">{title.clone()}</p>
                <Chart address=chart_address(&slug, action) sentence=title.clone()/>
                <figcaption>
                    "The metric before and after the action, on one clock. " {drawing_file(&slug, action.into())} " "
                    {values_file(&slug, before.evidence, "Before as CSV")} " " {values_file(&slug, after.evidence, "After as CSV")}
                </figcaption>
            </figure>
            {series_charts(&slug, action, before, after)}
        }
    });
    let measured =
        row.measured.as_ref().map(|(before, after)| measured_table(before, after, chips));
    let (run_before, run_after) = row.runs.clone();
    let windows = row.windows.map(|(before, after)| {
        let asks = writes && desk.asks_stream(&effect.stream);
        let clock = use_clock();
        let line = |name: &'static str, window: Window, run: Option<EvidenceLine>| {
            let query = Query { ask: effect.ask.clone(), window };
            let ran = run.map(|line| view! { " " <Chip id=line.id chips/> });
            let stream = effect.stream.clone();
            let has_ended = Memo::new(move |_| clock.get() >= window.end);
            let form = move || match (has_ended.get(), asks) {
                (false, _) => view! { " " <span class="meta">"can be run from " <TimeOf at=window.end form=Form::Full/></span> }.into_any(),
                (true, true) => view! {
                    <PreparedQuery name=format!("{name}-{action}") stream=stream.clone() query=Fields::of(&query) question=None>
                        <button type="submit" class="bare">{format!("Run the window {name}")}</button>
                    </PreparedQuery>
                }
                .into_any(),
                (true, false) => ().into_any(),
            };
            view! { <li>{name} " " {window.text()} {ran} {form}</li> }
        };
        view! { <ul class="refuters">{line("before", before, run_before.clone())} {line("after", after, run_after.clone())}</ul> }
    });
    let compare = match (run_before, run_after) {
        (Some(before), Some(after)) if writes => {
            let measure = Sending::to::<MeasureEffect>();
            Some(view! {
                <CommandForm action=measure name=format!("measure-{action}")>
                    <input type="hidden" name="action" value=action.to_string()/>
                    <input type="hidden" name="before" value=before.id.to_string()/>
                    <input type="hidden" name="after" value=after.id.to_string()/>
                    <button type="submit">{format!("Compare {} with {}", before.id, after.id)}</button>
                </CommandForm>
            })
        }
        _ => None,
    };
    view! {
        <h3>"Effect"</h3>
        <pre class="evq">{row.effect.ask.text().to_owned()}</pre>
        <p class="meta">{lengths}</p>
        {afterwards}
        {windows}
        {compare}
        {chart}
        {measured}
    }
}

/// The most series that have a chart of their own.
const CHARTS: usize = 12;

/// Of several series a small chart for each that moved, with its own noise.
fn series_charts(
    slug: &Slug,
    action: ActionId,
    before: &Measurement,
    after: &Measurement,
) -> Option<AnyView> {
    let moves = rules::compare_series(before, after);
    let moved = moves.iter().filter(|one| one.beyond.is_some() && !one.name.is_empty());
    let chart = |one: &rules::SeriesChange<'_>| {
        let name = one.name.to_owned();
        let query = format!("series={}", Url::escape(&name));
        view! {
            <div>
                <h4 class="mono-s">{name.clone()}</h4>
                <Chart address=chart_address(slug, action) query sentence=name small=true/>
            </div>
        }
    };
    let (count, charts) = (moved.clone().count(), moved.take(CHARTS).map(chart).collect_view());
    let further = if count > CHARTS {
        format!(" {} more are in the table.", count - CHARTS)
    } else {
        String::new()
    };
    (count > 0).then(|| {
        view! {
            <p class="meta">"Each series that moved, with the range of its own values before." {further}</p>
            <div class="sm wide">{charts}</div>
        }
        .into_any()
    })
}

/// Both windows in numbers, series by series.
fn measured_table(
    before: &Measurement,
    after: &Measurement,
    chips: Signal<Chips>,
) -> impl IntoView + use<> {
    let row = |name: &'static str, measured: &Measurement| {
        view! {
            <tr>
                <th scope="row">{name} " " <Chip id=measured.evidence chips/></th>
                <td class="num">{measured.points}</td>
                <td class="num">{measured.low.clone()}</td>
                <td class="num">{measured.median.clone()}</td>
                <td class="num">{measured.high.clone()}</td>
            </tr>
        }
    };
    let group = |one: &rules::SeriesChange<'_>| {
        let name =
            (!one.name.is_empty()).then(|| view! { <tr><th scope="rowgroup" colspan="5" class="mono-s">{one.name.to_owned()}</th></tr> });
        // Of one series the sentence above says it.
        let difference =
            name.is_some().then(|| view! { <tr><th scope="row">"difference"</th> <td colspan="4">{one.difference()}</td></tr> });
        view! { <tbody>{name} {row("before", one.before)} {row("after", one.after)} {difference}</tbody> }
    };
    let text = Prose(format!("Measured: {}.", rules::describe_change(before, after)));
    let moves = rules::compare_series(before, after);
    let table = (!moves.is_empty()).then(|| {
        view! {
            <div class="scroll" tabindex="0" role="group" aria-label="Before and after, scroll sideways on a small screen">
                <table>
                    <caption class="vh">"The metric before and after"</caption>
                    <thead>
                        <tr>
                            <th scope="col">"Window"</th>
                            <th scope="col">"Points"</th>
                            <th scope="col">"Least"</th>
                            <th scope="col">"Median"</th>
                            <th scope="col">"Greatest"</th>
                        </tr>
                    </thead>
                    {moves.iter().map(group).collect_view()}
                </table>
            </div>
        }
    });
    view! { <p><InlineProse text chips/></p> {table} }
}

/// How the readings beside an action moved, as they came with the page. Context of its page.
#[derive(Clone, Copy)]
pub struct Moves(pub StoredValue<MoveMap>);

/// How each reading moved between which windows, in words; without those that could not be read.
pub type MoveMap = BTreeMap<EvidenceId, ((Window, Window), String)>;

/// Reads how what stands beside an action moved.
pub async fn read_moves(slug: &Slug, page: &ActionPage) -> MoveMap {
    let Some(windows) = page.windows else { return MoveMap::new() };
    let read = |id| async move {
        Some((id, (windows, moved(slug.clone(), id, windows.0, windows.1).await.ok()?)))
    };
    join_all(page.beside.iter().map(|line| read(line.id))).await.into_iter().flatten().collect()
}

/// Reads one more metric over both windows at once, so that it stands beside the others.
pub fn another_view(row: &EffectRow, action: ActionId, desk: Desk) -> Option<AnyView> {
    let ((before, after), Ask::PromqlRange { step_secs, .. }) = (row.windows?, &row.effect.ask)
    else {
        return None;
    };
    let window = Window { start: before.start, end: after.end };
    let query = Fields {
        language: "promql".to_owned(),
        step: step_secs.to_string(),
        ..Fields::of_window(window)
    };
    let (stream, clock) = (row.effect.stream.clone(), use_clock());
    let has_ended = Memo::new(move |_| clock.get() >= window.end);
    let form = move || {
        (has_ended.get() && desk.asks_stream(&stream)).then(|| {
            view! {
                <details class="edit">
                    <summary>"Read another metric over both windows"</summary>
                    <PreparedQuery name=format!("another-{action}") stream=stream.clone() query=query.clone() question=None>
                        <label>"Another metric, PromQL" <input type="text" name="text" required autocomplete="off"/></label>
                        <p class="meta">{window.text()}</p>
                        <button type="submit">"Read it"</button>
                    </PreparedQuery>
                </details>
            }
        })
    };
    Some(form.into_any())
}

/// What else was read before and after an action, as small charts on one clock.
pub fn beside_view(
    lines: Vec<EvidenceLine>,
    further: u32,
    windows: (Window, Window),
    chips: Signal<Chips>,
) -> Option<AnyView> {
    if lines.is_empty() {
        return None;
    }
    let slug = expect_context::<Slug>();
    let (before, after) = windows;
    let [start, done, end] = [before.start, before.end, after.end].map(Micros::millis);
    let query = format!("from={start}&to={end}&noise_from={start}&noise_to={done}");
    let charts = lines.into_iter().map(|line| {
        let sentence = format!("{} on the clock of the action", line.reads);
        let note = Sending::to::<AddMoment>();
        let noted = Signal::derive(move || note.version.get());
        view! {
            <figure class="fig">
                <figcaption><Chip id=line.id chips/> " " <code>{line.reads}</code> ": " <Moved evidence=line.id windows chips/></figcaption>
                <Chart address=chart_address(&slug, line.id) query=query.clone() sentence small=true noted/>
                {note_form(line.id, note)}
            </figure>
        }
    });
    let further = (further > 0).then(
        || view! { <p class="meta">{format!("Further readings, not shown: {further}.")}</p> },
    );
    Some(
        view! {
            <h3>"What else was read before and after"</h3>
            <p class="meta">"All on the clock of the action. A band is the range of the values before it."</p>
            <div class="sm wide">{charts.collect_view()}</div>
            {further}
        }
        .into_any(),
    )
}

/// How a reading moved, in words: as it came with the page, or read by the browser when reading or windows came later.
#[component]
fn Moved(evidence: EvidenceId, windows: (Window, Window), chips: Signal<Chips>) -> impl IntoView {
    let slug = StoredValue::new(expect_context::<Slug>());
    let first = use_context::<Moves>()
        .and_then(|moves| moves.0.with_value(|moves| moves.get(&evidence).cloned()));
    let first = first.filter(|(read, _)| *read == windows).map(|(_, words)| words);
    let later = Action::new(move |()| moved(slug.get_value(), evidence, windows.0, windows.1));
    if first.is_none() {
        Effect::new(move |_| {
            later.dispatch(());
        });
    }
    move || match first.clone().map(Ok).or_else(|| later.value().get()) {
        Some(Ok(words)) => view! { <InlineProse text=Prose(words) chips/> }.into_any(),
        Some(Err(error)) => error.to_string().into_any(),
        None => ().into_any(),
    }
}

/// What does not go together among the readings of an action.
pub fn contradictions_view(rows: Vec<ContradictionRow>, chips: Signal<Chips>) -> Option<AnyView> {
    let sides = |row| view! { <div class="file">{contradiction_view(row, chips)}</div> };
    (!rows.is_empty())
        .then(|| view! { <h3>"Contradictions among these readings"</h3> {rows.into_iter().map(sides).collect_view()} }.into_any())
}
