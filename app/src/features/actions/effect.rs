//! An action's metric before and after it.

use crate::features::charts::chart::{Chart, chart_url};
use crate::features::charts::menu::ChartMenu;
use crate::live::live_view;
use crate::ui::cautions::PageCautions;
use crate::ui::chip::chip_list;
use crate::ui::list::CollectView;
use crate::ui::prose::InlineProse;
use crate::ui::status::{Tone, notice};
use ledger::id::{ActionId, EvidenceId, Slug};
use ledger::model::event::{Direction, Measurement};
use ledger::rules::action_status::judge_action;
use ledger::rules::{SeriesChange, compare_series, format_measured};
use ledger::text::Prose;
use leptos::prelude::*;
use leptos_router::location::Url;
use views::action::EffectRow;
use views::cautions::ShownMean;
use views::chip::Chips;

/// The main chart has all series.
const MAX_SERIES_CHARTS: usize = 12;

pub(crate) fn render_effect(
    row: &EffectRow,
    id: ActionId,
    title: String,
    chips: Signal<Chips>,
) -> AnyView {
    let effect = &row.effect;
    let direction = match effect.direction {
        Direction::Up => "Increase",
        Direction::Down => "Decrease",
    };
    let (before, after) = match row.windows {
        Some((before, after)) if before.secs() < i64::from(effect.before_secs) => {
            (format!("{}, since the impact began or the last action", before.text()), after.text())
        }
        Some((before, after)) => (before.text(), after.text()),
        None => (
            format!("{} min", effect.before_secs / 60),
            format!(
                "{} min, after waiting {} min",
                effect.after_secs / 60,
                effect.settle_secs / 60
            ),
        ),
    };
    let measured = row.measured.as_ref();
    view! {
        {measured.map(|(before, after)| render_measurement(id, title, before, after, chips))}
        <dl class="properties">
            <dt>"Metric"</dt> <dd><code>{effect.ask.text().to_owned()}</code></dd>
            <dt>"Goal"</dt>
            <dd>{direction} {row.stated_afterwards.map(|_| ", chosen after the action")}</dd>
            <dt>"Before"</dt> <dd>{before}</dd>
            <dt>"After"</dt> <dd>{after}</dd>
        </dl>
    }
    .into_any()
}

fn render_measurement(
    id: ActionId,
    title: String,
    before: &Measurement,
    after: &Measurement,
    chips: Signal<Chips>,
) -> AnyView {
    let url = chart_url(&expect_context::<Slug>(), id);
    let cautions = PageCautions::current();
    let summary = move || {
        let text = Prose(cautions.find_outcome(id)?.figures);
        Some(view! { <InlineProse text chips/> })
    };
    let changes = compare_series(before, after);
    let series_charts = render_series_charts(&url, &changes);
    let means = Memo::new(move |_| cautions.find_outcome(id)?.means);
    let (before, after) = (before.clone(), after.clone());
    let table = move || match means.get() {
        Some(means) => Some(render_means(means, after.evidence, chips)),
        None => {
            let changes = compare_series(&before, &after);
            (!changes.is_empty()).then(|| render_medians(&changes, chips))
        }
    };
    let doubts = live_view(String::new(), move |live| {
        Some(judge_action(&live.state, live.state.actions.get(&id)?).list_objections().join("; "))
    });
    let warning = move || {
        let doubts = Some(doubts.get()).filter(|doubts| !doubts.is_empty())?;
        Some(notice(Tone::Warning, format!("The action may not be the cause: {doubts}.")))
    };
    view! {
        <section class="stack">
            <div class="cluster"><h3 class="grow">"Effect"</h3> <ChartMenu id/></div>
            <p class="change-summary">{summary}</p>
            {warning}
            <Chart address=url sentence=title/>
            {series_charts}
            {table}
        </section>
    }
    .into_any()
}

/// Charts each changed series against its own earlier range.
fn render_series_charts(url: &str, changes: &[SeriesChange<'_>]) -> Option<AnyView> {
    let changed =
        changes.iter().filter(|change| change.beyond.is_some() && !change.name.is_empty());
    let render = |change: &SeriesChange<'_>| {
        let (address, name) = (url.to_owned(), change.name.to_owned());
        let query = format!("series={}", Url::escape(&name));
        view! {
            <figure>
                <figcaption><code>{change.name.to_owned()}</code></figcaption>
                <Chart address query sentence=name small=true/>
            </figure>
        }
        .into_any()
    };
    let charts: Vec<_> = changed.take(MAX_SERIES_CHARTS).map(render).collect();
    (!charts.is_empty()).then(|| view! { <div class="effect-charts">{charts}</div> }.into_any())
}

/// The figures of the verdict. One result covers both windows.
fn render_means(means: [ShownMean; 2], evidence: EvidenceId, chips: Signal<Chips>) -> AnyView {
    let rows = ["Before", "After"].into_iter().zip(means).map(|(name, mean)| {
        let ShownMean { value, period, .. } = mean;
        view! {
            <tr>
                <th scope="row">{name} " " {chip_list([evidence], chips)}</th>
                <td>{period}</td>
                <td class="number">{value}</td>
            </tr>
        }
    });
    view! {
        <div class="scroll-x effect-table" tabindex="0" role="group" aria-label="Before and after">
            <table class="table">
                <thead>
                    <tr>
                        <th scope="col">"Window"</th>
                        <th scope="col">"Period"</th>
                        <th scope="col" class="number">"Mean"</th>
                    </tr>
                </thead>
                <tbody>{rows.collect_view()}</tbody>
            </table>
        </div>
    }
    .into_any()
}

fn render_medians(changes: &[SeriesChange<'_>], chips: Signal<Chips>) -> AnyView {
    let render_window = |name: &'static str, window: &Measurement| {
        let values =
            [&window.low, &window.median, &window.high].map(|value| format_measured(value));
        view! {
            <tr>
                <th scope="row">{name} " " {chip_list([window.evidence], chips)}</th>
                <td class="number">{window.points}</td>
                {values.map(|value| view! { <td class="number">{value}</td> })}
            </tr>
        }
        .into_any()
    };
    let series = changes.iter().map(|change| {
        let name = if change.name.is_empty() { "Change of the median" } else { change.name };
        let heading = format!("{name}: {}", change.difference());
        view! {
            <tbody>
                <tr><th scope="rowgroup" colspan="5">{heading}</th></tr>
                {render_window("Before", change.before)} {render_window("After", change.after)}
            </tbody>
        }
    });
    let headers = ["Samples", "Min", "Median", "Max"]
        .map(|name| view! { <th scope="col" class="number">{name}</th> });
    view! {
        <div class="scroll-x effect-table" tabindex="0" role="group" aria-label="Before and after">
            <table class="table">
                <thead><tr><th scope="col">"Window"</th> {headers}</tr></thead>
                {series.collect_view()}
            </table>
        </div>
    }
    .into_any()
}
