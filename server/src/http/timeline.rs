//! The timeline of a window as files: its entries as CSV, its drawing as SVG.

use super::AppState;
use super::evidence::{answer, csv_file, svg};
use api::backend::Session;
use api::error::ApiError;
use axum::Extension;
use axum::extract::{Path, Query, State};
use axum::response::Response;
use engine::csv::{file_of, text};
use engine::drawing::captioned;
use ledger::id::Slug;
use ledger::timeline::Said;
use ledger::view::timeline::{TimelineAsk, TimelineRow, drawn_alone, entries};
use std::collections::BTreeMap;

/// The query of the page's address.
type Asked = Query<BTreeMap<String, String>>;

/// Every entry of the window, a row each. Times are UTC.
pub async fn as_csv(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(query): Asked,
) -> Response {
    let made = async {
        let (_, room, names) = state.engine.readable(&session, &slug).await?;
        let rows = entries(&room, &names, TimelineAsk::read(|name| query.get(name).cloned()));
        let head =
            ["id", "kind", "occurred", "until", "precision", "text", "evidence", "recorded", "first written by", "retracted", "corrected"];
        file_of(std::iter::once(head.map(str::to_owned).to_vec()).chain(rows.iter().map(row_of)))
    };
    match made.await {
        Ok(file) => csv_file(&format!("{slug}-timeline"), file),
        Err(error) => answer(&error),
    }
}

fn row_of(row: &TimelineRow) -> Vec<String> {
    let occurred = row.occurred;
    let until = if occurred.open { "open".to_owned() } else { occurred.until.map_or_else(String::new, |until| until.rfc3339()) };
    let evidence: Vec<String> = row.evidence.iter().map(ToString::to_string).collect();
    vec![
        row.id.to_string(),
        row.kind.word().to_owned(),
        occurred.at.rfc3339(),
        until,
        occurred.precision.word().to_owned(),
        text(&row.text.0),
        evidence.join(" "),
        row.recorded.rfc3339(),
        text(&row.told.who),
        if row.fallen { "yes" } else { "" }.to_owned(),
        match row.said {
            Said::Once => "",
            Said::Before => "since",
            Said::Anew => "yes",
        }
        .to_owned(),
    ]
}

/// The drawing, as the page shows it.
pub async fn as_svg(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(query): Asked,
) -> Response {
    let made = async {
        let (_, room, names) = state.engine.readable(&session, &slug).await?;
        let (window, drawing) = drawn_alone(&room, &names, TimelineAsk::read(|name| query.get(name).cloned())).ok_or(ApiError::Missing)?;
        let says = format!("Times are UTC, {} to {}.", window.start.day_time(), window.end.day_time());
        Ok::<_, ApiError>(captioned(&drawing, &says, &format!("Timeline of {slug}, Inquest")))
    };
    match made.await {
        Ok(drawing) => svg(&drawing, Some(format!("{slug}-timeline"))),
        Err(error) => answer(&error),
    }
}
