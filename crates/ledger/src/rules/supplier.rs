//! Says whether Inquest fetched a piece of evidence or someone supplied it.

use crate::id::{ActorId, AnyId, EvidenceId};
use crate::model::actor::{ActorKind, Names};
use crate::model::event::{Event, EvidenceEvent, Material, Role};
use crate::model::state::{Evidence, EvidenceKind, State};
use crate::model::webhook::{MOVED_NOTIFICATION_TITLE, is_notification};
use crate::rules::evidence_behind;
use evidence::formats::limits::SizeLimits;
use serde::{Deserialize, Serialize};

/// The first version of the readers whose results always stay within the current limits.
const FIRST_LIMITED_READER: u16 = 2;

/// Evidence that Inquest did not fetch, and so cannot vouch for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Supply {
    pub evidence: EvidenceId,
    pub by: ActorId,
    pub supplier: Supplier,
    pub delivery: Delivery,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Supplier {
    Person,
    Agent,
    /// Version 0.3.0 and earlier did not record it, and a bundle has no accounts to look it up in.
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Delivery {
    /// Written or pasted into a form, or into the arguments of a call.
    Typed,
    Uploaded,
}

/// The supplied evidence that an item is, or rests on.
#[derive(Clone, Debug)]
pub struct Sourcing {
    /// Whether the item is itself the supplied evidence.
    pub is_direct: bool,
    /// Never empty.
    supplies: Vec<Supply>,
}

/// Who supplied a piece of evidence, and how.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordedSupply {
    supplier: Supplier,
    delivery: Delivery,
}

impl Supply {
    /// Whether a model may have made the content up: it passed through an agent's own words.
    pub fn is_reported(&self) -> bool {
        self.delivery == Delivery::Typed && self.supplier != Supplier::Person
    }

    /// The webhook acts with a person's token, so both are named.
    fn name_supplier(&self, state: &State, names: &Names) -> String {
        let actor = self.name_actor(state, names);
        if self.supplier != Supplier::Agent && is_notification(state, self.evidence) {
            let is_moved = state.evidence.get(&self.evidence).is_some_and(|record| {
                matches!(&record.what, EvidenceKind::Material { title, .. } if title == MOVED_NOTIFICATION_TITLE)
            });
            if is_moved {
                return format!("Alertmanager's webhook, and moved here by {actor}");
            }
            return format!("Alertmanager's webhook, with {actor}'s token");
        }
        actor
    }

    /// An actor who is not in `names` goes by their role.
    fn name_actor(&self, state: &State, names: &Names) -> String {
        let role = state.members.get(&self.by).map(|member| member.role);
        match (self.supplier, names.0.get(&self.by), role) {
            (Supplier::Agent, Some(known), _) => format!("the agent {}", known.name),
            (Supplier::Agent, None, _) => "an agent".to_owned(),
            (_, Some(known), _) if known.by_link => format!("the guest {}", known.name),
            (_, Some(known), _) => known.name.clone(),
            (_, None, Some(Role::Coordinator)) => "the coordinator".to_owned(),
            (_, None, Some(Role::Investigator)) => "an investigator".to_owned(),
            (_, None, _) => "a participant".to_owned(),
        }
    }
}

impl Sourcing {
    pub fn is_by_agent(&self) -> bool {
        self.supplies.iter().any(|supply| supply.supplier == Supplier::Agent)
    }

    /// Such as `supplied by Ada`, or `from data supplied by the agent Scout, unverified`.
    pub fn describe(&self, state: &State, names: &Names) -> String {
        let start = if self.is_direct { "supplied" } else { "from data supplied" };
        format!("{start} by {}", self.name_suppliers(state, names))
    }

    /// Like [`Self::describe`], to stand on its own.
    pub fn to_label(&self, state: &State, names: &Names) -> String {
        let start = if self.is_direct { "Supplied" } else { "From data supplied" };
        format!("{start} by {}", self.name_suppliers(state, names))
    }

    fn name_suppliers(&self, state: &State, names: &Names) -> String {
        let mut suppliers: Vec<String> = Vec::new();
        for name in self.supplies.iter().map(|supply| supply.name_supplier(state, names)) {
            if !suppliers.contains(&name) {
                suppliers.push(name);
            }
        }
        let caveat = if self.is_by_agent() { ", unverified" } else { "" };
        format!("{}{caveat}", suppliers.join(" and "))
    }
}

/// For each piece of evidence that `events` add, appends an event that records the supplier, unless
/// `events` already record that.
pub fn record_supplies(events: &mut Vec<Event>, kind: ActorKind, delivery: Delivery) {
    let mut unrecorded = Vec::new();
    for event in events.iter() {
        match event {
            Event::Evidence(EvidenceEvent::Added { evidence, .. }) => unrecorded.push(*evidence),
            Event::Evidence(EvidenceEvent::SupplyRecorded { evidence, .. }) => {
                unrecorded.retain(|other| other != evidence);
            }
            _ => {}
        }
    }
    events.extend(unrecorded.into_iter().map(|evidence| record_supply(evidence, kind, delivery)));
}

