//! The permanent page of any ID, such as `/i/<slug>/E-17`.

use super::body::ItemBody;
use crate::api::streams::{ItemData, read_item};
use crate::features::evidence::result::{PreloadedResults, ResultMap, preload_result};
use crate::features::logs::PreloadedLines;
use crate::features::query::warnings::PreloadedWarnings;
use crate::layout::frame::{Tab, in_frame};
use crate::live::Live;
use crate::ui::as_of::{NotYet, fetched_time};
use crate::ui::icon::{Icon, icon};
use crate::ui::item::context::item_url;
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::resource;
use evidence::time::Micros;
use ledger::id::Slug;
use leptos::prelude::*;
use leptos_router::hooks::{use_params_map, use_query_map};
use service_types::error::ApiError;
use service_types::records::Page;
use views::item::ItemPage;

#[component]
pub fn ItemPageView() -> impl IntoView {
    let (slug, params, query) = (use_slug(), use_params_map(), use_query_map());
    let id = Memo::new(move |_| params.read().get("id").unwrap_or_default());
    let page = resource(
        move || (slug.get(), id.get()),
        move |(slug, id)| load(slug, id, fetched_time(query)),
    );
    in_frame(page, move || Tab::Other(id.get()), render)
}

async fn load(
    slug: Slug,
    id: String,
    at: Option<Micros>,
) -> Result<Page<(ItemData, ResultMap, PreloadedWarnings, PreloadedLines)>, ApiError> {
    let id = id.parse().map_err(|_| ApiError::Missing)?;
    let Page { frame, view: item } = read_item(slug.clone(), id, at).await?;
    let evidence = if let ItemPage::Evidence(record) = &item.page { Some(&**record) } else { None };
    let warnings = PreloadedWarnings::load(&slug, evidence).await;
    let results = preload_result(&slug, evidence).await;
    let lines = PreloadedLines::load(&slug, evidence, at).await;
    Ok(Page { frame, view: (item, results, warnings, lines) })
}

fn render(
    page: PageContext,
    (initial, results, warnings, lines): (ItemData, ResultMap, PreloadedWarnings, PreloadedLines),
) -> AnyView {
    provide_context(warnings);
    provide_context(lines);
    provide_context(PreloadedResults(StoredValue::new(results)));
    let (id, recorded) = (initial.id, recorded_at(&initial.page));
    let past = use_context::<Live>().unwrap_or_default().past;
    let absent = Signal::derive(move || past.at.get().is_some_and(|at| at < recorded));
    view! {
        <NotYet what=id.to_string() absent/>
        <main id="main" class="page stack" tabindex="-1">
            <header class="page-header">
                <h1>{format!("{} {id}", id.name_kind())}</h1>
                <button
                    type="button"
                    class="button quiet needs-script"
                    data-copy=item_url(id)
                    data-link=""
                >
                    {icon(Icon::Copy)} "Copy link"
                </button>
            </header>
            <ItemBody page initial/>
        </main>
    }
    .into_any()
}

fn recorded_at(page: &ItemPage) -> Micros {
    match page {
        ItemPage::Evidence(page) => page.recorded.at,
        ItemPage::Question(page) => page.row.asked.at,
        ItemPage::Finding(page) => page.finding.at,
        ItemPage::Hypothesis(page) => page.row.noted,
        ItemPage::Retraction(page) => page.row.at,
        ItemPage::Paragraph(page) => page.entry.at,
        ItemPage::Moment(page) => page.moment.recorded.at,
        ItemPage::Action(page) => page.row.proposed.at,
        ItemPage::Prediction(page) => page.row.sealed,
        ItemPage::Contradiction(page) => page.row.noted,
        ItemPage::FollowUp(page) => page.row.recorded.at,
    }
}
