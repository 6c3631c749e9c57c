//! The components of result views, by name. A view without one lists its stored rows.

use super::details::find_run;
use super::tally::render_tally;
use crate::features::analyses::traces;
use crate::features::code::listing::render_code_result;
use crate::features::logs::{SearchResult, is_comparison, lists_lines, render_comparison};
use evidence::query::calculation::TALLY;
use ledger::id::EvidenceId;
use ledger::model::result_views::{CODE, LOGS, name_material_view, name_query_view};
use leptos::prelude::*;
use service_types::records::{ResultContent, ResultView};
use views::evidence::{EvidenceBody, EvidencePage};
use views::parts::ResultKind;

#[derive(Clone, Copy)]
pub(super) struct ViewProps<'a> {
    pub record: &'a EvidencePage,
    /// The preview, once it has loaded.
    pub result: Option<&'a ResultView>,
    /// Appends a citation such as `E-28:4` to the finding being written.
    pub cite: Option<Callback<String>>,
}

#[derive(Clone, Copy)]
pub(super) enum Renderer {
    /// Takes the place of the chart or table, unless it returns `None`.
    Content(fn(ViewProps<'_>) -> Option<AnyView>),
    /// The same for a result that people review, so its findings have a severity.
    Reviewed(fn(ViewProps<'_>) -> Option<AnyView>),
    /// Fills the card, with the finding form below it.
    Card(fn(EvidenceId, Signal<Option<Callback<String>>>) -> AnyView),
}

/// `of_file` is the view that a file was given when it was added.
pub(super) fn find_view(record: &EvidencePage, of_file: Option<&str>) -> Option<Renderer> {
    let name = match &record.body {
        EvidenceBody::Run(run) => name_query_view(&run.query.ask),
        EvidenceBody::Material { material, .. } => name_material_view(material).or(of_file)?,
    };
    Some(match name {
        CODE => Renderer::Reviewed(|ViewProps { record, result, cite }| {
            let is_query = matches!(record.body, EvidenceBody::Run(_));
            let stream = is_query.then(|| record.stream.key.clone());
            render_code_result(result?, stream, find_opened_line(record), cite)
        }),
        LOGS if lists_lines(record) => {
            Renderer::Card(|evidence, cite| view! { <SearchResult evidence cite/> }.into_any())
        }
        LOGS if is_comparison(record) => {
            Renderer::Content(|props| Some(render_comparison(props.record.id, props.cite)))
        }
        service_types::traces::NAME => Renderer::Content(|ViewProps { record, result, cite }| {
            let has_spans = result?.holds != ResultContent::TakenOut
                && record.shown.reason.is_none()
                && record.shown.sign != ResultKind::NoData;
            has_spans.then(|| traces::render_result(record.id, cite))
        }),
        TALLY => Renderer::Content(render_tally),
        _ => return None,
    })
}

/// The line that a query such as `show v1.3.0:src/cart.js:25` shows with those around it.
pub(super) fn find_opened_line(record: &EvidencePage) -> Option<u32> {
    let text = find_run(record)?.query.ask.entered_text();
    let target = text.trim().strip_prefix("show ")?.trim_end_matches(['\'', '"']);
    let (file, line) = target.rsplit_once(':')?;
    if file.contains(':') { line.parse().ok() } else { None }
}
