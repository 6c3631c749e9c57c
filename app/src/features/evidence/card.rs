//! An expanded result: its outcome, the data and the finding form.

use super::chart_views::ChartViews;
use super::comparison::Comparison;
use super::details::{find_run, list_material, render_query};
use super::diagnosis::EmptyResult;
use super::heading::{name_unit, render_title};
use super::menu::list_actions;
use super::notices::{render_link, render_notices};
use super::result::{
    LoadedResult, has_chart, has_result, load_result, render_result, render_result_with,
};
use super::tally;
use super::views::{Renderer, ViewProps, find_opened_line, find_view};
use crate::features::files::view::FileView;
use crate::features::findings::quick_form::{FindingForm, OpenedLine, suggest_question};
use crate::features::hypotheses::predictions::Expected;
use crate::features::logs::FileLines;
use crate::features::query::pending::Pending;
use crate::features::query::refusal::describe_range;
use crate::features::query::warnings::EvidenceWarnings;
use crate::live::{Live, live_view};
use crate::ui::chip::{id_chip, worded_chip};
use crate::ui::icon::{Icon, icon};
use crate::ui::item::context::{ShownResult, can_write, is_in_drawer};
use crate::ui::item::details::Properties;
use crate::ui::menu::{button_menu, menu};
use crate::ui::outcome::OutcomeBadge;
use crate::ui::reactive::{For, Show};
use crate::ui::stream_context::StreamContext;
use crate::ui::tabs::TabPanel;
use crate::ui::time::short_time;
use evidence::time::Window;
use ledger::model::event::{Material, Pin};
use leptos::html;
use leptos::prelude::*;
use service_types::records::ResultContent;
use service_types::results::ResultLinks;
use views::evidence::{EvidenceBody, EvidencePage};
use views::parts::{ResultDisplay, ResultKind};

