//! Lists the changes between two states of an incident.

use crate::id::{ActorId, AnyId, HypothesisId, StreamKey};
use crate::model::actor::Names;
use crate::model::event::{
    Amendment, Attribute, Direction, Event, IncidentState, Observed, QuestionEnd, Relation, Role,
    Score,
};
use crate::model::state::{EvidenceKind, Progress, State};
use crate::replay::apply::{Content, Entry};
use crate::rules::episodes::{ChartLevel, SetAside};
use crate::rules::scope::{Origin, RuleChoice, Scope};
use crate::rules::{HypothesisState, state_of};
use crate::text::{Prose, escape_markdown, one_line};
use crate::view::chip::Chips;
use crate::view::context::{ReferencedIds, ViewContext, describe_result, evidence_title};
use crate::view::item_title::item_title;
use crate::view::parts::{Person, ResultKind, count};
use crate::view::report_changes::describe_report_change;
use evidence::time::Micros;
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
            Some((id, did, text)) => {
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
    matches!(content, Content::Event(Event::ClaimRetracted { .. }))
}

type Description = Option<(Option<AnyId>, String, String)>;

/// Returns the affected item, a label and details; `None` for minor events.
fn describe(context: &ViewContext<'_>, content: &Content) -> Description {
    let event = match content {
        Content::Event(event) => event,
        Content::Redacted => return Some((None, "redacted".to_owned(), String::new())),
        Content::Unreadable { kind, .. } => {
            return Some((None, "cannot be read here".to_owned(), kind.clone()));
        }
    };
    describe_incident_event(event)
        .or_else(|| describe_inquiry_event(context, event))
        .or_else(|| describe_claim_event(context, event))
        .or_else(|| describe_test_event(context, event))
        .or_else(|| describe_report_event(event))
        .or_else(|| describe_edit_event(context, event))
}

fn row(id: Option<AnyId>, did: impl Into<String>, text: &str) -> Description {
    Some((id, did.into(), text.to_owned()))
}

fn item_row(id: impl Into<AnyId>, did: impl Into<String>, text: &str) -> Description {
    row(Some(id.into()), did, text)
}

/// Incident status and membership.
fn describe_incident_event(event: &Event) -> Description {
    match event {
        Event::IncidentOpened { title, .. } => row(None, "opened", title),
        Event::IncidentDescribed { title, description, .. } => row(
            None,
            "description updated",
            title.as_ref().or(description.as_ref()).map_or("", String::as_str),
        ),
        Event::StateChanged { state, why } => {
            let label = match state {
                IncidentState::Investigating => "investigating",
                IncidentState::Mitigated => "mitigated",
                IncidentState::Resolved => "resolved",
            };
            row(None, format!("is {label}"), why)
        }
        Event::SeverityChanged { severity, why } => row(None, format!("severity {severity}"), why),
        Event::IncidentClosed { why } => row(None, "closed", why),
        Event::IncidentReopened { why } => row(None, "reopened", why),
        Event::MemberJoined { role, .. } => {
            let label = match role {
                Role::Coordinator => "coordinates",
                Role::Investigator => "investigates",
                Role::Responder => "responds",
                Role::Reader => "reads",
            };
            row(None, label, "")
        }
        Event::PassStarted { pass, title } => row(None, format!("pass {pass} began"), title),
        Event::ImpactWritten { text, .. } => row(None, "impact written", text),
        Event::StandWritten { text, .. } => row(None, "status summary written", text),
        Event::UpdateDue { at: Some(at) } => {
            row(None, format!("next update due {} UTC", at.short()), "")
        }
        Event::UpdateDue { at: None } => row(None, "no update due", ""),
        _ => None,
    }
}

