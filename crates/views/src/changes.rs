//! Lists the changes between two states of an incident.

use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext, describe_result, evidence_title};
use crate::item_title::item_title;
use crate::parts::{Person, ResultKind, count};
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, HypothesisId};
use ledger::model::actor::Names;
use ledger::model::event::{Event, EvidenceEvent, RetractionEvent};
use ledger::model::state::{EvidenceKind, Progress, State};
use ledger::model::wording::{Row, Wording, format_code, item_row, row};
use ledger::replay::apply::{Content, Entry};
use ledger::rules::{HypothesisState, state_of};
use ledger::text::{Prose, escape_markdown, one_line};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Changes {
    /// Hypotheses whose state changed, by ID. The state is derived, so no event records it.
    pub moved: Vec<StateChange>,
    /// Newest first.
    pub rows: Vec<ChangeRow>,
    /// Number of older entries omitted.
    pub left_out: u32,
    /// Number of minor events without a row, such as views, ratings and queued queries.
    pub quiet: u32,
    /// Previews of cited items, as of the later state.
    pub chips: Chips,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StateChange {
    pub id: HypothesisId,
    /// `None` if the hypothesis did not exist yet.
    pub before: Option<HypothesisState>,
    pub after: HypothesisState,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeRow {
    pub seq: u64,
    pub at: Micros,
    pub by: Person,
    /// The affected item, if any.
    pub id: Option<AnyId>,
    /// A short label for the change.
    pub did: String,
    /// Details; may be empty.
    pub text: Prose,
}

/// Retractions are exempt from this limit, because returning readers need them most.
const MAX_ROWS: usize = 200;
/// The longest text of a row, in characters.
const MAX_TEXT_CHARS: usize = 240;

/// `entries` must be the events between `before` and `after`.
pub fn changes(
    before: &State,
    entries: &[Entry],
    after: &State,
    names: &Names,
    viewer: &ActorId,
) -> Changes {
    let context = ViewContext::new(after, names, viewer);
    let mut rows = Vec::new();
    let (mut quiet, mut left_out) = (0_usize, 0_usize);
    for entry in entries.iter().rev() {
        match describe(&context, &entry.event) {
            Some(_) if rows.len() >= MAX_ROWS && !is_retraction(&entry.event) => left_out += 1,
            Some(Row { item: id, did, text }) => {
                // Without its ID, only its words tell which item a row is about.
                let unnamed = id.filter(|id| text.is_empty() && !id.is_shown());
                let title = unnamed.and_then(|id| item_title(after, id));
                let text = title.map_or(text, |title| escape_markdown(&title));
                let by = context.person(&entry.actor);
                rows.push(ChangeRow {
                    seq: entry.seq,
                    at: entry.at,
                    by,
                    id,
                    did,
                    text: Prose(shorten(&text)),
                });
            }
            None => quiet += 1,
        }
    }
    let state_in =
        |state: &State, id| state.hypotheses.get(id).map(|hypothesis| state_of(state, hypothesis));
    let moved = after.hypotheses.keys().filter_map(|id| {
        let (before, after) = (state_in(before, id), state_in(after, id)?);
        (before != Some(after)).then_some(StateChange { id: *id, before, after })
    });
    let moved: Vec<StateChange> = moved.collect();
    let mut referenced = ReferencedIds::default();
    referenced.ids(&moved.iter().map(|one| one.id).collect::<Vec<_>>());
    for row in &rows {
        referenced.ids(&row.id.into_iter().collect::<Vec<_>>());
        referenced.text(&row.text);
    }
    Changes {
        moved,
        rows,
        left_out: count(left_out),
        quiet: count(quiet),
        chips: context.chips(&referenced),
    }
}

/// Flattens and truncates long text. Short text keeps its markup.
fn shorten(text: &str) -> String {
    if text.chars().count() <= MAX_TEXT_CHARS {
        text.to_owned()
    } else {
        one_line(text, MAX_TEXT_CHARS)
    }
}

fn is_retraction(content: &Content) -> bool {
    matches!(content, Content::Event(Event::Retraction(RetractionEvent::Retracted { .. })))
}

/// `None` for minor events.
fn describe(context: &ViewContext<'_>, content: &Content) -> Option<Row> {
    let wording = Wording { state: context.state, name_person: &|id| context.person(id).name };
    match content {
        Content::Event(Event::Evidence(event)) => {
            describe_run(context, event).or_else(|| event.describe(&wording))
        }
        Content::Event(event) => event.describe(&wording),
        Content::Redacted => row(None, "redacted", ""),
        Content::Unreadable { kind, .. } => row(None, "cannot be read here", kind),
    }
}

fn describe_run(context: &ViewContext<'_>, event: &EvidenceEvent) -> Option<Row> {
    match event {
        EvidenceEvent::QueryAsked { evidence, .. }
        | EvidenceEvent::QueryAnswered { evidence, .. }
            if context.state.is_probe(*evidence) =>
        {
            None
        }
        // A finished query gets its row from the event that finished it.
        EvidenceEvent::QueryAsked { evidence, .. } => {
            let found = context.state.evidence.get(evidence)?;
            let pending =
                matches!(&found.what, EvidenceKind::Run(run) if run.progress == Progress::Pending);
            if pending {
                item_row(*evidence, "asked, not answered yet", &format_code(&evidence_title(found)))
            } else {
                None
            }
        }
        EvidenceEvent::QueryAnswered { evidence, .. } => {
            let found = context.state.evidence.get(evidence)?;
            let result = describe_result(context.state, found);
            let label = match result.sign {
                ResultKind::UnprovenZero => "reads 0?".to_owned(),
                ResultKind::TrueZero => "reads 0, proven".to_owned(),
                ResultKind::NoData => "no data".to_owned(),
                ResultKind::CouldNotAsk => "query failed".to_owned(),
                _ => match result.headline.rounded().phrase() {
                    change if change.starts_with(char::is_alphabetic) => change,
                    value => format!("reads {value}"),
                },
            };
            item_row(*evidence, label, &format_code(&evidence_title(found)))
        }
        _ => None,
    }
}
