//! Says where a piece of evidence came from and why to doubt it, for its proof and its row in the
//! appendix. People appear by role.

use super::numbering::list_proof_evidence;
use crate::evidence_list::format_window;
use crate::format::{format_time, join_ids, name_role};
use crate::model::{EvidenceCaution, PlacedProof, Reference, Tag, TagTone};
use evidence::display::shorten;
use evidence::query::mcp::ToolCall;
use evidence::secrets::mask;
use ledger::model::actor::Names;
use ledger::model::event::{Material, Profile};
use ledger::model::simulated::label_origin;
use ledger::model::state::{Evidence, EvidenceKind, Run, State};
use ledger::model::webhook::is_notification;
use ledger::rules::evidence_title::title_evidence;
use ledger::rules::supplier::{Delivery, Supplier, Supply};
use views::context::describe_result;
use views::parts::ResultKind;
use views::proof::ProofRequest;

/// Generated queries can fill a page. The findings file and the bundle have them in full.
const MAX_QUERY_CHARS: usize = 300;
/// Enough to find the response in a bundle, which has the whole digest.
const HASH_CHARS: usize = 12;

/// Adds the cautions of all the evidence that the proof may turn out to show.
pub(crate) fn place_proof(
    state: &State,
    names: &Names,
    profile: Profile,
    request: ProofRequest,
) -> PlacedProof {
    let mut cautions = Vec::new();
    for id in list_proof_evidence(state, &request) {
        let Some(record) = state.evidence.get(&id) else { continue };
        let caution = |tag, detail| EvidenceCaution { evidence: id, tag, detail };
        if let Some(tag) = tag_supply(state, names, record) {
            let may_describe = profile != Profile::Customer;
            let detail = if may_describe { describe_supply(state, names, record) } else { None };
            cautions.push(caution(tag, detail.unwrap_or_default()));
        }
        cautions
            .extend(tag_result(state, record).into_iter().map(|tag| caution(tag, String::new())));
    }
    PlacedProof {
        request,
        cautions,
        is_fallback: false,
        is_of_hypothesis: false,
        max_height: None,
        slot: None,
    }
}

pub(crate) fn build_reference(state: &State, names: &Names, record: &Evidence) -> Reference {
    let title = title_evidence(state, record);
    let (origin, query) = match &record.what {
        EvidenceKind::Run(run) => (describe_run(state, record, run), quote_query(run)),
        EvidenceKind::Material { title: typed, material, .. } => {
            let origin = describe_supply(state, names, record).unwrap_or_default();
            let location = locate(material).unwrap_or_else(|| typed.clone());
            (origin, if title.contains(&location) { String::new() } else { location })
        }
    };
    let query = mask(&query).into_owned();
    // The origin already says that it was supplied.
    let supply = tag_supply(state, names, record);
    let supply = supply.filter(|tag| tag.tone != TagTone::Neutral || record.run().is_some());
    let digest = record.blob().and_then(|raw| raw.digest.get(..HASH_CHARS));
    Reference {
        evidence: record.id,
        title,
        origin,
        query: shorten(&query, MAX_QUERY_CHARS),
        is_query_in_title: false,
        result: String::new(),
        hash: digest.unwrap_or_default().to_owned(),
        tags: supply.into_iter().chain(tag_result(state, record)).collect(),
    }
}

/// `None` if Inquest fetched all of it.
fn tag_supply(state: &State, names: &Names, record: &Evidence) -> Option<Tag> {
    let supplies = state.list_supplies(record.id, names);
    if supplies.is_empty() {
        return None;
    }
    let is_typed = supplies.iter().any(|supply| supply.delivery == Delivery::Typed)
        && !is_notification(state, record.id);
    let is_by_agent = supplies.iter().any(|supply| supply.supplier == Supplier::Agent);
    Some(match (record.is_calculation(), is_typed || is_by_agent) {
        (true, true) => Tag::new("From reported data, not verified", TagTone::Doubtful),
        (true, false) => Tag::new("From supplied data", TagTone::Neutral),
        (false, true) => Tag::new("Reported, not verified", TagTone::Doubtful),
        (false, false) => Tag::new("Supplied", TagTone::Neutral),
    })
}

