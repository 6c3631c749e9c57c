//! What the team's key chart has beneath its metric, as the overview's time axis does.

use super::ProofContext;
use crate::following::kafka::find_final_leadership;
use charts::AxisLanes;
use charts::inline::{AxisRows, DrawnLanes};
use evidence::time::Micros;
use kafka_analysis::leadership::load_document_figure;
use ledger::claim::label_time;
use ledger::id::AnyId;
use ledger::model::actor::Names;
use ledger::model::state::State;
use views::time_axis::{Mark, Marks, Target, is_change};
use views::timeline_items::{Axis, Lanes, items};

/// Page one has room for the brokers that stand out most, and one row for the rest.
const MAX_BROKER_ROWS: usize = 4;

/// Other audiences may not see the words of every entry, or the names of brokers. An author who has
/// chosen the marks gets only those.
pub(super) async fn load_axis_rows(context: ProofContext<'_>) -> AxisRows {
    let has_rows = context.options.is_for_report
        && context.presentation.is_some_and(|presentation| {
            presentation.is_for_team && presentation.find_chosen_marks().is_none()
        });
    if !has_rows {
        return AxisRows::default();
    }
    let state = context.stored.state;
    let names = context.service.access.load_incident_names(context.stored.ledger, state).await;
    let changes = names.map(|names| list_changes(state, &names)).unwrap_or_default();
    AxisRows { leadership: draw_lanes(context).await, changes }
}

/// Each has the label of any other mark in a report, which is masked, and which a redaction looks for.
/// People decide what page one says, so it leaves out an entry that an agent wrote.
fn list_changes(state: &State, names: &Names) -> Vec<Mark> {
    let is_by_agent = |id: AnyId| {
        let AnyId::MomentId(id) = id else { return false };
        let Some(entry) = state.moments.get(&id) else { return false };
        let writer = &entry.corrected.as_ref().unwrap_or(&entry.recorded).by;
        names.0.get(writer).is_some_and(|name| name.agent)
    };
    let items = items(state, &Names::default(), Lanes::Kind, Axis::Occurred);
    let standing = items.iter().filter(|item| !item.fallen && !is_by_agent(item.id));
    let changes: Vec<_> = standing.filter(|item| is_change(state, item)).collect();
    let relabel = |mark: Mark| {
        let Target::Item(id) = mark.target else { return None };
        // A report names no IDs.
        let origin =
            mark.format_time(if mark.is_between { Micros::day_time } else { Micros::short });
        Some(Mark { label: label_time(state, id)?.label, origin, ..mark })
    };
    Marks::list(state, &changes).into_iter().filter_map(relabel).collect()
}

/// The counts that Inquest stored at the resolution, unless leadership was always even.
async fn draw_lanes(context: ProofContext<'_>) -> Option<DrawnLanes> {
    let state = context.stored.state;
    let id = find_final_leadership(state).filter(|id| !state.is_retracted(*id))?;
    let figure = Box::pin(load_document_figure(&context.stored, id, Vec::new())).await?;
    let chart = figure.chart().clone();
    let (headline, window) = (chart.headline(), chart.window?);
    let lanes =
        Some(chart.lay_out_on_axis(window, MAX_BROKER_ROWS)).filter(AxisLanes::has_exception)?;
    let drawing = context.service.charts.renderer.draw_lanes(&lanes).await.ok()?;
    let description = format!("Partitions led per broker: {} {}", headline.lead, headline.rest);
    Some(DrawnLanes { lanes, drawing, description: description.trim_end().to_owned() })
}
