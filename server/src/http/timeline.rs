//! The timeline of a window as files: its entries as CSV, its drawing as SVG.

use super::AppState;
use super::evidence::{csv_response, error_response, svg_response};
use axum::Extension;
use axum::extract::{Path, Query, State};
use axum::response::Response;
use core_services::renderer::add_caption;
use ledger::id::Slug;
use service_types::error::ApiError;
use services::caller::Session;
use std::collections::BTreeMap;
use views::timeline::{TimelineParams, TimelineRow, draw_standalone, entries};
use views::timeline_items::Revision;
use workflows::exports::csv::{escape_formula, write_rows};

/// The same query parameters as the timeline page.
type QueryPairs = Query<BTreeMap<String, String>>;

/// Serves one row per entry in the window. Times are UTC.
pub(crate) async fn as_csv(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(query): QueryPairs,
) -> Response {
    let result = async {
        let (_, incident, names) = state.engine.access.authorize_read(&session, &slug).await?;
        state.engine.audit.record_export(&session, &slug, "Timeline table").await?;
        let rows =
            entries(&incident, &names, TimelineParams::read(|name| query.get(name).cloned()));
        let header = [
            "id",
            "kind",
            "occurred",
            "until",
            "precision",
            "text",
            "evidence",
            "recorded",
            "first written by",
            "retracted",
            "corrected",
        ];
        write_rows(
            std::iter::once(header.map(str::to_owned).to_vec()).chain(rows.iter().map(format_row)),
        )
    };
    match result.await {
        Ok(file) => csv_response(&format!("{slug}-timeline"), file),
        Err(error) => error_response(&error),
    }
}

fn format_row(row: &TimelineRow) -> Vec<String> {
    let occurred = row.occurred;
    let until = if occurred.open {
        "open".to_owned()
    } else {
        occurred.until.map_or_else(String::new, |until| until.rfc3339())
    };
    let evidence: Vec<String> = row.evidence.iter().map(ToString::to_string).collect();
    vec![
        row.id.to_string(),
        row.kind.label().to_owned(),
        occurred.at.rfc3339(),
        until,
        occurred.precision.as_str().to_owned(),
        escape_formula(&row.text.0),
        evidence.join(" "),
        row.recorded.rfc3339(),
        escape_formula(&row.told.who),
        if row.fallen { "yes" } else { "" }.to_owned(),
        match row.said {
            Revision::Once => "",
            Revision::Before => "since",
            Revision::Anew => "yes",
        }
        .to_owned(),
    ]
}

/// The drawing, as the page shows it.
pub(crate) async fn as_svg(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(query): QueryPairs,
) -> Response {
    let result = async {
        let (_, incident, names) = state.engine.access.authorize_read(&session, &slug).await?;
        state.engine.audit.record_export(&session, &slug, "Timeline chart").await?;
        let (window, drawing) = draw_standalone(
            &incident,
            &names,
            TimelineParams::read(|name| query.get(name).cloned()),
        )
        .ok_or(ApiError::Missing)?;
        let description =
            format!("Times are UTC, {} to {}.", window.start.day_time(), window.end.day_time());
        Ok::<_, ApiError>(add_caption(
            &drawing,
            &description,
            &format!("Timeline of {slug}, Inquest"),
        ))
    };
    match result.await {
        Ok(drawing) => svg_response(&drawing, Some(format!("{slug}-timeline"))),
        Err(error) => error_response(&error),
    }
}
