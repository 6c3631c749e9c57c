//! Labels the markers on a document's charts without IDs, which some readers cannot look up.

use charts::Annotation;
use ledger::id::AnyId;
use ledger::state::State;
use ledger::text::one_line;
use serde_json::Value;

const MAX_TITLE_CHARS: usize = 32;

/// A lone marker gets its title if there is room for it. Other markers get their time.
pub(crate) fn relabel(state: &State, option: String, markers: &[Annotation]) -> String {
    let Ok(mut chart) = serde_json::from_str::<Value>(&option) else { return option };
    let title = match markers {
        [only] if is_away_from_edges(&chart, only) => find_title(state, only.id),
        _ => None,
    };
    for marker in markers {
        let hour_and_minute = || format!("{:.5}", marker.at.clock());
        let label = title.clone().unwrap_or_else(hour_and_minute);
        replace_label(&mut chart, &marker.id.to_string(), &label);
    }
    chart.to_string()
}

fn is_away_from_edges(chart: &Value, marker: &Annotation) -> bool {
    let [min, max] = ["/xAxis/min", "/xAxis/max"].map(|end| chart.pointer(end)?.as_i64());
    min.zip(max).is_some_and(|(min, max)| {
        let margin = (max - min) / 10;
        (min + margin..=max - margin).contains(&marker.at.millis())
    })
}

/// Unpinned timeline entries have no title here, because charts also reach readers outside the team.
fn find_title(state: &State, id: AnyId) -> Option<String> {
    let text = match id {
        AnyId::ActionId(id) => &state.actions.get(&id)?.text,
        AnyId::MomentId(entry) if state.pinned.contains(&id) => &state.moments.get(&entry)?.text,
        _ => return None,
    };
    // ECharts reads braces as template syntax.
    Some(one_line(state.title(id).unwrap_or(text), MAX_TITLE_CHARS).replace(['{', '}'], ""))
}

/// Nearby markers share one label, which starts with the first of their IDs.
fn replace_label(value: &mut Value, id: &str, label: &str) {
    if let Some(Value::String(text)) = value.get_mut("formatter")
        && text.split([' ', ',']).next() == Some(id)
    {
        label.clone_into(text);
    }
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| replace_label(item, id, label)),
        Value::Object(fields) => {
            fields.values_mut().for_each(|field| replace_label(field, id, label))
        }
        _ => {}
    }
}
