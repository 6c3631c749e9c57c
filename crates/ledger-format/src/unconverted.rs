//! The attributes that no subject has a typed event for.

use crate::attribute::{Name, Stored};
use evidence::query::MetricDescription;
use ledger::model::event::{Attribute, Event};
use ledger::model::linked_runs::{AnalysisRequest, AnalysisRun, PlaybookCheck};
use ledger::model::redacted::REDACTED;
use ledger::model::transfers::Transfers;
use ledger::proof::ProofView;
use ledger::rules::alert::Alert;
use ledger::rules::assessment::Assessment;
use ledger::rules::episodes::{AlertRule, ChartLevel, History, Lookback};
use ledger::rules::scope::Scope;
use ledger::rules::steps::Step;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

pub(crate) fn decode(stored: &Stored) -> serde_json::Result<Event> {
    let attribute = Attribute::deserialize(json!(stored.name))?;
    let value = if stored.name == Name::Steps && stored.value.is_array() {
        Step::write_all(&Vec::deserialize(&stored.value)?)
    } else {
        stored.text()
    };
    Ok(Event::AttributeSet { item: stored.item, attribute, value, cites: stored.cites.clone() })
}

pub(crate) fn encode(event: &Event) -> Option<Stored> {
    let Event::AttributeSet { item, attribute, value, cites } = event else { return None };
    let name = Name::deserialize(json!(attribute)).ok()?;
    let steps = value.lines().map(Step::parse).collect::<Option<Vec<_>>>().filter(|steps| {
        name == Name::Steps && !steps.is_empty() && Step::write_all(steps) == *value
    });
    let stored = steps
        .map_or_else(|| Stored::from_text(name, value), |steps| Stored::from_json(name, &steps));
    Some(stored.on_optional(*item).citing(cites))
}

/// What the attribute's type keeps of the value. It is null for a type without tags or maps.
pub(crate) fn read_attribute(attribute: Attribute, text: &str) -> Option<Value> {
    let value: Value = serde_json::from_str(text).unwrap_or_default();
    match attribute {
        Attribute::Alert => read_as::<Alert>(&value),
        Attribute::AlertRule => read_as::<AlertRule>(&value),
        Attribute::AnalysisRequest => read_as::<AnalysisRequest>(&value),
        Attribute::AnalysisRun => read_as::<AnalysisRun>(&value),
        Attribute::Assessment => read_as::<Assessment>(&value),
        Attribute::EpisodeChange => read_as::<History>(value.get("history")?),
        Attribute::Episodes => read_as::<History>(&value),
        Attribute::Level => read_as::<ChartLevel>(&value),
        Attribute::Lookback => read_as::<Lookback>(&value),
        Attribute::MetricDescription => read_as::<MetricDescription>(&value),
        Attribute::PlaybookCheck => read_as::<PlaybookCheck>(&value),
        Attribute::ProofView => read_as::<ProofView>(&value),
        Attribute::RememberedScope => read_as::<Option<Scope>>(value.get("scope")?),
        Attribute::Scope => read_as::<Scope>(&value),
        Attribute::Transfers => read_as::<Transfers>(&value),
        // These hold nothing but tags.
        Attribute::Appendices
        | Attribute::EntryType
        | Attribute::FileKind
        | Attribute::FileView
        | Attribute::FirstPass
        | Attribute::Fixes
        | Attribute::KafkaViews
        | Attribute::Outcome
        | Attribute::SetAside
        | Attribute::Supply
        | Attribute::Unit => (!text.contains(REDACTED)).then_some(Value::Null),
        _ => Some(Value::Null),
    }
}

fn read_as<T: DeserializeOwned + Serialize>(value: &Value) -> Option<Value> {
    serde_json::to_value(T::deserialize(value).ok()?).ok()
}