fn tag_result(state: &State, record: &Evidence) -> Vec<Tag> {
    let result = describe_result(state, record);
    let is_retracted = |record: &Evidence| state.is_retracted(record.id);
    let mut tags = Vec::new();
    if is_retracted(record) {
        tags.push(Tag::new("Retracted", TagTone::Bad));
    } else if state.list_origins(record.id).into_iter().any(is_retracted) {
        tags.push(Tag::new("From retracted data", TagTone::Bad));
    }
    if record.blob().is_some() && state.find_blob(record.id).is_none() {
        tags.push(Tag::new("Redacted", TagTone::Neutral));
    }
    let doubt = match result.sign {
        ResultKind::CouldNotAsk => Some("Query failed"),
        ResultKind::Pending | ResultKind::Ended { .. } => Some("No result"),
        ResultKind::NoData => Some("No data"),
        _ if !result.missing.is_empty() => Some("Partial result"),
        ResultKind::UnprovenZero => Some("Unverified zero"),
        ResultKind::Value | ResultKind::TrueZero | ResultKind::Material => None,
    };
    tags.extend(doubt.map(|text| Tag::new(text, TagTone::Doubtful)));
    tags
}

/// Such as "Pasted by the coordinator on 29 Dec 03:41". `None` for the result of a query.
fn describe_supply(state: &State, names: &Names, record: &Evidence) -> Option<String> {
    let EvidenceKind::Material { material, .. } = &record.what else { return None };
    let supply = state.list_supplies(record.id, names).into_iter().next()?;
    let supplier = name_supplier(state, names, &supply);
    let verb = match material {
        _ if is_notification(state, record.id) => "Sent",
        Material::Statement { who, said_at: stated_at, first_hand } => {
            let member = names.find_speaker(record.id, who);
            let speaker = member.map_or_else(|| who.clone(), |id| name_role(state, names, id));
            let remark = if *first_hand { "" } else { ", not at first hand" };
            let statement = format!("Stated by {speaker} on {}{remark}", format_time(*stated_at));
            if member == Some(&supply.by) {
                return Some(statement);
            }
            return Some(format!("{statement}; recorded by {supplier}"));
        }
        Material::Paste => "Pasted",
        Material::Link { .. } => "Linked",
        _ if supply.delivery == Delivery::Uploaded => "Uploaded",
        _ => "Added",
    };
    Some(format!("{verb} by {supplier} on {}", format_time(record.recorded.at)))
}

fn name_supplier(state: &State, names: &Names, supply: &Supply) -> String {
    if supply.supplier == Supplier::Agent {
        return "an agent".to_owned();
    }
    let role = name_role(state, names, &supply.by);
    if is_notification(state, supply.evidence) {
        return format!("Alertmanager's webhook, with {role}'s token,");
    }
    role
}

/// The source, and the time that the result covers.
fn describe_run(state: &State, record: &Evidence, run: &Run) -> String {
    if record.is_calculation() {
        let origin = format!("Calculated from {}", join_ids(record.inputs()));
        return label_origin(&origin, state.is_simulated(record.id));
    }
    let spec = &run.query.ask;
    let mut parts = vec![state.label_source(record.id, run)];
    parts.extend(spec.index().map(|index| format!("index {index}")));
    if spec.is_tool_call() {
        parts.push(format!("tool {}", ToolCall::split(spec.text()).0));
        parts.extend(record.executed_at().map(|at| format!("called {}", format_time(at))));
    } else if spec.is_instant() {
        parts.push(format!("at {}", format_time(run.query.window.end)));
    } else if !spec.is_timeless() {
        parts.push(format_window(run.query.window));
    }
    parts.join(", ")
}

fn quote_query(run: &Run) -> String {
    let text = run.query.ask.entered_text();
    match run.query.ask.exploration() {
        // It has the search as it was typed, unlike the request that the explorer made of it.
        Some(task) if text.starts_with('{') => task.title,
        // It selects everything, as the title says.
        _ if text.trim() == "*" => String::new(),
        _ => text.split_whitespace().collect::<Vec<_>>().join(" "),
    }
}

fn locate(material: &Material) -> Option<String> {
    match material {
        Material::File { name } => Some(name.clone()),
        Material::Link { url, .. } => Some(url.clone()),
        Material::Code { repository, commit, path, .. } => {
            Some(format!("{repository}, {path} at {commit}"))
        }
        Material::Paste | Material::Statement { .. } | Material::Picture { .. } => None,
    }
}
