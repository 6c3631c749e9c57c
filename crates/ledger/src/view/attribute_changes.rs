//! Words the attributes that have no typed event.

use crate::id::AnyId;
use crate::model::event::{Attribute, Event};
use crate::model::wording::{Row, format_code, row};
use crate::rules::episodes::SetAside;
use crate::view::context::ViewContext;
use crate::view::report_changes::describe_report_change;

pub(super) fn describe(context: &ViewContext<'_>, event: &Event) -> Option<Row> {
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
        _ => None,
    }
}
