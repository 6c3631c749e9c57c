//! What the Leadership page adds about stored evidence: its source, signals, remarks and related items.

use crate::features::analyses::controls::{select_part, write_button};
use crate::features::analyses::panels::{card, chart_columns, disclosure, name_source, note_list};
use crate::features::charts::chart::Chart;
use crate::features::charts::menu::chart_menu;
use crate::features::charts::refresh::memoize_cards;
use crate::ui::analysis_links::join_ids;
use crate::ui::chip::chip_list;
use crate::ui::count::grouped_len;
use crate::ui::page::PageContext;
use crate::ui::reactive::For;
use crate::ui::result_table::render_table;
use evidence::time::Micros;
use ledger::id::AnyId;
use leptos::prelude::*;
use service_types::charts::{ChartLinks, LeadershipDisplay};
use service_types::records::{LeadershipSection, SectionChart};
use views::chip::Chips;

/// A longer table starts collapsed.
const MAX_OPEN_ROWS: usize = 12;

#[derive(Clone, Copy)]
pub(super) struct Sections {
    page: PageContext,
    data: RwSignal<LeadershipDisplay>,
    chips: Signal<Chips>,
}

/// The history has no card of its own, because the chart shows it.
fn is_history(section: &LeadershipSection) -> bool {
    section.pin.is_some()
}

fn find_history(data: &LeadershipDisplay) -> Option<&LeadershipSection> {
    let mut sections = data.dashboard.page.sheets.iter().skip(1);
    sections.find(|section| data.has_lanes && is_history(section))
}

impl Sections {
    pub fn new(page: PageContext, data: RwSignal<LeadershipDisplay>) -> Self {
        Self { page, data, chips: select_part(data, |data| data.dashboard.page.chips.clone()) }
    }

    /// The cards below the table of partitions.
    pub fn render_cards(self) -> AnyView {
        let titles = move || -> Vec<String> {
            let page = &self.data.read().dashboard.page;
            let others = page.sheets.iter().skip(1).filter(|section| !is_history(section));
            others.map(|section| section.title.clone()).collect()
        };
        view! {
            {self.signal_card()}
            <For each=titles key=Clone::clone children=move |title| self.follow(title)/>
            {move || self.related()}
        }
        .into_any()
    }

    /// The end of the chart's card: its evidence, the remarks on it, and its markers.
    pub fn render_source(self) -> AnyView {
        let Self { data, chips, .. } = self;
        let remarks = select_part(data, |data| {
            let mut remarks = Vec::new();
            let sections = data.dashboard.page.sheets.first().into_iter().chain(find_history(data));
            for remark in sections.flat_map(|section| &section.remarks) {
                if !remarks.contains(remark) {
                    remarks.push(remark.clone());
                }
            }
            remarks
        });
        let evidence = select_part(data, |data| {
            data.dashboard.snapshot.first().map(|card| card.links.pin.evidence)
        });
        let marked = select_part(data, |data| Some(find_history(data)?.marked.clone()));
        view! {
            <div class="card-body stack tight chart-evidence">
                <div class="cluster">
                    {move || evidence.get().map(|id| name_source(id, chips))}
                    <div class="push">{self.menu()}</div>
                </div>
                {move || note_list(remarks.get())}
            </div>
            {move || self.markers(marked.get()?)}
        }
        .into_any()
    }

    /// Pins and downloads have what the chart shows: the history, or else the selected time.
    fn menu(self) -> AnyView {
        let cards = memoize_cards(move || {
            let data = self.data.read();
            let mut cards: Vec<_> = data.dashboard.snapshot.iter().take(1).cloned().collect();
            let history = data.dashboard.history.clone().filter(|_| data.has_lanes);
            if let Some((card, links)) = cards.first_mut().zip(history) {
                card.links = links;
            }
            cards
        });
        let render = move || {
            let card = cards.get().pop()?;
            Some(chart_menu(&card.title, ChartLinks { page: String::new(), ..card.links }))
        };
        render.into_any()
    }

    /// The stall signal, with the brokers in the order of the partitions that they lead.
    fn signal_card(self) -> AnyView {
        let charts = memoize_cards(move || {
            self.data.read().dashboard.snapshot.iter().skip(1).cloned().collect()
        });
        let render = move || {
            let charts = Some(charts.get()).filter(|charts| !charts.is_empty())?;
            let columns = chart_columns(charts, self.chips);
            Some(view! { <section class="card" aria-label="Stall signal">{columns}</section> })
        };
        render.into_any()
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
        let is_open = section.clash.is_none() && section.rows <= MAX_OPEN_ROWS;
        let contradiction = section.clash.as_ref().map(|text| {
            let params = [("text", text.as_str()), ("sides", &join_ids(&section.cites))];
            write_button("Record contradiction", "kafka-contradiction", &params)
        });
        let tools =
            (chip_list(section.cites.iter().copied(), self.chips), contradiction).into_any();
        let table =
            (section.table.as_ref().map(|table| render_table(table, 0)), self.link_file(&section))
                .into_any();
        let LeadershipSection { title, about, charts, said: summary, remarks, .. } = section;
        let body = view! {
            <div class="card-body stack tight">
                {charts.into_iter().map(|chart| self.chart(chart)).collect_view()}
                <p>{summary}</p>
                {note_list(remarks)}
            </div>
            {if is_open { table } else { disclosure("Table", table) }}
        };
        card(&title, &about, tools, body.into_any())
    }

    fn chart(self, SectionChart { query, said: summary, .. }: SectionChart) -> AnyView {
        let address = self.page.path("leadership/chart");
        view! { <div><Chart address query sentence=summary dated=true/></div> }.into_any()
    }

    fn link_file(self, section: &LeadershipSection) -> AnyView {
        let url = self.page.path(&format!("leadership/table.csv?{}", section.file));
        let text = format!("Download all {} rows as CSV", grouped_len(section.rows));
        view! { <p class="card-body meta"><a href=url rel="external">{text}</a></p> }.into_any()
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
