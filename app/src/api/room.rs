//! The time axis and the leads, as the overview, the wall and the Timeline page load them.

use super::codec::Text;
use crate::markup::fragments::{Room, SeriesRows};
use evidence::time::Micros;
use ledger::id::{CommandId, Slug};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use views::timeline::TimelineParams;

#[cfg(feature = "ssr")]
use {
    super::request::{invalid, request_context},
    crate::markup::changes::change_lines::name_event,
    crate::markup::overview::axis::{Series, find_change, read_sources},
    crate::markup::overview::room::draw_room,
    ledger::model::event::EntryType,
    ledger::model::state::State,
    services::Services,
    services::caller::Session,
    views::timeline_items::Item,
};

/// The Timeline page has room for every broker of a small cluster.
#[cfg(feature = "ssr")]
const MAX_TIMELINE_BROKERS: usize = 8;

#[server(prefix = "/rpc", endpoint = "room", input = GetUrl, output = Text)]
pub async fn load_room(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Room, ApiError> {
    let (backend, session) = request_context().await?;
    let state = backend.incidents.load_snapshot(&session, &slug, at).await?.state;
    share_room(&backend, &session, &slug, &state, at).await
}

/// Draws the room unless another viewer has, and adds what depends on this viewer's access.
#[cfg(feature = "ssr")]
pub(super) async fn share_room(
    backend: &Services,
    session: &Session,
    slug: &Slug,
    state: &State,
    at: Option<Micros>,
) -> Result<Room, ApiError> {
    let readings = Box::pin(read_sources(backend, session, slug, state, at)).await;
    let draw = Box::pin(async {
        let series = Series::load(backend, session, slug, state, &readings).await;
        draw_room(backend, series).await
    });
    let drawing = match at {
        None => backend.alerts.share_drawing(session, slug, state, &readings, draw).await?,
        Some(_) => draw.await,
    };
    let Some(mut room) = drawing.content.downcast_ref::<Room>().cloned() else {
        return Err(ApiError::Failed { reference: "the shared drawing is not a room".to_owned() });
    };
    room.follows_kafka = at.is_none() && backend.kafka.follows_kafka(state);
    if state.alert().is_none() {
        return Ok(room);
    }
    if at.is_none() {
        match backend.alerts.list_shareable_sources(session, slug).await {
            Ok(sources) if sources.is_empty() => {}
            Ok(sources) => room.scan = format!("Scan {} for all readers", sources.join(", ")),
            // The usual label would not say what the button shares.
            Err(_) => room.scan.clear(),
        }
    }
    let scope = super::scope::draw_scope_lines(backend, session, slug, at.map(|_| state)).await;
    Ok(Room { scope: scope.unwrap_or_default(), ..room })
}

#[server(prefix = "/rpc", endpoint = "timeline-series", input = GetUrl, output = Text)]
pub async fn load_series_rows(
    slug: Slug,
    #[server(default)] params: TimelineParams,
    #[server(default)] at: Option<Micros>,
) -> Result<SeriesRows, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let state = &*snapshot.state;
    let items =
        views::timeline_list::listed_items(state, &snapshot.names, params.lanes, params.axis);
    let readings = Box::pin(read_sources(&backend, &session, &slug, state, at)).await;
    let series = Series::load(&backend, &session, &slug, state, &readings).await;
    Ok(draw_series_rows(&backend, &series, &items, params).await)
}

#[cfg(feature = "ssr")]
pub(super) async fn draw_series_rows(
    backend: &Services,
    series: &Series<'_>,
    items: &[Item],
    params: TimelineParams,
) -> SeriesRows {
    let usual_window = series.choose_window(items);
    let mut rows = SeriesRows {
        window: views::timeline::choose_window(series.state, items, params, usual_window),
        usual_window,
        present: series.find_present_time(),
        found: series.list_found_changes(),
        ..SeriesRows::default()
    };
    if let Some(window) = rows.window {
        let drawn = series.draw(backend, window, MAX_TIMELINE_BROKERS).await;
        (rows.rows, rows.table) = (series.draw_state() + drawn.rows, drawn.table);
    }
    rows
}

/// Adds a change that the first look found to the timeline. `change` is its key.
#[server(prefix = "/rpc", endpoint = "record-change")]
pub async fn record_change(
    slug: Slug,
    command_id: CommandId,
    change: String,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    let state = backend.incidents.load_snapshot(&session, &slug, None).await?.state;
    let report = backend.alerts.report_alert(&session, &slug, &state).await?.unwrap_or_default();
    let Some(found) = find_change(&state, &report, &change) else {
        let why = "it is already on the timeline, or the leads no longer list it";
        return Err(invalid("add the change", why));
    };
    let stream = found.evidence.and_then(|id| state.evidence.get(&id)).map(|scan| &scan.stream);
    let occurred = super::detected_changes::date_change(found);
    super::timeline::save_entry(
        slug,
        command_id,
        None,
        name_event(found),
        String::new(),
        occurred.at.rfc3339(),
        occurred.until.map(Micros::rfc3339).unwrap_or_default(),
        None,
        Some(occurred.precision),
        Some(EntryType::Change),
        None,
        stream.map(ToString::to_string).unwrap_or_default(),
        found.cite().unwrap_or_default(),
    )
    .await
}
