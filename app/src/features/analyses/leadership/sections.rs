//! The cards of the Leadership page.

use super::Data;
use super::slider::time_slider;
use crate::features::analyses::controls::{select_part, write_button};
use crate::features::analyses::panels::{
    card, chart_columns, disclosure, finding_button, name_source, note_list,
};
use crate::features::charts::chart::Chart;
use crate::features::charts::inline::create_hover_target;
use crate::features::charts::menu::chart_menu;
use crate::features::charts::refresh::memoize_cards;
use crate::ui::analysis_links::join_ids;
use crate::ui::chip::chip_list;
use crate::ui::count::grouped_len;
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show};
use crate::ui::result_table::render_table;
use api::charts::ChartLinks;
use api::records::{LeadershipSection, SectionChart};
use evidence::time::Micros;
use ledger::id::AnyId;
use ledger::view::chip::Chips;
use leptos::prelude::*;

/// A longer table starts collapsed.
const MAX_OPEN_ROWS: usize = 12;

pub(super) fn cards(page: PageContext, data: Data, show_time: Callback<Micros>) -> AnyView {
    let sections = Sections {
        page,
        data,
        show_time,
        chips: select_part(data, |data| data.dashboard.page.chips.clone()),
    };
    let titles = move || -> Vec<String> {
        data.read()
            .dashboard
            .page
            .sheets
            .iter()
            .skip(1)
            .map(|section| section.title.clone())
            .collect()
    };
    view! {
        <Show when=move || !data.read().dashboard.snapshot.is_empty()>{sections.snapshot()}</Show>
        <For each=titles key=Clone::clone children=move |title| sections.follow(title)/>
        {move || sections.related()}
    }
    .into_any()
}

#[derive(Clone, Copy)]
struct Sections {
    page: PageContext,
    data: Data,
    show_time: Callback<Micros>,
    chips: Signal<Chips>,
}

impl Sections {
    /// The bars at the selected time.
    fn snapshot(self) -> AnyView {
        let charts = memoize_cards(move || self.data.read().dashboard.snapshot.clone());
        let section = select_part(self.data, |data| data.dashboard.page.sheets.first().cloned());
        let remarks = move || {
            let section = section.get()?;
            let finding = section.claim.zip(self.data.read().dashboard.page.stream.clone());
            let finding =
                finding.map(|(text, stream)| finding_button(&stream, &text, &section.cites));
            let remarks = note_list([vec![section.about], section.remarks].concat());
            Some(
                view! { <div class="card-footer"><div class="grow">{remarks}</div> {finding}</div> },
            )
        };
        let details = move || {
            let mut section = section.get()?;
            section.notes.insert(0, section.said.clone());
            Some((section.table.as_ref().map(|table| render_table(table, 0)), self.notes(&section)))
        };
        view! {
            <section class="card" aria-label="Snapshot">
                {move || chart_columns(charts.get(), self.chips)}
                {time_slider(self.data, self.show_time)}
                {remarks}
                {disclosure("Coverage and table", details.into_any())}
            </section>
        }
        .into_any()
    }

    /// A card that is rebuilt only when its content changes, so that its chart keeps its zoom.
    fn follow(self, title: String) -> AnyView {
        let find = move |_: Option<&_>| {
            self.data
                .read()
                .dashboard
                .page
                .sheets
                .iter()
                .find(|section| section.title == title)
                .cloned()
        };
        let section = Memo::new_with_compare(
            find,
            |old, new| !matches!((old, new), (Some(Some(old)), Some(Some(new))) if old.has_same_content(new)),
        );
        (move || section.get().map(|section| self.section(section))).into_any()
    }

