//! Kafka's tab Consumer groups: lag, members and commits.

use super::controls::{
    choice_field, query_button, select_field, select_part, selection_form, write_button,
};
use super::followed::Followed;
use super::kafka_header::render_kafka_header;
use super::page::{Loaded, follow, read_details};
use super::panels::{card, chart_columns, finding_button, table_card};
use crate::features::charts::chart::{Chart, chart_url};
use crate::features::charts::menu::ChartMenu;
use crate::ui::analysis_links::write_query;
use crate::ui::chip::chip_list;
use crate::ui::icon::Icon;
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::status::{Tone, empty_state, notice};
use kafka::PartitionChoice;
use ledger::id::EvidenceId;
use leptos::prelude::*;
use service_types::analyses::Params;
use service_types::consumer_groups::{ConsumerGroupsPage, GroupsSnapshot};
use service_types::error::ApiError;
use views::chip::Chips;

const QUESTION: &str = "What are the lag and the member count of each consumer group?";

pub(super) fn view(page: PageContext, loaded: Loaded) -> Result<AnyView, ApiError> {
    let followed = Followed::start(page, "consumer_groups", &loaded);
    let data = follow(page, loaded, read_details::<ConsumerGroupsPage>)?.data;
    let chips = select_part(data, |data| data.chips.clone());
    let snapshot = select_part(data, |data| data.snapshot.clone());
    let history = select_part(data, |data| data.history);
    let warnings = move || {
        let text = data.read().warnings.join(" ");
        (!text.is_empty()).then(|| notice(Tone::Warning, text))
    };
    let stored = move || {
        view! {
            <Show when=move || !data.read().choices.is_empty()>{form(data)}</Show>
            {warnings}
            {move || snapshot.get().map_or_else(empty_card, |snapshot| summary(snapshot, chips))}
            {move || history.get().map(|id| history_card(page, id, chips))}
            {move || Some(snapshot.get()?.tables.into_iter().map(table_card).collect_view())}
        }
        .into_any()
    };
    let live_choice = followed.select(|reading| reading.choice.clone());
    let stored_choice = select_part(data, |data| {
        data.snapshot.as_ref().map(|_| PartitionChoice::Group(data.params.group.clone()))
    });
    let buttons = view! {
        {move || link_leadership(page, &live_choice.get().or_else(|| stored_choice.get())?)}
        {move || snapshot.read().as_ref().filter(|_| followed.shows_stored.get()).map(suggest_finding)}
        {write_button("Import CLI output", "kafka-import", &[("page", "groups")])}
        {query_button(page, "query-consumer-groups", QUESTION)}
    };
    let main = view! {
        <main id="main" class="page stack kafka" tabindex="-1">
            {render_kafka_header(page, "Consumer groups", buttons.into_any())}
            {followed.render()}
            {move || followed.shows_stored.get().then(|| untrack(stored))}
        </main>
    };
    Ok(main.into_any())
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
    let summary = select_part(data, |data| match data.params.group.as_str() {
        "" => "Choose a group or other evidence".to_owned(),
        group => format!("{group}: change group or evidence"),
    });
    selection_form(summary, false, fields.into_any())
}

fn link_leadership(page: PageContext, choice: &PartitionChoice) -> Option<AnyView> {
    let text = format!("Leaders of {}", choice.group()?);
    let params = Params([("topics".to_owned(), choice.to_string())].into());
    let url = page.path(&format!("leadership{}", write_query(&params)));
    Some(view! { <a href=url>{text}</a> }.into_any())
}

fn suggest_finding(snapshot: &GroupsSnapshot) -> AnyView {
    finding_button(&snapshot.stream, &snapshot.summary, &[snapshot.evidence])
}

fn empty_card() -> AnyView {
    let text = "Query kafka_exporter, or import the output of kafka-consumer-groups --describe.";
    let content = empty_state(Icon::Groups, "No data about consumer groups yet", text, None);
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