#[component]
pub(crate) fn ResultCard(
    record: Memo<EvidencePage>,
    #[prop(into)] title: Signal<String>,
    #[prop(optional)] links: Signal<ResultLinks>,
    /// Set on the evidence's own page and drawer, which list its properties separately.
    #[prop(optional)]
    is_detailed: bool,
    /// The time axis of the results that this one is stacked with. They have one finding form.
    #[prop(optional)]
    shared_range: Option<Window>,
) -> impl IntoView {
    let context = expect_context::<StreamContext>();
    let id = record.read_untracked().id;
    let chips = Signal::from(Memo::new(move |_| record.read().chips.clone()));
    let is_ready = Memo::new(move |_| has_result(&record.read().shown));
    let result = load_result(id, is_ready.into());
    let can_record =
        Memo::new(move |_| is_ready.get() && record.read().fallen.is_none() && can_write());
    let question = Memo::new(move |_| suggest_question(&record.read()));
    let purpose = record.read_untracked().question.as_ref().map(|(question, _)| {
        let link = worded_chip((*question).into(), "For a question".to_owned());
        view! { <span class="result-purpose">{link}</span> }
    });
    let open = Memo::new(move |_| record.read().open.clone());
    let prediction = Memo::new(move |_| record.read().prediction.clone());
    let renderer = find_view(&record.read_untracked(), None);
    let live = use_context::<Live>().unwrap_or_default();
    let file_view = Memo::new(move |_| {
        live.with_displayed(|incident| incident?.state.find_file_view(id).map(str::to_owned))
    });
    let ranks = find_run(&record.read_untracked()).is_none()
        || matches!(renderer, Some(Renderer::Reviewed(_)));
    provide_context(ShownResult(RwSignal::new(None)));
    provide_context(OpenedLine { evidence: id, line: find_opened_line(&record.read_untracked()) });
    let cited = RwSignal::new(None::<String>);
    let cite = Callback::new(move |citation| cited.set(Some(citation)));
    let is_compact = !is_detailed || is_in_drawer();
    let card = NodeRef::<html::Article>::new();
    let views = ChartViews::new(card, shared_range);
    // A file, and a result with a view of its own, draw their charts themselves.
    let may_have_chart = renderer.is_none() && find_run(&record.read_untracked()).is_some();
    let find_chart = move || {
        let loaded = result.get()?.ok()?;
        (may_have_chart && has_chart(&loaded.holds)).then_some(loaded)
    };
    let is_chart = Memo::new(move |_| find_chart().is_some());
    let content = move || {
        // Leptos misses a change of `is_ready` if the memo derived from it is read first.
        is_ready.get().then(|| {
            let record = record.get_untracked();
            if let Some(chart) = find_chart() {
                return views.render_panel(chart, record.shown.sentence);
            }
            let cite = can_record.get().then_some(cite);
            render_content(&record, file_view.get(), result.get(), cite, is_compact)
        })
    };
    let baseline =
        Memo::new(move |_| links.read().baseline.filter(|_| has_result(&record.read().shown)));
    let is_answered = Memo::new(move |_| find_run(&record.read()).map(|run| run.answer.is_some()));
    let origin = move || {
        // Only a change of this memo redraws it, so that an unfolded query stays open.
        is_answered.with(|_| ());
        (!is_detailed).then(|| render_origin(&record.read_untracked()))
    };
    let pin = Pin { evidence: id, view: String::new() };
    let is_pinned =
        live_view(false, move |incident| Some(incident.state.overview_pins.contains(&pin)));
    let is_comparable = Signal::derive(move || {
        let is_over_time = match result
            .read()
            .as_ref()
            .and_then(|loaded| loaded.as_ref().ok())
            .map(|view| &view.holds)
        {
            Some(ResultContent::Series { .. }) => true,
            Some(ResultContent::Table { table, .. }) => table.is_over_time(),
            _ => false,
        };
        let is_search =
            find_run(&record.read()).is_some_and(|run| run.query.ask.page_size().is_some());
        can_record.get() && (is_over_time || is_search)
    });
    let episodes = tally::render_button(id, is_comparable);
    let list_items = move || {
        let result = result.get().and_then(Result::ok);
        list_actions(&record.read(), result.as_ref(), context, is_pinned.get())
    };
    let actions = move || menu(&format!("Actions for {id}"), list_items());
    let notices = view! {
        {move || render_pending(&record.read(), context)}
        <EvidenceWarnings record/>
        {move || render_notices(&record.read(), context, chips)}
        {links.read_untracked().link.map(render_link)}
        <EmptyResult record links/>
        <Expected prediction evidence=id may_score=can_record/>
    }
    .into_any();
    let finding = view! {
        <Show when=move || can_record.get() && shared_range.is_none()>
            <FindingForm evidence=id question open cited ranks/>
        </Show>
    }
    .into_any();
    let comparison = view! {
        <For each=move || baseline.get() key=|baseline| *baseline let:baseline>
            <Comparison id baseline=baseline.0 is_ready=baseline.1/>
        </For>
    }
    .into_any();
    if let Some(Renderer::Card(render)) = renderer {
        let cite = Signal::derive(move || can_record.get().then_some(cite));
        let has_lines = move || is_ready.get() && record.read().shown.reason.is_none();
        return view! {
            <article class="card result-card log-result" aria-label=format!("Evidence {id}")>
                <header class="card-header"><h2>{title}</h2> <div class="push">{episodes}</div></header>
                <div class="card-body stack">{notices} {comparison}</div>
                <Show when=has_lines>{render(id, cite)}</Show>
                <div class="card-footer">
                    {id_chip(id)} {purpose} <div class="grow">{finding}</div> {actions}
                </div>
            </article>
        }
        .into_any();
    }
    let headline = move || render_headline(&record.read().shown, &result.read());
    let unit = Memo::new(move |_| name_unit(&record.read().shown.headline));
    let heading = move || render_title(&title.get(), unit.get().filter(|_| is_chart.get()));
    // A chart's own menu takes the place in the header, and the actions on its query move below it.
    let controls = move || match find_chart() {
        Some(chart) => views.render_controls(&chart),
        None => actions.into_any(),
    };
    let query_actions = move || {
        is_chart.get().then(|| {
            let face = view! {
                "Actions" <span class="sr-only">{format!(" for {id}")}</span> {icon(Icon::Down)}
            };
            button_menu(&format!("Actions for {id}"), "button quiet", face.into_any(), list_items())
        })
    };
    let stamp = (!is_detailed).then(|| {
        let time = short_time(record.read_untracked().recorded.at);
        view! { <span class="meta">{time}</span> {purpose} }
    });
    view! {
        <article class="card result-card" aria-label=format!("Evidence {id}") node_ref=card>
            <header class="card-header">
                <div class="result-title">{heading} " " {(!is_detailed).then(|| id_chip(id))}</div>
                <div class="cluster">{episodes} {controls}</div>
            </header>
            <div class="card-body stack">
                {notices} {comparison}
                <div class="result" class:charted=is_chart>{headline} {content}</div>
                {finding}
                <div class="result-origin">
                    <div class="grow">{origin}</div> <div class="cluster">{stamp} {query_actions}</div>
                </div>
            </div>
        </article>
    }
    .into_any()
}