    fn section(self, section: LeadershipSection) -> AnyView {
        let links =
            self.data.read_untracked().dashboard.history.clone().filter(|_| section.pin.is_some());
        let is_history = links.is_some();
        let is_open = links.is_none() && section.clash.is_none() && section.rows <= MAX_OPEN_ROWS;
        let menu = links
            .map(|links| chart_menu(&section.title, ChartLinks { page: String::new(), ..links }));
        let contradiction = section.clash.as_ref().map(|text| {
            let params = [("text", text.as_str()), ("sides", &join_ids(&section.cites))];
            write_button("Record contradiction", "kafka-contradiction", &params)
        });
        let mut cites = section.cites.iter().copied();
        let source = if is_history { cites.next() } else { None };
        let source = source.map(|id| name_source(id, self.chips));
        let tools = (chip_list(cites, self.chips), contradiction, menu).into_any();
        let table =
            (section.table.as_ref().map(|table| render_table(table, 0)), self.notes(&section))
                .into_any();
        let LeadershipSection { title, about, charts, said: summary, remarks, marked, .. } =
            section;
        let draw = |chart| if is_history { self.lanes() } else { self.chart(chart) };
        let body = view! {
            <div class="card-body stack tight">
                {charts.into_iter().map(draw).collect_view()}
                {source}
                <p>{summary}</p>
                {note_list(remarks)}
            </div>
            {self.markers(marked)}
            {if is_open { table } else { disclosure("Table", table) }}
        };
        card(&title, &about, tools, body.into_any())
    }

    /// A click on a lane selects its time, which `app/web/src/hover.js` has put on the element.
    fn lanes(self) -> AnyView {
        let (markup, element) =
            (select_part(self.data, |data| data.lanes.clone()), create_hover_target());
        let select = move |_| {
            let time =
                element.get_untracked().and_then(|element| element.get_attribute("data-time"));
            if let Some(millis) = time.and_then(|time| time.parse::<i64>().ok()) {
                self.show_time.run(Micros(millis.saturating_mul(1_000)));
            }
        };
        view! { <div node_ref=element inner_html=move || markup.get() on:click=select></div> }
            .into_any()
    }

    fn chart(self, SectionChart { query, said: summary, .. }: SectionChart) -> AnyView {
        let address = self.page.path("leadership/chart");
        view! { <div><Chart address query sentence=summary dated=true/></div> }.into_any()
    }

    fn notes(self, section: &LeadershipSection) -> AnyView {
        let notes =
            section.notes.iter().chain([&section.pin_shows]).filter(|note| !note.is_empty());
        let url = self.page.path(&format!("leadership/table.csv?{}", section.file));
        let text = format!("Download all {} rows as CSV", grouped_len(section.rows));
        view! {
            <div class="card-body stack tight">
                {note_list(notes.cloned().collect())}
                <p class="meta"><a href=url rel="external">{text}</a></p>
            </div>
        }
        .into_any()
    }

    fn markers(self, markers: Vec<(AnyId, Micros, String)>) -> Option<AnyView> {
        let rows: Vec<AnyView> = markers
            .into_iter()
            .map(|(id, at, text)| self.item_row(id, &at.short(), text))
            .collect();
        let summary = format!("Markers ({})", rows.len());
        (!rows.is_empty()).then(|| disclosure(&summary, view! { <ul>{rows}</ul> }.into_any()))
    }

    /// Thread dumps near the selected time, their findings, and changes at the end of a stall.
    fn related(self) -> Option<AnyView> {
        let page = &self.data.read().dashboard.page;
        let row = |id: AnyId, label| self.item_row(id, label, String::new());
        let findings = page.shown_by.iter().map(|id| row(*id, "From thread dumps"));
        let dumps = page.dumps.iter().map(|id| row((*id).into(), "Thread dump"));
        let changes = page.ended_with.iter().map(|id| row(*id, "As a stall ended"));
        let rows: Vec<AnyView> = changes.chain(findings).chain(dumps).collect();
        (!rows.is_empty())
            .then(|| card("Related items", "", ().into_any(), view! { <ul>{rows}</ul> }.into_any()))
    }

    /// An empty `text` shows the item's own.
    fn item_row(self, id: AnyId, label: &str, text: String) -> AnyView {
        let own = move || self.chips.read().get(&id).map(|chip| chip.text.clone());
        let text = move || if text.is_empty() { own() } else { Some(text.clone()) };
        view! {
            <li class="row compact">
                <span class="grow">{text} " " {chip_list([id], self.chips)}</span>
                <span class="meta">{label.to_owned()}</span>
            </li>
        }
        .into_any()
    }
}