/// Streams, questions, evidence and timeline entries.
fn describe_inquiry_event(context: &ViewContext<'_>, event: &Event) -> Description {
    let stream_name = |key: &StreamKey| context.stream_link(key).name;
    match event {
        Event::StreamOpened { name, .. } => row(None, "stream opened", name),
        Event::CommandHandedOver { from, to } => row(
            None,
            "coordinator changed",
            &format!("{} to {}", context.person(from).name, context.person(to).name),
        ),
        Event::SoloEnded {} => row(None, "solo mode ended", ""),
        Event::StreamOwned { stream, owner } => row(
            None,
            "stream has a new owner",
            &format!(
                "{}: {}",
                stream_name(stream),
                owner
                    .as_ref()
                    .map_or_else(|| "nobody".to_owned(), |owner| context.person(owner).name)
            ),
        ),
        Event::QuestionAsked { question, stream, text, .. } => {
            item_row(*question, format!("asked of {}", stream_name(stream)), text)
        }
        Event::QuestionTaken { question } => item_row(*question, "taken", ""),
        Event::QuestionReassigned { question, stream } => {
            item_row(*question, format!("sent to {}", stream_name(stream)), "")
        }
        Event::QuestionAnswered { question, finding, text, .. } => {
            let answer = finding.map_or_else(|| text.clone(), |finding| finding.to_string());
            item_row(*question, "answered", &answer)
        }
        Event::QuestionClosed { question, how, why } => {
            let label = match how {
                QuestionEnd::Answered => "closed, answered",
                QuestionEnd::Unproven => "closed, nothing proven",
                QuestionEnd::CouldNotLook => "closed, could not be checked",
            };
            item_row(*question, label, why)
        }
        Event::QueryAsked { evidence, .. } | Event::QueryAnswered { evidence, .. }
            if context.state.is_probe(*evidence) =>
        {
            None
        }
        // A finished query gets its row from the event that finished it.
        Event::QueryAsked { evidence, .. } => {
            let found = context.state.evidence.get(evidence)?;
            let pending =
                matches!(&found.what, EvidenceKind::Run(run) if run.progress == Progress::Pending);
            if pending {
                item_row(*evidence, "asked, not answered yet", &format_code(&evidence_title(found)))
            } else {
                None
            }
        }
        Event::QueryAnswered { evidence, .. } => {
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
        Event::QueryEnded { evidence, why, .. } => {
            item_row(*evidence, "ended without an answer", why)
        }
        Event::QueryNotSent { query, .. } => {
            row(None, "not sent", &format_code(&query.ask.entered_text()))
        }
        Event::EvidenceAdded { evidence, title, .. } => item_row(*evidence, "added", title),
        Event::MomentAdded { moment: entry, text, .. } => item_row(*entry, "added", text),
        Event::MomentCorrected { moment: entry, text, .. } => item_row(*entry, "corrected", text),
        Event::MilestoneNamed { milestone, moment: Some(entry), .. } => {
            item_row(*entry, "named", milestone.as_str())
        }
        Event::MilestoneNamed { milestone, moment: None, .. } => {
            row(None, "no longer named", milestone.as_str())
        }
        _ => None,
    }
}

fn describe_claim_event(context: &ViewContext<'_>, event: &Event) -> Description {
    match event {
        Event::FindingRecorded { finding, text, .. } => item_row(*finding, "recorded", text),
        Event::FindingCompleted { finding, reasoning, ruled_out, could_not_check, .. } => {
            let text = reasoning.as_ref().or(ruled_out.as_ref()).or(could_not_check.as_ref());
            item_row(*finding, "completed", text.map_or("", String::as_str))
        }
        Event::FindingAmended { finding, new, why, .. } => {
            let label = match why {
                Amendment::Slip => "amended, minor correction",
                Amendment::SharperReading => "amended, more precise",
            };
            item_row(*finding, label, new)
        }
        Event::ClaimRetracted { claim, why, .. } => item_row(*claim, "retracted", why),
        Event::ClaimsAffirmed { claims, why } => {
            let ids: Vec<String> =
                claims.iter().map(|affirmed| affirmed.claim.to_string()).collect();
            row(None, "reaffirmed", &format!("{} {why}", ids.join(", ")))
        }
        Event::HunchNoted { hypothesis, text, .. } => item_row(*hypothesis, "added", text),
        Event::HypothesisProposed { hypothesis, text, .. } => {
            item_row(*hypothesis, "proposed", text)
        }
        Event::RefuterAdded { hypothesis, question } => {
            let test = context.state.questions.get(question)?;
            item_row(*hypothesis, "test added", &test.text)
        }
        Event::RefuterLookedFor { question, observed, .. } => {
            let refutes =
                context.state.questions.get(question).and_then(|question| question.refutes);
            let label = match observed {
                Observed::Yes => "checked, observed",
                Observed::No => "checked, not observed",
                Observed::CantTell => "checked, inconclusive",
            };
            let text =
                refutes.map_or_else(String::new, |hypothesis| format!("a test of {hypothesis}"));
            item_row(*question, label, &text)
        }
        Event::HypothesisRelated { hypothesis, relation, other } => {
            let label = match relation {
                Relation::RivalOf => "is a rival of",
                Relation::Subsumes => "is wider than",
                Relation::Duplicates => "is the same as",
            };
            item_row(*hypothesis, label, &other.to_string())
        }
        Event::HypothesisDemoted { hypothesis, why, .. } => {
            item_row(*hypothesis, "demoted to a trigger", why)
        }
        Event::CauseProposed { hypothesis, rival, .. } => {
            item_row(*hypothesis, "proposed as the cause", &format!("against {rival}"))
        }
        Event::AnswerExpected { question, hypothesis, answer } => {
            let text = if answer.is_empty() {
                format!("no expectation if {hypothesis}")
            } else {
                format!("{answer} if {hypothesis}")
            };
            item_row(*question, "expected", &text)
        }
        Event::ParagraphWritten { paragraph, text, .. } => item_row(*paragraph, "written", text),
        Event::ParagraphRevised { paragraph, text, .. } => item_row(*paragraph, "revised", text),
        _ => None,
    }
}

/// Controls, predictions, contradictions and actions.
fn describe_test_event(context: &ViewContext<'_>, event: &Event) -> Description {
    match event {
        Event::AbsenceExcused { evidence, why } => item_row(*evidence, "has no known event", why),
        Event::PredictionSealed { prediction, text, .. } => {
            item_row(*prediction, "test added", text)
        }
        Event::PredictionScored { prediction, score, why, .. } => {
            let label = match score {
                Score::Hit => "test matched",
                Score::Miss => "test missed",
                Score::NotDecidable => "test inconclusive",
            };
            item_row(*prediction, label, why)
        }
        Event::ContradictionNoted { contradiction, text, .. } => {
            item_row(*contradiction, "noted", text)
        }
        Event::ContradictionExplained { contradiction, text, .. } => {
            item_row(*contradiction, "explained", text)
        }
        Event::ActionProposed { action, text, .. } => item_row(*action, "proposed", text),
        Event::ActionExpects { action, effect } | Event::MetricChosen { action, effect } => {
            let label = match effect.direction {
                Direction::Up => "expected to raise",
                Direction::Down => "expected to lower",
            };
            item_row(*action, label, &format_code(effect.ask.text()))
        }
        Event::ActionDecided { action, approved, why } => {
            item_row(*action, if *approved { "to do" } else { "declined" }, why)
        }
        Event::ActionDone { action, at, .. } => {
            let text = context
                .state
                .actions
                .get(action)
                .map_or_else(String::new, |action| action.text.clone());
            item_row(*action, format!("done {} UTC", at.short()), &text)
        }
        Event::ActionCorrected { action, at } => {
            item_row(*action, format!("was done {} UTC, as corrected", at.short()), "")
        }
        Event::ActionConfirmed { action } => item_row(*action, "confirmed", ""),
        Event::EffectMeasured { action, before, after } => item_row(
            *action,
            "measured",
            &format!("{} before, {} after", before.median, after.median),
        ),
        _ => None,
    }
}

/// Passes, fixes, the watch, the post-mortem and follow-ups. Watch readings are not listed.
fn describe_report_event(event: &Event) -> Description {
    match event {
        Event::PassEnded { pass, believed, .. } => {
            row(None, format!("pass {pass} ended"), believed)
        }
        Event::FindingMended { finding, by, .. } => item_row(*finding, "fixed by", by),
        Event::MendChecked { finding, holds, why, .. } => item_row(
            *finding,
            if *holds { "its fix addresses it" } else { "its fix does not address it" },
            why,
        ),
        Event::WatchPinned { evidence, .. } => item_row(*evidence, "watch started", ""),
        Event::WatchEnded { why } => row(None, "watch stopped", why),
        Event::ThingPinned { id, pinned } => {
            item_row(*id, if *pinned { "pinned" } else { "unpinned" }, "")
        }
        Event::PartWritten { text, .. } => row(None, "post-mortem written", text),
        Event::CommentMade { on, text } => item_row(*on, "commented on", text),
        Event::FollowUpRecorded { follow_up, text, .. } => item_row(*follow_up, "recorded", text),
        Event::FollowUpAssigned { follow_up, owner, .. } => {
            item_row(*follow_up, "assigned to", owner)
        }
        Event::FollowUpClosed { follow_up, done, why } => {
            item_row(*follow_up, if *done { "done" } else { "cancelled" }, why)
        }
        Event::AliasSet { .. } => row(None, "alias set", ""),
        Event::PostMortemPublished { version, why, .. } => {
            row(None, format!("version {version} published"), why)
        }
        Event::PostMortemSigned { version } => row(None, format!("version {version} signed"), ""),
        Event::TextRedacted { why, .. } => row(None, "redacted", why),
        _ => None,
    }
}

/// Optional fields, rewording, pins and roles.
fn describe_edit_event(context: &ViewContext<'_>, event: &Event) -> Description {
    match event {
        Event::AttributeSet {
            attribute: attribute @ (Attribute::DismissedLead | Attribute::RestoredLead),
            value,
            ..
        } => row(None, attribute.label(), &format_code(value)),
        Event::AttributeSet { item, attribute: Attribute::Assignee, value, .. }
            if !value.is_empty() =>
        {
            let name = context.person(&value.as_str().into()).name;
            row(*item, format!("assigned to {name}"), "")
        }
        Event::AttributeSet { attribute, value, .. }
            if attribute.is_keyed() || *attribute == Attribute::ReportOutline =>
        {
            row(None, describe_report_change(context, *attribute, value)?, "")
        }
        Event::AttributeSet { attribute: Attribute::StandIn, value, .. } => {
            let coordinator = context.person(&value.as_str().into()).name;
            row(None, format!("stood in for {coordinator}"), "")
        }
        Event::AttributeSet { attribute, value, .. } if attribute.is_about_stream_request() => {
            let (stream, member) = value.split_once(':')?;
            let name = context.person(&member.into()).name;
            row(None, format!("{}: {name}", attribute.label()), stream)
        }
        Event::AttributeSet { attribute: Attribute::Level, value, .. } => {
            let level = ChartLevel::parse(value)?;
            item_row(level.entry, "level set", &format_code(&level.describe()))
        }
        Event::AttributeSet { attribute: Attribute::Scope, value, .. } => {
            let scope: Scope = serde_json::from_str(value).ok()?;
            // Inquest records a person's scope a second time, once it has measured it.
            if scope.origin != Origin::Person || scope.is_measured() {
                return None;
            }
            row(None, "scope changed", &scope.describe(&format_code))
        }
        Event::AttributeSet { attribute: Attribute::RememberedScope, value, .. } => {
            match RuleChoice::parse_scope(value) {
                Some(scope) => row(None, "scope remembered", &scope.describe(&format_code)),
                None => row(None, "scope forgotten", ""),
            }
        }
        Event::AttributeSet { item, attribute: Attribute::SetAside, value, .. } => {
            let verb = if value.is_empty() { "restored" } else { "set aside" };
            row(*item, verb, &SetAside::parse(value)?.describe())
        }
        Event::AttributeSet { item, attribute: Attribute::DescribesImpact, value, .. }
            if !value.is_empty() =>
        {
            row(*item, "marked as impact", "")
        }
        Event::AttributeSet { attribute: Attribute::ImpactPeriods, value, .. }
            if !value.is_empty() =>
        {
            row(None, "periods of impact chosen", &format!("{} in all", value.split(' ').count()))
        }
        Event::AttributeSet { item, attribute: Attribute::Conclusion, .. } => {
            row(*item, "marked as the root cause", "")
        }
        Event::AttributeSet { item, attribute: Attribute::FurtherOnset, value, .. }
            if !value.is_empty() =>
        {
            row(*item, "marked as a further onset", "")
        }
        Event::AttributeSet { item, attribute, value, .. } if !attribute.is_structured() => {
            let verb = match attribute {
                Attribute::Dispute if matches!(item, Some(AnyId::HypothesisId(_))) => {
                    Some("reopened")
                }
                Attribute::Dispute => Some("disputed"),
                Attribute::ContributingFactor => Some("marked as a contributing factor"),
                Attribute::SupersededBy => Some("superseded by"),
                Attribute::SupportedBy => Some("supported by"),
                Attribute::RuledOutBy => Some("ruled out by"),
                Attribute::UnlinkedFinding => Some("unlinked from"),
                Attribute::MergedInto | Attribute::AbsorbedBy => Some("merged into"),
                Attribute::DismissedStreams => Some("agents dismissed"),
                _ => None,
            };
            if let Some(verb) = verb.filter(|_| !value.is_empty()) {
                return row(*item, verb, value);
            }
            let change = if value.is_empty() { "cleared" } else { "set" };
            row(*item, format!("{} {change}", attribute.label()), value)
        }
        Event::ResultDiagnosed(diagnosis) => {
            item_row(diagnosis.evidence, "diagnosed", &diagnosis.title)
        }
        Event::TextEdited { item, text, .. } => item_row(*item, "edited", text),
        Event::TrapRaised(raised) => item_row(raised.evidence, "known trap", &raised.warning),
        Event::TrapSaved(trap) => item_row(trap.retraction, "trap saved", &trap.warning),
        Event::TrapShared { retraction, shared } => item_row(
            *retraction,
            if *shared { "trap confirmed" } else { "trap limited to this incident" },
            "",
        ),
        Event::TrapMuted { trap, muted } => {
            row(None, if *muted { "trap muted" } else { "trap unmuted" }, trap)
        }
        Event::ChartPinned { pin, pinned } => item_row(
            pin.evidence,
            if *pinned { "pinned to the overview" } else { "unpinned from the overview" },
            "",
        ),
        Event::RoleAssigned { member, role } => row(
            None,
            if role.is_some() { "role assigned" } else { "member removed" },
            &context.person(member).name,
        ),
        Event::VisibilitySet { private: true } => row(None, "made private", ""),
        Event::VisibilitySet { private: false } => row(None, "made visible to all accounts", ""),
        Event::SourceModeSet { source, mode, why } => {
            row(None, format!("{source} marked as {}", mode.as_str()), why)
        }
        Event::SoloStarted {} => row(None, "solo mode started", ""),
        Event::StatusBackdated { at } => {
            row(None, format!("status backdated to {} UTC", at.short()), "")
        }
        _ => None,
    }
}

/// A code span keeps the query from being parsed as markup or IDs.
fn format_code(query: &str) -> String {
    format!("`{}`", query.replace('`', "'"))
}