fn render_pending(record: &EvidencePage, context: StreamContext) -> Option<AnyView> {
    let source =
        find_run(record).filter(|_| record.shown.sign == ResultKind::Pending)?.source.clone();
    let may_cancel = can_write() && (context.can_query() || record.recorded.by.is_me);
    let (evidence, since) = (record.id, record.recorded.at);
    Some(view! { <Pending evidence source since may_cancel/> }.into_any())
}

fn render_headline(shown: &ResultDisplay, result: &LoadedResult) -> Option<AnyView> {
    use ResultKind::{NoData, TrueZero, UnprovenZero, Value};
    let loaded = result.as_ref().and_then(|result| result.as_ref().ok());
    // Missing parts have their own notice.
    let shown = ResultDisplay { missing: Vec::new(), ..shown.clone() };
    // The headline of several series starts with the name of one, which must keep its case.
    let is_sentence =
        matches!(loaded.map(|view| &view.holds), Some(ResultContent::Series { total: 1, .. }));
    matches!(shown.sign, Value | TrueZero | UnprovenZero | NoData).then(|| {
        view! { <p class="headline" class:lone-series=is_sentence><OutcomeBadge shown/></p> }
            .into_any()
    })
}

fn render_content(
    record: &EvidencePage,
    file_view: Option<String>,
    result: LoadedResult,
    cite: Option<Callback<String>>,
    compact: bool,
) -> AnyView {
    let loaded = result.as_ref().and_then(|result| result.as_ref().ok());
    if let Some(Renderer::Content(render) | Renderer::Reviewed(render)) =
        find_view(record, file_view.as_deref())
        && let Some(own) = render(ViewProps { record, result: loaded, cite })
    {
        return own;
    }
    let evidence = record.id;
    let is_stored = loaded.is_some_and(|view| view.holds != ResultContent::TakenOut);
    let description = match &record.body {
        EvidenceBody::Material {
            material: Material::File { .. } | Material::Paste, title, ..
        } if is_stored && record.raw.is_some() => {
            let title = title.clone();
            // A single table can leave out the file's main result.
            let summary = loaded
                .filter(|view| matches!(view.holds, ResultContent::Table { chart: false, .. }))
                .map(|view| view.sentence.clone());
            let preview = move || {
                let summary = summary.clone().map(|text| view! { <p class="prose">{text}</p> });
                view! { {summary} {render_result(result.clone(), &title, cite)} }
            };
            let explorer = move || view! { <FileLines evidence cite/> };
            return view! { <FileView evidence compact cite preview explorer/> }.into_any();
        }
        EvidenceBody::Material { title, .. } => title,
        EvidenceBody::Run(_) => &record.shown.sentence,
    };
    let is_reply = find_run(record).is_some_and(|run| run.query.ask.is_tool_call());
    let is_log = matches!(loaded.map(|view| &view.holds), Some(ResultContent::Lines { lines, .. })
        if lines.iter().any(|line| line.at.is_some()));
    let explorer = (is_reply && is_log).then(|| {
        TabPanel::new("explore", "Explore", move || view! { <FileLines evidence cite/> }.into_any())
    });
    render_result_with(result, description, cite, explorer)
}

/// The query and its time range, or the properties of an attachment.
fn render_origin(record: &EvidencePage) -> AnyView {
    match &record.body {
        EvidenceBody::Run(run) if run.query.ask.is_tool_call() => {
            let called = run.answer.as_ref().map(|answer| {
                let text = format!("Called {} UTC", answer.executed_at.day_time());
                view! { <p class="meta call-time">{text}</p> }
            });
            view! { <div class="stack tight">{render_query(&run.query)} {called}</div> }.into_any()
        }
        EvidenceBody::Run(run) => {
            let text = run.query.ask.entered_text().into_owned();
            let range = (!run.query.ask.is_timeless())
                .then(|| view! { <p class="meta result-range">{describe_range(&run.query)}</p> });
            view! {
                <details><summary class="link">"Show query"</summary> <pre class="code">{text}</pre></details>
                {range}
            }
            .into_any()
        }
        EvidenceBody::Material { material, .. } => {
            let mut list = Properties::default();
            list_material(&mut list, material);
            list.render()
        }
    }
}