fn record_supply(evidence: EvidenceId, kind: ActorKind, delivery: Delivery) -> Event {
    let supplier = match kind {
        ActorKind::Person => Supplier::Person,
        ActorKind::Agent => Supplier::Agent,
        ActorKind::System => Supplier::Unknown,
    };
    EvidenceEvent::SupplyRecorded { evidence, supply: Some(RecordedSupply { supplier, delivery }) }
        .into()
}

impl State {
    /// The limits within which the evidence was accepted, and so must be read.
    pub fn find_size_limits(&self, id: EvidenceId) -> SizeLimits {
        let is_earlier = match self.find_run(id) {
            // A result that the limits made fail when it arrived stays failed.
            Some(run) => run.answer().is_some_and(|answered| {
                answered.summary.reader < FIRST_LIMITED_READER && answered.summary.reason.is_none()
            }),
            // The release that lowered the limits also began to record who supplied a file.
            None => !self.find_details(id).is_some_and(|details| details.has_supply),
        };
        if is_earlier { SizeLimits::EARLIER } else { SizeLimits::CURRENT }
    }

    /// The supplied evidence among `id` and, for a calculation, its inputs at any depth. Empty if
    /// Inquest fetched all of it. `names` is used only for evidence whose supplier an earlier
    /// release did not record.
    pub fn list_supplies(&self, id: EvidenceId, names: &Names) -> Vec<Supply> {
        let origins = self.list_origins(id).into_iter();
        let mut supplies: Vec<Supply> =
            origins.filter_map(|record| self.find_supply(record, names)).collect();
        supplies.sort_by_key(|supply| supply.evidence);
        supplies
    }

    /// Whether any of [`Self::list_supplies`] [is reported](Supply::is_reported).
    pub fn is_reported(&self, id: EvidenceId, names: &Names) -> bool {
        self.list_supplies(id, names).iter().any(Supply::is_reported)
    }

    /// For evidence and findings. `None` if Inquest fetched everything behind the item.
    pub fn find_sourcing(&self, id: AnyId, names: &Names) -> Option<Sourcing> {
        let evidence = match id {
            AnyId::EvidenceId(id) => vec![id],
            AnyId::FindingId(id) => evidence_behind(self, &self.findings.get(&id)?.cites),
            _ => return None,
        };
        let supplies: Vec<Supply> =
            evidence.into_iter().flat_map(|id| self.list_supplies(id, names)).collect();
        let is_direct = id == supplies.first()?.evidence.into();
        Some(Sourcing { is_direct, supplies })
    }

    /// The sourcing to show beside a citation. A finding has one only if an agent supplied some of
    /// its evidence. People upload dumps and logs all the time, so marking every such finding would
    /// bury the warning about agents.
    pub fn find_notable_sourcing(&self, id: AnyId, names: &Names) -> Option<Sourcing> {
        let sourcing = self.find_sourcing(id, names);
        sourcing.filter(|sourcing| matches!(id, AnyId::EvidenceId(_)) || sourcing.is_by_agent())
    }

    fn find_supply(&self, record: &Evidence, names: &Names) -> Option<Supply> {
        let EvidenceKind::Material { material, .. } = &record.what else { return None };
        let by = record.recorded.by.clone();
        let RecordedSupply { supplier, delivery } = self
            .find_details(record.id)
            .and_then(|details| details.supply)
            .unwrap_or_else(|| infer_supply(self, material, &by, names));
        Some(Supply { evidence: record.id, by, supplier, delivery })
    }
}

/// For evidence of version 0.3.0 and earlier.
fn infer_supply(state: &State, material: &Material, by: &ActorId, names: &Names) -> RecordedSupply {
    // Guests and agents both join by link. After an import, their names are placeholders that do
    // not tell a guest from an agent.
    let joined_by_link = state.members.get(by).is_some_and(|member| member.by_link);
    let supplier = match names.0.get(by) {
        Some(name) if name.agent => Supplier::Agent,
        Some(name) if name.by_link || !joined_by_link => Supplier::Person,
        _ => Supplier::Unknown,
    };
    let may_be_agent =
        supplier == Supplier::Agent || (supplier == Supplier::Unknown && joined_by_link);
    let delivery = match material {
        // An agent's file may be text that it typed and gave a file name.
        Material::File { .. } if !may_be_agent => Delivery::Uploaded,
        Material::Picture { .. } => Delivery::Uploaded,
        _ => Delivery::Typed,
    };
    RecordedSupply { supplier, delivery }
}
