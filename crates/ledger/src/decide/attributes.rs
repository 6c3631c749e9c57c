//! Turns the fields that are given as text into their commands.

use super::{Context, Decision, decide_command, field};
use crate::id::{ActorId, AnyId};
use crate::model::command::{
    ActionCommand, Command, HypothesisCommand, Original, QuestionCommand, ResolutionCommand,
    SetAside, StreamCommand, TimelineEntryCommand,
};
use crate::model::event::{Attribute, EntryType, StatedOutcome};
use crate::model::refusal::Refusal;
use crate::rules::resolution::{parse_fixes, parse_periods};
use crate::rules::steps::Step;

pub(super) fn decide(
    context: &Context<'_>,
    item: Option<AnyId>,
    values: &[(Attribute, String)],
) -> Result<Decision, Refusal> {
    let mut decision = Decision::default();
    for (attribute, value) in values {
        let refuse = |why: String| context.invalid(why, "Correct it.");
        let decided = match parse(item, *attribute, value.trim()) {
            Ok(Some(command)) => decide_command(context, &command)?,
            Ok(None) if attribute.applies_to(item) && !attribute.is_internal() => {
                field::set(context, item, *attribute, value)?
            }
            Ok(None) => {
                return Err(refuse(format!("the {} cannot be set there", attribute.label())));
            }
            Err(Unreadable) => {
                return Err(refuse(format!("the {} is not valid", attribute.label())));
            }
        };
        decision.events.extend(decided.events);
        decision.hint = decided.hint.or(decision.hint);
    }
    Ok(decision)
}

struct Unreadable;

fn require<T>(value: Option<T>) -> Result<T, Unreadable> {
    value.ok_or(Unreadable)
}

fn parse(
    item: Option<AnyId>,
    attribute: Attribute,
    value: &str,
) -> Result<Option<Command>, Unreadable> {
    let (text, is_set) = (value.to_owned(), !value.is_empty());
    Ok(Some(match (item, attribute) {
        (Some(item), Attribute::Title) => Command::SetTitle { item, title: text },
        (Some(AnyId::HypothesisId(id)), _) => {
            let other = || is_set.then(|| require(value.parse().ok())).transpose();
            let finding = || require(value.parse().ok());
            let command = match attribute {
                Attribute::SupportedBy => HypothesisCommand::Support(finding()?),
                Attribute::RuledOutBy => HypothesisCommand::RuleOut(finding()?),
                Attribute::UnlinkedFinding => HypothesisCommand::Unlink(finding()?),
                Attribute::Steps => HypothesisCommand::WriteSteps(require(
                    value.lines().map(Step::parse).collect(),
                )?),
                Attribute::Dispute => HypothesisCommand::Reopen { why: text },
                Attribute::ContributingFactor => HypothesisCommand::MarkContributing { how: text },
                Attribute::SupersededBy => HypothesisCommand::Supersede { successor: other()? },
                Attribute::AbsorbedBy => HypothesisCommand::Merge { survivor: other()? },
                Attribute::Conclusion => HypothesisCommand::Conclude { text },
                Attribute::DraftConclusion => HypothesisCommand::DraftConclusion { text },
                _ => return Err(Unreadable),
            };
            Command::Hypothesis(id, command)
        }
        (Some(AnyId::MomentId(moment)), _) => Command::Moment(match attribute {
            Attribute::EntryType => TimelineEntryCommand::SetType {
                moment,
                entry_type: is_set.then(|| require(EntryType::parse(value))).transpose()?,
            },
            Attribute::MergedInto => {
                let action = value.parse().ok().map(Original::Action);
                let original = action.or_else(|| value.parse().ok().map(Original::Entry));
                TimelineEntryCommand::Merge {
                    moment,
                    original: is_set.then(|| require(original)).transpose()?,
                }
            }
            Attribute::FurtherOnset => {
                TimelineEntryCommand::MarkFurtherOnset { moment, is_marked: is_set }
            }
            Attribute::SetAside => TimelineEntryCommand::SetAside {
                rule: moment,
                choice: require(SetAside::parse(value))?,
            },
            _ => return Err(Unreadable),
        }),
        (Some(AnyId::QuestionId(id)), Attribute::Dispute) => {
            Command::Question(id, QuestionCommand::Dispute { why: text })
        }
        (Some(AnyId::QuestionId(id)), Attribute::Withdrawn) => {
            Command::Question(id, QuestionCommand::Withdraw { why: text })
        }
        (Some(AnyId::ActionId(action)), Attribute::Assignee) => {
            Command::Action(ActionCommand::Assign {
                action,
                assignee: is_set.then_some(ActorId(text)),
            })
        }
        (Some(AnyId::ActionId(action)), Attribute::Outcome) => {
            let outcome = is_set.then(|| require(StatedOutcome::parse(value))).transpose()?;
            Command::Action(ActionCommand::ReportOutcome { action, outcome, note: None })
        }
        (None, Attribute::StreamRequest) => {
            Command::Stream(StreamCommand::Request { stream: value.into() })
        }
        (None, Attribute::DeclinedStreamRequest) => {
            let (stream, member) = require(value.split_once(':'))?;
            Command::Stream(StreamCommand::DeclineRequest {
                stream: stream.into(),
                member: member.into(),
            })
        }
        (None, Attribute::DismissedStreams) => Command::Stream(StreamCommand::Dismiss {
            streams: value.split_whitespace().map(Into::into).collect(),
        }),
        (None, Attribute::Fixes) => {
            Command::Resolution(ResolutionCommand::NameFixes(require(parse_fixes(value))?))
        }
        (None, Attribute::ImpactPeriods) => {
            Command::Resolution(ResolutionCommand::ChoosePeriods(require(parse_periods(value))?))
        }
        _ => return Ok(None),
    }))
}
