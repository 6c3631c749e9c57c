//! Shows a document with the renderer of the HTML export.

use ledger::id::{AnyId, Slug};
use report::{Article, Attachments, Charts, Document, charts_of, is_internal};
use safe_html::format_html;

pub(super) const PREVIEW_ID: &str = "post-mortem-text";

pub(crate) fn render_document(slug: &Slug, kind: &str, document: &Document) -> String {
    let url = format!("/i/{slug}");
    let audience = if is_internal(document) { "&internal=true" } else { "" };
    // The caption describes the chart. Without `alt` text, an item that has no chart leaves no gap.
    let image = |id: AnyId| {
        format_html!("<img alt=\"\" src=\"{url}/{id}/chart.svg?document=true{audience}\">")
            .into_string()
    };
    let charts: Charts = charts_of(document).into_iter().map(|id| (id, image(id).into())).collect();
    let attachments = &Attachments::default();
    Article { kind, open_points: &[], charts: &charts, attachments, incident_url: Some(&url) }
        .render(document)
}
