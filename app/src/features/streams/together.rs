//! The results of queries that were run together, stacked on one time axis above one finding form.
//!
//! Each result keeps its own vertical axis, because a source does not say which values share a unit.

use crate::api::streams::choose_title;
use crate::features::evidence::card::ResultCard;
use crate::features::evidence::details::find_run;
use crate::features::evidence::result::has_result;
use crate::features::findings::quick_form::{FindingForm, suggest_question};
use crate::features::query::added::find_typed_text;
use crate::live::{LoadedIncident, live_view};
use crate::ui::chip::id_chip;
use crate::ui::item::context::can_write;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show};
use crate::ui::stream_context::StreamContext;
use evidence::time::Window;
use ledger::id::{ActorId, EvidenceId, StreamKey};
use leptos::prelude::*;
use leptos_router::hooks::use_location;
use service_types::results::ResultLinks;
use views::evidence::{EvidencePage, evidence_card};

/// One of the results.
#[derive(Clone, PartialEq)]
struct Panel {
    /// That of its query in the form.
    number: usize,
    text: String,
    window: Window,
    title: String,
    record: EvidencePage,
    links: ResultLinks,
}

impl Panel {
    /// `None` unless `id` is the result of a metric query in `stream`.
    fn build(
        incident: &LoadedIncident,
        viewer: &ActorId,
        stream: &StreamKey,
        number: usize,
        id: EvidenceId,
    ) -> Option<Self> {
        let state = &incident.state;
        let record = evidence_card(state, &incident.names, viewer, id)?;
        let query = find_run(&record)?.query.clone();
        (record.stream.key == *stream && query.ask.language_key() == "promql").then(|| Self {
            number,
            text: query.ask.entered_text().into_owned(),
            window: query.window,
            title: choose_title(state, id.into()),
            links: ResultLinks::find(state, id),
            record,
        })
    }

    /// A query that failed shows nothing that a finding could rest on.
    fn can_be_cited(&self) -> bool {
        let EvidencePage { shown, fallen, .. } = &self.record;
        has_result(shown) && shown.reason.is_none() && fallen.is_none()
    }
}

/// `results` has an entry for each query, and `lead` is the selected one among them.
pub(super) fn render_together(
    page: PageContext,
    lead: EvidenceId,
    results: Vec<Option<EvidenceId>>,
) -> AnyView {
    let (viewer, stream) = (page.me(), expect_context::<StreamContext>().stream.get_value());
    let chips = results.iter().flatten().map(|id| view! { " " {id_chip(*id)} }).collect_view();
    let panels = live_view(Vec::new(), move |incident| {
        let build = |(id, number): (&Option<EvidenceId>, usize)| {
            Panel::build(incident, &viewer, &stream, number, (*id)?)
        };
        Some(results.iter().zip(1..).filter_map(build).collect::<Vec<_>>())
    });
    let render = move |initial: Panel| render_panel(initial, panels);
    view! {
        <section class="card results-together" aria-label="Results on one time axis">
            <p class="card-body meta" hidden=move || !panels.read().is_empty()>"Results:" {chips}</p>
            <For each=move || panels.get() key=|panel| panel.record.id children=render/>
            {render_finding_form(lead, panels)}
        </section>
    }
    .into_any()
}

fn render_panel(initial: Panel, panels: Memo<Vec<Panel>>) -> AnyView {
    let (id, number) = (initial.record.id, initial.number);
    let cover = |all: Window, panel: &Panel| Window {
        start: all.start.min(panel.window.start),
        end: all.end.max(panel.window.end),
    };
    let shared_range = panels.read_untracked().iter().fold(initial.window, cover);
    let panel = Memo::new(move |previous: Option<&Panel>| {
        let current = panels.read().iter().find(|panel| panel.record.id == id).cloned();
        current.unwrap_or_else(|| previous.unwrap_or(&initial).clone())
    });
    let record = Memo::new(move |_| panel.read().record.clone());
    let title = Memo::new(move |_| panel.read().title.clone());
    let links = Signal::derive(move || panel.read().links.clone());
    let search = use_location().search;
    let typed = move || find_typed_text(&search.read(), &find_run(&record.read())?.query);
    view! {
        <div class="result-panel" data-query=typed>
            <p class="panel-query">
                <b>{format!("Query {number}")}</b> " " <code>{move || panel.read().text.clone()}</code>
            </p>
            <ResultCard record title links shared_range/>
        </div>
    }
    .into_any()
}

fn render_finding_form(lead: EvidenceId, panels: Memo<Vec<Panel>>) -> AnyView {
    let together = Memo::new(move |_| -> Vec<EvidenceId> {
        let panels = panels.read();
        panels.iter().filter(|panel| panel.can_be_cited()).map(|panel| panel.record.id).collect()
    });
    let question = Memo::new(move |_| suggest_question(&panels.read().first()?.record));
    let open = Memo::new(move |_| {
        panels.read().first().map(|panel| panel.record.open.clone()).unwrap_or_default()
    });
    let cited = Signal::stored(None::<String>);
    view! {
        <Show when=move || !together.read().is_empty() && can_write()>
            <div class="card-body"><FindingForm evidence=lead question open cited together/></div>
        </Show>
    }
    .into_any()
}
