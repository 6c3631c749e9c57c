//! The Consumer groups page: lag, members and commits.

use super::controls::{
    choice_field, query_button, select_field, select_part, selection_form, write_button,
};
use super::panels::{card, chart_columns, finding_button};
use crate::api::consumer_groups::consumer_groups;
use crate::features::charts::chart::{Chart, chart_url};
use crate::features::charts::menu::ChartMenu;
use crate::features::charts::refresh::keep_current;
use crate::features::evidence::tables::render_table;
use crate::layout::frame::{Tab, in_frame};
use crate::ui::asof::fetched_time;
use crate::ui::chip::chip_list;
use crate::ui::count::grouped_len;
use crate::ui::icon::Icon;
use crate::ui::page::{PageContext, use_slug};
use crate::ui::status::{Tone, empty_state, notice};
use api::consumer_groups::{ConsumerGroupsPage, ConsumerGroupsParams, GroupsSnapshot, GroupsTable};
use api::error::ApiError;
use api::records::Page;
use ledger::id::EvidenceId;
use ledger::view::chip::Chips;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

const QUESTION: &str = "What are the lag and the member count of each consumer group?";

#[component]
pub(crate) fn ConsumerGroupsView() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let params = Memo::new(move |_| {
        let [of, group] = ["of", "group"].map(|name| query.read().get(name).unwrap_or_default());
        ConsumerGroupsParams { of, group }
    });
    let page = Resource::new_serde_wb(
        move || (slug.get(), params.get()),
        move |(slug, params)| async move {
            let page = consumer_groups(slug, params.clone(), fetched_time(query)).await?;
            Ok::<_, ApiError>(Page { frame: page.frame, view: (params, page.view) })
        },
    );
    in_frame(page, || Tab::Other("Consumer groups".to_owned()), body)
}

fn body(
    page: PageContext,
    (params, initial): (ConsumerGroupsParams, ConsumerGroupsPage),
) -> AnyView {
    let data = RwSignal::new(initial);
    keep_current(data, page.frame.read_value().seq, move |at| {
        let loading = consumer_groups(page.slug(), params.clone(), at);
        async move { Ok(loading.await?.view) }
    });
    let chips = select_part(data, |data| data.chips.clone());
    let snapshot = select_part(data, |data| data.snapshot.clone());
    let history = select_part(data, |data| data.history);
    let warnings = move || {
        let text = data.read().warnings.join(" ");
        (!text.is_empty()).then(|| notice(Tone::Warning, text))
    };
    view! {
        <main id="main" class="page stack kafka" tabindex="-1">
            <header class="page-header">
                <h1>"Consumer groups"</h1>
                <div class="cluster push">
                    {move || snapshot.read().as_ref().map(suggest_finding)}
                    {write_button("Import CLI output", "kafka-import", &[("page", "groups")])}
                    {query_button(page, "query-consumer-groups", QUESTION)}
                </div>
            </header>
            <Show when=move || !data.read().choices.is_empty()>{form(data)}</Show>
            {warnings}
            {move || snapshot.get().map_or_else(empty_card, |snapshot| summary(snapshot, chips))}
            {move || history.get().map(|id| history_card(page, id, chips))}
            {move || Some(snapshot.get()?.tables.into_iter().map(table_card).collect_view())}
        </main>
    }
    .into_any()
}

fn form(data: RwSignal<ConsumerGroupsPage>) -> AnyView {
    let choices = select_part(data, |data| data.choices.clone());
    let groups = move || {
        let data = data.read();
        let names = data.snapshot.iter().flat_map(|snapshot| &snapshot.names);
        names.map(|name| (name.clone(), name.clone())).collect()
    };
    let fields = vec![
        choice_field(
            "of",
            "Evidence",
            choices,
            select_part(data, |data| data.params.of.clone()),
            None,
        ),
        select_field("group", "Group", groups, select_part(data, |data| data.params.group.clone())),
    ];
    let summary = select_part(data, |data| format!("{}: change evidence or group", data.params.of));
    selection_form(summary, false, fields.into_any())
}

fn suggest_finding(snapshot: &GroupsSnapshot) -> AnyView {
    finding_button(&snapshot.stream, &snapshot.summary, &[snapshot.evidence])
}

fn empty_card() -> AnyView {
    let text = "Query kafka_exporter, or import the output of kafka-consumer-groups --describe.";
    let content = empty_state(Icon::Groups, "No snapshot of the groups", text, None);
    view! { <div class="card card-body">{content}</div> }.into_any()
}

fn summary(
    GroupsSnapshot { summary, charts, .. }: GroupsSnapshot,
    chips: Signal<Chips>,
) -> AnyView {
    let charts = (!charts.is_empty())
        .then(|| view! { <div class="card">{chart_columns(charts, chips)}</div> });
    (notice(Tone::Info, summary), charts).into_any()
}

fn history_card(page: PageContext, id: EvidenceId, chips: Signal<Chips>) -> AnyView {
    let (address, sentence) = (chart_url(&page.slug(), id), format!("Lag over time, from {id}."));
    let tools = view! { {chip_list([id], chips)} <ChartMenu id/> };
    let chart = view! { <div class="card-body"><Chart address sentence/></div> };
    card("Lag over time", "", tools.into_any(), chart.into_any())
}

fn table_card(GroupsTable { title, table, total_rows }: GroupsTable) -> AnyView {
    let (shown, total) = (table.rows.len(), grouped_len(total_rows));
    let subtitle = if shown < total_rows { format!("First {shown} of {total}") } else { total };
    card(&title, &subtitle, ().into_any(), render_table(&table, 0))
}
