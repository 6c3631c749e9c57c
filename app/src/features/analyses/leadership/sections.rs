//! The cards of the Leadership page.

use super::Data;
use super::chart::render_chart;
use crate::features::analyses::controls::{select_part, write_button};
use crate::features::analyses::panels::{
    card, chart_columns, chart_headline, disclosure, name_source, note_list,
};
use crate::features::charts::chart::Chart;
use crate::features::charts::menu::chart_menu;
use crate::features::charts::refresh::memoize_cards;
use crate::ui::analysis_links::join_ids;
use crate::ui::chip::chip_list;
use crate::ui::count::grouped_len;
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show};
use crate::ui::result_table::render_table;
use evidence::time::Micros;
use ledger::id::AnyId;
use leptos::prelude::*;
use service_types::charts::{ChartLinks, Population};
use service_types::records::{LeadershipSection, SectionChart};
use views::chip::Chips;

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
            .filter(|section| !is_history(section))
            .map(|section| section.title.clone())
            .collect()
    };
    view! {
        <Show when=move || !data.read().dashboard.snapshot.is_empty()>{sections.chart_card()}</Show>
        {sections.signal_card()}
        <For each=titles key=Clone::clone children=move |title| sections.follow(title)/>
        {move || sections.related()}
    }
    .into_any()
}

/// The history has no card of its own, because the chart shows it.
fn is_history(section: &LeadershipSection) -> bool {
    section.pin.is_some()
}

#[derive(Clone, Copy)]
struct Sections {
    page: PageContext,
    data: Data,
    show_time: Callback<Micros>,
    chips: Signal<Chips>,
}

impl Sections {
    /// The headline and the chart, with everything else about their evidence folded below them.
    fn chart_card(self) -> AnyView {
        let Self { data, chips, .. } = self;
        let texts = select_part(data, |data| (data.headline.clone(), data.caveats.clone()));
        let headline = move || {
            let (headline, caveats) = texts.get();
            chart_headline(headline, caveats)
        };
        let snapshot = select_part(data, |data| data.dashboard.page.sheets.first().cloned());
        let history = select_part(data, |data| {
            let mut sections = data.dashboard.page.sheets.iter().skip(1);
            sections.find(|section| data.has_lanes && is_history(section)).cloned()
        });
        let remarks = move || {
            let mut remarks = snapshot.get()?.remarks;
            for remark in history.get().into_iter().flat_map(|history| history.remarks) {
                if !remarks.contains(&remark) {
                    remarks.push(remark);
                }
            }
            note_list(remarks)
        };
        let evidence = select_part(data, |data| {
            data.dashboard.snapshot.first().map(|card| card.links.pin.evidence)
        });
        let has_lanes = select_part(data, |data| data.has_lanes);
        let marked = Memo::new(move |_| history.get().map(|history| history.marked));
        view! {
            <section class="card" aria-label="Partitions led">
                <div class="card-body stack">
                    <div class="chart-heading">
                        {headline}
                        <div class="cluster">{self.population_switch()} {self.menu()}</div>
                    </div>
                    {render_chart(data, self.show_time)}
                    <div class="cluster">
                        {move || evidence.get().map(|id| name_source(id, chips))}
                        <p class="meta push needs-script time-hint" hidden=move || !has_lanes.get()>
                            "Click a lane, or use the arrow keys, to see another time."
                        </p>
                    </div>
                    {remarks}
                </div>
                {disclosure("Coverage and table", self.details(snapshot))}
                <Show when=move || has_lanes.get()>
                    {disclosure("Counts over time", self.details(history))}
                </Show>
                {move || self.markers(marked.get()?)}
            </section>
        }
        .into_any()
    }

    /// Names the partitions that the page counts, and leads to the other sets.
    fn population_switch(self) -> AnyView {
        let populations = select_part(self.data, |data| data.populations.clone());
        let to_link = move |Population { name, query, is_shown }| {
            let url = self.page.path(&format!("leadership?{query}"));
            view! { <a href=url aria-current=is_shown.then_some("true")>{name}</a> }
        };
        let links = move || populations.get().into_iter().map(to_link).collect_view();
        view! { <nav class="segmented populations" aria-label="Partitions counted">{links}</nav> }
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

    fn details(self, section: Signal<Option<LeadershipSection>>) -> AnyView {
        let render = move || {
            let mut section = section.get()?;
            section.notes.splice(0..0, [section.about.clone(), section.said.clone()]);
            Some((section.table.as_ref().map(|table| render_table(table, 0)), self.notes(&section)))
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
            (section.table.as_ref().map(|table| render_table(table, 0)), self.notes(&section))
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
